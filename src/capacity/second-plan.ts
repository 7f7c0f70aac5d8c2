/**
 * The second answer of a plan that is far above its lower bound: the nodes that would do with changed manifests, a pool for a
 * tenant, or a packing policy. The candidates are found by placement (savings/candidates.ts). The answer is the cheapest that
 * passes its confirmation (savings/confirmation.ts).
 */

import { present } from "../base/assert.ts";
import { FIX_FILES } from "../experiments/results/fix-file-names.ts";
import type { Change } from "../remedies/fixes/fix.ts";
import { preemptedBy } from "../remedies/fixes/priority.ts";
import type { FieldEdit, Solution } from "../remedies/improvements/types.ts";
import { type ExcessCause, excessCauseOf } from "../remedies/list/savings.ts";
import { type FixPatch, fixPatch, patchFields } from "../remedies/patch/fix-files.ts";
import { mayWrite, type Question } from "../remedies/safety.ts";
import { sourcePatchOf } from "../repository/fixes/scenario-writer.ts";
import type { SimulatorSetup } from "./loss-simulator.ts";
import { supplyPools } from "./months/procurement.ts";
import { countsBy, leftOfToday, minimumOf } from "./months/supply.ts";
import { Timeline } from "./months/timeline.ts";
import type { MultiPoolPlan } from "./multi-pool-report.ts";
import { Planner } from "./plan.ts";
import { isAborted, PlanStopped } from "./plan-options.ts";
import type { PlanTotals } from "./plan-totals.ts";
import type { PlannedFile } from "./planned.ts";
import type { PlanPool } from "./pools.ts";
import type { ChallengeContext } from "./risks.ts";
import { cheapestConfirmed, cheapestOf, SavingCandidates } from "./savings/candidates.ts";
import { type ConfirmedSaving, savingConfirmation } from "./savings/confirmation.ts";
import { type Excess, excessOf, type Plannable, savesEnough } from "./savings/excess.ts";
import type { Saving } from "./savings/saving-trials.ts";
import type { PlanSetup } from "./setup.ts";

export interface SecondPlan extends Pick<Solution, "patch" | "byHand"> {
  readonly changes: readonly PlanChange[];
  /** The plan for the manifests as they are. */
  readonly planned: PlanTotals;
  readonly alternative: PlanTotals;
  /** False if the first plan was not simulated either. */
  readonly simulated: boolean;
  /** Set if a tenant gets a pool. The patch only divides today's nodes, so the user must set the counts. */
  readonly divided?: DividedPools;
}

export interface DividedPools {
  /** The pools that `alternative` has counts for. */
  readonly pools: readonly PlanPool[];
  /** Whether the patch has those counts, and if not, whether its own are enough for today's load by placement. */
  readonly patchCounts: "planned" | "enough" | "tooLow";
}

export interface PlanChange extends Pick<Change, "summary" | "caveats"> {
  /** A workload, a tenant's `namespace/NAME`, or `scheduler/kube-scheduler`. */
  readonly of: string;
  /** With `preemptible`, the change only protects a DaemonSet from another one. */
  readonly cause: ExcessCause;
  /** For a higher priority: the workloads whose pods can then be preempted. */
  readonly preempts?: readonly string[];
  readonly questions: readonly Question[];
  readonly manualSteps: readonly string[];
  readonly edits: readonly FieldEdit[];
}

export interface ChangedFiles {
  /** The `planned.yaml` of the second plan. */
  readonly planned: PlannedFile;
  /** It is undefined if the manifests were made from a running cluster. */
  readonly patch: FixPatch | undefined;
}

/** What the first plan was made with. */
interface FirstPlanBasis extends Omit<Plannable, "owned"> {
  readonly simulator: SimulatorSetup | undefined;
}

/** A plan by month looks for the changes in its peak. If it is interrupted, the first plan remains as a partial result. */
export async function withSecondPlan(
  given: MultiPoolPlan,
  basis: FirstPlanBasis,
  context: ChallengeContext,
  onFirstAnswer?: (plan: MultiPoolPlan) => void,
): Promise<MultiPoolPlan> {
  const { plan, byMonth } = given.report;
  const peak = byMonth?.months.find(({ month }) => month === byMonth.peak);
  const counts = byMonth ? peak?.counts : plan.search.counts;
  if (!counts || !given.isFeasible || given.planned === undefined || isAborted(context.execution))
    return given;
  const month = peak?.month ?? 0;
  const sized = { ...inMonth(month, { ...basis, timeline: byMonth && basis.timeline }), counts };
  const excess = await excessOf(sized, given.report.ruleCosts);
  if (excess === undefined) return given;
  onFirstAnswer?.(given);
  context.folder.enter("secondAnswer");
  context.execution.onPhase?.("Searching for changes that save nodes");
  const withExcess = (more: Partial<Excess>): MultiPoolPlan => ({
    ...given,
    report: { ...given.report, excess: { ...excess, ...more } },
  });
  const plannableOf = (setup: PlanSetup): Plannable => {
    const planner = new Planner(setup.cluster.inHardOrder(), { ...basis.planner.task, ...setup.task });
    const projection = sized.timeline?.projection;
    const timeline = projection && new Timeline(planner, setup.model, projection);
    // The first plan has given the warnings.
    const supply = projection ? supplyPools(setup, projection, () => {}) : [];
    return inMonth(month, { setup, planner, timeline, supply });
  };
  try {
    const candidates = new SavingCandidates({ opened: context.opened, first: sized, excess, plannableOf });
    const confirm = savingConfirmation({ plan: given, sized, simulator: basis.simulator }, context);
    const isAllowed = ({ changes }: Saving): boolean =>
      basis.setup.opened.options.unsafeFixes === true || changes.isPatchable();
    const { best, blocks } = await cheapestConfirmed(candidates, isAllowed, confirm);
    const unsafe = cheapestOf(candidates.found.filter((saving) => !isAllowed(saving)));
    const leftOut =
      unsafe &&
      savesEnough(unsafe, best?.saving ?? sized) &&
      planChangesOf(unsafe).filter(({ questions }) => !mayWrite(questions, "patch"));
    const first = withExcess({ ...(leftOut && { leftOut }), ...(!best && blocks && { blocks }) });
    return best && !isAborted(context.execution) ? await withFiles(first, best, context) : first;
  } catch (error) {
    if (error instanceof PlanStopped && isAborted(context.execution)) return withExcess({});
    throw error;
  }
}

/** Replaces the planner for today with the one for `month`. */
function inMonth(month: number, { setup, planner, timeline, supply }: Omit<Plannable, "owned">): Plannable {
  const owned = countsBy(supply, (pool) => Math.max(minimumOf(pool), leftOfToday(pool, month)));
  return { setup, planner: timeline?.plannerIn(month) ?? planner, timeline, supply, owned };
}

function planChangesOf({ changes, setup }: Saving): PlanChange[] {
  return changes.moves.flatMap((move) => {
    const { fix, subject } = move.wanted;
    const cause = excessCauseOf(fix);
    return changes
      .changesOf(move)
      .map(({ of, summary, caveats, questions = [], manualSteps = [], whyByHand, edits }) => ({
        of:
          cause === "tenants" || cause === "scoring" ? present(of, "the fix names what it changes") : subject,
        cause,
        summary,
        caveats,
        questions,
        manualSteps: whyByHand === undefined ? manualSteps : [`By hand: ${whyByHand}`, ...manualSteps],
        edits: changes.files.fieldEdits(edits),
        ...(cause === "size" && { preempts: preemptedBy(subject, setup.model) }),
      }));
  });
}

function dividedPoolsOf({ setup: { pools, task }, planner, timeline, counts }: Saving): DividedPools {
  if (pools.every(({ name }) => counts[name] === task.now[name])) return { pools, patchCounts: "planned" };
  const today = timeline?.plannerIn(0) ?? planner;
  return { pools, patchCounts: today.fits(task.now) ? "enough" : "tooLow" };
}

/** A milder rule only allows more placements. A priority or a pool can harm other workloads without its companions. */
const INDEPENDENT_CAUSES: readonly ExcessCause[] = ["spread", "antiAffinity"];

/** The changes were confirmed only together. If a chart has no value for one of them, only independent ones are patched. */
async function patchOfSaving({ changes }: Saving): Promise<FixPatch> {
  const { files } = changes;
  if (!changes.hasWorkByHand()) return fixPatch(files, await sourcePatchOf(changes));
  const patched = changes.withoutWorkByHand();
  const isPartOfUse =
    patched.moves.length > 0 &&
    patched.moves.every(({ wanted }) => INDEPENDENT_CAUSES.includes(excessCauseOf(wanted.fix)));
  if (isPartOfUse) {
    const patch = fixPatch(patched.files, await sourcePatchOf(patched));
    const lacking = changes.shown(patched).flatMap(({ isWorkByHand, edits }) => (isWorkByHand ? edits : []));
    const reason = "no value or overlay can make it";
    const described = files.fieldEdits(lacking).map((edit) => ({ ...edit, reason }));
    return { ...patch, described: [...patch.described, ...described] };
  }
  const reason = "a chart or an overlay cannot make all the changes";
  const described = files.fieldEdits().map((edit) => ({ ...edit, reason }));
  return { patch: "", lacksContext: false, restatesLoad: false, described };
}

async function withFiles(
  first: MultiPoolPlan,
  { saving, totals, planned }: ConfirmedSaving,
  { folder }: ChallengeContext,
): Promise<MultiPoolPlan> {
  const isWritten = folder.mayWrite(FIX_FILES);
  const patch = isWritten && !folder.hasConverted ? await patchOfSaving(saving) : undefined;
  const changes = planChangesOf(saving);
  const withChanges: SecondPlan = {
    changes,
    ...(changes.some(({ cause }) => cause === "tenants") && { divided: dividedPoolsOf(saving) }),
    ...totals,
    simulated: first.report.byMonth ? first.report.byMonth.simulated.length > 0 : first.report.simulated,
    ...(patch ? patchFields(patch) : { byHand: [] }),
  };
  return {
    ...first,
    report: { ...first.report, withChanges },
    ...(isWritten && { changedFiles: { planned, patch } }),
  };
}
