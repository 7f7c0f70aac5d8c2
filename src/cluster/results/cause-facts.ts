/** Adds to the causes of failed requests the facts that do not change during a run. */

import { present } from "../../base/assert.ts";
import { hasTrait } from "../../base/failures/failure-kinds.ts";
import { failureNameOf } from "../../base/failures/occurrence-names.ts";
import type { CauseFacts, Recoveries } from "../../base/metrics/cause-facts.ts";
import { isSlowPath } from "../../base/metrics/cause-kinds.ts";
import type { CauseRow } from "../../base/metrics/causes.ts";
import { isOfClusterRole } from "../../base/metrics/conditions.ts";
import { isPlacedStore } from "../../base/metrics/subject.ts";
import type { Micros } from "../../base/units/time.ts";
import { ANNOTATION_REPLICAS_FIELD } from "../../kube/api/well-known.ts";
import { avoidsSecondPod } from "../../kube/api/workloads.ts";
import { selectsOnePod } from "../../kube/rules/service-clients.ts";
import { isScalable, podSpecOf, scaleTargetOf, subjectOf } from "../../kube/rules/workload-kinds.ts";
import type { TopologyNode } from "../../topology/topology.ts";
import { type ApplicationModel, type Quorum, quorumOf } from "../applications/rules/model.ts";
import { storeRulesOf } from "../applications/rules/places.ts";
import { majorityOf } from "../applications/rules/quorum.ts";
import { recoverySteps, type StoreLoss } from "../applications/rules/recovery-steps.ts";
import type { EntryPointModel } from "../entry-points/rules/model.ts";
import type { ClusterModel } from "../model/clusters.ts";
import type { Model } from "../model/model.ts";
import { usesEntryFailover } from "../model/network.ts";
import { lostCentresOf } from "../model/requirements.ts";
import { isForeign, nodeAt } from "../network/rules/locations.ts";
import type { PodRecord } from "../store/records.ts";
import type { ClusterStore } from "../store/store.ts";
import { orderedWaitFacts } from "./ordered-waits.ts";
import { moverBetweenClusters, partitionFacts } from "./partition-facts.ts";
import { type ConstrainedPod, Placements } from "./placement.ts";
import { safeguardsOf } from "./safeguards.ts";
import { failoverFacts, productsBySubject, storeTraits } from "./store-traits.ts";
import { timerFacts } from "./timer-facts.ts";

type PlacementFacts = Pick<CauseFacts, "placement" | "operator">;

/** Returns the nodes that a failure affected, given its name in failures.csv. */
type NodesOfFailure = (failure: string) => ReadonlySet<number> | undefined;

/** The objects, nodes and control plane that the facts describe: those of one of several clusters, or all. */
interface Scope extends Pick<ClusterModel, "model" | "sizes"> {
  readonly pods: readonly PodRecord[];
  /** What to add to a node's id in `model` to get that in the pods and the failures. */
  readonly firstNode: number;
}

export function withFacts(
  rows: readonly CauseRow[],
  model: Model,
  store: ClusterStore,
  nodesOf: NodesOfFailure,
): CauseRow[] {
  const finders = new Map<string | undefined, (row: CauseRow) => CauseFacts>();
  return rows.map((row) => {
    const find = finders.getOrInsertComputed(row.cluster, () =>
      factFinder(model, scopeOf(row, model, store), store, nodesOf),
    );
    const facts = find(row);
    return Object.keys(facts).length === 0 ? row : { ...row, facts };
  });
}

function scopeOf({ cluster: name }: CauseRow, set: Model, { pods }: ClusterStore): Scope {
  const own = set.clusters?.find((one) => one.name === name);
  if (own === undefined) return { model: set, pods, firstNode: 0 };
  return {
    ...own,
    pods: pods.filter(({ cluster }) => cluster === own.model.cluster),
    firstNode: own.offsets.node,
  };
}

function factFinder(
  model: Model,
  scope: Scope,
  store: ClusterStore,
  nodesOf: NodesOfFailure,
): (row: CauseRow) => CauseFacts {
  const own = scope.model;
  const { objects } = own;
  const bySubject = new Map(objects.map((object) => [subjectOf(object), object]));
  const stores = new Set(model.unreplicatedStores);
  const traits = storeTraits(model);
  const products = productsBySubject(model);
  const autoscalers = new Map(objects.map((object) => [scaleTargetOf(object), object]));
  const forOnePod = new Set(
    objects.filter((one) => one.kind === "Service" && selectsOnePod(one)).map(subjectOf),
  );
  const replicated = new Set(objects.filter((one) => isScalable(one) && one.replicas > 1).map(subjectOf));
  const redundant = new Set(
    model.network.entryPoints?.flatMap(({ name, hosts }) => (hosts.length > 1 ? `entryPoint/${name}` : [])),
  );
  // An operator acts only once Kubernetes has marked the pod not Ready.
  const direct = new Set(
    model.applications
      ?.flatMap(({ services, election }) => (election === "operator" ? [] : services))
      .flatMap(({ namespace, name, endpoints }) =>
        endpoints === "direct" ? `service/${namespace}/${name}` : [],
      ),
  );
  const { centres, nodes } = own.topology;
  const sites = new Set(centres.flatMap(({ id, site }) => (isForeign(own, id) ? [] : site)));
  const isHalfOfSites = (failure: string): boolean =>
    sites.size === 2 &&
    new Set([...(nodesOf(failure) ?? [])].flatMap((id) => nodes[id - scope.firstNode]?.centre ?? [])).size >
      1;
  const forPrimary = new Set(
    model.applications
      ?.flatMap(({ services }) => services)
      .flatMap(({ namespace, name, needs }) => (needs === "primary" ? `service/${namespace}/${name}` : [])),
  );
  const mirrored = new Set(
    model.data?.flatMap(({ of, source }) =>
      source &&
      (source.copies.some(({ mode }) => mode !== "async") ||
        !model.applications?.some(({ name }) => name === of))
        ? of
        : [],
    ),
  );
  const podsAt = podFinder(scope.pods);
  const placementFacts = placementFinder(model, scope, podsAt, nodesOf);
  const announcers = new Map(
    model.network.entryPoints?.flatMap(({ name, announcedBy }) =>
      announcedBy ? [[`entryPoint/${name}`, announcedBy]] : [],
    ),
  );
  const hasLostAllHosts = ({ object, failure }: CauseRow) => {
    if (failure === undefined) return false;
    const injected = model.failures.find(({ name }) => name === failureNameOf(failure));
    const lost = injected ? lostCentresOf(injected, model.topology) : [];
    // A host that is no node of the cluster fails with its centre.
    return model.network.entryPoints
      ?.find(({ name }) => `entryPoint/${name}` === object)
      ?.hosts.every(
        ({ node, centre }) =>
          nodesOf(failure)?.has(node) || lost.includes(model.topology.centres[centre]?.name ?? ""),
      );
  };
  const hasLostAllNodes = ({ kind, failure }: CauseRow): boolean => {
    if ((kind !== "entryPoint" && kind !== "noCentreLeft") || failure === undefined) return false;
    const injected = model.failures.find(({ name }) => name === failureNameOf(failure));
    // A standby cluster serves without any simulated node.
    if (injected === undefined || !hasTrait(injected.kind, "stopsNodes") || model.network.standby?.length)
      return false;
    const lost = nodesOf(failure);
    return model.topology.nodes.every(({ id }) => lost?.has(id));
  };
  const isReduced = ({ object, fromUs, untilUs, ongoing }: CauseRow): boolean => {
    const { initial = 0, full = 0 } = scope.sizes?.get(object) ?? {};
    return initial < full && podsAt([object], ongoing ? untilUs : fromUs).length < full;
  };
  const lostEndpoint = ({ failure }: CauseRow): string | undefined => {
    if (failure === undefined) return undefined;
    const { clients, instances } = own.controlPlane.apiServers;
    if (typeof clients !== "number") return undefined;
    const node = nodeAt(own, present(instances[clients], "an endpoint is a server").centre);
    return nodesOf(failure)?.has(scope.firstNode + node) ? own.topology.nodes[node]?.name : undefined;
  };
  return (row) => {
    const lostApiEndpoint = lostEndpoint(row);
    const [autoscaler, service] = [autoscalers.get(row.object), row.via ?? row.of];
    const isReplicated = replicated.has(row.object);
    // A selector that is simply wrong selects no pod from the start.
    const hasLostItsPod = row.kind === "noPods" && row.fromUs > model.warmUpUs;
    const runsIn = (workload: string, centre: number): boolean =>
      podsAt([workload], row.fromUs).some(({ node }) => model.topology.nodes[node]?.centre === centre);
    const storeTrait = traits.get(row.object);
    const object = bySubject.get(row.object);
    const runsAlone = !isReplicated && object?.kind === "Deployment" && avoidsSecondPod(object);
    const replicasField = object?.metadata.annotations[ANNOTATION_REPLICAS_FIELD];
    const partition = row.facts?.partition;
    const safeguards = safeguardsOf(row, model, bySubject);
    return {
      // The fault of a volume names its own product, which the workload's other volumes need not share.
      ...(products.has(row.object) && { products: products.get(row.object) ?? [] }),
      ...row.facts,
      ...(safeguards.length > 0 && { safeguards }),
      ...(stores.has(row.object) && { holdsData: true }),
      ...(lostApiEndpoint && { lostApiEndpoint }),
      ...(storeTrait && { storeTrait }),
      ...failoverFacts(row, model),
      ...(own.controlPlane.isManaged && { isControlPlaneManaged: true }),
      ...(autoscaler && { autoscaler: subjectOf(autoscaler) }),
      ...(direct.has(service) && { hasDirectClients: true }),
      ...(replicasField && !isReplicated && { replicasField }),
      ...(runsAlone && { runsAlone }),
      ...(isReplicated && { isReplicated }),
      ...(redundant.has(row.object) && { hasSeveralHosts: true }),
      ...(redundant.has(row.object) && hasLostAllHosts(row) && { hasLostAllHosts: true }),
      ...(hasLostAllNodes(row) && { hasLostAllNodes: true }),
      ...(announcers.has(row.object) &&
        hasLostAllHosts(row) && { lostAnnouncers: announcers.get(row.object) }),
      ...timerFacts(row, model, bySubject.get(row.object)),
      ...orderedWaitFacts(
        row,
        bySubject.get(row.object),
        () => scope.pods.filter(({ workload }) => workload === row.object),
        row.failure === undefined ? undefined : nodesOf(row.failure),
      ),
      ...(forOnePod.has(service) && (isReplicated || hasLostItsPod) && { onePodService: service }),
      ...(row.kind === "entryFailover" && !usesEntryFailover(model.network) && { hasEntryPoints: true }),
      ...(isSlowPath(row.kind) &&
        (forPrimary.has(service) || isPlacedStore(row.object)) && { needsPrimary: true }),
      ...(row.facts?.outage && mirrored.has(row.object) && { hasCopies: true }),
      ...(row.facts?.outage && procedureFacts(row.object, model)),
      ...placementFacts(row),
      ...(row.kind === "brokenVersion" && stalledRolloutFacts(row, scope.pods, store)),
      ...(partition && partitionFacts(row, partition, model, store, runsIn)),
      ...(row.facts?.worksElsewhere && { usersMoveBy: moverBetweenClusters(model) }),
      ...(shiftWaitsForTtl(row, model) && { shiftWaitsForTtl: true }),
      ...(isReduced(row) && { isReduced: true }),
      ...(row.failure && isHalfOfSites(row.failure) && { lostOneOfTwoSites: true }),
      ...((row.failure ?? row.cluster) &&
        model.actors.length > 0 && { runbookSteps: stepsFor(row.object, model, own) }),
    };
  };
}

/** A TTL that is a smaller part of an outage is not worth any advice. */
const TTL_FRACTION_MIN = 0.1;

function shiftWaitsForTtl({ fromUs, untilUs }: CauseRow, { actors, network }: Model): boolean {
  const isLong = (entry: EntryPointModel): boolean =>
    entry.kind === "dns" && entry.ttlUs >= TTL_FRACTION_MIN * (untilUs - fromUs);
  return (
    network.entryPoints?.some(isLong) === true &&
    actors.some(({ steps }) => steps.some(({ kind }) => kind === "shiftTrafficFrom"))
  );
}

function stalledRolloutFacts(
  { object, effect, fromUs, untilUs }: CauseRow,
  pods: readonly PodRecord[],
  store: ClusterStore,
): Pick<CauseFacts, "lastHealthyPod"> {
  const onceReady = pods.filter(
    ({ workload, readyUs }) => workload === object && readyUs >= 0 && readyUs <= untilUs,
  );
  const isBroken = (pod: PodRecord): boolean => store.defectOf(pod) !== undefined;
  const leftUs = ({ deletingUs, endedUs }: PodRecord): Micros =>
    Math.min(untilUs, ...[deletingUs, endedUs].filter((us) => us >= 0));
  if (effect === "deadEndpoint" || onceReady.some((pod) => isBroken(pod) && leftUs(pod) >= fromUs)) return {};
  if (effect === "overload") return { lastHealthyPod: "serving" };
  const [last] = onceReady
    .filter((pod) => !isBroken(pod) && pod.readyUs <= fromUs)
    .sort((a, b) => leftUs(b) - leftUs(a));
  // A pod that stopped serving before it was deleted was not taken by that deletion.
  if (last === undefined || last.deletingUs < 0 || last.deletingUs > fromUs)
    return { lastHealthyPod: "lost" };
  if (last.disruptionReason === "EvictionByEvictionAPI") return { lastHealthyPod: "evicted" };
  return { lastHealthyPod: last.disruptionReason ? "lost" : "rolledOut" };
}

function stepsFor(name: string, model: Model, { cluster }: Model): string[] {
  const members = storeRulesOf(model).find((one) => one.name === name)?.members ?? [];
  return model.actors
    .flatMap(({ steps }) => steps)
    .filter((step) => cluster === undefined || (step.cluster ?? cluster) === cluster)
    .flatMap((step) =>
      !("of" in step) || members.some(({ workload }) => workload === step.of) ? step.kind : [],
    );
}

/** The advice may ask for a backup that the scenario does not have yet. */
function procedureFacts(name: string, model: Model): CauseFacts {
  const store = storeRulesOf(model).find((one) => one.name === name);
  if (store === undefined || (store.procedures === undefined && store.shards === undefined)) return {};
  const losses: Readonly<Record<keyof Recoveries, StoreLoss>> = {
    primary: { lacks: "primary" },
    quorum: { lacks: "quorum", hasBackup: true },
    cluster: { lacks: "cluster" },
    replica: { writes: "blocked" },
  };
  const entries = Object.entries(losses).flatMap(([lack, loss]) => {
    const step = recoverySteps(store, loss)?.steps.find((kind) => kind !== "fence");
    return step ? [[lack, step] as const] : [];
  });
  return { recoveries: Object.fromEntries(entries) };
}

/** Returns the pods of the workloads that were bound to a node at a time. */
type PodFinder = (workloads: readonly string[], atUs: Micros) => PodRecord[];

function podFinder(pods: readonly PodRecord[]): PodFinder {
  let records: ReadonlyMap<string, readonly PodRecord[]> | undefined;
  return (workloads, atUs) => {
    records ??= Map.groupBy(pods, ({ workload }) => workload);
    return workloads
      .flatMap((workload) => records?.get(workload) ?? [])
      .filter(
        ({ node, boundUs, endedUs }) => node >= 0 && boundUs <= atUs && (endedUs < 0 || endedUs >= atUs),
      );
  };
}

/** The placement matters only if one failure took all replicas, too many members for a quorum, or the operator. */
function placementFinder(
  model: Model,
  { model: own, firstNode }: Scope,
  podsAt: PodFinder,
  nodesOf: NodesOfFailure,
): (row: CauseRow) => PlacementFacts {
  const known = new Map<string, PlacementFacts>();
  let placements: Placements | undefined;
  const explain = (
    { kind, object, fromUs, facts }: CauseRow,
    failed: ReadonlySet<number>,
  ): PlacementFacts => {
    placements ??= new Placements(own);
    const hasFailed = ({ id }: TopologyNode): boolean => failed.has(id + firstNode);
    const application = model.applications?.find(({ name }) => name === object);
    const masters = facts?.outage === "tooFewMasters" ? application && mastersOf(application) : undefined;
    const voters = masters ?? (kind === "allReplicasLost" ? undefined : application && quorumOf(application));
    const operators = facts?.outage === "noOperator" ? application?.operators : undefined;
    const all = podsAt(operators ?? voters?.workloads ?? [object], fromUs);
    const lost = all.filter(({ node }) => failed.has(node));
    const first = lost.find(({ workload }) => workload === object) ?? lost[0];
    if (first === undefined) return {};
    const pod = placed(first, own);
    if (operators !== undefined) {
      const operator = {
        of: first.workload,
        replicas: all.length,
        placement: placements.explain(pod, hasFailed),
      };
      return lost.length === all.length ? { operator } : {};
    }
    if (kind === "allReplicasLost")
      return {
        placement:
          placements.sharedClaim(
            lost.map((record) => placed(record, own)),
            hasFailed,
          ) ?? placements.explain(pod, hasFailed),
      };
    const isQuorumLost =
      voters !== undefined && (voters === masters || voters.members - lost.length < voters.quorum);
    if (!isQuorumLost) return {};
    const others = new Map(
      lost.flatMap((one) => (one.workload === first.workload ? [] : [[one.workload, placed(one, own)]])),
    );
    return {
      placement: placements.withOtherMember(placements.explainQuorum(pod, hasFailed, voters), pod, others),
    };
  };
  return (row) => {
    const { kind, object, failure, facts } = row;
    if (failure === undefined || !["allReplicasLost", "noQuorum", "noPrimary"].includes(kind)) return {};
    if (isOfClusterRole(facts?.outage)) return {};
    const key = [kind, object, failure, facts?.outage].join("\n");
    return known.getOrInsertComputed(key, () => explain(row, nodesOf(failure) ?? new Set()));
  };
}

/** In an application with shards, only the masters vote, and any pod can be one. */
function mastersOf({ members, shards }: ApplicationModel): Quorum | undefined {
  const workloads = members.map(({ workload }) => workload);
  return shards && { workloads, members: shards.pods.length, quorum: majorityOf(shards.pods.length) };
}

/** Every pod of a snapshot has a `nodeName`, which confines its replacement only if the workload has one too. */
function placed({ namespace, template, workload }: PodRecord, { objects }: Model): ConstrainedPod {
  const { nodeName, ...spec } = template.spec;
  const owner = nodeName === undefined ? undefined : objects.find((one) => subjectOf(one) === workload);
  const isFree = owner !== undefined && podSpecOf(owner)?.nodeName === undefined;
  return { namespace, ...template, ...(isFree && { spec }) };
}
