import { describe, expect, it } from "vitest";
import { parse } from "yaml";
import { BadInput } from "../../../src/experiments/input/bad-input.ts";
import { NO_FILES, withTexts } from "../../../src/kube/read/texts.ts";
import { generateScenario } from "../../../src/scenario/init/generate.ts";
import { load } from "./fixtures.ts";

function scenarioOf(table: string, manifests = "") {
  const inputs = [
    { path: "t.csv", text: table },
    ...(manifests === "" ? [] : [{ path: "db.yaml", text: manifests }]),
  ];
  const request = { paths: inputs.map(({ path }) => path), name: "test", out: "" };
  const generated = generateScenario(request, withTexts(NO_FILES, "", inputs), { warn() {}, onSource() {} });
  if ("errors" in generated) throw new BadInput(generated.errors);
  return { ...load([...inputs, ...generated.files]), spec: parse(generated.files[0]?.text ?? "").spec };
}

const DATABASE = `apiVersion: apps/v1
kind: StatefulSet
metadata: { name: pg, namespace: shop }
spec:
  replicas: 2
  selector: { matchLabels: { app: pg } }
  template: { metadata: { labels: { app: pg } }, spec: { containers: [{ name: main, image: own/pg }] } }
---
{ apiVersion: v1, kind: Service, metadata: { name: pg, namespace: shop }, spec: { selector: { app: pg, spilo-role: master }, ports: [{ port: 5432 }] } }
---
{ apiVersion: v1, kind: Service, metadata: { name: mail, namespace: shop }, spec: { type: ExternalName, externalName: mail.example } }
`;

describe("The scenario of a table of services", () => {
  it.each([
    ["seatrial.dev/node-pool", []],
    ["pool", [expect.stringMatching(/matches no other pool: nodes-2 \(pool=data\)$/)]],
  ])("lists the pool that it adds for a manifest that selects %s", (label, expected) => {
    const { spec } = scenarioOf(
      "name,replicas,cpu,memory,pool\nweb,2,1,1Gi,\nqueue,1,1,1Gi,data\n",
      DATABASE.replace("spec: { containers", `spec: { nodeSelector: { ${label}: data }, containers`),
    );
    const texts: string[] = spec.assumptions.map(({ text }: { text: string }) => text);
    expect(texts.filter((text) => text.includes("selector"))).toEqual(expected);
  });

  it("runs with the table's start-up times, calls, profiles, pools and growth", () => {
    const { spec, model, run } = scenarioOf(`name,replicas,cpu,memory,startup,calls,profile,pool,growth
web,2,1,1Gi,200s,db,,,100% per year
db,3,1,1Gi,,,patroni,data,
`);
    const { pods } = run(0);
    const web = pods.find(({ pod }) => pod.includes("web"));
    expect(web?.readyUs).toBeGreaterThan(200_000_000);
    expect(web?.readyUs).toBeLessThan(240_000_000);
    const nodesOfDb = pods.filter(({ pod }) => pod.includes("/db-")).flatMap(({ node }) => node || []);
    expect(nodesOfDb.length).toBeGreaterThanOrEqual(3);
    expect(nodesOfDb.filter((node) => !node.includes("data"))).toEqual([]);
    expect(spec.topology.regions[0].zones[0].nodePools).toMatchObject([
      { name: "nodes" },
      { name: "data", taints: [{ key: "data", effect: "NoSchedule" }] },
    ]);
    expect(model.traffic.map(({ service }) => service)).toEqual(["web"]);
    expect(model.discovery?.calls).toMatchObject([
      { from: "deployment/default/web", service: "db", fraction: 1 },
    ]);
    expect(model.applications).toMatchObject([{ profile: "patroni" }]);
    // The twelfth root of 2 is 1.059463.
    expect(spec.plan.growth).toEqual({ "default/web": "5.9463%" });
  });

  it("makes no call that would fail for lack of pods", () => {
    const { spec } = scenarioOf("name,replicas,cpu,memory,calls\nweb,2,1,1Gi,pg mail\n", DATABASE);
    expect(spec.applications.rules).toEqual([{ of: "statefulset/shop/pg", profile: "patroni" }]);
    expect(spec.workload.calls).toEqual([{ from: "deployment/shop/web", to: "shop/pg" }]);
    expect(JSON.stringify(spec.assumptions)).toContain("without pods never fail: shop/mail");
  });

  it("gives traffic to rows that only call each other, and waits for a start-up that outlasts the trial", () => {
    const { model, spec } = scenarioOf(
      "name,replicas,cpu,memory,calls,startup\na,1,1,1Gi,b,20m\nb,1,1,1Gi,a:10%,\n",
    );
    expect(model.traffic.map(({ service }) => service)).toEqual(["a", "b"]);
    expect(spec.warmUp).toBe("27m");
  });
});
