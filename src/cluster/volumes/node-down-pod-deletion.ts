/**
 * A storage system can free its volumes from a lost node, as Longhorn does with its node-down-pod-deletion-policy. Once the
 * grace period of a terminating pod on a node that is not Ready has passed, its controller deletes the pod by force. It also
 * deletes its VolumeAttachments, so the replacement does not wait for the force detach.
 *
 * `StorageClass.podDeletion` switches this on. One controller acts for all classes, with the timing of the first.
 */
import type { Micros } from "../../base/units/time.ts";
import { deletesPodsOf, type PodDeletion } from "../../kube/api/storage.ts";
import { classedClaimsOf } from "../../policies/framework/claim-classes.ts";
import type { VolumeTable } from "../../policies/framework/volumes.ts";
import { centreWithApi } from "../api-servers/api-access.ts";
import type { ApiClient, ClusterCore } from "../core.ts";
import type { PodRecord } from "../store/records.ts";
import type { AttachDetachController } from "./attach-detach.ts";

export class NodeDownPodDeletion {
  readonly #core: ClusterCore;
  readonly #settings: PodDeletion;
  readonly #attachments: AttachDetachController;
  readonly #table: () => VolumeTable;
  readonly #client: ApiClient;
  readonly #watched = new Set<PodRecord>();

  static of(core: ClusterCore, attachments: AttachDetachController, table: () => VolumeTable) {
    const settings = core.model.objects
      .flatMap((object) => (object.kind === "StorageClass" && object.podDeletion) || [])
      .find(({ ownerKinds }) => ownerKinds.length > 0);
    return settings && new NodeDownPodDeletion(core, settings, attachments, table);
  }

  constructor(
    core: ClusterCore,
    settings: PodDeletion,
    attachments: AttachDetachController,
    table: () => VolumeTable,
  ) {
    this.#core = core;
    this.#settings = settings;
    this.#attachments = attachments;
    this.#table = table;
    this.#client = core.api.client(settings.controller, () => centreWithApi(core), 0, 0);
    core.store.listen((change) => {
      if (change.type === "podDeleting") this.#watch(change.pod);
      if (change.type === "nodeReady") for (const pod of core.store.node(change.node).pods) this.#watch(pod);
    });
  }

  readonly handlers = {
    "storage-resync": (id: number) => {
      const pod = this.#core.store.pod(id);
      if (!this.#isStuck(pod)) this.#watched.delete(pod);
      else
        this.#client.submit({ type: "deletePod", pod: id, gracePeriodUs: 0 }, () => {
          if (pod.removed) this.#attachments.release(pod, this.#claimsOf(pod));
          this.#checkAfter(this.#settings.resyncUs, pod);
        });
    },
  };

  /** A snapshot can show pods that are stuck already. */
  start(): void {
    for (const pod of this.#core.store.livePods) this.#watch(pod);
  }

  #watch(pod: PodRecord): void {
    if (!this.#isStuck(pod) || this.#watched.has(pod) || this.#claimsOf(pod).length === 0) return;
    const { sim, noise } = this.#core;
    const graceUs = Math.max(0, pod.deletingUs + pod.gracePeriodUs - sim.now);
    const { resyncStream, resyncUs } = this.#settings;
    this.#watched.add(pod);
    this.#checkAfter(graceUs + Math.floor(noise.uniform(resyncStream) * resyncUs), pod);
  }

  #checkAfter(delayUs: Micros, { id }: PodRecord): void {
    const { sim } = this.#core;
    sim.after(delayUs, sim.kinds["storage-resync"], id);
  }

  #isStuck({ node, removed, deletingUs }: PodRecord): boolean {
    return node >= 0 && !removed && deletingUs >= 0 && this.#core.store.node(node).ready !== "True";
  }

  /** Returns the claims to which the policy applies, as `namespace/name`. */
  #claimsOf(pod: PodRecord): string[] {
    const table = this.#table();
    return classedClaimsOf(pod, pod.template.spec, table).flatMap(({ name, className = "" }) => {
      const storageClass = table.storageClass(className);
      return storageClass && deletesPodsOf(storageClass, pod.owner.kind) ? `${pod.namespace}/${name}` : [];
    });
  }
}
