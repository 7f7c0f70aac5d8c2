/** States a provider's timers as assumptions, each with its source. */
import { durationText } from "../../base/units/duration-text.ts";
import { listText } from "../../base/words.ts";
import type { Labels } from "../api/metadata.ts";
import { repairerOfNode } from "./detect.ts";
import { drainLimitOf, type PooledCluster, type ProviderPool, poolFinder } from "./pools.ts";
import type { NodeRepair, NodeUpgrade, SpotNodes, Timer } from "./table.ts";

interface LabelledNode {
  readonly labels: Labels;
}

/** The verb for a provider's action on a node. */
const REPAIR_VERBS: Readonly<Record<NodeRepair["action"], string>> = {
  restart: "restarts",
  replace: "replaces",
};

/** The timers of each provider that repairs one of these nodes. */
export function repairAssumptions({ provider }: PooledCluster, nodes: readonly LabelledNode[]): string[] {
  const repairers = new Set(nodes.map(({ labels }) => repairerOfNode(labels, provider ?? "self-managed")));
  return [...repairers].flatMap(({ title, repair }) => {
    if (repair === undefined) return [];
    const { action, after, startsAtNotReady } = repair;
    const when = `${timeText(after)} after it ${startsAtNotReady ? "becomes NotReady" : "fails"}`;
    return `${title} ${REPAIR_VERBS[action]} a node ${when} (${after.source})`;
  });
}

/** The timers of each pool of these nodes that a provider upgrades. Pools with equal timers share a sentence. */
export function upgradeAssumptions(cluster: PooledCluster, nodes: readonly LabelledNode[]): string[] {
  const poolOf = poolFinder(cluster);
  const pools = new Map(nodes.map(({ labels }) => poolOf(labels)).map((pool) => [pool.key, pool]));
  return [...new Set([...pools.values()].filter(({ provider }) => provider.upgrade.surge).map(upgradeText))];
}

function upgradeText(pool: ProviderPool): string {
  const { title, upgrade } = pool.provider;
  const { launch, mayChangeZone, atOnce, gap } = upgrade;
  const drainLimit = drainLimitOf(pool);
  const clauses = [
    launch
      ? `starts new nodes ${timeText(launch)} after the drain begins`
      : `adds a node first${mayChangeZone ? ", possibly in another zone" : ""}`,
    pool.nodePool
      ? "drains as many nodes at a time as the NodePool's budgets allow"
      : `drains ${atOnce.isEstimate ? "an estimated " : ""}${atOnceText(atOnce)} at a time`,
    `leaves ${timeText(gap)} between drains`,
  ];
  if (drainLimit !== undefined) {
    const end = drainLimit.action === "fail" ? "fails" : "deletes the remaining pods";
    clauses.push(`${end} if a drain takes ${timeText(drainLimit)}`);
  }
  const sources = new Set([gap, atOnce, launch, drainLimit].flatMap((one) => one?.source ?? []));
  return `an upgrade on ${title} ${listText(clauses, clauses.length)} (${[...sources].join("; ")})`;
}

export function spotAssumption({ notice }: SpotNodes): string {
  return `pods on spot nodes get ${timeText(notice)} of notice (${notice.source})`;
}

function atOnceText(atOnce: NodeUpgrade["atOnce"]): string {
  if ("percent" in atOnce) return `${atOnce.percent}% of a pool's nodes`;
  if (atOnce.nodes === "zone") return "one zone";
  return atOnce.nodes === 1 ? "one node" : `${atOnce.nodes} nodes`;
}

function timeText({ us, isEstimate }: Timer): string {
  return `${isEstimate ? "an estimated " : ""}${durationText(us)}`;
}
