/** The inputs of each store: how soon it fails over, and how far its replicas are behind. */

import type { CompactRun } from "../../../base/metrics/replication.ts";
import { type Micros, SECOND } from "../../../base/units/time.ts";
import type { ApplicationModel } from "../../../cluster/applications/rules/model.ts";
import { storeRulesOf } from "../../../cluster/applications/rules/places.ts";
import { mean } from "../../../engine/variates.ts";
import { fullReference } from "../../../scenario/scalars.ts";
import { withDetection, withLag, withSlowerFailover } from "../changes.ts";
import type { MarginOutage } from "../outage.ts";
import {
  damagesIn,
  hasStep,
  isDefault,
  losesOnlyOneNode,
  type MarginInputRow,
  type MarginSources,
  timeInput,
} from "./row.ts";

/** For stores that run in pods. One that elects no new primary has nothing to detect. */
export function storeDetection({ model }: MarginSources): MarginInputRow[] {
  return (model.applications ?? [])
    .filter(({ serves, election }) => serves !== "primary" || election !== "none")
    .map((store) => ({
      ...timeInput(
        "storeDetection",
        `${fieldOf(store)}.detection`,
        mean(store.detectionUs),
        (changed, timeUs) => withDetection(changed, store.name, timeUs),
      ),
      of: store.name,
      isAssumed: store.hasDefaultDetection === true,
      canAffect: (run) => !losesOnlyOneNode(model, run) || affectsMember(run, store),
      tookPart: (outage) => isCauseOf(outage, store) || hasStrandedWrites(outage, store),
    }));
}

function affectsMember({ failures, conditions = [] }: CompactRun, store: ApplicationModel): boolean {
  return (
    failures.some(({ workload, capacity }) => capacity?.lostPods && isMember(store, workload)) ||
    conditions.some(({ of }) => isMember(store, of))
  );
}

/** A primary that is cut off accepts writes until it notices that, or is replaced. */
function hasStrandedWrites({ losses, run }: MarginOutage, { name }: ApplicationModel): boolean {
  return (
    losses.has(name) &&
    run.metrics.some(({ metric, of, value }) => metric === "writesStranded" && of === name && value > 0)
  );
}

/** For external stores and storage, whose detection and promotion the scenario states as one time. */
export function storeFailover(sources: MarginSources): MarginInputRow[] {
  return storeRulesOf(sources.model).flatMap((store): MarginInputRow | [] => {
    const failoverUs = mean(store.detectionUs) + mean(store.promotionUs);
    if (!store.isPlaced || failoverUs === 0) return [];
    return {
      ...timeInput("storeFailover", `${fieldOf(store)}.failover`, failoverUs, (model, timeUs) =>
        withSlowerFailover(model, store.name, timeUs / failoverUs),
      ),
      of: store.name,
      isAssumed: placedStoreInSpec(sources, store.name)?.failover === undefined,
      tookPart: (outage) => isCauseOf(outage, store),
    };
  });
}

/** The lag of one kind of copy, and where the scenario states it. */
interface StatedLag {
  readonly field: string;
  readonly lagUs: Micros;
}

const ACROSS_CLUSTERS_FIELD = "data[].acrossClusters.lag";

export function replicationLag(sources: MarginSources): MarginInputRow[] {
  const { model } = sources;
  const ofStores = storeRulesOf(model).flatMap((store) => lagInput(sources, store.name, lagsOf(store)));
  const ofCopies = (model.data ?? []).flatMap(({ of, source }) => {
    const asyncCopies = source?.copies.filter(({ mode }) => mode === "async") ?? [];
    const lags = asyncCopies.map(({ lagUs }) => ({ field: "data[].copies[].lag", lagUs }));
    return lagInput(sources, of, lags);
  });
  return [...ofStores, ...ofCopies];
}

function lagsOf(store: ApplicationModel): StatedLag[] {
  const { serves, partitions, replication, acrossClusters, isPlaced } = store;
  const lags: StatedLag[] = [];
  if (acrossClusters) {
    const field = isPlaced ? `${fieldOf(store)}.standby.lag` : ACROSS_CLUSTERS_FIELD;
    lags.push({ field, lagUs: acrossClusters.lagUs });
  }
  if (serves !== "quorum" && !partitions)
    lags.push({ field: `${fieldOf(store)}.replication.lag`, lagUs: replication.lagUs });
  return lags;
}

/** Of several lags, the one that is nearest to the store's largest loss is taken to have caused it, and gets the row. */
function lagInput(sources: MarginSources, of: string, lags: readonly StatedLag[]): MarginInputRow[] {
  const { model, outages } = sources;
  const lostUs = outages.reduce((largest, { losses }) => Math.max(largest, losses.get(of) ?? 0), 0) * SECOND;
  const [nearest] = lags.toSorted((a, b) => Math.abs(a.lagUs - lostUs) - Math.abs(b.lagUs - lostUs));
  if (nearest === undefined) return [];

  // What a restored or damaged store has lost depends on its backup.
  const decidedLoss = ({ losses, run }: MarginOutage): boolean =>
    losses.has(of) && !hasStep(run, "restoreData", of) && damagesIn(run, of).length === 0;
  const store = model.applications?.find(({ name }) => name === of);
  const decidedFailover = (outage: MarginOutage): boolean =>
    store !== undefined && canLagPreventFailover(store) && isCauseOf(outage, store);
  return [
    {
      ...timeInput("lag", nearest.field, nearest.lagUs, (changed, lagUs) => withLag(changed, of, lagUs)),
      of,
      isAssumed: isLagAssumed(sources, of, nearest.field),
      tookPart: (outage) => decidedLoss(outage) || decidedFailover(outage),
    },
  ];
}

/** Patroni promotes no asynchronous replica that is too many bytes behind. */
function canLagPreventFailover({ lock, writeBytes, replication }: ApplicationModel): boolean {
  return lock !== undefined && writeBytes !== undefined && replication.confirmations === 0;
}

function isLagAssumed(sources: MarginSources, of: string, field: string): boolean {
  if (field === ACROSS_CLUSTERS_FIELD)
    return (
      sources.spec.data?.find((entry) => fullReference(entry.of) === of)?.acrossClusters?.lag === undefined
    );
  const placed = placedStoreInSpec(sources, of);
  if (placed === undefined) return isDefault(sources, "dataLoss", of);
  return field.endsWith("replication.lag") && placed.replication?.lag === undefined;
}

/** The list of the scenario in which the store's settings are. */
function fieldOf({ name, isPlaced }: ApplicationModel): string {
  if (!isPlaced) return "applications.rules[]";
  return name.startsWith("external/") ? "external[]" : "storage[]";
}

/** Returns the scenario's entry for a store whose members are not pods. */
function placedStoreInSpec({ spec }: MarginSources, of: string) {
  return (
    spec.external?.find(({ name }) => of === `external/${name}`) ??
    spec.storage?.find((storage) => of === `storageclass/${storage.class}`)
  );
}

function isMember({ members }: ApplicationModel, of: string): boolean {
  return members.some(({ workload }) => workload === of);
}

/** No failover ends an outage that damaged data causes. */
function isCauseOf({ causes, run }: MarginOutage, store: ApplicationModel): boolean {
  const isStorage = store.name.startsWith("storageclass/");
  const damages = (run.conditions ?? []).filter(({ of, facts }) => of === store.name && facts?.damage);
  return causes
    .filter(
      ({ fromUs }) =>
        !damages.some((damage) => damage.fromUs <= fromUs && fromUs <= (damage.untilUs ?? Infinity)),
    )
    .some(({ kind, object }) => isMember(store, object) || (isStorage && kind === "storageDown"));
}
