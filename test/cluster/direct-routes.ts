/** The part of a fake network that says that all traffic takes the direct links. */
import type { Network } from "../../src/cluster/core.js";
import { linkBetween, type Topology } from "../../src/topology/topology.js";

export function directRoutes(
  topology: Topology,
): Pick<Network, "route" | "bytesPerSecond" | "isRerouted" | "routesKey"> {
  return {
    route: (from, to) => [
      from === to
        ? { from, to, oneWayUs: topology.withinCentreUs, loss: 0 }
        : linkBetween(topology, from, to),
    ],
    bytesPerSecond: () => undefined,
    isRerouted: false,
    routesKey: "",
  };
}
