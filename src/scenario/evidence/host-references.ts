/** Lists the places in the manifests that name a host in the cluster on which requests or new pods may depend. */

import { registries, secretStores, storageServers, targetRegistration } from "./add-ons.ts";
import type { CompiledInput } from "./compiled-input.ts";
import { egressIps, forwardProxies, meshGateways, natGateways, pinnedGateways } from "./egress.ts";
import type { HostReference } from "./hosts.ts";
import { unlistedControllers } from "./ingress.ts";
import { clusterAddresses, externalAddresses } from "./network.ts";

const FINDERS = [
  clusterAddresses,
  externalAddresses,
  unlistedControllers,
  natGateways,
  pinnedGateways,
  egressIps,
  forwardProxies,
  meshGateways,
  registries,
  secretStores,
  storageServers,
  targetRegistration,
];

/** Several simplifications ask for the references, each for its kind of host. */
const FOUND = new WeakMap<CompiledInput, readonly HostReference[]>();

export function hostReferencesIn(input: CompiledInput): readonly HostReference[] {
  return FOUND.getOrInsertComputed(input, () => FINDERS.flatMap((find) => find(input)));
}
