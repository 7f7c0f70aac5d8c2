/** Gives pods more IP addresses. The ranges belong to the network and to the flags of the cluster, so no patch has them. */
import { isMapping } from "../../../base/units/plain-data.ts";
import { defineFixes, type Proposal, RANK, type Situation } from "../fix.ts";

const ADDRESSES = ["network", "addresses"];
/** The new ranges lie in 100.64.0.0/10 (RFC 6598), which Amazon EKS and GKE recommend for pods. */
const SHARED_SPACE = /^100\.(6[4-9]|[7-9]\d|1[01]\d|12[0-7])\./;
const SECOND_OCTET_FIRST = 64;
const PODS_RANGE = "100.64.0.0/10";
/** The default of kube-controller-manager. It leaves a node twice as many addresses as its default of 110 pods. */
const NODE_MASK = 24;

export const FIXES = defineFixes({
  podAddresses: { rank: RANK.setting, alternatives: [[podAddresses]] },
});

function podAddresses({ files }: Situation): ReturnType<Proposal> {
  const addresses = files.field(ADDRESSES);
  if (!isMapping(addresses) || files.original.field(ADDRESSES) === undefined) return undefined;
  if (textsIn(files.original.field(ADDRESSES)).some((text) => SHARED_SPACE.test(text)))
    return { obstacle: `Seatrial cannot choose a free range for pods, because ${PODS_RANGE} is in use.` };
  const { subnets, pods, nodeMask = NODE_MASK } = addresses;
  const change = { of: "the pod network", isWorkByHand: true, assumes: `${PODS_RANGE} is free` } as const;
  const caveats = ["Every node must be replaced to get its new addresses."];
  if (isMapping(subnets)) {
    const larger = Object.keys(subnets).map((centre, index) => [
      centre,
      `100.${SECOND_OCTET_FIRST + index}.0.0/16`,
    ]);
    const edits = files.set(ADDRESSES, { subnets: Object.fromEntries(larger) });
    return { ...change, summary: "a /16 subnet in each zone", edits, caveats };
  }
  if (pods === undefined) return undefined;
  const widened = (range: unknown): unknown => (String(range).includes(":") ? range : PODS_RANGE);
  const mask = Math.min(Number(nodeMask), NODE_MASK);
  const edits = files.set(ADDRESSES, {
    pods: Array.isArray(pods) ? pods.map(widened) : widened(pods),
    nodeMask: mask,
  });
  return { ...change, summary: `the range ${PODS_RANGE}, with a /${mask} for each node`, edits, caveats };
}

function textsIn(data: unknown): string[] {
  if (typeof data === "string") return [data];
  return typeof data === "object" && data !== null ? Object.values(data).flatMap(textsIn) : [];
}
