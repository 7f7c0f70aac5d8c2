/**
 * Finds the candidates for a plan's second answer by placement, and chooses among them.
 *
 * The search for fixes keeps the first change that helps, but a plan wants the cheapest, and another one if that fails its
 * confirmation. The search therefore runs once for each *approach*: pools for the smallest tenants, pools for the largest, no
 * change to the cluster, and packing. Each may add changes to single workloads, such as a priority.
 *
 * For example, `pay` and `guest` stay apart on 12 nodes. Say that a pool for `pay` gives 5 nodes, one for `guest` 7, and a
 * priority nothing. The pool for `guest` is then confirmed only if that for `pay` is rejected, or rises above 7 nodes.
 */

import { choose } from "../../assessment/choice/choose.ts";
import { searchFixes } from "../../assessment/fixes/search.ts";
import type { BlockedOperation } from "../../base/operations.ts";
import { tenantsOf } from "../../remedies/fixes/tenants.ts";
import type { PlanSetup } from "../setup.ts";
import type { ConfirmedSaving, SavingOutcome } from "./confirmation.ts";
import { isCheaper, isNearBound, savesEnough } from "./excess.ts";
import { type Saving, type SavingNeed, type SavingTask, SavingTrials } from "./saving-trials.ts";

/** Returns what the approach would change next in a version of the files. */
type Approach = (setup: PlanSetup) => readonly SavingNeed[];

/** The budget of one search, besides a candidate for each tenant. */
const CANDIDATES_MAX = 5;

export class SavingCandidates {
  readonly #task: SavingTask;
  readonly #trials: SavingTrials;
  readonly #untried: Approach[];
  readonly #candidatesMax: number;
  /** The candidates by the key of their changes, in the order of the approaches. */
  readonly #found = new Map<string, Saving>();

  constructor(task: SavingTask) {
    const tenantCount = tenantsOf(task.first.setup.model).length;
    this.#task = task;
    this.#trials = new SavingTrials(task);
    this.#untried = approachesFor(task, tenantCount > 0);
    this.#candidatesMax = CANDIDATES_MAX + tenantCount;
  }

  /** The list includes the candidates that the manifests speak against. */
  get found(): Saving[] {
    return [...this.#found.values()];
  }

  /** Returns the candidates that `isWanted` selects. It tries no further approach once one of them is near the lower bound. */
  async search(isWanted: (saving: Saving) => boolean): Promise<Saving[]> {
    const { first, excess } = this.#task;
    while (!this.found.some((saving) => isWanted(saving) && isNearBound(saving, excess))) {
      const approach = this.#untried.shift();
      if (approach === undefined) break;
      const { chosen, unsafe } = await searchFixes(
        this.#trials.original,
        (candidate) => this.#trials.evaluate(candidate, approach),
        "pass",
        this.#candidatesMax,
      );
      for (const saving of [...chosen, unsafe].flatMap((trial) => trial?.evidence.saving ?? [])) {
        const { key } = saving.changes;
        if (savesEnough(saving, first) && !this.#found.has(key)) this.#found.set(key, saving);
      }
    }
    return this.found.filter(isWanted);
  }
}

/** A confirmation can reject a candidate or add nodes to it, and the next one then gets its turn. */
export async function cheapestConfirmed(
  candidates: Pick<SavingCandidates, "search">,
  isAllowed: (saving: Saving) => boolean,
  confirm: (saving: Saving) => Promise<SavingOutcome>,
): Promise<{ readonly best: ConfirmedSaving | undefined; readonly blocks: BlockedOperation | undefined }> {
  const leaderOf = async (outcomes: ReadonlyMap<Saving, SavingOutcome>): Promise<Saving | undefined> => {
    const isOpen = (saving: Saving): boolean =>
      isAllowed(saving) && (!outcomes.has(saving) || outcomes.get(saving)?.confirmed !== undefined);
    const open = await candidates.search(isOpen);
    const current = open.map((saving) => outcomes.get(saving)?.confirmed?.saving ?? saving);
    const cheapest = cheapestOf(current);
    return cheapest && open[current.indexOf(cheapest)];
  };
  const outcomes = await choose<Saving, SavingOutcome>(async (known) => {
    const leader = await leaderOf(known);
    return leader ? [leader] : [];
  }, confirm);
  const leader = await leaderOf(outcomes);
  return {
    best: leader && outcomes.get(leader)?.confirmed,
    blocks: [...outcomes.values()].find(({ blocks }) => blocks)?.blocks,
  };
}

/** Of two that cost the same, the one with fewer changes wins, and then the earlier one. */
export function cheapestOf(savings: readonly Saving[]): Saving | undefined {
  return savings.toSorted(
    (a, b) =>
      Number(isCheaper(b, a)) - Number(isCheaper(a, b)) || a.changes.moves.length - b.changes.moves.length,
  )[0];
}

function approachesFor({ opened, excess }: SavingTask, hasTenants: boolean): Approach[] {
  const poolFor =
    (tenantIndex: number): Approach =>
    ({ model }) => {
      const [workload] = tenantsOf(model).at(tenantIndex) ?? [];
      return workload ? [{ cause: "tenants", of: workload.key }] : [];
    };
  const packing: Approach = () => [{ cause: "scoring", of: "scheduler" }];
  // `--pool` would not size a new pool, and `ratios` would not bind it.
  const mayAddPools = opened.options.pool === undefined && !opened.parsed.scenario.spec.plan?.ratios?.length;
  // Packing keeps nodes empty for another tenant or a large pod. It does nothing for a spread. Without
  // blockers, a rule has closed the nodes that had space.
  const mayPack =
    hasTenants || excess.blockers.length === 0 || excess.blockers.some(({ cause }) => cause === "size");
  return [
    ...(hasTenants && mayAddPools ? [poolFor(0), poolFor(-1)] : []),
    () => [],
    ...(mayPack ? [packing] : []),
  ];
}
