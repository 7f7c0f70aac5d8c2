/** The data on the disk of one machine. It survives a reboot. */
import { type Micros, SECOND } from "../../base/units/time.ts";
import { amountsOf } from "../../kube/rules/limit-ranges.ts";
import type { ClusterCore } from "../core.ts";
import type { PodRecord } from "../store/records.ts";
import { applicationOf } from "./application.ts";
import type { DiskWrite, DiskWriter } from "./rules/disk-model.ts";
import { type Disk, type StorageLimit, storageLimitsOf, type Written, writtenBy } from "./rules/node-disk.ts";

interface WritingPod extends DiskWriter {
  readonly limits: readonly StorageLimit[];
  /** When its current containers started. It is undefined if none run. */
  startedUs: Micros | undefined;
  /** The run time of its earlier containers. */
  earlierUs: Micros;
}

const isOnHost = ({ to }: DiskWrite): boolean => to === "host";

export class NodeDisk {
  readonly disk: Disk;
  readonly initialBytes: number;
  readonly #core: ClusterCore;
  readonly #sinceUs: Micros;
  readonly #pods = new Map<PodRecord, WritingPod>();
  /** What the ended pods of each workload have left on the host. */
  readonly #leftBytes = new Map<string, number>();

  /** A machine that is added during the run, at `addedUs`, starts with an empty disk. */
  constructor(core: ClusterCore, disk: Disk, addedUs: Micros | undefined) {
    this.#core = core;
    this.disk = disk;
    this.#sinceUs = addedUs ?? 0;
    this.initialBytes = addedUs === undefined ? disk.initialBytes : 0;
  }

  /** The pods that write. */
  get pods(): PodRecord[] {
    return [...this.#pods.keys()];
  }

  /** What the node itself has added. */
  get grownBytes(): number {
    return (this.disk.growthBytesPerSecond * (this.#core.sim.now - this.#sinceUs)) / SECOND;
  }

  setRunning(pod: PodRecord, writer: DiskWriter, isRunning: boolean): void {
    const { sim } = this.#core;
    const usage = this.#pods.getOrInsertComputed(pod, () => ({
      ...writer,
      limits: this.#limitsFor(pod, writer),
      startedUs: undefined,
      earlierUs: 0,
    }));
    usage.earlierUs += sim.now - (usage.startedUs ?? sim.now);
    usage.startedUs = isRunning ? sim.now : undefined;
  }

  /** Frees what was charged to the pods that have ended. */
  cleanUp(hasEnded: (pod: PodRecord) => boolean): void {
    for (const [pod, own] of this.#pods) {
      if (!hasEnded(pod)) continue;
      this.#addOnHost(this.#leftBytes, own);
      this.#pods.delete(pod);
    }
  }

  total(): Written {
    let bytes = [...this.#leftBytes.values()].reduce(
      (sum, left) => sum + left,
      this.initialBytes + this.grownBytes,
    );
    let bytesPerSecond = this.disk.growthBytesPerSecond;
    for (const own of this.#pods.values()) {
      const written = this.#written(own, own.writes);
      bytes += written.bytes;
      bytesPerSecond += written.bytesPerSecond;
    }
    return { bytes, bytesPerSecond };
  }

  /** Returns the bytes in hostPaths and local volumes, by workload. */
  onHost(): ReadonlyMap<string, number> {
    const byWorkload = new Map(this.#leftBytes);
    for (const own of this.#pods.values()) this.#addOnHost(byWorkload, own);
    return byWorkload;
  }

  ownerOf(pod: PodRecord): string {
    return this.#pods.get(pod)?.of ?? pod.workload;
  }

  chargedTo(pod: PodRecord): number {
    const own = this.#pods.get(pod);
    if (own === undefined) return 0;
    const charged = own.writes.filter((write) => !isOnHost(write));
    return this.#written(own, charged).bytes;
  }

  /** Returns the pod's limits, each with the data that counts towards it. */
  limitsOf(pod: PodRecord): (Written & Pick<StorageLimit, "limit"> & { readonly pod: PodRecord })[] {
    const own = this.#pods.get(pod);
    return own?.limits.map(({ limit, writes }) => ({ pod, limit, ...this.#written(own, writes) })) ?? [];
  }

  #limitsFor(pod: PodRecord, { writes }: DiskWriter): StorageLimit[] {
    const { spec } = pod.template;
    const container = applicationOf(this.#core.model, pod).container?.resources.limits ?? {};
    return storageLimitsOf(spec.volumes, { pod: amountsOf(spec, "limits"), container }, writes);
  }

  #addOnHost(byWorkload: Map<string, number>, own: WritingPod): void {
    const { bytes } = this.#written(own, own.writes.filter(isOnHost));
    byWorkload.set(own.of, (byWorkload.get(own.of) ?? 0) + bytes);
  }

  #written({ startedUs, earlierUs }: WritingPod, writes: readonly DiskWrite[]): Written {
    const currentUs = startedUs === undefined ? undefined : this.#core.sim.now - startedUs;
    return writtenBy(writes, { currentUs, earlierUs });
  }
}
