/**
 * Chooses the workloads, priorities and ClusterQueues whose waits are reported separately. The choice depends only on
 * the scenario, so every policy and replication measures the same subjects, and their runs can be paired.
 */

import { METRICS } from "../../base/metrics/metric-table.ts";
import { parseSubject } from "../../base/metrics/subject.ts";
import { namePattern } from "../../base/name-pattern.ts";
import type { Model, PolicyModel } from "../../cluster/model/model.ts";
import {
  isWorkload,
  ownerSubjectOf,
  podSpecOf,
  workloadKindOf,
  workloadSize,
} from "../../kube/rules/workload-kinds.ts";

/** Of each of the three kinds, at most this many subjects are reported unless the scenario names them. */
const SUBJECTS_MAX = 20;

/** Returns every workload, priority and ClusterQueue. The largest workloads and the highest priorities come first. */
export function waitSubjectsOf(
  { objects, arrivals }: Model,
  policies: readonly PolicyModel[],
): Record<"workload" | "priority" | "queue", string[]> {
  const sizes = new Map(arrivals.map(({ name }) => [`arrival/${name}`, Number.MAX_VALUE]));
  const specs = arrivals.flatMap(({ classes }) => classes.map(({ template }) => template.spec));
  for (const object of objects) {
    const spec = podSpecOf(object);
    if (spec === undefined) continue;
    specs.push(spec);
    // A snapshot also has the ReplicaSets and pods of its workloads.
    if (object.metadata.ownerReferences.some(({ kind }) => workloadKindOf(kind) !== undefined)) continue;
    const of = ownerSubjectOf(object);
    sizes.set(of, (sizes.get(of) ?? 0) + (isWorkload(object) ? (workloadSize(object) ?? 1) : 0));
  }
  const priorities = [...new Set(specs.map(({ priority = 0 }) => priority))].sort((a, b) => b - a);
  const queues = [objects, ...policies.map(({ kueue = [] }) => kueue)].flatMap((own) =>
    own.flatMap(({ kind, metadata }) => (kind === "ClusterQueue" ? `queue/${metadata.name}` : [])),
  );
  return {
    workload: [...sizes].sort(([, a], [, b]) => b - a).map(([of]) => of),
    priority: priorities.map((priority) => `priority/${priority}`),
    queue: [...new Set(queues)],
  };
}

/** Returns the workloads with a negative priority, which is how placeholder pods are deployed. */
export function placeholdersOf({ objects }: Model): string[] {
  return objects.filter((object) => (podSpecOf(object)?.priority ?? 0) < 0).map(ownerSubjectOf);
}

/** `named` are the metrics of the objectives, of `primary` and of `also`. */
export function withWaitSubjects(
  model: Model,
  policies: readonly PolicyModel[],
  named: readonly { readonly metric: string; readonly of?: string | undefined }[],
): Model {
  const patterns = named
    .filter(({ metric, of }) => of !== "*" && METRICS.Scenario.find(metric)?.subjects.includes("queue"))
    .map(({ of = "cluster" }) => namePattern(of));
  const waitSubjects = Object.values(waitSubjectsOf(model, policies)).flatMap((all) => {
    const usual = new Set(usualSubjects(all));
    return all.filter((of) => usual.has(of) || patterns.some((pattern) => pattern.test(of)));
  });
  return waitSubjects.length === 0 ? model : { ...model, metrics: { ...model.metrics, waitSubjects } };
}

/** A single subject would repeat the cluster's rows. Among too many, single Jobs and pods say the least. */
function usualSubjects(all: readonly string[]): readonly string[] {
  if (all.length <= SUBJECTS_MAX) return all.length > 1 ? all : [];
  return all.filter((of) => !["job", "pod"].includes(parseSubject(of).kind)).slice(0, SUBJECTS_MAX);
}
