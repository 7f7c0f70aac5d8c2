/**
 * Reduces the measurements of a workload's pods to the request that each of its pods gets.
 *
 * The rule is that of Robusta KRR (robusta_krr/strategies/simple.py): the CPU percentile is taken over time for each pod,
 * and the busiest pod decides. The VerticalPodAutoscaler puts the samples of all pods into one histogram instead
 * (pkg/recommender/model/aggregate_container_state.go), which hides one busy pod, such as a primary, among idle ones.
 * Both size memory by its peaks, because a container that lacks memory is killed and not slowed down.
 */
import { present } from "../base/assert.ts";
import { quantileSorted } from "../base/metrics/quantiles.ts";
import type { PodUsage } from "../kube/read/usage.ts";

/** In cores or bytes, for one pod. */
export interface MeasuredUse {
  /** What the plan is for: the percentile, or else the peak. */
  readonly use: number;
  readonly peak: number;
  /** The most samples that one pod has. */
  readonly samples: number;
  /** Set if spikes decide `use`. It is the use at {@link USUAL_PERCENTILE}. */
  readonly withoutSpikes?: number;
}

export const USUAL_PERCENTILE = 95;
/** A peak is a spike if it is more than this multiple of the usual percentile. */
const SPIKE_FACTOR = 1.5;

/** `usage` is of one resource and one workload. A pod may be in it once for each file. */
export function measuredUse(usage: readonly PodUsage[], percentile: number | undefined): MeasuredUse {
  const pods = [...Map.groupBy(usage, ({ pod }) => pod).values()].map((own) =>
    own.flatMap((one) => one.samples),
  );
  const peak = highest(usage.map(({ amount }) => amount));
  const atPeak = { use: peak, peak, samples: highest(pods.map(({ length }) => length)) };
  if (atPeak.samples < samplesNeeded(percentile ?? USUAL_PERCENTILE)) return atPeak;
  const use = ofBusiest(pods, percentile ?? USUAL_PERCENTILE);
  if (percentile !== undefined) return { ...atPeak, use };
  return ofBusiest(pods, 100) > SPIKE_FACTOR * use ? { ...atPeak, withoutSpikes: use } : atPeak;
}

/** The pods with too few samples count together as one, so that the start of one short-lived pod does not decide. */
function ofBusiest(pods: readonly (readonly number[])[], percentile: number): number {
  const isLong = ({ length }: readonly number[]): boolean => length >= samplesNeeded(percentile);
  const series = [...pods, pods.filter((samples) => !isLong(samples)).flat()].filter(isLong);
  return highest(
    series.map((one) =>
      present(quantileSorted(Float64Array.from(one).sort(), percentile / 100), "a series has samples"),
    ),
  );
}

/** With fewer samples, the part above the percentile is less than one sample. */
export function samplesNeeded(percentile: number): number {
  return percentile === 100 ? 1 : Math.ceil(100 / (100 - percentile) - 1e-6);
}

function highest(values: readonly number[]): number {
  return values.reduce((most, value) => Math.max(most, value), 0);
}
