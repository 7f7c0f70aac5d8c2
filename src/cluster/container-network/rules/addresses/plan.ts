/**
 * A cluster's address plan: which ranges it has, whether they can live together, and how much fits. Bounds are those of
 * Kubernetes' node IP address management (cmd/kube-controller-manager, pkg/controller/nodeipam) and of the API server's
 * --service-cluster-ip-range.
 */
import { type AddressRange, BITS, type Family, known, rangesOverlap } from "./range.js";
import { type AddressUse, judgeRange, type RangeProblem } from "./special.js";

/** One range with what it is for and where the author wrote it. */
export interface UsedRange {
  readonly use: AddressUse | "virtual" | "peer";
  readonly range: AddressRange;
  /** For messages: `pods`, `peers shanghai`. */
  readonly name: string;
  /** Of a peer: do routes go between the clusters? */
  readonly routed?: boolean;
  readonly at: readonly (string | number)[];
}

export interface AddressPlan {
  readonly ranges: readonly UsedRange[];
  /** Prefix length of a node's own range, by family. */
  readonly nodeMask: Readonly<Record<Family, number>>;
}

export interface PlanProblem extends RangeProblem {
  readonly at: readonly (string | number)[];
}

/** --node-cidr-mask-size-ipv4 and -ipv6 of kube-controller-manager. */
export const NODE_MASK_DEFAULT: Readonly<Record<Family, number>> = { IPv4: 24, IPv6: 64 };
/** Of IPv6, a cluster's range is cut into at most 2^16 nodes' ranges. */
const NODE_BITS_MAX_IPV6 = 16;
/** Of IPv6 the API server takes no wider range for Services (pkg/registry/core/service/ipallocator). */
const SERVICE_PREFIX_MIN: Readonly<Record<Family, number>> = { IPv4: 0, IPv6: 64 };
/** What Docker gives its bridge on every host that runs it. */
const DOCKER_BRIDGE = known("172.17.0.0/16");
const CLUSTER_USES: readonly AddressUse[] = ["pods", "services", "nodes"];

/** Everything that is wrong with the plan. */
export function checkPlan(plan: AddressPlan): PlanProblem[] {
  return [
    ...plan.ranges.flatMap((used) => judgedAlone(used, plan)),
    ...CLUSTER_USES.flatMap((use) => families(plan, use)),
    ...overlaps(plan.ranges),
  ];
}

function judgedAlone({ use, range, at }: UsedRange, { nodeMask }: AddressPlan): PlanProblem[] {
  const problems: PlanProblem[] = [];
  const refuse = (message: string) => problems.push({ severity: "error", message, at });
  const judged = use === "peer" ? undefined : judgeRange(range, use === "virtual" ? "nodes" : use);
  if (judged !== undefined) problems.push({ ...judged, at });
  if (use === "pods") {
    const mask = nodeMask[range.family];
    if (mask < range.prefix) {
      refuse(`expected room for nodes: each gets a /${mask}, which is larger than this whole range`);
    } else if (range.family === "IPv6" && mask - range.prefix > NODE_BITS_MAX_IPV6) {
      refuse(`expected at least a /${mask - NODE_BITS_MAX_IPV6}: nodes get a /${mask}, at most 2^16 of them`);
    }
  }
  if (use === "services" && range.prefix < SERVICE_PREFIX_MIN[range.family]) {
    refuse(
      `expected a prefix of at least /${SERVICE_PREFIX_MIN[range.family]}: the API server takes no wider range`,
    );
  }
  return problems;
}

/** One range, or one of each family in the same order as the pods'. */
function families(plan: AddressPlan, use: AddressUse): PlanProblem[] {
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
    const message = `expected a family that pods have: there is no ${missing.range.family} range for pods`;
    return [{ severity: "error", message, at: missing.at }];
  }
  if (pods[0] !== first.range.family) {
    const message = `expected the pods' order of families: their first range is ${pods[0]}`;
    return [{ severity: "error", message, at }];
  }
  return [];
}

function overlaps(ranges: readonly UsedRange[]): PlanProblem[] {
  const problems: PlanProblem[] = [];
  for (const [index, used] of ranges.entries()) {
    for (const other of ranges.slice(0, index)) {
      if (!rangesOverlap(used.range, other.range) || (used.use === "nodes" && other.use === "nodes"))
        continue;
      if (used.use === "peer" && other.use === "peer" && used.name === other.name) continue;
      problems.push({ ...overlapOf(used, other), at: used.at });
    }
    if (used.use !== "peer" && rangesOverlap(used.range, DOCKER_BRIDGE)) {
      const message = `overlaps with ${DOCKER_BRIDGE.text}, Docker's bridge on hosts that run Docker: they can't reach these addresses`;
      problems.push({ severity: "warning", message, at: used.at });
    }
  }
  return problems;
}

function overlapOf(used: UsedRange, other: UsedRange): RangeProblem {
  const both = `overlaps with ${other.name} (${other.range.text})`;
  const apart = [used, other].some(({ use, routed }) => use === "peer" && routed !== true);
  return apart
    ? { severity: "warning", message: `${both}: no route may ever lead from one to the other` }
    : {
        severity: "error",
        message: `expected ranges apart: ${both}; the longer prefix would hide part of the other`,
      };
}

/** What fits into a plan, by kind; the smaller family decides. Infinite where no range is given. */
export interface AddressCapacity {
  readonly nodes: number;
  readonly podsPerNode: number;
  readonly services: number;
  /** Lowest addresses of the Service range that are given out last, for addresses chosen by hand. */
  readonly servicesStatic: number;
}

/** Of a node's range the network, the gateway and the broadcast address go to nobody. */
const NODE_RANGE_RESERVED = 3;

export function capacityOf(plan: AddressPlan): AddressCapacity {
  const least = (use: AddressUse, count: (range: AddressRange) => number) =>
    Math.min(...plan.ranges.filter((used) => used.use === use).map(({ range }) => count(range)));
  const services = least("services", ({ family, prefix }) => addresses(BITS[family] - prefix) - 2);
  return {
    nodes: least("pods", ({ family, prefix }) => addresses(plan.nodeMask[family] - prefix)),
    podsPerNode: least(
      "pods",
      ({ family }) => addresses(BITS[family] - plan.nodeMask[family]) - NODE_RANGE_RESERVED,
    ),
    services,
    servicesStatic: staticBand(services),
  };
}

/** 2^bits, exact up to 2^1023. */
function addresses(bits: number): number {
  return Number(1n << BigInt(Math.max(0, bits)));
}

/** min(max(16, size / 16), 256), nothing below 16 addresses (pkg/registry/core/service/ipallocator). */
function staticBand(size: number): number {
  if (!Number.isFinite(size) || size <= 16) return 0;
  return Math.min(Math.max(16, Math.floor(size / 16)), 256);
}
