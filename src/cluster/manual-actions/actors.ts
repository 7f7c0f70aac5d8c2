/**
 * Simulates actors, which stand for human operators and runbooks. An actor starts either at fixed times or
 * when a trigger matches, which it checks every 10 s. It then runs its steps in order, until one is refused.
 */

import { present } from "../../base/assert.js";
import type { FailureTarget } from "../../base/failures/targets.js";
import type { CauseName } from "../../base/metrics/conditions.js";
import { idleSinceUs, type RunbookRun } from "../../base/metrics/runbooks.js";
import { type Micros, SECOND } from "../../base/units/time.js";
import type { Variate } from "../../base/units/variate.js";
import { quantile } from "../../engine/variates.js";
import type { Applications } from "../applications/applications.js";
import type { NodeGroups } from "../autoscaling/node-groups.js";
import type { ClusterCore } from "../core.js";
import { nodesOf, podKey, resolveTargets } from "../failures/failure-targets.js";
import type { ActorModel, ActorStep, AwaitedState } from "../model/manual-actions.js";
import type { Instances } from "../nodes/instances.js";
import type { PodRecord } from "../store/records.js";
import { findScaleTarget, type ScaleTarget } from "../store/scale-targets.js";
import type { ClaimDeletions } from "../volumes/claim-deletions.js";
import type { Etcdctl } from "./etcdctl.js";
import type { Kubectl } from "./kubectl.js";
import type { Monitoring } from "./monitoring.js";
import type { NodeUpgrades } from "./node-upgrades.js";
import { RunbookLog, type StepDone } from "./runbook-log.js";
import { stepText, stepWorkload } from "./step-text.js";
import { NO_OBJECTS, Trigger, type Triggering } from "./triggers.js";

/** The assumed refresh interval of a dashboard or an alert. */
const POLL_US = 10 * SECOND;

/** One execution of an actor's steps. */
interface Execution {
  readonly actor: ActorModel;
  /** Counts the actor's executions, and selects their random numbers. */
  readonly ordinal: number;
  readonly triggering: Triggering;
  readonly log: RunbookLog;
}

/** The tools that operators use. */
export interface ActorTools {
  readonly kubectl: Kubectl;
  readonly etcdctl: Etcdctl;
  readonly upgrades: NodeUpgrades;
  readonly groups: NodeGroups | undefined;
  readonly instances: Pick<Instances, "deliver" | "exists">;
  readonly monitoring: Monitoring;
  readonly claims: ClaimDeletions;
  readonly applications: Pick<Applications, "run"> | undefined;
  /** Writes the control-plane components' configuration files and asks their processes to exit. */
  readonly reconfigure: (settings: Extract<ActorStep, { kind: "reconfigure" }>) => void;
  /** Moves traffic away from the centres, or back to them. */
  readonly shiftTraffic: (centres: readonly number[], isAway: boolean) => void;
}

export class Actors {
  readonly #core: ClusterCore;
  readonly #tools: ActorTools;
  readonly #triggers: readonly Trigger[];
  readonly #logs: RunbookLog[] = [];
  /** For each actor, its latest execution. */
  readonly #latest = new Map<number, Execution>();

  constructor(core: ClusterCore, tools: ActorTools) {
    this.#core = core;
    this.#tools = tools;
    this.#triggers = core.model.actors.map(({ trigger }) => new Trigger(core, tools.monitoring, trigger));
  }

  readonly handlers = {
    /** Starts an actor that runs at fixed times (an `at` trigger). Any other actor checks its trigger. */
    actor: (index: number) => {
      const actor = this.#core.model.actors[index] as ActorModel;
      if (actor.trigger.kind === "at") this.#act(index, NO_OBJECTS, this.#core.sim.now);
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

  networkChanged(): void {
    this.#tools.monitoring.refresh();
  }

  get runs(): RunbookRun[] {
    return this.#logs.map((log) => log.toRun());
  }

  /** Returns the last time at which an actor was about to be triggered, was deciding or was at work. */
  get lastBusyUs(): Micros {
    const { now } = this.#core.sim;
    if (this.#triggers.some(({ isPending }) => isPending)) return now;
    return this.#logs.reduce((latest, log) => Math.max(latest, idleSinceUs(log) ?? now), 0);
  }

  #poll(index: number): void {
    const { sim, model } = this.#core;
    sim.after(POLL_US, sim.kinds.actor, index);
    // People who are handling an outage do not start the same runbook a second time.
    if (model.actors[index]?.trigger.kind === "outage" && this.#latest.get(index)?.log.endUs === null) return;
    const trigger = present(this.#triggers[index], "the event names an actor");
    const triggering = trigger.poll();
    if (triggering !== undefined) this.#act(index, triggering, trigger.sinceUs);
  }

  #act(index: number, triggering: Triggering, sinceUs: Micros): void {
    const { sim, model } = this.#core;
    const actor = model.actors[index] as ActorModel;
    const { name, trigger, afterUs } = actor;
    const log = new RunbookLog(name, sinceUs, sim.now);
    const execution = { actor, ordinal: (this.#latest.get(index)?.ordinal ?? -1) + 1, triggering, log };
    this.#latest.set(index, execution);
    this.#logs.push(log);
    this.#spend(afterUs, `actor/${name}`, execution, () => {
      // A disaster is not declared if the outage has ended in the meantime.
      const isOver = trigger.kind === "outage" && this.#tools.monitoring.sinceUs(trigger.state) === undefined;
      if (isOver) log.endUs = sim.now;
      else this.#step(execution, 0);
    });
  }

  #spend(timeUs: Variate, stream: string, { ordinal }: Execution, then: () => void): void {
    const us = quantile(timeUs, this.#core.streams.counted(stream).uniform(ordinal));
    this.#tools.kubectl.wait(Math.max(0, Math.round(us)), then);
  }

  #step(execution: Execution, nth: number): void {
    const { sim, model, observer } = this.#core;
    const { actor, triggering, log } = execution;
    const step = actor.steps[nth];
    if (step === undefined) {
      log.endUs = sim.now;
      return;
    }
    const text = stepText(step, model);
    log.beginStep(step.kind, text, sim.now);
    const perform = (): void => {
      observer.actor(actor.name, step.kind);
      log.act(sim.now, stepWorkload(step));
      this.#perform(actor.name, step, triggering, (refusal, reason) => {
        log.endStep(sim.now, refusal, reason);
        if (refusal === undefined) this.#step(execution, nth + 1);
        else this.#stop(execution, text, refusal);
      });
    };
    if (step.takesUs === undefined) perform();
    else this.#spend(step.takesUs, `actor/${actor.name}/step/${nth}`, execution, perform);
  }

  #stop({ actor, ordinal, log }: Execution, text: string, cause: CauseName): void {
    const { sim, observer } = this.#core;
    log.endUs = sim.now;
    // etcd's refusals have a row of their own, with its reason.
    if (cause === "etcdRefused") return;
    observer.condition(`runbook/${actor.name}/${ordinal}`, {
      of: `actor/${actor.name}`,
      condition: "stepRefused",
      cause,
      amount: 1,
      unit: "times",
      detail: text,
    });
  }

  #perform(name: string, step: ActorStep, triggering: Triggering, done: StepDone): void {
    const { kubectl, etcdctl, upgrades } = this.#tools;
    const next = (): void => done();
    switch (step.kind) {
      case "waitUntil":
        this.#await(step.state, next);
        return;
      case "addNodes":
        done(this.#addNodes(step.centre, step.added));
        return;
      case "fence":
      case "promoteReplica":
      case "relaxReplication":
      case "restoreReplication":
      case "forceQuorum":
      case "restoreData":
      case "rebuildReplica":
      case "switchover":
        present(this.#tools.applications, "a step on data has an application").run(step, done);
        return;
      case "wait":
        kubectl.wait(step.forUs, next);
        return;
      case "reconfigure":
        this.#tools.reconfigure(step);
        next();
        return;
      case "shiftTrafficFrom":
      case "restoreTrafficTo":
        this.#tools.shiftTraffic(step.centres, step.kind === "shiftTrafficFrom");
        next();
        return;
      case "scale":
        kubectl.scale(this.#workloadOf(step.workload, step), step.replicas, next);
        return;
      case "rolloutUndo":
        kubectl.undoRollout(this.#workloadOf(step.workload ?? "Deployment", step).id, next);
        return;
      case "forceNewCluster":
        etcdctl.forceNewCluster(step.member, name, done);
        return;
      case "backup":
        etcdctl.backUp(step.member);
        next();
        return;
      case "restore":
        etcdctl.restore(step.members, name, done);
        return;
      case "addMember":
      case "promote":
      case "removeMember": {
        const request = requestOf(step.kind);
        const members = step.member === "observed" ? triggering.members : [step.member];
        inParallel(members, (member, done) => etcdctl.change({ ...request, member }, done), next);
        return;
      }
      case "upgrade":
        upgrades.run(step.nodes === "observed" ? triggering.nodes : this.#nodesOf(step.nodes), step, next);
        return;
      case "deletePods":
        inParallel(
          this.#podsOf(step.of, triggering),
          (pod, done) => {
            if (step.claims) this.#tools.claims.deleteWith(pod);
            kubectl.deletePod(pod, step.force, done);
          },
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

  #await(state: AwaitedState, done: () => void): void {
    const { monitoring, kubectl } = this.#tools;
    if (monitoring.holds(state)) done();
    else kubectl.wait(POLL_US, () => this.#await(state, done));
  }

  #addNodes(centre: number, nodes: readonly number[]): CauseName | undefined {
    const { instances } = this.#tools;
    if (!this.#core.network.isCentrePowered(centre)) return "centreDown";
    for (const node of nodes) if (!instances.exists(node)) instances.deliver(node);
    return undefined;
  }

  #deleteNode(node: number, done: () => void): void {
    if (!this.#core.store.node(node).exists) done();
    else
      this.#tools.kubectl.deleteNode(node, () => {
        this.#tools.groups?.nodeDeleted(node);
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
