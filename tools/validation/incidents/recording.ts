/** Reads a recorded incident: the snapshot from before it, and `truth.json`. Times are seconds from its beginning. */
import { existsSync, readFileSync } from "node:fs";
import { basename, join, resolve } from "node:path";
import { gunzipSync } from "node:zlib";
import { UnusableFile } from "../etcd/fields.ts";

export interface Action {
  readonly at: number;
  readonly what: string;
  readonly nodes?: readonly string[];
}

export interface RecordedWorkload {
  readonly kind: string;
  readonly trueSeconds: { readonly start: number; readonly ready: number };
  readonly summary: {
    readonly before: number;
    readonly fewestServing: number;
    readonly secondsWithNoneServing: number;
    /** A time, "never hit" or "not by the end". */
    readonly allBackAt: number | string;
  };
}

export interface RecordedPod {
  readonly pod: string;
  readonly workload: string;
  readonly created: number;
  readonly scheduled?: number;
  readonly node?: string;
  readonly ready?: readonly number[];
  readonly evicted?: number;
  readonly evictedBy?: string;
}

export interface Truth {
  readonly about: string;
  readonly end: number;
  readonly actions: readonly Action[];
  readonly nodes: Readonly<Record<string, readonly (readonly [at: number, what: string])[]>>;
  readonly workloads: Readonly<Record<string, RecordedWorkload>>;
  readonly pods: readonly RecordedPod[];
  readonly atEnd: { readonly pending: readonly { readonly workload: string; readonly message: string }[] };
}

export interface Incident {
  readonly name: string;
  /** The text of `before.yaml`. */
  readonly snapshot: string;
  readonly truth: Truth;
}

export function isIncident(folder: string): boolean {
  return ["truth.json", "truth.json.gz"].some((name) => existsSync(join(folder, name)));
}

export function readIncident(folder: string): Incident {
  const snapshot = readText(folder, "before.yaml");
  const text = readText(folder, "truth.json");
  let truth: Truth;
  try {
    truth = JSON.parse(text);
  } catch (error) {
    throw new UnusableFile([`truth.json: expected JSON (${String(error)})`]);
  }
  const missing = (["end", "actions", "nodes", "workloads", "pods", "atEnd"] as const).filter(
    (key) => truth?.[key] === undefined,
  );
  if (missing.length > 0) throw new UnusableFile([`truth.json: expected ${missing.join(", ")}`]);
  return { name: basename(resolve(folder)), snapshot, truth };
}

/** Reads a file, or its gzipped form if only that exists. */
function readText(folder: string, name: string): string {
  const path = join(folder, name);
  try {
    return (existsSync(path) ? readFileSync(path) : gunzipSync(readFileSync(`${path}.gz`))).toString("utf8");
  } catch {
    throw new UnusableFile([`expected a readable ${name} or ${name}.gz`]);
  }
}
