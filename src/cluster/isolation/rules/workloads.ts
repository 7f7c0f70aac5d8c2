/**
 * Lists the workloads among a set of Kubernetes objects, and finds the workload to which an object belongs. A
 * workload is identified by the same key as in the results, such as `deployment/shop/web`.
 */

import type { LabelSelector, Labels } from "../../../kube/api/metadata.ts";
import type { KubernetesObject } from "../../../kube/api/objects.ts";
import type { PodSpec, PodTemplate } from "../../../kube/api/pods.ts";

import { isSandbox } from "../../../kube/api/runtime-classes.ts";
import {
  isWorkload,
  podSpecOf,
  subjectOf,
  withController,
  workloadSize,
} from "../../../kube/rules/workload-kinds.ts";

/** The label that the Job controller puts on its pods. */
const JOB_NAME = "batch.kubernetes.io/job-name";

export interface Workload {
  /** The identifier of the workload, for example `deployment/shop/web` or `arrival/batch`. */
  readonly key: string;
  /** Other keys that select this workload, such as `cronjob/shop/report` for each Job of that CronJob. */
  readonly aliases: readonly string[];
  readonly namespace: string;
  /** The labels of its pods. */
  readonly labels: Labels;
  /** The selector that distinguishes its pods within the namespace, or undefined if there is none. */
  readonly selector: LabelSelector | undefined;
  /**
   * The desired replica count. It is undefined for DaemonSets and for streams of pods that are created during
   * the run (arrival streams).
   */
  readonly replicas: number | undefined;
  readonly spec: PodSpec;
  /** Whether its pods run in a sandbox with their own kernel. */
  readonly sandboxed: boolean;
}

/**
 * Returns the workloads in input order. A workload is a pod or a controller object that no other object in
 * the list owns. As an exception, each Job of a CronJob is a workload of its own.
 */
export function workloadsOf(objects: readonly KubernetesObject[]): Workload[] {
  const resolver = new WorkloadResolver(objects);
  const sandboxes = new Set(
    objects.flatMap((object) =>
      object.kind === "RuntimeClass" && isSandbox(object) ? [object.metadata.name] : [],
    ),
  );
  return objects.flatMap((object): Workload[] => {
    const key = subjectOf(object);
    if (resolver.of(object) !== key) return [];
    const { runtimeClassName = "" } = podSpecOf(object) ?? {};
    const sandboxed = sandboxes.has(runtimeClassName);
    const common = {
      sandboxed,
      key,
      aliases: resolver.ownersOf(object),
      namespace: object.metadata.namespace,
    };
    if (object.kind === "Pod") {
      const { labels } = object.metadata;
      return [{ ...common, labels, selector: selectorOf(labels), replicas: 1, spec: object.spec }];
    }
    if (!isWorkload(object)) return [];
    const { controller, workload } = withController(object);
    const { labels, spec } = workload.template;
    const selector =
      controller === "Job" ? selectorOf({ [JOB_NAME]: workload.metadata.name }) : workload.selector;
    return [{ ...common, labels, selector, replicas: workloadSize(workload), spec }];
  });
}

/** Describes an arrival stream, whose pods are created one by one, as a workload. */
export function arrivingWorkload(name: string, namespace: string, template: PodTemplate): Workload {
  return {
    key: `arrival/${name}`,
    aliases: [],
    namespace,
    labels: template.labels,
    selector: selectorOf(template.labels),
    replicas: undefined,
    spec: template.spec,
    sandboxed: false,
  };
}

function selectorOf(matchLabels: Labels): LabelSelector | undefined {
  return Object.keys(matchLabels).length === 0 ? undefined : { matchLabels, matchExpressions: [] };
}

/** Finds the workload to which an object belongs, such as the Deployment of a pod in a snapshot. */
export class WorkloadResolver {
  readonly #byKey: ReadonlyMap<string, KubernetesObject>;

  constructor(objects: readonly KubernetesObject[]) {
    this.#byKey = new Map(objects.map((object) => [subjectOf(object), object]));
  }

  /** Returns the workload's key, or the object's own key if it has no owner. */
  of(object: KubernetesObject): string {
    const owners = this.#ownersOf(object);
    // Each Job of a CronJob is a separate workload.
    const topOwner = owners.filter(({ kind }) => kind !== "CronJob").at(-1);
    return subjectOf(topOwner ?? object);
  }

  /** Returns the keys of the object's owners, starting with the direct one. */
  ownersOf(object: KubernetesObject): string[] {
    return this.#ownersOf(object).map(subjectOf);
  }

  /**
   * Returns the object's chain of owners, starting with the direct one. The search stops at an ownership
   * cycle, which an input file may contain.
   */
  #ownersOf(object: KubernetesObject): KubernetesObject[] {
    const owners: KubernetesObject[] = [];
    for (let owner = this.#ownerOf(object); owner !== undefined; owner = this.#ownerOf(owner)) {
      if (owner === object || owners.includes(owner)) break;
      owners.push(owner);
    }
    return owners;
  }

  #ownerOf({ metadata }: KubernetesObject): KubernetesObject | undefined {
    for (const { kind, name, controller } of metadata.ownerReferences) {
      const owner = controller
        ? this.#byKey.get(subjectOf({ kind, metadata: { namespace: metadata.namespace, name } }))
        : undefined;
      if (owner !== undefined) return owner;
    }
    return undefined;
  }
}
