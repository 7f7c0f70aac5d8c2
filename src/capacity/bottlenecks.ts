/**
 * Finds the workloads whose replicas cannot serve a plan's traffic on any number of nodes. Sums choose the suspects, and
 * simulations on ample nodes decide.
 */
import { qualifiedName } from "../base/metrics/subject.ts";
import { counted } from "../base/text-table.ts";
import { listText } from "../base/words.ts";
import { capacityOf } from "../cluster/load/rules/cost.ts";
import type { Model } from "../cluster/model/model.ts";
import { runningRequestCores } from "../cluster/model/pod-resources.ts";
import { requestRates } from "../cluster/model/request-rates.ts";
import { isScalable, scaleTargetOf } from "../kube/rules/workload-kinds.ts";

export interface ReplicaBottleneck {
  readonly of: string;
  /** If true, the numbers are the `maxReplicas` of its HorizontalPodAutoscaler. */
  readonly isAutoscaled: boolean;
  readonly replicas: number;
  readonly needed: number;
}

/** Simulates the plan with these replicas, on this multiple of its nodes. */
type ReplicasCheck = (replicas: ReadonlyMap<string, number>, nodesFactor: number) => Promise<boolean>;

/** Pods that are at most this busy cope with the loss of two in three. */
const SAFE_UTILISATION = 0.3;
/** Limits the size of the simulated cluster. */
const REPLICAS_FACTOR_MAX = 20;

/** `model` has the plan's load. The result is empty if more nodes are enough, or if more replicas do not help. */
export async function bottlenecksOf(model: Model, passes: ReplicasCheck): Promise<ReplicaBottleneck[]> {
  const suspects = suspectsOf(model);
  if (suspects.length === 0) return [];
  const nodesFactor = Math.ceil(Math.max(...suspects.map(({ needed, replicas }) => needed / replicas)));
  const enough = new Map(suspects.map(({ of, needed }) => [of, needed]));
  if ((await passes(new Map(), nodesFactor)) || !(await passes(enough, nodesFactor))) return [];
  const found: ReplicaBottleneck[] = [];
  for (const suspect of suspects) {
    const { of, replicas } = suspect;
    let [tooFew, needed] = [replicas - 1, suspect.needed];
    // Most suspects need no change, so the bisection starts there.
    for (let count = replicas; needed - tooFew > 1; count = Math.floor((tooFew + needed) / 2)) {
      if (await passes(new Map(enough).set(of, count), nodesFactor)) needed = count;
      else tooFew = count;
    }
    enough.set(of, needed);
    if (needed > replicas) found.push({ ...suspect, needed });
  }
  return found;
}

export function bottlenecksText(bottlenecks: readonly ReplicaBottleneck[]): string {
  const texts = bottlenecks.map(({ of, isAutoscaled, replicas, needed }) => {
    const size = isAutoscaled ? `a maxReplicas of ${needed}` : counted(needed, "replica");
    return `${qualifiedName(of)} needs ${size} instead of ${replicas}`;
  });
  return `${listText(texts)} for this load (confirmed by simulation)`;
}

/** Their `needed` is generous. */
function suspectsOf(model: Model): ReplicaBottleneck[] {
  const { load, autoscaling: { horizontal } = {} } = model;
  if (load === undefined) return [];
  const rates = requestRates(model, (service) => {
    const { demand: { daily, steps = [] } = {}, bursts } = load.users.get(service) ?? {};
    return (
      steps.reduce((most, { times }) => Math.max(most, times), 1) * (daily?.peak ?? 1) * (bursts?.times ?? 1)
    );
  });
  return [...rates].flatMap(([of, { perPod, workload }]) => {
    const cost = load.costs.get(of);
    if (cost === undefined || !isScalable(workload)) return [];
    const autoscaler = horizontal?.autoscalers.find((one) => horizontal.enabled && scaleTargetOf(one) === of);
    const replicas = autoscaler?.spec.maxReplicas ?? workload.replicas;
    const { perSecond } = capacityOf(cost, runningRequestCores(workload.template.spec) || 1);
    const safe = Math.ceil((perPod * workload.replicas) / perSecond / SAFE_UTILISATION);
    const needed = Math.min(safe, REPLICAS_FACTOR_MAX * replicas);
    return needed > replicas ? { of, isAutoscaled: autoscaler !== undefined, replicas, needed } : [];
  });
}
