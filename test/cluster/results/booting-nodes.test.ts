import { expect, it } from "vitest";
import { SECOND } from "../../../src/base/units/time.ts";
import { simulate } from "../../../src/cluster/simulate.ts";
import { compiledOf } from "../scenarios.ts";

it("does not call a node healthy if a slow monitor pass reaches it while it is still booting", () => {
  const pool = '[{ name: w, count: 30, allocatable: { cpu: "4", memory: 8Gi } }]';
  const { model, policies } = compiledOf(`
apiVersion: seatrial.dev/v1alpha1
kind: Scenario
metadata: { name: slow-pass }
spec:
  horizon: 15m
  kubelet: { boot: 20m }
  controlPlane: { managed: true, controllerManager: { kubeAPIQPS: 0.2, kubeAPIBurst: 1 } }
  topology: { regions: [{ name: r, zones: [{ name: a, nodePools: ${pool} }, { name: b, nodePools: ${pool} }] }] }
  failures: [{ kind: power, scope: { zone: a }, at: 6m, for: 10s }]
`);
  const [run] = policies.map((policy) => simulate(model, policy, 0, { events: true }));
  const late = run?.events.filter(({ kind, atUs }) => kind === "Node/Ready" && atUs > 500 * SECOND);
  expect(late?.length).toBeGreaterThan(0);
  expect(run?.conditions?.filter(({ condition }) => condition === "notReady")).toEqual([]);
});
