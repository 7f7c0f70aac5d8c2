/**
 * Deletes the claims of a pod at the order of a runbook (kubectl delete pvc). The finalizer
 * `kubernetes.io/pvc-protection` keeps a claim until its pod is gone. The pod's replacement then gets a new claim, whose
 * volume is empty and can be in any zone. For a Deployment, the operator applies the claim's manifest again.
 */
import { claimNameOf, podVolumesOf, type VolumeTable } from "../../policies/framework/volumes.ts";
import type { ClusterCore } from "../core.ts";
import type { PodRecord } from "../store/records.ts";
import type { AttachDetachController } from "./attach-detach.ts";

export interface ClaimUsers {
  readonly table: VolumeTable;
  readonly attachments: Pick<AttachDetachController, "forget">;
  readonly onDeleted: (pod: PodRecord) => void;
}

export class ClaimDeletions {
  readonly #core: ClusterCore;
  readonly #users: ClaimUsers;
  /** Pods stay in the set, so that it is empty only before the first deletion. */
  readonly #marked = new Set<PodRecord>();

  constructor(core: ClusterCore, users: ClaimUsers) {
    this.#core = core;
    this.#users = users;
  }

  /** Deletes the pod's claims as soon as the pod has been removed. */
  deleteWith(pod: PodRecord): void {
    if (this.#marked.size === 0)
      this.#core.store.listen((change) => {
        if (change.type === "podRemoved" && this.#marked.has(change.pod)) this.#delete(change.pod);
      });
    this.#marked.add(pod);
  }

  /** Whether an earlier pod was deleted with the claims that this one uses. */
  hasNewClaims(pod: PodRecord): boolean {
    return [...this.#marked].some((old) => old.id < pod.id && sharesClaims(old, pod));
  }

  /** Whether the claims that the pod used have been deleted since. */
  hasLostClaims(pod: PodRecord): boolean {
    return [...this.#marked].some((old) => old.removed && old.id >= pod.id && sharesClaims(old, pod));
  }

  #delete(pod: PodRecord): void {
    const { table, attachments, onDeleted } = this.#users;
    const { namespace, template } = pod;
    const kind = pod.owner.kind === "ReplicaSet" ? "claim" : "statefulSet";
    const names = podVolumesOf(template.spec).flatMap((volume) =>
      volume.kind === kind ? claimNameOf(volume, pod.name) : [],
    );
    for (const name of names) {
      // A released volume still refers to the old claim, so a new one of the same name cannot bind it.
      const claimRef = { namespace, name, uid: "deleted" };
      for (const { object } of [...table.volumesKeptFor(namespace, name)])
        table.set({ ...object, claimRef, phase: "Released" });
      const claim = table.claim(namespace, name);
      table.deleteClaim(namespace, name);
      if (kind === "claim" && claim !== undefined) {
        const { volumeName: _, ...spec } = claim.spec;
        table.set({ kind: claim.kind, metadata: { ...claim.metadata, uid: "", annotations: {} }, spec });
      }
      attachments.forget(`${namespace}/${name}`);
    }
    if (names.length > 0) onDeleted(pod);
  }
}

export function sharesClaims(a: PodRecord, b: PodRecord): boolean {
  return a.owner.kind === "ReplicaSet"
    ? a.workload === b.workload
    : a.namespace === b.namespace && a.name === b.name;
}
