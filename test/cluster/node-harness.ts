/** A test harness with nodes, kubelets and the node controllers, on a fake API that can be switched off. */

import { MILLISECOND, type Micros, SECOND } from "../../src/base/units/time.ts";
import type { Variate } from "../../src/base/units/variate.ts";
import { TokenBucket } from "../../src/cluster/api-servers/token-bucket.ts";
import { PodGc } from "../../src/cluster/controllers/pod-gc.ts";
import {
  type Api,
  type ApiClient,
  type ClusterCore,
  type Etcd,
  type Network,
  Noise,
  type RequestOutcome,
} from "../../src/cluster/core.ts";
import { EVENT_NAMES, type EventName } from "../../src/cluster/events.ts";
import { Kubelets } from "../../src/cluster/kubelets/kubelet.ts";
import type { Model } from "../../src/cluster/model/model.ts";
import { NodeLeases } from "../../src/cluster/nodes/leases.ts";
import { NodeLifecycle } from "../../src/cluster/nodes/node-lifecycle.ts";
import { TaintEviction } from "../../src/cluster/nodes/taint-eviction.ts";
import type { Observer } from "../../src/cluster/observer.ts";
import type { PodOwner, PodRecord } from "../../src/cluster/store/records.ts";
import { ClusterStore } from "../../src/cluster/store/store.ts";
import type { ApiChange, ApiWrite } from "../../src/cluster/store/writes.ts";
import { AttachDetachController } from "../../src/cluster/volumes/attach-detach.ts";
import { RandomStreams } from "../../src/engine/random.ts";
import { type Handler, Simulation } from "../../src/engine/simulation.ts";
import type { ResourceList } from "../../src/kube/api/metadata.ts";
import type { KubernetesObject } from "../../src/kube/api/objects.ts";
import { emptyPodSpec, type PodTemplate } from "../../src/kube/api/pods.ts";
import type { Taint, Toleration } from "../../src/kube/api/tolerations.ts";
import { layOutTopology } from "../../src/topology/topology.ts";
import { directRoutes } from "./direct-routes.ts";

export const constant = (value: number): Variate => ({ kind: "constant", value });

export interface HarnessOptions {
  readonly seed?: string;
  /** The number of nodes in each zone. Each zone is one centre. */
  readonly zones: readonly number[];
  readonly graceSeconds?: number;
  readonly periodSeconds?: number;
  readonly requestUs?: Variate;
  /**
   * Kubernetes objects that the components can look up in the model. They are not created in the API store.
   */
  readonly objects?: readonly KubernetesObject[];
  /** The kubelet's shutdownGracePeriod, in seconds. A third of it is reserved for critical pods. */
  readonly shutdownGraceSeconds?: number;
  /** The time from a container's start until it responds; 0.5 s by default. */
  readonly readinessUs?: Micros;
  readonly taints?: readonly Taint[];
  /**
   * If true, the harness uses the unoptimised node lifecycle controller, which checks every node in every
   * monitor period and skips no timer tick.
   */
  readonly reference?: boolean;
  /**
   * The allocatable resources of each node, in billionths of the resource's unit (nanocores for CPU). By
   * default every pod fits.
   */
  readonly allocatable?: ResourceList;
}

/** One entry of the harness's log: the time in seconds and a description. */
export type Row = readonly [seconds: number, what: string];

export class NodeHarness {
  readonly sim = new Simulation<EventName>(EVENT_NAMES);
  readonly store = new ClusterStore();
  readonly powered: boolean[];
  readonly joined: boolean[];
  readonly rows: Row[] = [];
  readonly core: ClusterCore;
  readonly leases: NodeLeases;
  readonly kubelets: Kubelets;
  readonly volumes: AttachDetachController;
  readonly lifecycle: NodeLifecycle;
  readonly eviction: TaintEviction;
  readonly gc: PodGc;
  /** For each centre (zone), whether clients there can write to the API. */
  readonly #writable: boolean[];
  readonly #requestUs: Variate;
  #availability: (() => void)[] = [];
  #dispatch: ((centre: number, change: ApiChange) => void)[] = [];
  #sent: Sent[] = [];
  leading = false;

  constructor(options: HarnessOptions) {
    const model = modelOf(options);
    const nodes = model.topology.nodes;
    this.powered = nodes.map(() => true);
    this.joined = nodes.map(() => true);
    this.#writable = options.zones.map(() => true);
    this.#requestUs = options.requestUs ?? constant(8 * MILLISECOND);
    for (const node of nodes) {
      this.store.tablesToFill().nodes.push({
        id: node.id,
        exists: true,
        ready: "True",
        taints: options.taints ?? [],
        ownTaints: options.taints ?? [],
        unschedulable: false,
        memoryPressure: false,
        diskPressure: false,
        pods: new Set(),
      });
    }
    // One Service selects every pod.
    this.store.tablesToFill().services.push({
      id: 0,
      namespace: "default",
      name: "all",
      matches: () => true,
      endpoints: [],
      routing: undefined,
      headless: false,
    });
    const streams = new RandomStreams(options.seed ?? "1/0");
    const lookup: ClusterCore = {
      model,
      sim: this.sim,
      streams,
      store: this.store,
      network: this.#network(model),
      etcd: NO_ETCD,
      api: this.#api(),
      observer: SILENT,
      noise: new Noise(streams, () => this.sim.now),
    };
    this.core = lookup;
    this.leases = new NodeLeases(lookup);
    this.volumes = new AttachDetachController(lookup);
    this.kubelets = new Kubelets(lookup, this.leases, this.volumes);
    this.lifecycle = new NodeLifecycle(lookup, this.leases, options.reference);
    this.eviction = new TaintEviction(lookup);
    this.gc = new PodGc(lookup);
    const handlers = {} as Record<EventName, Handler>;
    for (const name of EVENT_NAMES) handlers[name] = () => {};
    Object.assign(
      handlers,
      this.kubelets.handlers,
      this.lifecycle.handlers,
      this.eviction.handlers,
      this.gc.handlers,
      this.volumes.handlers,
      {
        "api-send": (_: number, index: number) => this.#arrive(index),
        "api-result": (_: number, index: number) => this.#answer(index),
        "watch-deliver": (_: number, index: number) => this.#deliver(index),
        arrival: (index: number) => this.#script[index]?.(),
      } satisfies Partial<Record<EventName, Handler>>,
    );
    this.sim.handle(handlers);
    if (options.reference !== true)
      this.sim.fastForward({ ...this.lifecycle.idleHandlers, ...this.gc.idleHandlers });
    this.store.listen((change) => this.#row(change));
    this.#dispatch.push((centre, change) => {
      if (centre !== 0 || !this.leading) return;
      for (const controller of [this.lifecycle, this.eviction, this.gc, this.volumes])
        controller.onChange(change);
    });
  }

  readonly #script: (() => void)[] = [];

  /** Runs an action at a given time. */
  at(seconds: number, action: () => void): void {
    this.#script.push(action);
    this.sim.schedule(Math.round(seconds * SECOND), this.sim.kinds.arrival, this.#script.length - 1);
  }

  /** Starts the controllers, as a new leader would. */
  lead(): void {
    this.leading = true;
    for (const controller of [this.lifecycle, this.eviction, this.gc, this.volumes]) controller.start(0);
  }

  stopLeading(): void {
    this.leading = false;
    for (const controller of [this.lifecycle, this.eviction, this.gc, this.volumes]) controller.stop();
  }

  powerOff(node: number): void {
    this.powered[node] = false;
    this.kubelets.powerOff(node);
  }

  powerOn(node: number): void {
    this.powered[node] = true;
    this.kubelets.powerOn(node);
  }

  isolate(node: number): void {
    this.joined[node] = false;
    this.kubelets.isolate(node);
  }

  reconnect(node: number): void {
    this.joined[node] = true;
    this.kubelets.reconnect(node);
  }

  setWritable(centre: number, writable: boolean): void {
    this.#writable[centre] = writable;
    for (const listener of this.#availability) listener();
  }

  /** Creates a pod and binds it immediately. */
  pod(node: number, template: Partial<PodTemplate["spec"]> = {}, more: PodMore = {}): PodRecord {
    const outcome = this.store.apply(
      {
        type: "createPod",
        pod: {
          namespace: "default",
          name: more.name ?? `p${this.store.pods.length}`,
          workload: "pod/default/p",
          template: templateOf(template),
          owner: more.owner ?? { kind: "None" },
          ordinal: this.store.pods.length,
          incarnation: 0,
          revision: 0,
          onlyNode: -1,
          durationUs: more.durationUs ?? Number.POSITIVE_INFINITY,
        },
      },
      this.sim.now,
    );
    const pod = this.store.lastCreated;
    if (outcome !== "ok" || pod === undefined) throw new Error("the pod was not created");
    this.store.apply({ type: "bindPod", pod: pod.id, node }, this.sim.now);
    return pod;
  }

  /** Applies a write to the store immediately, bypassing the API. */
  apply(operation: ApiWrite): void {
    this.store.apply(operation, this.sim.now);
  }

  run(seconds: number): void {
    this.sim.run(Math.round(seconds * SECOND));
  }

  /** Returns the times, in seconds, of the log entries that contain the text. */
  when(text: string): number[] {
    return this.rows.filter(([, what]) => what.includes(text)).map(([at]) => at);
  }

  #row(change: ApiChange): void {
    const second = this.sim.now / SECOND;
    if (change.type === "nodeReady") this.rows.push([second, `node ${change.node} ${change.ready}`]);
    else if (change.type === "nodeTaints") {
      const taints = this.store.node(change.node).taints.map((taint) => `${taint.key}:${taint.effect}`);
      this.rows.push([second, `node ${change.node} taints [${taints.join(" ")}]`]);
    } else if ("pod" in change) {
      const { pod } = change;
      const state = pod.removed ? "" : ` ${pod.phase} ${pod.ready ? "ready" : "notReady"}`;
      this.rows.push([second, `${change.type} ${pod.name} on ${pod.node}${state}`]);
    }
    const index = this.store.revision - 1;
    if (this.sim.now >= 0) {
      this.sim.schedule(this.sim.now + 3 * MILLISECOND, this.sim.kinds["watch-deliver"], 0, index);
    }
  }

  #deliver(index: number): void {
    const change = this.store.changes[index];
    if (change === undefined) return;
    for (let centre = 0; centre < this.#writable.length; centre++) {
      for (const listener of this.#dispatch) listener(centre, change);
    }
  }

  #arrive(index: number): void {
    const request = this.#sent[index];
    if (request === undefined || request.epoch !== request.client.epoch) return;
    const centre = request.client.where();
    const reached = centre >= 0 && this.#writable[centre] === true;
    const delay = reached ? this.core.noise.us("request", this.#requestUs) : 5 * MILLISECOND;
    request.reached = reached;
    this.sim.after(delay, this.sim.kinds["api-result"], 0, index);
  }

  #answer(index: number): void {
    const request = this.#sent[index];
    if (request === undefined || request.epoch !== request.client.epoch) return;
    const outcome: RequestOutcome = request.reached
      ? this.store.apply(request.operation, this.sim.now)
      : "unavailable";
    request.done?.(outcome);
  }

  #network(model: Model): Network {
    return {
      carries: () => true,
      connected: () => true,
      isCut: () => false,
      isolatedCentres: [],
      isCentrePowered: () => true,
      isNodePowered: (node) => this.powered[node] === true,
      nodeOnNetwork: (node) => this.powered[node] === true && this.joined[node] === true,
      nodesConnected: () => true,
      latencyUs: () => 0,
      roundTripLoss: () => (model.topology.nodes.length > 0 ? 0 : 1),
      ...directRoutes(model.topology),
    };
  }

  #api(): Api {
    const harness = this;
    return {
      client(_name, where, qps, burst): ApiClient {
        const client: TestClient = {
          where,
          epoch: 0,
          submit(operation, done) {
            const at = bucket.reserve(harness.sim.now);
            harness.#sent.push({ client, epoch: client.epoch, operation, done, reached: false });
            harness.sim.schedule(at, harness.sim.kinds["api-send"], 0, harness.#sent.length - 1);
          },
          submitNoop(done) {
            client.submit({ type: "noop" }, done);
          },
          reset() {
            client.epoch++;
            bucket.reset(harness.sim.now);
          },
          pause() {},
          resume() {},
        };
        const bucket = new TokenBucket(qps, burst);
        return client;
      },
      writable: (centre) => harness.#writable[centre] === true,
      timeoutRate: () => 0,
      writeRoute: () => undefined,
      etcdRoute: () => undefined,
      etcdTimes: () => ({ electedUs: 0, restoredUs: -Infinity }),
      hasFormerQuorum: () => false,
      keepsWrites: () => false,
      acceptsConnections: () => true,
      unobservedPods: () => new Set(),
      clientStarted: () => undefined,
      attached: (centre) => (harness.#writable[centre] === true ? centre : -1),
      onDispatch: (listener) => harness.#dispatch.push(listener),
      onAvailability: (listener) => harness.#availability.push(listener),
      availabilityMayHaveChanged: () => {},
    };
  }
}

interface PodMore {
  readonly name?: string;
  readonly owner?: PodOwner;
  readonly durationUs?: Micros;
}

interface TestClient extends ApiClient {
  readonly where: () => number;
  epoch: number;
}

interface Sent {
  readonly client: TestClient;
  readonly epoch: number;
  readonly operation: ApiWrite;
  readonly done: ((outcome: RequestOutcome) => void) | undefined;
  reached: boolean;
}

const NO_ETCD: Etcd = {
  memberUp: () => true,
  memberCentre: () => 0,
  leader: () => 0,
  electedUs: 0,
  memberPaused: () => false,
  isDefragmenting: () => false,
  isFull: false,
  hasFormerQuorum: () => false,
  isShutOut: () => false,
  hasNoLeader: () => false,
  isLed: () => true,
  writableAt: () => true,
  propose: () => {},
  onApplied: () => {},
  voters: () => [0],
};

const SILENT: Observer = {
  evicting: () => {},
  waitsForImages: () => {},
  pod: () => {},
  podFailed: () => {},
  nodeShortage: () => {},
  podRefused: () => {},
  rolloutRequested: () => {},
  synced: () => {},
  backOff: () => {},
  leader: () => {},
  voters: () => {},
  restoring: () => {},
  maintenance: () => {},
  machineDown: () => {},
  proxies: () => {},
  actor: () => {},
  stepNotNeeded: () => {},
  primary: () => {},
  failedOver: () => {},
  entryPoint: () => {},
  connectionsResumed: () => {},
  route: () => {},
  condition: () => {},
  failure: () => {},
  process: () => {},
  attempt: () => {},
  unschedulable: () => {},
};

/** Returns tolerations for the not-ready and unreachable taints. */
export function tolerations(seconds: number | undefined): Toleration[] {
  return ["node.kubernetes.io/not-ready", "node.kubernetes.io/unreachable"].map((key) => ({
    key,
    operator: "Exists",
    value: "",
    effect: "NoExecute",
    ...(seconds === undefined ? {} : { tolerationSeconds: seconds }),
  }));
}

function templateOf(spec: Partial<PodTemplate["spec"]>): PodTemplate {
  return {
    labels: {},
    annotations: {},
    spec: {
      ...emptyPodSpec([{ name: "c", image: "i", resources: { requests: {}, limits: {} }, ports: [] }]),
      tolerations: tolerations(300),
      ...spec,
    },
  };
}

function modelOf(options: HarnessOptions): Model {
  const topology = layOutTopology({
    sites: [
      {
        name: "r1",
        centres: options.zones.map((count, zone) => ({
          name: `z${zone}`,
          racks: 1,
          nodePools: [{ name: "n", count, allocatable: options.allocatable ?? {}, labels: {}, taints: [] }],
        })),
      },
    ],
    links: [],
    defaultLinkUs: { sameSite: constant(0), otherSite: constant(0) },
    withinCentreUs: constant(0),
    nodes: [],
  });
  const election = {
    leaseDurationUs: 15 * SECOND,
    renewDeadlineUs: 10 * SECOND,
    retryPeriodUs: 2 * SECOND,
    releaseOnCancel: false,
    restartUs: constant(SECOND),
  };
  return {
    name: "nodes",
    seed: "1",
    warmUpUs: 0,
    horizonUs: 3600 * SECOND,
    topology,
    controlPlane: {
      mode: "full",
      etcd: {
        members: [],
        heartbeatIntervalUs: 100 * MILLISECOND,
        electionTimeoutUs: SECOND,
        preVote: true,
        checkQuorum: true,
        fsyncUs: constant(0),
        tickPhase: "random",
        startUs: constant(0),
      },
      apiServers: {
        instances: [],
        maxRequestsInflight: 400,
        maxMutatingRequestsInflight: 200,
        etcdMembers: "all",
        clients: "all",
        requestUs: constant(0),
        watchUs: constant(0),
        clientTimeoutUs: 10 * SECOND,
        startUs: constant(0),
        failoverUs: constant(0),
      },
      controllerManager: {
        instances: [0],
        leaderElection: election,
        nodeMonitorPeriodUs: (options.periodSeconds ?? 5) * SECOND,
        nodeMonitorGracePeriodUs: (options.graceSeconds ?? 50) * SECOND,
        monitorPassPerNodeUs: { kind: "uniform", min: 100, max: 550 },
        nodeEvictionRate: 0.1,
        secondaryNodeEvictionRate: 0.01,
        unhealthyZoneThreshold: 0.55,
        largeClusterSizeThreshold: 50,
        clientQps: 20,
        clientBurst: 30,
        syncUs: constant(0),
        podGcPeriodUs: 20 * SECOND,
        endpointRetryFraction: 0,
        endpointRetryUs: SECOND,
        attachUs: constant(2 * SECOND),
        detachUs: constant(SECOND),
        forceDetach: true,
        jobSyncDelayUs: SECOND,
      },
      scheduler: {
        instances: [],
        leaderElection: election,
        clientQps: 50,
        clientBurst: 100,
        cycleUs: constant(0),
        cyclePerNodeUs: 0,
        backoffInitialUs: SECOND,
        backoffMaxUs: 10 * SECOND,
        unschedulableTimeoutUs: 300 * SECOND,
        unschedulableFlushUs: 30 * SECOND,
        popFromBackoff: true,
      },
    },
    kubelet: {
      leaseRenewUs: 10 * SECOND,
      leaseJitter: 0.04,
      statusPeriodUs: 10 * SECOND,
      clientQps: 50,
      clientBurst: 100,
      start: {
        sandboxUs: constant(500 * MILLISECOND),
        imagePullUs: constant(500 * MILLISECOND),
        containerUs: constant(500 * MILLISECOND),
        relistUs: constant(0),
        readinessUs: constant(options.readinessUs ?? 500 * MILLISECOND),
        initContainerUs: constant(3 * SECOND),
      },
      shutdownGraceUs: (options.shutdownGraceSeconds ?? 0) * SECOND,
      shutdownGraceCriticalUs: ((options.shutdownGraceSeconds ?? 0) * SECOND) / 3,
      terminationUs: constant(SECOND),
      bootUs: constant(0),
    },
    network: {
      proxySyncUs: constant(0),
      proxyMinSyncPeriodUs: SECOND,
      entryFailoverUs: constant(0),
      healRetransmission: false,
    },
    objects: options.objects ?? [],
    arrivals: [],
    rollouts: [],
    traffic: [],
    failures: [],
    actors: [],
    metrics: { seriesIntervalUs: 10 * SECOND, recoveryThreshold: 0.99, recoveryHoldUs: 30 * SECOND },
  };
}
