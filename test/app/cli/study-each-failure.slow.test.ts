/** Tests that a study tries and judges each variant as `seatrial run` does. */
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { limitSamples } from "../../assessment/challenge/few-samples.ts";
import { prose, sentenceWith } from "../../printed-text.ts";
import { Workspace } from "./harness.ts";

const workspace = new Workspace();
afterAll(() => workspace.remove());
limitSamples(10, { afterHistory: 10 });

const run = (...args: string[]) => workspace.inProcess("run", ...args);
const RTO = { metric: "rto", of: "deployment/default/web" };
const OBJECTIVE = { ...RTO, atMost: "3m", under: "anyCentre" };
const centres = (...names: string[]) =>
  names.map((name) => ({
    name,
    nodePools: [{ name: "w", count: 1, allocatable: { cpu: "4", memory: "8Gi" } }],
  }));

/** Writes NAME.yaml and its base scenario. */
function study(name: string, fields: object, base: object = {}): string {
  const labels = { app: "web" };
  const metadata = { name: "web" };
  const containers = [{ name: "c", image: "c", resources: { requests: { cpu: "1" } } }];
  const write = (file: string, kind: string, spec: object) =>
    workspace.write(
      file,
      JSON.stringify({ apiVersion: "seatrial.dev/v1alpha1", kind, metadata: { name }, spec }),
    );
  write(`${name}-base.yaml`, "Scenario", {
    warmUp: "1m",
    horizon: "10m",
    controlPlane: { managed: true },
    topology: { sites: [{ name: "m", centres: centres("a", "b") }] },
    workload: {
      objects: [
        {
          apiVersion: "apps/v1",
          kind: "Deployment",
          metadata,
          spec: {
            replicas: 3,
            selector: { matchLabels: labels },
            template: { metadata: { labels }, spec: { containers } },
          },
        },
        { apiVersion: "v1", kind: "Service", metadata, spec: { selector: labels, ports: [{ port: 80 }] } },
      ],
      traffic: [{ service: "web", from: { m: "10/s" } }],
    },
    ...base,
  });
  write(`${name}.yaml`, "Study", {
    base: `${name}-base.yaml`,
    vary: { "spec.network.entryFailover": ["30s", "4m"] },
    primary: RTO,
    replications: 1,
    ...fields,
  });
  return `${name}.yaml`;
}

describe("a study with --each-failure", () => {
  const each = (...args: string[]) => run("timers.yaml", "--each-failure", "--no-challenge", ...args);
  beforeAll(() => void study("timers", {}, { objectives: [OBJECTIVE] }));

  it("keeps the files of merged shards with --resume, but reuses no shard without the option", async () => {
    for (const part of [1, 2]) await each("--shard", `${part}/2`, "--out", `parts/shard-${part}-of-2`);
    await workspace.inProcess("merge", "parts", "--out", "merged");
    const merged = workspace.allTexts("merged");
    await each("--out", "merged", "--resume");
    expect(workspace.allTexts("merged")).toEqual(merged);
    const plain = await run("timers.yaml", "--shard", "2/2", "--out", "parts/shard-2-of-2", "--resume");
    expect(plain.code).toBe(0);
    expect(workspace.read("parts/shard-2-of-2/cells.csv").trim().split("\n")).toHaveLength(2);
  });

  it("gives each variant the runs that it has alone", async () => {
    const file = study("zones", {
      vary: { zones: { path: "spec.topology.sites[0].centres", values: [centres("a"), centres("a", "b")] } },
    });
    await run(file, "--each-failure", "--no-challenge", "--out", "zones");
    const digests = (text: string): string[] => text.match(/(?<=[",])[0-9a-f]{16}(?=[",])/g) ?? [];
    const alone = [];
    for (const variant of ["0", "1"]) {
      await run(file, "--each-failure", "--no-challenge", "--variant", variant, "--out", `zones-${variant}`);
      alone.push(digests(workspace.read(`zones-${variant}/manifest.json`)));
    }
    expect(alone[0]?.length).toBeLessThan(alone[1]?.length ?? 0);
    expect(digests(workspace.read("zones/cells.csv"))).toEqual(alone.flat());
  });

  it("confirms a tuned scheduler under the failures of new seeds", async () => {
    const path =
      "spec.controlPlane.scheduler.configuration.profiles[0].pluginConfig[NodeResourcesFit].args.scoringStrategy.type";
    const vary = {
      strategy: { path, values: ["LeastAllocated", "MostAllocated"] },
      "spec.policies[default].weights.NodeResourcesFit": [50],
      // With requests, the packed variant would be less safe, and so get no confirmation.
      "spec.workload.traffic": [[]],
    };
    const file = study("tuned", { vary, primary: { metric: "nodesUsed" }, replications: 2 });
    const { stdout, stderr } = await run(file, "--each-failure", "--no-challenge", "--out", "tuned");
    expect(prose(stdout), stderr).toContain("new seeds");
  });

  it("passes the option to the shards of a job", async () => {
    const { stdout } = await workspace.inProcess(
      "job",
      "timers.yaml",
      "--each-failure",
      "--parts",
      "2",
      "--on",
      "slurm",
    );
    expect(stdout).toContain("timers.yaml --each-failure --shard");
  });

  it("refuses a warm-up that only the runs can tell", async () => {
    const { stderr } = await run(study("mser", { warmUp: { mser5: "podsPending" } }), "--each-failure");
    expect(stderr).toMatch(/--each-failure: .*spec\.warmUp/);
    expect(stderr.replace(workspace.folder, ".")).toMatchSnapshot();
  });
});

describe("the label of a study", () => {
  const loss = (scope: object) => ({ failures: [{ name: "loss", kind: "power", scope, at: "3m" }] });

  it.each([
    // This allows for the replacement of all pods, so it holds on any placement.
    ["PASS", { centre: "a" }, { ...OBJECTIVE, atMost: "10m" }],
    ["WARN", { site: "m" }, { metric: "nodesUsed", atMost: 9 }],
  ])("is %s if that of its variant is", async (label, scope, objective) => {
    const file = study(label.toLowerCase(), { vary: {}, objectives: [objective] }, loss(scope));
    const both = [
      await run(file, "--out", label),
      await run(file, "--out", `${label}-0`, "--variant", "0", "--replications", "1"),
    ];
    expect(both.map(({ stdout }) => stdout.slice(0, 4))).toEqual([label, label]);
  });

  it("is no PASS if it applies the scenario's requirements, but not its objectives", async () => {
    const base = { ...loss({ centre: "a" }), requirements: {}, objectives: [{ ...OBJECTIVE, atMost: "1s" }] };
    const { stdout } = await run(study("required", { vary: {} }, base), "--out", "required");
    expect(prose(stdout)).toMatch(/^WARN [^.]*\. [^.]*objectives are not applied/);
  });

  it("ignores the scenario's objectives without --each-failure, and says so", async () => {
    const { code, stdout } = await run(
      study("plain", {}, { ...loss({ centre: "a" }), objectives: [OBJECTIVE] }),
      "--out",
      "plain",
    );
    expect(code).toBe(0);
    expect(sentenceWith(stdout, "not applied")).toMatchSnapshot();
  });
});
