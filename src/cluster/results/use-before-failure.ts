/**
 * Reads the metrics that a failure improves at the instant when the first one begins. The run has equalled one without
 * failures until then, which therefore need not be simulated (experiments/runner/before-failure.ts).
 */
import type { Measurement } from "../../base/metrics/metric-table.ts";
import type { Micros } from "../../base/units/time.ts";
import type { NodeResults } from "../autoscaling/node-results.ts";
import type { ClusterCore } from "../core.ts";
import type { EventName } from "../events.ts";
import type { ClusterRecorder } from "./recorder.ts";

/**
 * The events that cannot change those metrics at once in a run without failures. These timers are usually due at the same
 * round time as a failure, but at most send a write, which takes time to commit.
 */
const WITHOUT_EFFECT: readonly EventName[] = [
  "failure-begin",
  "controller-elector-tick",
  "scheduler-elector-tick",
  "pod-gc",
  "metrics-scrape",
  "load-step",
];

export class UseBeforeFailure {
  readonly #sim: ClusterCore["sim"];
  readonly #recorder: ClusterRecorder;
  readonly #pools: NodeResults | undefined;
  #firstUs: Micros | undefined;
  #metrics: readonly Measurement[] | undefined;

  constructor({ sim }: ClusterCore, recorder: ClusterRecorder, pools: NodeResults | undefined) {
    this.#sim = sim;
    this.#recorder = recorder;
    this.#pools = pools;
  }

  failureBegan(): void {
    if (this.#firstUs !== undefined) return;
    const { now, kinds } = this.#sim;
    this.#firstUs = now;
    // A run that ends now also handles the other events of this instant, such as the end of a write.
    if (this.#sim.idleUntil((kind) => WITHOUT_EFFECT.some((name) => kinds[name] === kind)) <= now) return;
    this.#metrics = [...this.#recorder.useUntil(now), ...(this.#pools?.metricsUntil(now) ?? [])];
  }

  /** Returns undefined if only a run without failures that ends at this time can tell. */
  until(untilUs: Micros): readonly Measurement[] | undefined {
    return untilUs === this.#firstUs ? this.#metrics : undefined;
  }
}
