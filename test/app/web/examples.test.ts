import { readdirSync, readFileSync } from "node:fs";
import { fileURLToPath } from "node:url";
import { describe, expect, it } from "vitest";
import { themesOf } from "../../../src/app/web/page/examples.ts";

const SCENARIOS = fileURLToPath(new URL("../../../scenarios/", import.meta.url));

describe("the examples on the web page", () => {
  const files = readdirSync(SCENARIOS, { recursive: true, encoding: "utf8" })
    .filter((path) => path.endsWith(".yaml"))
    .map((path) => ({ path: path.replaceAll("\\", "/"), text: readFileSync(SCENARIOS + path, "utf8") }));
  const examples = themesOf(files).flatMap((theme) => theme.examples);

  it("include every folder of scenarios/, each with a question", () => {
    const folders = new Set(examples.map(({ name }) => name.split("/")[0]));
    expect([...folders].sort()).toEqual(readdirSync(SCENARIOS).sort());
    expect(examples.filter(({ question }) => !question.endsWith("?"))).toEqual([]);
  });

  it("open as a comparison only if they list policies", () => {
    const compared = examples.filter(({ kind }) => kind === "Comparison");
    expect(compared.length).toBeGreaterThan(0);
    for (const { path } of compared)
      expect(readFileSync(SCENARIOS + path, "utf8")).toMatch(/^ {2}policies:/m);
  });
});
