/** Reads JSON data field by field and collects every validation error with its path. */

/** The file cannot be compared. Each line is one validation error. */
export class UnusableFile extends Error {
  readonly lines: readonly string[];
  override readonly name = "UnusableFile";

  constructor(lines: readonly string[]) {
    super(lines.join("\n"));
    this.lines = lines;
  }
}

/**
 * Reads the fields of one JSON object. For a missing or mistyped field, it records an error and returns a
 * placeholder value, so that reading can continue.
 */
export class Fields {
  readonly #data: Readonly<Record<string, unknown>>;
  readonly #path: string;
  readonly #errors: string[];

  private constructor(data: unknown, path: string, errors: string[]) {
    this.#path = path;
    this.#errors = errors;
    const isObject = typeof data === "object" && data !== null && !Array.isArray(data);
    if (!isObject) errors.push(`${path === "" ? "the file" : path}: expected an object, got ${shown(data)}`);
    this.#data = isObject ? (data as Readonly<Record<string, unknown>>) : {};
  }

  /** Parses `text` and passes it to `read`. Throws {@link UnusableFile} with all validation errors. */
  static read<T>(text: string, read: (fields: Fields) => T): T {
    let data: unknown;
    try {
      data = JSON.parse(text);
    } catch (error) {
      throw new UnusableFile([`expected JSON: ${error instanceof Error ? error.message : "unreadable"}`]);
    }
    const errors: string[] = [];
    const result = read(new Fields(data, "", errors));
    if (errors.length > 0) throw new UnusableFile(errors);
    return result;
  }

  /** Records a validation error for a field. */
  addError(key: string, expected: string): void {
    this.#errors.push(`${this.#at(key)}: ${expected}, got ${shown(this.#data[key])}`);
  }

  has(key: string): boolean {
    return this.#data[key] !== undefined;
  }

  /** Whether the field is absent or null. */
  isAbsent(key: string): boolean {
    return this.#data[key] === undefined || this.#data[key] === null;
  }

  raw(key: string): unknown {
    return this.#data[key];
  }

  keys(): string[] {
    return Object.keys(this.#data);
  }

  /** Reads a finite number. */
  number(key: string): number {
    return this.#number(this.#data[key], this.#at(key), "a number");
  }

  /** Reads a finite number above 0. */
  positive(key: string): number {
    const value = this.number(key);
    if (value <= 0) this.addError(key, "expected a number above 0");
    return value;
  }

  numberOr(key: string, fallback: number): number {
    return this.isAbsent(key) ? fallback : this.number(key);
  }

  /**
   * Reads a number. Returns null if the field is null or absent, which in a recording means that the measured
   * event did not occur.
   */
  numberOrNull(key: string): number | null {
    return this.isAbsent(key) ? null : this.number(key);
  }

  text(key: string): string {
    return this.#text(this.#data[key], this.#at(key));
  }

  textOr(key: string, fallback: string): string {
    return this.isAbsent(key) ? fallback : this.text(key);
  }

  flagOr(key: string, fallback: boolean): boolean {
    const value = this.#data[key];
    if (value === undefined || value === null) return fallback;
    if (typeof value !== "boolean") this.addError(key, "expected true or false");
    return value === true;
  }

  numbers(key: string): number[] {
    return this.#list(key).map((value, index) =>
      this.#number(value, `${this.#at(key)}[${index}]`, "a number"),
    );
  }

  texts(key: string): string[] {
    return this.#list(key).map((value, index) => this.#text(value, `${this.#at(key)}[${index}]`));
  }

  /** Reads a nested object. */
  fields(key: string): Fields {
    return new Fields(this.#data[key], this.#at(key), this.#errors);
  }

  /** Reads each object of a non-empty list. */
  each<T>(key: string, read: (item: Fields, index: number) => T): T[] {
    const list = this.#list(key);
    if (Array.isArray(this.#data[key]) && list.length === 0) this.addError(key, "expected at least one item");
    return list.map((item, index) =>
      read(new Fields(item, `${this.#at(key)}[${index}]`, this.#errors), index),
    );
  }

  #list(key: string): readonly unknown[] {
    const value = this.#data[key];
    if (Array.isArray(value)) return value;
    this.addError(key, "expected a list");
    return [];
  }

  #number(value: unknown, at: string, expected: string): number {
    if (typeof value === "number" && Number.isFinite(value)) return value;
    this.#errors.push(`${at}: expected ${expected}, got ${shown(value)}`);
    return 1;
  }

  #text(value: unknown, at: string): string {
    if (typeof value === "string") return value;
    this.#errors.push(`${at}: expected a string, got ${shown(value)}`);
    return "";
  }

  #at(key: string): string {
    return this.#path === "" ? key : `${this.#path}.${key}`;
  }
}

const SHOWN_MAX = 60;

function shown(value: unknown): string {
  if (value === undefined) return "nothing";
  const text = JSON.stringify(value);
  return text.length > SHOWN_MAX ? `${text.slice(0, SHOWN_MAX)}…` : text;
}
