/** Prepares a multi-pool plan: its pools and prices, its workloads, and the models for placement and simulation. */

import type { Assumption } from "../base/assumption.ts";
import type { InputMessage } from "../base/problem.ts";
import { accountOf, type InputAccount } from "../base/released-problems.ts";
import { clustersOf } from "../cluster/model/clusters.ts";
import type { Model, PolicyModel } from "../cluster/model/model.ts";
import { modelForPolicy } from "../cluster/under-policy.ts";
import { BadInput } from "../experiments/input/bad-input.ts";
import type { OpenedScenario } from "../experiments/input/open-scenario.ts";
import { subjectOf } from "../kube/rules/workload-kinds.ts";
import { compileWithFailures } from "../outages/compile-failures.ts";
import type { Counts } from "../placement/pools/counts.ts";
import { PlanCluster, type PlanClusterOptions } from "../placement/pools/plan-cluster.ts";
import { PlanClusters, partialLosses, scaledUp } from "../placement/pools/plan-clusters.ts";
import { replicaRules } from "../placement/pools/replica-rules.ts";
import { loadPolicy } from "../policies/load.ts";
import { registryWith } from "../policies/registry.ts";
import { assumedDisks } from "../scenario/compile/assumed-disks.ts";
import { hasAssumedObjectives } from "../scenario/init/parts/objectives.ts";
import { isTopologyGuessed } from "../scenario/inventory/simulated.ts";
import { hasSeveralClusters } from "../scenario/schema/clusters.ts";
import type { Scenario } from "../scenario/schema/scenario.ts";
import { replicasToday } from "./autoscaled-replicas.ts";
import { currencyOf, pricesOf, withCandidates } from "./machine-choice.ts";
import { loadUsage } from "./measured-use.ts";
import type { PlanTask } from "./plan.ts";
import type { PlanOptions } from "./plan-options.ts";
import { allowedPending, requiredSurvivals } from "./plan-requirements.ts";
import { currentCounts, keepsZones, type PlanPool, searchPools } from "./pools.ts";
import { type Sizing, type SizingOptions, sizingOf } from "./sizing.ts";
import { uncountedOf } from "./uncounted.ts";
import { withCounts, withScenario } from "./variant.ts";

export interface PlanSetup {
  /** The scenario that is simulated, which includes the pools of the candidate machine types. */
  readonly opened: OpenedScenario<PlanOptions>;
  readonly model: Model;
  readonly account: InputAccount;
  readonly policy: PolicyModel;
  readonly pools: readonly PlanPool[];
  readonly currency: string;
  readonly priceAssumptions: readonly Assumption[];
  readonly diskAssumptions: readonly Assumption[];
  readonly task: PlanTask;
  readonly sizing: Sizing;
  readonly cluster: PlanCluster;
  /** Returns the cluster with the workloads sized differently. */
  readonly resized: (change: SizingOptions) => PlanCluster;
  /** What will need capacity, but is not counted. */
  readonly uncounted: readonly string[];
  readonly warnings: readonly InputMessage[];
}

/** What a plan for one design need not survive. */
export interface Exemptions {
  /** The names of losses of centres and sites. */
  readonly exemptLosses?: readonly string[];
  /** The standby clusters. They get no traffic when their own nodes fail, so they need no spare ones. */
  readonly standbys?: readonly string[];
}

export async function setUpPlan(
  given: OpenedScenario<PlanOptions>,
  { exemptLosses = [], standbys = [] }: Exemptions = {},
): Promise<PlanSetup> {
  const { options } = given;
  const { prices, warnings: priceWarnings } = pricesOf(given);
  const own = { scenario: given.parsed.scenario, pools: searchPools(given, options, prices) };
  const { scenario, pools } =
    options.types === undefined ? own : withCandidates(own.scenario, own.pools, options.types, prices);
  const opened = withScenario(given, withoutAssumedObjectives(scenario));
  const now = currentCounts(scenario);
  const hasSeveral = hasSeveralClusters(scenario);
  const {
    survive = requiredSurvivals(scenario.spec) ?? (hasSeveral ? ["anyCluster" as const] : []),
    ratios = [],
  } = { ...scenario.spec.plan, ...(options.survive && { survive: options.survive }) };
  if (survive.includes("anyCluster") && !hasSeveral)
    throw new BadInput([
      `${given.file}: expected several clusters in spec.clusters, because the plan must survive anyCluster`,
    ]);
  // Each pool needs at least one compiled node to serve as the template for the others.
  const templates = Object.fromEntries(pools.map(({ name }) => [name, Math.max(1, now[name] ?? 0)]));
  const base = await compileWithFailures({
    ...withScenario(opened, withCounts(opened.parsed.scenario, templates)),
    // The plan places the pods of other schedulers itself, and lists that among its assumptions.
    hidesWarning: ({ isUnknownScheduler }) => isUnknownScheduler === true,
  });
  const [policy] = base.compiled.policies;
  if (policy === undefined) throw new BadInput([`${opened.file}: expected a policy`]);
  const model = modelForPolicy(base.compiled.model, policy);
  const usage = options.usage && loadUsage(options.usage);
  const percentile = percentileOf(options);
  // With several clusters, the trials show the replicas of each.
  const isScaling = !hasSeveral && scenario.spec.autoscaling?.horizontal?.enabled !== false;
  const changes = [options.load, options.growth, options.growthOf, options.forecast, options.months];
  const isSteady = changes.every((change) => change === undefined);
  const sizingOptions = {
    hpaMax: options.hpaMax,
    load: options.load,
    scaleFixed: options.scaleFixed,
    usage,
    percentile,
    today: isScaling ? replicasToday(model, usage, percentile, isSteady) : undefined,
  };
  const sizing = sizingOf(model.objects, policy.profiles, sizingOptions);
  if (options.scaleFixed === true && options.load === undefined)
    throw new BadInput(["--scale-fixed: expected --load too"]);
  if (
    sizing.autoscaled.length === 0 &&
    !options.scaleFixed &&
    (options.hpaMax ?? options.load) !== undefined
  ) {
    const [flag, hint] =
      options.load === undefined
        ? ["--hpa-max", ""]
        : ["--load", "; add --scale-fixed to scale fixed replicas"];
    throw new BadInput([
      `${flag}: expected a workload with a HorizontalPodAutoscaler, but ${given.file} has none${hint}`,
    ]);
  }
  const sized = sizing.applyTo(model);
  const today = sizingOf(model.objects, policy.profiles, { today: sizingOptions.today }).applyTo(model);
  const cluster = placementOf(
    sized,
    today,
    now,
    {
      profiles: policy.profiles,
      registry: registryWith(
        policy.file === undefined ? [] : [await loadPolicy(policy.file, policy.command)],
      ),
      survive,
      exemptLosses,
      allowPending: allowedPending(scenario.spec),
      allowPendingIfEvicted: scenario.spec.plan?.allowPendingIfEvicted ?? [],
      drained: options.drained ?? 0,
    },
    standbys,
  );
  const isKeepingZones = options.pool === undefined && keepsZones(scenario, survive);
  return {
    opened,
    model,
    account: withGuessOf(given.parsed.scenario, accountOf(base.compiled)),
    policy,
    pools,
    currency: currencyOf(given, pools, prices),
    priceAssumptions: prices?.assumptions ?? [],
    diskAssumptions: assumedDisks(base.compiled.assumptions),
    task: {
      pools,
      ratios: options.pool === undefined ? ratios : [],
      now,
      utilisation: options.utilisation,
      keepsZones: isKeepingZones,
      terms: model.terms,
    },
    // Each cluster has its own replicas, so there is no one number to report.
    sizing: hasSeveral ? { ...sizing, autoscaled: [] } : sizing,
    cluster,
    resized: (change) => {
      const other = sizingOf(model.objects, policy.profiles, { ...sizingOptions, ...change });
      return cluster.with({ objects: other.applyTo(model).objects }).inHardOrder();
    },
    uncounted: [...new Set(clustersOf(sized).flatMap((one) => uncountedOf(given, one.model, one.name)))],
    warnings: [...base.warnings, ...priceWarnings],
  };
}

/** A value such as 0.95 is refused, because it would size the pods for almost no load. */
function percentileOf({ percentile, usage }: PlanOptions): number | undefined {
  if (percentile === undefined) return undefined;
  if (usage === undefined) throw new BadInput(["--percentile: expected --usage too"]);
  if (percentile >= 50 && percentile <= 100) return percentile;
  throw new BadInput([`--percentile: expected a number from 50 to 100, such as 95, got ${percentile}`]);
}

/** `model` has the workloads that the plan is for, and `today` those that run on the counts `now`. */
function placementOf(
  model: Model,
  today: Model,
  now: Counts,
  options: PlanClusterOptions,
  standbys: readonly string[] = [],
): PlanCluster {
  if (model.clusters === undefined) {
    const requests = [...model.traffic, ...(model.discovery?.calls ?? [])];
    const used = new Set(requests.map(({ namespace, service }) => `service/${namespace}/${service}`));
    const services = today.objects
      .filter((one) => one.kind === "Service")
      .filter((one) => used.has(subjectOf(one)));
    return new PlanCluster(model, options)
      .keepingToday(replicaRules(today), now, today.objects)
      .keepingServices(services, now, today.objects);
  }
  const parts = model.clusters.flatMap((one) => {
    const cluster = one.name;
    const usual = {
      ...options,
      survive: standbys.includes(cluster) ? [] : partialLosses(one, options.survive),
      part: { cluster },
    };
    const full = scaledUp(model, one);
    return [
      placementOf(one.model, one.model, now, usual),
      // A cluster is scaled up because another has failed, and a plan survives one loss at a time.
      ...(full
        ? [placementOf(full, full, now, { ...options, survive: [], part: { cluster, isScaledUp: true } })]
        : []),
    ];
  });
  return new PlanClusters(model, options, parts);
}

/** The objectives that `seatrial init` assumed do not say what the user needs. */
function withoutAssumedObjectives(scenario: Scenario): Scenario {
  const { spec } = scenario;
  if (!hasAssumedObjectives(spec)) return scenario;
  const kept = spec.assumptions?.filter(({ field, ignores }) => field === "plan" || ignores) ?? [];
  const assumptions = [
    { text: "the objective of init does not count until you edit its bound", field: "plan" },
    ...kept,
  ];
  return { ...scenario, spec: { ...spec, objectives: [], assumptions } };
}

/** The scenario that is compiled has lost the assumptions of `init`, so only the given one shows that its topology is a guess. */
function withGuessOf({ spec }: Scenario, account: InputAccount): InputAccount {
  const { inventory } = account;
  if (inventory === undefined || !isTopologyGuessed(spec)) return account;
  return {
    ...account,
    inventory: { ...inventory, simulated: { ...inventory.simulated, isTopologyGuessed: true } },
  };
}
