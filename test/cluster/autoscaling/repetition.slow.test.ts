/**
 * While the cluster is unchanged, the simulated Cluster Autoscaler reuses its last scale-down decision until
 * the time that `repeatsUntilUs` returns. This test checks that recomputing the decision would give the same
 * result. It runs long enough for the timers of pods and nodes to expire.
 */
import { describe, expect, it } from "vitest";
import { MINUTE, SECOND } from "../../../src/base/units/time.ts";
import { NodeSimulations } from "../../../src/cluster/autoscaling/node-simulation.ts";
import { repeatsUntilUs } from "../../../src/cluster/autoscaling/rules/cluster-autoscaler/repetition.ts";
import {
  EMPTY_SCALE_DOWN_MEMORY,
  type GroupNode,
  SCALE_DOWN_DEFAULTS,
  type ScaleDown,
  scaleDown,
} from "../../../src/cluster/autoscaling/rules/cluster-autoscaler/scale-down.ts";
import type { PodFacts } from "../../../src/cluster/autoscaling/rules/cluster-autoscaler/types.ts";
import { RandomStreams } from "../../../src/engine/random.ts";
import type { PodInfo } from "../../../src/policies/framework/pod-info.ts";
import { clusterOf, compiledOf } from "../scenarios.ts";

const deployment = (namespace: string, replicas: number, cpu: string) => `
      - apiVersion: apps/v1
        kind: Deployment
        metadata: { name: app, namespace: ${namespace} }
        spec:
          replicas: ${replicas}
          selector: { matchLabels: { app: app } }
          template:
            metadata: { labels: { app: app } }
            spec: { containers: [{ name: app, image: app, resources: { requests: { cpu: ${cpu} } } }] }`;

const SCENARIO = `
apiVersion: seatrial.dev/v1alpha1
kind: Scenario
metadata: { name: still }
spec:
  horizon: 2m
  topology:
    sites: [{ name: metro, centres: [{ name: one, nodePools: [{ name: web, count: 6, allocatable: { cpu: "4", memory: 16Gi } }] }] }]
  workload:
    objects:${deployment("default", 8, "1100m")}${deployment("kube-system", 3, "100m")}
`;

describe("a scale-down pass over an unchanged cluster", () => {
  it("gives the same result until the time that repeatsUntilUs returns", () => {
    const { cluster } = clusterOf(compiledOf(SCENARIO));
    cluster.sim.run(MINUTE);
    const simulations = new NodeSimulations(cluster.core, false);
    const group = { name: "web", minSize: 0, maxSize: 6, targetSize: 6, template: simulations.templateOf(0) };
    let passes = 0;
    let repeated = 0;
    for (let run = 0; run < 10; run++) {
      const stream = new RandomStreams("repetition").stream(String(run));
      // Returns a random multiple of 30 s. The scale-down check below runs once a minute, so half of these
      // times coincide exactly with a check.
      const moment = (): number => stream.below(120) * 30 * SECOND;
      const nodes = cluster.store.nodes.map(({ id }): GroupNode => {
        return {
          node: id,
          group,
          machine: simulations.templateOf(id),
          ready: stream.below(4) > 0,
          disabled: false,
        };
      });
      const randomFacts = cluster.store.pods.map((pod): PodFacts => {
        const facts = { ...simulations.podFacts(simulations.infoOf(pod)), createdAtUs: -moment() };
        return stream.below(3) > 0 ? facts : { ...facts, deleted: { atUs: 0, gracePeriodUs: moment() } };
      });
      const factsOf = (pod: PodInfo): PodFacts => randomFacts[pod.id] ?? simulations.podFacts(pod);
      let memory = { ...EMPTY_SCALE_DOWN_MEMORY, lastPassUs: 0 };
      let cached: { found: ScaleDown; untilUs: number } | undefined;
      for (let nowUs = MINUTE; nowUs < 80 * MINUTE; nowUs += MINUTE, passes++) {
        const simulation = simulations.snapshot([], new Set());
        const options = SCALE_DOWN_DEFAULTS;
        const facts = {
          nowUs,
          simulation,
          nodes,
          factsOf,
          budgets: [],
          options,
          deleting: new Set<number>(),
        };
        const found = scaleDown(facts, memory);
        if (cached !== undefined && nowUs < cached.untilUs) {
          const expected = { ...cached.found, memory: { ...cached.found.memory, lastPassUs: nowUs } };
          expect(found, `run ${run} at ${nowUs}`).toEqual(expected);
          repeated++;
        } else cached = { found, untilUs: repeatsUntilUs(facts, memory, found) };
        memory = { ...found.memory, lastPassUs: nowUs };
      }
    }
    expect(repeated, "enough passes were repeated to be meaningful").toBeGreaterThan(passes / 3);
  });
});
