/** Tests the flags, the JSON and the errors of `seatrial explain`. Its screens are in test/answers/explain. */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import type { Explanation } from "../../../src/snapshot/explain.ts";
import { deployment, PLACEMENT, ROOT, Workspace } from "./harness.ts";

const CLUSTER = readFileSync(join(ROOT, "docs/examples/cluster.yaml"), "utf8");

const GATED = {
  apiVersion: "v1",
  kind: "Pod",
  metadata: { name: "gated" },
  spec: {
    schedulingGates: [{ name: "example.com/quota" }],
    containers: [{ name: "main", image: "app:1", resources: { requests: { cpu: "100m" } } }],
  },
};

describe("seatrial explain", () => {
  let workspace: Workspace;
  beforeAll(() => {
    workspace = new Workspace();
    workspace.write("cluster.yaml", CLUSTER);
  });
  afterAll(() => workspace.remove());

  const json = async (...args: string[]): Promise<Explanation[]> => {
    const { code, stdout } = await workspace.inProcess(
      "explain",
      "--snapshot",
      "cluster.yaml",
      "--json",
      ...args,
    );
    expect(code).toBe(0);
    return (JSON.parse(stdout) as { explanations: Explanation[] }).explanations;
  };

  it("rejects --at beyond the run, or for a snapshot", async () => {
    workspace.write("pods.yaml", deployment(1));
    workspace.write("scenario.yaml", PLACEMENT);
    const at = (snapshot: string) => workspace.inFolder("explain", "--snapshot", snapshot, "--at", "2m");
    const late = await at("scenario.yaml");
    expect(late).toMatchObject({ code: 2, stderr: expect.stringMatching(/^--at: .*1m.*2m/) });
    expect(late.stderr).toMatchSnapshot();
    expect(await at("cluster.yaml")).toMatchObject({ code: 2, stdout: "" });
  });

  it("prints everything as JSON", async () => {
    const [web] = await json("--pod", "shop/web-6b7f9-xxxxx");
    expect(web).toMatchObject({
      pod: "shop/web-6b7f9-xxxxx",
      pods: ["shop/web-6b7f9-xxxxx"],
      schedulerName: "default-scheduler",
      priority: 0,
      verdict: { kind: "untilPodLeaves", preemption: { kind: "doesNotHelp" } },
      event: { type: "Warning", reason: "FailedScheduling" },
    });
    expect(web?.message).toMatch(/^0\/5 nodes are available: .* preemption: 0\/5 nodes are available: /);
    expect(web?.nodes).toContainEqual({
      node: "prod-2",
      kind: "refused",
      plugin: "NodeResourcesFit",
      code: "Unschedulable",
      reasons: ["Insufficient cpu"],
      shortages: [{ resource: "cpu", requested: "1500m", by: "200m" }],
    });
    expect(web?.suggestions).toContainEqual({
      changes: [{ kind: "increaseAllocatable", node: "prod-1", resource: "cpu", by: "200m" }],
      nodes: ["prod-1"],
      text: "increase allocatable cpu of node prod-1 by 200m",
    });
  });

  it("shows the scores, weights and total of a feasible node", async () => {
    const [small] = await json("--pod", "shop/small", "--node", "prod-1");
    expect(small?.nodes).toHaveLength(1);
    const [node] = small?.nodes ?? [];
    if (node?.kind !== "feasible") throw new Error("expected prod-1 to be feasible");
    expect(node.scores.map(({ plugin, weight }) => `${plugin} ${weight}`)).toContain("TaintToleration 3");
    expect(node.total).toBe(
      node.scores.reduce((sum, { weight, normalized }) => sum + weight * normalized, 0),
    );
  });

  it("limits nodes and suggestions to the node given by --node", async () => {
    const [train] = await json("--pod", "shop/train-0", "--node", "gpu-1");
    expect(train?.nodes.map(({ node }) => node)).toEqual(["gpu-1"]);
    expect(train?.suggestions.map(({ nodes }) => nodes)).toEqual([["gpu-1"], ["gpu-1"]]);
  });

  it("explains a bound pod as if it were scheduled again", async () => {
    const [cart] = await json("--pod", "shop/cart-6b7f9-kkkkk");
    expect(cart).toMatchObject({ boundTo: "prod-1", verdict: { kind: "schedulable", best: ["prod-1"] } });
  });

  it("uses the profiles of the given scheduler configuration", async () => {
    workspace.write(
      "scheduler.yaml",
      "apiVersion: kubescheduler.config.k8s.io/v1\nkind: KubeSchedulerConfiguration\nprofiles:\n  - schedulerName: other\n",
    );
    const [small] = await json("--pod", "shop/small", "--config", "scheduler.yaml");
    expect(small?.verdict).toEqual({ kind: "otherScheduler", schedulerName: "default-scheduler" });
  });

  it("reads a snapshot from standard input", async () => {
    const { child, ended } = workspace.start("explain", "--snapshot", "-", "--pod", "shop/small");
    child.stdin.end(CLUSTER);
    expect((await ended).stdout).toContain("shop/small: fits now");
  });

  describe("reports scheduling features that are not modelled", () => {
    const claims = {
      ...GATED,
      spec: { ...GATED.spec, resourceClaims: [{ name: "gpu", resourceClaimName: "gpu" }] },
    };
    const config =
      "apiVersion: kubescheduler.config.k8s.io/v1\nkind: KubeSchedulerConfiguration\nextenders: [{ urlPrefix: http://x }]\nprofiles:\n  - plugins: { multiPoint: { enabled: [{ name: CapacityScheduling }] } }\n";
    const expected = [
      /devices\.json:1:\d+: (warning: )?spec\.resourceClaims: .*DeviceClass/,
      /class\.yaml:2:7: (warning: )?kind: DeviceTaintRule/,
      /config\.yaml:3:1: (warning: )?extenders: /,
      /config\.yaml:5:\d+: (warning: )?profiles\[0\].*CapacityScheduling/,
    ];
    const args = [
      "explain",
      "--snapshot",
      "node.yaml",
      "devices.json",
      "class.yaml",
      "--config",
      "config.yaml",
    ];

    beforeAll(() => {
      workspace.write("node.yaml", "apiVersion: v1\nkind: Node\nmetadata: { name: n1 }\n");
      workspace.write("devices.json", JSON.stringify(claims));
      workspace.write(
        "class.yaml",
        "apiVersion: resource.k8s.io/v1\nkind: DeviceTaintRule\nmetadata: { name: gpu }\n",
      );
      workspace.write("config.yaml", config);
    });

    it("as warnings", async () => {
      const { code, stderr } = await workspace.inFolder(...args);
      expect(code).toBe(0);
      for (const line of expected) expect(stderr).toMatch(line);
      expect(stderr.match(/warning: /g)).toHaveLength(4);
      expect(stderr).toMatchSnapshot();
    });

    it("as errors with --strict", async () => {
      const { code, stdout, stderr } = await workspace.inProcess(...args, "--strict");
      expect([code, stdout]).toEqual([2, ""]);
      for (const line of expected) expect(stderr).toMatch(line);
      expect(stderr).not.toContain("warning: ");
    });
  });

  it.each([
    ["no snapshot", [], /--snapshot/],
    ["a missing file", ["--snapshot", "no.yaml"], /no\.yaml: /],
    ["no node", ["--snapshot", "pod.yaml"], /\bNode\b/],
    ["broken YAML", ["--snapshot", "broken.yaml"], /broken\.yaml:4:1: /],
    ["a broken object", ["--snapshot", "wrong.yaml"], /wrong\.yaml:5:\d+: status\.allocatable\.cpu: /],
    [
      "an object given twice",
      ["--snapshot", "cluster.yaml", "copy.yaml"],
      /copy\.yaml:\d+:\d+: .*cluster\.yaml:\d+/,
    ],
    [
      "an unknown pod",
      ["--snapshot", "cluster.yaml", "--pod", "shop/smal"],
      /--pod: .*"shop\/smal".*"shop\/small"/,
    ],
    ["an unknown node", ["--snapshot", "cluster.yaml", "--node", "prod1"], /--node: .*"prod1".*"prod-1"/],
    [
      "an error in the configuration",
      ["--snapshot", "cluster.yaml", "--config", "typo.yaml"],
      /typo\.yaml:3:1: profile: .*"profiles"/,
    ],
    [
      "a priority class that does not exist",
      ["--snapshot", "cluster.yaml", "class-less.yaml"],
      /default\/urgent: spec\.priorityClassName: .*"importand".*"important"/,
    ],
  ])("exits with 2 and reports the error: %s", async (_what, args, expected) => {
    workspace.write("pod.yaml", JSON.stringify(GATED));
    workspace.write("broken.yaml", "apiVersion: v1\nkind: Node\nmetadata: { name: n1\nspec: {}\n");
    workspace.write(
      "wrong.yaml",
      "apiVersion: v1\nkind: Node\nmetadata: { name: n1 }\nstatus:\n  allocatable: { cpu: 4 cores }\n",
    );
    workspace.write("copy.yaml", "apiVersion: v1\nkind: Node\nmetadata: { name: prod-1 }\n");
    workspace.write(
      "typo.yaml",
      "apiVersion: kubescheduler.config.k8s.io/v1\nkind: KubeSchedulerConfiguration\nprofile: []\n",
    );
    workspace.write(
      "class-less.yaml",
      "apiVersion: v1\nkind: Pod\nmetadata: { name: urgent }\nspec: { priorityClassName: importand, containers: [{ name: c, image: i }] }\n",
    );
    const { code, stdout, stderr } = await workspace.inFolder("explain", ...args);
    expect(stderr).toMatch(expected);
    expect(stderr).toMatchSnapshot();
    expect([code, stdout]).toEqual([2, ""]);
  });
});
