/** Turns each group of workloads, or the whole cluster, into a self-contained scenario for a worker. */

import { autoscaledWorkloads, minimumScaleOf } from "../assessment/states/replicas.ts";
import { parseSubject } from "../base/metrics/subject.ts";
import { namePattern } from "../base/name-pattern.ts";
import { sortTexts } from "../base/units/lists.ts";
import { isMapping } from "../base/units/plain-data.ts";
import type { KubernetesObject } from "../kube/api/objects.ts";
import type { Mapping } from "../kube/read/operators/manifest.ts";
import { type ManifestGroup, reducedSnapshot } from "../kube/read/snapshot.ts";
import { completeSnapshot } from "../kube/rules/snapshot/complete.ts";
import { topControllers, topLevelObjects } from "../kube/rules/snapshot/workloads.ts";
import { isWorkload, podSpecOf, subjectOf, workloadSize } from "../kube/rules/workload-kinds.ts";
import { KNOWN_PRODUCTS } from "../products/known-products.ts";
import type { ClusterFacts } from "../scenario/init/facts.ts";
import { scenarioName } from "../scenario/init/name.ts";
import { combined, mergedFields, type Part } from "../scenario/init/part.ts";
import { hasOwnControlPlane } from "../scenario/init/parts/control-plane.ts";
import { nodeAutoscalerPart } from "../scenario/init/parts/node-autoscaler.ts";
import { lenientPlaceholdersPart } from "../scenario/init/parts/placeholders.ts";
import { timingsPart } from "../scenario/init/parts/timings.ts";
import { trafficPart } from "../scenario/init/parts/traffic.ts";
import { MANIFESTS_FOLDER } from "../scenario/init/snapshot.ts";
import { INFRASTRUCTURE_PARTS } from "../scenario/init/starter.ts";
import { fullReference } from "../scenario/scalars.ts";
import type { ScenarioFields } from "../scenario/schema/scenario.ts";
import { storageSettingsOf } from "../scenario/storage/product-settings.ts";
import type { CheckedCluster } from "./cluster.ts";
import { outerEntryPointsPart } from "./entry-points.ts";
import { excerptOf } from "./excerpt.ts";
import { GROUPED_KINDS, type Group } from "./groups.ts";
import { estimatedNodes, namedNodes, withNodesFor, withoutSurplusNodes } from "./nodes.ts";
import { isSwitchoverBudget } from "./operator-drains.ts";
import { standInProfiles } from "./other-schedulers.ts";
import { withOwnFields } from "./own-fields.ts";
import { shapeOf } from "./shapes/shape.ts";
import { USUAL_TIMINGS } from "./timings/ranges.ts";
import { fixedSettings } from "./trials/fixed-settings.ts";
import type { TrialJob, TrialResults, TrialScope } from "./trials/types.ts";

export interface PendingJob {
  /** The whole of `job()` as text. It is equal for groups of the same shape. */
  readonly key: string;
  readonly parts: number;
  /** An estimate of the CPU time of all parts, divided by what it costs to start a worker. */
  readonly workInStarts: number;
  /** The job to simulate. Its names may be stand-ins. */
  job(): TrialJob;
  /** The job with the user's own names and values, for replays. */
  readonly original: TrialJob;
  /** Puts the user's names into the results of `job()`. */
  restored(results: TrialResults): TrialResults;
}

/** The search for fixes asks for most jobs again and again. This keeps their shapes, by the key of the original. */
export type KnownShapes = Map<string, Pick<PendingJob, "key" | "job" | "restored">>;

/** The trials of this many objects, or about eight Services, take as much CPU time as the start of a worker. */
const OBJECTS_PER_WORKER_START = 24;
/** So do those of this many pods, or one part of a job on this many nodes. A few objects can stand for all of them. */
const PODS_PER_WORKER_START = 60;
const NODES_PER_WORKER_START = 1500;

/** Calls and the ingress controller are left out, so that a Service fails only for reasons of its own. */
const PARTS: readonly Part[] = [
  ...INFRASTRUCTURE_PARTS,
  lenientPlaceholdersPart,
  // The estimated nodes have capacity for every pod, so none would be launched.
  (facts) => (facts.knowsNodes ? nodeAutoscalerPart(facts) : {}),
  // Fixed times keep the findings about probes and preStop hooks independent of chance.
  () => ({ spec: { workload: { manifests: [MANIFESTS_FOLDER], timings: [USUAL_TIMINGS] } } }),
  timingsPart,
  outerEntryPointsPart,
  trafficPart,
];

/** With `focus`, the job of a snapshot has only an excerpt with these workloads. */
export function jobsOf(
  cluster: CheckedCluster,
  groups: readonly Group[],
  exhaustive: boolean,
  focus?: ReadonlySet<string>,
  shapes: KnownShapes = new Map(),
): PendingJob[] {
  const { facts } = cluster;
  const unused = unusedServices(cluster);
  const everything = (facts.isSnapshot ? facts.given : sortedByName(facts.given)).filter(
    (object) =>
      object.kind !== "CronJob" &&
      object.kind !== "NetworkPolicy" &&
      !isSwitchoverBudget(object, cluster.model),
  );
  const whole = (scope: TrialScope) =>
    jobFor(cluster, everything, { name: "cluster", scope, supporting: [], unused, exhaustive });
  if (facts.isSnapshot && focus !== undefined) {
    const { objects, supporting, otherPods } = excerptOf(
      everything,
      [...groups, ...quotaGroups(everything, groups)],
      focus,
    );
    const part = {
      ...cluster,
      facts: { ...facts, given: objects, objects: completeSnapshot(objects).objects },
    };
    return [
      jobFor(part, objects, { name: "cluster", scope: "snapshot", supporting, unused, exhaustive }, [
        otherPods,
      ]),
    ];
  }
  if (facts.isSnapshot) return [whole("snapshot")];
  const objectsOf = objectFinder(everything);
  const jobOf = (scope: TrialScope, { own, supporting }: Group): PendingJob[] => {
    const objects = objectsOf([...own, ...supporting]);
    const main = objects.find((object) => podSpecOf(object) !== undefined);
    if (main === undefined) return [];
    const name = scenarioName(main.metadata.name, "group");
    const ownUnused = unused.filter((one) => own.includes(one));
    return [jobFor(cluster, objects, { name, scope, supporting, unused: ownUnused, exhaustive }, [], shapes)];
  };
  return [
    ...(facts.knowsNodes || hasOwnControlPlane(facts) ? [whole("capacity")] : []),
    ...quotaGroups(everything, groups).flatMap((group) => jobOf("quota", group)),
    ...groups.flatMap((group) => jobOf("sampled", group)),
  ];
}

/** Pods are created in the order of their objects, and moving a manifest must not change the findings. */
function sortedByName(objects: readonly KubernetesObject[]): KubernetesObject[] {
  const byName = Map.groupBy(objects, subjectOf);
  return sortTexts([...byName.keys()]).flatMap((name) => byName.get(name) ?? []);
}

/** Joins the groups of each namespace that has a ResourceQuota, because they all use it. */
function quotaGroups(objects: readonly KubernetesObject[], groups: readonly Group[]): Group[] {
  const quotas = objects.filter(({ kind }) => kind === "ResourceQuota");
  const names = Map.groupBy(
    groups.flatMap(({ own }) => own),
    (name) => parseSubject(name).namespace,
  );
  return [...Map.groupBy(quotas, ({ metadata }) => metadata.namespace)].map(([namespace, own]) => ({
    own: [...new Set([...own.map(subjectOf), ...(names.get(namespace) ?? [])])],
    supporting: [],
  }));
}

/** Returns a function that lists the named objects, and those that any workload of their namespaces may need. */
function objectFinder(given: readonly KubernetesObject[]): (names: readonly string[]) => KubernetesObject[] {
  const controllerAbove = topControllers(given);
  const isGrouped = (object: KubernetesObject) =>
    GROUPED_KINDS.has(object.kind) || podSpecOf(object) !== undefined;
  const byName = Map.groupBy(given.filter(isGrouped), (object) =>
    subjectOf(controllerAbove(object) ?? object),
  );
  const common = Map.groupBy(
    given.filter((object) => !isGrouped(object)),
    // A Gateway takes the routes of other namespaces.
    ({ kind, metadata }) =>
      kind === "Namespace" ? metadata.name : kind === "Gateway" ? "" : metadata.namespace,
  );
  return (names) => {
    const own = names.flatMap((name) => byName.get(name) ?? []);
    const namespaces = new Set(["", ...own.map(({ metadata }) => metadata.namespace)]);
    const hasClaims = own.some((object) =>
      podSpecOf(object)?.volumes.some((one) => one.claimName ?? one.volumeClaimTemplate ?? one.ephemeral),
    );
    const shared = [...namespaces].flatMap((namespace) => common.get(namespace) ?? []);
    return [
      ...shared.filter(({ kind }) => hasClaims || (kind !== "PersistentVolume" && kind !== "StorageClass")),
      ...own,
    ];
  };
}

function jobFor(
  cluster: CheckedCluster,
  objects: readonly KubernetesObject[],
  settings: Pick<TrialJob, "name" | "scope" | "supporting" | "unused" | "exhaustive">,
  more: readonly ManifestGroup[] = [],
  shapes: KnownShapes = new Map(),
): PendingJob {
  const { manifestOf, own } = cluster;
  const { knowsNodes } = cluster.facts;
  const { scope } = settings;
  const isWhole = scope === "snapshot" || scope === "capacity";
  const facts = isWhole ? cluster.facts : groupFacts(cluster, objects);
  const nodes = facts.layout === undefined ? [] : namedNodes(objects, facts.layout);
  const guessed = combined([
    ...PARTS.map((part) => part(facts)),
    nodes.length === 0 ? {} : { spec: { workload: { objects: nodes } } },
  ]);
  const workloads = topLevelObjects(facts.objects).map(subjectOf);
  const relevant = fieldsFor(own.fields, workloads);
  const selfProtecting = cluster.selfProtecting.filter((name) => workloads.includes(name));
  const full = mergedFields(
    fixedSettings(scope),
    standInProfiles(cluster.otherSchedulers),
    ...storageSettingsOf(objects),
    withOwnFields(guessed.spec, relevant),
  );
  const needsFewNodes = scope === "sampled" && knowsNodes;
  const spec = needsFewNodes ? withNodesFor(full, objects) : full;
  const kept = needsFewNodes ? withoutSurplusNodes(full, objects, manifestOf) : objects;
  const written = kept.map(manifestOf).filter(isMapping);
  const raw = scope === "sampled" ? atMinimumScale(kept, written) : written;
  const parts = isWhole ? 2 + facts.zones.length : 1;
  const services = new Set(objects.filter(({ kind }) => kind === "Service").map(subjectOf));
  const meshGaps = (cluster.model.mesh?.gaps ?? []).filter(({ service }) => services.has(service));
  const longLived = cluster.longLived.filter(({ service }) => services.has(service));
  const timings = {
    givenTimings: (spec.workload?.timings ?? []).filter((entry) => entry !== USUAL_TIMINGS),
    slowStarts: cluster.slowStarts.filter(({ of }) => workloads.includes(of)),
  };
  const { poolSizes } = cluster;
  const original: TrialJob = {
    ...settings,
    ...timings,
    spec,
    knowsNodes,
    poolSizes,
    selfProtecting,
    meshGaps,
    longLived,
    parts,
    manifests: [
      ...reducedSnapshot({ objects: kept, raw }, KNOWN_PRODUCTS, { owned: scope === "snapshot" }),
      ...more,
    ],
    files: own.files,
    uncheckedProfiles: new Map(facts.applications.profiles.map((one) => [one.name, one.unchecked])),
  };
  const workInStarts = parts * workOfPart(kept, isWhole ? cluster.model.topology.nodes.length : 0);
  return { ...knownShape(original, kept, shapes), parts, workInStarts, original };
}

function workOfPart(objects: readonly KubernetesObject[], nodeCount: number): number {
  const podCount = objects.filter(isWorkload).reduce((sum, one) => sum + (workloadSize(one) ?? 0), 0);
  return Math.max(
    objects.length / OBJECTS_PER_WORKER_START,
    podCount / PODS_PER_WORKER_START,
    nodeCount / NODES_PER_WORKER_START,
  );
}

function knownShape(original: TrialJob, objects: readonly KubernetesObject[], shapes: KnownShapes) {
  const originalKey = keyOf(original);
  const known = shapes.get(originalKey);
  if (known !== undefined) return known;
  const { job, restored } = shapeOf(original, objects);
  const copies = new Map<TrialResults, TrialResults>();
  const shape = {
    key: job === original ? originalKey : keyOf(job),
    job: () => job,
    restored: (results: TrialResults): TrialResults =>
      copies.getOrInsertComputed(results, () => restored(results)),
  };
  shapes.set(originalKey, shape);
  return shape;
}

/** JSON by itself has no maps, big integers or infinite numbers. */
function keyOf(job: TrialJob): string {
  return JSON.stringify(job, (_, value: unknown) => {
    if (value instanceof Map) return [...value];
    const isUnwritable = typeof value === "bigint" || (typeof value === "number" && !Number.isFinite(value));
    return isUnwritable ? { number: String(value) } : value;
  });
}

/** Writes the state `minReplicas` (assessment/states/table.ts) into the manifests, which state no load. */
function atMinimumScale(objects: readonly KubernetesObject[], manifests: readonly Mapping[]): Mapping[] {
  const minimums = new Map<KubernetesObject | undefined, number>(
    autoscaledWorkloads(objects).map((autoscaled) => [autoscaled.workload, minimumScaleOf(autoscaled)]),
  );
  return manifests.map((manifest, index) => {
    const replicas = minimums.get(objects[index]);
    return replicas === undefined
      ? manifest
      : {
          ...manifest,
          spec: { ...(isMapping(manifest.spec) && manifest.spec), replicas },
        };
  });
}

function groupFacts({ facts }: CheckedCluster, objects: readonly KubernetesObject[]): ClusterFacts {
  const alone = { ...facts, objects, given: objects };
  if (facts.layout === undefined) return alone;
  // The zones that other workloads name must not change this group's cluster, unless the control plane is in them.
  const { region, zones } = facts.layout;
  const layout = {
    ...estimatedNodes(objects),
    ...(hasOwnControlPlane(facts) && { region, zones }),
  };
  return { ...alone, layout, zones: layout.zones };
}

/** Returns the user's fields without the calls, and without the rules and timings of other workloads. */
function fieldsFor(own: ScenarioFields, workloads: readonly string[]): ScenarioFields {
  const names = new Set(workloads);
  const isPresent = (reference: string): boolean =>
    reference.includes("*")
      ? workloads.some((one) => namePattern(reference).test(one))
      : names.has(fullReference(reference));
  const isRelevant = ({ of }: { of: string | string[] }): boolean => [of].flat().some(isPresent);
  return {
    ...own,
    applications: { ...own.applications, rules: own.applications?.rules?.filter(isRelevant) ?? [] },
    workload: {
      timings: own.workload?.timings?.filter(isRelevant) ?? [],
      ...(own.workload?.nativeSidecars !== undefined && { nativeSidecars: own.workload.nativeSidecars }),
    },
  };
}

function unusedServices({ model }: CheckedCluster): string[] {
  const called = new Set(model.discovery?.calls.map(({ namespace, service }) => `${namespace}/${service}`));
  const exposed = new Set(
    model.traffic.flatMap(({ namespace, service, inCluster }) =>
      inCluster ? [] : `${namespace}/${service}`,
    ),
  );
  return (model.applications ?? [])
    .flatMap(({ services }) => services.filter(({ endpoints }) => endpoints === "replicaLabel"))
    .map(({ namespace, name }) => `${namespace}/${name}`)
    .filter((name) => !called.has(name) && !exposed.has(name))
    .map((name) => `service/${name}`);
}
