/**
 * Compiles `spec.failures`. It resolves each scope to its targets, and expands a scope such as `eachNode`
 * into one failure per target.
 */

import { FAILURE_KINDS, hasTrait } from "../../base/failures/failure-kinds.ts";
import type { FailureParameters } from "../../base/failures/fault-injector.ts";
import { releasedFailureKind } from "../../base/failures/released-kinds.ts";
import { type FailureTarget, isMachine } from "../../base/failures/targets.ts";
import { parseSubject } from "../../base/metrics/subject.ts";
import type { Variate } from "../../base/units/variate.ts";
import type { ApplicationModel } from "../../cluster/applications/rules/model.ts";
import { type PlacedStoreModel, placesOf } from "../../cluster/applications/rules/places.ts";
import type { EntryPointHost } from "../../cluster/entry-points/rules/model.ts";
import type { ControlPlaneModel } from "../../cluster/model/control-plane.ts";
import type { DataModel } from "../../cluster/model/data.ts";
import type { FailureModel } from "../../cluster/model/failures.ts";
import type { Model } from "../../cluster/model/model.ts";
import { clusterAt, locationName } from "../../cluster/network/rules/locations.ts";
import { quantile } from "../../engine/variates.ts";
import type { Problems } from "../../kube/read/problems.ts";
import { isWorkload, subjectOf } from "../../kube/rules/workload-kinds.ts";
import { clusterNames, type Topology } from "../../topology/topology.ts";
import { PUBLISHED_RATES } from "../defaults.ts";
import { targetInSeparateRuns } from "../failure-classes.ts";
import { PARAMETER_GROUPS } from "../failure-parameters.ts";
import { keysGiven } from "../fields.ts";
import { durationUs, fullReference, variateUs } from "../scalars.ts";
import type { FailureInput, ScopeInput } from "../schema/failures.ts";
import type { ScenarioSpec } from "../schema/scenario.ts";
import { addProblem, addUnknown, type Place, placeBelow } from "../shape.ts";
import { resolveDamagedStore } from "./data-damage.ts";
import type { ScenarioObjects } from "./objects.ts";

const NO_ETCD_MEMBERS =
  "expected a control plane with etcd members, but a managed or external etcd is not simulated";

/**
 * A failure with `expected` rates is repaired at this quantile of its time to repair. Its few runs stand for all
 * occurrences, so a repair that is short by chance must not shorten its RTO.
 */
const LONG_REPAIR_QUANTILE = 0.99;

/** Targets that fail together, and the name of the group. */
interface TargetGroup {
  readonly name: string;
  readonly targets: readonly FailureTarget[];
  readonly controlPlaneOf?: string;
}

/** The parts of the cluster that the `scope` of a failure can refer to. */
export interface ScopeContext {
  readonly topology: Topology;
  readonly controlPlane: ControlPlaneModel;
  readonly loaded: Pick<ScenarioObjects, "objects" | "complete">;
  readonly entryPointHosts: readonly EntryPointHost[];
  readonly placedStores?: readonly PlacedStoreModel[] | undefined;
  readonly applications?: readonly ApplicationModel[] | undefined;
  readonly data?: readonly DataModel[] | undefined;
}

/** Adds the failures to a model that is otherwise complete, because they can name its stores. */
export function withFailures(
  model: Model,
  { failures = [] }: ScenarioSpec,
  cluster: ScopeContext,
  { place, problems }: { readonly place: Place; readonly problems: Problems },
): Model {
  const { placedStores, applications, data } = model;
  const scope = { ...cluster, placedStores, applications, data };
  return { ...model, failures: compileFailures(failures, scope, place, problems) };
}

/** Compiles the failures. `place` is the location of `spec` in the scenario file, for error messages. */
export function compileFailures(
  input: readonly FailureInput[],
  cluster: ScopeContext,
  place: Place,
  problems: Problems,
): FailureModel[] {
  const names = new Set(input.flatMap(({ name }) => (name === undefined ? [] : [name])));
  return input.flatMap((failure, index) => {
    const at = placeBelow(place, "failures", index, "scope");
    const each = keysGiven(failure.scope).some((key) => key.startsWith("each"));
    // A run of its own would test nothing for a node that a runbook has yet to add.
    const isAbsent = (target: FailureTarget): boolean =>
      target.kind === "node" && cluster.topology.nodes[target.node]?.isAdded === true;
    const groups = resolveScope(failure.scope, cluster, at, problems).filter(
      ({ targets }) => !(each && failure.separateRuns === true && targets.some(isAbsent)),
    );
    return inCluster(groups, failure, cluster.topology, placeBelow(place, "failures", index), problems).map(
      (group) => {
        const base = failure.name ?? `${releasedFailureKind(failure.kind)}-${group.name}`;
        const targetName = failure.separateRuns === true ? targetInSeparateRuns(group.name) : group.name;
        const fullName = each && failure.name !== undefined ? `${base}/${targetName}` : base;
        const name = failure.name !== undefined && !each ? fullName : uniqueName(fullName, names);
        names.add(name);
        return { ...failureModel(failure, group), name };
      },
    );
  });
}

/** Confines the targets that name a workload to the pods of the failure's `cluster`. */
function inCluster(
  groups: readonly TargetGroup[],
  { cluster: value }: FailureInput,
  topology: Topology,
  place: Place,
  problems: Problems,
): readonly TargetGroup[] {
  if (value === undefined) return groups;
  const known = clusterNames(topology);
  const cluster = known.indexOf(value);
  const namesPods = (target: FailureTarget) => target.kind === "nodeOf" || target.kind === "podsOf";
  if (cluster < 0) addUnknown(place, ["cluster"], { what: "a cluster", value, known }, problems);
  else if (groups.some(({ targets }) => !targets.some(namesPods))) {
    const message =
      "expected cluster only with the scopes nodeOf, containersOf and sandboxesOf; a whole cluster fails with scope.cluster";
    addProblem(place, ["cluster"], { message, value }, problems);
  }
  return groups.map(({ name, targets }) => ({
    name: `${name}-in-${value}`,
    targets: targets.map((target) => (namesPods(target) ? { ...target, cluster } : target)),
  }));
}

/** Rounds up the number of runs, so that each failure with `separateRuns` gets the same number. */
export function replicationsFor(wanted: number, failures: readonly FailureModel[]): number {
  const turns = Math.max(1, failures.filter(({ separateRuns }) => separateRuns).length);
  return Math.ceil(wanted / turns) * turns;
}

function uniqueName(wanted: string, taken: ReadonlySet<string>): string {
  if (!taken.has(wanted)) return wanted;
  for (let ordinal = 2; ; ordinal++) {
    if (!taken.has(`${wanted}-${ordinal}`)) return `${wanted}-${ordinal}`;
  }
}

function failureModel(failure: FailureInput, group: TargetGroup): Omit<FailureModel, "name"> {
  const rates =
    failure.timeToFailure === "published"
      ? ratesOf(group.targets[0])
      : { failure: failure.timeToFailure, repair: undefined };
  const repair = failure.for ?? failure.timeToRepair ?? rates.repair;
  const timeToFailureUs = rates.failure === undefined ? undefined : variateUs(rates.failure);
  return {
    ...effectOf(failure, group.targets),
    targets: withCarrierLoss(group.targets, failure).map((target) =>
      target.kind === "podsOf" && repair !== undefined ? { ...target, untilRepair: true } : target,
    ),
    ...(group.controlPlaneOf !== undefined && { controlPlaneOf: group.controlPlaneOf }),
    ...(failure.separateRuns === true && { separateRuns: true }),
    occurrence: occurrenceOf(failure, timeToFailureUs),
    ...(repair === undefined ? {} : repairOf(failure, timeToFailureUs, variateUs(repair))),
  };
}

/** Two descriptions of one failure get the same kind, so that results and objectives treat them alike. */
function effectOf(
  failure: FailureInput,
  targets: readonly FailureTarget[],
): Pick<FailureModel, "kind"> & FailureParameters {
  const { kind } = failure;
  if (hasTrait(kind, "isPowerLossOnMachines") && targets.every(isMachine)) return { kind: "power" };
  const group = FAILURE_KINDS[kind].parameters;
  const parameters: FailureParameters = group === undefined ? {} : PARAMETER_GROUPS[group].compile(failure);
  if (parameters.slow?.loss !== 1) return { kind, ...parameters };
  if (targets.every((target) => target.kind === "link")) return { kind: "linkDown" };
  return { kind: targets.every(isMachine) ? "isolate" : kind, ...parameters };
}

/** The targets of a failure with `carrier` are pairs: the direction from the first centre of a link, and the reverse. */
function withCarrierLoss(targets: readonly FailureTarget[], { carrier }: FailureInput): FailureTarget[] {
  return targets.map((target, index) => {
    const isLost = carrier === "lost" || (carrier === "lostAtOneEnd" && index % 2 === 0);
    return target.kind === "link" && isLost ? { ...target, losesCarrier: true } : target;
  });
}

/**
 * Returns the published failure and repair times for a kind of target. Other kinds of target fall back to the
 * times of a node, but validation has already rejected them.
 */
function ratesOf(target: FailureTarget | undefined): (typeof PUBLISHED_RATES)[keyof typeof PUBLISHED_RATES] {
  const kind = target?.kind ?? "node";
  return kind === "rack" || kind === "centre" || kind === "link"
    ? PUBLISHED_RATES[kind]
    : PUBLISHED_RATES.node;
}

function repairOf(
  { at }: FailureInput,
  timeToFailureUs: Variate | undefined,
  repairUs: Variate,
): Pick<FailureModel, "repairUs" | "expected"> {
  if (at === undefined || timeToFailureUs === undefined) return { repairUs };
  return withRates({ timeToFailureUs, repairUs });
}

/** The fields that these rates give to a failure at a fixed time. */
export function withRates(
  expected: NonNullable<FailureModel["expected"]>,
): Pick<FailureModel, "repairUs" | "expected"> {
  const value = Math.round(quantile(expected.repairUs, LONG_REPAIR_QUANTILE));
  return { repairUs: { kind: "constant", value }, expected };
}

/** There are no published rates for the loss of a site or a cluster, nor for the isolation of a centre. */
export function publishedRates({
  kind,
  targets,
}: Pick<FailureModel, "kind" | "targets">): FailureModel["expected"] {
  if (kind === "isolate" || targets[0]?.kind === "site" || targets[0]?.kind === "cluster") return undefined;
  const { failure, repair } = ratesOf(targets[0]);
  return { timeToFailureUs: variateUs(failure), repairUs: variateUs(repair) };
}

function occurrenceOf(
  failure: FailureInput,
  timeToFailureUs: Variate | undefined,
): FailureModel["occurrence"] {
  const { at, every, count = 1, start, notBefore } = failure;
  if (at === undefined && timeToFailureUs !== undefined)
    return { kind: "random", timeToFailureUs, notBeforeUs: durationUs(notBefore ?? "0") };
  if (every !== undefined) {
    const firstUs = durationUs(start ?? every);
    const timesUs = Array.from({ length: count }, (_, index) => firstUs + index * durationUs(every));
    return { kind: "at", timesUs };
  }
  const times = typeof at === "string" ? [at] : (at ?? []);
  return { kind: "at", timesUs: times.map(durationUs).sort((a, b) => a - b) };
}

interface NamedTarget {
  readonly name: string;
  readonly target: FailureTarget;
}

/**
 * A kind of failure target, such as nodes or racks. A scope selects either one target by name or all targets
 * of the kind.
 */
interface TargetKind {
  /**
   * The name of the kind, such as "etcd member". It is part of the default failure names in the results, so
   * it must not change.
   */
  readonly what: string;
  /** If set, error messages show this text instead of `what`. */
  readonly label?: string;
  readonly targetsOf: (
    topology: Topology,
    controlPlane: ControlPlaneModel,
    entryPointHosts: readonly EntryPointHost[],
  ) => readonly NamedTarget[];
}

const NODES: TargetKind = {
  what: "node",
  targetsOf: ({ nodes }) => nodes.map(({ name }, node) => ({ name, target: { kind: "node", node } })),
};
const RACKS: TargetKind = {
  what: "rack",
  targetsOf: ({ racks }) => racks.map(({ name }, rack) => ({ name, target: { kind: "rack", rack } })),
};
const CENTRES: TargetKind = {
  what: "centre",
  targetsOf: ({ centres }) =>
    centres.map(({ name }, centre) => ({ name, target: { kind: "centre", centre } })),
};
const SITES: TargetKind = {
  what: "site",
  targetsOf: ({ sites }) => sites.map(({ name }, site) => ({ name, target: { kind: "site", site } })),
};
const CLUSTERS: TargetKind = {
  what: "cluster",
  targetsOf: (topology) =>
    clusterNames(topology).map((name, cluster) => ({ name, target: { kind: "cluster", cluster } })),
};
const ETCD_MEMBERS: TargetKind = {
  what: "etcd member",
  targetsOf: (_, { etcd }) =>
    etcd.members.map(({ name }, member) => ({ name, target: { kind: "etcdMember", member } })),
};
const API_SERVERS: TargetKind = {
  what: "API server",
  targetsOf: (_, { apiServers }) =>
    apiServers.instances.map(({ name }, instance) => ({ name, target: { kind: "apiServer", instance } })),
};
const CONTROLLER_MANAGERS: TargetKind = {
  what: "controller manager",
  targetsOf: (topology, controlPlane) => candidatesOf("controllerManager", topology, controlPlane),
};
const SCHEDULERS: TargetKind = {
  what: "scheduler",
  targetsOf: (topology, controlPlane) => candidatesOf("scheduler", topology, controlPlane),
};

/** Lists the instances of a component with leader election. Each has the name of its centre or its node. */
function candidatesOf(
  kind: "controllerManager" | "scheduler",
  topology: Topology,
  controlPlane: ControlPlaneModel,
): NamedTarget[] {
  return [...new Set(controlPlane[kind].instances)].map((centre) => ({
    name: locationName({ topology, controlPlane }, centre),
    target: { kind, centre },
  }));
}

const ENTRY_POINT_HOSTS: TargetKind = {
  what: "host of an entry point",
  label: "entry point host",
  targetsOf: (_, __, entryPointHosts) =>
    entryPointHosts.map(({ name }, host) => ({ name, target: { kind: "entryPoint", host } })),
};

type LinkScope = "link" | "between" | "eachLink";
type StoreScope = "external" | "storageClass";
type PodScope = "containersOf" | "sandboxesOf";
type EachScope = "eachNode" | "eachRack" | "eachCentre" | "eachCluster" | "eachEtcdMember" | "eachApiServer";

const SINGLE_SCOPES: Readonly<
  Record<
    Exclude<
      keyof ScopeInput,
      LinkScope | EachScope | "all" | "nodeOf" | "data" | "controlPlane" | PodScope | StoreScope
    >,
    TargetKind
  >
> = {
  node: NODES,
  rack: RACKS,
  centre: CENTRES,
  site: SITES,
  cluster: CLUSTERS,
  etcdMember: ETCD_MEMBERS,
  apiServer: API_SERVERS,
  controllerManager: CONTROLLER_MANAGERS,
  scheduler: SCHEDULERS,
  entryPoint: ENTRY_POINT_HOSTS,
};

const EACH_SCOPES: Readonly<Record<EachScope, TargetKind>> = {
  eachNode: NODES,
  eachRack: RACKS,
  eachCentre: CENTRES,
  eachCluster: CLUSTERS,
  eachEtcdMember: ETCD_MEMBERS,
  eachApiServer: API_SERVERS,
};

export function resolveScope(
  scope: ScopeInput,
  cluster: ScopeContext,
  place: Place,
  problems: Problems,
): TargetGroup[] {
  const key = keysGiven(scope)[0] as keyof ScopeInput;
  const { topology, controlPlane, entryPointHosts } = cluster;
  const { centres } = topology;
  if ((key === "etcdMember" || key === "eachEtcdMember") && controlPlane.etcd.members.length === 0) {
    addProblem(place, [key], { message: NO_ETCD_MEMBERS }, problems);
    return [];
  }
  switch (key) {
    case "nodeOf": {
      const workload = fullReference(scope.nodeOf ?? "");
      if (!checkWorkloadExists(workload, cluster.loaded, placeBelow(place, key), problems)) return [];
      return [{ name: `node-of-${workload.replaceAll("/", "-")}`, targets: [{ kind: "nodeOf", workload }] }];
    }
    case "containersOf":
    case "sandboxesOf": {
      const workload = fullReference(scope[key] ?? "");
      if (!checkWorkloadExists(workload, cluster.loaded, placeBelow(place, key), problems)) return [];
      const what = key === "containersOf" ? "containers" : "sandboxes";
      return [
        {
          name: `${what}-of-${workload.replaceAll("/", "-")}`,
          targets: [{ kind: "podsOf", workload, what }],
        },
      ];
    }
    case "external":
    case "storageClass":
      return storeGroups(key, scope, cluster, place, problems);
    case "data": {
      const of = resolveDamagedStore(scope.data ?? "", cluster, placeBelow(place, key), problems);
      return of === undefined ? [] : [{ name: of.replaceAll("/", "-"), targets: [{ kind: "store", of }] }];
    }
    case "link":
    case "between": {
      const [[from = "", fromKey], [to = "", toKey]] =
        key === "link"
          ? ([
              [scope.link?.from, "from"],
              [scope.link?.to, "to"],
            ] as const)
          : ([
              [scope.between?.[0], 0],
              [scope.between?.[1], 1],
            ] as const);
      const a = find(centres, from, "centre", [key, fromKey], place, problems);
      const b = find(centres, to, "centre", [key, toKey], place, problems);
      if (a === undefined || b === undefined) return [];
      return linkGroups(a.id, b.id, key === "between", topology, place, problems);
    }
    case "controlPlane": {
      const names = clusterNames(topology).map((name, index) => ({ name, index }));
      const found = find(names, scope[key] ?? "", "cluster", [key], place, problems);
      if (found === undefined) return [];
      const { name, index } = found;
      return [{ name: `control-plane-${name}`, targets: processesOf(index, cluster), controlPlaneOf: name }];
    }
    case "all": {
      const parts = (scope.all ?? []).flatMap((one, nth) =>
        resolveScope(one, cluster, placeBelow(place, "all", nth), problems),
      );
      if (parts.length === 0) return [];
      const name = parts.map((part) => part.name).join("-and-");
      return [{ name, targets: parts.flatMap(({ targets }) => targets) }];
    }
    case "eachLink":
      return centres.flatMap((from) =>
        centres
          .slice(from.id + 1)
          .flatMap((to) => linkGroups(from.id, to.id, true, topology, place, problems)),
      );
    case "eachNode":
    case "eachRack":
    case "eachCentre":
    case "eachCluster":
    case "eachEtcdMember":
    case "eachApiServer": {
      const { what, targetsOf } = EACH_SCOPES[key];
      return targetsOf(topology, controlPlane, entryPointHosts).map((item) => groupOf(what, item));
    }
    default: {
      const { what, label = what, targetsOf } = SINGLE_SCOPES[key];
      const found = find(
        targetsOf(topology, controlPlane, entryPointHosts),
        scope[key] ?? "",
        label,
        [key],
        place,
        problems,
      );
      return found === undefined ? [] : [groupOf(what, found)];
    }
  }
}

function storeGroups(
  key: StoreScope,
  scope: ScopeInput,
  { placedStores = [], topology }: ScopeContext,
  place: Place,
  problems: Problems,
): TargetGroup[] {
  const input = scope[key] ?? "";
  const name = typeof input === "string" ? input : input.name;
  const kind = key.toLowerCase();
  const known = placedStores.map((one) => parseSubject(one.name)).filter((one) => one.kind === kind);
  if (!find(known, name, "store outside the cluster", [key], place, problems)) return [];
  const target = { kind: "store", of: `${kind}/${name}` } as const;
  if (typeof input === "string") return [{ name: `${kind}-${name}`, targets: [target] }];
  const places = placedStores.filter((one) => one.name === target.of).flatMap(placesOf);
  const own = topology.centres.filter(({ id }) => places.includes(id));
  const centre = find(own, input.centre, `centre of ${name}`, [key, "centre"], place, problems);
  return centre
    ? [{ name: `${kind}-${name}-in-${centre.name}`, targets: [{ ...target, centre: centre.id }] }]
    : [];
}

function processesOf(cluster: number, model: ScopeContext): FailureTarget[] {
  const { controlPlane } = model;
  const isOwn = ({ centre }: { readonly centre: number }): boolean => clusterAt(model, centre) === cluster;
  return [
    ...controlPlane.etcd.members.flatMap((one, member) =>
      isOwn(one) ? ({ kind: "etcdMember", member } as const) : [],
    ),
    ...controlPlane.apiServers.instances.flatMap((one, instance) =>
      isOwn(one) ? ({ kind: "apiServer", instance } as const) : [],
    ),
    ...(["controllerManager", "scheduler"] as const)
      .flatMap((kind) => [...new Set(controlPlane[kind].instances)].map((centre) => ({ kind, centre })))
      .filter(isOwn),
  ];
}

/**
 * Checks that the manifests define the workload. Any pod name is accepted, because the names of pods that
 * controllers create are known only during the run.
 */
function checkWorkloadExists(
  workload: string,
  { objects, complete }: ScopeContext["loaded"],
  place: Place,
  problems: Problems,
) {
  if (parseSubject(workload).kind === "pod") return true;
  const known = objects.flatMap((object) => (isWorkload(object) ? [subjectOf(object)] : []));
  if (known.includes(workload)) return true;
  if (complete)
    addUnknown(place, [], { what: "a workload in the manifests", value: workload, known }, problems);
  return false;
}

function groupOf(what: string, { name, target }: NamedTarget): TargetGroup {
  return { name: `${what.replaceAll(" ", "-")}-${name}`, targets: [target] };
}

/** Returns the item with this name, or reports an error if there is none. */
function find<Item extends { readonly name: string }>(
  targetsOf: readonly Item[],
  name: string,
  what: string,
  steps: readonly (string | number)[],
  place: Place,
  problems: Problems,
): Item | undefined {
  const found = targetsOf.find((item) => item.name === name);
  if (found !== undefined) return found;
  const known = targetsOf.map((item) => item.name);
  const isGenerated = steps[0] === "etcdMember";
  addUnknown(place, steps, { what: `${article(what)} ${what}`, value: name, known, isGenerated }, problems);
  return undefined;
}

function article(word: string): string {
  return /^[aeioAEIO]/.test(word) ? "an" : "a";
}

function linkGroups(
  from: number,
  to: number,
  both: boolean,
  { centres }: Topology,
  place: Place,
  problems: Problems,
): TargetGroup[] {
  if (from === to) {
    addProblem(place, [], { message: "expected two different centres" }, problems);
    return [];
  }
  const [a, b] = [centres[from]?.name, centres[to]?.name];
  const forward: FailureTarget = { kind: "link", from, to };
  if (!both) return [{ name: `link-${a}-to-${b}`, targets: [forward] }];
  return [{ name: `link-${a}-${b}`, targets: [forward, { kind: "link", from: to, to: from }] }];
}
