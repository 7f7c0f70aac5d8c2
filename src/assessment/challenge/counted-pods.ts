/**
 * Says of which workloads it matters how many pods come back after a loss, and not only whether any does.
 *
 * A race for the last free capacity (placement/sampling/races.ts) takes many runs, so it is tried only for those. For example,
 * `web` keeps two of its three pods. Without a load model, they meet an RTO, but not an objective on the time to full capacity.
 */

import { hasTrait } from "../../base/failures/failure-kinds.ts";
import { namePattern } from "../../base/name-pattern.ts";
import type { Model } from "../../cluster/model/model.ts";
import type { CountedPods } from "../../placement/sampling/races.ts";
import type { MovableWorkload } from "../../placement/sampling/started-cluster.ts";
import type { Objective } from "../../scenario/objectives.ts";
import { mayStayPending } from "../judgement/required-recovery.ts";
import type { VitalPods } from "./pod-groups.ts";

/** The metrics that a pod changes by staying Pending, even if it carries no load. */
export const PENDING_METRICS: readonly string[] = [
  "fullCapacity",
  "timeWithoutPods",
  "podsPending",
  "podsPendingMax",
  "podsPendingAtEnd",
  "podsReady",
  "schedulingWaitMean",
  "schedulingWaitP99",
  "schedulingWaitMax",
];

export function countedPodsOf(
  { load, requirements, failures, actors }: Model,
  objectives: readonly Objective[],
  workloads: readonly MovableWorkload[],
  groups: readonly VitalPods[],
): CountedPods {
  const subjects = objectives
    .filter(({ metric }) => PENDING_METRICS.includes(metric))
    .map(({ of }) => namePattern(of));
  const isBounded = (subject: string): boolean => subjects.some((pattern) => pattern.test(subject));
  // With a lower `capacity`, it is open which of the pods stay Pending.
  const needsNode = (name: string): boolean =>
    requirements !== undefined && (requirements.capacity ?? 1) >= 1 && !mayStayPending(name, requirements);
  const carriesLoad = (name: string): boolean => load?.costs.has(name) === true;
  return {
    workloads: workloads
      .map(({ name }) => name)
      .filter((name) => isBounded(name) || needsNode(name) || carriesLoad(name)),
    quorums: groups.flatMap(({ kind, workloads: members, needed }) =>
      kind === "members" && needed > 1 ? { workloads: members, needed } : [],
    ),
    hasTotal: isBounded("cluster"),
    ...(requirements?.capacity !== undefined &&
      requirements.capacity < 1 && {
        load: {
          workloads: workloads.map(({ name }) => name).filter((name) => !mayStayPending(name, requirements)),
          fractions: [requirements.capacity, ...requirements.capacityWithout.map(({ fraction }) => fraction)],
        },
      }),
    ...(removesLostPods({ failures, actors }) && { hasStatefulSets: true }),
  };
}

/** A StatefulSet replaces the pod of a lost node only once the Pod object is gone. */
function removesLostPods({ failures, actors }: Pick<Model, "failures" | "actors">): boolean {
  return (
    failures.some(({ kind }) => hasTrait(kind, "removesPods")) ||
    actors.some(({ steps }) => steps.some(({ kind }) => kind === "outOfService" || kind === "deleteNode"))
  );
}
