/** The result of a plan for several pools. The report is the content of plan.json. */

import type { RiskPlacement } from "../assessment/challenge/risks.ts";
import type { Reason } from "../assessment/judgement/reasons.ts";
import type { SetAside } from "../assessment/plan/loss.ts";
import type { KnownOutage, Survival } from "../outages/survivals.ts";
import type { CalleeOutage } from "../outages/types.ts";
import type { FitResult } from "../placement/pools/plan-cluster.ts";
import type { ReplicaBottleneck } from "./bottlenecks.ts";
import type { NodeBreakdown } from "./breakdown.ts";
import type { DrainSaving } from "./drain-saving.ts";
import type { UnevenZones } from "./equal-zones.ts";
import type { PlanHeadroom } from "./headroom.ts";
import type { UsageReport } from "./measured-use.ts";
import type { GrowthAnswer } from "./months/growth.ts";
import type { MonthlyPlan } from "./months/plan-months.ts";
import type { CheckedCounts, StaticPlan } from "./plan.ts";
import type { PlanResult } from "./plan-options.ts";
import type { PlanPhase } from "./plan-phases.ts";
import type { Excused } from "./plan-requirements.ts";
import type { PricedPools } from "./pools.ts";
import type { PlanAnswers } from "./questions.ts";
import type { RuleCosts } from "./rule-costs.ts";
import type { Excess } from "./savings/excess.ts";
import type { ReplicasByWorkload } from "./scaling.ts";
import type { ChangedFiles, SecondPlan } from "./second-plan.ts";
import type { SizeAnswer } from "./sizes.ts";
import type { Autoscaled } from "./sizing.ts";
import type { TenantCost } from "./tenant-costs.ts";
import type { UnappliedObjectives } from "./unapplied-objectives.ts";
import type { Proof } from "./verifier.ts";

/** The cheapest nodes for a variation of the question, by placement only. */
export interface PlanAlternative {
  readonly nodes: number;
  readonly cost: number;
  /** The purchase prices of today's nodes that it gives up, which `cost` lacks. It is absent if there are none. */
  readonly sunkCost?: number;
}

export interface ReportedVerification {
  readonly proofs: readonly Proof[];
  readonly simulated: boolean;
  /** False if no counts passed the simulation within its limit of attempts. It is true if nothing was simulated. */
  readonly settled: boolean;
  /** Set if simulation found a failure that more nodes would not fix. The text gives the cause. */
  readonly hopeless?: string;
  /** Set if too few replicas are that cause. */
  readonly bottlenecks?: readonly ReplicaBottleneck[];
  /** The most replicas that each autoscaled workload had in a simulation. */
  readonly scaledTo?: ReplicasByWorkload | undefined;
  /** After the worst loss and drain. In a plan by month, it is that of the peak month. */
  readonly headroomAfterLoss?: PlanHeadroom | undefined;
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
  readonly reasons?: readonly Reason[];
  /** The Services that are only called, and fail for longer than any RTO allowed. */
  readonly calleeOutages?: readonly CalleeOutage[];
  /** The number of other seeds with which the simulations were repeated. */
  readonly otherSeeds?: number;
  /** The result of placement alone, if simulation needed more nodes. */
  readonly byPlacement?: PlanAlternative;
}

export interface MultiPoolReport extends PricedPools, PlanAnswers, ReportedVerification {
  readonly name: string;
  readonly policy: string;
  readonly survive: readonly Survival[];
  /** The load that the plan is for, as a multiple of today's, if it is not today's. */
  readonly load?: number | "hpaMax" | undefined;
  readonly drained?: number;
  /** With `drained`: the refusals of PodDisruptionBudgets that would keep a drain from ending. */
  readonly blockedDrains?: readonly string[];
  readonly plan: StaticPlan;
  /** Set if today's nodes have the capacity, but a new cluster on them can get this placement, on which it fails. */
  readonly riskToday?: RiskPlacement;
  /** If no counts are enough: the cause that the requirements show, or else the failure of the largest counts. */
  readonly obstacle?: string | FitResult;
  readonly sizes?: readonly SizeAnswer[];
  readonly autoscaled: readonly Autoscaled[];
  readonly withoutLosses?: PlanAlternative;
  readonly atHpaMax?: PlanAlternative;
  /** The nodes that the requests need, if the plan is for measured use. */
  readonly byRequests?: PlanAlternative;
  /** The same for a plan by month, by placement only. */
  readonly monthsByRequests?: MonthlyPlan;
  readonly usage?: UsageReport;
  readonly growth?: GrowthAnswer;
  /** The plan of each month, if months were asked for. The other fields describe today's load, by placement only. */
  readonly byMonth?: MonthlyPlan;
  /** The steps from the sum of the requests to the planned nodes. */
  readonly breakdown?: NodeBreakdown;
  /** Set if the plan would be cheaper without a required placement rule. */
  readonly ruleCosts?: RuleCosts;
  /** The cost of the planned nodes by namespace and pool. It is absent without prices. */
  readonly tenants?: readonly TenantCost[];
  readonly drainSaving?: DrainSaving;
  readonly unevenZones?: UnevenZones;
  /** Set if the plan is far above its lower bound. */
  readonly excess?: Excess;
  /** A cheaper plan for changed manifests. All other fields are about the manifests as they are. */
  readonly withChanges?: SecondPlan;
  /** The released phrases of the list in plan-assumptions.ts. */
  readonly assumptions: readonly string[];
  /** The assumptions on which the verdict rests. It is absent if there are none. */
  readonly decidingAssumptions?: readonly string[];
  /** What will need capacity, but is not counted. It is absent if there is nothing. */
  readonly uncounted?: readonly string[];
  /** True if the plan was interrupted. It then holds the best counts found until then. */
  readonly stopped?: boolean;
  /** The phase in which it was interrupted. The later ones have not begun. */
  readonly unfinished?: PlanPhase;
}

export interface MultiPoolPlan extends PlanResult<"multiPool", MultiPoolReport> {
  /** They are drawn in the report, and are not part of plan.json. */
  readonly trials: readonly CheckedCounts[];
  readonly unapplied?: UnappliedObjectives | undefined;
  /** The files of `report.withChanges`. */
  readonly changedFiles?: ChangedFiles | undefined;
}
