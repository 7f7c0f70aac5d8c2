/** The cases of this folder: a manifest of bases.yaml, changed at some paths, and what a real API server said to it. */
import { readFileSync } from "node:fs";
import { Problems } from "../../../src/kube/read/problems.js";
import { readYaml } from "../../../src/kube/read/yaml-reader.js";

/** A file of this folder. */
export const fileOf = (name: string): URL => new URL(name, import.meta.url);

export interface ApiCase {
  /** As it stands in the file: `Deployment {spec.replicas: "3"}`. */
  readonly line: string;
  readonly manifest: Manifest;
  /** The server's answer, line by line. */
  readonly answer: readonly string[];
}

/** The cases of a file. Headings, comments and empty lines are the file's own. */
export function readCases(file: string): ApiCase[] {
  const cases: { line: string; answer: string[] }[] = [];
  for (const line of readFileSync(fileOf(file), "utf8").split("\n")) {
    if (line.startsWith("  ")) cases.at(-1)?.answer.push(line.trim());
    else if (line !== "" && !line.startsWith("#")) cases.push({ line, answer: [] });
  }
  return cases.map(({ line, answer }) => ({ line, answer, manifest: manifestOf(line) }));
}

/** The file again with these answers, in the order of its cases. */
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

/** `Deployment {spec.replicas: 3}`: the manifest of that kind in bases.yaml with these changes. */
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

/** Sets the value at the path; null takes a field away. */
function change(object: Record<string, unknown>, [step = "", ...rest]: readonly string[], value: unknown) {
  if (rest.length > 0) {
    object[step] ??= {};
    change(object[step] as Record<string, unknown>, rest, value);
  } else if (value === null) delete object[step];
  else object[step] = value;
}
