/**
 * Deletes the claims of a StatefulSet's pod at the order of a runbook (kubectl delete pvc). The finalizer
 * `kubernetes.io/pvc-protection` keeps a claim until its pod is gone. The pod's replacement then gets a new claim, whose
 * volume is empty and can be in any zone.
 */
import { claimNameOf, podVolumesOf, type VolumeTable } from "../../policies/framework/volumes.js";
import type { ClusterCore } from "../core.js";
import type { PodRecord } from "../store/records.js";
import type { AttachDetachController } from "./attach-detach.js";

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

  /** Whether an earlier pod of this name was deleted with its claims. */
  hasNewClaims({ id, namespace, name }: PodRecord): boolean {
    return [...this.#marked].some((old) => old.id < id && old.namespace === namespace && old.name === name);
  }

  #delete(pod: PodRecord): void {
    const { table, attachments, onDeleted } = this.#users;
    const { namespace, template } = pod;
    const names = podVolumesOf(template.spec).flatMap((volume) =>
      volume.kind === "statefulSet" ? claimNameOf(volume, pod.name) : [],
    );
    for (const name of names) {
      // A released volume still refers to the old claim, so a new one of the same name cannot bind it.
      const claimRef = { namespace, name, uid: "deleted" };
      for (const { object } of [...table.volumesKeptFor(namespace, name)])
        table.set({ ...object, claimRef, phase: "Released" });
      table.deleteClaim(namespace, name);
      attachments.forget(`${namespace}/${name}`);
    }
    if (names.length > 0) onDeleted(pod);
  }
}
