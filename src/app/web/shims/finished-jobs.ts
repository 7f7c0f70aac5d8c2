/**
 * Keeps the results of the latest jobs, so that the page simulates nothing twice. For example, a search for fixes first
 * assesses the scenario that is already shown, and applying its fixes assesses its last candidate again.
 *
 * A job's result depends only on what is sent to the worker, and all of that is in the key. A kept result can therefore
 * not be stale: a changed file, seed or option makes another job. Stopping the engine discards the results with it.
 */
import { assert } from "../../../base/assert.ts";
import type { JobOutcome } from "../../../experiments/runner/pool.ts";
import { createHash } from "./sha256.ts";

/** Roughly what V8 needs for an object, and for each of its values. */
const [OBJECT_BYTES, VALUE_BYTES] = [32, 8];
/** A larger result would displace too many others, and copying it would take long. */
const RESULT_FRACTION_MAX = 1 / 8;

interface KeptResult {
  readonly result: unknown;
  readonly sizeBytes: number;
}

export class FinishedJobs {
  readonly #capacityBytes: number;
  #sizeBytes = 0;
  /** The least recently used result comes first. */
  readonly #results = new Map<string, KeptResult>();
  /** Many jobs share one simulation, which never changes. */
  readonly #digests = new WeakMap<object, string>();

  constructor(capacityBytes: number) {
    this.#capacityBytes = capacityBytes;
  }

  /** Calls `run` unless the job's result is known. Each caller gets its own copy, as it would from a worker. */
  async outcomeOf(
    simulation: object,
    job: unknown,
    run: () => Promise<JobOutcome<unknown>>,
  ): Promise<JobOutcome<unknown>> {
    const key = `${this.#digestOf(simulation)} ${exactText(job)}`;
    const known = this.#results.get(key);
    if (known !== undefined) {
      this.#keep(key, known);
      return { status: "done", result: structuredClone(known.result) };
    }
    const outcome = await run();
    // A failure is not kept, because its cause may have been a lack of memory.
    if (outcome.status !== "done") return outcome;
    const sizeBytes = estimatedBytes(outcome.result) + key.length;
    if (sizeBytes > this.#capacityBytes * RESULT_FRACTION_MAX) return outcome;
    this.#keep(key, { result: outcome.result, sizeBytes });
    return { status: "done", result: structuredClone(outcome.result) };
  }

  #digestOf(simulation: object): string {
    return this.#digests.getOrInsertComputed(simulation, () =>
      createHash("sha256").update(exactText(simulation)).digest("hex"),
    );
  }

  #keep(key: string, kept: KeptResult): void {
    this.#drop(key);
    this.#results.set(key, kept);
    this.#sizeBytes += kept.sizeBytes;
    for (const oldest of this.#results.keys()) {
      if (this.#sizeBytes <= this.#capacityBytes) break;
      this.#drop(oldest);
    }
  }

  #drop(key: string): void {
    this.#sizeBytes -= this.#results.get(key)?.sizeBytes ?? 0;
    this.#results.delete(key);
  }
}

/**
 * Describes all that a worker can see of the data. JSON would lose the entries of a Map, the difference between Infinity
 * and null, and which objects are shared.
 */
function exactText(data: unknown): string {
  const numbers = new Map<object, number>();
  const textOf = (value: unknown): string => {
    if (typeof value === "string") return JSON.stringify(value);
    if (typeof value === "bigint") return `${value}n`;
    if (typeof value !== "object" || value === null) return Object.is(value, -0) ? "-0" : String(value);
    const known = numbers.get(value);
    if (known !== undefined) return `#${known}`;
    numbers.set(value, numbers.size);
    return `${typeOf(value)}(${contentsOf(value).map(textOf)})`;
  };
  return textOf(data);
}

function estimatedBytes(data: unknown): number {
  const objects = new Set<object>([[data]]);
  let bytes = 0;
  for (const object of objects) {
    bytes += OBJECT_BYTES;
    for (const value of Symbol.iterator in object ? contentsOf(object) : Object.values(object)) {
      bytes += VALUE_BYTES + (typeof value === "string" ? value.length : 0);
      if (typeof value === "object" && value !== null) objects.add(value);
    }
  }
  return bytes;
}

/** The keys and values of an object, in their order. */
function contentsOf(value: object): readonly unknown[] {
  if (Array.isArray(value)) return value;
  if (value instanceof Map) return [...value].flat();
  if (Symbol.iterator in value) return [...(value as Iterable<unknown>)];
  if (value instanceof Date) return [value.getTime()];
  if (value instanceof RegExp) return [value.source, value.flags];
  assert(typeOf(value) === "Object", `a job holds only plain data, not ${typeOf(value)}`);
  return Object.entries(value).flat();
}

/** Returns "Object", "Array", "Map", "Float64Array" and so on. */
function typeOf(value: object): string {
  return Object.prototype.toString.call(value).slice("[object ".length, -1);
}
