/** What a disaster leaves behind, as sentences: too few nodes, single copies of data, and runbooks that did not finish. */

import { CAUSES } from "../base/metrics/conditions.ts";
import { amountText } from "../base/metrics/metric-text.ts";
import { secondsText } from "../base/units/duration-text.ts";
import { capitalised, listText, nameText } from "../base/words.ts";
import type { FailureOutcome } from "../outages/types.ts";
import { stoppedWayBackRemedies } from "../remedies/list/way-back.ts";
import { capacitySentences } from "./survivor-text.ts";

/** Returns a sentence for the first step that was refused, if there is one. */
export function refusalSentences({ timeline }: FailureOutcome): string[] {
  return [...(timeline?.steps ?? []), ...(timeline?.wayBack?.steps ?? [])]
    .flatMap(({ runbook, step, refusal, reason }) =>
      refusal === undefined ? [] : `Runbook "${runbook}" could not ${step}: ${reason ?? CAUSES[refusal]}.`,
    )
    .slice(0, 1);
}

/** Says how to correct a way back that stopped at a step. Returns undefined if it did not. */
export function wayBackRemedy(outcome: Pick<FailureOutcome, "timeline">): string | undefined {
  const remedies = stoppedWayBackRemedies(outcome);
  return remedies.length === 0 ? undefined : remedies.map(({ text }) => text).join(" ");
}

/** Says how to correct a runbook that stopped at a step while another one ended the outage. Returns undefined if there is none. */
export function needlessRunbookRemedy({ timeline }: Pick<FailureOutcome, "timeline">): string | undefined {
  const helpers = new Set(timeline?.stages.flatMap(({ runbook }) => runbook ?? []));
  const refused = timeline?.steps.find(({ refusal }) => refusal !== undefined);
  if (refused === undefined || helpers.size === 0 || helpers.has(refused.runbook)) return undefined;
  return `Give runbook "${refused.runbook}" a trigger that this failure does not meet, or remove the reason for which its step ${refused.kind} was refused.`;
}

/** Returns the sentences that follow a timeline, the most important first. */
export function aftermathSentences(outcome: FailureOutcome): string[] {
  return [...aftermathFacts(outcome), ...waitingSentences(outcome)];
}

/** The same without advice on the scenario. */
export function aftermathFacts(outcome: FailureOutcome): string[] {
  return [
    ...refusalSentences(outcome),
    ...repairSentences(outcome),
    ...copySentences(outcome),
    ...capacitySentences(outcome),
    ...idleRunbookSentences(outcome),
  ];
}

/** Caches are left out, unless they have an objective. */
export function copySentences({ stores }: FailureOutcome): string[] {
  const kept = stores.filter(({ isCache, objective }) => !isCache || objective !== undefined);
  const ended = kept.flatMap(({ store, singleCopy }) =>
    singleCopy?.censored === false ? `${nameText(store)} for ${secondsText(singleCopy.value)}` : [],
  );
  const lasting = kept.flatMap(({ store, singleCopy, rpo }) =>
    singleCopy?.censored && !rpo?.censored ? nameText(store) : [],
  );
  return [
    ...kept.flatMap(({ store, strandedWrites }) =>
      strandedWrites === undefined
        ? []
        : `Up to ${amountText(Math.round(strandedWrites.value), "writes")} writes to ${nameText(store)} are stranded on an old primary that was not fenced, if all clients keep writing to it. The RPO includes them.`,
    ),
    ...(ended.length === 0 ? [] : [`Without a second copy: ${ended.join(", ")}.`]),
    ...(lasting.length === 0 ? [] : [`When the run ended, only one copy of ${listText(lasting)} was left.`]),
  ];
}

/** A repair matters if the runbook had not ended the outage by then. */
function repairSentences({ timeline }: FailureOutcome): string[] {
  if (timeline === undefined || timeline.repairedSeconds === null) return [];
  const { repairedSeconds, stages, steps } = timeline;
  const busy = steps.find(
    ({ kind, fromSeconds, toSeconds, isStage }) =>
      kind !== "waitUntil" &&
      (isStage || stages.length === 0) &&
      fromSeconds < repairedSeconds &&
      repairedSeconds < (toSeconds ?? Infinity),
  );
  return busy === undefined
    ? []
    : [
        `The failure was repaired after ${secondsText(repairedSeconds)}, during the step "${busy.step}", and the runbook continued.`,
      ];
}

/** A runbook that has ended the outage can still wait when the run ends, before any way back. */
function waitingSentences({ timeline }: FailureOutcome): string[] {
  if (timeline === undefined || timeline.stages.length === 0 || timeline.repairedSeconds !== null) return [];
  const waiting = timeline.steps.find(({ kind, toSeconds }) => kind === "waitUntil" && toSeconds === null);
  return waiting === undefined
    ? []
    : [
        `The run ends at the step "${waiting.step}". To see the way back, give the failure an end with the field "for".`,
      ];
}

/** Says why runbooks did nothing, if the outage needed help. */
export function idleRunbookSentences({ timeline, rto, missed }: FailureOutcome): string[] {
  if (timeline === undefined || timeline.stages.length > 0) return [];
  const needsHelp = missed.includes("rto") || (rto !== null && rto.course !== "recovers");
  const sentence = (names: readonly string[], rest: string): string[] => {
    const list = listText([...new Set(names)].map((name) => `"${name}"`));
    const subject = new Set(names).size > 1 ? `runbooks ${list} were` : `runbook ${list} was`;
    return names.length === 0 ? [] : [capitalised(`${subject} ${rest}.`)];
  };
  return [
    ...sentence(needsHelp ? timeline.notTriggered : [], "never triggered"),
    ...sentence(timeline.calledOff, "called off, because the outage had ended"),
    ...sentence(timeline.undecided, "triggered, but the run ended before the first step"),
  ];
}
