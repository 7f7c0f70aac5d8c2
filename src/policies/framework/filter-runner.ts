/** PreFilter and Filter of one profile, with nominated pods counted as kube-scheduler counts them. */
import { assert } from "../../base/assert.js";
import { ClusterGroups } from "../fast/cluster-groups.js";
import type { BaseView, SchedulerCache } from "./cache.js";
import type { Nominator } from "./nominator.js";
import { Overlay } from "./overlay.js";
import type { CycleState, OverlayView, Plugin, PodInfo, PreFilterResult, Rejection } from "./types.js";

/** Stands for the state of a plugin that PreFilter told to sit this cycle out. */
const SKIPPED: unique symbol = Symbol("skipped");

/** What PreFilter says of a pod. */
export type PreFilterOutcome =
  | { readonly kind: "rejected"; readonly rejection: Rejection; readonly plugins: readonly string[] }
  | {
      readonly kind: "ready";
      readonly cycle: CycleState;
      /** The only nodes worth looking at, where plugins limited them; some may not exist. */
      readonly nodeNames: readonly string[] | undefined;
      /** The plugins that limited them, sorted. */
      readonly limitedBy: readonly string[];
    };

/** What one walk over the nodes found. Feasible and rejected nodes are in buffers that the next one uses, too. */
export interface Search {
  readonly preFilter: PreFilterOutcome;
  /** The pod's nominated node passed, and nothing else was looked at. */
  readonly nominatedOnly: boolean;
  /** Index into nodeOrder where the walk began. */
  readonly startIndex: number;
  readonly feasible: Int32Array;
  readonly rejected: Int32Array;
  /** `rejections[i]` belongs to `rejected[i]`. */
  readonly rejections: readonly Rejection[];
}

export class FilterRunner {
  readonly #plugins: readonly Plugin[];
  readonly #nominator: Nominator;
  readonly #counted: SchedulerCache | undefined;

  /** `counted`: of this view PreFilter goes by the counts that are kept of it. Absent: plugins look at its pods. */
  constructor(plugins: readonly Plugin[], nominator: Nominator, counted?: SchedulerCache) {
    this.#counted = counted;
    this.#plugins = plugins;
    this.#nominator = nominator;
  }

  /** As {@link preFilter} of a pod that no plugin refuses as a whole or limits to some nodes. */
  readyWhenAsked(view: BaseView, pod: PodInfo): Extract<PreFilterOutcome, { kind: "ready" }> {
    return new ReadyWhenAsked(() => {
      const literal = this.preFilter(view, pod);
      assert(literal.kind === "ready", "a pod of the grouped scan passes PreFilter");
      return literal.cycle;
    });
  }

  /** Runs the plugins' PreFilter in order; the first rejection ends it, sets of node names are intersected. */
  preFilter(view: BaseView, pod: PodInfo): PreFilterOutcome {
    const states: unknown[] = new Array<unknown>(this.#plugins.length).fill(undefined);
    let nodeNames: readonly string[] | undefined;
    const limitedBy: string[] = [];
    for (let i = 0; i < this.#plugins.length; i++) {
      const plugin = this.#plugins[i] as Plugin;
      const result = this.#preFilter(plugin, view, pod);
      if (result === undefined) continue;
      if (result.kind === "reject")
        return { kind: "rejected", rejection: result.rejection, plugins: [plugin.name] };
      states[i] = result.kind === "skip" ? SKIPPED : result.state;
      if (result.kind === "skip" || result.nodeNames === undefined) continue;
      limitedBy.push(plugin.name);
      nodeNames = nodeNames === undefined ? result.nodeNames : intersection(nodeNames, result.nodeNames);
      if (nodeNames.length === 0)
        return { kind: "rejected", rejection: noNodeLeft(limitedBy), plugins: limitedBy };
    }
    return { kind: "ready", cycle: { states }, nodeNames, limitedBy: limitedBy.sort() };
  }

  /**
   * Filters for one node. Where pods of the same or a higher priority are nominated there, the node must pass both
   * with and without them: affinity may need their absence, resources their presence.
   */
  filter(view: BaseView, cycle: CycleState, pod: PodInfo, node: number): Rejection | undefined {
    return (
      this.filterWithNominated(view, cycle, pod, node) ?? this.filterWithoutNominated(view, cycle, pod, node)
    );
  }

  /** The first half of {@link filter}; undefined also where no nominated pod counts. */
  filterWithNominated(view: BaseView, cycle: CycleState, pod: PodInfo, node: number): Rejection | undefined {
    const nominated = this.#nominator.podsOn(node);
    if (nominated === undefined) return undefined;
    let overlay: Overlay | undefined;
    let withNominated = cycle;
    for (const other of nominated) {
      if (other === pod || other.shape.priority < pod.shape.priority) continue;
      if (overlay === undefined) withNominated = this.clone(cycle);
      overlay ??= new Overlay(view);
      this.addPod(overlay, withNominated, pod, other, node);
    }
    return overlay === undefined ? undefined : this.filterWithoutNominated(overlay, withNominated, pod, node);
  }

  /** The second half of {@link filter}. */
  filterWithoutNominated(
    view: BaseView,
    cycle: CycleState,
    pod: PodInfo,
    node: number,
  ): Rejection | undefined {
    const plugins = this.#plugins;
    const { states } = cycle;
    for (let i = 0; i < plugins.length; i++) {
      const state = states[i];
      if (state === SKIPPED) continue;
      const rejection = (plugins[i] as Plugin).filter?.(view, pod, node, state);
      if (rejection !== undefined) return rejection;
    }
    return undefined;
  }

  addPod(overlay: OverlayView, cycle: CycleState, pod: PodInfo, added: PodInfo, node: number): void {
    overlay.addPod(added, node);
    for (let i = 0; i < this.#plugins.length; i++) {
      const state = cycle.states[i];
      if (state !== SKIPPED) (this.#plugins[i] as Plugin).addPod?.(state, overlay, pod, added, node);
    }
  }

  removePod(overlay: OverlayView, cycle: CycleState, pod: PodInfo, removed: PodInfo, node: number): void {
    overlay.removePod(removed, node);
    for (let i = 0; i < this.#plugins.length; i++) {
      const state = cycle.states[i];
      if (state !== SKIPPED) (this.#plugins[i] as Plugin).removePod?.(state, overlay, pod, removed, node);
    }
  }

  /** Those that PreFilter has not told to sit the cycle out. */
  activeIn({ states }: CycleState): readonly Plugin[] {
    return this.#plugins.filter((_, i) => states[i] !== SKIPPED);
  }

  /** States without a cloneState are not changed by addPod and removePod, and are shared. */
  clone(cycle: CycleState): CycleState {
    const states = cycle.states.map((state, i) => {
      const plugin = this.#plugins[i] as Plugin;
      return state === SKIPPED || plugin.cloneState === undefined ? state : plugin.cloneState(state);
    });
    return { states };
  }

  #preFilter(plugin: Plugin, view: BaseView, pod: PodInfo): PreFilterResult<unknown> | undefined {
    const cache = this.#counted;
    return view === cache && plugin.grouped?.preFilter !== undefined
      ? plugin.grouped.preFilter(ClusterGroups.of(cache), pod)
      : plugin.preFilter?.(view, pod);
  }
}

function intersection(a: readonly string[], b: readonly string[]): readonly string[] {
  const other = new Set(b);
  return a.filter((name) => other.has(name));
}

function noNodeLeft(limitedBy: readonly string[]): Rejection {
  const plugins = [...limitedBy].sort();
  const reason =
    plugins.length === 1
      ? `node(s) didn't satisfy plugin ${plugins[0] ?? ""}`
      : `node(s) didn't satisfy plugin(s) [${plugins.join(" ")}] simultaneously`;
  return { plugin: plugins.join(" "), code: "UnschedulableAndUnresolvable", reasons: [reason] };
}

/** A PreFilter outcome whose states are made when somebody needs them: preemption, or a nominated pod in the way. */
class ReadyWhenAsked {
  readonly kind = "ready";
  readonly nodeNames = undefined;
  readonly limitedBy: readonly string[] = [];
  readonly #make: () => CycleState;
  #cycle: CycleState | undefined;

  constructor(make: () => CycleState) {
    this.#make = make;
  }

  get cycle(): CycleState {
    this.#cycle ??= this.#make();
    return this.#cycle;
  }
}
