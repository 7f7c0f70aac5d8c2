import { readFileSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { gunzipSync } from "node:zlib";
import { afterAll, describe, expect, it } from "vitest";
import { parse, parseAllDocuments } from "yaml";
import { present } from "../../../src/base/assert.ts";
import { MINUTE } from "../../../src/base/units/time.ts";
import { DOMAINS, TOPOLOGY_KEYS } from "../../../src/cluster/isolation/rules/dimensions.ts";
import { fieldsOf, withFields } from "../../../src/cluster/isolation/rules/fields.ts";
import { applyChanges, changesOf } from "../../../src/cluster/isolation/rules/manifests.ts";
import type { IsolationRule } from "../../../src/cluster/isolation/rules/rules.ts";
import { workloadsOf } from "../../../src/cluster/isolation/rules/workloads.ts";
import { simulate } from "../../../src/cluster/simulate.ts";
import type { TopologySpreadConstraint } from "../../../src/kube/api/affinity.ts";
import type { PodSpec } from "../../../src/kube/api/pods.ts";
import { readManifests } from "../../../src/kube/read/manifests.ts";
import { Problems } from "../../../src/kube/read/problems.ts";
import { KNOWN_PRODUCTS } from "../../../src/products/known-products.ts";
import { IsolationExport } from "../../../src/snapshot/isolation/export-files.ts";
import { formatDifference } from "../../../tools/validation/decisions/differences.ts";
import { readRecording } from "../../../tools/validation/decisions/recording.ts";
import { replayStepwise } from "../../../tools/validation/decisions/replay.ts";
import { Workspace } from "../../app/cli/harness.ts";
import { compiledOf } from "../scenarios.ts";
import { randomIsolation } from "./random-rules.ts";

/**
 * Returns a cluster snapshot, as JSON, with two zones of two nodes each. It has one shop/web pod for each
 * entry of `nodeNames`, bound to that node. The pods have a topology spread constraint over zones.
 */
function cluster(nodeNames: readonly string[]): string {
  const items = [
    ...["a", "b"].flatMap((zone) =>
      [1, 2].map((index) => ({
        apiVersion: "v1",
        kind: "Node",
        metadata: {
          name: `${zone}${index}`,
          labels: {
            "kubernetes.io/hostname": `${zone}${index}`,
            "topology.kubernetes.io/zone": zone,
            "topology.kubernetes.io/region": "metro",
          },
        },
        status: { allocatable: { cpu: "8", memory: "16Gi", pods: "110" } },
      })),
    ),
    ...nodeNames.map((nodeName, index) => ({
      apiVersion: "v1",
      kind: "Pod",
      metadata: {
        name: `web-5d9c7-${index}`,
        namespace: "shop",
        labels: { app: "web", "pod-template-hash": "5d9c7" },
        ownerReferences: [
          { apiVersion: "apps/v1", kind: "ReplicaSet", name: "web-5d9c7", uid: "1", controller: true },
        ],
      },
      spec: {
        nodeName,
        containers: [{ name: "web", image: "web:1" }],
        topologySpreadConstraints: [
          {
            maxSkew: 1,
            topologyKey: "topology.kubernetes.io/zone",
            whenUnsatisfiable: "DoNotSchedule",
            labelSelector: { matchLabels: { app: "web" } },
          },
        ],
      },
      status: { phase: "Running" },
    })),
  ];
  return JSON.stringify({ apiVersion: "v1", kind: "List", items });
}

const RULES = `apiVersion: seatrial.dev/v1alpha1
kind: Scenario
metadata: { name: rules }
spec:
  horizon: 1m
  isolation:
    - { name: alone, of: deployment/shop/web, apart: node, level: preferred }
    - { name: left, of: deployment/shop/web, over: centre, survivors: 1/3 }
`;

describe("seatrial isolation check", () => {
  const workspace = new Workspace();
  afterAll(() => workspace.remove());

  it("reports violated constraints, the offending pods and the blast radius", async () => {
    workspace.write("cluster.json", cluster(["a1", "a2", "a2", "b1"]));
    const { code, stdout } = await workspace.inProcess("isolation", "check", "--snapshot", "cluster.json");
    expect(code).toBe(1);
    expect(stdout).toContain("1 rule broken, 0 preferences not met, 0 satisfied");
    expect(stdout).toMatch(
      /deployment\/shop\/web +centre +topologySpreadConstraints\/topology.kubernetes.io\/zone +1 pod +shop\/web-5d9c7-0, shop\/web-5d9c7-1, shop\/web-5d9c7-2/,
    );
    expect(stdout).toMatch(/deployment\/shop\/web +4 +100 % metro +75 % a +– +50 % a2/);
  });

  it("also checks a snapshot against a scenario's rules", async () => {
    workspace.write("cluster.json", cluster(["a1", "a2", "b1", "b1"]));
    workspace.write("rules.yaml", RULES);
    const args = ["isolation", "check", "--snapshot", "cluster.json", "--rules", "rules.yaml", "--json"];
    const { code, stdout } = await workspace.inProcess(...args);
    expect(code).toBe(0);
    const { findings } = JSON.parse(stdout) as {
      findings: { ruling: { rule: string }; extent: number; pods: string[] }[];
    };
    expect(findings.map(({ ruling, extent, pods }) => [ruling.rule, extent, pods])).toEqual([
      ["alone", 2, ["shop/web-5d9c7-2", "shop/web-5d9c7-3"]],
      ["left", 0, []],
      ["topologySpreadConstraints/topology.kubernetes.io/zone", 0, []],
    ]);
  });

  it("rejects a rules file without spec.isolation", async () => {
    workspace.write("cluster.json", cluster(["a1"]));
    workspace.write("bare.yaml", RULES.replace(/ {2}isolation:\n(?: {4}- .*\n)+/, ""));
    const args = ["isolation", "check", "--snapshot", "cluster.json", "--rules", "bare.yaml"];
    const { code, stderr } = await workspace.inProcess(...args);
    expect({ code, stderr }).toEqual({
      code: 2,
      stderr: expect.stringContaining("spec.isolation"),
    });
  });
});

type Plain = Record<string, unknown>;

describe("seatrial isolation export", () => {
  const workspace = new Workspace();
  afterAll(() => workspace.remove());

  async function exported(...options: string[]): Promise<string> {
    const args = ["isolation", "export", "scenario.yaml", ...options];
    const { code, stdout, stderr } = await workspace.inProcess(...args);
    expect({ code, stderr }).toEqual({ code: 0, stderr: "" });
    return stdout;
  }

  it("writes an empty list of patches if no rule changes a manifest, because kustomize rejects an empty file", () => {
    const [scenario, objects] = randomIsolation(2, { ideal: true });
    const { isolation } = compiledOf(scenario, { "objects.yaml": objects }).model;
    const unchanged = new IsolationExport({
      isolation: present(isolation, "the scenario has rules"),
      objects: [],
      raw: new Map(),
    });
    expect(unchanged.component()).toContain("patches: []");
  });

  it("writes manifests that, without the rules, produce the same run as the scenario with rules", async () => {
    // The seed must not generate a rule that reserves nodes for one workload. Such a rule needs node taints,
    // which the exported manifests cannot contain.
    for (const seed of [2]) {
      const [scenario, objects] = randomIsolation(seed, { ideal: true });
      workspace.write("scenario.yaml", scenario);
      workspace.write("objects.yaml", objects);
      const manifests = await exported("--manifests");
      const withRules = compiledOf(scenario, { "objects.yaml": objects });
      const without = scenario.replace(/ {2}isolation:\n(?: {4}- .*\n)+/, "");
      expect(without).not.toContain("isolation:");
      const plain = compiledOf(without, { "objects.yaml": manifests });
      const [policy] = withRules.policies;
      if (policy === undefined) throw new Error("a study has a policy");
      const [own, ruled] = [plain, withRules].map(({ model }) =>
        simulate({ ...model, horizonUs: 4 * MINUTE }, policy, 0),
      );
      expect(own?.pods.filter(({ node }) => node !== "").length).toBeGreaterThan(10);
      expect(own?.digest).toBe(ruled?.digest);
    }
  });

  it("writes the same changes as JSON patches in a kustomize component", async () => {
    const [scenario, objects] = randomIsolation(2, { ideal: false });
    workspace.write("scenario.yaml", scenario);
    workspace.write("objects.yaml", objects);
    const component = parse(await exported()) as {
      kind: string;
      patches: { target: Plain; patch: string }[];
    };
    expect(component.kind).toBe("Component");
    const documents = parseAllDocuments(objects).map((document) => document.toJS() as Plain);
    for (const { target, patch } of component.patches) {
      const object = documents.find(
        ({ kind, metadata }) =>
          kind === target.kind &&
          (metadata as Plain).name === target.name &&
          (metadata as Plain).namespace === target.namespace,
      );
      for (const operation of parse(patch) as { op: string; path: string; value: unknown }[]) {
        expect(operation.op).toBe("add");
        add(object, operation.path.slice(1).split("/"), operation.value);
      }
    }
    const whole = parseAllDocuments(await exported("--manifests")).map((document) => document.toJS());
    expect(documents).toEqual(whole);
  });

  it("prints the taint command for exclusive nodes, and uses the rack label given by --rack-label", async () => {
    const [scenario, objects] = randomIsolation(4, { ideal: false });
    workspace.write("scenario.yaml", scenario);
    workspace.write("objects.yaml", objects);
    const args = ["isolation", "export", "scenario.yaml", "--rack-label", "example.com/row"];
    const { stdout, stderr } = await workspace.inProcess(...args);
    expect(stderr).toContain(
      "kubectl taint nodes -l 'kubernetes.io/hostname in (alpha-web-0, beta-web-0, gamma-web-0)' isolation.seatrial.dev/own:NoSchedule",
    );
    expect(stdout).not.toContain("topology.seatrial.dev/rack");
  });
});

/** Implements as much of the `add` operation of RFC 6902 as the export uses. */
function add(target: unknown, path: readonly string[], value: unknown): void {
  const [step = "", ...rest] = path;
  const inside = target as Plain;
  if (rest.length > 0) add(inside[step], rest, value);
  else if (Array.isArray(target)) target.push(value);
  else inside[step] = value;
}

const RECORDINGS = fileURLToPath(new URL("../../../tools/recordings/kube-scheduler-1.34/", import.meta.url));

describe("recorded pods whose constraints come from rules", () => {
  /**
   * Converts a topology spread constraint to the equivalent isolation rule, or returns undefined if there is
   * none.
   */
  function ruleOf(constraint: TopologySpreadConstraint, of: string): IsolationRule | undefined {
    const { topologyKey, maxSkew: skew, minDomains, nodeAffinityPolicy, nodeTaintsPolicy } = constraint;
    const over = DOMAINS.find((domain) => TOPOLOGY_KEYS[domain] === topologyKey);
    const usual = nodeAffinityPolicy === "Honor" && nodeTaintsPolicy === "Ignore";
    if (over === undefined || minDomains !== undefined || !usual || constraint.matchLabelKeys.length > 0) {
      return undefined;
    }
    const level = constraint.whenUnsatisfiable === "DoNotSchedule" ? "required" : "preferred";
    return { name: "recorded", dimension: over, level, of: [of], demand: { kind: "spread", over, skew } };
  }

  it.each(["13-spread-hard", "14-spread-soft"])("are placed as kube-scheduler placed them in %s", (name) => {
    const data = JSON.parse(gunzipSync(readFileSync(join(RECORDINGS, `${name}.json.gz`))).toString("utf8"));
    let ruled = 0;
    for (const item of data.pods.items as { metadata: Plain; spec: Plain }[]) {
      const document = {
        file: name,
        data: { apiVersion: "v1", kind: "Pod", ...item },
        positionOf: () => ({ line: 1, column: 1 }),
      };
      const [pod] = readManifests([document], new Problems(), { products: KNOWN_PRODUCTS });
      if (pod?.kind !== "Pod" || pod.spec.topologySpreadConstraints.length === 0) continue;
      const [workload] = workloadsOf([pod]);
      if (workload === undefined) continue;
      const bare: PodSpec = { ...pod.spec, topologySpreadConstraints: [] };
      const spec = pod.spec.topologySpreadConstraints.reduce<PodSpec>((before, constraint) => {
        const rule = ruleOf(constraint, workload.key);
        const { labelSelector: selector } = constraint;
        if (rule === undefined || selector === undefined) return withFields(before, { spread: [constraint] });
        ruled++;
        return withFields(before, fieldsOf(rule, { ...workload, selector }));
      }, bare);
      const { topologySpreadConstraints: _, ...written } = item.spec;
      item.spec = applyChanges(written, changesOf(bare, spec));
    }
    expect(ruled).toBeGreaterThan(30);
    const replayed = replayStepwise(readRecording(new TextEncoder().encode(JSON.stringify(data))));
    expect(replayed.all.map(formatDifference)).toEqual([]);
  });
});
