/**
 * Violates each invariant on purpose, by changing a running cluster's records directly, and expects the next
 * check to fail.
 */

import { describe, expect, it } from "vitest";
import { MINUTE, type Micros, SECOND } from "../../../src/base/units/time.ts";
import type { Cluster } from "../../../src/cluster/cluster.ts";
import { PRINCIPLES } from "../../../src/cluster/container-network/rules/principles.ts";
import type { CentreFraction } from "../../../src/cluster/entry-points/entry-point.ts";
import { Invariants } from "../../../src/cluster/invariants/invariants.ts";
import type { PodRecord } from "../../../src/cluster/store/records.ts";
import type { ApiChange } from "../../../src/cluster/store/writes.ts";
import { clusterOf, compiledOf } from "../scenarios.ts";

type Loose<Record> = { -readonly [Field in keyof Record]: Record[Field] };

interface Fixture {
  readonly cluster: Cluster;
  /** Returns a pod of the workload. */
  pod(workload: string): Loose<PodRecord>;
  /** Notifies the invariant checks of a change, as the store would. */
  emit(change: ApiChange): void;
  later(us: Micros): void;
  check(): void;
  /** Fake values that the invariant checks see instead of the real state of the cluster's components. */
  readonly overrides: {
    memberUp?: boolean;
    leaders?: number[];
    onNetwork?: boolean;
    serving?: boolean;
    /**
     * `offset` fakes every pod's position in its IP address range, and `allocations` the number of addresses
     * that it holds. `successRate` fakes the success rate of every Service.
     */
    offset?: number;
    allocations?: number;
    connected?: (a: number, b: number) => boolean;
    successRate?: number;
    entries?: readonly CentreFraction[];
    dispatch?: (centre: number, change: ApiChange) => void;
  };
  skipRevision(): void;
}

const TEMPLATE = (app: string, more = "") =>
  `template: { metadata: { labels: { app: ${app} } }, spec: { ${more}containers: [{ name: c, image: i, ports: [{ containerPort: 1, hostPort: ${app === "edge" ? 80 : 0} }], resources: { requests: { cpu: 100m } } }] } }`;

const STUDY = compiledOf(
  `
apiVersion: seatrial.dev/v1alpha1
kind: Scenario
metadata: { name: broken }
spec:
  horizon: 20m
  topology: { sites: [{ name: m, centres: [{ name: a, nodePools: [{ name: w, count: 3, allocatable: { cpu: "4", memory: 8Gi } }] }, { name: b, nodePools: [] }] }] }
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
    members: Partial<Record<string, unknown>>,
  ): Component =>
    new Proxy(component, {
      get: (target, key) => {
        if (typeof key === "string" && key in members) return members[key];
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
    // Raft's invariant checks have to see every event from the start of the run, so this fixture gives them
    // no Raft nodes. They are tested in test/raft instead.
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
        offsetOf: (pod: PodRecord) => overrides.offset ?? kubelets.addresses.offsetOf(pod),
        allocationsOf: (pod: PodRecord) => overrides.allocations ?? kubelets.addresses.allocationsOf(pod),
      }),
      routes: overriding(traffic.outcomes.routes, {
        connected: (a: number, b: number) =>
          overrides.connected?.(a, b) ?? traffic.outcomes.routes.connected(a, b),
      }),
    },
    parts: {
      traffic: overriding(traffic, {
        successRate: (service: number) => overrides.successRate ?? traffic.successRate(service),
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
      kubelets: { onServing: () => {}, isServing: (pod) => overrides.serving ?? kubelets.isServing(pod) },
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
const VIOLATIONS: readonly (readonly [rule: string, violate: (fixture: Fixture) => void, message: RegExp])[] =
  [
    [
      "a revision is skipped",
      ({ pod, emit, skipRevision }) => {
        skipRevision();
        emit({ type: "podStatus", pod: pod("web") });
      },
      /must increase the revision by one/,
    ],
    [
      "a write without a quorum",
      ({ overrides, check, later, pod, emit }) => {
        overrides.memberUp = false;
        check();
        later(5 * SECOND);
        emit({ type: "podStatus", pod: pod("web") });
      },
      /no quorum/,
    ],
    [
      "two leaders",
      ({ overrides, check }) => {
        overrides.leaders = [0, 1];
        check();
      },
      /at most one active leader/,
    ],
    [
      "a pod id is reused",
      ({ pod, emit }) => emit({ type: "podAdded", pod: pod("web") }),
      /pod id must be used only once/,
    ],
    [
      "a pod is bound twice",
      ({ pod, emit }) => emit({ type: "podBound", pod: { ...pod("web"), id: pod("web").id } }),
      /nodeName must be set at most once/,
    ],
    [
      "a pod is bound despite a taint",
      ({ pod, emit, cluster, later }) => {
        const subject = pod("web");
        Object.assign(cluster.store.node(subject.node), {
          taints: [{ ...taint("x"), effect: "NoSchedule" }],
        });
        emit({ type: "nodeTaints", node: subject.node });
        later(MINUTE);
        emit({ type: "podBound", pod: { ...subject, id: 1_000 } });
      },
      /whose taint node.kubernetes.io\/x it does not tolerate/,
    ],
    [
      "a host port is used twice",
      ({ pod, emit }) => emit({ type: "podBound", pod: { ...pod("edge"), id: 1_000, name: "other" } }),
      /both use host port 80/,
    ],
    [
      "an ordinal runs twice",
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
      "a volume on two nodes",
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
      "an endpoint that is not Ready",
      ({ pod, emit, later }) => {
        const subject = pod("web");
        Object.assign(subject, { ready: false });
        later(MINUTE + 2 * MINUTE);
        emit({ type: "endpoints", service: 0, pods: [subject.id] });
      },
      /still listed long after it stopped being Ready/,
    ],
    [
      "both NoExecute taints",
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
      "nodes are tainted all at once",
      ({ emit, cluster }) => {
        for (const node of [0, 1]) {
          Object.assign(cluster.store.node(node), { taints: [taint("unreachable")] });
          emit({ type: "nodeTaints", node });
        }
      },
      /tainted faster than the eviction rate/,
    ],
    [
      "a pod is evicted too early",
      ({ pod, emit, cluster, later }) => {
        const subject = pod("web");
        Object.assign(cluster.store.node(subject.node), { taints: [taint("unreachable")] });
        emit({ type: "nodeTaints", node: subject.node });
        later(100 * SECOND);
        emit({
          type: "podDeleting",
          pod: Object.assign(subject, { disruptionReason: "DeletionByTaintManager" }),
        });
      },
      /before its toleration has expired/,
    ],
    [
      "an eviction violates a budget",
      ({ pod, emit, cluster }) => {
        const gone = { deletingUs: cluster.sim.now, disruptionReason: "EvictionByEvictionAPI" };
        emit({ type: "podDeleting", pod: Object.assign(pod("web"), gone) });
      },
      /is evicted although web requires 2 healthy pods and has 1/,
    ],
    [
      "more pods than replicas plus maxSurge",
      ({ pod, emit, cluster, check, later }) => {
        Object.assign(cluster.store.deployments[0] ?? {}, { replicas: 0 });
        emit({ type: "podAdded", pod: { ...pod("web"), id: 1_000 } });
        check();
        later(3 * MINUTE);
        check();
      },
      /keeps more pods than replicas plus maxSurge/,
    ],
    [
      "a running pod is removed",
      ({ pod, emit }) => {
        // A non-zero grace period marks this as a graceful deletion. A forced deletion would be allowed to
        // remove a running pod.
        Object.assign(pod("web"), { gracePeriodUs: 30 * SECOND });
        emit({ type: "podRemoved", pod: pod("web") });
      },
      /is removed while its containers run/,
    ],
    [
      "restarts without back-off",
      ({ pod, emit, later }) => {
        for (const restarts of [5, 6]) {
          later(SECOND);
          emit({ type: "podStatus", pod: Object.assign(pod("web"), { restarts }) });
        }
      },
      /before its back-off has ended/,
    ],
    [
      "a terminal phase changes",
      ({ pod, emit }) => {
        for (const phase of ["Failed", "Running"] as const)
          emit({ type: "podStatus", pod: Object.assign(pod("web"), { phase, ready: false }) });
      },
      /terminal phase Failed must not change/,
    ],
    [
      "a Job's count decreases",
      ({ pod, emit, cluster }) => {
        for (const succeeded of [2, 1]) {
          Object.assign(cluster.store.jobs[0] ?? {}, { succeeded });
          emit({ type: "podStatus", pod: pod("sums") });
        }
      },
      /counts must not decrease/,
    ],
    [
      "a watcher receives a change that never happened",
      ({ pod, overrides }) => overrides.dispatch?.(0, { type: "podStatus", pod: pod("web") }),
      /a change that the store never made/,
    ],
    [
      "a node reports across a partition",
      ({ pod, emit, overrides, check, later, cluster }) => {
        overrides.onNetwork = false;
        check();
        later(MINUTE);
        const atUs = cluster.sim.now + MINUTE;
        emit({ type: "podStatus", pod: Object.assign(pod("web"), { readyChangedUs: atUs }) });
      },
      /reported Ready by a node that is off the network/,
    ],
  ];

/** Returns a function that alternates between true and false. */
function everyOther(): () => boolean {
  let asked = 0;
  return () => asked++ % 2 === 0;
}

/**
 * Cases for the invariants of the pod network and of user traffic. Each has a description, the fake values
 * that violate the invariant, and the expected message.
 */
const OVERRIDE_CASES: readonly (readonly [
  rule: string,
  override: Fixture["overrides"],
  message: RegExp | string,
])[] = [
  ["two pods share an address", { offset: 7 }, PRINCIPLES.ownAddress],
  ["a container has its own address", { allocations: 2 }, PRINCIPLES.perPod],
  ["packets pass in only one direction", { connected: everyOther() }, PRINCIPLES.flat],
  ["a success rate above 1", { successRate: 1.1 }, /success rate 1.1 is outside/],
  ["requests succeed without a serving pod", { serving: false }, /although no pod is serving/],
  [
    "entry fractions above 1",
    { entries: [0.6, 0.6].map((fraction) => ({ centre: 0, fraction })) },
    /add up to more than 1/,
  ],
];

describe("a violated network or traffic invariant", () => {
  it.each(OVERRIDE_CASES)("is caught: %s", (_, override, message) => {
    const subject = fixture();
    Object.assign(subject.overrides, override);
    Object.assign(subject.cluster.kubelets.addresses, { changes: -2 });
    expect(() => subject.check()).toThrow(message);
  });
});

it("two containers of a running pod that use the same port are caught", () => {
  const subject = fixture();
  const pod = subject.pod("web");
  const { template } = pod;
  const containers = template.spec.containers.flatMap((one) => [one, { ...one, name: "other" }]);
  Object.assign(pod, { template: { ...template, spec: { ...template.spec, containers } } });
  Object.assign(subject.cluster.kubelets.addresses, { changes: -2 });
  expect(() => subject.check()).toThrow(PRINCIPLES.oneStack);
});

describe("a violated invariant", () => {
  it.each(VIOLATIONS)("is caught: %s", (_, violate, message) => {
    const subject = fixture();
    expect(() => violate(subject)).toThrow(message);
  });
});

it("terminating endpoints are accepted if one has just stopped being Ready, but not a minute later", () => {
  const { cluster, emit, later } = fixture();
  const web = cluster.store.pods.filter(({ workload }) => workload.endsWith("/web"));
  const publish = () => emit({ type: "endpoints", service: 0, pods: web.map(({ id }) => id) });
  for (const [index, pod] of web.entries())
    Object.assign(pod, { deletingUs: 0, ready: index > 0, readyChangedUs: cluster.sim.now });
  expect(publish).not.toThrow();
  later(MINUTE);
  expect(publish).toThrow(/still listed long after it stopped being Ready/);
});

it("a toleration may count across a short removal of the taint, but not across a long one", () => {
  const evictAfterRemovalFor = (removedUs: Micros): void => {
    const { cluster, pod, emit, later } = fixture();
    const subject = pod("web");
    const setTaints = (...taints: object[]): void => {
      Object.assign(cluster.store.node(subject.node), { taints });
      emit({ type: "nodeTaints", node: subject.node });
    };
    setTaints(taint("unreachable"));
    later(MINUTE);
    setTaints();
    later(removedUs);
    setTaints(taint("unreachable"));
    later(4 * MINUTE);
    emit({
      type: "podDeleting",
      pod: Object.assign(subject, { disruptionReason: "DeletionByTaintManager" }),
    });
  };
  expect(() => evictAfterRemovalFor(20 * SECOND)).not.toThrow();
  expect(() => evictAfterRemovalFor(MINUTE)).toThrow(/before its toleration has expired/);
});
