/** The API's objects by kind and id: what the files of the store (`store-*.ts`) share, and nobody else writes to once time runs. */
import { AssertionError } from "../../base/assert.js";
import type {
  DaemonSetRecord,
  DeploymentRecord,
  JobRecord,
  NodeRecord,
  PodDisruptionBudgetRecord,
  PodRecord,
  ReplicaSetRecord,
  ServiceRecord,
  StatefulSetRecord,
  Writable,
} from "./records.js";

/** *Invariant:* the id of a record is its index. */
export class StoreTables {
  readonly pods: Writable<PodRecord>[] = [];
  readonly nodes: Writable<NodeRecord>[] = [];
  readonly services: Writable<ServiceRecord>[] = [];
  readonly replicaSets: Writable<ReplicaSetRecord>[] = [];
  readonly deployments: Writable<DeploymentRecord>[] = [];
  readonly statefulSets: Writable<StatefulSetRecord>[] = [];
  readonly daemonSets: Writable<DaemonSetRecord>[] = [];
  readonly jobs: Writable<JobRecord>[] = [];
  readonly podDisruptionBudgets: PodDisruptionBudgetRecord[] = [];
}

/** The record of that id, which somebody was given by the store: that there is none is a mistake of ours. */
export function recordAt<Kind>(table: readonly Kind[], id: number, kind: string): Kind {
  const record = table[id];
  // The message is made only where it is needed: this is asked for every pod that is bound.
  if (record === undefined) throw new AssertionError(`no ${kind} ${id} in the store`);
  return record;
}
