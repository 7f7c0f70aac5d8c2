/** Describes the harm that one run did to an objective: how long it was, and what it waited for. The inputs' rows read this. */

import type { CauseKindName } from "../../base/metrics/cause-kinds.ts";
import type { CauseRow } from "../../base/metrics/causes.ts";
import { recoveryIn } from "../../base/metrics/outage-ends.ts";
import type { CAPACITY_STAGES } from "../../base/metrics/recovery-breakdown.ts";
import { type CompactRun, outageStartUs } from "../../base/metrics/replication.ts";
import { POD_RETURN_METRICS } from "../../base/metrics/scenario-metrics.ts";
import { sumOf } from "../../base/units/lists.ts";
import { type Micros, SECOND } from "../../base/units/time.ts";
import { DATA_METRICS } from "../../experiments/runner/objectives.ts";
import { type OutageStage, stagesOf } from "../../outages/diagnosis/stages.ts";
import { rowsOf } from "../../outages/recovery-time.ts";

export interface MarginOutage {
  readonly run: CompactRun;
  /** The Services that the objective is about. There are none for an objective on data. */
  readonly services: readonly string[];
  /** Why requests to these Services failed. */
  readonly causes: readonly CauseRow[];
  /** The stages of the recoveries of these Services, or of their capacity. */
  readonly stages: readonly StageDuration[];
  /** For an objective on data: the seconds of writes that each store lost. */
  readonly losses: ReadonlyMap<string, number>;
  /** The length of the longest recovery, or of the largest loss. */
  readonly seconds: number;
}

interface StageDuration {
  readonly stage: string;
  readonly durationUs: Micros;
}

/** `subjects` are those that the objective on `metric` bounds. */
export function outageIn(run: CompactRun, metric: string, subjects: readonly string[]): MarginOutage {
  const isBounded = (of: string): boolean => subjects.includes(of) || subjects.includes("cluster");
  if ([...DATA_METRICS, "writesStranded"].includes(metric)) {
    const lost = run.metrics.filter((row) => row.metric === "rpo" && row.value > 0 && isBounded(row.of));
    const losses = new Map(lost.map(({ of, value }) => [of, value]));
    return { run, services: [], causes: [], stages: [], losses, seconds: Math.max(0, ...losses.values()) };
  }

  const services = POD_RETURN_METRICS.includes(metric) ? [] : boundedServices(run, isBounded);
  const isAboutCapacity = services.length === 0 || metric === "podsPendingAtEnd";
  const recoveries: (readonly StageDuration[])[] = isAboutCapacity
    ? capacityRecoveries(run, isBounded)
    : services.flatMap((service) => serviceRecoveries(run, service));
  const lengthsUs = recoveries.map((stages) => sumOf(stages, ({ durationUs }) => durationUs));
  return {
    run,
    services,
    causes: run.causes.filter(({ of }) => services.includes(of)),
    stages: recoveries.flat(),
    losses: new Map(),
    seconds: lengthsUs.reduce((longestUs, lengthUs) => Math.max(longestUs, lengthUs), 0) / SECOND,
  };
}

/** An objective can name a Service, or a workload behind it. */
function boundedServices({ backends = {} }: CompactRun, isBounded: (of: string) => boolean): string[] {
  return Object.entries(backends)
    .filter(([service, workloads]) => [service, ...workloads].some(isBounded))
    .map(([service]) => service);
}

/** Returns the stages in which each workload got its pods back after each failure. */
function capacityRecoveries({ failures }: CompactRun, isBounded: (of: string) => boolean): StageDuration[][] {
  return failures
    .filter(({ workload }) => isBounded(workload))
    .map(({ capacity }) =>
      (capacity?.spans ?? []).map(({ stage, fromUs, toUs }) => ({ stage, durationUs: toUs - fromUs })),
    );
}

/** Returns the stages of the Service's outage after each failure. */
function serviceRecoveries(run: CompactRun, service: string): (readonly StageDuration[])[] {
  const causes = run.causes.filter(({ of }) => of === service);
  return rowsOf(run, service).map((row) => {
    const { rtoUs, outageAfterUs = 0 } = recoveryIn(row, service);
    const fromUs = outageStartUs({ atUs: row.atUs, outageAfterUs });
    return rtoUs === 0 ? [] : stagesOf(run, causes, [{ fromUs, untilUs: fromUs + rtoUs, ongoing: false }]);
  });
}

/** Whether the recovery spent any time in one of these stages. */
export function hasStage(
  { stages }: MarginOutage,
  ...names: (OutageStage | keyof typeof CAPACITY_STAGES)[]
): boolean {
  return stages.some(({ stage, durationUs }) => durationUs > 0 && names.some((name) => name === stage));
}

export function hasCause({ causes }: MarginOutage, ...kinds: CauseKindName[]): boolean {
  return causes.some(({ kind }) => kinds.includes(kind));
}
