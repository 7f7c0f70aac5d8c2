/** Finds the zones that a plan treats alike, and says why a plan gives zones different numbers of nodes. */

import type { ReasonCode } from "../base/metrics/pending-reasons.ts";
import { type Counts, centreOfPool } from "../placement/pools/counts.ts";
import type { FitResult } from "../placement/pools/plan-cluster.ts";
import { LABEL_REGION, LABEL_ZONE } from "../topology/topology.ts";
import type { Timeline } from "./months/timeline.ts";
import type { MultiPoolReport } from "./multi-pool-report.ts";
import { separateSets } from "./node-sets.ts";
import type { Planner } from "./plan.ts";
import type { BoundInput } from "./requirements.ts";
import {
  balanced,
  countsOf,
  type EqualZones,
  groupsOf,
  isMet,
  pointOf,
  type SearchPool,
} from "./search/space.ts";

/** Zones are equal for some pods if those may use the same kinds of node in each, and the losses affect each alike. */
export function equalZonesOf({
  demand,
  pools,
  now,
  survive,
  racks,
  exemptLosses = [],
}: BoundInput): EqualZones[] {
  const groups = groupsOf({ pools });
  const suppliers = demand.suppliers.map(({ name, node, free }, index) => {
    const pool = pools.findIndex((one) => one.name === name);
    const [zone = "", region] = [LABEL_ZONE, LABEL_REGION].map((label) => node.metadata.labels[label]);
    const size = pool < 0 ? `${now[name] ?? 1} nodes` : groups.findIndex((group) => group.includes(pool));
    const kind = JSON.stringify([size, [...free], demand.classes.map(({ slots }) => slots[index])]);
    return { name, pool, zone, region, kind };
  });
  const names = suppliers.map(({ name }) => name);
  return separateSets(demand, names, true).flatMap((set) => {
    const own = suppliers
      .filter(({ name }) => set.pools.includes(name))
      .sort((a, b) => (a.kind < b.kind ? -1 : 1));
    const zones = Map.groupBy(own, ({ zone }) => zone);
    const isBySite = survive.includes("anySite") || exemptLosses.length > 0;
    const alike = Map.groupBy(zones, ([zone, members]) =>
      JSON.stringify([
        members.map(({ kind }) => kind),
        survive.includes("anyRack") && racks.get(zone),
        isBySite && own.flatMap(({ region, kind }) => (region === members[0]?.region ? kind : [])),
        exemptLosses.length > 0 && [members[0]?.region, exemptLosses.includes(`centre ${zone}`)],
      ]),
    );
    return [...alike.values()]
      .filter(({ length }) => length > 1 && set.classes.length > 0)
      .map((same) => same.map(([, members]) => members.flatMap(({ pool }) => (pool < 0 ? [] : pool))));
  });
}

const VOLUME_CODES: readonly ReasonCode[] = ["volumeZone", "noVolume", "volumeInUse"];
const OTHER_CODES: readonly ReasonCode[] = ["affinity", "nodeName", "devicesElsewhere"];

/**
 * Returns the Pending pods that are tied to one zone. A volume that is created for its pod ties it only in a drain, and to
 * any of the zones alike, so it counts only if the cluster `hasVolumes` already.
 */
export function tiedToZone({ left, drain, duringDrain }: FitResult, hasVolumes: boolean): string[] {
  const codes = hasVolumes || !(drain ?? duringDrain) ? [...VOLUME_CODES, ...OTHER_CODES] : OTHER_CODES;
  return left.flatMap(({ pod, reasons: { filters = [], obstacles = [] } = {} }) => {
    const all = [...filters, ...obstacles.flatMap(({ reasons }) => reasons)];
    const isTied =
      all.some(({ code }) => codes.includes(code)) || obstacles.some(({ isByLocation }) => isByLocation);
    return isTied ? pod : [];
  });
}

/** Why a kind of node is not spread evenly over its zones. */
export interface UnevenZones {
  readonly pools: readonly string[];
  /** What even counts lack, or how they fail. It is absent if the limits, ratios or prices of the pools decide. */
  readonly cause?: string | FitResult;
}

/** Returns the field of the report. A plan by month explains its peak, unless its zones differ in the nodes that they own. */
export function unevenZonesIn(
  { plan, byMonth, now }: MultiPoolReport,
  today: Planner,
  timeline: Timeline | undefined,
): Pick<MultiPoolReport, "unevenZones"> {
  const peak = byMonth?.months.find(({ month }) => month === byMonth.peak);
  const counts = byMonth ? peak?.counts : plan.search.counts;
  if (!counts) return {};
  const planner = peak && timeline ? timeline.plannerIn(peak.month) : today;
  const { pools } = planner.space;
  const kinds = groupsOf(planner.space).map((group) => pools.filter((_, index) => group.includes(index)));
  const isOwned = ({ name }: SearchPool): boolean => byMonth?.procurement[name]?.ownership === "owned";
  if (kinds.some((own) => own.some(isOwned) && areUneven(own, now))) return {};
  const [unevenZones] = kinds.flatMap((own) => unevenZonesOf(planner, own, counts) ?? []);
  return unevenZones ? { unevenZones } : {};
}

function areUneven(pools: readonly SearchPool[], counts: Counts): boolean {
  const sizes = pointOf({ pools }, counts);
  const isInZones = new Set(pools.map(({ name }) => centreOfPool(name))).size === pools.length;
  return isInZones && Math.max(...sizes) - Math.min(...sizes) > 1;
}

/** `own` are the pools of one kind of node. */
function unevenZonesOf(
  planner: Planner,
  own: readonly SearchPool[],
  counts: Counts,
): UnevenZones | undefined {
  if (!areUneven(own, counts)) return undefined;
  const [{ space }, pools] = [planner, own.map(({ name }) => name)];
  const kind = { ...space, pools: own };
  const unlimited = { ...kind, pools: own.map((pool) => ({ ...pool, min: 0, max: Infinity, price: 1 })) };
  const even = { ...counts, ...countsOf(kind, balanced(unlimited, pointOf(kind, counts))) };
  const isLimited = own.some(({ name, min, max }) => (even[name] ?? 0) < min || (even[name] ?? 0) > max);
  if (isLimited || space.ratios.some((ratio) => pools.some((name) => name in ratio))) return { pools };
  const missed = space.requirements.find((one) => !isMet(one, pointOf(space, even)));
  const cause = missed?.text ?? planner.answer(even);
  if (typeof cause === "string" || !cause.fits) return { pools, cause };
  return own.some(({ price }) => price !== own[0]?.price) ? { pools } : undefined;
}
