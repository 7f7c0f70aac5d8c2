/**
 * Records a run for playback in the report and the web page (base/playback/recording.ts). It only reads the state of
 * the other components and schedules no events, so a run has the same results with and without it.
 */

import { present } from "../../base/assert.ts";
import type { FailureTarget } from "../../base/failures/targets.ts";
import type { PendingReasons } from "../../base/metrics/pending-reasons.ts";
import {
  type LogEntry,
  linkName,
  type RecordedApplication,
  type RecordedFailure,
  type RecordedTarget,
  type Recording,
} from "../../base/playback/recording.ts";
import { SECOND } from "../../base/units/time.ts";
import { amountOf } from "../../policies/framework/pod-requests.ts";
import type { Applications } from "../applications/applications.ts";
import type { ClusterCore } from "../core.ts";
import type { EtcdMembers } from "../etcd/etcd.ts";
import { nameOf } from "../failures/failure-targets.ts";
import { providerOutageAfter } from "../failures/provider-api.ts";
import type { Load } from "../load/load.ts";
import type { Model } from "../model/model.ts";
import type { NetworkState } from "../network/network.ts";
import type { ClusterRecorder } from "../results/recorder.ts";
import type { PodRecord, Writable } from "../store/records.ts";
import type { ServingPods } from "../traffic/endpoints.ts";
import type { Traffic } from "../traffic/traffic.ts";
import { ChangeWriter, DistinctValues, RecordingClock } from "./change-writer.ts";
import { ControlPlaneChanges, ControlPlaneTables, kindOf } from "./control-plane-changes.ts";
import { InfrastructureChanges, type NodeKubelets } from "./infrastructure-changes.ts";
import { PodChanges } from "./pod-changes.ts";
import { StoreChanges } from "./store-changes.ts";
import { TrafficChanges } from "./traffic-changes.ts";

/** What each cluster has for itself. */
export interface ClusterParts {
  readonly core: ClusterCore;
  readonly etcd: EtcdMembers;
  readonly recorder: Pick<ClusterRecorder, "forwardControlPlaneTo">;
}

/** The parts of one cluster, or the views of all clusters together. */
export interface RecordedParts {
  readonly network: NetworkState;
  readonly kubelets: NodeKubelets & ServingPods;
  readonly applications: Applications | undefined;
  readonly traffic: Traffic;
  readonly load: Load | undefined;
}

export class PlaybackRecorder {
  readonly #model: Model;
  readonly #clock: RecordingClock;
  readonly #infrastructure: InfrastructureChanges;
  readonly #processes: ControlPlaneTables;
  readonly #controlPlanes: readonly ControlPlaneChanges[];
  readonly #pods: PodChanges;
  readonly #traffic: TrafficChanges;
  readonly #applications: readonly RecordedApplication[];
  readonly #primaries: ChangeWriter<number>;
  readonly #stores: StoreChanges;
  readonly #failures: RecordedFailure[] = [];
  /** The key is `<failure index>/<occurrence>`. */
  readonly #activeFailures = new Map<string, Writable<RecordedFailure>>();
  readonly #log: LogEntry[] = [];

  constructor(core: ClusterCore, parts: RecordedParts, clusters: readonly ClusterParts[]) {
    const { model, sim, store } = core;
    const clock = new RecordingClock(() => sim.now, model.warmUpUs);
    this.#model = model;
    this.#clock = clock;
    this.#infrastructure = new InfrastructureChanges(clock, core, parts.network, parts.kubelets);
    this.#processes = new ControlPlaneTables(clock, model);
    this.#controlPlanes = clusters.map(({ core: own, etcd, recorder }) =>
      recorder.forwardControlPlaneTo(
        new ControlPlaneChanges(this.#processes, own, etcd, () => this.#activeFailures.values()),
      ),
    );
    const stores = clusters.map((cluster) => cluster.core.store);
    this.#pods = new PodChanges(clock, store, stores, parts.kubelets);
    this.#traffic = new TrafficChanges(clock, core, parts.traffic, parts.load);
    this.#stores = new StoreChanges(clock, parts.applications?.placed);
    const led = (parts.applications?.all ?? [])
      .map((one) => one.model)
      .filter(({ serves }) => serves !== "quorum");
    this.#applications = led.map(({ name, members, instances: [instance] = [], acrossClusters }) => ({
      name,
      workloads: members.map(({ workload }) => workload),
      ...(instance && !acrossClusters && { cluster: instance.cluster }),
    }));
    this.#primaries = new ChangeWriter(clock, -1);
    parts.applications?.onPrimary((application, pod) => {
      if (led.includes(application)) this.#primaries.set(led.indexOf(application), pod?.id ?? -1);
    });
  }

  start(): void {
    for (const { id } of this.#model.topology.nodes) this.#infrastructure.recordNode(id);
    this.networkChanged();
    this.#pods.start();
    this.#traffic.start();
  }

  networkChanged(): void {
    if (this.#clock.truncatedSeconds !== null) return;
    this.#infrastructure.refresh();
    for (const controlPlane of this.#controlPlanes) controlPlane.refresh();
  }

  // Reports that the run's recorder passes on (see `Observer`)

  machineDown(node: number): void {
    this.#infrastructure.recordNode(node);
  }

  unschedulable(pod: PodRecord, filterMessage: string, reasons: PendingReasons): void {
    this.#pods.unschedulable(pod, filterMessage, reasons);
  }

  note(kind: LogEntry["kind"], name: string, text: string): void {
    if (this.#clock.admit()) this.#log.push({ seconds: this.#clock.seconds, kind, name, text });
    // A manual action can change the members of etcd.
    if (kind === "action") for (const controlPlane of this.#controlPlanes) controlPlane.refresh();
  }

  failure(
    action: "begin" | "end",
    index: number,
    occurrence: number,
    targets: readonly FailureTarget[],
  ): void {
    const key = `${index}/${occurrence}`;
    const active = this.#activeFailures.get(key);
    if (active !== undefined) active.to = this.#clock.seconds;
    this.#activeFailures.delete(key);
    if (action === "end" || !this.#clock.admit()) return;
    const { name, kind, slow } = present(this.#model.failures[index], `failure ${index} exists`);
    const distinct = new DistinctValues<RecordedTarget>();
    for (const target of targets) distinct.indexOf(recordedTarget(this.#model, target));
    const failure = {
      name,
      kind,
      from: this.#clock.seconds,
      to: null,
      targets: distinct.values,
      ...(slow && { slow }),
    };
    this.#failures.push(failure);
    this.#activeFailures.set(key, failure);
    this.#recordProviderOutage(index, failure.from);
  }

  #recordProviderOutage(failure: number, from: number): void {
    const model = this.#model;
    const targets = providerOutageAfter(model, failure).map((target) => recordedTarget(model, target));
    if (targets.length === 0) return;
    const end = from + (model.providerOutage?.forUs ?? 0) / SECOND;
    const to = end * SECOND <= model.horizonUs ? end : null;
    this.#failures.push({ name: "providerOutage", kind: "provider", from, to, targets });
  }

  recording(): Recording {
    const { terms, clusters, topology, network, warmUpUs, horizonUs } = this.#model;
    const offered = new Set(topology.nodes.flatMap(({ allocatable }) => Object.keys(allocatable)));
    const resources = [...offered].filter((name) => name !== "pods").sort();
    const amounts = new DistinctValues<readonly number[]>();
    return {
      ...(terms && { terms }),
      startSeconds: warmUpUs / SECOND,
      endSeconds: horizonUs / SECOND,
      truncatedSeconds: this.#clock.truncatedSeconds,
      controlPlane: kindOf(this.#processes.list),
      ...(clusters && {
        clusters: this.#controlPlanes.map(({ kind }, id) => ({
          name: clusters[id]?.name ?? "",
          controlPlane: kind,
        })),
      }),
      sites: topology.sites.map(({ name }) => name),
      centres: topology.centres.map(({ id, name, site, cluster = 0 }) => ({
        name,
        site,
        ...(clusters && { cluster }),
        isStandby: network.standby?.includes(id) === true,
      })),
      racks: topology.racks.map(({ name }) => name),
      links: this.#infrastructure.pairs,
      resources,
      nodes: {
        name: topology.nodes.map(({ name }) => name),
        centre: topology.nodes.map(({ centre }) => centre),
        rack: topology.nodes.map(({ rack }) => rack),
        allocatable: topology.nodes.map(({ allocatable }) =>
          amounts.indexOf(resources.map((name) => amountOf(name, allocatable[name] ?? 0n))),
        ),
      },
      pods: this.#pods.columns(resources, amounts),
      amounts: amounts.values,
      workloads: this.#pods.workloads.values,
      services: this.#traffic.list,
      applications: this.#applications,
      ...(this.#stores.names.values.length > 0 && { stores: this.#stores.names.values }),
      processes: this.#processes.list,
      failures: this.#failures,
      log: this.#log,
      changes: this.#changes(),
    };
  }

  #changes(): Recording["changes"] {
    return {
      centres: this.#infrastructure.centres.table(),
      links: this.#infrastructure.links.table(),
      nodes: this.#infrastructure.nodes.table(),
      pods: this.#pods.pods.table(),
      workloads: this.#pods.replicas.table(),
      services: this.#traffic.successRates.table(),
      applications: this.#primaries.table(),
      ...(this.#stores.names.values.length > 0 && { stores: this.#stores.groups.table() }),
      processes: this.#processes.processes.table(),
      etcd: this.#processes.etcd.table(),
      traffic: this.#traffic.totals.table(),
    };
  }
}

function recordedTarget(model: Model, target: FailureTarget): RecordedTarget {
  if (target.kind === "link") {
    const nameAt = (centre: number): string => model.topology.centres[centre]?.name ?? "";
    const { from, to } = target;
    return { kind: "link", name: linkName(nameAt(Math.min(from, to)), nameAt(Math.max(from, to))) };
  }
  if (target.kind === "podsOf" || target.kind === "nodeOf") {
    const pod = /^pod\/(.*)$/.exec(target.workload)?.[1];
    const cluster = model.clusters?.[target.cluster ?? -1]?.name;
    return {
      ...(pod === undefined ? { kind: "workload", name: target.workload } : { kind: "pod", name: pod }),
      ...(cluster !== undefined && { cluster }),
    };
  }
  const { name } = nameOf(model, target);
  return { kind: target.kind === "entryPoint" ? "users" : target.kind, name };
}
