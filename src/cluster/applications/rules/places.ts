/** A store whose members are in fixed places outside the cluster: a managed database, or the replicas of a volume. */

import type { Micros } from "../../../base/units/time.ts";
import type { Topology } from "../../../topology/topology.ts";
import type { ApplicationModel, Instance, ReplicationModel } from "./model.ts";
import { PROCEDURE_NAMES, type Procedures } from "./procedures.ts";

export interface PlacedStoreModel
  extends Pick<
    ApplicationModel,
    | "name"
    | "detectionUs"
    | "promotionUs"
    | "heartbeat"
    | "writesPerSecond"
    | "recovery"
    | "procedures"
    | "isCache"
    | "sharedVolume"
  > {
  /** The centre of each replica that takes part in failovers, beginning with the primary. */
  readonly centres: readonly number[];
  /** The centre of each member that only votes. */
  readonly witnesses: readonly number[];
  /** Set if its members, apart from the standbys, run on the workers of their centres. */
  readonly isOnWorkers?: true;
  /** A `provider` needs no quorum. It keeps the primary on the side of a partition that has more centres. */
  readonly election: "quorum" | "provider" | "none";
  /** Its `confirmations` may exceed the replicas, which means all of them. */
  readonly replication: ReplicationModel;
  /** The asynchronous replicas that only a runbook promotes. */
  readonly standby?: { readonly centres: readonly number[]; readonly lagUs: Micros };
}

/** A store whose product is unknown is taken to have every procedure. */
const ANY_PROCEDURE: Procedures = {
  ...Object.fromEntries(PROCEDURE_NAMES.map((name) => [name, {}])),
  restoreData: { membership: "reset" },
};

/** Returns the same store as an application. Each standby has the part of a standby cluster. */
export function ruleOf({
  centres,
  witnesses,
  election,
  replication,
  standby,
  isOnWorkers: _,
  ...shared
}: PlacedStoreModel): ApplicationModel {
  const workload = shared.name;
  const main: Instance = {
    cluster: 0,
    operators: [],
    members: [
      { workload, role: "member", replicas: centres.length },
      { workload: `${workload}/witness`, role: "arbiter", replicas: witnesses.length },
    ],
    ...(election === "provider" && { quorum: 1 }),
  };
  const standbys = (standby?.centres ?? []).map(
    (_, index): Instance => ({
      cluster: index + 1,
      operators: [],
      members: [{ workload, role: "member", replicas: 1 }],
    }),
  );
  const { confirmations } = replication;
  return {
    recovery: {},
    ...shared,
    ...main,
    isPlaced: true,
    serves: "primary",
    election: election === "none" ? "none" : "members",
    stepDownUs: { kind: "constant", value: 0 },
    handover: false,
    failsafe: false,
    primaryIn: centres,
    replication: {
      ...replication,
      confirmations:
        confirmations === "majority" ? confirmations : Math.min(confirmations, centres.length - 1),
    },
    reportsData: true,
    services: [],
    procedures: shared.procedures ?? ANY_PROCEDURE,
    ...(standby && {
      instances: [main, ...standbys],
      acrossClusters: { primary: 0, mode: "async", lagUs: standby.lagUs },
    }),
  };
}

/** Returns the rules of the applications, followed by one for each name of a store outside the cluster. */
export function storeRulesOf(model: {
  readonly applications?: readonly ApplicationModel[];
  readonly placedStores?: readonly PlacedStoreModel[];
}): ApplicationModel[] {
  const { applications = [], placedStores = [] } = model;
  const distinct = new Map(placedStores.map((one) => [one.name, one]));
  return [...applications, ...Array.from(distinct.values(), ruleOf)];
}

/** `of` is the full name of any of its workloads. */
export function storeOf(of: string, stores: readonly ApplicationModel[]): ApplicationModel | undefined {
  return stores.find(({ members }) => members.some(({ workload }) => workload === of));
}

/** Returns the centres in which the store has a member. */
export function placesOf({ centres, witnesses, standby }: PlacedStoreModel): number[] {
  return [...new Set([...centres, ...witnesses, ...(standby?.centres ?? [])])];
}

/** Returns the nodes of a centre on which storage can have its members. */
export function storageWorkersIn(centre: number, { nodes }: Topology, withLater = false): number[] {
  return nodes
    .filter((node) => node.centre === centre && (withLater || node.joinsAtUs === undefined))
    .filter(({ taints }) => taints.every(({ key }) => !key.startsWith("node-role.kubernetes.io/")))
    .map(({ id }) => id);
}
