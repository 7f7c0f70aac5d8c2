/** Builds small snapshots of a cluster with three nodes, whose pods are in given states. */
type Manifest = Record<string, unknown>;

const NOW = "2026-03-02T12:00:00Z";
export const JUST_NOW = "2026-03-02T11:59:40Z";
export const HOURS_AGO = "2026-03-02T08:00:00Z";

export interface PodState {
  readonly status: Manifest;
  readonly metadata?: Manifest;
  /** The hash of its template. The default is the first revision. */
  readonly hash?: "new";
  readonly isUnbound?: true;
}

const unready = (since: string) => [{ type: "Ready", status: "False", lastTransitionTime: since }];

export const READY: PodState = {
  status: { phase: "Running", conditions: [{ type: "Ready", status: "True" }] },
};
export const EVICTED: PodState = { status: { phase: "Failed", reason: "Evicted", message: "hunter2" } };
export const CRASHING = waiting("CrashLoopBackOff", "Running");

export function waiting(
  reason: string,
  phase = "Pending",
  list = "containerStatuses",
  since = JUST_NOW,
): PodState {
  const container = {
    name: "main",
    restartCount: phase === "Running" ? 9 : 0,
    state: { waiting: { reason, message: "hunter2" } },
  };
  return { status: { phase, conditions: unready(since), [list]: [container] } };
}

export function notReady(since: string): PodState {
  return { status: { phase: "Running", conditions: unready(since) } };
}

/** A pod that has just lost its readiness. With `lastStartedAt`, its container has restarted several times. */
export function running(startedAt: string, lastStartedAt?: string): PodState {
  const lastState = { terminated: { startedAt: lastStartedAt, finishedAt: startedAt } };
  const container = {
    name: "main",
    state: { running: { startedAt } },
    ...(lastStartedAt && { restartCount: 3, lastState }),
  };
  return { status: { ...notReady(JUST_NOW).status, containerStatuses: [container] } };
}

export function terminating(deletionTimestamp: string): PodState {
  return {
    status: { phase: "Succeeded" },
    metadata: { deletionTimestamp, finalizers: ["example.com/backup"] },
  };
}

/** `conditions` and `spec` are those of the first node. */
export function nodes(conditions: Record<string, string> = {}, spec: Manifest = {}): Manifest[] {
  return [0, 1, 2].map((index) => ({
    apiVersion: "v1",
    kind: "Node",
    metadata: { name: `w${index}`, labels: { "kubernetes.io/hostname": `w${index}` } },
    spec: index === 0 ? spec : {},
    status: {
      allocatable: { cpu: "4", memory: "8Gi", pods: "110" },
      conditions: Object.entries({ Ready: "True", ...(index === 0 && conditions) }).map(([type, status]) => ({
        type,
        status,
        lastHeartbeatTime: NOW,
      })),
    },
  }));
}

interface WorkloadOptions {
  readonly kind?: "Deployment" | "StatefulSet";
  readonly replicas?: number;
  readonly budget?: Manifest;
}

/** Returns the workload `shop/NAME` with its Service and its pods, which go to the nodes in turn. */
export function workload(
  name: string,
  states: readonly PodState[],
  options: WorkloadOptions = {},
): Manifest[] {
  const { kind = "Deployment", replicas = states.length, budget } = options;
  const metadata = { name, namespace: "shop" };
  const labels = { app: name };
  const selector = { matchLabels: labels };
  const container = {
    name: "main",
    image: `${name}:1`,
    readinessProbe: { tcpSocket: { port: 80 } },
    lifecycle: { preStop: { sleep: { seconds: 5 } } },
  };
  const spec = { containers: [container] };
  const pods = states.map(({ status, metadata: own, hash = "old", isUnbound }, index) => {
    const [owner, label] =
      kind === "Deployment"
        ? [{ kind: "ReplicaSet", name: `${name}-${hash}` }, "pod-template-hash"]
        : [{ kind, name }, "controller-revision-hash"];
    const ownerReferences = [{ apiVersion: "apps/v1", ...owner, controller: true }];
    return {
      apiVersion: "v1",
      kind: "Pod",
      metadata: {
        ...metadata,
        name: `${name}-${index}`,
        labels: { ...labels, [label]: hash },
        ownerReferences,
        ...own,
      },
      spec: isUnbound ? spec : { ...spec, nodeName: `w${index % 3}` },
      status,
    };
  });
  return [
    {
      apiVersion: "apps/v1",
      kind,
      metadata,
      spec: { replicas, selector, template: { metadata: { labels }, spec } },
    },
    { apiVersion: "v1", kind: "Service", metadata, spec: { selector: labels, ports: [{ port: 80 }] } },
    ...(budget
      ? [{ apiVersion: "policy/v1", kind: "PodDisruptionBudget", metadata, spec: { selector, ...budget } }]
      : []),
    ...pods,
  ];
}

/** Returns the ReplicaSet of the Deployment that `workload` returns with one replica. */
export function replicaSet(name: string): Manifest {
  const [deployment] = workload(name, [], { replicas: 1 });
  const ownerReferences = [{ apiVersion: "apps/v1", kind: "Deployment", name, controller: true }];
  return {
    ...deployment,
    kind: "ReplicaSet",
    metadata: { name: `${name}-old`, namespace: "shop", ownerReferences },
  };
}

/** Returns a webhook for new pods that the Service `shop/guard` answers. */
export function webhook(fields: Manifest = {}, rule: Manifest = {}): Manifest {
  const hook = {
    name: "guard.example.com",
    clientConfig: { service: { namespace: "shop", name: "guard" } },
    rules: [{ operations: ["CREATE"], apiGroups: [""], apiVersions: ["v1"], resources: ["pods"], ...rule }],
    sideEffects: "None",
    admissionReviewVersions: ["v1"],
    ...fields,
  };
  return {
    apiVersion: "admissionregistration.k8s.io/v1",
    kind: "ValidatingWebhookConfiguration",
    metadata: { name: "guard" },
    webhooks: [hook],
  };
}
