/** Finds the line of a Helm template that is nearest to a field of its output, by the keys and their indentation. */
import type { YamlPath } from "../../kube/read/yaml-document.ts";
import type { Position } from "../../kube/read/yaml-parts.ts";

interface KeyLine extends Position {
  readonly key: string;
  readonly value: string;
  readonly startsItem: boolean;
}

export function positionInTemplate(template: string, kind: string, path: YamlPath): Position {
  const documents = keyLinesOf(template);
  const hasKind = (lines: readonly KeyLine[]): boolean =>
    lines.some(({ key, value, column }) => key === "kind" && column === 1 && value === kind);
  let block = documents.find(hasKind) ?? documents.find((lines) => lines.length > 0) ?? [];
  let found: Position = block[0] ?? { line: 1, column: 1 };
  for (const step of path) {
    const column = block.reduce((least, one) => Math.min(least, one.column), Number.POSITIVE_INFINITY);
    const isSibling = (one: KeyLine): boolean =>
      one.column === column && (typeof step === "string" || one.startsItem);
    const siblings = block.filter(isSibling);
    // A `range` writes many items with one.
    const start =
      typeof step === "string"
        ? siblings.find(({ key }) => key === step)
        : (siblings[step] ?? siblings.at(-1));
    if (start === undefined) break;
    found = start;
    const end = siblings.find(({ line }) => line > start.line)?.line ?? Number.POSITIVE_INFINITY;
    const first = typeof step === "string" ? start.line + 1 : start.line;
    block = block.filter(({ line }) => line >= first && line < end);
  }
  return { line: found.line, column: found.column };
}

function keyLinesOf(template: string): KeyLine[][] {
  const documents: KeyLine[][] = [[]];
  for (const [index, text] of template.split("\n").entries()) {
    if (text.startsWith("---")) documents.push([]);
    const [, indent = "", key, value = ""] =
      /^( *(?:- +)?)"?(\w[\w./-]*)"?:(?:\s+["']?(\w*)|$)/.exec(text) ?? [];
    if (key === undefined) continue;
    documents
      .at(-1)
      ?.push({ line: index + 1, column: indent.length + 1, key, value, startsItem: indent.includes("-") });
  }
  return documents;
}
