/**
 * A fast parser for the plain block style that kubectl writes and most people use. A snapshot of a large
 * cluster has millions of lines. With a snapshot of 20 MB, a whole `seatrial schedule` takes about five times the CPU time
 * with the yaml package alone, and 1.2 times with js-yaml as the fast parser.
 *
 * It also reads flow collections that fit on one line, such as `{ name: web, ports: [80] }`, which most scenarios have.
 * It gives up on anything that it does not support: other flow collections, anchors, tags, folded or multi-line
 * scalars, duplicate keys and syntax errors. The full parser in yaml.ts then reads the text.
 *
 * Invariant: whenever this parser returns a value, the full parser returns the same value. A property test
 * checks this.
 */
import { keyText, resolvePlain } from "./yaml-scalars.ts";

/** The result of a successful parse. The wrapper distinguishes a null or empty document from a failure. */
export interface PlainResult {
  readonly data: unknown;
}

/** Parses one document without `---` markers. Returns undefined if the text needs the full parser. */
export function readPlainYaml(text: string): PlainResult | undefined {
  try {
    return { data: new PlainReader(text).document() };
  } catch (error) {
    if (error === NOT_PLAIN) return undefined;
    throw error;
  }
}

const NOT_PLAIN = new Error("not plain YAML");

const SPACE = 32;
const DOUBLE_QUOTE = 34;
const HASH = 35;
const SINGLE_QUOTE = 39;
const DASH = 45;
const COLON = 58;
const NEWLINE = 10;
const OPEN_BRACKET = 91;
const OPEN_BRACE = 123;

/**
 * Characters that have, or may have, a special meaning at the start of a YAML scalar. An unquoted scalar that
 * starts with one is normally left to the full parser.
 */
const INDICATORS: ReadonlySet<string> = new Set("!&*%@`?,|>[]{}#\"':<=~");
const DOUBLE_QUOTED = /"(?:[^"\\]|\\["\\/bfnrt]|\\u[0-9A-Fa-f]{4})*"/y;
const SINGLE_QUOTED = /'(?:[^']|'')*'/y;
const AFTER_VALUE = / *(?: #.*)?$/y;
const BLOCK_HEADER = /^\|([-+]?)$/;
/** An unquoted scalar in a flow collection. It has only characters that mean nothing to YAML in their position. */
const FLOW_WORD = /(?:[\w/$]|\.(?=[./])|-(?=\d))(?:[\w./$@=+%-]|:(?=[\w/])| +(?=\w))*/y;
const FLOW_SCALARS: Readonly<Record<string, RegExp>> = { '"': DOUBLE_QUOTED, "'": SINGLE_QUOTED };
/** Deeper collections are left to the full parser, which reports a stack overflow as an error in the file. */
const FLOW_DEPTH_MAX = 32;

class PlainReader {
  readonly #text: string;
  readonly #hasTabs: boolean;
  readonly #keys = new Map<string, string>();
  /** The offset of the line after the current one. */
  #next = 0;
  /**
   * The current non-empty line: its indentation, and the start and end (exclusive) offsets of its content.
   */
  #indent = 0;
  #start = 0;
  #end = 0;

  constructor(text: string) {
    if (text.includes("\r") || text.startsWith("\uFEFF")) throw NOT_PLAIN;
    this.#text = text;
    this.#hasTabs = text.includes("\t");
  }

  document(): unknown {
    this.#advance();
    if (this.#indent < 0) return null;
    const data = this.#node();
    if (this.#indent >= 0) throw NOT_PLAIN;
    return data;
  }

  /** Moves to the next line that has content. At the end of the text, the indentation becomes -1. */
  #advance(): void {
    const text = this.#text;
    while (this.#next < text.length) {
      const lineStart = this.#next;
      let lineEnd = text.indexOf("\n", lineStart);
      if (lineEnd < 0) lineEnd = text.length;
      this.#next = lineEnd + 1;
      let start = lineStart;
      while (start < lineEnd && text.charCodeAt(start) === SPACE) start += 1;
      if (start === lineEnd) continue;
      if (text.charCodeAt(start) === HASH) continue;
      while (text.charCodeAt(lineEnd - 1) === SPACE) lineEnd -= 1;
      if (this.#hasTabs && text.slice(start, lineEnd).includes("\t")) throw NOT_PLAIN;
      this.#indent = start - lineStart;
      this.#start = start;
      this.#end = lineEnd;
      return;
    }
    this.#indent = -1;
  }

  #node(): unknown {
    return this.#isItem(this.#start) ? this.#sequence(this.#indent) : this.#mapping(this.#indent);
  }

  #isItem(at: number): boolean {
    if (this.#text.charCodeAt(at) !== DASH) return false;
    return at + 1 === this.#end || this.#text.charCodeAt(at + 1) === SPACE;
  }

  #sequence(indent: number): unknown[] {
    const items: unknown[] = [];
    while (this.#indent === indent && this.#isItem(this.#start)) {
      let rest = this.#start + 1;
      while (rest < this.#end && this.#text.charCodeAt(rest) === SPACE) rest += 1;
      if (rest < this.#end && this.#text.charCodeAt(rest) === HASH) rest = this.#end;
      if (rest === this.#end) {
        this.#advance();
        items.push(this.#indent > indent ? this.#node() : null);
      } else if (this.#isItem(rest)) {
        throw NOT_PLAIN;
      } else if (!opensFlow(this.#text.charCodeAt(rest)) && this.#colonOf(rest) >= 0) {
        this.#indent += rest - this.#start;
        this.#start = rest;
        items.push(this.#mapping(this.#indent));
      } else {
        items.push(this.#inline(rest, indent));
      }
    }
    if (this.#indent > indent) throw NOT_PLAIN;
    return items;
  }

  #mapping(indent: number): Record<string, unknown> {
    const object: Record<string, unknown> = {};
    while (this.#indent === indent && !this.#isItem(this.#start)) {
      const colon = this.#colonOf(this.#start);
      if (colon < 0) throw NOT_PLAIN;
      const key = this.#key(this.#start, colon);
      if (key in object) throw NOT_PLAIN;
      let rest = colon + 1;
      while (rest < this.#end && this.#text.charCodeAt(rest) === SPACE) rest += 1;
      if (rest < this.#end && this.#text.charCodeAt(rest) === HASH) rest = this.#end;
      object[key] = rest === this.#end ? this.#below(indent) : this.#inline(rest, indent);
    }
    if (this.#indent > indent) throw NOT_PLAIN;
    return object;
  }

  /**
   * Parses the value of a key that has nothing after its colon. A list may have the same indentation as its
   * key.
   */
  #below(indent: number): unknown {
    this.#advance();
    if (this.#indent > indent) return this.#node();
    return this.#indent === indent && this.#isItem(this.#start) ? this.#sequence(indent) : null;
  }

  /**
   * Returns the offset of the colon after a key that starts at `at`, or -1 if the line is not a `key: value`
   * pair.
   */
  #colonOf(at: number): number {
    const text = this.#text;
    const first = text.charCodeAt(at);
    let colon: number;
    if (first === DOUBLE_QUOTE || first === SINGLE_QUOTE) {
      const close = text.indexOf(first === DOUBLE_QUOTE ? '"' : "'", at + 1);
      if (close < 0 || close >= this.#end) return -1;
      colon = close + 1;
      if (text.charCodeAt(colon) !== COLON) return -1;
    } else {
      colon = text.indexOf(":", at);
    }
    while (colon >= 0 && colon < this.#end) {
      if (colon + 1 === this.#end || text.charCodeAt(colon + 1) === SPACE) return colon;
      colon = text.indexOf(":", colon + 1);
    }
    return -1;
  }

  #key(start: number, colon: number): string {
    const written = this.#text.slice(start, colon);
    const known = this.#keys.get(written);
    if (known !== undefined) return known;
    const key = readKey(written);
    this.#keys.set(written, key);
    return key;
  }

  /** Parses the value that starts at `at` on the current line. `indent` is the indentation of its parent. */
  #inline(at: number, indent: number): unknown {
    const first = this.#text.charCodeAt(at);
    let value: unknown;
    if (first === DOUBLE_QUOTE || first === SINGLE_QUOTE) value = this.#quoted(at, first);
    else if (opensFlow(first)) value = new FlowReader(this.#text.slice(at, this.#end)).line();
    else {
      const word = this.#word(at);
      const block = BLOCK_HEADER.exec(word);
      if (block !== null) return this.#block(indent, block[1] ?? "");
      value = readWord(word);
    }
    this.#advance();
    if (this.#indent > indent) throw NOT_PLAIN;
    return value;
  }

  /** Returns the rest of the line without a trailing comment. */
  #word(at: number): string {
    const word = this.#text.slice(at, this.#end);
    const comment = word.indexOf(" #");
    return comment < 0 ? word : word.slice(0, comment).trimEnd();
  }

  #quoted(at: number, quote: number): string {
    const pattern = quote === DOUBLE_QUOTE ? DOUBLE_QUOTED : SINGLE_QUOTED;
    const line = this.#text.slice(at, this.#end);
    pattern.lastIndex = 0;
    const found = pattern.exec(line);
    if (found === null) throw NOT_PLAIN;
    AFTER_VALUE.lastIndex = pattern.lastIndex;
    if (!AFTER_VALUE.test(line)) throw NOT_PLAIN;
    return unquoted(found[0]);
  }

  /** Parses a literal block scalar (`|`) and removes the common indentation from its lines. */
  #block(indent: number, chomping: string): string {
    const text = this.#text;
    const lines: string[] = [];
    let blockIndent = -1;
    while (this.#next < text.length) {
      const lineStart = this.#next;
      const lineEnd = text.indexOf("\n", lineStart);
      if (lineEnd < 0) throw NOT_PLAIN;
      let start = lineStart;
      while (text.charCodeAt(start) === SPACE) start += 1;
      const blank = text.charCodeAt(start) === NEWLINE;
      if (blockIndent < 0) {
        if (blank && start > lineStart) throw NOT_PLAIN;
        if (!blank) {
          blockIndent = start - lineStart;
          if (blockIndent <= indent || text.charCodeAt(start) === 9) throw NOT_PLAIN;
        }
      }
      if (!blank && start - lineStart < blockIndent) {
        if (start - lineStart > indent) throw NOT_PLAIN;
        break;
      }
      lines.push(
        blockIndent < 0 || (blank && start - lineStart <= blockIndent)
          ? ""
          : text.slice(lineStart + blockIndent, lineEnd),
      );
      this.#next = lineEnd + 1;
    }
    if (blockIndent < 0) throw NOT_PLAIN;
    this.#advance();
    return chomp(lines, chomping);
  }
}

/** Parses the rest of a line that begins with `{` or `[`. */
class FlowReader {
  readonly #line: string;
  #at = 0;

  constructor(line: string) {
    this.#line = line;
  }

  line(): unknown {
    const value = this.#value(0);
    AFTER_VALUE.lastIndex = this.#at;
    if (!AFTER_VALUE.test(this.#line)) throw NOT_PLAIN;
    return value;
  }

  #value(depth: number): unknown {
    if (depth > FLOW_DEPTH_MAX) throw NOT_PLAIN;
    if (this.#skip("[")) return this.#sequence(depth);
    if (this.#skip("{")) return this.#mapping(depth);
    const written = this.#scalar();
    return written.charAt(0) in FLOW_SCALARS ? unquoted(written) : readWord(written);
  }

  #sequence(depth: number): unknown[] {
    const items: unknown[] = [];
    if (this.#skip("]")) return items;
    do items.push(this.#value(depth + 1));
    while (this.#skip(","));
    if (!this.#skip("]")) throw NOT_PLAIN;
    return items;
  }

  #mapping(depth: number): Record<string, unknown> {
    const object: Record<string, unknown> = {};
    if (this.#skip("}")) return object;
    do {
      const key = readKey(this.#scalar());
      if (key in object || !this.#skip(": ")) throw NOT_PLAIN;
      object[key] = this.#value(depth + 1);
    } while (this.#skip(","));
    if (!this.#skip("}")) throw NOT_PLAIN;
    return object;
  }

  /** Returns the next scalar as it is written, with its quotes. */
  #scalar(): string {
    this.#skipSpaces();
    const pattern = FLOW_SCALARS[this.#line.charAt(this.#at)] ?? FLOW_WORD;
    pattern.lastIndex = this.#at;
    const found = pattern.exec(this.#line);
    if (found === null) throw NOT_PLAIN;
    this.#at = pattern.lastIndex;
    return found[0];
  }

  /** Moves past `token` if it comes next, after any spaces. */
  #skip(token: string): boolean {
    this.#skipSpaces();
    if (!this.#line.startsWith(token, this.#at)) return false;
    this.#at += token.length;
    return true;
  }

  #skipSpaces(): void {
    while (this.#line.charCodeAt(this.#at) === SPACE) this.#at += 1;
  }
}

function opensFlow(code: number): boolean {
  return code === OPEN_BRACKET || code === OPEN_BRACE;
}

function unquoted(written: string): string {
  if (written.charCodeAt(0) === SINGLE_QUOTE) return written.slice(1, -1).replaceAll("''", "'");
  return written.includes("\\") ? String(JSON.parse(written)) : written.slice(1, -1);
}

function chomp(lines: string[], chomping: string): string {
  if (chomping === "+") return `${lines.join("\n")}\n`;
  while (lines.length > 0 && lines[lines.length - 1] === "") lines.pop();
  return lines.join("\n") + (chomping === "-" ? "" : "\n");
}

function readKey(written: string): string {
  const first = written.charAt(0);
  if (first === '"' || first === "'") {
    const inner = written.slice(1, -1);
    if (inner.includes("\\") || inner.includes(first)) throw NOT_PLAIN;
    return ownKey(inner);
  }
  if (written.startsWith("---") || written.startsWith("...")) throw NOT_PLAIN;
  if (written === "" || INDICATORS.has(first) || written.includes(" #") || written.startsWith("- "))
    throw NOT_PLAIN;
  const key = keyText(resolvePlain(written.trimEnd()));
  if (key === undefined) throw NOT_PLAIN;
  return ownKey(key);
}

/**
 * Returns the key, or falls back to the full parser if it names a property that every JavaScript object
 * inherits, such as `toString`.
 */
function ownKey(key: string): string {
  if (key in {}) throw NOT_PLAIN;
  return key;
}

function readWord(word: string): unknown {
  if (INDICATORS.has(word.charAt(0)) && word !== "~") throw NOT_PLAIN;
  if (word.endsWith(":") || word.includes(": ") || word === "-" || word.startsWith("- ")) throw NOT_PLAIN;
  const value = resolvePlain(word);
  if (typeof value === "number" && !Number.isFinite(value)) throw NOT_PLAIN;
  return value;
}
