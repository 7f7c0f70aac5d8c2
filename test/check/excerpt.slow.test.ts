/** SEATRIAL_CHECK_SEEDS sets the number of random snapshots, and SEATRIAL_SEED the first seed. */
import { describe, expect, it } from "vitest";
import { describeCluster } from "../../src/check/cluster.ts";
import { groupsOf } from "../../src/check/groups.ts";
import { jobsOf } from "../../src/check/jobs.ts";
import { Simulator } from "../../src/check/trials/simulator.ts";
import type { CheckAssessment } from "../../src/check/types.ts";
import { generateApplication } from "../../tools/generators/applications.ts";
import { generateNodes, generateSnapshot } from "../../tools/generators/clusters.ts";
import { assess, inputOf, seeds, sized } from "./harness.ts";

function snapshotOf(seed: string) {
  const weak = generateApplication(seed, "weak", "oneReplica");
  const others = sized(["a"], ["a", "b", "c"]).map((name) =>
    generateApplication(seed, name, undefined, sized(3, 6)),
  );
  const input = inputOf(generateSnapshot(seed, { zones: 3, nodesPerZone: 2, cores: 16 }, [weak, ...others]));
  const workload = `deployment/${weak.namespace}/weak`;
  return { input, workload, focus: new Set([workload]) };
}

describe.each(seeds(1))("an excerpt of a snapshot (seed %s)", (seed) => {
  const { input, workload, focus } = snapshotOf(seed);

  it("has the findings that the whole snapshot has for its workload, and no others", async () => {
    const titles = (findings: CheckAssessment["findings"]) =>
      findings.map(({ id, severity, trial }) => `${severity} ${id} ${trial.kind} ${trial.target}`);
    const whole = (await assess(input)).findings.filter(({ workloads }) => workloads.includes(workload));
    expect(whole).not.toEqual([]);
    expect(titles((await assess(input, [], focus)).findings)).toEqual(titles(whole));
  });

  it("requests as much CPU on each node as the whole snapshot", () => {
    const cluster = describeCluster(input, []);
    const requested = (only?: ReadonlySet<string>) =>
      jobsOf(cluster, groupsOf(cluster.model).groups, false, only).map((pending) => {
        const simulator = new Simulator(pending.job());
        const { pods } = simulator.run(simulator.compile({ horizon: "1m" })).result;
        const cores = [...Map.groupBy(pods, ({ node }) => node)].map(([node, own]) => [
          node,
          own.reduce((sum, { demand }) => sum + (demand?.cpuCores ?? 0), 0).toFixed(3),
        ]);
        return Object.fromEntries(cores);
      });
    expect(requested(focus)).toEqual(requested());
  });
});

describe("a fix to a snapshot without ReplicaSets", () => {
  it("replaces the pods of the changed Deployment", () => {
    const { input, workload } = snapshotOf("1");
    const pods = (changed: string[]) =>
      describeCluster(input, changed).facts.given.filter(({ kind }) => kind === "Pod").length;
    expect(pods([workload])).toBe(pods([]) - 1);
  });
});

describe("a group among many Node objects", () => {
  it("gets only as many equal nodes in each zone as it can use", () => {
    const { manifests } = generateApplication("1", "web", "oneReplica");
    const nodes = generateNodes({ zones: 3, nodesPerZone: 20, cores: 8 });
    const [large] = generateNodes({ zones: 1, nodesPerZone: 21, cores: 64 }).slice(-1);
    const cluster = describeCluster(inputOf([...nodes, large ?? {}, ...manifests]), []);
    const counts = jobsOf(cluster, groupsOf(cluster.model).groups, false).map((pending) => {
      const job = pending.job();
      return [job.scope, new Simulator(job).compile({ horizon: "1m" }).topology.nodes.length];
    });
    expect(counts).toEqual([
      ["capacity", 61],
      ["sampled", 10],
    ]);
  });
});
