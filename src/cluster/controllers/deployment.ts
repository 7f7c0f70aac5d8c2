/**
 * The Deployment controller (pkg/controller/deployment). It creates a ReplicaSet for each template and scales
 * the ReplicaSets step by step. It relies on the status that the ReplicaSet controller writes, so each step
 * waits for both controllers and their rate limiters.
 */

import { SECOND } from "../../base/units/time.ts";
import { intOrPercentText } from "../../kube/api/int-or-percent.ts";
import { isTerminal } from "../../kube/api/pods.ts";
import type { ClusterCore, Controller } from "../core.ts";
import type { DeploymentRecord, ReplicaSetRecord } from "../store/records.ts";
import type { ApiChange, ApiWrite } from "../store/writes.ts";
import { ControllerLoop } from "./controller-loop.ts";
import { progressAfter, type RolloutProgress } from "./deployment-progress.ts";
import {
  newReplicaSetSize,
  type Resize,
  rollingLimits,
  scaledSizes,
  shrinkOld,
  totalAvailable,
  totalReplicas,
} from "./deployment-sizes.ts";
import type { SyncResult } from "./sync-result.ts";
import type { WorkQueues } from "./work-queue.ts";

type Done = (ok: boolean) => void;

export class DeploymentController implements Controller {
  readonly name = "deployment-controller";
  readonly #core: ClusterCore;
  readonly #loop: ControllerLoop;
  /** The last status written for each Deployment. */
  readonly #statuses = new Map<number, string>();

  constructor(core: ClusterCore, queues: WorkQueues) {
    this.#core = core;
    this.#loop = new ControllerLoop(core, queues, this.name, (id, done) =>
      core.observer.synced(core.store.deployment(id), this.#sync(id, done)),
    );
  }

  start(centre: number): void {
    this.#statuses.clear();
    this.#loop.start(centre, this.#core.store.deployments.length);
  }

  stop(): void {
    this.#loop.stop();
  }

  onChange(change: ApiChange): void {
    if (change.type === "workload" && change.kind === "Deployment") this.#loop.queue.add(change.id);
    else if (change.type === "replicaSet") this.#enqueueOwner(change.replicaSet);
    // A Recreate rollout waits until the last old pod is gone.
    else if (change.type === "podRemoved" && change.pod.owner.kind === "ReplicaSet") {
      const { deployment } = this.#core.store.replicaSet(change.pod.owner.id);
      if (deployment >= 0 && this.#core.store.deployment(deployment).recreate)
        this.#loop.queue.add(deployment);
    }
  }

  #enqueueOwner(replicaSet: number): void {
    const { deployment } = this.#core.store.replicaSet(replicaSet);
    if (deployment >= 0) this.#loop.queue.add(deployment);
  }

  #sync(id: number, done: Done): SyncResult {
    const { store } = this.#core;
    const deployment = store.deployment(id);
    const replicaSets = deployment.replicaSets.map((replicaSet) => store.replicaSet(replicaSet));
    const newest = replicaSets.find(({ revision }) => revision === deployment.revision);
    const old = replicaSets.filter((replicaSet) => replicaSet !== newest);
    const finishWith =
      (mode: ProgressMode): Done =>
      (ok) =>
        ok ? this.#writeStatus(deployment, mode, done) : done(false);
    const finish = finishWith("measure");
    if (deployment.paused || isScaling(deployment, replicaSets)) {
      this.#resize(deployment, scaledSizes(deployment, newest, old), finishWith("keep"));
      if (deployment.paused) return { waitsFor: "resume" };
      return newest === undefined ? "progress" : waitOf(deployment, newest, old);
    }
    if (deployment.recreate && !this.#mayRecreate(deployment, old, finish)) return { waitsFor: "oldPods" };
    if (newest !== undefined) return this.#rollOut(deployment, newest, old, finish);
    this.#create(deployment, old, finishWith("begin"));
    return "progress";
  }

  #create(deployment: DeploymentRecord, old: readonly ReplicaSetRecord[], done: Done): void {
    const replicas = newReplicaSetSize(deployment, 0, totalReplicas(old));
    this.#submit({ type: "createReplicaSet", deployment: deployment.id, replicas }, deployment, done);
  }

  #rollOut(
    deployment: DeploymentRecord,
    newest: ReplicaSetRecord,
    old: readonly ReplicaSetRecord[],
    done: Done,
  ): SyncResult {
    const all = totalReplicas(old) + newest.replicas;
    const size =
      newest.replicas > deployment.replicas
        ? deployment.replicas
        : newReplicaSetSize(deployment, newest.replicas, all);
    if (size !== newest.replicas) {
      this.#resize(deployment, [{ replicaSet: newest, replicas: size }], done);
      return "progress";
    }
    const shrunk = deployment.recreate ? [] : shrinkOld(deployment, newest, old);
    if (shrunk === "stale") done(false);
    else this.#resize(deployment, shrunk, done);
    const shrinks = shrunk !== "stale" && shrunk.some((one) => one.replicas !== one.replicaSet.replicas);
    return shrinks ? "progress" : waitOf(deployment, newest, old);
  }

  /**
   * Returns whether a Recreate rollout may create new pods, which requires that the old ReplicaSets are
   * scaled to zero and their pods are gone. If it returns false, it has taken over the sync: it scales down
   * any old ReplicaSet that still has replicas, and then calls `done`.
   */
  #mayRecreate(deployment: DeploymentRecord, old: readonly ReplicaSetRecord[], done: Done): boolean {
    const active = old.filter(({ replicas }) => replicas > 0);
    if (active.length > 0) {
      this.#resize(
        deployment,
        active.map((replicaSet) => ({ replicaSet, replicas: 0 })),
        done,
      );
      return false;
    }
    for (const replicaSet of old) {
      for (const pod of replicaSet.pods) {
        if (isTerminal(pod)) continue;
        done(true);
        return false;
      }
    }
    return true;
  }

  /** Scales the ReplicaSets one after another, as the real controller does. */
  #resize(deployment: DeploymentRecord, sizes: readonly Resize[], done: Done): void {
    const desired = deployment.replicas;
    const due = sizes.filter(
      ({ replicaSet, replicas }) =>
        replicaSet.replicas !== replicas || (replicas > 0 && replicaSet.desiredReplicas !== desired),
    );
    const step = (index: number): void => {
      const resize = due[index];
      if (resize === undefined) {
        done(true);
        return;
      }
      const { replicaSet, replicas } = resize;
      this.#submit(
        { type: "scaleReplicaSet", replicaSet: replicaSet.id, replicas, desired },
        deployment,
        (ok) => (ok ? step(index + 1) : done(false)),
      );
    };
    step(0);
  }

  #submit(operation: ApiWrite, deployment: DeploymentRecord, done: Done): void {
    this.#loop.client.submit(operation, (outcome) => {
      if (outcome === "ok") this.#loop.events.event(deployment.id);
      done(outcome === "ok");
    });
  }

  #writeStatus(deployment: DeploymentRecord, mode: ProgressMode, done: Done): void {
    const { store } = this.#core;
    const replicaSets = deployment.replicaSets.map((id) => store.replicaSet(id));
    const pods = replicaSets.reduce((sum, { status }) => sum + status.replicas, 0);
    const ready = replicaSets.reduce((sum, { status }) => sum + status.readyReplicas, 0);
    const newest = replicaSets.find(({ revision }) => revision === deployment.revision);
    const updated = newest?.status.replicas ?? 0;
    const available = totalAvailable(replicaSets);
    const { now } = this.#core.sim;
    const before = mode === "begin" ? undefined : deployment.progress;
    const progress =
      mode === "keep" || deployment.progressDeadlineUs === Number.POSITIVE_INFINITY
        ? before
        : progressAfter(
            before,
            { updated, replicas: pods, ready, available },
            deployment.replicas,
            deployment.progressDeadlineUs,
            now,
          );
    const hasFailed = progress?.reason === "ProgressDeadlineExceeded";
    const status = [
      deployment.revision,
      deployment.replicas,
      pods,
      ready,
      available,
      updated,
      hasFailed ? "failed" : "",
    ].join();
    if (progress?.reason === "ReplicaSetUpdated") {
      // One second is added because API timestamps have whole seconds (requeueStuckDeployment).
      const remainingUs = progress.sinceUs + deployment.progressDeadlineUs + SECOND - now;
      this.#loop.queue.addAfter(deployment.id, Math.max(SECOND, remainingUs));
    }
    // A new ReplicaSet always resets the condition (getNewReplicaSet), although with Recreate it changes no count.
    if (mode !== "begin" && this.#statuses.get(deployment.id) === status) {
      done(true);
      return;
    }
    const operation = { type: "noop", progress: { deployment: deployment.id, is: progress } } as const;
    this.#loop.client.submit(operation, (outcome) => {
      if (outcome === "ok") {
        this.#statuses.set(deployment.id, status);
        this.#reportProgress(deployment, progress);
      }
      done(outcome === "ok");
    });
  }

  /**
   * Reports a rollout that has exceeded its progress deadline in the results. A Deployment's first revision
   * does not count as a rollout, because the reason why its pods do not start is already reported for those
   * pods.
   */
  #reportProgress(
    { id, workload, revision, progressDeadlineUs }: DeploymentRecord,
    progress?: RolloutProgress,
  ): void {
    const hasFailed = progress?.reason === "ProgressDeadlineExceeded" && revision > 1;
    this.#core.observer.condition(
      `progress/${id}`,
      hasFailed
        ? {
            of: workload,
            condition: "rollOutFailed",
            cause: null,
            amount: progress.counts.updated,
            unit: "pods",
            detail: String(progressDeadlineUs / SECOND),
            facts: { durationUs: progressDeadlineUs },
          }
        : undefined,
    );
  }
}

/** Says which status keeps the controller from scaling the ReplicaSets any further. */
function waitOf(
  deployment: DeploymentRecord,
  newest: ReplicaSetRecord,
  old: readonly ReplicaSetRecord[],
): SyncResult {
  const { status, revision } = newest;
  const { replicas, recreate, maxUnavailable } = deployment;
  if (status.replicas < newest.replicas) return { waitsFor: "creation" };
  if (status.readyReplicas < newest.replicas) {
    const mayRemoveNone =
      !recreate &&
      totalAvailable([...old, newest]) >= replicas &&
      rollingLimits(deployment).unavailable === 0;
    const limit = mayRemoveNone && {
      zeroMaxUnavailable: { value: intOrPercentText(maxUnavailable), replicas },
    };
    return { waitsFor: "newPods", revision, ...limit };
  }
  if (status.availableReplicas < newest.replicas) return { waitsFor: "minReadySeconds" };
  if (old.some((one) => one.replicas + one.status.replicas > 0)) return { waitsFor: "oldPods" };
  return newest.replicas === replicas ? "complete" : "progress";
}

/**
 * How a sync treats the Progressing condition. `keep` leaves it unchanged, for a Deployment that is paused or
 * being scaled. `begin` resets it for a new ReplicaSet. `measure` updates it from the progress of the
 * rollout.
 */
type ProgressMode = "keep" | "begin" | "measure";

/**
 * Returns whether the Deployment was scaled since it last set the size of an active ReplicaSet
 * (isScalingEvent).
 */
function isScaling(deployment: DeploymentRecord, replicaSets: readonly ReplicaSetRecord[]): boolean {
  return replicaSets.some(
    ({ replicas, desiredReplicas }) =>
      replicas > 0 && desiredReplicas >= 0 && desiredReplicas !== deployment.replicas,
  );
}
