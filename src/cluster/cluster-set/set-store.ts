/**
 * A read-only copy of the API objects of all clusters, for the components that follow users and data across them.
 *
 * Services, Deployments, StatefulSets and DaemonSets of the same namespace and name are one object here (the
 * "namespace sameness" of KEP-1645), with the endpoints, replicas and pods of all clusters together. Every other record
 * is a copy with an id of its own. A change is copied, and its listeners are called, at the instant of the write.
 */
import type { Model } from "../model/model.ts";
import type { RevisionDefect } from "../model/workload.ts";
import { applyInitialObjects } from "../store/initial-objects.ts";
import type { PodRecord } from "../store/records.ts";
import { ClusterStore } from "../store/store.ts";
import type { StoreTables } from "../store/tables.ts";
import type { ChangeListener } from "../store/writes.ts";
import { ObjectCopies } from "./object-copies.ts";

export class SetStore extends ClusterStore {
  override readonly livePods = new Set<PodRecord>();
  readonly #tables: StoreTables;
  readonly #listeners: ChangeListener[] = [];
  readonly #clusters: ObjectCopies[] = [];
  readonly #stores: ClusterStore[] = [];

  constructor(model: Model) {
    super();
    applyInitialObjects(this, { ...model, objects: model.objects.filter(({ kind }) => kind === "Service") });
    this.#tables = this.tablesToFill();
  }

  override listen(listener: ChangeListener): void {
    this.#listeners.push(listener);
  }

  /** Each cluster numbers its own revisions. */
  override defectOf(pod: Pick<PodRecord, "workload" | "revision" | "cluster">): RevisionDefect | undefined {
    return this.#stores[pod.cluster ?? 0]?.defectOf(pod);
  }

  /** Copies the objects of a cluster, and from now on its changes. Its nodes have the ids from `firstNode` on. */
  follow(store: ClusterStore, cluster: number, firstNode: number): ObjectCopies {
    const target = { tables: this.#tables, livePods: this.livePods, clusters: this.#clusters };
    const copies = new ObjectCopies(store, cluster, firstNode, target);
    this.#clusters.push(copies);
    this.#stores[cluster] = store;
    copies.refresh();
    store.listen((change) => {
      const copied = copies.apply(change);
      for (const listener of this.#listeners) listener(copied);
    });
    return copies;
  }
}
