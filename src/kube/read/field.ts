/**
 * Type-checked access to parsed YAML or JSON. A Field knows its path in the document. When a value is
 * invalid, the Field reports a problem and returns a harmless default. It never throws, so one pass over a
 * file finds all of its errors.
 */

import { type Problem, severityFor } from "../../base/problem.ts";
import { closestOf } from "../../base/spelling.ts";
import { isMapping, valueAt } from "../../base/units/plain-data.ts";
import { parseQuantity, QUANTITY_EXPECTED, type Quantity } from "../../base/units/quantity.ts";
import { qualifiesEveryVerdict, type WarningKind } from "../../base/warnings.ts";
import { orList } from "../../base/words.ts";
import { omissionAt } from "./omissions.ts";
import { OnlyWarnings, Problems, withoutDuplicates } from "./problems.ts";
import { isEncryptedValue } from "./sops.ts";
import type { YamlDocument, YamlPath } from "./yaml-document.ts";

/** The document that is being read, and the collector for its problems. */
export interface FieldSource {
  readonly document: Pick<YamlDocument, "file" | "positionOf" | "itemOf" | "generated"> & {
    /** Set for derived data. Returns the place in the user's files that a value came from. */
    readonly originOf?: (path: YamlPath) => Location;
  };
  readonly problems: Problems;
  /** Returns true if an error at this path is only a warning. */
  readonly tolerates?: (path: YamlPath) => boolean;
  /** Set in a manifest, which starts `depth` steps below the document's root. See {@link Field.quotingOnly}. */
  readonly quoted?: { readonly manifest: unknown; readonly depth: number; readonly reduce: Reduce };
}

type Reduce = (manifest: Readonly<Record<string, unknown>>) => unknown;

interface Location {
  readonly document: FieldSource["document"];
  readonly path: YamlPath;
  /** The nearest field that is part of the document itself. */
  readonly field: Field;
}

export interface IntegerBounds {
  readonly min?: number;
  readonly max?: number;
}

/** A field for a number, a switch or one of some words is no place for a credential, so its value is always quoted. */
const NOT_FREE_TEXT = { isPlain: true } as const;

/** Returns the number of steps that lead through lists of manifests. */
function manifestDepth(path: YamlPath): number {
  let depth = 0;
  while (path[depth] === "items" && typeof path[depth + 1] === "number") depth += 2;
  return depth;
}

/** A location in a document and its value. As in Kubernetes, a null value is the same as a missing one. */
export class Field {
  readonly value: unknown;
  readonly #source: FieldSource;
  readonly #parent: Field | undefined;
  readonly #step: string | number;

  private constructor(value: unknown, source: FieldSource, parent: Field | undefined, step: string | number) {
    this.value = value;
    this.#source = source;
    this.#parent = parent;
    this.#step = step;
  }

  static root(document: YamlDocument, problems: Problems): Field {
    return new Field(document.data, { document, problems }, undefined, "");
  }

  /**
   * Runs `read` and reports its problems without duplicates. Use it when several readers may find the same
   * error.
   */
  withoutDuplicateProblems<Value>(read: (field: Field) => Value): Value {
    const { value, problems } = this.collectProblems(read);
    for (const problem of problems) this.report(problem);
    return value;
  }

  /** Runs `read` and returns its problems, without duplicates, instead of reporting them. */
  collectProblems<Value>(read: (field: Field) => Value): { value: Value; problems: Problem[] } {
    const found = new Problems();
    const value = read(new Field(this.value, { ...this.#source, problems: found }, this.#parent, this.#step));
    return { value, problems: withoutDuplicates(found.list()) };
  }

  /** Reports a problem that {@link collectProblems} returned. */
  report(problem: Problem): void {
    this.#source.problems.add(problem);
  }

  /**
   * Returns the same field, but with its errors reported as warnings that only `--strict` rejects. `isTolerated`
   * limits that to some paths, which start at this field.
   */
  tolerant(isTolerated: (path: YamlPath) => boolean = () => true): Field {
    const tolerates = (path: YamlPath): boolean =>
      isTolerated(path.slice(this.path().length)) || this.#source.tolerates?.(path) === true;
    return new Field(this.value, { ...this.#source, tolerates }, this.#parent, this.#step);
  }

  /** Whether an error at this field is reported as a warning, because of {@link tolerant}. */
  get isTolerant(): boolean {
    return this.#source.tolerates?.(this.path()) === true;
  }

  /** Returns the same field, but with every problem reported as a warning. */
  onlyWarning(): Field {
    const source = { ...this.#source, problems: new OnlyWarnings(this.#source.problems) };
    return new Field(this.value, source, this.#parent, this.#step);
  }

  /** Returns the same manifest, but its problems quote only the values that `reduce` keeps. Others may be secret. */
  quotingOnly(reduce: Reduce): Field {
    const quoted = { manifest: this.value, depth: this.path().length, reduce };
    return new Field(this.value, { ...this.#source, quoted }, this.#parent, this.#step);
  }

  /** Text in the place of a collection is not quoted from a manifest. It may be an argument that is indented wrongly. */
  #reportShape(expected: string): void {
    if (typeof this.value !== "string" || this.#source.quoted === undefined || isEncryptedValue(this.value))
      this.problem(`expected ${expected}`);
    else this.problem(`expected ${expected}, found text`, { hideValue: true });
  }

  #mayQuote(): boolean {
    const { quoted } = this.#source;
    if (quoted === undefined || !isMapping(quoted.manifest) || typeof this.value === "boolean") return true;
    const kept = valueAt(quoted.reduce(quoted.manifest), this.path().slice(quoted.depth));
    return typeof this.value === "object" ? kept !== undefined : kept === this.value;
  }

  /** Returns the same field, but with these members added to the mapping where it lacks them. */
  withDefaults(members: Readonly<Record<string, unknown>>): Field {
    if (typeof this.value !== "object" || this.value === null || Array.isArray(this.value)) return this;
    return new Field({ ...members, ...this.value }, this.#source, this.#parent, this.#step);
  }

  /**
   * Returns a field for data that is computed from this one. Any value in `data` may be a Field, which stands for
   * its value and keeps its position. All other values have the position of this field.
   */
  derive(data: unknown): Field {
    const originOf = (path: YamlPath): Location => {
      let value = data;
      for (let depth = 0; ; depth++) {
        if (value instanceof Field) return value.#location(path.slice(depth));
        const step = path[depth];
        if (step === undefined || typeof value !== "object" || value === null) return this.#location();
        value = (value as Readonly<Record<string | number, unknown>>)[step];
      }
    };
    const document = { ...this.#source.document, originOf };
    const { problems, quoted } = this.#source;
    const derived = new Field(withoutFields(data), { document, problems }, undefined, "");
    return quoted === undefined ? derived : derived.quotingOnly(quoted.reduce);
  }

  /** True for the result of {@link derive}, and for the fields in it. */
  get isDerived(): boolean {
    return this.#source.document.originOf !== undefined;
  }

  #location(below: YamlPath = []): Location {
    const { document } = this.#source;
    const path = [...this.path(), ...below];
    return document.originOf?.(path) ?? { document, path, field: this };
  }

  /** Returns the document that a path below this field was read from, and the path within its {@link manifest}. */
  origin(below: YamlPath): Pick<Location, "document" | "path"> {
    const { document, path } = this.#location(below);
    return { document, path: path.slice(manifestDepth(path)) };
  }

  /** Returns the manifest that this field was read from. An item of a typed list such as `PodList` gets its kind. */
  manifest(): Field {
    const { document, path, field } = this.#location();
    const depth = manifestDepth(path);
    let manifest = field;
    for (let steps = field.path().length; steps > depth; steps--) manifest = manifest.#parent ?? manifest;
    const items = manifest.#parent;
    const listKind = items === undefined ? document.itemOf?.kind : items.#parent?.at("kind").value;
    if (typeof listKind !== "string" || manifest.at("kind").present) return manifest;
    return manifest.withDefaults({ kind: listKind.replace(/List$/, "") });
  }

  get present(): boolean {
    return this.value !== undefined && this.value !== null;
  }

  /** Returns the member `key`. The result is absent if this field is absent or is not a mapping. */
  at(key: string): Field {
    const members = this.value;
    if (
      typeof members === "object" &&
      members !== null &&
      !Array.isArray(members) &&
      Object.hasOwn(members, key)
    ) {
      return new Field((members as Readonly<Record<string, unknown>>)[key], this.#source, this, key);
    }
    return new Field(undefined, this.#source, this, key);
  }

  /** Follows several keys, like repeated calls of `at`. */
  in(...keys: readonly string[]): Field {
    let field: Field = this;
    for (const key of keys) field = field.at(key);
    return field;
  }

  /** Reports a problem at this field. By default, the message includes the value if that may be quoted. */
  problem(
    message: string,
    options: {
      suggestion?: string | undefined;
      /** Makes it a warning of this kind. */
      warning?: WarningKind | undefined;
      /** The kind of warning that an error becomes in a {@link tolerant} field. */
      toleratedAs?: WarningKind;
      hideValue?: boolean;
      isPlain?: true;
      isMissing?: true;
      /** Default for a warning that qualifies every verdict: the object that has this field. */
      omissions?: Problem["omissions"];
      topic?: string | undefined;
      passesStrict?: boolean;
    } = {},
  ): void {
    const { document, path } = this.#location();
    const { file = document.file, line, column } = document.positionOf(path);
    const isTolerated = options.warning === undefined && this.isTolerant;
    const warning = isTolerated ? (options.toleratedAs ?? "invalidValue") : options.warning;
    const isHidden = this.value === undefined || options.hideValue || !(options.isPlain || this.#mayQuote());
    this.#source.problems.add({
      file,
      line,
      column,
      path: formatPath(path),
      ...(isHidden ? {} : { value: this.value }),
      message,
      ...(options.suggestion === undefined ? {} : { suggestion: options.suggestion }),
      ...(options.topic === undefined ? {} : { topic: options.topic }),
      ...(options.passesStrict === true && { passesStrict: true }),
      ...(options.isMissing === true ? { isMissing: true } : {}),
      ...(qualifiesEveryVerdict(warning) && {
        omissions: options.omissions ?? [omissionAt(this, `${formatPath(path.slice(-1))}: ${message}`)],
      }),
      ...severityFor(warning),
      ...(isTolerated && { isTolerated }),
    });
  }

  /**
   * Reports that this required field is absent. `expected` describes the value, and follows the word
   * "expected" in the message.
   */
  reportMissing(expected: string): void {
    this.problem(`expected ${expected}, but it is missing`, { hideValue: true, isMissing: true });
  }

  path(): (string | number)[] {
    const steps: (string | number)[] = [];
    for (let field: Field = this; field.#parent !== undefined; field = field.#parent) steps.push(field.#step);
    return steps.reverse();
  }

  /** Returns the field's line number, for messages that refer to it from elsewhere. */
  line(): number {
    return this.position().line;
  }

  /** The file differs from `this.file` if a scenario has inherited the field. */
  position(): { readonly file: string; readonly line: number } {
    const { document, path } = this.#location();
    const { file = document.file, line } = document.positionOf(path);
    return { file, line };
  }

  get file(): string {
    return this.#location().document.file;
  }

  /** Reads a required string. */
  string(): string {
    if (!this.present) return this.#missing("a string", "");
    return this.stringOr("");
  }

  optionalString(): string | undefined {
    if (!this.present) return undefined;
    if (typeof this.value === "string") return this.value;
    this.problem(`expected a string${unquotedHint(this.value)}`);
    // If the missing quotes are only a warning, the simulation goes on with the text that was meant.
    return this.isTolerant && typeof this.value !== "object" ? String(this.value) : undefined;
  }

  stringOr(fallback: string): string {
    return this.optionalString() ?? fallback;
  }

  /** Reads one of the allowed strings. The field is required unless there is a `fallback`. */
  oneOf<Word extends string>(words: readonly Word[], fallback?: Word): Word {
    const first = fallback ?? (words[0] as Word);
    if (!this.present) return fallback ?? this.#missing(orList(words), first);
    const found = words.find((word) => word === this.value);
    if (found !== undefined) return found;
    const suggestion = typeof this.value === "string" ? closestOf(this.value, words) : undefined;
    this.problem(`expected ${orList(words)}`, { suggestion, ...NOT_FREE_TEXT });
    return first;
  }

  /**
   * Returns an absent field in place of an empty string. Go cannot tell the two apart unless a field is a pointer,
   * so the API server gives both the default.
   */
  unlessEmpty(): Field {
    return this.value === "" ? new Field(undefined, this.#source, this.#parent, this.#step) : this;
  }

  /** Reads a required integer. */
  integer(bounds: IntegerBounds = {}): number {
    if (!this.present) return this.#missing(integerExpected(bounds), bounds.min ?? 0);
    return this.integerOr(bounds.min ?? 0, bounds);
  }

  optionalInteger(bounds: IntegerBounds = {}): number | undefined {
    if (!this.present) return undefined;
    const { value } = this;
    const { min = Number.NEGATIVE_INFINITY, max = Number.POSITIVE_INFINITY } = bounds;
    if (typeof value === "number" && Number.isInteger(value) && value >= min && value <= max) return value;
    this.problem(`expected ${integerExpected(bounds)}`, NOT_FREE_TEXT);
    return undefined;
  }

  integerOr(fallback: number, bounds: IntegerBounds = {}): number {
    return this.optionalInteger(bounds) ?? fallback;
  }

  booleanOr(fallback: boolean): boolean {
    if (!this.present) return fallback;
    if (typeof this.value === "boolean") return this.value;
    this.problem("expected true or false", NOT_FREE_TEXT);
    return fallback;
  }

  /**
   * Reads a non-negative Kubernetes quantity from a string or a number. Null is 0. Returns undefined if the
   * value is invalid.
   */
  quantity(): Quantity | undefined {
    const { value } = this;
    if (value === null) return 0n;
    const text = typeof value === "number" || typeof value === "bigint" ? String(value) : value;
    // Trim whitespace, as the API server does (Quantity.UnmarshalJSON).
    const quantity = typeof text === "string" ? parseQuantity(text.trim()) : undefined;
    if (quantity === undefined) {
      this.problem(`expected ${QUANTITY_EXPECTED}`, {
        suggestion: quantitySuggestion(text),
        ...NOT_FREE_TEXT,
      });
      return undefined;
    }
    if (quantity < 0n) {
      this.problem("expected a quantity of at least 0");
      return undefined;
    }
    return quantity;
  }

  /** Returns the items of a list, or none if the field is absent. */
  list(): Field[] {
    if (!this.present) return [];
    if (!Array.isArray(this.value)) {
      this.#reportShape("a list");
      return [];
    }
    return this.value.map((item: unknown, index) => new Field(item, this.#source, this, index));
  }

  /** Reads a list of strings. Other items are reported and skipped. */
  strings(): string[] {
    const texts: string[] = [];
    for (const item of this.list()) {
      const text = item.present ? item.optionalString() : item.#missing("a string", undefined);
      if (text !== undefined) texts.push(text);
    }
    return texts;
  }

  /** Returns the entries of a mapping, or none if the field is absent. */
  entries(): [key: string, member: Field][] {
    if (!this.checkMapping()) return [];
    return Object.entries(this.value as object).map(([key, value]) => [
      key,
      new Field(value, this.#source, this, key),
    ]);
  }

  /**
   * Reads a map of strings, such as labels, annotations or a nodeSelector. As in Go, a null value is an empty
   * string.
   */
  stringMap(): Record<string, string> {
    const map: Record<string, string> = {};
    for (const [key, member] of this.entries()) map[key] = member.stringOr("");
    return map;
  }

  /** Returns true if the value is a mapping. Any other value is reported, but an absent field is not. */
  checkMapping(): boolean {
    if (!this.present) return false;
    if (typeof this.value === "object" && !Array.isArray(this.value)) return true;
    this.#reportShape("a mapping");
    return false;
  }

  /** Like `checkMapping`, but also reports an absent field. */
  requireMapping(what: string): boolean {
    if (!this.present) return this.#missing(what, false);
    return this.checkMapping();
  }

  #missing<Value>(expected: string, value: Value): Value {
    this.reportMissing(expected);
    return value;
  }
}

/** Replaces every Field with its value, and leaves out the members that are then undefined. */
function withoutFields(data: unknown): unknown {
  if (data instanceof Field) return data.value;
  if (Array.isArray(data)) return data.map(withoutFields);
  if (typeof data !== "object" || data === null) return data;
  const members = Object.entries(data).map(([key, member]) => [key, withoutFields(member)]);
  return Object.fromEntries(members.filter(([, member]) => member !== undefined));
}

/** Formats a path such as `spec.containers[0].labels["app.kubernetes.io/name"]`. */
export function formatPath(path: readonly (string | number)[]): string {
  let text = "";
  for (const step of path) {
    if (typeof step === "number") text += `[${step}]`;
    else if (/^[A-Za-z_][A-Za-z0-9_-]*$/.test(step)) text += text === "" ? step : `.${step}`;
    else text += `[${JSON.stringify(step)}]`;
  }
  return text;
}

function integerExpected({ min, max }: IntegerBounds): string {
  if (min !== undefined && max !== undefined) return `a whole number from ${min} to ${max}`;
  if (min !== undefined) return `a whole number of at least ${min}`;
  return max === undefined ? "a whole number" : `a whole number of at most ${max}`;
}

/**
 * Returns a hint for a common surprise: YAML 1.1 reads some unquoted words as booleans, and unquoted versions
 * as numbers.
 */
export function unquotedHint(value: unknown): string {
  if (typeof value === "boolean") return " (add quotes: YAML reads y, yes, on, n, no and off as booleans)";
  return typeof value === "number" || typeof value === "bigint" ? " (put the number in quotes)" : "";
}

/** Suggests a correction for a quantity that has a non-Kubernetes unit, a space or the wrong case. */
function quantitySuggestion(text: unknown): string | undefined {
  if (typeof text !== "string") return undefined;
  const found = /^([0-9.]+) *([A-Za-z]+)$/.exec(text.trim());
  if (found === null) return undefined;
  const [, digits = "", unit = ""] = found;
  const suffix = UNIT_CORRECTIONS.get(unit.toLowerCase());
  return suffix === undefined ? undefined : `${digits}${suffix}`;
}

const UNIT_CORRECTIONS: ReadonlyMap<string, string> = new Map([
  ["b", ""],
  ["kb", "k"],
  ["mb", "M"],
  ["gb", "G"],
  ["tb", "T"],
  ["kib", "Ki"],
  ["mib", "Mi"],
  ["gib", "Gi"],
  ["tib", "Ti"],
  ["ki", "Ki"],
  ["mi", "Mi"],
  ["gi", "Gi"],
  ["ti", "Ti"],
  ["k", "k"],
  ["g", "G"],
  ["t", "T"],
  ["cpu", ""],
  ["cores", ""],
  ["core", ""],
  ["millicores", "m"],
]);
