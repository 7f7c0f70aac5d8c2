/**
 * What a workload's pods should request, from what they used: the VerticalPodAutoscaler's recommendation, with the defaults
 * of its recommender. Rule: pkg/recommender/logic/{recommender,estimator}.go.
 */
import { UsageHistogram } from "./usage-histogram.js";

const MINUTE_US = 60_000_000;
const DAY_US = 1_440 * MINUTE_US;
/** A sample of CPU weighs as much as the pod requests, in cores, but at least this. */
const SAMPLE_WEIGHT_MIN = 0.1;
const SAFETY_MARGIN = 0.15;
/** --pod-recommendation-min-cpu-millicores and --pod-recommendation-min-memory-mb */
const CORES_MIN = 0.025;
const BYTES_MIN = 250 * 1_048_576;

export interface Recommendation {
  readonly target: number;
  /** A request below this should be changed, ... */
  readonly lowerBound: number;
  /** ... and so should one above; both draw near with the time watched. */
  readonly upperBound: number;
}

/** Cores and bytes of one pod. */
export interface PodRecommendation {
  readonly cpu: Recommendation;
  readonly memory: Recommendation;
}

export class UsageHistory {
  readonly #cpu = new UsageHistogram(0.01, 1_000, DAY_US);
  readonly #memory = new UsageHistogram(1e7, 1e12, DAY_US);
  /** Highest use of memory of each pod in the current day. */
  readonly #peaks = new Map<number, { day: number; bytes: number; atUs: number }>();
  #samples = 0;
  #firstUs = -1;
  #lastUs = -1;

  /** One look at one pod, which the recommender takes once a minute. */
  add(pod: number, atUs: number, cores: number, bytes: number, requestedCores: number): void {
    if (this.#firstUs < 0) this.#firstUs = atUs;
    this.#lastUs = atUs;
    this.#samples++;
    this.#cpu.add(cores, Math.max(SAMPLE_WEIGHT_MIN, requestedCores), atUs);
    // Of each pod's day only the peak counts, whenever it is.
    const day = Math.floor(atUs / DAY_US);
    const peak = this.#peaks.get(pod);
    if (peak?.day === day && bytes <= peak.bytes) return;
    if (peak?.day === day) this.#memory.remove(peak.bytes, 1, peak.atUs);
    this.#memory.add(bytes, 1, atUs);
    this.#peaks.set(pod, { day, bytes, atUs });
  }

  /** undefined: nothing was seen yet. */
  recommend(): PodRecommendation | undefined {
    if (this.#samples === 0) return undefined;
    const confidence = Math.min((this.#lastUs - this.#firstUs) / DAY_US, this.#samples / 1_440);
    return {
      cpu: bounds((q) => this.#cpu.percentile(q), confidence, CORES_MIN),
      memory: bounds((q) => this.#memory.percentile(q), confidence, BYTES_MIN),
    };
  }
}

function bounds(percentile: (q: number) => number, confidence: number, least: number): Recommendation {
  const withMargin = (q: number): number => percentile(q) * (1 + SAFETY_MARGIN);
  const doubt = confidence > 0 ? 1 / confidence : Number.POSITIVE_INFINITY;
  const shrink = 1 + 0.001 * doubt;
  return {
    target: Math.max(least, withMargin(0.9)),
    lowerBound: Math.max(least, withMargin(0.5) / (shrink * shrink)),
    upperBound: Math.max(least, withMargin(0.95) * (1 + doubt)),
  };
}
