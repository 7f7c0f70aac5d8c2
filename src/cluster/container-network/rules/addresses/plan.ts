/**
 * Validates a cluster's address plan and computes its capacity. The limits are those of Kubernetes' node IPAM
 * (cmd/kube-controller-manager, pkg/controller/nodeipam) and of the API server's --service-cluster-ip-range.
 */
import { type AddressRange, BITS, type Family, mustParseRange, rangesOverlap } from "./range.ts";
import { type AddressUse, checkRangeUse, type RangeProblem } from "./special.ts";

/** An address range, with its purpose and its path in the scenario file. */
export interface UsedRange {
  readonly use: AddressUse | "virtual" | "peer";
  readonly range: AddressRange;
  /** The name used in messages, such as `pods` or `peers shanghai`. */
  readonly name: string;
  /** For a peer cluster, whether traffic is routed between the two clusters. */
  readonly routed?: boolean;
  /** Set for the subnet of a centre. It may lie within a range of `nodes`, but not within another subnet. */
  readonly isSubnet?: boolean;
  readonly at: readonly (string | number)[];
}

export interface AddressPlan {
  readonly ranges: readonly UsedRange[];
  /** The prefix length of each node's pod CIDR, by IP family. */
  readonly nodeMask: Readonly<Record<Family, number>>;
}

export interface PlanProblem extends RangeProblem {
  readonly at: readonly (string | number)[];
}

/** --node-cidr-mask-size-ipv4 and -ipv6 of kube-controller-manager. */
export const NODE_MASK_DEFAULT: Readonly<Record<Family, number>> = { IPv4: 24, IPv6: 64 };
/** An IPv6 cluster CIDR can be split into at most 2^16 node CIDRs. */
const NODE_BITS_MAX_IPV6 = 16;
/**
 * The API server rejects an IPv6 Service range with a shorter prefix (pkg/registry/core/service/ipallocator).
 */
const SERVICE_PREFIX_MIN: Readonly<Record<Family, number>> = { IPv4: 0, IPv6: 64 };
/** The default subnet of Docker's bridge on every host that runs Docker. */
const DOCKER_BRIDGE = mustParseRange("172.17.0.0/16");
const CLUSTER_USES: readonly AddressUse[] = ["pods", "services", "nodes"];

/** Returns all errors and warnings for the plan. */
export function checkPlan(plan: AddressPlan): PlanProblem[] {
  return [
    ...plan.ranges.flatMap((used) => checkSingleRange(used, plan)),
    ...CLUSTER_USES.flatMap((use) => checkFamilies(plan, use)),
    ...checkOverlaps(plan.ranges),
  ];
}

function checkSingleRange({ use, range, at }: UsedRange, { nodeMask }: AddressPlan): PlanProblem[] {
  const problems: PlanProblem[] = [];
  const addError = (message: string) => problems.push({ severity: "error", message, at });
  const problem = use === "peer" ? undefined : checkRangeUse(range, use === "virtual" ? "nodes" : use);
  if (problem !== undefined) problems.push({ ...problem, at });
  if (use === "pods") {
    const mask = nodeMask[range.family];
    if (mask < range.prefix) {
      addError(
        `expected a range that fits at least one node: each node gets a /${mask}, which is larger than this range`,
      );
    } else if (range.family === "IPv6" && mask - range.prefix > NODE_BITS_MAX_IPV6) {
      addError(
        `expected a prefix of at least /${mask - NODE_BITS_MAX_IPV6}: each node gets a /${mask}, and the range may hold at most 2^16 nodes`,
      );
    }
  }
  if (use === "services" && range.prefix < SERVICE_PREFIX_MIN[range.family]) {
    addError(
      `expected a prefix of at least /${SERVICE_PREFIX_MIN[range.family]}: the API server rejects a larger Service range`,
    );
  }
  return problems;
}

/**
 * Checks the dual-stack rules. Pods and Services may each have one range, or one range per IP family. The
 * Service ranges must list the IP families in the same order as the pod ranges.
 */
function checkFamilies(plan: AddressPlan, use: AddressUse): PlanProblem[] {
  const own = plan.ranges.filter((used) => used.use === use);
  const [first, second] = own;
  if (first === undefined || use === "nodes") return [];
  const at = first.at.slice(0, -1);
  if (own.length > 2 || (second !== undefined && second.range.family === first.range.family)) {
    return [{ severity: "error", message: "expected one range, or one IPv4 and one IPv6 range", at }];
  }
  if (use !== "services") return [];
  const pods = plan.ranges.filter((used) => used.use === "pods").map(({ range }) => range.family);
  if (pods.length === 0) return [];
  const missing = own.find(({ range }) => !pods.includes(range.family));
  if (missing !== undefined) {
    const message = `expected an IP family that the pods also use: there is no ${missing.range.family} range for pods`;
    return [{ severity: "error", message, at: missing.at }];
  }
  if (pods[0] !== first.range.family) {
    const message = `expected the IP families in the same order as for pods: the first pod range is ${pods[0]}`;
    return [{ severity: "error", message, at }];
  }
  return [];
}

function checkOverlaps(ranges: readonly UsedRange[]): PlanProblem[] {
  const problems: PlanProblem[] = [];
  for (const [index, used] of ranges.entries()) {
    for (const other of ranges.slice(0, index)) {
      if (!rangesOverlap(used.range, other.range)) continue;
      if (used.use === "nodes" && other.use === "nodes" && !(used.isSubnet && other.isSubnet)) continue;
      if (used.use === "peer" && other.use === "peer" && used.name === other.name) continue;
      problems.push({ ...overlapOf(used, other), at: used.at });
    }
    if (used.use !== "peer" && rangesOverlap(used.range, DOCKER_BRIDGE)) {
      const message = `overlaps with ${DOCKER_BRIDGE.text}, the default subnet of Docker's bridge: hosts that run Docker cannot reach these addresses`;
      problems.push({ severity: "warning", message, at: used.at });
    }
  }
  return problems;
}

function overlapOf(used: UsedRange, other: UsedRange): RangeProblem {
  const both = `overlaps with ${other.name} (${other.range.text})`;
  // Amazon EC2's CreateSubnet rejects such a subnet, but other clouds have subnets that span zones.
  if (used.isSubnet && other.isSubnet) {
    const message = `${both}: each is simulated as if it had the shared addresses to itself`;
    return { severity: "warning", message, sharesAddresses: true };
  }
  const isUnroutedPeer = [used, other].some(({ use, routed }) => use === "peer" && routed !== true);
  return isUnroutedPeer
    ? { severity: "warning", message: `${both}: traffic can never be routed between the two ranges` }
    : {
        severity: "error",
        message: `expected ranges that do not overlap: this one ${both}, and the more specific range would shadow part of the other`,
      };
}

/**
 * How many nodes, pods per node and Services the cluster's address ranges can hold. With dual stack, the IP
 * family with fewer addresses sets the limit. A value is Infinity if no range is configured for it.
 */
export interface AddressCapacity {
  readonly nodes: number;
  readonly podsPerNode: number;
  readonly services: number;
  /**
   * The size of the static band: the lowest Service addresses, which are allocated last so that users can
   * assign them manually.
   */
  readonly servicesStatic: number;
}

/** Each node's range reserves the network, gateway and broadcast addresses. */
const NODE_RANGE_RESERVED = 3;

export function capacityOf(plan: AddressPlan): AddressCapacity {
  const smallest = (use: AddressUse, count: (range: AddressRange) => number) =>
    Math.min(...plan.ranges.filter((used) => used.use === use).map(({ range }) => count(range)));
  const services = smallest("services", ({ family, prefix }) => addressCount(BITS[family] - prefix) - 2);
  return {
    nodes: smallest("pods", ({ family, prefix }) => addressCount(plan.nodeMask[family] - prefix)),
    podsPerNode: smallest(
      "pods",
      ({ family }) => addressCount(BITS[family] - plan.nodeMask[family]) - NODE_RANGE_RESERVED,
    ),
    services,
    servicesStatic: staticBand(services),
  };
}

/** Returns 2^bits, which is exact up to 2^1023. */
function addressCount(bits: number): number {
  return Number(1n << BigInt(Math.max(0, bits)));
}

/**
 * Returns the number of Service addresses that are set aside for manual assignment (the static band). It is
 * min(max(16, size / 16), 256), or 0 for a range of at most 16 addresses
 * (pkg/registry/core/service/ipallocator).
 */
function staticBand(size: number): number {
  if (!Number.isFinite(size) || size <= 16) return 0;
  return Math.min(Math.max(16, Math.floor(size / 16)), 256);
}
