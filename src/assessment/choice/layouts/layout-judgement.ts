/**
 * Judges a layout as `seatrial run` judges a scenario, both as a whole and under each single failure. The label comes from
 * the former (judge-comparison.ts), and the ranking from the latter.
 *
 * The ranking is the stricter of the two. For example, a failure is due after the end of the runs. No objective is then
 * missed, but none is shown to hold either. {@link isMissedIn} counts that like a miss, so that the layout cannot win by it.
 */

import { present } from "../../../base/assert.ts";
import {
  combined,
  type Judgement,
  judge,
  ofCandidate,
  type PolicyOutcome,
  withReasons,
} from "../../judgement/judge.ts";
import { outcomesIn, requirementsIn } from "../../judgement/judge-scenario.ts";
import { judgeOutcomes } from "../../judgement/outcomes.ts";
import type { ReasonKind } from "../../judgement/reasons.ts";
import { requiresAnything } from "../../judgement/requirements.ts";
import { fails } from "../../label.ts";
import { hasVerdicts } from "./layout-outcomes.ts";
import type { LayoutCell, LayoutsView, LayoutView } from "./layouts-view.ts";

/** A layout of which nothing is required does not affect the label. Its harms are what the table compares. */
export function judgeLayouts({ layouts }: Pick<LayoutsView, "layouts">): Judgement {
  return combined(layouts.flatMap((layout) => judgeLayout(layout) ?? []));
}

function judgeLayout({ name, cells: shownCells, hasUntested }: LayoutView): Judgement | undefined {
  const cells = shownCells.flatMap((cell) => cell.worstOf ?? cell);
  const [firstCell] = cells;
  if (firstCell === undefined) return undefined;
  const verdicts = cells.flatMap(({ failure, result }) =>
    result.objectives.map((verdict) => ({ ...verdict, failure })),
  );
  // The requirements belong to the layout, but each cell has only the verdicts of its own failure.
  const requirements = requirementsIn({ ...firstCell.result, objectives: verdicts });
  if (!requiresAnything(requirements) && !hasUntested) return undefined;
  const judgement = judgeOutcomes(cells.map(outcomeIn), verdicts, requirements);
  return ofCandidate(
    withReasons(judgement, hasUntested ? [{ kind: "noSuchFailure", of: "cluster" }] : []),
    name,
  );
}

function outcomeIn({ failure, result }: LayoutCell): PolicyOutcome {
  const [outcome] = outcomesIn(result, present(result.policies[0], "a layout has a policy"));
  const withoutFailure = {
    verdicts: result.objectives,
    reasons: [{ kind: "didNotOccur", of: failure }],
  } as const;
  return { ...(outcome?.failure === undefined ? withoutFailure : outcome), failure, hasOwnRuns: true };
}

/** A layout is not recommended while one of these leaves the outcome of a failure open. */
const OPEN_KINDS: readonly ReasonKind[] = ["noRun", "wasDown", "didNotOccur", "lateFailure", "openOutage"];

/** Whether something is required under the failure, and is missed or not shown to hold. */
export function isMissedIn(cell: LayoutCell): boolean {
  const judgement = judgeCell(cell);
  // A standby cluster has its own etcd, so that of the simulated cluster need not recover.
  const isOpen = judgement.reasons.some(
    ({ kind, of }) => OPEN_KINDS.includes(kind) && !(cell.hasStandby && of === "etcd"),
  );
  return fails(judgement) || (isOpen && hasVerdicts(cell));
}

/** Whether something that is required is not shown to hold, but nothing is shown to be missed either. */
export function isUndecidedIn(cell: LayoutCell): boolean {
  return isMissedIn(cell) && judgeCell(cell).result !== "missed";
}

/** Whether something that is required is shown to be missed. */
export function isKnownToMiss(cell: LayoutCell): boolean {
  return isMissedIn(cell) && !isUndecidedIn(cell);
}

function judgeCell(cell: LayoutCell): Judgement {
  return judge(outcomeIn(cell), requirementsIn(cell.result));
}

/** Returns the objectives that are known to be missed. */
export function missedIn(cell: LayoutCell | undefined): LayoutCell["result"]["objectives"] {
  return cell === undefined || isUndecidedIn(cell) ? [] : cell.result.objectives.filter(({ met }) => !met);
}
