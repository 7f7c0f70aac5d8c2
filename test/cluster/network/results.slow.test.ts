/** What the results and the summary say about a failed link, with and without routing. */
import { afterAll, describe, expect, it } from "vitest";
import { SECOND } from "../../../src/base/units/time.ts";
import { simulate } from "../../../src/cluster/simulate.ts";
import { playbackEvents } from "../../../src/report/playback/moments.ts";
import { playbackOf } from "../../../src/report/playback/playback.ts";
import { Workspace } from "../../app/cli/harness.ts";
import { WEB_MANIFEST } from "../../scenario/support.ts";
import { summaryOfRun } from "../fuzz/combinations/properties.ts";
import { compiledOf } from "../scenarios.ts";
import { linkDown, scenarioText, TRIANGLE } from "./support.ts";

const DATABASE = `apiVersion: apps/v1
kind: StatefulSet
metadata: { name: db }
spec:
  replicas: 3
  selector: { matchLabels: { app: db } }
  template:
    metadata: { labels: { app: db } }
    spec:
      containers: [{ name: db, image: db, resources: { requests: { cpu: "3" } } }]
`;

const MANIFESTS = { "web.yaml": WEB_MANIFEST.replace("replicas: 2", "replicas: 3"), "db.yaml": DATABASE };

function textOf(routing: object | undefined, failures: readonly object[]) {
  const nodePools = [{ name: "pool", count: 1, allocatable: { cpu: "4", memory: "8Gi" } }];
  const sites = [{ name: "site", centres: [..."abc"].map((name) => ({ name, nodePools })) }];
  const replication = { mode: "sync", replicas: 1 };
  return scenarioText({ ...TRIANGLE, sites, routing }, failures, {
    warmUp: "2m",
    horizon: "12m",
    controlPlane: { etcd: { members: { a: 1, b: 1, c: 1 } } },
    workload: { manifests: ["web.yaml", "db.yaml"], traffic: [{ service: "web", from: { a: "10/s" } }] },
    applications: { rules: [{ of: "statefulset/db", profile: "patroni", primaryIn: ["a"], replication }] },
    metrics: { latency: true },
  });
}

function compiled(routing: object | undefined, failures: readonly object[]) {
  return compiledOf(textOf(routing, failures), MANIFESTS);
}

function runOf(routing: object | undefined, failures: readonly object[]) {
  const { model, policies } = compiled(routing, failures);
  const [run] = policies.map((policy) =>
    simulate(model, policy, 0, { checkInvariants: true, playback: true }),
  );
  if (run === undefined) throw new Error("a scenario has a policy");
  const metric = (name: string) => run.metrics.find((one) => one.metric === name)?.value;
  return { run, model, metric };
}

describe("a run in which the link from a to b is rerouted through c", () => {
  const { run, model, metric } = runOf({ convergence: "1s" }, [linkDown("ab", "3m")]);

  it("recovers by the rerouting and TCP's next retransmission, and not by a repair", () => {
    expect(run.failures.find(({ workload }) => workload.endsWith("web"))?.users).toEqual([
      { stage: "rerouted", fromUs: 0, toUs: SECOND },
      { stage: "retransmitted", fromUs: SECOND, toUs: 8 * 208_000 },
    ]);
  });

  it("keeps Patroni's synchronous standby in b, although c is now nearer", () => {
    expect([metric("writeLatency"), metric("reroutedWriteLatency")]).toEqual([2, 60]);
  });

  it("commits etcd's writes with c, which is 18 ms further away than b was", () => {
    expect((metric("reroutedEtcdWriteLatency") ?? 0) - (metric("etcdWriteLatency") ?? 0)).toBeCloseTo(18, 0);
  });

  it("states both in the summary", () => {
    expect(summaryOfRun(run, model).verdict.text).toMatch(
      /While traffic is rerouted, an etcd write takes 2\d.*ms instead of .* and replicating a write of db takes 60ms instead of 2ms\./,
    );
  });

  it("gives the slowest requests two round trips on the detour", () => {
    expect(metric("latencyP99")).toBeCloseTo(0.12, 2);
  });

  it("shows the detour in the playback", () => {
    expect(run.recording).toContain('{"cut":"none","via":"c","roundTripMs":60,"loss":0}');
    const playback = playbackOf(run);
    expect(playback && playbackEvents(playback)).toContainEqual({
      seconds: 181,
      text: expect.stringMatching(/a.*b is rerouted through c$/),
      health: "degraded",
    });
  });
});

describe("a run in which a centre is isolated until the routers have given up its links", () => {
  const isolation = { kind: "isolate", scope: { centre: "b" }, at: "3m", for: "10s" };

  it("separates the wait for the routers and for TCP from the repair", () => {
    const { run } = runOf({ convergence: "5s" }, [isolation]);
    expect(run.failures.find(({ workload }) => workload.endsWith("web"))?.users).toEqual([
      { stage: "repaired", fromUs: 0, toUs: 10 * SECOND },
      { stage: "reconnected", fromUs: 10 * SECOND, toUs: 15 * SECOND },
      { stage: "retransmitted", fromUs: 15 * SECOND, toUs: 128 * 208_000 },
    ]);
  });

  it("names BGP's retry interval as an assumption", () => {
    const fields = (routing: object) =>
      compiled(routing, [isolation]).assumptions?.flatMap(({ field, condition }) => (condition ? field : []));
    expect(fields({ protocol: "bgp" })).toContain("topology.routing.connectRetry");
    expect(fields({ protocol: "bgp", connectRetry: "5s" })).not.toContain("topology.routing.connectRetry");
  });
});

describe("a run in which a link is repaired between its rerouting and TCP's retransmission", () => {
  it("has a recovery time, because it did not need the repair", () => {
    const { run, model } = runOf({ convergence: "7s" }, [linkDown("ab", "3m", { for: "10s" })]);
    expect(summaryOfRun(run, model).verdict.text).not.toContain("repair");
  });
});

describe("a run in which a link flaps", () => {
  it("recovers by the rerouting during a later failure, and not by the first repair", () => {
    const failures = [linkDown("ab", "180s", { for: "4s" }), linkDown("ab", "185s")];
    const { users = [] } =
      runOf({ convergence: "5s" }, failures).run.failures.find(({ workload }) => workload.endsWith("web")) ??
      {};
    expect(users.map(({ stage, toUs }) => [stage, toUs])).toEqual([
      ["rerouted", 10 * SECOND],
      ["retransmitted", 64 * 208_000],
    ]);
  });
});

describe("the table of several link failures", () => {
  const workspace = new Workspace();
  afterAll(() => workspace.remove());

  it("is followed by the slowest detour, which is stated once", async () => {
    const failure = { kind: "linkDown", scope: { eachLink: true }, at: "3m", separateRuns: true };
    const files = { ...MANIFESTS, "links.yaml": textOf({ convergence: "1s" }, [failure]) };
    for (const [name, text] of Object.entries(files)) workspace.write(name, text);
    const { stdout } = await workspace.inProcess("run", "links.yaml", "--replications", "3", "--details");
    expect(stdout.replace(/\s+/g, " ").match(/While traffic is rerouted \(.*?\)/g)).toEqual([
      "While traffic is rerouted (cut-link-a-b)",
    ]);
    expect(stdout).not.toContain("until repair");
  });
});

describe("the sentence about slower writes", () => {
  it("takes the latencies with and without the detour from the same run", async () => {
    // In some runs the primary is in c, whose writes take 20 ms with and without the detour.
    const workspace = new Workspace();
    const text = textOf({ convergence: "1s" }, [linkDown("ab", "3m")]).replace('"primaryIn":["a"],', "");
    for (const [name, content] of Object.entries({ ...MANIFESTS, "any.yaml": text }))
      workspace.write(name, content);
    const { stdout } = await workspace.inProcess("run", "any.yaml", "--replications", "6", "--details");
    workspace.remove();
    expect(stdout.replace(/\s+/g, " ")).toContain("a write of db takes 60ms instead of 2ms");
  });
});

describe("the assumption about a failed link", () => {
  const assumed = (routing: object | undefined, ...failures: object[]) =>
    compiled(routing, failures)
      .assumptions?.filter(({ condition }) => condition?.decides === "rerouting")
      .map(({ field, condition }) => [field, condition?.exceptFailures]);

  it("names topology.routing, except for failures that leave no detour", () => {
    expect(assumed(undefined, linkDown("ab", "3m"), linkDown("ac", "4m"))).toEqual([
      ["topology.routing", []],
    ]);
    expect(assumed(undefined, linkDown("ab", "3m"), linkDown("ac", "3m"))).toEqual([
      ["topology.routing", ["cut-link-a-b", "cut-link-a-c"]],
    ]);
  });

  it("names a centre that forbids the only detour", () => {
    const text = textOf({ convergence: "1s" }, [linkDown("ab", "3m"), linkDown("ac", "4m")]);
    const { assumptions } = compiledOf(text.replace('"name":"c",', '"name":"c","transit":false,'), MANIFESTS);
    expect(assumptions?.find(({ condition }) => condition?.decides === "rerouting")).toMatchObject({
      text: expect.stringMatching(/^c\b/),
      condition: { exceptFailures: ["cut-link-a-c"] },
    });
  });

  it("is that the failure is silent if there is a routing protocol, and does not exist with a convergence time", () => {
    const failures = [linkDown("ab", "3m"), linkDown("ac", "4m", { carrier: "lost" })];
    expect(assumed({ protocol: "bgp" }, ...failures)).toEqual([["failures[].carrier", ["cut-link-a-c"]]]);
    expect(assumed({ convergence: "1s" }, linkDown("ab", "3m"))).toEqual([]);
    const oneWay = { kind: "linkDown", scope: { link: { from: "a", to: "b" } }, at: "3m" };
    expect(assumed({ protocol: "bgp" }, oneWay)).toEqual([["failures[].carrier", ["cut-link-a-to-b"]]]);
  });
});
