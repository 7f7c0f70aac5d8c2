/** What Kubernetes promises of its pods' network, as rules that facts can break (docs/concepts/traffic.md). */

export const PRINCIPLES = {
  ownAddress: "every pod has an address of its own",
  flat: "all pods are in one network, without a wall between them",
  sameAccess: "a pod has one address, on its own node and on others",
  noMapping: "no pod needs a port of its node to be reached",
  podsWithoutNat: "pods see each other's own addresses",
  nodesWithoutNat: "nodes and their pods see each other's own addresses",
  oneView: "a pod sees the address that others see",
  oneStack: "the containers of a pod share one address and its ports",
  perPod: "addresses are given to pods, not to containers: a restart keeps them",
} as const;

export type Principle = keyof typeof PRINCIPLES;

export interface PodFact {
  readonly name: string;
  /** With the host's network it has its node's address, and these rules are not about it. */
  readonly hostNetwork: boolean;
  /** As the API has them, one for each family; empty: its sandbox has none yet. */
  readonly addresses: readonly string[];
  /** As it sees them itself. */
  readonly ownAddresses: readonly string[];
  /** Addresses given out since its sandbox was made. */
  readonly allocations: number;
  /** Two of its containers that run listen on one port. */
  readonly portClash: boolean;
}

/** A packet from a pod or a node to a pod. */
export interface PacketFact {
  readonly from: { readonly kind: "pod" | "node"; readonly address: string };
  readonly to: PodFact;
  /** There is a way between their nodes, and no policy forbids it. */
  readonly mayPass: boolean;
  readonly passes: boolean;
  /** As the receiver sees the sender, and as the sender called the receiver. */
  readonly seenSource: string;
  readonly target: string;
  readonly throughHostPort: boolean;
}

/** The first rule that each fact breaks, with what breaks it. */
export function brokenPrinciples(
  pods: readonly PodFact[],
  packets: readonly PacketFact[],
): { readonly principle: Principle; readonly by: string }[] {
  const broken: { readonly principle: Principle; readonly by: string }[] = [];
  const say = (principle: Principle, by: string): number => broken.push({ principle, by });
  const owners = new Map<string, string>();
  for (const { name, hostNetwork, addresses, ownAddresses, allocations, portClash } of pods) {
    if (portClash) say("oneStack", name);
    if (hostNetwork || addresses.length === 0) continue;
    for (const address of addresses) {
      const owner = owners.get(address);
      if (owner !== undefined) say("ownAddress", `${name} and ${owner} at ${address}`);
      owners.set(address, name);
    }
    if (allocations !== addresses.length) say("perPod", name);
    if (ownAddresses.join() !== addresses.join()) say("oneView", name);
  }
  for (const { from, to, mayPass, passes, seenSource, target, throughHostPort } of packets) {
    const way = `${from.address} to ${to.name}`;
    if (mayPass && !passes) say("flat", way);
    if (!passes || to.hostNetwork) continue;
    if (throughHostPort) say("noMapping", way);
    else if (!to.addresses.includes(target)) say("sameAccess", way);
    if (seenSource !== from.address) say(from.kind === "pod" ? "podsWithoutNat" : "nodesWithoutNat", way);
  }
  return broken;
}
