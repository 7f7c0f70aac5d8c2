/**
 * Checks that docs/how-to/isolate-workloads.md shows a valid example rule for each kind of isolation in
 * `DIMENSIONS`.
 */
import { readFileSync } from "node:fs";
import { describe, expect, it } from "vitest";
import { parse } from "yaml";
import { DIMENSIONS } from "../../../src/cluster/isolation/rules/dimensions.ts";
import { isolationRule } from "../../../src/scenario/schema/isolation.ts";

const page = readFileSync(new URL("../../../docs/how-to/isolate-workloads.md", import.meta.url), "utf8");

describe("docs/how-to/isolate-workloads.md", () => {
  it("shows a rule for each dimension that passes schema validation", () => {
    const rows = [...page.matchAll(/^\| `(\w+)` \| `(\{ name: .*?\})` \|/gm)];
    expect(rows.map(([, dimension]) => dimension)).toEqual(DIMENSIONS);
    for (const [, , rule = ""] of rows)
      expect(isolationRule.safeParse(parse(rule)).error, rule).toBeUndefined();
  });
});
