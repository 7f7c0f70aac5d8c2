/** Turns a gang's topology constraint into the sets of nodes within which the gang may be placed. */
import type { GangTopology, HyperNode, HyperNodeMember } from "../../kube/api/gangs.ts";
import { compileLabelSelector, labelOf } from "../../kube/api/selectors.ts";
import type { DomainOf } from "./pod-info.ts";
import type { NodeInfo } from "./view.ts";

export class GangDomains {
  readonly #hyperNodes: readonly HyperNode[];
  readonly #tiers = new Map<number, DomainOf>();

  constructor(hyperNodes: readonly HyperNode[]) {
    this.#hyperNodes = hyperNodes;
  }

  /** Returns the ways of dividing the nodes into domains, in the order in which they are tried. */
  tiersOf(topology: GangTopology): DomainOf[] {
    if (topology.kind === "label") return [({ labels }) => labelOf(labels, topology.key)];
    const { highestTier, isHard } = topology;
    const highest =
      typeof highestTier === "number"
        ? highestTier
        : (this.#hyperNodes.find(({ tierName }) => tierName === highestTier)?.tier ?? -1);
    const all = [...new Set(this.#hyperNodes.map(({ tier }) => tier))].sort((a, b) => a - b);
    const tiers = all.filter((tier) => tier <= highest).map((tier) => this.#tier(tier));
    // Volcano puts a HyperNode with the whole cluster one tier above the highest.
    const reachesTop = all.length > 0 && highest > (all.at(-1) ?? 0);
    return isHard && !reachesTop ? tiers : [...tiers, () => "cluster"];
  }

  #tier(tier: number): DomainOf {
    const known = this.#tiers.get(tier);
    if (known !== undefined) return known;
    const domains = this.#hyperNodes
      .filter((one) => one.tier === tier)
      .map((one) => ({ name: one.metadata.name, contains: this.#membership(one) }));
    const cache = new WeakMap<NodeInfo, string | undefined>();
    const domainOf: DomainOf = (node) =>
      cache.getOrInsertComputed(node, () => domains.find(({ contains }) => contains(node))?.name);
    this.#tiers.set(tier, domainOf);
    return domainOf;
  }

  #membership({ tier, members }: HyperNode): (node: NodeInfo) => boolean {
    const tests = members.flatMap((member) => {
      const selects = selectorOf(member);
      if (member.type === "Node") return [selects];
      const children = this.#hyperNodes.filter((child) => child.tier < tier && selects(child.metadata));
      return children.map((child) => this.#membership(child));
    });
    return (node) => tests.some((test) => test(node));
  }
}

function selectorOf({
  name,
  pattern,
  labels,
}: HyperNodeMember): (object: Pick<NodeInfo, "name" | "labels">) => boolean {
  const expression = pattern === undefined ? undefined : new RegExp(pattern);
  const matches = compileLabelSelector(labels);
  return (object) => object.name === name || expression?.test(object.name) === true || matches(object.labels);
}
