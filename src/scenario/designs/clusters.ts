/** Divides a workload and its stores among the clusters of a design. */

import { present } from "../../base/assert.ts";
import type { ApplicationModel } from "../../cluster/applications/rules/model.ts";
import type { KubernetesObject } from "../../kube/api/objects.ts";
import { isScalable, subjectOf } from "../../kube/rules/workload-kinds.ts";
import type { StepInput } from "../schema/actors.ts";
import type { ClusterInput } from "../schema/clusters.ts";
import {
  type Arrangement,
  type DesignGoal,
  hasOneCluster,
  isBuiltLater,
  recoversHome,
} from "./arrangement.ts";
import type { DesignInput } from "./input.ts";
import { acrossClustersOf } from "./replication.ts";

/** The part of each Deployment that a warm standby runs. */
const WARM_FRACTION = 0.25;

/** A store whose replicas the layout places. */
interface PlacedReplicas {
  readonly of: string;
  /** In the primary cluster. */
  readonly centres: readonly string[];
  readonly replicas: number;
  readonly standbyReplicas: number;
}

export function designClusters(
  design: Arrangement,
  input: DesignInput,
  goal: DesignGoal,
): ClusterInput[] | undefined {
  const { layout, etcd, stores } = design;
  const { home, remote, homeSite, model } = input;
  if (hasOneCluster(design)) return undefined;
  const placed = stores.flatMap((choice): PlacedReplicas | [] => {
    const { store, centres, replicas } = choice;
    const standbyReplicas = acrossClustersOf(choice, design, input)?.standbyReplicas ?? replicas;
    return centres === undefined ? [] : { of: store.of, centres, replicas, standbyReplicas };
  });
  if (layout === "clusterPerCentre") {
    // The remote clusters carry the load when the home site is lost.
    const ofHomeSite = recoversHome(input, goal) ? goal.capacity / remote.length : 0;
    return clustersPerCentre([...home, ...remote], placed, (name) =>
      remote.includes(name) ? ofHomeSite : 0,
    );
  }
  const kinds = new Set(
    model.objects.filter(isScalable).map((object) => `${subjectOf(object).split("/")[0]}/*`),
  );
  const fraction =
    layout === "coldStandby" ? 0 : layout === "warmStandby" ? warmFraction(input) : goal.capacity;
  return [
    {
      name: homeSite,
      centres: [homeSite],
      ...(etcd && { controlPlane: { etcd: { members: etcd } } }),
      ...storesIn(placed),
    },
    {
      name: standbyName(input),
      centres: [...remote],
      ...(layout === "backups"
        ? { replicas: Object.fromEntries([...kinds].map((kind) => [kind, 0])) }
        : running(fraction)),
      ...(isBuiltLater(design) && { controlPlane: { price: 0 } }),
      ...storesIn(placed, remote),
    },
  ];
}

/** The steps that give a standby cluster the goal's part of each Deployment, and all replicas of the rest. */
export function scaleSteps(
  { layout }: Arrangement,
  input: DesignInput,
  { capacity }: DesignGoal,
): StepInput[] {
  const { model, stores } = input;
  const cluster = standbyName(input);
  if (layout !== "backups" && layout !== "coldStandby" && layout !== "warmStandby") return [];
  if (layout === "warmStandby" && capacity <= warmFraction(input)) return [];
  if (capacity === 1) return [{ scaleUp: cluster }];
  const applications = stores.map(({ application }) => application);
  return model.objects.filter(isScalable).flatMap((object): StepInput | [] => {
    const of = subjectOf(object);
    const isPartial = isReduced(object, applications);
    const replicas = Math.ceil((isPartial ? capacity : 1) * (input.sizes.get(of) ?? 0));
    return isPartial || layout === "backups" ? { scale: { of, replicas }, cluster } : [];
  });
}

/** The name of the cluster that has all remote sites. A cluster may have a site's name only if it is that site. */
export function standbyName({ model: { topology }, homeSite }: DesignInput): string {
  const [only, second] = topology.sites.filter(({ name }) => name !== homeSite);
  return only !== undefined && second === undefined ? only.name : "standby";
}

/** A fraction of one replica is rounded up, so a standby of such Deployments runs everything and needs no scale-up. */
function warmFraction({ model, stores, sizes }: DesignInput): number {
  const applications = stores.map(({ application }) => application);
  const isReducible = model.objects.some(
    (object) =>
      isReduced(object, applications) && present(sizes.get(subjectOf(object)), "a Deployment has a size") > 1,
  );
  return isReducible ? WARM_FRACTION : 1;
}

/**
 * The manifests may spread a store over more zones than a cluster has, so each cluster gets rules of its own. `standby`
 * are the centres of a cluster that is not the primary one.
 */
function storesIn(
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
function clustersPerCentre(
  centres: readonly string[],
  stores: readonly PlacedReplicas[],
  fractionOf: (centre: string) => number,
): ClusterInput[] {
  return centres.map((name, index) => ({
    name,
    centres: [name],
    ...running(Math.max(1 / (centres.length - 1), fractionOf(name))),
    ...storesIn(stores, index === 0 ? undefined : [name]),
  }));
}

/** Whether a percentage in a cluster's `replicas` applies to this workload. */
function isReduced(workload: KubernetesObject, stores: readonly ApplicationModel[]): boolean {
  const kept = stores.flatMap(({ members, operators }) => [
    ...members.map((member) => member.workload),
    ...operators,
  ]);
  return (
    workload.kind === "Deployment" &&
    workload.metadata.namespace !== "kube-system" &&
    !kept.includes(subjectOf(workload))
  );
}

function running(fraction: number): Pick<ClusterInput, "replicas"> {
  const percent = Math.ceil(Number((100 * fraction).toFixed(6)));
  return percent < 100 ? { replicas: `${percent}%` } : {};
}
