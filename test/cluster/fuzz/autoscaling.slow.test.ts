/**
 * Fuzzes clusters with load and autoscalers, and checks every invariant after every event under random
 * failures and traffic.
 */
import { range } from "d3-array";
import { describe, expect, it } from "vitest";
import type { ScenarioModel } from "../../../src/cluster/model/model.ts";
import { RandomStreams } from "../../../src/engine/random.ts";
import { clusterOf, compiledOf } from "../scenarios.ts";

/** These have both node autoscalers, each kind of failure, a scaling to zero (5) and memory pressure (24). */
const COVERING_SEEDS = [4, 5, 7, 8, 11, 24];
/** `npm run nightly` sets a number of consecutive seeds. */
const SEEDS =
  process.env.SEATRIAL_FUZZ_RUNS === undefined
    ? COVERING_SEEDS
    : range(Number(process.env.SEATRIAL_FUZZ_RUNS) / 5);
const FUZZ_RUNS = SEEDS.length;

const FAILURES = [
  "kind: power, scope: { centre: beta }",
  "kind: power, scope: { node: alpha-web-0 }",
  "kind: isolate, scope: { node: beta-web-1 }",
  "kind: isolate, scope: { centre: beta }",
  "kind: linkDown, scope: { between: [alpha, beta] }",
  "kind: crash, scope: { controllerManager: alpha }",
  "kind: notReady, scope: { node: alpha-web-1 }",
] as const;

function autoscalingScenario(seed: number): ScenarioModel {
  const random = new RandomStreams("elastic-lives").stream(String(seed));
  const pick = <T>(values: readonly T[]): T => values[random.below(values.length)] as T;
  const min = 1 + random.below(3);
  const max = min + random.below(12);
  const pool = (name: string): string =>
    `{ name: ${name}, nodePools: [{ name: web, count: 2, min: ${random.below(3)}, max: ${2 + random.below(5)}, price: 0.${1 + random.below(9)}, allocatable: { cpu: "4", memory: 4Gi } }] }`;
  const failures = Array.from({ length: random.below(4) }, () => {
    const at = 120 + random.below(600);
    return `    - { ${pick(FAILURES)}, at: ${at}s, for: ${10 + random.below(600)}s }`;
  });
  const by = pick([
    "scanInterval: 10s, scaleDown: { unneededTime: 2m, delayAfterAdd: 2m }",
    "by: karpenter, disruption: { budget: 50% }",
  ]);
  const shape = pick([
    "steps: [{ at: 3m, times: 3 }, { at: 12m, times: 0.2 }]",
    "bursts: { every: 4m, for: 90s, times: 5 }",
    "daily: { peak: 4, at: 10m }",
    "steps: [{ at: 4m, times: 0 }, { at: 10m, times: 4 }]",
  ]);
  const behavior = pick([
    "",
    "behavior: { scaleDown: { stabilizationWindowSeconds: 30, policies: [{ type: Pods, value: 2, periodSeconds: 60 }] } }",
  ]);
  // In about a third of the runs, the HorizontalPodAutoscaler may scale to zero. It then uses an external
  // metric, the number of waiting requests.
  const isZero = random.below(3) === 0;
  const metrics = isZero
    ? 'metrics: [{ type: External, external: { metric: { name: waiting }, target: { type: AverageValue, averageValue: "20" } } }]'
    : "";
  return compiledOf(
    `
apiVersion: seatrial.dev/v1alpha1
kind: Scenario
metadata: { name: elastic-${seed} }
spec:
  seed: "elastic-${seed}"
  horizon: 25m
  topology: { sites: [{ name: metro, centres: [${pool("alpha")}, ${pool("beta")}] }] }
  controlPlane: { etcd: { members: { alpha: 3 } }, apiServers: { alpha: 1 }, featureGates: { HPAScaleToZero: ${isZero} } }
  workload:
    manifests: [objects.yaml]
    traffic:
      - { service: web, from: { alpha: ${min * (10 + random.below(25))}/s, beta: 5/s }, shape: { ${shape} }, timeout: ${pick(["1s", "5s"])}, retries: ${random.below(4)} }
    load: [{ of: deployment/default/web, cpu: 20ms, ${pick(["queue: 50, ", ""])}memory: ${pick(["200Mi", "1100Mi", "2020Mi"])}, memoryPerRequest: ${pick(["0", "2Mi"])} }]
  autoscaling: { horizontal: { downscaleStabilization: 1m }, metrics: [{ name: waiting, type: waiting, service: default/web }], nodes: { provisioning: { logNormal: { median: 60s, p99: 5m } }, ${by} } }
  failures:${failures.length === 0 ? " []" : `\n${failures.join("\n")}`}
`,
    { "objects.yaml": objects(min, isZero ? 0 : min, max, `${behavior}\n  ${metrics}`) },
  );
}

const objects = (replicas: number, min: number, max: number, more: string): string => `
apiVersion: apps/v1
kind: Deployment
metadata: { name: web }
spec:
  replicas: ${replicas}
  selector: { matchLabels: { app: web } }
  template:
    metadata: { labels: { app: web } }
    spec:
      terminationGracePeriodSeconds: 5
      containers:
        - name: web
          image: web
          resources: { requests: { cpu: "1", memory: 256Mi }, limits: { cpu: "1", memory: 3Gi } }
          readinessProbe: { httpGet: { path: /, port: 80 }, periodSeconds: 5 }
          livenessProbe: { httpGet: { path: /, port: 80 }, periodSeconds: 10, timeoutSeconds: 3 }
---
apiVersion: v1
kind: Service
metadata: { name: web }
spec: { selector: { app: web }, ports: [{ port: 80 }] }
---
apiVersion: autoscaling/v2
kind: HorizontalPodAutoscaler
metadata: { name: web }
spec:
  scaleTargetRef: { apiVersion: apps/v1, kind: Deployment, name: web }
  minReplicas: ${min}
  maxReplicas: ${max}
  ${more}
`;

describe("fuzz runs with autoscalers", () => {
  it(
    `keep every invariant after every event in ${FUZZ_RUNS} runs`,
    () => {
      let scalings = 0;
      let resizes = 0;
      let scalingsToZero = 0;
      let memoryPressures = 0;
      for (const seed of SEEDS) {
        try {
          const compiled = autoscalingScenario(seed);
          const { cluster } = clusterOf(compiled);
          cluster.horizontal?.onScaling((_, __, to) => {
            scalings++;
            if (to === 0) scalingsToZero++;
          });
          const { store } = cluster;
          store.listen((change) => {
            if (change.type === "nodeTaints" && store.node(change.node).memoryPressure) memoryPressures++;
          });
          cluster.nodeGroups?.onResize(() => resizes++);
          cluster.sim.run(compiled.model.horizonUs);
        } catch (cause) {
          throw new Error(`seed ${seed}: autoscalingScenario(${seed})`, { cause });
        }
      }
      expect(scalings).toBeGreaterThan(FUZZ_RUNS);
      expect(resizes).toBeGreaterThan(FUZZ_RUNS);
      expect(scalingsToZero).toBeGreaterThan(0);
      expect(memoryPressures).toBeGreaterThan(0);
    },
    60_000 + FUZZ_RUNS * 5_000,
  );
});
