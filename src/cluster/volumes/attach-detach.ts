/**
 * The attach/detach controller (pkg/controller/volume/attachdetach) and what it works on: block volumes, each attached to
 * one node. A volume leaves a node when no pod needs it there and the node has unmounted it. A node that says nothing never
 * does: from one that is not ready the volume is detached by force 6 minutes after its last pod was told to go, and at once
 * where the node is marked out of service.
 */

import { HeadedMap } from "../../base/units/headed-map.js";
import { MINUTE, type Micros } from "../../base/units/time.js";
import { isTerminal } from "../../kube/api/pods.js";
import { TAINT_OUT_OF_SERVICE } from "../../kube/api/well-known.js";
import { isTerminating } from "../controllers/pods.js";
import type { ClusterCore, Controller } from "../core.js";
import type { PodRecord } from "../store/records.js";
import type { ApiChange } from "../store/writes.js";
import { AttachableVolumes } from "./attachable.js";

/** reconcilerMaxWaitForUnmountDuration. */
const MAX_WAIT_FOR_UNMOUNT_US = 6 * MINUTE;

interface Attachment {
  readonly id: number;
  /** `namespace/claim`. */
  readonly claim: string;
  /** Node that has it, or -1. Changed by `#put` alone. */
  node: number;
  /** Pods that are bound and name it, in order of binding, until they are gone or have ended. */
  readonly pods: Set<PodRecord>;
  /** Those whose node has mounted it (status.volumesInUse of the Node it is attached to). */
  readonly mounted: Set<number>;
  busy: "attaching" | "detaching" | undefined;
  /** Since when no pod needs it where it is, as the leading controller knows it; -1: one does. */
  unwantedUs: Micros;
}

export class AttachDetachController implements Controller {
  readonly name = "attachdetach-controller";
  readonly #core: ClusterCore;
  readonly #attachable: AttachableVolumes;
  readonly #volumes: Attachment[] = [];
  readonly #byClaim = new HeadedMap<Attachment>(({ node }) => (node < 0 ? [] : [String(node)]));
  readonly #listeners: ((pod: PodRecord) => void)[] = [];
  #leading = false;

  /** Returns a controller that has attached the volumes of the initial pods. */
  static of(core: ClusterCore): AttachDetachController {
    const controller = new AttachDetachController(core);
    controller.takeOver();
    return controller;
  }

  constructor(core: ClusterCore) {
    this.#core = core;
    // Where every write takes effect at once, volumes are everywhere at once.
    const { controlPlane, objects } = core.model;
    this.#attachable = new AttachableVolumes(controlPlane.mode === "ideal" ? [] : objects);
  }

  readonly handlers = {
    /** Attached, or detached. */
    "volume-moved": (volume: number) => this.#moved(this.#volumes[volume] as Attachment),
    /** The time to detach by force may have come. */
    "volume-check": (volume: number) => this.#consider(this.#volumes[volume] as Attachment),
    /** A node's status no longer lists the volume of a pod that has ended there. */
    "volume-unmounted": (volume: number, pod: number) => {
      const attachment = this.#volumes[volume] as Attachment;
      if (attachment.mounted.delete(pod)) this.#consider(attachment);
    },
  };

  /** Before the run: volumes of running pods are where these are. */
  takeOver(): void {
    for (const pod of this.#core.store.livePods) {
      if (pod.node < 0 || isTerminal(pod)) continue;
      for (const volume of this.#volumesOf(pod)) {
        volume.pods.add(pod);
        if (pod.phase !== "Running") continue;
        this.#put(volume, pod.node);
        volume.mounted.add(pod.id);
      }
    }
  }

  start(): void {
    this.#leading = true;
    for (const volume of this.#volumes) {
      // A new process has waited for nothing yet.
      volume.unwantedUs = -1;
      for (const pod of volume.pods) if (pod.removed || isTerminal(pod)) volume.pods.delete(pod);
    }
    for (const pod of this.#core.store.livePods) if (pod.node >= 0) this.#see(pod);
    for (const volume of this.#volumes) this.#consider(volume);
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
        this.#see(change.pod);
        return;
      case "nodeReady":
      case "nodeTaints":
        for (const volume of this.#volumesAt(change.node)) this.#consider(volume);
        return;
      default:
        return;
    }
  }

  /** All volumes of the pod are attached to its node: its kubelet may mount them, and does. */
  mount(pod: PodRecord): boolean {
    const volumes = this.#volumesOf(pod);
    if (volumes.some(({ node, busy }) => node !== pod.node || busy !== undefined)) return false;
    for (const { mounted } of volumes) mounted.add(pod.id);
    return true;
  }

  /** The pod's containers have ended: its node says with its next status that the volumes are free. */
  unmount(pod: PodRecord): void {
    const { sim, noise, model } = this.#core;
    for (const { id, mounted } of this.#volumesOf(pod)) {
      if (!mounted.has(pod.id)) continue;
      const delay = Math.floor(noise.uniform("volume-unmounted") * model.kubelet.statusPeriodUs);
      sim.after(delay, sim.kinds["volume-unmounted"], id, pod.id);
    }
  }

  /** The node runs anew: nothing is mounted there until its pods start again. */
  rebooted(node: number): void {
    for (const volume of this.#volumesAt(node)) {
      volume.mounted.clear();
      this.#consider(volume);
    }
  }

  /** `listener` hears of pods that a volume was attached for. */
  onAttached(listener: (pod: PodRecord) => void): void {
    this.#listeners.push(listener);
  }

  #see(pod: PodRecord): void {
    if (pod.node < 0 || pod.template.spec.volumes.length === 0) return;
    for (const volume of this.#volumesOf(pod)) {
      if (pod.removed || isTerminal(pod)) volume.pods.delete(pod);
      else volume.pods.add(pod);
      this.#consider(volume);
    }
  }

  /** What the reconciler does with a volume in its next round, each 100 ms. */
  #consider(volume: Attachment): void {
    if (!this.#leading || volume.busy !== undefined) return;
    const wanting = [...volume.pods].filter((pod) => !isTerminating(pod));
    if (volume.node < 0) {
      const next = wanting[0];
      if (next !== undefined) this.#move(volume, "attaching", next.node);
      return;
    }
    if (wanting.some(({ node }) => node === volume.node)) {
      volume.unwantedUs = -1;
      return;
    }
    const { sim, store, model } = this.#core;
    if (volume.unwantedUs < 0) {
      volume.unwantedUs = sim.now;
      sim.after(MAX_WAIT_FOR_UNMOUNT_US, sim.kinds["volume-check"], volume.id);
    }
    const { ready, taints } = store.node(volume.node);
    const isEmpty = [...volume.pods].every(({ node }) => node !== volume.node);
    const outOfService = taints.some(({ key }) => key === TAINT_OUT_OF_SERVICE);
    const { forceDetach } = model.controlPlane.controllerManager;
    const overdue = forceDetach && sim.now - volume.unwantedUs >= MAX_WAIT_FOR_UNMOUNT_US;
    if (isEmpty && (volume.mounted.size === 0 || outOfService)) this.#move(volume, "detaching", volume.node);
    else if (overdue && ready !== "True") this.#move(volume, "detaching", volume.node);
    else if (ready !== "True") this.#tellOfHeld(volume, wanting);
  }

  /** For who reads the results: these pods wait for a volume that a silent node has. */
  #tellOfHeld({ claim, node }: Attachment, waiting: readonly PodRecord[]): void {
    const { observer, model } = this.#core;
    const [first] = waiting;
    if (first === undefined) return;
    const nodeName = model.topology.nodes[node]?.name ?? "";
    observer.condition(`volume/${claim}`, {
      of: first.workload,
      condition: "volume",
      cause: "silentNode",
      amount: waiting.length,
      unit: "pods",
      detail: `${claim} on ${nodeName}`,
      facts: { claim, nodes: nodeName },
    });
  }

  #move(volume: Attachment, busy: "attaching" | "detaching", node: number): void {
    const { sim, noise, model } = this.#core;
    const { attachUs, detachUs } = model.controlPlane.controllerManager;
    volume.busy = busy;
    this.#put(volume, node);
    const delay = noise.us(`volume/${busy}`, busy === "attaching" ? attachUs : detachUs);
    sim.after(delay, sim.kinds["volume-moved"], volume.id);
  }

  #moved(volume: Attachment): void {
    const { busy } = volume;
    volume.busy = undefined;
    volume.unwantedUs = -1;
    if (busy === "detaching") {
      this.#core.observer.condition(`volume/${volume.claim}`, undefined);
      this.#put(volume, -1);
      volume.mounted.clear();
    } else {
      for (const pod of volume.pods) {
        if (pod.node === volume.node) for (const listener of this.#listeners) listener(pod);
      }
    }
    this.#consider(volume);
  }

  #put(volume: Attachment, node: number): void {
    volume.node = node;
    this.#byClaim.set(volume.claim, volume);
  }

  /** By id. A copy: they may move meanwhile. */
  #volumesAt(node: number): Attachment[] {
    return [...this.#byClaim.under(String(node))];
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
          busy: undefined,
          unwantedUs: -1,
        };
        this.#volumes.push(volume);
        this.#byClaim.set(claim, volume);
      }
      return volume;
    });
  }
}
