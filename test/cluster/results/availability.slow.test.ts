/** Compares long runs with random failures against closed-form availability. */
import { describe, expect, it } from "vitest";
import { simulate } from "../../../src/cluster/simulate.ts";
import { compiledOf } from "../scenarios.ts";

const DAYS = 3;
const RUNS = [0, 1, 2, 3];

/**
 * Simulates a one-node cluster for several days with the given recurring failure, and returns a function that
 * looks up a metric. To match the textbook formulas, pods are never evicted and start instantly.
 */
function longRun(failure: string, replication: number) {
  const compiled = compiledOf(`
apiVersion: seatrial.dev/v1alpha1
kind: Scenario
metadata: { name: long-run }
spec:
  horizon: ${DAYS}d
  topology: { sites: [{ name: m, centres: [{ name: a, nodePools: [{ name: w, count: 1, allocatable: { cpu: "4", memory: 8Gi } }] }] }] }
  controlPlane: { controllerManager: { nodeMonitorGracePeriod: 9000h } }
  kubelet: { boot: 0s, sandbox: 0s, imagePull: 0s, container: 0s, readiness: 0s }
  workload:
    objects:
      - { apiVersion: apps/v1, kind: DaemonSet, metadata: { name: web }, spec: { selector: { matchLabels: { app: web } }, template: { metadata: { labels: { app: web } }, spec: { containers: [{ name: c, image: c }] } } } }
      - { apiVersion: v1, kind: Service, metadata: { name: web }, spec: { selector: { app: web }, ports: [{ port: 80 }] } }
    traffic: [{ service: web, from: { a: 1/s } }]
  data: [{ of: etcd, writes: 1/s }]
  failures: [${failure}]`);
  const [policy] = compiled.policies;
  if (policy === undefined) throw new Error("a study has a policy");
  const { metrics } = simulate(compiled.model, policy, replication);
  return (metric: string): number => metrics.find((one) => one.metric === metric)?.value ?? Number.NaN;
}

function meanOf(runs: readonly number[]): { mean: number; halfWidth: number } {
  const mean = runs.reduce((sum, value) => sum + value, 0) / runs.length;
  const variance = runs.reduce((sum, value) => sum + (value - mean) ** 2, 0) / (runs.length - 1);
  // The tolerance is four standard errors on either side of the mean. The seed is fixed, so the test is not
  // flaky.
  return { mean, halfWidth: 4 * Math.sqrt(variance / runs.length) };
}

describe("availability over a long run", () => {
  it("of one machine is MTTF / (MTTF + MTTR)", () => {
    const randomTimes =
      "timeToFailure: { exponential: { mean: 54m } }, timeToRepair: { exponential: { mean: 6m } }";
    const runs = RUNS.map((replication) =>
      longRun(`{ kind: power, scope: { node: a-w-0 }, ${randomTimes} }`, replication)("availability"),
    );
    const { mean, halfWidth } = meanOf(runs);
    expect(halfWidth).toBeLessThan(0.06);
    expect(Math.abs(mean - 0.9)).toBeLessThan(halfWidth);
  });

  it("of two of three members is 3A² − 2A³", () => {
    const randomTimes =
      "timeToFailure: { exponential: { mean: 40m } }, timeToRepair: { exponential: { mean: 10m } }";
    const runs = RUNS.map(
      (replication) =>
        1 -
        longRun(
          `{ kind: crash, scope: { eachEtcdMember: true }, ${randomTimes} }`,
          replication,
        )("writesStopped") /
          (DAYS * 86_400),
    );
    const { mean, halfWidth } = meanOf(runs);
    const theory = 3 * 0.8 ** 2 - 2 * 0.8 ** 3;
    expect(halfWidth).toBeLessThan(0.08);
    expect(Math.abs(mean - theory)).toBeLessThan(halfWidth);
  });
});
