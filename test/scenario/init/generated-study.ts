/** A shortcut through `init --sites`. */

import { parse } from "yaml";
import { BadInput } from "../../../src/experiments/input/bad-input.ts";
import { NO_FILES, withTexts } from "../../../src/kube/read/texts.ts";
import { generateScenario } from "../../../src/scenario/init/generate.ts";
import { parseSites } from "../../../src/scenario/init/study/sites.ts";
import type { ScenarioSpec } from "../../../src/scenario/schema/scenario.ts";
import { load } from "./fixtures.ts";

export const THREE_CENTRES = "city=a,b remote=far";

export function tableWith(...profiles: readonly string[]): string {
  const rows = profiles.map((one) => `${one},${one === "redis-cluster" ? 6 : 3},100m,100Mi,,${one}\n`);
  return `name,replicas,cpu,memory,calls,profile\nweb,6,1,1Gi,${profiles.join(" ")},\n${rows.join("")}`;
}

export function studyOf(shape: string | undefined, table: string, objects: readonly object[] = []) {
  const inputs = [
    { path: "t.csv", text: table },
    { path: "k.yaml", text: objects.map((one) => JSON.stringify(one)).join("\n---\n") },
  ].filter(({ text }) => text !== "");
  const sites = shape === undefined ? undefined : parseSites(shape.split(" "));
  if (sites && "errors" in sites) throw new Error(sites.errors.join("\n"));
  const warnings: string[] = [];
  const generated = generateScenario(
    { paths: inputs.map(({ path }) => path), name: "test", out: "", sites },
    withTexts(NO_FILES, "", inputs),
    { warn: (line) => warnings.push(line), onSource() {} },
  );
  if ("errors" in generated) throw new BadInput(generated.errors);
  const text = generated.files[0]?.text ?? "";
  const spec: ScenarioSpec = parse(text).spec;
  const edited = (next: string) =>
    load([...inputs, ...generated.files.slice(1), { path: "scenario.yaml", text: next }]);
  return { ...generated, inputs, text, spec, warnings, edited };
}
