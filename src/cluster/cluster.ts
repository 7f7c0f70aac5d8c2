/**
 * The whole cluster of one run: its parts built in order, each event wired to its handler. The one page to read for
 * who there is.
 */
import { assert, present } from "../base/assert.js";
import type { RandomStreams } from "../engine/random.js";
import { type Handlers, Simulation } from "../engine/simulation.js";
import type { PluginFactory } from "../policies/framework/types.js";
import { ApiServers } from "./api-servers/api-servers.js";
import { Webhooks } from "./api-servers/webhooks.js";
import { ControllerManager, type Crew } from "./controllers/controller-manager.js";
import { CronJobController } from "./controllers/cron-job.js";
import { DaemonSetController } from "./controllers/daemon-set.js";
import { DeploymentController } from "./controllers/deployment.js";
import { EndpointSliceController } from "./controllers/endpoint-slice.js";
import { JobController } from "./controllers/job.js";
import { NodeTtlController } from "./controllers/node-ttl.js";
import { disruptionBudgets } from "./controllers/pod-disruption-budget.js";
import { PodGc } from "./controllers/pod-gc.js";
import { ReplicaSetController } from "./controllers/replica-set.js";
import { StatefulSetController } from "./controllers/stateful-set.js";
import { WorkQueues } from "./controllers/work-queue.js";
import { type ClusterCore, Noise } from "./core.js";
import { Elasticity } from "./elasticity.js";
import { EtcdMembers } from "./etcd/etcd.js";
import { EVENT_NAMES, type EventName } from "./events.js";
import { Failures } from "./failures/failures.js";
import { CoreAdmission } from "./isolation/core-admission.js";
import { Descheduler } from "./isolation/descheduler.js";
import { IsolationAudit } from "./isolation/isolation-audit.js";
import { QuotaAdmission } from "./isolation/quota-admission.js";
import { Kubelets } from "./kubelets/kubelet.js";
import { LeaderElection } from "./leader-election/leader-election.js";
import { Actors } from "./manual-actions/actors.js";
import { Etcdctl } from "./manual-actions/etcdctl.js";
import { Kubectl } from "./manual-actions/kubectl.js";
import { NodeUpgrades } from "./manual-actions/node-upgrades.js";
import type { Model, PolicyModel, RunOptions } from "./model.js";
import { NetworkState } from "./network/network.js";
import { LeaseBook } from "./nodes/leases.js";
import { NodeLifecycle } from "./nodes/node-lifecycle.js";
import { TaintEviction } from "./nodes/taint-eviction.js";
import { DataCopies } from "./results/data-copies.js";
import { type EtcdLoss, EtcdLosses } from "./results/etcd-losses.js";
import { ClusterRecorder } from "./results/recorder.js";
import { Scheduler } from "./scheduler/scheduler.js";
import { applyInitialObjects } from "./store/initial-objects.js";
import { ClusterStore } from "./store/store.js";
import { Latency } from "./traffic/latency.js";
import { Proxies } from "./traffic/proxies.js";
import { Traffic } from "./traffic/traffic.js";
import { AttachDetachController } from "./volumes/attach-detach.js";
import { Arrivals } from "./workload-changes/arrivals.js";
import { Rollouts } from "./workload-changes/rollouts.js";

/** Both elections share two kinds of event; the scheduler's candidates are numbered from here, so others are fewer. */
const SCHEDULER_CANDIDATES = 1_000;

type Mutable<T> = { -readonly [K in keyof T]: T[K] };

export class Cluster {
  readonly sim: Simulation<EventName>;
  readonly core: ClusterCore;
  readonly store: ClusterStore;
  readonly network: NetworkState;
  readonly etcd: EtcdMembers;
  readonly api: ApiServers;
  readonly leases: LeaseBook;
  readonly kubelets: Kubelets;
  /** Of the first controller manager, which does the work as long as none is overtaken while it is paused. */
  readonly nodeLifecycle: NodeLifecycle;
  readonly traffic: Traffic;
  /** undefined: nobody asks. */
  readonly latency: Latency | undefined;
  readonly elasticity: Elasticity;
  readonly scheduler: Scheduler;
  readonly controllerManager: ControllerManager;
  readonly controllerElection: LeaderElection;
  readonly schedulerElection: LeaderElection;
  readonly recorder: ClusterRecorder;
  readonly isolation: IsolationAudit | undefined;
  readonly descheduler: Descheduler | undefined;
  readonly data: DataCopies | undefined;
  readonly etcdLosses = new EtcdLosses();
  readonly #failures: Failures;
  readonly #actors: Actors;
  readonly #arrivals: Arrivals;
  readonly #rollouts: Rollouts;
  readonly #proxies: Proxies;

  constructor(
    model: Model,
    policy: PolicyModel,
    shelf: ReadonlyMap<string, PluginFactory>,
    streams: RandomStreams,
    options: RunOptions,
  ) {
    const sim = new Simulation<EventName>(
      EVENT_NAMES,
      options.stepsMax === undefined ? {} : { stepsMax: options.stepsMax },
    );
    const now = () => sim.now;
    const store = new ClusterStore();
    applyInitialObjects(store, model);
    // The parts see each other through `core`, whose faces are filled in as they are built.
    const own = { model, sim, streams, store, noise: new Noise(streams, now) };
    const core = own as unknown as Mutable<ClusterCore>;
    this.sim = sim;
    this.core = core;
    this.store = store;
    this.network = new NetworkState(core);
    core.network = this.network;
    this.etcd = new EtcdMembers(core, this.network, () => this.api, options.literal);
    core.etcd = this.etcd;
    sim.attachNested(this.etcd);
    this.api = new ApiServers(core);
    core.api = this.api;
    this.leases = new LeaseBook(core);
    const volumes = new AttachDetachController(core);
    volumes.takeOver();
    this.kubelets = new Kubelets(core, this.leases, volumes);
    this.#proxies = new Proxies(core);
    this.traffic = new Traffic(core, this.kubelets, this.#proxies);
    this.latency = model.metrics?.latency === true ? new Latency(core, this.traffic) : undefined;
    const asksUsage = policy.profiles.some(({ plugins }) =>
      plugins.some(({ name }) => shelf.get(name)?.asksUsage === true),
    );
    this.elasticity = new Elasticity(core, this.kubelets, this.traffic, asksUsage, options.literal);
    this.recorder = new ClusterRecorder(model, store, now, this.elasticity.totals, options.events === true);
    core.observer = this.recorder;
    this.recorder.reaches = (centre, node) =>
      this.network.connected(centre, model.topology.nodes[node]?.centre ?? -1);
    QuotaAdmission.install(store, model.objects);
    core.webhooks = Webhooks.of(core, this.traffic.answers);
    const cores = model.kubelet.cores && new CoreAdmission(model, model.kubelet.cores);
    if (cores !== undefined) core.cores = cores;
    const isolation = options.audit === false ? undefined : IsolationAudit.of(core);
    this.data = model.data === undefined ? undefined : new DataCopies(core, model.data);
    this.isolation = isolation;
    if (isolation !== undefined) {
      this.recorder.onRuns = (pod, delta) => isolation.runs(pod, delta);
      cores?.onScattered((pod, delta) => isolation.scattered(pod, delta));
    }
    this.elasticity.onShare((service, _, share, cause, via) =>
      this.recorder.share(service, share, cause, via),
    );

    const cronJobs = model.cronJobs === undefined ? undefined : new CronJobController(core);
    const last = [...this.elasticity.controllers, ...(cronJobs === undefined ? [] : [cronJobs])];
    const lifecycles: NodeLifecycle[] = [];
    let graceUs = model.controlPlane.controllerManager.nodeMonitorGracePeriodUs;
    const makeCrew = (own: ClusterCore): Crew => {
      const queues = new WorkQueues(own);
      const lifecycle = new NodeLifecycle(own, this.leases, options.literal, () => graceUs);
      const eviction = new TaintEviction(own);
      const podGc = new PodGc(own);
      // Without heartbeats there is nothing to watch over nodes by.
      const ideal = model.controlPlane.mode === "ideal";
      const nodeControllers = ideal ? [] : [new NodeTtlController(own), lifecycle, eviction, podGc, volumes];
      lifecycles.push(lifecycle);
      return {
        controllers: [
          ...nodeControllers,
          new DeploymentController(own, queues),
          new ReplicaSetController(own, queues),
          new StatefulSetController(own, queues),
          new DaemonSetController(own, queues),
          new JobController(own, queues),
          new EndpointSliceController(own, queues),
          ...last,
        ],
        handlers: { ...lifecycle.handlers, ...eviction.handlers, ...podGc.handlers, ...queues.handlers },
      };
    };
    this.controllerManager = new ControllerManager(core, makeCrew, [volumes, ...last]);
    this.nodeLifecycle = present(lifecycles[0], "the first crew is there from the start");
    this.scheduler = new Scheduler(
      core,
      policy,
      shelf,
      () => disruptionBudgets(store),
      options.referenceScan ?? options.literalScan,
      (pod) => this.elasticity.cpuMilliOf(pod),
    );
    const { controllerManager, scheduler } = model.controlPlane;
    assert(controllerManager.instances.length < SCHEDULER_CANDIDATES, "no two candidates have one number");
    this.controllerElection = new LeaderElection(
      core,
      "kube-controller-manager",
      controllerManager.instances,
      controllerManager.leaderElection,
      0,
      this.controllerManager,
    );
    this.schedulerElection = new LeaderElection(
      core,
      "kube-scheduler",
      scheduler.instances,
      scheduler.leaderElection,
      SCHEDULER_CANDIDATES,
      this.scheduler,
    );
    this.#arrivals = new Arrivals(core);
    this.#rollouts = new Rollouts(core);
    this.descheduler = model.descheduler && new Descheduler(core, model.descheduler);
    const kubectl = new Kubectl(core);
    this.#failures = new Failures(
      core,
      {
        network: this.network,
        etcd: this.etcd,
        api: this.api,
        controllerElection: this.controllerElection,
        schedulerElection: this.schedulerElection,
        kubelets: this.kubelets,
        leases: this.leases,
        entryPoints: this.traffic.doors,
        kubectl,
      },
      {
        failureBegan: (failure) => this.isolation?.failureBegan(failure),
        failureEnded: (failure) => this.isolation?.failureEnded(failure),
        networkChanged: () => {
          this.traffic.networkChanged();
          this.isolation?.networkChanged();
          this.data?.changed();
        },
      },
    );
    const upgrades = new NodeUpgrades(core, kubectl, this.#failures.machines);
    this.#actors = new Actors(core, {
      kubectl,
      upgrades,
      etcdctl: new Etcdctl(core, kubectl, this.etcd, (loss) => this.#etcdLost(loss)),
      reconfigure: ({ nodeMonitorGracePeriodUs, policy }) => {
        if (nodeMonitorGracePeriodUs !== undefined) {
          graceUs = nodeMonitorGracePeriodUs;
          this.controllerElection.restartAll();
        }
        if (policy !== undefined) {
          this.scheduler.configure(policy);
          this.schedulerElection.restartAll();
        }
      },
    });
    const failures = this.#failures.handlers;

    const handlers: Handlers<EventName> = {
      ...this.api.handlers,
      ...this.etcd.handlers,
      ...this.scheduler.handlers,
      ...this.kubelets.handlers,
      ...this.controllerManager.handlers,
      ...volumes.handlers,
      ...this.#proxies.handlers,
      ...this.traffic.handlers,
      ...this.elasticity.handlers,
      descheduler: () => this.descheduler?.round(),
      "cron-job": (index, generation) => cronJobs?.due(index, generation),
      ...this.#arrivals.handlers,
      ...this.#rollouts.handlers,
      ...failures,
      ...this.#actors.handlers,
      ...kubectl.handlers,
      "elector-tick": (candidate, generation) =>
        this.#election(candidate).tick(candidate % SCHEDULER_CANDIDATES, generation),
      "elector-restart": (candidate, generation) =>
        this.#election(candidate).restarted(candidate % SCHEDULER_CANDIDATES, generation),
    };
    sim.handle(handlers);
  }

  /** Everything starts, as if switched on at time 0 with the model's objects in etcd. */
  start(): void {
    this.recorder.takeOver();
    this.api.start();
    if (this.core.model.controlPlane.mode === "full") {
      this.etcd.start();
      this.leases.start();
    }
    this.kubelets.start();
    this.#proxies.start();
    this.traffic.start();
    this.latency?.start();
    this.elasticity.start();
    this.controllerElection.start();
    this.schedulerElection.start();
    this.#arrivals.start();
    this.#rollouts.start();
    this.#failures.start();
    this.#actors.start();
    this.descheduler?.start();
  }

  /** Whoever had a connection to the API has what it knows from a time that is no more, and is started again. */
  #etcdLost(loss: EtcdLoss): void {
    this.etcdLosses.add(loss);
    if (loss.writes === 0) return;
    this.controllerElection.restartAll();
    this.schedulerElection.restartAll();
  }

  #election(candidate: number): LeaderElection {
    return candidate < SCHEDULER_CANDIDATES ? this.controllerElection : this.schedulerElection;
  }
}
