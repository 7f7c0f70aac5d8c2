/** A node that is short of memory says so, gets no new pods, and is well again five minutes after it had enough. */
import { describe, expect, it } from "vitest";
import { MINUTE, type Micros, SECOND } from "../../../src/base/units/time.js";
import { clusterOf, studyOf } from "../scenarios.js";

/** The kubelets' look, then their status loop, 10 s and 4 % apart, and the writes of kubelet and controller. */
const LOOK_US = 10 * SECOND;
const REPORT_US = 10.4 * SECOND + SECOND;
const TRANSITION_US = 5 * MINUTE;

const pod = (name: string, resources: string, more: string): string =>
  `{ apiVersion: v1, kind: Pod, metadata: { name: ${name} }, spec: { containers: [{ name: c, image: c, resources: ${resources} }], ${more} } }`;
const deployment = (name: string, memory: string): string =>
  `{ apiVersion: apps/v1, kind: Deployment, metadata: { name: ${name} }, spec: { replicas: 1, selector: { matchLabels: { app: ${name} } }, template: { metadata: { labels: { app: ${name} } }, spec: { nodeSelector: { kubernetes.io/hostname: dc-w-0 }, containers: [{ name: c, image: c, resources: { requests: { memory: ${memory} } } }] } } } }`;

/** Two pods on one node of 4 GiB want 50 MiB more than it has for them; nobody may go elsewhere. */
function shortNode({ plugins = "", failures = "" } = {}) {
  const gated = "schedulingGates: [{ name: wait }]";
  const study = studyOf(`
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
  const { cluster } = clusterOf(study);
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

/** Runs it to `untilUs`, and returns when these things happened. */
function timesOf({ cluster, seen }: ReturnType<typeof shortNode>, untilUs: Micros) {
  cluster.sim.run(untilUs);
  return (what: (typeof seen)[number]["what"]): Micros[] =>
    seen.flatMap((one) => (one.what === what ? [one.atUs] : []));
}

describe("a node short of memory", () => {
  it("is tainted with its next status report, and free five minutes after it last was short", () => {
    const times = timesOf(shortNode(), 6 * MINUTE);
    const [taintedUs = Number.NaN, ...again] = times("tainted");
    const [freeUs = Number.NaN] = times("free");
    const looks = times("evicted").map((atUs) => Math.floor(atUs / LOOK_US) * LOOK_US);
    const firstUs = looks[0] ?? Number.NaN;
    const lastUs = looks.findLast((atUs) => atUs < freeUs) ?? Number.NaN;
    expect(taintedUs).toBeGreaterThan(firstUs);
    expect(taintedUs).toBeLessThanOrEqual(firstUs + REPORT_US);
    expect(freeUs).toBeGreaterThan(lastUs + TRANSITION_US);
    expect(freeUs).toBeLessThanOrEqual(lastUs + TRANSITION_US + REPORT_US);
    // Nobody comes while it is tainted; then all of it begins again.
    expect(times("bound").filter((atUs) => atUs > taintedUs && atUs < freeUs)).toEqual([]);
    expect(again).toHaveLength(1);
  });

  it("gets the same pod again and again where the admission plugin lets it go there", () => {
    const times = timesOf(shortNode({ plugins: "PodTolerationRestriction" }), 5 * MINUTE);
    expect(times("tainted")).toHaveLength(1);
    expect(times("evicted").length).toBeGreaterThan(10);
    expect(times("free")).toEqual([]);
  });

  it("turns away BestEffort pods that come all the same, but for critical and tolerant ones", () => {
    const { cluster } = shortNode();
    const { store, sim, core } = cluster;
    // Its kubelet knows at the first look, and the API some seconds later.
    sim.run(LOOK_US + SECOND);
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

  it("is only called unreachable while nobody hears from it", () => {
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
