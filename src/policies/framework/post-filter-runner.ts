import { assert } from "../../base/assert.js";
import type { CounterBasedStream } from "../../engine/random.js";
import { type AttemptShortcuts, DryRunShortcuts, NO_SHORTCUTS } from "../fast/dry-run-shortcuts.js";
import type { SchedulerCache } from "./cache.js";
import {
  failureText,
  type ListedRejections,
  leftOutBy,
  NO_NODES_MESSAGE,
  preFilterText,
  RejectionMap,
} from "./failure.js";
import type { FilterRunner, PreFilterOutcome, Search } from "./filter-runner.js";
import type { Nominator } from "./nominator.js";
import { Overlay } from "./overlay.js";
import { podNumber } from "./pod-number.js";
import { hasShelvedPostFilter } from "./shortcuts.js";
import { RejectionTally } from "./tally.js";
import type {
  Decision,
  DisruptionBudget,
  Plugin,
  PodInfo,
  PostFilterContext,
  PreemptionResult,
  Rejection,
} from "./types.js";

/** What preemption looks at. */
interface Victims {
  readonly cache: SchedulerCache;
  readonly nominator: Nominator;
  readonly literalScan?: boolean;
  podDisruptionBudgets(): readonly DisruptionBudget[];
}

const NOBODY: ListedRejections = [new Int32Array(0), []];

/** A copy: the next walk uses the same buffers. */
function listed({ rejected, rejections }: Search): ListedRejections {
  return [rejected.slice(), [...rejections]];
}

/** Where no node takes the pod: says why, and has the PostFilter plugins make room. */
export class PostFilterRunner {
  readonly #plugins: readonly Plugin[];
  readonly #filters: FilterRunner;
  readonly #context: Victims;
  readonly #draws: CounterBasedStream;
  /** undefined: every scan is literal, or a plugin is a user's. */
  readonly #shortcuts: DryRunShortcuts | undefined;

  constructor(
    plugins: readonly Plugin[],
    filters: FilterRunner,
    context: Victims,
    draws: CounterBasedStream,
  ) {
    if (context.literalScan !== true && plugins.every(hasShelvedPostFilter))
      this.#shortcuts = new DryRunShortcuts(context.cache, context.nominator);
    this.#plugins = plugins;
    this.#filters = filters;
    this.#context = context;
    this.#draws = draws;
  }

  /** The attempt's outcome. */
  unschedulable(pod: PodInfo, search: Search): Decision {
    const { preFilter } = search;
    const plugins = new Set(preFilter.kind === "ready" ? preFilter.limitedBy : preFilter.plugins);
    const walked = RejectionTally.of(search.rejections);
    for (const plugin of walked.plugins) plugins.add(plugin);
    const rejections = this.#rejectionsOf(search, walked);
    return this.#outcome(pod, preFilter, rejections, plugins, search.rejected.length);
  }

  /** The same where the refusals of all nodes were counted. `walk` is called if somebody lists them, `ask` for a single one. */
  counted(
    pod: PodInfo,
    preFilter: PreFilterOutcome,
    tally: RejectionTally,
    walk: () => Search,
    ask: (node: number) => Rejection | undefined,
  ): Decision {
    const rejections = new RejectionMap(() => listed(walk()), tally, ask);
    return this.#outcome(pod, preFilter, rejections, tally.plugins, this.#context.cache.nodeOrder.length);
  }

  #outcome(
    pod: PodInfo,
    preFilter: PreFilterOutcome,
    rejections: RejectionMap,
    plugins: ReadonlySet<string>,
    evaluated: number,
  ): Decision {
    const nodes = this.#context.cache.nodeOrder.length;
    let message =
      preFilter.kind === "rejected"
        ? preFilterText(nodes, preFilter.rejection.reasons.join(", "))
        : failureText(nodes, RejectionMap.tallyOf(rejections));
    const { preemption, words } = this.#postFilter(pod, preFilter, rejections);
    if (words.length > 0) message += ` ${words.join(", ")}`;
    return {
      kind: "unschedulable",
      message,
      plugins,
      rejections,
      evaluated,
      preemption,
    };
  }

  /** Every live node's rejection: PreFilter's own for all, or the walk's, and for nodes that PreFilter left out. `walked` is used up. */
  #rejectionsOf(search: Search, walked: RejectionTally): RejectionMap {
    const { preFilter } = search;
    if (preFilter.kind === "rejected") return this.#withOthers(NOBODY, walked, preFilter.rejection);
    if (preFilter.nodeNames === undefined) return new RejectionMap(listed(search), walked);
    return this.#withOthers(listed(search), walked, leftOutBy(preFilter.limitedBy));
  }

  /** All other nodes refuse for one reason, and are listed only for who asks: a DaemonSet has as many such pods as there are nodes. */
  #withOthers(
    [nodes, rejections]: ListedRejections,
    tally: RejectionTally,
    ofOthers: Rejection,
  ): RejectionMap {
    const order = this.#context.cache.nodeOrder;
    const list = (): ListedRejections => {
      const looked = new Set(nodes);
      const all = [...looked, ...order.filter((node) => !looked.has(node))];
      return [Int32Array.from(all), all.map((_, i) => rejections[i] ?? ofOthers)];
    };
    return new RejectionMap(list, tally.add(ofOthers, order.length - nodes.length));
  }

  /** The first PostFilter plugin that nominates a node or fails ends the chain; the words of all are kept otherwise. */
  #postFilter(
    pod: PodInfo,
    preFilter: PreFilterOutcome,
    rejections: RejectionMap,
  ): { readonly preemption: PreemptionResult | undefined; readonly words: readonly string[] } {
    // Refused as a whole, the pod has no filter states that a dry run could use: removing pods does not help.
    const unresolvable =
      preFilter.kind === "rejected"
        ? this.#withOthers(NOBODY, new RejectionTally(), {
            ...preFilter.rejection,
            code: "UnschedulableAndUnresolvable",
          })
        : undefined;
    let preemption: PreemptionResult | undefined;
    const words: string[] = [];
    for (const plugin of this.#plugins) {
      const answer = plugin.postFilter?.(
        this.#postFilterContext(pod, preFilter),
        pod,
        unresolvable ?? rejections,
      );
      if (answer === undefined) continue;
      if (answer.kind === "nominated") return { preemption: answer, words: [] };
      if (answer.kind === "failed") return { preemption: answer, words: [answer.message] };
      words.push(answer.message);
      if (answer.kind !== "idle") preemption ??= answer;
    }
    return { preemption, words };
  }

  #postFilterContext(pod: PodInfo, preFilter: PreFilterOutcome): PostFilterContext {
    let nth = 0;
    let known: AttemptShortcuts | undefined;
    let budgets: readonly DisruptionBudget[] | undefined;
    const victims = this.#context;
    const { cache } = victims;
    const filters = this.#filters;
    const shortcuts = (): AttemptShortcuts => {
      if (this.#shortcuts === undefined || preFilter.kind !== "ready") return NO_SHORTCUTS;
      known ??= this.#shortcuts.of(pod, filters.activeIn(preFilter.cycle));
      return known;
    };
    return {
      view: cache,
      refusedAsWhole: preFilter.kind === "rejected",
      mayHaveVictims: () => cache.hasPodBelow(pod.shape.priority),
      isBeyondHelp: (node, rejection) => shortcuts().isBeyondHelp(node, rejection),
      situation: () => shortcuts().situation,
      overlay: () => new Overlay(cache),
      cloneCycle: () => {
        assert(preFilter.kind === "ready", "a pod refused by PreFilter has no cycle");
        return filters.clone(preFilter.cycle);
      },
      filter: (overlay, cycle, filtered, node) => {
        assert(overlay instanceof Overlay, "the overlay is one of this context");
        return filters.filter(overlay, cycle, filtered, node);
      },
      addPod: (overlay, cycle, filtered, added, node) =>
        filters.addPod(overlay, cycle, filtered, added, node),
      removePod: (overlay, cycle, filtered, removed, node) =>
        filters.removePod(overlay, cycle, filtered, removed, node),
      below: (bound) => Math.floor(this.#draws.uniform(podNumber(pod), nth++) * bound),
      // Most pods that find no node have nobody to preempt.
      get podDisruptionBudgets() {
        budgets ??= victims.podDisruptionBudgets();
        return budgets;
      },
    };
  }
}

/** Of a cluster without nodes. */
export function noNodes(): Decision {
  return {
    kind: "unschedulable",
    message: NO_NODES_MESSAGE,
    plugins: new Set(),
    rejections: new Map(),
    evaluated: 0,
    preemption: undefined,
  };
}
