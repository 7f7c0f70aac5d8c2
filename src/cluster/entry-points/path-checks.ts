/**
 * The verdicts of periodic health checks or heartbeats that cross a slow or lossy path, on targets that work.
 *
 * Each check fails independently, and a verdict changes after several contrary results in a row. Only the time of the
 * next change is sampled, so single checks need no events. Moderate loss hardly ever withdraws a target, heavy loss
 * or delay withdraws it until the repair, and in between it flaps.
 */
import { MILLISECOND, type Micros } from "../../base/units/time.ts";
import { quantile } from "../../engine/variates.ts";
import type { EntryPointContext } from "./entry-point.ts";
import { checkDetectionMs, checkRecoveryMs, checkTimingOf, meanExtraTries } from "./rules/host-failures.ts";
import type { HealthCheck } from "./rules/model.ts";

interface Verdict {
  readonly target: number;
  /** An index into `context.views`. */
  readonly view: number;
  failureRate: number;
}

export class PathChecks {
  readonly #name: string;
  readonly #check: HealthCheck;
  readonly #context: EntryPointContext;
  readonly #onChange: (sinceUs: Micros) => void;
  readonly #detectionMs: typeof checkDetectionMs;
  /** A target has an entry from the first time that its checks can fail. */
  readonly #verdicts = new Map<number, Verdict>();
  readonly #failing = new Set<number>();

  /** `name` selects the random streams. */
  constructor(
    name: string,
    check: HealthCheck,
    context: EntryPointContext,
    onChange: (sinceUs: Micros) => void,
    detectionMs = checkDetectionMs,
  ) {
    this.#name = name;
    this.#check = check;
    this.#context = context;
    this.#onChange = onChange;
    this.#detectionMs = detectionMs;
  }

  passes(target: number): boolean {
    return !this.#failing.has(target);
  }

  get passingFraction(): number {
    return 1 - this.#failing.size / Math.max(1, this.#verdicts.size);
  }

  /** For a check that opens a connection from one centre to a target in the same or another. */
  setPath(target: number, from: number, to: number): void {
    const { hops } = this.#context.core.network;
    this.setFailureRate(target, hops.timeoutRate(from, to, "newConnection", this.#check.timeoutUs));
  }

  /** Sets the probability that one check of the target fails. */
  setFailureRate(target: number, failureRate: number): void {
    const known = this.#verdicts.get(target);
    if (failureRate === (known?.failureRate ?? 0)) return;
    const verdict = known ?? this.#add(target);
    verdict.failureRate = failureRate;
    this.#scheduleChange(verdict);
  }

  #add(target: number): Verdict {
    const { views } = this.#context;
    const view = views.add((sinceUs) => {
      if (!this.#failing.delete(target)) this.#failing.add(target);
      this.#scheduleChange(verdict);
      this.#onChange(sinceUs);
    });
    const verdict = { target, view, failureRate: 0 };
    this.#verdicts.set(target, verdict);
    return verdict;
  }

  #scheduleChange({ target, view, failureRate }: Verdict): void {
    const { views } = this.#context;
    const isUp = views.isObservedUp(view);
    const timing = checkTimingOf(this.#check);
    const mean = isUp
      ? meanExtraTries(timing.failures, failureRate)
      : meanExtraTries(timing.successes, 1 - failureRate);
    views.cancel(view);
    if (mean === Infinity) return;
    const random = this.#context.randomFor(`${this.#name}/path/${target}`);
    // Each broken streak starts the count anew, so the number of extra checks is nearly exponential.
    const extra = mean * quantile({ kind: "exponential", mean: 1 }, random());
    const phase = random();
    const delayMs = isUp
      ? this.#detectionMs({ ...timing, failures: timing.failures + extra }, "partitioned", phase)
      : checkRecoveryMs({ ...timing, successes: timing.successes + extra }, phase);
    views.setActual(view, !isUp, () => delayMs * MILLISECOND);
  }
}
