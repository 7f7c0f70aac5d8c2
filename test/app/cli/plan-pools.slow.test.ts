/**
 * Tests `seatrial plan` with several node pools. The command searches for node counts by scheduling the pods
 * without simulating, and verifies the result by simulation. It also writes counter-examples, which are
 * scenarios that fail with fewer nodes.
 */
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { deployment, Workspace } from "./harness.js";

/**
 * A scenario with three centres and 3-CPU nodes, for a workload of twelve 1-CPU pods. Four nodes must remain
 * after the loss of any one centre.
 */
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

let workspace: Workspace;
beforeAll(() => {
  workspace = new Workspace();
  workspace.write("pods.yaml", deployment(12));
  workspace.write("three.yaml", SCENARIO);
});
afterAll(() => workspace.remove());

interface Printed {
  readonly settled: boolean;
  readonly plan: {
    readonly search: { readonly counts: object; readonly cost: number; readonly proven: boolean };
  };
  readonly proofs: readonly { readonly pool?: string; readonly met: boolean; readonly replay?: string }[];
}

describe("a plan for several pools", () => {
  it("simulates the loss of a large zone until its last node has been tainted", async () => {
    // At 0.1 nodes per second, tainting 60 nodes takes ten minutes, and the tolerations add five.
    const pools = "pools: { a/web: { min: 60, max: 60 }, b/web: { min: 60, max: 60 }, c/web: { max: 0 } }";
    workspace.write("many.yaml", deployment(120));
    workspace.write("large.yaml", SCENARIO.replace("pods.yaml", "many.yaml").replace(/pools: .*/, pools));
    const { code, stdout } = await workspace.inFolder("plan", "large.yaml", "--json", "--workers", "0");
    const { proofs } = JSON.parse(stdout) as Printed;
    // A centre without nodes is lost too, because users and the control plane can be there.
    expect(proofs.map(({ met }) => met)).toEqual([true, true, true, true]);
    expect(code).toBe(0);
  });

  it("says that it has no nodes for the Jobs that Kueue does not admit", async () => {
    const kueue = "apiVersion: kueue.x-k8s.io/v1beta2";
    const job = (name: string): string => `apiVersion: batch/v1
kind: Job
metadata: { name: ${name}, labels: { kueue.x-k8s.io/queue-name: main } }
spec:
  template:
    spec: { restartPolicy: Never, containers: [{ name: c, image: i, resources: { requests: { cpu: "2" } } }] }`;
    const objects = [
      `${kueue}\nkind: ResourceFlavor\nmetadata: { name: any }`,
      `${kueue}\nkind: LocalQueue\nmetadata: { name: main }\nspec: { clusterQueue: team }`,
      `${kueue}
kind: ClusterQueue
metadata: { name: team }
spec:
  namespaceSelector: {}
  resourceGroups: [{ coveredResources: [cpu], flavors: [{ name: any, resources: [{ name: cpu, nominalQuota: 2 }] }] }]`,
      ...["first", "second", "third"].map(job),
    ];
    workspace.write("jobs.yaml", objects.join("\n---\n"));
    workspace.write("queued.yaml", SCENARIO.replace("[pods.yaml]", "[pods.yaml, jobs.yaml]"));
    const { stdout } = await workspace.inFolder("plan", "queued.yaml", "--no-simulate", "--out", "queued");
    expect(stdout.replaceAll(/\s+/g, " ")).toContain(
      "only the Jobs that Kueue admits under the current quotas need nodes (default/second and 1 more are not admitted)",
    );
  });

  it("finds the cheapest counts that survive the loss of any centre, and verifies them and their neighbours", async () => {
    const { code, stdout } = await workspace.inFolder(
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
    // Four nodes must remain after the loss of any centre. A node costs 1 in centres a and b, and 3 in centre
    // c. Four nodes each in a and b cost 8, whereas two nodes in every centre would cost 10.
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
    const again = await workspace.runPrinted(`${failing[0]?.replay} --workers 0 --out again`);
    expect(again.code).toBe(1);
    expect(again.stdout).toContain("The number of Pending pods at the end is 3; the objective is at most 0.");
  });

  it("reports growth, headroom and node sizes from placement only", async () => {
    const args = [
      "plan",
      "three.yaml",
      "--no-simulate",
      "--growth",
      "10%",
      "--fit",
      "default/web",
      "--sizes",
    ];
    const { stdout } = await workspace.inProcess(...args, "--out", "questions");
    expect(stdout).toMatch(/^web +6 +10$/m);
    expect(stdout).toContain("based on placement only");
    expect(stdout).toMatch(/default\/web +0 /);
  });

  it("reports the cost of one more replica", async () => {
    const args = ["plan", "three.yaml", "--no-simulate", "--replica", "default/web", "--out", "replica"];
    // After the loss of a centre the remaining nodes are full, so another replica needs another node. The
    // pools in a and b are at their maximum size, so the node must be in c, where it costs 3.
    expect((await workspace.inProcess(...args)).stdout).toContain("One more replica of default/web costs 3.");
  });

  it("groups the similar nodes of each zone of a snapshot into a pool, and says zone in its text", async () => {
    const node = (name: string, zone: string, memory: string) =>
      `{ apiVersion: v1, kind: Node, metadata: { name: ${name}, labels: { topology.kubernetes.io/zone: ${zone}, kubernetes.io/hostname: ${name} } }, status: { allocatable: { cpu: "4", memory: ${memory}, pods: "110" } } }`;
    const nodes = [node("a", "east", "16000Mi"), node("b", "east", "16010Mi"), node("c", "west", "16000Mi")];
    workspace.write("cluster.yaml", `${nodes.join("\n---\n")}\n---\n${deployment(6)}`);
    const args = ["plan", "cluster.yaml", "--survive", "anyCentre", "--no-simulate", "--out", "snapshot"];
    const { code, stdout } = await workspace.inProcess(...args);
    expect(code).toBe(0);
    expect(stdout).toMatch(/east\/pool +2 +2/);
    expect(stdout).toMatch(/west\/pool +1 +2/);
    expect(stdout).toContain("survive the loss of any zone");
    expect(stdout).toMatch(/when\szone\seast\sfails/);
    expect(stdout).not.toContain("centre");
    expect(workspace.read("snapshot/plan.json")).toContain('"lost": "centre east"');
  });

  it("reports all errors in spec.plan at once", async () => {
    const wrong = SCENARIO.replace(
      "a/web: { max: 4 }",
      "d/web: { max: 4 }, a/web: { max: 4, machine: huge }",
    );
    workspace.write("wrong.yaml", wrong);
    const { code, stderr } = await workspace.inProcess("plan", "wrong.yaml", "--out", "wrong");
    expect(code).toBe(2);
    expect(stderr).toContain("spec.plan.pools.d/web: expected a pool of the topology");
    expect(stderr).toContain(
      'spec.plan.pools.a/web.machine: expected a machine type of spec.plan.machines, got "huge"',
    );
  });
});

describe("a counter-example", () => {
  it("resolves every file that the scenario refers to, and keeps the scenario's terms", async () => {
    const scenario = SCENARIO.replace("sites:", "regions:")
      .replace("centres:", "zones:")
      .replace(
        "  workload: { manifests: [pods.yaml] }",
        `  network: { container: { file: net.yaml } }
  workload:
    manifests: [../pods.yaml, service.yaml]
    traffic: [{ service: web, from: { eu: 1/s }, shape: { series: day.csv } }]`,
      );
    workspace.write("own/scenario.yaml", scenario);
    workspace.write("own/net.yaml", "{ name: own, description: A plain network., modes: { plain: {} } }");
    workspace.write("own/day.csv", "seconds,requests\n0,1\n60,2\n");
    workspace.write(
      "own/service.yaml",
      "{ apiVersion: v1, kind: Service, metadata: { name: web }, spec: { selector: { app: web }, ports: [{ port: 80 }] } }",
    );
    const planned = await workspace.inFolder(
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
    const file = `examples/${workspace.list("examples").find((name) => name.startsWith("counter-example-"))}`;
    expect(workspace.read(file)).toMatch(
      /regions:.*zones:.*file: \.\.\/own\/net\.yaml.*series: \.\.\/own\/day\.csv/s,
    );
    const validated = await workspace.inFolder("validate", file);
    expect(validated.code, validated.stderr).toBe(0);
  });
});
