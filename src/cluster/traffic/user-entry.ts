/** Determines the centre at which users enter when a scenario defines no entry points. */

import type { ClusterCore } from "../core.ts";
import { EntryFailover } from "../entry-points/entry-failover.ts";
import type { CentreFraction } from "../entry-points/entry-point.ts";
import type { EntryLoss } from "../entry-points/entry-point-chain.ts";
import { Machines } from "../entry-points/machines.ts";
import { DelayedViews } from "./delayed-views.ts";

export class UserEntries {
  readonly #failover: EntryFailover;
  /** For each centre, the value that `entriesOf` returns when all requests enter at that centre. */
  readonly #allToCentre: readonly (readonly CentreFraction[])[];
  readonly #listeners: (() => void)[] = [];
  readonly #views: DelayedViews;
  readonly #machines: Machines;

  constructor(core: ClusterCore) {
    const { centres } = core.model.topology;
    const notify = (): void => {
      for (const listener of this.#listeners) listener();
    };
    this.#views = new DelayedViews(core, "entry-point-view");
    this.#machines = new Machines(core, this.#views, () => {
      this.networkChanged();
      notify();
    });
    this.#failover = new EntryFailover(core, this.#machines, notify);
    this.#allToCentre = centres.map(({ id }) => [{ centre: id, fraction: 1 }]);
  }

  /**
   * Returns the centre at which the users of `home` enter. If that centre is down, the result is empty
   * and their requests fail.
   */
  entriesOf(home: number): readonly CentreFraction[] {
    const at = this.#failover.centreOf(home);
    return this.answersAt(at) ? (this.#allToCentre[at] ?? []) : [];
  }

  /** Returns where the requests fail that {@link entriesOf} leaves out. */
  lossesOf(home: number): EntryLoss[] {
    const at = this.#failover.centreOf(home);
    return this.answersAt(at) ? [] : [{ kind: "centre", centre: at, fraction: 1 }];
  }

  /** See {@link Machines.answersAt}. */
  answersAt(centre: number): boolean {
    return this.#machines.answersAt(centre);
  }

  /** `listener` is called when users move to another centre. */
  onChange(listener: () => void): void {
    this.#listeners.push(listener);
  }

  /** Must be called when a centre may have lost or regained power. */
  networkChanged(): void {
    this.#machines.refresh([], false);
    this.#failover.machinesChanged();
  }

  readonly handlers = {
    "entry-point-view": () => this.#views.applyDue(),
    "entry-failover": (home: number, generation: number) => this.#failover.complete(home, generation),
  };
}
