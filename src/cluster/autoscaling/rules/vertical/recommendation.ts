/**
 * Recommends resource requests from a workload's past usage, as the VerticalPodAutoscaler's recommender does
 * with its default settings. Follows pkg/recommender/logic/{recommender,estimator}.go.
 */
import { UsageHistogram } from "./usage-histogram.ts";

const MINUTE_US = 60_000_000;
const DAY_US = 1_440 * MINUTE_US;
/** The weight of a CPU sample is the pod's request in cores, but at least this value. */
const SAMPLE_WEIGHT_MIN = 0.1;
const SAFETY_MARGIN = 0.15;
/** --pod-recommendation-min-cpu-millicores and --pod-recommendation-min-memory-mb */
const CORES_MIN = 0.025;
const BYTES_MIN = 250 * 1_048_576;

export interface Recommendation {
  readonly target: number;
  /** A request below this bound should be raised. */
  readonly lowerBound: number;
  /** A request above this bound should be lowered. Both bounds tighten as the usage history grows. */
  readonly upperBound: number;
}

/** The recommendation for one pod, in cores and bytes. */
export interface PodRecommendation {
  readonly cpu: Recommendation;
  readonly memory: Recommendation;
}

export class UsageHistory {
  readonly #cpu = new UsageHistogram(0.01, 1_000, DAY_US);
  readonly #memory = new UsageHistogram(1e7, 1e12, DAY_US);
  /** Each pod's peak memory usage in the current day. */
  readonly #peaks = new Map<number, { day: number; bytes: number; atUs: number }>();
  #samples = 0;
  #firstUs = -1;
  #lastUs = -1;

  /** Adds one usage sample of one pod. The recommender samples once a minute. */
  add(pod: number, atUs: number, cores: number, bytes: number, requestedCores: number): void {
    if (this.#firstUs < 0) this.#firstUs = atUs;
    this.#lastUs = atUs;
    this.#samples++;
    this.#cpu.add(cores, Math.max(SAMPLE_WEIGHT_MIN, requestedCores), atUs);
    // The memory histogram holds only each pod's daily peak, so a new peak replaces the earlier one.
    const day = Math.floor(atUs / DAY_US);
    const peak = this.#peaks.get(pod);
    if (peak?.day === day && bytes <= peak.bytes) return;
    if (peak?.day === day) this.#memory.remove(peak.bytes, 1, peak.atUs);
    this.#memory.add(bytes, 1, atUs);
    this.#peaks.set(pod, { day, bytes, atUs });
  }

  /** Returns undefined if there are no samples yet. */
  recommend(): PodRecommendation | undefined {
    if (this.#samples === 0) return undefined;
    const confidence = Math.min((this.#lastUs - this.#firstUs) / DAY_US, this.#samples / 1_440);
    return {
      cpu: bounds((q) => this.#cpu.percentile(q), confidence, CORES_MIN),
      memory: bounds((q) => this.#memory.percentile(q), confidence, BYTES_MIN),
    };
  }
}

function bounds(percentile: (q: number) => number, confidence: number, minimum: number): Recommendation {
  const withMargin = (q: number): number => percentile(q) * (1 + SAFETY_MARGIN);
  const uncertainty = confidence > 0 ? 1 / confidence : Number.POSITIVE_INFINITY;
  const shrink = 1 + 0.001 * uncertainty;
  return {
    target: Math.max(minimum, withMargin(0.9)),
    lowerBound: Math.max(minimum, withMargin(0.5) / (shrink * shrink)),
    upperBound: Math.max(minimum, withMargin(0.95) * (1 + uncertainty)),
  };
}
