/** What the outcomes of a scenario's failures depend on, besides the runs. It is plain data, which a shard can store. */

import { type FailureKindName, hasTrait } from "../base/failures/failure-kinds.ts";
import {
  type ClassifiedFailure,
  type FailureClass,
  type FailureSelector,
  selects,
} from "../base/failures/failure-selectors.ts";
import type { InternalService } from "../base/service-roles.ts";
import { isStep } from "../base/step-kinds.ts";
import { type Micros, SECOND } from "../base/units/time.ts";
import { storeRulesOf } from "../cluster/applications/rules/places.ts";
import { repairOf } from "../cluster/failures/node-repairs.ts";
import { getsHelp, settlingUs, withoutRunbooks } from "../cluster/horizon/settling.ts";
import { clusterOfNode } from "../cluster/model/clusters.ts";
import { cachesOf } from "../cluster/model/data.ts";
import type { FailureModel } from "../cluster/model/failures.ts";
import type { ActorModel } from "../cluster/model/manual-actions.ts";
import type { Model, ScenarioModel } from "../cluster/model/model.ts";
import { type RequirementsModel, requiredCapacity } from "../cluster/model/requirements.ts";
import { gracePeriodsOf } from "../cluster/results/grace-periods.ts";
import { emptyTurnOf, separateFailuresOf } from "../experiments/statistics/failure-runs.ts";
import { DURATION_ANNOTATION } from "../kube/api/well-known.ts";
import { isWorkload, managedBy, subjectOf } from "../kube/rules/workload-kinds.ts";
import { placeholdersOf } from "../scenario/compile/wait-subjects.ts";
import {
  classifyFailure,
  classifyInScenario,
  type EnclosingPlace,
  enclosingPlaces,
} from "../scenario/failure-classes.ts";
import {
  type ModelWithEvidence,
  type SimplificationFacts,
  simplificationFactsOf,
} from "../simplifications/lists/evidence.ts";
import { type UnfencedReturn, unfencedReturnsIn } from "../simplifications/shared/unfenced-returns.ts";
import { type RunbookTimes, runbookTimesIn } from "./slow-runbooks.ts";
import type { MachinesTried } from "./types.ts";
import { type WayBackFacts, waysBackIn } from "./way-back.ts";

export interface TrialFacts {
  readonly horizonUs: Micros;
  readonly warmUpUs: Micros;
  /** False for a managed control plane, whose etcd is not simulated. */
  readonly hasEtcd: boolean;
  readonly recovery?: RequiredRecovery;
  readonly separateFailures?: readonly string[] | undefined;
  /** The turn whose runs have only the failures that take no turns, if there is one. */
  readonly emptyTurn?: string | undefined;
  /** The longest node monitor grace period. */
  readonly graceUs?: Micros;
  /** The Services that users call, such as `service/shop/web`. The most important comes first. */
  readonly entryServices: readonly string[];
  readonly internalServices?: readonly InternalService[];
  /** The workloads without traffic that no user needs. */
  readonly auxiliaryWorkers?: readonly string[];
  /** The applications that serve by a quorum or through a primary. */
  readonly applications?: readonly string[];
  /** The data stores that may lose writes. */
  readonly caches?: readonly string[];
  /** Set if jobs arrive, whose end can free capacity for a Pending pod at any time. */
  readonly hasArrivals?: boolean;
  /** True for a single cluster without node groups. */
  readonly hasFixedNodes?: boolean;
  /** The workloads whose pods are meant to wait. */
  readonly placeholders?: readonly string[];
  /** The Services whose users have no timeout, each with the response time that only a backlog can explain. */
  readonly untimedServices?: readonly { readonly of: string; readonly slowSeconds: number }[];
  /** The actors that react to a state, or that have a step of a recovery or of the way back. */
  readonly runbooks?: readonly string[];
  /** The time to settle after the last step. It is set if there are actors. */
  readonly stepSettlingUs?: Micros;
  readonly disruptiveRunbooks?: readonly DisruptiveRunbook[];
  readonly waysBack?: readonly WayBackFacts[];
  readonly runbookTimes?: RunbookTimes;
  readonly unfencedReturns?: readonly UnfencedReturn[];
  readonly failures?: readonly FailureFacts[];
  readonly simplifications: SimplificationFacts;
  readonly selection?: readonly MachinesTried[];
}

/** `spec.requirements`, with what it means for the failures and the workloads of the scenario. */
export interface RequiredRecovery extends Omit<RequirementsModel, "capacity" | "capacityWithout"> {
  /** The fraction of the load that must fit, for each failure that has one. */
  readonly capacities: readonly {
    readonly failure: string;
    readonly fraction: number;
    readonly site?: string;
  }[];
  /** The sites of `capacityWithout`. */
  readonly sites?: readonly string[];
  /** Set if only the loss of a place tests `capacity`. With several clusters, any failure can move the load. */
  readonly needsLoss?: boolean;
  /** The Jobs without a duration. They never make room for each other, so their pods must not wait. */
  readonly endlessJobs: readonly string[];
}

/** A runbook with a step that can itself cause an outage or lose data. */
export interface DisruptiveRunbook {
  readonly name: string;
  /** The index of the last such step. */
  readonly lastStep: number;
  /** How long a state of nodes or pods must last to trigger it. Such a state begins only some time after a failure. */
  readonly forUs?: Micros;
}

export interface FailureFacts {
  readonly name: string;
  readonly kind?: FailureKindName;
  readonly class?: FailureClass | undefined;
  /** Set unless it occurs at fixed times. */
  readonly isRandom?: true;
  /** Set if `--each-failure` added it, and the file has no such failure. */
  readonly isUnlisted?: true;
  readonly classified?: ClassifiedFailure;
  /** Set if it is the loss of a part of these places. The smallest comes first. */
  readonly enclosingPlaces?: readonly EnclosingPlace[];
  readonly losesOnlySite?: true;
  readonly standsFor?: number | undefined;
  readonly settlingUs: Micros;
  /** Whether a runbook or the provider can end an outage that Kubernetes alone would not. */
  readonly getsHelp: boolean;
  /** The same once the runbooks have stopped. It is set only if none of them starts twice in one outage. */
  readonly unaided?: Pick<FailureFacts, "settlingUs" | "getsHelp">;
  /** The data stores whose loss the simulation cannot tell under this failure. */
  readonly untestedStores: readonly string[];
}

export function trialFactsOf(compiled: ModelWithEvidence & Pick<ScenarioModel, "serviceRoles">): TrialFacts {
  const { model } = compiled;
  const { entry = [], internal = [], auxiliaryWorkers } = compiled.serviceRoles ?? {};
  const waysBack = waysBackIn(model);
  const runbookTimes = runbookTimesIn(model);
  const unfencedReturns = unfencedReturnsIn(model);
  return {
    horizonUs: model.horizonUs,
    warmUpUs: model.warmUpUs,
    hasEtcd: model.controlPlane.etcd.members.length > 0,
    ...(model.requirements && { recovery: requiredRecovery(model, model.requirements) }),
    separateFailures: separateFailuresOf(model),
    ...emptyTurnOf(model),
    graceUs: Math.max(...gracePeriodsOf(model)),
    entryServices: entry,
    ...(internal.length > 0 && { internalServices: internal }),
    ...(auxiliaryWorkers && { auxiliaryWorkers }),
    applications: storeRulesOf(model).map(({ name }) => name),
    caches: cachesOf(model),
    hasFixedNodes: model.clusters === undefined && model.autoscaling?.nodes === undefined,
    hasArrivals: model.arrivals.length > 0,
    placeholders: placeholdersOf(model),
    ...(model.load && { untimedServices: untimedServicesOf(model) }),
    runbooks: model.actors.filter(isRunbook).map(({ name }) => name),
    ...(model.actors.length > 0 && { stepSettlingUs: settlingUs(model) }),
    disruptiveRunbooks: model.actors.flatMap(disruptiveRunbookOf),
    ...(waysBack.length > 0 && { waysBack }),
    ...(runbookTimes && { runbookTimes }),
    ...(unfencedReturns.length > 0 && { unfencedReturns }),
    failures: failureFactsOf(model),
    simplifications: simplificationFactsOf(compiled),
    ...(model.failures.some(({ sampleOf }) => sampleOf) && { selection: machinesTried(model) }),
  };
}

function requiredRecovery(
  model: Model,
  { capacity, capacityWithout, ...rules }: RequirementsModel,
): RequiredRecovery {
  const { failures, onlyFailure, topology } = model;
  // What only the other failures would test is not required of the one that `--failure` names.
  const applies = (selector: FailureSelector): boolean =>
    !onlyFailure || failures.some((one) => selects(selector, classifyFailure(one, topology)));
  return {
    ...rules,
    ...(rules.recoverFrom && { recoverFrom: rules.recoverFrom.filter(applies) }),
    sites: capacityWithout.map(({ site }) => site).filter((site) => applies({ site })),
    needsLoss: capacity !== undefined && model.clusters === undefined && !onlyFailure,
    capacities: model.failures.flatMap((one) => {
      const required = requiredCapacity(model, one);
      return required === undefined ? [] : { failure: one.name, ...required };
    }),
    endlessJobs: model.objects.flatMap((one) =>
      isWorkload(one) &&
      managedBy("Job", one) &&
      !Object.hasOwn(one.template.annotations, DURATION_ANNOTATION)
        ? subjectOf(one)
        : [],
    ),
  };
}

/** A machine has one failure for each of its entries with rates. */
function machinesTried({ failures }: Model): MachinesTried[] {
  return (["node", "rack"] as const).flatMap((kind) => {
    const losses = failures.filter(
      (one) => one.kind === "power" && one.targets.length === 1 && one.targets[0]?.kind === kind,
    );
    const sizes = new Map(losses.map(({ targets, sampleOf = 1 }) => [JSON.stringify(targets), sampleOf]));
    const total = [...sizes.values()].reduce((sum, size) => sum + size, 0);
    return sizes.size < total ? { kind, tried: sizes.size, total } : [];
  });
}

function isRunbook({ trigger, steps }: ActorModel): boolean {
  if (trigger.kind === "at") return steps.some(({ kind }) => !isStep(kind, "routine"));
  return trigger.kind !== "rolloutFailed";
}

function disruptiveRunbookOf({ name, trigger, steps }: ActorModel): DisruptiveRunbook[] {
  const lastStep = steps.findLastIndex(({ kind }) => isStep(kind, "disruptive"));
  const isDelayed =
    trigger.kind === "nodeNotReady" || trigger.kind === "podTerminating" || trigger.kind === "podPending";
  return lastStep < 0 ? [] : [{ name, lastStep, ...(isDelayed && { forUs: trigger.forUs }) }];
}

function failureFactsOf(model: Model): FailureFacts[] {
  // A scenario can have a failure for each of thousands of nodes. The first of a pool stands for the others that are
  // repaired alike. Nodes that were read from Node objects have no pool, but can have different providers.
  const known = new Map<string, Pick<FailureFacts, "settlingUs" | "getsHelp" | "unaided">>();
  const triggers = model.actors.flatMap(({ trigger }) => (trigger.kind === "at" ? [] : trigger.kind));
  const unaided =
    triggers.length > 0 && triggers.every((kind) => kind === "outage") && withoutRunbooks(model);
  const kindOfNode = (node: number) => {
    const { name, model: own, offsets } = clusterOfNode(model, node);
    return [name, model.topology.nodes[node]?.pool, repairOf(own, node - offsets.node)?.afterUs];
  };
  const failures = model.failures.filter(({ isEmptyTurn }) => !isEmptyTurn);
  return failures.map((failure) => {
    const key = JSON.stringify(
      failure.targets.map((one) => (one.kind === "node" ? kindOfNode(one.node) : one)),
    );
    const times = known.getOrInsertComputed(key, () => ({
      settlingUs: settlingUs(model, failure),
      getsHelp: getsHelp(model, failure),
      ...(unaided && {
        unaided: { settlingUs: settlingUs(unaided, failure), getsHelp: getsHelp(unaided, failure) },
      }),
    }));
    const classified = classifyInScenario(failure, model);
    const places = enclosingPlaces(failure, model);
    return {
      name: failure.name,
      kind: failure.kind,
      class: classified.classes[0],
      classified,
      ...(places.length > 0 && { enclosingPlaces: places }),
      ...(classified.site !== undefined && model.topology.sites.length === 1 && { losesOnlySite: true }),
      ...(failure.occurrence.kind !== "at" && { isRandom: true }),
      ...(failure.isUnlisted && { isUnlisted: true }),
      standsFor: failure.standsFor,
      ...times,
      untestedStores: storesOfLostMachines(model, failure),
    };
  });
}

/** A primary in `spec.data` is tied to a centre, so the simulation cannot tell whether a node or rack there held it. */
function storesOfLostMachines({ data = [], topology }: Model, { kind, targets }: FailureModel): string[] {
  if (!hasTrait(kind, "stopsProcesses")) return [];
  const centres = targets.flatMap((target) => {
    if (target.kind === "node") return topology.nodes[target.node]?.centre ?? [];
    return target.kind === "rack" ? (topology.racks[target.rack]?.centre ?? []) : [];
  });
  return data.flatMap(({ of, source }) =>
    source !== undefined && centres.includes(source.centre) ? of : [],
  );
}

/** Few users wait this long. A workload that is slow by nature gets ten times its service time. */
const SLOW_RESPONSE_US = 5 * SECOND;

function untimedServicesOf({ load, traffic }: Model): NonNullable<TrialFacts["untimedServices"]> {
  const slowUs = [...(load?.costs.values() ?? [])].reduce(
    (max, { serviceUs }) => Math.max(max, 10 * serviceUs),
    SLOW_RESPONSE_US,
  );
  return traffic
    .map(({ namespace, service }) => `${namespace}/${service}`)
    .filter((name) => !Number.isFinite(load?.users.get(name)?.timeoutUs))
    .map((name) => ({ of: `service/${name}`, slowSeconds: slowUs / SECOND }));
}

/** Returns the facts of runs that have only one of the failures which take turns. */
export function factsUnder(facts: TrialFacts, failure: string, turns: readonly string[]): TrialFacts {
  const others = new Set(turns.filter((name) => name !== failure));
  const isAlone = facts.failures?.some(({ name, classified }) => name === failure && classified?.isAdded);
  const failures = facts.failures?.filter(({ name }) => (isAlone ? name === failure : !others.has(name)));
  return { ...facts, separateFailures: [], ...(failures && { failures }) };
}
