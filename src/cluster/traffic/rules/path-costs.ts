/** What a request's way costs besides the lines between centres, µs. Sources and assumptions: docs/concepts/traffic.md. */
import type { PathMode } from "../../container-network/rules/cni/types.js";

/** kube-proxy's rules for a new connection: iptables walks a list that grows with the Services, the others look up. */
export function proxyUs(mode: "iptables" | "ipvs" | "nftables", services: number): number {
  return mode === "iptables" ? 5 + services / 2000 : 5;
}

/** Both ways between two nodes, by the container network; without one as over a plain route. */
export function hopsUs(mode: PathMode | undefined): number {
  return 2 * (mode?.hopUs ?? 5);
}

/** Linux' smallest retransmission time: so much later comes what is lost. */
export const RESENT_US = 200_000;
