/** Enforces isolation rules by adding the corresponding Kubernetes fields to objects and nodes. */

import type { PriorityClass } from "../../../kube/api/disruptions.ts";
import { newMetadata } from "../../../kube/api/metadata.ts";
import type { ResourceQuota } from "../../../kube/api/namespaces.ts";
import type { KubernetesObject } from "../../../kube/api/objects.ts";
import type { PodTemplate } from "../../../kube/api/pods.ts";
import { isSandbox } from "../../../kube/api/runtime-classes.ts";
import type { Taint } from "../../../kube/api/tolerations.ts";
import { isWorkload } from "../../../kube/rules/workload-kinds.ts";
import { compileNodeSelectorTerms, type NodePredicate } from "../../../policies/framework/node-selector.ts";
import type { TopologyNode } from "../../../topology/topology.ts";
import { fieldsOf, type PodFields, taintOf, withFields } from "./fields.ts";
import type { IsolationRule } from "./rules.ts";
import { type Workload, WorkloadResolver, workloadsOf } from "./workloads.ts";

/**
 * A stream of pods that are created during the run (an arrival stream), described as a workload, with its pod
 * template.
 */
export interface Arriving {
  readonly workload: Workload;
  readonly template: PodTemplate;
}

export class Enforcement {
  /**
   * The isolation rules, with the RuntimeClass rules first. The order matters because a rule that forbids
   * sharing a kernel depends on which workloads run in a sandbox.
   */
  readonly #rules: readonly IsolationRule[];
  readonly #fields = new Map<string, readonly PodFields[]>();
  /** The PersistentVolumeClaims that must have a single writer. */
  readonly #claims = new Set<string>();
  readonly #resolver: WorkloadResolver;
  readonly #taints: readonly { readonly taint: Taint; readonly on: NodePredicate }[];

  constructor(rules: readonly IsolationRule[], objects: readonly KubernetesObject[]) {
    const isClass = ({ demand }: IsolationRule): boolean => demand.kind === "runtimeClass";
    this.#resolver = new WorkloadResolver(objects);
    this.#rules = [...rules.filter(isClass), ...rules.filter((rule) => !isClass(rule))];
    for (const workload of workloadsOf(objects)) {
      const fields = this.#fieldsFor(workload);
      if (fields.length > 0) this.#fields.set(workload.key, fields);
      if (!this.#rules.some((rule) => isWriterRule(rule) && rule.of.includes(workload.key))) continue;
      for (const { claimName } of workload.spec.volumes) {
        if (claimName !== undefined) this.#claims.add(`${workload.namespace}/${claimName}`);
      }
    }
    this.#taints = rules.flatMap((rule) =>
      rule.demand.kind === "exclusive" ? [{ taint: taintOf(rule), on: matching(rule.demand.where) }] : [],
    );
  }

  /** Returns the object with the rules applied, or the same instance if no rule concerns it. */
  object(object: KubernetesObject): KubernetesObject {
    if (object.kind === "PersistentVolumeClaim") {
      const { namespace, name } = object.metadata;
      if (!this.#claims.has(`${namespace}/${name}`)) return object;
      return { ...object, spec: { ...object.spec, accessModes: ["ReadWriteOncePod"] } };
    }
    const fields = this.#fields.get(this.#resolver.of(object));
    if (fields === undefined) return object;
    if (object.kind === "Pod") return { ...object, spec: fields.reduce(withFields, object.spec) };
    return isWorkload(object) ? { ...object, template: templateWithFields(object.template, fields) } : object;
  }

  /** Returns the additional objects that the rules need: PriorityClasses and the tenants' ResourceQuotas. */
  added(): (PriorityClass | ResourceQuota)[] {
    const classes = [...this.#fields.values()]
      .flat()
      .flatMap(({ priorityClass }) => (priorityClass === undefined ? [] : [priorityClass]));
    return [...new Map(classes.map((one) => [one.metadata.name, one])).values(), ...this.#quotas()];
  }

  #quotas(): ResourceQuota[] {
    return this.#rules.flatMap(({ name, level, demand }) => {
      if (demand.kind !== "atMost" || level === "preferred") return [];
      const hard = demand.amounts.map(({ resource, amount }) => {
        return [resource === "pods" ? resource : `requests.${resource}`, amount] as const;
      });
      return [
        {
          kind: "ResourceQuota" as const,
          metadata: newMetadata(`isolation-${name}`, { namespace: demand.namespace }),
          hard: Object.fromEntries(hard),
          scopes: [],
        },
      ];
    });
  }

  template({ workload, template }: Arriving): PodTemplate {
    const fields = this.#fieldsFor(workload);
    return fields.length === 0 ? template : templateWithFields(template, fields);
  }

  node(node: TopologyNode): TopologyNode {
    const added = this.#taints.filter(({ on }) => on(node)).map(({ taint }) => taint);
    return added.length === 0 ? node : { ...node, taints: [...node.taints, ...added] };
  }

  #fieldsFor(workload: Workload): PodFields[] {
    let { sandboxed } = workload;
    return this.#rules
      .filter(({ of }) => of.includes(workload.key))
      .map((rule) => {
        const { demand, level } = rule;
        if (demand.kind === "runtimeClass" && level === "required")
          sandboxed = isSandbox(demand.runtimeClass);
        return fieldsOf(rule, { ...workload, sandboxed });
      });
  }
}

function isWriterRule({ demand, level }: IsolationRule): boolean {
  return demand.kind === "writer" && level === "required";
}

function templateWithFields(template: PodTemplate, fields: readonly PodFields[]): PodTemplate {
  return { ...template, spec: fields.reduce(withFields, template.spec) };
}

/** Returns a predicate for the nodes that satisfy all the requirements. */
export function matching(
  matchExpressions: Parameters<typeof compileNodeSelectorTerms>[0][number]["matchExpressions"],
): NodePredicate {
  return compileNodeSelectorTerms([{ matchExpressions, matchFields: [] }]);
}
