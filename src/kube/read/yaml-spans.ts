/** Finds where the scalar values of a YAML document are written. */
import { isMap, isScalar, isSeq } from "yaml";
import { parseLeniently } from "./yaml.ts";
import type { YamlPath } from "./yaml-document.ts";

export interface ScalarSpan {
  readonly path: YamlPath;
  readonly start: number;
  readonly end: number;
}

export function scalarSpans(text: string): ScalarSpan[] {
  const { document, originalOffset } = parseLeniently(text);
  const below = (node: unknown, path: YamlPath): ScalarSpan[] => {
    if (isSeq(node)) return node.items.flatMap((item, index) => below(item, [...path, index]));
    if (isMap(node)) return node.items.flatMap(({ key, value }) => below(value, [...path, String(key)]));
    if (!isScalar(node) || !node.range) return [];
    return [{ path, start: originalOffset(node.range[0]), end: originalOffset(node.range[1]) }];
  };
  return below(document.contents, []);
}
