/**
 * Estimates, from the pods' resource requests, a set of node pools on which the workloads still fit after one
 * zone is lost.
 */

import type { NodeSelectorTerm } from "../../kube/api/affinity.ts";
import type { Labels } from "../../kube/api/metadata.ts";
import type { KubernetesObject } from "../../kube/api/objects.ts";
import type { PodSpec } from "../../kube/api/pods.ts";
import { isZoneLabel } from "../../kube/api/provisioners.ts";
import { isWorkload, workloadSize } from "../../kube/rules/workload-kinds.ts";
import { podRequestsOf, roundedAmount } from "../../policies/framework/pod-requests.ts";
import { LABEL_HOSTNAME, LABEL_POOL, LABEL_REGION, LABEL_ZONE } from "../../topology/topology.ts";
import type { TopologyInput } from "../schema/topology.ts";

export interface NodePool {
  readonly name: string;
  /** The number of nodes in each zone. */
  readonly count: number;
  /** A Kubernetes quantity for each resource name. */
  readonly allocatable: Readonly<Record<string, string>>;
  /** The labels that the pods' selectors need, in addition to those that every node has. */
  readonly labels: Labels;
  /** The labels whose value is the name of the node's zone. */
  readonly zoneLabels?: readonly string[];
  readonly taints?: { key: string; effect: "NoSchedule" }[];
}

export interface ClusterLayout {
  readonly region: string;
  /**
   * The user's zones, or at least three. Zone names that the manifests mention come first, and generated names
   * fill the rest.
   */
  readonly zones: readonly string[];
  readonly pools: readonly NodePool[];
}

/** The pods of one template. */
export interface PodGroup {
  readonly spec: PodSpec;
  /** The number of pods. 0 stands for one pod on every node, as for a DaemonSet. */
  readonly replicas: number;
}

/** Common sizes of cloud machines, in cores. Each has 4 GiB of memory per core. */
const CORES = [4, 8, 16, 32, 64, 128];
const MIB_PER_CORE = 4096;
const MIB = 1_048_576;
/** If a zone needs more nodes than this, the next larger machine size is used. */
const NODES_BEFORE_LARGER = 20;
/** The fraction of a node's capacity that pods may request after a zone is lost. */
const TARGET_UTILISATION = 0.7;
const ZONES = 3;

/**
 * Estimates the zones and node pools that the workloads need. `scale` multiplies the number of nodes; the
 * caller raises it if pods stayed Pending in a trial run. With `sharesPools`, pods that select no nodes share a pool
 * with those that do. `zones` are those that the user has named.
 */
export function estimateLayout(
  objects: readonly KubernetesObject[],
  scale = 1,
  { sharesPools = false, zones }: { sharesPools?: boolean; zones?: readonly string[] | undefined } = {},
): ClusterLayout {
  const zonesLeft = Math.max(1, (zones?.length ?? ZONES) - 1);
  const all = objects.flatMap(groupOf);
  const daemonGroups = all.filter(({ replicas }) => replicas === 0);
  // A DaemonSet follows the nodes, so it must not decide which pools there are.
  const groups = sharesPools ? all : [...all.filter(({ replicas }) => replicas > 0), ...daemonGroups];
  const byLabels = new Map<string, { labels: Record<string, string>; groups: PodGroup[] }>();
  for (const group of groups) {
    const wanted = requiredLabels(group.spec);
    const fitting = [...byLabels.values()].filter(({ labels }) => areCompatible(labels, wanted));
    const pool =
      fitting.find(({ labels }) => sharesPools || hasRole(labels) === hasRole(wanted)) ??
      (group.replicas === 0 ? fitting[0] : undefined);
    if (pool === undefined) byLabels.set(JSON.stringify(wanted), { labels: wanted, groups: [group] });
    else {
      Object.assign(pool.labels, wanted);
      pool.groups.push(group);
    }
  }
  if (byLabels.size === 0) byLabels.set("", { labels: {}, groups: [] });
  const named = [...byLabels.values()].map(({ labels }) => labels[LABEL_POOL]);
  const names = named.map((_, index) => (index === 0 ? "nodes" : `nodes-${index + 1}`));
  const unused = names.filter((name) => !named.includes(name));
  return {
    region: namedValues(objects, LABEL_REGION).find(isName) ?? "region",
    zones: zones ?? zonesOf(objects),
    pools: [...byLabels.values()].map(({ labels, groups: poolGroups }) => ({
      name: labels[LABEL_POOL] ?? unused.shift() ?? "nodes",
      labels,
      ...sizeOf(poolGroups, daemonGroups, scale, zonesLeft),
      ...dedicatedTo(poolGroups, labels[LABEL_POOL] ?? (sharesPools ? undefined : Object.values(labels)[0])),
    })),
  };
}

export function layoutTopology({ region, zones, pools }: ClusterLayout): TopologyInput {
  const poolsIn = (zone: string) =>
    pools.map(({ labels: common, zoneLabels = [], ...pool }) => {
      const labels = { ...common, ...Object.fromEntries(zoneLabels.map((key) => [key, zone])) };
      return { ...pool, ...(Object.keys(labels).length > 0 && { labels }) };
    });
  return { sites: [{ name: region, centres: zones.map((name) => ({ name, nodePools: poolsIn(name) })) }] };
}

function groupOf(object: KubernetesObject): PodGroup[] {
  if (object.kind === "Pod") return [{ spec: object.spec, replicas: 1 }];
  if (!isWorkload(object)) return [];
  const { spec } = object.template;
  const replicas = workloadSize(object);
  if (replicas === undefined) return [{ spec, replicas: 0 }];
  return replicas === 0 ? [] : [{ spec, replicas }];
}

/** Labels whose values the simulator sets on each node. */
const BUILT_IN_LABELS: ReadonlySet<string> = new Set([LABEL_HOSTNAME, LABEL_ZONE, LABEL_REGION]);
const LINUX = { "kubernetes.io/os": "linux", "beta.kubernetes.io/os": "linux" };

/**
 * Returns the node labels that satisfy the pod's nodeSelector and the first term of its required node
 * affinity.
 */
function requiredLabels({ nodeSelector, affinity }: PodSpec): Record<string, string> {
  const wanted: Record<string, string> = { ...nodeSelector };
  const [term] = affinity?.nodeAffinity?.required ?? [];
  for (const { key, operator, values } of term?.matchExpressions ?? []) {
    if (operator === "In") wanted[key] ??= values[0] ?? "";
    else if (operator === "Exists") wanted[key] ??= "true";
    else if (operator === "Gt") wanted[key] ??= String(Number(values[0]) + 1);
    else if (operator === "Lt") wanted[key] ??= String(Number(values[0]) - 1);
  }
  return Object.fromEntries(
    Object.entries(wanted).filter(
      ([key, value]) => !BUILT_IN_LABELS.has(key) && LINUX[key as keyof typeof LINUX] !== value,
    ),
  );
}

/** Pods that select a pool and tolerate a taint of its name, as those of a table of services do, have it to themselves. */
function dedicatedTo(groups: readonly PodGroup[], key: string | undefined): Pick<NodePool, "taints"> {
  const isTolerated = groups.every(({ spec }) =>
    spec.tolerations.some((one) => one.key === key && !one.value),
  );
  return key !== undefined && isTolerated ? { taints: [{ key, effect: "NoSchedule" }] } : {};
}

/** The architecture and the operating system say what a node is, and other labels what it is for. */
export function hasRole(labels: Labels): boolean {
  return Object.keys(labels).some((key) => !/^(?:beta\.)?kubernetes\.io\/(?:arch|os)$/.test(key));
}

function areCompatible(labels: Labels, wanted: Labels): boolean {
  // A pool that pods select by its name is sized for those pods alone.
  if (labels[LABEL_POOL] !== wanted[LABEL_POOL]) return false;
  return Object.entries(wanted).every(([key, value]) => labels[key] === undefined || labels[key] === value);
}

function sizeOf(
  groups: readonly PodGroup[],
  daemonGroups: readonly PodGroup[],
  scale: number,
  zonesLeft: number,
): Pick<NodePool, "count" | "allocatable"> {
  const daemons = sum(daemonGroups.map(({ spec }) => requests(spec)));
  const pods = groups.filter(({ replicas }) => replicas > 0);
  const total = sum(pods.map(({ spec, replicas }) => requests(spec, replicas)));
  const largest = (name: string): number =>
    Math.max(0, ...pods.map(({ spec }) => amountOf(requests(spec), name))) + amountOf(daemons, name);
  const countWith = (cores: number): number => {
    const nodesNeeded = (name: string, size: number): number =>
      amountOf(total, name) / Math.max(1, size * TARGET_UTILISATION - amountOf(daemons, name));
    const nodes = Math.max(
      nodesNeeded("cpu", cores * 1000),
      nodesNeeded("memory", cores * MIB_PER_CORE * MIB),
    );
    // After one zone is lost, the remaining zones must hold all pods, including pods that each need a
    // separate node.
    return Math.max(2, Math.ceil((scale * Math.max(nodes, ...pods.map(dedicatedNodeCount))) / zonesLeft));
  };
  const fitsLargestPod = (cores: number): boolean =>
    largest("cpu") <= cores * 1000 * TARGET_UTILISATION &&
    largest("memory") <= cores * MIB_PER_CORE * MIB * TARGET_UTILISATION;
  const cores =
    CORES.find((size) => fitsLargestPod(size) && countWith(size) <= NODES_BEFORE_LARGER) ??
    Math.max(
      128,
      Math.ceil(largest("cpu") / TARGET_UTILISATION / 1000),
      Math.ceil(largest("memory") / TARGET_UTILISATION / MIB / MIB_PER_CORE),
    );
  const count = countWith(cores);
  const others = [...total.keys()].filter((name) => !STANDARD_RESOURCES.has(name));
  return {
    count,
    allocatable: {
      cpu: String(cores),
      memory: `${(cores * MIB_PER_CORE) / 1024}Gi`,
      "ephemeral-storage": `${Math.max(100, Math.ceil((2 * largest("ephemeral-storage")) / (1024 * MIB)))}Gi`,
      ...Object.fromEntries(
        others.map((name) => [
          name,
          String(Math.max(largest(name), Math.ceil(amountOf(total, name) / count / zonesLeft))),
        ]),
      ),
    },
  };
}

const STANDARD_RESOURCES: ReadonlySet<string> = new Set(["cpu", "memory", "ephemeral-storage", "pods"]);

/**
 * Returns the number of nodes that the pods need because anti-affinity or a host port allows only one per
 * node. Returns 0 if they can share nodes.
 */
export function dedicatedNodeCount({ spec, replicas }: PodGroup): number {
  const hasAntiAffinity = spec.affinity?.podAntiAffinity?.required.some(
    ({ topologyKey }) => topologyKey === LABEL_HOSTNAME,
  );
  const hasHostPort = spec.containers.some(({ ports }) => ports.some(({ hostPort }) => hostPort > 0));
  return hasAntiAffinity === true || hasHostPort ? replicas : 0;
}

type Amounts = ReadonlyMap<string, number>;

/**
 * Returns the requests, with CPU in millicores and other resources in whole units. Containers without
 * requests get the scheduler's non-zero defaults.
 */
function requests(spec: PodSpec, replicas = 1): Amounts {
  const { nonZero } = podRequestsOf(spec);
  return new Map([...nonZero.keys()].map((name) => [name, roundedAmount(nonZero, name) * replicas]));
}

function sum(list: readonly Amounts[]): Amounts {
  const all = new Map<string, number>();
  for (const amounts of list) for (const [name, one] of amounts) all.set(name, (all.get(name) ?? 0) + one);
  return all;
}

function amountOf(amounts: Amounts, name: string): number {
  return amounts.get(name) ?? 0;
}

/** Whether the text is valid as the name of a zone or region. */
function isName(text: string): boolean {
  return /^[A-Za-z0-9](?:[\w.-]{0,61}[A-Za-z0-9])?$/.test(text);
}

function zonesOf(objects: readonly KubernetesObject[]): string[] {
  const zones = namedValues(objects, LABEL_ZONE).filter(isName);
  for (const letter of ["a", "b", "c"])
    if (zones.length < ZONES && !zones.includes(`zone-${letter}`)) zones.push(`zone-${letter}`);
  return zones;
}

/** Returns the values that node selectors, PersistentVolumes and StorageClasses require for a label. */
export function namedValues(objects: readonly KubernetesObject[], label: string): string[] {
  const values = new Set<string>();
  const ofTerms = (terms: readonly NodeSelectorTerm[] = []): void => {
    for (const { key, operator, values: named } of terms.flatMap((term) => term.matchExpressions)) {
      if (key === label && operator === "In") for (const value of named) values.add(value);
    }
  };
  for (const object of objects) {
    if (object.kind === "PersistentVolume") ofTerms(object.nodeAffinity);
    if (object.kind === "StorageClass") {
      for (const { key, values: allowed } of object.allowedTopologies.flat()) {
        if (key === label || (label === LABEL_ZONE && isZoneLabel(key)))
          for (const value of allowed) values.add(value);
      }
    }
    for (const { spec } of groupOf(object)) {
      const chosen = spec.nodeSelector[label];
      if (chosen !== undefined) values.add(chosen);
      ofTerms(spec.affinity?.nodeAffinity?.required);
    }
  }
  return [...values];
}
