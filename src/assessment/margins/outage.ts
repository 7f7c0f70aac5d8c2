/** What one run shows about an objective: which waits took part in its harm, and how much longer they could be. */

import type { CauseRow } from "../../base/metrics/causes.js";
import { recoveryIn } from "../../base/metrics/outage-ends.js";
import { type CompactRun, outageStartUs } from "../../base/metrics/replication.js";
import { SECOND } from "../../base/units/time.js";
import { DATA_METRICS } from "../../experiments/runner/objectives.js";
import { stagesOf } from "../../outages/diagnosis/stages.js";
import { rowsOf } from "../../outages/recovery-time.js";

export interface MarginOutage {
  readonly run: CompactRun;
  /** The Services that the objective is about. There are none for an objective on data. */
  readonly services: readonly string[];
  readonly causes: readonly CauseRow[];
  /** The stages of the recoveries of these Services, or of their capacity. */
  readonly stages: readonly { readonly stage: string; readonly durationUs: number }[];
  /** For an objective on data: the seconds of writes that each store lost. */
  readonly losses: ReadonlyMap<string, number>;
  /** The length of the outage or of the loss. */
  readonly seconds: number;
}

/** `subjects` are those that the objective on `metric` bounds. */
export function outageIn(run: CompactRun, metric: string, subjects: readonly string[]): MarginOutage {
  const isBounded = (of: string): boolean => subjects.includes(of) || subjects.includes("cluster");
  if ([...DATA_METRICS, "writesStranded"].includes(metric)) {
    const lost = run.metrics.filter((one) => one.metric === "rpo" && one.value > 0 && isBounded(one.of));
    const losses = new Map(lost.map(({ of, value }) => [of, value]));
    return { run, services: [], causes: [], stages: [], losses, seconds: Math.max(0, ...losses.values()) };
  }
  const services = Object.entries(run.backends ?? {}).flatMap(([service, workloads]) =>
    metric !== "fullCapacity" && [service, ...workloads].some(isBounded) ? service : [],
  );
  const causes = (run.causes ?? []).filter(({ of }) => services.includes(of));
  const recoveries: MarginOutage["stages"][] =
    services.length === 0 || metric === "podsPendingAtEnd"
      ? run.failures
          .filter(({ workload }) => isBounded(workload))
          .map(({ capacity }) =>
            (capacity?.spans ?? []).map(({ stage, fromUs, toUs }) => ({ stage, durationUs: toUs - fromUs })),
          )
      : services.flatMap((service) => recoveriesOf(run, service));
  const lengthsUs = recoveries.map((stages) => stages.reduce((sum, { durationUs }) => sum + durationUs, 0));
  const seconds = lengthsUs.reduce((max, us) => Math.max(max, us), 0) / SECOND;
  return { run, services, causes, stages: recoveries.flat(), losses: new Map(), seconds };
}

function recoveriesOf(run: CompactRun, service: string): MarginOutage["stages"][] {
  const causes = (run.causes ?? []).filter(({ of }) => of === service);
  return rowsOf(run, service).map((row) => {
    const { rtoUs, outageAfterUs = 0 } = recoveryIn(row, service);
    const fromUs = outageStartUs({ atUs: row.atUs, outageAfterUs });
    return rtoUs === 0 ? [] : stagesOf(run, causes, [{ fromUs, untilUs: fromUs + rtoUs, ongoing: false }]);
  });
}
