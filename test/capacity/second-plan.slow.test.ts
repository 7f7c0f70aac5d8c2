/** A plan that is far above its lower bound has a second answer, for changed manifests. */

import { execFileSync } from "node:child_process";
import { afterAll, describe, expect, it } from "vitest";
import { stringify } from "yaml";
import type { MultiPoolReport } from "../../src/capacity/multi-pool-report.ts";
import { Workspace } from "../app/cli/harness.ts";
import { sentencesWith } from "../printed-text.ts";
import { isOnPath } from "../real-api-server.ts";
import { nodePool, sizedWorkload, workloadOf, writeScenario } from "../small-scenario.ts";
import { simulateOneSeed } from "./one-seed.ts";

const workspace = new Workspace();
afterAll(() => workspace.remove());
simulateOneSeed();

let count = 0;

const ONE_ZONE = ["a"];
const THREE_ZONES = ["a", "b", "c"];

/** The manifests are in a file of their own, with a comment. */
function inputOf(objects: readonly object[], zones = ONE_ZONE, spec: object = {}, pool: object = {}) {
  const manifests = workspace.write(
    `apps-${++count}.yaml`,
    `# Ours.\n${objects.map((one) => stringify(one)).join("---\n")}`,
  );
  const pools = [nodePool("app", 1, { price: 1, ...pool })];
  const file = writeScenario(workspace, Object.fromEntries(zones.map((zone) => [zone, pools])), [], {
    workload: { manifests: [manifests] },
    ...spec,
  });
  const out = `plan-${count}`;
  const plan = async (...flags: string[]) => {
    const { json, stdout, stderr } = await workspace.withJson(["plan", file, "--out", out, ...flags]);
    return { report: json as MultiPoolReport, text: stdout.replace(/\s+/g, " "), stderr };
  };
  return { manifests, out, plan };
}

// 15 CPUs fit on 4 nodes. The small pods can leave no node with 3 free CPUs unless there are 7.
const MIXED = [sizedWorkload("web", 12, 1), sizedWorkload("big", 1, 3)];

const term = { labelSelector: { matchLabels: { app: "api" } }, topologyKey: "kubernetes.io/hostname" };
const affinity = { podAntiAffinity: { requiredDuringSchedulingIgnoredDuringExecution: [term] } };
const APART = workloadOf("api", 8, { affinity });
const STORE = workloadOf("api", 5, { affinity }, "StatefulSet");

describe("the second answer of a plan", () => {
  it("is confirmed, and its patch gives the same plan", async () => {
    const { manifests, out, plan } = inputOf(MIXED);
    const { report, text } = await plan();
    expect(report.withChanges).toMatchObject({
      planned: { nodes: 7 },
      alternative: { nodes: 4 },
      simulated: true,
      changes: [{ of: "deployment/default/big", cause: "size" }],
    });
    expect(text).toMatch(/^PASS 7 x app/);
    expect(text).toContain("3 nodes are only for default/big.");
    expect(workspace.read(`${out}/planned.yaml`)).not.toContain("priorityClassName");
    expect((await workspace.inFolder("run", `${out}/fixed.yaml`, "--seed", "new")).code).toBe(0);

    execFileSync("git", ["apply", `${out}/fixes.patch`], { cwd: workspace.folder });
    expect(workspace.read(manifests)).toMatch(/^# Ours\./);
    const patched = (await plan()).report;
    expect(patched.plan.search.counts).toEqual(report.withChanges?.alternative.counts);
    expect([
      patched.withChanges,
      workspace.has(`${out}/fixes.patch`),
      workspace.has(`${out}/fixed.yaml`),
    ]).toEqual([undefined, false, false]);
  });

  it.skipIf(!isOnPath("helm"))(
    "patches the rule that a chart has a value for, and leaves the other",
    async () => {
      const ruleOf = (app: string) => ({
        podAntiAffinity: {
          requiredDuringSchedulingIgnoredDuringExecution: [
            { ...term, labelSelector: { matchLabels: { app } } },
          ],
        },
      });
      const template = stringify(
        workloadOf("api", 8, { affinity: "<affinity>", topologySpreadConstraints: "<spread>" }),
      );
      workspace.write("chart/Chart.yaml", "apiVersion: v2\nname: shop\nversion: 1.0.0\n");
      workspace.write("chart/values.yaml", stringify({ affinity, spread: [] }));
      workspace.write("chart/templates/api.yaml", template.replace(/<(\w+)>/g, "{{ toJson .Values.$1 }}"));
      workspace.write(
        "chart/templates/web.yaml",
        stringify(workloadOf("web", 8, { affinity: ruleOf("web") })),
      );
      const workload = { manifests: [{ chart: "chart" }] };
      const { out, plan } = inputOf([], THREE_ZONES, { workload });
      const { report, text } = await plan(...LOSS);
      expect(report.withChanges?.changes).toHaveLength(2);
      expect(new Set(report.withChanges?.byHand.map(({ object }) => object))).toEqual(
        new Set(["Deployment web"]),
      );
      expect(text).toMatch(/patch lacks.* git apply/);
      execFileSync("git", ["apply", `${out}/fixes.patch`], { cwd: workspace.folder });
      expect(workspace.read("chart/values.yaml")).toContain("maxSkew");
    },
  );

  it.skipIf(!isOnPath("helm"))("patches the values file that decides, and not the later ones", async () => {
    const template = stringify(
      workloadOf("api", 8, { affinity: "<affinity>", topologySpreadConstraints: "<spread>" }),
    );
    workspace.write("api/Chart.yaml", "apiVersion: v2\nname: api\nversion: 1.0.0\n");
    workspace.write("api/values.yaml", "affinity: {}\nspread: []\n");
    workspace.write("api/templates/api.yaml", template.replace(/<(\w+)>/g, "{{ toJson .Values.$1 }}"));
    const values = [
      workspace.write("prod/values.yaml", stringify({ affinity, spread: [] })),
      workspace.write("prod/images.yaml", "tag: a\n"),
      workspace.write("prod/secrets.yaml", 'pin: "ENC[AES256_GCM,data:AA==,type:str]"\nsops: {mac: x}\n'),
    ];
    const { out, plan } = inputOf([], THREE_ZONES, { workload: { manifests: [{ chart: "api", values }] } });
    const { report } = await plan(...LOSS);
    expect(report.withChanges?.byHand).toEqual([]);
    expect(workspace.read(`${out}/fixes.patch`).match(/^\+\+\+ .*/gm)).toEqual(["+++ b/prod/values.yaml"]);
    execFileSync("git", ["apply", "--unidiff-zero", `${out}/fixes.patch`], { cwd: workspace.folder });
    expect((await plan(...LOSS)).report.withChanges).toBeUndefined();
  });

  it("changes two workloads if either alone saves nothing", async () => {
    const { report } = await inputOf([
      sizedWorkload("web", 12, 1),
      sizedWorkload("big", 1, 3),
      sizedWorkload("large", 1, 3),
    ]).plan("--no-simulate");
    expect(report.withChanges?.changes.map(({ of }) => of).sort()).toEqual([
      "deployment/default/big",
      "deployment/default/large",
    ]);
    expect(report.withChanges).toMatchObject({ alternative: { nodes: 5 }, simulated: false });
  });

  it("ranks a workload just above the class that it shares with the others", async () => {
    const standard = {
      apiVersion: "scheduling.k8s.io/v1",
      kind: "PriorityClass",
      metadata: { name: "standard" },
      value: 5000,
    };
    const containers = [{ name: "big", image: "big", resources: { requests: { cpu: "3" } } }];
    const pod = { priorityClassName: "standard" };
    const { report } = await inputOf([
      standard,
      workloadOf("web", 12, pod),
      workloadOf("big", 1, { ...pod, containers }),
    ]).plan("--no-simulate");
    expect(report.withChanges).toMatchObject({
      alternative: { nodes: 4 },
      changes: [{ summary: "priorityClassName: standard-large (5001)" }],
    });
  });

  it("ranks a workload above the default class", async () => {
    const metadata = { name: "usual" };
    const usual = {
      apiVersion: "scheduling.k8s.io/v1",
      kind: "PriorityClass",
      metadata,
      value: 9000,
      globalDefault: true,
    };
    const { report } = await inputOf([usual, ...MIXED]).plan("--no-simulate");
    expect(report.withChanges?.changes).toMatchObject([{ summary: "priorityClassName: usual-large (9001)" }]);
  });

  it("gives the same class to a DaemonSet that could be preempted", async () => {
    const daemonSet = (name: string, pod: object) => {
      const labels = { app: name };
      const template = { metadata: { labels }, spec: { containers: [{ name, image: name }], ...pod } };
      return {
        apiVersion: "apps/v1",
        kind: "DaemonSet",
        metadata: { name },
        spec: { selector: { matchLabels: labels }, template },
      };
    };
    const daemonSets = [
      daemonSet("logs", {}),
      daemonSet("cni", { priorityClassName: "system-node-critical" }),
    ];
    const { report } = await inputOf([...MIXED, ...daemonSets]).plan("--no-simulate");
    expect(report.withChanges?.changes).toMatchObject([
      { of: "deployment/default/big" },
      { of: "daemonset/default/logs", cause: "preemptible", summary: "priorityClassName: serving (1000)" },
    ]);
  });

  const LOSS = ["--no-simulate", "--survive", "anyCentre"];

  it("relaxes a rule that costs the nodes, and says what that risks", async () => {
    const { report, text } = await inputOf([APART], THREE_ZONES).plan(...LOSS);
    expect(report.withChanges).toMatchObject({ planned: { nodes: 12 }, alternative: { nodes: 3 } });
    expect(report.withChanges?.changes).toMatchObject([{ of: "deployment/default/api" }]);
    expect([
      sentencesWith(text, "required podAntiAffinity"),
      sentencesWith(text, "together"),
    ]).toMatchSnapshot();
  });

  const isolation = [{ name: "spread", of: "deployment/default/api", over: "node" }];

  it.each([
    ["an isolation rule", APART, { isolation }, LOSS, 'rule "spread"'],
    ["a rule if no loss is checked", APART, {}, ["--no-simulate"], "podAntiAffinity"],
    ["the rule of a store", STORE, {}, LOSS, "podAntiAffinity"],
  ])("only names %s", async (_, workload, spec, flags, cause) => {
    const { report, text } = await inputOf([workload], flags === LOSS ? THREE_ZONES : ONE_ZONE, spec).plan(
      ...flags,
    );
    expect(report.withChanges).toBeUndefined();
    expect(sentencesWith(text, cause)).toContainEqual(expect.stringContaining("default/api"));
    expect(sentencesWith(text, cause)[0]).toMatchSnapshot();
  });

  it("changes the manifests that several clusters share", async () => {
    const zones = ["a", "b"];
    const clusters = zones.map((name) => ({ name, centres: [name] }));
    const { report } = await inputOf(MIXED, zones, { clusters }).plan("--no-simulate");
    expect(report.withChanges).toMatchObject({ planned: { nodes: 14 }, alternative: { nodes: 8 } });
  });

  it("ranks no Job above the pods that serve", async () => {
    const containers = [{ name: "export", image: "export", resources: { requests: { cpu: "3" } } }];
    const template = { spec: { containers, restartPolicy: "Never" } };
    const job = { apiVersion: "batch/v1", kind: "Job", metadata: { name: "export" }, spec: { template } };
    const { report, text } = await inputOf([workloadOf("web", 12), job]).plan("--no-simulate");
    expect(report.withChanges).toBeUndefined();
    expect(report.excess).toMatchObject({
      boundNodes: 4,
      blockers: [{ of: "job/default/export", cause: "size" }],
    });
    expect(sentencesWith(text, "large pods")).toMatchSnapshot();
  });

  it("is not given for less than two nodes", async () => {
    const { report } = await inputOf([sizedWorkload("web", 6, 1), sizedWorkload("big", 1, 3)]).plan(
      "--no-simulate",
    );
    expect([report.plan.search.cost, report.withChanges]).toEqual([4, undefined]);
  });

  it("says how many servers a plan by month then buys", async () => {
    const procurement = { lifetime: "5y", purchasePrice: 1000 };
    const { report, text } = await inputOf(MIXED, THREE_ZONES, {}, { procurement }).plan(
      "--no-simulate",
      "--months",
      "2",
      "--growth-of",
      "default=0%",
    );
    expect(report.withChanges).toMatchObject({
      planned: { bought: 4 },
      alternative: { bought: 1, purchases: 1000 },
    });
    expect(text).toContain("4 nodes at the peak (1 to buy, for 1,000) would do");
  });

  it("keeps a file of the user's that has the name of the patch", async () => {
    const { out, plan } = inputOf(MIXED);
    workspace.write(`${out}/fixes.patch`, "mine");
    const { report, stderr } = await plan("--no-simulate");
    expect([workspace.read(`${out}/fixes.patch`), report.withChanges?.patch]).toEqual(["mine", undefined]);
    expect(stderr).toContain("fixes.patch");
  });
});
