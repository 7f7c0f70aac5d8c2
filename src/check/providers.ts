/** What the check knows about the providers of the whole cluster's nodes, and what it assumes of them. */

import { durationText } from "../base/units/duration-text.ts";
import { listText, nameText } from "../base/words.ts";
import type { Model } from "../cluster/model/model.ts";
import { LABEL_CAPACITY_TYPE } from "../kube/api/karpenter.ts";
import type { Node } from "../kube/api/nodes.ts";
import { repairAssumptions, spotAssumption, upgradeAssumptions } from "../kube/providers/assumptions.ts";
import { spotNodesOf } from "../kube/providers/detect.ts";
import { expires, poolFinder } from "../kube/providers/pools.ts";
import { productOf } from "../kube/providers/products.ts";
import { PROVIDERS } from "../kube/providers/table.ts";
import type { Guess } from "../scenario/init/part.ts";
import type { TopologyNode } from "../topology/topology.ts";
import type { CheckedCluster } from "./cluster.ts";
import { BOOT_TIME } from "./trials/fixed-settings.ts";
import type { Symptom } from "./trials/types.ts";
import { ASSUMED_POOL_SIZE, EXPIRING_AT_ONCE } from "./trials/upgrades.ts";

/** The number of nodes in each pool, by its key. */
export function poolSizes(model: Model): Record<string, number> {
  if (model.provider === undefined) return {};
  const poolOf = poolFinder(model);
  const pools = Map.groupBy(presentNodes(model), ({ labels }) => poolOf(labels).key);
  return Object.fromEntries([...pools].map(([key, { length }]) => [key, length]));
}

export function spotNodeCount({ model }: CheckedCluster): number {
  return presentNodes(model).filter(({ labels }) => spotNodesOf(labels)).length;
}

export function providerAssumptions({ model, facts, selfProtecting }: CheckedCluster): Guess[] {
  const nodes = presentNodes(model);
  const poolOf = poolFinder(model);
  const pools = model.provider === undefined ? [] : nodes.map(({ labels }) => poolOf(labels));
  const repairs = model.provider === undefined ? [] : repairAssumptions(model, nodes);
  const upgrades = model.provider === undefined ? [] : upgradeAssumptions(model, nodes);
  const needsSize = !facts.knowsNodes && pools.some(({ provider }) => "percent" in provider.upgrade.atOnce);
  const notices = new Set(nodes.flatMap(({ labels }) => spotNodesOf(labels) ?? []).map(spotAssumption));
  const unknown = model.provider === undefined ? unknownProviderText(facts.nodes) : undefined;
  const size: Guess = {
    text: `a node pool has ${ASSUMED_POOL_SIZE} nodes, which decides how many an upgrade drains at once`,
    field: "topology",
  };
  const spotPools = facts.knowsNodes ? [] : spotNodePools(model);
  const others = [
    pools.some(expires) && `${EXPIRING_AT_ONCE} nodes that Karpenter launched together can expire together`,
    selfProtecting.length > 0 &&
      `an operator or a preStop hook keeps drains from stopping too many pods of ${listText(selfProtecting.map(nameText))}`,
    spotPools.length > 0 &&
      `only pods that ask for spot nodes run on them, although NodePool ${listText(spotPools)} launches them for any pod (a snapshot shows where pods run)`,
    ...notices,
    notices.size > 0 && "all spot nodes can be reclaimed at once",
    repairs.length + notices.size > 0 &&
      `a node that its provider restarts or replaces boots in ${BOOT_TIME}`,
  ];
  return [
    ...(unknown ? [unknown] : [...repairs, ...upgrades]).map((text): Guess => ({ text, field: "provider" })),
    ...(needsSize ? [size] : []),
    ...others.flatMap((text) => (text ? { text } : [])),
  ];
}

/** Returns undefined unless the nodes show that a provider may look after them. */
function unknownProviderText(nodes: readonly Node[]): string | undefined {
  const product = productOf(nodes);
  if (product?.isManaged)
    return `${product.name} repairs no node and upgrades each in place (Seatrial has no timers for it)`;
  return nodes.some(({ providerId }) => providerId)
    ? "no provider repairs or replaces a node (the Nodes have a providerID, but no labels of a managed service)"
    : undefined;
}

/** Without a provider, the gap between drains decides only the findings of an unlucky upgrade. */
export function paceAssumptions(symptoms: readonly Symptom[]): Guess[] {
  const gap = durationText(PROVIDERS["self-managed"].upgrade.gap.us);
  return symptoms.some(({ assumesGap }) => assumesGap)
    ? [{ text: `a script can start a drain ${gap} after the last (an estimate)`, field: "provider" }]
    : [];
}

/** Karpenter prefers spot capacity wherever a NodePool allows it (karpenter.sh/docs/concepts/nodepools). */
function spotNodePools({ objects }: Model): string[] {
  return objects
    .filter((object) => object.kind === "NodePool")
    .filter(({ taints }) => taints.length === 0)
    .filter(({ requirements }) =>
      requirements.some(
        ({ key, operator, values }) =>
          key === LABEL_CAPACITY_TYPE && operator === "In" && values.includes("spot"),
      ),
    )
    .map(({ metadata }) => metadata.name);
}

function presentNodes(model: Model): TopologyNode[] {
  return model.topology.nodes.filter(({ joinsAtUs }) => joinsAtUs === undefined);
}
