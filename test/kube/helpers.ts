import { expect } from "vitest";
import type { Problem } from "../../src/base/problem.ts";
import type { KubernetesObject } from "../../src/kube/api/objects.ts";
import type { FileSource } from "../../src/kube/read/files.ts";
import { readManifests } from "../../src/kube/read/manifests.ts";
import { formatProblem, Problems } from "../../src/kube/read/problems.ts";
import { readSnapshotFiles, type Snapshot } from "../../src/kube/read/snapshot.ts";
import { NO_FILES, withTexts } from "../../src/kube/read/texts.ts";
import { readManifestYaml, readYaml } from "../../src/kube/read/yaml-reader.ts";
import { KNOWN_PRODUCTS } from "../../src/products/known-products.ts";

/** Returns a FileSource for in-memory files, keyed by path. */
export function memorySource(files: Readonly<Record<string, string>>): FileSource {
  const paths = Object.keys(files);
  return {
    readFile: (path) => files[path],
    list: (folder) => {
      const prefix = folder === "" || folder === "." ? "" : `${folder}/`;
      const names = new Set<string>();
      for (const path of paths) {
        if (!path.startsWith(prefix)) continue;
        const rest = path.slice(prefix.length);
        const slash = rest.indexOf("/");
        names.add(slash < 0 ? rest : rest.slice(0, slash + 1));
      }
      return names.size === 0 ? undefined : [...names].reverse();
    },
  };
}

/** Reads the objects in a text, and expects no errors or warnings. */
export function objectsOf(text: string): KubernetesObject[] {
  const problems = new Problems();
  const objects = readManifests(readYaml(text, "f.yaml", problems), problems, { products: KNOWN_PRODUCTS });
  expect(problems.list().map(formatProblem)).toEqual([]);
  return objects;
}

/** Reads the first object in a text, which must have this kind. */
export function objectOf<Kind extends KubernetesObject["kind"]>(
  kind: Kind,
  text: string,
): Extract<KubernetesObject, { kind: Kind }> {
  const [object] = objectsOf(text);
  if (object?.kind !== kind) throw new Error(`expected a ${kind}`);
  return object as Extract<KubernetesObject, { kind: Kind }>;
}

/** Returns the errors and warnings about the manifests in a text. */
export function problemsIn(text: string): readonly Problem[] {
  const problems = new Problems();
  readManifests(readManifestYaml(text, "f.yaml", problems), problems, { products: KNOWN_PRODUCTS });
  return problems.list();
}

/** Returns the errors and warnings that a user would see for a text. */
export function messagesFor(text: string): string[] {
  return problemsIn(text).map(formatProblem);
}

/**
 * Describes a problem without its wording, as `FILE:LINE:COLUMN SEVERITY PATH = VALUE -> SUGGESTION`. It leaves out
 * the parts that the problem lacks, and a value that is a list or a mapping.
 */
export function outlineOf({ file, line, column, severity, path, value, suggestion }: Problem): string {
  const place = [file, line, column].filter((part) => part !== undefined).join(":");
  const isScalar = value !== undefined && (typeof value !== "object" || value === null);
  return [
    `${place} ${severity}`,
    path === "" ? "" : ` ${path}`,
    isScalar ? ` = ${value}` : "",
    suggestion === undefined ? "" : ` -> ${suggestion}`,
  ].join("");
}

/** Compares the outlines of problems with `outlines`, and their messages with the recorded wording. */
export function expectProblems(problems: readonly Problem[], outlines: readonly string[]): void {
  expect(problems.map(outlineOf)).toEqual(outlines);
  expect(problems.map(formatProblem).join("\n")).toMatchSnapshot();
}

export function readSnapshot(text: string, path: string, problems: Problems): Snapshot {
  return readSnapshotFiles([path], withTexts(NO_FILES, "", [{ path, text }]), problems, KNOWN_PRODUCTS);
}
