/** Divides the pods of an application into shards. */
import { ROLES, type ShardLayout } from "../../cluster/applications/rules/model.ts";
import type { FoundApplication } from "./detect.ts";
import type { Derived } from "./mechanism.ts";
import type { Workload } from "./workloads.ts";

/** Redis Cluster's tools create no fewer masters. */
const MASTERS_MIN = 3;

/**
 * Returns the layout that `redis-cli --cluster create` gives to pods with different addresses
 * (clusterManagerCommandCreate): the first pods are the masters, and the others are rotated by one and then assigned
 * to them in order. Returns undefined if the pods do not keep their names.
 */
export function shardLayout(
  members: FoundApplication["members"],
  { replicas, needsAll }: NonNullable<Derived["shards"]>,
): ShardLayout | undefined {
  const holders = members.filter(({ role }) => ROLES[role].holdsData).map(({ workload }) => workload);
  if (!holders.every(({ isStateful }) => isStateful)) return undefined;
  const names = holders.flatMap(podNames);
  const count = Math.max(Math.min(MASTERS_MIN, names.length), Math.floor(names.length / (replicas + 1)));
  const others = [...names.slice(count + 1), ...names.slice(count, count + 1)];
  const each = Math.floor(others.length / count);
  const shardOf = (index: number): number =>
    index < each * count ? Math.floor(index / each) : index % count;
  const pods = names
    .slice(0, count)
    .map((master, shard) => [master, ...others.filter((_, index) => shardOf(index) === shard)]);
  return { pods, needsAll };
}

function podNames({ object, replicas }: Workload): string[] {
  const { name } = object.metadata;
  if (object.kind === "Pod") return [name];
  const known = object.kind === "StatefulSet" ? object.members : undefined;
  return Array.from({ length: replicas }, (_, ordinal) => known?.[ordinal]?.name ?? `${name}-${ordinal}`);
}
