/** Tests the detour to an entry point that is deployed elsewhere, and shifts of traffic behind a DNS name. */

import { greatest } from "d3-array";
import { describe, expect, it } from "vitest";
import type { Replication } from "../../../src/base/metrics/replication.ts";
import { app, type Parts, run, totalsOf } from "../requests/runs.ts";

const ZONE = "topology.kubernetes.io/zone";
const webIn = (centre: string): string[] =>
  app("web", { replicas: 1, pod: `nodeSelector: { ${ZONE}: ${centre} }` });
const LOSE_A = "{ kind: power, scope: { centre: a }, at: 2m }";
const CUT = "{ kind: linkDown, scope: { between: [a, b] }, at: 2m }";

/** The users and the pod are in b, unless `parts` says otherwise. A failure at 2m leaves 4m of the run. */
function runOf(entryPoints: string, failures = "", { spec = [], ...parts }: Parts = {}) {
  return run({
    objects: webIn("b"),
    nodes: [1, 1],
    traffic: "from: { b: 1/s }",
    ...parts,
    spec: [
      "controlPlane: { managed: true }",
      `network: { entryPoints: [${entryPoints}] }`,
      `failures: [${failures}]`,
      ...spec,
    ],
  });
}

const mainCauseOf = ({ causes = [] }: Replication) => greatest(causes, (cause) => cause.failedRequests);
const failedSeconds = (...parts: Parameters<typeof runOf>): number => totalsOf(runOf(...parts)).failed;

describe("an inner entry point that is deployed only in another centre", () => {
  const behind = (outer: string, inner: string): string =>
    `{ name: outer, kind: ${outer}, in: [b] }, { name: inner, kind: ${inner}, in: [a] }`;
  const BALANCER = "loadBalancer, to: [b]";

  it.each([
    ["vrrp", BALANCER],
    ["bgp", "nginx, to: [b]"],
    ["loadBalancer", "vrrp"],
    ["nginx", "bgp"],
    ["vrrp", "nodePort"],
    ["vrrp", "cloudLoadBalancer, provider: google"],
  ])("gets the requests of %s over the link, as %s", (outer, inner) => {
    expect(failedSeconds(behind(outer, inner), CUT)).toBeCloseTo(240, 0);
  });

  it("is the cause if its host is lost", () => {
    const result = runOf(behind("vrrp", BALANCER), LOSE_A);
    expect(mainCauseOf(result)).toMatchObject({ kind: "entryPoint", object: "entryPoint/inner" });
  });

  it("adds the delay of the link in both directions", () => {
    const parts = { links: "{ between: [a, b], oneWay: 20ms }", spec: ["metrics: { latency: true }"] };
    const { metrics } = runOf(behind("vrrp", BALANCER), "", parts);
    // A new connection takes two round trips to a, and two back to b.
    expect(metrics.find(({ metric }) => metric === "latencyP50")?.value).toBeCloseTo(0.16, 1);
  });

  it("is skipped directly behind a DNS name, which the run records", () => {
    const result = runOf(behind("dns", BALANCER), LOSE_A);
    expect(totalsOf(result).failed).toBe(0);
    expect(result.facts?.skippedEntryPoints).toEqual([{ name: "inner", centres: ["b"] }]);
  });

  it("is not skipped once the requests have passed another entry point behind the name", () => {
    expect(failedSeconds(`{ name: gslb, kind: dns }, ${behind("vrrp", BALANCER)}`, LOSE_A)).toBeCloseTo(
      240,
      0,
    );
  });

  it("is not skipped for a centre that has no nodes to name", () => {
    const parts = { nodes: [1, 0], objects: webIn("a") };
    const crash = "{ kind: crash, scope: { entryPoint: inner-a-0 }, at: 2m }";
    expect(failedSeconds(behind("dns", "loadBalancer"), crash, parts)).toBeCloseTo(240, 0);
  });
});

describe("an outermost load balancer in another centre", () => {
  it.each(["loadBalancer", "nginx"])("gets no requests over a link that is down, as %s", (kind) => {
    const parts = { traffic: "from: { a: 1/s }" };
    expect(failedSeconds(`{ name: lb, kind: ${kind}, in: [b] }`, CUT, parts)).toBeCloseTo(240, 0);
  });
});

describe("the capacity of hosts for 0.6/s each, with users at 1/s in b", () => {
  const limited = (kind: string, hosts: string): string =>
    `{ name: limited, kind: ${kind}, in: ${hosts}, hostCapacity: 0.6/s }`;

  it.each([
    [0.4, limited("loadBalancer", "[a, b]")],
    [0.4, `{ name: vip, kind: vrrp }, ${limited("nginx", "[a, b]")}`],
    [0.4, `{ name: gslb, kind: dns, prefer: [a] }, ${limited("loadBalancer", "[a, b, b]")}`],
    [0.4, limited("bgp, paths: nearest", "[a, b]")],
    [0, limited("loadBalancer", "[a, b, b]")],
    [0, `{ name: anycast, kind: bgp }, ${limited("loadBalancer", "[a, b]")}`],
    [0.5, `{ name: vip, kind: vrrp, hostCapacity: 0.5/s }, ${limited("loadBalancer", "[a, b]")}`],
  ])("loses %d of the requests behind %s", (fraction, chain) => {
    const { failed, sent } = totalsOf(runOf(chain));
    expect(failed / sent).toBeCloseTo(fraction, 2);
  });
});

describe("the zonal addresses of AWS", () => {
  const aws = (fields: string): string =>
    `{ name: nlb, kind: cloudLoadBalancer, provider: aws, ttl: 1m, ${fields} }`;
  const rtoOf = ({ failures }: Replication) =>
    failures.find(({ workload }) => workload.endsWith("/web"))?.rtoUs;
  const CHECK = "check: { every: 10s, timeout: 5s, failures: 2 }";

  it("lose the requests across a cut link, until their checks and the TTL have removed the zone", () => {
    const result = runOf(aws(`crossZone: true, targets: pods, ${CHECK}`), CUT);
    // Half of the users have the address of a. The checks take 15s to 25s, and then the answers expire evenly.
    expect(totalsOf(result).failed).toBeGreaterThan((15 + 30) / 2);
    expect(totalsOf(result).failed).toBeLessThan((30 + 30) / 2);
    expect(result.causes?.map(({ kind }) => kind)).toEqual(["deadTarget"]);
  });

  it.each(["", "{ name: gslb, kind: dns }, "])(
    "keep their users for the TTL after a shift, behind [%s]",
    (outer) => {
      const result = runOf(`${outer}${aws("targets: nodes")}`, CUT, {
        spec: ["actors: [{ name: oncall, at: 2m, do: [{ shiftTrafficFrom: a, duration: 20s }] }]"],
      });
      // The last of six groups of resolvers moves after 55s.
      expect(rtoOf(result)).toBe(75e6);
    },
  );
});

describe("a DNS name whose surviving centre has no ingress controller", () => {
  const proxy = app("proxy", { replicas: 1, pod: `nodeSelector: { ${ZONE}: a }` });

  it.each(["", "check: { service: web }"])("is not the cause, with the fields {%s}", (check) => {
    const chain = `{ name: gslb, kind: dns, ${check} }, { name: in, kind: ingress, workload: deployment/default/proxy }`;
    const result = runOf(chain, LOSE_A, { objects: [...webIn("b"), ...proxy], traffic: "from: { a: 1/s }" });
    expect(mainCauseOf(result)?.object).toBe("deployment/default/proxy");
  });
});

describe("a shift of traffic from an isolated centre, behind a TTL of 2m", () => {
  const ISOLATE_A = "{ kind: isolate, scope: { centre: a }, at: 2m }";
  const shifted = (fields: string, duration: string) =>
    runOf(`{ name: gslb, kind: dns, ttl: 2m, prefer: [a], ${fields} }`, ISOLATE_A, {
      horizon: "8m",
      spec: [`actors: [{ name: oncall, at: 2m, do: [{ shiftTrafficFrom: a, duration: ${duration} }] }]`],
    });

  it.each([
    [180, "", "1m"],
    [180, "stepsIncludeTtl: true", "1m"],
    [120, "", "2m"],
    [240, "stepsIncludeTtl: false", "2m"],
  ])("ends the outage after %d s, with the fields {%s} and a duration of %s", (seconds, fields, duration) => {
    const row = shifted(fields, duration).failures.find(({ workload }) => workload.endsWith("/web"));
    expect(row?.rtoUs).toBe(seconds * 1e6);
  });

  it("has the TTL as the last stage, and a shorter one as advice", () => {
    const result = shifted("", "1m");
    expect(result.failures[0]?.users?.at(-1)).toMatchObject({ stage: "name", fromUs: 60e6, toUs: 180e6 });
    expect(result.causes?.[0]?.facts?.shiftWaitsForTtl).toBe(true);
  });
});

describe("a DNS name whose record leads to a centre's nodes", () => {
  const failedWith = (nodes: number[]): number =>
    failedSeconds(
      "{ name: gslb, kind: dns, ttl: 1h, prefer: [a] }",
      "{ kind: power, scope: { node: a-w-0 }, at: 2m }",
      {
        nodes,
      },
    );

  it("fails its users when the last of them is lost, although the centre has power", () => {
    expect(failedWith([1, 1])).toBeGreaterThan(220);
    expect(failedWith([2, 1])).toBe(0);
  });
});
