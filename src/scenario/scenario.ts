/**
 * Parses a scenario file into a validated {@link Scenario}. All errors are reported at once, each with its
 * position, the value, what was expected and, for a likely typo, a suggestion.
 */
import { mappingAt, valueAt } from "../base/units/plain-data.ts";
import type { FileSource } from "../kube/read/files.ts";
import { Problems } from "../kube/read/problems.ts";
import type { YamlDocument } from "../kube/read/yaml-document.ts";
import { checkScenario } from "./checks.ts";
import { withBases } from "./extends/resolve.ts";
import { readOnlyDocument } from "./only-document.ts";
import { sourceEntries } from "./rendered-sources.ts";
import { type Scenario, scenarioSchema } from "./schema/scenario.ts";
import { checkShape } from "./shape.ts";

/** A scenario and its file. Paths in the scenario are relative to the file's folder. */
export interface ScenarioFile {
  /** The path as the user gave it. */
  readonly file: string;
  readonly document: YamlDocument;
  readonly scenario: Scenario;
  /** The scenario before any command or study changed it. `busy` refers to its replicas, requests and traffic. */
  readonly written?: Scenario | undefined;
  /** The failures of the file, if a command or a study may have replaced them. Objectives can still name them. */
  readonly replacedFailures?: Scenario["spec"]["failures"];
}

/** Returns the file with a scenario that was derived from its own, and which can have other failures. */
export function withDerivedScenario(parsed: ScenarioFile, scenario: Scenario): ScenarioFile {
  return { ...parsed, scenario, replacedFailures: parsed.replacedFailures ?? parsed.scenario.spec.failures };
}

export interface ParsedScenario {
  /** Undefined if the file has errors. */
  readonly scenario?: ScenarioFile;
  readonly problems: Problems;
  /** The file's first YAML document, even if it is not a valid scenario. */
  readonly document?: YamlDocument;
}

/**
 * Reads a scenario file and those that it extends, and checks the schema. It then applies the rules that need no other file,
 * such as unique names and consistent durations. `compile` checks the references to centres, Services,
 * plugins and other files.
 */
export function parseScenario(file: string, from: FileSource): ParsedScenario {
  const problems = new Problems();
  const own = readOnlyDocument(file, "scenario", from, problems);
  const document = own && withBases(own, from, problems);
  if (document === undefined) return { problems };
  const parsed = validateScenario(document.data, document, problems);
  // An empty key can be the cause of the errors, and nothing will be compiled that would report it.
  if (parsed.scenario === undefined) for (const warning of document.warnings ?? []) problems.add(warning);
  return parsed;
}

/** Checks `data` like the content of a scenario file. Errors point into `document`. */
export function validateScenario(data: unknown, document: YamlDocument, problems: Problems): ParsedScenario {
  const scenario = checkShape(scenarioSchema, data, { document, at: [] }, problems);
  if (scenario === undefined) return { problems, document };
  // Elsewhere null counts as missing, but in a chart's values it removes a default.
  for (const { entry, path } of sourceEntries(scenario.spec))
    if (entry.set !== undefined) entry.set = mappingAt(valueAt(data, [...path, "set"]));
  const parsed = { file: document.file, document, scenario, written: scenario };
  checkScenario(parsed, problems);
  return problems.hasErrors ? { problems, document } : { scenario: parsed, problems, document };
}
