/**
 * Derives the scenarios that a capacity plan simulates. They have different node counts, and the losses to survive
 * replace the original scenario's failures.
 */

import { stateFields } from "../assessment/states/state-fields.ts";
import { peakStateOf } from "../assessment/states/table.ts";
import {
  type ClassifiedFailure,
  isName,
  type PlaceSelector,
  selects,
} from "../base/failures/failure-selectors.ts";
import { METRICS } from "../base/metrics/metric-table.ts";
import { isDeepEqual } from "../base/units/plain-data.ts";
import { formatDuration, type Micros } from "../base/units/time.ts";
import { BEFORE_FAILURE_US, settlingUs } from "../cluster/horizon/settling.ts";
import type { Model } from "../cluster/model/model.ts";
import { withFields } from "../experiments/input/derived-scenario.ts";
import { compileAndValidate, type OpenedScenario } from "../experiments/input/open-scenario.ts";
import { SURVIVALS, type Survival } from "../outages/survivals.ts";
import type { Counts } from "../placement/pools/counts.ts";
import { classifyFailure } from "../scenario/failure-classes.ts";
import { isOnLatency, selectorsOf } from "../scenario/objectives.ts";
import { withDerivedScenario } from "../scenario/scenario.ts";
import type { ActorInput } from "../scenario/schema/actors.ts";
import type { FailureInput, ScopeInput } from "../scenario/schema/failures.ts";
import type { RequirementsInput } from "../scenario/schema/requirements.ts";
import type { ObjectiveInput, PlanInput, Scenario, ScenarioSpec } from "../scenario/schema/scenario.ts";

type WrittenCentre = NonNullable<NonNullable<ScenarioSpec["topology"]>["sites"]>[number]["centres"][number];

/**
 * Returns the scenario with these node counts. Machine types from `spec.plan` override the pools' allocatable
 * resources. The node autoscaler is turned off, because it would change the counts that are being tested.
 */
export function withCounts(scenario: Scenario, counts: Counts): Scenario {
  const { spec } = scenario;
  const centreOf = (centre: WrittenCentre): WrittenCentre => {
    const pools = (centre.nodePools ?? []).map(({ min, max, ...pool }) => {
      const key = `${centre.name}/${pool.name}`;
      const machine = machineOf(spec.plan, key);
      const count = counts[key] ?? pool.count;
      return { ...pool, count, ...(machine === undefined ? {} : { allocatable: machine.allocatable }) };
    });
    const known = new Set(pools.map(({ name }) => name));
    const added = Object.entries(counts).flatMap(([key, count]) => {
      const [where, name = ""] = key.split("/");
      const machine = machineOf(spec.plan, key);
      if (where !== centre.name || known.has(name) || machine === undefined) return [];
      return [{ name, count, allocatable: machine.allocatable }];
    });
    return { ...centre, nodePools: [...pools, ...added] };
  };
  const sites = (spec.topology?.sites ?? []).map((site) => ({
    ...site,
    centres: site.centres.map(centreOf),
  }));
  const clusters = spec.clusters && { clusters: spec.clusters.map(withoutNodeAutoscaler) };
  return {
    ...scenario,
    spec: { ...withoutNodeAutoscaler(spec), ...clusters, topology: { ...spec.topology, sites } },
  };
}

function withoutNodeAutoscaler<Owner extends Pick<ScenarioSpec, "autoscaling">>(owner: Owner): Owner {
  const { nodes, ...autoscaling } = owner.autoscaling ?? {};
  return nodes === undefined ? owner : { ...owner, autoscaling };
}

export function machineOf(plan: PlanInput | undefined, pool: string) {
  return plan?.machines?.[plan.pools?.[pool]?.machine ?? ""];
}

/** The time at which the losses happen. */
export function lossUs({ warmUpUs }: Pick<Model, "warmUpUs">): Micros {
  return warmUpUs + BEFORE_FAILURE_US;
}

/**
 * Returns the scenario that confirms a plan. It has the planned counts, and the losses to survive replace its failures.
 * Each loss has runs of its own, which last until the cluster has settled. The drains come first, and
 * the losses wait until the cluster has settled from that too. The runs start at the peak of the traffic, which stays.
 */
export async function plannedScenario(
  opened: OpenedScenario,
  counts: Counts,
  survive: readonly Survival[],
  requirements: RequirementsInput,
  drainsOf: (topology: Model["topology"]) => ActorInput[],
): Promise<Scenario> {
  const scenario = withCounts(opened.parsed.scenario, counts);
  const { spec } = scenario;
  // The drains of an earlier plan belong to the failures that are replaced.
  const actors = spec.actors?.filter((actor) => !isPlannedDrain(actor, scenario));
  const bare = { ...scenario, spec: { ...spec, actors, failures: [], objectives: [] } };
  const { model } = (await compileAndValidate(withScenario(opened, bare))).compiled;
  const drains = drainsOf(model.topology).map(({ name, ...drain }) => ({
    name: actors?.some((own) => own.name === name) ? `${name}-planned` : name,
    at: formatDuration(lossUs(model)),
    ...drain,
  }));
  const drainedUs = drains.length === 0 ? 0 : lossUs(model) + settlingUs(model);
  const atUs = Math.max(lossUs(model), drainedUs);
  const losses = SURVIVALS.toReversed().filter((kind) => survive.includes(kind));
  const failures = losses
    .flatMap((kind) => failuresOf(kind, model))
    .map((failure) => ({
      ...failure,
      at: formatDuration(atUs),
      separateRuns: true,
    }));
  const settledUs = failures.length > 0 ? atUs + settlingUs(model) : drainedUs;
  const objectives = objectivesOf(
    { ...spec, objectives: await withoutFailureNames(opened) },
    failures.length > 0 || opened.options.eachFailure === true,
  );
  // The wait for the loss would dilute a metric of all requests, so the measured period moves with the loss.
  const isDiluted = objectives.some((one) => one.metric === "availability" || isOnLatency(one));
  const delayUs = failures.length > 0 && isDiluted ? atUs - lossUs(model) : 0;
  const peak = peakStateOf(spec, model);
  // Without a loss or a drain, the file's own run is the test, if it reaches the peak.
  const startsAtPeak = peak !== undefined && (settledUs > 0 || (peak.atUs ?? 0) >= model.horizonUs);
  return {
    ...scenario,
    spec: {
      ...(startsAtPeak ? withFields(scenario, stateFields(peak, spec)).spec : spec),
      horizon: formatDuration(Math.max(model.horizonUs + delayUs, settledUs)),
      ...((opened.options.warmUp !== undefined || delayUs > 0) && {
        warmUp: formatDuration(model.warmUpUs + delayUs),
      }),
      // With time to finish their jobs, any nodes would leave no pod Pending.
      ...(objectives.some(({ metric }) => metric === "podsPendingAtEnd") && { finishJobs: false }),
      actors: drains.length > 0 ? [...(actors ?? []), ...drains] : actors,
      failures,
      objectives,
      requirements,
    },
  };
}

/** A drain that the user wrote stays, even if it has the same form. */
function isPlannedDrain({ name, onlyWith, do: steps }: ActorInput, { metadata }: Scenario): boolean {
  const node = /^drain-(.+?)(-planned)?$/.exec(name)?.[1];
  const isOfPlan = onlyWith !== undefined || metadata.name.endsWith("-planned");
  return isOfPlan && isDeepEqual(steps, [{ drain: { node } }]);
}

/** Returns the scenario that starts at the peak of its traffic. */
export async function atPeakTraffic<Opened extends OpenedScenario>(opened: Opened): Promise<Opened> {
  const { scenario } = opened.parsed;
  if (!scenario.spec.workload?.traffic?.some(({ shape }) => shape)) return opened;
  const peak = peakStateOf(scenario.spec, (await compileAndValidate(opened)).compiled.model);
  return peak ? withScenario(opened, withFields(scenario, stateFields(peak, scenario.spec))) : opened;
}

/** Returns the entries of `spec.failures` that inject each failure of a class, or the loss of a place. */
export function failuresOf(
  selector: Exclude<PlaceSelector, "anyDrain">,
  { topology }: Model,
): Pick<FailureInput, "name" | "kind" | "scope">[] {
  if (typeof selector === "object")
    return [{ name: `${Object.values(selector)[0]}-lost`, kind: "power", scope: selector }];
  if (selector === "anyLink") return [{ kind: "linkDown", scope: { eachLink: true } }];
  if (selector === "anyIsolation") return [{ kind: "isolate", scope: { eachCentre: true } }];
  const scopes: Record<Survival, ScopeInput[]> = {
    anyCluster: [{ eachCluster: true }],
    anySite: topology.sites.map(({ name }) => ({ site: name })),
    anyCentre: [{ eachCentre: true }],
    anyRack: topology.racks.length === 0 ? [] : [{ eachRack: true }],
    anyNode: topology.nodes.length === 0 ? [] : [{ eachNode: true }],
  };
  return scopes[selector].map((scope) => ({ kind: "power", scope }));
}

/** The file's failures are replaced, so an objective that names one of them gets the same loss by its place instead. */
export async function withoutFailureNames(opened: OpenedScenario): Promise<ObjectiveInput[]> {
  const { objectives = [] } = opened.parsed.scenario.spec;
  if (!objectives.some((objective) => selectorsOf(objective)?.some(isName))) return objectives;
  const failures = await classifiedFailuresOf(opened);
  return objectives.flatMap((objective) => {
    const under = selectorsOf(objective)?.flatMap((selector) =>
      isName(selector)
        ? failures.filter((failure) => selects(selector, failure)).flatMap(selectorsInPlan)
        : selector,
    );
    if (under === undefined) return objective;
    return under.length === 0 ? [] : { ...objective, under: [...new Set(under)] };
  });
}

export async function classifiedFailuresOf(opened: OpenedScenario): Promise<ClassifiedFailure[]> {
  const { failures, topology } = (await compileAndValidate(opened)).compiled.model;
  return failures.map((failure) => {
    const classified = classifyFailure(failure, topology);
    // The loss of a rack with one node is also the loss of a node, but only until the plan adds nodes to that rack.
    const losesRack =
      classified.classes.includes("anyRack") && failure.targets.some(({ kind }) => kind === "rack");
    return losesRack ? { ...classified, classes: ["anyRack"] } : classified;
  });
}

/** Returns the place or the class by which a plan selects the same failure. A failure with a fixed duration has none. */
export function selectorsInPlan({ key, centre, site, cluster, classes }: ClassifiedFailure): PlaceSelector[] {
  // A failure without a key is repaired after a fixed time, unlike a loss.
  if (key === undefined) return [];
  if (centre !== undefined) return [{ centre }];
  if (site !== undefined) return [{ site }];
  return cluster === undefined ? classes.slice(0, 1) : [{ cluster }];
}

/**
 * Without requirements, or an objective that the runs can measure, no pod may stay Pending. Without failures, there is no
 * recovery to measure. An objective with `under` stays even then, so that the plan names the loss that it has not tested.
 * unapplied-objectives.ts reports the others.
 */
function objectivesOf(
  { objectives = [], plan, requirements }: ScenarioSpec,
  hasFailures: boolean,
): ObjectiveInput[] {
  const isMeasurable = ({ metric }: ObjectiveInput): boolean =>
    hasFailures || METRICS.Scenario.find(metric)?.onlyAfterFailure !== true;
  const kept = objectives.filter((objective) => isMeasurable(objective) || objective.under !== undefined);
  const allowsPending =
    [plan?.allowPending, plan?.allowPendingIfEvicted].some((pods) => pods?.length) ||
    requirements !== undefined;
  return objectives.some(isMeasurable) || allowsPending
    ? kept
    : [...kept, { metric: "podsPendingAtEnd", atMost: 0 }];
}

/** Returns the opened scenario with its content replaced. */
export function withScenario<Opened extends OpenedScenario>(opened: Opened, scenario: Scenario): Opened {
  return { ...opened, parsed: withDerivedScenario(opened.parsed, scenario) };
}
