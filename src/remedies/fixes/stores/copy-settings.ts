/**
 * Changes a setting of a backup or of a delayed replica where it is stated: in the scenario, in an operator's resources,
 * or in both. If no resource is edited, a manual step says that the real system has yet to follow.
 *
 * A setting that nothing states is a doubt, and writing a value for it would only give the convenient answer. People must
 * make that value true, so the change is then work by hand.
 */
import type { CopySource } from "../../../base/metrics/damage-facts.ts";
import { formatDuration, type Micros } from "../../../base/units/time.ts";
import type { ApplicationModel } from "../../../cluster/applications/rules/model.ts";
import type { Mapping } from "../../../kube/read/operators/manifest.ts";
import type { YamlPath } from "../../../kube/read/yaml-document.ts";
import { fullReference } from "../../../scenario/scalars.ts";
import { type Edit, keyOfManifest } from "../../manifests/edits.ts";
import type { FixTarget } from "../../manifests/targets.ts";
import { itemsAt } from "../../workloads/remedy.ts";
import type { EditedFiles } from "../files.ts";
import type { Change } from "../fix.ts";
import { scenarioOnlyStep } from "../manual-steps.ts";
import type { CopySetting, ResourceEdits } from "../product-edits.ts";
import { editsOfResource } from "../products.ts";

/** `action` is what people do for it, as an imperative sentence without its full stop. */
export function settingChange(
  files: EditedFiles,
  store: ApplicationModel,
  { action, ...setting }: CopySetting & { readonly action: string },
): Pick<Change, "edits" | "manualSteps" | "isWorkByHand"> {
  const { source, key, us } = setting;
  const copyPath = pathOfCopy(files, store, source);
  const path = [...(copyPath ?? []), ...(key === "archiveEvery" ? ["pointInTime"] : [])];
  const inScenario = copyPath ? files.set(path, { [key]: formatDuration(us) }) : [];
  const isStated = copyPath !== undefined && files.original.field([...path, key]) !== undefined;
  const operated = operatedStore(files, store);
  const inResources = operated?.edits.copySetting?.(operated.target, store, setting) ?? [];
  if (inResources.length > 0) return { edits: [...inResources, ...(isStated ? inScenario : [])] };
  return isStated
    ? { edits: inScenario, manualSteps: [scenarioOnlyStep(action)] }
    : { edits: inScenario, manualSteps: [`${action}.`], isWorkByHand: true };
}

/**
 * Returns the edits with which an operator that archives no log does so. Without them, a new `pointInTime` would contradict
 * the manifests. Only people know the bucket, so they belong to work by hand.
 */
export function archiveEdits(files: EditedFiles, store: ApplicationModel, everyUs: Micros): Edit[] {
  const operated = operatedStore(files, store);
  return operated?.edits.archiveLog?.(operated.target, everyUs) ?? [];
}

/** Returns the path of the store's item in `spec.data`, which can name any of its workloads. */
export function pathOfStore(files: EditedFiles, { members }: ApplicationModel): YamlPath | undefined {
  const index = itemsAt(files.field([]), ["data"]).findIndex(({ of }) =>
    members.some(({ workload }) => workload === fullReference(String(of))),
  );
  return index < 0 ? undefined : ["data", index];
}

/** Returns undefined if the scenario does not have the copy. */
export function pathOfCopy(
  files: EditedFiles,
  store: ApplicationModel,
  source: CopySource,
): YamlPath | undefined {
  const item = pathOfStore(files, store);
  if (item === undefined) return undefined;
  const path = [...item, source.kind === "delayedReplica" ? "delayedReplica" : "backup"];
  const written = files.field(path);
  if (written === undefined) return undefined;
  return Array.isArray(written) && source.kind !== "delayedReplica" ? [...path, source.backup] : path;
}

/** For example `backup`, or `backup[1]` in a list of several. */
export function backupField({ recovery }: ApplicationModel, index: number): string {
  return (recovery?.backups?.length ?? 0) > 1 ? `backup[${index}]` : "backup";
}

/** Returns undefined unless the store has a custom resource, and the manifests can be edited. */
function operatedStore(
  files: EditedFiles,
  { name }: ApplicationModel,
): { readonly target: FixTarget; readonly edits: ResourceEdits } | undefined {
  const target = files.canEditManifests ? files.manifests().target(name) : undefined;
  const resource = target?.manifests.configuration.resourceOf(target.workload);
  return target && resource && { target, edits: editsOfResource(keyOfManifest(resource.value as Mapping)) };
}
