/**
 * Audits a cluster snapshot. It finds the isolation rules that are violated and the pods that violate them,
 * and counts how many pods the loss of one failure domain would take down.
 */

import { parseSubject } from "../../../base/metrics/subject.ts";
import type { Labels } from "../../../kube/api/metadata.ts";
import type { Node } from "../../../kube/api/nodes.ts";
import type { KubernetesObject } from "../../../kube/api/objects.ts";
import { isTerminal, type Pod } from "../../../kube/api/pods.ts";
import { isSandbox } from "../../../kube/api/runtime-classes.ts";
import { LABEL_POD_TEMPLATE_HASH } from "../../../kube/api/well-known.ts";
import { subjectOf, workloadKindOfSubject } from "../../../kube/rules/workload-kinds.ts";
import { Audit } from "./audit/audit.ts";
import type { CheckedRule, PodKind } from "./audit/check.ts";
import { DOMAINS, type Domain } from "./dimensions.ts";
import type { IsolationRule } from "./rules.ts";
import { type Workload, WorkloadResolver, workloadsOf } from "./workloads.ts";

/**
 * Labels that are unique to each pod of a StatefulSet. They are ignored so that the StatefulSet's pods can be
 * treated as one group.
 */
const LABEL_POD_NAME = "statefulset.kubernetes.io/pod-name";
const LABEL_POD_INDEX = "apps.kubernetes.io/pod-index";

export interface Finding {
  readonly ruling: CheckedRule;
  /** The number of misplaced or missing pods. 0 means that the rule holds. */
  readonly extent: number;
  /** The pods, as `namespace/name`, whose removal would reduce the violation. */
  readonly pods: readonly string[];
}

export interface DistributionSnapshot {
  readonly workload: string;
  readonly running: number;
  readonly asked: number;
  /** The site, centre, rack and node with the most pods of the workload. */
  readonly fullest: Readonly<Record<Domain, { readonly place: string; readonly pods: number }>>;
}

export interface SnapshotAudit {
  readonly findings: readonly Finding[];
  readonly carried: readonly DistributionSnapshot[];
}

/** `nodes` must include their site, centre and rack labels. */
export function auditSnapshot(
  objects: readonly KubernetesObject[],
  nodes: readonly { readonly name: string; readonly labels: Labels }[],
  rules: readonly IsolationRule[],
): SnapshotAudit {
  const found = new Map(
    objects.flatMap((object) => (object.kind === "Node" ? [[object.metadata.name, object] as const] : [])),
  );
  const namespaces = new Map(
    objects.flatMap(({ kind, metadata }) =>
      kind === "Namespace" ? [[metadata.name, metadata.labels] as const] : [],
    ),
  );
  const classes = objects.filter((object) => object.kind === "RuntimeClass").filter(isSandbox);
  const running = placedPods(objects);
  const workloads = snapshotWorkloads(objects);
  const audit = new Audit({
    nodes: nodes.map(({ name, labels }) => auditedNode(name, labels, found.get(name))),
    rules,
    workloads,
    written: workloads,
    namespaceLabels: (name) => namespaces.get(name) ?? {},
    sandboxes: new Set(classes.map(({ metadata }) => metadata.name)),
    // A snapshot does not show the kubelet configuration, so the static CPU manager is assumed.
    coreManager: true,
  });
  const kinds = new Map<string, PodKind>();
  const ids = new Map(nodes.map(({ name }, id) => [name, id]));
  const pods = running.map(({ pod, workload }, id) => {
    const { metadata, spec } = pod;
    const { [LABEL_POD_NAME]: _, [LABEL_POD_INDEX]: __, ...labels } = metadata.labels;
    const name = `${workload} ${JSON.stringify(labels)}`;
    const daemon = metadata.ownerReferences.some(
      ({ kind, controller }) => controller && kind === "DaemonSet",
    );
    const kind = kinds.getOrInsertComputed(name, () => ({
      namespace: metadata.namespace,
      workload,
      labels,
      spec,
      daemon,
    }));
    return { id, kind, node: ids.get(spec.nodeName ?? "") ?? -1, name: metadata.name, pod };
  });
  const bound = pods.filter(({ node }) => node >= 0);
  for (const { id, kind, node, name, pod } of bound) {
    audit.place(id, kind, node);
    if (pod.status.phase === "Running") audit.containersChanged(name, kind, 1);
  }
  const extents = audit.checks.map(({ extent }) => extent);
  const culprits = audit.checks.map((): string[] => []);
  // Find the offending pods by removing each pod in turn and checking which violations shrink.
  if (extents.some((extent) => extent > 0)) {
    for (const { id, kind, node, name } of bound) {
      audit.touched.clear();
      audit.remove(id);
      for (const index of audit.touched) {
        const isReduced = (audit.checks[index]?.extent ?? 0) < (extents[index] ?? 0);
        if (isReduced) culprits[index]?.push(`${kind.namespace}/${name}`);
      }
      audit.place(id, kind, node);
    }
  }
  return {
    findings: audit.checks.map(({ ruling }, i) => {
      return { ruling, extent: extents[i] ?? 0, pods: culprits[i] ?? [] };
    }),
    carried: [...audit.distributions.values()].flatMap((distribution): DistributionSnapshot[] => {
      if (distribution.total === 0) return [];
      const fullest = DOMAINS.map((domain) => {
        return [domain, { place: distribution.fullest(domain), pods: distribution.maxPods(domain) }];
      });
      const { workload, total, desired } = distribution;
      return [{ workload, running: total, asked: desired, fullest: Object.fromEntries(fullest) }];
    }),
  };
}

function auditedNode(name: string, labels: Labels, node: Node | undefined) {
  const { taints = [], allocatable = {}, ready = true } = node ?? {};
  return { name, labels, taints, allocatable, exists: true, up: ready };
}

interface WorkloadPod {
  readonly pod: Pod;
  readonly workload: string;
}

/** Returns the pods that are bound to a node and neither terminating nor finished. */
function placedPods(objects: readonly KubernetesObject[]): WorkloadPod[] {
  const homes = new WorkloadResolver(objects);
  return objects.flatMap((object): WorkloadPod[] => {
    if (object.kind !== "Pod" || object.spec.nodeName === undefined || isTerminal(object.status)) return [];
    if (object.metadata.deletionTimestamp !== undefined) return [];
    return [{ pod: object, workload: workloadKeyOf(object, homes) }];
  });
}

/**
 * Returns the key of the pod's workload. If the snapshot lacks the owner objects, the key is derived from the
 * pod's owner reference.
 */
function workloadKeyOf(pod: Pod, homes: WorkloadResolver): string {
  const { namespace, labels, ownerReferences } = pod.metadata;
  const owner = ownerReferences.find(({ controller }) => controller);
  const workloadKey = homes.of(pod);
  if (owner === undefined || parseSubject(workloadKey).kind !== "pod") return workloadKey;
  const suffix = `-${labels[LABEL_POD_TEMPLATE_HASH]}`;
  return owner.kind === "ReplicaSet" && owner.name.endsWith(suffix)
    ? `deployment/${namespace}/${owner.name.slice(0, -suffix.length)}`
    : subjectOf({ kind: owner.kind, metadata: { namespace, name: owner.name } });
}

/**
 * Returns the workloads in a cluster snapshot. If a pod's owner is missing from the snapshot, its workload is
 * inferred from the pods, and their current number is taken as the desired replica count.
 */
export function snapshotWorkloads(objects: readonly KubernetesObject[]): Workload[] {
  const pods = placedPods(objects);
  const homes = new Set(pods.map(({ workload }) => workload));
  const written = workloadsOf(objects).filter(
    ({ key }) => parseSubject(key).kind !== "pod" || homes.has(key),
  );
  const known = new Set(written.map(({ key }) => key));
  const found = new Map<string, WorkloadPod[]>();
  for (const pod of pods) {
    if (known.has(pod.workload)) continue;
    found.getOrInsert(pod.workload, []).push(pod);
  }
  const inferred = [...found].flatMap(([key, ownPods]): Workload[] => {
    const [first] = ownPods;
    if (first === undefined) return [];
    const { labels, namespace } = first.pod.metadata;
    const replicas = workloadKindOfSubject(key)?.size === "nodes" ? undefined : ownPods.length;
    const { [LABEL_POD_TEMPLATE_HASH]: _, ...stableLabels } = labels;
    const selector = { matchLabels: stableLabels, matchExpressions: [] };
    const { spec } = first.pod;
    return [{ key, aliases: [], namespace, labels, selector, replicas, spec, sandboxed: false }];
  });
  return [...written, ...inferred];
}
