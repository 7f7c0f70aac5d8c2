/**
 * The Cluster Autoscaler assumes that all nodes of a group are alike, even if the group spans several zones. Its template
 * is the first Ready and schedulable node in an unordered list, or else the last such node, or else the provider's
 * description (processors/nodeinfosprovider/mixed_nodeinfos_processor.go). It can only raise the size of the group, and
 * the provider chooses the zone of each new node.
 */
import { listText } from "../../../../base/words.ts";
import type { Labels } from "../../../../kube/api/metadata.ts";
import { providerOfNode } from "../../../../kube/providers/detect.ts";
import { productOfLabels } from "../../../../kube/providers/products.ts";
import { PROVIDERS, type ProviderName } from "../../../../kube/providers/table.ts";
import type { PodVerdict } from "../verdicts.ts";

/**
 * Returns the zones that the provider's description of an empty group can have: the first on AWS (`getAsgTemplate`), and
 * a random one on Azure (`buildGenericLabels`). It is undefined if each zone grows by itself, as on GKE, whose node pools
 * have one instance group for each zone.
 */
export function describedZones<Zone>(
  zones: readonly Zone[],
  labels: Labels,
  cluster: ProviderName = "self-managed",
): readonly Zone[] | undefined {
  const provider = providerOfNode(labels, productOfLabels(labels)?.provider ?? cluster);
  if (zones.length < 2 || provider === "gke" || PROVIDERS[provider].followsPods) return undefined;
  return provider === "aks" ? zones : zones.slice(0, 1);
}

/** The provider balances a group, so a new node starts in the zone that has the fewest. The first one wins a tie. */
export function emptiestZone<Zone>(zones: readonly Zone[], sizeOf: (zone: Zone) => number): Zone | undefined {
  return zones.toSorted((a, b) => sizeOf(a) - sizeOf(b))[0];
}

/** Replaces the verdicts on the pods that would get a node if the group's other zones were groups of their own. */
export function withWrongZones(
  verdicts: readonly PodVerdict[],
  inOtherZones: readonly PodVerdict[],
  group: string,
  templateZones: readonly string[],
): PodVerdict[] {
  const refused = new Set(inOtherZones.map(({ pod }) => pod));
  const text = `node group ${group} spans several zones, but is judged by one node, and the pod does not fit in ${listText(templateZones)}`;
  return verdicts.map((one) => (refused.has(one.pod) ? one : { pod: one.pod, text, groupToSplit: group }));
}
