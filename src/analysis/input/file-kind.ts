/** What a file is, by its first document's own words. */

import type { FileSource } from "../../kube/read/file-source.js";
import { closestOf, Problems } from "../../kube/read/problems.js";
import { readYaml } from "../../kube/read/yaml-reader.js";
import { SCENARIO_API_VERSION } from "../../scenario/schema/scenario.js";
import { BadInput } from "./bad-input.js";

export type FileKind = "Scenario" | "Study" | "EtcdStudy" | "KubeSchedulerConfiguration" | "manifests";

const KINDS = ["Scenario", "Study", "EtcdStudy", "KubeSchedulerConfiguration"] as const;

/** What cannot be read is left to the reader of manifests to complain about. */
export function kindOfFile(file: string, from: FileSource): FileKind {
  const { kind, isOurs } = wordsOf(file, from);
  const known = KINDS.find((each) => each === kind);
  if (known !== undefined) return known;
  if (!isOurs) return "manifests";
  const meant = closestOf(String(kind), ["Scenario", "Study", "EtcdStudy"]);
  return KINDS.find((each) => each === meant) ?? "Scenario";
}

/** A file's first lines, as far as each is a comment, empty, or a word with a plain value. */
const FIRST_LINES = /^(?:#.*\n|---[ \t]*\n|[ \t]*\n)*(?:[A-Za-z]+:[ \t]+[\w./-]+[ \t]*\r?\n)+/;

function wordsOf(file: string, from: FileSource): { readonly kind?: unknown; readonly isOurs: boolean } {
  const text = from.readFile(file) ?? "";
  // Most files begin with these words: then the rest, which may be long, is read once, by whoever needs it.
  const first = FIRST_LINES.exec(text)?.[0] ?? "";
  const isKnown = /^apiVersion:/m.test(first) && /^kind:/m.test(first);
  const data = readYaml(isKnown ? first : text, file, new Problems())[0]?.data;
  if (typeof data !== "object" || data === null) return { isOurs: false };
  const { apiVersion, kind } = data as { readonly apiVersion?: unknown; readonly kind?: unknown };
  const group = SCENARIO_API_VERSION.split("/")[0] ?? "";
  return { kind, isOurs: String(apiVersion).startsWith(group) };
}

/** Stops where the file is something else that Seatrial reads, and says which command takes it. */
export function refuseOtherKind(file: string, from: FileSource, wanted: "Scenario" | "EtcdStudy"): void {
  const { kind, isOurs } = wordsOf(file, from);
  // A slip of the pen is told by the reader of what is wanted, with its place.
  if (kind === wanted || typeof kind !== "string") return;
  const command = COMMANDS.get(kind);
  if (command !== undefined) {
    throw new BadInput([`${file}: kind: expected ${wanted}, got "${kind}"; seatrial ${command} runs it`]);
  }
  if (isOurs || wanted !== "Scenario") return;
  const more =
    kind === "KubeSchedulerConfiguration" ? "--policy takes it" : `seatrial init ${file} makes one of it`;
  throw new BadInput([`${file}: kind: expected a Scenario, got "${kind}"; ${more}`]);
}

const COMMANDS: ReadonlyMap<string, string> = new Map([
  ["Scenario", "run"],
  ["Study", "run"],
  ["EtcdStudy", "etcd"],
]);

/** The Seatrial kind that a text declares at its top level. It does not parse the text, so it suits large files. */
export function declaredKind(text: string): string | undefined {
  return /^kind: *["']?(Scenario|Study|EtcdStudy)\b/m.exec(text)?.[1];
}
