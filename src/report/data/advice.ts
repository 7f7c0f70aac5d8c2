/** What the first page of a report suggests to change: the improvements that were tried, or else the remedies. */

import { capacityRemedy, harmsToRemedy } from "../../assessment/fixes/harms-to-remedy.ts";
import { REQUEST_METRICS } from "../../assessment/judgement/requirements.ts";
import { fails, statusOf } from "../../assessment/label.ts";
import { present } from "../../base/assert.ts";
import { capitalised, listText } from "../../base/words.ts";
import { DATA_METRICS } from "../../experiments/runner/objectives.ts";
import type { Improvements } from "../../remedies/improvements/types.ts";
import {
  effectText,
  improvementText,
  remainderTexts,
  triedText,
  unfixedText,
  wasTriedInVain,
} from "../improvement-text.ts";
import { harmText } from "../phrases/harms.ts";
import { fixesLoss } from "../risk-text.ts";
import type { ExplainedState } from "../states.ts";
import { decidingCauses } from "../summary/prose.ts";
import type { Summary } from "../summary/types.ts";
import { type FailureResults, titleUnder } from "./run-failures.ts";

export interface Advice {
  /** Says whether the changes were simulated. */
  readonly note: string;
  readonly isTried: boolean;
  /** `detail` is the simulated effect of the change, or else the cause that it answers. */
  readonly items: readonly { readonly change: string; readonly detail: string; readonly worse: string }[];
}

export interface TriedChange {
  readonly title: string;
  /** Its edits, effects, cost and risks. */
  readonly lines: readonly string[];
}

const ITEMS_MAX = 4;

export function adviceOf(
  { improvements, recovery, objectives, judgement }: Summary,
  all: readonly FailureResults[],
  hasTryFixes: boolean,
): Advice {
  const missing = (recovery?.failures ?? []).flatMap(({ failure, missed }) =>
    missed.length > 0 ? failure : [],
  );
  const byFailure = all.filter(
    ({ failure }) => failure === undefined || missing.length === 0 || missing.includes(failure),
  );
  if (improvements === undefined) {
    const areMet =
      !fails(judgement) && objectives.length > 0 && objectives.every(({ status }) => status === "pass");
    const note = `${areMet ? "No objective requires a change. " : ""}These remedies were not simulated.${hasTryFixes ? ' "seatrial run --try-fixes" tries them.' : ""}`;
    return { note, isTried: false, items: statusOf(judgement) === "pass" ? [] : remedies(byFailure) };
  }
  const helpful = helpfulChanges(improvements);
  const open =
    helpful.length === 0
      ? byFailure
      : byFailure.filter(({ failure }) => improvements.unfixed.some((name) => name === (failure ?? name)));
  // What no simulated change fixed keeps its advice, in the place of the last change.
  const untried = remedies(open, improvements).map((item) => ({
    ...item,
    detail: `${item.detail} This advice is not proven.`,
  }));
  const items = [...helpful.slice(0, ITEMS_MAX - Math.min(1, untried.length)), ...untried].slice(
    0,
    ITEMS_MAX,
  );
  const tried = [`Tried in the simulation: ${triedText(improvements)}.`, unfixedText(improvements)]
    .join(" ")
    .trim();
  return {
    note: `${tried} The edits and risks are listed in the details.`,
    isTried: true,
    items,
  };
}

/** Everything that `--try-fixes` simulated, the best change first. */
export function triedChanges(improvements: Improvements): TriedChange[] {
  const helpful = improvements.helpful.map((one, index) => {
    const { title, cost, edits } = improvementText(one, improvements);
    const lines = [
      ...edits.map((edit) => `Edit ${edit}`),
      ...one.better.map((effect) => `Better: ${effectText(effect)}`),
      ...one.worse.map((effect) => `Worse: ${effectText(effect)}`),
      ...(cost === "" ? [] : [cost]),
      ...one.caveats.map((caveat) => `Not simulated: ${caveat}`),
    ];
    return { title: `${index + 1}. ${title}`, lines };
  });
  return [...helpful, { title: "Other changes", lines: remainderTexts(improvements) }].filter(
    ({ lines }) => lines.length > 0,
  );
}

function helpfulChanges(improvements: Improvements): Advice["items"] {
  return improvements.helpful.slice(0, ITEMS_MAX).map((improvement) => {
    const { title, better, worse, cost } = improvementText(improvement, improvements);
    return { change: title, detail: `${capitalised(better)}. ${cost}`, worse };
  });
}

/** Of the failures that share a remedy, the worst one gives the cause. */
function remedies(byFailure: readonly FailureResults[], improvements?: Improvements): Advice["items"] {
  const causes = byFailure.flatMap(causesToRemedy).filter((cause) => !wasTriedInVain(cause, improvements));
  return [...Map.groupBy(causes, ({ remedy, sentence }) => remedy || sentence).values()]
    .slice(0, ITEMS_MAX)
    .map((alike) => {
      const { harm, failure, sentence, remedy } = present(alike[0], "a group has a member");
      const others = [...new Set(alike.flatMap((one) => one.failure ?? []))].slice(1);
      const also = others.length === 0 ? "" : ` The same remedy applies to ${listText(others, 2)}.`;
      const detail = `${titleUnder(harm, failure)}. ${sentence}${also}`;
      return { change: remedy || "Seatrial knows no remedy for this cause.", detail, worse: "" };
    });
}

/**
 * Returns why requests failed, why writes were lost, and why bad states lasted. If objectives were missed, only their
 * causes count.
 */
function causesToRemedy({
  failure,
  summary: { causes, facts, recovery, judgement, placements },
}: FailureResults) {
  const outcome = recovery?.failures.find((one) => one.failure === (failure ?? one.failure));
  const { requests, data } = harmsToRemedy(outcome ? [outcome] : []);
  const lost = facts.find(({ kind }) => kind === "data");
  const loss =
    data && outcome?.result !== "met" && !fixesLoss(placements, lost?.of, failure) ? lost?.cause : undefined;
  const failed = requests ? decidingCauses(causes).filter((one) => one.hasSimulatedFix === undefined) : [];
  const missed = outcome?.missed ?? [];
  const isExplained =
    missed.length > 0 && missed.every((metric) => [...REQUEST_METRICS, ...DATA_METRICS].includes(metric));
  // A state that failed requests is among the causes, except for a replica that was missing before the failure.
  const isRelated = ({ of, alsoWithoutFailures }: ExplainedState): boolean =>
    !isExplained || (alsoWithoutFailures === true && failed.some(({ objects }) => objects.includes(of)));
  const shortage = capacityRemedy(judgement);
  const sentence = shortage ? `${capitalised(harmText(shortage.harm))}.` : "";
  return [
    ...(shortage ? [{ remedy: shortage.remedy, sentence, failure, harm: "A requirement is missed" }] : []),
    ...failed.map((one) => ({
      ...one,
      sentence: `${capitalised(one.clause)}. ${one.note}`.trim(),
      failure,
      harm: "Requests failed",
    })),
    ...(loss ? [{ ...loss, failure, harm: "Writes were lost" }] : []),
    ...facts.flatMap(({ diagnosis, cause }) =>
      diagnosis && cause && isRelated(diagnosis) ? { ...cause, failure, harm: "Needs attention" } : [],
    ),
  ];
}
