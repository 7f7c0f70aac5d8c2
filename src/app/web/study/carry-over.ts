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

import { present } from "../../../base/assert.ts";
import { isDeepEqual } from "../../../base/units/plain-data.ts";
import type { TextFile } from "../../../kube/read/texts.ts";
import type { Folder } from "../messages.ts";
import { withTimeToRecover } from "../values/consequences.ts";
import { ScenarioText } from "../values/scenario-text.ts";
import { documentKey, documentsOf, SEPARATOR, type StudyDocument } from "./documents.ts";
import { documentName, lossText } from "./loss-text.ts";
import { withComments, withData } from "./merged-text.ts";
import type { Carried, CarryOver } from "./messages.ts";
import { withAssumptions, withMarkedValues } from "./placeholders.ts";
import { Renames } from "./renames.ts";
import { mapVersions, merged, mergedEntries, type Versions } from "./three-way.ts";

interface Context {
  /** As the user has it. */
  readonly study: Folder;
  readonly path: string;
  readonly renames: Renames;
  readonly report: (sentence: string) => void;
}

/** Throws `BadInput` if a file that must be merged is not well-formed. */
export function carryOver({ files: current, path, before, after }: CarryOver): Carried {
  const renames = new Renames(before, after);
  const study = { id: "", path, files: current };
  const losses = new Set<string>();
  const texts = mapVersions(
    { base: before.files, current, fresh: after.files },
    (files) => new Map(files.map((file) => [file.path, file.text])),
  );
  const files = mergedEntries(texts, (versions, file) =>
    mergedFile(versions, { study, path: file, renames, report: (sentence) => losses.add(sentence) }),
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
  const texts = mergedEntries(documents, (document) => mergedDocument(document, context));
  return texts.length === 0 ? undefined : texts.map(([, text]) => text).join(SEPARATOR);
}

function mergedDocument(
  documents: Versions<StudyDocument | undefined>,
  { study, path, renames, report }: Context,
): string | undefined {
  const { base, current, fresh } = documents;
  const place = { study, file: path, data: (current ?? fresh)?.data };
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
    report(`${documentName(place)}: the comment "${comment}" has no place any more`),
  );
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
