/**
 * Screens a placement without simulating it: says what each place holds of each workload and store. Placements that
 * agree in this are equivalent for the loss of that place, and more of it is never better.
 */

import { present } from "../../base/assert.js";
import { groupedBy } from "../../base/units/lists.js";
import { clustersOf } from "../../cluster/model/clusters.js";
import type { Model } from "../../cluster/model/model.js";
import { DATA_METRICS } from "../../experiments/runner/objectives.js";
import { hasLocalRouting } from "../../outages/loss-screening.js";
import type { ExposureKind } from "../../outages/placement-kinds.js";
import type { PodLayout } from "../../placement/sampling/placer.js";
import type { ClusterPlacement, SampledPlacement } from "../../placement/sampling/samples.js";
import type { DomainLoss } from "../../placement/sampling/shortages.js";
import type { StartedCluster } from "../../placement/sampling/started-cluster.js";
import type { Objective } from "../../scenario/objectives.js";
import { type CpuSizes, cpuSizesOf, mostCrowded } from "./crowding.js";
import { podGroups, type VitalPods } from "./pod-groups.js";

export interface PlaceExposure {
  /** It is the same for the same subject and kind in every placement. */
  readonly key: string;
  readonly of: string;
  /** The workloads that a diagnosis can blame for it. */
  readonly workloads: readonly string[];
  readonly kind: ExposureKind;
  readonly count: number;
  readonly size: number;
  readonly dependent?: string;
  /** Higher is worse. It is above 0. */
  readonly amount: number;
  /** How likely it is to cause an outage. */
  readonly weight: number;
  /** Set if chance after the failure decides the harm, so that one harmless run proves little. */
  readonly isRace?: boolean;
}

export const WEIGHTS = { fatal: 1000, role: 100, partial: 1 } as const;

/** Each place takes a pass over all pods, so only those with the most pods are screened for crowding. */
const CROWDING_PLACES_MAX = 8;

/** Divides the nodes into places. The others are not affected. */
export interface Division {
  placeOf(node: string): string | undefined;
  /** Set if the failure takes only the node of one pod. It returns that node. */
  readonly nodeIn?: (layout: PodLayout) => string | undefined;
  /** Set if a result for one of its places holds for all. */
  readonly isInterchangeable: boolean;
  /** The places that stay up, but are cut off from others. */
  readonly cutOff: readonly string[];
  /** The label whose values tell the places apart. */
  readonly topologyKey: string;
}

type KeyOf = (what: string, place: string) => string;

type ScreenedPlacement = readonly [place: string, exposure: PlaceExposure];

export class Screening {
  /** Whether it matters how many pods are left, and not only whether any are. */
  readonly countsPods: boolean;
  readonly #model: Model;
  /** For each cluster. */
  readonly #groups: readonly (readonly VitalPods[])[];
  readonly #workloads: readonly StartedCluster["workloads"][];
  /** It is empty without a load model. */
  readonly #cpuSizes: readonly CpuSizes[];
  readonly #isLocal: boolean;

  constructor(model: Model, objectives: readonly Objective[], started: readonly StartedCluster[]) {
    this.#model = model;
    this.#workloads = started.map(({ workloads }) => workloads);
    this.#cpuSizes = model.load ? started.map(({ workloads }) => cpuSizesOf(model, workloads)) : [];
    this.#isLocal = hasLocalRouting(model);
    this.countsPods =
      (model.load ?? model.requirements) !== undefined ||
      objectives.some(({ metric }) => !["rto", ...DATA_METRICS].includes(metric));
    this.#groups = clustersOf(model).map((cluster, index) =>
      podGroups(cluster.model, present(started[index], "every cluster was started").workloads, objectives),
    );
  }

  /** Returns the exposures of each place. */
  of({ clusters }: SampledPlacement, whole: Division): Map<string, PlaceExposure[]> {
    const all = clusters.flatMap((placement, cluster) => {
      const division = narrowed(whole, placement.layout);
      const byWorkload = groupedBy(placement.layout, ({ workload }) => workload);
      const podsOf = (workloads: readonly string[]): PodLayout =>
        workloads.flatMap((one) => byWorkload.get(one) ?? []);
      const keyOf: KeyOf = (what, place) => `${cluster} ${what} ${division.isInterchangeable ? "" : place}`;
      const ofGroups = present(this.#groups[cluster], "a placement has only the model's clusters").map(
        (group) => ({
          group,
          found: this.#ofGroup(group, podsOf(group.workloads), division, keyOf),
        }),
      );
      return [
        ...this.#ofShortages(placement, podsOf, division, keyOf),
        ...this.#ofPending(cluster, podsOf, division, keyOf),
        ...ofGroups.flatMap(({ found }) => found),
        ...ofDependencies(ofGroups, keyOf),
        ...this.#ofCrowding(cluster, placement.layout, division, keyOf),
        ...this.#ofRoles(placement, podsOf, division, keyOf),
      ];
    });
    return new Map(
      Array.from(
        groupedBy(all, ([place]) => place),
        ([place, own]) => [place, own.map(([, one]) => one)],
      ),
    );
  }

  #ofGroup(
    { id, of, workloads, kind, pods, needed, isUsed, replicas = 0 }: VitalPods,
    all: PodLayout,
    { placeOf, cutOff }: Division,
    keyOf: KeyOf,
  ): ScreenedPlacement[] {
    const own = pods === undefined ? all : all.filter(({ pod }) => pods.includes(pod));
    const size = own.length;
    const places = groupedBy(own, ({ node }) => placeOf(node));
    const found: ScreenedPlacement[] = [];
    for (const [place, { length: count }] of places) {
      const isFatal = size - count < needed;
      if (place === undefined || !(isFatal || isUsed)) continue;
      const amount = isFatal || this.countsPods || kind !== "pods" ? count / size : Number.EPSILON;
      const weight = isFatal && isUsed ? WEIGHTS.fatal : WEIGHTS.partial;
      const shown = size < replicas ? "running" : kind;
      found.push([place, { key: keyOf(id, place), of, workloads, kind: shown, count, size, amount, weight }]);
    }
    // Requests that would stay in their centre must leave one that has no pod.
    for (const place of this.#isLocal && isUsed && kind === "pods" ? cutOff : [])
      if (!places.has(place))
        found.push([
          place,
          {
            key: keyOf(`${id} absent`, place),
            of,
            workloads,
            kind: "absent",
            count: 0,
            size,
            amount: 1,
            weight: WEIGHTS.role,
          },
        ]);
    return found;
  }

  #ofCrowding(
    cluster: number,
    layout: PodLayout,
    { placeOf, cutOff }: Division,
    keyOf: KeyOf,
  ): ScreenedPlacement[] {
    const sizes = this.#cpuSizes[cluster];
    // A link has two sides, and its failure does not take their pods.
    if (sizes === undefined || cutOff.length > 1) return [];
    const fullest = [...groupedBy(layout, ({ node }) => placeOf(node))]
      .filter(([place]) => place !== undefined)
      .sort(([, a], [, b]) => b.length - a.length);
    return fullest.slice(0, CROWDING_PLACES_MAX).flatMap(([place = ""]): ScreenedPlacement[] => {
      const { workloads = [], ratio: amount = 0 } =
        mostCrowded(
          layout.filter(({ node }) => placeOf(node) !== place),
          sizes,
        ) ?? {};
      const [of, dependent] = workloads;
      if (of === undefined) return [];
      const [key, size] = [keyOf("crowded", place), workloads.length];
      return [
        [
          place,
          {
            key,
            of,
            workloads,
            kind: "crowded",
            count: size,
            size,
            amount,
            weight: WEIGHTS.role,
            ...(dependent && { dependent }),
          },
        ],
      ];
    });
  }

  /** More Pending pods than in the scenario's first run are an exposure of any place, so the first stands for all. */
  #ofPending(
    cluster: number,
    podsOf: (workloads: readonly string[]) => PodLayout,
    { placeOf }: Division,
    keyOf: KeyOf,
  ): ScreenedPlacement[] {
    const workloads = present(this.#workloads[cluster], "every cluster was started");
    return workloads.flatMap(({ name: of, replicas, services }): ScreenedPlacement[] => {
      const size = replicas.length;
      const pendingAnyway = replicas.filter(({ node }) => node === undefined).length;
      const count = size - podsOf([of]).length;
      if (count <= pendingAnyway || (count < size && !this.countsPods)) return [];
      const place = this.#model.topology.nodes.map(({ name }) => placeOf(name)).find(Boolean);
      if (place === undefined) return [];
      const weight = count === size && services.length > 0 ? WEIGHTS.fatal : WEIGHTS.partial;
      const key = keyOf(`${of} pending`, place);
      return [[place, { key, of, workloads: [of], kind: "pending", count, size, amount: count, weight }]];
    });
  }

  #ofRoles(
    { roles }: ClusterPlacement,
    podsOf: (workloads: readonly string[]) => PodLayout,
    { placeOf }: Division,
    keyOf: KeyOf,
  ): ScreenedPlacement[] {
    return (this.#model.applications ?? []).flatMap(({ name: of, members, operators, shards }) => {
      const own = roles.filter((one) => one.of === of);
      const workloads = members.map(({ workload }) => workload);
      const places = new Set(
        own
          .flatMap(({ primary, synchronous }) => [primary, ...synchronous])
          .flatMap((node) => placeOf(node) ?? []),
      );
      return [...places].flatMap((place): ScreenedPlacement[] => {
        const isInside = (node: string): boolean => placeOf(node) === place;
        const inside = (pods: PodLayout): number => pods.filter(({ node }) => isInside(node)).length;
        const primaries = own.filter(({ primary }) => isInside(primary)).length;
        const placed = (kind: ExposureKind, weight: number, amount = 1): ScreenedPlacement => [
          place,
          {
            key: keyOf(`${of} ${kind}`, place),
            of,
            workloads: kind === "operator" ? [...operators, ...workloads] : workloads,
            kind,
            count: primaries,
            size: own.length,
            amount,
            weight,
          },
        ];
        if (primaries === 0) return [placed("standby", WEIGHTS.role)];
        const [standbys, operator] = [own.flatMap(({ synchronous }) => synchronous), podsOf(operators)];
        return [
          // The members beside a primary are the nearest, and so the first to confirm its writes.
          placed("primary", WEIGHTS.role, shards ? primaries : inside(podsOf(workloads))),
          ...(standbys.length > 0 && standbys.every(isInside) ? [placed("syncCopies", WEIGHTS.fatal)] : []),
          ...(operator.length > 0 && inside(operator) === operator.length
            ? [placed("operator", WEIGHTS.fatal)]
            : []),
        ];
      });
    });
  }

  #ofShortages(
    { shortages = [], layout }: ClusterPlacement,
    podsOf: (workloads: readonly string[]) => PodLayout,
    division: Division,
    keyOf: KeyOf,
  ): ScreenedPlacement[] {
    return shortages.flatMap(({ pendingPods, stopped, ...loss }) => {
      const place = placeOfLoss(loss, division);
      if (place === undefined) return [];
      const placed = (
        of: string,
        rest: Omit<PlaceExposure, "key" | "of" | "workloads" | "kind">,
      ): ScreenedPlacement => [
        place,
        { key: keyOf(`${of} unplaced`, place), of, workloads: [of], kind: "unplaced", ...rest },
      ];
      return [
        ...stopped.map(({ workload, isRace }) => {
          const size = podsOf([workload]).length;
          return placed(workload, {
            count: size,
            size,
            amount: isRace ? 1 : 2,
            weight: WEIGHTS.fatal,
            isRace,
          });
        }),
        ...(this.countsPods
          ? [
              placed("cluster", {
                count: pendingPods,
                size: layout.length,
                amount: pendingPods,
                weight: WEIGHTS.role,
              }),
            ]
          : []),
      ];
    });
  }
}

/** Leaves only the place that the failure takes in this layout. */
function narrowed(division: Division, layout: PodLayout): Division {
  if (division.nodeIn === undefined) return division;
  const only = division.nodeIn(layout);
  const place = only === undefined ? undefined : division.placeOf(only);
  const cutOff = division.cutOff.filter((one) => one === place);
  return { ...division, cutOff, placeOf: (node) => (node === only ? place : undefined) };
}

/** Returns the place whose failure is this loss, if the division has one. */
export function placeOfLoss({ topologyKey, node }: DomainLoss, division: Division): string | undefined {
  // A link has two sides, and its failure does not take their nodes.
  const isOwn = topologyKey === division.topologyKey && division.cutOff.length <= 1;
  return isOwn ? division.placeOf(node) : undefined;
}

/** Two groups that each recover alone may not if they stop together, and one needs the other to start. */
function ofDependencies(
  groups: readonly { readonly group: VitalPods; readonly found: readonly ScreenedPlacement[] }[],
  keyOf: KeyOf,
): ScreenedPlacement[] {
  const stopped = groups.flatMap(({ group, found }) =>
    found.flatMap(([place, exposure]) =>
      exposure.weight === WEIGHTS.fatal ? { group, place, exposure } : [],
    ),
  );
  return [...groupedBy(stopped, ({ place }) => place)].flatMap(([place, own]) =>
    own.flatMap(({ group: { id, of, workloads, dependencies } }) =>
      (dependencies.size === 0 ? [] : own)
        .filter(({ group }) => group.workloads.some((name) => dependencies.has(name)))
        .map(
          ({ group, exposure }): ScreenedPlacement => [
            place,
            {
              ...exposure,
              key: keyOf(`${id} needs ${group.id}`, place),
              kind: "dependency",
              dependent: of,
              workloads: [...group.workloads, ...workloads],
              amount: 1,
            },
          ],
        ),
    ),
  );
}
