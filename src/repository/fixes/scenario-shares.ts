/**
 * The changes of a search build on each other, but a source is written only once. Each field therefore gets its final value, and
 * belongs to the last change that has edited it. With replicas 1 -> 2 and then 2 -> 3, the first change has no share, and the
 * second sets 3.
 */
import { present } from "../../base/assert.ts";
import type { YamlDocument } from "../../kube/read/yaml-document.ts";
import type { ChangeSet } from "../../remedies/fixes/change-set.ts";
import type { Change } from "../../remedies/fixes/fix.ts";
import { type Edit, editedObject } from "../../remedies/manifests/edits.ts";
import { netChanges } from "../../remedies/patch/changes.ts";
import { startsWith } from "./data.ts";
import { podLabelsOf, subjectOfManifest } from "./differences.ts";
import type { EditableSource } from "./scenario-files.ts";

/** What one change does to one object of a source. */
export interface Share {
  readonly source: EditableSource;
  readonly change: Change;
  /** The key of the object that is edited, or that a new one accompanies. */
  readonly object: string;
  readonly document: YamlDocument;
  /** The subject of the workload that it is for. */
  readonly workload: string;
  readonly edits: readonly Edit[];
}

/** The shares are in the order of the changes. What a chart adds by itself belongs to none. */
export function sharesOf(changes: ChangeSet, source: EditableSource): Share[] {
  const made = changes.moves.flatMap((move) => changes.changesOf(move).map((change) => ({ move, change })));
  const byChange = Map.groupBy(netChanges(source.objects, source.editsIn(changes.files)), ({ edit }) =>
    made.findLast(({ change: { edits, revised } }) =>
      edits.some((other) => editsOverlap(edit, other) && !revised?.sideEffects.includes(other)),
    ),
  );
  return made.flatMap((entry) => {
    const edits = (byChange.get(entry) ?? []).map(({ edit }) => edit);
    return [...Map.groupBy(edits, editedObject)].map(([object, ofObject]) => {
      const { document, manifest } = present(source.objects.get(object), "the source has the object");
      const workload = podLabelsOf(manifest) ? subjectOfManifest(manifest) : entry.move.wanted.subject;
      return { source, change: entry.change, object, document, workload, edits: ofObject };
    });
  });
}

export function editsOverlap(a: Edit, b: Edit): boolean {
  if (a.object !== b.object) return false;
  return a.op === "create" || b.op === "create" || startsWith(a.path, b.path) || startsWith(b.path, a.path);
}
