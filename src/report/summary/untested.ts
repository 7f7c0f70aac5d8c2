/** Removes from a summary's input what would pass for the result of a failure although nothing was tested. */

import type { ScenarioResults } from "../../assessment/scenario-results.js";
import type { Micros } from "../../base/units/time.js";
import { DATA_METRICS } from "../../experiments/runner/objectives.js";
import { firstFailureUs, wasDownBefore } from "../../outages/recovery-time.js";
import { incidentsOf } from "../incidents.js";

export function withoutUntested(input: ScenarioResults): ScenarioResults {
  const isIdle = input.hasFailures === true && incidentsOf(input).length === 0;
  return {
    ...input,
    // Without any failure, no data can have been lost.
    objectives: input.objectives.map((one) =>
      isIdle && one.value === 0 && DATA_METRICS.includes(one.objective.metric) ? { ...one, runs: 0 } : one,
    ),
    runs: input.runs.map(withEarlierCauses),
  };
}

/** A Service that was down before the first failure is explained by what took it down, and not by that failure. */
function withEarlierCauses(run: ScenarioResults["runs"][number]): ScenarioResults["runs"][number] {
  const atUs = firstFailureUs(run);
  const down = Object.keys(run.backends ?? {}).filter(
    (service) => wasDownBefore(run, service) && neverServed(run, service, atUs),
  );
  if (down.length === 0 || run.causes === undefined) return run;
  const { causes } = run;
  const earlier = new Map(
    down.map((service) => [service, causes.findLast(({ of, fromUs }) => of === service && fromUs < atUs)]),
  );
  return {
    ...run,
    causes: causes.map((row) => {
      const { fromUs, untilUs, ongoing, failedRequests } = row;
      const cause = fromUs < atUs ? undefined : earlier.get(row.of);
      return cause === undefined ? row : { ...cause, fromUs, untilUs, ongoing, failedRequests };
    }),
  };
}

/** A Service that was only still starting may have been harmed by the failure later. */
function neverServed(
  { conditions = [] }: ScenarioResults["runs"][number],
  service: string,
  atUs: Micros,
): boolean {
  return conditions.some(
    ({ of, condition, fromUs }) => of === service && condition === "unanswered" && fromUs < atUs,
  );
}
