/**
 * Divides manifests into groups that can be simulated apart. Workloads are in one group if the fate of one can depend
 * on where the pods of another run: through a Service, a disruption budget, a volume, an affinity or an
 * application. A group's findings therefore do not change when other manifests do.
 */

import { sortTexts } from "../base/units/lists.ts";
import type { Model } from "../cluster/model/model.ts";
import type { KubernetesObject } from "../kube/api/objects.ts";
import { emptyPodSpec, podAffinityTermsOf } from "../kube/api/pods.ts";
import { RouteResolver } from "../kube/rules/mesh-routes.ts";
import { keepsRunning, ownersOf, PodIndex, type PodSource } from "../kube/rules/pod-index.ts";
import { topLevelObjects } from "../kube/rules/snapshot/workloads.ts";
import { podSpecOf, scaleTargetOf, subjectOf } from "../kube/rules/workload-kinds.ts";

export interface Group {
  /** The names of the workloads, and of the Services and other objects that belong to them. */
  readonly own: readonly string[];
  /** The operators that the group's applications need. They also have a group of their own. */
  readonly supporting: readonly string[];
}

export interface Grouping {
  readonly groups: readonly Group[];
  /** The workloads that each Service selects. */
  readonly backends: ReadonlyMap<string, readonly string[]>;
}

/** Objects of these kinds are only in the groups that they belong to. Each group gets all others that it may need. */
export const GROUPED_KINDS: ReadonlySet<KubernetesObject["kind"]> = new Set([
  "Service",
  "PodDisruptionBudget",
  "HorizontalPodAutoscaler",
  "PersistentVolumeClaim",
  "ResourceQuota",
  "Ingress",
  "HTTPRoute",
  "VirtualService",
  "DestinationRule",
  "MutatingWebhookConfiguration",
  "ValidatingWebhookConfiguration",
  "NetworkPolicy",
  "CronJob",
]);

export function groupsOf({ objects, applications = [] }: Model): Grouping {
  const workloads = topLevelObjects(objects).filter((object) => keepsRunning({ object, owner: object }));
  const names = new Set(workloads.map(subjectOf));
  const index = new PodIndex(objects);
  const sets = new DisjointSets();
  const backends = new Map<string, string[]>();
  for (const object of objects) {
    const related = relatedWorkloads(object, index, names);
    if (object.kind === "Service") backends.set(subjectOf(object), related);
    if (related.length > 0) sets.join([subjectOf(object), ...related]);
  }
  for (const workload of workloads) sets.join([subjectOf(workload), ...neighboursOf(workload, index)]);
  const operatorsOf = new Map(applications.map(({ name, operators }) => [name, operators]));
  for (const { members } of applications) sets.join(members.map(({ workload }) => workload));
  const attached = attachments(objects);
  const resolver = new RouteResolver(objects);
  for (const service of objects.filter((object) => object.kind === "Service")) {
    const name = subjectOf(service);
    const route = resolver.of(service, true);
    if (route.objects.length === 0) continue;
    sets.join([name, ...route.destinations.map((one) => subjectOf(one.service))]);
    attached.set(name, [...(attached.get(name) ?? []), ...route.objects.map(subjectOf)]);
  }
  const groups = sets.all().map((members): Group => {
    const own = sortTexts([...new Set([...members, ...members.flatMap((name) => attached.get(name) ?? [])])]);
    const operators = members.flatMap((name) => operatorsOf.get(name) ?? []);
    return { own, supporting: [...new Set(operators.filter((name) => !own.includes(name)))] };
  });
  return { groups, backends };
}

/** Returns the members of the groups that have or need one of these workloads. */
export function relatedTo(groups: readonly Group[], workloads: ReadonlySet<string>): Set<string> {
  const related = groups.filter(({ own, supporting }) =>
    [...own, ...supporting].some((name) => workloads.has(name)),
  );
  return new Set(related.flatMap(({ own }) => own));
}

/** Returns the `minReplicas` of each autoscaled workload. */
export function minimumReplicas(objects: readonly KubernetesObject[]): Map<string | undefined, number> {
  return new Map(
    objects.flatMap((one) =>
      one.kind === "HorizontalPodAutoscaler" ? [[scaleTargetOf(one), one.spec.minReplicas]] : [],
    ),
  );
}

function relatedWorkloads(
  object: KubernetesObject,
  index: PodIndex,
  workloads: ReadonlySet<string>,
): string[] {
  switch (object.kind) {
    case "Service":
      return workloadsOf(index.behind(object));
    case "PodDisruptionBudget":
      return workloadsOf(index.matching([object.metadata.namespace], object.selector));
    case "HorizontalPodAutoscaler":
      return [scaleTargetOf(object) ?? ""].filter((one) => workloads.has(one));
    default:
      return [];
  }
}

/** Returns the workloads that the placement rules of this one mention, and its claims. */
function neighboursOf(workload: KubernetesObject, index: PodIndex): string[] {
  const { namespace } = workload.metadata;
  const spec = podSpecOf(workload) ?? emptyPodSpec();
  const mentioned = [
    ...podAffinityTermsOf(spec).flatMap(({ labelSelector, namespaces, namespaceSelector }) =>
      index.matching(
        namespaceSelector ? index.namespaces : namespaces.length > 0 ? namespaces : [namespace],
        labelSelector,
      ),
    ),
    ...spec.topologySpreadConstraints.flatMap(({ labelSelector }) =>
      index.matching([namespace], labelSelector),
    ),
  ];
  const claims = spec.volumes.flatMap(({ claimName }) =>
    claimName === undefined ? [] : `persistentvolumeclaim/${namespace}/${claimName}`,
  );
  return [...workloadsOf(mentioned), ...claims];
}

function workloadsOf(pods: readonly PodSource[]): string[] {
  return ownersOf(pods.filter(keepsRunning)).map(subjectOf);
}

/** Returns the routes and webhooks of each Service. One of them can be in several groups without joining them. */
function attachments(objects: readonly KubernetesObject[]): Map<string, string[]> {
  const pairs = objects.flatMap((object) => {
    const services =
      object.kind === "Ingress" || object.kind === "HTTPRoute"
        ? [
            ...object.rules.flatMap(({ backends }) => backends.map(({ service }) => service)),
            ...(object.meshParents ?? []),
          ]
        : "webhooks" in object
          ? object.webhooks.flatMap(({ service }) => (service ? `${service.namespace}/${service.name}` : []))
          : [];
    return services.map((service) => ({ service: `service/${service}`, object: subjectOf(object) }));
  });
  return new Map(
    [...Map.groupBy(pairs, ({ service }) => service)].map(([service, own]) => [
      service,
      own.map(({ object }) => object),
    ]),
  );
}

class DisjointSets {
  readonly #parents = new Map<string, string>();

  join(names: readonly string[]): void {
    const roots = names.map((name) => this.#rootOf(name));
    for (const root of roots) this.#parents.set(root, roots[0] ?? root);
  }

  all(): string[][] {
    return [...Map.groupBy([...this.#parents.keys()], (name) => this.#rootOf(name)).values()];
  }

  #rootOf(name: string): string {
    let root = name;
    for (
      let parent = this.#parents.get(root) ?? root;
      parent !== root;
      parent = this.#parents.get(root) ?? root
    )
      root = parent;
    this.#parents.set(name, root);
    return root;
  }
}
