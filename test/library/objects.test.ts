/** Tests the objects that a program gets from the library and passes back to it. */
import { join } from "node:path";
import { afterAll, describe, expect, it } from "vitest";
import { present } from "../../src/base/assert.ts";
import * as library from "../../src/index.ts";
import { deployment, Workspace } from "../app/cli/harness.ts";

const workspace = new Workspace();
afterAll(() => workspace.remove());
workspace.write("web.yaml", deployment(2));
workspace.write(
  "scenario.yaml",
  `apiVersion: seatrial.dev/v1alpha1
kind: Scenario
metadata: { name: objects }
spec:
  replications: 1
  horizon: 150s
  topology:
    regions:
      - { name: r, zones: [{ name: a, nodePools: [{ name: web, count: 2, allocatable: { cpu: 4, memory: 8Gi } }] }] }
  network: { entryPoints: [{ name: lb, kind: loadBalancer }] }
  workload: { manifests: [web.yaml] }
  failures: [{ kind: apiUnreachable, scope: { node: a-web-0 }, at: 10s }]
  actors: [{ name: operator, at: 20s, do: [{ cordon: { node: a-web-1 }, duration: 30s }] }]
  metrics: { recoveryThreshold: 0.9 }
`,
);
workspace.write(
  "etcd.yaml",
  `apiVersion: seatrial.dev/v1alpha1
kind: EtcdStudy
metadata: { name: crash }
spec:
  replications: 1
  warmUp: 5s
  horizon: 15s
  network: { centres: [a] }
  members: { a: 3 }
  events: [{ kind: crash, scope: { leader: true }, at: 10s }]
`,
);
const files = library.fileSource();
const file = join(workspace.folder, "scenario.yaml");
const load = () => present(library.loadScenario(file, files).study, "the scenario compiles");

function simulate({ model, policies }: library.ScenarioModel, options?: library.RunOptions) {
  return library.simulate(model, present(policies[0], "it has a policy"), 0, options);
}

describe("a scenario", () => {
  it("has the keys and values of its file, and can be changed before it is compiled", () => {
    const parsed = present(library.parseScenario(file, files).scenario, "the scenario is valid");
    const { spec } = parsed.scenario;
    expect(spec.network?.entryPoints?.[0]?.kind).toBe("loadBalancer");
    const scenario = { ...parsed.scenario, spec: { ...spec, metrics: { recoveryThreshold: 0.5 } } };
    const { study } = library.compile({ ...parsed, scenario }, files);
    expect(study?.model.metrics.recoveryThreshold).toBe(0.5);
  });

  it("runs as it does on the command line, also as a copy", async () => {
    await workspace.inProcess("run", "scenario.yaml", "--no-challenge", "--workers", "0", "--out", "command");
    const { digest } = simulate(structuredClone(load()));
    expect(workspace.read("command/manifest.json")).toContain(digest);
  });

  it("takes more steps with the reference implementations", () => {
    const study = load();
    expect(simulate(study, { reference: true }).steps).toBeGreaterThan(simulate(study).steps);
  });
});

describe("a result", () => {
  it("has the kinds of failure of the file, and is written with those of failures.csv", async () => {
    const result = await library.runExperiment(load(), { workers: 0 });
    expect(result.study.name).toBe("objects");
    expect(result.replications[0]?.failures[0]?.kind).toBe("apiUnreachable");
    library.writeResult(join(workspace.folder, "written"), result, { version: "1" });
    expect(workspace.read("written/failures.csv")).toContain(",loseApi-node-a-web-0,loseApi,");
  });

  it("has the kinds of event of an EtcdStudy, and is written with those of occurrences.csv", async () => {
    const { study } = library.loadEtcdStudy(join(workspace.folder, "etcd.yaml"), files);
    const valid = present(study, "the study compiles");
    expect(library.runEtcdVariant(valid, 0, 0).occurrences).toMatchObject([{ kind: "crash" }]);
    const result = await library.runEtcdExperiment(valid, { workers: 0 });
    library.writeEtcdResult(join(workspace.folder, "etcd"), result, "1");
    expect(workspace.read("etcd/occurrences.csv")).toContain(",kill-leader,kill,");
  });
});

it("a PlacementCluster takes its plugins from the option registry", () => {
  const options = { profiles: [library.defaultProfile()], registry: new Map() };
  expect(() => library.PlacementCluster.of([], options)).toThrow();
});
