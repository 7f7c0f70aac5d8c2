/** Answers the requests of the frame of a study. */

import { textDiff } from "../../../remedies/patch/unified-diff.js";
import { changedFolder } from "../changed-scenario.js";
import { openFolder } from "../experiment.js";
import type { RunChoice } from "../messages.js";
import { carryOver } from "./carry-over.js";
import type { ApplyChanges, Changed, StudyReply, StudyRequest, TakeBack, TakenBack } from "./messages.js";
import { overriddenRows, withTableCells } from "./overridden-rows.js";
import { findStudy } from "./stored-study.js";
import { withoutFixes } from "./take-back.js";

const AS_WRITTEN: RunChoice = {
  policies: [],
  horizon: "",
  runs: "",
  variant: "",
  eachFailure: null,
  search: null,
};

/** Throws `BadInput`. */
export function answerStudy(request: StudyRequest): StudyReply | Promise<StudyReply> {
  switch (request.kind) {
    case "findStudy":
      return findStudy(request);
    case "applyChanges":
      return applyChanges(request);
    case "carryOver":
      return carryOver(request);
    case "takeBack":
      return takeBack(request);
  }
}

function takeBack(request: TakeBack): TakenBack {
  const { files, generated = [], cells } = request;
  const after = cells ? withTableCells(generated, files, cells) : withoutFixes(request);
  const texts = new Map(after.map(({ path, text }) => [path, text]));
  const diffs = files.map(({ path, text }) => textDiff(path, text, texts.get(path) ?? text));
  return { kind: "takenBack", diff: diffs.join("") };
}

async function applyChanges({
  files,
  path,
  changes,
  validates,
  generated = [],
}: ApplyChanges): Promise<Changed> {
  const folder = changedFolder({ id: "", path, files }, changes);
  if (validates !== undefined) await openFolder({ ...folder, path: validates }, AS_WRITTEN);
  return { kind: "changed", files: folder.files, overrides: overriddenRows(generated, folder.files) };
}
