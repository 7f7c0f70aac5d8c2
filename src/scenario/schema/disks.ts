/** The schemas of the nodes' disks, and of what pods write to them. */
import { z } from "zod";
import { DISK_DEFAULTS } from "../defaults.ts";
import { oneOf, optional } from "../fields.ts";
import { byteSize, growthRate, sizeOrPercent } from "../scalars.ts";
import { workloadPattern } from "./load.ts";

export const nodeDisk = z.strictObject({
  nodes: optional(
    z.string().min(1),
    "The names of the nodes, such as `east-web-*`. `*` matches any characters.",
    "*",
  ),
  size: optional(
    byteSize,
    "The size of the disk. Default: the node's allocatable `ephemeral-storage` is 90 % of it. The scheduler sees only that allocatable amount, which this field sets only for a pool that has none.",
  ),
  used: optional(
    sizeOrPercent,
    "How full the disk is at the start of the run. A machine that is added later starts with an empty disk.",
    "0%",
  ),
  growth: optional(
    growthRate,
    "How fast the disk fills with data that belongs to no pod and is never deleted, such as the node's own logs. Default: no growth.",
  ),
});

export const diskWrite = z.strictObject({
  of: workloadPattern,
  rate: growthRate.describe("How fast each pod's data grows while its containers run."),
  to: optional(
    oneOf(["writableLayer", "logs", "emptyDir", "hostPath", "localVolume"]),
    "Where the data goes. `localVolume` is a claim whose PersistentVolume is a directory on the node's disk.",
    "writableLayer",
  ),
  volume: optional(z.string().min(1), "The name of the emptyDir. Default: the pod's only emptyDir on disk."),
  upTo: optional(
    byteSize,
    `The size at which one pod's data stops growing. Default: ${DISK_DEFAULTS.logsMax} for \`logs\`, which the kubelet rotates, and otherwise no limit.`,
  ),
});

export const evictionHard = z.strictObject({
  "nodefs.available": optional(sizeOrPercent, "The threshold for the kubelet's file system."),
  "imagefs.available": optional(sizeOrPercent, "The threshold for the file system of the images."),
});

export type NodeDiskInput = z.infer<typeof nodeDisk>;
export type DiskWriteInput = z.infer<typeof diskWrite>;
