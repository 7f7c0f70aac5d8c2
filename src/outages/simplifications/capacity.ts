/** The simplifications that give a recovery more capacity than it may have. */
import { lacksCapacity } from "../../base/metrics/pending-reasons.js";
import { type FailureRow, outageStartUs } from "../../base/metrics/replication.js";
import { groupedBy } from "../../base/units/lists.js";
import type { Micros } from "../../base/units/time.js";
import { listText, nameText } from "../../base/words.js";
import type { OutageRun } from "../recovery-time.js";
import type { SimplificationFacts } from "./facts.js";
import {
  conditionsOf,
  dependentsOf,
  lostPodsAt,
  occurrencesOf,
  REQUESTS,
  RESPONSE_TIMES,
  type Simplification,
  type Use,
} from "./row.js";

export const unlimitedPods: Simplification = {
  limit: "Without a load model, one pod serves any load.",
  when: "Requests recovered on nodes that cannot hold all the pods that they need, or most pods of a workload were never replaced.",
  remedy: { field: "workload.load", text: "give the [cost of a request](concepts/load.md)" },
  metrics: [...REQUESTS, ...RESPONSE_TIMES],
  find: (run, facts, measured) => {
    if (measured?.carriedLoad?.isAssumed !== true)
      return unreplacedPods(run, facts, measured?.carriedLoad !== undefined);
    const { bottleneck, fraction } = measured.carriedLoad;
    const unlimited = new Set(run.facts?.remainingCapacity?.flatMap((one) => one.unlimited));
    const text = `the remaining pods can carry the whole load with ${Math.min(99, Math.round(100 * fraction))} % of the capacity`;
    return (bottleneck?.workloads ?? []).filter((of) => unlimited.has(of)).map((of) => ({ of, text }));
  },
};

export const standbyCentre: Simplification = {
  limit: "A centre of `network.standby` is not simulated, and serves any load at once.",
  when: "The users of another centre moved there.",
  remedy: { field: "clusters", text: "simulate the [standby cluster](concepts/clusters.md)" },
  metrics: [...REQUESTS, ...RESPONSE_TIMES],
  find: ({ facts }) =>
    facts?.usedStandby
      ? [{ of: "cluster", text: "the standby cluster, which is not simulated, serves all its users at once" }]
      : [],
};

export const launchedNodes: Simplification = {
  limit: "A provider launches nodes as usual while one of its zones is down.",
  when: "A recovery from the loss of a centre or site waited for pods, and an autoscaler's new node got its first one in that time.",
  remedy: { field: "topology", text: "keep spare nodes" },
  metrics: [...REQUESTS, "fullCapacity", "podsPendingAtEnd"],
  find: (run, { losses }) =>
    occurrencesOf(run, losses).flatMap(({ failure, atUs, endedUs, places }) => {
      const usedUs = newNodeUsedUs(run, atUs);
      if (usedUs >= (endedUs ?? Infinity)) return [];
      const rows = run.failures.filter((row) => row.failure === failure);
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
  when: "A recovery waited for pods after a failure that made 1,000 or more of them start again.",
  metrics: [...REQUESTS, "fullCapacity"],
  find: ({ failures }) =>
    [...groupedBy(failures, ({ failure }) => failure).values()]
      .filter(
        (rows) =>
          rows.reduce(
            (sum, { capacity }) => sum + (capacity ? capacity.lostPods - capacity.missingPods : 0),
            0,
          ) >= MANY_PODS,
      )
      .flatMap((rows) =>
        waitsForPods(
          rows,
          0,
          "the control plane does not slow down while a thousand pods or more start again",
        ),
      ),
};

/** Returns the recoveries, of requests and of capacity, that still waited for pods at `us`. */
function waitsForPods(rows: readonly FailureRow[], us: Micros, text: string): Use[] {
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

/** `isMeasured` says that the capacity of the remaining nodes is known, as after the loss of a centre. */
function unreplacedPods(run: OutageRun, facts: SimplificationFacts, isMeasured: boolean): Use[] {
  const losses = groupedBy(
    run.failures.filter(({ lostClusters }) => !lostClusters),
    ({ workload }) => workload,
  );
  return (run.facts?.workloadPods ?? []).flatMap(({ of, countBefore }) => {
    const missing = (losses.get(of) ?? []).reduce(
      (sum, { capacity }) => sum + (capacity?.missingPods ?? 0),
      0,
    );
    if (missing === 0 || missing >= countBefore || facts.withLoad.includes(of)) return [];
    if (facts.stores.some(({ workloads }) => workloads.includes(of))) return [];
    const lacksNodes = conditionsOf(run, of, "unscheduled").some(
      (row) => row.facts?.pending && lacksCapacity(row.facts.pending),
    );
    if (2 * missing <= countBefore && (isMeasured || !lacksNodes)) return [];
    const isServing = dependentsOf([of], run, facts).some((one) => run.backends?.[one]);
    return isServing ? { of, text: `the remaining pods of ${nameText(of)} can carry its whole load` } : [];
  });
}
