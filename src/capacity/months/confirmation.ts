/**
 * Confirms a schedule by simulation. Placement checks every month against every loss. Simulating them all would take too
 * long, so only the first, the last and the peak month are simulated, unless one of those needs more nodes. A month with
 * the nodes of the peak and no more load is left out, unless a Service or a workload is busiest in it, or a workload has
 * its fewest replicas in it.
 */

import { calleeOutagesField } from "../../assessment/judgement/long-outages.ts";
import type { Reason } from "../../assessment/judgement/reasons.ts";
import type { SetAside } from "../../assessment/plan/loss.ts";
import { distinctWarnings } from "../../assessment/plan/reasons.ts";
import { assert, present } from "../../base/assert.ts";
import type { Model } from "../../cluster/model/model.ts";
import type { KnownOutage } from "../../outages/survivals.ts";
import type { CalleeOutage } from "../../outages/types.ts";
import type { Counts } from "../../placement/pools/counts.ts";
import type { FitResult } from "../../placement/pools/plan-cluster.ts";
import type { SimulatorSetup } from "../loss-simulator.ts";
import { Planner } from "../plan.ts";
import { distinct, type Excused } from "../plan-requirements.ts";
import { refuterOf } from "../pool-risks.ts";
import { prove, shortfallOf } from "../proof.ts";
import type { ReplicasByWorkload } from "../scaling.ts";
import { setAsideFields } from "../set-aside.ts";
import type { PlanSetup } from "../setup.ts";
import { Verifier } from "../verifier.ts";
import { withBusiestMonths } from "./busiest-months.ts";
import { challengeContextIn, extremeMonths, shrunkText } from "./month-risks.ts";
import { peakMonth } from "./resources.ts";
import { type Confirm, cheapestFrom, follow, type MonthStep, type Months, poolsFrom } from "./schedule.ts";

export interface MonthConfirmation {
  readonly steps: readonly MonthStep[];
  /** The months that passed the simulation. */
  readonly simulated: readonly number[];
  /** The objectives that today's nodes miss, and twice the planned nodes too. */
  readonly unreachable: readonly string[];
  readonly setAside?: readonly SetAside[];
  /** What does not survive a loss on the planned nodes, and does not today either. */
  readonly outagesAsToday?: readonly KnownOutage[];
  /** The exceptions in the requirements of `planned.yaml`. */
  readonly excused?: readonly Excused[];
  /** What keeps the simulations from a plain PASS. */
  readonly reasons?: readonly Reason[];
  /** The Services that are only called, and fail for longer than any RTO allowed. */
  readonly calleeOutages?: readonly CalleeOutage[];
  /** The most replicas that each autoscaled workload had in a simulation of the peak month. */
  readonly scaledTo?: ReplicasByWorkload | undefined;
  /** Why `steps` ends early. */
  readonly failure?: string | FitResult | undefined;
}

/** The months other than the peak get this part of the budget for other seeds. */
const OTHER_MONTH_EFFORT = 0.25;

/** Returns the months that get all the nodes that they need. */
export function suppliedMonths(steps: readonly MonthStep[]): number[] {
  return steps.flatMap(({ missing }, index) => (missing === undefined ? index + 1 : []));
}

export async function confirmMonths(
  months: Months,
  steps: readonly MonthStep[],
  input: SimulatorSetup | undefined,
  setup: PlanSetup,
): Promise<MonthConfirmation> {
  if (input !== undefined) {
    const confirmation = await simulate(months, steps, input, setup);
    input.execution.onPhase?.("Checking the plan");
    return confirmation;
  }
  const counts = steps.at(-1)?.counts;
  const outagesAsToday = counts ? months.timeline.plannerIn(steps.length).cluster.outages(counts) : [];
  return { steps, simulated: [], unreachable: [], ...(outagesAsToday.length > 0 && { outagesAsToday }) };
}

async function simulate(
  months: Months,
  placed: readonly MonthStep[],
  input: SimulatorSetup,
  setup: PlanSetup,
): Promise<MonthConfirmation> {
  const { timeline } = months;
  const supplied = suppliedMonths(placed);
  const peak = peakMonth(timeline, supplied);
  const countsIn = (month: number): Counts =>
    present(placed[month - 1], "a month to confirm was planned").counts;
  const setAside: SetAside[] = [];
  const outages = new Map<string, KnownOutage>();
  const excused: Excused[] = [];
  const reasons: Reason[] = [];
  const calleeOutages: CalleeOutage[] = [];
  const accepted = new Set<string>();
  const harms = () => ({
    ...setAsideFields(setAside),
    ...(outages.size > 0 && { outagesAsToday: [...outages.values()] }),
    ...(excused.length > 0 && { excused: distinct(excused) }),
    ...(reasons.length > 0 && { reasons: distinctWarnings(reasons) }),
    ...calleeOutagesField(calleeOutages),
  });
  let failure: MonthConfirmation["failure"];
  const passed = new Map<number, Counts>();
  const confirm: Confirm = async (month, given, most) => {
    if (passed.has(month) && isSame(given, passed.get(month))) return given;
    input.execution.onPhase?.(`Confirming month ${month} of ${placed.length}`);
    const own = timeline.plannerIn(month);
    const plannerUpTo = (limits: Counts) =>
      new Planner(own.cluster, { ...own.task, pools: poolsFrom(own, given, limits) });
    const resize = (model: Model) => timeline.modelIn(month, input.resize(model));
    // An objective is set aside if more nodes do not meet it, which `most` must not decide.
    const verifier = new Verifier(
      plannerUpTo({}),
      { ...input, resize },
      accepted,
      month === peak ? 1 : OTHER_MONTH_EFFORT,
    );
    const context = challengeContextIn(month, supplied, timeline, input);
    const refute = refuterOf({ ...setup, cluster: own.cluster, resize }, context);
    const { counts, settled, hopeless, ...result } = await prove(
      given,
      { proven: false },
      plannerUpTo(most),
      verifier,
      refute,
    );
    setAside.push(...result.setAside);
    for (const outage of result.outagesAsToday) outages.set(`${outage.kind} ${outage.of}`, outage);
    const broken = result.proofs.find(({ met }) => !met);
    failure =
      hopeless ?? (settled ? undefined : (shrunkText(broken, month, timeline) ?? shortfallOf(broken)));
    if (failure !== undefined) return undefined;
    if (!own.fits(counts)) {
      // The nodes that the simulation added change the placement, which can then fail. Further nodes may pass both.
      failure = own.answer(counts);
      const larger = await cheapestFrom(own, poolsFrom(own, counts, most), 1 / months.length);
      if (larger === undefined || isSame(larger, given)) return undefined;
      own.correct(given, { ...shortfallOf(broken), left: [] });
      failure = undefined;
      return confirm(month, larger, most);
    }
    // The caller tries again with higher limits.
    const canGrow = months.pools.some(({ name, max }) => (most[name] ?? max) < max);
    const refuted = canGrow && (await refute(counts, result));
    if (refuted && refuted.hopeless === undefined) return undefined;
    if (!isSame(given, counts)) own.correct(given, { ...shortfallOf(broken), left: [] });
    excused.push(...(result.excused ?? []));
    reasons.push(...(result.reasons ?? []));
    calleeOutages.push(...(result.calleeOutages ?? []));
    timeline.scaledTo.set(month, result.scaledTo);
    passed.set(month, counts);
    return counts;
  };
  const isLikePeak = (month: number): boolean =>
    peak !== undefined && timeline.isWithin(month, peak) && isSame(countsIn(month), countsIn(peak));
  const ends = supplied.filter(
    (month) => month === peak || ([supplied[0], supplied.at(-1)].includes(month) && !isLikePeak(month)),
  );
  const extreme = setup.cluster.survive.length > 0 ? extremeMonths(supplied, timeline) : [];
  const chosen = withBusiestMonths([...ends, ...extreme], supplied, timeline, input.resize(input.model));
  for (const month of chosen) {
    if (await confirm(month, countsIn(month), countsIn(month))) continue;
    failure = undefined;
    const least = placed.map(({ counts }) => counts);
    const steps = await follow({ ...months, length: placed.length }, { least }, confirm);
    const simulated = suppliedMonths(steps);
    for (const one of simulated) assert(passed.has(one), "a confirmed month has passed its simulation");
    return {
      steps,
      simulated,
      scaledTo: timeline.scaledTo.get(peakMonth(timeline, simulated)),
      ...harms(),
      failure,
    };
  }
  return { steps: placed, simulated: chosen, scaledTo: timeline.scaledTo.get(peak), ...harms() };
}

function isSame(counts: Counts, other: Counts | undefined): boolean {
  return Object.entries(counts).every(([name, count]) => other?.[name] === count);
}
