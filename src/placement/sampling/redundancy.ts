/**
 * Compares etcd and the stores after a way back with what they were before the loss.
 *
 * A sample is only a placement, so its trial has every member and the replication that the scenario states. If the way back
 * leaves less, the trial says nothing about the next failure. For example, `forceNewCluster` leaves etcd one member, and without
 * `addMember` the next loss of that member's centre costs the quorum.
 */

import { present } from "../../base/assert.ts";
import { clustersIn, type Simulated } from "../../cluster/simulate.ts";
import type { LostRedundancy } from "../../outages/placement-kinds.ts";

export interface Redundancy {
  readonly of: string;
  readonly members: number;
  readonly isRelaxed: boolean;
}

export function redundancyOf(simulated: Simulated, cluster: number): Redundancy[] {
  const { etcd } = present(clustersIn(simulated)[cluster], "the set has this cluster");
  const stores = (simulated.applications?.withPlaced ?? []).map(({ model, members, isRelaxed }) => ({
    of: model.name,
    members: members.running.length,
    isRelaxed,
  }));
  const members = etcd.voters().filter((member) => etcd.memberUp(member)).length;
  return [{ of: "etcd", members, isRelaxed: false }, ...stores];
}

/** Both lists are those of one run, and so have the same order. */
export function lostRedundancy(
  before: readonly Redundancy[],
  after: readonly Redundancy[],
): LostRedundancy[] {
  return before.flatMap(({ of, members: size, isRelaxed }, index): LostRedundancy | [] => {
    const left = present(after[index], "a run keeps its stores");
    if (left.members < size) return { of, lacks: "members", count: left.members, size };
    return left.isRelaxed && !isRelaxed ? { of, lacks: "synchronousReplication" } : [];
  });
}
