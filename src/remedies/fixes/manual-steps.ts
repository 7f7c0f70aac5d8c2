/**
 * Applying the edited files is not always enough. The API server refuses to update some fields, and accepts others without
 * bringing them to the running pods. Both follow from the edits alone: an edit below `parameters` of a StorageClass gives
 * the step to delete that class, whichever fix has made it.
 *
 * The steps of several changes are printed one after the other, so each says whether it comes before or after the apply.
 */
import { valueAt } from "../../base/units/plain-data.ts";
import { listText } from "../../base/words.ts";
import type { Mapping } from "../../kube/read/operators/manifest.ts";
import { changesPods, type Edit } from "../manifests/edits.ts";
import type { EditedFiles } from "./files.ts";
import type { Change } from "./fix.ts";

export const BEFORE = "Before you apply the files,";
export const AFTER = "After you apply the files,";
export const SCENARIO_ONLY = "The patch changes this only in the scenario.";

/**
 * By `Kind.group`. The sources are ValidateStatefulSetUpdate, ValidateJobSpecUpdate and ValidateStorageClassUpdate in
 * Kubernetes' pkg/apis.
 */
const IMMUTABLE_FIELDS: Readonly<Record<string, readonly string[]>> = {
  "StatefulSet.apps": [
    "spec.podManagementPolicy",
    "spec.selector",
    "spec.serviceName",
    "spec.volumeClaimTemplates",
  ],
  "Job.batch": ["spec.selector", "spec.template"],
  "StorageClass.storage.k8s.io": ["parameters", "provisioner", "reclaimPolicy", "volumeBindingMode"],
};

interface Update {
  /** `Kind.group`. */
  readonly type: string;
  /** For example `StatefulSet shop/db`. */
  readonly name: string;
  readonly manifest: Mapping;
  readonly edits: readonly Edit[];
}

/**
 * Returns the steps without which the edits do not reach a running cluster. `files` do not have the edits yet.
 * `isIgnoredOnRestart` selects the edits of a ConfigMap that a restart would not apply.
 */
export function updateSteps(
  files: EditedFiles,
  edits: readonly Edit[],
  isIgnoredOnRestart: (edit: Edit) => boolean = () => false,
): string[] {
  const restarts = updatesOf(files, edits).flatMap((update) => restartOf(update, isIgnoredOnRestart));
  return [...deletionSteps(files, edits), ...restarts];
}

/** Returns a step for each object whose update the API server refuses. */
export function deletionSteps(files: EditedFiles, edits: readonly Edit[]): string[] {
  return updatesOf(files, edits).flatMap(deletionOf);
}

/** The step for a change that no manifest can express. `action` is an imperative sentence without its full stop. */
export function scenarioOnlyStep(action: string): string {
  return `${action}. ${SCENARIO_ONLY}`;
}

export function withManualSteps(change: Change | undefined, steps: readonly string[]): Change | undefined {
  return change && { ...change, manualSteps: [...(change.manualSteps ?? []), ...steps] };
}

/** It leaves out the scenario and the objects that the edits create. */
function updatesOf(files: EditedFiles, edits: readonly Edit[]): Update[] {
  return [...Map.groupBy(edits, ({ object }) => object)].flatMap(([key, own]) => {
    const { manifest } = files.manifests().written.get(key) ?? {};
    if (manifest === undefined) return [];
    const [type = "", namespace, name] = key.split("/");
    const prefix = namespace === "default" ? "" : `${namespace}/`;
    return { type, name: `${manifest.kind} ${prefix}${name}`, manifest, edits: own };
  });
}

function deletionOf({ type, name, manifest, edits }: Update): string[] {
  const immutable = type === "ConfigMap." && manifest.immutable === true ? ["data"] : IMMUTABLE_FIELDS[type];
  const fields = (immutable ?? []).filter((field) =>
    edits.some((edit) => edit.op !== "create" && `${edit.path.join(".")}.`.startsWith(`${field}.`)),
  );
  if (fields.length === 0) return [];
  const how =
    type === "StatefulSet.apps"
      ? " with --cascade=orphan"
      : type === "Job.batch"
        ? " once it may stop and run from its start"
        : "";
  return [
    `${BEFORE} delete ${name}${how}, so that it is created again. The API server refuses to update its ${listText(fields)}.`,
  ];
}

function restartOf(
  { type, name, manifest, edits }: Update,
  isIgnoredOnRestart: (edit: Edit) => boolean,
): string[] {
  if (type === "ConfigMap.")
    return edits.every(isIgnoredOnRestart)
      ? []
      : [`${AFTER} restart the pods that read ${name}, one at a time.`];
  const keepsPods =
    type === "ReplicaSet.apps" ||
    type === "ReplicationController." ||
    valueAt(manifest, ["spec", "updateStrategy", "type"]) === "OnDelete";
  return keepsPods && edits.some(changesPods)
    ? [
        `${AFTER} delete the pods of ${name}, one at a time. It does not replace them when its template changes.`,
      ]
    : [];
}
