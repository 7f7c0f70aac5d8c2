/** Divides a node pool of the scenario in two, so that a plan for owned machines need not buy those of the new pool. */

import type { Labels } from "../../kube/api/metadata.ts";
import type { Taint } from "../../kube/api/tolerations.ts";
import { NODE_GROUP_LABELS } from "../../kube/api/well-known.ts";
import type { NodePoolInput } from "../../scenario/schema/topology.ts";
import { LABEL_POOL } from "../../topology/topology.ts";

/** The name of a new pool, and the taint that its nodes also carry as a label. */
export interface DedicatedPool {
  readonly name: string;
  readonly taint: Taint;
}

/** The numbers are fractions of the pool's nodes. */
export interface PoolDivision {
  /** What the new pool should get. */
  readonly fraction: number;
  /** Without these, the scenario would contradict an isolation rule. */
  readonly movedMin: number;
  readonly keptMin: number;
  /** An added node would then count as a machine that was bought already. */
  readonly isOwned?: boolean;
}

/**
 * Each part gets at least one node, if the pool has any. Nodes are added only if the two minimums need more than it has. An
 * owned pool gets none, so its new part can start empty, and the plan orders the machines.
 */
export function splitPool(
  pool: NodePoolInput,
  dedicated: DedicatedPool,
  { fraction, isOwned, ...minimums }: PoolDivision,
): readonly [rest: NodePoolInput, added: NodePoolInput] {
  const countOf = (least: number): number => Math.min(pool.count, Math.max(1, Math.ceil(least * pool.count)));
  const [movedMin, keptMin] = [countOf(minimums.movedMin), countOf(minimums.keptMin)];
  const movable = pool.count - keptMin;
  const wanted = Math.max(movedMin, Math.min(movable, Math.round(fraction * pool.count)));
  const moved = isOwned ? Math.min(wanted, movable) : wanted;
  const kept = Math.max(keptMin, pool.count - moved);
  const minimumMoved = Math.min(moved, Math.floor(fraction * (pool.min ?? 0)));
  const part = (first: number, count: number, min: number): NodePoolInput => ({
    ...pool,
    count,
    ...(pool.min !== undefined && { min: Math.min(count, min) }),
    ...endsOfLife(pool, first, count),
  });
  return [
    part(0, kept, (pool.min ?? 0) - minimumMoved),
    {
      ...part(kept, moved, minimumMoved),
      name: dedicated.name,
      labels: dedicatedLabels(pool.labels ?? {}, dedicated),
      taints: [...(pool.taints ?? []), dedicated.taint],
    },
  ];
}

/** A label that names the node group gets the new name, as it does in a real cluster. */
export function dedicatedLabels(labels: Labels, { name, taint }: DedicatedPool): Labels {
  const renamed = [LABEL_POOL, ...NODE_GROUP_LABELS].filter((key) => key in labels).map((key) => [key, name]);
  return { ...labels, ...Object.fromEntries(renamed), [taint.key]: taint.value };
}

/** Returns the procurement of `count` of the pool's machines from the index `first`, if they end in different months. */
function endsOfLife({ procurement }: NodePoolInput, first: number, count: number): Partial<NodePoolInput> {
  if (typeof procurement?.endOfLife !== "object") return {};
  const { endOfLife, ...terms } = procurement;
  const months = Object.entries(endOfLife)
    .flatMap(([month, nodes]) => Array<string>(nodes).fill(month))
    .slice(first, first + count);
  const ends = months.map((month) => [month, months.filter((other) => other === month).length]);
  return { procurement: { ...terms, ...(ends.length > 0 && { endOfLife: Object.fromEntries(ends) }) } };
}
