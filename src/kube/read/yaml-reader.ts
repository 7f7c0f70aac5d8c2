/**
 * The entry point for reading YAML and JSON text, including scenario files. It returns documents as kubectl
 * would read them, and can find the line and column of any field path. It uses the fastest parser that can
 * handle each document. The full parser in yaml.ts defines the expected result.
 */

import type { Problem } from "../../base/problem.ts";
import { withoutFence } from "../../base/units/text.ts";
import type { WarningKind } from "../../base/warnings.ts";
import { completedCopy, isReducedCopy } from "../../migration/reduced-copy.ts";
import { encryptionOf } from "./encrypted-files.ts";
import { generatedMarkOf, helmTemplateOf } from "./generated-text.ts";
import { JsonLocator, jsonErrorOffset } from "./json-locator.ts";
import { omittedPath } from "./omissions.ts";
import { Problems, showValue } from "./problems.ts";
import { isEncryptedDocument, SOPS_ADVICE } from "./sops.ts";
import { undecodedError } from "./undecoded.ts";
import { readFullYaml, YamlLocator, type YamlSyntaxError } from "./yaml.ts";
import { causeOf } from "./yaml-causes.ts";
import type { YamlDocument, YamlPath } from "./yaml-document.ts";
import { listPositionFinder, readLargeList } from "./yaml-lists.ts";
import { lineAndColumn, type Part, type Position, positionInFile, splitDocuments } from "./yaml-parts.ts";
import { readPlainYaml } from "./yaml-plain.ts";

/** Characters that YAML allows only as escapes (YAML 1.1 §5.1). go-yaml rejects them too. */
// biome-ignore lint/suspicious/noControlCharactersInRegex: they are what is looked for.
const CONTROL_CHARACTERS = /[\x00-\x08\x0b\x0c\x0e-\x1f\x7f]/;

/**
 * Reads one of Seatrial's own files, such as a scenario, and returns its non-empty documents. Malformed and encrypted
 * documents are reported in `problems` and skipped.
 */
export function readYaml(text: string, file: string, problems: Problems): YamlDocument[] {
  return readParts(text, file, problems, false).filter((document) => {
    if (!isEncryptedDocument(document.data)) return true;
    const message = `expected plain YAML, found a file that is encrypted with SOPS: ${SOPS_ADVICE}`;
    problems.add({ file, ...document.positionOf(["sops"]), path: "", message, severity: "error" });
    return false;
  });
}

/** Reads Kubernetes manifests. As in kubectl and Helm, the last of two equal keys wins, which causes a warning. */
export function readManifestYaml(text: string, file: string, problems: Problems): YamlDocument[] {
  return readParts(text, file, problems, true);
}

function readParts(
  text: string,
  file: string,
  problems: Problems,
  allowsDuplicateKeys: boolean,
): YamlDocument[] {
  const documents: YamlDocument[] = [];
  const encryption = encryptionOf(text);
  if (encryption !== undefined) {
    problems.addFileError(file, `expected plain YAML, found a file that is ${encryption}`);
    return documents;
  }
  const clean = normaliseLineEndings(withoutFence(text.startsWith("\uFEFF") ? text.slice(1) : text));
  const controlCharacter = CONTROL_CHARACTERS.exec(clean);
  if (controlCharacter !== null) {
    const { line, column } = lineAndColumn(clean, controlCharacter.index);
    // UTF-32 has zero bytes, and so has UTF-16 without a byte order mark.
    const remedy = controlCharacter[0] === "\0" ? ": save the file as UTF-8" : "";
    const message = `expected text, found the control character ${showValue(controlCharacter[0])}${remedy}`;
    problems.add({ file, line, column, path: "", message, severity: "error" });
    return documents;
  }
  const undecoded = undecodedError(clean, file);
  if (undecoded !== undefined) problems.add(undecoded);
  const syntaxProblems = new Problems();
  const mark = generatedMarkOf(file, clean);
  for (const part of splitDocuments(clean)) {
    const document = readDocument(part, file, syntaxProblems, allowsDuplicateKeys);
    if (document === undefined || document.data === null) continue;
    const template = helmTemplateOf(part.text);
    const generated = template === undefined ? mark : { template };
    documents.push(generated ? { ...document, generated } : document);
  }
  const first = syntaxProblems.list().find(({ severity }) => severity === "error");
  const cause = first === undefined ? undefined : causeOf(clean, first.line ?? 1);
  if (cause !== undefined) {
    const { offset, message } = cause;
    problems.add({ file, ...lineAndColumn(clean, offset), path: "", message, severity: "error" });
    return [];
  }
  for (const problem of syntaxProblems.list()) problems.add(problem);
  return isReducedCopy(clean) && clean.includes("hostNetwork") ? documents.map(completedCopy) : documents;
}

/**
 * Converts the line endings of classic Mac OS (a lone carriage return) to newlines. YAML allows them, but the
 * yaml package does not.
 */
function normaliseLineEndings(text: string): string {
  return text.includes("\r") && !text.includes("\n") ? text.replaceAll("\r", "\n") : text;
}

/**
 * The document size in characters above which faster methods are used. JSON is then assumed to be
 * machine-generated and is not checked for duplicate keys, and YAML lists are read item by item.
 */
const LARGE_LENGTH = 1_000_000;
/** The full parser needs about 100 bytes of memory per byte of text. This limit keeps it below 2 GB. */
const FULL_PARSER_LENGTH_MAX = 20_000_000;

function readDocument(
  part: Part,
  file: string,
  problems: Problems,
  allowsDuplicateKeys: boolean,
): YamlDocument | undefined {
  const large = part.text.length > LARGE_LENGTH;
  const json = large && /^\s*[{[]/.test(part.text.slice(0, 1000)) ? parseJson(part.text) : undefined;
  if (json?.kind === "read") {
    return documentOf(file, json.data, () => offsetsIn(part, new JsonLocator(part.text)));
  }
  const plain = json === undefined ? readPlainYaml(part.text) : undefined;
  if (plain !== undefined) return wholeDocument(part, file, plain.data);
  const list = large && json === undefined ? readLargeList(part) : undefined;
  if (list?.errors.length === 0) return wholeDocument(part, file, list.data);
  if (part.text.length > FULL_PARSER_LENGTH_MAX) {
    const message = "expected block-style YAML, as kubectl writes it, in a document of more than 20 MB";
    const found = list?.errors ?? [json?.error ?? { offset: 0, path: "", message }];
    for (const error of found) reportSyntaxError(part, file, error, problems);
    return undefined;
  }
  const { data, errors } = readFullYaml(part.text);
  const isUsable = errors.every(({ isDuplicateKey }) => isDuplicateKey && allowsDuplicateKeys);
  for (const error of errors)
    (isUsable ? warnOfDuplicateKey : reportSyntaxError)(part, file, error, problems);
  return isUsable ? wholeDocument(part, file, data) : undefined;
}

const MERGED_OBJECTS = "an object is not simulated, because no line with --- separates it from the next";

function warnOfDuplicateKey(part: Part, file: string, error: YamlSyntaxError, problems: Problems): void {
  const { offset, path, message } = error;
  const effect: Pick<Problem, "message" | "omissions"> & { warning: WarningKind } =
    path === "kind"
      ? {
          message: MERGED_OBJECTS,
          omissions: [omittedPath(file, MERGED_OBJECTS)],
          warning: "unsimulatedObject",
        }
      : { message: `${message}; the last value is used`, warning: "overridden" };
  problems.add({
    file,
    ...positionInFile(part, offset),
    path,
    ...effect,
    isTolerated: true,
    severity: "warning",
  });
}

type JsonResult =
  | { readonly kind: "read"; readonly data: unknown; readonly error?: never }
  | { readonly kind: "malformed"; readonly error: YamlSyntaxError };

function parseJson(text: string): JsonResult {
  try {
    return { kind: "read", data: JSON.parse(text) as unknown };
  } catch {
    return {
      kind: "malformed",
      error: { offset: jsonErrorOffset(text), path: "", message: "expected well-formed JSON" },
    };
  }
}

function reportSyntaxError(part: Part, file: string, error: YamlSyntaxError, problems: Problems): void {
  const { offset, isDuplicateKey: _, ...details } = error;
  problems.add({ file, ...positionInFile(part, offset), ...details, severity: "error" });
}

function wholeDocument(part: Part, file: string, data: unknown): YamlDocument {
  const isEmptyAt = (path: YamlPath): boolean => new YamlLocator(part.text).isEmpty(path);
  return { ...documentOf(file, data, () => positionFinderOf(part)), isEmptyAt };
}

type PositionFinder = (path: YamlPath) => Position;

function documentOf(file: string, data: unknown, createFinder: () => PositionFinder): YamlDocument {
  let finder: PositionFinder | undefined;
  const positionOf = (path: YamlPath): Position => {
    finder ??= createFinder();
    return finder(path);
  };
  return { file, data, positionOf };
}

/** Converts offsets in a part's text to positions in its file. */
function offsetsIn(part: Part, finder: { offsetOf(path: YamlPath): number }): PositionFinder {
  return (path) => positionInFile(part, finder.offsetOf(path));
}

/**
 * Returns a function that finds the position of a field path in this document. In a large list, it parses
 * only the item that the path leads to.
 */
function positionFinderOf(part: Part): PositionFinder {
  const inItems = part.text.length > LARGE_LENGTH ? listPositionFinder(part) : undefined;
  return inItems ?? offsetsIn(part, new YamlLocator(part.text));
}
