/**
 * Says which entry points exist once in each of several clusters.
 *
 * A DNS name chooses the cluster, so everything behind it has an instance in each, with that cluster's hosts, backends
 * and health checks. Without a name, the outermost entry point makes the choice, and so does a load balancer that lists
 * its backends. An ingress controller needs no instances, because its only state is that of its pods.
 */
import type { EntryPointModel } from "./model.ts";

export function isPerCluster(chain: readonly EntryPointModel[], position: number): boolean {
  const model = chain[position];
  if (model === undefined || position === 0 || model.kind === "dns" || model.kind === "ingress") return false;
  const listsBackends =
    (model.kind === "loadBalancer" || model.kind === "passiveBalancer") && model.centres !== undefined;
  return !listsBackends || chain.slice(0, position).some(({ kind }) => kind === "dns");
}

/** Returns the part of the entry point that is in the centres of one cluster. */
export function instanceIn(model: EntryPointModel, centres: readonly number[]): EntryPointModel {
  const hosts = model.hosts.filter(({ centre }) => centres.includes(centre));
  if (!("centres" in model) || model.centres === undefined) return { ...model, hosts };
  return { ...model, hosts, centres: model.centres.filter((centre) => centres.includes(centre)) };
}
