/**
 * Records a controller's Kubernetes Events. They change nothing in the model, but they are sent one at a time
 * through the controller's API client and so use up its rate limit. Measurements on a real cluster show that
 * this slows down rollouts.
 */
import type { ApiClient } from "../core.ts";

/**
 * The number of Events per object after which further ones are dropped. client-go's EventCorrelator has a
 * burst of 25. Its refill of one Event per five minutes is negligible and not modelled.
 */
const BURST_PER_OBJECT = 25;
/** The capacity of the queue of client-go's event broadcaster. */
const WAITING_MAX = 1_000;

export class EventRecorder {
  readonly #client: ApiClient;
  #sent = new Map<number, number>();
  #waiting = 0;
  #sending = false;

  constructor(client: ApiClient) {
    this.#client = client;
  }

  takeOver(warm: EventRecorder): void {
    this.#sent = new Map(warm.#sent);
  }

  /** Records one Event about the object. */
  event(object: number): void {
    const sent = this.#sent.get(object) ?? 0;
    if (sent >= BURST_PER_OBJECT || this.#waiting >= WAITING_MAX) return;
    this.#sent.set(object, sent + 1);
    this.#waiting++;
    this.#next();
  }

  /** Clears all state when the controller's process ends. */
  reset(): void {
    this.#sent.clear();
    this.#waiting = 0;
    this.#sending = false;
  }

  #next(): void {
    if (this.#sending || this.#waiting === 0) return;
    this.#sending = true;
    this.#waiting--;
    this.#client.submitNoop(() => {
      this.#sending = false;
      this.#next();
    });
  }
}
