/** Tests the search against a scripted assessment, whose rules are simple enough to know the right answer. */

import { describe, expect, it } from "vitest";
import type { Finding } from "../../../src/base/check/result.ts";
import { type FixOptions, findFixes } from "../../../src/check/fixes/find.ts";
import { treatmentOf } from "../../../src/check/fixes/treatments.ts";
import type { RuleName } from "../../../src/check/rules/list.ts";
import type { Assess } from "../../../src/check/types.ts";
import type { Deployment } from "../../../src/kube/api/workloads.ts";
import { Problems } from "../../../src/kube/read/problems.ts";
import { readWithRaw } from "../../../src/kube/read/snapshot.ts";
import { readYaml } from "../../../src/kube/read/yaml-reader.ts";
import { KNOWN_PRODUCTS } from "../../../src/products/known-products.ts";
import { clusterFacts } from "../../../src/scenario/init/facts.ts";
import { application } from "./applications.ts";

const ZONES = ["a", "b", "c"];

function finding(rule: RuleName, name?: string, downSeconds = 300): Finding {
  const workloads = name === undefined ? [] : [`deployment/default/${name}`];
  const subject = workloads[0] ?? "cluster";
  const harm = { downSeconds, degradedSeconds: downSeconds, lowestSuccessRate: 0, failedRequests: 3000 };
  return {
    ...{
      id: `${rule}:${subject}`,
      rule,
      subject,
      workloads,
      affected: [],
      severity: "critical",
      otherTrials: [],
    },
    ...{ title: `${subject} has ${rule}`, why: "", file: "app.yaml", line: 1, scenario: "", replay: "" },
    trial: { kind: "zoneOutage", target: "a" },
    figures: { ...harm, untilRepair: false, neverEnds: false, missingPods: 0 },
  };
}

/** Two replicas need a strict spread, and the nodes hold `podsMax` pods, plus one for each spare node. */
function scriptedFindings(deployments: readonly Deployment[], podsMax: number): Finding[] {
  const own = deployments.flatMap(({ metadata, replicas, template }) => {
    const isSpread = template.spec.topologySpreadConstraints.some(
      (one) => one.whenUnsatisfiable === "DoNotSchedule",
    );
    if (replicas === 1)
      return [finding("single-replica", metadata.name, template.spec.tolerations.length > 0 ? 90 : 300)];
    return isSpread ? [] : [finding("replicas-not-spread", metadata.name)];
  });
  const pods = deployments.reduce((sum, { replicas }) => sum + replicas, 0);
  return pods > podsMax ? [...own, finding("insufficient-capacity")] : own;
}

async function search(
  text: string,
  podsMax = Number.POSITIVE_INFINITY,
  skip?: FixOptions["skip"],
  script = scriptedFindings,
  snapshotPods = 0,
) {
  let assessments = -1;
  const assess: Assess = async ({ documents, settings }) => {
    assessments += 1;
    const facts = clusterFacts(readWithRaw(documents, new Problems(), { products: KNOWN_PRODUCTS }));
    const deployments = facts.given.filter((object) => object.kind === "Deployment");
    return {
      facts: { ...facts, zones: ZONES, knowsNodes: true },
      findings: script(deployments, podsMax + ZONES.length * (settings.spareNodesPerZone ?? 0)),
      trials: { zoneOutage: 3, zonePartition: 0, nodeFailure: 0, drain: 0, rollout: 0, spotInterruption: 0 },
      ...{
        name: "app",
        services: [],
        workloads: [],
        workers: [],
        unchecked: [],
        runs: 0,
        assumptions: [],
        outcomes: new Map(),
      },
      replayFiles: () => [],
      ...{
        snapshotPods,
        sharedCauses: new Set(["insufficient-capacity:cluster"]),
        fields: new Map(),
        relatedTo: (own) => new Set(own),
      },
      repeatTrials: () => ({ scenarios: {}, files: [] }),
    };
  };
  const documents = readYaml(text, "app.yaml", new Problems());
  const input = { name: "app", documents, settings: { cluster: {}, objectives: [] } };
  const found = await findFixes(input, await assess(input), assess, { out: "out", skip });
  return { ...found, assessments };
}

function applications(count: number): string {
  return Array.from({ length: count }, (_, index) => application(`app${index}`)).join("");
}

describe("the search for fixes", () => {
  it("extends a candidate that brings a new finding, and counts its cost", async () => {
    const { findings } = await search(applications(1));
    expect(findings[0]?.fix).toMatchObject({
      summary: "replicas 1 -> 2, spread over zones (DoNotSchedule)",
      resolves: true,
      cost: { cpuCores: 0.25, memoryBytes: 256 * 2 ** 20, nodes: 0, pods: 1 },
      file: "app.yaml",
      line: 7,
    });
  });

  it("needs no more assessments for many workloads than for one", async () => {
    const [one, many] = [await search(applications(1)), await search(applications(12))];
    expect(many.findings.filter(({ fix }) => fix?.resolves)).toHaveLength(12);
    expect(many.assessments).toBe(one.assessments);
  });

  it("drops and reports the fixes that do harm only together with the others", async () => {
    const { findings, edits } = await search(applications(4), 6);
    expect(findings.map(({ fix }) => fix?.resolves)).toEqual([true, true, false, false]);
    const [caveat] = findings[3]?.fix?.caveats ?? [];
    expect(caveat).toMatch(/"replicas 1 -> 2.*cluster has insufficient-capacity/);
    expect(caveat).toMatchSnapshot();
    expect(edits.filter((edit) => "path" in edit && edit.path[1] === "replicas")).toHaveLength(2);
  });

  it("does not blame a fix for what happens to an unrelated workload of a snapshot", async () => {
    const script: typeof scriptedFindings = (deployments, podsMax) => [
      ...scriptedFindings(deployments, podsMax),
      finding("no-failover", "other", deployments.some(({ replicas }) => replicas > 1) ? 900 : 300),
    ];
    const resolved = async (podsMax?: number) =>
      (await search(applications(2), podsMax, undefined, script, 10)).findings.map(
        ({ fix }) => fix?.resolves,
      );
    expect(await resolved()).toEqual([true, true, undefined]);
    expect(await resolved(3)).toEqual([true, false, undefined]);
  });

  it("finds the fewest spare nodes", async () => {
    const { findings } = await search(application("big", { spec: { replicas: 20 } }), 6);
    expect(findings.at(-1)?.fix).toMatchObject({ cost: { nodes: 15 }, patch: "", resolves: true });
  });

  it("advises no spare nodes that Karpenter would remove", async () => {
    const pool =
      "{ apiVersion: karpenter.sh/v1, kind: NodePool, metadata: { name: main }, spec: { template: { spec: { requirements: [] } } } }";
    const { findings } = await search(`${application("big", { spec: { replicas: 20 } })}\n---\n${pool}`, 6);
    expect(findings.at(-1)?.fix).toBeUndefined();
    expect(findings.at(-1)?.noFix).toContain("NodePool");
    expect(findings.at(-1)?.noFix).toMatchSnapshot();
  });

  it("only describes a shorter toleration for a data store, whose data it would put at risk", async () => {
    const { findings, edits } = await search(application("cache", { container: { image: "redis:7" } }));
    expect(findings[0]?.noFix).toMatch(
      /image redis.*tolerationSeconds 300 -> 30, it is down for 1m.*data is lost/,
    );
    expect(edits).toEqual([]);
  });

  it.each([
    ["offers", 50, true],
    ["refuses", 5000, undefined],
  ])(
    "%s a fix that leaves an informational finding with %i failed requests",
    async (_, failedRequests, resolves) => {
      const outage = finding("rollout-outage", "a");
      const drops = finding("missing-prestop", "a", 0);
      const remainder: Finding = {
        ...drops,
        severity: "info",
        figures: { ...drops.figures, failedRequests },
      };
      const text = application("a", { spec: { strategy: { rollingUpdate: { maxUnavailable: 1 } } } });
      const { findings } = await search(text, undefined, undefined, ([deployment]) =>
        deployment?.strategy.type === "RollingUpdate" &&
        Object.values(deployment.strategy.maxUnavailable).includes(1)
          ? [outage]
          : [remainder],
      );
      expect(findings[0]?.fix?.resolves).toBe(resolves);
    },
  );

  it("tries no nodes or placement rules for pods that a quota rejects", () => {
    const object = "resourcequota/default/q";
    expect(treatmentOf({ rule: "pods-pending", object, workloads: [] })).toEqual({
      candidates: [],
      advice: expect.stringContaining("Raise the ResourceQuota"),
    });
    expect(treatmentOf({ rule: "rollout-stuck", object, workloads: [] }).spareNodesMax).toBeUndefined();
  });

  it("leaves an accepted finding alone", async () => {
    const { findings, edits } = await search(applications(2), undefined, ({ id }) => id.endsWith("app0"));
    expect(findings[0]).toEqual(finding("single-replica", "app0"));
    expect(new Set(edits.map(({ object }) => object))).toEqual(new Set(["Deployment.apps/default/app1"]));
  });
});
