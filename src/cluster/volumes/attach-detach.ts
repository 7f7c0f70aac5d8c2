/**
 * The attach/detach controller (pkg/controller/volume/attachdetach) for block volumes, which attach to one
 * node at a time. A volume is detached when no pod on its node needs it and the node has reported it
 * unmounted. An unreachable node never reports that, so there are two other ways to detach. If the node is
 * not Ready, the volume is force-detached 6 minutes after its last pod has ended or was removed, unless
 * `forceDetach` is off. If the node has the out-of-service taint, the volume is detached as soon as the pod
 * is gone. Neither helps a volume whose only replica is on that node.
 */

import { IndexedMap } from "../../base/units/indexed-map.ts";
import type { Micros } from "../../base/units/time.ts";
import { isTerminal } from "../../kube/api/pods.ts";
import { TAINT_OUT_OF_SERVICE } from "../../kube/api/well-known.ts";
import { isTerminating } from "../controllers/pods.ts";
import type { ClusterCore, Controller } from "../core.ts";
import { MAX_WAIT_FOR_UNMOUNT_US } from "../model/fixed-timers.ts";
import type { PodRecord } from "../store/records.ts";
import type { ApiChange } from "../store/writes.ts";
import { AttachableVolumes } from "./attachable.ts";

interface Attachment {
  readonly id: number;
  /** The claim, as `namespace/name`. */
  readonly claim: string;
  /** The node that the volume is attached to, or -1. Only `#setNode` changes it. */
  node: number;
  /** The bound pods that use the volume, in order of binding, until they end or are removed. */
  readonly pods: Set<PodRecord>;
  /** The ids of the pods for which the volume is mounted (`status.volumesInUse` of its Node). */
  readonly mounted: Set<number>;
  operation: "attaching" | "detaching" | undefined;
  /** Set while the operation is being retried, because the provider has refused it. */
  waitsForProvider?: boolean;
  /**
   * The time at which the controller observed that no pod on the volume's node needs the volume any more, or
   * -1 while a pod needs it.
   */
  unneededSinceUs: Micros;
  /** The workloads for which a Multi-Attach error has been reported and not yet cleared. */
  refused: readonly string[];
}

export class AttachDetachController implements Controller {
  readonly name = "attachdetach-controller";
  readonly #core: ClusterCore;
  readonly #attachable: AttachableVolumes;
  readonly #volumes: Attachment[] = [];
  readonly #byClaim = new IndexedMap<Attachment>(({ node }) => (node < 0 ? [] : [String(node)]));
  readonly #listeners: ((pod: PodRecord) => void)[] = [];
  #leading = false;

  /** Returns a controller that has attached the volumes of the initial pods. */
  static of(core: ClusterCore): AttachDetachController {
    const controller = new AttachDetachController(core);
    controller.adoptInitialPods();
    return controller;
  }

  constructor(core: ClusterCore) {
    this.#core = core;
    // In the `ideal` control-plane mode, volumes need no attachment.
    const { controlPlane, objects, storage = [] } = core.model;
    const declared = storage.map(({ className }) => className);
    this.#attachable = new AttachableVolumes(controlPlane.mode === "ideal" ? [] : objects, declared);
  }

  readonly handlers = {
    /** An attach or detach operation has finished. */
    "volume-moved": (volume: number) => this.#finishOperation(this.#volumes[volume] as Attachment),
    /** A force detach may be due. */
    "volume-check": (volume: number) => this.#reconcile(this.#volumes[volume] as Attachment),
    /** A node's status no longer lists the volume of a pod that has ended. */
    "volume-unmounted": (volume: number, pod: number) => {
      const attachment = this.#volumes[volume] as Attachment;
      if (attachment.mounted.delete(pod)) this.#reconcile(attachment);
    },
  };

  /** Attaches the volumes of the pods that are running at the start of the run. */
  adoptInitialPods(): void {
    for (const pod of this.#core.store.livePods) {
      if (pod.node < 0 || isTerminal(pod)) continue;
      for (const volume of this.#volumesOf(pod)) {
        volume.pods.add(pod);
        if (pod.phase !== "Running") continue;
        this.#setNode(volume, pod.node);
        volume.mounted.add(pod.id);
      }
    }
  }

  start(): void {
    this.#leading = true;
    for (const volume of this.#volumes) {
      // A new leader restarts the force-detach timers.
      volume.unneededSinceUs = -1;
      for (const pod of volume.pods) if (pod.removed || isTerminal(pod)) volume.pods.delete(pod);
    }
    for (const pod of this.#core.store.livePods) if (pod.node >= 0) this.#syncPod(pod);
    for (const volume of this.#volumes) this.#reconcile(volume);
  }

  stop(): void {
    this.#leading = false;
  }

  onChange(change: ApiChange): void {
    switch (change.type) {
      case "podBound":
      case "podDeleting":
      case "podRemoved":
      case "podStatus":
        this.#syncPod(change.pod);
        return;
      case "nodeReady":
      case "nodeTaints":
        for (const volume of this.#volumesAt(change.node)) this.#reconcile(volume);
        return;
      default:
        return;
    }
  }

  /**
   * If all of the pod's volumes are attached to its node, mounts them and returns true. Otherwise mounts
   * nothing and returns false.
   */
  mount(pod: PodRecord): boolean {
    const volumes = this.#volumesOf(pod);
    if (volumes.some(({ node, operation }) => node !== pod.node || operation !== undefined)) return false;
    for (const { mounted } of volumes) mounted.add(pod.id);
    return true;
  }

  /**
   * Unmounts the volumes of a pod whose containers have ended. The controller learns of it with the node's
   * next status update.
   */
  unmount(pod: PodRecord): void {
    const { sim, noise, model } = this.#core;
    for (const { id, mounted } of this.#volumesOf(pod)) {
      if (!mounted.has(pod.id)) continue;
      const delay = Math.floor(noise.uniform("volume-unmounted") * model.kubelet.statusPeriodUs);
      sim.after(delay, sim.kinds["volume-unmounted"], id, pod.id);
    }
  }

  /** The storage has deleted the VolumeAttachments of these claims of a removed pod, so no unmount is awaited. */
  release(pod: PodRecord, claims: readonly string[]): void {
    for (const volume of this.#volumesOf(pod))
      if (claims.includes(volume.claim) && volume.mounted.delete(pod.id)) this.#reconcile(volume);
  }

  /** Clears the mounts of a rebooted node. Its pods mount their volumes again when they start. */
  rebooted(node: number): void {
    for (const volume of this.#volumesAt(node)) {
      volume.mounted.clear();
      this.#reconcile(volume);
    }
  }

  /** The claim has been deleted. A new one of the same name has another volume, which is attached nowhere. */
  forget(claim: string): void {
    const volume = this.#byClaim.get(claim);
    if (volume === undefined) return;
    this.#core.observer.condition(`volume/${claim}`, undefined);
    this.#setNode(volume, -1);
    volume.pods.clear();
    volume.mounted.clear();
  }

  /** Registers a listener that is called for each pod when one of its volumes has been attached. */
  onAttached(listener: (pod: PodRecord) => void): void {
    this.#listeners.push(listener);
  }

  #syncPod(pod: PodRecord): void {
    if (pod.node < 0 || pod.template.spec.volumes.length === 0) return;
    for (const volume of this.#volumesOf(pod)) {
      if (pod.removed || isTerminal(pod)) volume.pods.delete(pod);
      else volume.pods.add(pod);
      this.#reconcile(volume);
    }
  }

  /**
   * Starts attaching or detaching the volume if that is needed. The real reconciler runs every 100 ms,
   * whereas this one is called whenever something relevant changes.
   */
  #reconcile(volume: Attachment): void {
    if (!this.#leading) return;
    const activePods = [...volume.pods].filter((pod) => !isTerminating(pod));
    this.#reportMultiAttach(volume, activePods);
    if (volume.waitsForProvider) this.#reportBlocked(volume, activePods);
    if (volume.operation !== undefined) return;
    if (volume.node < 0) {
      const next = activePods[0];
      if (next !== undefined) this.#startOperation(volume, "attaching", next.node);
      return;
    }
    const { sim, store, model } = this.#core;
    const { ready, taints } = store.node(volume.node);
    // A terminating pod needs its volumes while its status shows running containers (IsPodTerminated in
    // pkg/volume/util). On an unreachable node, that lasts until the pod is removed.
    const isNeeded = (pod: PodRecord): boolean =>
      pod.node === volume.node && (!isTerminating(pod) || pod.phase === "Running");
    if ([...volume.pods].some(isNeeded)) {
      volume.unneededSinceUs = -1;
      if (ready !== "True")
        this.#reportBlocked(
          volume,
          activePods.filter(({ node }) => node !== volume.node),
        );
      return;
    }
    if (volume.unneededSinceUs < 0) {
      volume.unneededSinceUs = sim.now;
      sim.after(MAX_WAIT_FOR_UNMOUNT_US, sim.kinds["volume-check"], volume.id);
    }
    const isEmpty = [...volume.pods].every(({ node }) => node !== volume.node);
    const outOfService = taints.some(({ key }) => key === TAINT_OUT_OF_SERVICE);
    const { forceDetach } = model.controlPlane.controllerManager;
    const overdue = forceDetach && sim.now - volume.unneededSinceUs >= MAX_WAIT_FOR_UNMOUNT_US;
    const canForce = !this.#attachable.needsOwnNode(volume.claim);
    if (isEmpty && (volume.mounted.size === 0 || (outOfService && canForce)))
      this.#startOperation(volume, "detaching", volume.node);
    else if (overdue && canForce && ready !== "True") this.#startOperation(volume, "detaching", volume.node);
    else if (ready !== "True") this.#reportBlocked(volume, activePods);
  }

  /**
   * Reports in the results that pods wait for a volume which is still attached to a node that is not Ready,
   * or which the provider does not move.
   */
  #reportBlocked({ claim, node, waitsForProvider }: Attachment, waiting: readonly PodRecord[]): void {
    const { observer, model } = this.#core;
    const [first] = waiting;
    if (first === undefined) return;
    const nodeName = model.topology.nodes[node]?.name ?? "";
    observer.condition(`volume/${claim}`, {
      of: first.workload,
      condition: "volume",
      cause: waitsForProvider ? "providerDown" : "silentNode",
      amount: waiting.length,
      unit: "pods",
      detail: `${claim} on ${nodeName}`,
      facts: { claim, nodes: nodeName },
    });
  }

  /**
   * Reports the pods that wait for a volume which a pod on another, Ready node uses. Unlike the wait for a terminating
   * pod, this one does not end by itself.
   */
  #reportMultiAttach(volume: Attachment, activePods: readonly PodRecord[]): void {
    if (activePods.length < 2 && volume.refused.length === 0) return;
    const { observer, model, store } = this.#core;
    const { claim, node } = volume;
    const isHeld = activePods.some((pod) => pod.node === node) && store.node(node).ready === "True";
    const waiting = Map.groupBy(
      isHeld ? activePods.filter((pod) => pod.node !== node && pod.phase === "Pending") : [],
      ({ workload }) => workload,
    );
    const nodeName = model.topology.nodes[node]?.name ?? "";
    for (const workload of new Set([...volume.refused, ...waiting.keys()])) {
      const pods = waiting.get(workload);
      observer.condition(
        `multi-attach/${claim}/${workload}`,
        pods && {
          of: workload,
          condition: "volume",
          cause: "multiAttach",
          amount: pods.length,
          unit: "pods",
          detail: `${claim} on ${nodeName}`,
          facts: { claim, nodes: nodeName },
        },
      );
    }
    volume.refused = [...waiting.keys()];
  }

  #startOperation(volume: Attachment, operation: "attaching" | "detaching", node: number): void {
    const { sim, noise, model } = this.#core;
    const { attachUs, detachUs } = model.controlPlane.controllerManager;
    volume.operation = operation;
    this.#setNode(volume, node);
    if (this.#core.provider?.faultAt(node) !== undefined && this.#attachable.needsProvider(volume.claim)) {
      this.#setWaitsForProvider(volume, true);
      this.#core.provider.retry("volumes", node, () => {
        this.#setWaitsForProvider(volume, false);
        this.#startOperation(volume, operation, volume.node);
      });
      return;
    }
    const delay = noise.us(`volume/${operation}`, operation === "attaching" ? attachUs : detachUs);
    sim.after(delay, sim.kinds["volume-moved"], volume.id);
  }

  #setWaitsForProvider(volume: Attachment, isWaiting: boolean): void {
    this.#core.observer.condition(`volume/${volume.claim}`, undefined);
    volume.waitsForProvider = isWaiting;
    this.#reconcile(volume);
  }

  #finishOperation(volume: Attachment): void {
    const { operation } = volume;
    volume.operation = undefined;
    volume.unneededSinceUs = -1;
    if (operation === "detaching") {
      this.#core.observer.condition(`volume/${volume.claim}`, undefined);
      this.#setNode(volume, -1);
      volume.mounted.clear();
    } else {
      for (const pod of volume.pods) {
        if (pod.node === volume.node) for (const listener of this.#listeners) listener(pod);
      }
    }
    this.#reconcile(volume);
  }

  #setNode(volume: Attachment, node: number): void {
    volume.node = node;
    this.#byClaim.set(volume.claim, volume);
  }

  /**
   * Returns the volumes attached to the node, in order of their ids. The result is a copy, because callers
   * may detach them.
   */
  #volumesAt(node: number): Attachment[] {
    return [...this.#byClaim.withKey(String(node))];
  }

  #volumesOf(pod: PodRecord): Attachment[] {
    return this.#attachable.of(pod).map((claim) => {
      let volume = this.#byClaim.get(claim);
      if (volume === undefined) {
        const id = this.#volumes.length;
        volume = {
          id,
          claim,
          node: -1,
          pods: new Set(),
          mounted: new Set(),
          operation: undefined,
          unneededSinceUs: -1,
          refused: [],
        };
        this.#volumes.push(volume);
        this.#byClaim.set(claim, volume);
      }
      return volume;
    });
  }
}
