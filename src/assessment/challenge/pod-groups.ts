/** Lists the sets of pods that must not be lost together, and what each needs in order to recover. */

import { namePattern } from "../../base/name-pattern.js";
import { groupedBy } from "../../base/units/lists.js";
import type { Model } from "../../cluster/model/model.js";
import { replicaRules } from "../../placement/pools/replica-rules.js";
import type { MovableWorkload } from "../../placement/sampling/started-cluster.js";
import type { Objective } from "../../scenario/objectives.js";

export interface VitalPods {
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

/** A store comes before its Services, and a Service before its workloads. `model` is that of one cluster. */
export function podGroups(
  model: Model,
  workloads: readonly MovableWorkload[],
  objectives: readonly Objective[],
): VitalPods[] {
  const endpoints = groupedBy(
    workloads.flatMap(({ name, services }) => services.map((service) => ({ name, service }))),
    ({ service }) => service,
  );
  const backendsOf = (service: string): string[] => endpoints.get(service)?.map(({ name }) => name) ?? [];
  const patterns = objectives.map(({ of }) => namePattern(of));
  const group = (of: string, own: readonly string[], isUsed: boolean) =>
    ({ id: of, of, kind: "pods", workloads: own, needed: 1, isUsed }) as const;
  const groups = [
    ...storeGroups(model),
    ...[...endpoints.keys()].flatMap((service) =>
      backendsOf(service).length > 1 ? group(`service/${service}`, backendsOf(service), true) : [],
    ),
    ...workloads.map(({ name, services, replicas }) => ({
      ...group(name, [name], services.length > 0 || patterns.some((one) => one.test(name))),
      replicas: replicas.length,
    })),
  ];
  const webhooks = model.objects
    .flatMap((one) => ("webhooks" in one ? one.webhooks : []))
    .flatMap(({ service, asksForNewPods }) =>
      service && asksForNewPods ? `${service.namespace}/${service.name}` : [],
    );
  const calls = groupedBy(model.discovery?.calls ?? [], ({ from }) => from);
  return groups.map((one) => {
    const called = one.workloads
      .flatMap((name) => calls.get(name) ?? [])
      .map(({ namespace, service }) => `${namespace}/${service}`);
    const needed = [...webhooks, ...called]
      .flatMap(backendsOf)
      .filter((name) => !one.workloads.includes(name));
    return { ...one, dependencies: new Set(needed) };
  });
}

/** The rules about the same pods form one group. Those that depend on the roles are left to the roles' own exposures. */
function storeGroups(model: Model): Omit<VitalPods, "dependencies">[] {
  const rules = replicaRules(model).filter(
    ({ keeps, pods }) => keeps !== "spread" && keeps !== "syncCopy" && !(keeps === "quorum" && pods),
  );
  return [...groupedBy(rules, ({ workloads, pods }) => `members ${workloads} ${pods}`)].flatMap(
    ([id, alike]) =>
      alike
        .toSorted((a, b) => b.needed - a.needed)
        .slice(0, 1)
        .map(({ of, workloads, pods, needed }) => ({
          id,
          of,
          workloads,
          pods,
          needed,
          kind: pods ? "shard" : "members",
          isUsed: true,
        })),
  );
}
