/** The part of a fake network that says that all traffic takes the direct links. */
import type { Network } from "../../src/cluster/core.ts";
import { Hops } from "../../src/cluster/network/hops.ts";
import { linkBetween, type Topology } from "../../src/topology/topology.ts";

export function directRoutes(
  topology: Topology,
): Pick<Network, "route" | "bytesPerSecond" | "isRerouted" | "routesKey" | "hops" | "isSlowed"> {
  const path = (from: number, to: number) =>
    from === to ? { from, to, oneWayUs: topology.withinCentreUs, loss: 0 } : linkBetween(topology, from, to);
  const route = (from: number, to: number) => [path(from, to)];
  const isSlowed = () => false;
  return {
    route,
    isSlowed,
    hops: new Hops({ path, route, isSlowed, roundTripLoss: () => 0 }, topology.centres.length),
    bytesPerSecond: () => undefined,
    isRerouted: false,
    routesKey: "",
  };
}
