/** Where people and their tools talk to the API. */
import type { ClusterCore } from "../core.js";

/** The first lit centre where somebody who comes now finds an API server, in order of the API servers; -1: none. */
export function firstCentreWithApi({ model, network, api }: ClusterCore): number {
  if (model.controlPlane.mode === "ideal") return 0;
  for (const { centre } of model.controlPlane.apiServers.instances) {
    if (network.isCentrePowered(centre) && api.attached(centre) >= 0 && api.acceptsConnections(centre))
      return centre;
  }
  return -1;
}
