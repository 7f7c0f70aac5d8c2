import type { Evidence } from "../base/evidence.ts";
import type { LatencyBound } from "../base/metrics/state-facts.ts";
import { namePattern } from "../base/name-pattern.ts";
import { type Micros, SECOND } from "../base/units/time.ts";
import { nameText } from "../base/words.ts";
import type { OutageRun } from "../outages/recovery-time.ts";
import type { Simplification } from "./shared/definition.ts";
import type { LinkDelay, SharedFacts } from "./shared/facts.ts";
import { RESPONSE_TIMES } from "./shared/metrics.ts";
import { metricOf, slowLinks } from "./shared/run-queries.ts";

/** An objective on a response time. */
type ResponseBound = Evidence & LatencyBound;

export const SIMPLIFICATION: Simplification<ResponseBound> = {
  name: "clientHop",
  rank: 340,
  help: {
    description: "Response times start at the first pod, and leave out the network between it and the user.",
    when: "With the round trip to its farthest pod, a Service would miss its objective.",
  },
  metrics: RESPONSE_TIMES,
  detectInModel: ({ metrics: { latencyBounds = [] } }) =>
    latencyBounds
      .filter(({ metric }) => RESPONSE_TIMES.includes(metric))
      .map((bound) => ({ id: `${bound.metric} ${bound.of}`, ...bound })),
  reliedOn: (run, { evidence, facts }) =>
    evidence.flatMap(({ metric, of: pattern, atMostUs }) =>
      facts.users.flatMap(({ of }) => {
        if (!namePattern(pattern).test(of)) return [];
        const spareUs = atMostUs - (metricOf(run, metric, of) ?? Infinity) * SECOND;
        const isMetOnlyWithoutHop = spareUs >= 0 && longestHopUs(of, run, facts) > spareUs;
        const text = `users reach the pods of ${nameText(of)} without any network delay`;
        return isMetOnlyWithoutHop ? { id: of, of, text, subjects: [of], metrics: [metric] } : [];
      }),
    ),
};

/** Returns the longest round trip on a link between the users of a Service and its pods. */
function longestHopUs(service: string, run: OutageRun, facts: SharedFacts): Micros {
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
