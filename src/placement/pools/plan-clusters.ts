/**
 * The static model of a scenario with several clusters. Pods never move between clusters, so each one is placed by
 * itself: at its usual size under the losses that leave a part of it, and at the size that the runbooks give it.
 */
import { assert } from "../../base/assert.ts";
import type { ClusterModel } from "../../cluster/model/clusters.ts";
import type { Model } from "../../cluster/model/model.ts";
import { isScalable, withSize } from "../../kube/rules/workload-kinds.ts";
import { type KnownOutage, lossName, type NamedLoss, type Survival } from "../../outages/survivals.ts";
import { clusterNames } from "../../topology/topology.ts";
import type { Counts } from "./counts.ts";
import { FITS, type FitResult, PlanCluster, type PlanClusterOptions } from "./plan-cluster.ts";

/** It has the nodes and losses of all clusters. Only its `parts` may place pods. */
export class PlanClusters extends PlanCluster {
  readonly #model: Model;
  readonly #options: PlanClusterOptions;
  readonly #parts: readonly PlanCluster[];

  constructor(model: Model, options: PlanClusterOptions, parts: readonly PlanCluster[]) {
    super(model, options);
    this.#model = model;
    this.#options = options;
    this.#parts = parts;
  }

  override get parts(): readonly PlanCluster[] {
    return this.#parts;
  }

  override with({ objects, ...change }: Parameters<PlanCluster["with"]>[0]): PlanCluster {
    assert(objects === undefined, "each cluster has objects of its own");
    const options = { ...this.#options, ...change };
    // Without a loss, no runbook scales a cluster up.
    const needed = this.#parts.filter(({ part }) => change.survive?.length !== 0 || !part?.isScaledUp);
    const parts = needed.map((part) =>
      part.with({ ...change, survive: part.survive.filter((loss) => options.survive.includes(loss)) }),
    );
    return new PlanClusters(this.#model, options, parts);
  }

  override answer(counts: Counts, first?: string): FitResult {
    for (const one of this.#parts) {
      const answer = one.answer(counts, first);
      if (!answer.fits) return { ...answer, ...one.part };
    }
    return FITS;
  }

  /** A replicated application serves from its primary's cluster, and has a copy of its data in the others. */
  override outages(counts: Counts): KnownOutage[] {
    const { applications, topology } = this.#model;
    return this.#parts.flatMap((one) =>
      one.outages(counts).filter(({ kind, of }) => {
        const across = applications?.find(({ name }) => name === of)?.acrossClusters;
        if (across === undefined) return true;
        const isPrimary = clusterNames(topology)[across.primary] === one.part?.cluster;
        return isPrimary && (kind !== "data" || across.mode === "none");
      }),
    );
  }

  override blockedDrains(counts: Counts): string[] {
    return [...new Set(this.#parts.flatMap((part) => part.blockedDrains(counts)))];
  }

  override losses(counts: Counts): NamedLoss[] {
    const whole = this.survive.includes("anyCluster") ? this.#parts : [];
    const ofClusters = whole.flatMap((one): NamedLoss | [] => {
      if (one.part === undefined || one.part.isScaledUp) return [];
      const nodes = one.nodes(counts).map(({ metadata }) => metadata.name);
      return { name: lossName("cluster", one.part.cluster), scope: "cluster", of: one.part.cluster, nodes };
    });
    return [...ofClusters, ...super.losses(counts)];
  }
}

/** Returns the losses that leave the cluster some nodes. After the others, its pods need no place. */
export function partialLosses(
  { model: { topology } }: ClusterModel,
  survive: readonly Survival[],
): Survival[] {
  const centres = new Set(topology.nodes.map(({ centre }) => centre));
  const sites = new Set([...centres].map((centre) => topology.centres[centre]?.site));
  const isWhole: Partial<Record<Survival, boolean>> = {
    anyCentre: centres.size === 1,
    anySite: sites.size === 1,
    anyCluster: true,
  };
  return survive.filter((loss) => isWhole[loss] !== true);
}

/** Returns the cluster with the replicas and nodes that the actors add, or undefined if they add no replicas. */
export function scaledUp({ actors }: Model, { model }: ClusterModel): Model | undefined {
  const sizes = actors
    .flatMap(({ steps }) => steps.filter(({ cluster }) => cluster === model.cluster))
    .flatMap((step) => (step.kind === "scaleUp" ? step.sizes : step.kind === "scale" ? step : []));
  const objects = model.objects.map((object) => {
    if (!isScalable(object)) return object;
    const { kind, metadata } = object;
    const own = sizes.filter(
      ({ workload, namespace, name }) =>
        workload === kind && namespace === metadata.namespace && name === metadata.name,
    );
    const most = Math.max(...own.map(({ replicas }) => replicas));
    return most > object.replicas ? withSize(object, most) : object;
  });
  if (objects.every((object, index) => object === model.objects[index])) return undefined;
  const nodes = model.topology.nodes.map((node) => {
    const { joinsAtUs: _, ...joined } = node;
    return node.isAdded ? joined : node;
  });
  return { ...model, objects, topology: { ...model.topology, nodes } };
}
