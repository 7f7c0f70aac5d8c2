/** The workloads that can be part of an application, with the text that profiles are matched against. */

import type { Labels } from "../../kube/api/metadata.ts";
import type { KubernetesObject } from "../../kube/api/objects.ts";
import { compileMatchLabels } from "../../kube/api/selectors.ts";
import type { Service } from "../../kube/api/services.ts";
import { isUnmanagedPod, type PodConfiguration } from "../../kube/read/pod-configuration.ts";
import { isScalable, podSpecOf, subjectOf, workloadKindOf } from "../../kube/rules/workload-kinds.ts";
import { LISTS_ITS_MEMBERS, listsItsMembers } from "./peers.ts";
import { SettingsReader } from "./settings/reader.ts";

export interface Workload {
  readonly object: KubernetesObject;
  /** `kind/namespace/name` */
  readonly subject: string;
  readonly namespace: string;
  readonly replicas: number;
  /** The labels of its pods. */
  readonly labels: Labels;
  /** The images of its containers, without tags and digests. */
  readonly images: readonly string[];
  /** Whether its pods keep their identity: it is a StatefulSet, or a pod of an operator. */
  readonly isStateful: boolean;
  /** The subject of the workload or, for an operator's pod, a name for its owner. */
  readonly owner: string;
  /**
   * The lines of {@link PodConfiguration.linesOf}, after `label KEY=VALUE` lines and the ports that Services target.
   * {@link LISTS_ITS_MEMBERS} follows if it applies.
   */
  configuration(): string;
  /** All workloads of a scenario share it. */
  readonly reader: SettingsReader;
}

export function workloadsOf(
  objects: readonly KubernetesObject[],
  configuration: PodConfiguration,
): Workload[] {
  const services = Map.groupBy(
    objects.filter((object) => object.kind === "Service"),
    ({ metadata }) => metadata.namespace,
  );
  const reader = new SettingsReader(objects, configuration);
  return objects.flatMap((object): Workload[] => {
    const { namespace, ownerReferences } = object.metadata;
    const isOwn =
      isScalable(object) && ownerReferences.every(({ kind }) => workloadKindOf(kind) === undefined);
    if (!isOwn && !isUnmanagedPod(object)) return [];
    const subject = subjectOf(object);
    const { labels } = isScalable(object) ? object.template : object.metadata;
    // A static pod, such as the control plane's etcd, is owned by its Node.
    const operator = object.kind === "Pod" ? ownerReferences.find(({ kind }) => kind !== "Node") : undefined;
    let text: string | undefined;
    const lines = (): string[] => [
      ...Object.keys(labels)
        .sort()
        .map((key) => `label ${key}=${labels[key]}`),
      ...(services.get(namespace) ?? []).flatMap((service) => portLines(service, labels)),
      ...configuration.linesOf(object),
      ...(object.kind === "StatefulSet" ? rackLines(object, configuration) : []),
    ];
    return [
      {
        object,
        subject,
        reader,
        namespace,
        replicas: isScalable(object) ? object.replicas : 1,
        labels,
        images: (podSpecOf(object)?.containers ?? []).map(({ image }) =>
          image.replace(/(:[^:/@]*)?(@.*)?$/, ""),
        ),
        isStateful: workloadKindOf(object.kind)?.controller === "StatefulSet" || operator !== undefined,
        owner: operator === undefined ? subject : `${operator.kind}/${namespace}/${operator.name}`,
        configuration() {
          text ??= withMembers(object, lines()).join("\n");
          return text;
        },
      },
    ];
  });
}

/** Bitnami's chart for Kafka sets the rack in the script of an init container. */
function rackLines(object: KubernetesObject, configuration: PodConfiguration): string[] {
  return configuration
    .settingsOf(object)
    .flatMap(({ isForStart, text }) => (isForStart && text.match(/^[^#\n]*broker[._]rack.*/gim)) || []);
}

function withMembers(object: KubernetesObject, lines: readonly string[]): readonly string[] {
  const isListed =
    object.kind === "StatefulSet" && listsItsMembers(object.metadata.name, object.replicas, lines);
  return isListed ? [...lines, LISTS_ITS_MEMBERS] : lines;
}

function portLines({ selector = {}, ports }: Service, labels: Labels): string[] {
  if (Object.keys(selector).length === 0 || !compileMatchLabels(selector)(labels)) return [];
  return ports.map(({ port, targetPort }) => `port ${typeof targetPort === "number" ? targetPort : port}`);
}

/** Each compilation of a scenario tries the patterns of all profiles on every workload. */
const COMPILED_PATTERNS = new Map<string, RegExp>();

/** Patterns ignore case, and `^` and `$` match at every line. */
export function search(pattern: string, text: string): RegExpExecArray | null {
  const compiled = COMPILED_PATTERNS.getOrInsertComputed(pattern, () => new RegExp(pattern, "im"));
  return compiled.exec(text);
}

export function hasImage({ images }: Workload, pattern: string): boolean {
  return images.some((image) => search(pattern, image) !== null);
}

/** Returns the key of the first of these `key=value` labels that is present. */
export function keyOfAny(labels: Labels, wanted: readonly string[] = []): string | undefined {
  return Object.keys(labels).find((key) => wanted.includes(`${key}=${labels[key]}`));
}
