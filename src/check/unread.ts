/**
 * Finds the parts of the input that did not become simulated objects. The readers say what they leave out, but this
 * does not rely on that: it compares the documents with the objects, and the folders with the files that were read.
 */

import { posix } from "node:path";
import type { Omission } from "../base/problem.ts";
import { groupOf, isCustomGroup } from "../kube/read/api-groups.ts";
import { itemsOf } from "../kube/read/api-rules/rule.ts";
import { encryptionOf } from "../kube/read/encrypted-files.ts";
import { Field } from "../kube/read/field.ts";
import type { FileSource } from "../kube/read/file-source.ts";
import { transientKindOf } from "../kube/read/install-hooks.ts";
import { identityOf, omissionAt, omittedPath } from "../kube/read/omissions.ts";
import { Problems } from "../kube/read/problems.ts";
import { isKustomization } from "../kube/read/unrendered-sources.ts";
import { isWorkload, subjectOf, workloadKindOf } from "../kube/rules/workload-kinds.ts";
import { type FoundManifests, IGNORED_FOLDERS } from "../scenario/init/manifests.ts";

export const RUNS_TO_COMPLETION = "it runs to completion, so it gets no trials";

export function hasWorkload(objects: FoundManifests["objects"]): boolean {
  return objects.some((object) => object.kind === "Pod" || isWorkload(object));
}

/** Returns the readers' omissions, and an entry for every other Service or workload that no reader kept. */
export function unreadObjects({
  documents,
  objects,
  omissions,
}: Pick<FoundManifests, "documents" | "objects" | "omissions">): Omission[] {
  const kept = new Set(objects.map(subjectOf));
  const noted = Map.groupBy(omissions, ({ subject }) => subject);
  const missing = new Map<string, Omission>();
  for (const manifest of documents.flatMap((document) => manifestsIn(Field.root(document, new Problems())))) {
    const { subject, kind } = identityOf(manifest);
    const isRelevant = ["Service", "Pod", "CronJob"].includes(kind) || workloadKindOf(kind) !== undefined;
    if (!isRelevant || isCustomGroup(groupOf(manifest.at("apiVersion").value)) || kept.has(subject)) continue;
    const entry = omissionAt(
      manifest.in("metadata", "name"),
      noted.get(subject)?.[0]?.message ?? "it could not be read",
      kind === "Service" ? "service" : "workload",
    );
    if (kind === "Job" || kind === "CronJob")
      missing.set(subject, { ...entry, message: RUNS_TO_COMPLETION, affectsVerdict: false });
    else if (transientKindOf(manifest, kind) !== undefined)
      missing.set(subject, { ...entry, message: "it is a hook or test of a release", affectsVerdict: false });
    else missing.set(subject, entry);
  }
  return [...missing.values(), ...omissions.filter(({ subject }) => !missing.has(subject))];
}

export function manifestsIn(field: Field): Field[] {
  const items = String(field.at("kind").value).endsWith("List") ? itemsOf(field.at("items")) : [];
  return items.length === 0 ? [field.manifest()] : items.flatMap(manifestsIn);
}

const NOT_RENDERED =
  "it is not rendered, so the manifests that it produces are missing; check the output of its tool";
const GENERATOR = /^(?:Chart\.yaml|helmfile\.ya?ml(?:\.gotmpl)?|.+\.jsonnet)$/;
/** Ruby on Rails keeps its settings in credentials.yml.enc. */
const ENCRYPTED = /(?<!^credentials)\.(?:ya?ml|json)\.(?:enc|age|gpg|asc)$/;
const TEMPLATE = /\.(?:j2|jinja2?|tmpl|tpl|gotmpl|template|erb|envsubst|tftpl|in)$/;
const DATA = /\.(?:ya?ml|json)$/i;
const WORKLOAD_MANIFEST =
  /\bapiVersion"?:\s*["']?apps\/v1\b|\bkind"?:\s*["']?Service\b[\s\S]{0,2000}?\bselector"?:/;
/** Hidden folders can be huge, as a cache is, so the search in them ends at this depth. */
const HIDDEN_DEPTH_MAX = 4;

/** Returns the files and folders below the inputs that may hold workloads, but were not read. */
export function unreadFiles(
  inputs: readonly string[],
  found: Pick<FoundManifests, "otherFiles" | "ignoredFolders"> & { isRead(file: string): boolean },
  from: FileSource,
): Omission[] {
  const files = new Set([...found.otherFiles, ...inputs.flatMap((input) => filesBelow(input, from))]);
  // Seatrial's own output is in results/. Elsewhere, such a folder may hold an application that has that name.
  const folders = found.ignoredFolders.filter(
    (folder) => !/^(\.\/)?results$|(^|\/)node_modules$/.test(folder),
  );
  return [
    ...folders.map((folder) =>
      omittedPath(folder, "it is skipped because of its name; pass it as a path to check it too"),
    ),
    ...[...files].sort().flatMap((file) => {
      const reason = found.isRead(posix.normalize(file)) ? undefined : whyUnread(file, from);
      return reason === undefined ? [] : [omittedPath(file, reason)];
    }),
  ];
}

function whyUnread(file: string, from: FileSource): string | undefined {
  const name = posix.basename(file);
  if (GENERATOR.test(name)) return NOT_RENDERED;
  if (ENCRYPTED.test(name)) return "it is encrypted";
  if (!(TEMPLATE.test(name) || DATA.test(name)) || isKustomization(name)) return undefined;
  const text = from.readFile(file) ?? "";
  const encryption = encryptionOf(text);
  if (encryption !== undefined) return `it is ${encryption}`;
  if (!WORKLOAD_MANIFEST.test(text)) return undefined;
  if (TEMPLATE.test(name)) return NOT_RENDERED;
  if (name !== name.replace(DATA, (extension) => extension.toLowerCase()))
    return "its extension has capitals; pass it as a path to check it too";
  return /(?:^|\/)\.[^./]/.test(file)
    ? "it is hidden; pass it as a path to check it too"
    : "it has workloads or Services inside other data, where they are not read";
}

function filesBelow(folder: string, from: FileSource, hiddenDepth = 0): string[] {
  const prefix = folder === "" ? "" : `${folder.replace(/\/+$/, "")}/`;
  return (from.list(folder) ?? []).flatMap((name) => {
    if (!name.endsWith("/")) return [prefix + name];
    if (hiddenDepth === HIDDEN_DEPTH_MAX || name === ".git/" || IGNORED_FOLDERS.test(name)) return [];
    return filesBelow(
      prefix + name.slice(0, -1),
      from,
      hiddenDepth > 0 || name.startsWith(".") ? hiddenDepth + 1 : 0,
    );
  });
}
