/**
 * Applies the rule of reduce.ts to the text of a file, for outputs that keep its lines, such as a patch. A comment is never
 * read, and neither is a value that the reduced copy of its object lacks. No such text is judged by what it looks like.
 */
import { isMapping, valueAt } from "../../../base/units/plain-data.ts";
import type { Mapping } from "../operators/manifest.ts";
import { Problems } from "../problems.ts";
import type { YamlPath } from "../yaml-document.ts";
import { splitDocuments } from "../yaml-parts.ts";
import { readManifestYaml } from "../yaml-reader.ts";
import { scalarSpans } from "../yaml-spans.ts";

/** The offsets are those in the whole file. */
export interface TextSpan {
  readonly start: number;
  readonly end: number;
}

export interface WrittenScalar extends TextSpan {
  readonly path: YamlPath;
  /** It is undefined if the document is invalid. */
  readonly value: unknown;
  readonly isRead: boolean;
}

/** Returns what a copy keeps of an object. */
type Reduce = (object: Mapping) => readonly unknown[];

/** Seatrial's own files are read whole, except for the objects and the values of charts in them. */
const HOLDER_KIND = /^(?:Scenario|Study|EtcdStudy)$|List$/;

export function writtenScalars(text: string, reduce: Reduce): WrittenScalar[] {
  const lineStarts = [0, ...Array.from(text.matchAll(/\n/g), ({ index }) => index + 1)];
  const copies = new Map<Mapping, readonly unknown[]>();
  const isRead = (data: unknown, path: YamlPath): boolean => {
    if (path.some((step, depth) => step === "set" && path[depth - 2] === "manifests")) return false;
    const depth = path.findIndex((_, at) => startsObject(data, path.slice(0, at)));
    if (depth < 0) return path.length > 0;
    const [object, value] = [valueAt(data, path.slice(0, depth)), valueAt(data, path)];
    if (!isMapping(object) || value === undefined) return false;
    if (!copies.has(object)) copies.set(object, reduce(object));
    return copies.get(object)?.some((copy) => valueAt(copy, path.slice(depth)) === value) === true;
  };
  return splitDocuments(text).flatMap((part) => {
    const data = readManifestYaml(part.text, "", new Problems())[0]?.data;
    const offset = lineStarts[part.firstLine] ?? text.length;
    return scalarSpans(part.text).map(({ path, start, end }) => ({
      path,
      start: offset + start,
      end: offset + end,
      value: valueAt(data, path),
      isRead: isRead(data, path),
    }));
  });
}

function startsObject(data: unknown, path: YamlPath): boolean {
  const value = valueAt(data, path);
  const isListed = path.at(-2) === "objects" || path.at(-2) === "items";
  const isObject = path.length === 0 || isListed || (isMapping(value) && "apiVersion" in value);
  return isObject && !HOLDER_KIND.test(String(valueAt(value, ["kind"])));
}

/** Kubernetes also reads a comment that directly follows a quote or a bracket. */
export const COMMENT = /(?<=^|[\s"'\]},])#[^\r\n]*/gm;

/** Returns the comments between the `scalars` of a text. */
export function commentsIn(text: string, scalars: readonly TextSpan[]): TextSpan[] {
  return [{ end: 0 }, ...scalars].flatMap(({ end: offset }, index) =>
    Array.from(text.slice(offset, scalars[index]?.start).matchAll(COMMENT), (match) => ({
      start: offset + match.index,
      end: offset + match.index + match[0].length,
    })),
  );
}
