/**
 * What a queue in one state means for its requests. That takes a hundred exponentials, and mostly a queue is as it was a step
 * ago, or as its neighbour's is: so it is a value that can be kept and shared.
 */
import { type Spread, spreadOf } from "./histogram.js";
import { type QueueState, responseTime } from "./queue.js";

/** Response times in a queue, for users of one patience. */
export class Responses {
  /** Share that takes longer than the users wait. */
  readonly late: number;
  readonly spread: Spread;
  readonly #queue: QueueState;

  constructor(queue: QueueState, timeoutUs: number) {
    const { curve, inSystem, load, serviceUs } = queue;
    const time = responseTime(curve, inSystem, load, serviceUs, timeoutUs);
    this.late = time.late;
    this.spread = spreadOf(time, curve.servers, serviceUs);
    this.#queue = queue;
  }

  /** Whether the same users would fare the same in this queue, to the last bit. */
  holdFor({ curve, inSystem, load, serviceUs }: QueueState): boolean {
    const own = this.#queue;
    return (
      inSystem === own.inSystem && load === own.load && serviceUs === own.serviceUs && curve === own.curve
    );
  }
}
