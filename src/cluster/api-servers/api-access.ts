/** Finds the centre from which operators and their tools can reach an API server. */

import type { ClusterCore } from "../core.js";
import { centreAt } from "../network/rules/locations.js";

/**
 * Returns the first powered centre, in the order of the API server instances, from which a new client can
 * connect to an API server, or -1 if there is none. A centre that can write comes first, because an operator
 * does not keep trying an API server that is cut off from the etcd quorum.
 */
export function firstCentreWithApi({ model, network, api }: ClusterCore): number {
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
