/** Recognises a downloaded study, or one that `seatrial init` wrote, and finds what it was generated from. */

import { kindOfFile } from "../../../experiments/input/file-kind.ts";
import { NO_FILES, type TextFile, withTexts } from "../../../kube/read/texts.ts";
import { SCENARIO_FILE } from "../../../scenario/init/starter.ts";
import { parseSites } from "../../../scenario/init/study/sites.ts";
import { hasServiceColumns, isTable } from "../../../scenario/init/table/table-files.ts";
import { parseScenario } from "../../../scenario/scenario.ts";
import type { ScenarioSpec } from "../../../scenario/schema/scenario.ts";
import { normalize } from "../shims/path.ts";
import { fieldsOfFolder } from "../values/enter.ts";
import { isFromTable } from "./documents.ts";
import type { FindStudy, FoundStudy, Recipe } from "./messages.ts";

export function findStudy({ files, path }: FindStudy): FoundStudy {
  const from = withTexts(NO_FILES, "", files);
  const parsed = kindOfFile(path, from) === "Scenario" ? parseScenario(path, from).scenario : undefined;
  if (parsed === undefined) return { kind: "foundStudy", hasValues: false, recipe: undefined };
  const isGenerated =
    path.split("/").at(-1) === SCENARIO_FILE &&
    parsed.document.baseFiles === undefined &&
    hasStudyQuestions(parsed.scenario.spec);
  const out = path.slice(0, -SCENARIO_FILE.length);
  const recipe = isGenerated ? recipeOf(parsed.scenario.spec, out, files) : undefined;
  const hasValues = recipe !== undefined || fieldsOfFolder({ id: "", path, files }).length > 0;
  return { kind: "foundStudy", hasValues, recipe };
}

/** An outage study tries each failure in a run of its own, and has objectives that hold under the loss of any node. */
function hasStudyQuestions({ failures = [], objectives = [] }: ScenarioSpec): boolean {
  const isForAnyNode = objectives.some(({ under }) => [under].flat().includes("anyNode"));
  return isForAnyNode && failures.some(({ separateRuns }) => separateRuns === true);
}

/** `out` is "" or ends with a slash. Returns undefined if the page could not generate this study. */
function recipeOf(spec: ScenarioSpec, out: string, files: readonly TextFile[]): Recipe | undefined {
  const entries = [spec.workload?.manifests ?? []].flat();
  const sites = sitesOf(spec);
  if (entries.some((entry) => typeof entry !== "string") || "errors" in parseSites(sites)) return undefined;
  const listed = entries.map((entry) => normalize(`${out}${entry}`).replace(/\/$/, ""));
  const from = withTexts(NO_FILES, "", files);
  const manifests = files.filter(
    ({ path }) =>
      listed.some((entry) => path === entry || path.startsWith(`${entry}/`)) && !isTable(path, from),
  );
  const tables = manifests.some(isFromTable)
    ? files.filter(({ path, text }) => isTable(path, from) && hasServiceColumns(text))
    : [];
  // `init --out` leaves the table outside the study's folder. Without it, its manifests count as the user's own.
  const uploaded = tables.length === 0 ? manifests : manifests.filter((file) => !isFromTable(file));
  const sources = [...tables, ...uploaded];
  return sources.length === 0 ? undefined : { sources, sites, out };
}

/** The names are those that the user typed. */
function sitesOf({ topology, displayNames = {} }: ScenarioSpec): string[] {
  const typed = (kind: string, name: string): string => displayNames[`${kind}/${name}`] ?? name;
  return (topology?.sites ?? []).map(
    ({ name, centres = [] }) =>
      `${typed("site", name)}=${centres.map((centre) => typed("centre", centre.name)).join(",")}`,
  );
}
