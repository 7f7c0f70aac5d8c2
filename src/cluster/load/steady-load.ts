/**
 * Decides when a load step may be repeated instead of computed. A step is a function of the queues, the demand and the
 * request paths. Once it leaves the queues as they were, every further step is the same until one of the others changes.
 */
import { everyPair } from "../../base/units/lists.ts";
import type { PodLoads } from "./load-pods.ts";
import { type ServiceLoad, waitingRequests } from "./service-load.ts";

/** The queues converge geometrically, and have arrived once a step changes them by less than this fraction. */
const CHANGE_MAX = 1e-11;
/** If queues fail more of the requests, the causes matter, and those change with the state of the missing pods. */
const FAILING_MAX = 1e-6;

export class SteadyLoad {
  #inputs: readonly unknown[] = [];
  #state: readonly number[] | undefined;
  #isSteady = false;

  get isSteady(): boolean {
    return this.#isSteady;
  }

  /** Must be called when pods or request paths have changed. */
  disturb(): void {
    this.#state = undefined;
    this.#isSteady = false;
  }

  /** Call it before each step, with everything else on which the step depends. */
  canRepeat(inputs: readonly unknown[]): boolean {
    if (!everyPair(inputs, this.#inputs, Object.is)) this.disturb();
    this.#inputs = inputs;
    return this.#isSteady;
  }

  /** Call it after each step that was computed. */
  observe(pods: PodLoads, services: readonly ServiceLoad[]): void {
    const state = services.flatMap((one) => [one.answered, one.responseUs, waitingRequests(one)]);
    for (const { parts, cores, capacityPerSecond } of pods.all) {
      state.push(cores, capacityPerSecond);
      for (const { inSystem, arrivals, last } of parts) state.push(inSystem, arrivals, last.served);
    }
    this.#isSteady =
      this.#state !== undefined &&
      services.every(({ outcomes }) => outcomes.queueSuccessRate >= 1 - FAILING_MAX) &&
      everyPair(state, this.#state, (a, b) => Math.abs(a - b) <= CHANGE_MAX * Math.max(1, a));
    this.#state = state;
  }
}
