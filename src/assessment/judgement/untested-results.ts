/**
 * Removes from a scenario's results what would pass for the result of a failure, although nothing was tested. `seatrial run`
 * and `seatrial compare` judge and report what remains.
 *
 * For example, a scenario has a failure at random times, which occurs in none of its runs. Every run then loses no data, and
 * would meet an RPO objective. That verdict is given no runs instead, so the objective counts as not tested.
 */

import type { Micros } from "../../base/units/time.ts";
import { DATA_METRICS } from "../../experiments/runner/objectives.ts";
import { firstFailureUs, wasDownBefore } from "../../outages/recovery-time.ts";
import type { ScenarioResults } from "../scenario-results.ts";

type ResultsRun = ScenarioResults["runs"][number];

export function withoutUntested(results: ScenarioResults): ScenarioResults {
  const hasNothingFailed = results.hasFailures === true && !results.runs.some(hasFailure);
  return {
    ...results,
    objectives: results.objectives.map((verdict) => {
      const hasLostNoData = verdict.value === 0 && DATA_METRICS.includes(verdict.objective.metric);
      return hasNothingFailed && hasLostNoData ? { ...verdict, runs: 0 } : verdict;
    }),
    runs: results.runs.map(withEarlierCauses),
  };
}

/** The steps of a runbook are listed among a run's failures, but are none. */
function hasFailure({ failures, unfelt = [] }: ResultsRun): boolean {
  return [...failures, ...unfelt].some(({ kind }) => kind !== "step");
}

/** A Service that was down before the first failure is explained by what took it down, and not by that failure. */
function withEarlierCauses(run: ResultsRun): ResultsRun {
  const { causes } = run;
  const atUs = firstFailureUs(run);
  const downServices = Object.keys(run.backends ?? {}).filter(
    (service) => wasDownBefore(run, service) && neverServed(run, service, atUs),
  );
  if (downServices.length === 0 || causes === undefined) return run;
  const earlierCauses = new Map(
    downServices.map((service) => [
      service,
      causes.findLast(({ of, fromUs }) => of === service && fromUs < atUs),
    ]),
  );
  return {
    ...run,
    causes: causes.map((row) => {
      const { fromUs, untilUs, ongoing, failedRequests } = row;
      const earlier = fromUs < atUs ? undefined : earlierCauses.get(row.of);
      return earlier === undefined ? row : { ...earlier, fromUs, untilUs, ongoing, failedRequests };
    }),
  };
}

/** A Service that was only still starting may have been harmed by the failure later. */
function neverServed({ conditions = [] }: ResultsRun, service: string, atUs: Micros): boolean {
  return conditions.some(
    ({ of, condition, fromUs }) => of === service && condition === "unanswered" && fromUs < atUs,
  );
}
