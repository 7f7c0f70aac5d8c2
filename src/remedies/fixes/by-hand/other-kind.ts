/**
 * Gives a workload another kind, such as a Deployment that becomes a StatefulSet, without changing the question about it.
 *
 * A scenario names a workload with its kind, in objectives, failures, load and runbooks. Each such reference must follow
 * the workload, or the scenario could pass because its subject has gone. For example, the objective for `deployment/shop/db`
 * becomes one for `statefulset/shop/db`. The pattern `deployment/shop/*` cannot follow, so the change is not tried.
 */
import { namePattern } from "../../../base/name-pattern.ts";
import { isDeepEqual, isMapping, mappingAt } from "../../../base/units/plain-data.ts";
import { nameText } from "../../../base/words.ts";
import type { Edit, WrittenObject } from "../../manifests/edits.ts";
import { type Obstacle, setMembers } from "../../workloads/remedy.ts";
import type { EditedFiles } from "../files.ts";
import { renamed, renamesIn } from "../renames.ts";

/** The caller must adapt the workload's `spec`. */
export function withKind(
  files: EditedFiles,
  source: WrittenObject,
  kind: "Deployment" | "StatefulSet",
): Edit[] | Obstacle {
  const edits = setMembers(source, [], { apiVersion: "apps/v1", kind });
  const renames = renamesIn(edits);
  const [rename] = renames;
  if (rename === undefined) return edits;
  const { workload, ...fields } = mappingAt(files.field([]));
  const { objects: _, ...workloadFields } = mappingAt(workload);
  const matches = (text: string, subject: string): boolean =>
    text.includes("*") && namePattern(text).test(subject);
  const pattern = textsIn([fields, workloadFields]).find(
    (text) => matches(text, rename.from) !== matches(text, rename.to),
  );
  if (pattern !== undefined)
    return {
      obstacle: `${nameText(rename.from)} would have to become a ${kind}, which changes what "${pattern}" matches. Name the workloads without their kind, or one by one.`,
    };
  const following = (members: object) =>
    Object.fromEntries(
      Object.entries(members).flatMap(([key, value]) =>
        isDeepEqual(value, renamed(value, renames)) ? [] : [[key, renamed(value, renames)]],
      ),
    );
  return [
    ...edits,
    ...files.set([], following(fields)),
    ...files.set(["workload"], following(workloadFields)),
  ];
}

function textsIn(data: unknown): string[] {
  if (typeof data === "string") return [data];
  if (Array.isArray(data)) return data.flatMap(textsIn);
  return isMapping(data) ? [...Object.keys(data), ...Object.values(data).flatMap(textsIn)] : [];
}
