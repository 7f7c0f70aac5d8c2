/**
 * Measures how long it takes to fill an empty cluster of three zones with Deployments of 100 pods, under the
 * default topology spread.
 */

import { RandomStreams } from "../src/engine/random.ts";
import { emptyPodSpec } from "../src/kube/api/pods.ts";
import { compileMatchLabels } from "../src/kube/api/selectors.ts";
import { SchedulerCache } from "../src/policies/framework/cache.ts";
import { SchedulingFramework } from "../src/policies/framework/framework.ts";
import { compileNode } from "../src/policies/framework/node.ts";
import { Nominator } from "../src/policies/framework/nominator.ts";
import type { PodInfo } from "../src/policies/framework/pod-info.ts";
import { ResourceTable } from "../src/policies/framework/resources.ts";
import { compileShape } from "../src/policies/framework/shape.ts";
import { defaultProfile } from "../src/policies/profiles.ts";
import { registryWith } from "../src/policies/registry.ts";
import { cpuSeconds } from "./measure.ts";

const NANO = 10n ** 9n;
const MEBIBYTE = 2n ** 20n;
/** Replicas of each Deployment. */
export const REPLICAS = 100;
const ZONES = 3;

/**
 * Schedules `pods` pods on an empty cluster and returns the CPU seconds taken, including the creation of the
 * cluster. A `percentageOfNodesToScore` of 0 selects kube-scheduler's adaptive default.
 */
export function fill(nodes: number, pods: number, percentageOfNodesToScore: number): number {
  return cpuSeconds(() => {
    const resources = new ResourceTable();
    const cache = new SchedulerCache(resources);
    const allocatable = { cpu: 64n * NANO, memory: 256n * 1024n * MEBIBYTE * NANO, pods: 110n * NANO };
    for (let id = 0; id < nodes; id++) {
      const name = `node-${id}`;
      const labels = {
        "kubernetes.io/hostname": name,
        "topology.kubernetes.io/zone": `zone-${id % ZONES}`,
      };
      cache.addNode(
        compileNode(
          { name, labels, taints: [], unschedulable: false, allocatable, images: [] },
          id,
          resources,
        ),
      );
    }
    const profile = { ...defaultProfile(), percentageOfNodesToScore };
    const scheduler = new SchedulingFramework(profile, registryWith(), {
      cache,
      nominator: new Nominator(),
      streams: new RandomStreams("bench"),
      podDisruptionBudgets: () => [],
    });
    for (let id = 0, shape = shapeOf(0, resources); id < pods; id++) {
      if (id > 0 && id % REPLICAS === 0) shape = shapeOf(id / REPLICAS, resources);
      const pod: PodInfo = {
        id,
        name: `pod-${id}`,
        shape,
        startTimeUs: 0,
        terminating: false,
        terminatingByPreemption: false,
        nominatedNode: -1,
      };
      const decision = scheduler.schedule(pod);
      if (decision.kind !== "scheduled") throw new Error(decision.message);
      cache.addPod(pod, decision.node);
    }
  });
}

/**
 * Returns the CPU and memory requests for the pods of the given Deployment. There are twenty combinations,
 * all small.
 */
export function requestsOf(deployment: number): { readonly cpuMilli: number; readonly mebibytes: number } {
  return { cpuMilli: 100 + 50 * (deployment % 10), mebibytes: 256 + 128 * (deployment % 20) };
}

function shapeOf(deployment: number, resources: ResourceTable) {
  const app = `app-${deployment}`;
  const { cpuMilli, mebibytes } = requestsOf(deployment);
  const requests = {
    cpu: (BigInt(cpuMilli) * NANO) / 1000n,
    memory: BigInt(mebibytes) * MEBIBYTE * NANO,
  };
  const spec = emptyPodSpec([{ name: "main", image: "app", resources: { requests, limits: {} }, ports: [] }]);
  const defaultSpreadSelector = compileMatchLabels({ app });
  return compileShape(
    { namespace: "default", labels: { app }, spec, defaultSpreadSelector },
    resources,
    deployment,
  );
}
