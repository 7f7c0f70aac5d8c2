/** What the clusters of a model cost in an hour of normal operation. */
import { nodeAt } from "../network/rules/locations.ts";
import { clustersOf } from "./clusters.ts";
import type { Model } from "./model.ts";

/**
 * Returns the price of the initial nodes, the control planes and the external services, or undefined unless every node
 * has a price. The nodes that an autoscaler or a runbook adds later are not part of it.
 */
export function pricePerHour(model: Model): number | undefined {
  const models = clustersOf(model).map((cluster) => cluster.model);
  if (models.some(({ autoscaling }) => autoscaling?.nodes === undefined)) return undefined;
  const pools = models
    .flatMap((one) => one.autoscaling?.nodes?.groups ?? [])
    .filter(({ count }) => count > 0);
  if (pools.length === 0 || pools.some(({ price }) => price === 0)) return undefined;
  const nodes = pools.reduce((sum, { count, price }) => sum + count * price, 0);
  return models.reduce(
    (sum, one) => sum + controlPlanePricePerHour(one),
    nodes + externalPricePerHour(model),
  );
}

export function externalPricePerHour({ external = [] }: Model): number {
  return external.reduce((sum, { price = 0 }) => sum + price, 0);
}

/** `model` is that of one cluster. */
export function controlPlanePricePerHour(model: Model): number {
  return controlPlaneMachines(model) * (model.controlPlane.price ?? 0);
}

export function hasUnpricedControlPlane(model: Model): boolean {
  return clustersOf(model).some(
    ({ model: own }) => own.controlPlane.price === undefined && controlPlaneMachines(own) > 0,
  );
}

/** A machine can run an etcd member and an API server. One that is a node has the price of its pool instead. */
function controlPlaneMachines(model: Model): number {
  const { etcd, apiServers } = model.controlPlane;
  const locations = new Set([...etcd.members, ...apiServers.instances].map(({ centre }) => centre));
  return [...locations]
    .filter((location) => nodeAt(model, location) < 0)
    .map((location) =>
      [etcd.members, apiServers.instances].map(
        (all) => all.filter(({ centre }) => centre === location).length,
      ),
    )
    .reduce((sum, counts) => sum + Math.max(...counts), 0);
}
