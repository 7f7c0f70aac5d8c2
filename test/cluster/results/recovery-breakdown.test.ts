/**
 * For each failure, a run splits two recovery times into stages: the time until users are served again, and
 * the time until all lost pods are replaced. These tests check that the stages add up to those totals.
 */
import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import type { StageSpan } from "../../../src/base/metrics/recovery-breakdown.ts";
import type { FailureRow, Replication } from "../../../src/base/metrics/replication.ts";
import { SECOND } from "../../../src/base/units/time.ts";
import { simulate } from "../../../src/cluster/simulate.ts";
import { nodePool, workloadOf } from "../../small-scenario.ts";
import { compiledOf, threeCentresScenario } from "../scenarios.ts";

function run({ model, policies }: ReturnType<typeof compiledOf>, replication = 0): Replication {
  const [policy] = policies;
  if (policy === undefined) throw new Error("a study has a policy");
  return simulate(model, policy, replication);
}

/**
 * Checks that the stages start at `startUs` and follow each other without gaps, and returns the time at which
 * the last one ends.
 */
function endOf(spans: readonly StageSpan[], startUs = 0): number {
  let at = startUs;
  for (const { fromUs, toUs } of spans) {
    expect(fromUs).toBe(at);
    expect(toUs).toBeGreaterThan(at);
    at = toUs;
  }
  return at;
}

const seconds = (spans: readonly StageSpan[] = []) =>
  Object.fromEntries(spans.map(({ stage, fromUs, toUs }) => [stage, Math.round((toUs - fromUs) / SECOND)]));

describe("the users and capacity breakdowns", () => {
  it("add up exactly to the RTO and the time to full capacity, under random failures", async () => {
    const scope = fc.constantFrom(
      "{ node: production-web-0 }",
      "{ node: remote-dr-web-1 }",
      "{ centre: production }",
      "{ centre: local-dr }",
      "{ site: metro }",
      "{ rack: production-r1 }",
    );
    const span = fc.constantFrom("", ", for: 5s", ", for: 50s", ", for: 4m");
    const failure = fc.oneof(
      fc.tuple(fc.constantFrom("power", "isolate"), scope, fc.integer({ min: 61, max: 420 }), span),
      fc.tuple(
        fc.constant("cut"),
        fc.constant("{ between: [production, remote-dr] }"),
        fc.integer({ min: 61, max: 420 }),
        span,
      ),
    );
    let recovered = 0;
    let restored = 0;
    await fc.assert(
      fc.property(fc.array(failure, { minLength: 1, maxLength: 3 }), (failures) => {
        const lines = failures.map(
          ([kind, where, at, until], index) =>
            `    - { name: f${index}, kind: ${kind}, scope: ${where}, at: ${at}s${until} }`,
        );
        const options = { nodes: 2, replicas: 6, tolerationSeconds: 20, horizon: "9m" };
        for (const row of run(threeCentresScenario(lines.join("\n"), options)).failures) {
          const startUs = row.outageAfterUs ?? 0;
          expect(endOf(row.users ?? [], startUs) - startUs).toBe(row.rtoUs ?? 0);
          expect(endOf(row.capacity?.spans ?? [])).toBe(row.capacity?.fullUs ?? 0);
          expect(row.capacity?.fullUs === null).toBe((row.capacity?.missingPods ?? 0) > 0);
          if ((row.rtoUs ?? 0) > 0) recovered++;
          if ((row.capacity?.fullUs ?? 0) > 0) restored++;
        }
      }),
      { numRuns: 12, seed: 10 },
    );
    expect(Math.min(recovered, restored)).toBeGreaterThan(4);
  });
});

/**
 * Returns a scenario in which one of three nodes loses power at minute 3. Each node runs one pod of a
 * StatefulSet and one of a Deployment, and both workloads receive traffic.
 */
function oneNodeLost(repaired: string): string {
  const workload = (kind: string, name: string): string => `
      - apiVersion: apps/v1
        kind: ${kind}
        metadata: { name: ${name} }
        spec:
          replicas: 3
          selector: { matchLabels: { app: ${name} } }
          template:
            metadata: { labels: { app: ${name} } }
            spec:
              topologySpreadConstraints:
                - { maxSkew: 1, topologyKey: kubernetes.io/hostname, whenUnsatisfiable: ScheduleAnyway, labelSelector: { matchLabels: { app: ${name} } } }
              containers: [{ name: c, image: c, resources: { requests: { cpu: 500m } } }]
      - { apiVersion: v1, kind: Service, metadata: { name: ${name} }, spec: { selector: { app: ${name} }, ports: [{ port: 80 }] } }`;
  return `
apiVersion: seatrial.dev/v1alpha1
kind: Scenario
metadata: { name: one-node }
spec:
  seed: "ledgers"
  warmUp: 1m
  horizon: 20m
  topology: { sites: [{ name: m, centres: [{ name: hall, nodePools: [{ name: w, count: 3, allocatable: { cpu: "4", memory: 8Gi } }] }] }] }
  workload:
    objects:${workload("StatefulSet", "queue")}${workload("Deployment", "site")}
    traffic: [{ service: default/queue, from: { hall: 10/s } }, { service: default/site, from: { hall: 10/s } }]
  failures: [{ name: plug, kind: power, scope: { node: hall-w-1 }, at: 3m${repaired} }]
`;
}

describe("users and capacity after the loss of a node", () => {
  const rowsOf = (replication: Replication) =>
    Object.fromEntries(replication.failures.map((row): [string, FailureRow] => [row.workload, row]));

  it("differ: users wait for the grace period, a Deployment's pod for its toleration, a StatefulSet's for its node", () => {
    const replication = run(compiledOf(oneNodeLost("")));
    const { "deployment/default/site": site, "statefulset/default/queue": queue } = rowsOf(replication);
    // The failure is noticed when the 50 s node monitor grace period ends. That period starts at the last
    // lease renewal, up to 10 s before the failure. The pod is then evicted after its default toleration of
    // 300 s.
    expect(seconds(site?.users).noticed).toBeGreaterThanOrEqual(40);
    expect(seconds(site?.users).noticed).toBeLessThanOrEqual(56);
    expect(seconds(site?.capacity?.spans).decided).toBe(300);
    expect(queue?.rtoUs).toBeLessThan(60 * SECOND);
    expect(queue?.capacity).toMatchObject({ lostPods: 1, missingPods: 1, fullUs: null, spans: [] });
    expect(replication.conditions).toMatchObject([
      {
        of: "statefulset/default/queue",
        condition: "notReplaced",
        cause: "waitsForNode",
        amount: 1,
        untilUs: null,
        detail: "hall-w-1",
      },
    ]);
  });

  it("include the repair as a stage if the pod had to wait for it", () => {
    const { "statefulset/default/queue": queue } = rowsOf(run(compiledOf(oneNodeLost(", for: 10m"))));
    const spans = queue?.capacity?.spans ?? [];
    expect(spans.map(({ stage }) => stage)).toEqual([
      "noticed",
      "decided",
      "repaired",
      "created",
      "scheduled",
      "started",
      "ready",
      "endpointsIn",
    ]);
    expect(spans.find(({ stage }) => stage === "repaired")?.toUs).toBe(600 * SECOND);
  });
});

describe("the users breakdown under a load model", () => {
  it("names the new pod of a called Service, and not an overload", () => {
    const service = (name: string) => ({
      apiVersion: "v1",
      kind: "Service",
      metadata: { name },
      spec: { selector: { app: name }, ports: [{ port: 80 }] },
    });
    const centre = (name: string) => ({ name, nodePools: [nodePool("app", 1)] });
    const spec = {
      warmUp: "1m",
      horizon: "10m",
      topology: { sites: [{ name: "city", centres: ["a", "b"].map(centre) }] },
      controlPlane: { managed: true },
      workload: {
        objects: [workloadOf("web", 2), service("web"), workloadOf("cart", 1), service("cart")],
        traffic: [{ service: "web", from: { city: "10/s" } }],
        calls: [{ from: "deployment/default/web", to: "cart" }],
        load: [{ of: "deployment/default/web", cpu: "1ms" }],
      },
      failures: [{ kind: "power", scope: { eachCentre: true }, at: "2m", separateRuns: true }],
    };
    const head = { apiVersion: "seatrial.dev/v1alpha1", kind: "Scenario", metadata: { name: "shop" } };
    const compiled = compiledOf(JSON.stringify({ ...head, spec }));
    const [slowest] = [0, 1]
      .flatMap((replication) => run(compiled, replication).failures)
      .sort((a, b) => (b.rtoUs ?? 0) - (a.rtoUs ?? 0));
    const { podsReady, load = 0 } = seconds(slowest?.users);
    expect(podsReady).toBeGreaterThan(300);
    expect(load).toBeLessThan(5);
  });
});
