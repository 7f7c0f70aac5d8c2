/**
 * People and runbooks: each waits for its moment, or looks at the API and at etcd's members every 10 s for what it is to act on, and then takes
 * its steps one after another. What it has acted on it leaves alone until that was well in between.
 */

import { present } from "../../base/assert.js";
import { type Micros, SECOND } from "../../base/units/time.js";
import { quantile } from "../../engine/variates.js";
import { firstCentreWithApi } from "../api-servers/api-access.js";
import type { ClusterCore } from "../core.js";
import { nodesOf, podKey, resolveTargets } from "../failures/failure-targets.js";
import type { ActorModel, ActorStep, FailureTarget } from "../model.js";
import type { PodRecord } from "../store/records.js";
import { findScaleTarget, type ScaleTarget } from "../store/scale-targets.js";
import type { Etcdctl } from "./etcdctl.js";
import type { Kubectl } from "./kubectl.js";
import type { NodeUpgrades } from "./node-upgrades.js";

/** A dashboard's or an alert's rhythm; assumed. */
const LOOK_US = 10 * SECOND;

const NO_MEMBER = -1;

/** What an actor acts on. */
interface Seen {
  readonly nodes: readonly number[];
  readonly pods: readonly PodRecord[];
  /** Of etcd. */
  readonly members: readonly number[];
}

const NOTHING: Seen = { nodes: [], pods: [], members: [] };

/** What people work with. */
export interface ActorTools {
  readonly kubectl: Kubectl;
  readonly etcdctl: Etcdctl;
  readonly upgrades: NodeUpgrades;
  /** The processes' files are written, and the processes asked to end. */
  readonly reconfigure: (settings: Extract<ActorStep, { kind: "reconfigure" }>) => void;
}

export class Actors {
  readonly #core: ClusterCore;
  readonly #kubectl: Kubectl;
  readonly #etcdctl: Etcdctl;
  readonly #upgrades: NodeUpgrades;
  readonly #reconfigure: ActorTools["reconfigure"];
  /** By actor, then node or pod: when it was first seen so, and whether that was acted on. */
  readonly #troubles: readonly Map<number, { readonly sinceUs: Micros; acted: boolean }>[];
  readonly #turns: number[];

  constructor(core: ClusterCore, { kubectl, etcdctl, upgrades, reconfigure }: ActorTools) {
    this.#core = core;
    this.#kubectl = kubectl;
    this.#etcdctl = etcdctl;
    this.#upgrades = upgrades;
    this.#reconfigure = reconfigure;
    this.#troubles = core.model.actors.map(() => new Map());
    this.#turns = core.model.actors.map(() => 0);
  }

  readonly handlers = {
    /** `at`: its moment has come; else it looks. */
    actor: (index: number) => {
      const actor = this.#core.model.actors[index] as ActorModel;
      if (actor.trigger.kind === "at") this.#act(index, NOTHING);
      else this.#look(index);
    },
  };

  /** Before the run. */
  start(): void {
    const { sim, model } = this.#core;
    model.actors.forEach(({ trigger }, index) => {
      const moments = trigger.kind === "at" ? trigger.timesUs : [LOOK_US];
      for (const atUs of moments) if (atUs <= model.horizonUs) sim.schedule(atUs, sim.kinds.actor, index);
    });
  }

  #look(index: number): void {
    const { sim, store } = this.#core;
    sim.after(LOOK_US, sim.kinds.actor, index);
    const { trigger } = this.#core.model.actors[index] as ActorModel;
    if (trigger.kind === "at") return;
    if (trigger.kind === "noEtcdLeader" || trigger.kind === "etcdMemberDown") {
      const members = this.#membersThat(trigger.kind);
      const due = this.#due(index, members, () => sim.now, trigger.forUs);
      if (due.length > 0) this.#act(index, { ...NOTHING, members: due.map(({ id }) => id) });
      return;
    }
    // Without an API nobody sees anything new there.
    if (firstCentreWithApi(this.#core) < 0) return;
    if (trigger.kind === "nodeNotReady") {
      const unwell = store.nodes.filter(({ exists, ready }) => exists && ready !== "True");
      const due = this.#due(index, unwell, () => sim.now, trigger.forUs);
      if (due.length > 0) this.#act(index, { ...NOTHING, nodes: due.map(({ id }) => id) });
      return;
    }
    if (trigger.kind === "rolloutFailed") {
      const failed = store.deployments.filter(
        ({ workload, progress }) =>
          workload === trigger.of && progress?.reason === "ProgressDeadlineExceeded",
      );
      if (this.#due(index, failed, () => sim.now, 0).length > 0) this.#act(index, NOTHING);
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
    this.#act(index, { ...NOTHING, nodes, pods: due });
  }

  /** Members that are down; or, while nobody leads, the group as a whole. */
  #membersThat(kind: "noEtcdLeader" | "etcdMemberDown"): { readonly id: number }[] {
    const { etcd } = this.#core;
    if (kind === "noEtcdLeader") return etcd.leader() < 0 ? [{ id: NO_MEMBER }] : [];
    const down = etcd.voters().filter((member) => !etcd.memberUp(member));
    return down.map((id) => ({ id }));
  }

  /** Those that have been so for long enough and were not acted on yet. */
  #due<Thing extends { readonly id: number }>(
    index: number,
    things: readonly Thing[],
    since: (thing: Thing) => Micros,
    forUs: Micros,
  ): Thing[] {
    const known = this.#troubles[index] as Map<number, { readonly sinceUs: Micros; acted: boolean }>;
    const ids = new Set(things.map(({ id }) => id));
    for (const id of known.keys()) if (!ids.has(id)) known.delete(id);
    return things.filter((thing) => {
      const trouble = known.get(thing.id) ?? { sinceUs: since(thing), acted: false };
      known.set(thing.id, trouble);
      if (trouble.acted || this.#core.sim.now - trouble.sinceUs < forUs) return false;
      trouble.acted = true;
      return true;
    });
  }

  #act(index: number, seen: Seen): void {
    const { streams, model } = this.#core;
    const { name, afterUs, steps } = model.actors[index] as ActorModel;
    const turn = this.#turns[index] ?? 0;
    this.#turns[index] = turn + 1;
    const delay = quantile(afterUs, streams.counted(`actor/${name}`).uniform(turn));
    this.#kubectl.wait(Math.max(0, Math.round(delay)), () => this.#step(name, steps, 0, seen));
  }

  #step(name: string, steps: readonly ActorStep[], nth: number, seen: Seen): void {
    const step = steps[nth];
    if (step === undefined) return;
    this.#core.observer.actor(name, step.kind);
    const next = (): void => this.#step(name, steps, nth + 1, seen);
    const kubectl = this.#kubectl;
    switch (step.kind) {
      case "wait":
        kubectl.wait(step.forUs, next);
        return;
      case "reconfigure":
        this.#reconfigure(step);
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
        const members = step.member === "seen" ? seen.members : [step.member];
        all(members, (member, done) => this.#etcdctl.change({ ...request, member }, done), next);
        return;
      }
      case "upgrade":
        this.#upgrades.run(step.nodes === "seen" ? seen.nodes : this.#nodesOf(step.nodes), step, next);
        return;
      case "deletePods":
        all(this.#podsOf(step.of, seen), (pod, done) => kubectl.deletePod(pod, step.force, done), next);
        return;
      default:
        all(
          step.nodes === "seen" ? seen.nodes : this.#nodesOf(step.nodes),
          (node, done) => {
            if (step.kind === "drain") kubectl.drain(node, done);
            else if (step.kind === "cordon" || step.kind === "uncordon") {
              kubectl.cordon(node, step.kind === "cordon", done);
            } else kubectl.outOfService(node, step.kind === "outOfService", done);
          },
          next,
        );
    }
  }

  #nodesOf(targets: readonly FailureTarget[]): number[] {
    const { model, store } = this.#core;
    return resolveTargets(targets, store.livePods).flatMap((target) => nodesOf(model.topology, target));
  }

  /** Pods of a workload, one by its name, or those that were seen. */
  #podsOf(of: string | undefined, seen: Seen): readonly PodRecord[] {
    if (of === undefined) {
      const { store } = this.#core;
      return seen.pods.length > 0 ? seen.pods : seen.nodes.flatMap((node) => [...store.node(node).pods]);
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

/** Does `each` for all things at once, then `done`. */
function all<Thing>(
  things: readonly Thing[],
  each: (thing: Thing, done: () => void) => void,
  done: () => void,
): void {
  let left = things.length;
  if (left === 0) done();
  for (const thing of things) {
    each(thing, () => {
      if (--left === 0) done();
    });
  }
}
