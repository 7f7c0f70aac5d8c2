/**
 * Fills the nodes' disks, and runs the kubelet's eviction manager on them (`synchronize` in
 * pkg/kubelet/eviction/eviction_manager.go). A pass evicts all pods that exceed a limit. If there are none and the
 * disk is above the threshold, it evicts one pod.
 *
 * Data grows at known rates, so a node skips the passes before its earliest possible shortage, unless a pod that
 * writes starts on it.
 */

import { present } from "../../base/assert.ts";
import type { Shortage } from "../../base/metrics/cause-facts.ts";
import { type Measurement, measurement } from "../../base/metrics/metric-table.ts";
import { type Micros, SECOND } from "../../base/units/time.ts";
import { isCriticalPod } from "../../kube/api/pods.ts";
import { podRequestsOf, roundedAmount } from "../../policies/framework/pod-requests.ts";
import type { ClusterCore } from "../core.ts";
import type { Kubelets } from "../kubelets/kubelet.ts";
import type { Instances } from "../nodes/instances.ts";
import type { PodRecord } from "../store/records.ts";
import { Evictions, MONITORING_US, type PodUsage } from "./evictions.ts";
import { NodeDisk } from "./node-disk.ts";
import type { DiskModel } from "./rules/disk-model.ts";
import { holderOf } from "./rules/eviction.ts";
import { diskHolder, diskOf, type Written } from "./rules/node-disk.ts";

const RESOURCE = "ephemeral-storage";
/** After an eviction, the next pass starts when the pod is cleaned up, which is polled this often (podCleanupPollFreq). */
const CLEANUP_US = SECOND;
/** Keeps the passes apart from events on whole seconds, whose order would otherwise depend on the skipped passes. */
const PHASE_US = SECOND / 2;
/** Every pod is charged for its /etc/hosts (calcEphemeralStorage), so one without a request always exceeds it. */
const HOSTS_FILE_BYTES = 4_096;

/** A workload that has added less to a disk only wrote the last bytes, and is not what filled it. */
const HOLDER_MIN_FRACTION = 0.01;

export class DiskShortage {
  readonly #core: ClusterCore;
  readonly #kubelets: Kubelets;
  readonly #evictions: Evictions;
  readonly #isReference: boolean;
  readonly #disks: NodeDisk[];
  /** The time of each node's next pass, and of the earliest pending event. */
  readonly #dueUs: Float64Array;
  #timerUs = Number.POSITIVE_INFINITY;

  /** With `isReference`, no pass is skipped. */
  constructor(
    core: ClusterCore,
    model: DiskModel,
    kubelets: Kubelets,
    instances: Instances,
    isReference: boolean,
  ) {
    this.#core = core;
    this.#kubelets = kubelets;
    this.#evictions = new Evictions(core, kubelets);
    this.#isReference = isReference;
    this.#disks = core.model.topology.nodes.map((node) => {
      const disk = present(diskOf(model, node), "the size of every disk is known");
      return new NodeDisk(core, disk, node.joinsAtUs);
    });
    this.#dueUs = new Float64Array(this.#disks.length).fill(PHASE_US);
    instances.onDelivery((node) => {
      this.#disks[node] = new NodeDisk(core, this.#disk(node).disk, core.sim.now);
    });
    kubelets.onBoot((node) => this.#wake(node));
    kubelets.onRunning((pod, isRunning) => {
      const writer = model.writers.get(pod.workload);
      if (writer === undefined) return;
      this.#disk(pod.node).setRunning(pod, writer, isRunning);
      if (isRunning) this.#wake(pod.node);
    });
  }

  readonly handlers = { "disk-pass": () => this.#runDuePasses() };

  start(): void {
    this.#setTimer(PHASE_US);
  }

  metrics(): Measurement[] {
    const { diskEviction, storageLimit } = this.#evictions.counts;
    return [
      measurement("diskEvictions", "cluster", diskEviction),
      measurement("storageLimitEvictions", "cluster", storageLimit),
    ];
  }

  #runDuePasses(): void {
    const { now } = this.#core.sim;
    if (now < this.#timerUs) return;
    this.#timerUs = Number.POSITIVE_INFINITY;
    const shortages = new Map<number, Shortage>();
    this.#dueUs.forEach((dueUs, node) => {
      if (dueUs > now) return;
      this.#dueUs[node] = this.#kubelets.isRunning(node)
        ? this.#pass(node, shortages)
        : Number.POSITIVE_INFINITY;
    });
    this.#kubelets.reportPressure(RESOURCE, shortages);
    this.#setTimer(
      this.#dueUs.reduce((earliest, dueUs) => Math.min(earliest, dueUs), Number.POSITIVE_INFINITY),
    );
  }

  /** Adds the node's shortage to `shortages` if it has one, and returns the time of its next pass. */
  #pass(node: number, shortages: Map<number, Shortage>): Micros {
    const { now } = this.#core.sim;
    const disk = this.#disk(node);
    disk.cleanUp((pod) => this.#kubelets.hasEnded(pod));
    const total = disk.total();
    const { thresholdBytes } = disk.disk;
    const shortage = total.bytes > thresholdBytes ? shortageOf(disk) : undefined;
    if (shortage !== undefined) shortages.set(node, shortage);

    const pods = this.#kubelets.activePods(node);
    const limits = pods.flatMap((pod) => (isCriticalPod(pod.template) ? [] : disk.limitsOf(pod)));
    const exceeded = pods.flatMap(
      (pod) => limits.find((one) => one.pod === pod && one.bytes > one.limit.bytes) ?? [],
    );
    for (const { pod, limit, bytes } of exceeded) {
      const holder = holderOf(usageOf(pod, disk.ownerOf(pod), bytes), limit.bytes);
      this.#evictions.end(pod, "storageLimit", { resource: RESOURCE, limit, holder }, limit.field);
    }
    if (exceeded.length > 0) return now + CLEANUP_US;
    if (shortage !== undefined) {
      const users = pods.map((pod) =>
        usageOf(pod, disk.ownerOf(pod), disk.chargedTo(pod) + HOSTS_FILE_BYTES),
      );
      return this.#evictions.evictFirst(users, shortage) ? now + CLEANUP_US : nextPassUs(now);
    }
    if (this.#isReference || this.#kubelets.isUnderPressure(node, RESOURCE)) return nextPassUs(now);
    const leftUs = Math.min(
      untilUs(total, thresholdBytes),
      ...limits.map((one) => untilUs(one, one.limit.bytes)),
    );
    // The margin covers rounding.
    return nextPassUs(now + Math.max(0, leftUs - SECOND));
  }

  #wake(node: number): void {
    const dueUs = Math.min(this.#dueUs[node] as number, nextPassUs(this.#core.sim.now));
    this.#dueUs[node] = dueUs;
    this.#setTimer(dueUs);
  }

  #setTimer(atUs: Micros): void {
    const { sim, model } = this.#core;
    if (atUs >= this.#timerUs || atUs > model.horizonUs) return;
    this.#timerUs = atUs;
    sim.schedule(atUs, sim.kinds["disk-pass"], 0);
  }

  #disk(node: number): NodeDisk {
    return this.#disks[node] as NodeDisk;
  }
}

function shortageOf(disk: NodeDisk): Shortage {
  const users = disk.pods.map((pod) => usageOf(pod, disk.ownerOf(pod), disk.chargedTo(pod)));
  const isFullWithoutPods = disk.initialBytes + disk.grownBytes > disk.disk.thresholdBytes;
  const minBytes = Math.max(disk.grownBytes, HOLDER_MIN_FRACTION * disk.disk.thresholdBytes);
  const holder = isFullWithoutPods ? undefined : diskHolder(users, disk.onHost(), minBytes);
  return { resource: RESOURCE, ...(holder && { holder }) };
}

function usageOf(pod: PodRecord, of: string, usedBytes: number): PodUsage {
  const { spec } = pod.template;
  return {
    pod,
    of,
    usedBytes,
    ageBytes: usedBytes,
    queueBytes: 0,
    requestBytes: roundedAmount(podRequestsOf(spec).effective, RESOURCE),
    priority: spec.priority ?? 0,
    isCritical: isCriticalPod(pod.template),
  };
}

/** Returns the time of the first regular pass after `afterUs`. */
function nextPassUs(afterUs: Micros): Micros {
  return (Math.floor((afterUs - PHASE_US) / MONITORING_US) + 1) * MONITORING_US + PHASE_US;
}

function untilUs({ bytes, bytesPerSecond }: Written, limitBytes: number): Micros {
  return bytesPerSecond === 0 ? Number.POSITIVE_INFINITY : ((limitBytes - bytes) / bytesPerSecond) * SECOND;
}
