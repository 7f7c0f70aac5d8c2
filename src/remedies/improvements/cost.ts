/** What a set of changes adds to a cluster, and what that costs. */
import { HOURS_PER_MONTH } from "../../base/units/time.ts";
import { clustersOf } from "../../cluster/model/clusters.ts";
import type { Model } from "../../cluster/model/model.ts";
import { hasUnpricedControlPlane, pricePerHour } from "../../cluster/model/prices.ts";
import type { ChangeSet } from "../fixes/change-set.ts";
import { addedResources } from "../manifests/added-resources.ts";
import type { Improvement } from "./types.ts";

export function costOf({ moves, files }: ChangeSet, before: Model, after: Model): Improvement["cost"] {
  const subjects = [...moves.map(({ wanted }) => wanted.subject), ...files.renames.map(({ to }) => to)];
  return {
    ...addedResources(subjects, files.original, files),
    nodes: nodesIn(after) - nodesIn(before),
    etcdMembers: etcdMembersIn(after) - etcdMembersIn(before),
  };
}

/** Returns the rise of the monthly price, or null if machines are added that have no price. */
export function monthlyRise(before: Model, after: Model): number | null {
  const addsMembers = etcdMembersIn(after) > etcdMembersIn(before);
  if (addsMembers && hasUnpricedControlPlane(after)) return null;
  const [old, now] = [pricePerHour(before), pricePerHour(after)];
  if (old !== undefined && now !== undefined) return Math.round((now - old) * HOURS_PER_MONTH);
  return addsMembers || nodesIn(after) > nodesIn(before) ? null : 0;
}

function nodesIn({ topology }: Model): number {
  return topology.nodes.filter(({ joinsAtUs }) => joinsAtUs === undefined).length;
}

function etcdMembersIn(model: Model): number {
  return clustersOf(model).reduce((sum, one) => sum + one.model.controlPlane.etcd.members.length, 0);
}
