/**
 * Decides whether a trial may end as soon as its cluster has recovered (cluster/rest.ts).
 *
 * A horizon must be long enough for the slowest runbook, and most trials spend it idle. A recovery time and a loss of data are
 * final once the cluster is at rest. Any other metric, such as a mean success rate, reads the whole run.
 */

import { settlingUs, withoutRunbooks } from "../../cluster/horizon/settling.ts";
import type { Model, SettlingTimes } from "../../cluster/model/model.ts";
import { staysAtRest } from "../../cluster/model/stays-at-rest.ts";
import type { Version } from "../../experiments/input/derived-scenario.ts";
import { DATA_METRICS } from "../../experiments/runner/objectives.ts";

/** A trial that misses is repeated at its full length, so an end that saves less than this fraction of it is no gain. */
const SAVING_MIN = 0.25;

/** `version` has the failures of one run. Returns undefined if that run needs its full length. */
export function restTimesOf({ compiled: { model }, objectives }: Version): SettlingTimes | undefined {
  const readsWholeRun =
    model.requirements !== undefined ||
    objectives.some(({ metric }) => metric !== "rto" && !DATA_METRICS.includes(metric));
  const lastUs = lastFailureUs(model);
  if (readsWholeRun || lastUs === undefined || !staysAtRest(model)) return undefined;
  // A run waits for the runbooks that it triggers.
  const unaided = withoutRunbooks(model);
  const quietUs = Math.max(
    settlingUs(unaided),
    ...model.failures.map((failure) => settlingUs(unaided, failure)),
  );
  const fromUs = lastUs + quietUs;
  return fromUs <= (1 - SAVING_MIN) * (model.earlyEnd?.fromUs ?? model.horizonUs)
    ? { fromUs, quietUs }
    : undefined;
}

/** Returns undefined unless every failure has fixed times, and is repaired after a fixed time or never. */
function lastFailureUs({ failures }: Model): number | undefined {
  const timesUs = failures.flatMap(({ occurrence, repairUs }) =>
    occurrence.kind === "at" && (repairUs === undefined || repairUs.kind === "constant")
      ? occurrence.timesUs.map((atUs) => atUs + (repairUs?.value ?? 0))
      : Infinity,
  );
  const lastUs = Math.max(...timesUs);
  return Number.isFinite(lastUs) ? lastUs : undefined;
}
