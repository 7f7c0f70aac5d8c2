/** Reads recordings, NAME.json, that lie beside the scenarios which describe them, NAME.yaml. */
import { existsSync, readFileSync } from "node:fs";
import { z } from "zod";
import { present } from "../../src/base/assert.ts";
import type { FileSource } from "../../src/kube/read/files.ts";
import { formatProblem } from "../../src/kube/read/problems.ts";
import { NO_FILES, withTexts } from "../../src/kube/read/texts.ts";
import { loadScenario } from "../../src/scenario/compile/compile.ts";
import { UnusableFile } from "./etcd/fields.ts";
import { filesIn } from "./json-files.ts";

export const SCENARIO_PATH = "scenario.yaml";

/** Calls `compare` with the texts of each pair of files. An unusable pair adds to `errors` instead of the result. */
export function compareEach<T>(
  paths: readonly string[],
  errors: string[],
  compare: (recording: string, scenario: string) => T,
): T[] {
  return paths
    .flatMap((path) => filesIn(path, errors))
    .flatMap((file) => {
      try {
        const scenario = file.replace(/(\.json)?$/, ".yaml");
        if (!existsSync(scenario)) throw new UnusableFile([`expected its scenario in ${scenario}`]);
        return [compare(readFileSync(file, "utf8"), readFileSync(scenario, "utf8"))];
      } catch (error) {
        if (!(error instanceof UnusableFile)) throw error;
        errors.push(...error.lines.map((line) => `${file}: ${line}`));
        return [];
      }
    });
}

export function parseRecording<T>(schema: z.ZodType<T>, text: string): T {
  try {
    return schema.parse(JSON.parse(text));
  } catch (error) {
    if (error instanceof SyntaxError) throw new UnusableFile([`expected JSON: ${error.message}`]);
    if (!(error instanceof z.ZodError)) throw error;
    throw new UnusableFile(error.issues.map(({ path, message }) => `${path.join(".")}: ${message}`));
  }
}

export function sourceOf(scenario: string): FileSource {
  return withTexts(NO_FILES, "", [{ path: SCENARIO_PATH, text: scenario }]);
}

export function compileScenario(scenario: string) {
  const { compiled, problems } = loadScenario(SCENARIO_PATH, sourceOf(scenario));
  if (compiled === undefined) throw new UnusableFile(problems.list().map(formatProblem));
  return { model: compiled.model, policy: present(compiled.policies[0], "a scenario has a policy") };
}
