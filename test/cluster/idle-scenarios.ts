/**
 * Random scenarios for the differential test of the control plane's timers. Failures begin and end at multiples of the
 * timers' periods, so that they tie with lease renewals, monitor passes and rounds of the pod garbage collector.
 */
import { expect } from "vitest";
import { present } from "../../src/base/assert.ts";
import { Cluster } from "../../src/cluster/cluster.ts";
import type { EventName } from "../../src/cluster/events.ts";
import type { ScenarioModel } from "../../src/cluster/model/model.ts";
import { RandomStreams } from "../../src/engine/random.ts";
import { registryWith } from "../../src/policies/registry.ts";
import { compiledOf, threeCentres } from "./scenarios.ts";

const CENTRES = ["a", "b", "c"];
const NODES_PER_CENTRE = 4;
const FAILURES_PER_RUN = 9;

const TIMERS: readonly EventName[] = [
  "controller-elector-tick",
  "scheduler-elector-tick",
  "monitor-pass",
  "monitor-pass-end",
  "eviction-worker",
  "pod-gc",
];

const SLOW_ELECTION = { leaseDuration: "60s", renewDeadline: "40s", retryPeriod: "5s" };
const FAST_ELECTION = {
  apiVersion: "kubescheduler.config.k8s.io/v1",
  kind: "KubeSchedulerConfiguration",
  leaderElection: { leaseDuration: "3s", renewDeadline: "2s", retryPeriod: "1s" },
};

const SETTINGS: readonly { readonly controllerManager?: object; readonly scheduler?: object }[] = [
  {},
  // Passes take no time and everything restarts after whole seconds, so all timers keep falling on the same instants.
  {
    controllerManager: {
      monitorPassPerNode: "0s",
      nodeMonitorPeriod: "2s",
      podGcPeriod: "2s",
      restart: "2s",
    },
    scheduler: { restart: "2s" },
  },
  { controllerManager: { leaderElection: SLOW_ELECTION, nodeMonitorPeriod: "30s", podGcPeriod: "1m" } },
  // Healthy nodes can time out, and a pass takes longer than the pause after it.
  {
    controllerManager: { nodeMonitorGracePeriod: "9s", nodeMonitorPeriod: "1s", monitorPassPerNode: "100ms" },
  },
  { controllerManager: { nodeEvictionRate: 0.01 }, scheduler: { configuration: FAST_ELECTION } },
];

/** Compares a random scenario with and without idle fast-forward, and returns the rows of its events.csv. */
export function expectSameAsReference(seed: number) {
  const { scenario, stallsControllers } = idleScenario(seed);
  // A stall shifts the phase of the reference's NoExecute worker, whose idle ticks are events too.
  const mode = stallsControllers ? "everyTimer" : "reference";
  const [fast, reference] = [traced(scenario, "fast"), traced(scenario, mode)];
  expect(fast.sequence, `seed ${seed}`).toEqual(reference.sequence);
  expect(fast.run, `seed ${seed}`).toEqual(reference.run);
  expect(fast.timerCount, `seed ${seed}`).toBeLessThan(reference.timerCount / 2);
  return fast.run.events;
}

/** Simulates a scenario, and returns its results, the number of timer events and the sequence of all other events. */
export function traced({ model, policies }: ScenarioModel, mode: "fast" | "everyTimer" | "reference") {
  const policy = present(policies[0], "a scenario has a policy");
  const streams = new RandomStreams(model.seed);
  const reference = mode === "reference";
  const cluster = new Cluster(model, policy, registryWith(), streams, { events: true, reference });
  if (mode === "everyTimer") cluster.sim.fastForward({});
  const sequence: string[] = [];
  cluster.sim.observe((kind, subject) => {
    if (!TIMERS.includes(kind)) sequence.push(`${cluster.sim.now} ${kind} ${subject}`);
  });
  cluster.start();
  cluster.run();
  return {
    sequence,
    timerCount: cluster.sim.steps - sequence.length,
    run: { ...cluster.results(0), steps: 0, etcdSteps: 0 },
  };
}

/** `stallsControllers` says whether a controller manager is paused or its certificate expires. */
function idleScenario(seed: number): { scenario: ScenarioModel; stallsControllers: boolean } {
  const random = new RandomStreams(`idle-scenario/${seed}`).stream("all");
  const pick = <Item>(items: readonly Item[]): Item => items[random.below(items.length)] as Item;
  const time = (): string => `${60 + 10 * random.below(120)}s`;
  const node = (): string => `${pick(CENTRES)}-web-${random.below(NODES_PER_CENTRE)}`;
  const component = () => ({ [pick(["controllerManager", "scheduler"])]: pick(["a", "a", "b"]) });
  const faults: readonly (() => { kind: string; scope: object })[] = [
    () => ({ kind: pick(["crash", "terminate", "pause", "certificate"]), scope: component() }),
    () => ({
      kind: pick(["crash", "pause", "certificate"]),
      scope: { apiServer: `kube-apiserver-${pick(CENTRES)}-0` },
    }),
    () => ({
      kind: pick(["power", "isolate", "apiUnreachable", "notReady"]),
      scope: { centre: pick(CENTRES) },
    }),
    () => ({ kind: pick(["power", "isolate", "notReady", "shutdown"]), scope: { node: node() } }),
    () => ({ kind: "power", scope: { rack: `${pick(CENTRES)}-r1` } }),
    () => ({ kind: "linkDown", scope: { link: { from: "a", to: pick(["b", "c"]) } } }),
    () => ({ kind: "clock", scope: { node: node() }, ...pick([{ back: "2m" }, { rate: 0.2 }]) }),
  ];
  const failures = Array.from({ length: FAILURES_PER_RUN }, () => ({
    ...pick(faults)(),
    at: time(),
    for: pick(["2s", "10s", "12s", "20s", "1m", "4m", "10m"]),
  }));
  const actor = pick([
    { when: { nodeNotReadyFor: "1m" }, do: [{ outOfService: "observed" }] },
    { when: { nodeNotReadyFor: "1m" }, do: [{ deleteNode: "observed" }] },
    { at: time(), do: [{ reconfigure: { nodeMonitorGracePeriod: "20s" } }] },
  ]);
  const controlPlane = {
    ...SETTINGS[seed % SETTINGS.length],
    apiServers: { a: 1, b: 1, c: 1 },
    // Simulating each of etcd's heartbeats takes most of the reference's time, so only some runs have members.
    etcd: seed % 8 === 0 ? { members: { a: 1, b: 1, c: 1 } } : { external: true },
  };
  const scenario = smallCluster({
    seed: `idle/${seed}`,
    horizon: "30m",
    controlPlane,
    failures,
    actors: [{ name: "operator", ...actor }],
  });
  const stallsControllers = failures.some(
    ({ kind, scope }) => "controllerManager" in scope && (kind === "pause" || kind === "certificate"),
  );
  return { scenario, stallsControllers };
}

/** Compiles a cluster of three centres and one Deployment, with these additional fields of `spec`. */
export function smallCluster(fields: object): ScenarioModel {
  const nodePools = [{ name: "web", count: NODES_PER_CENTRE, allocatable: { cpu: "8", memory: "32Gi" } }];
  const spec = {
    topology: {
      sites: [{ name: "metro", centres: CENTRES.map((name) => ({ name, racks: 1, nodePools })) }],
      links: ["ab", "ac", "bc"].map((pair) => ({ between: [...pair], oneWay: "1ms" })),
    },
    workload: { manifests: ["web.yaml"] },
    ...fields,
  };
  const scenario = {
    apiVersion: "seatrial.dev/v1alpha1",
    kind: "Scenario",
    metadata: { name: "idle" },
    spec,
  };
  const [, manifests = ""] = threeCentres("", { replicas: 6 }).split("---FILE---\n");
  return compiledOf(JSON.stringify(scenario), { "web.yaml": manifests });
}
