/**
 * Violates each invariant on purpose, by changing a running cluster's records directly, and expects the next
 * check to fail.
 */
import { describe, expect, it } from "vitest";
import { MINUTE, type Micros, SECOND } from "../../../src/base/units/time.js";
import type { Cluster } from "../../../src/cluster/cluster.js";
import type { CentreFraction } from "../../../src/cluster/entry-points/entry-point.js";
import { Invariants } from "../../../src/cluster/invariants/invariants.js";
import type { PodRecord } from "../../../src/cluster/store/records.js";
import type { ApiChange } from "../../../src/cluster/store/writes.js";
import { clusterOf, studyOf } from "../scenarios.js";

type Loose<Record> = { -readonly [Field in keyof Record]: Record[Field] };

interface Fixture {
  readonly cluster: Cluster;
  /** Returns a pod of the workload. */
  pod(workload: string): Loose<PodRecord>;
  /** Notifies the invariant checks of a change, as the store would. */
  emit(change: ApiChange): void;
  later(us: Micros): void;
  check(): void;
  /** Values that the checks receive instead of the components' real answers. */
  readonly overrides: {
    memberUp?: boolean;
    leaders?: number[];
    onNetwork?: boolean;
    serving?: boolean;
    /** `place` and `allocations` apply to all pods, and `share` applies to all Services. */
    place?: number;
    allocations?: number;
    connected?: (a: number, b: number) => boolean;
    share?: number;
    entries?: readonly CentreFraction[];
    dispatch?: (centre: number, change: ApiChange) => void;
  };
  skipRevision(): void;
}

const TEMPLATE = (app: string, more = "") =>
  `template: { metadata: { labels: { app: ${app} } }, spec: { ${more}containers: [{ name: c, image: i, ports: [{ containerPort: 1, hostPort: ${app === "edge" ? 80 : 0} }], resources: { requests: { cpu: 100m } } }] } }`;

const STUDY = studyOf(
  `
apiVersion: seatrial.dev/v1alpha1
kind: Scenario
metadata: { name: broken }
spec:
  horizon: 20m
  topology: { sites: [{ name: m, centres: [{ name: a, nodePools: [{ name: w, count: 3, allocatable: { cpu: "4", memory: 8Gi } }] }] }] }
  network: { addresses: { pods: 10.244.0.0/16 } }
  workload: { manifests: [objects.yaml], traffic: [{ service: web, from: { a: 1/s } }] }
`,
  {
    "objects.yaml": ["web", "edge"]
      .map(
        (app) =>
          `apiVersion: apps/v1\nkind: Deployment\nmetadata: { name: ${app} }\nspec: { replicas: 2, selector: { matchLabels: { app: ${app} } }, ${TEMPLATE(app)} }`,
      )
      .concat(
        `apiVersion: apps/v1\nkind: StatefulSet\nmetadata: { name: db }\nspec: { replicas: 2, serviceName: db, selector: { matchLabels: { app: db } }, ${TEMPLATE("db", "volumes: [{ name: d, persistentVolumeClaim: { claimName: d } }], ")} }`,
        `apiVersion: batch/v1\nkind: Job\nmetadata: { name: sums }\nspec: { ${TEMPLATE("sums", "restartPolicy: Never, ")} }`,
        "apiVersion: storage.k8s.io/v1\nkind: StorageClass\nmetadata: { name: block }\nprovisioner: ebs.csi.aws.com",
        "apiVersion: v1\nkind: PersistentVolumeClaim\nmetadata: { name: d }\nspec: { accessModes: [ReadWriteOnce], storageClassName: block, resources: { requests: { storage: 1Gi } } }",
        "apiVersion: v1\nkind: Service\nmetadata: { name: web }\nspec: { selector: { app: web }, ports: [{ port: 80 }] }",
        "apiVersion: policy/v1\nkind: PodDisruptionBudget\nmetadata: { name: web }\nspec: { minAvailable: 2, selector: { matchLabels: { app: web } } }",
      )
      .join("\n---\n"),
  },
);

function fixture(): Fixture {
  const { cluster } = clusterOf(STUDY, 0, false);
  cluster.sim.run(2 * MINUTE);
  const { store, etcd, network, api, kubelets, traffic } = cluster;
  let now = cluster.sim.now;
  let revision = store.revision;
  const listeners: ((change: ApiChange) => void)[] = [];
  const overrides: Fixture["overrides"] = {};
  // Wraps a real component and overrides some of its members.
  const overriding = <Component extends object>(
    component: Component,
    own: Partial<Record<string, unknown>>,
  ): Component =>
    new Proxy(component, {
      get: (target, key) => {
        if (typeof key === "string" && key in own) return own[key];
        const value: unknown = Reflect.get(target, key, target);
        return typeof value === "function" ? value.bind(target) : value;
      },
    });
  const fakeStore = overriding(store, {
    listen: (listener: (change: ApiChange) => void) => listeners.push(listener),
  });
  Object.defineProperty(fakeStore, "revision", { get: () => revision });
  const invariants = new Invariants({
    model: STUDY.model,
    store: new Proxy(fakeStore, {
      get: (target, key) => (key === "revision" ? revision : Reflect.get(target, key)),
    }),
    // Raft's invariants must observe every event from the start, so they are violated in test/raft instead.
    etcd: overriding(etcd, {
      memberUp: (member: number) => overrides.memberUp ?? etcd.memberUp(member),
      nodes: () => [],
    }),
    elections: [cluster.controllerElection, cluster.schedulerElection].map((election) =>
      overriding(election, { leaders: () => overrides.leaders ?? election.leaders() }),
    ),
    now: () => now,
    pods: {
      addresses: overriding(kubelets.addresses, {
        offsetOf: (pod: PodRecord) => overrides.place ?? kubelets.addresses.offsetOf(pod),
        allocationsOf: (pod: PodRecord) => overrides.allocations ?? kubelets.addresses.allocationsOf(pod),
      }),
      routes: overriding(traffic.outcomes.routes, {
        connected: (a: number, b: number) =>
          overrides.connected?.(a, b) ?? traffic.outcomes.routes.connected(a, b),
      }),
    },
    parts: {
      traffic: overriding(traffic, {
        successRate: (service: number) => overrides.share ?? traffic.successRate(service),
        entriesOf: (home: number) => overrides.entries ?? traffic.entriesOf(home),
      }),
      network: overriding(network, {
        nodeOnNetwork: (node: number) => overrides.onNetwork ?? network.nodeOnNetwork(node),
      }),
      api: overriding(api, {
        onDispatch: (listener: Fixture["overrides"]["dispatch"]) => {
          if (listener !== undefined) overrides.dispatch = listener;
        },
      }),
      kubelets: { isServing: (pod) => overrides.serving ?? kubelets.isServing(pod) },
    },
  });
  invariants.check();
  return {
    cluster,
    overrides,
    pod: (workload) => {
      const found = [...store.livePods].find((pod) => pod.workload.endsWith(`/${workload}`));
      if (found === undefined) throw new Error(`${workload} has a pod`);
      return found;
    },
    emit: (change) => {
      revision++;
      for (const listener of listeners) listener(change);
    },
    later: (us) => {
      now += us;
    },
    check: () => invariants.check(),
    skipRevision: () => {
      revision++;
    },
  };
}

const taint = (key: string) =>
  ({ key: `node.kubernetes.io/${key}`, value: "", effect: "NoExecute" }) as const;

/** Each case has a description, an action that violates an invariant, and the expected message. */
const VIOLATIONS: readonly (readonly [rule: string, broken: (fixture: Fixture) => void, says: RegExp])[] = [
  [
    "1: a revision is left out",
    ({ pod, emit, skipRevision }) => {
      skipRevision();
      emit({ type: "podStatus", pod: pod("web") });
    },
    /revisions grow by one/,
  ],
  [
    "3: a write without a majority",
    ({ overrides, check, later, pod, emit }) => {
      overrides.memberUp = false;
      check();
      later(5 * SECOND);
      emit({ type: "podStatus", pod: pod("web") });
    },
    /nothing is written while etcd has no majority/,
  ],
  [
    "4: two leaders",
    ({ overrides, check }) => {
      overrides.leaders = [0, 1];
      check();
    },
    /at most one active leader/,
  ],
  [
    "5: an identity twice",
    ({ pod, emit }) => emit({ type: "podAdded", pod: pod("web") }),
    /identity is used once/,
  ],
  [
    "5: bound twice",
    ({ pod, emit }) => emit({ type: "podBound", pod: { ...pod("web"), id: pod("web").id } }),
    /nodeName is set at most once|bound/,
  ],
  [
    "6: bound in spite of a taint",
    ({ pod, emit, cluster, later }) => {
      const own = pod("web");
      Object.assign(cluster.store.node(own.node), { taints: [{ ...taint("x"), effect: "NoSchedule" }] });
      emit({ type: "nodeTaints", node: own.node });
      later(MINUTE);
      emit({ type: "podBound", pod: { ...own, id: 1_000 } });
    },
    /whose taint node.kubernetes.io\/x it does not tolerate/,
  ],
  [
    "7: a host port twice",
    ({ pod, emit }) => emit({ type: "podBound", pod: { ...pod("edge"), id: 1_000, name: "other" } }),
    /have host port 80/,
  ],
  [
    "8: an ordinal runs twice",
    ({ emit, cluster, overrides }) => {
      overrides.serving = true;
      const [first, second] = cluster.store.pods.filter(({ owner }) => owner.kind === "StatefulSet");
      if (first === undefined || second === undefined) throw new Error("db has two pods");
      Object.assign(second, { ordinal: first.ordinal, node: (first.node + 1) % 3 });
      const now = cluster.sim.now;
      emit({ type: "podStatus", pod: Object.assign(first, { readyChangedUs: now }) });
    },
    /runs twice/,
  ],
  [
    "9: a volume on two nodes",
    ({ emit, cluster, overrides }) => {
      overrides.serving = true;
      const [first, second] = cluster.store.pods.filter(({ owner }) => owner.kind === "StatefulSet");
      if (first === undefined || second === undefined) throw new Error("db has two pods");
      Object.assign(second, { node: (first.node + 1) % 3 });
      emit({ type: "podStatus", pod: Object.assign(first, { readyChangedUs: cluster.sim.now }) });
    },
    /is attached to two nodes/,
  ],
  [
    "10: an endpoint that is not Ready",
    ({ pod, emit, later }) => {
      const own = pod("web");
      Object.assign(own, { ready: false });
      later(MINUTE + 2 * MINUTE);
      emit({ type: "endpoints", service: 0, pods: [own.id] });
    },
    /has not been Ready for long/,
  ],
  [
    "11: both NoExecute taints",
    ({ emit, cluster, later, check }) => {
      Object.assign(cluster.store.node(0), { taints: [taint("not-ready"), taint("unreachable")] });
      emit({ type: "nodeTaints", node: 0 });
      check();
      later(MINUTE);
      check();
    },
    /exclude each other/,
  ],
  [
    "12: nodes given up all at once",
    ({ emit, cluster }) => {
      for (const node of [0, 1]) {
        Object.assign(cluster.store.node(node), { taints: [taint("unreachable")] });
        emit({ type: "nodeTaints", node });
      }
    },
    /given up one after the other/,
  ],
  [
    "13: evicted too early",
    ({ pod, emit, cluster, later }) => {
      const own = pod("web");
      Object.assign(cluster.store.node(own.node), { taints: [taint("unreachable")] });
      emit({ type: "nodeTaints", node: own.node });
      later(100 * SECOND);
      emit({ type: "podDeleting", pod: Object.assign(own, { disruptionReason: "DeletionByTaintManager" }) });
    },
    /before its toleration has run out/,
  ],
  [
    "14: evicted against its budget",
    ({ pod, emit, cluster }) => {
      const gone = { deletingUs: cluster.sim.now, disruptionReason: "EvictionByEvictionAPI" };
      emit({ type: "podDeleting", pod: Object.assign(pod("web"), gone) });
    },
    /is evicted though web wants 2 and has 1/,
  ],
  [
    "15: more pods than size and surge",
    ({ pod, emit, cluster, check, later }) => {
      Object.assign(cluster.store.deployments[0] ?? {}, { replicas: 0 });
      emit({ type: "podAdded", pod: { ...pod("web"), id: 1_000 } });
      check();
      later(3 * MINUTE);
      check();
    },
    /keeps more pods than its size and surge/,
  ],
  [
    "16: taken off while it runs",
    ({ pod, emit }) => {
      // With a deletion that gives it time, as every orderly one.
      Object.assign(pod("web"), { gracePeriodUs: 30 * SECOND });
      emit({ type: "podRemoved", pod: pod("web") });
    },
    /is taken off while its containers run/,
  ],
  [
    "17: restarts without a pause",
    ({ pod, emit, later }) => {
      for (const restarts of [5, 6]) {
        later(SECOND);
        emit({ type: "podStatus", pod: Object.assign(pod("web"), { restarts }) });
      }
    },
    /keeps to the back-off/,
  ],
  [
    "18: a phase that was for good",
    ({ pod, emit }) => {
      for (const phase of ["Failed", "Running"] as const)
        emit({ type: "podStatus", pod: Object.assign(pod("web"), { phase, ready: false }) });
    },
    /phase Failed is for good/,
  ],
  [
    "20: a Job that forgets",
    ({ pod, emit, cluster }) => {
      for (const succeeded of [2, 1]) {
        Object.assign(cluster.store.jobs[0] ?? {}, { succeeded });
        emit({ type: "podStatus", pod: pod("sums") });
      }
    },
    /stays counted/,
  ],
  [
    "21: a watcher hears of what never was",
    ({ pod, overrides }) => overrides.dispatch?.(0, { type: "podStatus", pod: pod("web") }),
    /hears what the store has done/,
  ],
  [
    "22: a node speaks across a cut",
    ({ pod, emit, overrides, check, later, cluster }) => {
      overrides.onNetwork = false;
      check();
      later(MINUTE);
      const atUs = cluster.sim.now + MINUTE;
      emit({ type: "podStatus", pod: Object.assign(pod("web"), { readyChangedUs: atUs }) });
    },
    /called Ready by a node that reaches nobody/,
  ],
];

/** Returns a function that alternates between true and false. */
function everyOther(): () => boolean {
  let asked = 0;
  return () => asked++ % 2 === 0;
}

/** Invariants of the pod network and the request path, each with an override that violates it. */
const OVERRIDE_CASES: readonly (readonly [rule: string, lie: Fixture["overrides"], says: RegExp])[] = [
  ["an address for two pods", { place: 7 }, /every pod has an address of its own/],
  ["an address for a container", { allocations: 2 }, /addresses are given to pods, not to containers/],
  [
    "a wall that lets packets through one way alone",
    { connected: everyOther() },
    /all pods are in one network/,
  ],
  ["more answers than requests", { share: 1.1 }, /1.1 of the requests are answered/],
  ["answers of pods that are dead", { serving: false }, /who answers requests serves/],
  [
    "users who enter twice",
    { entries: [0.6, 0.6].map((fraction) => ({ centre: 0, fraction })) },
    /enter once/,
  ],
];

describe("a violated network or traffic invariant", () => {
  it.each(OVERRIDE_CASES)("is caught: %s", (_, override, message) => {
    const own = fixture();
    Object.assign(own.overrides, override);
    Object.assign(own.cluster.kubelets.addresses, { changes: -2 });
    expect(() => own.check()).toThrow(message);
  });
});

it("two containers of a running pod that use the same port are caught", () => {
  const own = fixture();
  const pod = own.pod("web");
  const { template } = pod;
  const containers = template.spec.containers.flatMap((one) => [one, { ...one, name: "other" }]);
  Object.assign(pod, { template: { ...template, spec: { ...template.spec, containers } } });
  Object.assign(own.cluster.kubelets.addresses, { changes: -2 });
  expect(() => own.check()).toThrow(/share one address and its ports/);
});

describe("a violated invariant", () => {
  it.each(VIOLATIONS)("is caught: %s", (_, violate, message) => {
    const own = fixture();
    expect(() => violate(own)).toThrow(message);
  });
});
