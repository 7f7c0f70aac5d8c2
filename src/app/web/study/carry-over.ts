/**
 * Carries the user's work over to a study that was generated again, after its table or its sites have changed.
 *
 * Values, fixes and edits by hand exist only in the files, so all of them are treated alike: whatever differs between the
 * study as it was generated (`base`) and as it is (`current`) is the user's, and is merged into the new one (`fresh`).
 * The merge compares data and not lines, and finds the items of a list by their names. If both sides have changed a value,
 * the user's wins over a placeholder, and otherwise loses to the table. Each change that is not kept is reported.
 *
 * For example, the user has entered 2TB for `db`, and a fix has given `shop` 2 replicas. The user then adds the store `cache`
 * to the table, and gives `shop` 3 replicas there. `db` keeps its 2TB, the size of `cache` is a placeholder, and `shop` has 3
 * replicas, which is reported.
 */

import { present } from "../../../base/assert.js";
import { isDeepEqual } from "../../../base/units/plain-data.js";
import type { TextFile } from "../../../kube/read/texts.js";
import { flowText } from "../../../kube/read/yaml-layout.js";
import { GENERATED_FILE } from "../messages.js";
import { withTimeToRecover } from "../values/consequences.js";
import { ScenarioText } from "../values/scenario-text.js";
import { documentKey, documentsOf, isScenario, SEPARATOR, type StudyDocument } from "./documents.js";
import { withComments, withData } from "./merged-text.js";
import type { Carried, CarryOver } from "./messages.js";
import { withAssumptions, withMarkedValues } from "./placeholders.js";
import { Renames } from "./renames.js";
import { type Loss, mapVersions, merged, mergedEntries, type Versions } from "./three-way.js";

interface Context {
  readonly path: string;
  readonly renames: Renames;
  readonly report: (sentence: string) => void;
}

/** Throws `BadInput` if a file that must be merged is not well-formed. */
export function carryOver({ files: current, path, before, after }: CarryOver): Carried {
  const renames = new Renames(before, after);
  const losses = new Set<string>();
  const texts = mapVersions(
    { base: before.files, current, fresh: after.files },
    (files) => new Map(files.map((file) => [file.path, file.text])),
  );
  const files = mergedEntries(texts, (versions, file) =>
    mergedFile(versions, { path: file, renames, report: (sentence) => losses.add(sentence) }),
  ).map(([file, text]) => ({ path: file, text }));
  return { kind: "carried", files: withLongerRun(path, files, after.files), losses: [...losses] };
}

function mergedFile(versions: Versions<string | undefined>, context: Context): string | undefined {
  const { base, current, fresh } = versions;
  const { path, renames } = context;
  if (current === undefined || current === base) return fresh;
  // The generator neither reads nor writes the user's other files.
  if (base === undefined && fresh === undefined) return current;
  if (base === fresh || !/\.ya?ml$/i.test(path)) return base === fresh ? current : fresh;
  const read = (text = ""): StudyDocument[] => documentsOf({ path, text });
  const renamed = (text = ""): StudyDocument[] =>
    read(text).map((document) => ({ ...document, data: renames.applied(document.data) }));
  const documents = mapVersions(
    { base: renamed(base), current: renamed(current), fresh: read(fresh) },
    (all) => new Map(all.map((document) => [documentKey(document.data), document])),
  );
  const texts = mergedEntries(documents, (one, key) => mergedDocument(one, key, context));
  return texts.length === 0 ? undefined : texts.map(([, text]) => text).join(SEPARATOR);
}

function mergedDocument(
  documents: Versions<StudyDocument | undefined>,
  key: string,
  { path, renames, report }: Context,
): string | undefined {
  const { base, current, fresh } = documents;
  // The form has the values of the main scenario, whose file the user need not know.
  const isMain = path.split("/").at(-1) === GENERATED_FILE;
  const place = isScenario((current ?? fresh)?.data) ? (isMain ? "Values" : path) : key;
  const marked = merged(
    mapVersions(documents, (document) => withMarkedValues(document?.data)),
    { isOrphan: (value) => renames.isOrphan(value), onLoss: (loss) => report(lossText(place, loss)) },
  );
  if (marked === undefined) return undefined;
  const data = withAssumptions(marked, fresh?.data);
  // A document that the user has added has no other text than its own, which may have old names.
  const [layout] = fresh === undefined ? documentsOf({ path, text: current?.text ?? "" }) : [fresh];
  const written = withData(present(layout, "a merged document has a text"), data);
  if (current === undefined || fresh === undefined) return written.text;
  if (current.text === base?.text && isDeepEqual(data, fresh.data)) return fresh.text;
  return withComments(written, { base: base?.text ?? "", current }, (comment) =>
    report(`${place}: the comment "${comment}" has no place any more`),
  );
}

const VALUE_LENGTH_MAX = 80;

function lossText(place: string, { path, value, replacement }: Loss): string {
  const shown = (data: unknown): string => {
    const text = typeof data === "string" ? data : flowText(data);
    return text.length > VALUE_LENGTH_MAX ? `${text.slice(0, VALUE_LENGTH_MAX)}…` : text;
  };
  // `spec.data[statefulset/default/db].size` becomes `data › db › size`.
  const steps = [...path.replace(/^spec\./, "").matchAll(/\[([^\]]*)\]|[^.[\]]+/g)].map(
    ([field, item]) => item?.replace(/\b[a-z]+\/[^/ ]+\//g, "") ?? field,
  );
  const subject = [place, ...steps.filter(Boolean)].join(" › ");
  if (value === undefined) return `${subject}: you had deleted it, but it has changed and is back`;
  if (replacement === undefined)
    return `${subject}: ${path === "" ? "it" : shown(value)} has no place any more`;
  return `${subject}: ${shown(value)} is now ${shown(replacement)}`;
}

/** The user's slower steps and the steps for a new store can together outlast both horizons. */
function withLongerRun(
  path: string,
  files: readonly TextFile[],
  fresh: readonly TextFile[],
): readonly TextFile[] {
  const file = new ScenarioText({ id: "", path, files });
  const [before, after] = [new ScenarioText({ id: "", path, files: fresh }), file].map(
    (one) => one.compiled().model,
  );
  // The page shows the errors of an invalid scenario when it opens it.
  if (before === undefined || after === undefined) return files;
  return file.withSpec(withTimeToRecover(file.written, before, after)).folder.files;
}
