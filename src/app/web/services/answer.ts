/** Answers the page's requests about the services. */

import type { Problem } from "../../../base/problem.ts";
import { formatProblem } from "../../../kube/read/problems.ts";
import { NO_FILES, type TextFile, withTexts } from "../../../kube/read/texts.ts";
import { type FoundManifests, findManifests } from "../../../scenario/init/manifests.ts";
import { canBeStudied } from "../../../scenario/init/source.ts";
import type { EngineOptions } from "../messages.ts";
import { sortedFiles, topLevelPaths } from "../tables.ts";
import type { Note, ServicesReply, ServicesRequest } from "./messages.ts";
import { openedSheet } from "./open-sheet.ts";
import { products } from "./products.ts";
import { reviewTables } from "./review.ts";
import { areSameFiles } from "./sheet.ts";

export function answerServices(
  { kind, files, tables: edited }: ServicesRequest,
  _options?: EngineOptions,
): ServicesReply {
  const { tables: found, manifests } = sortedFiles(files);
  const paths = edited ?? found;
  const tables = files.filter(({ path }) => paths.includes(path));
  const { objects, errors, pathErrors } = manifestsIn(manifests.filter(({ path }) => !paths.includes(path)));
  const reviews = reviewTables(tables, objects);
  const notes = reviews.flatMap((review) => [review, ...review.rows]).flatMap((one) => one.notes);
  const hasErrors = notes.some(({ severity }) => severity === "error");
  const hasWorkloads = objects.some(canBeStudied);
  const notesOf = (problems: readonly Problem[], severity: Note["severity"]): Note[] =>
    problems.map((problem) => ({ severity, text: formatProblem(problem) }));
  return {
    kind,
    sheets: edited === undefined ? tables.map(openedSheet) : [],
    reviews,
    products: products(),
    hasWorkloads,
    manifestNotes: [
      ...notesOf(pathErrors, tables.length > 0 ? "error" : "warning"),
      ...notesOf(hasErrors || !hasWorkloads ? errors : [], "warning"),
    ],
  };
}

/** The page asks after each key that the user presses, and the manifests stay the same. */
let last: { readonly files: readonly TextFile[]; readonly found: FoundManifests } | undefined;

function manifestsIn(files: readonly TextFile[]): FoundManifests {
  if (last === undefined || !areSameFiles(last.files, files))
    last = { files, found: findManifests(topLevelPaths(files), withTexts(NO_FILES, "", files)) };
  return last.found;
}
