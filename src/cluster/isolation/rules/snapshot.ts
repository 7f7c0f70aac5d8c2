/** The audit of a cluster that stands still: which rules hold now, who breaks them, and what one loss would cost. */
import type { KubernetesObject, Labels, Node, Pod } from "../../../kube/api/objects.js";
import { isTerminal } from "../../../kube/api/pods.js";
import { isSandbox } from "../../../kube/api/runtime-classes.js";
import { LABEL_POD_TEMPLATE_HASH } from "../../../kube/api/well-known.js";
import { subjectOf, workloadKindOfSubject } from "../../../kube/rules/workload-kinds.js";
import { Audit } from "./audit/audit.js";
import type { PodKind, Ruling } from "./audit/check.js";
import type { IsolationRule } from "./rules.js";
import { DOMAINS, type Domain } from "./words.js";
import { Homes, type Workload, workloadsOf } from "./workloads.js";

/** What each pod of a StatefulSet or an indexed Job has for itself. */
const LABEL_POD_NAME = "statefulset.kubernetes.io/pod-name";
const LABEL_POD_INDEX = "apps.kubernetes.io/pod-index";

export interface Finding {
  readonly ruling: Ruling;
  /** Pods that stand wrong, or would be missing; 0: the rule holds. */
  readonly extent: number;
  /** `namespace/name` of pods without which it would be less. */
  readonly pods: readonly string[];
}

export interface CarriedNow {
  readonly workload: string;
  readonly running: number;
  readonly asked: number;
  /** What the fullest site, centre, rack and node has. */
  readonly fullest: Readonly<Record<Domain, { readonly place: string; readonly pods: number }>>;
}

export interface SnapshotAudit {
  readonly findings: readonly Finding[];
  readonly carried: readonly CarriedNow[];
}

/** `nodes`: with their labels for site, centre and rack. */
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
    // What kubelets do nobody has asked them.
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
    const kind = kinds.get(name) ?? { namespace: metadata.namespace, workload, labels, spec, daemon };
    kinds.set(name, kind);
    return { id, kind, node: ids.get(spec.nodeName ?? "") ?? -1, name: metadata.name, pod };
  });
  const there = pods.filter(({ node }) => node >= 0);
  for (const { id, kind, node, name, pod } of there) {
    audit.place(id, kind, node);
    if (pod.status.phase === "Running") audit.runs(name, kind, 1);
  }
  const extents = audit.checks.map(({ extent }) => extent);
  const culprits = audit.checks.map((): string[] => []);
  // Who would not be missed: each broken rule without each of its pods.
  if (extents.some((extent) => extent > 0)) {
    for (const { id, kind, node, name } of there) {
      audit.touched.clear();
      audit.leave(id);
      for (const index of audit.touched) {
        const less = (audit.checks[index]?.extent ?? 0) < (extents[index] ?? 0);
        if (less) culprits[index]?.push(`${kind.namespace}/${name}`);
      }
      audit.place(id, kind, node);
    }
  }
  return {
    findings: audit.checks.map(({ ruling }, i) => {
      return { ruling, extent: extents[i] ?? 0, pods: culprits[i] ?? [] };
    }),
    carried: [...audit.carried.values()].flatMap((carried): CarriedNow[] => {
      if (carried.total === 0) return [];
      const fullest = DOMAINS.map((domain) => {
        return [domain, { place: carried.fullest(domain), pods: carried.most(domain) }];
      });
      const { workload, total, asked } = carried;
      return [{ workload, running: total, asked, fullest: Object.fromEntries(fullest) }];
    }),
  };
}

function auditedNode(name: string, labels: Labels, node: Node | undefined) {
  const { taints = [], allocatable = {}, ready = true } = node ?? {};
  return { name, labels, taints, allocatable, exists: true, up: ready };
}

interface PlacedPod {
  readonly pod: Pod;
  readonly workload: string;
}

/** Pods that have a node and are not about to go. */
function placedPods(objects: readonly KubernetesObject[]): PlacedPod[] {
  const homes = new Homes(objects);
  return objects.flatMap((object): PlacedPod[] => {
    if (object.kind !== "Pod" || object.spec.nodeName === undefined || isTerminal(object.status)) return [];
    if (object.metadata.deletionTimestamp !== undefined) return [];
    return [{ pod: object, workload: homeOf(object, homes) }];
  });
}

/** A dump of pods alone does not show who owns them: they say it themselves. */
function homeOf(pod: Pod, homes: Homes): string {
  const { namespace, labels, ownerReferences } = pod.metadata;
  const owner = ownerReferences.find(({ controller }) => controller);
  const home = homes.of(pod);
  if (owner === undefined || !home.startsWith("pod/")) return home;
  const suffix = `-${labels[LABEL_POD_TEMPLATE_HASH]}`;
  return owner.kind === "ReplicaSet" && owner.name.endsWith(suffix)
    ? `deployment/${namespace}/${owner.name.slice(0, -suffix.length)}`
    : subjectOf({ kind: owner.kind, metadata: { namespace, name: owner.name } });
}

/** Those of the objects, and those that are known by their pods alone: so many are asked for as are there. */
export function snapshotWorkloads(objects: readonly KubernetesObject[]): Workload[] {
  const pods = placedPods(objects);
  const homes = new Set(pods.map(({ workload }) => workload));
  const written = workloadsOf(objects).filter(({ key }) => !key.startsWith("pod/") || homes.has(key));
  const known = new Set(written.map(({ key }) => key));
  const found = new Map<string, PlacedPod[]>();
  for (const one of pods) {
    if (known.has(one.workload)) continue;
    const others = found.get(one.workload);
    if (others === undefined) found.set(one.workload, [one]);
    else others.push(one);
  }
  const nameless = [...found].flatMap(([key, own]): Workload[] => {
    const [first] = own;
    if (first === undefined) return [];
    const { labels, namespace } = first.pod.metadata;
    const replicas = workloadKindOfSubject(key)?.size === "nodes" ? undefined : own.length;
    const { [LABEL_POD_TEMPLATE_HASH]: _, ...lasting } = labels;
    const selector = { matchLabels: lasting, matchExpressions: [] };
    const { spec } = first.pod;
    return [{ key, aliases: [], namespace, labels, selector, replicas, spec, sandboxed: false }];
  });
  return [...written, ...nameless];
}
