/** Tests that health checks, heartbeats and forwarded requests suffer from a slow or lossy path. */
import { describe, expect, it } from "vitest";
import { meanExtraTries } from "../../../src/cluster/entry-points/rules/host-failures.ts";
import { app, run, totalsOf } from "../requests/runs.ts";

const SPREAD =
  "topologySpreadConstraints: [{ maxSkew: 1, topologyKey: topology.kubernetes.io/zone, whenUnsatisfiable: DoNotSchedule, labelSelector: { matchLabels: { app: web } } }]";
const pods = (service: string): string[] => app("web", { replicas: 3, pod: SPREAD, service });
const NEAR = pods("type: LoadBalancer, trafficDistribution: PreferClose");
const ZONE = "scope: { zone: a }";
const LINK = "scope: { between: [a, b] }";

/** Returns the fraction of the requests that fails in the last 5 minutes of a run. The failure begins with them. */
function failing(entryPoint: string, failure: string, traffic = "from: { b: 10/s }", objects = NEAR): number {
  const spec = [
    "controlPlane: { managed: true }",
    `network: { entryPoints: [{ name: in, kind: ${entryPoint} }] }`,
    `failures: [{ kind: slow, at: 2m, ${failure} }]`,
  ];
  return totalsOf(run({ objects, nodes: [1, 1, 1], traffic, spec, horizon: "7m" })).failed / 3000;
}

describe("health checks over a slow or lossy path", () => {
  it("need as many tries for a streak as a coin does", () => {
    expect([1, 0.5, 0].map((probability) => 3 + meanExtraTries(3, probability))).toEqual([3, 14, Infinity]);
  });

  it.each([false, true])("take a zone out of a cloud load balancer (crossZone: %s)", (crossZone) => {
    const balancer = `cloudLoadBalancer, provider: aws, targets: pods, crossZone: ${crossZone}`;
    const dead = failing(balancer, `${ZONE}, loss: 100%`);
    expect(dead).toBeGreaterThan(0.03);
    expect(dead).toBeLessThan(0.13);
    expect(failing(balancer, `${ZONE}, loss: 99%`)).toBeCloseTo(dead, 2);
  });

  it("keep a node at moderate loss, let it flap at more, and withdraw it at heavy loss or delay", () => {
    const balancer = "loadBalancer, in: [b], to: [a, b]";
    const used = (slow: string, traffic?: string): number =>
      failing(balancer, `${LINK}, ${slow}`, traffic) /
      failing(`${balancer}, check: { every: 1h }`, `${LINK}, ${slow}`, traffic);
    expect(used("loss: 10%")).toBeCloseTo(1, 2);
    expect(used("loss: 40%")).toBeGreaterThan(0.2);
    expect(used("loss: 40%")).toBeLessThan(0.9);
    expect(used("loss: 95%")).toBeLessThan(0.06);
    expect(used("latency: 5000", "from: { b: 10/s }, timeout: 1s")).toBeLessThan(0.06);
  });

  it.each([
    ["dns, prefer: [a], ttl: 10s, check: { every: 5s }", ZONE],
    ["vrrp, in: [a, b]", LINK],
    ["bgp, in: [a, b], hold: 9s", LINK],
    ["bgp, in: [a, b], bfd: {}", LINK],
    ["nginx, in: [b], to: [a, b], connectTimeout: 1s", LINK],
  ])("let %s avoid a path that loses nearly every packet", (entryPoint, scope) => {
    expect(failing(entryPoint, `${scope}, loss: 99.9%`)).toBeLessThan(0.15);
  });

  it("of a Service time out on the way to its pods", () => {
    const web = app("web", { replicas: 1, pod: "nodeSelector: { topology.kubernetes.io/zone: b }" });
    const name = "dns, prefer: [a], ttl: 10s, check: { every: 5s, service: default/web }";
    expect(failing(name, `${LINK}, latency: 5000`, "from: { b: 10/s }, timeout: 1s", web)).toBeLessThan(0.15);
  });

  it("let a proxy eject a pod whose tries time out", () => {
    const edge = app("edge", { replicas: 1, pod: "nodeSelector: { topology.kubernetes.io/zone: b }" });
    const ingress = "ingress, workload: deployment/default/edge, connectTimeout: 1s";
    const behind = (proxy: string) => failing(proxy, `${LINK}, loss: 99%`, undefined, [...pods(""), ...edge]);
    expect(behind(`${ingress}, ejection: { for: 30s }`)).toBeLessThan(behind(ingress) / 5);
  });
});

describe("a lossy path", () => {
  it.each(["", "timeout: 5s"])("fails the requests that an entry point forwards over it (%s)", (client) => {
    const traffic = `from: { c: 10/s }, ${client}`;
    expect(failing("nginx, in: [b], to: [a, b]", `${LINK}, loss: 99%`, traffic)).toBeCloseTo(0.5, 1);
  });

  it("fails forwarded requests without a failure too, if the link is configured to lose packets", () => {
    const spec = [
      "controlPlane: { managed: true }",
      "network: { entryPoints: [{ name: in, kind: loadBalancer, in: [a], to: [b] }] }",
    ];
    const links = "{ between: [a, b], loss: 50% }";
    const { failed, sent } = totalsOf(run({ objects: NEAR, nodes: [1, 1, 1], links, spec }));
    // A request or its response is lost if all five transmissions are.
    expect(failed / sent).toBeCloseTo(1 - (1 - 0.5 ** 5) ** 2, 4);
  });

  it("to the control plane makes nodes NotReady, so that their pods leave the endpoints", () => {
    const inZone = (loss: string) =>
      failing("nodePort, in: [b]", `${ZONE}, loss: ${loss}`, undefined, pods(""));
    expect(inZone("100%")).toBeLessThan(0.08);
    expect(inZone("99.9%")).toBeCloseTo(inZone("100%"), 2);
  });
});
