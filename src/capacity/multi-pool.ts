/**
 * Sizes several node pools at once. Simulating every combination of node counts would take too long. The
 * search therefore only checks whether the scheduler can place all pods, without simulating time (`plan.ts`).
 * Simulation then verifies the counts that were found (`proof.ts`).
 */

import { qualifiedName } from "../base/metrics/subject.js";
import { counted } from "../base/text-table.js";
import { groupedBy } from "../base/units/lists.js";
import { listText } from "../base/words.js";
import { clustersOf } from "../cluster/model/clusters.js";
import type { Model } from "../cluster/model/model.js";
import { controlPlanePricePerHour, externalPricePerHour } from "../cluster/model/prices.js";
import { BadInput } from "../experiments/input/bad-input.js";
import type { OpenedScenario } from "../experiments/input/open-scenario.js";
import { deliverSignals } from "../experiments/runner/pool.js";
import { hasKueue } from "../kube/api/kueue.js";
import { workloadsWithAdditions } from "../kube/rules/snapshot/pod-additions.js";
import { storageAssumptions } from "../kube/rules/storage-assumptions.js";
import { managedBy, podSpecOf } from "../kube/rules/workload-kinds.js";
import type { Reason } from "../outages/judgement/reasons.js";
import type { KnownOutage, Survival } from "../outages/survivals.js";
import { centreOfPool } from "../snapshot/pools/counts.js";
import type { FitResult, PlanCluster } from "../snapshot/pools/plan-cluster.js";
import { strictestDrivers } from "../snapshot/pools/volume-limits.js";
import type { Bottleneck } from "./bottlenecks.js";
import { type Breakdown, breakdownOf } from "./breakdown.js";
import { clusterAssumptions } from "./cluster-assumptions.js";
import { type DrainSaving, drainSavingOf } from "./drain-saving.js";
import { type Headroom, headroomOf } from "./headroom.js";
import { inputsOf } from "./inputs.js";
import type { SimulatorSetup } from "./loss-simulator.js";
import { type UsageReport, usageReport } from "./measured-use.js";
import { type GrowthAnswer, growthAnswer } from "./months/growth.js";
import { type GrowthCase, type MonthlyPlan, planMonths, rangePlanner } from "./months/plan-months.js";
import { type SupplyPool, supplyPools } from "./months/procurement.js";
import { projectionOf } from "./months/projection.js";
import { Timeline } from "./months/timeline.js";
import { peakAssumptions } from "./peak-traffic.js";
import { type CheckedCounts, Planner, type StaticPlan } from "./plan.js";
import type { PlanFolder } from "./plan-folder.js";
import { type PlanExecution, type PlanOptions, type PlanResult, PlanStopped } from "./plan-options.js";
import type { Excused } from "./plan-requirements.js";
import { totalsOfSearch } from "./plan-totals.js";
import {
  type PlannedCounts,
  type PlannedFile,
  type PlanPromise,
  plannedPools,
  unlessInvalid,
} from "./planned.js";
import { challengePools, refuterOf } from "./pool-risks.js";
import { type PlanPool, type PricedPools, workersIn } from "./pools.js";
import { prove } from "./proof.js";
import { answerQuestions, type PlanAnswers } from "./questions.js";
import type { ChallengeContext } from "./risks.js";
import { afterAutoscaling, type Replicas } from "./scaling.js";
import type { SearchResult } from "./search/search.js";
import { costOf, countsOf, pointOf } from "./search/space.js";
import { type SetAside, setAsideFields } from "./set-aside.js";
import { type PlanSetup, setUpPlan } from "./setup.js";
import { type SizeAnswer, sizesOf } from "./sizes.js";
import type { Autoscaled } from "./sizing.js";
import { type Proof, Verifier } from "./verifier.js";

/** The cheapest nodes for a variation of the question, by placement only. */
export interface Alternative {
  readonly nodes: number;
  readonly cost: number;
}

interface Verification {
  readonly proofs: readonly Proof[];
  readonly simulated: boolean;
  /** False if no counts passed the simulation within its limit of attempts. It is true if nothing was simulated. */
  readonly settled: boolean;
  /** Set if simulation found a failure that more nodes would not fix. The text gives the cause. */
  readonly hopeless?: string;
  /** Set if too few replicas are that cause. */
  readonly bottlenecks?: readonly Bottleneck[];
  /** The most replicas that each autoscaled workload had in a simulation. */
  readonly scaledTo?: Replicas | undefined;
  /** After the worst loss and drain. In a plan by month, it is that of the peak month. */
  readonly headroomAfterLoss?: Headroom | undefined;
  /** The number of losses that placement checked for the chosen counts. */
  readonly losses?: number;
  /** The objectives that today's nodes miss, and twice the planned nodes too. */
  readonly unreachable?: readonly string[];
  readonly setAside?: readonly SetAside[];
  /** What does not survive a loss on the planned nodes, and does not today either. */
  readonly outagesAsToday?: readonly KnownOutage[];
  /** The exceptions in the requirements of `planned.yaml`. */
  readonly excused?: readonly Excused[];
  /** What keeps the simulations from a plain PASS. */
  readonly doubts?: readonly Reason[];
  /** The number of other seeds with which the simulations were repeated. */
  readonly otherSeeds?: number;
  /** The result of placement alone, if simulation needed more nodes. */
  readonly byPlacement?: Alternative;
}

export interface MultiPoolReport extends PricedPools, PlanAnswers, Verification {
  readonly name: string;
  readonly policy: string;
  readonly survive: readonly Survival[];
  /** The load that the plan is for, as a multiple of today's, if it is not today's. */
  readonly load?: number | "hpaMax" | undefined;
  readonly drained?: number;
  /** With `drained`: the refusals of PodDisruptionBudgets that would keep a drain from ending. */
  readonly blockedDrains?: readonly string[];
  readonly plan: StaticPlan;
  /** If no counts are enough: the cause that the requirements show, or else the failure of the largest counts. */
  readonly obstacle?: string | FitResult;
  readonly sizes?: readonly SizeAnswer[];
  readonly autoscaled: readonly Autoscaled[];
  readonly withoutLosses?: Alternative;
  readonly atHpaMax?: Alternative;
  /** The nodes that the requests need, if the plan is for measured use. */
  readonly byRequests?: Alternative;
  /** The same for a plan by month, by placement only. */
  readonly monthsByRequests?: MonthlyPlan;
  readonly usage?: UsageReport;
  readonly growth?: GrowthAnswer;
  /** The plan of each month, if months were asked for. The other fields describe today's load, by placement only. */
  readonly byMonth?: MonthlyPlan;
  /** The steps from the sum of the requests to the planned nodes. */
  readonly breakdown?: Breakdown;
  readonly drainSaving?: DrainSaving;
  readonly assumptions: readonly string[];
  /** The assumptions on which the verdict rests. It is absent if there are none. */
  readonly decidingAssumptions?: readonly string[];
  /** What will need capacity, but is not counted. It is absent if there is nothing. */
  readonly uncounted?: readonly string[];
  /** True if the plan was interrupted. It then holds the best counts found until then. */
  readonly stopped?: boolean;
}

export interface MultiPoolPlan extends PlanResult<"multiPool", MultiPoolReport> {
  /** They are drawn in the report, and are not part of plan.json. */
  readonly trials: readonly CheckedCounts[];
}

/** In a plan by month, the cheapest nodes for today are only context, and get this part of the search budget. */
const CONTEXT_EFFORT = 0.05;

/**
 * Finds the cheapest node counts for several pools. For each simulation that fails, a scenario that
 * reproduces the failure is written to the results folder.
 */
export async function planMultiPool(
  opened: OpenedScenario<PlanOptions>,
  folder: PlanFolder,
  execution: PlanExecution,
  onMainPlan?: (plan: MultiPoolPlan) => void,
): Promise<MultiPoolPlan> {
  const { options } = opened;
  const { name } = opened.parsed.scenario.metadata;
  const setup = await setUpPlan(opened);
  const warn = (line: string): void => execution.onWarning?.(line);
  const own = { file: opened.file, growth: opened.parsed.scenario.spec.plan?.growth };
  const projection = projectionOf(options, setup.cluster.objects, warn, own);
  const supply = projection?.months === undefined ? [] : supplyPools(setup, projection, warn);
  folder.claim(name, opened.read);
  const simulator = openSimulator(setup, folder, execution);
  for (const line of setup.warnings) warn(line);
  const isStopped = (): boolean => isAborted(execution);
  const proceed = async (soFar?: SearchResult): Promise<boolean> => {
    const best = soFar?.counts && {
      nodes: workersIn(setup.pools, soFar.counts),
      cost: soFar.cost,
      bound: soFar.bound ?? 0,
    };
    await execution.onSearching?.(best ?? undefined);
    return !isStopped();
  };
  const planner = new Planner(setup.cluster.inHardOrder(), { ...setup.task, proceed: () => proceed() });
  const timeline = projection && new Timeline(planner, setup.model, projection);
  const isMonthly = projection?.months !== undefined;
  const planRange =
    timeline &&
    isMonthly &&
    options.range !== undefined &&
    rangePlanner({ timeline, pools: supply, length: projection.months }, options.range);
  if (planRange) execution.onPhase?.("Planning the months");
  const now = planner.answer({});
  const first = await (isMonthly ? planner.search(CONTEXT_EFFORT) : planner.search(1, { proceed }));
  if (isStopped() && first.counts === null) throw new PlanStopped(folder.path);
  if (first.counts !== null && setup.cluster.nodes(first.counts).length === 0) rejectOnlyJobs(setup);
  const hasSizes = !isStopped() && (options.sizes === true || options.types !== undefined);
  const sizes = hasSizes ? { sizes: await sizesOf(planner, setup.pools, options.types !== undefined) } : {};
  const alone = isStopped() || isMonthly ? {} : planner.alone();
  const { search, ...verification } = await verified(
    planner.improved(first),
    planner,
    setup,
    isMonthly ? undefined : simulator,
  );
  // What explains the plan must count the pods that the autoscalers added in its simulations.
  const scaledCluster = afterAutoscaling(planner.cluster, verification.scaledTo);
  const scaled = scaledCluster === planner.cluster ? planner : new Planner(scaledCluster, planner.task);
  const current = scaled === planner ? { now, alone } : { now: scaled.answer({}), alone: scaled.alone() };
  const details = isStopped()
    ? {}
    : {
        ...(isMonthly ? {} : await alternativesOf(scaled, search, setup)),
        ...(await answerQuestions(planner, search, options)),
        ...(timeline && (await overTime(timeline, supply, search, setup, simulator))),
      };
  await deliverSignals();
  if (isMonthly && isStopped()) warn("warning: no month was planned, so the result is for today's load");
  const report: MultiPoolReport = {
    name,
    policy: setup.policy.name,
    survive: setup.cluster.survive,
    load: options.hpaMax === true ? "hpaMax" : options.load,
    ...(options.drained === undefined ? {} : { drained: options.drained }),
    ...((options.drained ?? 0) > 0 &&
      search.counts !== null && {
        blockedDrains: setup.cluster.blockedDrains({ ...setup.task.now, ...search.counts }),
      }),
    pools: setup.pools.map((pool, index) => ({ ...pool, ...planner.space.pools[index] })),
    currency: setup.currency,
    now: setup.task.now,
    plan: {
      now: current.now,
      search,
      oneLess: isStopped() ? [] : scaled.oneLess(search.counts),
      alone: current.alone,
    },
    ...verification,
    ...(search.counts === null && !isStopped()
      ? { obstacle: planner.obstacle() ?? planner.largestFailure() }
      : {}),
    autoscaled: setup.sizing.autoscaled.map((one) => withScaledReplicas(one, verification.scaledTo)),
    ...(setup.sizing.measured && {
      usage: usageReport(
        setup.sizing.measured,
        setup.cluster.objects,
        setup.cluster.expand(setup.task.now).objects,
      ),
    }),
    assumptions: assumptionsOf(setup, search, verification.proofs),
    ...decidingAssumptionsOf(setup),
    ...(setup.uncounted.length > 0 && { uncounted: setup.uncounted }),
    ...(isStopped() ? { stopped: true } : { ...sizes, ...details }),
  };
  const isFeasible = report.byMonth
    ? report.byMonth.obstacle === undefined
    : search.counts !== null && report.settled;
  const hasFile = isFeasible && !isStopped();
  const breakdown = hasFile ? explained(report, scaled, timeline) : undefined;
  const placed = isMonthly
    ? report.byMonth?.placed
    : totalsOfSearch(setup.pools, report.byPlacement ? first : search);
  const isAutoscaled = scaled !== planner || report.byMonth?.scaledTo !== undefined;
  const drainSaving =
    hasFile &&
    (await drainSavingOf({ setup, planner: scaled, isAutoscaled, timeline, supply, breakdown }, placed));
  const chosen = hasFile ? chosenOf(report, setup, timeline) : undefined;
  const found: MultiPoolPlan = {
    kind: "multiPool",
    isFeasible,
    folder: folder.path,
    report: {
      ...report,
      ...(breakdown && { breakdown }),
      ...(drainSaving && { drainSaving }),
      ...(hasFile && { headroomAfterLoss: plannedHeadroom(report, scaled, timeline) }),
    },
    inputs: inputsOf(setup.opened, setup.task.now, setup.model.seed),
    trials: planner.trials(),
    terms: setup.model.terms,
    planned: chosen && (await unlessInvalid(plannedOf(chosen, folder.path), execution)),
  };
  const plan =
    chosen && found.planned ? await withRisks(found, chosen, { opened, folder, execution }) : found;
  if (!planRange || report.byMonth === undefined || plan.report.stopped) return plan;
  onMainPlan?.(plan);
  return withRange(plan, report.byMonth, planRange, execution);
}

function withScaledReplicas(one: Autoscaled, scaledTo: Replicas = {}): Autoscaled {
  const [, replicas = 0] = Object.entries(scaledTo).find(([of]) => qualifiedName(of) === one.workload) ?? [];
  return { ...one, replicas: Math.max(one.replicas, replicas) };
}

/** If it is interrupted, the months of the main plan remain as a partial result. */
async function withRange(
  plan: MultiPoolPlan,
  byMonth: MonthlyPlan,
  planRange: () => Promise<GrowthCase[]>,
  execution: PlanExecution,
): Promise<MultiPoolPlan> {
  const { report } = plan;
  execution.onPhase?.("Planning for less and more growth");
  const range = await planRange();
  await deliverSignals();
  return isAborted(execution)
    ? { ...plan, report: { ...report, stopped: true }, planned: undefined, placements: undefined }
    : { ...plan, report: { ...report, byMonth: { ...byMonth, range } } };
}

/** A plan by month explains its peak among the months that get their nodes in time. */
function explained(
  { plan, byMonth, pools }: MultiPoolReport,
  today: Planner,
  timeline: Timeline | undefined,
): Breakdown | undefined {
  if (byMonth === undefined || timeline === undefined)
    return breakdownOf(today, pools, plan.search.counts ?? {});
  const month = byMonth.peak;
  if (month === undefined) return undefined;
  const [planner, counts = {}] = [timeline.plannerIn(month), byMonth.months[month]?.counts];
  const breakdown = planner.fits(counts) ? breakdownOf(planner, pools, counts) : undefined;
  return breakdown && { month, ...breakdown };
}

function plannedHeadroom(
  { plan, byMonth, now }: MultiPoolReport,
  today: Planner,
  timeline: Timeline | undefined,
): Headroom | undefined {
  if (byMonth === undefined || timeline === undefined)
    return headroomOf(today.cluster, { ...now, ...plan.search.counts });
  const peak = byMonth.months.find(({ month }) => month === byMonth.peak);
  return (
    peak &&
    headroomOf(afterAutoscaling(timeline.plannerIn(peak.month).cluster, byMonth.scaledTo), peak.counts)
  );
}

/** The nodes and the load of `planned.yaml`. In a plan by month, they are those of the peak. */
interface ChosenNodes {
  readonly promise: PlanSetup & PlanPromise;
  readonly nodes: PlannedCounts;
  readonly month?: number;
}

function chosenOf(
  { plan, byMonth, setAside, simulated, excused = [] }: MultiPoolReport,
  setup: PlanSetup,
  timeline: Timeline | undefined,
): ChosenNodes | undefined {
  const { applyTo } = setup.sizing;
  const { counts } = plan.search;
  if (byMonth === undefined || timeline === undefined)
    return counts === null
      ? undefined
      : {
          promise: { ...setup, resize: applyTo },
          nodes: { counts, setAside, excused: simulated ? excused : undefined },
        };
  const peak = byMonth.months.find(({ month }) => month === byMonth.peak);
  if (peak === undefined) return undefined;
  const { cluster } = timeline.plannerIn(peak.month);
  const resize = (model: Model): Model => timeline.modelIn(peak.month, applyTo(model));
  const ofMonths = byMonth.simulated.length > 0 ? (byMonth.excused ?? []) : undefined;
  return {
    promise: { ...setup, cluster, resize },
    nodes: { ...byMonth, ...peak, excused: ofMonths },
    month: peak.month,
  };
}

async function plannedOf({ promise, nodes, month }: ChosenNodes, folder: string): Promise<PlannedFile> {
  return { ...(await plannedPools(promise, nodes, folder)), ...(month !== undefined && { month }) };
}

/** If it is interrupted, the counts remain as a partial result. */
async function withRisks(
  plan: MultiPoolPlan,
  { promise, nodes }: ChosenNodes,
  context: ChallengeContext,
): Promise<MultiPoolPlan> {
  try {
    const placements = await challengePools(promise, nodes, context);
    return { ...plan, placements, isFeasible: placements?.inNewCluster !== "missed" };
  } catch (error) {
    if (!(error instanceof PlanStopped)) throw error;
    return { ...plan, report: { ...plan.report, stopped: true }, planned: undefined };
  }
}

/** Jobs may wait, so placement needs no node for them. Their nodes depend on how long they may wait. */
function rejectOnlyJobs({ opened, model, pools }: PlanSetup): void {
  if (model.arrivals.length === 0 && !model.objects.some((object) => managedBy("Job", object))) return;
  throw new BadInput([
    `${opened.file}: expected pods that must all run at once, but it has only jobs that can wait; to size a pool for them, add an objective such as { metric: schedulingWaitMean, atMost: 1m } to spec.objectives, and pass --pool ${pools[0]?.name} --min 1 --max N`,
  ]);
}

/** Returns undefined if the plan is not simulated. An ideal control plane does not notice a loss. */
function openSimulator(
  { opened, model, policy, pools, sizing, cluster }: PlanSetup,
  folder: PlanFolder,
  execution: PlanExecution,
): SimulatorSetup | undefined {
  const isIdeal = opened.parsed.scenario.spec.controlPlane?.mode === "ideal";
  if (opened.options.simulate === false || (isIdeal && cluster.survive.length > 0)) return undefined;
  return {
    opened,
    model,
    policy,
    pools,
    resize: sizing.applyTo,
    folder,
    execution,
    journal: folder.openJournal(opened, { policies: [policy] }),
  };
}

async function overTime(
  timeline: Timeline,
  pools: readonly SupplyPool[],
  { counts }: SearchResult,
  setup: PlanSetup,
  input: SimulatorSetup | undefined,
): Promise<Pick<MultiPoolReport, "growth" | "byMonth" | "monthsByRequests">> {
  const { months } = timeline.projection;
  if (months === undefined) return { growth: growthAnswer(timeline, counts, setup) };
  try {
    const byMonth = await planMonths({ timeline, pools, length: months }, setup, input);
    if (setup.sizing.measured === undefined) return { byMonth };
    const planner = new Planner(setup.resized({ usage: undefined }), timeline.today.task);
    const byRequests = new Timeline(planner, setup.model, timeline.projection);
    return {
      byMonth,
      monthsByRequests: await planMonths({ timeline: byRequests, pools, length: months }, setup),
    };
  } catch (error) {
    if (error instanceof PlanStopped && input !== undefined && isAborted(input.execution)) return {};
    throw error;
  }
}

async function verified(
  search: SearchResult,
  planner: Planner,
  setup: PlanSetup,
  input: SimulatorSetup | undefined,
): Promise<Verification & { readonly search: SearchResult }> {
  const unverified = { search, proofs: [], simulated: false, settled: true };
  if (input === undefined) {
    const outagesAsToday = search.counts
      ? planner.cluster.outages({ ...planner.task.now, ...search.counts })
      : [];
    return { ...unverified, ...(outagesAsToday.length > 0 && { outagesAsToday }) };
  }
  const { execution } = input;
  if (search.counts === null || planner.cluster.nodes(search.counts).length === 0 || isAborted(execution))
    return unverified;
  try {
    const { counts, setAside, outagesAsToday, ...proof } = await prove(
      search.counts,
      search,
      planner,
      new Verifier(planner, input),
      refuterOf({ ...setup, resize: input.resize }, input),
    );
    if (proof.hopeless !== undefined)
      return { ...proof, simulated: true, search: { ...search, counts: null, cost: 0 } };
    const point = pointOf(planner.space, counts);
    const cost = costOf(planner.space, point);
    const isRaised = cost > search.cost;
    return {
      ...proof,
      simulated: true,
      search: { ...search, counts: countsOf(planner.space, point), cost, proven: search.proven && !isRaised },
      losses: planner.cluster.losses(counts).length,
      ...(setAside.length > 0 && setAsideFields(setAside)),
      ...(outagesAsToday.length > 0 && { outagesAsToday }),
      ...(isRaised
        ? { byPlacement: { nodes: workersIn(setup.pools, search.counts), cost: search.cost } }
        : {}),
    };
  } catch (error) {
    if (error instanceof PlanStopped && isAborted(execution)) return unverified;
    throw error;
  }
}

/** The alternatives are context for the answer, so they get a part of the usual search budget. */
const ALTERNATIVE_EFFORT = 0.3;

async function alternativesOf(
  { cluster, task }: Planner,
  { counts }: SearchResult,
  { opened, sizing, resized, pools }: PlanSetup,
): Promise<Pick<MultiPoolReport, "withoutLosses" | "atHpaMax" | "byRequests">> {
  if (counts === null) return {};
  const others: [key: string, cluster: PlanCluster][] = [];
  if (cluster.survive.length > 0) others.push(["withoutLosses", cluster.with({ survive: [] })]);
  if (sizing.autoscaled.some(({ replicas, maxReplicas }) => replicas < maxReplicas))
    others.push(["atHpaMax", resized({ hpaMax: true })]);
  if (opened.options.usage !== undefined) others.push(["byRequests", resized({ usage: undefined })]);
  const found: Record<string, Alternative> = {};
  for (const [key, other] of others) {
    const planner = new Planner(other, task);
    if (!planner.isLarge) planner.fits(counts);
    // The saving is an answer, and a shorter search for the requests would overstate it.
    const search = await planner.search(key === "byRequests" ? 1 : ALTERNATIVE_EFFORT);
    if (search.counts !== null) found[key] = { nodes: workersIn(pools, search.counts), cost: search.cost };
  }
  return found;
}

function assumptionsOf(setup: PlanSetup, { counts }: SearchResult, proofs: readonly Proof[]): string[] {
  const { pools, task, sizing, opened, cluster } = setup;
  const sized = pools.filter(({ isControlPlane, max }) => isControlPlane !== true && max > 0);
  const unpriced = [
    ...new Set(sized.filter(({ priced }) => priced === "none").map(({ type, group }) => type ?? group)),
  ];
  const inZone = (zone: string | undefined): number =>
    pools.reduce((sum, { name }) => sum + (centreOfPool(name) === zone ? (counts?.[name] ?? 0) : 0), 0);
  const isKept = task.keepsZones === true && pools.some(({ name }) => inZone(centreOfPool(name)) === 1);
  const isEqual = sized.every(({ priced }) => priced === "none");
  const hasPriceFile = (opened.options.prices ?? opened.parsed.scenario.spec.topology?.prices) !== undefined;
  const { utilisation } = task;
  const isMonthly = (opened.options.months ?? opened.options.forecast) !== undefined;
  const { spec } = opened.parsed.scenario;
  return [
    ...setup.priceDoubts,
    ...(isEqual && hasPriceFile && unpriced.length > 0
      ? [`every node costs the same, because the price file has no price for ${unpriced.join(", ")}`]
      : []),
    ...(isEqual && !hasPriceFile && unpriced.length > 1
      ? ["every node costs the same (set each pool's price, or use --prices)"]
      : []),
    ...(!isEqual && unpriced.length > 0
      ? [`a price of 1 for ${unpriced.join(", ")}, for which none is given`]
      : []),
    ...(setup.currency === "" && sized.some(({ priced }) => priced === "hourly")
      ? ["costs are in the currency of the prices, which is not named (--currency)"]
      : []),
    ...controlPlaneAssumptions(setup),
    ...(clustersOf(setup.model).some(({ model }) => controlPlanePricePerHour(model) > 0)
      ? ["costs leave out controlPlane.price, which is the same for any number of nodes"]
      : []),
    ...(externalPricePerHour(setup.model) > 0
      ? ["costs leave out the prices in spec.external, which are the same for any number of nodes"]
      : []),
    ...(isKept ? ["no zone is left without nodes (spec.plan.pools)"] : []),
    ...(utilisation === undefined
      ? []
      : [
          `requests stay within ${Number((utilisation * 100).toFixed(1))}% of allocatable, also after a loss (--utilisation)`,
        ]),
    ...([spec, ...(spec.clusters ?? [])].some(({ autoscaling }) => autoscaling?.nodes !== undefined)
      ? [`the node autoscaler adds no nodes${isMonthly ? " during a failure" : ""}`]
      : []),
    ...(opened.options.hpaMax && !isMonthly && !opened.options.load && setup.model.load?.costs.size
      ? ["the traffic is today's (--load raises it)"]
      : []),
    ...clusterAssumptions(setup, proofs),
    ...(cluster.survive.length > 0 ? peakAssumptions(sizing.applyTo(setup.model)) : []),
    ...new Set(cluster.parts.flatMap(kueueAssumptions)),
    ...podAssumptions(setup),
    ...sizing.assumptions,
  ];
}

function decidingAssumptionsOf({ opened }: PlanSetup): Pick<MultiPoolReport, "decidingAssumptions"> {
  const { assumptions = [] } = opened.parsed.scenario.spec;
  const deciding = assumptions.filter(({ field, decidesResult }) => field === "plan" && decidesResult);
  return deciding.length === 0 ? {} : { decidingAssumptions: deciding.map(({ text }) => text) };
}

function podAssumptions({ cluster: { objects, survive }, opened }: PlanSetup): string[] {
  const extended = workloadsWithAdditions(objects);
  const stateful = objects.flatMap(({ kind, metadata }) =>
    kind === "StatefulSet" ? `${metadata.namespace}/${metadata.name}` : [],
  );
  const hasClaims = objects.some((object) =>
    podSpecOf(object)?.volumes.some((one) => one.claimName ?? one.ephemeral ?? one.volumeClaimTemplate),
  );
  const limits = strictestDrivers(objects).flatMap(({ name, volumesMax }) =>
    volumesMax === undefined ? [] : `${volumesMax} volumes of ${name}`,
  );
  const volumes =
    limits.length > 0
      ? `a node of any type attaches ${listText(limits)}`
      : "a node attaches any number of volumes (add the CSINode objects)";
  return [
    ...(opened.parsed.scenario.spec.assumptions ?? []).flatMap(({ field, text }) =>
      field === "plan" ? text : [],
    ),
    ...(extended.length === 0
      ? []
      : [
          `new pods of ${listText(extended)} are like the largest in the snapshot, with what admission added`,
        ]),
    ...(stateful.length === 0 || survive.length === 0
      ? []
      : [`pods of ${listText(stateful)} wait for a failed node, so they get no capacity on another`]),
    ...(hasClaims ? [volumes] : []),
    ...storageAssumptions(objects),
  ];
}

/** A managed control plane never fails in the simulation, so the plan says if a loss would stop the real one. */
function controlPlaneAssumptions({ pools, opened, cluster: { survive } }: PlanSetup): string[] {
  const servers = pools.filter(({ isControlPlane }) => isControlPlane);
  if (servers.length === 0) return [];
  const kept = "the control-plane nodes stay as they are";
  if (opened.parsed.scenario.spec.controlPlane?.managed !== true) return [kept];
  const countOf = (some: readonly PlanPool[]): number => some.reduce((sum, { min }) => sum + min, 0);
  const total = countOf(servers);
  const zones = survive.includes("anyCentre")
    ? [...groupedBy(servers, ({ name }) => centreOfPool(name))]
    : [];
  const losses = [
    ...zones.map(([zone, inZone]) => ({ what: zone, count: countOf(inZone) })),
    ...(survive.length > 0 ? [{ what: "one node", count: 1 }] : []),
  ];
  const fatal = losses.find(({ count }) => 2 * count >= total);
  if (fatal === undefined) return [kept];
  return [
    kept,
    `the control plane stays available, although losing ${fatal.what} stops ${fatal.count} of its ${counted(total, "node")} (without an etcd quorum, no lost pod is replaced)`,
  ];
}

/** A Job that Kueue does not admit has no pods, so the plan has no capacity for it. */
function kueueAssumptions(cluster: PlanCluster): string[] {
  if (!hasKueue(cluster.objects)) return [];
  const [first, ...others] = cluster.expand({}).queued.filter(({ outcome }) => outcome === "waiting");
  const rule = "only the Jobs that Kueue admits under the current quotas need nodes";
  if (first === undefined) return [rule];
  const verb = others.length === 0 ? "is" : `and ${others.length} more are`;
  return [`${rule} (${first.namespace}/${first.name} ${verb} not admitted)`];
}

function isAborted({ signal }: PlanExecution): boolean {
  return signal?.aborted === true;
}
