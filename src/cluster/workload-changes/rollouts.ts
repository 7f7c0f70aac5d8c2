/** Applies the scenario's changes to workloads during the run: scaling and new template revisions. */
import { assert, present } from "../../base/assert.ts";
import { SECOND } from "../../base/units/time.ts";
import { centreWithApi } from "../api-servers/api-access.ts";
import type { ApiClient, ClusterCore } from "../core.ts";
import type { RolloutModel } from "../model/workload.ts";
import { findRecord, workloadRecords } from "../store/scale-targets.ts";
import type { ClusterStore } from "../store/store.ts";
import type { ApiWrite } from "../store/writes.ts";
import type { ChangeOrder } from "./change-order.ts";

/** The delay before a change is sent again after a timeout or an unavailable API. */
const RETRY_US = SECOND;

export class Rollouts {
  readonly #core: ClusterCore;
  readonly #client: ApiClient;
  readonly #order: ChangeOrder;
  /** The API write of each rollout. */
  readonly #operations: readonly ApiWrite[];
  /**
   * For each rollout, the revision that it creates, which is set at its first attempt. This keeps a retry
   * from creating a second revision.
   */
  readonly #targetRevisions: (number | undefined)[] = [];
  /** For each rollout that has had its turn, the function that lets the workload's next change begin. */
  readonly #releases: (() => void)[] = [];

  /** The initial objects must already be in the store. */
  constructor(core: ClusterCore, order: ChangeOrder) {
    this.#core = core;
    this.#order = order;
    this.#client = core.api.client("kubectl", () => centreWithApi(core), 0, 0);
    this.#operations = core.model.rollouts.map((rollout) => operationOf(core.store, rollout));
  }

  start(): void {
    const { sim, model } = this.#core;
    model.rollouts.forEach(({ atUs }, index) => {
      if (atUs <= model.horizonUs) sim.schedule(atUs, sim.kinds.rollout, index);
    });
  }

  readonly handlers = {
    /** The event is the first attempt of a rollout, or a retry. */
    rollout: (index: number) => {
      const operation = present(this.#operations[index], "the event names a rollout");
      const send = (release: () => void): void => {
        this.#releases[index] = release;
        this.#attempt(index, operation, release);
      };
      const release = this.#releases[index];
      if (release === undefined) this.#order.enqueue(operation, send);
      else send(release);
    },
  };

  #attempt(index: number, operation: ApiWrite, release: () => void): void {
    const { sim, store, observer } = this.#core;
    if (operation.type === "newRevision" && this.#targetRevisions[index] === undefined) {
      const record = workloadRecords(store, operation.kind)[operation.id];
      if (record !== undefined && !("deployment" in record)) observer.rolloutRequested(index, record);
    }
    if (this.#isDone(index, operation)) {
      release();
      return;
    }
    this.#client.submit(operation, (outcome) => {
      if (outcome === "unavailable" || outcome === "timeout") sim.after(RETRY_US, sim.kinds.rollout, index);
      else release();
    });
  }

  /** Whether an earlier request has already created the revision, which can happen even if it timed out. */
  #isDone(index: number, operation: ApiWrite): boolean {
    if (operation.type !== "newRevision") return false;
    const revision = revisionOf(this.#core.store, operation.kind, operation.id);
    this.#targetRevisions[index] ??= revision + 1;
    return revision >= (this.#targetRevisions[index] ?? 0);
  }
}

function operationOf(store: ClusterStore, { kind, namespace, name, change }: RolloutModel): ApiWrite {
  const record = findRecord(workloadRecords(store, kind), kind, { namespace, name });
  assert(record !== undefined, `${kind} ${namespace}/${name} of a rollout exists`);
  return change.kind === "scale"
    ? { type: "scale", kind, id: record.id, replicas: change.replicas }
    : { type: "newRevision", kind, id: record.id, ...(change.defect && { defect: change.defect }) };
}

function revisionOf(store: ClusterStore, kind: RolloutModel["kind"], id: number): number {
  return workloadRecords(store, kind)[id]?.revision ?? 0;
}
