/** Decides how the nodes of an `upgrade` step are upgraded: as the step says, or pool by pool as their providers do. */
import type { DrainLimit } from "../../base/metrics/conditions.ts";
import type { Micros } from "../../base/units/time.ts";
import type { Variate } from "../../base/units/variate.ts";
import { drainLimitOf, drainsAtOnce, poolFinder } from "../../kube/providers/pools.ts";
import type { Provider } from "../../kube/providers/table.ts";
import type { TopologyNode } from "../../topology/topology.ts";
import type { ActorStep } from "../model/manual-actions.ts";
import type { Model } from "../model/model.ts";

export type UpgradeStep = Omit<Extract<ActorStep, { kind: "upgrade" }>, "nodes">;

export interface UpgradePlan {
  readonly nodes: readonly number[];
  readonly concurrency: number;
  /** How long a node is off, or how long the wait for a new node is. */
  readonly durationUs: Variate;
  /**
   * - `reboot`: each node is drained and restarted.
   * - `replace`: each node gets a successor, and is then drained and deleted.
   * - `reimage`: the nodes in `surge` join for the time of the upgrade. Each node is drained, and joins again.
   */
  readonly method: "reboot" | "replace" | "reimage";
  /** The nodes whose copies join before the first drain. */
  readonly surge: readonly number[];
  readonly provider?: Provider;
  /** Set if a successor starts this long after the drain began, and not before it. */
  readonly launchUs?: Micros | undefined;
  readonly limit?: DrainLimit | undefined;
}

/** EKS launches up to this many nodes in each zone before it cordons the old ones. */
const SURGE_PER_ZONE = 2;

export function upgradePlans(
  model: Model,
  selected: readonly number[],
  exists: (node: number) => boolean,
  { durationUs, concurrency, surge, byProvider, drainTimeoutUs }: UpgradeStep,
): UpgradePlan[] {
  const limit = drainTimeoutUs === undefined ? undefined : ({ us: drainTimeoutUs, action: "skip" } as const);
  const written = {
    concurrency,
    durationUs,
    method: surge ? "replace" : "reboot",
    surge: [],
    limit,
  } as const;
  if (byProvider === undefined || model.provider === undefined) return [{ ...written, nodes: selected }];
  const poolOf = poolFinder(model);
  const existing = model.topology.nodes.filter(({ id }) => exists(id));
  const pools = Map.groupBy(existing, ({ labels }) => poolOf(labels).key);
  const chosen = selected.flatMap((id) => model.topology.nodes[id] ?? []);
  return [...Map.groupBy(chosen, ({ labels }) => poolOf(labels).key)].map(([key, own]): UpgradePlan => {
    const pool = poolOf(own[0]?.labels ?? {});
    const { provider } = pool;
    const { gap, launch, mayChangeZone, cordonsPool } = provider.upgrade;
    const nodes = own.map(({ id }) => id);
    if (!provider.upgrade.surge) return { ...written, nodes };
    const all = pools.get(key) ?? own;
    const atOnce = surge ? concurrency : drainsAtOnce(pool, all.length);
    const drainLimit = drainLimitOf(pool);
    const byZone = [...Map.groupBy(own, ({ centre }) => centre).values()];
    const first = cordonsPool ? byZone.flatMap((inZone) => inZone.slice(0, SURGE_PER_ZONE)) : [];
    return {
      nodes,
      provider,
      concurrency: atOnce,
      durationUs: byProvider.hasDuration ? durationUs : { kind: "constant", value: gap.us },
      method: mayChangeZone ? "reimage" : "replace",
      surge: (mayChangeZone ? elsewhere(all, own[0]).slice(0, atOnce) : first).map(({ id }) => id),
      launchUs: launch?.us,
      limit:
        limit ?? (drainLimit && { us: drainLimit.us, action: drainLimit.action, provider: provider.title }),
    };
  });
}

/** Orders the nodes from the last to the first, and those in the zone of `drained` behind all others. */
function elsewhere(nodes: readonly TopologyNode[], drained: TopologyNode | undefined): TopologyNode[] {
  const isNear = ({ centre }: TopologyNode): number => Number(centre === drained?.centre);
  return nodes.toReversed().sort((a, b) => isNear(a) - isNear(b));
}
