/**
 * Tests that a node under memory pressure reports the condition, gets no new pods, and recovers five minutes
 * after the shortage has ended.
 */
import { describe, expect, it } from "vitest";
import { MINUTE, type Micros, SECOND } from "../../../src/base/units/time.ts";
import { clusterOf, compiledOf } from "../scenarios.ts";

/**
 * The interval at which the kubelet checks for memory pressure. `REPORT_US` is the longest delay from a check
 * to the taint: one node status period (10 s plus 4 % jitter), plus 1 s for the API writes.
 */
const CHECK_US = 10 * SECOND;
const REPORT_US = 10.4 * SECOND + SECOND;
const TRANSITION_US = 5 * MINUTE;

const pod = (name: string, resources: string, more: string): string =>
  `{ apiVersion: v1, kind: Pod, metadata: { name: ${name} }, spec: { containers: [{ name: c, image: c, resources: ${resources} }], ${more} } }`;
const deployment = (name: string, memory: string): string =>
  `{ apiVersion: apps/v1, kind: Deployment, metadata: { name: ${name} }, spec: { replicas: 1, selector: { matchLabels: { app: ${name} } }, template: { metadata: { labels: { app: ${name} } }, spec: { nodeSelector: { kubernetes.io/hostname: dc-w-0 }, containers: [{ name: c, image: c, resources: { requests: { memory: ${memory} } } }] } } } }`;

/**
 * Builds a cluster in which two pods are pinned to a node with 4 GiB of allocatable memory. Together they use
 * 50 MiB more than that.
 */
function shortNode({ plugins = "", failures = "" } = {}) {
  const gated = "schedulingGates: [{ name: wait }]";
  const compiled = compiledOf(`
apiVersion: seatrial.dev/v1alpha1
kind: Scenario
metadata: { name: pressure }
spec:
  horizon: 20m
  topology: { sites: [{ name: lab, centres: [{ name: dc, nodePools: [{ name: w, count: 2, allocatable: { cpu: "4", memory: 4Gi, pods: "110" } }] }] }] }
  controlPlane: { apiServer: { enableAdmissionPlugins: [${plugins}] } }
  failures: [${failures}]
  workload:
    objects:
      - ${deployment("modest", "2Gi")}
      - ${deployment("greedy", "1Gi")}
      - ${pod("best-effort", "{}", gated)}
      - ${pod("burstable", "{ requests: { cpu: 10m } }", gated)}
      - ${pod("tolerant", "{}", `${gated}, tolerations: [{ key: node.kubernetes.io/memory-pressure, operator: Exists }]`)}
      - ${pod("critical", "{}", `${gated}, priorityClassName: system-node-critical`)}
    load: [{ of: deployment/default/modest, cpu: 1ms, memory: 2Gi }, { of: deployment/default/greedy, cpu: 1ms, memory: 2098Mi }]
`);
  const { cluster } = clusterOf(compiled);
  const { store, sim } = cluster;
  const seen: { readonly what: "evicted" | "tainted" | "free" | "bound"; readonly atUs: Micros }[] = [];
  const isTainted = (): boolean =>
    store.node(0).taints.some(({ key }) => key === "node.kubernetes.io/memory-pressure");
  let tainted = false;
  store.listen((change) => {
    if (change.type === "podStatus" && change.pod.phase === "Failed")
      seen.push({ what: "evicted", atUs: sim.now });
    if (change.type === "podBound") seen.push({ what: "bound", atUs: sim.now });
    if (change.type !== "nodeTaints" || isTainted() === tainted) return;
    tainted = !tainted;
    seen.push({ what: tainted ? "tainted" : "free", atUs: sim.now });
  });
  return { cluster, seen };
}

/** Runs the cluster until `untilUs`, and returns a function that gives the times of each kind of event. */
function timesOf({ cluster, seen }: ReturnType<typeof shortNode>, untilUs: Micros) {
  cluster.sim.run(untilUs);
  return (what: (typeof seen)[number]["what"]): Micros[] =>
    seen.flatMap((one) => (one.what === what ? [one.atUs] : []));
}

describe("a node under memory pressure", () => {
  it("is tainted with its next status report, and untainted five minutes after its last shortage", () => {
    const times = timesOf(shortNode(), 6 * MINUTE);
    const [taintedUs = Number.NaN, ...again] = times("tainted");
    const [freeUs = Number.NaN] = times("free");
    const checks = times("evicted").map((atUs) => Math.floor(atUs / CHECK_US) * CHECK_US);
    const firstUs = checks[0] ?? Number.NaN;
    const lastUs = checks.findLast((atUs) => atUs < freeUs) ?? Number.NaN;
    expect(taintedUs).toBeGreaterThan(firstUs);
    expect(taintedUs).toBeLessThanOrEqual(firstUs + REPORT_US);
    expect(freeUs).toBeGreaterThan(lastUs + TRANSITION_US);
    expect(freeUs).toBeLessThanOrEqual(lastUs + TRANSITION_US + REPORT_US);
    // No pod is bound while the node is tainted. Once the taint is removed, the replacement pod is bound and
    // causes memory pressure again.
    expect(times("bound").filter((atUs) => atUs > taintedUs && atUs < freeUs)).toEqual([]);
    expect(again).toHaveLength(1);
  });

  it("evicts the same workload repeatedly if an admission plugin makes its pods tolerate the taint", () => {
    const times = timesOf(shortNode({ plugins: "PodTolerationRestriction" }), 5 * MINUTE);
    expect(times("tainted")).toHaveLength(1);
    expect(times("evicted").length).toBeGreaterThan(10);
    expect(times("free")).toEqual([]);
  });

  it("rejects BestEffort pods that are bound to it anyway, unless they are critical or tolerate the taint", () => {
    const { cluster } = shortNode();
    const { store, sim, core } = cluster;
    // Run until just after the kubelet's first memory check. The kubelet then knows about the memory
    // pressure, although it may not have reported it yet.
    sim.run(CHECK_US + SECOND);
    const client = core.api.client("test", () => 0, 0, 0);
    const bare = store.pods.filter(({ owner }) => owner.kind === "None");
    for (const { id } of bare) client.submit({ type: "bindPod", pod: id, node: 0 });
    sim.run(2 * MINUTE);
    expect(Object.fromEntries(bare.map(({ name, phase }) => [name, phase]))).toEqual({
      "best-effort": "Failed",
      burstable: "Running",
      tolerant: "Running",
      critical: "Running",
    });
  });

  it("has only the unreachable taint while it is isolated", () => {
    const failures = "{ kind: isolate, scope: { node: dc-w-0 }, at: 1m, for: 2m }";
    const { sim, store } = shortNode({ failures }).cluster;
    const keys = (): string[] =>
      store
        .node(0)
        .taints.filter(({ effect }) => effect === "NoSchedule")
        .map(({ key }) => key);
    sim.run(MINUTE);
    expect(keys()).toEqual(["node.kubernetes.io/memory-pressure"]);
    sim.run(3 * MINUTE);
    expect(keys()).toEqual(["node.kubernetes.io/unreachable"]);
    sim.run(4 * MINUTE);
    expect(keys()).toEqual(["node.kubernetes.io/memory-pressure"]);
  });
});
