/**
 * The API objects by kind and id. The modules of the store share these tables, and nothing else writes to
 * them once the run has started.
 */
import { AssertionError } from "../../base/assert.ts";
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
} from "./records.ts";

/** The id of a record is its index in its table. */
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

/** Returns the record with this id. Ids come from the store, so a missing record is a bug. */
export function recordAt<Kind>(table: readonly Kind[], id: number, kind: string): Kind {
  const record = table[id];
  // Throw directly instead of calling `assert`, so that this hot path builds the message only on failure.
  if (record === undefined) throw new AssertionError(`no ${kind} ${id} in the store`);
  return record;
}
