/**
 * The one reader of YAML and JSON texts: their documents as kubectl reads them, with the line and column of any path on
 * request. Also used for scenario files. Which reader a document gets is a matter of speed alone; what it means is said
 * in yaml.ts.
 */
import { strayByte, strayByteMessage, withoutFence } from "../../base/units/text.js";
import { formatPath } from "./field.js";
import { JsonPlaces, jsonMistakeOffset } from "./json-places.js";
import { Problems, showValue } from "./problems.js";
import { readCompleteYaml, type SyntaxMistake, YamlPlaces } from "./yaml.js";
import { causeOf } from "./yaml-causes.js";
import type { YamlDocument, YamlPath } from "./yaml-document.js";
import { placesInItems, readLargeList } from "./yaml-lists.js";
import { lineAndColumn, type Part, type Position, positionInFile, splitDocuments } from "./yaml-parts.js";
import { readPlainYaml } from "./yaml-plain.js";

/** What YAML refuses outside of escapes (YAML 1.1 §5.1); go-yaml stops at them too. */
// biome-ignore lint/suspicious/noControlCharactersInRegex: they are what is looked for.
const CONTROL_CHARACTERS = /[\x00-\x08\x0b\x0c\x0e-\x1f\x7f]/;

/** All documents of a text, empty ones left out. Malformed ones are recorded in `problems` and left out. */
export function readYaml(text: string, file: string, problems: Problems): YamlDocument[] {
  const documents: YamlDocument[] = [];
  const clean = normalLines(withoutFence(text.startsWith("\uFEFF") ? text.slice(1) : text));
  const refused = CONTROL_CHARACTERS.exec(clean);
  if (refused !== null) {
    const { line, column } = lineAndColumn(clean, refused.index);
    const message = `expected text, found the control character ${showValue(refused[0])}`;
    problems.add({ file, line, column, path: "", message, severity: "error" });
    return documents;
  }
  const own = new Problems();
  for (const part of splitDocuments(clean)) {
    const document = readDocument(part, file, own);
    if (document !== undefined && document.data !== null) documents.push(document);
  }
  const [first] = own.list();
  const cause = first === undefined ? undefined : causeOf(clean, first.line ?? 1);
  if (cause !== undefined) {
    const { offset, message, value } = cause;
    const shown = value.trim() === "" ? {} : { value };
    problems.add({ file, ...lineAndColumn(clean, offset), path: "", ...shown, message, severity: "error" });
    return [];
  }
  for (const problem of own.list()) problems.add(problem);
  // In a comment such a byte does no harm.
  if (strayByte(clean) !== undefined) for (const document of documents) refuseStrayBytes(document, problems);
  return documents;
}

/** Old Macs end lines with a carriage return alone, which YAML allows and the library does not. */
function normalLines(text: string): string {
  return text.includes("\r") && !text.includes("\n") ? text.replaceAll("\r", "\n") : text;
}

function refuseStrayBytes(document: YamlDocument, problems: Problems): void {
  const found = findStray(document.data, []);
  if (found === undefined) return;
  const { path, text } = found;
  const message = strayByteMessage(strayByte(text)?.byte ?? 0);
  problems.add({
    file: document.file,
    ...document.positionOf(path),
    path: formatPath(path),
    value: text.replaceAll(/\p{Surrogate}/gu, "\uFFFD"),
    message,
    severity: "error",
  });
}

function findStray(
  data: unknown,
  path: YamlPath,
): { readonly path: YamlPath; readonly text: string } | undefined {
  if (typeof data === "string") return strayByte(data) === undefined ? undefined : { path, text: data };
  if (typeof data !== "object" || data === null) return undefined;
  for (const [key, value] of Object.entries(data)) {
    if (strayByte(key) !== undefined) return { path, text: key };
    const found = findStray(value, [...path, Array.isArray(data) ? Number(key) : key]);
    if (found !== undefined) return found;
  }
  return undefined;
}

/** Above this size JSON is taken to be written by a machine (no search for repeated keys), lists are read by item. */
const LARGE_LENGTH = 1_000_000;
/** The complete reader takes about a hundred bytes for each of the text; this keeps it below 2 GB. */
const COMPLETE_LENGTH_MAX = 20_000_000;

function readDocument(part: Part, file: string, problems: Problems): YamlDocument | undefined {
  const large = part.text.length > LARGE_LENGTH;
  const json = large && /^\s*[{[]/.test(part.text.slice(0, 1000)) ? parseJson(part.text) : undefined;
  if (json?.kind === "read") {
    return documentOf(file, json.data, () => offsetsIn(part, new JsonPlaces(part.text)));
  }
  const plain = json === undefined ? readPlainYaml(part.text) : undefined;
  if (plain !== undefined) return wholeDocument(part, file, plain.data);
  const list = large && json === undefined ? readLargeList(part) : undefined;
  if (list?.mistakes.length === 0) return wholeDocument(part, file, list.data);
  if (part.text.length > COMPLETE_LENGTH_MAX) {
    const message = "expected the style in which kubectl writes, for a document of more than 20 MB";
    const found = list?.mistakes ?? [json?.mistake ?? { offset: 0, path: "", message }];
    for (const mistake of found) addMistake(part, file, mistake, problems);
    return undefined;
  }
  const { data, mistakes } = readCompleteYaml(part.text);
  for (const mistake of mistakes) addMistake(part, file, mistake, problems);
  return mistakes.length > 0 ? undefined : wholeDocument(part, file, data);
}

type JsonResult =
  | { readonly kind: "read"; readonly data: unknown; readonly mistake?: never }
  | { readonly kind: "malformed"; readonly mistake: SyntaxMistake };

function parseJson(text: string): JsonResult {
  try {
    return { kind: "read", data: JSON.parse(text) as unknown };
  } catch {
    return {
      kind: "malformed",
      mistake: { offset: jsonMistakeOffset(text), path: "", message: "expected well-formed JSON" },
    };
  }
}

function addMistake(part: Part, file: string, mistake: SyntaxMistake, problems: Problems): void {
  const { offset, ...told } = mistake;
  problems.add({ file, ...positionInFile(part, offset), ...told, severity: "error" });
}

function wholeDocument(part: Part, file: string, data: unknown): YamlDocument {
  return documentOf(file, data, () => placesOf(part));
}

type Places = (path: YamlPath) => Position;

function documentOf(file: string, data: unknown, makePlaces: () => Places): YamlDocument {
  let places: Places | undefined;
  const positionOf = (path: YamlPath): Position => {
    places ??= makePlaces();
    return places(path);
  };
  return { file, data, positionOf };
}

/** Offsets in a part's text as lines and columns of its file. */
function offsetsIn(part: Part, places: { offsetOf(path: YamlPath): number }): Places {
  return (path) => positionInFile(part, places.offsetOf(path));
}

/** Large lists are searched item by item. */
function placesOf(part: Part): Places {
  const inItems = part.text.length > LARGE_LENGTH ? placesInItems(part) : undefined;
  return inItems ?? offsetsIn(part, new YamlPlaces(part.text));
}
