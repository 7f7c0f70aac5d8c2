/**
 * Searches for the safe fixes first, and for the unsafe ones on top of them. `--fix` can therefore apply either the safe
 * ones or all, and both sets have been simulated together.
 */

import type { Finding } from "../../base/check/result.ts";
import { mayWrite } from "../../remedies/safety.ts";
import { questionsOf } from "../../remedies/workloads/candidates.ts";
import { combine } from "./combine.ts";
import { type AssessedState, type Evaluate, focusOfLanes, lanesOf, runSearches } from "./rounds.ts";
import { changesOf, type Failure, type FixResult, fixInTurn, noFailure, type Solution } from "./search.ts";

/** The most dropped lanes that are searched again. Each of their candidates then needs an assessment of its own. */
const RETRIED_LANES_MAX = 3;

export interface Stage {
  readonly applicability: "safe" | "unsafe";
  /** The input without the fixes of this stage. */
  readonly start: AssessedState;
  /** The input with them. Its `changes` are only those of this stage. */
  readonly fixed: AssessedState;
  /** By the finding's id. */
  readonly solutions: ReadonlyMap<string, Solution>;
  readonly failures: ReadonlyMap<string, Failure>;
}

type OnProgress = ((finished: number, total: number) => void) | undefined;

/** `wanted` has the ids of the findings to fix. */
export async function searchInStages(
  original: AssessedState,
  wanted: ReadonlySet<string>,
  evaluate: Evaluate,
  onProgress: OnProgress,
  onSafeStage: (safe: Stage) => void,
): Promise<Stage[]> {
  // The second half of the progress stands for the unsafe fixes.
  const half =
    (done: 0 | 1): OnProgress =>
    (finished, total) =>
      onProgress?.(done * total + finished, 2 * total);
  const safe = await searchStage("safe", original, wanted, evaluate, half(0));
  onSafeStage(safe);
  const start = { ...safe.fixed, changes: [] };
  const isOpen = ({ id }: Finding): boolean => wanted.has(id) && !safe.solutions.has(id);
  const hasUnsafeLeft = (one: Finding): boolean =>
    isOpen(one) && safe.failures.get(one.id)?.hasUnsafeLeft === true;
  // An unsafe fix can also remove what stood in the way of the other fixes of its lane.
  const open = [
    ...lanesOf(start.findings, start.manifests()).flatMap(({ findings }) =>
      findings.some(hasUnsafeLeft) ? findings.filter(isOpen) : [],
    ),
    ...start.findings.filter(hasUnsafeLeft),
  ];
  if (open.length === 0) return [safe];
  const onTop: Evaluate = async (changes, options) => ({
    ...(await evaluate([...safe.fixed.changes, ...changes], options)),
    changes,
  });
  const second = await searchStage("unsafe", start, new Set(open.map(({ id }) => id)), onTop, half(1));
  // Where no unsafe change helps, this stage finds the mitigations that had waited for one.
  const isSafe = mayWrite(questionsOf(second.fixed.changes), "files");
  return [safe, isSafe ? { ...second, applicability: "safe" } : second];
}

async function searchStage(
  applicability: Stage["applicability"],
  original: AssessedState,
  wanted: ReadonlySet<string>,
  evaluate: Evaluate,
  onProgress: OnProgress,
): Promise<Stage> {
  const options = { cluster: original.assessment.facts, triesUnsafe: applicability === "unsafe" };
  const related = lanesOf(original.findings, original.manifests()).filter(({ findings }) =>
    findings.some(({ id }) => wanted.has(id)),
  );
  const focus = await focusOfLanes(related, original, evaluate);
  const lanes = related.map((lane) => ({
    owns: lane.owns,
    focus: focus.get(lane),
    search: fixInTurn(
      { ...original, findings: lane.findings },
      lane.findings.filter(({ id }) => wanted.has(id)),
      options,
    ),
  }));
  // The last step stands for the combined check.
  const results = await runSearches(lanes, evaluate, (finished) => onProgress?.(finished, lanes.length + 1));
  const { evaluation, dropped } = await combine(original, results, evaluate);
  // The findings of the cluster and of the dropped lanes are searched with all findings in view, so that a
  // candidate that harms another workload is rejected or extended.
  const retried = new Set(
    [...dropped.keys()].slice(0, RETRIED_LANES_MAX).flatMap(({ solutions }) => [...solutions.keys()]),
  );
  const rest = original.findings.filter(
    ({ id, workloads }) => wanted.has(id) && (workloads.length === 0 || retried.has(id)),
  );
  const last = await runSearches(
    [{ owns: () => true, search: fixInTurn(evaluation, rest, options) }],
    evaluate,
  );
  const changes = last[0]?.state.changes ?? evaluation.changes;
  const fixed = changes === evaluation.changes ? evaluation : await evaluate(changes);
  onProgress?.(lanes.length + 1, lanes.length + 1);
  const kept = [...results.filter((result) => !dropped.has(result)), ...last];
  return {
    applicability,
    start: original,
    fixed,
    solutions: new Map(kept.flatMap(({ solutions }) => [...solutions])),
    failures: new Map([
      ...results.flatMap(({ failures }) => [...failures]),
      ...[...dropped].flatMap(([result, harm]) => rejections(result, harm, original)),
      ...last.flatMap(({ failures }) => [...failures]),
    ]),
  };
}

function rejections({ solutions }: FixResult, harm: Finding, original: AssessedState): [string, Failure][] {
  const earlier = original.findings.find(({ id }) => id === harm.id);
  return [...solutions].map(([id, solution]) => [
    id,
    { ...noFailure(), harmful: [{ changes: changesOf(solution), harm, earlier }] },
  ]);
}
