/** What a disaster leaves behind, as sentences: too few nodes, single copies of data, and runbooks that did not finish. */

import { CAPACITY_MIN } from "../assessment/simplifications/busy-limit.js";
import { CAUSES } from "../base/metrics/conditions.js";
import { isDown } from "../base/metrics/down.js";
import { amountText, percentText } from "../base/metrics/metric-text.js";
import { type Bottleneck, fractionText } from "../base/metrics/remaining-capacity.js";
import { secondsText } from "../base/units/duration-text.js";
import { capitalised, inClustersText, listText, nameText } from "../base/words.js";
import type { CarriedLoad } from "../outages/timeline-types.js";
import type { FailureOutcome } from "../outages/types.js";
import { whenText } from "./summary/objective-text.js";
import type { Summary } from "./summary/types.js";

/** Returns a sentence for the first step that was refused, if there is one. */
export function refusalSentences({ timeline }: FailureOutcome): string[] {
  return [...(timeline?.steps ?? []), ...(timeline?.wayBack?.steps ?? [])]
    .flatMap(({ runbook, step, refusal, reason }) =>
      refusal === undefined ? [] : `Runbook "${runbook}" could not ${step}: ${reason ?? CAUSES[refusal]}.`,
    )
    .slice(0, 1);
}

/** Says how busy the survivors of the covered failures are, and whether their nodes are far too few. */
export function loadSentences({ recovery }: Pick<Summary, "recovery">): string[] {
  const failures = recovery?.failures.filter(({ isUncovered }) => !isUncovered) ?? [];
  const when = (outcome: FailureOutcome): string =>
    recovery?.failures.length === 1 ? "" : whenText(outcome);
  const fractionOf = ({ carriedLoad }: FailureOutcome): number =>
    carriedLoad?.bottleneck ? carriedLoad.fraction : 1;
  const [least] = failures.filter((one) => fractionOf(one) > 0).sort((a, b) => fractionOf(a) - fractionOf(b));
  // Nothing is left to be busy in an outage that does not end and fails every request.
  const [most] = failures
    .filter(({ rto, failing }) => rto?.end !== "none" || !isDown(1 - (failing ?? 0)))
    .sort((a, b) => (b.busiest?.fraction ?? 0) - (a.busiest?.fraction ?? 0));
  return [
    most?.busiest &&
      `The surviving pods of ${nameText(most.busiest.of)} are ${most.carriedLoad?.served === undefined ? `up to ${percentText(most.busiest.fraction)} busy` : "overloaded"}${when(most)}.`,
    least?.carriedLoad &&
      fractionOf(least) < CAPACITY_MIN &&
      `${capitalised(fitText(least.carriedLoad, "the remaining nodes"))}${when(least)}.`,
  ].filter((text) => typeof text === "string");
}

/** Returns the sentences that follow a timeline, the most important first. */
export function aftermathSentences(outcome: FailureOutcome): string[] {
  return [
    ...refusalSentences(outcome),
    ...repairSentences(outcome),
    ...copySentences(outcome),
    ...capacitySentences(outcome),
    ...waitingSentences(outcome),
    ...idleRunbookSentences(outcome),
  ];
}

export function capacitySentences({ carriedLoad }: FailureOutcome): string[] {
  if (carriedLoad === undefined) return [];
  const { bottleneck, withoutNodes, later, served } = carriedLoad;
  return [
    bottleneck !== null && `${capitalised(fitText(carriedLoad, "the remaining nodes"))}.`,
    later !== undefined &&
      `After ${secondsText(later.seconds)}, the nodes${inClustersText(later.clusters)} can hold ${fractionText(later.fraction)} of the load.`,
    served !== undefined && `At the end, the overloaded pods served ${percentText(served)} of the requests.`,
    withoutNodes.length > 0 &&
      `${listText(withoutNodes.map(nameText), 2)} can run on none of the remaining nodes.`,
  ].filter((text) => text !== false);
}

/** For example `their nodes have only 90 of the 258 cores that the workloads request (35 %)`. */
function fitText({ bottleneck, fraction, clusters = [] }: CarriedLoad, nodesText: string): string {
  const nodes = nodesText + inClustersText(clusters);
  if (bottleneck === null || fraction >= 1) return `${nodes} can hold all the workloads`;
  const { requested, available, resource, workloads } = bottleneck;
  const who = workloads.length > 2 ? `${workloads.length} workloads` : listText(workloads.map(nameText));
  if (resource === "pods")
    return `only ${available} of the ${requested} replicas of ${who} run${inClustersText(clusters)} (${fractionText(fraction)})`;
  const amounts = `${amountOf(available, resource)} of the ${amountOf(requested, resource)}`;
  const unit = resource === "cpu" ? "cores" : "GiB of memory";
  return `${nodes} ${bottleneck.hasPending ? "hold pods with" : "have"} only ${amounts} ${unit} that ${who} ${workloads.length > 1 ? "request" : "requests"} (${fractionText(fraction)})`;
}

function amountOf(amount: number, resource: Bottleneck["resource"]): string {
  return amountText(resource === "cpu" ? amount : amount / 2 ** 30, "");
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

/** Returns the sentences about one failure, which the first of them names if there are several. */
export function namedSentences(
  sentences: readonly string[],
  { failure }: FailureOutcome,
  failures: readonly FailureOutcome[],
): string[] {
  return sentences.map((text, index) =>
    index === 0 && failures.length > 1 ? `Under ${failure}: ${text}` : text,
  );
}
