/** Says which failures are in effect and what they do to each node, whatever its status in the API. */

import type { FailureTarget } from "../../base/failures/targets.ts";
import type { Micros } from "../../base/units/time.ts";
import type { FailureModel } from "../model/failures.ts";
import type { Model } from "../model/model.ts";
import type { PodRecord } from "../store/records.ts";
import { hasTaken, hasTraitOf, type Occurrence } from "./occurrence.ts";

export interface ActiveFailure {
  readonly model: FailureModel;
  /** The resolved targets of this occurrence. */
  readonly targets: readonly FailureTarget[];
  readonly atUs: Micros;
}

export class FailedNodes {
  readonly #model: Model;
  readonly #open: () => readonly Occurrence[];
  readonly #settle: (now: Micros) => void;

  /** `open` returns the occurrences that are still tracked, and `settle` brings their `settled` flags up to date. */
  constructor(model: Model, open: () => readonly Occurrence[], settle: (now: Micros) => void) {
    this.#model = model;
    this.#open = open;
    this.#settle = settle;
  }

  /** Whether an active failure has stopped the node that the pod was bound to. */
  isStopped(pod: PodRecord): boolean {
    return this.#open().some(
      (open) => open.endedUs === null && hasTaken(open, pod) && hasTraitOf(this.#model, open, "stopsNodes"),
    );
  }

  /** Whether the node is affected by a failure that is active or was repaired recently (see `SETTLE_US`). */
  isAffected(node: number, now: Micros): boolean {
    this.#settle(now);
    return this.#open().some((open) => !open.settled && open.affectedNodes.has(node));
  }

  /**
   * Whether an active or recently repaired failure disrupts the node's pods. If not, the node counts as
   * healthy, whatever its status in the API.
   */
  isDisrupted(node: number, now: Micros): boolean {
    this.#settle(now);
    return this.#open().some(
      (open) =>
        !open.settled && open.affectedNodes.has(node) && hasTraitOf(this.#model, open, "disruptsPods"),
    );
  }

  /** Whether an active or recently repaired failure skews the node's clock. */
  isClockSkewed(node: number): boolean {
    return this.#open().some(
      (open) => !open.settled && open.affectedNodes.has(node) && hasTraitOf(this.#model, open, "skewsClocks"),
    );
  }

  /** Returns when the failure began that affects the node, preferring the oldest one that is still active. */
  affectedSince(node: number): Micros | undefined {
    const affecting = this.#open().filter(({ affectedNodes }) => affectedNodes.has(node));
    return (affecting.find(({ endedUs }) => endedUs === null) ?? affecting.at(-1))?.atUs;
  }

  /** Whether an active failure keeps the node from running. */
  isDown(node: number): boolean {
    return this.#open().some(
      (open) =>
        open.endedUs === null && open.affectedNodes.has(node) && hasTraitOf(this.#model, open, "stopsNodes"),
    );
  }

  /** The failures that have not been repaired. */
  get activeFailures(): readonly ActiveFailure[] {
    return this.#open()
      .filter(({ endedUs }) => endedUs === null)
      .map(({ failure, targets, atUs }) => ({
        model: this.#model.failures[failure] as FailureModel,
        targets,
        atUs,
      }));
  }
}
