/** The parts of `spec.network` on a request's way: addresses, container network, front doors. */

import { addressingOf } from "../../cluster/container-network/rules/cni/addresses.js";
import type { NetworkModel } from "../../cluster/model.js";
import type { Topology } from "../../topology/topology.js";
import { compileAddresses } from "../addresses.js";
import { compileContainer } from "../container-network.js";
import { compileDoors } from "../doors.js";
import type { ScenarioSpec } from "../schema/scenario.js";
import { addProblem, placeBelow } from "../shape.js";
import { compileStandby } from "../standby.js";
import type { ObjectContext, ScenarioObjects } from "./objects.js";

/** What is not written is not there. */
export function compileWay(
  spec: ScenarioSpec,
  topology: Topology,
  read: ScenarioObjects,
  context: ObjectContext,
): Pick<NetworkModel, "doors" | "container" | "podAddresses" | "standby"> {
  const { place, problems } = context;
  const { network = {} } = spec;
  const at = placeBelow(place, "network");
  const plan =
    network.addresses && compileAddresses(network.addresses, placeBelow(at, "addresses"), problems);
  const container =
    network.container && compileContainer(network.container, topology, placeBelow(at, "container"), context);
  const doors =
    network.doors && compileDoors(network.doors, topology, read, placeBelow(at, "doors"), problems);
  if (doors !== undefined && network.entryFailover !== undefined) {
    const message = "users get in through the doors: this has no effect";
    const warned = { message, value: network.entryFailover, severity: "warning" } as const;
    addProblem(at, ["entryFailover"], warned, problems);
  }
  const hasPods = plan?.ranges.some(({ use }) => use === "pods") === true;
  const standby =
    network.standby && compileStandby(network.standby, topology, placeBelow(at, "standby"), problems);
  return {
    ...(standby === undefined ? {} : { standby }),
    ...(container === undefined ? {} : { container }),
    ...(doors === undefined ? {} : { doors }),
    ...(plan === undefined || !hasPods
      ? {}
      : { podAddresses: addressingOf(plan, container?.network.ipam ?? { kind: "podCIDR" }) }),
  };
}
