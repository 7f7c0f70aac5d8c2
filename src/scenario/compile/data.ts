/** Compiles `spec.data` and resolves the centres and workloads that it names. */

import { isPlacedStore, qualifiedName } from "../../base/metrics/subject.ts";
import { namePattern } from "../../base/name-pattern.ts";
import {
  type ApplicationModel,
  canBeRestored,
  type RecoveryModel,
} from "../../cluster/applications/rules/model.ts";
import { type PlacedStoreModel, storeRulesOf } from "../../cluster/applications/rules/places.ts";
import type { DataModel, SingleStore } from "../../cluster/model/data.ts";
import type { Model } from "../../cluster/model/model.ts";
import type { Problems } from "../../kube/read/problems.ts";
import { subjectOf } from "../../kube/rules/workload-kinds.ts";
import { linkBetween, type Topology } from "../../topology/topology.ts";
import { titlesWithShardMasters } from "../applications/registry.ts";
import { storesWithObjective } from "../applications/single-stores.ts";
import { addAssumption, KEY } from "../assumptions.ts";
import { APPLICATION_DEFAULTS } from "../defaults.ts";
import { bytesOf, bytesPerSecondOf, durationUs, fullReference, ratePerSecond } from "../scalars.ts";
import type { DataInput } from "../schema/data.ts";
import type { ScenarioSpec } from "../schema/scenario.ts";
import { addProblem, addUnknown, type Place, placeBelow } from "../shape.ts";
import { withAcrossClusters } from "./across-clusters.ts";
import { compileBackups } from "./backups.ts";
import { hasOnlyDamage, isDamagedIn } from "./data-damage.ts";
import { type DataContext, noteMissingVolume, ownerOf, withDataSteps } from "./data-steps.ts";
import type { ScenarioObjects } from "./objects.ts";

/**
 * Compiles the data items. An item for a workload without `copies` gives the write rate of its application,
 * which tracks its own replicas.
 */
export function compileData(
  spec: ScenarioSpec,
  inPods: readonly ApplicationModel[],
  context: DataContext,
  placedStores: readonly PlacedStoreModel[] = [],
  singleStores: readonly SingleStore[] = [],
): Pick<Model, "data" | "applications" | "placedStores"> {
  const applications = storeRulesOf({ applications: inPods, placedStores });
  const { data: input } = spec;
  const { topology, loaded, problems } = context;
  const place = placeBelow(context.place, "data");
  const recoveries = new Map<ApplicationModel, RecoveryModel>();
  const rates = new Map<ApplicationModel, number>();
  const writeSizes = new Map<ApplicationModel, { writeBytes: number }>();
  const listed = new Set<ApplicationModel>();
  const caches = new Set<ApplicationModel>();
  const damaged = new Set(applications.filter((application) => isDamagedIn(spec, application)));
  for (const [index, item] of (input ?? []).entries()) {
    const { of, copies, writes, cache, acrossClusters } = item;
    const owner = of === "etcd" ? undefined : ownerOf(of, applications);
    if (isPlacedStore(of) && !checkPlacedItem(item, placedStores, placeBelow(place, index), problems))
      continue;
    const recovery = recoveryOf(item, owner, placeBelow(place, index), context, spec);
    if (owner !== undefined && recovery !== undefined) recoveries.set(owner, recovery);
    if (owner && item.writeSize !== undefined) writeSizes.set(owner, { writeBytes: bytesOf(item.writeSize) });
    const isIndependent = acrossClusters?.mode === "independent" && writes === undefined;
    if (owner === undefined && isIndependent) {
      const known = loaded.objects.map(subjectOf);
      const unknown = { what: "a workload in the manifests", value: of, known };
      if (loaded.complete && !known.includes(fullReference(of)))
        addUnknown(place, [index, "of"], unknown, problems);
    } else if (
      acrossClusters !== undefined &&
      (owner === undefined || copies !== undefined) &&
      loaded.complete
    ) {
      const message =
        "expected this only for a workload with a serving rule (spec.applications) and without copies; any other can be independent, without writes";
      addProblem(place, [index, "acrossClusters"], { message, value: of }, problems);
    }
    if (of === "etcd" || singleStores.some((one) => one.of === fullReference(of))) continue;
    if (owner !== undefined && cache === true) caches.add(owner);
    if (copies !== undefined) {
      // The copies that the user lists take the place of the application's own in the results.
      if (owner !== undefined) listed.add(owner);
    } else if (owner !== undefined && (hasWriteLog(owner) || damaged.has(owner) || canBeRestored(recovery))) {
      if (writes !== undefined) rates.set(owner, ratePerSecond(writes));
    } else if (loaded.complete && acrossClusters === undefined) {
      const detect = spec.applications?.detect === false ? "set spec.applications.detect: true, or " : "";
      const remedy =
        owner === undefined ? `; for a database, ${detect}give it a profile in spec.applications.rules` : "";
      const message = `expected copies for a workload, unless it is an application with a primary or a leader${remedy}`;
      addProblem(place, [index], { message }, problems);
    }
  }
  const withRates = applications.map((application) => {
    const writesPerSecond = rates.get(application);
    const recovery = recoveries.get(application) ?? (damaged.has(application) ? {} : undefined);
    const isMeasured =
      application.reportsData || damaged.has(application) || needsMeasuring(application, spec);
    const reportsData = writesPerSecond !== undefined || (isMeasured && !listed.has(application));
    return {
      ...application,
      reportsData,
      ...writeSizes.get(application),
      ...(recovery && { recovery }),
      ...(writesPerSecond === undefined ? {} : { writesPerSecond }),
      ...(caches.has(application) && { isCache: true as const }),
    };
  });
  const withSteps = withDataSteps(
    withRates.map((one) => (one.isPlaced ? one : withAcrossClusters(one, spec, context))),
    spec,
    context,
    placedStores,
  );
  return {
    ...(input === undefined ? {} : { data: compileCopies(input, topology, loaded, place, problems) }),
    ...(inPods.length > 0 && { applications: withSteps.filter(({ isPlaced }) => !isPlaced) }),
    ...(placedStores.length > 0 && { placedStores: placedStores.map((one) => withData(one, withSteps)) }),
  };
}

/** The writes of a store without a leader are followed only if something can lose them. */
function hasWriteLog({ serves, instances = [] }: ApplicationModel): boolean {
  return serves !== "quorum" || instances.length > 1;
}

/** A majority loses no write in a failover. It is measured if an objective names it, or covers data that goes with its pods. */
function needsMeasuring({ name, serves, members }: ApplicationModel, { objectives }: ScenarioSpec): boolean {
  const endsWithPods = members.some(({ storage }) => storage === "pod");
  return (
    serves === "majority" &&
    storesWithObjective(objectives).some(
      (one) => one === name || (endsWithPods && namePattern(one).test(name)),
    )
  );
}

function withData(store: PlacedStoreModel, rules: readonly ApplicationModel[]): PlacedStoreModel {
  const { writesPerSecond, recovery, isCache } = ownerOf(store.name, rules) ?? {};
  return {
    ...store,
    ...(writesPerSecond && { writesPerSecond }),
    ...(recovery && { recovery }),
    ...(isCache && { isCache }),
  };
}

/** Returns whether the item for a store outside the cluster is valid. */
function checkPlacedItem(
  item: DataInput,
  stores: readonly PlacedStoreModel[],
  at: Place,
  problems: Problems,
): boolean {
  const known = stores.map(({ name }) => name);
  const field = (["copies", "acrossClusters"] as const).find((key) => item[key] !== undefined);
  const message = "expected this only for a workload; a store outside the cluster has centres and a standby";
  if (!known.includes(item.of))
    addUnknown(at, ["of"], { what: "a store outside the cluster", value: item.of, known }, problems);
  if (field !== undefined) addProblem(at, [field], { message }, problems);
  return known.includes(item.of) && field === undefined;
}

/** Returns undefined if the item has neither a size nor a copy that can be restored. */
function recoveryOf(
  item: DataInput,
  owner: ApplicationModel | undefined,
  at: Place,
  context: DataContext,
  spec: ScenarioSpec,
): RecoveryModel | undefined {
  const { topology, problems } = context;
  const { of, copies, size, writeSize, copyRate, rewind, backup } = item;
  const field = (["size", "backup", "delayedReplica"] as const).find((key) => item[key] !== undefined);
  if (field === undefined) return undefined;
  if (of === "etcd" || copies !== undefined || owner?.shards !== undefined) {
    const message = `expected ${field} only for an application, and not for etcd, copies or the shards of ${titlesWithShardMasters()}`;
    addProblem(at, [field], { message }, problems);
    return undefined;
  }
  if (owner === undefined) return undefined;
  const name = qualifiedName(owner.name);
  noteMissingVolume(owner, at, context);
  if (backup !== undefined)
    addAssumption(at, ["backup"], `the last backup of ${name} is a whole interval old`, problems);
  if (size !== undefined && writeSize === undefined)
    addAssumption(at, [], `the writes of ${name} take no bandwidth, because it has no writeSize`, problems);
  if (size !== undefined && copyRate === undefined && !hasOnlyDamage(spec)) {
    const text = `copying ${name} takes no time within a centre or over a link without a bandwidth, because it has no copyRate`;
    // After a restore, the other members may all be in the same centre.
    const isKey = backup !== undefined || hasUnlimitedPath(owner, topology);
    addAssumption(at, [], text, problems, isKey ? KEY : {});
  }
  return {
    ...(size !== undefined && { sizeBytes: bytesOf(size) }),
    ...(writeSize !== undefined && { writeBytes: bytesOf(writeSize) }),
    ...(copyRate !== undefined && { copyBytesPerSecond: bytesPerSecondOf(copyRate) }),
    ...(rewind !== undefined && { rewinds: rewind }),
    ...compileBackups(item, at, context),
  };
}

/** Whether two members must share a centre, or may be joined by a link without a bandwidth. */
function hasUnlimitedPath({ members }: ApplicationModel, topology: Topology): boolean {
  const used = [...new Set(topology.nodes.map(({ centre }) => centre))];
  const isUnlimited = (a: number, b: number): boolean =>
    a !== b && linkBetween(topology, a, b).bytesPerSecond === undefined;
  const count = members.reduce((sum, { replicas }) => sum + replicas, 0);
  return count > used.length || used.some((a) => used.some((b) => isUnlimited(a, b)));
}

function compileCopies(
  input: readonly DataInput[],
  topology: Topology,
  { objects, complete }: ScenarioObjects,
  place: Place,
  problems: Problems,
): DataModel[] {
  const known = objects.map(subjectOf);
  return input.flatMap(({ of: name, copies, writes, cache }, index): DataModel[] => {
    if (writes === undefined) return [];
    const at = placeBelow(place, index);
    const writesPerSecond = ratePerSecond(writes);
    if (copies === undefined) return name === "etcd" ? [{ of: name, writesPerSecond }] : [];
    const of = fullReference(name);
    if (!known.includes(of) && complete)
      addUnknown(at, ["of"], { what: "a workload in the manifests", value: name, known }, problems);
    const isList = Array.isArray(copies);
    const all = [copies].flat().map((copy, nth) => {
      const place = isList ? placeBelow(at, "copies", nth) : placeBelow(at, "copies");
      return { copy, place, from: centreOf(copy, "from", topology, place, problems) };
    });
    const from = all[0]?.from ?? 0;
    for (const { copy, place, from: source } of all) {
      if (source !== from)
        addProblem(
          place,
          ["from"],
          { message: "expected all copies to have the same source", value: copy.from },
          problems,
        );
      if (copy.from === copy.to)
        addProblem(
          place,
          ["to"],
          { message: "expected a centre other than the source", value: copy.to },
          problems,
        );
    }
    return [
      {
        of,
        writesPerSecond,
        ...(cache === true && { isCache: true }),
        source: {
          centre: from,
          copies: all.map(({ copy, place }) => ({
            centre: centreOf(copy, "to", topology, place, problems),
            mode: copy.mode,
            lagUs: copy.mode === "async" ? durationUs(copy.lag ?? APPLICATION_DEFAULTS.lag) : 0,
            timeoutUs: copy.mode === "semiSync" ? durationUs(copy.timeout ?? "10s") : 0,
          })),
        },
      },
    ];
  });
}

type CopyInput = Exclude<NonNullable<DataInput["copies"]>, readonly unknown[]>;

function centreOf(
  copy: CopyInput,
  key: "from" | "to",
  { centres }: Topology,
  place: Place,
  problems: Problems,
): number {
  const found = centres.find((centre) => centre.name === copy[key]);
  if (found !== undefined) return found.id;
  const known = centres.map((centre) => centre.name);
  addUnknown(place, [key], { what: "a centre", value: copy[key], known }, problems);
  return 0;
}
