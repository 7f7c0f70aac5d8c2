/** The overrides with which a design places a store: `centres` and `replicas`. */
import { describe, expect, it } from "vitest";
import { present } from "../../src/base/assert.ts";
import { simulate } from "../../src/cluster/simulate.ts";
import { loadScenario } from "../../src/scenario/compile/compile.ts";
import { nodePool, workloadOf } from "../small-scenario.ts";
import { memory, messages } from "./support.ts";

const ZONE = "topology.kubernetes.io/zone";
const DB = "statefulset/default/db";

function compiled(override: object, pod: object = {}) {
  const spec = {
    horizon: "3m",
    topology: {
      sites: [
        { name: "s", centres: ["a", "b", "c"].map((name) => ({ name, nodePools: [nodePool("app", 2)] })) },
      ],
    },
    applications: { rules: [{ of: DB, serves: "majority" }] },
    workload: { objects: [workloadOf("db", 3, pod, "StatefulSet")], overrides: [{ of: DB, ...override }] },
  };
  const scenario = {
    apiVersion: "seatrial.dev/v1alpha1",
    kind: "Scenario",
    metadata: { name: "spread" },
    spec,
  };
  return loadScenario("scenario.yaml", memory({ "scenario.yaml": JSON.stringify(scenario) }));
}

function nodesOf(override: object, pod: object): string[] {
  const { model, policies } = present(compiled(override, pod).compiled, "the scenario is valid");
  return simulate(model, present(policies[0], "a policy"), 0)
    .pods.map(({ node }) => node)
    .sort();
}

describe("an override", () => {
  it("spreads pods evenly over its centres, although the manifest names another zone", () => {
    const nodes = nodesOf({ centres: ["b", "c"], replicas: 4 }, { nodeSelector: { [ZONE]: "a" } });
    expect(nodes.map((node) => node[0])).toEqual(["b", "b", "c", "c"]);
  });

  it("turns an anti-affinity between zones into one between nodes", () => {
    const term = { topologyKey: ZONE, labelSelector: {} };
    const affinity = { podAntiAffinity: { requiredDuringSchedulingIgnoredDuringExecution: [term] } };
    expect(nodesOf({ centres: ["a"] }, { affinity })).toEqual(["", "a-app-0", "a-app-1"]);
  });

  it("gives an application its number of members", () => {
    expect(compiled({ replicas: 5 }).compiled?.model.applications?.[0]?.members).toMatchObject([
      { replicas: 5 },
    ]);
  });

  it("is refused for an unknown centre", () => {
    expect(messages(compiled({ centres: ["d"] }))).toEqual([
      expect.stringContaining("expected a centre (a, b, c)"),
    ]);
  });
});
