/** Finds what may need capacity in the cluster although a plan cannot count it. */
import { groupedBy } from "../../base/units/lists.js";
import { listText } from "../../base/words.js";
import type { KubernetesObject } from "../../kube/api/objects.js";
import { ANNOTATION_POD_ADDITIONS } from "../../kube/api/well-known.js";
import type { Field } from "../../kube/read/field.js";
import { Problems } from "../../kube/read/problems.js";
import { asksForInjection } from "../../kube/read/unmodelled-meshes.js";
import { withinQuotas } from "../../kube/rules/admission.js";
import { isWorkload } from "../../kube/rules/workload-kinds.js";
import type { OpenedScenario } from "../input/open-scenario.js";
import { writtenManifests } from "../input/written-manifests.js";

/** Returns a phrase for each cause, such as `the containers that are injected into shop/web`. */
export function uncountedOf(
  { parsed, from }: OpenedScenario,
  objects: readonly KubernetesObject[],
): string[] {
  const problems = new Problems();
  const resized: string[] = [];
  const claims = (object: Field, kind: string): boolean => {
    if (kind !== "VerticalPodAutoscaler") return false;
    // YAML 1.1 reads an unquoted Off as false.
    const isOff = /^(?:Off|false)$/.test(String(object.in("spec", "updatePolicy", "updateMode").value));
    const namespace = object.in("metadata", "namespace").stringOr("default");
    if (!isOff) resized.push(`${namespace}/${object.in("spec", "targetRef", "name").stringOr("")}`);
    return true;
  };
  writtenManifests(parsed, from, problems, { claims, listsOmissions: true });
  const missing = problems
    .list()
    .flatMap(({ omissions = [] }) => omissions)
    .filter(({ type, kind = "" }) => type === "workload" || type === "source" || JOB_SOURCES.includes(kind));
  const namespaces = groupedBy(
    objects.filter(({ kind }) => kind === "Namespace"),
    ({ metadata }) => metadata.name,
  );
  const unseen = objects
    .filter(isWorkload)
    .filter(({ metadata }) => !(ANNOTATION_POD_ADDITIONS in metadata.annotations))
    .filter((workload) => !("replicas" in workload) || workload.replicas > 0);
  const nameOf = ({ metadata }: KubernetesObject): string => `${metadata.namespace}/${metadata.name}`;
  const injected = unseen.filter(({ metadata, template }) =>
    asksForInjection(template, namespaces.get(metadata.namespace)?.[0]?.metadata),
  );
  const quotas = new Set<string>();
  withinQuotas(objects, (_, quota) => quotas.add(nameOf(quota)));
  const causes: [what: string, names: string[]][] = [
    ["the containers that a webhook injects into", injected.map(nameOf)],
    [
      "the requests that a VerticalPodAutoscaler sets for",
      unseen.map(nameOf).filter((one) => resized.includes(one)),
    ],
    ["the pods that exceed the ResourceQuota", [...quotas]],
    ["the pods of", [...new Set(missing.map(({ subject }) => subject))]],
  ];
  return causes.flatMap(([what, names]) => (names.length === 0 ? [] : `${what} ${listText(names)}`));
}

const JOB_SOURCES = ["CronJob", "ScaledJob"];
