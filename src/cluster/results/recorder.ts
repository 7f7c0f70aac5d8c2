/**
 * The recorder passes what components report through {@link Observer} to the trackers (trackers.ts), the playback and
 * the set of clusters. Changes to API objects reach the trackers through recorder-store.ts.
 */

import type { FailureTarget } from "../../base/failures/targets.ts";
import type { Eviction, Shortage } from "../../base/metrics/cause-facts.ts";
import type { CauseKindName, ImageWait } from "../../base/metrics/cause-kinds.ts";
import type { Measurement } from "../../base/metrics/metric-table.ts";
import type { PendingReasons } from "../../base/metrics/pending-reasons.ts";
import type { RunTables, StageName } from "../../base/metrics/replication.ts";
import type { WaitReason } from "../../base/metrics/wait-reasons.ts";
import type { Micros } from "../../base/units/time.ts";
import type { RolloutRecord, SyncResult } from "../controllers/sync-result.ts";
import type { PathChange } from "../entry-points/path-change.ts";
import type { Model } from "../model/model.ts";
import { cronJobsByJob } from "../model/workload.ts";
import type { ConditionFact, LeaderOf, Observer, PodTransition, SharedObserver } from "../observer.ts";
import type { UserRecord } from "../paired-runs.ts";
import type { ControlPlaneChanges } from "../playback/control-plane-changes.ts";
import type { PlaybackRecorder } from "../playback/playback-recorder.ts";
import type { Losses } from "../requests/pod-losses.ts";
import type { PodRecord } from "../store/records.ts";
import type { ClusterStore } from "../store/store.ts";
import type { NewPod } from "../store/writes.ts";
import type { SuccessRateCause } from "../traffic/traffic.ts";
import { LEADER_STAGES } from "./occurrence.ts";
import { podsAtRepair } from "./pods-at-repair.ts";
import { StoreWatcher } from "./recorder-store.ts";
import type { SuccessRates } from "./recorder-users.ts";
import { skewMetrics } from "./skew.ts";
import { Trackers } from "./trackers.ts";

export class ClusterRecorder implements Observer {
  readonly #containerListeners: ((pod: PodRecord, delta: 1 | -1) => void)[] = [];
  readonly #model: Model;
  readonly #store: ClusterStore;
  readonly #now: () => Micros;
  readonly #trackers: Trackers;
  readonly #watcher: StoreWatcher;
  readonly #leaders: Partial<Record<StageName, number[]>> = {};
  #playback: PlaybackRecorder | undefined;
  #controlPlanePlayback: ControlPlaneChanges | undefined;
  #set: SharedObserver | undefined;
  #owners: ReadonlyMap<string, string> | undefined;

  constructor(
    model: Model,
    store: ClusterStore,
    now: () => Micros,
    users: SuccessRates,
    losses: Losses,
    keepEvents: boolean,
    fractionOf: (cluster: number) => number = () => 1,
  ) {
    this.#model = model;
    this.#store = store;
    this.#now = now;
    this.#trackers = new Trackers(model, store, now, users, losses, keepEvents, fractionOf);
    this.#watcher = new StoreWatcher(model, store, now, this.#trackers, this);
  }

  takeOver(warm: ClusterRecorder): boolean {
    return this.#trackers.takeOver(warm.#trackers);
  }

  /**
   * Registers a listener that is called when the containers of a pod actually start (1) or stop (-1),
   * whatever the pod's status in the API says.
   */
  onContainers(listener: (pod: PodRecord, delta: 1 | -1) => void): void {
    this.#containerListeners.push(listener);
  }

  /** Passes the reports of components on to `playback`, and returns it. */
  forwardTo(playback: PlaybackRecorder): PlaybackRecorder {
    this.#playback = playback;
    return playback;
  }

  /** The reports about the control plane go their own way, because each of several clusters has its own. */
  forwardControlPlaneTo(changes: ControlPlaneChanges): ControlPlaneChanges {
    this.#controlPlanePlayback = changes;
    return changes;
  }

  /** In one of several clusters: passes on what the results of all clusters need. */
  shareWith(set: SharedObserver): void {
    this.#set = set;
  }

  /** Records the initial contents of the store. Call it before the run starts. */
  recordInitialState(): void {
    this.#watcher.recordInitialState();
  }

  finish(...run: Parameters<Trackers["finish"]>): RunTables {
    return this.#trackers.finish(...run);
  }

  /** Returns the use of the nodes so far. The run can continue afterwards. */
  useUntil(nowUs: Micros): Measurement[] {
    const { usage, pods } = this.#trackers;
    return [...usage.metrics(nowUs), ...skewMetrics(this.#model, this.#store), pods.placed()];
  }

  users(): UserRecord {
    return this.#trackers.userRecord();
  }

  serviceHistories(): UserRecord["histories"] {
    return this.#trackers.serviceHistories();
  }

  // Reports from components

  pod(transition: PodTransition, pod: PodRecord): void {
    const now = this.#now();
    if (transition === "started") {
      this.#trackers.recovery.containersRun(pod, now);
      this.#trackers.splitBrains.started(pod, now);
      this.#trackers.conditions.problems.containersStarted(pod, now);
      for (const listener of this.#containerListeners) listener(pod, 1);
    } else if (transition === "stopped") {
      this.#trackers.recovery.containersStopped(pod, now);
      this.#trackers.splitBrains.stopped(pod, now);
      this.#trackers.conditions.problems.containersStopped(pod, now);
      for (const listener of this.#containerListeners) listener(pod, -1);
    }
    this.#trackers.conditions.pods.changed(transition, pod, now);
    this.#trackers.conditions.rollouts.podChanged(transition, pod, now);
    this.#trackers.log.pod(transition, pod, now);
    if (transition === "started" || transition === "stopped") this.#set?.pod(transition, pod);
  }

  podFailed(pod: PodRecord, kind: CauseKindName, detail?: string, shortage?: Shortage): void {
    this.#trackers.losses.podFailed(pod, { kind, detail, shortage: shortage && this.#completed(shortage) });
  }

  nodeShortage(node: number, shortage: Shortage): void {
    this.#trackers.conditions.nodeShortage(node, this.#completed(shortage));
  }

  /** Adds what a kubelet does not know. */
  #completed({ holder, ...shortage }: Shortage): Shortage {
    const { cronJobs, autoscaling } = this.#model;
    this.#owners ??= cronJobsByJob(cronJobs);
    return {
      ...shortage,
      ...(holder && { holder: { ...holder, of: this.#owners.get(holder.of) ?? holder.of } }),
      ...(autoscaling?.nodes?.autoscaler && { hasNodeAutoscaler: true }),
    };
  }

  waitsForImages(pod: PodRecord, wait: ImageWait | undefined): void {
    this.#trackers.losses.waitsForImages(pod, wait);
  }

  evicting(pod: PodRecord, eviction: Eviction): void {
    this.#trackers.losses.evicting(pod, eviction);
    this.#trackers.conditions.problems.evicting(pod, eviction);
  }

  podRefused(pod: NewPod, reason: WaitReason): void {
    this.#trackers.conditions.pods.refused(pod, reason, this.#now());
    this.#trackers.losses.podRefused(pod.workload);
  }

  rolloutRequested(index: number, workload: RolloutRecord): void {
    this.#trackers.conditions.rollouts.requested(index, workload, this.#now());
  }

  synced(workload: RolloutRecord, result: SyncResult): void {
    this.#trackers.conditions.rollouts.synced(workload, result, this.#now());
  }

  backOff(pod: PodRecord): void {
    this.#trackers.conditions.pods.backsOff(pod, this.#now());
  }

  attempt(pod: PodRecord): void {
    this.#trackers.pods.attempt(pod);
  }

  unschedulable(pod: PodRecord, message: string, reasons: PendingReasons, filterMessage = message): void {
    if (message !== pod.message) {
      this.#trackers.conditions.unschedulable(message, filterMessage);
      this.#trackers.conditions.pods.rejected(pod, reasons, this.#now());
      this.#trackers.losses.unschedulable(pod, reasons);
    }
    this.#trackers.count("unschedulableAttempts");
    this.#trackers.log.unschedulable(pod, message, this.#now());
    this.#playback?.unschedulable(pod, filterMessage, reasons);
    this.#set?.unschedulable(pod, message, reasons, filterMessage);
  }

  maintenance(node: number, isOff: boolean): void {
    this.#trackers.conditions.maintenance(node, isOff);
  }

  machineDown(node: number, isDown: boolean): void {
    this.#trackers.usage.machineDown(node, this.#now(), isDown);
    this.#trackers.conditions.machineDown(node, isDown);
    if (isDown) this.#trackers.conditions.problems.machineDown(node, this.#now());
    this.#playback?.machineDown(node);
    this.#set?.machineDown(node, isDown);
  }

  proxies(service: number, centre: number, pods: readonly number[]): void {
    const now = this.#now();
    this.#trackers.recovery.proxies(service, pods, now);
    this.#trackers.causes.synced(service, centre, pods, now);
    this.#trackers.log.proxies(service, centre, pods, now);
    this.#set?.proxies(service, centre, pods);
  }

  entryPoint(name: string, description: string, path: PathChange): void {
    const now = this.#now();
    this.#trackers.causes.routingChanged(path, now);
    if (description === "") return;
    this.#trackers.log.entryPoint(
      name,
      description,
      now,
      path.milestones.find(({ stage }) => stage === "checks")?.atUs,
    );
    this.#playback?.note("entryPoint", name, description);
  }

  /** Only a set is told when the entries of its users may have changed. */
  usersMoved(): void {
    this.#trackers.capacities.usersMoved(this.#now());
  }

  route(link: string, via: string | undefined): void {
    this.#trackers.log.route(link, via === undefined ? "direct" : `through ${via}`, this.#now());
  }

  connectionsResumed(routedUs: Micros, isDetour: boolean): void {
    this.#trackers.causes.connectionsResumed({ routedUs, resumedUs: this.#now(), isDetour });
  }

  /** Records the new success rate of a service. */
  successRate(service: number, successRate: number, cause: SuccessRateCause, via = service): void {
    const now = this.#now();
    const column = this.#trackers.users.columnOf(service);
    this.#trackers.usage.successRate(column, now, successRate);
    const before = this.#trackers.users.answered(column, successRate, now);
    if (successRate > before && this.#trackers.recovery.mayRecover)
      this.#trackers.causes.improved(service, cause, now, via);
    this.#trackers.log.successRate(service, successRate, now);
  }

  /** With a load model: records the fraction of a service's requests that reach the pods that they need. */
  reachableRate(service: number, rate: number, via = service): void {
    this.#trackers.causes.reachable(service, rate, via, this.#now());
  }

  leader(of: LeaderOf, holder: number, term: number, cluster = this.#model.cluster ?? 0): void {
    const now = this.#now();
    this.#trackers.conditions.leader(of, holder, now);
    if (of === "etcd" && holder < 0) this.#trackers.recovery.etcdLeaderless(now, cluster);
    if (holder >= 0) {
      const stage = LEADER_STAGES[of];
      this.#trackers.recovery.leader(stage, now, cluster);
      const centre = of === "etcd" ? this.#model.controlPlane.etcd.members[holder]?.centre : holder;
      this.#leaders[stage] ??= [];
      if (centre !== undefined) this.#leaders[stage][cluster] = centre;
      this.#trackers.count("leaderChanges");
    }
    this.#trackers.log.leader(of, holder, term, now);
    this.#controlPlanePlayback?.leader(of, holder);
    this.#set?.leader(of, holder, term);
  }

  voters(members: readonly number[]): void {
    this.#trackers.conditions.voters(members);
    this.#trackers.log.voters(members, this.#now());
    this.#controlPlanePlayback?.refresh();
  }

  restoring(isUnderWay: boolean): void {
    this.#watcher.restoring(isUnderWay);
    this.#set?.restoring(isUnderWay);
  }

  process(name: string, action: "exit" | "start"): void {
    const now = this.#now();
    if (action === "exit") this.#trackers.conditions.processEnded(name, now);
    this.#trackers.log.process(name, action, now);
    this.#controlPlanePlayback?.process(name, action);
  }

  failure(
    action: "begin" | "end",
    failure: number,
    occurrence: number,
    targets: readonly FailureTarget[],
    repairDueUs?: Micros,
  ): void {
    const now = this.#now();
    if (action === "begin") {
      const started = { failure, occurrence, targets, repairDueUs };
      this.#trackers.recovery.begin(started, now, this.#store.livePods, this.#leaders);
      const loss = this.#trackers.recovery.centreLosses.at(-1);
      this.#trackers.capacities.begin(started, loss?.endedUs === null ? loss.down : [], now);
      this.#trackers.conditions.failureBegan();
      this.#trackers.losses.failureBegan(failure, occurrence, targets);
    } else {
      this.#trackers.recovery.end(failure, occurrence, now);
      this.#trackers.capacities.end(failure, occurrence, now);
      this.#trackers.atRepair.push(...podsAtRepair(this.#model, this.#store, failure, targets, now));
      this.#trackers.losses.failureEnded(failure, occurrence);
    }
    this.#trackers.log.failure(action, failure, occurrence, now);
    this.#playback?.failure(action, failure, occurrence, targets);
  }

  primary(application: string, pod: PodRecord | undefined): void {
    this.#trackers.log.primary(application, pod, this.#now());
  }

  failedOver(services: readonly number[]): void {
    this.#trackers.causes.failedOver(services, this.#now());
  }

  actor(name: string, step: string): void {
    this.#trackers.log.actor(name, step, this.#now());
    this.#playback?.note("action", name, step);
    this.#set?.actor(name, step);
  }

  stepNotNeeded(actor: string, step: string): void {
    const text = `${step} not needed`;
    this.#trackers.log.actorRemark(actor, text, this.#now());
    this.#playback?.note("action", actor, text);
  }

  condition(key: string, fact: ConditionFact | undefined): void {
    this.#trackers.conditions.report(key, fact, this.#now());
    this.#trackers.losses.condition(key, fact);
  }
}
