/** Finds the pods that a selector matches before any pod exists, from the templates and the bare pods of the input. */

import type { LabelSelector, Labels } from "../api/metadata.ts";
import type { KubernetesObject } from "../api/objects.ts";
import { isTerminal, type PodTemplate } from "../api/pods.ts";
import { compileLabelSelector } from "../api/selectors.ts";
import type { Service } from "../api/services.ts";
import { statefulPodLabels, statefulPodName } from "./desired-pods.ts";
import { topControllers } from "./snapshot/workloads.ts";
import { isWorkload, managedBy } from "./workload-kinds.ts";

/** A pod, or the pods of a template. */
export interface PodSource extends PodTemplate {
  /** The Pod, or the object that has the template. */
  readonly object: KubernetesObject;
  /** The topmost controller of `object`, or else `object` itself. */
  readonly owner: KubernetesObject;
}

/** A selector that names a label is tested only against the pods that have that label. */
export class PodIndex {
  readonly namespaces: readonly string[];
  /** By `NAMESPACE` and by `NAMESPACE/KEY=VALUE`. */
  readonly #sources = new Map<string, PodSource[]>();

  constructor(objects: readonly KubernetesObject[]) {
    const controllerAbove = topControllers(objects);
    const namespaces = new Set<string>();
    for (const object of objects) {
      const { namespace } = object.metadata;
      for (const template of templatesOf(object)) {
        namespaces.add(namespace);
        const source = { ...template, object, owner: controllerAbove(object) ?? object };
        for (const key of keysOf(namespace, template.labels)) {
          const sources = this.#sources.getOrInsert(key, []);
          sources.push(source);
        }
      }
    }
    this.namespaces = [...namespaces];
  }

  inNamespace(namespace: string): readonly PodSource[] {
    return this.#sources.get(namespace) ?? [];
  }

  matching(namespaces: readonly string[], selector: LabelSelector | undefined): PodSource[] {
    if (selector === undefined) return [];
    const matches = compileLabelSelector(selector);
    return namespaces.flatMap((namespace) => {
      const [fewest = []] = keysOf(namespace, selector.matchLabels)
        .map((key) => this.#sources.get(key) ?? [])
        .sort((a, b) => a.length - b.length);
      return fewest.filter(({ labels }) => matches(labels));
    });
  }

  /** Returns the pods that the Service selects and that keep running. */
  behind({ metadata, selector = {}, type }: Service): PodSource[] {
    if (type === "ExternalName" || Object.keys(selector).length === 0) return [];
    const all = this.matching([metadata.namespace], { matchLabels: selector, matchExpressions: [] });
    return all.filter(keepsRunning);
  }
}

/** False for the pods of a Job and for pods that have ended. A workload may still be scaled to zero. */
export function keepsRunning({ object, owner }: Pick<PodSource, "object" | "owner">): boolean {
  if (managedBy("Job", owner) !== undefined) return false;
  if (object.kind !== "Pod") return isWorkload(object);
  return (
    (object.spec.restartPolicy === "Always" || object.status.phase === "Running") &&
    !isTerminal(object.status)
  );
}

export function ownersOf(sources: readonly PodSource[]): KubernetesObject[] {
  return [...new Set(sources.map(({ owner }) => owner))];
}

function keysOf(namespace: string, labels: Labels): string[] {
  return [namespace, ...Object.entries(labels).map(([key, value]) => `${namespace}/${key}=${value}`)];
}

/** A selector that names a single pod beyond this ordinal finds nothing. The limit bounds the size of the index. */
const ORDINALS_MAX = 10_000;

function templatesOf(object: KubernetesObject): PodTemplate[] {
  if (object.kind === "CronJob") return [object.jobTemplate.template];
  if (object.kind === "Pod") {
    const { labels, annotations } = object.metadata;
    return [{ labels, annotations, spec: object.spec }];
  }
  const set = managedBy("StatefulSet", object);
  if (set === undefined) return isWorkload(object) ? [object.template] : [];
  // Each pod of a StatefulSet also has labels with its name and its ordinal.
  return Array.from({ length: Math.min(ORDINALS_MAX, Math.max(1, set.replicas)) }, (_, ordinal) => ({
    ...set.template,
    labels: statefulPodLabels(set.template, statefulPodName(set.metadata.name, ordinal), ordinal),
  }));
}
