/** Applies the table of providers to a pool of nodes, which is what a provider upgrades together. */
import type { Micros } from "../../base/units/time.ts";
import { type IntOrPercent, resolveIntOrPercent } from "../api/int-or-percent.ts";
import { LABEL_NODE_POOL, type NodePool } from "../api/karpenter.ts";
import type { Labels } from "../api/metadata.ts";
import type { KubernetesObject } from "../api/objects.ts";
import { LABEL_ZONE, NODE_GROUP_LABELS } from "../api/well-known.ts";
import { providerOfNode } from "./detect.ts";
import { type NodeUpgrade, PROVIDERS, type Provider, type ProviderName } from "./table.ts";

export interface ProviderPool {
  /** Equal for the nodes of one pool. */
  readonly key: string;
  /** The value of the nodes' group label. It is "" if they have none. */
  readonly name: string;
  /** With the pool's own upgrade settings in place of the defaults. */
  readonly provider: Provider;
  /** The NodePool that launched the nodes, if the objects have it. */
  readonly nodePool?: NodePool | undefined;
}

/** The upgrade settings of a pool, which its Node objects do not show. */
export interface PoolSettings {
  /** Without it, they apply to every pool. A pool's own settings override them. */
  readonly pool?: string | undefined;
  readonly drainsAtOnce?: IntOrPercent | undefined;
  readonly drainTimeoutUs?: Micros | undefined;
}

export interface PooledCluster {
  readonly provider?: ProviderName;
  readonly objects: readonly KubernetesObject[];
  readonly nodeUpgrades?: readonly PoolSettings[];
}

/** Returns a function that finds the pool of a node with these labels. */
export function poolFinder({
  provider: cluster = "self-managed",
  objects,
  nodeUpgrades = [],
}: PooledCluster): (labels: Labels) => ProviderPool {
  const nodePools = objects.filter((object) => object.kind === "NodePool");
  return (labels) => {
    const name = providerOfNode(labels, cluster);
    const provider = PROVIDERS[name];
    const { atOnce } = provider.upgrade;
    const isByZone = "nodes" in atOnce && atOnce.nodes === "zone";
    const [group = ""] = (isByZone ? [LABEL_ZONE] : NODE_GROUP_LABELS).flatMap((key) => labels[key] ?? []);
    // An estimated node has no label, and stands for those of the NodePool that takes ordinary pods.
    const isEstimated = !(LABEL_NODE_POOL in labels) && provider.upgrade.honoursDoNotDisrupt;
    const nodePool = isEstimated
      ? nodePools.filter(({ taints }) => taints.length === 0).sort((a, b) => b.weight - a.weight)[0]
      : nodePools.find(({ metadata }) => metadata.name === labels[LABEL_NODE_POOL]);
    const settings = [undefined, group].flatMap((wanted) =>
      nodeUpgrades.filter(({ pool }) => pool === wanted),
    );
    const own = takesSettings(provider) ? settings.reduce(withSettings, provider) : provider;
    return { key: `${name}/${group}`, name: group, provider: own, nodePool };
  };
}

/** Only node groups have such settings. Karpenter's are in its NodePools, and Fargate and Autopilot have none. */
export function takesSettings({ upgrade, followsPods }: Provider): boolean {
  return upgrade.surge && !followsPods;
}

function withSettings(
  provider: Provider,
  { pool, drainsAtOnce: own, drainTimeoutUs }: PoolSettings,
): Provider {
  const source = `nodeUpgrades${pool === undefined ? "" : ` of ${pool}`}`;
  const { drainLimit } = provider.upgrade;
  const upgrade = {
    ...provider.upgrade,
    ...(own && { atOnce: { ...("absolute" in own ? { nodes: own.absolute } : own), source } }),
    ...(drainLimit && drainTimeoutUs && { drainLimit: { ...drainLimit, us: drainTimeoutUs, source } }),
  };
  return { ...provider, upgrade };
}

/** Whether the nodes of a pool expire. A NodePool that the input lacks has the default of 30 days. */
export function expires({ provider, nodePool }: ProviderPool): boolean {
  return (
    provider.upgrade.expires === true && (nodePool === undefined || nodePool.expireAfterUs !== undefined)
  );
}

/** The most nodes that drain at the same time in a pool of this size. */
export function drainsAtOnce({ provider, nodePool }: ProviderPool, size: number): number {
  // A budget with a schedule does not hold all the time.
  const budgets = nodePool?.budgets
    .filter(
      ({ reasons, window }) => window === undefined && (reasons.length === 0 || reasons.includes("Drifted")),
    )
    .map(({ nodes }) => resolveIntOrPercent(nodes, size, "up"));
  // A budget of 0 stops drift, but the nodes still expire.
  if (budgets !== undefined) return Math.max(1, Math.min(size, ...budgets));
  const { atOnce } = provider.upgrade;
  if ("nodes" in atOnce) return atOnce.nodes === "zone" ? size : Math.min(size, atOnce.nodes);
  return Math.min(resolveIntOrPercent(atOnce, size, "up"), atOnce.max ?? size);
}

/** How long a drain in this pool may take. It is undefined if the drain waits indefinitely. */
export function drainLimitOf({ provider, nodePool }: ProviderPool): NodeUpgrade["drainLimit"] {
  const us = nodePool?.terminationGracePeriodUs;
  if (us === undefined) return provider.upgrade.drainLimit;
  return { us, action: "force", source: `terminationGracePeriod of NodePool ${nodePool?.metadata.name}` };
}
