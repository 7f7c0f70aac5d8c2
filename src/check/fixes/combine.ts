/**
 * Checks the fixes of all lanes together. A lane sees only the findings of its own workloads, but its fix can harm
 * others, for example by using up the spare capacity or a quota.
 */
import type { Finding } from "../../base/check/result.ts";
import type { AssessedState, Evaluate } from "./rounds.ts";
import { type FixResult, seriousRegressions } from "./search.ts";

/** After this many assessments, a group that does harm is dropped as a whole instead of being halved again. */
const ASSESSMENTS_MAX = 32;

export interface Combination {
  /** The input with the changes of all results that were kept. */
  readonly evaluation: AssessedState;
  /** The results that were dropped, each with the finding that it caused, made worse or no longer removed. */
  readonly dropped: ReadonlyMap<FixResult, Finding>;
}

/** Keeps as many results as possible, and prefers the earlier ones. It finds those that harm others by bisection. */
export async function combine(
  original: AssessedState,
  results: readonly FixResult[],
  evaluate: Evaluate,
): Promise<Combination> {
  let evaluation = original;
  let kept: readonly FixResult[] = [];
  const dropped = new Map<FixResult, Finding>();
  const groups = [results.filter(({ solutions }) => solutions.size > 0)];
  let assessments = 0;
  for (let group = groups.shift(); group !== undefined && group.length > 0; group = groups.shift()) {
    const all = [...kept, ...group];
    const next = await evaluate(all.flatMap(({ state }) => state.changes));
    assessments += 1;
    const harms = [...seriousRegressions(original.findings, next.findings), ...returnedFindings(all, next)];
    const [harm] = harms;
    const culprits = culpritsOf(harms, group, next);
    for (const [culprit, own] of culprits) dropped.set(culprit, own);
    const others = group.filter((one) => !culprits.has(one));
    if (harm === undefined) [evaluation, kept] = [next, all];
    else if (culprits.size > 0) groups.unshift(...(others.length > 0 ? [others] : []));
    else if (group.length === 1 || assessments >= ASSESSMENTS_MAX)
      for (const one of group) dropped.set(one, harm);
    else groups.unshift(group.slice(0, group.length >> 1), group.slice(group.length >> 1));
  }
  return { evaluation, dropped };
}

/** Returns the results that harm a workload which they change, for a reason that other workloads have no part in. */
function culpritsOf(
  harms: readonly Finding[],
  results: readonly FixResult[],
  { assessment }: AssessedState,
): Map<FixResult, Finding> {
  const local = harms.filter(({ id }) => !assessment.sharedCauses.has(id));
  return new Map(
    results.flatMap((result) => {
      const harm = local.find(({ workloads }) =>
        result.state.changes.some(({ workload }) => workloads.includes(workload)),
      );
      return harm === undefined ? [] : [[result, harm]];
    }),
  );
}

/** Returns the findings that were gone in their own lanes, but are present when all changes are applied. */
function returnedFindings(results: readonly FixResult[], { findings }: AssessedState): Finding[] {
  const removed = new Set(
    results.flatMap(({ solutions, state }) =>
      [...solutions.keys()].filter((id) => !state.findings.some((finding) => finding.id === id)),
    ),
  );
  return findings.filter(({ id }) => removed.has(id));
}
