/**
 * Compiles the parts of `spec.network` on the request path: addresses, the container network and entry
 * points.
 */

import { addressingOf } from "../../cluster/container-network/rules/cni/addresses.ts";
import type { EntryPointModel } from "../../cluster/entry-points/rules/model.ts";
import type { NetworkModel, TrafficModel } from "../../cluster/model/network.ts";
import type { Topology } from "../../topology/topology.ts";
import { compileAddresses } from "../addresses.ts";
import { noteMissingCloudLoadBalancer } from "../cloud-load-balancer.ts";
import { compileContainer } from "../container-network.ts";
import { withLease, withManifestTimers } from "../evidence/entry-point-timers.ts";
import { announcedAddresses } from "../evidence/service-addresses.ts";
import type { ScenarioSpec } from "../schema/scenario.ts";
import { addProblem, placeBelow } from "../shape.ts";
import { compileStandby } from "../standby.ts";
import { compileSubnets } from "../subnets.ts";
import { compileEntryPoints } from "./entry-points.ts";
import type { ObjectContext, WrittenObjects } from "./objects.ts";

/**
 * Compiles the network settings that requests pass through. Settings that the scenario does not configure are
 * omitted from the result.
 */
export function compileRequestPath(
  spec: ScenarioSpec,
  topology: Topology,
  loaded: WrittenObjects,
  traffic: readonly TrafficModel[],
  context: ObjectContext,
): Pick<NetworkModel, "entryPoints" | "keepsEntryFailover" | "container" | "podAddresses" | "standby"> {
  const { place, problems } = context;
  const { network = {} } = spec;
  const at = placeBelow(place, "network");
  const plan =
    network.addresses && compileAddresses(network.addresses, placeBelow(at, "addresses"), problems);
  const container =
    network.container && compileContainer(network.container, topology, placeBelow(at, "container"), context);
  const stated =
    network.entryPoints &&
    compileEntryPoints(
      withManifestTimers(network.entryPoints, loaded, topology, {
        place: placeBelow(at, "entryPoints"),
        problems,
      }),
      spec.provider,
      topology,
      loaded,
      placeBelow(at, "entryPoints"),
      problems,
    ).map((one) => withLease(one, loaded));
  const addresses = announcedAddresses(stated ?? [], { spec, written: loaded, topology, traffic }, context);
  const entryPoints = addresses.length === 0 ? stated : beforeIngress(addresses, stated ?? []);
  const movesUsers = stated?.some(({ kind }) => kind !== "ingress") === true;
  const passesNoAddress = ({ namespace, service, inCluster }: TrafficModel): boolean =>
    !inCluster && addresses.every(({ bypassedBy }) => bypassedBy?.includes(`${namespace}/${service}`));
  const keepsEntryFailover =
    entryPoints !== undefined && !movesUsers && (addresses.length === 0 || traffic.some(passesNoAddress));
  if (movesUsers && network.entryFailover !== undefined) {
    const message = "this has no effect, because network.entryPoints is set";
    const warning = { message, value: network.entryFailover, warning: "noEffect" } as const;
    addProblem(at, ["entryFailover"], warning, problems);
  }
  // Without traffic, a load balancer changes nothing that the results show.
  if (spec.workload?.traffic !== undefined || spec.workload?.defaultTraffic !== undefined)
    noteMissingCloudLoadBalancer(entryPoints ?? [], loaded.objects, at, problems);
  const subnets =
    network.addresses && compileSubnets(network.addresses, topology, placeBelow(at, "addresses"), problems);
  const hasPods = plan?.ranges.some(({ use }) => use === "pods") === true;
  const standby =
    network.standby && compileStandby(network.standby, topology, placeBelow(at, "standby"), problems);
  return {
    ...(standby === undefined ? {} : { standby }),
    ...(container === undefined ? {} : { container }),
    ...(entryPoints === undefined ? {} : { entryPoints }),
    ...(keepsEntryFailover && { keepsEntryFailover }),
    ...(subnets === undefined ? {} : { podAddresses: subnets }),
    ...(plan === undefined || !hasPods
      ? {}
      : { podAddresses: addressingOf(plan, container?.network.ipam ?? { kind: "podCIDR" }) }),
  };
}

function beforeIngress(
  added: readonly EntryPointModel[],
  chain: readonly EntryPointModel[],
): EntryPointModel[] {
  const position = chain.findIndex(({ kind }) => kind === "ingress");
  return chain.toSpliced(position < 0 ? chain.length : position, 0, ...added);
}
