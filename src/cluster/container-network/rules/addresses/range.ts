/** Parses and compares IPv4 and IPv6 CIDR ranges. */
import ipaddr from "ipaddr.js";

export type Family = "IPv4" | "IPv6";

export interface AddressRange {
  readonly family: Family;
  /** The first and last address, as integers. */
  readonly first: bigint;
  readonly last: bigint;
  /** The prefix length. */
  readonly prefix: number;
  /** The range in CIDR notation, such as `10.244.0.0/16`. */
  readonly text: string;
}

/** A parsed range, or the reason why the text is invalid. */
export type ReadRange =
  { readonly range: AddressRange } | { readonly problem: string; readonly suggestion?: string };

export const BITS: Readonly<Record<Family, number>> = { IPv4: 32, IPv6: 128 };

const EXPECTED = 'expected a range of addresses such as "10.244.0.0/16" or "fd00:10:244::/56"';
/** Kubernetes rejects leading zeros, which some programs interpret as octal. */
const DOTTED = /^(0|[1-9]\d{0,2})(\.(0|[1-9]\d{0,2})){3}$/;

/** Parses `address/prefix`. As in Kubernetes, the address must be the first one in the range. */
export function readRange(written: string): ReadRange {
  const [address = "", prefixText = "", ...rest] = written.split("/");
  if (rest.length > 0 || !/^(0|[1-9]\d{0,2})$/.test(prefixText)) return { problem: EXPECTED };
  const isDotted = DOTTED.test(address) && ipaddr.IPv4.isValid(address);
  if (!isDotted && !(address.includes(":") && ipaddr.IPv6.isValid(address) && !address.includes("%"))) {
    return { problem: EXPECTED };
  }
  const parsed = ipaddr.parse(address);
  const family: Family = parsed.kind() === "ipv4" ? "IPv4" : "IPv6";
  const prefix = Number(prefixText);
  if (prefix > BITS[family]) {
    return { problem: `expected a prefix length of at most ${BITS[family]} for an ${family} range` };
  }
  const value = parsed.toByteArray().reduce((sum, byte) => (sum << 8n) | BigInt(byte), 0n);
  const range = rangeAt(family, value, prefix);
  if (range.first !== value) {
    const problem = `expected the first address of the range: the bits after /${prefix} are not zero`;
    return { problem, suggestion: range.text };
  }
  return { range };
}

/** Returns the range with this prefix length that contains the address. */
function rangeAt(family: Family, address: bigint, prefix: number): AddressRange {
  const size = 1n << BigInt(BITS[family] - prefix);
  const first = address - (address % size);
  return { family, first, last: first + size - 1n, prefix, text: `${addressText(family, first)}/${prefix}` };
}

/** Formats an address in its usual notation. */
function addressText(family: Family, address: bigint): string {
  const bytes: number[] = [];
  for (let shift = BITS[family] - 8; shift >= 0; shift -= 8)
    bytes.push(Number((address >> BigInt(shift)) & 255n));
  return ipaddr.fromByteArray(bytes).toString();
}

export function rangesOverlap(a: AddressRange, b: AddressRange): boolean {
  return a.family === b.family && a.first <= b.last && b.first <= a.last;
}

/** Parses a range that is a constant in the source code, and throws if it is invalid. */
export function mustParseRange(text: string): AddressRange {
  const read = readRange(text);
  if ("range" in read) return read.range;
  throw new Error(`${text}: ${read.problem}`);
}
