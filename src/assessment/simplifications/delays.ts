/** The simplifications that leave out a delay of the network, or the time that a request takes. */
import { namePattern } from "../../base/name-pattern.js";
import { durationText } from "../../base/units/duration-text.js";
import { MILLISECOND, type Micros, SECOND } from "../../base/units/time.js";
import { nameText } from "../../base/words.js";
import type { OutageRun } from "../../outages/recovery-time.js";
import type { SimplificationFacts } from "../../outages/simplification-facts.js";
import {
  failuresOf,
  hasTerminatedPods,
  metricOf,
  REQUESTS,
  RESPONSE_TIMES,
  SERVING,
  type Simplification,
  slowLinks,
} from "./row.js";

export const clientHop: Simplification = {
  limit: "Response times start at the first pod, and leave out the network between it and the user.",
  when: "With the round trip to its farthest pod, a Service would miss its objective.",
  metrics: RESPONSE_TIMES,
  find: (run, facts) =>
    facts.latencyBounds.flatMap(({ metric, of: pattern, atMostUs }) =>
      facts.users.flatMap(({ of }) => {
        if (!RESPONSE_TIMES.includes(metric) || !namePattern(pattern).test(of)) return [];
        const leftUs = atMostUs - (metricOf(run, metric, of) ?? Infinity) * SECOND;
        const text = `users reach the pods of ${nameText(of)} without any network delay`;
        return leftUs >= 0 && hopUs(of, run, facts) > leftUs
          ? { of, text, subjects: [of], metrics: [metric] }
          : [];
      }),
    ),
};

export const slowRequests: Simplification = {
  limit: "Without a `timeout`, a request succeeds however slow its path is.",
  when: "A `slow` failure raised the delay of a link to 500ms, or the commits of a call to 1s.",
  remedy: { field: "workload.traffic[].timeout", text: "say when users give up" },
  metrics: REQUESTS,
  find: (run, facts) => {
    const commitsUs =
      (facts.callTimesMax ?? 1) *
      Math.max(0, ...(run.facts?.slowedCommits ?? []).map(({ meanUs }) => meanUs));
    if (commitsUs < SECOND && slowLinks(run, facts).every(({ oneWayUs }) => oneWayUs < SECOND / 2)) return [];
    const subjects = Object.entries(run.backends ?? {}).flatMap(([of, workloads]) =>
      facts.users.some((one) => one.of === of && one.timeoutUs) ? [] : [of, ...workloads],
    );
    return subjects.length === 0
      ? []
      : [{ of: "cluster", subjects, text: "users wait for a response however slow the network is" }];
  },
};

/** The recordings agree at 5 % loss, and their repeats differ from 20 % on (tools/recordings/grey). */
const UNSTEADY_LOSS_MIN = 0.1;

export const lossyCommits: Simplification = {
  limit:
    "A lossy replication stream stalls as often as its long-run mean says. Some real runs failed far more writes.",
  when: "A commit waited for a degraded link, in a run in which one lost at least 10 % of its packets.",
  metrics: [...SERVING, ...RESPONSE_TIMES, "latencyP50", "latencyP99", "writeLatencyMax"],
  find: (run, facts) =>
    (run.facts?.slowedCommits ?? [])
      .filter(() => slowLinks(run, facts).some(({ loss }) => loss >= UNSTEADY_LOSS_MIN && loss < 1))
      .map(({ of }) => ({
        of,
        text: `the lossy link stalls the commits of ${nameText(of)} no more than on average`,
      })),
};

/** A request can need several round trips and commits. */
const WAITS_PER_REQUEST = 10;

export const CONNECTS_IN_TIME = "the ingress controller connects to pods however slow the network is";

export function respondsInTime(workload: string): string {
  return `${nameText(workload)} responds within the timeout of its VirtualService`;
}

export const proxyTimeout: Simplification = {
  limit:
    "The timeouts of a VirtualService or an ingress controller end only the requests to pods that do not respond at all.",
  when: "A commit, or the round trip on a slow link, took a tenth of a route's timeout. Or that round trip took the whole `connectTimeout`.",
  remedy: { field: "workload.calls[].timeout", text: "give the call or the traffic the same timeout" },
  metrics: REQUESTS,
  find: (run, facts) => [
    ...slowLinks(run, facts)
      .filter(({ oneWayUs }) => 2 * oneWayUs >= (facts.ingressConnectUs ?? Infinity))
      .map(() => ({ of: "cluster", text: CONNECTS_IN_TIME })),
    ...(facts.meshTimeouts ?? []).flatMap(({ of, timeoutUs }) => {
      const waitsUs = [
        ...slowLinks(run, facts).map(({ oneWayUs }) => 2 * oneWayUs),
        ...(run.facts?.slowedCommits ?? []).map(({ meanUs }) => meanUs),
        ...facts.stores.map((store) => (metricOf(run, "writeLatency", store.of) ?? 0) * MILLISECOND),
      ];
      return waitsUs.some((us) => WAITS_PER_REQUEST * us >= timeoutUs)
        ? { of, text: respondsInTime(of) }
        : [];
    }),
  ],
};

export const killedRequests: Simplification = {
  limit: "Without a load model, a request takes no time, so none is in progress when its pod is killed.",
  when: "A drain or a rollout stopped a pod whose preStop hook and `stop` time exceed its grace period.",
  remedy: { field: "workload.load", text: "say how long a request takes" },
  metrics: ["availability", "requestsLost"],
  find: (run, { slowToStop = [], withLoad }) =>
    slowToStop
      .filter((of) => !withLoad.includes(of))
      .filter((of) => hasTerminatedPods(run, of))
      .map((of) => ({
        of,
        text: `${nameText(of)} has no request in progress when its terminationGracePeriodSeconds run out and it gets SIGKILL`,
      })),
};

export const holdTimer: Simplification = {
  limit: "A run samples how much of a BGP hold time is left when a host fails.",
  when: "Requests waited for it, and the whole hold time exceeds an RTO objective.",
  metrics: ["rto"],
  find: (run) =>
    (run.causes ?? []).flatMap(({ of, object, failure, untilUs, facts: { holdUs } = {} }) => {
      if (holdUs === undefined) return [];
      const fault = failuresOf(run).find((one) => one.failure === failure);
      if (fault === undefined || (fault.endedUs ?? Infinity) <= untilUs) return [];
      return {
        of,
        subjects: [of, ...(run.backends?.[of] ?? [])],
        worstSeconds: Math.min(holdUs, (fault.endedUs ?? Infinity) - fault.atUs) / SECOND,
        text: `the router drops a lost host of ${nameText(object)} early, although without BFD it can take the whole BGP hold time of ${durationText(holdUs)}`,
      };
    }),
};

/** Returns the longest round trip on a link between the users of a Service and its pods. */
function hopUs(service: string, run: OutageRun, facts: SimplificationFacts): Micros {
  const homes = facts.users.flatMap(({ of, centres }) => (of === service ? centres : []));
  const pods = run.facts?.workloadPods?.filter(({ of }) => run.backends?.[service]?.includes(of));
  const use = run.facts?.serviceUses?.[service];
  const hadUsers = (centre: number) => use === undefined || use.isGlobal || use.centres.includes(centre);
  const leads = (from: number, to: number) =>
    homes.includes(from) && hadUsers(to) && pods?.some(({ centres }) => centres.includes(to));
  const used = [...facts.links, ...slowLinks(run, facts)].filter(
    ({ from, to }) => leads(from, to) || leads(to, from),
  );
  return 2 * Math.max(0, ...used.map(({ oneWayUs }) => oneWayUs));
}
