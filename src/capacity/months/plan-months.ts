/**
 * Plans the nodes of each month. Placement checks every month against every loss. Simulating them all would take
 * too long, so only the first, the last and the peak month are simulated, unless one of those needs more nodes.
 */
import type { CalendarMonth } from "../../base/units/calendar.js";
import type { Model } from "../../cluster/model/model.js";
import type { KnownOutage } from "../../outages/survivals.js";
import type { Counts } from "../../snapshot/pools/counts.js";
import type { FitResult } from "../../snapshot/pools/plan-cluster.js";
import type { SimulatorSetup } from "../loss-simulator.js";
import { Planner } from "../plan.js";
import { prove, shortfallOf } from "../proof.js";
import { costOf, pointOf } from "../search/space.js";
import { type SetAside, setAsideFields } from "../set-aside.js";
import type { PlanSetup } from "../setup.js";
import { Verifier } from "../verifier.js";
import { type ProjectionReport, projectionReport } from "./exceptions.js";
import { peakMonth, type ResourceUse, type ScarceResource, scarcestResource, useOf } from "./resources.js";
import { cheapestSchedule, follow, poolsFrom, type Schedule, type Step } from "./schedule.js";
import type { Growth, Timeline } from "./timeline.js";

export interface PlannedMonth extends Step, ResourceUse {
  /** Month 0 is today, with today's nodes, whether or not they are enough. */
  readonly month: number;
  /** The pods that must run, without those of DaemonSets. */
  readonly pods: number;
  /** The sum of the nodes' prices. */
  readonly cost: number;
}

export interface MonthlyPlan extends Omit<Simulation, "schedule" | "failure">, ScarceResource {
  /** The number of months that were asked for. */
  readonly length: number;
  /** The calendar month of month 1, as `12 * year + index`, where January has the index 0. */
  readonly start: CalendarMonth | undefined;
  readonly leadMonths: number | undefined;
  readonly projection: ProjectionReport;
  /** The number of months for which today's nodes are enough. */
  readonly lasts: number;
  /** The pools that grow to their maximum size, in the order in which they reach it. */
  readonly atMaximum: readonly { readonly pool: string; readonly max: number; readonly month: number }[];
  readonly months: readonly PlannedMonth[];
  /** Why no nodes are enough for the month after the last of `months`. */
  readonly obstacle?: string | FitResult;
  /** The month in which the plan gives up some of today's nodes. */
  readonly replacesIn?: number;
  /** The cost of each month from month 1, if no node were given up. */
  readonly costsIfKept?: readonly number[];
}

/** How many months of growth the current nodes absorb. */
export interface GrowthAnswer extends Growth {
  /** The rate of the workloads that have none of their own. */
  readonly rate: number;
  /** The same without any loss. */
  readonly alive: Growth;
  /** The same for the nodes that are planned for today's load. */
  readonly planned?: Growth;
  readonly projection: ProjectionReport;
}

interface Simulation {
  readonly schedule: Schedule;
  /** The months that passed the simulation. */
  readonly simulated: readonly number[];
  /** The objectives that today's nodes miss, and twice the planned nodes too. */
  readonly unreachable: readonly string[];
  readonly setAside?: readonly SetAside[];
  /** What does not survive a loss on the planned nodes, and does not today either. */
  readonly outagesAsToday?: readonly KnownOutage[];
  readonly failure?: string | FitResult | undefined;
}

export function growthAnswer(
  timeline: Timeline,
  planned: Counts | null,
  { model, opened }: PlanSetup,
): GrowthAnswer {
  const own = timeline.monthsLeft({});
  return {
    rate: opened.options.growth ?? timeline.projection.ofScenario?.rates.load ?? 0,
    ...own,
    alive: timeline.withoutLosses().monthsLeft({}),
    ...(planned !== null && { planned: timeline.monthsLeft(planned) }),
    projection: projectionReport(timeline, model, opened.options, own.months + Number(!own.limited)),
  };
}

/** `simulator` is undefined for a plan by placement only. */
export async function planMonths(
  timeline: Timeline,
  length: number,
  { model, opened }: PlanSetup,
  simulator: SimulatorSetup | undefined,
): Promise<MonthlyPlan> {
  const { today, projection } = timeline;
  const { chosen, kept } = await cheapestSchedule(timeline, length);
  const { schedule, failure, ...simulation }: Simulation = simulator
    ? await simulate(timeline, chosen, simulator)
    : unsimulated(timeline, chosen);
  const steps = [{ counts: today.task.now }, ...schedule.steps];
  const cost = ({ counts }: Step): number => costOf(today.space, pointOf(today.space, counts));
  const scarce = scarcestResource(timeline, { ...today.task.now, ...steps.at(-1)?.counts });
  const months = steps.map((step, month): PlannedMonth => {
    const planner = timeline.plannerIn(month);
    return {
      month,
      ...step,
      pods: planner.podCount,
      cost: cost(step),
      ...useOf(planner, { ...today.task.now, ...step.counts }, scarce),
    };
  });
  const short = steps.length <= length ? timeline.plannerIn(steps.length) : undefined;
  const { replacesIn } = schedule.route;
  const outgrown = months.find(({ month, limit }) => limit !== undefined && month <= (replacesIn ?? length));
  return {
    length,
    start: projection.start,
    leadMonths: projection.leadMonths,
    projection: projectionReport(timeline, model, opened.options, length),
    // The simulation can need more nodes earlier than placement does.
    lasts: Math.min(timeline.monthsLeft({}).months, (outgrown?.month ?? months.length) - 1),
    atMaximum: today.task.pools
      .flatMap(({ name, min, max }) => {
        const month = months.find(
          ({ counts, month }) => month > 0 && min < max && counts[name] === max,
        )?.month;
        return month === undefined ? [] : [{ pool: name, max, month }];
      })
      .sort((a, b) => a.month - b.month),
    ...scarce,
    months,
    ...(short && { obstacle: failure ?? short.obstacle() ?? short.largestFailure() }),
    ...(replacesIn !== undefined && { replacesIn }),
    ...(kept && schedule === chosen && { costsIfKept: kept.steps.map(cost) }),
    ...simulation,
  };
}

function unsimulated(timeline: Timeline, schedule: Schedule): Simulation {
  const counts = schedule.steps.at(-1)?.counts;
  const outagesAsToday = counts ? timeline.plannerIn(schedule.steps.length).cluster.outages(counts) : [];
  return { schedule, simulated: [], unreachable: [], ...(outagesAsToday.length > 0 && { outagesAsToday }) };
}

async function simulate(timeline: Timeline, placed: Schedule, input: SimulatorSetup): Promise<Simulation> {
  const setAside: SetAside[] = [];
  const outages = new Map<string, KnownOutage>();
  const accepted = new Set<string>();
  const harms = () => ({
    ...setAsideFields(setAside),
    ...(outages.size > 0 && { outagesAsToday: [...outages.values()] }),
  });
  let failure: Simulation["failure"];
  const confirm = async (month: number, step: Step): Promise<Step | undefined> => {
    const own = timeline.plannerIn(month);
    const planner = new Planner(own.cluster, { ...own.task, pools: poolsFrom(own, step.counts) });
    const sizing = {
      ...input.sizing,
      isChanged: true,
      applyTo: (model: Model) => timeline.modelIn(month, input.sizing.applyTo(model)),
    };
    const verifier = new Verifier(planner, { ...input, sizing }, accepted);
    const { counts, settled, hopeless, ...result } = await prove(
      step.counts,
      { proven: false },
      planner,
      verifier,
    );
    setAside.push(...result.setAside);
    for (const outage of result.outagesAsToday) outages.set(`${outage.kind} ${outage.of}`, outage);
    const broken = result.proofs.find(({ met }) => !met);
    failure = hopeless ?? (settled ? undefined : shortfallOf(broken));
    if (failure === undefined && !own.fits(counts)) failure = own.answer(counts);
    if (failure !== undefined) return undefined;
    const isRaised = Object.entries(counts).some(([name, count]) => count !== step.counts[name]);
    return isRaised ? { limit: { ...shortfallOf(broken), left: [] }, ...step, counts } : step;
  };
  const { length } = placed.steps;
  const months = [1, peakMonth(timeline, length), length];
  const ends = [...placed.steps.entries()].filter(([index]) => months.includes(index + 1));
  for (const [index, step] of ends) {
    if ((await confirm(index + 1, step)) === step) continue;
    failure = undefined;
    const schedule = await follow(timeline, length, placed.route, confirm);
    const simulated = schedule.steps.map((_, at) => at + 1);
    return { schedule, simulated, ...harms(), failure };
  }
  return { schedule: placed, simulated: ends.map(([index]) => index + 1), ...harms() };
}
