/** Applies the scenario's changes to workloads during the run: scaling and new template revisions. */
import { assert } from "../../base/assert.js";
import { SECOND } from "../../base/units/time.js";
import { centreWithApi } from "../api-servers/api-access.js";
import type { ApiClient, ClusterCore } from "../core.js";
import type { RolloutModel } from "../model/workload.js";
import { findRecord, workloadRecords } from "../store/scale-targets.js";
import type { ClusterStore } from "../store/store.js";
import type { ApiWrite } from "../store/writes.js";

/** The delay before a change is sent again after a timeout or an unavailable API. */
const RETRY_US = SECOND;

export class Rollouts {
  readonly #core: ClusterCore;
  readonly #client: ApiClient;
  /** The API write of each rollout. */
  readonly #operations: readonly ApiWrite[];
  /**
   * For each rollout, the revision that it creates, which is set at its first attempt. This keeps a retry
   * from creating a second revision.
   */
  readonly #targetRevisions: (number | undefined)[] = [];

  /** The initial objects must already be in the store. */
  constructor(core: ClusterCore) {
    this.#core = core;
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
    rollout: (index: number) => this.#change(index),
  };

  #change(index: number): void {
    const { sim, store, observer } = this.#core;
    const operation = this.#operations[index];
    assert(operation !== undefined, `rollout ${index} exists`);
    if (operation.type === "newRevision" && this.#targetRevisions[index] === undefined) {
      const record = workloadRecords(store, operation.kind)[operation.id];
      if (record !== undefined && !("deployment" in record)) observer.rolloutRequested(index, record);
    }
    if (this.#isDone(index, operation)) return;
    this.#client.submit(operation, (outcome) => {
      if (outcome === "unavailable" || outcome === "timeout") sim.after(RETRY_US, sim.kinds.rollout, index);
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
