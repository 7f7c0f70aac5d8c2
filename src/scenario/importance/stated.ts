/** Reads the importance that the user states, in seatrial.yaml or in an annotation. */
import {
  IMPORTANCE_LEVELS,
  type Importance,
  type ImportanceLevel,
  type Location,
} from "../../base/check/result.ts";
import { namePattern } from "../../base/name-pattern.ts";
import type { Field } from "../../kube/read/field.ts";

export const ANNOTATION_IMPORTANCE = "seatrial.dev/importance";
/** Many charts have a value only for the annotations of their pods. */
export const ANNOTATED_PLACES = [["metadata"], ["spec", "template", "metadata"]];

export interface StatedImportance extends Location {
  /** A Service or workload as `KIND/NAMESPACE/NAME`, in which `*` matches any text. */
  readonly of: string;
  readonly level: ImportanceLevel;
}

type Stated = Extract<Importance, { evidence: "stated" }>;

/**
 * Returns a function that gives the importance of some Services or workloads together: critical if one of them is, and
 * auxiliary if all are. The last entry that matches counts, and an annotation only if none does.
 */
export function statedFinder(
  entries: readonly StatedImportance[],
  fields: ReadonlyMap<string, Field>,
): (subjects: readonly string[]) => Stated | undefined {
  const statedFor = (subject: string): Stated | undefined => {
    const found =
      entries.findLast(({ of }) => namePattern(of).test(subject)) ?? annotatedImportance(fields.get(subject));
    return found && { level: found.level, evidence: "stated", file: found.file, line: found.line };
  };
  return (subjects) => {
    const all = subjects.map(statedFor);
    return all.find((one) => one?.level === "critical") ?? (all.includes(undefined) ? undefined : all[0]);
  };
}

/** What an operator creates has the manifest of its custom resource. check/annotations.ts reports invalid values. */
export function annotatedImportance(
  object: Field | undefined,
): (Pick<Stated, "level"> & Location) | undefined {
  for (const place of ANNOTATED_PLACES) {
    const field = object?.manifest().in(...place, "annotations", ANNOTATION_IMPORTANCE);
    const level = IMPORTANCE_LEVELS.find((one) => one === field?.value);
    if (field !== undefined && level !== undefined) return { level, file: field.file, line: field.line() };
  }
  return undefined;
}
