/**
 * The use of a node's disk, and the limits that the kubelet enforces on it (localStorageEviction in
 * pkg/kubelet/eviction/eviction_manager.go).
 *
 * A node has one file system. Soft thresholds, minimum reclaim and the garbage collection of images are not modelled.
 * Without a `size`, a disk is inferred from the allocatable `ephemeral-storage`. That is too small where storage is
 * reserved, as on GKE.
 */
import type { ResourceHolder, Shortage } from "../../../base/metrics/cause-facts.ts";
import { namePattern } from "../../../base/name-pattern.ts";
import { type Quantity, wholeValue } from "../../../base/units/quantity.ts";
import { type Micros, SECOND } from "../../../base/units/time.ts";
import type { ResourceList } from "../../../kube/api/metadata.ts";
import type { Volume } from "../../../kube/api/pods.ts";
import type { TopologyNode } from "../../../topology/topology.ts";
import type { DiskAmount, DiskModel, DiskSettings, DiskWrite } from "./disk-model.ts";
import { largestHolder, type ResourceUser } from "./eviction.ts";

/** Allocatable ephemeral-storage is the disk without the default threshold for nodefs, and without any reservation. */
export const ALLOCATABLE_FRACTION = 0.9;

export interface Disk {
  readonly sizeBytes: number;
  /** The use above which the kubelet evicts pods. */
  readonly thresholdBytes: number;
  /** The use at the start of the run, and the growth that belongs to no pod. */
  readonly initialBytes: number;
  readonly growthBytesPerSecond: number;
}

export function diskSettingsOf(disks: readonly DiskSettings[], node: string): Omit<DiskSettings, "nodes"> {
  return Object.assign({}, ...disks.filter(({ nodes }) => namePattern(nodes).test(node)));
}

/** Returns undefined if the size of the node's disk is unknown. */
export function diskOf(
  { disks, evictionHard }: Omit<DiskModel, "writers">,
  { name, allocatable }: Pick<TopologyNode, "name" | "allocatable">,
): Disk | undefined {
  const settings = diskSettingsOf(disks, name);
  const sizeBytes =
    settings.sizeBytes ?? wholeValue(allocatable["ephemeral-storage"] ?? 0n) / ALLOCATABLE_FRACTION;
  if (sizeBytes === 0) return undefined;
  const bytesOf = (amount: DiskAmount): number =>
    "bytes" in amount ? amount.bytes : amount.fraction * sizeBytes;
  return {
    sizeBytes,
    thresholdBytes: sizeBytes - Math.max(0, ...evictionHard.map(bytesOf)),
    initialBytes: bytesOf(settings.used ?? { bytes: 0 }),
    growthBytesPerSecond: settings.growthBytesPerSecond ?? 0,
  };
}

/** How long a pod has been writing. */
export interface WritingTime {
  /** The run time of its current containers. It is undefined if none run. */
  readonly currentUs: Micros | undefined;
  readonly earlierUs: Micros;
}

/** An amount of data, and how fast it grows. It grows no faster until a container starts. */
export interface Written {
  readonly bytes: number;
  readonly bytesPerSecond: number;
}

export function writtenBy(writes: readonly DiskWrite[], { currentUs, earlierUs }: WritingTime): Written {
  const total = { bytes: 0, bytesPerSecond: 0 };
  for (const { to, bytesPerSecond, bytesMax } of writes) {
    const bytes = (bytesPerSecond * ((currentUs ?? 0) + (to === "container" ? 0 : earlierUs))) / SECOND;
    total.bytes += Math.min(bytes, bytesMax);
    if (currentUs !== undefined && bytes < bytesMax) total.bytesPerSecond += bytesPerSecond;
  }
  return total;
}

export interface StorageLimit {
  readonly limit: NonNullable<Shortage["limit"]>;
  /** The writes that count towards it. */
  readonly writes: readonly DiskWrite[];
}

/**
 * Returns a pod's limits in the order in which the kubelet checks them. The pod's own limit is the sum of those
 * containers that have one, and covers its emptyDirs. That of the container that writes does not.
 */
export function storageLimitsOf(
  volumes: readonly Volume[],
  limits: { readonly pod: ResourceList; readonly container: ResourceList },
  writes: readonly DiskWrite[],
): StorageLimit[] {
  const limitOf = (
    field: StorageLimit["limit"]["field"],
    size: Quantity | undefined,
    counts: (write: DiskWrite) => boolean,
  ): StorageLimit[] =>
    size && writes.some(counts)
      ? [{ limit: { field, bytes: wholeValue(size) }, writes: writes.filter(counts) }]
      : [];
  const field = "resources.limits.ephemeral-storage";
  return [
    ...volumes.flatMap(({ name, emptyDir }) =>
      limitOf("emptyDir.sizeLimit", emptyDir?.sizeLimit, ({ volume }) => volume === name),
    ),
    ...limitOf(field, limits.pod["ephemeral-storage"], ({ to }) => to !== "host"),
    ...limitOf(field, limits.container["ephemeral-storage"], ({ to }) => to === "container"),
  ];
}

/**
 * Returns the workload that has added the most to a disk, either above its pods' requests or on the host. Returns
 * undefined if that is no more than `minBytes`.
 */
export function diskHolder(
  users: readonly ResourceUser[],
  onHost: ReadonlyMap<string, number>,
  minBytes: number,
): ResourceHolder | undefined {
  const ofHost = [...onHost].map(([of, bytes]) => ({
    holder: { of, usedBytes: Math.round(bytes), requestBytes: 0, isOnHost: true } as const,
    excessBytes: bytes,
  }));
  const [first] = [largestHolder(users) ?? [], ofHost].flat().sort((a, b) => b.excessBytes - a.excessBytes);
  return first !== undefined && first.excessBytes > minBytes ? first.holder : undefined;
}
