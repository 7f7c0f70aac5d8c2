/**
 * Simulates actors, which stand for human operators and runbooks. An actor starts either at fixed times or
 * when a trigger matches, which it checks by polling the API or etcd every 10 s. It then runs its steps in
 * order. An object, such as a NotReady node, triggers the actor again only after it has stopped matching in
 * between.
 */

import { present } from "../../base/assert.js";
import type { FailureTarget } from "../../base/failures/targets.js";
import { type Micros, SECOND } from "../../base/units/time.js";
import { quantile } from "../../engine/variates.js";
import { firstCentreWithApi } from "../api-servers/api-access.js";
import type { NodeGroups } from "../autoscaling/node-groups.js";
import type { ClusterCore } from "../core.js";
import { nodesOf, podKey, resolveTargets } from "../failures/failure-targets.js";
import type { ActorModel, ActorStep } from "../model/manual-actions.js";
import type { PodRecord } from "../store/records.js";
import { findScaleTarget, type ScaleTarget } from "../store/scale-targets.js";
import type { Etcdctl } from "./etcdctl.js";
import type { Kubectl } from "./kubectl.js";
import type { NodeUpgrades } from "./node-upgrades.js";

/** The assumed refresh interval of a dashboard or an alert. */
const POLL_US = 10 * SECOND;

const NO_MEMBER = -1;

/** The objects that triggered an actor. */
interface Triggering {
  readonly nodes: readonly number[];
  readonly pods: readonly PodRecord[];
  /** The ids of etcd members. */
  readonly members: readonly number[];
}

const NO_OBJECTS: Triggering = { nodes: [], pods: [], members: [] };

/** The tools that operators use. */
export interface ActorTools {
  readonly kubectl: Kubectl;
  readonly etcdctl: Etcdctl;
  readonly upgrades: NodeUpgrades;
  readonly groups: NodeGroups | undefined;
  /** Writes the control-plane components' configuration files and asks their processes to exit. */
  readonly reconfigure: (settings: Extract<ActorStep, { kind: "reconfigure" }>) => void;
  /** Moves traffic away from the centres, or back to them. */
  readonly shiftTraffic: (centres: readonly number[], isAway: boolean) => void;
}

export class Actors {
  readonly #core: ClusterCore;
  readonly #kubectl: Kubectl;
  readonly #etcdctl: Etcdctl;
  readonly #upgrades: NodeUpgrades;
  readonly #groups: NodeGroups | undefined;
  readonly #reconfigure: ActorTools["reconfigure"];
  readonly #shiftTraffic: ActorTools["shiftTraffic"];
  /**
   * For each actor, a map from the id of each object that matches its trigger to the time since which the
   * object has matched, and whether the actor has acted on it.
   */
  readonly #matches: readonly Map<number, { readonly sinceUs: Micros; acted: boolean }>[];
  readonly #runCounts: number[];

  constructor(
    core: ClusterCore,
    { kubectl, etcdctl, upgrades, groups, reconfigure, shiftTraffic }: ActorTools,
  ) {
    this.#core = core;
    this.#kubectl = kubectl;
    this.#etcdctl = etcdctl;
    this.#upgrades = upgrades;
    this.#groups = groups;
    this.#reconfigure = reconfigure;
    this.#shiftTraffic = shiftTraffic;
    this.#matches = core.model.actors.map(() => new Map());
    this.#runCounts = core.model.actors.map(() => 0);
  }

  readonly handlers = {
    /** Starts an actor that runs at fixed times (an `at` trigger). Any other actor checks its trigger. */
    actor: (index: number) => {
      const actor = this.#core.model.actors[index] as ActorModel;
      if (actor.trigger.kind === "at") this.#act(index, NO_OBJECTS);
      else this.#poll(index);
    },
  };

  /** Schedules the actors' first events. Called before the run. */
  start(): void {
    const { sim, model } = this.#core;
    model.actors.forEach(({ trigger }, index) => {
      const timesUs = trigger.kind === "at" ? trigger.timesUs : [POLL_US];
      for (const atUs of timesUs) if (atUs <= model.horizonUs) sim.schedule(atUs, sim.kinds.actor, index);
    });
  }

  #poll(index: number): void {
    const { sim, store } = this.#core;
    sim.after(POLL_US, sim.kinds.actor, index);
    const { trigger } = this.#core.model.actors[index] as ActorModel;
    if (trigger.kind === "at") return;
    if (trigger.kind === "noEtcdLeader" || trigger.kind === "etcdMemberDown") {
      const members = this.#matchingMembers(trigger.kind);
      const due = this.#due(index, members, () => sim.now, trigger.forUs);
      if (due.length > 0) this.#act(index, { ...NO_OBJECTS, members: due.map(({ id }) => id) });
      return;
    }
    // The remaining triggers need the API.
    if (firstCentreWithApi(this.#core) < 0) return;
    if (trigger.kind === "nodeNotReady") {
      const notReady = store.nodes.filter(({ exists, ready }) => exists && ready !== "True");
      const due = this.#due(index, notReady, () => sim.now, trigger.forUs);
      if (due.length > 0) this.#act(index, { ...NO_OBJECTS, nodes: due.map(({ id }) => id) });
      return;
    }
    if (trigger.kind === "rolloutFailed") {
      const failed = store.deployments.filter(
        ({ workload, progress }) =>
          workload === trigger.of && progress?.reason === "ProgressDeadlineExceeded",
      );
      if (this.#due(index, failed, () => sim.now, 0).length > 0) this.#act(index, NO_OBJECTS);
      return;
    }
    const pods = [...store.livePods].filter(({ node, deletingUs }) =>
      trigger.kind === "podTerminating" ? deletingUs >= 0 : node < 0,
    );
    const since = (pod: PodRecord): Micros =>
      trigger.kind === "podTerminating" ? pod.deletingUs : pod.createdUs;
    const due = this.#due(index, pods, since, trigger.forUs);
    if (due.length === 0) return;
    const nodes = [...new Set(due.map(({ node }) => node))].filter((node) => node >= 0);
    this.#act(index, { ...NO_OBJECTS, nodes, pods: due });
  }

  /**
   * Returns the etcd members that match the trigger. For `etcdMemberDown`, these are the voters that are
   * down. For `noEtcdLeader`, it is a single placeholder entry while etcd has no leader.
   */
  #matchingMembers(kind: "noEtcdLeader" | "etcdMemberDown"): { readonly id: number }[] {
    const { etcd } = this.#core;
    if (kind === "noEtcdLeader") return etcd.leader() < 0 ? [{ id: NO_MEMBER }] : [];
    const down = etcd.voters().filter((member) => !etcd.memberUp(member));
    return down.map((id) => ({ id }));
  }

  /** Returns the objects that have matched the trigger for `forUs` and have not been acted on yet. */
  #due<Item extends { readonly id: number }>(
    index: number,
    items: readonly Item[],
    since: (item: Item) => Micros,
    forUs: Micros,
  ): Item[] {
    const known = this.#matches[index] as Map<number, { readonly sinceUs: Micros; acted: boolean }>;
    const ids = new Set(items.map(({ id }) => id));
    for (const id of known.keys()) if (!ids.has(id)) known.delete(id);
    return items.filter((item) => {
      const match = known.get(item.id) ?? { sinceUs: since(item), acted: false };
      known.set(item.id, match);
      if (match.acted || this.#core.sim.now - match.sinceUs < forUs) return false;
      match.acted = true;
      return true;
    });
  }

  #act(index: number, triggering: Triggering): void {
    const { streams, model } = this.#core;
    const { name, afterUs, steps } = model.actors[index] as ActorModel;
    const runIndex = this.#runCounts[index] ?? 0;
    this.#runCounts[index] = runIndex + 1;
    const delay = quantile(afterUs, streams.counted(`actor/${name}`).uniform(runIndex));
    this.#kubectl.wait(Math.max(0, Math.round(delay)), () => this.#step(name, steps, 0, triggering));
  }

  #step(name: string, steps: readonly ActorStep[], nth: number, triggering: Triggering): void {
    const step = steps[nth];
    if (step === undefined) return;
    this.#core.observer.actor(name, step.kind);
    const next = (): void => this.#step(name, steps, nth + 1, triggering);
    const kubectl = this.#kubectl;
    switch (step.kind) {
      case "wait":
        kubectl.wait(step.forUs, next);
        return;
      case "reconfigure":
        this.#reconfigure(step);
        next();
        return;
      case "shiftTrafficFrom":
      case "restoreTrafficTo":
        this.#shiftTraffic(step.centres, step.kind === "shiftTrafficFrom");
        next();
        return;
      case "scale":
        kubectl.scale(this.#workloadOf(step.workload, step), step.replicas, next);
        return;
      case "rolloutUndo":
        kubectl.undoRollout(this.#workloadOf(step.workload ?? "Deployment", step).id, next);
        return;
      case "forceNewCluster":
        this.#etcdctl.forceNewCluster(step.member, name, next);
        return;
      case "backup":
        this.#etcdctl.backUp(step.member);
        next();
        return;
      case "restore":
        this.#etcdctl.restore(step.members, name, next);
        return;
      case "addMember":
      case "promote":
      case "removeMember": {
        const request = requestOf(step.kind);
        const members = step.member === "observed" ? triggering.members : [step.member];
        inParallel(members, (member, done) => this.#etcdctl.change({ ...request, member }, done), next);
        return;
      }
      case "upgrade":
        this.#upgrades.run(
          step.nodes === "observed" ? triggering.nodes : this.#nodesOf(step.nodes),
          step,
          next,
        );
        return;
      case "deletePods":
        inParallel(
          this.#podsOf(step.of, triggering),
          (pod, done) => kubectl.deletePod(pod, step.force, done),
          next,
        );
        return;
      default:
        inParallel(
          step.nodes === "observed" ? triggering.nodes : this.#nodesOf(step.nodes),
          (node, done) => {
            if (step.kind === "drain") kubectl.drain(node, done);
            else if (step.kind === "deleteNode") this.#deleteNode(node, done);
            else if (step.kind === "cordon" || step.kind === "uncordon") {
              kubectl.cordon(node, step.kind === "cordon", done);
            } else kubectl.outOfService(node, step.kind === "outOfService", done);
          },
          next,
        );
    }
  }

  #deleteNode(node: number, done: () => void): void {
    if (!this.#core.store.node(node).exists) done();
    else
      this.#kubectl.deleteNode(node, () => {
        this.#groups?.nodeDeleted(node);
        done();
      });
  }

  #nodesOf(targets: readonly FailureTarget[]): number[] {
    const { model, store } = this.#core;
    return resolveTargets(targets, store.livePods).flatMap((target) => nodesOf(model.topology, target));
  }

  /** Returns the pods of a workload, a single pod by name, or the pods that triggered the actor. */
  #podsOf(of: string | undefined, triggering: Triggering): readonly PodRecord[] {
    if (of === undefined) {
      const { store } = this.#core;
      return triggering.pods.length > 0
        ? triggering.pods
        : triggering.nodes.flatMap((node) => [...store.node(node).pods]);
    }
    return [...this.#core.store.livePods].filter((pod) => pod.workload === of || podKey(pod) === of);
  }

  #workloadOf(kind: string, metadata: { readonly namespace: string; readonly name: string }): ScaleTarget {
    return present(
      findScaleTarget(this.#core.store, kind, metadata),
      "a manual action names a workload of the model",
    );
  }
}

function requestOf(kind: "addMember" | "promote" | "removeMember") {
  if (kind === "addMember") return { type: "memberAdd", isLearner: false } as const;
  return { type: kind === "promote" ? "memberPromote" : "memberRemove" } as const;
}

/** Runs `each` for all items in parallel, and calls `done` when all have finished. */
function inParallel<Item>(
  items: readonly Item[],
  each: (item: Item, done: () => void) => void,
  done: () => void,
): void {
  let remaining = items.length;
  if (remaining === 0) done();
  for (const item of items) {
    each(item, () => {
      if (--remaining === 0) done();
    });
  }
}
