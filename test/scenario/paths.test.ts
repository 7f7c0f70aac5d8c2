import { posix, win32 } from "node:path";
import { describe, expect, it } from "vitest";
import { candidatePaths } from "../../src/kube/read/files.ts";
import { distinctPaths, mapPaths, pathBeside, pathInFolder } from "../../src/scenario/paths.ts";
import { scenarioSchema } from "../../src/scenario/schema/scenario.ts";

describe("paths in a scenario", () => {
  it.each([
    ["scenarios/x/scenario.yaml", "manifests", "scenarios/x/manifests"],
    ["scenario.yaml", "../shop", "../shop"],
    ["scenarios/x/scenario.yaml", "/all/shop", "/all/shop"],
    // PowerShell's tab completion produces paths like these.
    ["scenarios\\x\\scenario.yaml", "manifests", "scenarios\\x\\manifests"],
    [".\\scenarios/x\\scenario.yaml", "../shop.yaml", "scenarios\\shop.yaml"],
    ["C:\\Users\\me\\scenario.yaml", "manifests/*.yaml", "C:\\Users\\me\\manifests\\*.yaml"],
    ["x/scenario.yaml", "C:\\all\\shop.yaml", "C:\\all\\shop.yaml"],
  ])("next to %s, %s resolves to %s", (file, path, expected) => {
    expect(pathBeside(file, path)).toBe(expected);
  });

  it("are shown with their folders if two files outside the scenario's folder have one name", () => {
    const paths = ["web/pods.yaml", "db/pods.yaml", "db/claim.yaml", "db/claim.yaml"];
    const shownName = distinctPaths({ file: "study/scenario.yaml" }, paths);
    expect(paths.map(shownName)).toEqual(["../web/pods.yaml", "../db/pods.yaml", "claim.yaml", "claim.yaml"]);
  });

  it("keep their file name in another folder", () => {
    expect(pathInFolder("traces", "a/b/pods.csv")).toBe("traces/pods.csv");
    expect(pathInFolder("traces", "a\\b\\pods.csv")).toBe("traces/pods.csv");
  });
});

describe("a path on the command line", () => {
  it("is opened unchanged on Windows", () => {
    expect(candidatePaths(".", "C:\\Users\\me\\cluster.yaml", win32)).toEqual([
      "C:\\Users\\me\\cluster.yaml",
    ]);
    expect(candidatePaths("base", "a\\b.yaml", win32)).toEqual(["base\\a\\b.yaml"]);
  });

  it("is tried literally on other systems, and then with backslashes replaced by slashes", () => {
    expect(candidatePaths("base", "a\\b.yaml", posix)).toEqual(["base/a\\b.yaml", "base/a/b.yaml"]);
    expect(candidatePaths("base", "/a/b.yaml", posix)).toEqual(["/a/b.yaml"]);
  });
});

describe("mapPaths", () => {
  const scenario = (folder: string) =>
    scenarioSchema.parse({
      apiVersion: "seatrial.dev/v1alpha1",
      kind: "Scenario",
      metadata: { name: "paths" },
      spec: {
        horizon: "1m",
        controlPlane: { scheduler: { configuration: `${folder}scheduler.yaml` } },
        network: { container: { file: `${folder}net.yaml` } },
        workload: {
          manifests: [`${folder}manifests`],
          objects: [{ kind: "ConfigMap", data: { file: "unchanged" } }],
          arrivals: [
            { job: `${folder}job.yaml`, process: { every: "1s" } },
            { classes: [{ pods: `${folder}pods.yaml` }], process: { every: "1s" } },
          ],
          traces: [
            { openb: { nodes: `${folder}nodes.csv`, pods: `${folder}pods.csv`, spacing: "1s" } },
            { tasks: { file: `${folder}tasks.csv` } },
          ],
          traffic: [
            { host: "shop", path: "/cart", from: { a: "1/s" }, shape: { series: `${folder}day.csv` } },
          ],
        },
        policies: [
          "default",
          { name: "a", file: `${folder}a.ts` },
          { name: "b", configuration: `${folder}b.yaml` },
        ],
      },
    });

  it("changes every field that the schema declares as a file path, and no other", () => {
    expect(mapPaths(scenarioSchema, scenario(""), (path) => `../${path}`)).toEqual(scenario("../"));
  });
});
