/**
 * Differential tests on random clusters. The load model and the node autoscalers cache their results for
 * speed. They must give the same results as reference implementations that recompute everything each time.
 */
import { describe, expect, it, vi } from "vitest";
import type { Replication } from "../../../src/base/metrics/replication.ts";
import type { ScenarioModel } from "../../../src/cluster/model/model.ts";
import { simulate } from "../../../src/cluster/simulate.ts";
import { RandomStreams } from "../../../src/engine/random.ts";
import { compiledOf } from "../scenarios.ts";

// Sharing results between similar queues is an approximation, which calls-reference.slow.test.ts bounds. Without it,
// all other reuse must be exact.
vi.mock("../../../src/cluster/load/rules/queue-outcome.ts", async (importOriginal) => ({
  ...(await importOriginal<object>()),
  isSimilarState: () => false,
}));

const RUNS = Number(process.env.SEATRIAL_DIFFERENTIAL_RUNS ?? 1);

/** Returns the random choices for one fuzz run. */
function randomOf(kind: string, run: number) {
  const stream = new RandomStreams(`elasticity-twin/${kind}`).stream(String(run));
  return {
    below: (bound: number): number => stream.below(bound),
    pick: <T>(...values: readonly T[]): T => values[stream.below(values.length)] as T,
  };
}

type RandomChoices = ReturnType<typeof randomOf>;

function scenarioOf(spec: object): ScenarioModel {
  const head = { apiVersion: "seatrial.dev/v1alpha1", kind: "Scenario", metadata: { name: "differential" } };
  return compiledOf(
    JSON.stringify({ ...head, spec: { controlPlane: { etcd: { members: { a: 1 } } }, ...spec } }),
  );
}

function deployment(name: string, namespace: string, replicas: number, resources: object, more: object = {}) {
  const labels = { app: name };
  const spec = { containers: [{ name, image: name, resources }], ...more };
  return {
    apiVersion: "apps/v1",
    kind: "Deployment",
    metadata: { name, namespace },
    spec: { replicas, selector: { matchLabels: labels }, template: { metadata: { labels }, spec } },
  };
}

function failuresOf({ below, pick }: RandomChoices, minutes: number): object[] {
  return Array.from({ length: below(3) }, () => ({
    kind: pick("power", "isolate"),
    scope: pick<object>({ centre: "b" }, { node: "a-web-0" }, { node: "b-web-1" }),
    at: `${60 + below(minutes * 30)}s`,
    for: `${10 + below(minutes * 30)}s`,
  }));
}

/**
 * Simulates a scenario with the optimised and the reference implementation, and asserts that the results are
 * equal.
 */
function simulateBoth({ model, policies: [policy] }: ScenarioModel, run: number): Replication {
  if (policy === undefined) throw new Error("a study has a policy");
  const fast = simulate(model, policy, run, { events: true });
  const reference = simulate(model, policy, run, { events: true, reference: true });
  expect({ ...fast, steps: 0, etcdSteps: 0 }, `run ${run}`).toEqual({ ...reference, steps: 0, etcdSteps: 0 });
  return fast;
}

/**
 * Builds a random scenario for the load model. Pods with and without CPU limits share small nodes. Two
 * Services select the same pods, and their clients may have different timeouts.
 */
function loadScenarioOf(random: RandomChoices): ScenarioModel {
  const { below, pick } = random;
  const nodePools = (cpu: string) => [{ name: "web", count: 2, allocatable: { cpu, memory: "16Gi" } }];
  const limits = () => pick<object>({}, { limits: { cpu: "1" } }, { limits: { cpu: "1500m" } });
  const services = { web: "web", also: "web", api: "api" };
  return scenarioOf({
    horizon: "6m",
    topology: {
      sites: [
        {
          name: "metro",
          centres: [
            { name: "a", nodePools: nodePools("2") },
            { name: "b", nodePools: nodePools(pick("2", "3")) },
          ],
        },
      ],
    },
    failures: failuresOf(random, 6),
    workload: {
      objects: [
        ...["web", "api"].map((name) =>
          deployment(name, "default", 2 + below(4), { requests: { cpu: "500m" }, ...limits() }),
        ),
        ...Object.entries(services).map(([name, app]) => ({
          apiVersion: "v1",
          kind: "Service",
          metadata: { name },
          spec: { selector: { app }, ports: [{ port: 80 }] },
        })),
      ],
      traffic: Object.keys(services).map((service) => ({
        service,
        from: { a: `${5 + below(100)}/s`, b: "5/s" },
        shape: pick<object>(
          {},
          { daily: { peak: 3, at: "3m" } },
          {
            steps: [
              { at: "2m", times: 4 },
              { at: "4m", times: 0.5 },
            ],
          },
        ),
        timeout: pick("100ms", "1s", "5s"),
        retries: below(2),
      })),
      load: [
        { of: "deployment/default/*", cpu: "20ms", serviceTime: pick("20ms", "90ms"), queue: pick(5, 50) },
      ],
    },
  });
}

/**
 * Builds a random scenario for a node autoscaler. It tends to have long periods in which nothing changes,
 * because pods cannot be evicted or scheduled, or because requested machines never arrive.
 */
function scalingScenarioOf(random: RandomChoices, nodes: object): ScenarioModel {
  const { below, pick } = random;
  const pool = (name: string, cpu: string) => ({
    name,
    count: 2 + below(2),
    min: below(2),
    max: 3 + below(4),
    stock: pick(3, 9),
    price: 1 + below(3),
    allocatable: { cpu, memory: "16Gi" },
  });
  const centres = ["a", "b"].map((name) => ({ name, nodePools: [pool("web", pick("2", "4", "8"))] }));
  const apps = [
    ["web", "default"],
    ["api", "default"],
    ["dns", "kube-system"],
  ] as const;
  const apart = (app: string) => {
    const term = { topologyKey: "kubernetes.io/hostname", labelSelector: { matchLabels: { app } } };
    return { affinity: { podAntiAffinity: { requiredDuringSchedulingIgnoredDuringExecution: [term] } } };
  };
  const spread = (app: string) => {
    const rule = {
      maxSkew: 1,
      topologyKey: "topology.kubernetes.io/zone",
      whenUnsatisfiable: "DoNotSchedule",
    };
    return { topologySpreadConstraints: [{ ...rule, labelSelector: { matchLabels: { app } } }] };
  };
  return scenarioOf({
    horizon: "50m",
    topology: { sites: [{ name: "metro", centres }] },
    autoscaling: { nodes: { provisioning: pick("30s", "2m"), ...nodes } },
    failures: failuresOf(random, 50),
    workload: {
      objects: [
        ...apps.map(([name, namespace]) =>
          deployment(
            name,
            namespace,
            1 + below(4),
            { requests: { cpu: pick("200m", "900m", "1900m") } },
            pick<object>({}, apart(name), spread(name)),
          ),
        ),
        {
          apiVersion: "policy/v1",
          kind: "PodDisruptionBudget",
          metadata: { name: "web" },
          spec: { maxUnavailable: pick(0, 1, 3), selector: { matchLabels: { app: "web" } } },
        },
      ],
      rollouts: Array.from({ length: 1 + below(4) }, () => ({
        at: `${60 + below(1_800)}s`,
        deployment: pick("default/web", "default/api"),
        change: { replicas: pick(0, 1, 3, 8, 14) },
      })),
    },
  });
}

describe("reuse of earlier results", () => {
  it("gives the same response times as recomputing every pod's queue in every step", () => {
    for (let run = 0; run < RUNS; run++) {
      const { metrics } = simulateBoth(loadScenarioOf(randomOf("load", run)), run);
      expect(metrics.some(({ metric }) => metric === "responseTimeP99")).toBe(true);
    }
  });

  it.each([
    [
      "the Cluster Autoscaler",
      ({ pick }: RandomChoices) => ({
        scanInterval: "30s",
        scaleDown: { unneededTime: pick("1m", "10m"), delayAfterAdd: pick("1m", "10m") },
      }),
    ],
    [
      "Karpenter",
      ({ pick }: RandomChoices) => ({
        by: "karpenter",
        disruption: { budget: "50%", consolidateAfter: pick("0s", "7m") },
      }),
    ],
  ])("lets %s take the same actions at the same times as when it runs every pass", (name, nodesOf) => {
    let scalings = 0;
    for (let run = 0; run < RUNS; run++) {
      const random = randomOf(name, run);
      const { metrics } = simulateBoth(scalingScenarioOf(random, nodesOf(random)), run);
      scalings += metrics.find(({ metric }) => metric === "nodeScalings")?.value ?? 0;
    }
    expect(scalings, "the runs include enough node scaling to be meaningful").toBeGreaterThan(2 * RUNS);
  });
});
