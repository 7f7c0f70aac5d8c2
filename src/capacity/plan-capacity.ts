/** The entry point of capacity planning. It chooses between the single-pool and the multi-pool search. */

import { omissionOfPlan } from "../assessment/challenge/left-out.ts";
import type { DisplayNames } from "../base/display-names.ts";
import { BadInput } from "../experiments/input/bad-input.ts";
import { type OpenedScenario, openScenario } from "../experiments/input/open-scenario.ts";
import type { ResultsFolder } from "../experiments/results/results-folder.ts";
import { keepingWorkers } from "../experiments/runner/idle-workers.ts";
import { deliverSignals } from "../experiments/runner/pool.ts";
import type { Renderings } from "../kube/read/file-source.ts";
import { displayNamesOf } from "../scenario/compile/display-names.ts";
import { versionOf } from "../scenario/compile/version.ts";
import { hasSeveralClusters } from "../scenario/schema/clusters.ts";
import type { Scenario } from "../scenario/schema/scenario.ts";
import { withMeasuredLoad } from "./measured-load.ts";
import { planMultiPool } from "./multi-pool.ts";
import type { MultiPoolPlan, MultiPoolReport } from "./multi-pool-report.ts";
import { withKnownPool } from "./named-options.ts";
import { PLAN_FILES, type PlanFolder, withPlanFolder } from "./plan-folder.ts";
import {
  ALL_POOLS_OPTIONS,
  flagOf,
  isAborted,
  type PlanHooks,
  type PlanOptions,
  PlanStopped,
} from "./plan-options.ts";
import { scenarioOfSnapshot, withNodesAsPools, withTimeToStart } from "./running-cluster.ts";
import type { SecondPlan } from "./second-plan.ts";
import { planSinglePool, type SinglePoolPlan } from "./single-pool.ts";

export type CapacityPlan = (SinglePoolPlan | MultiPoolPlan) & {
  readonly kubernetesVersion: string;
  readonly displayNames?: DisplayNames;
  /** It is absent if the plan has no cost by namespace, or if the user has a file of that name. */
  readonly hasTenantsFile?: true;
  /** For an interrupted plan: says where its results are, and how to continue. */
  readonly stoppedText?: string;
};

export interface CapacityExecution extends PlanHooks {
  /**
   * Called before the search for a second answer, with the plan for the manifests as they are. Its verdict is final. A plan by
   * month calls it in any case, and before it is explained.
   */
  readonly onFirstAnswer?: (plan: CapacityPlan) => void;
  /** With `range`: called with the plan for the given growth, before the others are made and its files are written. */
  readonly onMainPlan?: (plan: CapacityPlan) => void;
  /** Set by a caller that reads only the plan for the manifests as they are. */
  readonly skipsSecondPlan?: boolean;
  /** Set by a caller that has opened the scenario, so that its charts are not rendered again. */
  readonly renderings?: Renderings | undefined;
}

/**
 * Finds the fewest nodes that meet a scenario's objectives. `file` is a scenario or a cluster snapshot. Throws
 * `BadInput` for invalid input, and `PlanStopped` if the search cannot finish. `save` is called while the
 * results folder is still held.
 */
export function findPlan(
  file: string,
  options: PlanOptions,
  execution: CapacityExecution,
  save?: (plan: CapacityPlan, folder: ResultsFolder) => void,
): Promise<CapacityPlan> {
  return withPlanFolder({ file, options, execution, renderings: execution.renderings }, async (folder) => {
    const plan = await planIn(folder, file, options, execution);
    // A search that is interrupted returns what it has found so far, so only the signal shows that the plan is whole.
    await deliverSignals();
    if (!isAborted(execution)) {
      folder.complete((results) => save?.(plan, results));
      return plan;
    }
    if (plan.kind === "singlePool") throw new PlanStopped(folder.path);
    const partial = partialPlan(plan, folder);
    const stopped = folder.stop(save && ((results) => save(partial, results)));
    return { ...partial, folder: stopped.folder, stoppedText: stopped.message };
  });
}

/** Leaves out the files that are run or applied, which only a complete plan has, and the commands that name them. */
function partialPlan<Plan extends MultiPoolPlan>(plan: Plan, folder: PlanFolder): Plan {
  const { proofs, withChanges } = plan.report;
  const report: MultiPoolReport = {
    ...plan.report,
    stopped: true,
    unfinished: folder.phase,
    // Beside complete results, the counter-examples that these commands name are not written.
    proofs: folder.hasCompleteResults ? proofs.map(({ replay, ...proof }) => proof) : proofs,
    ...(withChanges && { withChanges: withoutPatch(withChanges) }),
  };
  return { ...plan, report, planned: undefined, placements: undefined, changedFiles: undefined };
}

function withoutPatch({ patch, ...second }: SecondPlan): SecondPlan {
  return { ...second, byHand: [] };
}

async function planIn(
  folder: PlanFolder,
  file: string,
  options: PlanOptions,
  execution: CapacityExecution,
): Promise<CapacityPlan> {
  const warn = (line: string): void => execution.onWarning?.(line);
  const converted = scenarioOfSnapshot(file, folder, warn);
  const written = withKnownPool(await openScenario(converted ?? file, options, "first", folder.from));
  refuseOptionsForOneCluster(written);
  const given = withMeasuredLoad(written, warn);
  const isMultiPool = needsAllPools(options, given.parsed.scenario);
  if (isMultiPool) warnOfUnusedPool(given, warn);
  else if (options.unsafeFixes)
    warn("--unsafe-fixes: warning: it has no effect, because a plan for one pool changes no manifests");
  const pooled = converted === undefined ? isMultiPool && withNodesAsPools(given, folder, warn) : given;
  // A plan for all pools chooses its own losses.
  const opened = { ...(pooled ? await withTimeToStart(pooled) : given), keepsFailures: isMultiPool };
  const withVersion = (plan: SinglePoolPlan | MultiPoolPlan): CapacityPlan => ({
    ...plan,
    omission: omissionOfPlan(options) ?? plan.omission,
    kubernetesVersion: versionOf(opened.parsed.scenario.spec, options),
    ...displayNamesOf(opened.parsed.scenario),
  });
  const found = await keepingWorkers<SinglePoolPlan | MultiPoolPlan>(() =>
    isMultiPool
      ? planMultiPool(opened, folder, execution, {
          onFirstAnswer: (first) => execution.onFirstAnswer?.(withVersion(first)),
          onMainPlan: (main) => execution.onMainPlan?.(withVersion(main)),
          hasSecondPlan: !execution.skipsSecondPlan,
        })
      : planSinglePool(opened, folder, execution),
  );
  const hasTenantsFile =
    found.report.tenants && folder.mayWrite([PLAN_FILES.tenants], "the cost by namespace");
  return { ...withVersion(found), ...(hasTenantsFile && { hasTenantsFile }) };
}

/** These options change or count the replicas of a workload, which differ between clusters. */
const ONE_CLUSTER_OPTIONS = [
  "growth",
  "growthOf",
  "forecast",
  "months",
  "scaleFixed",
  "fit",
  "withoutRules",
  "replica",
  "hpaMax",
  "load",
  "usage",
] as const;

function refuseOptionsForOneCluster({ file, options, parsed }: OpenedScenario<PlanOptions>): void {
  const given = ONE_CLUSTER_OPTIONS.filter((option) => options[option] !== undefined);
  if (given.length > 0 && hasSeveralClusters(parsed.scenario))
    throw new BadInput([
      `${given.map(flagOf).join(", ")}: expected a scenario with one cluster, but ${file} has several; plan one cluster from its snapshot or a scenario of its own, or set the replicas and requests to plan for in spec.workload.overrides`,
    ]);
}

function needsAllPools(options: PlanOptions, { spec }: Scenario): boolean {
  const isAsked = ALL_POOLS_OPTIONS.some((option) => options[option] !== undefined);
  const hasRange = spec.plan === undefined && (options.min ?? options.max) !== undefined;
  return isAsked || ((spec.plan?.pool ?? options.pool) === undefined && !hasRange);
}

/** The two searches answer different questions, so an option must not change the question silently. */
function warnOfUnusedPool(
  { file, options, parsed }: OpenedScenario<PlanOptions>,
  warn: (line: string) => void,
): void {
  const { plan, failures = [] } = parsed.scenario.spec;
  const option = ALL_POOLS_OPTIONS.find((name) => options[name] !== undefined);
  if (option === undefined || option === "survive" || failures.length === 0) return;
  if ((options.pool ?? plan?.pool) === undefined) return;
  warn(
    `${file}: warning: with ${flagOf(option)}, the nodes are sized for the losses of --survive, and not for spec.failures`,
  );
}
