/** Finds what the chosen policy gains, and whether a user can rely on that choice. */
import type { RankedRow, Ranking } from "../../../base/metrics/ranking.js";
import {
  isClearlyLower,
  WORST_RTO_RESOLUTION_SECONDS,
} from "../../../experiments/statistics/clearly-better.js";
import { isOf } from "../../../experiments/statistics/study-summary.js";
import type { ScenarioResults } from "../../scenario-results.js";
import { type PolicyChoice, type PolicyFault, type PolicyFigures, recoverySeconds } from "./policy-choice.js";

export function isChoiceUnreliable(choice: PolicyChoice, results: ScenarioResults): boolean {
  const { rankings = [], lenientPolicies = [], objectives } = results;
  const { steps, passes, risk, clairvoyant, isFairByDelay, challenge, figures } = choice;
  if (challenge?.weakness || challenge?.untried || (figures[0]?.need?.result ?? "confirmed") !== "confirmed")
    return true;
  // The label comes from the file's own cluster, which does not show that no planned one passes.
  if (results.apart && !passes) return true;
  if (lenientPolicies.length > 0 || isFairByDelay || idleLeader(choice, rankings) !== undefined) return true;
  const gain = steps.length === 0 ? undefined : gainOf(choice, rankings);
  if (passes && gain === undefined && lastFault(choice) === undefined) return false;
  // An RTO objective says which recovery is acceptable.
  if (!objectives.some(({ objective }) => objective.metric === "rto") && slowerThanRival(choice)) return true;
  return passes && ((risk ?? clairvoyant) !== undefined || (gain !== undefined && !isConfirmed(gain)));
}

/** Returns a policy that leads by the first metric, but is ruled out for doing less. The ranking is then misleading. */
export function idleLeader({ steps }: PolicyChoice, rankings: readonly Ranking[]): string | undefined {
  const idle = steps.flatMap(({ merit, removed }) =>
    merit === "placement" || merit === "jobs" || merit === "work" ? removed : [],
  );
  return rankings[0]?.rows.find(({ name, isBehindBest }) => !isBehindBest && idle.includes(name))?.name;
}

/** The last fault that ruled out a policy which has results. */
export function lastFault({ steps }: PolicyChoice): Exclude<PolicyFault, "finished"> | undefined {
  const fault = steps.map(({ merit }) => merit).findLast((one) => typeof one === "string");
  return fault === "finished" ? undefined : fault;
}

/** Returns the slowest recovery of a policy, if that of another is clearly shorter. */
export function slowerThanRival(
  choice: PolicyChoice,
  name = choice.chosen[0],
): { own: NonNullable<PolicyFigures["slowest"]>; fastest: { policy: string; seconds: number } } | undefined {
  const own = figuresOf(name, choice)?.slowest;
  const unfinished = choice.steps.find(({ merit }) => merit === "finished")?.removed ?? [];
  const [fastest] = choice.figures
    .filter(({ policy, need }) => !unfinished.includes(policy) && need?.nodes !== null)
    .map(({ policy, slowest }) => ({ policy, seconds: recoverySeconds(slowest) }))
    .sort((a, b) => a.seconds - b.seconds || 0);
  return own && fastest && isClearlyLower(fastest.seconds, recoverySeconds(own), WORST_RTO_RESOLUTION_SECONDS)
    ? { own, fastest }
    : undefined;
}

export interface Gain {
  readonly ranking: Ranking;
  readonly best: RankedRow;
  readonly rival: RankedRow;
}

/**
 * Finds the metric by which the baseline lost, or else the last that separated the policies. If only faults did, it is
 * the first metric, provided that the chosen policy leads there too.
 */
export function gainOf({ chosen, steps }: PolicyChoice, rankings: readonly Ranking[]): Gain | undefined {
  if (steps.some(({ merit }) => merit === "servers") && typeof steps[0]?.merit === "string") return undefined;
  const against = (ranking: Ranking, behind: readonly RankedRow[]): Gain[] => {
    const [best] = rowsOf(ranking, chosen);
    const rival = behind.find(({ isBaseline }) => isBaseline) ?? behind[0];
    return best && rival ? [{ ranking, best, rival }] : [];
  };
  const decisive = steps.flatMap(({ merit, removed }) =>
    rankings
      .filter((ranking) => typeof merit !== "string" && isOf(merit, ranking))
      .flatMap((ranking) => against(ranking, rowsOf(ranking, removed))),
  );
  const [leading] = rankings
    .slice(0, 1)
    .filter(({ rows }) => rows[0]?.name === chosen[0])
    .flatMap((ranking) =>
      against(
        ranking,
        ranking.rows.filter((row) => row.isBehindBest && !chosen.includes(row.name)),
      ),
    );
  return decisive.find(({ rival }) => rival.isBaseline) ?? decisive.at(-1) ?? leading;
}

/** A policy can also lose by being behind in each of a few runs, which is no test. A censored rival needs none. */
export function isConfirmed({ best, rival }: Gain): boolean {
  if (rival.mean === null) return true;
  if (rival.isBaseline) return best.difference?.significant === true;
  if (best.isBaseline) return rival.difference?.significant === true;
  return rival.isBehindBest || !rival.isAlwaysBehind;
}

export function rowsOf({ rows }: Ranking, names: readonly string[]): RankedRow[] {
  return names.flatMap((name) => rows.find((row) => row.name === name) ?? []);
}

export function figuresOf(policy: string | undefined, { figures }: PolicyChoice): PolicyFigures | undefined {
  return figures.find((one) => one.policy === policy);
}
