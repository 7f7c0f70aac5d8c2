import { assert } from "../../base/assert.ts";
import type { CounterBasedStream } from "../../engine/random.ts";
import { type AttemptShortcuts, DryRunShortcuts, NO_SHORTCUTS } from "../fast/dry-run-shortcuts.ts";
import { hasBuiltInPostFilter } from "../fast/plugin-shortcuts.ts";
import type { SchedulerCache } from "./cache.ts";
import type { Decision, Rejection } from "./decision.ts";
import {
  excludedByPreFilter,
  failureText,
  type ListedRejections,
  NO_NODES_MESSAGE,
  preFilterText,
  RejectionMap,
} from "./failure.ts";
import type { FilterRunner, PreFilterOutcome, ScanResult } from "./filter-runner.ts";
import type { Nominator } from "./nominator.ts";
import { Overlay } from "./overlay.ts";
import type { Plugin } from "./plugin.ts";
import type { PodInfo } from "./pod-info.ts";
import { podNumber } from "./pod-number.ts";
import type { DisruptionBudget, PostFilterContext, PreemptionResult } from "./post-filter.ts";
import { RejectionTally } from "./tally.ts";

/** The cluster state that preemption reads. */
interface PreemptionInputs {
  readonly cache: SchedulerCache;
  readonly nominator: Nominator;
  podDisruptionBudgets(): readonly DisruptionBudget[];
}

const NO_REJECTIONS: ListedRejections = [new Int32Array(0), []];

/** Copies the rejections, because the next scan reuses the buffers. */
function copyRejections({ rejected, rejections }: ScanResult): ListedRejections {
  return [rejected.slice(), [...rejections]];
}

/**
 * Handles an attempt without a feasible node: it builds the failure message and runs the PostFilter plugins,
 * which may preempt pods.
 */
export class PostFilterRunner {
  readonly #plugins: readonly Plugin[];
  readonly #filters: FilterRunner;
  readonly #context: PreemptionInputs;
  readonly #random: CounterBasedStream;
  /**
   * Lets preemption skip dry runs whose result is known. It is undefined if `referenceScan` is set or a
   * PostFilter plugin is user-defined.
   */
  readonly #shortcuts: DryRunShortcuts | undefined;

  constructor(
    plugins: readonly Plugin[],
    filters: FilterRunner,
    context: PreemptionInputs,
    random: CounterBasedStream,
    isReferenceScan: boolean,
  ) {
    if (!isReferenceScan && plugins.every(hasBuiltInPostFilter))
      this.#shortcuts = new DryRunShortcuts(context.cache, context.nominator);
    this.#plugins = plugins;
    this.#filters = filters;
    this.#context = context;
    this.#random = random;
  }

  /** Returns the decision for a scan that found no feasible node. */
  unschedulable(pod: PodInfo, scan: ScanResult): Decision {
    const { preFilter } = scan;
    if (preFilter.kind === "rejected" && preFilter.rejection.isError === true)
      return failedAttempt(preFilter.rejection.reasons.join(", "));
    const plugins = new Set(preFilter.kind === "ready" ? preFilter.limitedBy : preFilter.plugins);
    const scanTally = RejectionTally.of(scan.rejections);
    for (const plugin of scanTally.plugins) plugins.add(plugin);
    const rejections = this.#rejectionsOf(scan, scanTally);
    const nodes = this.#context.cache.nodeOrder.length;
    const filterMessage =
      preFilter.kind === "rejected"
        ? preFilterText(nodes, preFilter.rejection.reasons.join(", "))
        : failureText(nodes, RejectionMap.tallyOf(rejections));
    const { preemption, messages } = this.#postFilter(pod, preFilter, rejections);
    const message = messages.length === 0 ? filterMessage : `${filterMessage} ${messages.join(", ")}`;
    return {
      kind: "unschedulable",
      message,
      filterMessage,
      plugins,
      rejections,
      evaluated: scan.rejected.length,
      preemption,
    };
  }

  /**
   * Returns a rejection for every node. If PreFilter rejected the pod, all nodes get that rejection.
   * Otherwise the filtered nodes get their own, and the nodes that PreFilter excluded by name share one. It
   * takes ownership of `scanTally`.
   */
  #rejectionsOf(scan: ScanResult, scanTally: RejectionTally): RejectionMap {
    const { preFilter } = scan;
    if (preFilter.kind === "rejected") return this.#withOthers(NO_REJECTIONS, scanTally, preFilter.rejection);
    if (preFilter.nodeNames === undefined) return new RejectionMap(copyRejections(scan), scanTally);
    return this.#withOthers(copyRejections(scan), scanTally, excludedByPreFilter(preFilter.limitedBy));
  }

  /**
   * Returns a map in which `nodes` have their own rejections and all other nodes have `otherRejection`. The
   * other nodes are listed only on demand. A DaemonSet has one pod per node, each restricted to its node, so
   * listing them for each pod would take quadratic time.
   */
  #withOthers(
    [nodes, rejections]: ListedRejections,
    tally: RejectionTally,
    otherRejection: Rejection,
  ): RejectionMap {
    const order = this.#context.cache.nodeOrder;
    const list = (): ListedRejections => {
      const evaluatedNodes = new Set(nodes);
      const all = [...evaluatedNodes, ...order.filter((node) => !evaluatedNodes.has(node))];
      return [Int32Array.from(all), all.map((_, i) => rejections[i] ?? otherRejection)];
    };
    return new RejectionMap(list, tally.add(otherRejection, order.length - nodes.length));
  }

  /**
   * Runs the PostFilter plugins until one nominates a node or fails. If none does, the messages of all of
   * them are kept.
   */
  #postFilter(
    pod: PodInfo,
    preFilter: PreFilterOutcome,
    rejections: RejectionMap,
  ): { readonly preemption: PreemptionResult | undefined; readonly messages: readonly string[] } {
    // If PreFilter rejected the pod, there are no plugin states for a preemption dry run. So all nodes are
    // marked unresolvable, which makes preemption skip them.
    const unresolvable =
      preFilter.kind === "rejected"
        ? this.#withOthers(NO_REJECTIONS, new RejectionTally(), {
            ...preFilter.rejection,
            code: "UnschedulableAndUnresolvable",
          })
        : undefined;
    let preemption: PreemptionResult | undefined;
    const messages: string[] = [];
    for (const plugin of this.#plugins) {
      const result = plugin.postFilter?.(
        this.#postFilterContext(pod, preFilter),
        pod,
        unresolvable ?? rejections,
      );
      if (result === undefined) continue;
      if (result.kind === "nominated") return { preemption: result, messages: [] };
      if (result.kind === "failed") return { preemption: result, messages: [result.message] };
      messages.push(result.message);
      if (result.kind !== "idle") preemption ??= result;
    }
    return { preemption, messages };
  }

  #postFilterContext(pod: PodInfo, preFilter: PreFilterOutcome): PostFilterContext {
    let nth = 0;
    let cachedShortcuts: AttemptShortcuts | undefined;
    let budgets: readonly DisruptionBudget[] | undefined;
    const inputs = this.#context;
    const { cache } = inputs;
    const filters = this.#filters;
    const shortcuts = (): AttemptShortcuts => {
      if (this.#shortcuts === undefined || preFilter.kind !== "ready") return NO_SHORTCUTS;
      cachedShortcuts ??= this.#shortcuts.of(pod, filters.activeIn(preFilter.cycle));
      return cachedShortcuts;
    };
    const context: ContextWithoutBudgets = {
      view: cache,
      refusedAsWhole: preFilter.kind === "rejected",
      mayHaveVictims: () => cache.hasPodBelow(pod.shape.priority),
      isBeyondHelp: (node, rejection) => shortcuts().isBeyondHelp(node, rejection),
      situation: () => shortcuts().situation,
      overlay: () => new Overlay(cache),
      cloneCycle: () => {
        assert(preFilter.kind === "ready", "a cycle is cloned only for a pod that passed PreFilter");
        return filters.clone(preFilter.cycle);
      },
      filter: (overlay, cycle, filtered, node) => {
        assert(overlay instanceof Overlay, "the overlay was created by this context");
        return filters.filter(overlay, cycle, filtered, node);
      },
      addPod: (overlay, cycle, filtered, added, node) =>
        filters.addPod(overlay, cycle, filtered, added, node),
      removePod: (overlay, cycle, filtered, removed, node) =>
        filters.removePod(overlay, cycle, filtered, removed, node),
      below: (bound) => Math.floor(this.#random.uniform(podNumber(pod), nth++) * bound),
      [BUDGETS]: () => {
        budgets ??= inputs.podDisruptionBudgets();
        return budgets;
      },
    };
    return Object.defineProperty(context, "podDisruptionBudgets", LAZY_BUDGETS) as typeof context &
      PostFilterContext;
  }
}

const BUDGETS = Symbol("budgets");

type ContextWithoutBudgets = Omit<PostFilterContext, "podDisruptionBudgets"> & {
  readonly [BUDGETS]: () => readonly DisruptionBudget[];
};

/**
 * The budgets are fetched lazily, because most unschedulable pods have no pod to preempt. All contexts share the getter:
 * one in an object literal would keep the whole cluster alive until a full garbage collection.
 */
const LAZY_BUDGETS = {
  enumerable: true,
  get(this: ContextWithoutBudgets) {
    return this[BUDGETS]();
  },
};

/** Returns the decision for a cluster without nodes. */
export function noNodes(): Decision {
  return failedAttempt(NO_NODES_MESSAGE);
}

/** Returns the decision for an attempt that ended in an error. No PostFilter plugin runs. */
function failedAttempt(message: string): Decision {
  return {
    kind: "unschedulable",
    message,
    plugins: new Set(),
    rejections: new Map(),
    evaluated: 0,
    preemption: undefined,
  };
}
