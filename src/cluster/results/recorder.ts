/**
 * The recorder passes everything that happens in a run to the trackers in this folder, and combines their
 * output into the tables of the run. It watches the store for changes to API objects. Components report
 * everything else through {@link Observer}.
 */

import { unreachable } from "../../base/assert.js";
import type { FailureTarget } from "../../base/failures/targets.js";
import type { Eviction, Shortage } from "../../base/metrics/cause-facts.js";
import type { CauseKindName } from "../../base/metrics/cause-kinds.js";
import { type Measurement, measurement } from "../../base/metrics/metric-table.js";
import type { PendingReasons } from "../../base/metrics/pending-reasons.js";
import type { Replication, StageName } from "../../base/metrics/replication.js";
import type { WaitReason } from "../../base/metrics/wait-reasons.js";
import type { Micros } from "../../base/units/time.js";
import { IdSet } from "../../engine/id-set.js";
import { isTerminal } from "../../kube/api/pods.js";
import type { Taint } from "../../kube/api/tolerations.js";
import type { RolloutRecord, SyncResult } from "../controllers/sync-result.js";
import type { PathChange } from "../entry-points/path-change.js";
import type { Model } from "../model/model.js";
import { cronJobsByJob } from "../model/workload.js";
import type { ConditionFact, LeaderOf, Observer, PodTransition, SharedObserver } from "../observer.js";
import type { PairedRuns, UserRecord } from "../paired-runs.js";
import type { ControlPlaneChanges } from "../playback/control-plane-changes.js";
import type { PlaybackRecorder } from "../playback/playback-recorder.js";
import type { Losses } from "../requests/pod-losses.js";
import type { NodeReady, PodRecord } from "../store/records.js";
import type { ClusterStore } from "../store/store.js";
import type { ApiChange, NewPod } from "../store/writes.js";
import type { SuccessRateCause } from "../traffic/traffic.js";
import { withFacts } from "./cause-facts.js";
import { Conditions } from "./conditions.js";
import { earlyStopRows } from "./conditions-users.js";
import { jobRows } from "./job-rows.js";
import { jobMetrics, jobOutcomes, jobWaitMetrics } from "./jobs.js";
import { LEADER_STAGES } from "./occurrence.js";
import { PodOutcomes } from "./recorder-pods.js";
import { TransitionLog } from "./recorder-transitions.js";
import type { SuccessRates } from "./recorder-users.js";
import { RecoveryTracker } from "./recovery.js";
import { RecoveryCauses } from "./recovery-causes.js";
import { recoveryMetrics } from "./recovery-time.js";
import { RemainingCapacities } from "./remaining-capacity.js";
import { workloadNameOf } from "./shortfall.js";
import { SplitBrains } from "./split-brains.js";
import { Usage } from "./usage.js";
import { schedulingWaitMetrics, waitHistograms, waitsBySubject } from "./waits.js";

/** The cluster's metrics that count events after the warm-up, in the order of their rows. */
const COUNTED = ["evictions", "preemptions", "unschedulableAttempts", "bindings", "leaderChanges"] as const;

type CountedMetric = (typeof COUNTED)[number];

export class ClusterRecorder implements Observer {
  readonly #containerListeners: ((pod: PodRecord, delta: 1 | -1) => void)[] = [];
  readonly #model: Model;
  readonly #store: ClusterStore;
  readonly #now: () => Micros;
  readonly #log: TransitionLog;
  readonly #pods: PodOutcomes;
  readonly #users: SuccessRates;
  readonly #usage: Usage;
  readonly #recovery: RecoveryTracker;
  readonly #causes: RecoveryCauses;
  readonly #capacities: RemainingCapacities;
  readonly #conditions: Conditions;
  readonly #losses: Losses;
  readonly #splitBrains = new SplitBrains();
  readonly #counts = new Map<CountedMetric, number>();
  readonly #ready = new IdSet();
  readonly #ended = new IdSet();
  readonly #nodeReady = new Map<number, NodeReady>();
  readonly #nodeTaints = new Map<number, readonly Taint[]>();
  readonly #leaders: Partial<Record<StageName, number[]>> = {};
  /**
   * Set only during an etcd restore. For each workload, it holds the pods that the restore has removed and
   * that have not yet been matched with a pod that it brings back.
   */
  #removedByRestore: Map<string, PodRecord[]> | undefined;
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
    this.#log = new TransitionLog(model, store, keepEvents);
    this.#pods = new PodOutcomes(model, store);
    this.#users = users;
    this.#usage = new Usage(model, this.#users.services);
    this.#recovery = new RecoveryTracker(model, store, this.#users.workloads);
    this.#causes = new RecoveryCauses(store);
    this.#capacities = new RemainingCapacities(
      model,
      store,
      this.#users.workloads,
      (node) => this.#recovery.isDown(node),
      fractionOf,
    );
    this.#conditions = new Conditions(model, store, this.#recovery);
    this.#losses = losses;
    losses.onProblem((pod, problem) => {
      this.#conditions.problems.failed(pod, problem, now());
      this.#conditions.pods.failed(pod, problem, now());
    });
    store.listen((change) => this.#onChange(change));
  }

  /** Copies the records of a shared warm-up, so that the results cover the whole run. */
  takeOver(warm: ClusterRecorder): boolean {
    this.#log.takeOver(warm.#log);
    this.#pods.takeOver(warm.#pods);
    this.#usage.takeOver(warm.#usage);
    this.#causes.takeOver(warm.#causes);
    return this.#users.takeOver(warm.#users) && this.#conditions.takeOver(warm.#conditions);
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
    for (const pod of this.#store.livePods) {
      if (isTerminal(pod)) this.#ended.add(pod.id);
      else if (pod.node < 0) this.#usage.podPending(0, 1);
      else this.#usage.allocate(pod, 0);
      if (pod.ready) {
        this.#ready.add(pod.id);
        this.#usage.podReady(0, 1);
      }
    }
    for (const { id, ready, taints } of this.#store.nodes) {
      if (ready !== "True") this.#usage.nodeReady(0, -1);
      this.#nodeReady.set(id, ready);
      this.#nodeTaints.set(id, taints);
    }
  }

  /** Returns the tables of the run. */
  finish(
    policy: string,
    replication: number,
    seed: string,
    steps: number,
    warnings: readonly string[],
    pendingReasons = false,
    paired?: PairedRuns,
  ): Replication {
    const { horizonUs } = this.#model;
    const { failures, blame } = this.#recovery.rows({
      record: this.users(),
      paired,
      servicesOf: (workload) => this.#users.namesOf(workload),
      userBreakdownOf: (workload, fault, rtoUs) =>
        this.#causes.breakdown(this.#users.servicesOf(workload), fault, rtoUs),
    });
    const causes = withFacts(blame.causes(), this.#model, this.#store, (failure) =>
      this.#losses.failures.nodesOf(failure),
    );
    const conditions = this.#conditions.rows(this.#users.histories());
    const withoutImpact = this.#recovery.failuresWithoutImpact();
    const [pods, jobs] = [this.#pods.waits(), jobOutcomes(this.#model, this.#store)];
    const [podGroups, jobGroups] = [waitsBySubject(this.#model, pods), waitsBySubject(this.#model, jobs)];
    return {
      policy,
      replication,
      seed,
      metrics: [
        ...this.#users.metrics(),
        ...this.#usage.metrics(horizonUs),
        ...this.#pods.metrics(),
        ...this.#countMetrics(),
        ...this.#pods.completions(),
        ...jobMetrics(jobs),
        ...recoveryMetrics(failures, horizonUs),
        ...[...podGroups].flatMap(([of, waits]) => schedulingWaitMetrics(of, waits)),
        ...[...jobGroups].flatMap(([of, waits]) => jobWaitMetrics(of, waits)),
      ],
      backends: this.#users.backends(),
      facts: {
        remainingCapacity: this.#capacities.results(),
        waits: [...waitHistograms("job", jobs, jobGroups), ...waitHistograms("pod", pods, podGroups)],
        waitLog: this.#conditions.log.waits(),
      },
      failures,
      ...(withoutImpact.length === 0 ? {} : { unfelt: withoutImpact }),
      conditions: [
        ...conditions,
        ...earlyStopRows(causes, (workload) => this.#losses.earlyExits(workload)),
        ...(this.#model.clusters === undefined ? this.#splitBrains.rows(horizonUs) : []),
      ],
      requests: this.#users.totals(),
      causes,
      outages: blame.outages(),
      pods: this.#pods.rows(pendingReasons),
      ...(jobs.length === 0 ? {} : { jobs: jobRows(this.#model, jobs) }),
      nodes: this.#usage.nodeRows(horizonUs),
      series: this.#usage.series(horizonUs),
      ...this.#log.tables(),
      steps,
      warnings,
    };
  }

  /** Returns only what the users saw. Call it in place of `finish`. */
  users(): UserRecord {
    this.#users.finishCounting(this.#model.horizonUs);
    return { histories: this.serviceHistories(), causes: this.#users.causes() };
  }

  serviceHistories(): UserRecord["histories"] {
    return new Map(Array.from(this.#users.histories(), ([name, history]) => [`service/${name}`, history]));
  }

  #countMetrics(): Measurement[] {
    return COUNTED.map((metric) => measurement(metric, "cluster", this.#counts.get(metric) ?? 0));
  }

  /** Increments a counter, except during the warm-up. */
  #count(name: CountedMetric): void {
    if (this.#now() >= this.#model.warmUpUs) this.#counts.set(name, (this.#counts.get(name) ?? 0) + 1);
  }

  // Changes to the store

  #onChange(change: ApiChange): void {
    const now = this.#now();
    switch (change.type) {
      case "podAdded":
        if (change.pod.node < 0) this.#usage.podPending(now, 1);
        else this.#usage.allocate(change.pod, now);
        this.#matchRemovedByRestore(change.pod, now);
        this.#recovery.podCreated(change.pod, now);
        this.pod("created", change.pod);
        break;
      case "podBound":
        this.#usage.podPending(now, -1);
        this.#usage.allocate(change.pod, now);
        this.#recovery.podReached(change.pod, "scheduled", now);
        this.#count("bindings");
        this.#pods.bound(change.pod);
        this.pod("bound", change.pod);
        break;
      case "podStatus":
        this.#podStatus(change.pod);
        break;
      case "podDeleting":
        this.#deleting(change.pod);
        this.pod("deleting", change.pod);
        break;
      case "podRemoved":
        this.#podRemoved(change.pod);
        break;
      case "nodeReady":
        this.#readyChanged(change.node, change.ready);
        break;
      case "nodeTaints":
        this.#taintsChanged(change.node);
        break;
      case "endpoints":
        this.#endpointsChanged(change.service, change.pods);
        break;
      case "nodeRemoved":
        this.#nodeRemoved(change.node);
        break;
      case "nodeAdded":
        this.#usage.setNodePresent(this.#store.node(change.node), now, true);
        this.#capacities.mayHaveGrown(now);
        break;
      case "replicaSet": {
        this.#conditions.pods.replicaSetChanged(change.replicaSet, now);
        const { deployment, workload } = this.#store.replicaSet(change.replicaSet);
        if (deployment < 0) this.#recovery.demandChanged(now, workload);
        break;
      }
      case "workload":
        this.#recovery.demandChanged(now, workloadNameOf(this.#store, change));
        this.#conditions.rollouts.workloadChanged(workloadNameOf(this.#store, change), now);
        this.#capacities.workloadChanged(workloadNameOf(this.#store, change), now);
        break;
      case "podNominated":
      case "podGates":
        break;
      default:
        unreachable(change);
    }
  }

  /**
   * Called for each added pod. During an etcd restore, it records one of the workload's removed pods as lost.
   * A pod that the restore removes thus counts as lost only if the restore brings back another pod of the
   * same workload.
   */
  #matchRemovedByRestore({ workload }: PodRecord, now: Micros): void {
    const before = this.#removedByRestore?.get(workload)?.shift();
    if (before !== undefined) this.#recovery.podRemovedByRestore(before, now);
  }

  #podStatus(pod: PodRecord): void {
    if (isTerminal(pod) && this.#ended.add(pod.id)) {
      this.#recovery.podEnded(pod, this.#now());
      if (pod.node < 0) this.#usage.podPending(this.#now(), -1);
      this.#usage.release(pod, this.#now());
      this.pod(pod.phase === "Succeeded" ? "succeeded" : "failed", pod);
    }
    this.#setReady(pod, pod.ready);
  }

  #setReady(pod: PodRecord, ready: boolean): void {
    if (this.#ready.has(pod.id) === ready) return;
    const now = this.#now();
    if (ready) {
      this.#ready.add(pod.id);
      // After an etcd restore, a pod on a powered-off node can be Ready in the API. That status is stale, so
      // it does not count as a recovery.
      if (!this.#recovery.isStopped(pod)) {
        this.#recovery.podReady(pod, now);
        this.#recovery.podReached(pod, "started", now);
      }
      if (pod.readyUs === now) this.#pods.started(pod);
    } else this.#ready.delete(pod.id);
    this.#usage.podReady(now, ready ? 1 : -1);
    this.pod(ready ? "ready" : "notReady", pod);
  }

  #deleting(pod: PodRecord): void {
    this.#recovery.podDeleting(pod, this.#now());
    if (pod.disruptionReason === "DeletionByTaintManager") {
      this.#conditions.evicted(pod.node);
      this.#count("evictions");
    }
    if (pod.disruptionReason === "PreemptionByScheduler") this.#count("preemptions");
  }

  #podRemoved(pod: PodRecord): void {
    const now = this.#now();
    if (pod.deletingUs < 0) {
      if (!isTerminal(pod)) this.#noteRemovedByRestore(pod);
      // A pod without a grace period is removed without first being marked for deletion, so its deletion is
      // recorded here.
      this.#deleting(pod);
    }
    if (pod.node < 0 && !isTerminal(pod)) this.#usage.podPending(now, -1);
    this.#usage.release(pod, now);
    this.#setReady(pod, false);
    this.pod("removed", pod);
  }

  #noteRemovedByRestore(pod: PodRecord): void {
    const removed = this.#removedByRestore?.get(pod.workload);
    if (removed === undefined) this.#removedByRestore?.set(pod.workload, [pod]);
    else removed.push(pod);
  }

  #readyChanged(node: number, ready: NodeReady): void {
    const now = this.#now();
    const before = this.#nodeReady.get(node) ?? "True";
    this.#nodeReady.set(node, ready);
    if (before === "True" && ready !== "True") this.#usage.nodeReady(now, -1);
    if (before !== "True" && ready === "True") this.#usage.nodeReady(now, 1);
    if (ready === "Unknown") this.#recovery.nodeUnknown(node, now);
    if (before !== ready) this.#conditions.nodeReady(node, ready, now);
    this.#log.nodeReady(node, ready, now);
  }

  #taintsChanged(node: number): void {
    const before = this.#nodeTaints.get(node) ?? this.#model.topology.nodes[node]?.taints ?? [];
    const after = this.#store.node(node).taints;
    this.#nodeTaints.set(node, after);
    const has = (taints: readonly Taint[], taint: Taint): boolean =>
      taints.some((other) => other.key === taint.key && other.effect === taint.effect);
    for (const taint of before)
      if (!has(after, taint)) this.#tainted("removed", node, taint.key, taint.effect);
    for (const taint of after) if (!has(before, taint)) this.#tainted("added", node, taint.key, taint.effect);
  }

  #tainted(action: "added" | "removed", node: number, key: string, effect: string): void {
    const now = this.#now();
    if (action === "added" && effect === "NoExecute") this.#recovery.noExecute(node, now);
    this.#log.taint(action, node, key, effect, now);
  }

  #endpointsChanged(service: number, pods: readonly number[]): void {
    const now = this.#now();
    // With several clusters, `pods` are those of one.
    const { endpoints } = this.#store.service(service);
    this.#recovery.endpoints(service, endpoints, (pod) => this.#store.pod(pod).services, now);
    this.#causes.published(pods, now);
    this.#log.endpoints(service, pods, now);
  }

  #nodeRemoved(node: number): void {
    const now = this.#now();
    if (this.#nodeReady.get(node) === "True") this.#usage.nodeReady(now, -1);
    this.#nodeReady.set(node, "Unknown");
    this.#nodeTaints.set(node, []);
    this.#usage.setNodePresent(this.#store.node(node), now, false);
    this.#recovery.demandChanged(now);
    this.#log.nodeRemoved(node, now);
  }

  // Reports from components

  pod(transition: PodTransition, pod: PodRecord): void {
    const now = this.#now();
    if (transition === "started") {
      this.#recovery.containersRun(pod, now);
      this.#splitBrains.started(pod, now);
      this.#conditions.problems.containersStarted(pod, now);
      for (const listener of this.#containerListeners) listener(pod, 1);
    } else if (transition === "stopped") {
      this.#recovery.containersStopped(pod, now);
      this.#splitBrains.stopped(pod, now);
      this.#conditions.problems.containersStopped(pod, now);
      for (const listener of this.#containerListeners) listener(pod, -1);
    }
    this.#conditions.pods.changed(transition, pod, now);
    this.#conditions.rollouts.podChanged(transition, pod, now);
    this.#log.pod(transition, pod, now);
    if (transition === "started" || transition === "stopped") this.#set?.pod(transition, pod);
  }

  podFailed(pod: PodRecord, kind: CauseKindName, detail?: string, shortage?: Shortage): void {
    this.#losses.podFailed(pod, { kind, detail, shortage: shortage && this.#completed(shortage) });
  }

  nodeShortage(node: number, shortage: Shortage): void {
    this.#conditions.nodeShortage(node, this.#completed(shortage));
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

  evicting(pod: PodRecord, eviction: Eviction): void {
    this.#losses.evicting(pod, eviction);
    this.#conditions.problems.evicting(pod, eviction);
  }

  podRefused(pod: NewPod, reason: WaitReason): void {
    this.#conditions.pods.refused(pod, reason, this.#now());
  }

  rolloutRequested(index: number, workload: RolloutRecord): void {
    this.#conditions.rollouts.requested(index, workload, this.#now());
  }

  synced(workload: RolloutRecord, result: SyncResult): void {
    this.#conditions.rollouts.synced(workload, result, this.#now());
  }

  backOff(pod: PodRecord): void {
    this.#conditions.pods.backsOff(pod, this.#now());
  }

  attempt(pod: PodRecord): void {
    this.#pods.attempt(pod);
  }

  unschedulable(pod: PodRecord, message: string, reasons: PendingReasons, filterMessage = message): void {
    if (message !== pod.message) {
      this.#conditions.unschedulable(message, filterMessage);
      this.#conditions.pods.rejected(pod, reasons, this.#now());
      this.#losses.unschedulable(pod, reasons);
    }
    this.#count("unschedulableAttempts");
    this.#log.unschedulable(pod, message, this.#now());
    this.#playback?.unschedulable(pod, filterMessage, reasons);
    this.#set?.unschedulable(pod, message, reasons, filterMessage);
  }

  maintenance(node: number, isOff: boolean): void {
    this.#conditions.maintenance(node, isOff);
  }

  machineDown(node: number, isDown: boolean): void {
    this.#usage.machineDown(node, this.#now(), isDown);
    this.#conditions.machineDown(node, isDown);
    if (isDown) this.#conditions.problems.machineDown(node, this.#now());
    this.#playback?.machineDown(node);
    this.#set?.machineDown(node, isDown);
  }

  proxies(service: number, centre: number, pods: readonly number[]): void {
    const now = this.#now();
    this.#recovery.proxies(service, pods, now);
    this.#causes.synced(service, centre, pods, now);
    this.#log.proxies(service, centre, pods, now);
    this.#set?.proxies(service, centre, pods);
  }

  entryPoint(name: string, description: string, path: PathChange): void {
    const now = this.#now();
    this.#causes.routingChanged(path, now);
    if (description === "") return;
    this.#log.entryPoint(name, description, now);
    this.#playback?.note("entryPoint", name, description);
  }

  /** Only a set is told when the entries of its users may have changed. */
  usersMoved(): void {
    this.#capacities.usersMoved(this.#now());
  }

  route(link: string, via: string | undefined): void {
    this.#log.route(link, via === undefined ? "direct" : `through ${via}`, this.#now());
  }

  connectionsResumed(routedUs: Micros, isDetour: boolean): void {
    this.#causes.connectionsResumed({ routedUs, resumedUs: this.#now(), isDetour });
  }

  /** Records the new success rate of a service. */
  successRate(service: number, successRate: number, cause: SuccessRateCause, via = service): void {
    const now = this.#now();
    const column = this.#users.columnOf(service);
    this.#usage.successRate(column, now, successRate);
    const before = this.#users.answered(column, successRate, now);
    if (successRate > before && this.#recovery.hasOpenFailures)
      this.#causes.improved(service, cause, now, via);
    this.#log.successRate(service, successRate, now);
  }

  /** With a load model: records the fraction of a service's requests that reach the pods that they need. */
  reachableRate(service: number, rate: number, via = service): void {
    this.#causes.reachable(service, rate, via, this.#now());
  }

  leader(of: LeaderOf, holder: number, term: number, cluster = this.#model.cluster ?? 0): void {
    const now = this.#now();
    this.#conditions.leader(of, holder, now);
    if (of === "etcd" && holder < 0) this.#recovery.etcdLeaderless(now, cluster);
    if (holder >= 0) {
      const stage = LEADER_STAGES[of];
      this.#recovery.leader(stage, now, cluster);
      const centre = of === "etcd" ? this.#model.controlPlane.etcd.members[holder]?.centre : holder;
      this.#leaders[stage] ??= [];
      if (centre !== undefined) this.#leaders[stage][cluster] = centre;
      this.#count("leaderChanges");
    }
    this.#log.leader(of, holder, term, now);
    this.#controlPlanePlayback?.leader(of, holder);
    this.#set?.leader(of, holder, term);
  }

  voters(members: readonly number[]): void {
    this.#conditions.voters(members);
    this.#log.voters(members, this.#now());
    this.#controlPlanePlayback?.refresh();
  }

  restoring(isUnderWay: boolean): void {
    this.#removedByRestore = isUnderWay ? new Map() : undefined;
    this.#set?.restoring(isUnderWay);
  }

  process(name: string, action: "exit" | "start"): void {
    const now = this.#now();
    if (action === "exit") this.#conditions.processEnded(name, now);
    this.#log.process(name, action, now);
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
      this.#recovery.begin(started, now, this.#store.livePods, this.#leaders);
      this.#capacities.begin(failure, occurrence, targets, now);
      this.#conditions.failureBegan();
      this.#losses.failureBegan(failure, occurrence, targets);
    } else {
      this.#recovery.end(failure, occurrence, now);
      this.#capacities.end(failure, occurrence);
      this.#losses.failureEnded(failure, occurrence);
    }
    this.#log.failure(action, failure, occurrence, now);
    this.#playback?.failure(action, failure, occurrence, targets);
  }

  primary(application: string, pod: PodRecord | undefined): void {
    this.#log.primary(application, pod, this.#now());
  }

  failedOver(services: readonly number[]): void {
    this.#causes.failedOver(services, this.#now());
  }

  actor(name: string, step: string): void {
    this.#log.actor(name, step, this.#now());
    this.#playback?.note("action", name, step);
    this.#set?.actor(name, step);
  }

  condition(key: string, fact: ConditionFact | undefined): void {
    this.#conditions.report(key, fact, this.#now());
    this.#losses.condition(key, fact);
  }
}
