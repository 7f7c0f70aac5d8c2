/**
 * Several clusters in one run.
 *
 * Each is an ordinary `Cluster` with its own store, etcd, control plane, kubelets and autoscalers, and knows nothing of
 * the others. This object owns what they share: the failures, the users and their entry points, the calls between
 * Services, the applications' data, the runbooks, and the users' results.
 *
 * It does so with the components that a single cluster uses. They read a copy of all clusters' objects (set-store.ts), in
 * which Services and workloads of the same name are one. A request stays in the cluster that it enters, because each
 * centre's proxies know only the endpoints of their own cluster, unless the Service is global. member.ts translates what crosses the boundary.
 *
 * All clusters share one event list, so they are always at the same instant, and idle time is skipped for all at once.
 */
import { assert, present } from "../../base/assert.ts";
import type { Replication } from "../../base/metrics/replication.ts";
import type { Micros } from "../../base/units/time.ts";
import { Applications } from "../applications/applications.ts";
import { PeerWaits } from "../applications/peer-waits.ts";
import { SlowestCommits } from "../applications/slowest-commits.ts";
import type { Cluster } from "../cluster.ts";
import { ClusterBase } from "../cluster-base.ts";
import { CallProbes } from "../discovery/call-probes.ts";
import { EarlyEnd } from "../early-end.ts";
import { withEtcdWriteLatency } from "../etcd/commit-latency.ts";
import type { EventName } from "../events.ts";
import { ProviderApi } from "../failures/provider-api.ts";
import { Load } from "../load/load.ts";
import { LoadProbes } from "../load/load-probes.ts";
import { LoadResults } from "../load/load-results.ts";
import { Actors } from "../manual-actions/actors.ts";
import { Monitoring } from "../manual-actions/monitoring.ts";
import type { Model } from "../model/model.ts";
import { Reroutings } from "../network/reroutings.ts";
import type { PairedRuns } from "../paired-runs.ts";
import { PlaybackRecorder } from "../playback/playback-recorder.ts";
import { followClusterUse } from "../results/cluster-use.ts";
import { createRecorder } from "../results/create-recorder.ts";
import { DataItems } from "../results/data-items.ts";
import { Latency } from "../traffic/latency.ts";
import { NormalLatency } from "../traffic/normal-latency.ts";
import { Traffic } from "../traffic/traffic.ts";
import { GlobalServices } from "./global-services.ts";
import { Members } from "./members.ts";
import { SetFailures } from "./set-failures.ts";
import { SetLosses } from "./set-losses.ts";
import { withClusterResults } from "./set-results.ts";
import { SetStore } from "./set-store.ts";
import { SetApi, SetKubelets, SetNetwork, SetProxies } from "./set-views.ts";

export class ClusterSet extends ClusterBase<SetStore> {
  readonly members: Members = new Members(this, {
    policy: this.policy,
    registry: this.registry,
    options: this.options,
  });
  readonly clusters: readonly Cluster[] = this.members.all.map(({ cluster }) => cluster);

  // The views of all clusters together
  readonly network = this.provide("network", new SetNetwork(this.core, this.members));
  readonly api = this.provide("api", new SetApi(this.members));
  readonly provider = this.add(this.provide("provider", new ProviderApi(this.core)));
  readonly kubelets = new SetKubelets(this.members);
  readonly proxies = new SetProxies(this.members);
  readonly reroutings = this.add(this.model.topology.routing && new Reroutings(this.core));

  // Applications, users and load
  readonly applications = this.add(
    (this.model.applications ?? this.model.placedStores ?? this.model.shareManagers) &&
      new Applications(
        this.core,
        this.model.applications ?? [],
        this.kubelets,
        this.proxies,
        ({ cluster = 0 }) => present(this.clusters[cluster], "the set has this cluster").scheduler.volumes,
        (place): boolean => {
          if (place.kind === "centre") return this.clusters.some((one) => one.failures.regainsPower(place));
          const { cluster, model } = present(this.members.ofNode(place.node), "a cluster has this node");
          return cluster.failures.regainsPower({ kind: "node", node: place.node - model.offsets.node });
        },
        this.clusters.map(({ store }) => store),
      ),
  );
  readonly globalServices = this.add(
    this.model.network.globalServices &&
      new GlobalServices(this.core, this.members, this.proxies, this.applications),
  );
  readonly traffic = this.add(
    new Traffic(
      this.core,
      this.applications ?? this.kubelets,
      this.globalServices ?? this.applications ?? this.proxies,
      new SetLosses(this.core, this.members),
    ),
  );
  readonly serviceUses = followClusterUse(this.core, this.traffic);
  readonly latency = this.add(this.model.metrics.latency && new Latency(this.core, this.traffic));
  readonly normalLatency = this.add(
    this.model.metrics.normalLatency && new NormalLatency(this.core, this.traffic),
  );
  readonly slowestCommits = this.add(
    this.model.metrics.writeLatencyMax &&
      this.applications &&
      new SlowestCommits(this.core, this.applications),
  );
  readonly load = this.add(
    this.model.load &&
      new Load(this.core, this.model.load, this.kubelets, this.traffic, this.isReference, this.options),
  );
  readonly loadProbes = this.load && new LoadProbes(this.core, this.load, this.kubelets);
  readonly peerWaits = this.add(PeerWaits.of(this.core, this.kubelets, this.traffic, this.applications));
  readonly callProbes = this.add(CallProbes.of(this.core, this.kubelets, this.traffic, this.load));
  readonly loadResults = this.add(
    this.load && this.loadProbes && new LoadResults(this.model, this.load, this.loadProbes),
  );
  readonly recorder = this.provide(
    "observer",
    createRecorder(
      this.core,
      this.traffic,
      this.load,
      this.clusters.map(({ horizontal }) => horizontal),
      this.options.events === true,
    ),
  );

  // Failures, runbooks and data loss
  readonly failures = this.add(
    new SetFailures(
      this.core,
      this.members,
      this.network,
      this.provider,
      this.traffic.entryPoints,
      this.applications,
      this.components,
    ),
  );
  readonly actors = this.add(
    new Actors(this.core, {
      clusters: this.clusters,
      applications: this.applications,
      monitoring: new Monitoring(this.core, this.traffic, this.load),
      shiftTraffic: (centres, isAway, stepUs) => this.traffic.shiftTraffic(centres, isAway, stepUs),
    }),
  );
  readonly rest = undefined;
  readonly earlyEnd = this.add(
    this.model.earlyEnd && new EarlyEnd(this.sim, this.model.earlyEnd, this.actors, this.model),
  );
  readonly #copies = this.model.data?.filter(({ source }) => source !== undefined);
  readonly data = this.add(this.#copies && new DataItems(this.core, this.#copies, this.applications));

  // The recording for playback comes last, so that it sees the state that the other components have reached.
  readonly playback = this.add(
    this.options.playback === true
      ? this.recorder.forwardTo(new PlaybackRecorder(this.core, this, this.clusters))
      : undefined,
  );

  constructor(...parameters: ConstructorParameters<typeof ClusterBase>) {
    super(...parameters);
    for (const member of this.members.all) member.connect();
    const etcds = this.clusters.map(({ etcd }) => etcd);
    const { sim } = this;
    sim.attachNested({
      get nextUs(): Micros {
        let nextUs = Number.POSITIVE_INFINITY;
        for (const etcd of etcds) nextUs = Math.min(nextUs, etcd.nextUs);
        return nextUs;
      },
      advance(): void {
        for (const etcd of etcds) if (etcd.nextUs <= sim.now) etcd.advance();
      },
    });
    this.events.handle(this.components.handlers<EventName>());
    if (!this.isReference) this.events.fastForward(this.components.idleHandlers());
  }

  protected createStore(model: Model): SetStore {
    assert(model.clusters !== undefined, "a set has several clusters");
    return new SetStore(model);
  }

  override start(): void {
    for (const cluster of this.clusters) cluster.start();
    this.members.hasStarted = true;
    super.start();
    // The nodes that are down in a snapshot have lost their power while their clusters started.
    if (this.model.downNodes !== undefined) this.components.networkChanged();
  }

  override endNow(): void {
    super.endNow();
    for (const cluster of this.clusters) cluster.endNow();
  }

  /** Returns the result tables of the run. Call it once, after the simulation has reached its end time. */
  results(replication: number, paired?: PairedRuns): Replication {
    for (const { copies } of this.members.all) copies.refresh();
    const own = this.members.all.map(({ name, cluster }) => ({
      name,
      run: withEtcdWriteLatency(cluster.results(replication), cluster.core.model),
    }));
    const results = this.withRunbooks(withClusterResults(this.tables(replication, paired), own), paired);
    return this.playback ? { ...results, recording: JSON.stringify(this.playback.recording()) } : results;
  }
}
