/** What to change if replicated storage fails. */
import type { StorageFault } from "../../base/metrics/storage-faults.ts";
import { nameText } from "../../base/words.ts";
import type { Binding } from "../../outages/diagnosis/binding.ts";
import { fix, notSimulated, type Remedies } from "./remedy.ts";

export function storageAdvice({ of, reason, witnessIn }: StorageFault, workload: string): Remedies {
  const storage = nameText(of);
  const advice: Readonly<Record<typeof reason, Remedies>> = {
    failover: fix("placedFailover", `measure and shorten the failover of ${storage} (spec.storage)`, of),
    blockedMirror: fix(
      "semiSync",
      `let ${storage} continue without a lost replica (replication.mode: semiSync)`,
      of,
    ),
    noQuorum: fix(
      "placedReplicas",
      witnessIn
        ? `put the witness of ${storage} in ${witnessIn}`
        : `spread the voters of ${storage} so that a majority survives, or let a runbook run forceQuorum on ${of} early`,
      of,
    ),
    notPromoted: fix("runbookStep", `let a runbook run promoteReplica on ${of} early`, of),
    crashed: notSimulated(
      `keep a copy of the data of ${workload} on other storage; no replica of ${storage} helps with that`,
      "no step of a runbook moves a workload to another StorageClass",
    ),
    noReplica: [
      fix(
        "standby",
        `give ${storage} a standby that this failure spares (spec.storage), and a runbook with promoteReplica`,
        of,
      ),
      fix("placedReplicas", "", of),
    ],
    noAccess: fix(
      "nearStorage",
      `run ${workload} where ${storage} has a usable replica, by node affinity or a runbook; Kubernetes moves no pod for its storage`,
    ),
    fastServerFailover: fix(
      "spanningStorage",
      `keep the shared files of ${workload} in an object store, or on a file system with several servers`,
    ),
    serverCutOff: fix(
      "spanningStorage",
      `keep the shared files of ${workload} in an object store, or send no requests to pods that are cut off; Kubernetes moves no pod for its storage`,
    ),
    // Only the product knows the settings of its server (product-advice.ts).
    serverFailover: "",
    noServerNode: "",
  };
  return advice[reason];
}

/** The advice for Pending pods has its words. */
export function lateBinding({ immediateClass, reasons }: Binding): Remedies {
  return immediateClass !== undefined && reasons.some(({ code }) => code === "volumeZone")
    ? fix("lateBinding", "", `storageclass/${immediateClass}`)
    : [];
}
