/** Who repairs and upgrades the nodes. */
import type { ClusterFacts } from "../facts.ts";
import type { Contribution } from "../part.ts";

export function providerPart({ provider, nodeUpgrades }: ClusterFacts): Contribution {
  if (provider === undefined) return {};
  return {
    spec: { provider, ...(provider === "eks" && nodeUpgrades.length > 0 && { nodeUpgrades }) },
    comments: { provider: "detected; decides how nodes are repaired and upgraded" },
  };
}
