/**
 * What nominations change in one attempt. Nominated pods only ever add a refusal, and only on their own nodes: those are asked one by one,
 * and all others are searched as if there were none.
 */
import type { SchedulerCache } from "../framework/cache.js";
import type { FilterRunner } from "../framework/filter-runner.js";
import type { Nominator } from "../framework/nominator.js";
import type { RejectionTally } from "../framework/tally.js";
import type { PodInfo, Rejection } from "../framework/types.js";
import { NodeCounts } from "./node-counts.js";
import { Slabs } from "./slabs.js";

export class NominatedNodes {
  /** Those that would take the pod, were they not held for others. */
  readonly held = new NodeCounts(new Slabs());
  /** Why each of those refuses. */
  readonly #verdicts = new Map<number, Rejection>();
  /** Of nodes that refuse it anyway, but in other words. */
  readonly #reworded: (readonly [without: Rejection, withNominated: Rejection])[] = [];
  readonly #cache: SchedulerCache;
  readonly #nominator: Nominator;
  readonly #filters: FilterRunner;

  constructor(cache: SchedulerCache, nominator: Nominator, filters: FilterRunner) {
    this.#cache = cache;
    this.#nominator = nominator;
    this.#filters = filters;
  }

  /** Turns to a pod that no plugin refuses as a whole. */
  begin(pod: PodInfo): void {
    if (this.held.size + this.#reworded.length > 0) this.#clear();
    if (!this.#nominator.isEmpty) this.#ask(pod);
  }

  /** Refuses those of the first `count` nodes that are held. */
  judge(nodes: Int32Array, count: number, verdicts: (Rejection | undefined)[]): void {
    if (this.held.size === 0) return;
    for (let i = 0; i < count; i++) verdicts[i] ??= this.#verdicts.get(nodes[i] as number);
  }

  /** `tally`: of all nodes, in which only those that are held were counted with their nominations. */
  reword(tally: RejectionTally): RejectionTally {
    for (const [without, withNominated] of this.#reworded) tally.add(without, -1).add(withNominated, 1);
    return tally;
  }

  #clear(): void {
    for (const node of this.#verdicts.keys()) this.held.add(node, -1);
    this.#verdicts.clear();
    this.#reworded.length = 0;
  }

  #ask(pod: PodInfo): void {
    const cache = this.#cache;
    const filters = this.#filters;
    const { cycle } = filters.readyWhenAsked(cache, pod);
    for (const node of this.#nominator.nodes) {
      if (cache.nodePosition(node) < 0) continue;
      const verdict = filters.filterWithNominated(cache, cycle, pod, node);
      if (verdict === undefined) continue;
      const without = filters.filterWithoutNominated(cache, cycle, pod, node);
      if (without === undefined) {
        this.held.add(node, 1);
        this.#verdicts.set(node, verdict);
      } else if (without !== verdict) this.#reworded.push([without, verdict]);
    }
  }
}
