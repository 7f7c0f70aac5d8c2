/**
 * Searches for changes that would make a Pending pod schedulable. For a few promising nodes, it fixes one
 * filter rejection after another until the node is feasible. It also tries adding a node, moving running pods
 * and raising the pod's priority. Each suggestion is verified on a copy of the cluster.
 *
 * The suggestions of `explain` come from a limited search. There are none for volume plugins or for your own plugins.
 */

import { pendingReasonSet } from "../base/metrics/pending-reasons.ts";
import type { Labels } from "../kube/api/metadata.ts";
import { LABEL_HOSTNAME } from "../kube/api/well-known.ts";
import { placeOf } from "../kube/read/snapshot.ts";
import { podKey } from "../placement/cluster.ts";
import { isNodeDown } from "../placement/nodes.ts";
import type { Rejection } from "../policies/framework/decision.ts";
import { obstaclesByNode } from "../policies/framework/obstacles.ts";
import { type Change, isPodChange } from "./changes.ts";
import type { Fix, Side } from "./fix.ts";
import { fixesFor } from "./fixes.ts";
import { shortfallOf } from "./fixes-resources.ts";
import { movesFor } from "./moves.ts";
import { priorityFor } from "./priority.ts";
import type { Sandbox } from "./sandbox.ts";
import { hardConstraints } from "./spread-domains.ts";

/** A set of changes that together make the pod schedulable. */
export interface Suggestion {
  readonly changes: readonly Change[];
  /**
   * The nodes on which the pod would fit after the changes. If the changes only relax the pod's spec, this
   * lists all feasible nodes. Otherwise it holds the one node that the changes target.
   */
  readonly nodes: readonly string[];
  /** The pods that would be preempted. Only set for `setPriority`. */
  readonly evicts?: readonly string[];
  /**
   * For a group of identical pods: how many would be scheduled (`pods`) out of those that were tried (`of`).
   */
  readonly places?: { readonly pods: number; readonly of: number };
}

export interface SuggestOptions {
  /** Restricts the suggestions to this node. */
  readonly node?: string;
  /** The number of nodes to try; 12 by default. */
  readonly candidates?: number;
}

const CANDIDATES = 12;
/**
 * The number of nodes to try for each rejection reason, so that a frequent reason does not crowd out a rare
 * one.
 */
const CANDIDATES_PER_REFUSAL = 3;
/** The maximum number of suggestions that add a copy of an existing node. */
const NEW_NODES = 2;
const SUGGESTIONS_MAX = 12;
/** The maximum number of suggestions that differ only in the node or the amount. */
const SIMILAR_MAX = 2;
const ROUNDS_MAX = 8;
/**
 * The search for one pod stops after this much work, measured in checks of one pod against one node (see
 * `Sandbox.work`).
 */
const WORK_MAX = 2000;

/**
 * Decides which fix to take if a rejection has several. `order` ranks the kinds of fix: changing the pod,
 * changing the node, or evicting other pods. `fixIndex` picks one of the fixes of that kind.
 */
interface FixStrategy {
  readonly order: readonly Side[];
  /** The index of the fix to take, as for Array.at. If there is no such fix, the first is taken. */
  readonly fixIndex: number;
}

const STRATEGIES: readonly FixStrategy[] = [
  { order: ["pod", "node", "evict"], fixIndex: 0 },
  { order: ["pod", "node", "evict"], fixIndex: 1 },
  { order: ["pod", "node", "evict"], fixIndex: -1 },
  { order: ["node", "pod", "evict"], fixIndex: 0 },
  { order: ["evict", "pod", "node"], fixIndex: 0 },
];

/** Returns suggestions for the sandbox's pod, simplest first. The list is empty if the pod already fits. */
export function suggest(sandbox: Sandbox, options: SuggestOptions = {}): Suggestion[] {
  return new Search(sandbox, options).run();
}

interface Found {
  readonly changes: readonly Change[];
  /** The node that the changes make feasible. */
  readonly node: string;
  readonly evicts?: readonly string[];
}

class Search {
  readonly #sandbox: Sandbox;
  readonly #options: SuggestOptions;
  readonly #base: number;
  readonly #start: number;
  readonly #found: Found[] = [];

  constructor(sandbox: Sandbox, options: SuggestOptions) {
    this.#sandbox = sandbox;
    this.#options = options;
    this.#base = sandbox.mark();
    this.#start = sandbox.work;
  }

  run(): Suggestion[] {
    const { pod } = this.#sandbox;
    const gates: Change[] =
      this.#sandbox.gate() === undefined
        ? []
        : [{ kind: "removeSchedulingGates", pod: podKey(pod), gates: pod.spec.schedulingGates }];
    for (const gate of gates) this.#sandbox.apply(gate);
    const ungatedMark = this.#sandbox.mark();
    if (this.#sandbox.feasible().some((node) => node === (this.#options.node ?? node))) {
      this.#sandbox.rollBack(this.#base);
      return gates.length === 0 ? [] : this.#toSuggestions([{ changes: gates, node: "" }]);
    }
    const candidates = this.#candidates();
    for (const node of candidates) {
      for (const strategy of STRATEGIES) {
        if (!this.#isBudgetSpent()) this.#add(gates, this.#repair(node, strategy, ungatedMark), node);
      }
    }
    if (this.#options.node === undefined) {
      this.#addNodes(gates, candidates, ungatedMark);
      this.#addMoves(gates, candidates, ungatedMark);
      this.#addPriority(gates, ungatedMark);
    }
    this.#sandbox.rollBack(this.#base);
    return this.#toSuggestions(simplestFirst(this.#found));
  }

  #isBudgetSpent(): boolean {
    return this.#sandbox.work - this.#start > WORK_MAX;
  }

  /** Returns the nodes that are closest to feasible, with only a few for each set of rejection reasons. */
  #candidates(): string[] {
    const { node, candidates = CANDIDATES } = this.#options;
    if (node !== undefined) return [node];
    const { cluster, info, pod } = this.#sandbox;
    const obstacles = obstaclesByNode(cluster, info, pod.spec);
    const perRefusal = new Map<string, number>();
    return [...cluster.cache.nodeOrder]
      .map((id) => {
        const { name } = cluster.cache.node(id);
        return { name, reasons: obstacles.get(name)?.reasons ?? [], lack: shortfallOf(cluster, info, id) };
      })
      .sort((a, b) => a.reasons.length - b.reasons.length || a.lack - b.lack)
      .filter(({ reasons }) => {
        const key = pendingReasonSet(reasons);
        const count = perRefusal.get(key) ?? 0;
        perRefusal.set(key, count + 1);
        return count < CANDIDATES_PER_REFUSAL;
      })
      .slice(0, candidates)
      .map(({ name }) => name);
  }

  /**
   * Fixes one rejection after another until the node is feasible. Returns undefined if one cannot be fixed.
   */
  #repair(node: string, strategy: FixStrategy, from: number): Change[] | undefined {
    const sandbox = this.#sandbox;
    const changes: Change[] = [];
    const seen = new Set<string>();
    let done = false;
    for (let round = 0; round < ROUNDS_MAX; round++) {
      const refusal = sandbox.check(node);
      done = refusal === undefined;
      if (refusal === undefined) break;
      const fix = this.#fix(node, refusal, strategy, seen);
      if (fix === undefined) break;
      seen.add(JSON.stringify(fix.changes));
      for (const change of fix.changes) sandbox.apply(change);
      changes.push(...fix.changes);
    }
    const alive = isAlive(sandbox, node);
    sandbox.rollBack(from);
    return done && alive ? changes : undefined;
  }

  /**
   * Returns a fix that has not been tried yet. The kinds of fix (change the pod, change the node, evict pods)
   * are searched in the strategy's order.
   */
  #fix(
    node: string,
    refusal: Rejection,
    { order, fixIndex }: FixStrategy,
    seen: ReadonlySet<string>,
  ): Fix | undefined {
    for (const side of order) {
      const fixes = fixesFor(this.#sandbox, node, refusal, side);
      const alternatives = fixes.filter(({ changes }) => !seen.has(JSON.stringify(changes)));
      const fix = alternatives.at(fixIndex) ?? alternatives[0];
      if (fix !== undefined) return fix;
    }
    return undefined;
  }

  /**
   * Tries adding a new node that is a copy of an existing one. Several existing nodes are tried, because they
   * differ; for example, only one may be in the zone of the pod's volume.
   */
  #addNodes(gates: readonly Change[], candidates: readonly string[], ungatedMark: number): void {
    let added = 0;
    for (const like of candidates) {
      if (added >= NEW_NODES || this.#isBudgetSpent()) return;
      if (!isInLostZone(this.#sandbox, like) && this.#addNodeLike(gates, like, ungatedMark)) added++;
    }
  }

  /**
   * Tries a copy of the node, then a copy in a new topology domain, and then a copy together with changes to
   * the pod.
   */
  #addNodeLike(gates: readonly Change[], like: string, ungatedMark: number): boolean {
    const sandbox = this.#sandbox;
    let name = `${like}-new`;
    while (sandbox.cluster.node(name) !== undefined) name += "-new";
    const plain: Change = { kind: "addNode", name, like };
    const elsewhere = newDomainOf(sandbox, like);
    const alternatives: Change[] =
      elsewhere === undefined ? [plain] : [plain, { ...plain, labels: elsewhere }];
    for (const addition of alternatives) {
      if (sandbox.checkWith([addition], name) !== undefined) continue;
      this.#add(gates, [addition], name);
      return true;
    }
    sandbox.apply(plain);
    const rest = this.#repair(name, { order: ["pod"], fixIndex: 0 }, sandbox.mark());
    sandbox.rollBack(ungatedMark);
    if (rest !== undefined) this.#add(gates, [plain, ...rest], name);
    return rest !== undefined;
  }

  /** Tries moving running pods to defragment the free capacity. */
  #addMoves(gates: readonly Change[], candidates: readonly string[], ungatedMark: number): void {
    for (const node of candidates.slice(0, CANDIDATES_PER_REFUSAL)) {
      if (this.#isBudgetSpent()) return;
      const moves = movesFor(this.#sandbox, node);
      this.#sandbox.rollBack(ungatedMark);
      if (moves === undefined || moves.length === 0) continue;
      this.#found.push({ changes: [...gates, ...moves], node });
      return;
    }
  }

  /** Tries the lowest priority with which preemption succeeds. */
  #addPriority(gates: readonly Change[], ungatedMark: number): void {
    if (this.#isBudgetSpent()) return;
    const found = priorityFor(this.#sandbox);
    this.#sandbox.rollBack(ungatedMark);
    if (found === undefined) return;
    const { change, node, victims } = found;
    this.#found.push({ changes: [...gates, change], node, evicts: victims });
  }

  /** Records a suggestion, after dropping the changes that are not needed to make the pod fit on the node. */
  #add(gates: readonly Change[], changes: readonly Change[] | undefined, node: string): void {
    if (changes === undefined) return;
    let needed = changes;
    if (changes.length > 1) {
      for (const change of changes) {
        if (change.kind === "addNode") continue;
        const without = needed.filter((other) => other !== change);
        if (without.length > 0 && this.#sandbox.checkWith([...gates, ...without], node) === undefined)
          needed = without;
      }
    }
    this.#found.push({ changes: [...gates, ...needed], node });
  }

  /**
   * Converts the results to suggestions. If only the pod changes, it finds all nodes that become feasible.
   */
  #toSuggestions(found: readonly Found[]): Suggestion[] {
    return found.flatMap(({ changes, node, evicts }) => {
      if (evicts !== undefined) return [{ changes, nodes: [node], evicts }];
      if (!changes.every(isPodChange)) return [{ changes, nodes: [node] }];
      for (const change of changes) this.#sandbox.apply(change);
      const nodes = this.#sandbox.feasible().filter((name) => isAlive(this.#sandbox, name));
      this.#sandbox.rollBack(this.#base);
      return nodes.length === 0 ? [] : [{ changes, nodes }];
    });
  }
}

function isAlive({ cluster }: Sandbox, name: string): boolean {
  const node = cluster.node(name);
  return node !== undefined && !isNodeDown(node);
}

/** Whether all nodes of the node's zone are down, so that a new node would not start there either. */
function isInLostZone({ cluster }: Sandbox, name: string): boolean {
  const like = cluster.node(name);
  const zone = like && placeOf(like).zone;
  return cluster.nodes.every((node) => isNodeDown(node) || placeOf(node).zone !== zone);
}

/**
 * Returns labels that would put a new node into a topology domain of its own, such as a new zone. That helps
 * if the pod's spread or anti-affinity constraints rule out all existing domains. Returns undefined if the
 * pod has no such constraint on a label other than the hostname.
 */
function newDomainOf({ cluster, info }: Sandbox, like: string): Labels | undefined {
  const labels = cluster.node(like)?.metadata.labels ?? {};
  const keys = [...hardConstraints(info), ...info.shape.requiredAntiAffinity]
    .map(({ topologyKey }) => topologyKey)
    .filter((key) => key !== LABEL_HOSTNAME && Object.hasOwn(labels, key));
  if (keys.length === 0) return undefined;
  return Object.fromEntries(keys.map((key) => [key, "another"]));
}

/**
 * Sorts the suggestions by their number of changes, fewest first. It drops a suggestion that contains all the
 * changes of an earlier one, and keeps at most `SIMILAR_MAX` that differ only in node or amount.
 */
function simplestFirst(found: readonly Found[]): Found[] {
  const ordered = found
    .map((one) => ({ ...one, keys: new Set(one.changes.map((change) => JSON.stringify(change))) }))
    .sort((a, b) => a.keys.size - b.keys.size || Number(isHarmless(b)) - Number(isHarmless(a)));
  const kept: typeof ordered = [];
  const alike = new Map<string, number>();
  for (const candidate of ordered) {
    if (kept.some(({ keys }) => keys.isSubsetOf(candidate.keys))) continue;
    const kind = candidate.changes.map(kindOf).join();
    const count = alike.get(kind) ?? 0;
    if (count >= SIMILAR_MAX) continue;
    alike.set(kind, count + 1);
    kept.push(candidate);
  }
  return kept.slice(0, SUGGESTIONS_MAX);
}

/**
 * Whether the suggestion only sets `nodeTaintsPolicy: Honor`. That weakens no constraint, because it merely
 * stops a spread constraint from counting nodes that the pod cannot use.
 */
function isHarmless({ changes }: Found): boolean {
  return changes.every(({ kind }) => kind === "honorNodeTaints");
}

/** Returns a key that is the same for changes that differ only in their node or amount. */
function kindOf(change: Change): string {
  const { kind } = change;
  if ("resource" in change) return `${kind} ${change.resource}`;
  if ("key" in change) return `${kind} ${change.key}`;
  if ("topologyKey" in change) return `${kind} ${change.topologyKey}`;
  if ("toleration" in change) return `${kind} ${JSON.stringify(change.toleration)}`;
  if ("taint" in change) return `${kind} ${JSON.stringify(change.taint)}`;
  return kind;
}
