/** `seatrial plan` over several pools: placed, proven by simulation, and its counter-examples play again. */
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { deployment, Workshop } from "./harness.js";

/** Twelve pods of one core on nodes of three: any centre may go once each has two. */
const SCENARIO = `apiVersion: seatrial.dev/v1alpha1
kind: Scenario
metadata: { name: three }
spec:
  replications: 1
  horizon: 15m
  topology:
    sites:
      - name: eu
        centres:
          - { name: a, nodePools: [{ name: web, count: 1, allocatable: { cpu: "3", memory: 12Gi } }] }
          - { name: b, nodePools: [{ name: web, count: 1, allocatable: { cpu: "3", memory: 12Gi } }] }
          - { name: c, nodePools: [{ name: web, count: 1, allocatable: { cpu: "3", memory: 12Gi } }] }
  workload: { manifests: [pods.yaml] }
  plan:
    pools: { a/web: { max: 4 }, b/web: { max: 4 }, c/web: { max: 4, price: 3 } }
    survive: [anyCentre]
`;

let shop: Workshop;
beforeAll(() => {
  shop = new Workshop();
  shop.write("pods.yaml", deployment(12));
  shop.write("three.yaml", SCENARIO);
});
afterAll(() => shop.remove());

interface Printed {
  readonly settled: boolean;
  readonly plan: {
    readonly search: { readonly counts: object; readonly cost: number; readonly proven: boolean };
  };
  readonly proofs: readonly { readonly pool?: string; readonly met: boolean; readonly replay?: string }[];
}

describe("plan of several pools", () => {
  it("takes the cheapest that outlives any centre, and proves it and its neighbours", async () => {
    const { code, stdout } = await shop.seatrial(
      "plan",
      "three.yaml",
      "--json",
      "--workers",
      "0",
      "--out",
      "out",
    );
    expect(code).toBe(0);
    const { plan, proofs, settled } = JSON.parse(stdout) as Printed;
    // Without the dear centre the others need four each, which costs 8; two in each cost 10.
    expect(plan.search).toMatchObject({
      counts: { "a/web": 4, "b/web": 4, "c/web": 0 },
      cost: 8,
      proven: true,
    });
    expect(settled).toBe(true);
    const failing = proofs.filter(({ pool }) => pool !== undefined);
    expect(failing.map(({ pool, met }) => [pool, met])).toEqual([
      ["a/web", false],
      ["b/web", false],
    ]);
    const again = await shop.printed(`${failing[0]?.replay} --workers 0 --out again`);
    expect(again.code).toBe(1);
    expect(again.stdout).toMatch(/podsPendingAtEnd .* is 3, expected at most 0/);
  });

  it("answers questions about growth, room and sizes by placement alone", async () => {
    const words = [
      "plan",
      "three.yaml",
      "--no-simulate",
      "--growth",
      "10%",
      "--fit",
      "default/web",
      "--sizes",
    ];
    const { stdout } = await shop.inProcess(...words, "--out", "questions");
    expect(stdout).toContain("With only web pools, of equal size in every centre: 6 nodes.");
    expect(stdout).toContain("based on placement only");
    expect(stdout).toMatch(/default\/web +0 /);
  });

  it("says what one more replica costs", async () => {
    const words = ["plan", "three.yaml", "--no-simulate", "--replica", "default/web", "--out", "replica"];
    // Eight nodes of three cores leave none free when a centre is lost, and the cheap pools are at their limits.
    expect((await shop.inProcess(...words)).stdout).toContain("One more replica of default/web costs 3.");
  });

  it("counts the nodes of a snapshot, alike ones of a zone as a pool", async () => {
    const node = (name: string, zone: string, memory: string) =>
      `{ apiVersion: v1, kind: Node, metadata: { name: ${name}, labels: { topology.kubernetes.io/zone: ${zone}, kubernetes.io/hostname: ${name} } }, status: { allocatable: { cpu: "4", memory: ${memory}, pods: "110" } } }`;
    const nodes = [node("a", "east", "16000Mi"), node("b", "east", "16010Mi"), node("c", "west", "16000Mi")];
    shop.write("cluster.yaml", `${nodes.join("\n---\n")}\n---\n${deployment(6)}`);
    const words = ["plan", "cluster.yaml", "--survive", "anyCentre", "--no-simulate", "--out", "snapshot"];
    const { code, stdout } = await shop.inProcess(...words);
    expect(code).toBe(0);
    expect(stdout).toMatch(/east\/pool +2 +2/);
    expect(stdout).toMatch(/west\/pool +1 +2/);
    expect(stdout).toContain("after the loss of any zone");
    expect(stdout).toContain("with zone east lost, ");
    expect(stdout).not.toContain("centre");
    expect(shop.read("snapshot/plan.json")).toContain('"lost": "centre east"');
  });

  it("says what is wrong with what is to be counted, all at once", async () => {
    const wrong = SCENARIO.replace(
      "a/web: { max: 4 }",
      "d/web: { max: 4 }, a/web: { max: 4, machine: huge }",
    );
    shop.write("wrong.yaml", wrong);
    const { code, stderr } = await shop.inProcess("plan", "wrong.yaml", "--out", "wrong");
    expect(code).toBe(2);
    expect(stderr).toContain("spec.plan.pools.d/web: expected a pool of the topology");
    expect(stderr).toContain(
      'spec.plan.pools.a/web.machine: expected a machine type of spec.plan.machines, got "huge"',
    );
  });
});

describe("a counter-example", () => {
  it("finds every file that the scenario names, and keeps the scenario's words", async () => {
    const scenario = SCENARIO.replace("sites:", "regions:")
      .replace("centres:", "zones:")
      .replace(
        "  workload: { manifests: [pods.yaml] }",
        `  network: { container: { file: net.yaml } }
  workload:
    manifests: [../pods.yaml, service.yaml]
    traffic: [{ service: web, from: { eu: 1/s }, shape: { series: day.csv } }]`,
      );
    shop.write("own/scenario.yaml", scenario);
    shop.write("own/net.yaml", "{ name: own, description: A plain network., modes: { plain: {} } }");
    shop.write("own/day.csv", "seconds,requests\n0,1\n60,2\n");
    shop.write(
      "own/service.yaml",
      "{ apiVersion: v1, kind: Service, metadata: { name: web }, spec: { selector: { app: web }, ports: [{ port: 80 }] } }",
    );
    const planned = await shop.seatrial(
      "plan",
      "own",
      "--survive",
      "anyZone",
      "--workers",
      "0",
      "--out",
      "examples",
    );
    expect(planned.code, planned.stderr).toBe(0);
    const file = `examples/${shop.list("examples").find((name) => name.startsWith("counter-example-"))}`;
    expect(shop.read(file)).toMatch(
      /regions:.*zones:.*file: \.\.\/own\/net\.yaml.*series: \.\.\/own\/day\.csv/s,
    );
    const validated = await shop.seatrial("validate", file);
    expect(validated.code, validated.stderr).toBe(0);
  });
});
