/**
 * The latency of a request path apart from the links between centres, in µs. The values are assumed.
 */
import type { PathMode } from "../../container-network/rules/cni/types.ts";

/**
 * The time to evaluate kube-proxy's rules for a new connection. iptables scans a list that grows with the
 * number of Services, and the other modes use a lookup table.
 */
export function proxyUs(mode: "iptables" | "ipvs" | "nftables", services: number): number {
  return mode === "iptables" ? 5 + services / 2000 : 5;
}

/**
 * The container network's round-trip overhead between two nodes. If the scenario specifies no container
 * network, plain routing is assumed.
 */
export function hopsUs(mode: PathMode | undefined): number {
  return 2 * (mode?.hopUs ?? 5);
}
