/** Tests what waits while the provider's API is down, and how the results explain it. */
import { readFileSync } from "node:fs";
import { describe, expect, it } from "vitest";
import { present } from "../../../src/base/assert.ts";
import { MINUTE } from "../../../src/base/units/time.ts";
import { settlingUs } from "../../../src/cluster/horizon/settling.ts";
import { simulate } from "../../../src/cluster/simulate.ts";
import { diagnose } from "../../../src/outages/diagnosis/diagnose.ts";
import { diagnoseStates, rootCauseOf } from "../../../src/outages/diagnosis/states.ts";
import { scenarioOf, started, workload } from "../load/growth-scenarios.ts";
import { app, READINESS, run, totalsOf } from "../requests/runs.ts";
import { compiledOf } from "../scenarios.ts";

type Mapping = Record<string, unknown>;

const POOL = { name: "w", count: 1, allocatable: { cpu: "4", memory: "4Gi" } };
const down = (fields: Mapping = {}) => ({
  kind: "provider",
  scope: { region: "lab" },
  at: "1m",
  for: "20m",
  ...fields,
});
const scaleAt = (at: string, replicas: number) => ({
  name: `to-${replicas}`,
  at,
  do: [{ scale: { of: "deployment/default/web", replicas } }],
});

/** Each pod of `web` fills a node. */
function autoscaled(spec: Mapping, nodes: Mapping = {}, zones = ["dc"]): string {
  const centres = zones.map((name) => ({ name, nodePools: [{ ...POOL, min: 1, max: 3 }] }));
  return scenarioOf({
    topology: { sites: [{ name: "lab", centres }] },
    autoscaling: { nodes: { provisioning: "2m", ...nodes } },
    workload: { objects: [workload("Deployment", "web", { requests: { cpu: "3" } })] },
    actors: [scaleAt("2m", zones.length + 1)],
    ...spec,
  });
}

function launchesOf(scenario: string) {
  const { cluster, finish } = started(scenario);
  finish();
  const launches = cluster.nodeGroups?.launches() ?? [];
  return launches.map((one) => ({ ...one, minute: Math.floor(one.atUs / MINUTE) }));
}

/** The minutes in which Nodes were added and removed after the start. */
function nodeChanges(scenario: string) {
  const { cluster, finish } = started(scenario);
  const minutes = { nodeAdded: [] as number[], nodeRemoved: [] as number[] };
  cluster.store.listen(({ type }) => {
    if (type === "nodeAdded" || type === "nodeRemoved") minutes[type].push(cluster.sim.now / MINUTE);
  });
  finish();
  return minutes;
}

function resultOf(...input: Parameters<typeof compiledOf>) {
  const { model, policies } = compiledOf(...input);
  return simulate(model, present(policies[0], "a scenario has a policy"), 0);
}

describe("while the provider is down", () => {
  it.each([
    ["cluster-autoscaler", "refused", [2, 7, 17, 37]],
    ["cluster-autoscaler", "neverJoin", [2, 22]],
    ["karpenter", "refused", [2, 5, 8, 11, 14, 17, 20, 23]],
    ["karpenter", "neverJoin", [2, 17, 32]],
  ])("%s with launches: %s asks in the minutes %j", (by, launches, minutes) => {
    const scenario = autoscaled({ failures: [down({ launches })] }, { by });
    expect(launchesOf(scenario).map(({ minute }) => minute)).toEqual(minutes);
    expect(diagnoseStates(resultOf(scenario), 60 * MINUTE).map(rootCauseOf)).toEqual(["providerWait"]);
  });

  it.each(["cluster-autoscaler", "karpenter"])("%s turns to a zone in which it works", (by) => {
    for (const zone of ["a", "b"]) {
      const last = launchesOf(autoscaled({ failures: [down({ scope: { zone } })] }, { by }, ["a", "b"])).at(
        -1,
      );
      expect(last).toMatchObject({ outcome: "joined", minute: 2, group: zone === "a" ? "b/w" : "a/w" });
    }
  });

  it("an unneeded node is still removed", () => {
    const spec = { actors: [scaleAt("1m", 2), scaleAt("6m", 1)], failures: [down({ at: "5m", for: "2h" })] };
    expect(nodeChanges(autoscaled(spec)).nodeRemoved).toHaveLength(1);
  });

  const ofNode = (fields: Mapping) => ({
    failures: [down(), { scope: { node: "dc-w-0" }, at: "2m", ...fields }],
  });
  const step = (one: Mapping) => ({ failures: [down()], actors: [{ name: "ops", at: "2m", do: [one] }] });

  it.each([
    ["a terminated instance", scenarioOf(ofNode({ kind: "terminateInstance", for: "1m" }), 2)],
    [
      "a spot instance in a group",
      autoscaled({ ...ofNode({ kind: "spotInterruption", notice: "30s" }), actors: [] }),
    ],
    ["a node repair", scenarioOf({ provider: "eks", ...ofNode({ kind: "power" }) }, 2)],
    [
      "a surge upgrade",
      scenarioOf(step({ upgrade: { nodes: { zone: "dc" }, duration: "1m", maxSurge: 1 } })),
    ],
    ["addNodes", scenarioOf(step({ addNodes: { like: "dc-w-0", count: 1 }, duration: "1m" }))],
  ])("the new node for %s comes only after the repair", (_, scenario) => {
    const [first] = nodeChanges(scenario).nodeAdded;
    expect(first).toBeGreaterThan(21);
    expect(first).toBeLessThan(25);
  });

  it("a volume does not follow its pod, until the first retry after the repair", () => {
    const { causes = [], conditions = [] } = run({
      objects: [
        ...app("web", {
          replicas: 1,
          pod: "volumes: [{ name: d, persistentVolumeClaim: { claimName: d } }]",
        }),
        "{ apiVersion: storage.k8s.io/v1, kind: StorageClass, metadata: { name: ebs }, provisioner: ebs.csi.aws.com }",
        "{ apiVersion: v1, kind: PersistentVolumeClaim, metadata: { name: d }, spec: { storageClassName: ebs, accessModes: [ReadWriteOnce], resources: { requests: { storage: 1Gi } } } }",
      ],
      horizon: "20m",
      spec: [
        "failures: [{ kind: provider, scope: { zone: a }, at: 2m, for: 10m }, { kind: drain, scope: { nodeOf: deployment/default/web }, at: 2m }]",
      ],
    });
    const { fromUs = 0, untilUs } = conditions.find(({ cause }) => cause === "providerDown") ?? {};
    // 1 + 2 + ... + 256 s, and then 300 s
    expect((untilUs ?? 0) - fromUs).toBe(811e6);
    expect(causes.toSorted((a, b) => b.failedRequests - a.failedRequests)[0]?.kind).toBe("providerVolume");
  });

  it("a rollout loses all targets of a load balancer, unless a readiness gate holds it back", () => {
    const rollout = (isGated: boolean) =>
      run({
        objects: app("web", {
          container: `${READINESS}, lifecycle: { preStop: { sleep: { seconds: 25 } } }`,
        }),
        horizon: "20m",
        workload: ["rollouts: [{ at: 3m, deployment: default/web, change: template }]"],
        spec: [
          `network: { entryPoints: [{ name: lb, kind: cloudLoadBalancer, provider: aws, type: application, targets: pods, readinessGate: ${isGated} }] }`,
          "failures: [{ kind: provider, scope: { zone: a }, at: 2m, for: 8m }]",
        ],
      });
    const [plain, gated] = [rollout(false), rollout(true)];
    const main = present(
      plain.causes?.toSorted((a, b) => b.failedRequests - a.failedRequests)[0],
      "requests fail",
    );
    expect(main.untilUs).toBeGreaterThan(10 * MINUTE);
    expect(main.ongoing).toBe(false);
    expect(diagnose(plain, main).chain, main.kind).toMatchObject([{ kind: "providerWait", call: "targets" }]);
    expect(totalsOf(gated).failed).toBe(0);
    expect(gated.conditions?.find(({ condition }) => condition === "rollOut")?.untilUs).toBeGreaterThan(
      10 * MINUTE,
    );
  });
});

describe("providerOutage", () => {
  const lost = (providerOutage: Mapping, scope: Mapping = { zone: "a" }) =>
    scenarioOf({
      topology: {
        sites: ["a", "b"].map((name) => ({ name: `site-${name}`, centres: [{ name, nodePools: [POOL] }] })),
      },
      clusters: ["a", "b"].map((name) => ({ name: `in-${name}`, centres: [name] })),
      failures: [{ kind: "power", scope, at: "1m" }],
      actors: [
        {
          name: "dr",
          at: "2m",
          do: [{ addNodes: { like: "b-w-0", count: 1 }, duration: "1m", cluster: "in-b" }],
        },
      ],
      providerOutage: { for: "20m", ...providerOutage },
    });
  const endOf = (scenario: string) => (resultOf(scenario).runbooks?.[0]?.endUs ?? 0) / MINUTE;

  it("follows the loss of a centre into another cluster, unless it is confined to the same site", () => {
    expect([lost({}), lost({ in: "sameRegion" }), lost({}, { node: "a-w-0" })].map(endOf)).toEqual([
      22, 3, 3,
    ]);
  });

  it("is recorded for the map as a failure of its own", () => {
    const { model, policies } = compiledOf(lost({}));
    const { recording = "{}" } = simulate(model, present(policies[0], "a scenario has a policy"), 0, {
      playback: true,
    });
    expect(JSON.parse(recording).failures).toMatchObject([
      { kind: "power" },
      { kind: "provider", from: 60, to: 1260 },
    ]);
  });

  it("lengthens the time to settle", () => {
    expect(settlingUs(compiledOf(lost({ for: "2h" })).model)).toBeGreaterThan(125 * MINUTE);
  });
});

describe("incidents at AWS", () => {
  // aws.amazon.com/message/67457: power failed at 20:04, and no zone could launch an instance until 21:10.
  it("29 June 2012: scenarios/no-new-nodes agrees with the calculation in its README", () => {
    const read = (file: string) => readFileSync(`scenarios/no-new-nodes/${file}`, "utf8");
    const { failures } = resultOf(read("scenario.yaml"), {
      "manifests/shop.yaml": read("manifests/shop.yaml"),
    });
    for (const [name, minutes] of Object.entries({ reserved: 6, autoscaled: 73 })) {
      const fullUs = failures.find((one) => one.workload.endsWith(name))?.capacity?.fullUs ?? 0;
      expect(Math.abs(fullUs / MINUTE - minutes), name).toBeLessThan(1);
    }
  });

  // aws.amazon.com/message/56489. The run starts at 12:30.
  it("Tokyo, 23 August 2019: a node requested at 12:45 arrives, and one requested at 13:30 waits beyond 14:51", () => {
    const spec = {
      horizon: "3h",
      actors: [scaleAt("15m", 3), scaleAt("60m", 4)],
      failures: [down({ scope: { zone: "a" }, at: "6m", for: "209m" }), down({ at: "51m", for: "90m" })],
    };
    const joined = launchesOf(autoscaled(spec, {}, ["a", "b"])).filter(({ outcome }) => outcome === "joined");
    expect(joined).toMatchObject([
      { group: "b/w", minute: 15 },
      { group: "b/w", minute: 60 + 5 + 10 + 20 + 30 + 30 },
    ]);
  });
});
