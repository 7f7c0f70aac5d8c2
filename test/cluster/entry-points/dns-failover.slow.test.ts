/** Tests DNS names whose health checks request a Service, and their rules for failover and failback. */

import { describe, expect, it } from "vitest";
import { present } from "../../../src/base/assert.ts";
import { HOUR, MINUTE, SECOND } from "../../../src/base/units/time.ts";
import { simulate } from "../../../src/cluster/simulate.ts";
import { rankCauses } from "../../../src/report/causes.ts";
import { expectRefusal } from "../refusal.ts";
import { app, READINESS } from "../requests/runs.ts";
import { clusterOf, compiledOf } from "../scenarios.ts";

const CENTRES = ["a", "b", "far"];
const inCentre = (name: string): string => `nodeSelector: { topology.kubernetes.io/zone: ${name} }`;
const ONE_IN_EACH =
  "topologySpreadConstraints: [{ maxSkew: 1, topologyKey: topology.kubernetes.io/zone, whenUnsatisfiable: DoNotSchedule, labelSelector: { matchLabels: { app: web } } }]";
const WEB = app("web", { replicas: 3, pod: ONE_IN_EACH });
const LOCAL_WEB = app("web", { replicas: 3, pod: ONE_IN_EACH, service: "trafficDistribution: PreferClose" });
const db = (centre: string): string[] => app("db", { replicas: 1, pod: inCentre(centre) });
const DEEP = "check: { service: web }";
const ISOLATE_B = "{ kind: isolate, scope: { centre: b }, at: 2m, for: 3m }";
const STOP_DB =
  "{ name: stop, at: 2m, do: [{ scale: { of: deployment/default/db, replicas: 0 } }, { wait: 3m }, { scale: { of: deployment/default/db, replicas: 1 } }] }";

interface Parts {
  /** Further fields of the DNS name, whose TTL is 60 s. */
  readonly dns: string;
  readonly behind?: string;
  readonly objects?: readonly string[];
  readonly calls?: string;
  readonly failures?: string;
  readonly actors?: string;
  readonly more?: string;
}

function scenario(parts: Parts) {
  const { dns, behind = "", objects = [...LOCAL_WEB, ...db("a")], failures = "", actors = "" } = parts;
  const { calls = "{ from: deployment/default/web, to: db }", more = "" } = parts;
  const [a, b, far] = CENTRES.map(
    (name) => `{ name: ${name}, nodePools: [{ name: w, count: 1, allocatable: { cpu: "8", memory: 8Gi } }] }`,
  );
  return compiledOf(`
apiVersion: seatrial.dev/v1alpha1
kind: Scenario
metadata: { name: dns }
spec:
  warmUp: 1m
  horizon: 12m
  topology: { sites: [{ name: city, centres: [${a}, ${b}] }, { name: remote, centres: [${far}] }] }
  controlPlane: { etcd: { members: { a: 1, b: 1, far: 1 } } }
  network: { entryPoints: [{ name: gslb, kind: dns, ttl: 60s, ${dns} }, ${behind}] }
  failures: [${failures}]
  actors: [${actors}]
  workload:
    objects: [${objects.join(", ")}]
    traffic: [{ service: default/web, from: { city: 100/s } }]
    calls: [${calls}]
  ${more}`);
}

/** The functions advance the simulation, so call them with increasing times. */
function started(parts: Parts) {
  const { cluster } = clusterOf(scenario(parts), 0, false);
  /** Returns the centres at which the users of each centre enter, such as `a a+b far`. */
  const entriesAt = (minutes: number): string => {
    cluster.sim.run(Math.round(minutes * MINUTE));
    const namesOf = (home: number) => cluster.traffic.entriesOf(home).map(({ centre }) => CENTRES[centre]);
    return CENTRES.map((_, home) => namesOf(home).join("+") || "-").join(" ");
  };
  return { cluster, entriesAt };
}

function resultOf(parts: Parts, replication = 0) {
  const { model, policies } = scenario(parts);
  return simulate(model, present(policies[0], "a study has a policy"), replication);
}

describe("a health check that requests a Service", () => {
  it("moves the users of an isolated centre after three checks and one TTL", () => {
    const pg = [
      `{ apiVersion: apps/v1, kind: StatefulSet, metadata: { name: pg }, spec: { replicas: 3, serviceName: pg, selector: { matchLabels: { app: pg } }, template: { metadata: { labels: { app: pg } }, spec: { containers: [{ name: c, image: pg }], ${ONE_IN_EACH.replace("web", "pg")} } } } }`,
      "{ apiVersion: v1, kind: Service, metadata: { name: pg }, spec: { selector: { app: pg, spilo-role: master }, ports: [{ port: 80 }] } }",
    ];
    const parts = {
      objects: [...WEB, ...pg],
      calls: "{ from: deployment/default/web, to: pg, probes: [readiness] }",
      failures: "{ kind: isolate, scope: { centre: b }, at: 2m }",
      more: "applications: { rules: [{ of: statefulset/default/pg, profile: patroni, primaryIn: [a] }] }",
    };
    const rtoOf = (dns: string, replication = 0) =>
      resultOf({ ...parts, dns }, replication).failures.find(({ workload }) => workload.endsWith("/web"))
        ?.rtoUs;
    expect(rtoOf("")).toBeNull();
    for (const replication of [0, 1, 2]) {
      // The third check starts after 20 to 30 s, and times out after 4 s. The last 1 % of the users does not count.
      expect(rtoOf(DEEP, replication), `replication ${replication}`).toBeGreaterThan(82 * SECOND);
      expect(rtoOf(DEEP, replication), `replication ${replication}`).toBeLessThan(95 * SECOND);
    }
  });

  it.each([
    ["2s", "the status", { actors: STOP_DB }],
    ["4s", "a connection", { failures: "{ kind: power, scope: { centre: b }, at: 2m }" }],
  ])("waits %s for %s, unless it has a timeout", (timeout, _, parts) => {
    const courseOf = (check: string) => {
      const { entriesAt } = started({
        ...parts,
        dns: `check: { service: web, ${check} }, whenAllUnhealthy: { fallback: far }`,
      });
      return Array.from({ length: 90 }, (_, second) => entriesAt(2 + second / 60));
    };
    expect(courseOf("")).toEqual(courseOf(`timeout: ${timeout}`));
    expect(courseOf("")).not.toEqual(courseOf("timeout: 3s"));
  });

  it("sends the users back when the centre serves again", () => {
    const { entriesAt } = started({ dns: DEEP, failures: ISOLATE_B });
    expect([2.3, 3, 4, 5.3, 9].map(entriesAt)).toEqual([
      "a b far",
      "a a+b far",
      "a a far",
      "a a far",
      "a b far",
    ]);
  });

  it("empties a centre within one TTL, even if the record changes again in that time", () => {
    // The users of a are sent to far by 2m 34s, and to b once that passes a check after 2m 42s.
    const cut = (centre: string, rest: string) =>
      `{ name: cut-${centre}, kind: linkDown, scope: { between: [${centre}, far] }, at: 2m, ${rest} }`;
    const { entriesAt } = started({
      dns: "check: { service: web, successes: 1 }",
      objects: [...LOCAL_WEB, ...db("far")],
      failures: `${cut("a", "for: 5m")}, ${cut("b", "for: 42s")}`,
    });
    const usersOfA = (minutes: number) => entriesAt(minutes).split(" ")[0];
    expect([2.65, 3.2, 3.6, 4.3].map(usersOfA)).toEqual(["a+far", "a+b+far", "b+far", "b"]);
  });

  it.each([
    ["20%", "a b far"],
    ["90%", "a a far"],
  ])("counts a call that %s of the requests make by that fraction", (fraction, entries) => {
    const calls = `{ from: deployment/default/web, to: db, fraction: ${fraction} }`;
    expect(started({ dns: DEEP, calls, failures: ISOLATE_B }).entriesAt(4.9)).toBe(entries);
  });

  it.each([
    "",
    "{ name: lb, kind: loadBalancer }",
    "{ name: lb, kind: nginx }",
    "{ name: lb, kind: cloudLoadBalancer, provider: aws, in: [a] }",
  ])("can request a Service without traffic of its own, through [%s]", (behind) => {
    const dns = "check: { service: db }, whenAllUnhealthy: noAddress";
    const { entriesAt } = started({ dns, behind, actors: STOP_DB });
    const [before, during, after] = [1.9, 4.9, 10].map(entriesAt);
    expect(before).not.toContain("-");
    expect([during, after]).toEqual(["- - -", before]);
  });

  it("stops checking while the success rates are constant", () => {
    const calls = "{ from: deployment/default/web, to: db, fraction: 20% }";
    const actors = "{ name: stop, at: 2m, do: [{ scale: { of: deployment/default/db, replicas: 0 } }] }";
    const { cluster } = started({ dns: DEEP, calls, actors });
    cluster.sim.run(20 * MINUTE);
    const { outcomes } = cluster.traffic;
    const walk = outcomes.walk.bind(outcomes);
    let walks = 0;
    outcomes.walk = (...path) => {
      walks++;
      return walk(...path);
    };
    cluster.sim.run(HOUR);
    expect(walks).toBe(0);
  });

  it("gives the standby's address before the standby is ready, as in the published Route 53 drill", () => {
    const [primary = "", service = ""] = app("web", {
      pod: inCentre("a"),
      service: "type: NodePort, externalTrafficPolicy: Local",
    });
    const [standby = ""] = app("web", {
      replicas: 0,
      pod: inCentre("far"),
      container: READINESS.replace("periodSeconds: 5", "periodSeconds: 1, initialDelaySeconds: 110"),
    });
    const { cluster, entriesAt } = started({
      dns: `in: [a], ${DEEP}, whenAllUnhealthy: { fallback: far }`,
      objects: [primary, standby.replace("name: web", "name: standby"), service, ...db("b")],
      actors:
        "{ name: drill, at: 2m, do: [{ scale: { of: deployment/default/web, replicas: 0 } }, { scale: { of: deployment/default/standby, replicas: 2 } }] }",
    });
    const stateAt = (minutes: number) => [entriesAt(minutes), cluster.traffic.successRate(0)];
    expect([1.9, 2.2, 3.7, 4.2].map(stateAt)).toEqual([
      ["a a a", 1],
      ["a a a", 0],
      ["far far far", 0],
      ["far far far", 1],
    ]);
  });
});

describe("a DNS name whose centres are all unhealthy", () => {
  it.each([
    ["", "a b far"],
    ["prefer: [b]", "b b b"],
    ["whenAllUnhealthy: { fallback: remote }", "far far far"],
    ["whenAllUnhealthy: noAddress", "- - -"],
  ])("follows the rule [%s]", (rule, entries) => {
    expect(started({ dns: `${DEEP}, ${rule}`, actors: STOP_DB }).entriesAt(4.9)).toBe(entries);
  });

  it("is blamed only for the requests that a centre could have served", () => {
    const { causes = [] } = resultOf({ dns: `${DEEP}, whenAllUnhealthy: noAddress`, actors: STOP_DB });
    const [first, second] = rankCauses([{ replication: 0, causes }]);
    expect([first?.objects, second?.kind]).toEqual([["deployment/default/db"], "noHealthyCentre"]);
    // Three checks pass within 30 s, and then the negative answers expire over the TTL.
    expect(second?.worst.fromUs).toBeGreaterThan(5 * MINUTE);
    expect(second?.worst.durationUs).toBeGreaterThan(70 * SECOND);
    expect(second?.worst.durationUs).toBeLessThan(91 * SECOND);
  });

  it("is not blamed for cached answers while it names a fallback that works", () => {
    const parts = {
      objects: [...LOCAL_WEB, ...db("a")],
      calls: "{ from: deployment/default/web, to: db, fraction: 90% }",
      failures: "{ kind: power, scope: { centre: a }, at: 2m }",
    };
    const isBlamed = (rule: string) =>
      resultOf({ ...parts, dns: `${DEEP}, ${rule}` }).causes?.some(({ kind }) => kind === "noHealthyCentre");
    expect(["", "whenAllUnhealthy: { fallback: far }"].map(isBlamed)).toEqual([true, false]);
  });

  it("blames what the surviving centres lack, and not the centre to which it fails open", () => {
    const failures = "{ kind: power, scope: { centre: a }, at: 2m }";
    const { causes = [] } = resultOf({ dns: DEEP, failures });
    expect(causes.filter(({ ongoing }) => ongoing).map(({ object }) => object)).toEqual([
      "deployment/default/db",
    ]);
  });
});

describe("an active-passive DNS name", () => {
  const objects = [...LOCAL_WEB, ...db("far")];

  it("sends all users to the preferred site, and to the nearest centre in it", () => {
    const { entriesAt } = started({ dns: `${DEEP}, prefer: [city]`, objects, failures: ISOLATE_B });
    expect([1, 4].map(entriesAt)).toEqual(["a b a", "a a a"]);
  });

  it("is the only setting that the advice names for users who enter at a lost centre", () => {
    const failures = "{ kind: power, scope: { centre: a }, at: 2m }";
    expect(rankCauses([resultOf({ dns: "prefer: [a]", objects, failures })])[0]).toMatchObject({
      kind: "entryFailover",
      setting: "",
      remedy: expect.stringContaining("network.entryPoints"),
    });
  });

  it("follows a shift of the traffic, and its end, over the TTL", () => {
    const actors =
      "{ name: shift, at: 2m, do: [{ shiftTrafficFrom: a }, { wait: 2m }, { restoreTrafficTo: a }] }";
    const { entriesAt } = started({ dns: `${DEEP}, prefer: [a, far]`, objects, actors });
    expect([1.9, 2.5, 3.1, 4.5, 5.1].map(entriesAt)).toEqual([
      "a a a",
      "a+far a+far a+far",
      "far far far",
      "a+far a+far a+far",
      "a a a",
    ]);
  });
});

describe("manual failback", () => {
  const dns = `${DEEP}, failback: manual`;
  const restoreAt = (time: string): string => `{ name: back, at: ${time}, do: [{ restoreTrafficTo: city }] }`;

  it.each([
    [DEEP, ISOLATE_B],
    ["check: {}", ISOLATE_B.replace("isolate", "power")],
  ])("keeps users away until restoreTrafficTo, and returns them over the TTL, with %s", (check, failures) => {
    const { entriesAt } = started({ dns: `${check}, failback: manual`, failures, actors: restoreAt("10m") });
    expect([9.9, 10.5, 11.1].map(entriesAt)).toEqual(["a a far", "a a+b far", "a b far"]);
  });

  it("uses a centre that was restored too early as soon as it is healthy", () => {
    const { entriesAt } = started({ dns, failures: ISOLATE_B, actors: restoreAt("4m") });
    expect([4.9, 9].map(entriesAt)).toEqual(["a a far", "a b far"]);
  });

  it("holds back no centre after a failure that all of them share", () => {
    const { entriesAt } = started({ dns: `${dns}, whenAllUnhealthy: noAddress`, actors: STOP_DB });
    expect([4.9, 8].map(entriesAt)).toEqual(["- - -", "a b far"]);
  });

  it("is named as the cause if the remaining centre fails too", () => {
    const result = resultOf({
      dns: `in: [a, b], ${dns}`,
      objects: [...LOCAL_WEB, ...db("far")],
      failures: `${ISOLATE_B}, { kind: power, scope: { centre: a }, at: 8m }`,
    });
    expect(rankCauses([result])[0]).toMatchObject({
      kind: "manualFailback",
      remedy: expect.stringContaining("restoreTrafficTo"),
    });
  });
});

describe("the fields of a DNS name", () => {
  it.each([
    [{ dns: "check: { service: wep }" }, "check.service"],
    [{ dns: "in: [a, b], prefer: [far]" }, "prefer[0]"],
    [{ dns: "prefer: [city, a]" }, "prefer[1]"],
    [{ dns: "whenAllUnhealthy: { fallback: moon }" }, "fallback"],
    [{ dns: "whenAllUnhealthy: far" }, "whenAllUnhealthy"],
    [{ dns: "in: [a], failback: manual" }, "failback"],
    [{ dns: "", behind: `{ name: lb, kind: loadBalancer, ${DEEP} }` }, "[1].check.service"],
    [{ dns: "", behind: "{ name: lb, kind: bgp, failback: manual }" }, "[1].failback"],
  ])("are refused in %j", (parts, path) => {
    expectRefusal(() => scenario(parts), path);
  });
});
