import { nameText } from "../../base/words.ts";
import type { ProductAdvice } from "../../remedies/list/product-advice.ts";
import { fix, type Remedies, type Words } from "../../remedies/list/remedy.ts";

export const ADVICE: ProductAdvice = {
  causes: { volume: releaseVolume, storageDown: keepServer },
  releaseVolume,
  moreVolumeCopies: fix("longhornReplicas"),
};

/** Returns how to get a volume off a lost node sooner. */
function releaseVolume({ object: workload, facts: { storeTrait: trait } }: Words): Remedies | undefined {
  if (trait === "singleReplica")
    return fix(
      "longhornReplicas",
      `give the volume of ${workload} at least 2 replicas (numberOfReplicas, without dataLocality: strict-local)`,
    );
  if (trait === "releasableVolume")
    return [
      fix(
        "longhornRelease",
        `release the volume of ${workload} from a lost node, with Longhorn's node-down-pod-deletion-policy: delete-both-statefulset-and-deployment-pod or the step outOfService`,
      ),
      fix("outOfService"),
    ];
  return trait === "releasedVolume"
    ? fix(
        "tolerations",
        `lower the tolerationSeconds of ${workload} for unreachable nodes, after which Longhorn releases its volume; only replication with failover is faster`,
      )
    : undefined;
}

/** A ReadWriteMany volume depends on one NFS server, its share manager. */
function keepServer({ facts: { storage } }: Words): Remedies | undefined {
  switch (storage?.reason) {
    case "serverFailover":
      return fix(
        "longhornFailover",
        "set Longhorn's rwx-volume-fast-failover to true, and restart the volume's pods",
        storage.of,
      );
    case "noServerNode":
      return fix(
        "anyServerNode",
        `let the shareManagerNodeSelector and allowedTopologies of ${nameText(storage.of)} allow nodes that this failure spares`,
        storage.of,
      );
    default:
      return undefined;
  }
}
