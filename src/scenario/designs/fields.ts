/** The entry points of a design, and the fields that place and replicate its stores. Each replaces the field of today's design. */

import type { ApplicationModel } from "../../cluster/applications/rules/model.ts";
import { STANDALONE } from "../applications/single-stores.ts";
import { fullReference } from "../scalars.ts";
import type { ScenarioFields } from "../schema/scenario.ts";
import type { OverrideInput } from "../schema/workload.ts";
import { type Arrangement, hasOneCluster } from "./arrangement.ts";
import type { DesignInput } from "./input.ts";
import { acrossClustersOf, movedPrimary, replicationOf } from "./replication.ts";

/** Global DNS can send users to every centre that has nodes. With a standby, it prefers the home site. */
export function designNetwork(design: Arrangement, input: DesignInput): ScenarioFields["network"] {
  const { spec, homeSite, stores, model } = input;
  const { standby, globalServices, entryPoints, ...network } = spec.network ?? {};
  const isPlace = (name: string): boolean =>
    [...model.topology.sites, ...model.topology.centres].some((location) => location.name === name);
  const isAtHome = design.layout === "homeOnly" || design.layout === "witness";
  const hasDns = entryPoints?.some(({ kind }) => kind === "dns") === true;
  // Without any entry point, the users of one cluster move to another centre by themselves.
  const needsDns =
    !hasDns && (!hasOneCluster(design) || (design.layout === "stretched" && entryPoints !== undefined));
  // Users must not return to a site whose stores are fenced.
  const added = {
    name: "global-dns",
    kind: "dns",
    ...(input.times.decide !== undefined && { failback: "manual" as const }),
  } as const;
  const all = [...(needsDns ? [added] : []), ...(entryPoints ?? [])];
  const entries = all.map((entry): (typeof all)[number] => {
    if (entry.kind !== "dns") return entry;
    const {
      in: _,
      prefer,
      weights,
      ...dns
    } = { in: undefined, prefer: undefined, weights: undefined, ...entry };
    if (isAtHome) return { ...dns, in: [homeSite] };
    if (design.layout === "clusterPerCentre")
      return { ...dns, weights: equalWeights(model.topology.centres.map(({ name }) => name)) };
    if (!hasOneCluster(design)) return { ...dns, prefer: [homeSite] };
    return {
      ...dns,
      ...(prefer?.every(isPlace) && { prefer }),
      ...(weights && Object.keys(weights).every(isPlace) && { weights }),
    };
  });
  return {
    ...network,
    ...(entries.length > 0 && { entryPoints: entries }),
    ...(design.layout === "clusterPerCentre" &&
      globalServicesOf(stores.map(({ application }) => application))),
  };
}

/** The weights of global DNS for clusters that are each sized for an equal part of the users. */
function equalWeights(centres: readonly string[]): Record<string, number> {
  return Object.fromEntries(centres.map((name) => [name, 1]));
}

/** The Services that every active cluster must reach in the primary one. Each cluster has its own caches. */
function globalServicesOf(stores: readonly ApplicationModel[]): { globalServices?: string[] } {
  const shared = stores.flatMap(({ isCache, services }) => (isCache ? [] : services));
  return shared.length > 0
    ? { globalServices: shared.map(({ namespace, name }) => `${namespace}/${name}`) }
    : {};
}

/** A store that the design places loses the centres of today's override. */
export function designOverrides(design: Arrangement, { spec }: DesignInput): OverrideInput[] | undefined {
  const isPlaced = (of: string): boolean =>
    design.stores.some(({ store, centres }) => centres && store.of === fullReference(of));
  const kept = (spec.workload?.overrides ?? []).map((override) =>
    isPlaced(override.of) ? { ...override, centres: undefined } : override,
  );
  const added = design.stores.flatMap(({ store, centres, replicas }) => {
    const changed = {
      ...(replicas !== store.replicas && { replicas }),
      ...(centres && hasOneCluster(design) && { centres: [...centres] }),
    };
    return Object.keys(changed).length === 0 ? [] : { of: store.of, ...changed };
  });
  return kept.length + added.length > 0 ? [...kept, ...added] : undefined;
}

/** Only a rule lets a database with one pod have a standby cluster, to which it is restored. */
export function applicationsToPlace(
  design: Arrangement,
  { spec, stores }: DesignInput,
): ScenarioFields["applications"] {
  const { applications } = spec;
  const rules = stores.flatMap(({ of, isStandalone }) => (isStandalone ? { of, ...STANDALONE.rule } : []));
  return rules.length === 0 || design.layout === "today" || hasOneCluster(design)
    ? applications
    : { ...applications, rules: [...(applications?.rules ?? []), ...rules] };
}

export function designApplications(design: Arrangement, input: DesignInput): ScenarioFields["applications"] {
  const applications = applicationsToPlace(design, input);
  const rules = settingRules(design, input);
  return rules.length === 0
    ? applications
    : { ...applications, rules: [...(applications?.rules ?? []), ...rules] };
}

/** A rule without a profile changes only the settings that it names. */
function settingRules(design: Arrangement, input: DesignInput) {
  return design.stores.flatMap((choice) => {
    const { of } = choice.store;
    const { setting } = replicationOf(choice, design, input);
    const primaryIn = movedPrimary(choice, design, input);
    const changed = { ...(setting && { replication: setting }), ...(primaryIn && { primaryIn }) };
    return Object.keys(changed).length === 0 ? [] : { of, ...changed };
  });
}

export function designData(design: Arrangement, input: DesignInput): ScenarioFields["data"] {
  const items = [...(input.spec.data ?? [])];
  const isItemOf = (of: string, { application }: DesignInput["stores"][number]): boolean =>
    application.members.some(({ workload }) => workload === fullReference(of));
  const missing = design.stores.filter(({ store }) => !items.some(({ of }) => isItemOf(of, store)));
  return [...items, ...missing.map(({ store }): (typeof items)[number] => ({ of: store.of }))].flatMap(
    ({ acrossClusters: today, ...item }) => {
      const choice = design.stores.find(({ store }) => isItemOf(item.of, store));
      const across = choice && acrossClustersOf(choice, design, input);
      if (across !== undefined) {
        const { mode, promoteAfter } = across;
        return {
          ...item,
          acrossClusters: { mode, promoteAfter, lag: mode === "none" ? undefined : today?.lag },
        };
      }
      if (today?.mode === "independent" && !hasOneCluster(design)) return { ...item, acrossClusters: today };
      return Object.keys(item).length > 1 ? item : [];
    },
  );
}
