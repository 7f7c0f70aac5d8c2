/**
 * Compiles `spec.actors`, which describes the human operators and runbooks of a scenario. The names of nodes,
 * workloads and etcd members in their steps are resolved here.
 */

import type { FailureTarget } from "../../base/failures/targets.ts";
import { DATA_STEPS } from "../../cluster/applications/rules/model.ts";
import type {
  ActorModel,
  ActorStep,
  AwaitedState,
  RestartedWorkload,
  ServiceName,
  TriggerKind,
  WorkloadSize,
} from "../../cluster/model/manual-actions.ts";
import type { Model, PolicyModel } from "../../cluster/model/model.ts";
import { centreAt } from "../../cluster/network/rules/locations.ts";
import type { KubernetesObject } from "../../kube/api/objects.ts";
import type { Problems } from "../../kube/read/problems.ts";
import {
  isScalable,
  managedBy,
  podSpecOf,
  subjectOf,
  type WorkloadController,
} from "../../kube/rules/workload-kinds.ts";
import { clusterNames } from "../../topology/topology.ts";
import { addAssumption, KEY } from "../assumptions.ts";
import { keysGiven } from "../fields.ts";
import { durationUs, fractionOf, fullReference, variateUs } from "../scalars.ts";
import type { ActorInput, StepInput } from "../schema/actors.ts";
import type { ScenarioSpec } from "../schema/scenario.ts";
import { addProblem, addUnknown, type Place, placeBelow } from "../shape.ts";
import {
  clusterIndexOf,
  needsCluster,
  onlyCluster,
  type SharedStep,
  watchesCluster,
} from "./actor-clusters.ts";
import type { AddedNodes } from "./added-nodes.ts";
import { dataStepOf } from "./data-steps.ts";
import { DEFRAGMENTATION_ASSUMPTION, deleteKeysCommand } from "./etcd-database.ts";
import { resolveScope, type ScopeContext } from "./failures.ts";
import { centresOf } from "./locations.ts";
import type { ScenarioObjects } from "./objects.ts";

/** Looks up a policy by name. If there is none, it reports an error at `place`. */
export type PolicyLookup = (name: string, place: Place) => PolicyModel | undefined;

/** What all clusters share: the centres, the workloads and the users. */
type ActorContext = ScopeContext & Pick<Model, "traffic">;

export interface OperatedCluster extends ActorContext, Pick<ScenarioSpec, "provider"> {
  readonly policyOf: PolicyLookup;
  readonly addedNodes: AddedNodes["byStep"];
  /** The workloads that the cluster's `replicas` has reduced. */
  readonly fullSizes: readonly WorkloadSize[];
}

/** Compiles the actors. `place` is the location of `spec` in the scenario file, for error messages. */
export function compileActors(
  input: readonly ActorInput[],
  shared: ActorContext,
  clusters: readonly OperatedCluster[],
  place: Place,
  problems: Problems,
): ActorModel[] {
  const known = clusterNames(shared.topology);
  const names = new Set<string>();
  return input.map((actor, index) => {
    const at = placeBelow(place, "actors", index);
    if (names.has(actor.name)) {
      addProblem(
        at,
        ["name"],
        { message: "expected each actor to have a unique name", value: actor.name },
        problems,
      );
    }
    names.add(actor.name);
    if (actor.cluster !== undefined && !known.includes(actor.cluster))
      addUnknown(at, ["cluster"], { what: "a cluster", value: actor.cluster, known }, problems);
    const steps = actor.do.flatMap(
      (step, nth) => compileStep(step, actor, shared, clusters, placeBelow(at, "do", nth), problems) ?? [],
    );
    checkAwaitedActors(actor, input, at, problems);
    const watched = watchedCluster(actor, known, at, problems);
    const trigger = triggerOf(actor, clusters[watched] ?? shared, placeBelow(at, "when"), problems);
    const watchedOne = clusters[watched];
    if (trigger.kind === "etcdNoSpace" && watchedOne !== undefined)
      checkDatabase(watchedOne, true, placeBelow(at, "when", "etcdNoSpaceFor"), problems);
    const actsOnData =
      trigger.kind !== "at" && actor.do.some((step) => DATA_STEPS.some((kind) => step[kind]));
    if ((trigger.kind === "outage" || actsOnData) && actor.after === undefined) {
      const message = "expected after, the time that people need to decide, because it has no default";
      addProblem(at, [], { message }, problems);
    }
    const cluster = clusters.length > 1 && watched >= 0 && { cluster: watched };
    const onlyWith = actor.onlyWith
      ?.flatMap((scope, nth) => resolveScope(scope, shared, placeBelow(at, "onlyWith", nth), problems))
      .flatMap(({ targets }) => targets);
    return {
      name: actor.name,
      trigger,
      ...cluster,
      ...(onlyWith && { onlyWith }),
      afterUs: variateUs(actor.after ?? "0s"),
      steps,
    };
  });
}

function checkAwaitedActors(
  actor: ActorInput,
  all: readonly ActorInput[],
  place: Place,
  problems: Problems,
): void {
  for (const [nth, { waitUntil }] of actor.do.entries()) {
    const value = waitUntil?.finished;
    if (value === undefined) continue;
    const known = all.flatMap((one) => (one === actor ? [] : one.name));
    if (!known.includes(value))
      addUnknown(
        place,
        ["do", nth, "waitUntil", "finished"],
        { what: "another actor", value, known },
        problems,
      );
  }
}

/** Returns -1 if the trigger watches no cluster. */
function watchedCluster(
  actor: ActorInput,
  names: readonly string[],
  place: Place,
  problems: Problems,
): number {
  if (!watchesCluster(actor)) return -1;
  if (actor.cluster !== undefined) return names.indexOf(actor.cluster);
  return onlyCluster(names, "on this actor", placeBelow(place, "when"), problems);
}

function compileStep(
  step: StepInput,
  actor: ActorInput,
  shared: ActorContext,
  clusters: readonly OperatedCluster[],
  place: Place,
  problems: Problems,
): ActorStep | undefined {
  checkDuration(step, place, problems);
  const duration = step.duration !== undefined && { takesUs: variateUs(step.duration) };
  if (step.cluster !== undefined && (!needsCluster(step) || step.scaleUp !== undefined)) {
    const message = "expected no cluster, because this step names its place itself, or needs none";
    addProblem(place, ["cluster"], { message, value: step.cluster }, problems);
  }
  if (!needsCluster(step)) {
    const compiled = sharedStepOf(step, shared, place, problems);
    return compiled && { ...compiled, ...duration };
  }
  const index = clusterIndexOf(step, actor, clusterNames(shared.topology), place, problems);
  const cluster = clusters[index];
  const compiled = cluster && stepOf(step, cluster, place, problems);
  if (compiled === undefined) return undefined;
  const isObserved =
    ("nodes" in compiled && compiled.nodes === "observed") ||
    ("member" in compiled && compiled.member === "observed");
  if (isObserved && actor.when === undefined) {
    const message = 'expected an explicit target, because "observed" needs a `when` condition';
    addProblem(place, [], { message }, problems);
  }
  const usesTrigger = isObserved || (compiled.kind === "deletePods" && compiled.of === undefined);
  if (usesTrigger && clusters.length > 1 && (step.cluster ?? actor.cluster) !== actor.cluster) {
    const message = "expected the actor's cluster, because the step acts on what has triggered it";
    addProblem(place, ["cluster"], { message, value: step.cluster }, problems);
  }
  return { ...compiled, ...duration, ...(clusters.length > 1 && { cluster: index }) };
}

function checkDuration(step: StepInput, place: Place, problems: Problems): void {
  if (step.duration === undefined && step.addNodes !== undefined) {
    const message = "expected duration, the time until the new nodes register, because it has no default";
    addProblem(place, [], { message }, problems);
  }
  if (step.duration !== undefined && (step.wait ?? step.waitUntil) !== undefined)
    addProblem(
      place,
      ["duration"],
      { message: "expected no duration for a wait; add a step wait instead" },
      problems,
    );
}

type Condition = Exclude<
  keyof NonNullable<ActorInput["when"]>,
  "rolloutFailed" | "serviceDown" | "unreachable" | "dataDamaged"
>;

const TRIGGER_KINDS: Readonly<Record<Condition, TriggerKind>> = {
  nodeNotReadyFor: "nodeNotReady",
  podTerminatingFor: "podTerminating",
  podPendingFor: "podPending",
  noEtcdLeaderFor: "noEtcdLeader",
  etcdMemberDownFor: "etcdMemberDown",
  etcdNoSpaceFor: "etcdNoSpace",
};

function triggerOf(
  { at, when }: ActorInput,
  cluster: ActorContext,
  place: Place,
  problems: Problems,
): ActorModel["trigger"] {
  if (when?.rolloutFailed !== undefined) {
    scalableOf(when.rolloutFailed, "Deployment", cluster.loaded, place, "rolloutFailed", problems);
    return { kind: "rolloutFailed", of: fullReference(when.rolloutFailed) };
  }
  if (when?.serviceDown !== undefined) {
    const { service, below, for: length } = when.serviceDown;
    const name = serviceOf(service, cluster, placeBelow(place, "serviceDown", "service"), problems);
    const state = {
      kind: "serviceDown",
      ...name,
      ...(below !== undefined && { below: fractionOf(below) }),
    } as const;
    return { kind: "outage", state, forUs: durationUs(length) };
  }
  if (when?.dataDamaged !== undefined) {
    const { of, for: length = "0s" } = when.dataDamaged;
    return {
      kind: "outage",
      state: { kind: "dataDamaged", of: fullReference(of) },
      forUs: durationUs(length),
    };
  }
  if (when?.unreachable !== undefined) {
    const { location, from, unless, for: length } = when.unreachable;
    const centres = centresOf(location, cluster, placeBelow(place, "unreachable", "location"), problems);
    const outside = (field: string, value: string): readonly number[] => {
      const at = placeBelow(place, "unreachable", field);
      const others = centresOf(value, cluster, at, problems);
      if (others.some((one) => centres.includes(one)))
        addProblem(at, [], { message: `expected a location outside ${location}`, value }, problems);
      return others;
    };
    const state = {
      kind: "unreachable",
      centres,
      ...(from !== undefined && { from: outside("from", from) }),
      ...(unless !== undefined && { unless: outside("unless", unless) }),
    } as const;
    return { kind: "outage", state, forUs: durationUs(length) };
  }
  if (when !== undefined) {
    const condition = keysGiven(when)[0] as Condition;
    return { kind: TRIGGER_KINDS[condition], forUs: durationUs(when[condition] ?? "0s") };
  }
  const times = typeof at === "string" ? [at] : (at ?? []);
  return { kind: "at", timesUs: times.map(durationUs).sort((a, b) => a - b) };
}

function kindOf(step: StepInput): Exclude<keyof StepInput, "duration" | "cluster"> {
  return keysGiven(step).find((one) => one !== "duration" && one !== "cluster") as ReturnType<typeof kindOf>;
}

/** Compiles a step that is sent to no cluster. */
function sharedStepOf(
  step: StepInput,
  shared: ActorContext,
  place: Place,
  problems: Problems,
): ActorStep | undefined {
  const key = kindOf(step);
  const at = placeBelow(place, key);
  const onData = DATA_STEPS.find((kind) => kind === key);
  if (onData !== undefined)
    return dataStepOf(onData, step[onData] ?? { of: "" }, shared.topology, at, problems);
  if (key === "shiftTrafficFrom" || key === "restoreTrafficTo")
    return { kind: key, centres: centresOf(step[key] ?? "", shared, at, problems) };
  if (key === "wait") return { kind: key, forUs: durationUs(step.wait ?? "0s") };
  const state = awaitedStateOf(step.waitUntil ?? {}, shared, at, problems);
  return state && { kind: "waitUntil", state };
}

function stepOf(
  step: StepInput,
  cluster: OperatedCluster,
  place: Place,
  problems: Problems,
): ActorStep | undefined {
  if (step.fence) return etcdFenceOf(step.fence.in, cluster, placeBelow(place, "fence", "in"), problems);
  const key = kindOf(step) as Exclude<ReturnType<typeof kindOf>, SharedStep>;
  switch (key) {
    case "waitUntil":
      return sharedStepOf(step, cluster, place, problems);
    case "addNodes": {
      const added = cluster.addedNodes.get(step) ?? [];
      const centre = cluster.topology.nodes[added[0] ?? -1]?.centre;
      return centre === undefined ? undefined : { kind: key, centre, added };
    }
    case "scaleUp": {
      const message = "expected a cluster whose replicas reduces a workload";
      if (cluster.fullSizes.length === 0 && cluster.loaded.complete)
        addProblem(place, [key], { message, value: step.scaleUp }, problems);
      return { kind: key, sizes: cluster.fullSizes };
    }
    case "reconfigure": {
      const { nodeMonitorGracePeriod: grace, policy } = step.reconfigure ?? {};
      if (grace !== undefined) return { kind: key, nodeMonitorGracePeriodUs: durationUs(grace) };
      const found = cluster.policyOf(policy ?? "", placeBelow(place, key, "policy"));
      return found && { kind: key, policy: found };
    }
    case "deletePods": {
      const { of, in: location, force = false, claims } = step.deletePods ?? {};
      if (claims) checkClaims(of, force, cluster.loaded, placeBelow(place, key), problems);
      const pods = of === undefined ? undefined : fullReference(of);
      const centres = location && centresOf(location, cluster, placeBelow(place, key, "in"), problems);
      return {
        kind: "deletePods",
        of: pods,
        force,
        ...(claims && { claims }),
        ...(centres && { in: centres }),
      };
    }
    case "scale": {
      const { of, replicas } = step.scale ?? { of: "", replicas: 0 };
      const found = scalableOf(of, undefined, cluster.loaded, placeBelow(place, "scale"), "of", problems);
      return found && { kind: "scale", ...found, replicas };
    }
    case "rolloutUndo": {
      const input = step.rolloutUndo ?? "";
      const found = scalableOf(input, "Deployment", cluster.loaded, place, "rolloutUndo", problems);
      return found && { kind: "rolloutUndo", ...found };
    }
    case "rolloutRestart":
      return { kind: key, workloads: restartedWorkloads(step[key] ?? [], cluster.loaded, place, problems) };
    case "upgrade": {
      const { nodes = "observed", duration, concurrency, maxSurge, drainTimeout } = step.upgrade ?? {};
      const isByProvider = cluster.provider !== undefined && concurrency === undefined;
      const upgrade = {
        kind: key,
        durationUs: variateUs(duration ?? "5m"),
        concurrency: maxSurge ?? concurrency ?? 1,
        ...(maxSurge === undefined ? {} : ({ surge: true } as const)),
        ...(isByProvider && { byProvider: { hasDuration: duration !== undefined } }),
        ...(drainTimeout !== undefined && { drainTimeoutUs: durationUs(drainTimeout) }),
      } as const;
      if (nodes === "observed") return { ...upgrade, nodes };
      const at = placeBelow(place, key, "nodes");
      const targets = Array.isArray(nodes)
        ? nodes.flatMap((scope, nth) => nodeTargets(scope, cluster, placeBelow(at, nth), problems))
        : nodeTargets(nodes, cluster, at, problems);
      return { ...upgrade, nodes: targets };
    }
    case "promote":
    case "removeMember":
    case "addMember":
    case "backup":
    case "forceNewCluster": {
      const input = step[key] ?? "";
      if (key === "removeMember" && input === "observed") return { kind: key, member: "observed" };
      if (key === "addMember" && input === "all" && cluster.controlPlane.etcd.members.length > 0)
        return { kind: key, member: "all" };
      const member = memberOf(input, cluster, place, [key], problems);
      return member === undefined ? undefined : { kind: key, member };
    }
    case "deleteKeys":
    case "compact":
    case "disarm":
      checkDatabase(cluster, true, placeBelow(place, key), problems);
      return key === "deleteKeys" ? deleteKeysCommand(step.deleteKeys ?? 0) : { kind: key };
    case "defragment":
      return defragmentStepOf(step.defragment ?? {}, cluster, placeBelow(place, key), problems);
    case "restore": {
      const found = (step.restore ?? []).flatMap((input, nth) => {
        return memberOf(input, cluster, place, [key, nth], problems) ?? [];
      });
      return { kind: key, members: [...new Set(found)] };
    }
    default: {
      const scope = step[key];
      if (scope === "observed") return { kind: key, nodes: "observed" };
      return { kind: key, nodes: nodeTargets(scope ?? {}, cluster, placeBelow(place, key), problems) };
    }
  }
}

/** kubectl restarts only these three kinds, and refuses a paused Deployment (polymorphichelpers/objectrestarter.go). */
function restartedWorkloads(
  input: string | readonly string[],
  { objects, complete }: ScenarioObjects,
  place: Place,
  problems: Problems,
): RestartedWorkload[] {
  const restartable = objects.filter(
    (object) => object.kind === "Deployment" || object.kind === "StatefulSet" || object.kind === "DaemonSet",
  );
  const references = [input].flat().map(fullReference);
  return references.flatMap((value, nth): RestartedWorkload | [] => {
    const path = typeof input === "string" ? ["rolloutRestart"] : ["rolloutRestart", nth];
    const found = restartable.find((object) => subjectOf(object) === value);
    if (found === undefined) {
      const [what, known] = ["a Deployment, StatefulSet or DaemonSet", restartable.map(subjectOf)];
      if (complete) addUnknown(place, path, { what, value, known }, problems);
      return [];
    }
    if (found.kind === "Deployment" && found.paused)
      addProblem(place, path, { message: "expected a Deployment that is not paused", value }, problems);
    const { namespace, name } = found.metadata;
    return references.indexOf(value) === nth ? { kind: found.kind, namespace, name } : [];
  });
}

function etcdFenceOf(value: string, cluster: OperatedCluster, place: Place, problems: Problems): ActorStep {
  const centres = centresOf(value, cluster, place, problems);
  const members = cluster.controlPlane.etcd.members.flatMap(({ centre }, member) =>
    centres.includes(centreAt(cluster, centre)) ? member : [],
  );
  if (centres.length > 0 && members.length === 0)
    addProblem(place, [], { message: "expected a location that has etcd members", value }, problems);
  return { kind: "fenceEtcd", centres, members };
}

function defragmentStepOf(
  input: NonNullable<StepInput["defragment"]>,
  cluster: OperatedCluster,
  place: Place,
  problems: Problems,
): ActorStep {
  checkDatabase(cluster, input.for === undefined, place, problems);
  if (input.for === undefined)
    addAssumption(place, [], `Defragmenting an etcd member ${DEFRAGMENTATION_ASSUMPTION}`, problems, KEY);
  const member =
    input.member === undefined ? undefined : memberOf(input.member, cluster, place, ["member"], problems);
  return {
    kind: "defragment",
    ...(member !== undefined && { member }),
    ...(input.for !== undefined && { forUs: durationUs(input.for) }),
  };
}

/** Reports a step or trigger that needs etcd's database, or also its size, where the scenario has none. */
function checkDatabase(
  { controlPlane }: ActorContext,
  needsSize: boolean,
  place: Place,
  problems: Problems,
): void {
  if (controlPlane.mode === "ideal" || controlPlane.etcd.members.length === 0) {
    const message =
      "expected a control plane with etcd members, because the database of a managed, external or ideal one is not simulated";
    addProblem(place, [], { message }, problems);
  } else if (needsSize && controlPlane.etcd.database === undefined) {
    const message =
      "expected a size for the database: liveData, fileSize, growth or rewrites in controlPlane.etcd";
    addProblem(place, [], { message }, problems);
  }
}

/** Every cluster knows all centres, sites and racks, but a step reaches only the nodes of its own. */
function nodeTargets(...[scope, cluster, place, problems]: Parameters<typeof resolveScope>): FailureTarget[] {
  const { topology } = cluster;
  const targets = resolveScope(scope, cluster, place, problems).flatMap((group) => group.targets);
  const hasNodes = (target: FailureTarget): boolean =>
    topology.nodes.some(({ centre, rack }) => {
      if (target.kind === "centre") return centre === target.centre;
      if (target.kind === "site") return topology.centres[centre]?.site === target.site;
      return target.kind !== "rack" || rack === target.rack;
    });
  if (clusterNames(topology).length > 1 && !targets.every(hasNodes)) {
    const message =
      "expected a place that has nodes of this step's cluster; to act on another cluster, set the step's field cluster";
    addProblem(place, [], { message, value: scope.centre ?? scope.site ?? scope.rack }, problems);
  }
  return targets;
}

/** Without `force`, a Deployment would replace its pod while the old claim still exists. */
function checkClaims(
  of: string | undefined,
  force: boolean,
  { objects, complete }: ScenarioObjects,
  place: Place,
  problems: Problems,
): void {
  const owner = fullReference(of ?? "").replace(/^pod(\/.*)-\d+$/, "statefulset$1");
  const hasClaims = objects.some(
    (one) => subjectOf(one) === owner && hasRenewableClaims(one) && (force || one.kind !== "Deployment"),
  );
  const message =
    "expected a StatefulSet with volumeClaimTemplates or one of its pods, or with force a Deployment with a claim, because claims is set";
  if (!hasClaims && complete) addProblem(place, ["of"], { message, value: of }, problems);
}

export function hasRenewableClaims(object: KubernetesObject): boolean {
  const field = object.kind === "Deployment" ? "claimName" : "volumeClaimTemplate";
  return podSpecOf(object)?.volumes.some((volume) => volume[field]) === true;
}

function awaitedStateOf(
  { reachable, serviceUp, podsReady, nodesReady, finished }: NonNullable<StepInput["waitUntil"]>,
  cluster: ActorContext,
  place: Place,
  problems: Problems,
): AwaitedState | undefined {
  if (finished !== undefined) return { kind: "finished", actor: finished };
  if (reachable !== undefined)
    return {
      kind: "reachable",
      centres: centresOf(reachable, cluster, placeBelow(place, "reachable"), problems),
    };
  if (serviceUp !== undefined)
    return { kind: "serviceUp", ...serviceOf(serviceUp, cluster, placeBelow(place, "serviceUp"), problems) };
  if (podsReady !== undefined) {
    const found = scalableOf(podsReady, undefined, cluster.loaded, place, "podsReady", problems);
    return found && { kind: "podsReady", ...found };
  }
  if (nodesReady === undefined) {
    if (cluster.controlPlane.etcd.members.length === 0) {
      const message = "expected a control plane with etcd members, because a managed one always has a leader";
      addProblem(place, ["etcdHasLeader"], { message }, problems);
    }
    return { kind: "etcdHasLeader" };
  }
  return {
    kind: "nodesReady",
    nodes: nodeTargets(nodesReady, cluster, placeBelow(place, "nodesReady"), problems),
  };
}

/** Only a Service with users has a success rate. */
function serviceOf(
  value: string,
  { traffic, loaded }: ActorContext,
  place: Place,
  problems: Problems,
): ServiceName {
  const [name = "", namespace = "default"] = value.split("/").reverse();
  const known = traffic.map((users) => `${users.namespace}/${users.service}`);
  if (loaded.complete && !known.includes(`${namespace}/${name}`))
    addUnknown(place, [], { what: "a Service with traffic", value, known }, problems);
  return { namespace, name };
}

/**
 * Returns the index of the etcd member with this name. If there is none, it reports an error at the path
 * `steps` below `place`.
 */
function memberOf(
  input: string,
  { controlPlane }: ScopeContext,
  place: Place,
  steps: readonly (string | number)[],
  problems: Problems,
): number | undefined {
  const { members } = controlPlane.etcd;
  const member = members.findIndex(({ name }) => name === input);
  if (member >= 0) return member;
  const known = members.map(({ name }) => name);
  addUnknown(place, steps, { what: "an etcd member", value: input, known, isGenerated: true }, problems);
  return undefined;
}

/**
 * Finds the scalable workload that `input` names. If `controller` is given, only the workloads that this
 * controller manages are searched. An unknown name is reported at `field` below `place`.
 */
function scalableOf(
  input: string,
  controller: WorkloadController | undefined,
  { objects, complete }: ScenarioObjects,
  place: Place,
  field: string,
  problems: Problems,
): Pick<Extract<ActorStep, { kind: "scale" }>, "workload" | "namespace" | "name"> | undefined {
  const of = fullReference(input);
  const known = objects.filter(isScalable).flatMap((object) => {
    if (controller !== undefined && managedBy(controller, object) === undefined) return [];
    const { namespace, name } = object.metadata;
    return [{ workload: object.kind, namespace, name, key: subjectOf(object) }];
  });
  const found = known.find(({ key }) => key === of);
  if (found !== undefined) {
    const { workload, namespace, name } = found;
    return { workload, namespace, name };
  }
  const what = controller === undefined ? "a workload with replicas" : `a ${controller}`;
  if (complete) addUnknown(place, [field], { what, value: of, known: known.map(({ key }) => key) }, problems);
  return undefined;
}
