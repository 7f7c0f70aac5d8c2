/** Finds the scenarios that ship with the package by name, from any working folder. */
import { isAbsolute, relative } from "node:path";
import { fileURLToPath } from "node:url";
import { packageFile } from "../../base/package-files.ts";
import { closestOf } from "../../base/spelling.ts";
import { type FileSource, fileSource } from "../../kube/read/files.ts";
import { BadInput } from "./bad-input.ts";

export const SHIPPED_FOLDER = fileURLToPath(packageFile("scenarios"));

/** Names of the shipped scenarios and studies, in bytewise order. */
export function shippedScenarios(): string[] {
  const found = fileSource(SHIPPED_FOLDER).list("") ?? [];
  return found
    .filter((name) => name.endsWith("/"))
    .map((name) => name.slice(0, -1))
    .filter((name) => fileSource(SHIPPED_FOLDER).list(name)?.includes("scenario.yaml"))
    .sort((a, b) => (a < b ? -1 : 1));
}

/**
 * Resolves the arguments of a layout comparison to scenario files. A folder without a scenario.yaml is
 * replaced by the YAML files in it. A folder that ships with Seatrial can be given by its name alone.
 */
export function layoutFiles(written: readonly string[], from: FileSource): string[] {
  return written.flatMap((name) => {
    const folder = [name, `${SHIPPED_FOLDER}/${name}`].find((path) => from.list(path) !== undefined);
    const names = folder === undefined ? [] : (from.list(folder) ?? []);
    if (folder === undefined || names.includes("scenario.yaml")) return [name];
    const files = names.filter((one) => /\.ya?ml$/.test(one)).sort((a, b) => (a < b ? -1 : 1));
    return files.length === 0 ? [name] : files.map((one) => `${folder.replace(/[/\\]+$/, "")}/${one}`);
  });
}

/**
 * Resolves a name to a file: the file itself, the scenario.yaml in a folder, or a shipped scenario given as
 * `NAME` or `scenarios/NAME/scenario.yaml`. An unknown path is returned unchanged, so that its reader reports
 * the error.
 */
export function scenarioFile(written: string, from: FileSource): string {
  if (from.list(written) !== undefined) {
    const inside = `${written.replace(/[/\\]+$/, "")}/scenario.yaml`;
    return from.readFile(inside) === undefined ? written : inside;
  }
  if (from.readFile(written) !== undefined) return written;
  const names = shippedScenarios();
  const name = written.replaceAll("\\", "/").replace(/^(?:\.\/)?scenarios\/|\/(?:scenario\.yaml)?$/g, "");
  if (names.includes(name)) {
    const path = `${SHIPPED_FOLDER}/${name}/scenario.yaml`;
    const near = relative(".", path);
    return near.startsWith("..") || isAbsolute(near) ? path : near;
  }
  if (/[/\\.]/.test(written)) return written;
  const suggestion = closestOf(written, names);
  const hint = suggestion === undefined ? "" : `; did you mean "${suggestion}"?`;
  throw new BadInput([
    `${written}: expected a scenario file, or the name of a scenario that ships with Seatrial (${names.join(", ")})${hint}`,
  ]);
}
