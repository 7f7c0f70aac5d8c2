/**
 * The simplifications that give a recovery more than it may have: a standby cluster, new nodes, or a control plane that keeps
 * up. The capacity of the pods themselves is in unlimited-pods.ts.
 */

import { failureNameOf } from "../../base/failures/occurrence-names.ts";
import type { FailureRow } from "../../base/metrics/replication.ts";
import { sumOf } from "../../base/units/lists.ts";
import type { Micros } from "../../base/units/time.ts";
import { listText, nameText } from "../../base/words.ts";
import type { OutageRun } from "../../outages/recovery-time.ts";
import type { SimplificationFacts } from "../../outages/simplification-facts.ts";
import {
  LOST_WRITES,
  REQUESTS,
  RESPONSE_TIMES,
  SERVING,
  type Simplification,
  type SimplificationUse,
} from "./row.ts";
import { conditionsOf, failuresOf, lostPodsAt, waitsForPods } from "./run-queries.ts";

export const standbyCentre: Simplification = {
  description: "A centre of `network.standby` is not simulated, and serves any load at once.",
  when: "The users of another centre moved there.",
  remedy: { field: "clusters", text: "simulate the standby cluster", page: "../concepts/clusters.md" },
  metrics: [...REQUESTS, ...RESPONSE_TIMES],
  find: ({ facts }) =>
    facts.usedStandby
      ? [{ of: "cluster", text: "the standby cluster, which is not simulated, serves all its users at once" }]
      : [],
};

export const launchedNodes: Simplification = {
  description: "By default, a provider launches nodes as usual while one of its zones is down.",
  when: "A recovery waited for pods while a centre was down or cut off, and an autoscaler's new node got its first one in that time.",
  remedy: {
    field: "providerOutage",
    text: "say how long the provider fails too, as in `{ for: 30m }`",
    page: "../concepts/outside-the-cluster.md#failures-of-the-provider",
  },
  metrics: [...REQUESTS, "fullCapacity", "podsPendingAtEnd"],
  find: (run, facts) =>
    (run.facts.centreLosses ?? []).flatMap(({ atUs, endedUs, places, seenFrom, down }) => {
      const usedUs = newNodeUsedUs(run, atUs);
      if (usedUs >= (endedUs ?? Infinity) || down.includes(seenFrom)) return [];
      // If the scenario lets the provider fail too, the user has said when it launches nodes again.
      if (hasProviderFailed(seenFrom, atUs, usedUs, run, facts)) return [];
      const earlierFailures = run.failures.filter((row) => row.atUs <= usedUs);
      const text = `new nodes can be launched during the outage of ${listText(places)}`;
      return usesOfNewNode(earlierFailures, usedUs, text);
    }),
};

export const lostAutoscaler: Simplification = {
  description: "A node autoscaler keeps working while its own pods are lost.",
  when: "It launched nodes while all its pods in the manifests were lost, and a recovery waited for pods.",
  remedy: { field: "workload.manifests", text: "spread its replicas" },
  metrics: [...REQUESTS, "fullCapacity", "podsPendingAtEnd"],
  find: (run, { autoscalers }) =>
    (run.facts.workloadPods ?? []).flatMap(({ of, countBefore }) => {
      if (!autoscalers.includes(of)) return [];
      const launchUs = launchWithoutPodsUs(of, countBefore, run);
      if (launchUs === undefined) return [];
      const text = `${nameText(of)} launches nodes while its own pods are lost`;
      return usesOfNewNode(run.failures, newNodeUsedUs(run, launchUs), text);
    }),
};

/** The texts of `busyControlPlane` state this number too. */
const MANY_PODS = 1000;

export const busyControlPlane: Simplification = {
  description:
    "The control plane does not slow down under load. Only client rate limits and in-flight limits apply.",
  when: "A recovery waited for pods after failures that made 1,000 or more of them start again together.",
  metrics: [...REQUESTS, "fullCapacity"],
  find: ({ failures }) => {
    if (restartedPods(failures) < MANY_PODS) return [];
    const text = "the control plane does not slow down while a thousand pods or more start again";
    // The pods of an earlier failure add to the load until they are all back.
    let recovering: FailureRow[] = [];
    return [...Map.groupBy(failures, ({ atUs }) => atUs)].flatMap(([atUs, newRows]) => {
      recovering = [...recovering.filter((row) => lostPodsAt([row], atUs) > 0), ...newRows];
      return restartedPods(recovering) < MANY_PODS ? [] : waitsForPods(recovering, atUs, text);
    });
  },
};

export const formerControlPlane: Simplification = {
  description:
    "Nodes that reach a restored control plane join it. Real ones can stay with the old one, if its etcd members have a quorum.",
  when: "The old members had a quorum while they reached the restored ones.",
  remedy: { field: "actors[].do[].fence", text: "fence etcd in the old site" },
  metrics: [...SERVING, ...RESPONSE_TIMES, ...LOST_WRITES],
  find: (run) =>
    conditionsOf(run, "etcd", "twoWriters")
      .filter(({ cause }) => cause === "otherClusterId")
      .map(({ detail: centre }) => ({
        of: "cluster",
        text: `no node stays with the old control plane in ${centre}`,
      })),
};

/** Returns the first time after `afterUs` at which an autoscaler's new node got its first pod, or Infinity. */
function newNodeUsedUs({ conditions = [] }: OutageRun, afterUs: Micros): Micros {
  return conditions
    .flatMap(({ facts }) => facts?.firstPodsUs ?? [])
    .filter((us) => us > afterUs)
    .reduce((firstUs, us) => Math.min(firstUs, us), Infinity);
}

/** Without the node, the recoveries that still waited for pods could have taken longer, and more pods could be Pending. */
function usesOfNewNode(rows: readonly FailureRow[], usedUs: Micros, text: string): SimplificationUse[] {
  return [...waitsForPods(rows, usedUs, text), { of: "cluster", text, metrics: ["podsPendingAtEnd"] }];
}

/** Whether a failure of the provider in this centre overlapped the period. */
function hasProviderFailed(
  centre: number,
  fromUs: Micros,
  untilUs: Micros,
  run: OutageRun,
  { providerFailures = [] }: SimplificationFacts,
): boolean {
  const names = providerFailures.filter(({ centres }) => centres.includes(centre)).map(({ name }) => name);
  return failuresOf(run).some(
    ({ failure, atUs, endedUs }) =>
      names.includes(failureNameOf(failure)) && atUs < untilUs && (endedUs ?? Infinity) > fromUs,
  );
}

/** Returns a time at which nodes were being added although all `podCount` pods of the autoscaler were lost. */
function launchWithoutPodsUs(autoscaler: string, podCount: number, run: OutageRun): Micros | undefined {
  const rows = run.failures.filter(({ workload }) => workload === autoscaler);
  const launches = (run.conditions ?? []).filter(({ condition }) => condition === "nodesAdded");
  // Only a failure raises the number of lost pods, so the start of the period and those of its failures are enough to test.
  const timesUs = launches.flatMap(({ fromUs, untilUs }) => [
    fromUs,
    ...rows.map(({ atUs }) => atUs).filter((atUs) => fromUs < atUs && atUs <= (untilUs ?? 0)),
  ]);
  return timesUs.find((us) => lostPodsAt(rows, us) >= Math.max(1, podCount));
}

/** Counts the lost pods that were back or replaced by the end of the run. */
function restartedPods(rows: readonly FailureRow[]): number {
  return sumOf(rows, ({ capacity }) => (capacity ? capacity.lostPods - capacity.missingPods : 0));
}
