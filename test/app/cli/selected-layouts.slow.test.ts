import { afterAll, expect, it } from "vitest";
import { app } from "../../outages/company.ts";
import { Workspace } from "./harness.ts";

const workspace = new Workspace();
afterAll(() => workspace.remove());

/** No two nodes are equivalent, because each has a label of its own. */
function layout(name: string, replicas: number): string {
  const nodes = Array.from({ length: 200 }, (_, index) => ({
    apiVersion: "v1",
    kind: "Node",
    metadata: { name: `n${index}`, labels: { serial: `${index}`, "topology.kubernetes.io/zone": "a" } },
    status: { allocatable: { cpu: "8", memory: "32Gi", pods: "110" } },
  }));
  const spec = {
    seed: name,
    warmUp: "1m",
    horizon: "8m",
    replications: 1,
    controlPlane: { managed: true },
    workload: { objects: [...nodes, ...app("web", replicas)], defaultTraffic: { rate: "10/s" } },
    failures: [{ kind: "power", scope: { eachNode: true }, timeToFailure: "1y", timeToRepair: "1h" }],
  };
  const scenario = { apiVersion: "seatrial.dev/v1alpha1", kind: "Scenario", metadata: { name }, spec };
  return workspace.write(`${name}.yaml`, JSON.stringify(scenario));
}

it("layouts with different selections of nodes are compared by their worst node, and by the downtime of all", async () => {
  const { stdout } = await workspace.inFolder(
    "compare",
    layout("one", 1),
    layout("two", 2),
    "--each-failure",
    "--no-challenge",
  );
  expect(stdout).toMatch(/^Choose two/);
  expect(stdout).toMatch(/Tried \d\d of 200 nodes in two and \d\d of 200 nodes in one/);
  // Each of two nodes fails once a year, and takes half of the requests with it until it is NotReady.
  expect(stdout).toMatch(/^LAYOUT +Nodes +(?:Downtime per )?year .*Node lost/m);
  expect(stdout).toMatch(/^two ✓ +200 +[45]\ds .* [45]\ds\b/m);
  expect(stdout).toMatch(/^one +200 +5m \d\ds .* 5m \d\ds\b/m);
});
