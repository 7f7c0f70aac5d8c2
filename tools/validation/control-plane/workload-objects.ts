/**
 * Rebuilds the workloads of a recording from its initial pods and the names of their owners. The recordings
 * do not state an owner's kind, so it is inferred. `web` is a Deployment. Any other owner is a StatefulSet if
 * its pods' names end in ordinals, a Job if its name starts with "job", and otherwise a DaemonSet.
 */
import { NODE_TAINT_PREFIX } from "../../../src/kube/api/well-known.ts";
import type { TimelineRow } from "./recording.ts";

/** A pod that was running before the first injected action. */
export interface InitialPod {
  readonly name: string;
  readonly node: string;
  /** The name of the pod's controller, or undefined if it has none. */
  readonly owner: string | undefined;
}

/** Returns the pods that were bound before `fromMs`, with their owners. */
export function initialPods(
  timeline: readonly TimelineRow[],
  fromMs: number,
  boundTo: (detail: unknown) => string,
): InitialPod[] {
  const owners = new Map<string, string>();
  const pods = new Map<string, InitialPod>();
  for (const { ms, kind, name, what, detail } of timeline) {
    if (ms >= fromMs || kind !== "pod") continue;
    if (what === "created" && typeof detail === "object" && detail !== null && "owner" in detail)
      owners.set(name, String(detail.owner));
    if (what === "bound") pods.set(name, { name, node: boundTo(detail), owner: owners.get(name) });
    else if (what === "deleting" || what === "gone") pods.delete(name);
  }
  return [...pods.values()];
}

export interface WorkloadOptions {
  /** The replicas of the Deployment `web`. */
  readonly replicas: number;
  /**
   * The pods' tolerationSeconds for the not-ready and unreachable taints. Undefined means the default that
   * admission adds.
   */
  readonly tolerationSeconds: number | undefined;
  /** The `spec.strategy` of the Deployment `web`. */
  readonly strategy?: object | undefined;
  /** Additional Deployments with one replica each. */
  readonly others?: readonly string[];
}

/**
 * Returns the Kubernetes objects for the recorded workloads: the Deployment `web`, the other controllers, and
 * their pods bound to the recorded nodes.
 */
export function ownedWorkloads(pods: readonly InitialPod[], options: WorkloadOptions): object[] {
  const { tolerationSeconds, others = [] } = options;
  const podSpec = {
    containers: [{ name: "web", image: "web", resources: { requests: { cpu: "100m" } } }],
    ...(tolerationSeconds === undefined ? {} : { tolerations: tolerations(tolerationSeconds) }),
  };
  const owners = new Map<string, InitialPod[]>();
  for (const pod of pods) {
    if (pod.owner === undefined || pod.owner.startsWith("web-")) continue;
    owners.getOrInsert(pod.owner, []).push(pod);
  }
  const scaled = others.map((name) => ({
    apiVersion: "apps/v1",
    kind: "Deployment",
    metadata: { name },
    spec: { replicas: 1, ...templated(name, podSpec) },
  }));
  const web = pods.filter(({ name }) => name.startsWith("web-"));
  return [
    ...webObjects(web, options, podSpec),
    ...scaled,
    ...[...owners].flatMap(([name, own]) => ownedObjects(name, own, podSpec)),
  ];
}

function tolerations(seconds: number): object[] {
  return daemonTolerations().map((toleration) => ({ ...toleration, tolerationSeconds: seconds }));
}

function webObjects(
  pods: readonly InitialPod[],
  { replicas, strategy }: WorkloadOptions,
  podSpec: object,
): object[] {
  const labels = { app: "web" };
  const replicaSet = pods[0]?.name.slice(0, pods[0].name.lastIndexOf("-")) ?? "web-1";
  const owned = (kind: string, name: string, uid: string) => [
    { apiVersion: "apps/v1", kind, name, uid, controller: true },
  ];
  const spec = { replicas, ...templated("web", podSpec) };
  return [
    {
      apiVersion: "v1",
      kind: "Service",
      metadata: { name: "web" },
      spec: { selector: labels, ports: [{ port: 80 }] },
    },
    {
      apiVersion: "apps/v1",
      kind: "Deployment",
      metadata: { name: "web", uid: "d" },
      spec: { ...spec, strategy },
    },
    {
      apiVersion: "apps/v1",
      kind: "ReplicaSet",
      metadata: { name: replicaSet, uid: "rs", labels, ownerReferences: owned("Deployment", "web", "d") },
      spec,
    },
    ...pods.map(({ name, node }) =>
      runningPod(name, labels, owned("ReplicaSet", replicaSet, "rs"), { ...podSpec, nodeName: node }),
    ),
  ];
}

function runningPod(name: string, labels: object, ownerReferences: readonly object[], spec: object): object {
  return {
    apiVersion: "v1",
    kind: "Pod",
    metadata: { name, uid: name, labels, ownerReferences },
    spec,
    status: { phase: "Running", conditions: [{ type: "Ready", status: "True" }] },
  };
}

function ownedObjects(name: string, pods: readonly InitialPod[], given: object): object[] {
  const kind = kindOf(name, pods);
  // The DaemonSet controller adds tolerations that keep its pods on unreachable nodes.
  const podSpec = kind === "DaemonSet" ? { ...given, tolerations: daemonTolerations() } : given;
  const apiVersion = kind === "Job" ? "batch/v1" : "apps/v1";
  const metadata = { name, uid: name };
  const labels = { app: name };
  const service = {
    apiVersion: "v1",
    kind: "Service",
    metadata: { name },
    spec: {
      selector: labels,
      ports: [{ port: 80 }],
      ...(kind === "StatefulSet" ? { clusterIP: "None" } : {}),
    },
  };
  const owner = { apiVersion, kind, name, uid: name, controller: true };
  return [
    ...(kind === "StatefulSet" ? [service] : []),
    { apiVersion, kind, metadata, spec: specOf(kind, name, pods.length, podSpec) },
    ...pods.map((pod) =>
      runningPod(pod.name, labels, [owner], {
        ...podSpec,
        ...(kind === "Job" ? { restartPolicy: "Never" } : {}),
        nodeName: pod.node,
      }),
    ),
  ];
}

function daemonTolerations(): object[] {
  return ["not-ready", "unreachable"].map((key) => ({
    key: `${NODE_TAINT_PREFIX}${key}`,
    operator: "Exists",
    effect: "NoExecute",
  }));
}

type Kind = "StatefulSet" | "DaemonSet" | "Job";

function kindOf(name: string, pods: readonly InitialPod[]): Kind {
  if (pods.every((pod) => /^\d+$/.test(pod.name.slice(name.length + 1)))) return "StatefulSet";
  return name.startsWith("job") ? "Job" : "DaemonSet";
}

function specOf(kind: Kind, name: string, count: number, podSpec: object): object {
  switch (kind) {
    case "StatefulSet":
      return {
        replicas: count,
        serviceName: name,
        podManagementPolicy: "Parallel",
        ...templated(name, podSpec),
      };
    case "DaemonSet":
      return templated(name, podSpec);
    case "Job": {
      const podReplacementPolicy = name.endsWith("terminatingorfailed") ? "TerminatingOrFailed" : "Failed";
      const template = { metadata: { labels: { app: name } }, spec: { ...podSpec, restartPolicy: "Never" } };
      return { parallelism: count, completions: count, podReplacementPolicy, template };
    }
    default:
      return kind satisfies never;
  }
}

function templated(name: string, podSpec: object): object {
  const labels = { app: name };
  return { selector: { matchLabels: labels }, template: { metadata: { labels }, spec: podSpec } };
}
