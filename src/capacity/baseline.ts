/**
 * Decides which harms a plan may have. It may have an outage that today's nodes have too, and it may miss an objective
 * that today's nodes miss if more nodes do not meet it either. It must keep everything else.
 *
 * Which loss does the harm can depend on where a single pod or a primary happens to run. A harm that has only moved to
 * another loss of the same scope is therefore not a new one.
 */
import type { Counts } from "../placement/pools/counts.js";
import type { ExcusableHarm } from "./findings.js";
import type { LossCase, LossSimulator, TrialLoss, TriedNodes } from "./loss-simulator.js";
import type { PlanTask } from "./plan.js";

export class PlanBaseline {
  readonly #simulator: Pick<LossSimulator, "losses" | "findings">;
  readonly #task: Pick<PlanTask, "now" | "pools">;
  readonly #accepted: Set<string>;

  /** The months of a plan share `accepted`, so that each harm is examined once. */
  constructor(
    simulator: Pick<LossSimulator, "losses" | "findings">,
    task: Pick<PlanTask, "now" | "pools">,
    accepted = new Set<string>(),
  ) {
    this.#simulator = simulator;
    this.#task = task;
    this.#accepted = accepted;
  }

  /** `seeds` is the number of other seeds that can be afforded. */
  async accepts(harm: ExcusableHarm, one: LossCase, seeds: number): Promise<boolean> {
    const { loss, seed } = one;
    // What is accepted for the scenario's own seed, or without a loss, needs no second examination.
    const keys = [false, seed > 0].map((isOther) => `${harm.key} ${isOther}`);
    const place = loss === undefined ? "" : isNamed(loss) ? loss.name : loss.scope;
    if (keys.some((key) => this.#accepted.has(`${key} `) || this.#accepted.has(`${key} ${place}`)))
      return true;
    const today = { counts: this.#task.now, seed: 0, isToday: true };
    // What does not even start today has no outage in a loss, so today's runs cannot show that it survives one.
    const isUnknown =
      loss !== undefined && (await this.#simulator.findings({ ...today, loss: undefined })).left.length > 0;
    if (!isUnknown && !(await this.#isAsToday(harm, one, today, seeds))) return false;
    if ((isUnknown || harm.kind === "objective") && (await this.#doMoreNodesHelp(harm, one, seeds)))
      return false;
    this.#accepted.add(`${keys[1]} ${place}`);
    return true;
  }

  async #isAsToday(harm: ExcusableHarm, one: LossCase, today: TriedNodes, seeds: number): Promise<boolean> {
    const { loss } = one;
    if (await this.#has(harm, today, loss)) return true;
    const elsewhere = await this.#lossesWith(harm, today, loss);
    if (elsewhere === 0 && one.seed === 0) return false;
    // Without other seeds, an outage under more losses cannot be told from an unlucky placement of single pods.
    const isMovedOutage = elsewhere > 0 && harm.kind !== "objective";
    if (isMovedOutage && seeds === 0) return true;
    if (elsewhere > 0 && (await this.#lossesWith(harm, one, loss)) <= elsewhere) return true;
    for (let seed = 1; seed <= seeds; seed++)
      if (await this.#has(harm, { ...today, seed }, loss)) return true;
    const ample = { counts: ampleCounts(this.#task, one.counts), seed: 0 };
    return isMovedOutage && (await this.#lossesWith(harm, ample, loss)) > elsewhere;
  }

  async #doMoreNodesHelp(
    harm: ExcusableHarm,
    { counts, seed: own, loss }: LossCase,
    seeds: number,
  ): Promise<boolean> {
    for (let seed = 0; seed <= (own === 0 ? 0 : seeds); seed++) {
      const candidate = { counts: ampleCounts(this.#task, counts), seed };
      if (await this.#has(harm, candidate, loss)) return false;
      if ((await this.#lossesWith(harm, candidate, loss)) > 0) return false;
    }
    return true;
  }

  /** Whether the candidate has the harm under the same loss. For a node or a rack, any one counts. */
  async #has(harm: ExcusableHarm, candidate: TriedNodes, like: TrialLoss | undefined): Promise<boolean> {
    const same =
      like === undefined
        ? [undefined]
        : (await this.#simulator.losses(candidate)).filter(({ name, scope }) =>
            isNamed(like) ? name === like.name : !isNamed({ scope }),
          );
    for (const loss of same) if (await this.#shows(harm, { ...candidate, loss })) return true;
    return false;
  }

  /** Counts the centres or sites whose loss does the harm. */
  async #lossesWith(
    harm: ExcusableHarm,
    candidate: TriedNodes,
    like: TrialLoss | undefined,
  ): Promise<number> {
    if (like === undefined || !isNamed(like)) return 0;
    let count = 0;
    for (const loss of await this.#simulator.losses(candidate))
      if (loss.scope === like.scope && (await this.#shows(harm, { ...candidate, loss }))) count++;
    return count;
  }

  async #shows({ key }: ExcusableHarm, one: LossCase): Promise<boolean> {
    return (await this.#simulator.findings(one)).harms.some((harm) => harm.key === key);
  }
}

/** A multiple of the nodes, and at least today's. */
export function ampleCounts(
  { now, pools }: Pick<PlanTask, "now" | "pools">,
  counts: Counts,
  factor = 2,
): Counts {
  const raised = pools.map(({ name, min, max }) => [
    name,
    min === max ? max : Math.max(factor * (counts[name] ?? 0), now[name] ?? 0),
  ]);
  return { ...counts, ...Object.fromEntries(raised) };
}

/** Centres, sites and clusters keep their identity in a plan, whereas nodes and racks are interchangeable. */
function isNamed({ scope }: Pick<TrialLoss, "scope">): boolean {
  return scope !== "node" && scope !== "rack";
}
