/** Points the fix of each risk to the value or the line of an overlay, if a chart or an overlay has rendered its object. */
import { textAt } from "../../base/units/plain-data.ts";
import type { OpenedScenario } from "../../experiments/input/open-scenario.ts";
import type { YamlDocument } from "../../kube/read/yaml-document.ts";
import { scenarioSources } from "../../repository/scenario-sources.ts";
import { placesOf } from "../../repository/setting-places.ts";
import { pathInFolder } from "../../scenario/paths.ts";
import type { Risk, RiskFix } from "./risks.ts";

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
