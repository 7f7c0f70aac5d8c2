/** Every rule is broken on purpose: a running cluster's records are changed behind its back, and the next look must say so. */
import { describe, expect, it } from "vitest";
import { MINUTE, type Micros, SECOND } from "../../../src/base/units/time.js";
import type { Cluster } from "../../../src/cluster/cluster.js";
import type { CentreFraction } from "../../../src/cluster/entry-points/entry-point.js";
import { Invariants } from "../../../src/cluster/invariants/invariants.js";
import type { PodRecord } from "../../../src/cluster/store/records.js";
import type { ApiChange } from "../../../src/cluster/store/writes.js";
import { clusterOf, studyOf } from "../scenarios.js";

type Loose<Record> = { -readonly [Field in keyof Record]: Record[Field] };

interface Bench {
  readonly cluster: Cluster;
  /** A pod of the workload. */
  pod(workload: string): Loose<PodRecord>;
  /** The store says that this has changed. */
  tell(change: ApiChange): void;
  later(us: Micros): void;
  look(): void;
  /** What the parts answer from now on. */
  readonly lies: {
    memberUp?: boolean;
    leaders?: number[];
    onNetwork?: boolean;
    serving?: boolean;
    /** Of all pods; of all requests. */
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

function bench(): Bench {
  const { cluster } = clusterOf(STUDY, 0, false);
  cluster.sim.run(2 * MINUTE);
  const { store, etcd, network, api, kubelets, traffic } = cluster;
  let now = cluster.sim.now;
  let revision = store.revision;
  const listeners: ((change: ApiChange) => void)[] = [];
  const lies: Bench["lies"] = {};
  // The real parts, but for what a test makes them say.
  const over = <Thing extends object>(thing: Thing, own: Partial<Record<string, unknown>>): Thing =>
    new Proxy(thing, {
      get: (target, key) => {
        if (typeof key === "string" && key in own) return own[key];
        const value: unknown = Reflect.get(target, key, target);
        return typeof value === "function" ? value.bind(target) : value;
      },
    });
  const fakeStore = over(store, {
    listen: (listener: (change: ApiChange) => void) => listeners.push(listener),
  });
  Object.defineProperty(fakeStore, "revision", { get: () => revision });
  const invariants = new Invariants({
    model: STUDY.model,
    store: new Proxy(fakeStore, {
      get: (target, key) => (key === "revision" ? revision : Reflect.get(target, key)),
    }),
    // Raft's own rules need a look from the first event on; they are broken in test/raft.
    etcd: over(etcd, {
      memberUp: (member: number) => lies.memberUp ?? etcd.memberUp(member),
      nodes: () => [],
    }),
    elections: [cluster.controllerElection, cluster.schedulerElection].map((election) =>
      over(election, { leaders: () => lies.leaders ?? election.leaders() }),
    ),
    now: () => now,
    pods: {
      addresses: over(kubelets.addresses, {
        offsetOf: (pod: PodRecord) => lies.place ?? kubelets.addresses.offsetOf(pod),
        allocationsOf: (pod: PodRecord) => lies.allocations ?? kubelets.addresses.allocationsOf(pod),
      }),
      routes: over(traffic.outcomes.routes, {
        connected: (a: number, b: number) =>
          lies.connected?.(a, b) ?? traffic.outcomes.routes.connected(a, b),
      }),
    },
    parts: {
      traffic: over(traffic, {
        successRate: (service: number) => lies.share ?? traffic.successRate(service),
        entriesOf: (home: number) => lies.entries ?? traffic.entriesOf(home),
      }),
      network: over(network, {
        nodeOnNetwork: (node: number) => lies.onNetwork ?? network.nodeOnNetwork(node),
      }),
      api: over(api, {
        onDispatch: (listener: Bench["lies"]["dispatch"]) => {
          if (listener !== undefined) lies.dispatch = listener;
        },
      }),
      kubelets: { isServing: (pod) => lies.serving ?? kubelets.isServing(pod) },
    },
  });
  invariants.check();
  return {
    cluster,
    lies,
    pod: (workload) => {
      const found = [...store.livePods].find((pod) => pod.workload.endsWith(`/${workload}`));
      if (found === undefined) throw new Error(`${workload} has a pod`);
      return found;
    },
    tell: (change) => {
      revision++;
      for (const listener of listeners) listener(change);
    },
    later: (us) => {
      now += us;
    },
    look: () => invariants.check(),
    skipRevision: () => {
      revision++;
    },
  };
}

const taint = (key: string) =>
  ({ key: `node.kubernetes.io/${key}`, value: "", effect: "NoExecute" }) as const;

/** By the number of the rule in the list that the model is held to. */
const BREAKS: readonly (readonly [rule: string, broken: (bench: Bench) => void, says: RegExp])[] = [
  [
    "1: a revision is left out",
    ({ pod, tell, skipRevision }) => {
      skipRevision();
      tell({ type: "podStatus", pod: pod("web") });
    },
    /revisions grow by one/,
  ],
  [
    "3: a write without a majority",
    ({ lies, look, later, pod, tell }) => {
      lies.memberUp = false;
      look();
      later(5 * SECOND);
      tell({ type: "podStatus", pod: pod("web") });
    },
    /nothing is written while etcd has no majority/,
  ],
  [
    "4: two leaders",
    ({ lies, look }) => {
      lies.leaders = [0, 1];
      look();
    },
    /at most one active leader/,
  ],
  [
    "5: an identity twice",
    ({ pod, tell }) => tell({ type: "podAdded", pod: pod("web") }),
    /identity is used once/,
  ],
  [
    "5: bound twice",
    ({ pod, tell }) => tell({ type: "podBound", pod: { ...pod("web"), id: pod("web").id } }),
    /nodeName is set at most once|bound/,
  ],
  [
    "6: bound in spite of a taint",
    ({ pod, tell, cluster, later }) => {
      const own = pod("web");
      Object.assign(cluster.store.node(own.node), { taints: [{ ...taint("x"), effect: "NoSchedule" }] });
      tell({ type: "nodeTaints", node: own.node });
      later(MINUTE);
      tell({ type: "podBound", pod: { ...own, id: 1_000 } });
    },
    /whose taint node.kubernetes.io\/x it does not tolerate/,
  ],
  [
    "7: a host port twice",
    ({ pod, tell }) => tell({ type: "podBound", pod: { ...pod("edge"), id: 1_000, name: "other" } }),
    /have host port 80/,
  ],
  [
    "8: an ordinal runs twice",
    ({ tell, cluster, lies }) => {
      lies.serving = true;
      const [first, second] = cluster.store.pods.filter(({ owner }) => owner.kind === "StatefulSet");
      if (first === undefined || second === undefined) throw new Error("db has two pods");
      Object.assign(second, { ordinal: first.ordinal, node: (first.node + 1) % 3 });
      const now = cluster.sim.now;
      tell({ type: "podStatus", pod: Object.assign(first, { readyChangedUs: now }) });
    },
    /runs twice/,
  ],
  [
    "9: a volume on two nodes",
    ({ tell, cluster, lies }) => {
      lies.serving = true;
      const [first, second] = cluster.store.pods.filter(({ owner }) => owner.kind === "StatefulSet");
      if (first === undefined || second === undefined) throw new Error("db has two pods");
      Object.assign(second, { node: (first.node + 1) % 3 });
      tell({ type: "podStatus", pod: Object.assign(first, { readyChangedUs: cluster.sim.now }) });
    },
    /is attached to two nodes/,
  ],
  [
    "10: an endpoint that is not Ready",
    ({ pod, tell, later }) => {
      const own = pod("web");
      Object.assign(own, { ready: false });
      later(MINUTE + 2 * MINUTE);
      tell({ type: "endpoints", service: 0, pods: [own.id] });
    },
    /has not been Ready for long/,
  ],
  [
    "11: both NoExecute taints",
    ({ tell, cluster, later, look }) => {
      Object.assign(cluster.store.node(0), { taints: [taint("not-ready"), taint("unreachable")] });
      tell({ type: "nodeTaints", node: 0 });
      look();
      later(MINUTE);
      look();
    },
    /exclude each other/,
  ],
  [
    "12: nodes given up all at once",
    ({ tell, cluster }) => {
      for (const node of [0, 1]) {
        Object.assign(cluster.store.node(node), { taints: [taint("unreachable")] });
        tell({ type: "nodeTaints", node });
      }
    },
    /given up one after the other/,
  ],
  [
    "13: evicted too early",
    ({ pod, tell, cluster, later }) => {
      const own = pod("web");
      Object.assign(cluster.store.node(own.node), { taints: [taint("unreachable")] });
      tell({ type: "nodeTaints", node: own.node });
      later(100 * SECOND);
      tell({ type: "podDeleting", pod: Object.assign(own, { disruptionReason: "DeletionByTaintManager" }) });
    },
    /before its toleration has run out/,
  ],
  [
    "14: evicted against its budget",
    ({ pod, tell, cluster }) => {
      const gone = { deletingUs: cluster.sim.now, disruptionReason: "EvictionByEvictionAPI" };
      tell({ type: "podDeleting", pod: Object.assign(pod("web"), gone) });
    },
    /is evicted though web wants 2 and has 1/,
  ],
  [
    "15: more pods than size and surge",
    ({ pod, tell, cluster, look, later }) => {
      Object.assign(cluster.store.deployments[0] ?? {}, { replicas: 0 });
      tell({ type: "podAdded", pod: { ...pod("web"), id: 1_000 } });
      look();
      later(3 * MINUTE);
      look();
    },
    /keeps more pods than its size and surge/,
  ],
  [
    "16: taken off while it runs",
    ({ pod, tell }) => {
      // With a deletion that gives it time, as every orderly one.
      Object.assign(pod("web"), { gracePeriodUs: 30 * SECOND });
      tell({ type: "podRemoved", pod: pod("web") });
    },
    /is taken off while its containers run/,
  ],
  [
    "17: restarts without a pause",
    ({ pod, tell, later }) => {
      for (const restarts of [5, 6]) {
        later(SECOND);
        tell({ type: "podStatus", pod: Object.assign(pod("web"), { restarts }) });
      }
    },
    /keeps to the back-off/,
  ],
  [
    "18: a phase that was for good",
    ({ pod, tell }) => {
      for (const phase of ["Failed", "Running"] as const)
        tell({ type: "podStatus", pod: Object.assign(pod("web"), { phase, ready: false }) });
    },
    /phase Failed is for good/,
  ],
  [
    "20: a Job that forgets",
    ({ pod, tell, cluster }) => {
      for (const succeeded of [2, 1]) {
        Object.assign(cluster.store.jobs[0] ?? {}, { succeeded });
        tell({ type: "podStatus", pod: pod("sums") });
      }
    },
    /stays counted/,
  ],
  [
    "21: a watcher hears of what never was",
    ({ pod, lies }) => lies.dispatch?.(0, { type: "podStatus", pod: pod("web") }),
    /hears what the store has done/,
  ],
  [
    "22: a node speaks across a cut",
    ({ pod, tell, lies, look, later, cluster }) => {
      lies.onNetwork = false;
      look();
      later(MINUTE);
      const atUs = cluster.sim.now + MINUTE;
      tell({ type: "podStatus", pod: Object.assign(pod("web"), { readyChangedUs: atUs }) });
    },
    /called Ready by a node that reaches nobody/,
  ],
];

/** True, false, true, … */
function everyOther(): () => boolean {
  let asked = 0;
  return () => asked++ % 2 === 0;
}

/** Rules of the pods' network and of the users' way, each with a lie that breaks it. */
const LIES: readonly (readonly [rule: string, lie: Bench["lies"], says: RegExp])[] = [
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

describe("a rule of the way of a request that is broken", () => {
  it.each(LIES)("is caught: %s", (_, lie, says) => {
    const own = bench();
    Object.assign(own.lies, lie);
    Object.assign(own.cluster.kubelets.addresses, { changes: -2 });
    expect(() => own.look()).toThrow(says);
  });
});

it("two containers of a running pod on one port are caught", () => {
  const own = bench();
  const pod = own.pod("web");
  const { template } = pod;
  const containers = template.spec.containers.flatMap((one) => [one, { ...one, name: "other" }]);
  Object.assign(pod, { template: { ...template, spec: { ...template.spec, containers } } });
  Object.assign(own.cluster.kubelets.addresses, { changes: -2 });
  expect(() => own.look()).toThrow(/share one address and its ports/);
});

describe("an invariant that is broken", () => {
  it.each(BREAKS)("is caught: %s", (_, broken, says) => {
    const own = bench();
    expect(() => broken(own)).toThrow(says);
  });
});
