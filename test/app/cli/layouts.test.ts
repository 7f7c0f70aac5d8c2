/**
 * Tests `seatrial compare` with several scenario files. Each file describes one cluster layout, and the
 * command compares how the layouts recover from their failures.
 */
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { Workspace } from "./harness.ts";

let workspace: Workspace;
beforeAll(() => {
  workspace = new Workspace();
});
afterAll(() => workspace.remove());

function layout(name: string, centres: readonly string[], failures: readonly string[]): string {
  const nodes = 'nodePools: [{ name: w, count: 2, allocatable: { cpu: "4", memory: 8Gi } }]';
  return `# What does ${name} survive?
apiVersion: seatrial.dev/v1alpha1
kind: Scenario
metadata: { name: ${name} }
spec:
  replications: 1
  warmUp: 1m
  horizon: 12m
  topology: { sites: [{ name: m, centres: [${centres.map((centre) => `{ name: ${centre}, ${nodes} }`).join(", ")}] }] }
  workload:
    objects:
      - { apiVersion: apps/v1, kind: Deployment, metadata: { name: web }, spec: { replicas: 4, selector: { matchLabels: { app: web } }, template: { metadata: { labels: { app: web } }, spec: { containers: [{ name: c, image: c }] } } } }
      - { apiVersion: v1, kind: Service, metadata: { name: web }, spec: { selector: { app: web }, ports: [{ port: 80 }] } }
    traffic: [{ service: web, from: { m: 10/s } }]
  data: [{ of: etcd, writes: 10/s }]
  failures: [${failures.join(", ")}]
`;
}

const LOST = "{ name: centre-lost, kind: power, scope: { centre: a }, at: 2m }";
const NODE = "{ name: node-lost, kind: power, scope: { node: a-w-0 }, at: 2m }";

describe("a comparison of layouts", () => {
  it("has a column for each failure, and a report with the causes", async () => {
    workspace.write("both/one.yaml", layout("one", ["a"], [LOST]));
    workspace.write("both/two.yaml", layout("two", ["a", "b", "c"], [NODE, LOST]));
    const { code, stdout, stderr } = await workspace.inFolder(
      "compare",
      "both",
      "--json",
      "--quiet",
      "--out",
      "out",
    );
    expect([code, stderr]).toEqual([0, ""]);
    const { header, rows } = JSON.parse(stdout) as { header: string[]; rows: string[][] };
    expect(header).toEqual(["", "a write takes", "centre-lost", "node-lost"]);
    expect(rows[0]).toEqual(["one", expect.stringMatching(/\dms$/), "never; etcd data lost", "–"]);
    expect(rows[1]?.slice(2)).toEqual([expect.stringMatching(/\ds$/), expect.stringMatching(/\ds$/)]);
    const page = workspace.read("out/report.html");
    expect(page).toContain("Centre a lost its power at 2m, permanently.");
    expect(page).toContain("<h1>Choose two: it recovers by itself from 1 of 1 shared failure.</h1>");
    expect(workspace.read("out/recovery.csv")).toMatch(
      /^layout,policy,failure,of,.*\none,default,centre-lost,service\/default\/web,1,600,none,/,
    );
    expect(workspace.read("out/waterfalls.csv")).toMatch(/^two,centre-lost,users served as before,/m);
  });

  it("requires unique names and at least one failure in each scenario", async () => {
    workspace.write("a.yaml", layout("one", ["a"], [LOST]));
    workspace.write("b.yaml", layout("one", ["a"], [LOST]));
    workspace.write("c.yaml", layout("calm", ["a"], []));
    expect(await workspace.inFolder("compare", "a.yaml", "b.yaml")).toMatchObject({
      code: 2,
      stderr: expect.stringContaining("got one twice"),
    });
    expect(await workspace.inFolder("compare", "a.yaml", "c.yaml")).toMatchObject({
      code: 2,
      stderr: expect.stringContaining("c.yaml: expected failures"),
    });
  });
});
