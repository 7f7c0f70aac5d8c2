/**
 * Models the delay with which entry points and routers notice that something, such as a node or a link, has
 * failed or recovered. A view is one observed up-or-down state, which follows the real state after a delay.
 * If the real state changes back before the delay has passed, the view does not change at all.
 */
import { assert } from "../../base/assert.ts";
import type { Micros } from "../../base/units/time.ts";
import type { ClusterCore } from "../core.ts";

/** A time later than the end of any run. */
const NEVER_US = 2 ** 52;

type ViewEvent = "entry-point-view" | "route-view" | "mesh-view";

interface View {
  isUp: boolean;
  isObservedUp: boolean;
  /** When the real state last changed. */
  sinceUs: Micros;
  /** When the view will catch up with the real state, or NEVER_US if no update is pending. */
  dueUs: Micros;
  readonly onChange: (sinceUs: Micros) => void;
}

export class DelayedViews {
  readonly #core: ClusterCore;
  readonly #event: ViewEvent;
  readonly #views: View[] = [];
  /**
   * The views that are scheduled for an update, by the time of the update. An update may have been cancelled
   * since, so `applyDue` checks each view's `dueUs` again.
   */
  readonly #due = new Map<Micros, Set<View>>();

  /** The handler of `event` must call {@link applyDue}. */
  constructor(core: ClusterCore, event: ViewEvent) {
    this.#core = core;
    this.#event = event;
  }

  get observedDownCount(): number {
    return this.#views.filter(({ isObservedUp }) => !isObservedUp).length;
  }

  /**
   * Adds a view that starts as `isUp`, and returns its index. `onChange` is called when the observed state
   * changes, with the time of the real change.
   */
  add(onChange: (sinceUs: Micros) => void, isUp = true): number {
    const view = { isUp, isObservedUp: isUp, sinceUs: 0, dueUs: NEVER_US, onChange };
    return this.#views.push(view) - 1;
  }

  isObservedUp(index: number): boolean {
    return this.#at(index).isObservedUp;
  }

  isUp(index: number): boolean {
    return this.#at(index).isUp;
  }

  /**
   * Sets the real state. `delayUs` returns how long the view takes to follow, and is called only if the view
   * now differs from the real state.
   */
  setActual(index: number, isUp: boolean, delayUs: () => Micros): void {
    const view = this.#at(index);
    if (view.isUp === isUp) return;
    view.isUp = isUp;
    view.sinceUs = this.#core.sim.now;
    view.dueUs = NEVER_US;
    if (view.isObservedUp !== isUp) this.#scheduleUpdate(view, delayUs());
  }

  /** Drops a pending update, so that the next {@link setActual} can schedule it for another time. */
  cancel(index: number): void {
    this.setActual(index, this.isObservedUp(index), () => 0);
  }

  /** Makes the view report down for `forUs`, although the real state has not changed. */
  suspend(index: number, forUs: Micros): void {
    const view = this.#at(index);
    view.isObservedUp = false;
    view.sinceUs = this.#core.sim.now;
    this.#scheduleUpdate(view, forUs);
  }

  /** Updates all views that are due now, and only then calls their listeners. */
  applyDue(): void {
    const { now } = this.#core.sim;
    const due = [...(this.#due.get(now) ?? [])].filter(({ dueUs }) => dueUs === now);
    this.#due.delete(now);
    for (const view of due) {
      view.isObservedUp = view.isUp;
      view.dueUs = NEVER_US;
    }
    for (const { onChange, sinceUs } of due) onChange(sinceUs);
  }

  #scheduleUpdate(view: View, delayUs: Micros): void {
    const { sim } = this.#core;
    const dueUs = sim.now + Math.max(0, Math.round(delayUs));
    if (!(dueUs < NEVER_US)) return;
    view.dueUs = dueUs;
    const others = this.#due.get(dueUs);
    if (others !== undefined) {
      others.add(view);
      return;
    }
    this.#due.set(dueUs, new Set([view]));
    sim.schedule(dueUs, sim.kinds[this.#event], 0);
  }

  #at(index: number): View {
    const view = this.#views[index];
    assert(view !== undefined, `view ${index} exists`);
    return view;
  }
}
