/** The inventory of a check (base/inventory.ts), which follows from what it has checked and from its omissions. */

import type { CheckResult } from "../base/check/result.ts";
import {
  type Inventory,
  type InventoryEntry,
  inInventoryOrder,
  inventoryEntries,
  type SimulatedStore,
} from "../base/inventory.ts";
import { sumOf } from "../base/units/lists.ts";

interface EnvironmentInventory {
  readonly name: string;
  readonly isProduction: boolean;
  readonly inventory: Inventory;
}

const NO_CLUSTER = { stores: [], nodes: 0, zones: 0, zoneTerm: "zone" } as const;

export function checkInventory({
  services,
  workloads,
  cluster,
  unchecked,
  harmless = [],
}: CheckResult): Inventory {
  // Harmless entries are usually counted, but a user looks for the name of each Service and workload that was not checked.
  const skipped = unchecked.filter(
    ({ affectsVerdict, standing }) => !affectsVerdict && standing === undefined,
  );
  return {
    simulated: { services: services.length, workloads: workloads.length, ...(cluster ?? NO_CLUSTER) },
    entries: inInventoryOrder([
      ...inventoryEntries([...unchecked.filter((omission) => !skipped.includes(omission)), ...harmless]),
      ...skipped.flatMap((omission) => inventoryEntries([omission])),
    ]),
  };
}

/**
 * Each environment of production is a cluster of its own, and they mostly run the same Services and stores, which count once.
 * The gaps of the other environments are harmless, because the verdict is not about them.
 */
export function mergedInventory(
  environments: readonly EnvironmentInventory[],
  { services, workloads }: Pick<CheckResult, "services" | "workloads">,
): Inventory {
  const production = environments.filter(({ isProduction }) => isProduction);
  const clusters = production.map(({ inventory }) => inventory.simulated).filter(({ nodes }) => nodes > 0);
  const entries = [
    ...production.flatMap(({ inventory }) => inventory.entries),
    ...environments.filter(({ isProduction }) => !isProduction).flatMap(harmlessEntries),
  ];
  const byIdentity = Map.groupBy(entries, ({ subject, key, reason }) =>
    JSON.stringify([subject, key, reason]),
  );
  return {
    simulated: {
      services: services.length,
      workloads: workloads.length,
      stores: commonStores(clusters.flatMap(({ stores }) => stores)),
      nodes: sumOf(clusters, ({ nodes }) => nodes),
      zones: Math.max(0, ...clusters.map(({ zones }) => zones)),
      zoneTerm: (clusters[0] ?? NO_CLUSTER).zoneTerm,
      ...(clusters.length > 1 && { clusters: clusters.length }),
      ...(clusters.some(({ isTopologyGuessed }) => isTopologyGuessed) && { isTopologyGuessed: true }),
    },
    entries: inInventoryOrder([...byIdentity.values()].flatMap((alike) => alike.slice(0, 1))),
  };
}

function harmlessEntries({ name, inventory }: EnvironmentInventory): InventoryEntry[] {
  return inventory.entries
    .filter(({ standing }) => standing !== "harmless")
    .map(({ remedy: _remedy, holdsData: _holdsData, category: _category, ...entry }) => ({
      ...entry,
      standing: "harmless",
      reason: `in ${name}, which is not production, ${entry.reason}`,
    }));
}

function commonStores(stores: readonly SimulatedStore[]): SimulatedStore[] {
  const byProduct = Map.groupBy(stores, ({ product }) => product);
  return [...byProduct.values()].flatMap((alike) => alike.toSorted((a, b) => b.count - a.count).slice(0, 1));
}
