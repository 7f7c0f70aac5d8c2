/** The simplifications that leave out a delay of the network, or the time that a request takes. */
import { namePattern } from "../../base/name-pattern.ts";
import { durationText } from "../../base/units/duration-text.ts";
import { MILLISECOND, type Micros, SECOND } from "../../base/units/time.ts";
import { nameText } from "../../base/words.ts";
import type { OutageRun } from "../../outages/recovery-time.ts";
import type { LinkDelay, SimplificationFacts } from "../../outages/simplification-facts.ts";
import { REQUESTS, RESPONSE_TIMES, SERVING, type Simplification, type SimplificationUse } from "./row.ts";
import { failuresOf, hasTerminatedPods, metricOf, slowLinks } from "./run-queries.ts";

export const clientHop: Simplification = {
  description: "Response times start at the first pod, and leave out the network between it and the user.",
  when: "With the round trip to its farthest pod, a Service would miss its objective.",
  metrics: RESPONSE_TIMES,
  find: (run, facts) =>
    facts.latencyBounds.flatMap(({ metric, of: pattern, atMostUs }) =>
      facts.users.flatMap(({ of }) => {
        if (!RESPONSE_TIMES.includes(metric) || !namePattern(pattern).test(of)) return [];
        const spareUs = atMostUs - (metricOf(run, metric, of) ?? Infinity) * SECOND;
        const isMetOnlyWithoutHop = spareUs >= 0 && longestHopUs(of, run, facts) > spareUs;
        const text = `users reach the pods of ${nameText(of)} without any network delay`;
        return isMetOnlyWithoutHop ? { of, text, subjects: [of], metrics: [metric] } : [];
      }),
    ),
};

/** From this wait on, users may give up. The worse reading of `slowRequests` gives them such a timeout. */
const SLOW_WAIT_US = SECOND;

export const slowRequests: Simplification = {
  description: "Without a `timeout`, a request succeeds however slow its path is.",
  when: "A `slow` failure raised the delay of a link to 500ms, or the commits of a call to 1s.",
  remedy: { field: "workload.traffic[].timeout", text: "say when users give up" },
  metrics: REQUESTS,
  find: (run, facts) => {
    const commitsOfCallUs = (facts.callTimesMax ?? 1) * Math.max(0, ...slowCommitsUs(run));
    if ([commitsOfCallUs, ...slowRoundTripsUs(run, facts)].every((us) => us < SLOW_WAIT_US)) return [];
    const hasTimeout = (service: string): boolean =>
      facts.users.some(({ of, timeoutUs }) => of === service && timeoutUs);
    const subjects = Object.entries(run.backends ?? {}).flatMap(([service, workloads]) =>
      hasTimeout(service) ? [] : [service, ...workloads],
    );
    if (subjects.length === 0) return [];
    return [{ of: "cluster", subjects, text: "users wait for a response however slow the network is" }];
  },
};

/** The recordings agree at 5 % loss, and their repeats differ from 20 % on (tools/recordings/grey). */
const UNSTEADY_LOSS_MIN = 0.1;

export const lossyCommits: Simplification = {
  description:
    "A lossy replication stream stalls as often as its long-run mean says. Some real runs failed far more writes.",
  when: "A commit waited for a degraded link, in a run in which one lost at least 10 % of its packets.",
  metrics: [...SERVING, ...RESPONSE_TIMES, "latencyP50", "latencyP99", "writeLatencyMax"],
  find: (run, facts) => {
    const commits = run.facts.slowedCommits ?? [];
    // A link that loses every packet is simply down, which does not vary between real runs.
    const isUnsteady = (loss: number): boolean => loss >= UNSTEADY_LOSS_MIN && loss < 1;
    if (commits.length === 0 || !slowLinks(run, facts).some(({ loss }) => isUnsteady(loss))) return [];
    return commits.map(({ of }) => ({
      of,
      text: `the lossy link stalls the commits of ${nameText(of)} no more than on average`,
    }));
  },
};

export const proxyTimeout: Simplification = {
  description:
    "The timeouts of a VirtualService or an ingress controller end only the requests to pods that do not respond at all.",
  when: "A commit, or the round trip on a slow link, took a tenth of a route's timeout. Or that round trip took the whole `connectTimeout`.",
  remedy: { field: "workload.calls[].timeout", text: "give the call or the traffic the same timeout" },
  metrics: REQUESTS,
  find: (run, facts) => [...usesOfIngress(run, facts), ...usesOfMeshRoutes(run, facts)],
};

/** The use of `proxyTimeout` by the ingress controller. The doubt that settles it needs the same sentence. */
export const CONNECTS_IN_TIME = "the ingress controller connects to pods however slow the network is";

/** The use of `proxyTimeout` by a route to the workload. The doubt that settles it needs the same sentence. */
export function respondsInTime(workload: string): string {
  return `${nameText(workload)} responds within the timeout of its VirtualService`;
}

export const killedRequests: Simplification = {
  description:
    "Without a load model, a request takes no time, so none is in progress when its pod is killed.",
  when: "A drain or a rollout stopped a pod whose preStop hook and `stop` time exceed its grace period.",
  remedy: { field: "workload.load", text: "say how long a request takes" },
  metrics: ["availability", "requestsLost"],
  find: (run, { slowToStop = [], withLoad }) =>
    slowToStop
      .filter((of) => !withLoad.includes(of) && hasTerminatedPods(run, of))
      .map((of) => ({
        of,
        text: `${nameText(of)} has no request in progress when its terminationGracePeriodSeconds run out and it gets SIGKILL`,
      })),
};

export const holdTimer: Simplification = {
  description: "A run samples how much of a BGP hold time is left when a host fails.",
  when: "Requests waited for it, and the whole hold time exceeds an RTO objective.",
  metrics: ["rto"],
  find: (run) =>
    run.causes.flatMap(({ of, object, failure, untilUs, facts: { holdUs } = {} }) => {
      if (holdUs === undefined) return [];
      const injected = failuresOf(run).find((row) => row.failure === failure);
      if (injected === undefined) return [];
      // If the repair has ended the wait, a longer hold time changes nothing.
      const repairedUs = injected.endedUs ?? Infinity;
      if (repairedUs <= untilUs) return [];
      return {
        of,
        subjects: [of, ...(run.backends?.[of] ?? [])],
        worstSeconds: Math.min(holdUs, repairedUs - injected.atUs) / SECOND,
        text: `the router drops a lost host of ${nameText(object)} early, although without BFD it can take the whole BGP hold time of ${durationText(holdUs)}`,
      };
    }),
};

function usesOfIngress(run: OutageRun, facts: SimplificationFacts): SimplificationUse[] {
  const timeoutUs = facts.ingressConnectUs ?? Infinity;
  const wouldTimeOut = slowRoundTripsUs(run, facts).some((us) => us >= timeoutUs);
  return wouldTimeOut ? [{ of: "cluster", text: CONNECTS_IN_TIME }] : [];
}

/** A request can need several round trips and commits. */
const WAITS_PER_REQUEST = 10;

function usesOfMeshRoutes(run: OutageRun, facts: SimplificationFacts): SimplificationUse[] {
  const { meshTimeouts = [], stores } = facts;
  if (meshTimeouts.length === 0) return [];
  const writeLatenciesUs = stores.map(({ of }) => (metricOf(run, "writeLatency", of) ?? 0) * MILLISECOND);
  const waitsUs = [...slowRoundTripsUs(run, facts), ...slowCommitsUs(run), ...writeLatenciesUs];
  return meshTimeouts
    .filter(({ timeoutUs }) => waitsUs.some((us) => WAITS_PER_REQUEST * us >= timeoutUs))
    .map(({ of }) => ({ of, text: respondsInTime(of) }));
}

function slowRoundTripsUs(run: OutageRun, facts: SimplificationFacts): Micros[] {
  return slowLinks(run, facts).map(({ oneWayUs }) => 2 * oneWayUs);
}

/** Returns, for each store whose commits waited on a degraded link, how long they did so on average. */
function slowCommitsUs({ facts }: OutageRun): Micros[] {
  return (facts.slowedCommits ?? []).map(({ meanUs }) => meanUs);
}

/** Returns the longest round trip on a link between the users of a Service and its pods. */
function longestHopUs(service: string, run: OutageRun, facts: SimplificationFacts): Micros {
  const userCentres = facts.users.filter(({ of }) => of === service).flatMap(({ centres }) => centres);
  const usage = run.facts.serviceUses?.[service];
  const podCentres = (run.facts.workloadPods ?? [])
    .filter(({ of }) => run.backends?.[service]?.includes(of))
    .flatMap(({ centres }) => centres)
    // The pods of a cluster that the users never entered have served none of them, unless the Service is global.
    .filter((centre) => usage === undefined || usage.isGlobal || usage.centres.includes(centre));
  const joinsUsersAndPods = ({ from, to }: LinkDelay): boolean =>
    (userCentres.includes(from) && podCentres.includes(to)) ||
    (userCentres.includes(to) && podCentres.includes(from));
  const links = [...facts.links, ...slowLinks(run, facts)].filter(joinsUsersAndPods);
  return 2 * Math.max(0, ...links.map(({ oneWayUs }) => oneWayUs));
}
