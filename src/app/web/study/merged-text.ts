/** Writes merged data into the text of the newly generated document, with the comments of both. */

import { isDeepEqual, isMapping } from "../../../base/units/plain-data.ts";
import { readFullYaml, writeYaml } from "../../../kube/read/yaml.ts";
import type { YamlPath } from "../../../kube/read/yaml-document.ts";
import { scalarSpans } from "../../../kube/read/yaml-spans.ts";
import { spliceYaml } from "../../../kube/read/yaml-splice.ts";
import { MARK } from "../../../scenario/init/study/placeholder.ts";
import type { StudyDocument } from "./documents.ts";
import { keyedItems, keyedPath } from "./item-keys.ts";
import { allPlaceholderPaths } from "./placeholders.ts";

export function withData(document: StudyDocument, data: unknown): StudyDocument {
  // A comment stays with its item only if no item changes while others are added or removed.
  return spliced(spliced(document, inShapeOf(document.data, data, "")), data);
}

/**
 * Adds the comments that `current` has and `base` has not, each at the value where it was, and removes the mark from the lines
 * without a placeholder. `onLoss` gets the comments whose value no longer exists.
 */
export function withComments(
  document: StudyDocument,
  { base, current }: { readonly base: string; readonly current: StudyDocument },
  onLoss: (comment: string) => void,
): string {
  const lines = linesOf(document);
  const known = new Set(
    [...linesOf({ text: base, data: undefined }), ...lines].map(({ comment }) => unmarked(comment)),
  );
  const marked = new Set(allPlaceholderPaths(document.data).map((path) => keyedPath(document.data, path)));
  const edited = lines.map(({ code, comment, paths }) => ({
    above: [] as string[],
    code,
    comment: paths.some((path) => marked.has(path)) ? comment : unmarked(comment),
  }));
  const currentLines = linesOf(current);
  for (const [index, { code, comment, paths }] of currentLines.entries()) {
    if (known.has(unmarked(comment))) continue;
    const anchors = currentLines.slice(index).find((line) => line.paths.length > 0)?.paths;
    const at = lines.findIndex((line) => line.paths.some((path) => anchors?.includes(path)));
    const target = edited[at];
    if (target === undefined) onLoss(comment);
    else if (paths.length > 0) Object.assign(target, { code: `${target.code.trimEnd()} `, comment });
    else target.above.push(`${/^ */.exec(code.trim() === "" ? code : target.code)?.[0]}${comment}`);
  }
  return edited.flatMap(({ above, code, comment }) => [...above, code + comment]).join("\n");
}

function spliced({ text: old, data: before }: StudyDocument, data: unknown): StudyDocument {
  const { text } = spliceYaml(old, before, data, "\n", { expandsAliases: true });
  return { text: isDeepEqual(readFullYaml(text).data, data) ? text : writeYaml(data), data };
}

/** Returns `shape` with the values of `data`, but with its own fields and items. */
function inShapeOf(shape: unknown, data: unknown, field: string): unknown {
  if (Array.isArray(shape) && Array.isArray(data)) {
    const items = keyedItems(data, field);
    return [...keyedItems(shape, field)].map(([key, item]) => inShapeOf(item, items.get(key), ""));
  }
  if (isMapping(shape) && isMapping(data))
    return {
      ...data,
      ...Object.fromEntries(
        Object.entries(shape).map(([key, value]) => [key, inShapeOf(value, data[key], key)]),
      ),
    };
  return data === undefined ? shape : data;
}

interface Line {
  readonly code: string;
  /** With its `#`, or "". */
  readonly comment: string;
  /** The keyed paths of the values on the line. */
  readonly paths: readonly string[];
}

function linesOf({ text, data }: StudyDocument): Line[] {
  const spans = scalarSpans(text);
  const keyed = (path: YamlPath): string => keyedPath(data, path);
  let end = -1;
  return text.split("\n").map((line) => {
    const start = end + 1;
    end = start + line.length;
    const lineSpans = spans.filter((span) => span.start < end && span.end > start);
    const isInValue = (offset: number): boolean =>
      lineSpans.some((span) => offset >= span.start && offset < span.end);
    const at =
      [...line.matchAll(/(?<=^|\s)#/g)].find(({ index }) => !isInValue(start + index))?.index ?? line.length;
    return {
      code: line.slice(0, at),
      comment: line.slice(at),
      paths: lineSpans.map(({ path }) => keyed(path)),
    };
  });
}

function unmarked(comment: string): string {
  return comment.replace(`# ${MARK}`, "# ");
}
