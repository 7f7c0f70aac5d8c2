/** The simplifications that give a recovery more capacity than it may have. */
import { type FailureRow, outageStartUs } from "../../base/metrics/replication.js";
import { groupedBy } from "../../base/units/lists.js";
import type { Micros } from "../../base/units/time.js";
import { listText } from "../../base/words.js";
import { occurrencesOf, REQUESTS, RESPONSE_TIMES, type Simplification, type Use } from "./row.js";

export const unlimitedPods: Simplification = {
  limit: "Without a load model, one pod serves any load.",
  when: "Requests recovered from the loss of a centre or site on nodes that cannot hold all the pods that they need.",
  remedy: { field: "workload.load", text: "give the [cost of a request](concepts/load.md)" },
  metrics: [...REQUESTS, ...RESPONSE_TIMES],
  find: (run, _facts, measured) => {
    if (measured?.carriedLoad?.isAssumed !== true) return [];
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
      const usedUs = (run.conditions ?? [])
        .flatMap(({ facts }) => facts?.firstPodsUs ?? [])
        .reduce((first, us) => (us > atUs ? Math.min(first, us) : first), Infinity);
      if (usedUs >= (endedUs ?? Infinity)) return [];
      const rows = run.failures.filter((row) => row.failure === failure);
      const text = `new nodes can be launched during the outage of ${listText(places)}`;
      return [...waitsForPods(rows, usedUs, text), { of: "cluster", text, metrics: ["podsPendingAtEnd"] }];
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
