/**
 * The families of test cases that can be recorded. A family covers one area of the scheduler, such as
 * preemption or volumes. It has a scheduler configuration and a generator of cases. A case is a small random
 * cluster and a list of steps, each of which submits a pod or changes an object.
 */
import { ownersCase } from "./owners.mjs";
import {
  APPS,
  affinity,
  anyPhase,
  node,
  placed,
  pod,
  spreadConstraints,
  tolerations,
  withResources,
} from "./pods.mjs";
import { queueCase, volumeQueueCase } from "./queue.mjs";
import { migratedCase, volumeCase } from "./volumes.mjs";

const CONFIGURATION = { apiVersion: "kubescheduler.config.k8s.io/v1", kind: "KubeSchedulerConfiguration" };

function anyPod(random, name, more = {}) {
  const namespace = random.pick(["default", "default", "blue", "red"]);
  const labels = {
    ...(random.withProbability(0.5) ? { version: random.pick(["1", "2"]) } : {}),
    ...(random.withProbability(0.3) ? { tenant: random.pick(["a", "b"]) } : {}),
  };
  const spec = {
    ...(random.withProbability(0.4) ? { tolerations: tolerations(random) } : {}),
    ...(random.withProbability(0.5) ? { affinity: affinity(random) } : {}),
    ...(random.withProbability(0.4) ? { topologySpreadConstraints: spreadConstraints(random) } : {}),
    ...(random.withProbability(0.15) ? { nodeSelector: { disk: random.pick(["ssd", "hdd"]) } } : {}),
    ...more,
  };
  return withResources(random, pod(random, name, { namespace, labels, spec }));
}

/**
 * Generates a case whose pods have random resource requests, tolerations, node selectors, affinity and
 * topology spread constraints, but no volumes.
 */
function podsCase(random) {
  if (random.withProbability(0.04)) return { objects: [], steps: [{ pod: anyPod(random, "p0") }] };
  const nodes = random.times(2, 6, (i) => node(random, i));
  const running = random.times(0, 8, (i) =>
    anyPhase(
      random,
      placed(anyPod(random, `r${i}`), random.pick(nodes).metadata.name, random.between(0, 60)),
    ),
  );
  const steps = random.times(6, 10, (i) => ({ pod: anyPod(random, `p${i}`) }));
  return { objects: [...nodes, ...running], steps };
}

/**
 * Generates a preemption case with full nodes, mixed priorities, PodDisruptionBudgets and victims with a long
 * grace period.
 */
function preemptionCase(random) {
  const nodes = random.times(2, 5, (i) => node(random, i, { taints: 0.05 }));
  const some = (name, priorities) => {
    const priority = random.pick(priorities);
    const policy = random.withProbability(0.1) ? { preemptionPolicy: "Never" } : {};
    const spec = { terminationGracePeriodSeconds: 600, priority, ...policy };
    const plain = pod(random, name, { namespace: random.pick(["default", "blue"]), spec });
    if (random.withProbability(0.6)) return plain;
    return withResources(random, {
      ...plain,
      spec: {
        ...plain.spec,
        ...(random.withProbability(0.5) ? { affinity: affinity(random) } : {}),
        ...(random.withProbability(0.5) ? { topologySpreadConstraints: spreadConstraints(random) } : {}),
      },
    });
  };
  const running = random.times(5, 15, (i) =>
    placed(some(`r${i}`, [0, 0, 10, 10, 100]), random.pick(nodes).metadata.name, random.between(0, 5)),
  );
  const budgets = random.times(0, 3, (i) => ({
    apiVersion: "policy/v1",
    kind: "PodDisruptionBudget",
    metadata: { name: `b${i}`, namespace: random.pick(["default", "blue"]) },
    spec: {
      minAvailable: 1,
      selector: random.withProbability(0.1) ? {} : { matchLabels: { app: random.pick(APPS) } },
    },
    status: {
      disruptionsAllowed: random.between(0, 2),
      currentHealthy: 2,
      desiredHealthy: 1,
      expectedPods: 2,
      observedGeneration: 1,
    },
  }));
  const steps = random.times(4, 8, (i) => ({ pod: some(`p${i}`, [0, 10, 50, 100, 1000]) }));
  return { objects: [...nodes, ...budgets, ...running], steps };
}

/** Three profiles with different scoring and filtering, each of which evaluates all nodes. */
const PROFILES = {
  ...CONFIGURATION,
  percentageOfNodesToScore: 100,
  profiles: [
    {
      schedulerName: "packing",
      plugins: {
        score: {
          disabled: [{ name: "PodTopologySpread" }, { name: "NodeResourcesFit" }],
          enabled: [{ name: "NodeResourcesFit", weight: 5 }],
        },
      },
      pluginConfig: [
        {
          name: "NodeResourcesFit",
          args: {
            scoringStrategy: {
              type: "MostAllocated",
              resources: [
                { name: "cpu", weight: 3 },
                { name: "example.com/gpu", weight: 5 },
              ],
            },
          },
        },
        {
          name: "InterPodAffinity",
          args: { hardPodAffinityWeight: 40, ignorePreferredTermsOfExistingPods: true },
        },
      ],
    },
    {
      schedulerName: "shaped",
      plugins: { multiPoint: { disabled: [{ name: "ImageLocality" }, { name: "DynamicResources" }] } },
      pluginConfig: [
        {
          name: "NodeResourcesFit",
          args: {
            ignoredResources: ["example.com/gpu"],
            scoringStrategy: {
              type: "RequestedToCapacityRatio",
              resources: [{ name: "memory", weight: 1 }],
              requestedToCapacityRatio: {
                shape: [
                  { utilization: 0, score: 0 },
                  { utilization: 70, score: 10 },
                  { utilization: 100, score: 3 },
                ],
              },
            },
          },
        },
        {
          name: "PodTopologySpread",
          args: {
            defaultingType: "List",
            defaultConstraints: [
              { maxSkew: 1, topologyKey: "topology.kubernetes.io/zone", whenUnsatisfiable: "ScheduleAnyway" },
            ],
          },
        },
      ],
    },
    {
      schedulerName: "plain",
      plugins: {
        filter: { disabled: [{ name: "TaintToleration" }] },
        postFilter: { disabled: [{ name: "*" }] },
      },
      pluginConfig: [
        {
          name: "NodeAffinity",
          args: {
            addedAffinity: {
              requiredDuringSchedulingIgnoredDuringExecution: {
                nodeSelectorTerms: [
                  { matchExpressions: [{ key: "disk", operator: "NotIn", values: ["hdd"] }] },
                ],
              },
            },
          },
        },
      ],
    },
  ],
};

function profilesCase(random) {
  const { objects, steps } = random.withProbability(0.5) ? podsCase(random) : ownersCase(random);
  for (const { pod } of steps) pod.spec.schedulerName = random.pick(["packing", "shaped", "plain"]);
  return { objects, steps };
}

/** The scheduler configuration and case generator of each family. */
export const FAMILIES = {
  pods: { configuration: CONFIGURATION, make: podsCase },
  preemption: { configuration: CONFIGURATION, make: preemptionCase },
  owners: { configuration: CONFIGURATION, make: ownersCase },
  profiles: { configuration: PROFILES, make: profilesCase },
  "volume-queue": { configuration: CONFIGURATION, make: volumeQueueCase },
  queue: { configuration: CONFIGURATION, make: queueCase },
  "migrated-volumes": { configuration: CONFIGURATION, make: migratedCase },
  volumes: { configuration: CONFIGURATION, make: volumeCase },
};
