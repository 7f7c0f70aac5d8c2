/** Nodes on which a folder's workloads fit, with one zone lost too: a first guess, made of what their pods ask for. */
import type { KubernetesObject, Labels, NodeSelectorTerm, PodSpec } from "../../kube/api/objects.js";
import { isWorkload, workloadSize } from "../../kube/rules/workload-kinds.js";
import { podRequestsOf, roundedAmount } from "../../policies/framework/pod-requests.js";
import { LABEL_HOSTNAME, LABEL_REGION, LABEL_ZONE } from "../../topology/topology.js";

export interface NodePool {
  readonly name: string;
  /** In each zone. */
  readonly count: number;
  /** Resource → amount as a quantity. */
  readonly allocatable: Readonly<Record<string, string>>;
  /** What the pods' selectors ask for besides what every node has. */
  readonly labels: Labels;
}

export interface Estate {
  readonly region: string;
  /** Three, by the names that the manifests use, if they use any. */
  readonly zones: readonly string[];
  readonly pools: readonly NodePool[];
}

/** Pods of one template. */
interface Group {
  readonly spec: PodSpec;
  /** 0: one on each node. */
  readonly replicas: number;
}

/** Machines as clouds sell them: cores, and four times as many GiB. */
const CORES = [4, 8, 16, 32, 64, 128];
const MIB_PER_CORE = 4096;
const MIB = 1_048_576;
/** More nodes of one size in a zone than these call for larger ones. */
const NODES_BEFORE_LARGER = 20;
/** Share of the nodes that pods may ask for once a zone is lost. */
const FILLED = 0.7;
const ZONES = 3;

/** `more` is a factor on the number of nodes, for who has seen that they are too few. */
export function estateFor(objects: readonly KubernetesObject[], more = 1): Estate {
  const groups = objects.flatMap(groupOf);
  const byLabels = new Map<string, { labels: Record<string, string>; groups: Group[] }>();
  for (const group of groups) {
    const wanted = wantedLabels(group.spec);
    const pool = [...byLabels.values()].find(({ labels }) => fits(labels, wanted));
    if (pool === undefined) byLabels.set(JSON.stringify(wanted), { labels: wanted, groups: [group] });
    else {
      Object.assign(pool.labels, wanted);
      pool.groups.push(group);
    }
  }
  if (byLabels.size === 0) byLabels.set("", { labels: {}, groups: [] });
  const everywhere = groups.filter(({ replicas }) => replicas === 0);
  return {
    region: named(objects, LABEL_REGION)[0] ?? "region",
    zones: zonesOf(objects),
    pools: [...byLabels.values()].map(({ labels, groups: own }, index) => ({
      name: index === 0 ? "nodes" : `nodes-${index + 1}`,
      labels,
      ...sizeOf(own, everywhere, more),
    })),
  };
}

function groupOf(object: KubernetesObject): Group[] {
  if (object.kind === "Pod") return [{ spec: object.spec, replicas: 1 }];
  if (!isWorkload(object)) return [];
  const { spec } = object.template;
  const replicas = workloadSize(object);
  if (replicas === undefined) return [{ spec, replicas: 0 }];
  return replicas === 0 ? [] : [{ spec, replicas }];
}

/** Set by the simulator on every node, each in its own way. */
const GIVEN: ReadonlySet<string> = new Set([LABEL_HOSTNAME, LABEL_ZONE, LABEL_REGION]);
const LINUX = { "kubernetes.io/os": "linux", "beta.kubernetes.io/os": "linux" };

/** Labels with which a node satisfies the pod's selector and the first of its required terms. */
function wantedLabels({ nodeSelector, affinity }: PodSpec): Record<string, string> {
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
      ([key, value]) => !GIVEN.has(key) && LINUX[key as keyof typeof LINUX] !== value,
    ),
  );
}

function fits(labels: Labels, wanted: Labels): boolean {
  return Object.entries(wanted).every(([key, value]) => labels[key] === undefined || labels[key] === value);
}

function sizeOf(
  groups: readonly Group[],
  everywhere: readonly Group[],
  more: number,
): Pick<NodePool, "count" | "allocatable"> {
  const daemons = sum(everywhere.map(({ spec }) => requests(spec)));
  const pods = groups.filter(({ replicas }) => replicas > 0);
  const total = sum(pods.map(({ spec, replicas }) => requests(spec, replicas)));
  const largest = (name: string): number =>
    Math.max(0, ...pods.map(({ spec }) => amountOf(requests(spec), name))) + amountOf(daemons, name);
  const countWith = (cores: number): number => {
    const room = (name: string, size: number): number =>
      amountOf(total, name) / Math.max(1, size * FILLED - amountOf(daemons, name));
    const nodes = Math.max(room("cpu", cores * 1000), room("memory", cores * MIB_PER_CORE * MIB));
    // Two zones have to hold what three do; pods that keep apart need a node each.
    return Math.max(2, Math.ceil((more * Math.max(nodes, ...pods.map(aloneOf))) / (ZONES - 1)));
  };
  const isLarge = (cores: number): boolean =>
    largest("cpu") <= cores * 1000 * FILLED && largest("memory") <= cores * MIB_PER_CORE * MIB * FILLED;
  const cores =
    CORES.find((size) => isLarge(size) && countWith(size) <= NODES_BEFORE_LARGER) ??
    Math.max(
      128,
      Math.ceil(largest("cpu") / FILLED / 1000),
      Math.ceil(largest("memory") / FILLED / MIB / MIB_PER_CORE),
    );
  const count = countWith(cores);
  const others = [...total.keys()].filter((name) => !ORDINARY.has(name));
  return {
    count,
    allocatable: {
      cpu: String(cores),
      memory: `${(cores * MIB_PER_CORE) / 1024}Gi`,
      "ephemeral-storage": `${Math.max(100, Math.ceil((2 * largest("ephemeral-storage")) / (1024 * MIB)))}Gi`,
      ...Object.fromEntries(
        others.map((name) => [
          name,
          String(Math.max(largest(name), Math.ceil(amountOf(total, name) / count / (ZONES - 1)))),
        ]),
      ),
    },
  };
}

const ORDINARY: ReadonlySet<string> = new Set(["cpu", "memory", "ephemeral-storage", "pods"]);

/** Nodes that the pods need because no two of them share one. */
function aloneOf({ spec, replicas }: Group): number {
  const apart = spec.affinity?.podAntiAffinity?.required.some(
    ({ topologyKey }) => topologyKey === LABEL_HOSTNAME,
  );
  const hasHostPort = spec.containers.some(({ ports }) => ports.some(({ hostPort }) => hostPort > 0));
  return apart === true || hasHostPort ? replicas : 0;
}

type Amounts = ReadonlyMap<string, number>;

/** cpu in thousandths, bytes and pieces whole; containers without requests count as the scheduler counts them. */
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

/** What the scenario format allows as the name of a centre. */
const NAME = /^[a-z0-9](?:[a-z0-9-]{0,61}[a-z0-9])?$/;

function zonesOf(objects: readonly KubernetesObject[]): string[] {
  const zones = named(objects, LABEL_ZONE);
  for (const letter of ["a", "b", "c"]) if (zones.length < ZONES) zones.push(`zone-${letter}`);
  return zones;
}

/** Values that selectors, volumes and storage classes ask of a label. */
function named(objects: readonly KubernetesObject[], label: string): string[] {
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
        if (key === label) for (const value of allowed) values.add(value);
      }
    }
    for (const { spec } of groupOf(object)) {
      const chosen = spec.nodeSelector[label];
      if (chosen !== undefined) values.add(chosen);
      ofTerms(spec.affinity?.nodeAffinity?.required);
    }
  }
  return [...values].filter((value) => NAME.test(value));
}
