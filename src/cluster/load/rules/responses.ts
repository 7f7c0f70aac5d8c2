/**
 * The response times that result from one queue state. Computing them takes about a hundred exponentials, but
 * a queue's state usually equals its previous state or that of a similar pod, so the result is an immutable
 * value that can be reused.
 */
import { distributionOf, type Responded, type ResponseDistribution } from "./histogram.ts";
import { type QueueState, type ResponseTime, responseTime } from "./queue.ts";

/** The response times of one queue state, for one client timeout. */
export class Responses implements Responded {
  /** The fraction of requests that exceed the timeout. */
  readonly late: number;
  readonly meanUs: number;
  readonly #queue: QueueState;
  readonly #time: ResponseTime;
  #spread: ResponseDistribution | undefined;

  constructor(queue: QueueState, timeoutUs: number) {
    const { curve, inSystem, load, serviceUs } = queue;
    const time = responseTime(curve, inSystem, load, serviceUs, timeoutUs);
    this.late = time.late;
    this.meanUs = time.mean;
    this.#queue = queue;
    this.#time = time;
  }

  get spread(): ResponseDistribution {
    this.#spread ??= distributionOf(this.#time, this.#queue.curve.servers, this.#queue.serviceUs);
    return this.#spread;
  }

  /**
   * Whether this result can be reused for the given queue state, because recomputing it would give identical
   * values.
   */
  isValidFor({ curve, inSystem, load, serviceUs }: QueueState): boolean {
    const own = this.#queue;
    return (
      inSystem === own.inSystem && load === own.load && serviceUs === own.serviceUs && curve === own.curve
    );
  }
}
