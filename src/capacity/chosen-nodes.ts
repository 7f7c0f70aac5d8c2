/** Writes the `planned.yaml` of a plan for several pools, and challenges its placements. */

import { placementOf, type RiskPlacement } from "../assessment/challenge/risks.ts";
import { isRefuted } from "../assessment/plan/refutation.ts";
import { present } from "../base/assert.ts";
import type { Model } from "../cluster/model/model.ts";
import { challengeContextIn, monthlyRisks } from "./months/month-risks.ts";
import type { MonthlyPlan } from "./months/plan-months.ts";
import type { Timeline } from "./months/timeline.ts";
import type { MultiPoolPlan, MultiPoolReport } from "./multi-pool-report.ts";
import { isAborted, PlanStopped } from "./plan-options.ts";
import { type PlannedCounts, type PlannedFile, type PlanPromise, plannedPools } from "./planned.ts";
import { challengePools } from "./pool-risks.ts";
import { type ChallengeContext, type PlanRisks, refutingRisks } from "./risks.ts";
import type { PlanSetup } from "./setup.ts";

export interface ChosenNodes {
  readonly promise: PlanSetup & PlanPromise;
  readonly nodes: PlannedCounts;
  readonly month?: number;
}

/** Returns the nodes and the load of `planned.yaml`. In a plan by month, they are those of the peak. */
export function chosenOf(
  { plan, byMonth, setAside, simulated, excused = [] }: MultiPoolReport,
  setup: PlanSetup,
  timeline: Timeline | undefined,
): ChosenNodes | undefined {
  if (byMonth !== undefined && timeline !== undefined)
    return byMonth.peak === undefined ? undefined : chosenIn(byMonth.peak, byMonth, setup, timeline);
  const { counts } = plan.search;
  if (counts === null) return undefined;
  return {
    promise: { ...setup, resize: setup.sizing.applyTo },
    nodes: { counts, setAside, excused: simulated ? excused : undefined },
  };
}

export async function plannedOf(
  { promise, nodes, month }: ChosenNodes,
  folder: string,
  name?: string,
): Promise<PlannedFile> {
  return { ...(await plannedPools(promise, nodes, folder, name)), ...(month !== undefined && { month }) };
}

/** If it is interrupted, the counts remain as a partial result. */
export async function withRisks(
  plan: MultiPoolPlan,
  { promise, nodes }: ChosenNodes,
  timeline: Timeline | undefined,
  context: ChallengeContext,
): Promise<MultiPoolPlan> {
  const { byMonth } = plan.report;
  try {
    const placements =
      byMonth && timeline
        ? await challengeMonths(byMonth, promise, timeline, context)
        : await challengePools(promise, nodes, context);
    const riskToday =
      placements && !byMonth && (await riskOnCurrentNodes(plan.report, { promise, nodes }, context));
    return {
      ...plan,
      report: { ...plan.report, ...(riskToday && { riskToday }) },
      placements,
      isFeasible: !isRefuted({ placements }),
    };
  } catch (error) {
    if (!(error instanceof PlanStopped && isAborted(context.execution))) throw error;
    return { ...plan, planned: undefined };
  }
}

/** Placement shows that today's nodes have the capacity, but not that they meet the objectives wherever the pods land. */
async function riskOnCurrentNodes(
  { plan, now }: MultiPoolReport,
  { promise, nodes }: ChosenNodes,
  context: ChallengeContext,
): Promise<RiskPlacement | undefined> {
  const isToday = Object.entries(nodes.counts).every(([pool, count]) => count === (now[pool] ?? 0));
  if (!plan.now.fits || isToday || !promise.opened.parsed.scenario.spec.objectives?.length) return undefined;
  const file = await plannedPools(promise, { ...nodes, counts: now }, context.folder.path);
  const [risk] = await refutingRisks(file, context);
  return risk && placementOf(risk);
}

async function challengeMonths(
  plan: MonthlyPlan,
  setup: PlanSetup,
  timeline: Timeline,
  context: ChallengeContext,
): Promise<PlanRisks | undefined> {
  const byMonth = new Map<number, PlanRisks>();
  for (const month of plan.simulated) {
    const { promise, nodes } = chosenIn(month, plan, setup, timeline);
    const found = await challengePools(
      promise,
      nodes,
      challengeContextIn(month, plan.simulated, timeline, context),
    );
    if (found !== undefined) byMonth.set(month, found);
  }
  return byMonth.size === 0 ? undefined : monthlyRisks(byMonth, plan);
}

function chosenIn(
  month: number,
  { months, simulated, setAside, excused = [] }: MonthlyPlan,
  setup: PlanSetup,
  timeline: Timeline,
): ChosenNodes {
  const resize = (model: Model): Model => timeline.modelIn(month, setup.sizing.applyTo(model));
  return {
    promise: { ...setup, cluster: timeline.plannerIn(month).cluster, resize },
    nodes: {
      counts: present(months[month], "a chosen month was planned").counts,
      setAside,
      excused: simulated.length > 0 ? excused : undefined,
    },
    month,
  };
}
