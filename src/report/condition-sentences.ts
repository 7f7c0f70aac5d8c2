/** What was not as it should be, as sentences: each with its cause, and in how many runs. */

import type { CauseName, ConditionRow } from "../base/metrics/conditions.js";
import { percentText } from "../base/metrics/metric-text.js";
import { durationText } from "../base/units/duration-text.js";
import { SECOND } from "../base/units/time.js";
import type { StudyResult } from "./result.js";
import { countText, listText, nameText, rangeText, sentence, subjectText } from "./words.js";

/** One kind of thing with one cause, over the runs of a policy. */
interface Found {
  readonly row: ConditionRow;
  /** In each run that had it. */
  readonly amounts: readonly number[];
  /** How long it lasted in each, where it ended. */
  readonly lengthsUs: readonly number[];
  /** The things that it happened to, where they are told together. */
  readonly subjects: readonly string[];
  readonly runs: number;
}

/** Sentences for a policy's runs, the gravest first. */
export function conditionSentences(result: Pick<StudyResult, "runs">, policy: string): string[] {
  const runs = result.runs.filter((run) => run.policy === policy);
  const found = new Map<
    string,
    { row: ConditionRow; amounts: number[]; lengthsUs: number[]; subjects: Set<string>; runs: Set<number> }
  >();
  for (const run of runs) {
    for (const row of run.conditions ?? []) {
      const key = keyOf(row, run.conditions ?? []);
      let known = found.get(key);
      if (known === undefined) {
        known = { row, amounts: [], lengthsUs: [], subjects: new Set(), runs: new Set() };
        found.set(key, known);
      }
      known.amounts.push(row.amount);
      if (row.untilUs !== null) known.lengthsUs.push(row.untilUs - row.fromUs);
      known.subjects.add(row.of);
      known.runs.add(run.replication);
    }
  }
  const all = [...found.values()].map(
    (one): Found => ({ ...one, subjects: [...one.subjects], runs: one.runs.size }),
  );
  const isDrainStuck = all.some(({ row }) => row.condition === "drain" && row.untilUs === null);
  const hasNoLeader = all.some(({ row }) => row.of === "etcd" && row.untilUs === null);
  return all
    .map((one) => ({ one, rank: rankOf(one.row) }))
    .sort((a, b) => a.rank - b.rank)
    .flatMap(({ one }) => {
      // What follows from a control plane that stands still is said with it.
      if (hasNoLeader && one.row.cause === "noControllers") return [];
      // One that never ended says more than others that would not have.
      if (isDrainStuck && wasEmptyDrain(one)) return [];
      const text = textOf(one);
      const often = one.runs < runs.length ? ` (in ${one.runs} of ${runs.length} runs)` : "";
      return text === "" ? [] : [`${sentence(text)}${often}.`];
    });
}

/** Where the things that it happened to stand in one sentence. */
const TOLD_TOGETHER: ReadonlySet<ConditionRow["condition"]> = new Set(["notStarted", "drain", "shutOut"]);

/** What the rows of one sentence have in common. */
function keyOf(row: ConditionRow, ofRun: readonly ConditionRow[]): string {
  const { condition, cause, of, fromUs, untilUs } = row;
  const parts: unknown[] = [condition, cause, TOLD_TOGETHER.has(condition) ? "" : of];
  // Who waits for a Service finds it in a way of its own.
  if (condition === "notStarted" && row.detail !== "") parts.push(of);
  if (condition === "rollOut") parts.push(fromUs);
  if (condition === "upgrade") parts.push(untilUs === null);
  if (condition === "notReplaced") parts.push(untilUs === null);
  if (condition === "drain") {
    if (untilUs === null) return [...parts, "never"].join("\n");
    // People begin at another moment, and perhaps with another node, in each run: the first of a run is the first of all.
    const begun = new Set(ofRun.filter((one) => one.condition === "drain").map((one) => one.fromUs));
    parts.push(untilUs === null, [...begun].sort((a, b) => a - b).indexOf(fromUs));
  }
  return parts.join("\n");
}

const RANKS: readonly ConditionRow["condition"][] = [
  "unanswered",
  "noNames",
  "dataLost",
  "noLeader",
  "notRecovered",
  "ranTwice",
  "noAccess",
  "notReady",
  "notReplaced",
  "notComplete",
  "shutOut",
  "missedRuns",
  "preempted",
  "unscheduled",
  "noRange",
  "refused",
  "tooManyRequests",
  "image",
  "address",
  "volume",
  "upgrade",
  "drain",
  "rollOut",
  "rollOutFailed",
  "unprobed",
  "stoppedEarly",
  "notStarted",
];

function rankOf({ condition, detail }: ConditionRow): number {
  // Waiting for a Service is an outage, and no cold start.
  return RANKS.indexOf(condition === "notStarted" && detail !== "" ? "unanswered" : condition);
}

function textOf({ row, amounts, lengthsUs, subjects, runs }: Found): string {
  const { of, fromUs, untilUs, detail, facts = {} } = row;
  const isOne = Math.max(...amounts) === 1;
  const from = at(fromUs);
  switch (row.condition) {
    case "noLeader": {
      const when = untilUs === null ? `from ${from} on` : `from ${from} to ${at(untilUs)}`;
      const what =
        of === "etcd" ? "nothing could be written and no controller acted" : "its work stood still";
      const often = Math.max(...amounts);
      if (often > 1) {
        const end = untilUs === null ? "the end of the run" : at(untilUs);
        return `${of} lost its leader again and again between ${from} and ${end}, up to ${often} times for longer than an election takes: ${whyLeaderless(row.cause, detail)}; each time ${what}`;
      }
      return `${of} had no leader ${when}: ${whyLeaderless(row.cause, detail)}; ${what}`;
    }
    case "notRecovered":
      return `etcd was not made to go on at ${from}: ${detail}`;
    case "notReady": {
      const when = untilUs === null ? `from ${from} on` : `between ${from} and ${at(untilUs)}`;
      const { failures = [], evictedPods = 0 } = facts;
      const during = failures.join(", ");
      const meant =
        row.cause === "allUnheard"
          ? "; with no node Ready all Services are without endpoints, except where proxies do not hear of it, and nothing is evicted"
          : row.cause === "shortGrace"
            ? ", which is shorter than two heartbeats: one that comes late is enough"
            : "";
      const then = evictedPods === 0 ? "" : `; ${countText(evictedPods, "pod")} evicted`;
      if (row.cause === "clock") {
        return `${rangeText(amounts, "node")} turned NotReady again and again ${when}: ${isOne ? "its clock" : "their clocks"} had been set back, so that the leases that ${isOne ? "its kubelet" : "their kubelets"} renewed looked old until the clock had caught up${then}`;
      }
      return `${rangeText(amounts, "healthy node")} turned NotReady ${when}${during === "" ? "" : ` (during ${during})`}: the control plane did not hear of ${isOne ? "its kubelet" : "their kubelets"} for the grace period${meant}${then}`;
    }
    case "unanswered":
      return `${fromUs === 0 ? "in the whole run" : `from ${from} to the end of the run`}, ${percentText(mean(amounts))} of the requests to ${nameText(of)} failed`;
    case "notReplaced":
      if (untilUs !== null) {
        return `${subjectText(of)} waited ${durationText(mean(lengthsUs))} for its node ${detail}: there is no new pod before the old one has ended there or somebody frees it`;
      }
      return notReplaced(row, amounts);
    case "notComplete":
      return `${subjectText(of)} replaced what it lost and had done its work by ${from}; it is called Complete only when its old pod on ${detail} has ended`;
    case "shutOut": {
      const when = untilUs === null ? `from ${from} on` : `for ${durationText(mean(lengthsUs))}`;
      const names = subjects.map(nameText);
      // In each run one, and not the same in all.
      const isEach = amounts.length === runs;
      const who = `${isEach ? "node" : "nodes"} ${isEach ? names.slice(0, 3).join(" or ") : listText(names)}`;
      return `${who} started again and ran no pods ${when}: no API server with a valid certificate let ${isEach ? "its kubelet" : "their kubelets"} in`;
    }
    case "missedRuns": {
      const why =
        row.cause === "noControllers"
          ? ": no controller manager worked when they were due"
          : row.cause === "stillRunning"
            ? ": the one before had not ended, and concurrencyPolicy is Forbid"
            : "";
      return `${subjectText(of)} missed ${rangeText(amounts, "run")} of ${detail}${why}`;
    }
    case "preempted": {
      const { preemptors = [] } = facts;
      const whose = preemptors.length === 0 ? "pods" : `pods of ${listText(preemptors.map(subjectText))}`;
      return `${rangeText(amounts, "pod")} of ${subjectText(of)} ${isOne ? "was" : "were"} deleted from ${from} on to make room for ${whose}, whose priority is higher`;
    }
    case "dataLost":
      return dataLost(row, amounts);
    case "unscheduled": {
      return `${rangeText(amounts, "pod")} of ${subjectText(of)} ${isOne ? "has" : "have"} no node at the end: ${schedulerWords(facts.filterMessage ?? detail)}`;
    }
    case "volume": {
      const { claim = "", nodes = "" } = facts;
      const when = untilUs === null ? `from ${from} on` : `for ${durationText(mean(lengthsUs))}`;
      return `${subjectText(of)} waited ${when} for its volume ${nameText(`claim/${claim}`)}: ${nodes}, which says nothing, keeps it until 6 minutes after its pod was told to go, or until somebody marks that node out of service`;
    }
    case "image": {
      const when = untilUs === null ? `from ${from} on` : `for ${durationText(mean(lengthsUs))}`;
      return `${rangeText(amounts, "pod")} of ${subjectText(of)} waited ${when} for ${isOne ? "its" : "their"} images: the registry in ${detail} was out of reach`;
    }
    case "refused": {
      const when = untilUs === null ? `from ${from} on` : `for ${durationText(mean(lengthsUs))}`;
      return `no new pod of ${subjectText(of)} could be made ${when}: the admission webhook ${detail} did not answer, and its failurePolicy is Fail`;
    }
    case "tooManyRequests": {
      const when =
        untilUs === null ? `from ${from} on` : `for ${durationText(mean(lengthsUs))} from ${from} on`;
      return `${nameText(of)} refused ${rangeText(amounts, "request")} ${when} (429 Too Many Requests): more came at a time than it works on`;
    }
    case "address": {
      const when = untilUs === null ? `from ${from} on` : `for ${durationText(mean(lengthsUs))}`;
      return `${rangeText(amounts, "pod")} of ${subjectText(of)} hung in ContainerCreating ${when}: no address was left for ${isOne ? "it" : "them"} on ${detail}`;
    }
    case "noNames": {
      const when =
        untilUs === null ? `from ${from} on` : `for ${durationText(mean(lengthsUs))} from ${from} on`;
      return `pods could not look up names ${when}: no pod behind ${nameText(of)} answered`;
    }
    case "noRange":
      return `${rangeText(amounts, "node")} ${isOne ? "was" : "were"} never Ready: the pods' addresses make ranges for ${detail} nodes`;
    case "drain": {
      const names = subjects.map(nameText);
      const node = amounts.length === runs ? names.slice(0, 3).join(" or ") : listText(names);
      const isMixed = untilUs === null && subjects.length > 1;
      const begun = `the drain of ${node}${isMixed ? "" : `, begun at ${from},`}`;
      const tookUs = untilUs === null ? Number.POSITIVE_INFINITY : mean(lengthsUs);
      if (wasEmptyDrain({ row, lengthsUs })) {
        const elsewhere =
          row.cause === null
            ? ""
            : `; one would never end where ${detail} stands, whose budget allows no disruption`;
        return `${begun} found no pod to evict${elsewhere}`;
      }
      const end = untilUs === null ? "never ended" : `was done after ${durationText(tookUs)}`;
      const why = row.cause === null ? "" : `: the budget of ${detail} allowed no disruption`;
      return `${begun} ${end}${why}`;
    }
    case "noAccess": {
      const when =
        untilUs === null ? `from ${from} on` : `for ${durationText(mean(lengthsUs))} from ${from} on`;
      const why =
        row.cause === "expired"
          ? "the certificates of the API servers had expired, and only who was connected before got through"
          : row.cause === "noApi"
            ? "no API server took their requests"
            : "etcd took no writes";
      return `nobody could do anything by hand ${when}: ${why}`;
    }
    case "ranTwice": {
      const when =
        untilUs === null ? `from ${from} on` : `for ${durationText(mean(lengthsUs))} from ${from} on`;
      return `pod ${detail} of ${subjectText(of)} ran in two places at the same time ${when}: the old pod went on, on a node that nobody reached, while a new one had taken its name`;
    }
    case "upgrade": {
      const what = `the upgrade of ${countText(facts.total ?? 0, "node")}, begun at ${from},`;
      if (untilUs !== null) return `${what} was done after ${durationText(mean(lengthsUs))}`;
      return `${what} got to ${rangeText(amounts, "node")} by the end of the run`;
    }
    case "rollOut": {
      if (untilUs !== null) {
        return `the roll-out of ${subjectText(of)}, begun at ${from}, was done after ${durationText(mean(lengthsUs))}`;
      }
      const progress = `${row.amount} of ${facts.total}`;
      const lost = `the pod on ${facts.nodes}, which is lost, uses up what may be unavailable at a time`;
      const open =
        row.cause === "paused"
          ? "the Deployment is paused"
          : row.cause === "undone"
            ? "it was undone"
            : "it was still under way when the run ended";
      const why = row.cause === "lostPods" ? lost : open;
      return `the roll-out of ${subjectText(of)}, begun at ${from}, got to ${progress} pods: ${why}`;
    }
    case "rollOutFailed": {
      const end = untilUs === null ? "nobody undid it" : `it went on after ${durationText(mean(lengthsUs))}`;
      return `the roll-out of ${subjectText(of)} made no progress for ${durationText(facts.durationUs ?? 0)} and counted as failed from ${from} on: ${end}`;
    }
    case "unprobed":
      return `${subjectText(of)} has no readiness probe: ${rangeText(amounts, "new pod")} got requests as soon as ${isOne ? "it" : "they"} ran, before ${isOne ? "it" : "they"} answered`;
    case "stoppedEarly":
      return `${countText(Math.round(mean(amounts)), "request")} to ${subjectText(of)} failed because its old pods ended before the proxies knew: a preStop sleep of a few seconds avoids that`;
    case "notStarted":
      if (facts.awaitedService !== undefined) {
        const { name, createdUs, isFoundByEnvironment } = facts.awaitedService;
        const read = isFoundByEnvironment
          ? "; containers get its address in their environment only when they start"
          : "";
        return `requests to ${nameText(of)} failed until ${at(fromUs + mean(lengthsUs))}: they need ${name}, a Service that was made at ${at(createdUs)}${read}`;
      }
      return `the run began with an empty cluster: requests to ${listText(subjects.map(nameText))} failed for the first ${durationText((untilUs ?? fromUs) - fromUs)} and count (${fromUs === 0 ? "" : "a longer "}--warm-up leaves such a time out)`;
  }
}

/** It had no pod to evict. */
function wasEmptyDrain({ row, lengthsUs }: Pick<Found, "row" | "lengthsUs">): boolean {
  return row.condition === "drain" && row.untilUs !== null && mean(lengthsUs) < SECOND;
}

function whyLeaderless(cause: CauseName | null, detail: string): string {
  if (cause === "quorumLost") return `${detail}, and a majority has to run`;
  if (cause === "slowDisk") return `the disks of its members were too slow (${detail})`;
  if (cause === "expired" && detail === "") return "the client certificates of its processes have expired";
  if (cause === "expired") {
    return `certificates of its members have expired, and connections that broke since can't be made again (${detail})`;
  }
  if (cause === "noApi") return "no API server answered its processes";
  if (cause === "processesLost") return "every process that could lead is down";
  return `no majority of its members reached each other (${detail})`;
}

function notReplaced({ of, cause, detail }: ConditionRow, amounts: readonly number[]): string {
  const pods = rangeText(amounts, "pod");
  const isOne = Math.max(...amounts) === 1;
  const stay = isOne ? "stays" : "stay";
  const lost = `${pods} of ${subjectText(of)} ${stay} lost`;
  switch (cause) {
    case "waitsForNode":
      return `${subjectText(of)} waits for its node ${detail}: ${pods} ${stay} Terminating until the node is back or its Node object is deleted, and there is no new one before`;
    case "evictionsHeldBack":
      return `${lost}: ${detail}, and Kubernetes stops evicting where so many nodes of a zone are`;
    case "allZonesLost":
      return `${lost}: no node at all is Ready, and Kubernetes evicts nothing then`;
    case "noControllers":
      return `${lost}: without a leader nothing evicts and replaces them`;
    case "noOwner":
      return `${pods} of ${subjectText(of)} ${isOne ? "was" : "were"} evicted for good: bare pods, which no controller makes again`;
    default:
      return `${lost}: when the run ended, ${isOne ? "it" : "they"} still tolerated the lost node`;
  }
}

function dataLost(
  { of, cause, untilUs, fromUs, detail, facts }: ConditionRow,
  amounts: readonly number[],
): string {
  const when = at(fromUs);
  const lost = Math.round(mean(amounts));
  const writes = countText(lost, "acknowledged write");
  if (cause === "restored") {
    if (Math.max(...amounts) === 0) return `etcd went on at ${when} without any loss`;
    return `etcd went on at ${when} from an earlier state: ${writes} of the last ${durationText(facts?.durationUs ?? 0)} ${lost === 1 ? "was" : "were"} lost, and all that had been done since then was undone`;
  }
  const whose = of === "etcd" ? "etcd" : subjectText(of);
  if (cause === "noCopy") {
    const then = untilUs === null ? "only a backup has its data" : `it was back at ${at(untilUs)}`;
    return `no copy of the data of ${whose} was left at ${when}: ${then}`;
  }
  const who = of === "etcd" ? "the members that are left" : `the copy in ${detail}`;
  if (untilUs !== null)
    return `had ${who} taken over for ${whose} at ${when}, ${writes} would have been lost`;
  return `going on with ${who} costs ${whose} ${writes} of before ${when}`;
}

/** The scheduler's message as the end of a sentence, which gets its own full stop. */
function schedulerWords(message: string): string {
  if (message === "") return "no scheduler has tried them";
  return message.endsWith(".") ? message.slice(0, -1) : message;
}

/** A moment of the run, to the second. */
export function at(us: number): string {
  return durationText(Math.round(us / SECOND) * SECOND);
}

function mean(values: readonly number[]): number {
  return values.reduce((sum, value) => sum + value, 0) / values.length;
}
