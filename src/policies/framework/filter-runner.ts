/**
 * Runs the PreFilter and Filter plugins of one profile, and accounts for nominated pods as kube-scheduler
 * does.
 */

import { assert } from "../../base/assert.ts";
import { ClusterGroups } from "../fast/cluster-groups.ts";
import type { BaseView, SchedulerCache } from "./cache.ts";
import { type Rejection, unresolvable } from "./decision.ts";
import type { Nominator } from "./nominator.ts";
import { Overlay } from "./overlay.ts";
import type { Plugin, PreFilterResult } from "./plugin.ts";
import type { PodInfo } from "./pod-info.ts";
import type { CycleState } from "./post-filter.ts";
import type { OverlayView } from "./view.ts";

/** Replaces the state of a plugin whose PreFilter returned Skip in this cycle. */
const SKIPPED: unique symbol = Symbol("skipped");

/** The combined result of all PreFilter plugins for a pod. */
export type PreFilterOutcome =
  | { readonly kind: "rejected"; readonly rejection: Rejection; readonly plugins: readonly string[] }
  | {
      readonly kind: "ready";
      readonly cycle: CycleState;
      /** The only nodes to evaluate, if plugins restricted them. Some of the names may not exist. */
      readonly nodeNames: readonly string[] | undefined;
      /** The plugins that restricted the nodes, sorted by name. */
      readonly limitedBy: readonly string[];
    };

/** The result of one scan over the nodes. The node lists are in buffers that the next scan reuses. */
export interface ScanResult {
  readonly preFilter: PreFilterOutcome;
  /** True if the pod's nominated node passed, so that no other node was evaluated. */
  readonly nominatedOnly: boolean;
  /** The index into `nodeOrder` at which the scan started. */
  readonly startIndex: number;
  readonly feasible: Int32Array;
  readonly rejected: Int32Array;
  /** `rejections[i]` belongs to `rejected[i]`. */
  readonly rejections: readonly Rejection[];
}

export class FilterRunner {
  readonly #plugins: readonly Plugin[];
  readonly #nominator: Nominator;
  readonly #indexedCache: SchedulerCache | undefined;

  /**
   * If `indexedCache` is given, PreFilter on that cache uses the pod counts that the fast scan
   * maintains. For any other view, or without this argument, the plugins iterate over the pods.
   */
  constructor(plugins: readonly Plugin[], nominator: Nominator, indexedCache?: SchedulerCache) {
    this.#indexedCache = indexedCache;
    this.#plugins = plugins;
    this.#nominator = nominator;
  }

  /**
   * Like {@link preFilter}, but runs the plugins only when their states are first needed. The caller must
   * already know that no plugin rejects the pod in PreFilter or restricts it to named nodes.
   */
  lazyPreFilter(view: BaseView, pod: PodInfo): Extract<PreFilterOutcome, { kind: "ready" }> {
    return new LazyPreFilterOutcome(() => {
      const outcome = this.preFilter(view, pod);
      assert(outcome.kind === "ready", "a pod that uses the fast scan passes PreFilter");
      return outcome.cycle;
    });
  }

  /**
   * Runs each plugin's PreFilter in order, and stops at the first rejection. If several plugins restrict the
   * pod to named nodes, it keeps only the names that all of them allow.
   */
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
   * Runs the filters for one node. If pods of equal or higher priority are nominated to it, the node must
   * pass both with and without them: resources and anti-affinity must hold if they arrive, and affinity must
   * hold if they do not.
   */
  filter(view: BaseView, cycle: CycleState, pod: PodInfo, node: number): Rejection | undefined {
    return (
      this.#filterWithNominated(view, cycle, pod, node) ??
      this.#filterWithoutNominated(view, cycle, pod, node)
    );
  }

  /**
   * Runs the filters with the node's nominated pods of equal or higher priority added. Returns undefined if
   * the node passes or has no such pods.
   */
  #filterWithNominated(view: BaseView, cycle: CycleState, pod: PodInfo, node: number): Rejection | undefined {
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
    return overlay === undefined
      ? undefined
      : this.#filterWithoutNominated(overlay, withNominated, pod, node);
  }

  /** Runs the filters on the node as the view shows it, without adding nominated pods. */
  #filterWithoutNominated(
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

  /** Runs every filter on the node, instead of stopping at the first that rejects it. */
  filterAll(view: BaseView, { states }: CycleState, pod: PodInfo, node: number): Rejection[] {
    return this.#plugins.flatMap((plugin, i) =>
      states[i] === SKIPPED ? [] : (plugin.filter?.(view, pod, node, states[i]) ?? []),
    );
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

  /** Returns the plugins that PreFilter did not skip in this cycle. */
  activeIn({ states }: CycleState): readonly Plugin[] {
    return this.#plugins.filter((_, i) => states[i] !== SKIPPED);
  }

  /**
   * Copies the plugins' PreFilter states. If a plugin has no `cloneState`, `addPod` and `removePod` never
   * change its state, so the state is shared instead of copied.
   */
  clone(cycle: CycleState): CycleState {
    const states = cycle.states.map((state, i) => {
      const plugin = this.#plugins[i] as Plugin;
      return state === SKIPPED || plugin.cloneState === undefined ? state : plugin.cloneState(state);
    });
    return { states };
  }

  #preFilter(plugin: Plugin, view: BaseView, pod: PodInfo): PreFilterResult<unknown> | undefined {
    const cache = this.#indexedCache;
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
  return unresolvable(plugins.join(" "), { code: "nodeSelector", reason });
}

/**
 * A PreFilter outcome whose states are computed on first use, which happens for preemption and for nodes with
 * nominated pods.
 */
class LazyPreFilterOutcome {
  readonly kind = "ready";
  readonly nodeNames = undefined;
  readonly limitedBy: readonly string[] = [];
  readonly #compute: () => CycleState;
  #cycle: CycleState | undefined;

  constructor(compute: () => CycleState) {
    this.#compute = compute;
  }

  get cycle(): CycleState {
    this.#cycle ??= this.#compute();
    return this.#cycle;
  }
}
