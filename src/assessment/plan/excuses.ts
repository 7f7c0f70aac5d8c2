/**
 * Decides which harms a plan may have.
 *
 * No number of nodes keeps a single replica with a zonal volume serving while its zone is lost. A plan may therefore have an
 * outage that today's nodes have too. It may miss an objective that today's nodes miss, if ample nodes miss it as well. Both
 * questions are answered by simulating those other nodes. If today's nodes cannot even start all pods, they are no baseline,
 * and only the ample nodes are asked.
 *
 * Which loss does the harm can depend on where a single pod or a primary happens to run. A harm therefore counts as today's if
 * any of these holds:
 * 1. Today's nodes have it under the same loss.
 * 2. Today's nodes have this outage under another loss of the same scope, and no other seed can be afforded to tell more.
 * 3. Today's nodes have it under at least as many losses of that scope as the planned nodes.
 * 4. Today's nodes have it under the same loss with another seed. Those are tried only if today's nodes have it under another
 *    loss, or if the planned nodes needed another seed to show it.
 * 5. Today's nodes have this outage under another loss, and ample nodes under more losses than today's. The planned counts are
 *    then not what has spread it.
 *
 * For example, `db` is down after the loss of centre a today, and after that of centre b on the planned nodes. The harm has
 * only moved, so rule 3 excuses it.
 */

import type { Counts } from "../../placement/pools/counts.ts";
import type { ExcusableHarm } from "./loss.ts";
import type { LossCase, LossTrials, TrialLoss, TriedNodes } from "./trials.ts";

/** Today's node counts, and the limits of each pool. */
export interface PoolsToday {
  readonly now: Counts;
  readonly pools: readonly { readonly name: string; readonly min: number; readonly max: number }[];
}

export class HarmExcuses {
  readonly #trials: LossTrials;
  readonly #today: PoolsToday;
  readonly #accepted: Set<string>;

  /** The months of a plan share `accepted`, so that each harm is examined once. */
  constructor(trials: LossTrials, today: PoolsToday, accepted = new Set<string>()) {
    this.#trials = trials;
    this.#today = today;
    this.#accepted = accepted;
  }

  /** Whether the plan may have the harm that `planned` has shown. `otherSeeds` is the number that can be afforded. */
  async accepts(harm: ExcusableHarm, planned: LossCase, otherSeeds: number): Promise<boolean> {
    if (this.#wasAccepted(harm, planned)) return true;
    const today = { counts: this.#today.now, seed: 0, isToday: true };
    // A pod that is Pending today cannot be harmed by a loss, so today's runs would look better than they are.
    const isTodayUnknown = planned.loss !== undefined && (await this.#hasPendingPods(today));
    if (!isTodayUnknown && !(await this.#isAsToday(harm, planned, today, otherSeeds))) return false;
    const mustBeIncurable = isTodayUnknown || harm.kind === "objective";
    if (mustBeIncurable && (await this.#doMoreNodesHelp(harm, planned, otherSeeds))) return false;
    this.#accepted.add(acceptanceKey(harm, planned.seed > 0, planned.loss));
    return true;
  }

  /** What is accepted for the scenario's own seed holds for the others, and what is accepted without a loss for every loss. */
  #wasAccepted(harm: ExcusableHarm, { seed, loss }: LossCase): boolean {
    return [false, seed > 0].some((isOtherSeed) =>
      [undefined, loss].some((under) => this.#accepted.has(acceptanceKey(harm, isOtherSeed, under))),
    );
  }

  async #hasPendingPods(nodes: TriedNodes): Promise<boolean> {
    const { left } = await this.#trials.findings({ ...nodes, loss: undefined });
    return left.length > 0;
  }

  async #isAsToday(
    harm: ExcusableHarm,
    planned: LossCase,
    today: TriedNodes,
    otherSeeds: number,
  ): Promise<boolean> {
    const { loss } = planned;
    // Rule 1.
    if (await this.#occursUnder(harm, today, loss)) return true;
    const lossCountToday = await this.#countLossesWith(harm, today, loss);
    const hasMoved = lossCountToday > 0;
    if (!hasMoved && planned.seed === 0) return false;
    const isMovedOutage = hasMoved && harm.kind !== "objective";
    // Rule 2.
    if (isMovedOutage && otherSeeds === 0) return true;
    // Rule 3.
    if (hasMoved && (await this.#countLossesWith(harm, planned, loss)) <= lossCountToday) return true;
    // Rule 4.
    for (let seed = 1; seed <= otherSeeds; seed++)
      if (await this.#occursUnder(harm, { ...today, seed }, loss)) return true;
    // Rule 5.
    const ample = { counts: ampleCounts(this.#today, planned.counts), seed: 0 };
    return isMovedOutage && (await this.#countLossesWith(harm, ample, loss)) > lossCountToday;
  }

  /** A harm that took another seed to appear is rare, so ample nodes must avoid it with all the seeds. */
  async #doMoreNodesHelp(harm: ExcusableHarm, planned: LossCase, otherSeeds: number): Promise<boolean> {
    const lastSeed = planned.seed === 0 ? 0 : otherSeeds;
    for (let seed = 0; seed <= lastSeed; seed++) {
      const ample = { counts: ampleCounts(this.#today, planned.counts), seed };
      if (await this.#occursUnder(harm, ample, planned.loss)) return false;
      if ((await this.#countLossesWith(harm, ample, planned.loss)) > 0) return false;
    }
    return true;
  }

  /** Whether the nodes have the harm under the same loss. For a node or a rack, any one counts. */
  async #occursUnder(harm: ExcusableHarm, nodes: TriedNodes, like: TrialLoss | undefined): Promise<boolean> {
    if (like === undefined) return this.#occursIn(harm, { ...nodes, loss: undefined });
    for (const loss of await this.#trials.losses(nodes)) {
      const isAlike = keepsIdentity(like) ? loss.name === like.name : !keepsIdentity(loss);
      if (isAlike && (await this.#occursIn(harm, { ...nodes, loss }))) return true;
    }
    return false;
  }

  /** Counts the centres, sites or clusters whose loss does the harm. */
  async #countLossesWith(
    harm: ExcusableHarm,
    nodes: TriedNodes,
    like: TrialLoss | undefined,
  ): Promise<number> {
    if (like === undefined || !keepsIdentity(like)) return 0;
    let count = 0;
    for (const loss of await this.#trials.losses(nodes))
      if (loss.scope === like.scope && (await this.#occursIn(harm, { ...nodes, loss }))) count++;
    return count;
  }

  async #occursIn({ key }: ExcusableHarm, lossCase: LossCase): Promise<boolean> {
    return (await this.#trials.findings(lossCase)).harms.some((harm) => harm.key === key);
  }
}

/** Returns a multiple of the nodes, and at least today's. A harm that these have too is not due to a lack of nodes. */
export function ampleCounts({ now, pools }: PoolsToday, counts: Counts, factor = 2): Counts {
  const raised = pools.map(({ name, min, max }) => [
    name,
    min === max ? max : Math.max(factor * (counts[name] ?? 0), now[name] ?? 0),
  ]);
  return { ...counts, ...Object.fromEntries(raised) };
}

function acceptanceKey({ key }: ExcusableHarm, isOtherSeed: boolean, loss: TrialLoss | undefined): string {
  const place = loss === undefined ? "" : keepsIdentity(loss) ? loss.name : loss.scope;
  return `${key} ${isOtherSeed} ${place}`;
}

/** Centres, sites and clusters keep their identity in a plan, whereas nodes and racks are interchangeable. */
function keepsIdentity({ scope }: TrialLoss): boolean {
  return scope !== "node" && scope !== "rack";
}
