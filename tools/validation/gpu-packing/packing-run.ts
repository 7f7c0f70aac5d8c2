/**
 * Runs the GPU packing experiment (Weng et al., USENIX ATC'23) with the simulator's scheduler. The pods of a
 * trace arrive in sequence and never leave, and an unschedulable pod is dropped. No time is simulated.
 */

import { RandomStreams } from "../../../src/engine/random.ts";
import { GPU_MILLI_PER_GPU } from "../../../src/kube/api/well-known.ts";
import {
  OPENB_NAMESPACE,
  type OpenbNode,
  type OpenbPod,
  openbKindOf,
  openbNodeObjects,
  openbTemplate,
} from "../../../src/kube/traces/openb.ts";
import { SchedulerCache } from "../../../src/policies/framework/cache.ts";
import { SchedulingFramework } from "../../../src/policies/framework/framework.ts";
import { compileNode } from "../../../src/policies/framework/node.ts";
import { Nominator } from "../../../src/policies/framework/nominator.ts";
import type { PodInfo, PodShape } from "../../../src/policies/framework/pod-info.ts";
import type { ProfileSpec } from "../../../src/policies/framework/profile-spec.ts";
import { ResourceTable } from "../../../src/policies/framework/resources.ts";
import { compileShape } from "../../../src/policies/framework/shape.ts";
import { DEFAULT_SCHEDULER_NAME } from "../../../src/policies/profiles.ts";
import { registryWith } from "../../../src/policies/registry.ts";
import { typicalPodsOf } from "../../../src/policies/research/gpu-cards/fragmentation.ts";
import type { GpuPolicyArgs } from "../../../src/policies/research/gpu-cards/gpu-policy.ts";

export interface PackingInput {
  readonly nodes: readonly OpenbNode[];
  readonly pods: readonly OpenbPod[];
  /** Indexes into `pods` in order of arrival. A pod may appear several times. */
  readonly order: readonly number[];
  /**
   * The rank of each node by name. Among nodes with equal scores, the lowest rank wins. By default the ranks
   * are derived from the seed.
   */
  readonly nodeRanks?: Readonly<Record<string, number>>;
  /** Seeds the random streams. */
  readonly seed: string;
}

/** A placement: the index of the node (-1 if unschedulable) and its GPUs in ascending order. */
export interface PackedPod {
  readonly node: number;
  readonly cards: readonly number[];
}

/**
 * Returns a scheduler profile that scores with the GPU policy and has only the filters that affect a trace's
 * pods.
 */
function profileOf(policy: string, args: GpuPolicyArgs): ProfileSpec {
  const plugins = ["NodeAffinity", "NodeResourcesFit", policy].map((name) => ({
    name,
    scoreWeight: name === policy ? 1 : 0,
    filter: true,
    postFilter: false,
  }));
  return {
    schedulerName: DEFAULT_SCHEDULER_NAME,
    plugins,
    args: { [policy]: args },
    percentageOfNodesToScore: 100,
    tieBreak: "first",
  };
}

/** Runs the experiment with one of the built-in GPU policies. */
export function packPods(policy: string, input: PackingInput): PackedPod[] {
  const resources = new ResourceTable();
  const cache = new SchedulerCache(resources);
  for (const [id, { metadata, ...node }] of openbNodeObjects(input.nodes).entries()) {
    cache.addNode(compileNode({ ...node, name: metadata.name, labels: metadata.labels }, id, resources));
  }
  const typicalPods = typicalPodsOf(input.pods.map(openbKindOf));
  const { nodeRanks } = input;
  const framework = new SchedulingFramework(
    profileOf(policy, { typicalPods, ...(nodeRanks === undefined ? {} : { nodeRanks }) }),
    registryWith(),
    {
      cache,
      nominator: new Nominator(),
      streams: new RandomStreams(input.seed),
      podDisruptionBudgets: () => [],
    },
  );
  const shapes = new Map<string, PodShape>();
  return input.order.map((index, id) => {
    const pod = podOf(input.pods[index] as OpenbPod, id, shapes, resources);
    const decision = framework.schedule(pod);
    if (decision.kind !== "scheduled") return { node: -1, cards: [] };
    cache.addPod(pod, decision.node);
    return { node: decision.node, cards: cache.gpuCards.of(pod, decision.node) };
  });
}

function podOf(pod: OpenbPod, id: number, shapes: Map<string, PodShape>, resources: ResourceTable): PodInfo {
  const key = [pod.cpuMilli, pod.memoryMib, pod.gpus, pod.gpuMilli, ...pod.models].join("/");
  let shape = shapes.get(key);
  if (shape === undefined) {
    const { labels, spec } = openbTemplate(pod);
    shape = compileShape({ namespace: OPENB_NAMESPACE, labels, spec }, resources, shapes.size);
    shapes.set(key, shape);
  }
  return {
    id,
    name: `${pod.name}-${id}`,
    shape,
    startTimeUs: 0,
    terminating: false,
    terminatingByPreemption: false,
    nominatedNode: -1,
  };
}

/** Returns the GPU allocated to the placed pods, in thousandths of a GPU. */
export function gpuMilliInUse(input: PackingInput, placed: readonly PackedPod[]): number {
  return placed.reduce((sum, { node }, event) => {
    const { gpus, gpuMilli } = input.pods[input.order[event] as number] as OpenbPod;
    return sum + (node < 0 ? 0 : gpus * Math.min(gpuMilli, GPU_MILLI_PER_GPU));
  }, 0);
}
