/**
 * Turns the conditions recorded in a policy's runs into summary sentences. A condition is an abnormal state,
 * such as etcd having no leader or a pod not being replaced (one row of conditions.csv). Each sentence gives
 * the cause, and the number of affected runs if not all were affected.
 */

import { isChosen } from "../assessment/challenge/chosen-runs.ts";
import type { ScenarioResults } from "../assessment/scenario-results.ts";
import { present } from "../base/assert.ts";
import { ownerOf } from "../base/metrics/bad-states.ts";
import {
  CAUSES,
  type ConditionRow,
  conditionCauseText,
  type LaunchOutcome,
} from "../base/metrics/conditions.ts";
import { isNoCleanCopy } from "../base/metrics/damage-facts.ts";
import { percentText } from "../base/metrics/metric-text.ts";
import { parseSubject } from "../base/metrics/subject.ts";
import { durationText } from "../base/units/duration-text.ts";
import { meanOf } from "../base/units/lists.ts";
import { SECOND } from "../base/units/time.ts";
import {
  boundsText,
  budgetText,
  capitalised,
  countText,
  listText,
  nameText,
  rangeText,
  subjectText,
} from "../base/words.ts";
import {
  type ConditionGroup,
  type ConditionRun,
  conditionGroups,
  launchOutcomeOf,
} from "./condition-groups.ts";
import { cleanCopySentences } from "./damage-text.ts";
import { causeText } from "./phrases/roots.ts";
import { affectedRunsText } from "./run-counts.ts";

export interface DescribedCondition extends ConditionGroup {
  readonly sentence: string;
  /** False if the first word has its capital only because it starts the sentence. */
  readonly startsWithName: boolean;
}

/** Returns the sentences for a policy's runs, the most severe first. */
export function conditionSentences(result: Pick<ScenarioResults, "runs">, policy: string): string[] {
  return describedConditions(result.runs.filter((run) => run.policy === policy)).map(
    ({ sentence }) => sentence,
  );
}

/** Returns the groups that are worth a sentence, the most severe first. `runs` are those of one policy. */
export function describedConditions(runs: readonly ConditionRun[]): DescribedCondition[] {
  const groups = conditionGroups(runs);
  const ownRunCount = runs.filter((run) => !isChosen(run)).length;
  const isDrainStuck = groups.some(({ row }) => row.condition === "drain" && row.untilUs === null);
  const hasUpgrade = groups.some(({ row }) => row.condition === "upgrade");
  const timedOut = new Set(groups.flatMap(({ row }) => (row.condition === "drainTimeout" ? row.of : [])));
  const leaderless = groups.filter(({ row }) => row.of === "etcd" && row.untilUs === null);
  return groups.flatMap((group) => {
    const { condition, cause, untilUs, cluster } = group.row;
    // If etcd never regained a leader, the summary already says that no controller could act. Omit the
    // conditions whose cause is `noControllers`.
    if (cause === "noControllers" && leaderless.some(({ row }) => row.cluster === cluster)) return [];
    // If one drain never finished, the drains that had nothing to evict add no information.
    if (isDrainStuck && wasEmptyDrain(group)) return [];
    // A drain that was given up did not finish, and the sentence about its timeout covers it.
    if (condition === "drain" && untilUs !== null && timedOut.has(group.row.of)) return [];
    // The sentence about an upgrade covers the drains that nothing held up.
    if (hasUpgrade && condition === "drain" && cause === null && untilUs !== null) return [];
    const text = textOf(group);
    const affectedCount = group.firstOfRuns.filter(({ run }) => !isChosen(run)).length;
    // A run of the challenge has no number by which the user could replay it.
    const example =
      !isChosen(group.run) && detailsDiffer(group)
        ? `the details are those of run ${group.run.replication}, for example`
        : "";
    const notes = [affectedRunsText(affectedCount, ownRunCount), example].filter((part) => part !== "");
    const note = notes.length === 0 ? "" : ` (${notes.join("; ")})`;
    // Only names have capitals in a clause, except for "Runbook" in that of a refused step.
    const startsWithName = cluster === undefined && condition !== "stepRefused" && capitalised(text) === text;
    return text === "" ? [] : { ...group, sentence: `${inCluster(cluster, text)}${note}.`, startsWithName };
  });
}

/** Makes the start of a sentence from a clause about one of several clusters, or about the only one. */
export function inCluster(cluster: string | undefined, clause: string): string {
  return cluster === undefined ? capitalised(clause) : `In cluster ${cluster}, ${clause}`;
}

/** Whether the sentence names something, such as a node, that is another one in another run. */
function detailsDiffer(group: ConditionGroup): boolean {
  const text = textOf(group);
  return group.firstOfRuns.some(
    ({ row: { of, detail, facts = {} }, run }) =>
      textOf({ ...group, run, row: { ...group.row, of, detail, facts } }) !== text,
  );
}

function textOf(group: ConditionGroup): string {
  const { row, rows, amounts, subjects, runs } = group;
  const { fromUs, untilUs, detail, facts = {} } = row;
  const of = ownerOf(row);
  const isOne = Math.max(...amounts) === 1;
  const was = isOne ? "was" : "were";
  const from = at(fromUs);
  const lengthsUs = lengthsOf(group);
  const length = untilUs === null ? "" : boundsText(lengthsUs, durationText);
  const when = untilUs === null ? `from ${from} onwards` : `for ${length}`;
  const whenWithStart = untilUs === null ? when : `${when} starting at ${from}`;
  switch (row.condition) {
    case "noLeader": {
      // Only an EtcdStudy, which has no controllers, names the events that were in effect.
      const events = facts.failures;
      const noWrites = `no writes were possible${events ? "" : " and no controller could act"}`;
      const what = of === "etcd" ? noWrites : "it did no work";
      const during = events?.length ? ` (during ${listText(events)})` : "";
      const why = `${during}: ${noLeaderCause(row)}`;
      const often = Math.max(...amounts);
      if (often > 1) {
        const end = untilUs === null ? "the end of the run" : at(untilUs);
        return `${of} lost its leader repeatedly between ${from} and ${end} (up to ${often} times, each for longer than an election takes)${why}; each time, ${what}`;
      }
      const period =
        runs > 1
          ? `for up to ${durationText(Math.max(...lengthsUs))}`
          : `from ${from} to ${at(untilUs ?? 0)}`;
      return `${of} had no leader ${untilUs === null ? when : period}${why}; ${what}`;
    }
    case "noSpace":
      return `etcd refused writes ${whenWithStart}: its database had reached the quota (NOSPACE alarm)`;
    case "defragmenting":
      return rows.length > runs
        ? `etcd members were defragmented from ${from} on, and each answered no request ${when}`
        : `etcd member ${nameText(of)} was defragmented ${whenWithStart}, and answered no request meanwhile`;
    case "stepRefused":
      return `Runbook "${of.slice("actor/".length)}" stopped, because it could not ${detail}${row.cause === null ? "" : `: ${row.facts?.reason ?? CAUSES[row.cause]}`}`;
    case "requestFailed":
      return `the request of ${subjectText(of)} failed ${whenWithStart}: ${row.cause === null ? detail : CAUSES[row.cause]}`;
    case "notRecovered":
      return `etcd could not be recovered at ${from}: ${detail}`;
    case "notReady": {
      const period = untilUs === null ? when : `between ${from} and ${at(untilUs)}`;
      const { failures = [] } = facts;
      const evicted = rows.map((one) => one.facts?.evictedPods ?? 0);
      const during = failures.join(", ");
      const consequence =
        row.cause === "allUnheard"
          ? "; with no Ready node, no pod is evicted and every Service loses its endpoints, except on proxies that miss the update"
          : row.cause === "shortGrace"
            ? ", which is shorter than two heartbeat intervals, so one late heartbeat is enough"
            : "";
      const suffix = Math.max(...evicted) === 0 ? "" : `; ${rangeText(evicted, "pod")} evicted`;
      if (row.cause === "clock") {
        return `${rangeText(amounts, "node")} ${was} repeatedly marked NotReady ${period}: ${isOne ? "its clock" : "their clocks"} had been set back, so ${isOne ? "its" : "their"} Lease renewals looked stale until the clock caught up${suffix}`;
      }
      return `${rangeText(amounts, "healthy node")} ${was} marked NotReady ${period}${during === "" ? "" : ` (during ${during})`}: the control plane received no heartbeat from ${isOne ? "its kubelet" : "their kubelets"} within node-monitor-grace-period${consequence}${suffix}`;
    }
    case "unanswered":
      return `${fromUs === 0 ? "over the whole run" : `from ${from} to the end of the run`}, ${percentText(meanOf(ofOwnRuns(amounts, group)))} of the requests to ${nameText(of)} failed`;
    case "notReplaced":
      if (untilUs !== null) {
        return `${subjectText(of)} waited ${length} for its node ${detail}: no replacement is created until the old pod terminates on that node or is removed by an operator`;
      }
      return notReplacedText(row, amounts);
    case "jobFailed": {
      const why = row.cause === null ? "" : `: ${CAUSES[row.cause].replaceAll("`", "")}`;
      if (row.cause === "notRequeued") return `${rangeText(amounts, "job")} of the log failed${why}`;
      return parseSubject(of).kind === "job"
        ? `${subjectText(of)} failed at ${from}${why}`
        : `${subjectText(of)} had ${rangeText(amounts, "failed Job")}${why}`;
    }
    case "notComplete":
      return `${subjectText(of)} replaced its lost pods and finished its work by ${from}, but is not marked Complete until its old pod on ${detail} terminates`;
    case "shutOut": {
      const names = subjects.map(nameText);
      // True if the condition affected exactly one node in each run in which it occurred, though not
      // necessarily the same node.
      const isOnePerRun = amounts.length === runs;
      const subject = `${isOnePerRun ? "node" : "nodes"} ${isOnePerRun ? names.slice(0, 3).join(" or ") : listText(names)}`;
      return `${subject} restarted and ran no pods ${when}: ${isOnePerRun ? "its kubelet" : "their kubelets"} found no API server with a valid certificate`;
    }
    case "missedRuns": {
      const why =
        row.cause === "noControllers"
          ? ": no kube-controller-manager was active when they were due"
          : row.cause === "stillRunning"
            ? ": the previous run was still active, and concurrencyPolicy is Forbid"
            : "";
      return `${subjectText(of)} missed ${rangeText(amounts, "run")} out of ${detail}${why}`;
    }
    case "preempted": {
      const { preemptors = [] } = facts;
      const owner = preemptors.length === 0 ? "" : ` of ${listText(preemptors.map(subjectText))}`;
      return `${rangeText(amounts, "pod")} of ${subjectText(of)} ${was} preempted by higher-priority pods${owner}, starting at ${from}`;
    }
    case "noQuorum":
    case "noPrimary": {
      const missing = row.condition === "noQuorum" ? "no quorum" : "no working primary";
      return `${subjectText(of)} had ${missing} ${when}: ${conditionCauseText(row.cause ?? "failover", of)}`;
    }
    case "dataLost":
      return dataLostText(row, amounts);
    case "twoWriters": {
      if (of === "etcd")
        return `etcd had two quorums ${whenWithStart}: its old members in ${detail} were not fenced, and their writes are lost`;
      const lost =
        Math.max(...amounts) > 0
          ? `up to ${rangeText([Math.round(Math.max(...amounts))], "write")}`
          : "writes";
      return `${subjectText(of)} had two writers ${whenWithStart}: its old members in ${detail} were not fenced, and could accept ${lost} that the new primary does not have`;
    }
    case "dataDamaged":
      return cleanCopySentences(row).join(" ").replace(/\.$/, "");
    case "catchingUp":
      return row.cause === null
        ? `${subjectText(of)} was copying its data to ${detail} ${whenWithStart}`
        : `${subjectText(of)} cannot catch up in ${detail}: ${CAUSES[row.cause]}`;
    // The timeline of the runbook shows these.
    case "intervention":
      return "";
    case "unscheduled":
      return `${rangeText(amounts, "pod")} of ${listText(subjects.toSorted().map(subjectText))} ${was} still Pending at the end: ${schedulerMessage(facts.filterMessage ?? detail)}`;
    case "scheduledLate": {
      const longest = durationText(Math.max(...rows.map((one) => one.facts?.durationUs ?? 0)));
      const owners = subjects.filter((one) => parseSubject(one).kind !== "arrival").toSorted();
      // The waits of arrival streams are metrics.
      return owners.length < subjects.length
        ? ""
        : `${rangeText(amounts, "pod")} of ${listText(owners.map(subjectText))} ${was} Pending for ${isOne && runs === 1 ? "" : "up to "}${longest}`;
    }
    case "restarts":
    case "evicted":
    case "unready":
      return problemText(group);
    // The objective states the miss.
    case "slowResponses":
      return "";
    case "cannotScale":
      return `${subjectText(facts.scaling?.autoscaler ?? detail)} could not scale up ${whenWithStart}`;
    case "volume": {
      if (facts.storage) return `pods of ${subjectText(of)} could not use their volumes ${when}: ${detail}`;
      const { claim = "", nodes = "" } = facts;
      const wait = `${subjectText(of)} waited ${when} for its volume ${nameText(`claim/${claim}`)}`;
      if (row.cause === "providerDown") return `${wait}: the provider was down`;
      if (row.cause === "multiAttach")
        return `${wait}: a pod on node ${nodes} was using it (Multi-Attach error)`;
      return `${wait}: it stays attached to the unresponsive node ${nodes} until 6 minutes after the old Pod object is gone, or until that node gets the out-of-service taint`;
    }
    case "image":
      return `${rangeText(amounts, "pod")} of ${subjectText(of)} waited ${when} for ${isOne ? "its" : "their"} images: the registry in ${detail} was unreachable${row.cause === "pullAlways" ? ", and imagePullPolicy is Always" : ""}`;
    case "refused":
      return `no new pod of ${subjectText(of)} could be created ${when}: the admission webhook ${detail} did not respond, and its failurePolicy is Fail`;
    case "writeRefused":
      return `${facts.write} was rejected for ${subjectText(of)} ${when}: the rules of the admission webhook ${detail} match it, and the webhook did not respond`;
    case "providerWait":
      return facts.provider?.call === "targets"
        ? `load balancer targets waited ${whenWithStart}: the provider failed in ${facts.provider.places}`
        : `new nodes waited ${whenWithStart}: the provider failed in ${facts.provider?.places}; keep spare nodes for the pods that cannot wait`;
    case "nodesAdded":
      return launchText(group);
    case "nodesRemoved":
      return `${facts.autoscaler} removed ${rangeText(amounts, "node")}${runs === 1 ? ` (${detail})` : ""}`;
    case "noNewNode":
      return `${facts.autoscaler} adds no node for ${rangeText(amounts, "Pending pod")}: ${detail}`;
    case "nodesKept":
      return `at the end, ${facts.autoscaler} keeps ${isOne ? `node ${facts.nodes}` : `${rangeText(amounts, "node")}, such as ${facts.nodes}`}: ${detail}`;
    case "notAdmitted":
      return `the API server rejected each new pod of ${subjectText(of)} ${when}, because ${detail}`;
    case "overQuota":
      return `a ResourceQuota rejected new pods of ${subjectText(of)} ${when}: ${detail}`;
    case "tooManyRequests":
      return `${nameText(of)} rejected ${rangeText(amounts, "request")} ${whenWithStart} (429 Too Many Requests): it had reached its limit of requests in flight`;
    case "address":
      return `${rangeText(amounts, "pod")} of ${subjectText(of)} ${was} stuck in ContainerCreating ${when}: no IP address was available on ${detail}`;
    case "noNames":
      return `DNS lookups failed ${whenWithStart}: no pod behind ${nameText(of)} responded`;
    case "noRange":
      return `${rangeText(amounts, "node")} never became Ready: the pod CIDR has ranges for only ${detail} nodes`;
    case "drain": {
      const names = subjects.map(nameText);
      const node = amounts.length === runs ? names.slice(0, 3).join(" or ") : listText(names);
      const isMixed = untilUs === null && subjects.length > 1;
      const started = `the drain of ${node}${isMixed ? "" : `, started at ${from},`}`;
      const budget =
        facts.blockedBy === undefined
          ? "its PodDisruptionBudget"
          : `PodDisruptionBudget ${listText(facts.blockedBy.map(budgetText))}`;
      if (wasEmptyDrain(group)) {
        const elsewhere =
          row.cause === null
            ? ""
            : `; draining the node of ${detail} would not finish while ${budget} allows no disruption`;
        return `${started} found no pod to evict${elsewhere}`;
      }
      const end = untilUs === null ? "never finished" : `finished after ${length}`;
      if (facts.overlappingBudgets)
        return `${started} ${end}: PodDisruptionBudgets ${listText(facts.overlappingBudgets)} select the same pod, which cannot be evicted until only one does`;
      const annotated = facts.workloads && listText(facts.workloads.map(subjectText));
      const why =
        row.cause === null
          ? ((annotated && `: the pods of ${annotated} have the annotation karpenter.sh/do-not-disrupt`) ??
            "")
          : facts.blockedBy === undefined
            ? `: the PodDisruptionBudget of ${detail} allowed no disruption`
            : `: ${budget} allowed no disruption of ${detail}`;
      return `${started} ${end}${why}`;
    }
    case "noAccess": {
      const why =
        row.cause === "expired"
          ? "the API servers' certificates had expired, so only existing connections worked"
          : row.cause === "noApi"
            ? "no API server accepted their requests"
            : "etcd accepted no writes";
      return `operators could not make changes ${whenWithStart}: ${why}`;
    }
    case "ranTwice":
      return `pod ${detail} of ${subjectText(of)} ran on two nodes at once ${whenWithStart}: the old pod kept running on an unreachable node after its replacement had started`;
    case "drainTimeout": {
      const { us = 0, action = "skip", provider = "the operator" } = facts.timeout?.limit ?? {};
      const end = {
        fail: "stopped the upgrade",
        force: "deleted the remaining pods",
        skip: "skipped the node",
      };
      return `the drain of ${nameText(of)} still waited for ${detail} after ${durationText(us)}, so ${provider} ${end[action]}`;
    }
    case "nodeRepair": {
      const verb = facts.repair?.action === "restart" ? "restarted" : "terminated";
      return `${facts.repair?.provider} ${verb} the failed ${subjects.length > 1 ? "nodes" : "node"} ${listText(subjects.map(nameText))}${subjects.length > 1 ? "" : ` at ${from}`}`;
    }
    case "upgrade": {
      const what = `the upgrade of ${countText(facts.total ?? 0, "node")}, started at ${from},`;
      if (untilUs !== null) return `${what} finished after ${length}`;
      return `${what} had reached ${rangeText(amounts, "node")} by the end of the run`;
    }
    case "rollOut": {
      if (untilUs !== null) {
        return `the rollout of ${subjectText(of)}, started at ${from}, finished after ${length}`;
      }
      const progress = `${boundsText(amounts)} of ${rangeText(
        rows.map((one) => one.facts?.total ?? 0),
        "pod",
      )}`;
      const why =
        row.cause === "paused"
          ? ": the Deployment is paused"
          : row.cause === "undone"
            ? ": it was rolled back"
            : "";
      return `the rollout of ${subjectText(of)}, started at ${from}, did not finish, with ${progress} updated${why}`;
    }
    case "rollOutFailed": {
      const end = untilUs === null ? "it was not rolled back" : `it resumed after ${length}`;
      return `the rollout of ${subjectText(of)} made no progress for ${durationText(facts.durationUs ?? 0)} (progressDeadlineSeconds) and was marked as failed at ${from}; ${end}`;
    }
    case "unprobed":
      return `${subjectText(of)} has no readiness probe: ${rangeText(amounts, "new pod")} received requests as soon as ${isOne ? "it" : "they"} started, before ${isOne ? "it" : "they"} could serve them`;
    case "stoppedEarly":
      // These requests are ranked among all causes (causes.ts), which offers the remedy only if they matter.
      return "";
    case "notStarted":
      if (facts.awaitedService !== undefined) {
        const { name, createdUs, isFoundByEnvironment } = facts.awaitedService;
        const environmentNote = isFoundByEnvironment
          ? "; its address is set in a container's environment variables only when the container starts"
          : "";
        return `requests to ${nameText(of)} failed until ${at(fromUs + meanOf(lengthsUs))}: they need ${name}, a Service that was created at ${at(createdUs)}${environmentNote}`;
      }
      return `the run started with an empty cluster, so requests to ${listText(subjects.map(nameText))} failed for the first ${durationText((untilUs ?? fromUs) - fromUs)} and are included in the results (${fromUs === 0 ? "" : "a longer "}--warm-up excludes this period)`;
  }
}

/** Says what happened to pods that restarted, were evicted or were not Ready, and how often. */
function problemText({ row, rows, amounts }: ConditionGroup): string {
  const { of: object, condition, fromUs, untilUs, facts } = row;
  const { kind = "unknown", detail } = facts?.problem ?? {};
  const what =
    kind === "unknown"
      ? `containers of ${subjectText(object)} exited`
      : causeText({ kind, object, effect: "direct", detail });
  const [from, until] = [at(fromUs), untilUs === null ? "" : at(untilUs)];
  const when =
    until === "" ? `from ${from} onwards` : from === until ? `at ${from}` : `between ${from} and ${until}`;
  if (condition === "unready") return `${what}: ${rangeText(amounts, "pod")} not Ready ${when}`;
  if (condition === "evicted") return `${what}: ${rangeText(amounts, "eviction")} ${when}`;
  const pods = rows.map((one) => one.facts?.pods ?? 0);
  const link = kind === "brokenVersion" ? ", whose containers exited" : ":";
  return `${what}${link} ${rangeText(amounts, "time")} in ${rangeText(pods, "pod")} ${when}`;
}

/**
 * Whether the row is a node drain that had no pod to evict, which is inferred from its finishing in under a
 * second.
 */
function wasEmptyDrain(group: ConditionGroup): boolean {
  return group.row.condition === "drain" && group.row.untilUs !== null && meanOf(lengthsOf(group)) < SECOND;
}

/** The duration of each row that ended before its run did. */
function lengthsOf({ rows }: ConditionGroup): number[] {
  return rows.flatMap(({ fromUs, untilUs }) => (untilUs === null ? [] : untilUs - fromUs));
}

const NOT_JOINED: Readonly<Record<Exclude<LaunchOutcome, "joined">, string>> = {
  zoneDown: "never joined: the zone had no power",
  outOfStock: "never joined: the provider had no more machines for the pool",
  providerDown: "never joined: the provider was down",
  notRegistered: "never joined: the machines did not register as Nodes",
  cancelled: "never joined: the requests were cancelled before the machines started",
  provisioning: "had not joined yet when the run ended",
};

function launchText({ row, rows, amounts, runs }: ConditionGroup): string {
  const autoscaler = row.facts?.autoscaler;
  const outcome = present(launchOutcomeOf(row), "added nodes have their launches");
  const nodes = rangeText(amounts, "node");
  const launches = rows.flatMap(({ facts }) => facts?.launches ?? []);
  if (outcome !== "joined") {
    const pools = listText([...new Set(launches.map(({ pool }) => pool))]);
    return `${autoscaler} requested ${nodes} in ${pools} that ${NOT_JOINED[outcome]}`;
  }
  const counts = launches.map(({ pool, count }) => `${count} in ${pool}`);
  return `${autoscaler} added ${nodes}${runs === 1 ? ` (${counts.join(", ")})` : ""}`;
}

function noLeaderCause({ cause, detail, facts }: ConditionRow): string {
  if (cause === null) return "a quorum was connected, but no election succeeded";
  if (cause === "quorumRaised") return `after event ${facts?.addedBy}, member ${detail}, and never joined`;
  if (cause === "quorumLost") return `${detail}, so it had no quorum`;
  if (cause === "slowDisk") return `the disks of its members were too slow (${detail})`;
  if (cause === "expired" && detail === "") return "the client certificates of its instances had expired";
  if (cause === "expired") {
    return `its members' certificates had expired, so broken connections could not be re-established (${detail})`;
  }
  if (cause === "noApi") return "no API server responded to its instances";
  if (cause === "noSpace" || cause === "defragmenting") return CAUSES[cause];
  if (cause === "processesLost") return "all of its instances were down";
  return `no majority of its members could reach each other (${detail})`;
}

function notReplacedText({ of, cause, detail }: ConditionRow, amounts: readonly number[]): string {
  const pods = rangeText(amounts, "pod");
  const isOne = Math.max(...amounts) === 1;
  const was = isOne ? "was" : "were";
  const stay = isOne ? "stays" : "stay";
  const lost = `${pods} of ${subjectText(of)} ${was} not replaced`;
  switch (cause) {
    case "waitsForNode":
      return `${subjectText(of)} is waiting for its node ${detail}: ${pods} ${stay} Terminating, without a replacement, until the node returns or its Node object is deleted`;
    case "evictionsHeldBack":
      return `${lost}: ${detail}, and Kubernetes stops evicting pods when that many nodes of a zone are unhealthy (unhealthy-zone-threshold)`;
    case "allZonesLost":
      return `${lost}: Kubernetes evicts no pods while no node is Ready`;
    case "noControllers":
      return `${lost}: without a leader, the control plane cannot evict or replace pods`;
    case "noOwner":
      return `${pods} of ${subjectText(of)} ${was} evicted and not replaced: no controller recreates a bare pod`;
    default:
      return `${lost}: when the run ended, ${isOne ? "it" : "they"} still tolerated the lost node's taint (tolerationSeconds)`;
  }
}

function dataLostText(
  { of, cause, untilUs, fromUs, detail, facts }: ConditionRow,
  amounts: readonly number[],
): string {
  const when = at(fromUs);
  const lost = Math.round(Math.max(...amounts));
  const writes = rangeText(amounts.map(Math.round), "acknowledged write");
  if (cause === "restored") {
    if (Math.max(...amounts) === 0) return `etcd was recovered at ${when} without data loss`;
    return `etcd was restored to an earlier state at ${when}: ${writes} from the last ${durationText(facts?.durationUs ?? 0)} ${lost === 1 ? "was" : "were"} lost, and every change since that state was reverted`;
  }
  const owner = of === "etcd" ? "etcd" : subjectText(of);
  if (cause === "noCopy") {
    const suffix =
      untilUs === null
        ? "the data can only be restored from a backup"
        : `it was available again at ${at(untilUs)}`;
    return `no copy of the data of ${owner} was left at ${when}: ${suffix}`;
  }
  if (isNoCleanCopy(cause)) return `all data of ${owner} was lost at ${when}: ${CAUSES[cause]}`;
  if (lost === 0) return "";
  if (cause === "sinceCleanCopy")
    return `restoring ${owner} from its clean copy in ${detail} loses ${writes} from before ${when}`;
  if (cause === "sinceBackup")
    return `restoring ${owner} from its backup in ${detail} loses ${writes} from before ${when}`;
  // A member whose pod has no node is in no centre.
  const copy = detail === "" ? "another copy" : `the copy in ${detail}`;
  const subject = of === "etcd" ? "the remaining members" : copy;
  if (untilUs !== null) return `a failover of ${owner} to ${subject} at ${when} would have lost ${writes}`;
  return `a failover of ${owner} to ${subject} loses ${writes} from before ${when}`;
}

/** Strips the full stop from the scheduler's message, because the enclosing sentence adds its own. */
function schedulerMessage(message: string): string {
  if (message === "") return "no scheduling attempt was made";
  return message.endsWith(".") ? message.slice(0, -1) : message;
}

/** Formats a simulated time, rounded to the second. */
export function at(us: number): string {
  return durationText(Math.round(us / SECOND) * SECOND);
}

/** `values` has one for each row. Those of chosen runs count only if no other run had the condition. */
function ofOwnRuns(values: readonly number[], { rows, firstOfRuns }: ConditionGroup): readonly number[] {
  const chosen = new Set<unknown>(firstOfRuns.flatMap(({ run }) => (isChosen(run) && run.conditions) || []));
  const own = values.filter((_, index) => !chosen.has(rows[index]));
  return own.length > 0 ? own : values;
}
