/** A snapshot after somebody's doings: nodes that come, are drained or are lost with their zone, and manifests applied. */
import type { KubernetesObject, Node, Pod, Taint } from "../../kube/api/objects.js";
import { toleratesTaint } from "../../kube/api/tolerations.js";
import { TAINT_UNREACHABLE, TAINT_UNSCHEDULABLE } from "../../kube/api/well-known.js";
import { closestOf, type Problems } from "../../kube/read/problems.js";
import { placeOf } from "../../kube/read/snapshot.js";
import { ADMISSION_INPUT_KINDS, admitObjects, DEFAULT_ADMISSION } from "../../kube/rules/admission.js";
import { targetNodeOf } from "../../kube/rules/daemon-pods.js";
import { Quotas } from "../../kube/rules/quotas.js";
import { isWorkload, managedBy, workloadKindOf } from "../../kube/rules/workload-kinds.js";
import { Budgets } from "./budgets.js";
import { hasEnded, podKey, VOLUME_KINDS } from "./cluster.js";
import { Existing, expandWorkload } from "./expand.js";
import { daemonPodsFor, isDaemonPod, isDrained, isTiedToNode, nodeLike } from "./nodes.js";

export interface Doings {
  /** Nodes that join, named after the one that they are like. */
  readonly addNodes?: { readonly count: number; readonly like: string };
  /** Nodes that are cordoned; their pods are evicted as far as disruption budgets allow it. */
  readonly drain?: readonly string[];
  /** Zones that are lost: their nodes are listed still, tainted as unreachable. */
  readonly withoutZones?: readonly string[];
  /** The lost zones' Node objects are deleted, as a cloud provider or a person does. */
  readonly nodesDeleted?: boolean;
  /** Objects that are applied, as they were read. */
  readonly add?: readonly KubernetesObject[];
}

export interface Aftermath {
  /** All objects; pods that have to find a node have none. */
  readonly objects: readonly KubernetesObject[];
  /** Pods that lost their node: `namespace/name` → its name. */
  readonly moved: ReadonlyMap<string, string>;
  /** Pods of the manifests, `namespace/name`. */
  readonly added: ReadonlySet<string>;
  /** Pods that are gone for good, since no controller makes them again: `namespace/name` → their node. */
  readonly lost: ReadonlyMap<string, string>;
  /** Pods that a drain cannot evict now: `namespace/name` → their node and who refuses. */
  readonly held: ReadonlyMap<string, HeldPod>;
  /** Pods of dead nodes that nobody makes again before their Node object is gone: `namespace/name` → the node. */
  readonly stranded: ReadonlyMap<string, string>;
  /** Disruption budgets after the evictions. */
  readonly budgets: Budgets;
  /** Were volume objects or claims among the manifests, so that claims count though the snapshot shows no volumes? */
  readonly volumes: boolean;
}

export interface HeldPod {
  readonly node: string;
  readonly reason: string;
}

/**
 * The objects after the doings, in the order: nodes join, zones go, nodes are drained, manifests are applied. Mistakes
 * (names that are not there, manifests that cannot be admitted) are added to `problems`.
 */
export function whatIf(objects: readonly KubernetesObject[], doings: Doings, problems: Problems): Aftermath {
  const estate = new Estate(objects, problems);
  if (doings.addNodes !== undefined) estate.addNodes(doings.addNodes.count, doings.addNodes.like);
  for (const zone of doings.withoutZones ?? []) estate.loseZone(zone, doings.nodesDeleted === true);
  for (const node of doings.drain ?? []) estate.drain(node);
  estate.apply(doings.add ?? []);
  return estate;
}

/** A pod of a dead node: how it is listed from then on, and what its controller makes in its place. */
export interface Abandoned {
  /** undefined: nothing changes, it was on its way out. */
  readonly listed: Pod | undefined;
  /** undefined: none comes before the old one's object is gone. */
  readonly again: Pod | undefined;
}

/**
 * Eviction from a dead node (taint-eviction controller): no kubelet confirms the deletion, so the pod is listed as
 * Terminating for as long as its node is. Most controllers make another meanwhile; a StatefulSet never has two.
 * `objectAt`: objects by `Kind/namespace/name`.
 */
export function abandoned(pod: Pod, objectAt: (key: string) => KubernetesObject | undefined): Abandoned {
  if (pod.metadata.deletionTimestamp !== undefined || hasEnded(pod)) {
    return { listed: undefined, again: undefined };
  }
  const stays = pod.spec.tolerations.some(
    (toleration) =>
      toleration.tolerationSeconds === undefined &&
      UNREACHABLE.every((taint) => taint.effect !== "NoExecute" || toleratesTaint(toleration, taint)),
  );
  if (stays) return { listed: pod, again: undefined };
  const metadata = { ...pod.metadata, deletionTimestamp: pod.metadata.creationTimestamp ?? "now" };
  const again = recreated(pod);
  if (again === undefined || waitsForTheOld(pod, objectAt)) {
    return { listed: { ...pod, metadata }, again: undefined };
  }
  // The new pod keeps the old one's name here, so that one can follow it.
  return { listed: { ...pod, metadata: { ...metadata, name: `${pod.metadata.name} (terminating)` } }, again };
}

function waitsForTheOld({ metadata }: Pod, objectAt: (key: string) => KubernetesObject | undefined): boolean {
  const owner = metadata.ownerReferences.find(({ controller }) => controller);
  if (owner === undefined) return false;
  if (workloadKindOf(owner.kind)?.controller === "StatefulSet") return true;
  const workload = objectAt(`${owner.kind}/${metadata.namespace}/${owner.name}`);
  return workload !== undefined && managedBy("Job", workload)?.podReplacementPolicy === "Failed";
}

/** The node as the node lifecycle controller leaves it once it no longer reports. */
export function deadNode(node: Node): Node {
  return { ...node, ready: false, taints: [...node.taints, ...UNREACHABLE] };
}

/** What the node lifecycle controller writes on a node that does not report (both of it, after a while). */
const UNREACHABLE: readonly Taint[] = [
  { key: TAINT_UNREACHABLE, value: "", effect: "NoSchedule" },
  { key: TAINT_UNREACHABLE, value: "", effect: "NoExecute" },
];

function notReady(pod: Pod): Pod {
  return { ...pod, status: { ...pod.status, ready: false } };
}

function keyOf({ kind, metadata }: KubernetesObject): string {
  return `${kind}/${metadata.namespace}/${metadata.name}`;
}

class Estate implements Aftermath {
  readonly moved = new Map<string, string>();
  readonly added = new Set<string>();
  readonly lost = new Map<string, string>();
  readonly held = new Map<string, HeldPod>();
  readonly stranded = new Map<string, string>();
  readonly budgets: Budgets;
  volumes = false;
  readonly #objects: Map<string, KubernetesObject>;
  readonly #problems: Problems;

  constructor(objects: readonly KubernetesObject[], problems: Problems) {
    this.#objects = new Map(objects.map((object) => [keyOf(object), object]));
    this.#problems = problems;
    this.budgets = new Budgets(objects);
  }

  get objects(): readonly KubernetesObject[] {
    return [...this.#objects.values()];
  }

  addNodes(count: number, like: string): void {
    const node = this.#node(like, "--like");
    if (node === undefined) return;
    const pods = this.#podsOn(like);
    for (let number = 1, made = 0; made < count; number++) {
      const name = `${like}-${number}`;
      if (this.#objects.has(`Node//${name}`)) continue;
      made++;
      this.#put(nodeLike(node, name));
      for (const pod of daemonPodsFor(name, like, pods, { bound: false })) this.#put(pod);
    }
  }

  loseZone(zone: string, deleted: boolean): void {
    const nodes = this.#nodes();
    const gone = nodes.filter((node) => placeOf(node).zone === zone);
    if (gone.length === 0) {
      const zones = [...new Set(nodes.map((node) => placeOf(node).zone))];
      this.#unknown("--without-centre", `a zone of the nodes (${zones.join(", ")})`, zone, zones);
      return;
    }
    this.loseNodes(
      gone.map(({ metadata }) => metadata.name),
      deleted,
    );
  }

  /** The nodes lose their power for good. */
  loseNodes(gone: readonly string[], deleted: boolean): void {
    for (const name of gone) {
      const node = this.#objects.get(`Node//${name}`);
      if (node?.kind !== "Node") continue;
      if (deleted) this.#objects.delete(keyOf(node));
      else this.#put(deadNode(node));
    }
    const names = new Set(gone);
    for (const pod of this.#pods()) {
      // Also a DaemonSet's pod that was still to be placed there.
      const node = isDaemonPod(pod) ? targetNodeOf(pod.spec) : pod.spec.nodeName;
      if (node === undefined || !names.has(node)) continue;
      // A pod on a lost node is not Ready, so it no longer counts as healthy.
      this.budgets.evicted(pod);
      const stays = isTiedToNode(pod);
      if (deleted && stays) this.#objects.delete(keyOf(pod));
      else if (deleted) this.#evict(pod, node);
      else if (stays) this.#put(notReady(pod));
      else this.#abandon(notReady(pod), node);
    }
  }

  #abandon(pod: Pod, node: string): void {
    const { listed, again } = abandoned(pod, (key) => this.#objects.get(key));
    if (listed === undefined) return;
    this.#objects.delete(keyOf(pod));
    this.#put(listed);
    if (again === undefined) this.stranded.set(podKey(pod), node);
    else {
      this.moved.set(podKey(pod), node);
      this.#put(again);
    }
  }

  /** Cordons the node and evicts what kubectl drain --ignore-daemonsets --force would, as far as budgets allow it now. */
  drain(name: string): void {
    const node = this.#node(name, "--drain");
    if (node === undefined) return;
    const cordon = { key: TAINT_UNSCHEDULABLE, value: "", effect: "NoSchedule" } as const;
    const others = node.taints.filter(({ key }) => key !== cordon.key);
    this.#put({ ...node, unschedulable: true, taints: [...others, cordon] });
    for (const pod of this.#podsOn(name)) {
      if (!isDrained(pod)) continue;
      const reason = this.budgets.refusal(pod);
      if (reason === undefined) {
        this.budgets.evicted(pod);
        this.#evict(pod, name);
      } else this.held.set(podKey(pod), { node: name, reason });
    }
  }

  /** Applies manifests: what is there already is replaced, workloads get the pods that they lack. */
  apply(add: readonly KubernetesObject[]): void {
    const shown = [...this.#objects.values()].some(({ kind }) => VOLUME_KINDS.includes(kind));
    const before = shown ? [] : this.#pods();
    const classes = this.objects.filter(({ kind }) => ADMISSION_INPUT_KINDS.includes(kind));
    const own = new Set(add.filter(({ kind }) => ADMISSION_INPUT_KINDS.includes(kind)).map(keyOf));
    const known = classes.filter((object) => !own.has(keyOf(object)));
    const options = { ...DEFAULT_ADMISSION, file: "--add" };
    const admitted = admitObjects([...known, ...add], options, this.#problems).slice(known.length);
    for (const object of admitted) {
      if (object.kind !== "Pod") this.#put(object);
      else if (this.#objects.has(keyOf(object))) {
        this.#problems.addFileError(
          "--add",
          `expected a new pod, ${podKey(object)} is in the snapshot already`,
        );
      } else this.#add(object);
    }
    const nodes = this.#nodes();
    const quotas = new Quotas(
      this.objects.filter((object) => object.kind !== "Pod" || !this.added.has(podKey(object))),
    );
    const existing = new Existing(this.objects, nodes);
    // Pods and workloads use up a quota in the order of the manifests.
    for (const workload of admitted) {
      if (workload.kind === "Pod") this.#hold(quotas, [workload], `Pod ${podKey(workload)}`);
      if (!isWorkload(workload)) continue;
      const { pods, replicaSets, surplus } = expandWorkload(workload, existing);
      for (const replicaSet of replicaSets) {
        this.#put(replicaSet);
        existing.add(replicaSet);
      }
      for (const pod of pods) this.#add(pod);
      this.#hold(quotas, pods, `${workload.kind} ${workload.metadata.namespace}/${workload.metadata.name}`);
      for (const pod of pods) if (this.added.has(podKey(pod))) existing.add(pod);
      if (surplus > 0) {
        const { namespace, name } = workload.metadata;
        const message = `${workload.kind} ${namespace}/${name} has ${surplus} pods more than replicas; none is removed`;
        this.#problems.add({ file: "--add", path: "", message, severity: "warning" });
      }
    }
    this.volumes =
      add.some(({ kind }) => VOLUME_KINDS.includes(kind)) || this.#pods().some((pod) => this.#claims(pod));
    // Made without volumes, the snapshot is no proof that those of its own pods are missing.
    if (!this.volumes) return;
    for (const pod of before) {
      const volumes = pod.spec.volumes.filter(
        ({ claimName, ephemeral }) => (claimName ?? ephemeral) === undefined,
      );
      if (volumes.length < pod.spec.volumes.length) this.#put({ ...pod, spec: { ...pod.spec, volumes } });
    }
  }

  /** Takes away those of the alike pods that no quota lets the API server create. */
  #hold(quotas: Quotas, pods: readonly Pod[], what: string): void {
    const [first] = pods;
    if (first === undefined || !this.added.has(podKey(first))) return;
    const { pods: created, reason } = quotas.create(first.spec, first.metadata.namespace, pods.length);
    if (reason === undefined) return;
    for (const pod of pods.slice(created)) {
      this.#objects.delete(keyOf(pod));
      this.added.delete(podKey(pod));
    }
    const message = `${what}: ${created} of ${pods.length} new pods are created: ${reason}`;
    this.#problems.add({ file: "--add", path: "", message, severity: "warning" });
  }

  /** Is it a pod of the manifests, with a claim? */
  #claims(pod: Pod): boolean {
    return (
      this.added.has(podKey(pod)) &&
      pod.spec.volumes.some(
        ({ claimName, ephemeral, volumeClaimTemplate }) =>
          (claimName ?? ephemeral ?? volumeClaimTemplate) !== undefined,
      )
    );
  }

  #add(pod: Pod): void {
    this.added.add(podKey(pod));
    this.#put(pod);
  }

  /** A controller makes it again, as a new pod that has to find a node; of others nothing is left. */
  #evict(pod: Pod, node: string): void {
    // On its way out already: what is to replace it is there.
    this.#objects.delete(keyOf(pod));
    if (pod.metadata.deletionTimestamp !== undefined || hasEnded(pod)) return;
    const { namespace, name } = pod.metadata;
    for (const volume of pod.spec.volumes) {
      // Its claim goes with it; the new pod gets a new one.
      if (volume.ephemeral !== undefined) {
        this.#objects.delete(`PersistentVolumeClaim/${namespace}/${name}-${volume.name}`);
      }
    }
    const again = recreated(pod);
    if (again === undefined) this.lost.set(podKey(pod), node);
    else {
      this.moved.set(podKey(pod), node);
      this.#put(again);
    }
  }

  #put(object: KubernetesObject): void {
    this.#objects.set(keyOf(object), object);
  }

  #node(name: string, option: string): Node | undefined {
    const node = this.#objects.get(`Node//${name}`);
    if (node?.kind === "Node") return node;
    this.#unknown(
      option,
      "a node of the snapshot",
      name,
      this.#nodes().map(({ metadata }) => metadata.name),
    );
    return undefined;
  }

  #nodes(): Node[] {
    return [...this.#objects.values()].filter((object) => object.kind === "Node");
  }

  #pods(): Pod[] {
    return [...this.#objects.values()].filter((object) => object.kind === "Pod");
  }

  #podsOn(node: string): Pod[] {
    return this.#pods().filter(({ spec }) => spec.nodeName === node);
  }

  #unknown(option: string, what: string, value: string, known: readonly string[]): void {
    const suggestion = closestOf(value, known);
    this.#problems.add({
      file: option,
      path: "",
      message: `expected ${what}`,
      value,
      ...(suggestion === undefined ? {} : { suggestion }),
      severity: "error",
    });
  }
}

/**
 * The pod as its controller makes it anew, under its old name (real ones but a StatefulSet's get a new one); undefined
 * where nothing does.
 */
export function recreated(pod: Pod): Pod | undefined {
  const { creationTimestamp, deletionTimestamp, ...metadata } = pod.metadata;
  const { nodeName, ...rest } = pod.spec;
  // What all pods of a template share stays one object: whoever compiled it knows it again.
  const spec = nodeName === undefined ? pod.spec : rest;
  if (!metadata.ownerReferences.some(({ controller }) => controller)) return undefined;
  return { ...pod, metadata: { ...metadata, uid: "" }, spec, status: { phase: "Pending", ready: false } };
}
