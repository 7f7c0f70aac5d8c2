/** The workloads of each month of a projection, and how long given nodes hold them. */
import type { Model } from "../../cluster/model/model.ts";
import { BadInput } from "../../experiments/input/bad-input.ts";
import type { KubernetesObject } from "../../kube/api/objects.ts";
import { isWorkload, workloadSize } from "../../kube/rules/workload-kinds.ts";
import type { Counts } from "../../placement/pools/counts.ts";
import type { FitResult, PlanCluster } from "../../placement/pools/plan-cluster.ts";
import { Planner } from "../plan.ts";
import {
  afterAutoscaling,
  type ReplicasByWorkload,
  scaleTraffic,
  scaleWork,
  scaleWorkloads,
  type Workloads,
} from "../scaling.ts";
import { factorsFor, MONTHS_MAX, type Projection } from "./projection.ts";

/** The most pods that Kubernetes supports in one cluster. */
const PODS_MAX = 150_000;

export interface GrowthReach {
  /** True if the pods do not fit even today. `after` is then the result for today. */
  readonly isShortNow?: boolean;
  /** The number of consecutive months for which all pods fit. */
  readonly months: number;
  /** True if the pods still fit in the last month of the projection. */
  readonly limited: boolean;
  /** The scheduling result for the first month in which the pods do not fit. */
  readonly after: FitResult | undefined;
}

export class Timeline {
  readonly projection: Projection;
  readonly today: Planner;
  /** By simulated month: the most replicas that each autoscaled workload had in a run. */
  readonly scaledTo = new Map<number | undefined, ReplicasByWorkload | undefined>();
  readonly #workloads: Workloads;
  readonly #planners = new Map<number, Planner>();

  /** `model` says which of the planner's workloads are databases. */
  constructor(today: Planner, model: Workloads, projection: Projection) {
    this.projection = projection;
    this.today = today;
    this.#workloads = { ...model, objects: today.cluster.objects };
    this.#planners.set(0, today);
    for (let month = 1; month <= (projection.months ?? 0); month++) {
      const pods = podsIn(this.objectsIn(month));
      if (pods > Math.max(PODS_MAX, 2 * today.podCount))
        throw new BadInput([
          `month ${month}: expected growth to at most the ${PODS_MAX} pods that Kubernetes supports, got ${pods}; a rate such as 4% needs its % sign`,
        ]);
    }
  }

  /** A ResourceQuota would hide the further pods, so the plan assumes that it is raised. */
  objectsIn(month: number, workloads: Workloads = this.#workloads): KubernetesObject[] {
    const grown = scaleWorkloads(
      workloads,
      (workload) => factorsFor(this.projection, workload)?.[month] ?? 1,
    );
    return grown.filter(({ kind }) => kind !== "ResourceQuota");
  }

  /** Grows a model that was compiled from the same manifests. */
  modelIn(month: number, model: Model): Model {
    const factorOf = (object: KubernetesObject) => factorsFor(this.projection, object)?.[month] ?? 1;
    const grown = { ...model, traffic: scaleTraffic(model, factorOf), objects: this.objectsIn(month, model) };
    return scaleWork(model, grown, factorOf);
  }

  plannerIn(month: number): Planner {
    const planner = this.#planners.get(month) ?? this.#newPlanner(month);
    // A projection without an end would keep up to ten years of pods in memory.
    if (this.projection.months !== undefined) this.#planners.set(month, planner);
    return planner;
  }

  #newPlanner(month: number): Planner {
    const { cluster, task } = this.today;
    return new Planner(cluster.with({ objects: this.objectsIn(month) }).inHardOrder(), task);
  }

  /** Checks each month in turn, because fewer pods do not always fit where more do. */
  monthsLeft(counts: Counts): GrowthReach {
    const last = this.projection.months ?? MONTHS_MAX;
    for (let month = 0; month <= last; month++) {
      const after = this.plannerIn(month).answer(counts);
      if (after.fits) continue;
      return {
        months: Math.max(0, month - 1),
        limited: false,
        after,
        ...(month === 0 && { isShortNow: true }),
      };
    }
    return { months: last, limited: true, after: undefined };
  }

  /** Whether no workload has more load in the month than in the other one. */
  isWithin(month: number, other: number): boolean {
    return [...this.projection.factors.values()].every(
      (series) => (series[month] ?? 1) <= (series[other] ?? 1),
    );
  }

  with(projection: Projection): Timeline {
    return new Timeline(this.today, this.#workloads, projection);
  }

  /** Returns a month's cluster with the pods that autoscalers added. The first simulated month stands for the others. */
  autoscaledIn(month: number): PlanCluster {
    const [first] = this.scaledTo.values();
    return afterAutoscaling(this.plannerIn(month).cluster, this.scaledTo.get(month) ?? first);
  }

  withoutLosses(): Timeline {
    const { cluster, task } = this.today;
    return new Timeline(new Planner(cluster.with({ survive: [] }), task), this.#workloads, this.projection);
  }
}

function podsIn(objects: readonly KubernetesObject[]): number {
  return objects.filter(isWorkload).reduce((sum, workload) => sum + (workloadSize(workload) ?? 0), 0);
}
