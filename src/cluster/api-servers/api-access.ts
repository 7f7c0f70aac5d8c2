/** Finds the centre from which operators and their tools can reach an API server. */

import type { ClusterCore } from "../core.ts";
import { centreAt } from "../network/rules/locations.ts";

/**
 * Returns a powered centre from which a new client can connect to an API server, or -1 if there is none. It prefers
 * a centre that can write, because an operator does not keep trying an API server that is cut off from the etcd
 * quorum. Ties go by the order of the API server instances.
 */
export function centreWithApi({ model, network, api }: ClusterCore): number {
  if (model.controlPlane.mode === "ideal") return 0;
  let first = -1;
  for (const instance of model.controlPlane.apiServers.instances) {
    const centre = centreAt(model, instance.centre);
    if (!network.isCentrePowered(centre) || api.attached(centre) < 0 || !api.acceptsConnections(centre))
      continue;
    if (api.writable(centre)) return centre;
    if (first < 0) first = centre;
  }
  return first;
}
