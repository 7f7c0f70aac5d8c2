/** Why a volume of a replicated StorageClass does not work. */
import { nameText } from "../words.ts";
import type { Cause } from "./causes.ts";

const REASONS = {
  failover: "was failing over from a lost replica",
  blockedMirror: "was waiting for a synchronous replica",
  noQuorum: "had no quorum",
  notPromoted: "had only replicas that nothing promoted",
  crashed: "had failed as a whole",
  noReplica: "had no replica left",
  noAccess: "had no usable replica within their reach",
  serverFailover: "was replacing the one NFS server of a ReadWriteMany volume",
  fastServerFailover: "was replacing the one NFS server of a ReadWriteMany volume, with fast failover",
  serverCutOff: "had the one NFS server of a ReadWriteMany volume beyond their reach",
  noServerNode: "had no node for the NFS server of a ReadWriteMany volume",
} as const;

export interface StorageFault {
  /** `storageclass/NAME`. */
  readonly of: string;
  readonly reason: keyof typeof REASONS;
  /** For `noQuorum`: a centre in which the witness of two replicas would have kept it. */
  readonly witnessIn?: string;
  /** For the faults of an NFS server: the folder of the storage system in src/products, which is asked for advice. */
  readonly product?: string;
}

export function storageFaultText({ of, reason }: StorageFault): string {
  return `${nameText(of)} ${REASONS[reason]}`;
}

export function storageCause(workload: string, storage: StorageFault): Cause {
  return {
    kind: "storageDown",
    object: workload,
    effect: "direct",
    detail: storageFaultText(storage),
    facts: { storage, ...(storage.product && { products: [storage.product] }) },
  };
}
