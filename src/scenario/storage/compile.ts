/** Compiles the StorageClasses whose replicas have places: those in `spec.storage`, and those that name their zones. */
import { listText } from "../../base/words.ts";
import { type PlacedStoreModel, storageWorkersIn } from "../../cluster/applications/rules/places.ts";
import type { StorageModel } from "../../cluster/model/storage.ts";
import type { KubernetesObject } from "../../kube/api/objects.ts";
import type { StorageClass } from "../../kube/api/storage.ts";
import { LABEL_ZONE } from "../../kube/api/well-known.ts";
import type { PodConfiguration } from "../../kube/read/pod-configuration.ts";
import { STORAGE_BY_PRODUCT } from "../../products/lists/storage.ts";
import { type Centre, clusterOfCentre, type Topology } from "../../topology/topology.ts";
import { addAssumption, DECIDING, KEY } from "../assumptions.ts";
import type { ObjectContext } from "../compile/objects.ts";
import { compilePlacedStore, type PlacedStoreSettings } from "../compile/placed-store.ts";
import type { ScenarioSpec } from "../schema/scenario.ts";
import type { StorageInput } from "../schema/storage.ts";
import { addProblem, addUnknown, placeBelow } from "../shape.ts";
import { workloadsOn } from "./class-workloads.ts";
import { declaredStore, volumeRuleOf } from "./volume-rules.ts";

/** The number of possible sets grows exponentially with the zones, and each set is simulated. */
const ZONES_MAX = 6;

interface Context extends Pick<ObjectContext, "place" | "problems" | "facts"> {
  readonly topology: Topology;
  readonly configuration: PodConfiguration;
}

export interface ClusterObjects {
  readonly cluster?: number | undefined;
  readonly objects: readonly KubernetesObject[];
}

export function compileStorage(
  { storage: inputs = [] }: ScenarioSpec,
  clusters: readonly ClusterObjects[],
  context: Context,
): { storage: StorageModel[]; stores: PlacedStoreModel[] } {
  checkClasses(inputs, clusters, context);
  const storage: StorageModel[] = [];
  const stores: PlacedStoreModel[] = [];
  for (const { cluster = 0, objects } of clusters)
    for (const object of objects.filter((one) => one.kind === "StorageClass")) {
      const className = object.metadata.name;
      const declared = inputs.find((one) => one.class === className);
      const input = entryForEveryZone(object, declared, { cluster, objects }, context) ?? declared;
      if (input === undefined && !object.replicas?.namesPlaces) continue;
      const workloads = workloadsOn(className, objects);
      if (input === undefined && workloads.length === 0) continue;
      const of = `storageclass/${className}`;
      const place = placeBelow(context.place, "storage", ...(declared ? [inputs.indexOf(declared)] : []));
      const own = storesOf(of, object, input, cluster, { ...context, place });
      if (own.length === 0) continue;
      const access = accessOf(object, input);
      if (access !== "anywhere" && workloads.length > 0) checkStandby(own, cluster, { ...context, place });
      const isShared = declared?.centres !== undefined;
      if (!isShared || storage.every((one) => one.of !== of)) stores.push(...own);
      const usesAnyReplica = volumeRuleOf(object)?.usesAnyReplica && access === "anywhere";
      storage.push({
        of,
        className,
        cluster,
        isShared,
        access: usesAnyReplica ? "anyReplica" : access,
        workloads,
      });
    }
  return { storage, stores };
}

/** Lets the scheduler use the volumes of a class with declared centres wherever they can be attached. */
export function withDeclaredStorage(
  objects: readonly KubernetesObject[],
  { storage }: ScenarioSpec,
): readonly KubernetesObject[] {
  if (storage === undefined) return objects;
  return objects.map((object) => {
    const input = storage.find((one) => one.class === object.metadata.name);
    if (object.kind !== "StorageClass" || input?.centres === undefined) return object;
    if (accessOf(object, input) === "anywhere") return { ...object, replication: "allZones" };
    const zones = [...new Set([...input.centres, ...(input.standby?.centres ?? [])])];
    // A new volume cannot begin on a standby.
    const first = { key: LABEL_ZONE, values: input.centres };
    const terms = object.allowedTopologies.length > 0 ? object.allowedTopologies : [[]];
    return {
      ...object,
      replication: "allZones",
      zones,
      allowedTopologies: terms.map((term) => [...term, first]),
    };
  });
}

/** Returns the entry that a setting of the class's product implies, if that needs a copy in every centre. */
function entryForEveryZone(
  object: StorageClass,
  declared: StorageInput | undefined,
  { cluster, objects }: ClusterObjects,
  { topology, configuration, facts, place, problems }: Context,
): StorageInput | undefined {
  if (declared?.replication !== undefined) return undefined;
  const { name } = object.metadata;
  const centres =
    declared?.centres ??
    topology.centres
      .filter(
        ({ id }) => clusterOfCentre(topology, id) === cluster && storageWorkersIn(id, topology).length > 0,
      )
      .map((one) => one.name);
  const areDeclared = declared?.centres !== undefined;
  const [setting] = Object.values(STORAGE_BY_PRODUCT).flatMap(
    (product) => product.settingNeedingEveryZone?.(object, configuration, centres.length, areDeclared) ?? [],
  );
  if (setting === undefined || workloadsOn(name, objects).length === 0 || !facts?.use("storeSetting"))
    return undefined;
  const text = `StorageClass ${name} is in ${setting}, so its volumes need ${listText([...new Set(centres)])}`;
  problems.assume({ text, file: place.document.file, field: "storage[].replication", ...DECIDING });
  return { ...declared, class: name, centres, replication: { mode: "sync" } };
}

function accessOf(
  { isNetworkStorage }: StorageClass,
  input: StorageInput | undefined,
): StorageModel["access"] {
  return input?.access ?? (input?.centres && !isNetworkStorage ? "replicaCentres" : "anywhere");
}

function checkClasses(
  inputs: readonly StorageInput[],
  clusters: readonly ClusterObjects[],
  { place, problems }: Context,
): void {
  for (const [index, input] of inputs.entries()) {
    const at = placeBelow(place, "storage", index);
    const value = input.class;
    const known = clusters.flatMap(({ objects }) =>
      objects.flatMap(({ kind, metadata }) => (kind === "StorageClass" ? metadata.name : [])),
    );
    if (!known.includes(value))
      addUnknown(at, ["class"], { what: "a StorageClass in the manifests", value, known }, problems);
    if (inputs.findIndex((one) => one.class === value) < index)
      addProblem(at, ["class"], { message: "expected each class only once", value }, problems);
    for (const field of ["witness", "election", "replication", "access"] as const)
      if (input.centres === undefined && input[field] !== undefined)
        addProblem(at, [field], { message: "expected this only together with centres" }, problems);
  }
}

/** A cluster that reaches only a standby could never create its volumes. */
function checkStandby(stores: readonly PlacedStoreModel[], cluster: number, context: Context): void {
  const isOwn = (centre: number): boolean => clusterOfCentre(context.topology, centre) === cluster;
  const message =
    "expected access: anywhere, because another cluster has only this standby, and importing a promoted volume is not simulated; also give its workloads acrossClusters.mode: independent in spec.data, and delay the promotion by the time that the import and the start of the pods take";
  if (stores.some(({ centres, standby }) => standby?.centres.some(isOwn) && !centres.some(isOwn)))
    addProblem(context.place, ["standby"], { message }, context.problems);
}

function storesOf(
  of: string,
  object: StorageClass,
  input: StorageInput | undefined,
  cluster: number,
  context: Context,
): PlacedStoreModel[] {
  const { topology, place, problems } = context;
  const rule = volumeRuleOf(object);
  const assume = (text: string): void =>
    addAssumption(place, [], `StorageClass ${object.metadata.name} ${text}`, problems, KEY);
  const compile = (settings: PlacedStoreSettings): PlacedStoreModel => {
    const { failover = settings.failover, standby } = input ?? {};
    if (input?.failover === undefined) assume(`pauses for ${failover} when it loses a replica`);
    const store = compilePlacedStore(of, { ...settings, failover, standby }, topology, place, problems);
    if (!rule?.isOnWorkers) return store;
    assume("keeps its replica in a centre while any worker there is up");
    if (rule.otherVoters === undefined || store.election !== "quorum") return { ...store, isOnWorkers: true };
    assume(rule.otherVoters.assumption);
    const witnesses = [...rule.otherVoters.centresOf(store, topology), ...store.witnesses];
    return { ...store, witnesses, isOnWorkers: true };
  };
  if (input?.centres !== undefined) {
    const usual = declaredStore(object, input.centres);
    const {
      witness,
      election = witness ? "quorum" : usual.election,
      replication = usual.replication,
    } = input;
    return [compile({ ...usual, witness, election, replication })];
  }
  if (input?.standby !== undefined && !rule?.isOnWorkers)
    addProblem(place, ["standby"], { message: "expected this only together with centres" }, problems);
  const all = topology.centres.filter((one) => (one.cluster ?? 0) === cluster);
  const allowed = allowedCentres(object, all, input !== undefined, context);
  const { replicas } = object;
  if (replicas === undefined || rule === undefined || allowed.length === 0) return [];
  const stores = rule.possibleStores(replicas.count, allowed, all).map(compile);
  if (!rule.followsPod && replicas.count < allowed.length)
    assume("has each volume in the zones that a failure harms most");
  return stores;
}

/** Returns the centres among which the product chooses, or none if they are not known. */
function allowedCentres(
  storageClass: StorageClass,
  all: readonly Centre[],
  isDeclared: boolean,
  { topology, place, problems }: Context,
): Centre[] {
  const { metadata, replicas } = storageClass;
  const refuse = (reason: string): Centre[] => {
    const fact = `StorageClass ${metadata.name} ${reason}`;
    const message = isDeclared
      ? `expected centres, because ${fact}`
      : `${fact}, so its replicas are not simulated; give their centres in a scenario's spec.storage`;
    addProblem(place, [], { message, ...(!isDeclared && { warning: "unplacedReplicas" }) }, problems);
    return [];
  };
  if (replicas === undefined) return refuse("does not say where its replicas are");
  const { zones } = replicas;
  const allowed = all.filter(({ id, name }) =>
    zones.length > 0 ? zones.includes(name) : topology.nodes.some(({ centre }) => centre === id),
  );
  if (allowed.length === 0)
    return zones.length === 0
      ? []
      : refuse(`names zones that match no centre of its cluster (${listText(zones)})`);
  if (allowed.length > ZONES_MAX) return refuse(`allows more than ${ZONES_MAX} zones`);
  const spansSites = volumeRuleOf(storageClass)?.spansSites;
  if (zones.length === 0 && !spansSites && new Set(allowed.map(({ site }) => site)).size > 1)
    return refuse("keeps a volume in one site, and does not say in which");
  const unknown = zones.filter((zone) => topology.centres.every(({ name }) => name !== zone));
  const message = `StorageClass ${metadata.name} gets no replica in the zones that match no centre (${listText(unknown)})`;
  if (unknown.length > 0) addProblem(place, [], { message, warning: "ignoredByCluster" }, problems);
  return allowed;
}
