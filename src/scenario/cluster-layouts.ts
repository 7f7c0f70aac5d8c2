/** Divides a workload and its stores among several clusters, for `init --sites` and for the design search. */
import { type ApplicationModel, ROLES } from "../cluster/applications/rules/model.js";
import type { StoreLoss } from "../cluster/applications/rules/recovery-steps.js";
import type { KubernetesObject } from "../kube/api/objects.js";
import { isScalable, subjectOf } from "../kube/rules/workload-kinds.js";
import { STANDALONE } from "./applications/single-stores.js";
import type { ClusterInput } from "./schema/clusters.js";

/** The part of each Deployment that a warm standby runs. */
export const WARM_FRACTION = 0.25;

/** How the other clusters follow a store in the primary one. */
export interface Following {
  readonly mode: "async" | "sync" | "none";
  readonly promoteAfter: string | undefined;
  readonly standbyReplicas: number;
}

/** A store whose replicas the layout places. */
export interface PlacedReplicas {
  readonly of: string;
  /** In the primary cluster. */
  readonly centres: readonly string[];
  readonly replicas: number;
  readonly standbyReplicas: number;
}

/** The name of the cluster that has all remote sites. A cluster may have a site's name only if it is that site. */
export function standbyNameOf([only, second]: readonly { readonly name: string }[]): string {
  return only !== undefined && second === undefined ? only.name : "standby";
}

/** Whether a layout can decide where the replicas of a store run. Otherwise they keep the rules in the manifests. */
export function isPlaceable(
  { name, members, profile }: ApplicationModel,
  objects: readonly KubernetesObject[],
): boolean {
  return (
    profile !== STANDALONE.name &&
    members.filter(({ role }) => ROLES[role].votes || ROLES[role].holdsData).length === 1 &&
    // A Deployment replaces a lost pod elsewhere, which a required spread would prevent.
    objects.some((one) => isScalable(one) && one.kind !== "Deployment" && subjectOf(one) === name)
  );
}

/** Whether a store needs a quorum of its own members. */
export function needsOwnQuorum({ serves, election }: ApplicationModel): boolean {
  return serves !== "primary" || election === "members";
}

/** One replica is enough for a standby that confirms nothing and that people promote. */
export function hasSingleStandby(
  store: ApplicationModel,
  { mode, promoteAfter }: Pick<Following, "mode" | "promoteAfter">,
): boolean {
  return mode === "async" && !needsOwnQuorum(store) && promoteAfter === undefined;
}

/** What is left of a store without its primary cluster. `blocks` is set if its writes wait for a replica without a limit. */
export function lossOfCluster({ mode, standbyReplicas }: Following, blocks: boolean): StoreLoss {
  if (mode === "none") return { lacks: "data" };
  return { lacks: "cluster", writes: blocks && standbyReplicas === 1 ? "blocked" : undefined };
}

/**
 * The manifests may spread a store over more zones than a cluster has, so each cluster gets rules of its own. `standby`
 * are the centres of a cluster that is not the primary one.
 */
export function storesIn(
  stores: readonly PlacedReplicas[],
  standby?: readonly string[],
): Pick<ClusterInput, "workload"> {
  const overrides = stores.map(({ of, centres, replicas, standbyReplicas }) =>
    standby === undefined
      ? { of, centres: [...centres] }
      : {
          of,
          centres: standby.slice(0, Math.max(1, standbyReplicas)),
          ...(standbyReplicas !== replicas && { replicas: standbyReplicas }),
        },
  );
  return overrides.length > 0 ? { workload: { overrides } } : {};
}

/** The other clusters carry the load when one is lost. `fractionOf` is the part of it that a cluster must run at least. */
export function clustersPerCentre(
  centres: readonly string[],
  stores: readonly PlacedReplicas[],
  fractionOf: (centre: string) => number = () => 0,
): ClusterInput[] {
  return centres.map((name, index) => ({
    name,
    centres: [name],
    ...running(Math.max(1 / (centres.length - 1), fractionOf(name))),
    ...storesIn(stores, index === 0 ? undefined : [name]),
  }));
}

/** Whether a percentage in a cluster's `replicas` applies to this workload. */
export function isReduced(workload: KubernetesObject, stores: readonly ApplicationModel[]): boolean {
  const kept = stores.flatMap(({ members, operators }) => [
    ...members.map((one) => one.workload),
    ...operators,
  ]);
  return (
    workload.kind === "Deployment" &&
    workload.metadata.namespace !== "kube-system" &&
    !kept.includes(subjectOf(workload))
  );
}

export function running(fraction: number): Pick<ClusterInput, "replicas"> {
  const percent = Math.ceil(Number((100 * fraction).toFixed(6)));
  return percent < 100 ? { replicas: `${percent}%` } : {};
}

/** The weights of global DNS for clusters that are each sized for an equal part of the users. */
export function equalWeights(centres: readonly string[]): Record<string, number> {
  return Object.fromEntries(centres.map((name) => [name, 1]));
}

/** The Services that every active cluster must reach in the primary one. Each cluster has its own caches. */
export function globalServicesOf(stores: readonly ApplicationModel[]): { globalServices?: string[] } {
  const shared = stores.flatMap(({ isCache, services }) => (isCache ? [] : services));
  return shared.length > 0
    ? { globalServices: shared.map(({ namespace, name }) => `${namespace}/${name}`) }
    : {};
}
