/** Tells on which side of a network partition the fault lies, because each side has other remedies. */
import type { Partition } from "../../base/metrics/cause-facts.ts";
import { shortestRoute } from "../../topology/routing.ts";
import type { ClusterCore } from "../core.ts";
import { clusterAt } from "../network/rules/locations.ts";

/** `proxies` and `pods` are centres that do not reach each other. */
export function partitionBetween(
  { model, network }: ClusterCore,
  proxies: number,
  pods: number,
  isLinkDown: boolean,
): Partition {
  const { topology, controlPlane } = model;
  const hasDetour =
    isLinkDown &&
    shortestRoute(topology, proxies, pods, ({ from, to }) => network.connected(from, to)) !== undefined;
  // The side with the control plane soon stops using the other side's pods. A managed one is in every centre.
  const isOwn = (location: number): boolean => clusterAt(model, location) === clusterAt(model, proxies);
  const members = controlPlane.etcd.members.map(({ centre }) => centre).filter(isOwn);
  const voters = members.length > 0 ? members : topology.centres.map(({ id }) => id).filter(isOwn);
  const hasMajority = (centre: number): boolean =>
    2 * voters.filter((voter) => network.connected(centre, voter)).length > voters.length;
  const cutOff = hasDetour
    ? "link"
    : isOwn(pods) && hasMajority(proxies) && !hasMajority(pods)
      ? "pods"
      : "proxies";
  return { cutOff, centre: proxies };
}
