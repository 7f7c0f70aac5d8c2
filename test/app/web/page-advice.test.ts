import { describe, expect, it } from "vitest";
import { pageText, runOnPage } from "../../../src/app/web/page/page-advice.ts";
import type { PrintedRun } from "../../../src/report/print/dossier.ts";
import { horizonFlag } from "../../../src/report/recovery-text.ts";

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

  it.each(["no size in spec.data", "none was `protected`"])(
    "names no field of a generated study in: %s",
    (text) => {
      expect(pageText(text, true)).not.toMatch(/spec\.|`/);
      expect(pageText(text, false)).toBe(text);
    },
  );

  it("sends the user to the step that has an input, and to the files for any other", () => {
    const inputs = [
      { place: "actors" },
      { place: "services.yaml:9", setting: "spec.replicas" },
      { place: "services.yaml:40", setting: "trafficDistribution" },
    ].map((input) => ({ ...input, text: "", source: "given" }));
    const { brief } = runOnPage({ brief: { inputs }, printed: {} } as unknown as PrintedRun, true);
    expect(brief?.inputs.map(({ place }) => place)).toEqual(["Values", "Services", "Edit files"]);
  });

  it("keeps the horizon to use, and the flags of Kubernetes", () => {
    expect(withoutFlags("Use --horizon 17m.")).toContain("17m");
    expect(withoutFlags("Set --node-monitor-grace-period=20s.")).toContain("--node-monitor-grace-period=20s");
  });
});
