/** The schemas of `spec.storage`, which says where the volumes of a StorageClass have their replicas, and `spec.longhorn`. */

import { z } from "zod";
import { oneOf, optional } from "../fields.ts";
import { placedStore } from "./placed-store.ts";

const storage = z.strictObject({
  class: z
    .string()
    .min(1)
    .describe("The StorageClass. Results, objectives and runbooks refer to it as `storageclass/NAME`."),
  ...placedStore.shape,
  centres: optional(
    placedStore.shape.centres,
    "The centre of each replica, beginning with the primary. `election` then defaults to the rule of a known product, or else to `quorum`. Default: what the parameters of Portworx, Longhorn or a regional cloud disk allow.",
  ),
  access: optional(
    oneOf(["anywhere", "replicaCentres", "local"]),
    "With `centres`: which nodes can use a volume. `replicaCentres`: those in a centre with a replica, also through another replica (uniform host access). `local`: only while their own replica works. Default: `anywhere` for Ceph, Portworx, Longhorn and network file systems, and otherwise `replicaCentres`.",
  ),
});

export type StorageInput = z.infer<typeof storage>;

const longhorn = z.strictObject({
  nodeDownPodDeletionPolicy: optional(
    oneOf([
      "do-nothing",
      "delete-statefulset-pod",
      "delete-deployment-pod",
      "delete-both-statefulset-and-deployment-pod",
    ]),
    "Which terminating pods Longhorn deletes by force on a node that is not Ready, so that their volumes can move. Default: that of the manifests, or else `do-nothing`.",
  ),
  rwxVolumeFastFailover: optional(
    z.boolean(),
    "Whether a Lease and a shorter grace period speed up the replacement of the NFS server of a ReadWriteMany volume. Default: that of the manifests, or else `false`.",
  ),
  shareManagerNodeSelector: optional(
    z.record(z.string(), z.string()),
    "The labels of the nodes that can run such a server. The loss of any of them counts as that of the server. Default: that parameter of the StorageClass, or else all workers.",
  ),
});

export const storageFields = {
  storage: optional(
    z.array(storage),
    "Where the volumes of StorageClasses have their replicas, and how these fail over.",
  ),
  longhorn: optional(longhorn, "The settings of Longhorn. They override those in the manifests."),
};
