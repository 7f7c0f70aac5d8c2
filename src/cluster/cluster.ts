/**
 * The cluster of one run, as a list of components (component.ts).
 *
 * Components are built, started and notified in the order of the fields, and their rows appear in the results
 * in that order. The order also breaks ties between events at the same instant, so changing it can change
 * results. A constructor can be given only components that are declared above it, which the compiler checks.
 * A field is undefined if the scenario does not use that component.
 *
 * One of several clusters has no users, applications, failures or runbooks of its own. They belong to the set of
 * clusters (cluster-set/cluster-set.ts), which it reaches through its `membership`.
 */

import { assert } from "../base/assert.ts";
import type { Replication } from "../base/metrics/replication.ts";
import type { VolumeTable } from "../policies/framework/volumes.ts";
import { ApiServers } from "./api-servers/api-servers.ts";
import { PodAdmission } from "./api-servers/pod-admission.ts";
import { Webhooks } from "./api-servers/webhooks.ts";
import { Applications } from "./applications/applications.ts";
import { PeerWaits } from "./applications/peer-waits.ts";
import { SlowestCommits } from "./applications/slowest-commits.ts";
import { createNodeAutoscaler } from "./autoscaling/create-node-autoscaler.ts";
import { HorizontalController } from "./autoscaling/horizontal.ts";
import { HorizontalResults } from "./autoscaling/horizontal-results.ts";
import { MetricsServer } from "./autoscaling/metrics-server.ts";
import { NodeGroups } from "./autoscaling/node-groups.ts";
import { NodeResults } from "./autoscaling/node-results.ts";
import { VerticalReport } from "./autoscaling/vertical-report.ts";
import { ClusterBase } from "./cluster-base.ts";
import type { EventsHandledBy } from "./component.ts";
import { ControllerManager } from "./controllers/controller-manager.ts";
import { CronJobController } from "./controllers/cron-job.ts";
import { disruptionBudgets } from "./controllers/pod-disruption-budget.ts";
import { CallProbes } from "./discovery/call-probes.ts";
import { EarlyEnd } from "./early-end.ts";
import { EtcdMembers } from "./etcd/etcd.ts";
import { ExternalEtcd } from "./etcd/external-etcd.ts";
import { Failures } from "./failures/failures.ts";
import { ProviderApi } from "./failures/provider-api.ts";
import { finishJobs } from "./finish-jobs.ts";
import { CoreAdmission } from "./isolation/core-admission.ts";
import { Descheduler } from "./isolation/descheduler.ts";
import { IsolationAudit } from "./isolation/isolation-audit.ts";
import { QuotaAdmission } from "./isolation/quota-admission.ts";
import { Kubelets } from "./kubelets/kubelet.ts";
import { ControllerManagerElection, SchedulerElection } from "./leader-election/elections.ts";
import { DiskShortage } from "./load/disk-shortage.ts";
import { Load } from "./load/load.ts";
import { LoadProbes } from "./load/load-probes.ts";
import { LoadResults } from "./load/load-results.ts";
import { MemoryShortage } from "./load/memory-shortage.ts";
import { Actors } from "./manual-actions/actors.ts";
import { ClusterSteps } from "./manual-actions/cluster-steps.ts";
import { Etcdctl } from "./manual-actions/etcdctl.ts";
import { Kubectl } from "./manual-actions/kubectl.ts";
import { Monitoring } from "./manual-actions/monitoring.ts";
import { NodeUpgrades } from "./manual-actions/node-upgrades.ts";
import { centreStoresOf } from "./model/data.ts";
import type { Model } from "./model/model.ts";
import { staysAtRest } from "./model/stays-at-rest.ts";
import { NetworkState } from "./network/network.ts";
import { Reroutings } from "./network/reroutings.ts";
import { externalLocation } from "./network/rules/locations.ts";
import { Instances } from "./nodes/instances.ts";
import { NodeLeases } from "./nodes/leases.ts";
import type { PairedRuns } from "./paired-runs.ts";
import { PlaybackRecorder } from "./playback/playback-recorder.ts";
import { KueueController } from "./queues/kueue-controller.ts";
import { Rest } from "./rest.ts";
import { createRecorder } from "./results/create-recorder.ts";
import { DataItems } from "./results/data-items.ts";
import { EtcdLosses } from "./results/etcd-losses.ts";
import { UseBeforeFailure } from "./results/use-before-failure.ts";
import { Scheduler } from "./scheduler/scheduler.ts";
import { applyInitialObjects } from "./store/initial-objects.ts";
import { ClusterStore } from "./store/store.ts";
import { Latency } from "./traffic/latency.ts";
import { NormalLatency } from "./traffic/normal-latency.ts";
import { Proxies } from "./traffic/proxies.ts";
import { Traffic } from "./traffic/traffic.ts";
import { AttachDetachController } from "./volumes/attach-detach.ts";
import { ClaimDeletions } from "./volumes/claim-deletions.ts";
import { NodeDownPodDeletion } from "./volumes/node-down-pod-deletion.ts";
import { Arrivals } from "./workload-changes/arrivals.ts";
import { ChangeOrder } from "./workload-changes/change-order.ts";
import { Rollouts } from "./workload-changes/rollouts.ts";

export class Cluster extends ClusterBase<ClusterStore> {
  readonly #own: Pick<Model, "applications" | "placedStores" | "shareManagers" | "data" | "load"> = this
    .membership
    ? {}
    : this.model;

  // Network and storage of the control plane
  readonly network = this.provide("network", new NetworkState(this.core));
  readonly api = this.add(this.provide("api", new ApiServers(this.core)));
  readonly etcd = this.add(new EtcdMembers(this.core, this.network, () => this.api, this.isReference));
  readonly datastore = this.provide(
    "etcd",
    this.model.controlPlane.etcd.members.length > 0
      ? this.etcd
      : new ExternalEtcd(externalLocation(this.model)),
  );
  readonly reroutings = this.add(this.model.topology.routing && new Reroutings(this.core));

  // Nodes and request traffic
  readonly provider = this.add(this.provide("provider", new ProviderApi(this.core)));
  readonly leases = this.add(new NodeLeases(this.core));
  readonly volumes = this.addController(AttachDetachController.of(this.core));
  readonly kubelets = this.add(new Kubelets(this.core, this.leases, this.volumes));
  readonly instances = this.add(new Instances(this.core, this.kubelets));
  readonly proxies = this.add(new Proxies(this.core));
  readonly applications = this.add(
    this.#own.applications ||
      this.#own.placedStores ||
      this.#own.shareManagers ||
      centreStoresOf(this.#own).length > 0
      ? new Applications(
          this.core,
          this.#own.applications ?? [],
          this.kubelets,
          this.proxies,
          (): VolumeTable => this.scheduler.volumes,
          (place): boolean => this.failures.regainsPower(place),
        )
      : undefined,
  );
  readonly roles = this.provide("roles", this.applications ?? this.membership?.applications);
  readonly storage = this.provide("storage", (this.model.storage ?? this.model.shareManagers) && this.roles);
  readonly traffic = this.add(
    new Traffic(this.core, this.roles ?? this.kubelets, this.applications ?? this.proxies),
  );
  readonly latency = this.add(this.model.metrics.latency && new Latency(this.core, this.traffic));
  readonly normalLatency = this.add(
    this.model.metrics.normalLatency && new NormalLatency(this.core, this.traffic),
  );
  readonly slowestCommits = this.add(
    this.model.metrics.writeLatencyMax &&
      this.applications &&
      new SlowestCommits(this.core, this.applications),
  );

  // Load and autoscaling
  readonly load = this.add(
    this.#own.load &&
      new Load(this.core, this.#own.load, this.kubelets, this.traffic, this.isReference, this.options),
  );
  readonly loadProbes = this.load && new LoadProbes(this.core, this.load, this.kubelets);
  readonly peerWaits = this.add(PeerWaits.of(this.core, this.kubelets, this.traffic, this.applications));
  readonly callProbes = this.add(CallProbes.of(this.core, this.kubelets, this.traffic, this.load));
  readonly loadResults = this.add(
    this.load && this.loadProbes && new LoadResults(this.model, this.load, this.loadProbes),
  );
  readonly #usage = this.load ?? this.membership?.load;
  readonly memoryShortage = this.add(
    this.#usage && MemoryShortage.of(this.core, this.#usage, this.kubelets, this.isReference),
  );
  readonly diskShortage = this.add(
    this.model.disks &&
      new DiskShortage(this.core, this.model.disks, this.kubelets, this.instances, this.isReference),
  );
  readonly metricsServer = this.add(
    this.#usage && MetricsServer.of(this.core, this.#usage, this.kubelets, this.#policyNeedsUsage()),
  );
  readonly vertical = this.add(this.metricsServer && VerticalReport.of(this.core, this.metricsServer));
  readonly horizontal = this.addController(
    this.#usage && this.metricsServer && HorizontalController.of(this.core, this.#usage, this.metricsServer),
  );
  readonly horizontalResults = this.add(
    this.horizontal && new HorizontalResults(this.model, this.horizontal, () => this.sim.now),
  );
  readonly nodeGroups = this.add(
    this.model.autoscaling?.nodes && new NodeGroups(this.core, this.model.autoscaling.nodes, this.instances),
  );
  readonly nodeResults = this.add(
    this.nodeGroups && new NodeResults(this.model, this.nodeGroups, () => this.sim.now),
  );
  readonly nodeAutoscaler = this.add(
    this.nodeGroups &&
      createNodeAutoscaler(
        this.core,
        this.nodeGroups,
        (): VolumeTable => this.scheduler.volumes,
        this.isReference,
      ),
  );

  // Recording and admission
  readonly recorder = this.provide(
    "observer",
    createRecorder(this.core, this.traffic, this.load, [this.horizontal], this.options.events === true),
  );
  readonly useBeforeFailure = this.add(
    this.model.metrics.beforeFailure && !this.isReference && !this.membership
      ? new UseBeforeFailure(this.core, this.recorder, this.nodeResults)
      : undefined,
  );
  /** It comes before the quotas, so that a rejected pod is not charged. */
  readonly podAdmission = this.add(PodAdmission.of(this.core));
  readonly quotas = this.add(QuotaAdmission.of(this.core));
  readonly webhooks = this.provide("webhooks", Webhooks.of(this.core, this.traffic.outcomes));
  readonly cores = this.provide(
    "cores",
    this.model.kubelet.cores && new CoreAdmission(this.model, this.model.kubelet.cores),
  );
  readonly isolation = this.add(
    this.options.audit === false ? undefined : IsolationAudit.of(this.core, this.recorder, this.cores),
  );

  // Controllers and scheduler
  readonly cronJobs = this.addController(this.model.cronJobs && new CronJobController(this.core));
  readonly kueue = this.addController(KueueController.of(this.core));
  readonly queueResults = this.add(this.kueue?.results);
  readonly controllerManager = this.add(
    new ControllerManager(this.core, {
      leases: this.leases,
      volumes: this.volumes,
      optional: [this.horizontal, this.cronJobs, this.kueue],
      isReference: this.isReference,
    }),
  );
  readonly scheduler = this.add(
    new Scheduler(
      this.core,
      this.policy,
      this.registry,
      () => disruptionBudgets(this.store),
      this.options.referenceScan,
      (id) => {
        // A pod that an exact placement still expects has no record.
        const pod = this.store.pods[id];
        return pod && this.metricsServer?.usageOf(pod, "cpu")?.milli;
      },
    ),
  );
  readonly nodeDownPodDeletion = this.add(
    NodeDownPodDeletion.of(this.core, this.volumes, () => this.scheduler.volumes),
  );
  readonly controllerElection = this.add(new ControllerManagerElection(this.core, this.controllerManager));
  readonly schedulerElection = this.add(new SchedulerElection(this.core, this.scheduler));

  // Workload changes, failures and manual actions that the scenario specifies
  readonly arrivals = this.add(new Arrivals(this.core));
  readonly #changeOrder = new ChangeOrder();
  readonly rollouts = this.add(new Rollouts(this.core, this.#changeOrder));
  readonly kubectl = this.add(new Kubectl(this.core, this.#changeOrder));
  readonly failures = this.add(
    new Failures(
      this.core,
      {
        network: this.network,
        api: this.api,
        etcd: this.etcd,
        leases: this.leases,
        kubelets: this.kubelets,
        instances: this.instances,
        entryPoints: this.traffic.entryPoints,
        provider: this.provider,
        stores: this.applications,
        controllerElection: this.controllerElection,
        schedulerElection: this.schedulerElection,
        kubectl: this.kubectl,
      },
      this.components,
    ),
  );
  readonly claimDeletions = new ClaimDeletions(this.core, {
    table: this.scheduler.volumes,
    attachments: this.volumes,
    onDeleted: (pod) => this.roles?.volumeDeleted(pod),
  });
  readonly steps = new ClusterSteps(this.core, {
    kubectl: this.kubectl,
    upgrades: new NodeUpgrades(this.core, this.kubectl, {
      machines: this.failures.machines,
      kubelets: this.kubelets,
      instances: this.instances,
      groups: this.nodeGroups,
    }),
    groups: this.nodeGroups,
    instances: this.instances,
    claims: this.claimDeletions,
    etcdctl: new Etcdctl(this.core, this.kubectl, this.etcd, (loss) => this.components.etcdRestored(loss)),
    reconfigure: (settings) => this.components.reconfigure(settings),
  });
  readonly monitoring = new Monitoring(this.core, this.traffic, this.load);
  readonly actors: Actors = this.add(
    new Actors(this.core, {
      clusters: [this],
      applications: this.applications,
      monitoring: this.monitoring,
      shiftTraffic: (centres, isAway, stepUs) => this.traffic.shiftTraffic(centres, isAway, stepUs),
    }),
  );
  readonly earlyEnd = this.add(
    this.model.earlyEnd && new EarlyEnd(this.sim, this.model.earlyEnd, this.actors, this.model),
  );
  readonly rest: Rest | undefined = this.add(
    !this.isReference && staysAtRest(this.model) ? new Rest(this, this.model, this.options) : undefined,
  );
  readonly descheduler = this.add(
    this.model.descheduler && new Descheduler(this.core, this.model.descheduler),
  );

  // Data loss
  readonly data = this.add(
    this.model.data &&
      new DataItems(this.core, this.model.data, this.applications, {
        isRecovered: () => this.etcd.isRecovered,
        discardedUs: () => this.etcdLosses.discardedUs,
      }),
  );
  readonly etcdLosses: EtcdLosses = this.add(new EtcdLosses(this.core, this.etcd));

  // The recording for playback comes last, so that it sees the state that the other components have reached.
  readonly playback = this.add(
    this.options.playback === true
      ? this.recorder.forwardTo(new PlaybackRecorder(this.core, this, [this]))
      : undefined,
  );

  constructor(...parameters: ConstructorParameters<typeof ClusterBase>) {
    super(...parameters);
    if (this.membership === undefined) this.sim.attachNested(this.etcd);
    else {
      this.add(this.membership.listener);
      this.recorder.shareWith(this.membership.observer);
    }
    // This does not compile if an event in events.ts has no handler in any of the fields above.
    this.events.handle(this.components.handlers<EventsHandledBy<Cluster[keyof Cluster]>>());
    if (!this.isReference) this.events.fastForward(this.components.idleHandlers());
  }

  protected createStore(model: Model): ClusterStore {
    assert(model.clusters === undefined, "the model of several clusters is simulated by a ClusterSet");
    const store = new ClusterStore();
    applyInitialObjects(store, model);
    if (model.started) store.replay(model.started.writes);
    return store;
  }

  /** See {@link Component.takeOver}. */
  takeOver(warm: Cluster): boolean {
    return (
      this.store.takeOver(warm.store) &&
      this.components.takeOver(warm.components) &&
      this.recorder.takeOver(warm.recorder)
    );
  }

  override run(): void {
    super.run();
    if (this.earlyEnd !== undefined || this.model.finishJobs !== true) return;
    finishJobs(this.model, this.sim, this.store, this.arrivals, this.failures, this.scheduler);
    this.endNow();
  }

  /**
   * Returns the result tables of the run. Call it once, after the simulation has reached its end time (the
   * horizon).
   */
  results(replication: number, paired?: PairedRuns): Replication {
    const results = this.withRunbooks(
      { ...this.tables(replication, paired), etcdSteps: this.etcd.steps },
      paired,
    );
    return this.playback ? { ...results, recording: JSON.stringify(this.playback.recording()) } : results;
  }

  #policyNeedsUsage(): boolean {
    return this.policy.profiles.some(({ plugins }) =>
      plugins.some(({ name }) => this.registry.get(name)?.asksUsage === true),
    );
  }
}
