/** The simplifications that give a recovery more capacity than it may have. */

import { failureNameOf } from "../../base/failures/occurrence-names.js";
import type { ConditionRow } from "../../base/metrics/conditions.js";
import { lacksCapacity } from "../../base/metrics/pending-reasons.js";
import { type FailureRow, outageStartUs } from "../../base/metrics/replication.js";
import { groupedBy } from "../../base/units/lists.js";
import type { Micros } from "../../base/units/time.js";
import { listText, nameText } from "../../base/words.js";
import type { OutageRun } from "../../outages/recovery-time.js";
import type { SimplificationFacts } from "../../outages/simplification-facts.js";
import { busyLimit, busyText, CAPACITY_MIN, isUnlimited, servingFractions } from "./busy-limit.js";
import {
  conditionsOf,
  dependentsOf,
  failuresOf,
  holdsAt,
  LOST_WRITES,
  lostPodsAt,
  REQUESTS,
  RESPONSE_TIMES,
  SERVING,
  type Simplification,
  type SimplificationUse,
} from "./row.js";

export const unlimitedPods: Simplification = {
  limit: "Without a load model, one pod serves any load.",
  when: "A Service recovered with less than half of its capacity, because its nodes are too few, its users moved to a smaller cluster, or its pods could not be replaced before a repair.",
  remedy: { field: "workload.load", text: "say how busy the pods are", page: "../concepts/load.md" },
  metrics: [...REQUESTS, ...RESPONSE_TIMES],
  find: (run, facts, measured) => {
    // The measured capacity is that after one failure, and says nothing about those at other times.
    const isMeasured = measured?.carriedLoad && new Set(run.failures.map(({ atUs }) => atUs)).size === 1;
    const unreplaced = [...unreplacedPods(run, facts, isMeasured === true), ...smallerClusters(run, facts)];
    const { bottleneck, fraction = 1, isAssumed } = measured?.carriedLoad ?? {};
    const unlimited = new Set(run.facts?.remainingCapacity?.flatMap((one) => one.unlimited));
    const short = (bottleneck?.workloads ?? []).filter((of) => isAssumed && unlimited.has(of));
    if (short.length + unreplaced.length === 0) return [];
    const serving = servingFractions(run, facts);
    const limitOf = ({ of, kept = 1 }: CapacityGap): number =>
      busyLimit(of, Math.min(kept, serving.get(of) ?? 1), run, facts);
    const all = [
      ...short.map((of) => ({ of, kept: fraction })),
      ...Array.from(serving.keys(), (of) => ({ of })),
    ];
    const common = Math.min(fraction, ...[...all, ...unreplaced].map(limitOf));
    const useOf = ({ of, kept = 0 }: CapacityGap, pods: string, limit: number): SimplificationUse => ({
      of,
      limit,
      ...(Math.min(kept, limit) >= CAPACITY_MIN && { isMinor: true }),
      text:
        limit >= 1 || facts.hasBusyMargin
          ? `${pods} that remain can carry the whole load`
          : `${pods} are ${busyText(limit)}`,
    });
    return [
      ...short.map((of) => useOf({ of, kept: fraction }, "the pods", common)),
      ...unreplaced
        .filter(({ of }) => !short.includes(of))
        .map((one) => useOf(one, `the pods of ${nameText(one.of)}`, limitOf(one))),
    ];
  },
};

export const standbyCentre: Simplification = {
  limit: "A centre of `network.standby` is not simulated, and serves any load at once.",
  when: "The users of another centre moved there.",
  remedy: { field: "clusters", text: "simulate the standby cluster", page: "../concepts/clusters.md" },
  metrics: [...REQUESTS, ...RESPONSE_TIMES],
  find: ({ facts }) =>
    facts?.usedStandby
      ? [{ of: "cluster", text: "the standby cluster, which is not simulated, serves all its users at once" }]
      : [],
};

export const launchedNodes: Simplification = {
  limit: "By default, a provider launches nodes as usual while one of its zones is down.",
  when: "A recovery waited for pods while a centre was down or cut off, and an autoscaler's new node got its first one in that time.",
  remedy: {
    field: "providerOutage",
    text: "say how long the provider fails too, as in `{ for: 30m }`",
    page: "../concepts/outside-the-cluster.md#failures-of-the-provider",
  },
  metrics: [...REQUESTS, "fullCapacity", "podsPendingAtEnd"],
  find: (run, { providerFailures = [] }) =>
    (run.facts?.centreLosses ?? []).flatMap(({ atUs, endedUs, places, seenFrom, down }) => {
      const usedUs = newNodeUsedUs(run, atUs);
      if (usedUs >= (endedUs ?? Infinity) || down.includes(seenFrom)) return [];
      const names = providerFailures.flatMap(({ name, centres }) => (centres.includes(seenFrom) ? name : []));
      const hasFailedToo = failuresOf(run).some(
        (one) =>
          names.includes(failureNameOf(one.failure)) && one.atUs < usedUs && (one.endedUs ?? Infinity) > atUs,
      );
      if (hasFailedToo) return [];
      const rows = run.failures.filter((row) => row.atUs <= usedUs);
      const text = `new nodes can be launched during the outage of ${listText(places)}`;
      return [...waitsForPods(rows, usedUs, text), { of: "cluster", text, metrics: ["podsPendingAtEnd"] }];
    }),
};

export const lostAutoscaler: Simplification = {
  limit: "A node autoscaler keeps working while its own pods are lost.",
  when: "It launched nodes while all its pods in the manifests were lost, and a recovery waited for pods.",
  remedy: { field: "workload.manifests", text: "spread its replicas" },
  metrics: [...REQUESTS, "fullCapacity", "podsPendingAtEnd"],
  find: (run, { autoscalers }) =>
    (run.facts?.workloadPods ?? []).flatMap(({ of, countBefore }) => {
      if (!autoscalers.includes(of)) return [];
      const rows = run.failures.filter(({ workload }) => workload === of);
      const launches = (run.conditions ?? []).filter(({ condition }) => condition === "nodesAdded");
      const downUs = launches
        .flatMap(({ fromUs, untilUs }) => [
          fromUs,
          ...rows.map(({ atUs }) => atUs).filter((us) => fromUs < us && us <= (untilUs ?? 0)),
        ])
        .find((us) => lostPodsAt(rows, us) >= Math.max(1, countBefore));
      if (downUs === undefined) return [];
      const text = `${nameText(of)} launches nodes while its own pods are lost`;
      return [
        ...waitsForPods(run.failures, newNodeUsedUs(run, downUs), text),
        { of: "cluster", text, metrics: ["podsPendingAtEnd"] },
      ];
    }),
};

const MANY_PODS = 1000;

export const busyControlPlane: Simplification = {
  limit:
    "The control plane does not slow down under load. Only client rate limits and in-flight limits apply.",
  when: "A recovery waited for pods after failures that made 1,000 or more of them start again together.",
  metrics: [...REQUESTS, "fullCapacity"],
  find: ({ failures }) => {
    const restarted = (rows: readonly FailureRow[]): number =>
      rows.reduce((sum, { capacity }) => sum + (capacity ? capacity.lostPods - capacity.missingPods : 0), 0);
    if (restarted(failures) < MANY_PODS) return [];
    const text = "the control plane does not slow down while a thousand pods or more start again";
    let open: FailureRow[] = [];
    return [...groupedBy(failures, ({ atUs }) => atUs)].flatMap(([us, rows]) => {
      open = [...open.filter((row) => lostPodsAt([row], us) > 0), ...rows];
      return restarted(open) < MANY_PODS ? [] : waitsForPods(open, us, text);
    });
  },
};

/** Returns the recoveries, of requests and of capacity, that still waited for pods at `us`. */
export function waitsForPods(rows: readonly FailureRow[], us: Micros, text: string): SimplificationUse[] {
  return rows.flatMap((row) => {
    const { workload: of, atUs, rtoUs, users = [], capacity } = row;
    const neededPods = users.some(({ stage }) => stage === "podsReady" || stage === "load");
    return [
      ...(neededPods && outageStartUs(row) + (rtoUs ?? 0) > us ? [{ of, text, metrics: REQUESTS }] : []),
      ...(capacity?.fullUs && atUs + capacity.fullUs > us
        ? [{ of, text, metrics: ["fullCapacity"], subjects: [of] }]
        : []),
    ];
  });
}

function newNodeUsedUs({ conditions = [] }: OutageRun, afterUs: Micros): Micros {
  return conditions
    .flatMap(({ facts }) => facts?.firstPodsUs ?? [])
    .reduce((first, us) => (us > afterUs ? Math.min(first, us) : first), Infinity);
}

interface CapacityGap {
  readonly of: string;
  /** The fraction of the capacity that remains. A stored result can lack it. */
  readonly kept?: number | undefined;
}

function smallerClusters(run: OutageRun, facts: SimplificationFacts): CapacityGap[] {
  return Object.values(run.facts?.serviceUses ?? {})
    .flatMap(({ short, keptFractions }) => short.map((of) => ({ of, kept: keptFractions?.[of] })))
    .filter(({ of }) => isUnlimited(of, facts));
}

/** `isMeasured` says that the capacity of the remaining nodes is known, as after the loss of a centre. */
function unreplacedPods(run: OutageRun, facts: SimplificationFacts, isMeasured: boolean): CapacityGap[] {
  const losses = groupedBy(
    run.failures.filter(({ lostClusters }) => !lostClusters),
    ({ workload }) => workload,
  );
  return (run.facts?.workloadPods ?? []).flatMap(({ of, countBefore }) => {
    if (!isUnlimited(of, facts)) return [];
    const rows = losses.get(of) ?? [];
    const isShort = (missing: number, waits: readonly ConditionRow[]): boolean => {
      const lacksNodes = waits.some((row) => row.facts?.pending && lacksCapacity(row.facts.pending));
      return (
        missing > 0 && missing < countBefore && (2 * missing > countBefore || (lacksNodes && !isMeasured))
      );
    };
    const late = conditionsOf(run, of, "scheduledLate");
    const shortAtRepairs = rows.map(({ atUs, endedUs, stages }) => {
      if (endedUs === null || atUs + (stages.evicted ?? Infinity) >= endedUs) return 0;
      const waits = late.filter((row) => holdsAt([row], endedUs));
      // A StatefulSet has no Pending pods, because it creates no replacement until the node is back.
      const isHeld = atUs + (stages.replacementCreated ?? 0) > endedUs;
      const waiting = isHeld ? Infinity : waits.reduce((sum, { amount }) => sum + amount, 0);
      const missing = waiting > 0 ? Math.min(waiting, lostPodsAt(rows, endedUs)) : 0;
      return isShort(missing, waits) ? missing : 0;
    });
    const missingAtEnd = rows.reduce((sum, { capacity }) => sum + (capacity?.missingPods ?? 0), 0);
    const shortAtEnd = isShort(missingAtEnd, conditionsOf(run, of, "unscheduled")) ? missingAtEnd : 0;
    const missing = shortAtRepairs.reduce((a, b) => Math.max(a, b), shortAtEnd);
    if (missing === 0) return [];
    const isServing = dependentsOf([of], run, facts).some((one) => run.backends?.[one]);
    return isServing ? { of, kept: 1 - missing / countBefore } : [];
  });
}

export const formerControlPlane: Simplification = {
  limit:
    "Nodes that reach a restored control plane join it. Real ones can stay with the old one, if its etcd members have a quorum.",
  when: "The old members had a quorum while they reached the restored ones.",
  remedy: { field: "actors[].do[].fence", text: "fence etcd in the old site" },
  metrics: [...SERVING, ...RESPONSE_TIMES, ...LOST_WRITES],
  find: (run) =>
    conditionsOf(run, "etcd", "twoWriters")
      .filter(({ cause }) => cause === "otherClusterId")
      .map(({ detail }) => ({
        of: "cluster",
        text: `no node stays with the old control plane in ${detail}`,
      })),
};
