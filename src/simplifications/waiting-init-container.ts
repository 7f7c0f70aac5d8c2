import type { FailureRow } from "../base/metrics/replication.ts";
import { type Micros, SECOND } from "../base/units/time.ts";
import { nameText } from "../base/words.ts";
import { subjectOf } from "../kube/rules/workload-kinds.ts";
import type { CompiledInput } from "../scenario/evidence/compiled-input.ts";
import { waitsIn } from "../scenario/evidence/init-waits.ts";
import { nameOf } from "../scenario/evidence/service-graph.ts";
import type { Simplification, Use } from "./shared/definition.ts";
import {
  type Dependency,
  fromDependencies,
  periodsWithout,
  recoveriesDuring,
  waitsForNewPods,
} from "./shared/dependencies.ts";
import { REQUESTS } from "./shared/metrics.ts";
import type { FailurePeriod } from "./shared/run-queries.ts";

export const SIMPLIFICATION: Simplification<Dependency> = {
  name: "waitingInitContainer",
  rank: 240,
  help: {
    description:
      "An init container finishes in its usual time, even if it probes a Service and never gives up.",
    when: "That Service had no pods while a recovery needed a new pod, and the objective does not allow for the wait.",
    details: [
      "Only the command of the init container is read, so a wait in a script of its image is not found.",
    ],
  },
  metrics: REQUESTS,
  ...fromDependencies(initWaits),
  reliedOn: (run, { evidence, facts }) =>
    evidence.flatMap((wait) =>
      periodsWithout(wait.needs, run, facts).flatMap((period) =>
        recoveriesDuring(period, wait, run).flatMap((row) => boundedUses(row, period, wait)),
      ),
    ),
};

function initWaits({ graph, configuration }: CompiledInput): Dependency[] {
  return waitsIn(graph, configuration).map(({ from, to, container }) => ({
    id: `${subjectOf(from)} ${container} ${subjectOf(to)}`,
    users: [subjectOf(from)],
    needs: { kind: "somePod", workloads: (graph.backends.get(to) ?? []).map(subjectOf) },
    isForStart: true,
    text: `new pods of ${nameText(subjectOf(from))} start without ${nameOf(to)}, for which their init container ${container} waits and which lost its pods`,
  }));
}

/** The wait ends when the Service is back, so the recovery has a known worst time. */
function boundedUses(row: FailureRow, period: FailurePeriod, wait: Dependency): Use[] {
  const uses = waitsForNewPods(row, period, wait);
  if (period.endedUs === null) return uses;
  const worstSeconds = worstRecoveryUs(row, period.endedUs) / SECOND;
  // The bound is a time, so it says nothing about the number of failed requests.
  return uses.flatMap((use) =>
    (use.metrics ?? REQUESTS).map((metric) => ({
      ...use,
      metrics: [metric],
      ...((metric === "rto" || metric === "fullCapacity") && { worstSeconds }),
    })),
  );
}

/**
 * Returns how long a recovery can take if its new pods wait until `restoredUs`. The back-off of a container that fails
 * meanwhile doubles, so it can start as much later again.
 */
function worstRecoveryUs({ atUs, stages, capacity, rtoUs }: FailureRow, restoredUs: Micros): Micros {
  const waitUs = restoredUs - atUs - (stages.scheduled ?? 0);
  return Math.max(capacity?.fullUs ?? Infinity, rtoUs ?? 0) + 2 * waitUs;
}
