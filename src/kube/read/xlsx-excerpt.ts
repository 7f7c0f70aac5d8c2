/**
 * Cuts a workbook down to what is needed, because hucre parses all that it is given. A table of ten services can share its
 * file with a sheet of 25,000 tickets, whose texts are in a part that all sheets share.
 *
 * An excerpt has the start of each sheet, which shows its header, and only the texts to which those rows refer. A short sheet
 * is whole in it. If the wanted sheet is longer, a second excerpt has all of that one. ECMA-376 part 1 §12.3 lists the parts.
 */
import { sumOf } from "../../base/units/lists.ts";
import { HEADER_LINE_MAX } from "./csv.ts";
import { loadFflate } from "./lazy-dependencies.ts";
import { WORKBOOK_LIMITS } from "./size-limits.ts";

/** The unpacked parts by their names. */
export type Parts = Readonly<Record<string, Uint8Array>>;

export interface Excerpt {
  readonly archive: Uint8Array;
  /** The positions of the sheets that are cut short, in the order of their tabs. */
  readonly shortened: ReadonlySet<number>;
}

/** Pictures, charts, comments and copies of other data say nothing about a cell. */
const OTHER_PART =
  /\/(?:drawings|charts|pivot\w+|externalLinks|threadedComments)\/|^xl\/(?:calcChain|comments\d*)\./;

export function isNeededPart(name: string): boolean {
  return /\.(?:xml|rels)$/i.test(name) && !OTHER_PART.test(name);
}

/** If the excerpt is above the limit, the result is its size. */
export function excerptOf(parts: Parts, wholeSheet?: number): Excerpt | { readonly bytes: number } {
  const { sheets, texts } = partNames(parts);
  const { [texts]: allTexts, ...kept }: Record<string, Uint8Array> = parts;
  const shortened = new Set<number>();
  for (const [position, name] of sheets.entries()) {
    const head = position === wholeSheet ? undefined : firstRows(parts[name]);
    if (head === undefined) continue;
    kept[name] = new TextEncoder().encode(head);
    shortened.add(position);
  }
  const size = (): number => sumOf(Object.values(kept), ({ length }) => length);
  if (allTexts !== undefined && size() <= WORKBOOK_LIMITS.sheetBytes)
    kept[texts] = new TextEncoder().encode(withOnly(textIndices(kept), decoded(allTexts)));
  if (size() > WORKBOOK_LIMITS.sheetBytes) return { bytes: size() };
  return { archive: loadFflate().zipSync(kept, { level: 0, mtime: "1980-01-02" }), shortened };
}

/** A name is "" if the workbook does not give it, which hucre then reports. */
function partNames(parts: Parts): { readonly sheets: readonly string[]; readonly texts: string } {
  const elementsOf = (part: string, element: string): string[] =>
    decoded(parts[part]).match(new RegExp(`<(?:\\w+:)?${element}\\s(?:[^<>"']|"[^"]*"|'[^']*')*>`, "g")) ??
    [];
  const targetOf = (source: string, isWanted: (relationship: string) => boolean): string => {
    const relationships = elementsOf(source.replace(/[^/]*$/, "_rels/$&.rels"), "Relationship");
    const target = attributeOf(relationships.find(isWanted) ?? "", "Target");
    return target.startsWith("/") ? target.slice(1) : target && source.replace(/[^/]*$/, "") + target;
  };
  const hasType = (type: string) => (element: string) => attributeOf(element, "Type").endsWith(`/${type}`);
  const workbook = targetOf("", hasType("officeDocument"));
  return {
    sheets: elementsOf(workbook, "sheet").map((sheet) =>
      targetOf(workbook, (element) => attributeOf(element, "Id") === attributeOf(sheet, "\\w+:id")),
    ),
    texts: targetOf(workbook, hasType("sharedStrings")),
  };
}

function attributeOf(element: string, name: string): string {
  return new RegExp(`\\s${name}\\s*=\\s*(["'])(.*?)\\1`).exec(element)?.[2] ?? "";
}

/** A few hundred rows, unless they are very wide. */
const HEAD_BYTES = 200_000;

/** Returns the start of a long sheet as complete XML, with the header and some rows below it. */
function firstRows(sheet: Uint8Array = new Uint8Array()): string | undefined {
  for (let length = HEAD_BYTES; length < sheet.length; length *= 4) {
    const head = decoded(sheet.subarray(0, length));
    const last = [...head.matchAll(/<\/(\w+:)?row>/g)].slice(HEADER_LINE_MAX).at(-1);
    if (last === undefined) continue;
    const [tag, prefix = ""] = last;
    return `${head.slice(0, last.index)}${tag}</${prefix}sheetData></${prefix}worksheet>`;
  }
  return undefined;
}

/** A number is taken for an index too, which only keeps a further text. */
function textIndices(parts: Parts): Set<number> {
  const indices = new Set<number>();
  for (const part of Object.values(parts))
    for (const [, index] of decoded(part).matchAll(/[<:]v(?:\s[^<>]*)?>\s*(\d+)\s*</g))
      indices.add(Number(index));
  return indices;
}

/** A cell refers to a text by its position, so the others stay as empty items. */
function withOnly(indices: ReadonlySet<number>, xml: string): string {
  const last = [...indices].reduce((max, index) => Math.max(max, index), -1);
  let position = -1;
  return xml.replaceAll(/<(?:\w+:)?si\s*\/>|<(?:\w+:)?si[\s>].*?<\/(?:\w+:)?si>/gs, (item) => {
    if (indices.has(++position)) return item;
    return position < last ? "<si/>" : "";
  });
}

function decoded(bytes: Uint8Array | undefined): string {
  return new TextDecoder().decode(bytes);
}
