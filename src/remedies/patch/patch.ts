/** Writes changes into the texts of the user's files, and reads the texts again to check that they hold exactly those. */
import { isDeepEqual, mappingAt, valueAt } from "../../base/units/plain-data.ts";
import { decodeText, isUtf16 } from "../../base/units/text.ts";
import { fileOnDisk, isPiped, pathOnDisk, withTexts } from "../../experiments/input/files.ts";
import { Problems } from "../../kube/read/problems.ts";
import { REDUCED_NOTICE } from "../../kube/read/reduce/reduce.ts";
import type { YamlDocument } from "../../kube/read/yaml-document.ts";
import { ORDERED_KEY, overrideFor } from "../../scenario/extends/overrides.ts";
import { inheritedSpec, withBases } from "../../scenario/extends/resolve.ts";
import { readOnlyDocument } from "../../scenario/only-document.ts";
import type { EditedFiles } from "../fixes/files.ts";
import { editedTexts, type PrivateLines, privateLines } from "../manifests/credentials.ts";
import { type Edit, editDocuments, keyOfManifest } from "../manifests/edits.ts";
import { type EditedFile, editInPlace } from "../manifests/in-place.ts";
import { itemsAt } from "../workloads/remedy.ts";
import type { Change } from "./changes.ts";
import { type Patch, unifiedDiff } from "./unified-diff.ts";

export interface Refusal {
  readonly reason: string;
}

/** The part of a patch that edits charts and overlays. They have been rendered with it (repository/fixes/scenario-writer.ts). */
export interface SourcePatch {
  /** All rendered documents. Their edits are made by `files` and `scenarioEdits`. */
  readonly documents: ReadonlySet<YamlDocument>;
  readonly files: readonly EditedFile[];
  /** They change the `set` of a chart. */
  readonly scenarioEdits: readonly Edit[];
  readonly privateIn: (text: string) => PrivateLines;
}

/** `original` has no edits. `changes` include the `scenarioEdits` of the sources. `annotated` adds comments to the scenario. */
export function patchOf(
  original: EditedFiles,
  changes: readonly Change[],
  sources?: SourcePatch,
  annotated = (scenario: EditedFile) => scenario,
): Patch | Refusal {
  const plain = editedFiles(original.with(changes.map(({ edit }) => edit)), sources);
  if ("reason" in plain) return plain;
  const { from, parsed } = original.opened;
  const edited = [
    ...plain.map((file) => (file.path === parsed.file ? annotated(file) : file)),
    ...(sources?.files ?? []),
  ];
  const [reason] = (sources?.files ?? []).flatMap(
    ({ path, original: bytes }) => whyNotEditable({ file: path }, bytes, from.shippedFolder) ?? [],
  );
  if (reason !== undefined) return { reason };
  const settings = new Set(
    changes.flatMap(({ before, after, path }) => editedTexts(valueAt(before, path), valueAt(after, path))),
  );
  // Git refuses a path that leaves its directory.
  const pathOf = (file: string, directory = ""): string => pathOnDisk(from, file, directory) ?? file;
  if (new Set(edited.map(({ path }) => pathOf(path))).size < edited.length)
    return { reason: "the scenario reads the file both by itself and through a chart or an overlay" };
  const parents = edited.map(({ path }) => /^(?:\.\.\/)*/.exec(pathOf(path))?.[0] ?? "");
  const directory = parents.toSorted().at(-1) ?? "";
  // A scenario has both kinds of lines: objects, and the values of its charts.
  const privateInPlain = (text: string): PrivateLines => {
    const lines = privateLines(text, settings);
    return sources ? privateInBoth(lines, sources.privateIn(text)) : lines;
  };
  const patches = edited.map((file) =>
    unifiedDiff(
      { ...file, path: pathOf(file.path, directory) },
      sources?.files.includes(file) ? sources.privateIn : privateInPlain,
    ),
  );
  if (!patches.every((patch) => patch !== undefined)) return { reason: "its line may hold a credential" };
  return {
    text: patches.map(({ text }) => text).join(""),
    lacksContext: patches.some((one) => one.lacksContext),
    ...(directory !== "" && { directory }),
  };
}

function privateInBoth(a: PrivateLines, b: PrivateLines): PrivateLines {
  const common = (use: "asContext" | "ifChanged") => new Set([...a[use]].filter((line) => b[use].has(line)));
  return { asContext: common("asContext"), ifChanged: common("ifChanged") };
}

function editedFiles(files: EditedFiles, sources: SourcePatch | undefined): EditedFile[] | Refusal {
  const { parsed, from } = files.opened;
  const own = readOnlyDocument(parsed.file, "scenario", from, new Problems());
  if (own === undefined) return { reason: "the scenario cannot be read again" };
  const wanted = files.scenarioDocument().data;
  const scenario = keyOfManifest(mappingAt(own.data));
  const edits = [
    ...files.edits.filter(({ object }) => object !== scenario),
    ...scenarioEdits(own, wanted, files),
  ];
  const documents = [
    own,
    ...files.documents.filter(
      (document) => document.file !== parsed.file && !sources?.documents.has(document),
    ),
  ];
  const changed = editDocuments(documents, edits).filter(
    (one) => one.data !== one.original.data || one.created.length > 0,
  );
  const onDisk = new Map(changed.map(({ original: { file } }) => [file, fileOnDisk(from, file)]));
  const [reason] = changed.flatMap(
    ({ original }) => whyNotEditable(original, onDisk.get(original.file)?.bytes, from.shippedFolder) ?? [],
  );
  if (reason !== undefined) return { reason };
  // This parses each edited text again, and compares it with the edited documents.
  const result = editInPlace(documents, edits, (file) => onDisk.get(file)?.bytes, {
    editsJson: true,
    expandsAliases: true,
    orderedKey: ORDERED_KEY,
  });
  if (result.problems[0] !== undefined) return { reason: result.problems[0] };
  const patched = withTexts(
    from,
    "",
    result.files.map(({ path, bytes }) => ({ path, text: decodeText(bytes) })),
  );
  const reread = readOnlyDocument(parsed.file, "scenario", patched, new Problems());
  const problems = new Problems();
  const merged = reread && withBases(reread, patched, problems);
  if (
    problems.hasErrors ||
    !isDeepEqual(comparable(merged?.data, parsed.document), comparable(wanted, parsed.document))
  )
    return { reason: "the scenario would be read differently with it" };
  return [...result.files];
}

/** Other scenarios can share a base, so every edit goes into the extending file. */
function scenarioEdits(own: YamlDocument, wanted: unknown, { opened }: EditedFiles): Edit[] {
  const [before, after] = [opened.parsed.document.data, wanted].map((data) => valueAt(data, ["spec"]));
  if (isDeepEqual(before, after)) return [];
  const value = overrideFor({
    base: inheritedSpec(own, opened.from),
    own: valueAt(own.data, ["spec"]),
    before,
    after,
  });
  return [{ op: "set", object: keyOfManifest(mappingAt(own.data)), path: ["spec"], value }];
}

function whyNotEditable(
  { file, generated }: Pick<YamlDocument, "file" | "generated">,
  bytes: Uint8Array | undefined,
  shippedFolder: string | undefined,
): string | undefined {
  if (isPiped(file)) return "the input was piped";
  if (generated?.template !== undefined) return `Helm has rendered it from ${generated.template}`;
  if (generated !== undefined) return "the file is generated or vendored";
  if (bytes === undefined) return "the file cannot be reached from the working directory";
  // In a clone's own folder, a shipped scenario has a relative path, and is edited like any other file.
  if (shippedFolder !== undefined && file.startsWith(`${shippedFolder}/`))
    return "the file ships with Seatrial, so work on a copy";
  if (/(^|[\\/])node_modules[\\/]/.test(file)) return "the file belongs to an installed package";
  if (isUtf16(bytes)) return "Git cannot patch a file that is not in UTF-8";
  return decodeText(bytes).includes(REDUCED_NOTICE)
    ? "the file is a reduced copy of other manifests"
    : undefined;
}

/** A merge puts a new object elsewhere in the list, and drops an inherited assumption about a value that has changed. */
function comparable(scenario: unknown, original: YamlDocument): unknown {
  const spec = mappingAt(scenario, "spec");
  const known = itemsAt(original.data, ["spec", "assumptions"]).map(({ text }) => text);
  const objects = itemsAt(spec, ["workload", "objects"]).map((object) => [keyOfManifest(object), object]);
  return {
    ...spec,
    assumptions: itemsAt(spec, ["assumptions"]).filter(({ text }) => !known.includes(text)),
    workload: { ...mappingAt(spec, "workload"), objects: Object.fromEntries(objects) },
  };
}
