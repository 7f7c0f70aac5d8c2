/** Whatever has pods, under the name that results give it, and which object belongs to which. */
import type {
  KubernetesObject,
  LabelSelector,
  Labels,
  PodSpec,
  PodTemplate,
} from "../../../kube/api/objects.js";

import { isSandbox } from "../../../kube/api/runtime-classes.js";
import {
  isWorkload,
  podSpecOf,
  subjectOf,
  withController,
  workloadSize,
} from "../../../kube/rules/workload-kinds.js";

/** Pods of a Job carry it. */
const JOB_NAME = "batch.kubernetes.io/job-name";

export interface Workload {
  /** `deployment/shop/web`, `arrival/batch`. */
  readonly key: string;
  /** Other names by which it can be meant: `cronjob/shop/report` for each of its Jobs. */
  readonly aliases: readonly string[];
  readonly namespace: string;
  /** Its pods'. */
  readonly labels: Labels;
  /** What tells its pods from all others in the namespace; undefined: nothing does. */
  readonly selector: LabelSelector | undefined;
  /** Pods asked for; undefined: as many as there are nodes, or as come. */
  readonly replicas: number | undefined;
  readonly spec: PodSpec;
  /** Its pods have a kernel of their own. */
  readonly sandboxed: boolean;
}

/** The workloads of some objects, in their order: those that no other one of them owns, and the Jobs of CronJobs. */
export function workloadsOf(objects: readonly KubernetesObject[]): Workload[] {
  const homes = new Homes(objects);
  const sandboxes = new Set(
    objects.flatMap((object) =>
      object.kind === "RuntimeClass" && isSandbox(object) ? [object.metadata.name] : [],
    ),
  );
  return objects.flatMap((object): Workload[] => {
    const key = subjectOf(object);
    if (homes.of(object) !== key) return [];
    const { runtimeClassName = "" } = podSpecOf(object) ?? {};
    const sandboxed = sandboxes.has(runtimeClassName);
    const own = { sandboxed, key, aliases: homes.ownersOf(object), namespace: object.metadata.namespace };
    if (object.kind === "Pod") {
      const { labels } = object.metadata;
      return [{ ...own, labels, selector: selectorOf(labels), replicas: 1, spec: object.spec }];
    }
    if (!isWorkload(object)) return [];
    const { controller, workload } = withController(object);
    const { labels, spec } = workload.template;
    const selector =
      controller === "Job" ? selectorOf({ [JOB_NAME]: workload.metadata.name }) : workload.selector;
    return [{ ...own, labels, selector, replicas: workloadSize(workload), spec }];
  });
}

/** A stream of pods that arrive one by one. */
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

/** Finds the workload that an object belongs to: a snapshot's pod belongs to its Deployment. */
export class Homes {
  readonly #byKey: ReadonlyMap<string, KubernetesObject>;

  constructor(objects: readonly KubernetesObject[]) {
    this.#byKey = new Map(objects.map((object) => [subjectOf(object), object]));
  }

  /** Key of the workload; the object's own where nothing owns it. */
  of(object: KubernetesObject): string {
    const owners = this.#ownersOf(object);
    // Each run of a CronJob is a workload of its own.
    const home = owners.filter(({ kind }) => kind !== "CronJob").at(-1);
    return subjectOf(home ?? object);
  }

  /** Keys of those that own it, from the nearest on. */
  ownersOf(object: KubernetesObject): string[] {
    return this.#ownersOf(object).map(subjectOf);
  }

  /** Objects that a file has own each other end the search. */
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
