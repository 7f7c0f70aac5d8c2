/** Answers the requests of the frame of a study. */

import { textAt } from "../../../base/units/plain-data.ts";
import { BadInput } from "../../../experiments/input/bad-input.ts";
import { textDiff } from "../../../remedies/patch/unified-diff.ts";
import { changedFolder } from "../changed-scenario.ts";
import { openFolder } from "../experiment.ts";
import type { RunChoice } from "../messages.ts";
import { normalize } from "../shims/path.ts";
import { ScenarioText } from "../values/scenario-text.ts";
import { carryOver } from "./carry-over.ts";
import { displayNamesOf } from "./documents.ts";
import type {
  ApplyChanges,
  Changed,
  FindRead,
  FoundRead,
  StudyReply,
  StudyRequest,
  TakeBack,
  TakenBack,
} from "./messages.ts";
import { overriddenRows, withTableCells } from "./overridden-rows.ts";
import { findStudy } from "./stored-study.ts";
import { withoutFixes } from "./take-back.ts";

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
    case "findRead":
      return findRead(request);
    case "applyChanges":
      return applyChanges(request);
    case "carryOver":
      return carryOver(request);
    case "takeBack":
      return takeBack(request);
  }
}

/** An invalid scenario may need any of the files once it is corrected. */
async function findRead({ files, path }: FindRead): Promise<FoundRead> {
  const { data } = new ScenarioText({ id: "", path, files });
  const name = textAt(data, "metadata", "displayName") || textAt(data, "metadata", "name");
  try {
    const { source } = await openFolder({ id: "", path, files }, AS_WRITTEN);
    return { kind: "foundRead", name, paths: source.files.map((file) => normalize(file)) };
  } catch (error) {
    if (!(error instanceof BadInput)) throw error;
    return { kind: "foundRead", name, paths: files.map((file) => file.path) };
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
  const overrides =
    generated.length === 0 ? [] : overriddenRows(generated, folder.files, displayNamesOf(folder));
  return { kind: "changed", files: folder.files, overrides };
}
