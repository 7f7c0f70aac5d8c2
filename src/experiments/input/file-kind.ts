/** Determines the kind of a file from the `apiVersion` and `kind` of its first document. */

import { commandLine } from "../../base/command-line.ts";
import { closestOf } from "../../base/spelling.ts";
import type { FileSource } from "../../kube/read/file-source.ts";
import { Problems } from "../../kube/read/problems.ts";
import { readYaml } from "../../kube/read/yaml-reader.ts";
import { SCENARIO_API_GROUP } from "../../scenario/api-version.ts";
import { BadInput } from "./bad-input.ts";

export type FileKind =
  "Scenario" | "Study" | "EtcdStudy" | "Check" | "KubeSchedulerConfiguration" | "manifests";

const KINDS = ["Scenario", "Study", "EtcdStudy", "KubeSchedulerConfiguration"] as const;

/** Other projects have a kind named Check too, so that one is recognised only together with Seatrial's API group. */
const OWN_KINDS = ["Scenario", "Study", "EtcdStudy", "Check"] as const;

/** A file that cannot be read counts as manifests, so that the manifest reader reports the error. */
export function kindOfFile(file: string, from: FileSource): FileKind {
  const { kind, isOurs } = typeFieldsOf(file, from);
  const known = KINDS.find((each) => each === kind);
  if (known !== undefined) return known;
  if (!isOurs) return "manifests";
  const meant = closestOf(String(kind), OWN_KINDS);
  return OWN_KINDS.find((each) => each === meant) ?? "Scenario";
}

/** Matches the leading comments and blank lines of a file, and the simple `key: value` lines after them. */
const FIRST_LINES = /^(?:#.*\n|---[ \t]*\n|[ \t]*\n)*(?:[A-Za-z]+:[ \t]+[\w./-]+[ \t]*\r?\n)+/;

function typeFieldsOf(file: string, from: FileSource): { readonly kind?: unknown; readonly isOurs: boolean } {
  const text = from.readFile(file) ?? "";
  // Most files start with `apiVersion` and `kind`. Parsing only those lines avoids parsing a long file twice.
  const first = FIRST_LINES.exec(text)?.[0] ?? "";
  const isKnown = /^apiVersion:/m.test(first) && /^kind:/m.test(first);
  const data = readYaml(isKnown ? first : text, file, new Problems())[0]?.data;
  if (typeof data !== "object" || data === null) return { isOurs: false };
  const { apiVersion, kind } = data as { readonly apiVersion?: unknown; readonly kind?: unknown };
  return { kind, isOurs: String(apiVersion).startsWith(SCENARIO_API_GROUP) };
}

/** Throws if the file is of another kind that Seatrial reads, and names the command that takes it. */
export function refuseOtherKind(file: string, from: FileSource, wanted: "Scenario" | "EtcdStudy"): void {
  const { kind, isOurs } = typeFieldsOf(file, from);
  // Do not report a missing `kind` here. The parser for the wanted kind reports a missing or misspelled kind
  // with its position in the file.
  if (kind === wanted || typeof kind !== "string") return;
  const command = COMMANDS.get(kind);
  if (command !== undefined) {
    const run = commandLine([command, file]);
    throw new BadInput([`${file}: kind: expected ${wanted}, got "${kind}"; run it with ${run}`], run);
  }
  if (isOurs || wanted !== "Scenario") return;
  const init = commandLine(["init", file]);
  const more =
    kind === "KubeSchedulerConfiguration" ? "pass it with --policy" : `create a scenario for it with ${init}`;
  throw new BadInput([`${file}: kind: expected a Scenario, got "${kind}"; ${more}`], init);
}

const COMMANDS: ReadonlyMap<string, string> = new Map([
  ["Scenario", "run"],
  ["Study", "run"],
  ["EtcdStudy", "etcd"],
  ["Check", "check --config"],
]);

/**
 * Returns the top-level `kind` of a YAML text if it is Scenario, Study or EtcdStudy. It uses a regular
 * expression instead of parsing, so it is fast on large files.
 */
export function declaredKind(text: string): string | undefined {
  return /^kind: *["']?(Scenario|Study|EtcdStudy)\b/m.exec(text)?.[1];
}
