/**
 * Lists the required rules that can cost nodes, and returns a cluster without some of them.
 *
 * The rules of `spec.isolation` are already merged into the pods, and can overlap with each other and with the manifests.
 * Removing one therefore starts from the pods as they are written, and enforces the other rules again. For example, two
 * rules that both keep `pay` apart from `guest` give one anti-affinity term, which stays until both are removed.
 */
import { isDeepEqual } from "../base/units/plain-data.ts";
import { Enforcement } from "../cluster/isolation/rules/enforce.ts";
import { taintOf } from "../cluster/isolation/rules/fields.ts";
import type { IsolationDemand, IsolationRule } from "../cluster/isolation/rules/rules.ts";
import { WorkloadResolver, workloadsOf } from "../cluster/isolation/rules/workloads.ts";
import type { Model, PolicyModel } from "../cluster/model/model.ts";
import type { KubernetesObject } from "../kube/api/objects.ts";
import type { PodSpec } from "../kube/api/pods.ts";
import { podSpecOf, subjectOf, withPodSpec } from "../kube/rules/workload-kinds.ts";
import type { PlanCluster } from "../placement/pools/plan-cluster.ts";
import { hasRequiredSpread, withPreferredSpread } from "./rules.ts";

/** An entry of `spec.isolation`, or the required pod anti-affinity or topology spread in a workload's manifest. */
export interface RemovableRule {
  readonly kind: "isolation" | "antiAffinity" | "spread";
  /** The name of the entry, or the workload, such as `deployment/shop/web`. */
  readonly name: string;
}

/** `between` separates different workloads, and `within` the replicas of one. The others place no pod. */
const SEPARATES: Readonly<Record<IsolationDemand["kind"], "between" | "within" | undefined>> = {
  spread: "within",
  survivors: "within",
  apart: "within",
  apartFrom: "between",
  kernel: "between",
  only: "between",
  exclusive: "between",
  preemption: "between",
  runtimeClass: "between",
  atMost: undefined,
  compute: undefined,
  writer: undefined,
  security: undefined,
};

export class RemovableRules {
  /** The entries of `spec.isolation` come first, and then the workloads with the most replicas. */
  readonly all: readonly RemovableRule[];
  readonly #enforced: readonly IsolationRule[];
  readonly #written: readonly KubernetesObject[];

  /** `without` is that of the policy, whose rules are not enforced. */
  constructor(
    { objects, isolation }: Pick<Model, "objects" | "isolation">,
    without: PolicyModel["without"] = [],
  ) {
    this.#enforced = (isolation?.rules ?? []).filter(
      ({ name }) => !without.includes("isolation") && !without.includes(`isolation/${name}`),
    );
    this.#written = isolation?.plain?.objects ?? objects;
    const ofIsolation = this.#enforced
      .filter(({ level, demand }) => level === "required" && SEPARATES[demand.kind] !== undefined)
      .map(({ name }): RemovableRule => ({ kind: "isolation", name }));
    const ofManifests = workloadsOf(this.#written)
      .sort((a, b) => (b.replicas ?? 0) - (a.replicas ?? 0) || (a.key < b.key ? -1 : 1))
      .flatMap(({ key: name, spec }): RemovableRule[] => [
        ...(spec.affinity?.podAntiAffinity?.required.length ? [{ kind: "antiAffinity", name } as const] : []),
        ...(hasRequiredSpread(spec) ? [{ kind: "spread", name } as const] : []),
      ]);
    this.all = [...ofIsolation, ...ofManifests];
  }

  /** Returns the workloads whose own replicas the rule may keep apart. */
  spreadBy({ kind, name }: RemovableRule): readonly string[] {
    if (kind !== "isolation") return [name];
    return this.#enforced.flatMap((rule) =>
      rule.name === name && SEPARATES[rule.demand.kind] === "within" ? rule.of : [],
    );
  }

  /** `cluster` has the workloads of the model, in any size. */
  without(removed: readonly RemovableRule[], cluster: PlanCluster): PlanCluster {
    const isRemoved = (kind: RemovableRule["kind"], name: string): boolean =>
      removed.some((rule) => rule.kind === kind && rule.name === name);
    const resolver = new WorkloadResolver(this.#written);
    const written = this.#written.map((object) => {
      const [spec, workload] = [podSpecOf(object), resolver.of(object)];
      if (spec === undefined) return object;
      const spread = isRemoved("spread", workload) ? withPreferredSpread(spec) : spec;
      return withPodSpec(object, isRemoved("antiAffinity", workload) ? withoutAntiAffinity(spread) : spread);
    });
    const kept = this.#enforced.filter(({ name }) => !isRemoved("isolation", name));
    const enforcement = new Enforcement(kept, written);
    const relaxed = new Map(
      written.map((object) => [subjectOf(object), podSpecOf(enforcement.object(object))]),
    );
    // A taint that every pod tolerates is as good as none, so the nodes can stay as they are.
    const tolerations = this.#enforced
      .filter((rule) => rule.demand.kind === "exclusive" && !kept.includes(rule))
      .map((rule) => ({ ...taintOf(rule), operator: "Exists" as const }));
    const objects = cluster.objects.map((object) => {
      const [sized, unsized] = [podSpecOf(object), relaxed.get(subjectOf(object))];
      if (sized === undefined || unsized === undefined) return object;
      const { containers, initContainers, resources, schedulerName } = sized;
      const spec: PodSpec = {
        ...unsized,
        containers,
        initContainers,
        schedulerName,
        ...(resources && { resources }),
        tolerations: [...unsized.tolerations, ...tolerations],
      };
      // Another template would give the pods other names, and so another order.
      return isDeepEqual(spec, sized) ? object : withPodSpec(object, spec);
    });
    return cluster.with({ objects });
  }
}

function withoutAntiAffinity(spec: PodSpec): PodSpec {
  const preferred = spec.affinity?.podAntiAffinity?.preferred ?? [];
  return { ...spec, affinity: { ...spec.affinity, podAntiAffinity: { required: [], preferred } } };
}
