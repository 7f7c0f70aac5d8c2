/**
 * Reads the test cases in this folder. Each is a manifest from bases.yaml with some changes, and a real API
 * server's response to it.
 */
import { readFileSync } from "node:fs";
import { Problems } from "../../../src/kube/read/problems.ts";
import { readYaml } from "../../../src/kube/read/yaml-reader.ts";

/** Returns the URL of a file in this folder. */
export const fileOf = (name: string): URL => new URL(name, import.meta.url);

export interface ApiCase {
  /** The case as written in the file, such as `Deployment {spec.replicas: "3"}`. */
  readonly line: string;
  readonly manifest: Manifest;
  /** The lines of the server's response. */
  readonly answer: readonly string[];
}

/** Reads the cases in a file, skipping comments and empty lines. */
export function readCases(file: string): ApiCase[] {
  const cases: { line: string; answer: string[] }[] = [];
  for (const line of readFileSync(fileOf(file), "utf8").split("\n")) {
    if (line.startsWith("  ")) cases.at(-1)?.answer.push(line.trim());
    else if (line !== "" && !line.startsWith("#")) cases.push({ line, answer: [] });
  }
  return cases.map(({ line, answer }) => ({ line, answer, manifest: manifestOf(line) }));
}

/** Returns the file's text with its responses replaced by `answers`, which are in the order of the cases. */
export function withAnswers(file: string, answers: readonly (readonly string[])[]): string {
  let nth = 0;
  const lines = readFileSync(fileOf(file), "utf8").split("\n");
  return lines
    .filter((line) => !line.startsWith("  "))
    .flatMap((line) => {
      const isCase = line !== "" && !line.startsWith("#");
      return [line, ...(isCase ? (answers[nth++] ?? []) : []).map((answer) => `  ${answer}`)];
    })
    .join("\n");
}

export interface Manifest {
  readonly apiVersion?: string;
  readonly kind?: string;
  readonly metadata?: { readonly name?: string; readonly namespace?: string };
}

const bases = readData(readFileSync(fileOf("bases.yaml"), "utf8"));

/**
 * Builds the manifest for a line such as `Deployment {spec.replicas: 3}`, by applying the changes to that
 * kind's manifest in bases.yaml.
 */
export function manifestOf(line: string): Manifest {
  const kind = line.slice(0, line.indexOf(" "));
  const base = bases.find((one) => (one as { kind: string }).kind === kind);
  if (base === undefined) throw new Error(`no manifest of kind ${kind} in bases.yaml: ${line}`);
  const manifest = structuredClone(base) as Record<string, unknown>;
  const [changes] = readData(line.slice(kind.length + 1));
  for (const [path, value] of Object.entries(changes as object)) change(manifest, path.split("."), value);
  return manifest;
}

function readData(text: string): unknown[] {
  const problems = new Problems();
  const documents = readYaml(text, "cases", problems);
  if (problems.hasErrors) throw new Error(`${problems.list()[0]?.message}: ${text}`);
  return documents.map(({ data }) => data);
}

/** Sets the value at the path. Null deletes the field. */
function change(object: Record<string, unknown>, [step = "", ...rest]: readonly string[], value: unknown) {
  if (rest.length > 0) {
    object[step] ??= {};
    change(object[step] as Record<string, unknown>, rest, value);
  } else if (value === null) delete object[step];
  else object[step] = value;
}
