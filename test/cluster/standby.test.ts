/** Two clusters: what users have of the second one while the first is gone. */
import { describe, expect, it } from "vitest";
import { present } from "../../src/base/assert.js";
import { MINUTE } from "../../src/base/units/time.js";
import type { ScenarioModel } from "../../src/cluster/model.js";
import { simulate } from "../../src/cluster/simulate.js";
import { clusterOf, studyOf } from "./scenarios.js";

function studyWith(failures: string, more = ""): ScenarioModel {
  return studyOf(`
apiVersion: seatrial.dev/v1alpha1
kind: Scenario
metadata: { name: standby }
spec:
  horizon: 20m
  topology:
    sites:
      - { name: metro, centres: [{ name: first, nodePools: [{ name: w, count: 2, allocatable: { cpu: "4", memory: 8Gi } }] }] }
      - { name: away, centres: [{ name: second }] }
  network: { standby: [second], entryFailover: 60s }
  workload:
    objects:
      - { apiVersion: apps/v1, kind: Deployment, metadata: { name: web }, spec: { replicas: 2, selector: { matchLabels: { app: web } }, template: { metadata: { labels: { app: web } }, spec: { containers: [{ name: c, image: c }] } } } }
      - { apiVersion: v1, kind: Service, metadata: { name: web }, spec: { selector: { app: web }, ports: [{ port: 80 }] } }
    traffic: [{ service: web, from: { first: 10/s } }]
${more}
  failures: [${failures}]`);
}

/** Share of the users' requests that is answered at a moment; moments are asked for in order. */
function answered(failures: string): (atMinutes: number) => number {
  const study = studyWith(failures);
  const { cluster } = clusterOf(study);
  expect(study.model.controlPlane.etcd.members.map(({ centre }) => centre)).toEqual([0, 0, 0]);
  return (atMinutes) => {
    cluster.sim.run(atMinutes * MINUTE);
    return cluster.traffic.successRate(0);
  };
}

describe("a second cluster that stands ready", () => {
  it("answers the users of the first once they are sent there, and sends them back when it is well", () => {
    const share = answered("{ kind: power, scope: { centre: first }, at: 5m, for: 5m }");
    expect([4.9, 5.9, 6.1, 10.5].map(share)).toEqual([1, 0, 1, 1]);
    // Back where pods run anew.
    expect(share(19)).toBe(1);
  });

  it("is nobody's concern while the first is well, and does not answer without power", () => {
    expect([5.1, 8].map(answered("{ kind: power, scope: { centre: second }, at: 5m }"))).toEqual([1, 1]);
    const both = "{ kind: power, scope: { all: [{ centre: first }, { centre: second }] }, at: 5m }";
    expect(answered(both)(8)).toBe(0);
  });

  it("answers users whose requests are reckoned by load, too", () => {
    const load = "    load: [{ of: deployment/default/web, cpu: 10ms, serviceTime: 10ms, concurrency: 8 }]";
    const { model, policies } = studyWith("{ kind: power, scope: { centre: first }, at: 5m }", load);
    const { metrics } = simulate(model, present(policies[0], "a study has a policy"), 0);
    const lost = metrics.find(({ metric }) => metric === "requestsLost")?.value;
    // 10 a second for a minute.
    expect(lost).toBeGreaterThan(550);
    expect(lost).toBeLessThan(650);
  });

  it("has nothing of the first one in its centre", () => {
    const study = (more: string) => () =>
      studyOf(`
apiVersion: seatrial.dev/v1alpha1
kind: Scenario
metadata: { name: standby }
spec:
  horizon: 20m
  topology: { sites: [{ name: m, centres: [{ name: a, nodePools: [{ name: w, count: 2, allocatable: { cpu: "4" } }] }, { name: b }] }] }
  ${more}`);
    expect(study("network: { standby: [a] }")).toThrow(/expected a centre without nodes of this cluster/);
    expect(study("network: { standby: [c] }")).toThrow(/a centre/);
    const inside = "network: { standby: [b] }\n  controlPlane: { etcd: { members: { a: 2, b: 1 } } }";
    expect(study(inside)).toThrow(/expected no process of this cluster in b.*etcd-b-0/s);
  });
});
