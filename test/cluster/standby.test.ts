/** Tests a standby cluster that serves users while the primary cluster is down. */

import { describe, expect, it } from "vitest";
import { present } from "../../src/base/assert.ts";
import { MINUTE } from "../../src/base/units/time.ts";
import type { ScenarioModel } from "../../src/cluster/model/model.ts";
import { simulate } from "../../src/cluster/simulate.ts";
import { expectRefusal } from "./refusal.ts";
import { clusterOf, compiledOf } from "./scenarios.ts";

function scenarioWith(failures: string, more = "", network = "entryFailover: 60s"): ScenarioModel {
  return compiledOf(`
apiVersion: seatrial.dev/v1alpha1
kind: Scenario
metadata: { name: standby }
spec:
  horizon: 20m
  topology:
    sites:
      - { name: metro, centres: [{ name: first, nodePools: [{ name: w, count: 2, allocatable: { cpu: "4", memory: 8Gi } }] }] }
      - { name: away, centres: [{ name: second }] }
  network: { standby: [second], ${network} }
  workload:
    objects:
      - { apiVersion: apps/v1, kind: Deployment, metadata: { name: web }, spec: { replicas: 2, selector: { matchLabels: { app: web } }, template: { metadata: { labels: { app: web } }, spec: { containers: [{ name: c, image: c }] } } } }
      - { apiVersion: v1, kind: Service, metadata: { name: web }, spec: { selector: { app: web }, ports: [{ port: 80 }] } }
    traffic: [{ service: web, from: { first: 10/s } }]
${more}
  failures: [${failures}]`);
}

/**
 * Starts a cluster with these failures, and returns a function that gives the request success rate at a given
 * minute. That function advances the simulation, so call it with increasing times.
 */
function successRateUnder(failures: string, network?: string): (atMinutes: number) => number {
  const compiled = scenarioWith(failures, "", network);
  const { cluster } = clusterOf(compiled);
  expect(compiled.model.controlPlane.etcd.members.map(({ centre }) => centre)).toEqual([0, 0, 0]);
  return (atMinutes) => {
    cluster.sim.run(atMinutes * MINUTE);
    return cluster.traffic.successRate(0);
  };
}

describe("a standby cluster", () => {
  it("serves the primary's users after the failover, until they fail back", () => {
    const successRateAt = successRateUnder("{ kind: power, scope: { centre: first }, at: 5m, for: 5m }");
    expect([4.9, 5.9, 6.1, 10.5].map(successRateAt)).toEqual([1, 0, 1, 1]);
    // The users are back on the primary, whose pods have restarted.
    expect(successRateAt(19)).toBe(1);
  });

  it("has no effect while the primary is healthy, and serves nothing without power", () => {
    expect([5.1, 8].map(successRateUnder("{ kind: power, scope: { centre: second }, at: 5m }"))).toEqual([
      1, 1,
    ]);
    const both = "{ kind: power, scope: { all: [{ centre: first }, { centre: second }] }, at: 5m }";
    expect(successRateUnder(both)(8)).toBe(0);
  });

  it("does not need the primary's ingress controller", () => {
    const network =
      "entryPoints: [{ name: dns, kind: dns }, { name: in, kind: ingress, workload: deployment/default/web }]";
    expect(successRateUnder("{ kind: power, scope: { centre: first }, at: 5m }", network)(15)).toBe(1);
  });

  it("also serves users under the load model", () => {
    const load = "    load: [{ of: deployment/default/web, cpu: 10ms, serviceTime: 10ms, concurrency: 8 }]";
    const { model, policies } = scenarioWith("{ kind: power, scope: { centre: first }, at: 5m }", load);
    const { metrics } = simulate(model, present(policies[0], "a study has a policy"), 0);
    const lost = metrics.find(({ metric }) => metric === "requestsLost")?.value;
    // Users send 10 requests per second and the failover takes 60 s, so about 600 requests are lost.
    expect(lost).toBeGreaterThan(550);
    expect(lost).toBeLessThan(650);
  });

  it("must be in a centre without nodes or processes of the primary", () => {
    const study = (more: string) => () =>
      compiledOf(`
apiVersion: seatrial.dev/v1alpha1
kind: Scenario
metadata: { name: standby }
spec:
  horizon: 20m
  topology: { sites: [{ name: m, centres: [{ name: a, nodePools: [{ name: w, count: 2, allocatable: { cpu: "4" } }] }, { name: b }] }] }
  ${more}`);
    expectRefusal(study("network: { standby: [a] }"), "standby[0]");
    expectRefusal(study("network: { standby: [c] }"), "standby[0]");
    const inside = "network: { standby: [b] }\n  controlPlane: { etcd: { members: { a: 2, b: 1 } } }";
    expectRefusal(study(inside), "spec.controlPlane");
    expect(study(inside)).toThrow("etcd-b-0");
  });
});
