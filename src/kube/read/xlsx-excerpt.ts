/**
 * Cuts a workbook down to what is needed, because hucre parses all that it is given. A table of ten services can share its
 * file with a sheet of 25,000 tickets, whose texts are in a part that all sheets share.
 *
 * An excerpt has the start of each sheet, which shows its header, and only the texts to which those rows refer. A short sheet
 * is whole in it. If the wanted sheet is longer, a second excerpt has all of that one. ECMA-376 part 1 §12.3 lists the parts.
 */
import { loadFflate } from "./lazy-dependencies.js";
import { WORKBOOK_LIMITS } from "./size-limits.js";

/** The unpacked parts by their names. */
export type Parts = Readonly<Record<string, Uint8Array>>;

export interface Excerpt {
  readonly archive: Uint8Array;
  /** The positions of the sheets that are cut short, in the order of their tabs. */
  readonly shortened: ReadonlySet<number>;
  /** Counts the whole sheet that was asked for, and the texts. */
  readonly wholeBytes: number;
}

/** Pictures, charts, comments and copies of other data say nothing about a cell. */
export function isNeededPart(name: string): boolean {
  return (
    /\.(?:xml|rels)$/i.test(name) &&
    !/drawings\/|charts\/|pivot|externalLinks\/|calcChain|comments/i.test(name)
  );
}

/** A few hundred rows. */
const HEAD_BYTES = 200_000;

export function excerptOf(parts: Parts, wholeSheet?: number): Excerpt {
  const { sheets, texts } = partNames(parts);
  const kept = { ...parts };
  const shortened = new Set<number>();
  const textIndices = new Set<number>();
  let wholeBytes = 0;
  for (const [position, name] of sheets.entries()) {
    const bytes = parts[name];
    if (bytes === undefined) continue;
    if (position === wholeSheet) wholeBytes += bytes.length;
    else if (bytes.length > HEAD_BYTES) shortened.add(position);
    if (wholeBytes > WORKBOOK_LIMITS.sheetBytes) return { archive: new Uint8Array(), shortened, wholeBytes };
    const xml = shortened.has(position) ? firstRows(decoded(bytes.subarray(0, HEAD_BYTES))) : decoded(bytes);
    if (shortened.has(position)) kept[name] = new TextEncoder().encode(xml);
    // A number is taken for an index too, which only keeps a further text.
    for (const [, index] of xml.matchAll(/[<:]v(?:\s[^<>]*)?>\s*(\d+)\s*</g)) textIndices.add(Number(index));
  }
  if (parts[texts] !== undefined) {
    kept[texts] = new TextEncoder().encode(withOnly(textIndices, decoded(parts[texts])));
    wholeBytes += kept[texts].length;
  }
  return { archive: loadFflate().zipSync(kept, { level: 0, mtime: "1980-01-02" }), shortened, wholeBytes };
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

/** Closes the XML after its last complete row. */
function firstRows(head: string): string {
  const last = [...head.matchAll(/<\/(\w+:)?row>/g)].at(-1);
  if (last === undefined) return "<worksheet/>";
  const [tag, prefix = ""] = last;
  return `${head.slice(0, last.index)}${tag}</${prefix}sheetData></${prefix}worksheet>`;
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
