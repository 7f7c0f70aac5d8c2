/** Checks the examples in docs/how-to/explain-pending-pods.md. test/docs runs its commands. */
import { execFileSync } from "node:child_process";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { ROOT, readPage } from "../../docs/pages.ts";

const PAGE = "docs/how-to/explain-pending-pods.md";

describe("the page on explain and schedule", () => {
  it("links to a library example that runs", () => {
    expect(readPage(PAGE)).toContain("(../examples/explain.mjs)");
    const printed = execFileSync(process.execPath, [join(ROOT, "docs/examples/explain.mjs")], {
      encoding: "utf8",
    });
    expect(printed.split("\n")[0]).toBe("shop/train-0: forever");
    expect(printed).toContain('[{"kind":"addToleration","pod":"shop/train-0",');
    expect(printed).toContain("shop/train-0: gpu-1\n");
  });
});
