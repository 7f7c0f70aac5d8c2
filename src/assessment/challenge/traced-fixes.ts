/** Points the fix of each risk to the value or the line of an overlay, if a chart or an overlay has rendered its object. */
import { textAt } from "../../base/units/plain-data.js";
import type { OpenedScenario } from "../../experiments/input/open-scenario.js";
import type { YamlDocument } from "../../kube/read/yaml-document.js";
import { scenarioSources } from "../../repository/scenario-sources.js";
import { placesOf } from "../../repository/setting-places.js";
import { pathInFolder } from "../../scenario/paths.js";
import type { Risk, RiskFix } from "./risks.js";

export async function withTracedFixes(risks: readonly Risk[], opened: OpenedScenario): Promise<Risk[]> {
  const documents = scenarioSources(opened).flatMap((source) => source.documents);
  const fields = risks
    .flatMap(({ fix }) => fix?.edits ?? [])
    .flatMap((edit) => {
      const document = documents.find((candidate) => isEditOf(edit, candidate));
      return document ? [{ edit, document, path: edit.path }] : [];
    });
  const places = new Map(Array.from(await placesOf(fields, opened), ([{ edit }, place]) => [edit, place]));
  return risks.map((risk) => ({
    ...risk,
    fix: risk.fix && { ...risk.fix, edits: risk.fix.edits.map((edit) => ({ ...edit, ...places.get(edit) })) },
  }));
}

/** A new object has the line of the one that it follows. */
function isEditOf({ file, line, object, path }: RiskFix["edits"][number], document: YamlDocument): boolean {
  const name = `${textAt(document.data, "kind")} ${textAt(document.data, "metadata", "name")}`;
  return (
    (path.length === 0 || object === name) &&
    pathInFolder("", file) === pathInFolder("", document.file) &&
    document.positionOf(path).line === line
  );
}
