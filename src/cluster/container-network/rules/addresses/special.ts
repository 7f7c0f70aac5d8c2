/**
 * Checks ranges for pods, Services and nodes against the IANA special-purpose address registries (RFC 6890).
 * Address classes are obsolete, but the messages mention them because they are widely known.
 */
import { type AddressRange, mustParseRange, rangesOverlap } from "./range.ts";

/** The purpose of a range in a cluster. */
export type AddressUse = "pods" | "services" | "nodes";

type Verdict = "accept" | "warn" | "refuse";

interface SpecialRange {
  readonly range: AddressRange;
  readonly verdicts: Readonly<Record<AddressUse, Verdict>>;
  /**
   * The description of the range in validation messages. It completes a sentence such as "224.0.0.0/4 is
   * ...".
   */
  readonly what: string;
}

const all = (verdict: Verdict) => ({ pods: verdict, services: verdict, nodes: verdict });
const special = (text: string, verdicts: SpecialRange["verdicts"], what: string): SpecialRange => ({
  range: mustParseRange(text),
  verdicts,
  what,
});

const DOCUMENTATION = "reserved for documentation, and real networks filter it";

const SPECIAL: readonly SpecialRange[] = [
  special("0.0.0.0/8", all("refuse"), 'reserved for "this host" and the wildcard address'),
  special("127.0.0.0/8", all("refuse"), "the loopback range"),
  special(
    "169.254.0.0/16",
    all("refuse"),
    "link-local, and used by cloud metadata services and NodeLocal DNSCache",
  ),
  special("224.0.0.0/4", all("refuse"), "class D, multicast"),
  special("240.0.0.0/4", all("refuse"), "class E, which is reserved and includes the broadcast address"),
  special("::/128", all("refuse"), "the unspecified address"),
  special("::1/128", all("refuse"), "the loopback range"),
  special("::ffff:0:0/96", all("refuse"), "reserved for IPv4-mapped addresses"),
  special("fe80::/10", all("refuse"), "link-local"),
  special("ff00::/8", all("refuse"), "multicast"),
  special("192.0.2.0/24", all("warn"), DOCUMENTATION),
  special("198.51.100.0/24", all("warn"), DOCUMENTATION),
  special("203.0.113.0/24", all("warn"), DOCUMENTATION),
  special("2001:db8::/32", all("warn"), DOCUMENTATION),
  special("198.18.0.0/15", all("warn"), "reserved for benchmarking network devices"),
  special(
    "100.64.0.0/10",
    all("warn"),
    "the shared address space for carrier-grade NAT (RFC 6598), which your provider may also use",
  ),
  special("10.0.0.0/8", all("accept"), "private"),
  special("172.16.0.0/12", all("accept"), "private"),
  special("192.168.0.0/16", all("accept"), "private"),
  special("fc00::/7", all("accept"), "private"),
];

/**
 * Nodes may have public IP addresses. Public addresses for pods or Services cause a warning, because they
 * make the real hosts with those addresses unreachable.
 */
const PUBLIC: Readonly<Record<AddressUse, Verdict>> = { pods: "warn", services: "warn", nodes: "accept" };
const NOUN: Readonly<Record<AddressUse, string>> = { pods: "pod", services: "Service", nodes: "node" };
const RANK: Readonly<Record<Verdict, number>> = { accept: 0, warn: 1, refuse: 2 };

export interface RangeProblem {
  readonly severity: "error" | "warning";
  /** Set if two subnets share addresses, which the simulation gives to both. */
  readonly sharesAddresses?: true;
  readonly message: string;
}

/**
 * Returns the most severe problem with using any part of the range for this purpose, or undefined if there is
 * none.
 */
export function checkRangeUse(range: AddressRange, use: AddressUse): RangeProblem | undefined {
  const overlapping = SPECIAL.filter((entry) => rangesOverlap(entry.range, range));
  const worst = overlapping.reduce<SpecialRange | undefined>(
    (found, entry) =>
      found === undefined || RANK[entry.verdicts[use]] > RANK[found.verdicts[use]] ? entry : found,
    undefined,
  );
  const verdict = worst?.verdicts[use] ?? "accept";
  if (worst !== undefined && verdict === "refuse") {
    const message = `${worst.range.text} is ${worst.what}: no ${NOUN[use]} can have such an address`;
    return { severity: "error", message };
  }
  if (worst !== undefined && verdict === "warn") {
    return { severity: "warning", message: `${worst.range.text} is ${worst.what}` };
  }
  if (PUBLIC[use] === "warn" && !overlapping.some((entry) => contains(entry.range, range))) {
    return {
      severity: "warning",
      message: `this range has public addresses: using it for ${use} makes the real hosts at those addresses unreachable`,
    };
  }
  return undefined;
}

function contains(outer: AddressRange, inner: AddressRange): boolean {
  return outer.family === inner.family && outer.first <= inner.first && inner.last <= outer.last;
}
