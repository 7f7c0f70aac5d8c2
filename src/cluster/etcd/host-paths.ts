/** Copies the partitions, latency and packet loss of the cluster's network to the paths between etcd's hosts. */
import { mean } from "../../engine/variates.ts";
import type { TcpNetwork } from "../../etcd/tcp/tcp.ts";
import type { NetworkState } from "../network/network.ts";

/**
 * Returns the function to call after each change of `network`. `locations` has the location of each host, and `tcp` must
 * have been created with the paths that `network` has now. `beforeChange` is called before a path is changed.
 */
export function pathCopier(
  network: Pick<NetworkState, "isCut" | "path">,
  tcp: TcpNetwork,
  locations: readonly number[],
  beforeChange?: () => void,
): () => void {
  const copies = locations.flatMap((a, from) =>
    locations.map((b, to) => ({ a, b, from, to, isCut: false, path: network.path(a, b) })),
  );
  return () => {
    for (const copy of copies) {
      const { a, b, from, to } = copy;
      const isCut = network.isCut(a, b);
      const path = network.path(a, b);
      const isSamePath = path.loss === copy.path.loss && mean(path.oneWayUs) === mean(copy.path.oneWayUs);
      if (isCut !== copy.isCut || !isSamePath) beforeChange?.();
      if (isCut && !copy.isCut) tcp.partition(from, to);
      if (!isCut && copy.isCut) tcp.heal(from, to);
      copy.isCut = isCut;
      if (isSamePath) continue;
      copy.path = path;
      tcp.setPath(from, to, path);
    }
  };
}
