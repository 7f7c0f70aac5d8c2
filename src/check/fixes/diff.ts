/**
 * Shows the edits of `--fix` as a unified diff. The rest of a manifest can hold credentials, so the diff has no context
 * lines, and a changed line shows only the words of the fields that are simulated.
 */

import { structuredPatch } from "diff";
import { decodeText } from "../../base/units/text.ts";
import { Problems } from "../../kube/read/problems.ts";
import { reducedManifest } from "../../kube/read/reduce/reduce.ts";
import { readManifestYaml } from "../../kube/read/yaml-reader.ts";
import { KNOWN_PRODUCTS } from "../../products/known-products.ts";
import { WORD, wordsOf } from "../../remedies/manifests/credentials.ts";
import { WrittenObjects } from "../../remedies/manifests/edits.ts";
import type { EditedFile } from "../../remedies/manifests/in-place.ts";
import { rangeText } from "../../remedies/patch/unified-diff.ts";

/** The dash of a list item, the line between two documents, and the start of a literal block or a comment. */
const MARKERS = ["-", "---", "|", "#"];

export function diffText(files: readonly EditedFile[]): string {
  return files.flatMap(diffLines).join("\n");
}

function diffLines({ path, original, bytes, isNew, shown = [] }: EditedFile): string[] {
  const [before, after] = [decodeText(original), decodeText(bytes)];
  const allowed = new Set([
    ...MARKERS,
    ...wordsOf(shown),
    ...simulatedWords(before),
    ...simulatedWords(after),
  ]);
  const { hunks } = structuredPatch(path, path, before, after, "", "", { context: 0 });
  return [
    `--- ${isNew ? "/dev/null" : path}`,
    `+++ ${path}`,
    ...hunks.flatMap(({ oldStart, oldLines, newStart, newLines, lines }) => [
      `@@ -${rangeText(oldStart, oldLines)} +${rangeText(newStart, newLines)} @@`,
      // A line that starts with a backslash says that the file has no final line break.
      ...lines.map((line) =>
        line.startsWith("\\") ? line : line.charAt(0) + masked(line.slice(1), allowed),
      ),
    ]),
  ];
}

function simulatedWords(text: string): string[] {
  const objects = new WrittenObjects(readManifestYaml(text, "", new Problems())).all();
  return objects.flatMap(({ manifest }) => wordsOf(reducedManifest(manifest, KNOWN_PRODUCTS)));
}

/** A comment is not read, so it has no allowed words of its own. */
function masked(line: string, allowed: ReadonlySet<string>): string {
  return line.replace(WORD, (word) => (allowed.has(word) ? word : "***"));
}
