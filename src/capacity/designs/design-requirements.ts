/** States what a design must achieve besides its objectives, as the `spec.requirements` of its scenario. */
import { cachesOf } from "../../cluster/model/data.ts";
import { recoversHome } from "../../scenario/designs/arrangement.ts";
import type { ExceptionInput, RequirementsInput } from "../../scenario/schema/requirements.ts";
import type { ScenarioSpec } from "../../scenario/schema/scenario.ts";
import { allowedPending, distinct, withExceptions } from "../plan-requirements.ts";
import type { DesignBasis } from "./basis.ts";
import { type Goal, withoutClusterName } from "./goal.ts";

/** `spec` is that of the design. It still has the user's requirements, whose exceptions replace the usual ones. */
export function withRequirements(spec: ScenarioSpec, basis: DesignBasis, goal: Goal): ScenarioSpec {
  const { homeSite, home } = basis;
  const { capacity = "100%", capacityWithout = {}, except = [] } = spec.requirements ?? {};
  // A capacity that none of the failures can test would be a reason against every design.
  const losesHome = recoversHome(basis, goal) || goal.recovered.includes("anyCluster");
  const movesLoad = (spec.clusters?.length ?? 0) > 1 || goal.places.some((one) => one.needsRecovery);
  const bySite = {
    ...capacityWithout,
    // It is rounded down, so that the design whose capacity it is still reaches it.
    ...(losesHome &&
      (goal.capacity < 1 || spec.requirements) && {
        [homeSite]: `${Math.floor(goal.capacity * 10_000 + 1e-6) / 100}%`,
      }),
  };
  const [allowPending, standbys] = [allowedPending(spec), standbyClusters(spec, homeSite, home)];
  const requirements: RequirementsInput = {
    recoverFrom: [...goal.recovered],
    ...((movesLoad || spec.requirements?.capacity !== undefined) && { capacity }),
    ...(Object.keys(bySite).length > 0 && { capacityWithout: bySite }),
    ...(allowPending.length > 0 && { allowPending }),
    ...(standbys.length > 0 && { standbys }),
  };
  const exceptions = spec.requirements
    ? except.map((one) => ({ ...one, under: one.under?.map(withoutClusterName) }))
    : usualExceptions(basis, goal);
  return { ...spec, requirements: withExceptions(requirements, [...exceptions, ...goal.waiting]) };
}

/** If an RTO says what must recover from a failure, other Services may stay down, and so may a store that no design places. */
function usualExceptions({ model, stores }: DesignBasis, { source, objectives }: Goal): ExceptionInput[] {
  const caches = cachesOf(model).map((of): ExceptionInput => ({ of, harms: ["data"] }));
  const under = distinct(
    objectives.flatMap((one) => (one.metric === "rto" && one.under) || []).map(withoutClusterName),
  );
  if (source === "survive" || under.length === 0) return caches;
  const unplaced = [
    ...(model.applications ?? []).map(({ name }) => name),
    ...new Set(model.placedStores?.map(({ name }) => name)),
    ...(model.data ?? []).map(({ of }) => of),
  ].filter((of) => of !== "etcd" && !stores.some((store) => store.of === of && store.isPlaced));
  return [
    ...caches,
    { of: "service/*", harms: ["service"], under },
    ...unplaced.map((of): ExceptionInput => ({ of, harms: ["quorum", "data"], under })),
  ];
}

/** The clusters outside the home site, if DNS prefers that site to them. */
export function standbyClusters(
  { clusters = [], network }: ScenarioSpec,
  homeSite: string,
  home: readonly string[],
): string[] {
  const isAtHome = (place: string): boolean => place === homeSite || home.includes(place);
  const atHome = clusters.flatMap(({ name, centres }) => (centres.some(isAtHome) ? name : []));
  const prefersHome = network?.entryPoints?.some((entry) => {
    const [first = ""] = ("prefer" in entry && entry.prefer) || [];
    return isAtHome(first) || atHome.includes(first);
  });
  return prefersHome ? clusters.flatMap(({ name }) => (atHome.includes(name) ? [] : name)) : [];
}
