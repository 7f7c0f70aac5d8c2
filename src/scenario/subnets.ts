/** Compiles `spec.network.addresses.subnets`: the subnet of each zone, which its nodes and pods share. */
import { readRange } from "../cluster/container-network/rules/addresses/range.ts";
import type { PodAddressing } from "../cluster/container-network/rules/cni/addresses.ts";
import { RESERVED_ADDRESSES } from "../cluster/container-network/rules/cni/subnets.ts";
import type { Problems } from "../kube/read/problems.ts";
import type { Topology } from "../topology/topology.ts";
import { ADDRESSES_PER_INTERFACE, type AddressesInput } from "./addresses.ts";
import { addAssumption } from "./assumptions.ts";
import { addProblem, addUnknown, type Place } from "./shape.ts";

/** `place` is the location of `spec.network.addresses`. The ranges' syntax and overlaps are checked with the others. */
export function compileSubnets(
  { subnets, warmPool, pods }: AddressesInput,
  { centres, nodes }: Topology,
  place: Place,
  problems: Problems,
): PodAddressing | undefined {
  const report = (path: string[], message: string, value?: string): void =>
    addProblem(place, path, { message, value }, problems);
  if (subnets === undefined) {
    if (warmPool !== undefined) report(["warmPool"], "expected subnets together with warmPool");
    return undefined;
  }
  if (pods !== undefined) report(["subnets"], "expected at most one of pods and subnets");
  const known = centres.map(({ name }) => name);
  const addresses = centres.map(() => Infinity);
  for (const [zone, text] of Object.entries(subnets)) {
    const centre = known.indexOf(zone);
    const read = readRange(text.trim());
    if (centre < 0) addUnknown(place, ["subnets", zone], { what: "a centre", value: zone, known }, problems);
    if (centre < 0 || !("range" in read)) continue;
    const usable = Number(read.range.last - read.range.first) + 1 - RESERVED_ADDRESSES;
    const nodeCount = nodes.filter((node) => node.centre === centre && node.joinsAtUs === undefined).length;
    if (usable < nodeCount)
      report(
        ["subnets", zone],
        `expected an address for each of the ${nodeCount} nodes, besides ${RESERVED_ADDRESSES} reserved ones`,
        text,
      );
    addresses[centre] = usable;
  }
  const {
    addressesPerInterface: perInterface = ADDRESSES_PER_INTERFACE,
    warmIpTarget,
    minimumIpTarget,
  } = warmPool ?? {};
  const hasTargets = (warmIpTarget ?? 0) + (minimumIpTarget ?? 0) > 0;
  if (!hasTargets && warmPool?.addressesPerInterface === undefined)
    addAssumption(
      place,
      ["warmPool"],
      `each node keeps a spare network interface with ${perInterface} addresses`,
      problems,
    );
  const targets = hasTargets ? { targets: { warm: warmIpTarget ?? 0, minimum: minimumIpTarget ?? 0 } } : {};
  return {
    podsPerNode: Infinity,
    pods: Infinity,
    nodes: Infinity,
    subnets: { addresses, perInterface, ...targets },
  };
}
