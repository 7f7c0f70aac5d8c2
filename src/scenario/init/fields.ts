/** Makes a whole scenario of generated fields: as the data of its file, or compiled. */
import type { FileSource } from "../../kube/read/file-source.js";
import { Problems } from "../../kube/read/problems.js";
import { generatedDocument, type YamlDocument } from "../../kube/read/yaml-document.js";
import { withTopologyTerms } from "../aliases.js";
import { type CompiledScenario, type CompileOverrides, compile } from "../compile/compile.js";
import { validateScenario } from "../scenario.js";
import { SCENARIO_API_VERSION, type ScenarioFields, scenarioSchema } from "../schema/scenario.js";

/** A generated file says "zone" and "region", as the user's manifests do. */
export function scenarioData(name: string, fields: ScenarioFields) {
  const spec = withTopologyTerms(scenarioSchema.shape.spec, fields, { centre: "zone", site: "region" });
  return { apiVersion: SCENARIO_API_VERSION, kind: "Scenario", metadata: { name }, spec: spec as object };
}

/**
 * Gives what `loadScenario` would give for the file with these fields. `own` is the user's file from which some of them
 * come: errors point into it, and paths are relative to it.
 */
export function compileFields(
  name: string,
  fields: ScenarioFields,
  from: FileSource,
  overrides: CompileOverrides,
  own?: YamlDocument,
): Pick<CompiledScenario, "compiled" | "problems"> {
  const data = scenarioData(name, fields);
  const document = own ?? generatedDocument("", data);
  const { scenario, problems } = validateScenario(data, document, new Problems());
  return scenario === undefined ? { problems } : compile(scenario, from, overrides);
}
