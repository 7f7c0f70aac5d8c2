import { describe, expect, it } from "vitest";
import { pageText } from "../../../src/app/web/page/page-advice.js";
import { horizonFlag } from "../../../src/report/recovery-text.js";

const withoutFlags = (text: string): string => pageText(text, false);

describe("advice on the page", () => {
  it.each([
    "Use --horizon 17m.",
    `Use ${horizonFlag([])}.`,
    "Then add --each-failure.",
    "Use a policy (--policy).",
  ])("names no flag of Seatrial in: %s", (text) => expect(withoutFlags(text)).toMatch(/^[^-]+\.$/));

  it.each([
    ["Add a node. See services.yaml:205.", "Add a node."],
    ["2 nodes (scenario.yaml:28)", "2 nodes"],
    ["scenario.yaml:78:7: warning: spec.assumptions[2]: rename it and run init again", "rename it"],
  ])("leaves out the lines of a generated study, but not those of the user's files: %s", (text, shown) => {
    expect(pageText(text, true)).toBe(shown);
    expect(pageText(text, false)).toMatch(/\.yaml:\d/);
  });

  it("keeps the horizon to use, and the flags of Kubernetes", () => {
    expect(withoutFlags("Use --horizon 17m.")).toContain("17m");
    expect(withoutFlags("Set --node-monitor-grace-period=20s.")).toContain("--node-monitor-grace-period=20s");
  });
});
