import { describe, expect, it } from "vitest";
import { experimentFiles, scenarioFiles } from "../../../src/app/web/page/input-kind.ts";

const SCENARIO = "apiVersion: seatrial.dev/v1alpha1\nkind: Scenario\n";

const experimentsOf = (scenarios: readonly string[], others: readonly string[]): string[] =>
  experimentFiles([
    ...scenarios.map((path) => ({ path, text: SCENARIO })),
    ...others.map((path) => ({ path, text: "" })),
  ]);

describe("an opened folder", () => {
  it("is checked again, although an earlier check saved its trials there", () => {
    expect(experimentsOf(["shop/results/check/trials/a.yaml"], ["shop/web.yaml"])).toEqual([]);
    expect(experimentsOf(["shop/out/trials/a.yaml"], ["shop/web.yaml", "shop/out/findings.json"])).toEqual(
      [],
    );
  });

  it("offers its own scenario first, and then those among its results", () => {
    expect(experimentsOf(["shop/results/worst.yaml", "shop/a.yaml", "shop/scenario.yaml"], [])).toEqual([
      "shop/scenario.yaml",
      "shop/a.yaml",
      "shop/results/worst.yaml",
    ]);
  });

  it("offers its scenarios as layouts, but not its studies", () => {
    const files = ["Study", "Scenario", "EtcdStudy"].map((kind) => ({
      path: kind,
      text: SCENARIO.replace("Scenario", kind),
    }));
    expect(scenarioFiles(files)).toEqual(["Scenario"]);
  });

  it("recognises a scenario as the command line does, and ignores the studies of other projects", () => {
    const files = [
      { path: "a.json", text: '{ "apiVersion": "seatrial.dev/v1alpha1", "kind": "Scenario" }' },
      { path: "b.yaml", text: "apiVersion: example.com/v1\nkind: Study\n" },
      { path: "c.yaml", text: SCENARIO.replace("Scenario", "Check") },
    ];
    expect([experimentFiles(files), scenarioFiles(files)]).toEqual([["a.json"], ["a.json"]]);
  });

  it("offers the trials if it is the results folder itself", () => {
    expect(experimentsOf(["check/trials/a.yaml"], ["check/findings.json"])).toEqual(["check/trials/a.yaml"]);
  });
});
