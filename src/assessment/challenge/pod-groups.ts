/**
 * Lists the groups of pods that must not be lost together, and what each needs in order to recover.
 *
 * A pod can be in several groups. For example, the three pods of a ZooKeeper StatefulSet are the members of a store, of which
 * two must survive, and also the pods of a workload, of which one must.
 */

import { present } from "../../base/assert.ts";
import { namePattern } from "../../base/name-pattern.ts";
import type { Model } from "../../cluster/model/model.ts";
import { type ReplicaRule, replicaRules } from "../../placement/pools/replica-rules.ts";
import type { MovableWorkload } from "../../placement/sampling/started-cluster.ts";
import type { Objective } from "../../scenario/objectives.ts";

export interface VitalPods {
  /** It is unique within a cluster, unlike `of`. */
  readonly id: string;
  readonly of: string;
  readonly kind: "pods" | "members" | "shard";
  readonly workloads: readonly string[];
  /** The names of the pods, if it has only some of the workloads' pods. */
  readonly pods?: readonly string[] | undefined;
  /** Set for the pods of one workload. It includes those that are Pending. */
  readonly replicas?: number;
  /** How many must survive. */
  readonly needed: number;
  /** False if no Service or objective is about them. */
  readonly isUsed: boolean;
  /** The workloads behind the admission webhooks, and behind the Services that it calls. */
  readonly dependencies: ReadonlySet<string>;
}

type GroupMembers = Omit<VitalPods, "dependencies">;

/** The workloads behind each Service, by its namespace and name. */
type BackendsByService = ReadonlyMap<string, readonly string[]>;

/**
 * `model` is that of one cluster. A store comes before its Services, and a Service before its workloads, because a miss is
 * blamed on the first of them.
 */
export function podGroups(
  model: Model,
  workloads: readonly MovableWorkload[],
  objectives: readonly Objective[],
): VitalPods[] {
  const backends = backendsByService(workloads);
  const webhookServices = webhookServicesOf(model);
  const callsByWorkload = Map.groupBy(model.discovery?.calls ?? [], ({ from }) => from);
  const groups = [
    ...storeGroups(model),
    ...serviceGroups(backends),
    ...workloadGroups(workloads, objectives),
  ];
  return groups.map((group) => {
    const calledServices = group.workloads
      .flatMap((workload) => callsByWorkload.get(workload) ?? [])
      .map(({ namespace, service }) => `${namespace}/${service}`);
    const dependencies = [...webhookServices, ...calledServices]
      .flatMap((service) => backends.get(service) ?? [])
      .filter((workload) => !group.workloads.includes(workload));
    return { ...group, dependencies: new Set(dependencies) };
  });
}

function backendsByService(workloads: readonly MovableWorkload[]): BackendsByService {
  const backends = new Map<string, string[]>();
  for (const { name, services } of workloads)
    for (const service of services) backends.getOrInsert(service, []).push(name);
  return backends;
}

/** Returns the Services that the API server calls before it admits a new pod, or a write of the controllers. */
function webhookServicesOf({ objects }: Model): string[] {
  return objects
    .flatMap((object) => ("webhooks" in object ? object.webhooks : []))
    .flatMap(({ service, asksForNewPods, otherWrites }) =>
      service && (asksForNewPods || otherWrites) ? `${service.namespace}/${service.name}` : [],
    );
}

/** The rules about the same pods form one group, which needs as many as the strictest of them. */
function storeGroups(model: Model): GroupMembers[] {
  const rules = replicaRules(model).filter((rule) => rule.keeps !== "spread" && !dependsOnRoles(rule));
  const rulesByPods = Map.groupBy(rules, ({ workloads, pods }) => `members ${workloads} ${pods}`);
  return Array.from(rulesByPods, ([id, rulesOfPods]) => {
    const [strictest] = rulesOfPods.toSorted((a, b) => b.needed - a.needed);
    const { of, workloads, pods, needed } = present(strictest, "a group has a rule");
    return { id, of, workloads, pods, needed, kind: pods ? "shard" : "members", isUsed: true };
  });
}

/** Roles move between pods, so role-exposures.ts screens them in each placement. */
function dependsOnRoles({ keeps, pods }: ReplicaRule): boolean {
  return keeps === "syncCopy" || (keeps === "quorum" && pods !== undefined);
}

/** A Service with a single workload needs no group, because that workload has one. */
function serviceGroups(backends: BackendsByService): GroupMembers[] {
  return [...backends]
    .filter(([, workloads]) => workloads.length > 1)
    .map(([service, workloads]) => {
      const of = `service/${service}`;
      return { id: of, of, kind: "pods", workloads, needed: 1, isUsed: true };
    });
}

function workloadGroups(
  workloads: readonly MovableWorkload[],
  objectives: readonly Objective[],
): GroupMembers[] {
  const subjectsOfObjectives = objectives.map(({ of }) => namePattern(of));
  return workloads.map(({ name, services, replicas }) => ({
    id: name,
    of: name,
    kind: "pods",
    workloads: [name],
    replicas: replicas.length,
    needed: 1,
    isUsed: services.length > 0 || subjectsOfObjectives.some((pattern) => pattern.test(name)),
  }));
}
