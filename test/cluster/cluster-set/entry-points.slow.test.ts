/** Tests how users reach several clusters. */
import { describe, expect, it } from "vitest";
import { present } from "../../../src/base/assert.ts";
import type { Replication } from "../../../src/base/metrics/replication.ts";
import { SECOND } from "../../../src/base/units/time.ts";
import { runModel } from "../../../src/cluster/simulate.ts";
import { workloadOf } from "../../small-scenario.ts";
import { compiledOf } from "../scenarios.ts";
import {
  CITY,
  MAIN,
  problemsOf,
  STANDBY,
  serviceOf,
  twoClusters,
  unpairedRunOf,
  WEB,
  WORKLOAD,
} from "./support.ts";

const DNS = { name: "gslb", kind: "dns", ttl: "60s", check: { every: "10s", failures: 3 } };
const DEEP_DNS = { ...DNS, check: { ...DNS.check, service: "web" }, prefer: ["main"] };
const LOSE_MAIN = { kind: "power", scope: { cluster: "main" }, at: "2m" };
const AWS = { name: "nlb", kind: "cloudLoadBalancer", provider: "aws", targets: "pods" };

function behind(...entryPoints: object[]): object {
  return { network: { entryPoints } };
}

/** Returns the percentage of the users of centre a that enters at each centre when the run ends. */
function entriesAtEnd(spec: object): Record<string, number> {
  const { model, policies } = compiledOf(JSON.stringify(twoClusters(spec)));
  const { traffic } = runModel(model, present(policies[0], "a policy"), 0, { checkInvariants: true });
  return Object.fromEntries(
    traffic
      .entriesOf(0, traffic.services[0])
      .map(({ centre, fraction }) => [model.topology.centres[centre]?.name, Math.round(100 * fraction)]),
  );
}

function failedIn({ causes = [] }: Replication): number {
  return causes.reduce((sum, { failedRequests }) => sum + failedRequests, 0);
}

/** In seconds since the start of the run. */
function lastFailure({ causes = [] }: Replication): number {
  return Math.max(...causes.map(({ untilUs }) => untilUs)) / SECOND;
}

describe("the global entry point", () => {
  it("moves the users of a lost cluster after three checks, a timeout and the TTL", () => {
    const run = unpairedRunOf({ ...behind({ ...DNS, prefer: ["main"] }), failures: [LOSE_MAIN] });
    expect(lastFailure(run) - 120).toBeGreaterThanOrEqual(20 + 60);
    expect(lastFailure(run) - 120).toBeLessThanOrEqual(3 * (10 + 4) + 60);
    expect(new Set(run.causes?.map(({ kind }) => kind))).toEqual(new Set(["entryFailover"]));
  });

  it("is implied by entryFailover, and takes the users back once a node has booted", () => {
    const network = { entryFailover: "45s" };
    expect(failedIn(unpairedRunOf({ network, failures: [LOSE_MAIN] }))).toBeCloseTo(45 * 100);
    const repaired = { network, kubelet: { boot: "2m" }, failures: [{ ...LOSE_MAIN, for: "2m" }] };
    expect(entriesAtEnd({ ...repaired, horizon: "404s" })).toEqual({ far: 100 });
    expect(entriesAtEnd({ ...repaired, horizon: "406s" })).toEqual({ a: 100 });
  });

  it("divides the users by weight, so that the loss of a cluster fails only its part", () => {
    const weighted = behind({ ...DNS, weights: { main: 80, dr: 20 } });
    expect(entriesAtEnd({ ...weighted, horizon: "2m" })).toEqual({ a: 80, far: 20 });
    expect(entriesAtEnd({ ...weighted, failures: [LOSE_MAIN], horizon: "5m" })).toEqual({ far: 100 });
    const all = failedIn(unpairedRunOf({ ...behind({ ...DNS, prefer: ["main"] }), failures: [LOSE_MAIN] }));
    expect(failedIn(unpairedRunOf({ ...weighted, failures: [LOSE_MAIN] }))).toBeCloseTo(0.8 * all);
  });

  it.each([
    ["without entry points", {}],
    ["behind a preference", behind({ ...DNS, prefer: ["main"] })],
    ["behind weights", behind({ ...DNS, weights: { main: 1 } }, AWS)],
  ])("lets a runbook shift the users to another cluster and back %s", (_, network) => {
    const steps = [{ shiftTrafficFrom: "main" }, { wait: "80s" }, { restoreTrafficTo: "main" }];
    const spec = { ...network, actors: [{ name: "switchover", at: "90s", do: steps }] };
    // The TTL of a DNS name has passed by then.
    expect(entriesAtEnd({ ...spec, horizon: "160s" })).toEqual({ far: 100 });
    expect(entriesAtEnd({ ...spec, horizon: "4m" })).not.toHaveProperty("far");
    expect(failedIn(unpairedRunOf({ ...spec, horizon: "4m" }))).toBe(0);
  });

  it("holds back the lost cluster for a manual failback, but not a pilot light that has never served", () => {
    const spec = {
      ...behind({ ...DEEP_DNS, failback: "manual" }),
      clusters: [MAIN, { ...STANDBY, replicas: 0 }],
      failures: [{ ...LOSE_MAIN, for: "3m" }],
      actors: [
        {
          name: "disaster",
          when: { unreachable: { location: "main", for: "30s" } },
          after: "30s",
          do: [{ scaleUp: "dr" }],
        },
      ],
    };
    expect(entriesAtEnd(spec)).toEqual({ far: 100 });
    const steps = [{ waitUntil: { reachable: "main" } }, { restoreTrafficTo: "main" }];
    const actors = [...spec.actors, { name: "failback", at: "3m", do: steps }];
    expect(entriesAtEnd({ ...spec, actors, horizon: "12m" })).toEqual({ a: 100 });
  });

  it("takes a cluster's name wherever it takes a location", () => {
    const dns = { ...DNS, in: ["main"], whenAllUnhealthy: { fallback: "dr" } };
    const workload = { ...WORKLOAD, traffic: [{ service: "web", from: { main: "100/s" } }] };
    expect(entriesAtEnd({ ...behind(dns), workload, failures: [LOSE_MAIN] })).toEqual({ far: 100 });
  });
});

describe("the entry points behind a DNS name", () => {
  it.each([
    { kind: "vrrp" },
    { kind: "bgp" },
    { kind: "nodePort" },
    { kind: "loadBalancer", to: ["main", "dr"] },
    { kind: "nginx", to: ["main", "dr"] },
    AWS,
  ])("keep a request in its cluster, and fail with that cluster: $kind", (inner) => {
    const to = (cluster: string) => behind({ ...DNS, prefer: [cluster] }, { name: "inner", ...inner });
    expect(entriesAtEnd({ ...to("main"), horizon: "90s" })).not.toHaveProperty("far");
    expect(failedIn(unpairedRunOf({ ...to("dr"), failures: [LOSE_MAIN], horizon: "4m" }))).toBe(0);
    expect(entriesAtEnd({ ...to("main"), failures: [LOSE_MAIN], horizon: "5m" })).toEqual({ far: 100 });
  });

  it("keep an anycast address up as long as one centre of its cluster is, as in a single cluster", () => {
    const spec = {
      ...behind({ ...DNS, prefer: ["a"] }, { name: "anycast", kind: "bgp", nodes: ["a-app-0", "b-app-0"] }),
      failures: [{ kind: "power", scope: { centre: "a" }, at: "2m" }],
      horizon: "6m",
    };
    const alone = unpairedRunOf({ ...spec, clusters: undefined, topology: { sites: [CITY] } });
    expect(failedIn(unpairedRunOf(spec))).toBeCloseTo(failedIn(alone));
  });

  it("compare the capacity of a cluster's hosts with the requests that it gets", () => {
    const proxy = { name: "lb", kind: "loadBalancer", hostCapacity: "40/s" };
    const spec = { ...behind({ ...DNS, weights: { main: 50, dr: 50 } }, proxy), horizon: "2m" };
    expect(entriesAtEnd(spec)).toEqual({ a: 50, far: 40 });
  });

  it("hold back a new pod with a readiness gate", () => {
    const rollouts = [{ at: "2m", deployment: "web", change: { replicas: 5 } }];
    const readyUs = (readinessGate: boolean): number => {
      const gated = { ...AWS, readinessGate, registration: "30s", check: { every: "10s" } };
      const { pods } = unpairedRunOf({
        ...behind(DNS, gated),
        workload: { ...WORKLOAD, rollouts },
        horizon: "4m",
      });
      return Math.max(...pods.map((pod) => pod.readyUs ?? 0));
    };
    expect((readyUs(true) - readyUs(false)) / SECOND).toBeCloseTo(30 + 10 / 2, 0);
  });
});

describe("an outermost entry point", () => {
  it.each([
    { kind: "loadBalancer", in: ["a"], to: ["main", "dr"] },
    { kind: "bgp", check: {} },
  ])("spreads requests over the clusters, and leaves a lost one: $kind", (outer) => {
    const spec = { ...behind({ name: "outer", ...outer }), horizon: "3m" };
    expect(Object.keys(entriesAtEnd(spec))).toEqual(["a", "b", "far"]);
    expect(entriesAtEnd({ ...spec, failures: [LOSE_MAIN] })).toEqual({ far: 100 });
  });

  it.each([
    [[AWS], "[0].kind: "],
    [[{ name: "proxy", kind: "nginx", to: ["a", "far"] }], "[0].kind: "],
    [[DNS, { name: "lb", kind: "loadBalancer", in: ["a"], to: ["a", "far"] }], "[1].to: "],
    [[{ ...DNS, prefer: ["main"], weights: { dr: 1 } }], "[0].weights: "],
    [[{ ...DNS, weights: { main: 1, a: 2 } }], "weights.a: "],
    [[{ ...DNS, weights: { mian: 1 } }], '"main"'],
    [[{ ...DNS, weights: {} }], "[0].weights: "],
  ])("is refused if it cannot be simulated (%#)", (entryPoints, part) => {
    const { problems } = problemsOf(behind(...entryPoints));
    expect(problems).toEqual([expect.stringContaining(part)]);
    expect(problems).toMatchSnapshot();
  });
});

describe("a bad rollout in one cluster", () => {
  const web = workloadOf("web", 4) as { spec: object };
  const objects = [{ ...web, spec: { ...web.spec, strategy: { type: "Recreate" } } }, serviceOf("web")];
  const rollouts = [{ at: "2m", deployment: "web", change: { crashes: true } }];
  const spec = {
    workload: { ...WORKLOAD, objects },
    clusters: [{ ...MAIN, workload: { rollouts } }, STANDBY],
  };

  it("keeps its users as long as the check only asks whether the cluster answers", () => {
    const run = unpairedRunOf({ ...spec, ...behind({ ...DNS, prefer: ["main"] }) });
    expect(lastFailure(run)).toBe(600);
    expect(new Set(run.causes?.map(({ cluster }) => cluster))).toEqual(new Set(["main"]));
  });

  it("loses them to the other cluster after three checks of the Service and the TTL", () => {
    const { causes = [] } = unpairedRunOf({ ...spec, ...behind(DEEP_DNS) });
    const outageUs = Math.max(...causes.map((one) => one.untilUs)) - (causes[0]?.fromUs ?? 0);
    expect(outageUs / SECOND).toBeGreaterThanOrEqual(20 + 60);
    expect(outageUs / SECOND).toBeLessThanOrEqual(30 + 4 + 60);
  });
});

// jspoth.com/dr, 26 April 2026: the primary was scaled to zero, DNS gave the standby after 61 s, and that answered
// after 83 s. The account lacks some timers, so only the order of the events is compared.
describe("the published Route 53 drill", () => {
  const drill = (scaleUpAt: string, check: object = { ...DNS.check, service: "web" }): Replication =>
    unpairedRunOf({
      clusters: [MAIN, { ...STANDBY, replicas: 0 }],
      workload: { ...WORKLOAD, timings: [{ of: WEB, start: "1s", ready: "9s" }] },
      ...behind({ ...DNS, ttl: "30s", check, in: ["main"], whenAllUnhealthy: { fallback: "dr" } }),
      actors: [
        { name: "drill", at: "2m", cluster: "main", do: [{ scale: { of: WEB, replicas: 0 } }] },
        { name: "standby", at: scaleUpAt, do: [{ scaleUp: "dr" }] },
      ],
    });
  const clustersIn = ({ causes = [] }: Replication) => [...new Set(causes.map(({ cluster }) => cluster))];

  it("follows the pods although the centres have power, and fails in the standby until that is ready", () => {
    const run = drill("200s");
    expect(clustersIn(run)).toEqual(["main", "dr"]);
    expect(lastFailure(run)).toBeGreaterThanOrEqual(200 + 10);
    expect(lastFailure(run)).toBeLessThan(200 + 10 + 3);
  });

  it("waits for DNS if the standby is ready first", () => {
    const run = drill("2m");
    expect(clustersIn(run)).toEqual(["main"]);
    expect(lastFailure(run) - 120).toBeGreaterThanOrEqual(20 + 30);
    expect(lastFailure(run) - 120).toBeLessThan(30 + 4 + 30 + 3);
  });

  it("does not recover if the check ignores the pods", () => {
    expect(lastFailure(drill("2m", DNS.check))).toBe(600);
  });
});
