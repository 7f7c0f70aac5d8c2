/** Applies changes to a snapshot: adding nodes, losing zones, draining nodes and applying manifests. */

import { closestOf } from "../base/spelling.ts";
import { counted } from "../base/text-table.ts";
import { listText } from "../base/words.ts";
import { withClaimsReleased } from "../kube/api/devices.ts";
import type { Node } from "../kube/api/nodes.ts";
import type { KubernetesObject } from "../kube/api/objects.ts";
import { beforeKubeletAdmission, type Pod } from "../kube/api/pods.ts";
import { newlyInjected, withMeshProxies } from "../kube/read/mesh-proxies.ts";
import type { Problems } from "../kube/read/problems.ts";
import { placeOf } from "../kube/read/snapshot.ts";
import { ADMISSION_INPUT_KINDS, admitObjects, DEFAULT_ADMISSION } from "../kube/rules/admission.ts";
import { targetNodeOf } from "../kube/rules/daemon-pods.ts";
import { Quotas } from "../kube/rules/quotas.ts";
import { controllerKeyOf, keyOf } from "../kube/rules/snapshot/controllers.ts";
import { withPodAdditions, workloadsWithAdditions } from "../kube/rules/snapshot/pod-additions.ts";
import { storageAssumptions } from "../kube/rules/storage-assumptions.ts";
import { isWorkload } from "../kube/rules/workload-kinds.ts";
import { sliceForNode } from "../policies/devices/pools.ts";
import { incompleteKueueWarnings } from "../policies/kueue/warnings.ts";
import { KNOWN_PRODUCTS } from "../products/known-products.ts";
import { Budgets } from "./budgets.ts";
import { hasEnded, podKey, releasedVolume, VOLUME_KINDS } from "./cluster.ts";
import { type DisplacedPods, Displacement, type EditableCluster } from "./displacement.ts";
import { Existing, expandWorkload } from "./expand.ts";
import { daemonPodsFor, isDaemonPod, isTiedToNode, nodeLike } from "./nodes.ts";
import { repinnedPods } from "./pins.ts";
import { admitWorkloads, type QueuedWorkload } from "./queues.ts";

export interface SnapshotChanges {
  /**
   * Adds `count` copies of the node named `like`. The copies are named after that node, with a numeric
   * suffix.
   */
  readonly addNodes?: { readonly count: number; readonly like: string };
  /** Nodes to cordon. Their pods are evicted as far as disruption budgets allow. */
  readonly drain?: readonly string[];
  /**
   * The zones whose nodes fail. Unless `nodesDeleted` is set, their Node objects remain and are tainted as
   * unreachable.
   */
  readonly withoutZones?: readonly string[];
  /** If true, the Node objects of the lost zones are deleted, as a cloud provider or an operator would do. */
  readonly nodesDeleted?: boolean;
  /** Manifests to apply, before admission. */
  readonly add?: readonly KubernetesObject[];
}

export interface ChangedSnapshot extends DisplacedPods {
  /** All objects after the changes. Pods that need scheduling have no node. */
  readonly objects: readonly KubernetesObject[];
  /** The `namespace/name` of the pods that the manifests added. */
  readonly added: ReadonlySet<string>;
  /** What Kueue decided about the Jobs and Workloads that needed quota. */
  readonly queued: readonly QueuedWorkload[];
  /** The disruption budgets after the evictions. */
  readonly budgets: Budgets;
  /**
   * True if the added manifests contain storage objects or pods with volume claims. Claims are then checked
   * during scheduling, even if the original snapshot had no storage objects.
   */
  readonly volumes: boolean;
}

/**
 * Applies the changes in this order: add nodes, lose zones, drain nodes, apply manifests. Errors, such as
 * unknown names or manifests that fail admission, are added to `problems`.
 */
export function whatIf(
  objects: readonly KubernetesObject[],
  changes: SnapshotChanges,
  problems: Problems,
): ChangedSnapshot {
  const editor = new SnapshotEditor(objects, problems);
  if (changes.addNodes !== undefined) editor.addNodes(changes.addNodes.count, changes.addNodes.like);
  for (const zone of changes.withoutZones ?? []) editor.loseZone(zone, changes.nodesDeleted === true);
  for (const node of changes.drain ?? []) editor.drain(node);
  editor.apply(changes.add ?? []);
  const { added, queued, budgets, volumes } = editor;
  return { ...editor.displaced, objects: editor.objects, added, queued, budgets, volumes };
}

/** Gives manifests what admission added to their pods in the snapshot, or else the proxy of their mesh, and says so. */
export function likeRunningPods(
  manifests: readonly KubernetesObject[],
  snapshot: readonly KubernetesObject[],
  problems: Problems,
): readonly KubernetesObject[] {
  const { meshes } = KNOWN_PRODUCTS;
  const objects = withPodAdditions(manifests, snapshot, meshes.injectors);
  const names = workloadsWithAdditions(objects);
  const message = `new pods of ${listText(names)} get what admission added to the pods of the snapshot`;
  if (names.length > 0)
    problems.add({ file: "--add", path: "", message, severity: "warning", warning: "otherCommand" });
  const injected = withMeshProxies(objects, meshes, { cluster: [...snapshot, ...manifests] });
  for (const [mesh, own] of newlyInjected(objects, injected, meshes)) {
    const workloads = listText(own.map(({ metadata }) => `${metadata.namespace}/${metadata.name}`));
    const text = `new pods of ${workloads} get ${mesh.name}'s proxy, with its default requests unless annotations set them`;
    problems.add({ file: "--add", path: "", message: text, severity: "warning", warning: "otherCommand" });
  }
  return injected;
}

/** Manifests can also hold pods that were exported from a cluster, which their kubelets have already admitted. */
function isNew(pod: Pod): boolean {
  const { metadata, status } = pod;
  return (
    status.phase === "Pending" &&
    status.startTime === undefined &&
    controllerKeyOf(metadata) === undefined &&
    !isTiedToNode(pod)
  );
}

class SnapshotEditor implements EditableCluster {
  readonly added = new Set<string>();
  readonly displaced: Displacement;
  readonly budgets: Budgets;
  volumes = false;
  queued: readonly QueuedWorkload[] = [];
  readonly #objects: Map<string, KubernetesObject>;
  readonly #problems: Problems;

  constructor(objects: readonly KubernetesObject[], problems: Problems) {
    this.#objects = new Map(objects.map((object) => [keyOf(object), object]));
    for (const pod of repinnedPods(objects, objects)) this.#put(pod);
    this.#problems = problems;
    this.budgets = new Budgets(objects);
    this.displaced = new Displacement(this, this.budgets);
  }

  get objects(): readonly KubernetesObject[] {
    // A pod on a failed node keeps its devices while it is Terminating.
    const { moved, lost } = this.displaced;
    const isGone = (pod: string): boolean =>
      moved.has(pod)
        ? !this.#objects.has(`Pod/${pod} (terminating)`)
        : lost.has(pod) && !this.#objects.has(`Pod/${pod}`);
    return withClaimsReleased([...this.#objects.values()], isGone);
  }

  addNodes(count: number, like: string): void {
    const node = this.#node(like, "--like");
    if (node === undefined) return;
    const pods = this.#podsOn(like);
    const slices = this.objects
      .filter((object) => object.kind === "ResourceSlice")
      .filter(({ nodeName }) => nodeName === like);
    for (let number = 1, made = 0; made < count; number++) {
      const name = `${like}-${number}`;
      if (this.#objects.has(`Node//${name}`)) continue;
      made++;
      this.#put(nodeLike(node, name));
      for (const slice of slices)
        this.#put({
          ...sliceForNode(slice, name),
          metadata: { ...slice.metadata, name: `${name}-${slice.metadata.name}` },
        });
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
    for (const node of gone) {
      if (deleted) this.#objects.delete(keyOf(node));
      else this.displaced.markUnreachable(node);
    }
    const names = new Set(gone.map(({ metadata }) => metadata.name));
    for (const pod of this.#pods()) {
      // A DaemonSet pod belongs to its target node even while it is Pending, so use the node that it is
      // pinned to.
      const node = isDaemonPod(pod) ? targetNodeOf(pod.spec) : pod.spec.nodeName;
      if (node === undefined || !names.has(node)) continue;
      if (deleted) this.displaced.deletePod(pod, node);
      else this.displaced.failPod(pod, node, (key) => this.#objects.get(key));
    }
  }

  drain(name: string): void {
    const node = this.#node(name, "--drain");
    if (node !== undefined) this.displaced.drain(node, this.#podsOn(name));
  }

  replaceNode(node: Node): void {
    this.#put(node);
  }

  addPod(pod: Pod): void {
    this.#put(pod);
  }

  removePod(key: string): void {
    this.#objects.delete(`Pod/${key}`);
  }

  relist(key: string, pod: Pod): void {
    if (key !== podKey(pod)) this.removePod(key);
    this.#put(pod);
  }

  deleteEphemeralClaims({ metadata: { namespace, name }, spec }: Pod): void {
    for (const volume of spec.volumes.filter(({ ephemeral }) => ephemeral !== undefined)) {
      const claim = this.#objects.get(`PersistentVolumeClaim/${namespace}/${name}-${volume.name}`);
      if (claim?.kind !== "PersistentVolumeClaim") continue;
      this.#objects.delete(keyOf(claim));
      const bound = this.#objects.get(`PersistentVolume//${claim.spec.volumeName}`);
      if (bound?.kind === "PersistentVolume") this.#put(releasedVolume(bound));
    }
  }

  /** Applies manifests. Existing objects are replaced, and workloads get the pods that they lack. */
  apply(add: readonly KubernetesObject[]): void {
    const shown = [...this.#objects.values()].some(({ kind }) => VOLUME_KINDS.includes(kind));
    const before = new Set(shown ? [] : this.#pods().map(podKey));
    const classes = this.objects.filter(({ kind }) => ADMISSION_INPUT_KINDS.includes(kind));
    const own = new Set(add.filter(({ kind }) => ADMISSION_INPUT_KINDS.includes(kind)).map(keyOf));
    const known = classes.filter((object) => !own.has(keyOf(object)));
    const options = { ...DEFAULT_ADMISSION, injectors: KNOWN_PRODUCTS.meshes.injectors, file: "--add" };
    const admitted = admitObjects([...known, ...add], options, this.#problems).slice(known.length);
    for (const object of admitted) {
      if (object.kind !== "Pod") this.#put(object);
      else if (this.#objects.has(keyOf(object))) {
        this.#problems.addFileError(
          "--add",
          `expected a new pod, but ${podKey(object)} is in the snapshot already`,
        );
      } else this.#add(isNew(object) ? beforeKubeletAdmission(object) : object);
    }
    for (const pod of repinnedPods([...this.#objects.values()], admitted)) this.#put(pod);
    const decided = this.#runKueue();
    const nodes = this.#nodes();
    const quotas = new Quotas(
      this.objects.filter((object) => object.kind !== "Pod" || !this.added.has(podKey(object))),
    );
    const existing = new Existing(this.objects, nodes);
    // Pods and workloads use up a quota in the order of the manifests.
    for (const submitted of new Set([...decided.keys(), ...admitted])) {
      const workload = decided.get(submitted) ?? submitted;
      if (workload.kind === "Pod") this.#applyQuotas(quotas, [workload], `Pod ${podKey(workload)}`);
      if (!isWorkload(workload)) continue;
      const { pods, replicaSets, surplus } = expandWorkload(workload, existing);
      for (const replicaSet of replicaSets) {
        this.#put(replicaSet);
        existing.add(replicaSet);
      }
      for (const pod of pods) this.#add(beforeKubeletAdmission(pod));
      this.#applyQuotas(
        quotas,
        pods,
        `${workload.kind} ${workload.metadata.namespace}/${workload.metadata.name}`,
      );
      for (const pod of pods) if (this.added.has(podKey(pod))) existing.add(pod);
      if (surplus > 0) {
        const { namespace, name } = workload.metadata;
        const message = `${workload.kind} ${namespace}/${name} has ${counted(surplus, "pod")} more than its replicas; none is removed`;
        this.#problems.add({
          file: "--add",
          path: "",
          message,
          severity: "warning",
          warning: "otherCommand",
        });
      }
    }
    this.volumes =
      add.some(({ kind }) => VOLUME_KINDS.includes(kind)) ||
      this.#pods().some((pod) => this.#isAddedWithClaim(pod));
    // Claims are about to be checked because the added manifests use volumes. If the snapshot was taken
    // without storage objects, the claims of its own pods would all appear to be missing. Remove the claim
    // volumes from those pods.
    if (!this.volumes) return;
    for (const text of storageAssumptions(this.objects, add))
      this.#problems.add({
        file: "--add",
        path: "",
        message: `assumed: ${text}`,
        severity: "warning",
        warning: "otherCommand",
      });
    for (const pod of this.#pods()) {
      if (!before.has(podKey(pod)) || this.added.has(podKey(pod))) continue;
      const volumes = pod.spec.volumes.filter(
        ({ claimName, ephemeral }) => (claimName ?? ephemeral) === undefined,
      );
      if (volumes.length < pod.spec.volumes.length) this.#put({ ...pod, spec: { ...pod.spec, volumes } });
    }
  }

  /** Suspends and resumes Jobs as Kueue would, and removes the pods of preempted Jobs. Returns the changed Jobs. */
  #runKueue(): ReadonlyMap<KubernetesObject, KubernetesObject> {
    const { workloads, jobs, isAtRest } = admitWorkloads(this.objects);
    this.queued = workloads;
    const loop = "Kueue's Workloads keep preempting each other, so the result is one state of that loop";
    for (const message of [...incompleteKueueWarnings(this.objects), ...(isAtRest ? [] : [loop])]) {
      this.#problems.add({
        file: "--snapshot",
        path: "",
        message,
        severity: "warning",
        warning: "otherCommand",
      });
    }
    for (const job of jobs.values()) this.#put(job);
    const preempted = new Set(
      workloads
        .filter(({ preemptedBy }) => preemptedBy !== undefined)
        .map(({ kind, namespace, name }) => `${kind}/${namespace}/${name}`),
    );
    for (const pod of preempted.size === 0 ? [] : this.#pods()) {
      const { namespace, ownerReferences } = pod.metadata;
      const isStopped =
        !hasEnded(pod) &&
        ownerReferences.some(({ kind, name }) => preempted.has(`${kind}/${namespace}/${name}`));
      if (isStopped) this.#objects.delete(keyOf(pod));
    }
    return jobs;
  }

  /**
   * Charges the new pods, which must be identical, to the namespace's ResourceQuotas. Pods that would exceed
   * a quota are removed again, with a warning.
   */
  #applyQuotas(quotas: Quotas, pods: readonly Pod[], what: string): void {
    const [first] = pods;
    if (first === undefined || !this.added.has(podKey(first))) return;
    const { pods: created, reason } = quotas.create(first.spec, first.metadata.namespace, pods.length);
    if (reason === undefined) return;
    for (const pod of pods.slice(created)) {
      this.#objects.delete(keyOf(pod));
      this.added.delete(podKey(pod));
    }
    const message = `${what}: ${created} of ${pods.length} new pods are created: ${reason}`;
    this.#problems.add({ file: "--add", path: "", message, severity: "warning", warning: "otherCommand" });
  }

  /** Whether the pod comes from the manifests and has a claim. */
  #isAddedWithClaim(pod: Pod): boolean {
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
