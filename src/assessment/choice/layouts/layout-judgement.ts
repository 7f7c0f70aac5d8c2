/** Judges layouts, and each of them under each failure. */

import { present } from "../../../base/assert.js";
import {
  combined,
  type Judgement,
  judge,
  ofCandidate,
  type PolicyOutcome,
  withReasons,
} from "../../judgement/judge.js";
import { outcomesIn, requirementsIn } from "../../judgement/judge-scenario.js";
import { judgeOutcomes } from "../../judgement/outcomes.js";
import type { ReasonKind } from "../../judgement/reasons.js";
import { requiresAnything } from "../../judgement/requirements.js";
import { fails } from "../../label.js";
import type { LayoutCell, LayoutsView, LayoutView } from "./layouts-view.js";

/** A layout of which nothing is required does not affect the label. Its harms are what the table compares. */
export function judgeLayouts({ layouts }: Pick<LayoutsView, "layouts">): Judgement {
  return combined(layouts.flatMap((layout) => judgeLayout(layout) ?? []));
}

function judgeLayout({ name, cells: shown, hasUntested }: LayoutView): Judgement | undefined {
  const cells = shown.flatMap((cell) => cell.worstOf ?? cell);
  const [first] = cells;
  if (first === undefined) return undefined;
  const verdicts = cells.flatMap(({ failure, result }) =>
    result.objectives.map((one) => ({ ...one, failure })),
  );
  const requirements = requirementsIn({ ...first.result, objectives: verdicts });
  if (!requiresAnything(requirements) && !hasUntested) return undefined;
  const judgement = judgeOutcomes(cells.map(outcomeIn), verdicts, requirements);
  return ofCandidate(
    withReasons(judgement, hasUntested ? [{ kind: "noSuchFailure", of: "cluster" }] : []),
    name,
  );
}

function outcomeIn({ failure, result }: LayoutCell): PolicyOutcome {
  const [outcome] = outcomesIn(result, present(result.policies[0], "a layout has a policy"));
  const absent = { verdicts: result.objectives, doubts: [{ kind: "didNotOccur", of: failure }] } as const;
  return { ...(outcome?.failure === undefined ? absent : outcome), failure, hasOwnRuns: true };
}

/** A layout is not recommended while one of these leaves the outcome of a failure open. */
const OPEN_KINDS: readonly ReasonKind[] = ["noRun", "wasDown", "didNotOccur", "lateFailure", "openOutage"];

/** Whether something is required under the failure, and is missed or not shown to hold. */
export function isMissedIn(cell: LayoutCell): boolean {
  const judgement = judgeCell(cell);
  // A standby cluster has its own etcd.
  const isOpen = judgement.reasons.some(
    ({ kind, of }) => OPEN_KINDS.includes(kind) && !(cell.hasStandby && of === "etcd"),
  );
  return fails(judgement) || (isOpen && cell.result.objectives.length > 0);
}

/** Whether it is not shown to hold, but not shown to be missed either. */
export function isUndecidedIn(cell: LayoutCell): boolean {
  return isMissedIn(cell) && judgeCell(cell).result !== "missed";
}

function judgeCell(cell: LayoutCell): Judgement {
  return judge(outcomeIn(cell), requirementsIn(cell.result));
}

/** Returns the objectives that are known to be missed. */
export function missedIn(cell: LayoutCell | undefined): LayoutCell["result"]["objectives"] {
  return cell === undefined || isUndecidedIn(cell) ? [] : cell.result.objectives.filter(({ met }) => !met);
}
