/** Reads the annotations that accept a finding, such as `seatrial.dev/accept-single-replica: REASON`. */

import { IMPORTANCE_LEVELS } from "../base/check/result.ts";
import { closestOf } from "../base/spelling.ts";
import { stopOnErrors, type Warn } from "../experiments/input/bad-input.ts";
import { groupOf, isCustomGroup } from "../kube/read/api-groups.ts";
import { Field, formatPath } from "../kube/read/field.ts";
import { identityOf } from "../kube/read/omissions.ts";
import { formatProblem, Problems } from "../kube/read/problems.ts";
import type { YamlDocument } from "../kube/read/yaml-document.ts";
import { controllerOf } from "../kube/rules/snapshot/controllers.ts";
import { subjectOf, workloadKindOf } from "../kube/rules/workload-kinds.ts";
import { ownerFinder } from "../remedies/manifests/owners.ts";
import { ANNOTATED_PLACES, ANNOTATION_IMPORTANCE } from "../scenario/importance/stated.ts";
import { readObjects } from "./cluster.ts";
import { type AcceptedPattern, oneLine } from "./config.ts";
import { RULE_NAMES } from "./rules/list.ts";
import { manifestsIn } from "./unread.ts";

const PREFIX = "seatrial.dev/accept-";
/** Also matches the likely misspellings, so that they are errors instead of having no effect. */
const INTENDED = /^(?=.*seatrial)(?=.*(?:^|[./])(?:accept|ignore))/i;
const INTENDED_IMPORTANCE = /^(?=.*seatrial)(?=.*(?:^|[./])(?:impor|critical|auxiliary))/i;

/** Throws `BadInput` if an annotation of the check is invalid, also that of the importance. */
export function annotatedAcceptances(documents: readonly YamlDocument[], warn?: Warn): AcceptedPattern[] {
  const problems = new Problems();
  const annotated = documents
    .flatMap((document) => manifestsIn(Field.root(document, problems)))
    .flatMap((manifest) => acceptancesIn(manifest).map((entry) => ({ entry, ...identityOf(manifest) })));
  stopOnErrors(problems);
  for (const problem of problems.list()) warn?.(formatProblem(problem));
  if (annotated.length === 0) return [];
  const targetsOf = targetFinder(documents);
  const entries = annotated.flatMap(({ entry, subject }): AcceptedPattern[] => {
    const patterns = targetsOf(subject);
    return patterns.length === 0 ? [] : [{ ...entry, field: "object", patterns }];
  });
  return [...Map.groupBy(entries, ({ rule, patterns }) => `${rule} ${patterns}`).values()].flatMap((same) =>
    same.slice(0, 1),
  );
}

function acceptancesIn(manifest: Field): Omit<AcceptedPattern, "field" | "patterns">[] {
  return ANNOTATED_PLACES.flatMap((place) => {
    // The manifest reader reports annotations that are not a mapping.
    const { value: annotations } = manifest
      .in(...place, "annotations")
      .collectProblems((all) => all.entries());
    return annotations.flatMap(([key]) => {
      if (INTENDED_IMPORTANCE.test(key)) validateImportance(manifest, [...place, "annotations"], key);
      if (!INTENDED.test(key)) return [];
      const field = manifest.in(...place, "annotations", key);
      const rule = RULE_NAMES.find((name) => key === PREFIX + name);
      const reason = typeof field.value === "string" ? oneLine(field.value) : "";
      if (rule === undefined) {
        const meant = closestOf(key.replace(/^.*\/(accept\w*[-.])?/, ""), RULE_NAMES);
        field.problem(`expected ${PREFIX} and the name of a rule, such as ${PREFIX}single-replica`, {
          hideValue: true,
          suggestion: meant && PREFIX + meant,
        });
      } else if (/^(true|false|yes|no|)$/i.test(reason))
        field.problem("expected the reason why the finding is accepted");
      else return [{ rule, reason, file: field.file, line: field.line(), path: formatPath(field.path()) }];
      return [];
    });
  });
}

function validateImportance(manifest: Field, annotations: readonly string[], key: string): void {
  const field = manifest.in(...annotations, key);
  const { kind } = identityOf(manifest);
  const mayHavePods =
    ["Service", "Pod"].includes(kind) ||
    workloadKindOf(kind) !== undefined ||
    isCustomGroup(groupOf(manifest.at("apiVersion").value));
  if (key !== ANNOTATION_IMPORTANCE)
    field.problem(`expected the annotation ${ANNOTATION_IMPORTANCE}`, { hideValue: true });
  else if (mayHavePods) field.oneOf(IMPORTANCE_LEVELS);
  // A chart can give all its objects the same annotations, so this is no error.
  else
    field.problem("it has an effect only on a Service or a workload", {
      warning: "otherCommand",
      hideValue: true,
    });
}

/**
 * Returns a function that names the objects for which a manifest's annotations count. A custom resource stands for
 * the workloads and Services that its operator creates. A pod or a ReplicaSet has only a copy of its controller's
 * annotations, which may be out of date, so it counts only if the input lacks that controller.
 */
function targetFinder(documents: readonly YamlDocument[]): (manifest: string) => string[] {
  const { objects, fields } = readObjects(documents);
  const ownerOf = ownerFinder(objects);
  const owners = new Map(objects.map((object) => [subjectOf(object), ownerOf(object)]));
  const origins = [...fields].flatMap(([object, field]) => {
    const controller = controllerOf(object.metadata);
    const above =
      controller && `${controller.kind.toLowerCase()}/${object.metadata.namespace}/${controller.name}`;
    return [identityOf(field.manifest()).subject, above].map((origin) => ({
      origin,
      owner: ownerOf(object),
    }));
  });
  const created = Map.groupBy(origins, ({ origin }) => origin);
  return (manifest) => {
    const owner = owners.get(manifest);
    if (owner === undefined)
      return [...new Set([manifest, ...(created.get(manifest) ?? []).map((one) => one.owner)])];
    return owner !== manifest && owners.has(owner) ? [] : [owner];
  };
}
