/**
 * Simulates actors, which stand for human operators and runbooks. An actor starts either at fixed times or
 * when a trigger matches, which it checks every 10 s. It then runs its steps in order, until one is refused.
 */

import { present } from "../../base/assert.ts";
import type { CauseName } from "../../base/metrics/conditions.ts";
import { idleSinceUs, type RunbookRun } from "../../base/metrics/runbooks.ts";
import { isStep } from "../../base/step-kinds.ts";
import { type Micros, SECOND } from "../../base/units/time.ts";
import type { Variate } from "../../base/units/variate.ts";
import { quantile } from "../../engine/variates.ts";
import type { Applications } from "../applications/applications.ts";
import type { DataStep } from "../applications/rules/model.ts";
import type { ClusterCore } from "../core.ts";
import { isShiftStep } from "../entry-points/dns-shifts.ts";
import type { ActorModel, ActorStep } from "../model/manual-actions.ts";
import type { ClusterSteps } from "./cluster-steps.ts";
import type { Kubectl } from "./kubectl.ts";
import type { Monitoring } from "./monitoring.ts";
import { recoveryStepsFrom } from "./open-recoveries.ts";
import { RunbookLog } from "./runbook-log.ts";
import { ACTED, actedIf, NOT_NEEDED, type StepDone } from "./step-outcomes.ts";
import { stepText, stepWorkload } from "./step-text.ts";
import { TriggerCauses } from "./trigger-causes.ts";
import { NO_OBJECTS, Trigger, type Triggering } from "./triggers.ts";

/** The assumed refresh interval of a dashboard or an alert. */
const POLL_US = 10 * SECOND;

/** One execution of an actor's steps. */
interface Execution {
  readonly actor: ActorModel;
  /** Counts the actor's executions, and selects their random numbers. */
  readonly ordinal: number;
  readonly triggering: Triggering;
  readonly log: RunbookLog;
  /** Whether a failure has triggered it, and not the clock or a bad change. */
  readonly followsFailure: boolean;
}

/** What operators use in one cluster. */
export interface OperatedCluster {
  readonly core: ClusterCore;
  readonly kubectl: Pick<Kubectl, "wait">;
  readonly monitoring: Monitoring;
  readonly steps: ClusterSteps;
}

/** The tools that operators use. */
export interface ActorTools {
  readonly clusters: readonly OperatedCluster[];
  /** Shows the centres, and the success rates of the users. */
  readonly monitoring: Monitoring;
  readonly applications: Pick<Applications, "run"> | undefined;
  /** Moves traffic away from the centres, or back to them. Returns whether that has changed anything. */
  readonly shiftTraffic: (centres: readonly number[], isAway: boolean, stepUs: Micros) => boolean;
}

export class Actors {
  readonly #core: ClusterCore;
  readonly #tools: ActorTools;
  readonly #triggers: readonly Trigger[];
  readonly #executions: Execution[] = [];
  /** For each actor, its latest execution. */
  readonly #latest = new Map<number, Execution>();
  readonly #causes: TriggerCauses;

  constructor(core: ClusterCore, tools: ActorTools) {
    this.#core = core;
    this.#tools = tools;
    this.#triggers = core.model.actors.map(
      (actor) => new Trigger(this.#clusterOf(actor).core, tools.monitoring, actor.trigger),
    );
    this.#causes = new TriggerCauses(
      tools.clusters.flatMap((cluster) => cluster.core.model.rollouts.map(({ atUs }) => atUs)),
    );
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

  failureBegan(failure: number): void {
    this.#causes.failureBegan(failure, this.#core.sim.now);
    this.#tools.monitoring.failureBegan(failure);
  }

  failureEnded(failure: number): void {
    this.#causes.failureEnded(failure, this.#core.sim.now);
  }

  networkChanged(): void {
    this.#tools.monitoring.refresh();
  }

  get runs(): RunbookRun[] {
    return this.#executions.map(({ log }) => log.toRun());
  }

  /** The names of the actors whose trigger matches, but has not done so for long enough. */
  get pending(): string[] {
    return this.#core.model.actors.flatMap(({ name }, index) =>
      this.#triggers[index]?.isPending ? name : [],
    );
  }

  /** The steps with which the triggered runbooks can still restore or promote a store. */
  get recoveriesAhead(): DataStep[] {
    return this.#executions.flatMap(({ actor, log: { steps, endUs }, followsFailure }) =>
      endUs !== null || (steps.length === 0 && this.#isOver(actor))
        ? []
        : recoveryStepsFrom(actor, Math.max(0, steps.length - 1)).map((step) => ({
            ...step,
            followsFailure,
          })),
    );
  }

  /** A disaster is not declared if the outage has ended in the meantime. */
  #isOver({ trigger }: ActorModel): boolean {
    return trigger.kind === "outage" && this.#tools.monitoring.sinceUs(trigger.state) === undefined;
  }

  /** Returns the last time at which an actor was about to be triggered, was deciding or was at work. */
  get lastBusyUs(): Micros {
    const { now } = this.#core.sim;
    if (this.#triggers.some(({ isPending }) => isPending)) return now;
    return this.#executions.reduce((latest, { log }) => Math.max(latest, idleSinceUs(log) ?? now), 0);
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
    const { name, afterUs, trigger } = actor;
    const log = new RunbookLog(name, sinceUs, sim.now);
    const ordinal = (this.#latest.get(index)?.ordinal ?? -1) + 1;
    const followsFailure = this.#causes.isFailure(trigger, sinceUs);
    const execution = { actor, ordinal, triggering, log, followsFailure };
    this.#latest.set(index, execution);
    this.#executions.push(execution);
    this.#spend(afterUs, `actor/${name}`, execution, () => {
      if (this.#isOver(actor)) log.endUs = sim.now;
      else this.#runFrom(execution, 0);
    });
  }

  #spend(timeUs: Variate, stream: string, { ordinal }: Execution, then: () => void): void {
    const us = quantile(timeUs, this.#core.streams.counted(stream).uniform(ordinal));
    this.#wait(Math.max(0, Math.round(us)), then);
  }

  /** Steps that end at once follow each other in a loop, because thousands of nested calls would overflow the stack. */
  #runFrom(execution: Execution, first: number): void {
    let isLooping = true;
    let due = first;
    for (let nth = first; nth === due; nth++)
      this.#step(execution, nth, () => {
        if (isLooping) due++;
        else this.#runFrom(execution, nth + 1);
      });
    isLooping = false;
  }

  #step(execution: Execution, nth: number, next: () => void): void {
    const { sim, model, observer } = this.#core;
    const { actor, log } = execution;
    const step = actor.steps[nth];
    if (step === undefined) {
      log.endUs = sim.now;
      return;
    }
    const limit = actor.stepLimits === undefined ? Infinity : (actor.stepLimits[execution.ordinal] ?? 0);
    if (nth >= limit && !isStep(step.kind, "passive")) return;
    const text = stepText(step, model);
    log.beginStep(step.kind, text, sim.now, model.clusters?.[step.cluster ?? -1]?.name);
    const beganUs = sim.now;
    const perform = (): void => {
      observer.actor(actor.name, step.kind);
      log.act(sim.now, stepWorkload(step));
      if (!execution.followsFailure && isStep(step.kind, "interrupts")) this.#causes.changeBegan(sim.now);
      const isTimed = step.takesUs !== undefined && (isStep(step.kind, "onData") || isShiftStep(step));
      const timed = isTimed ? { ...step, spentUs: sim.now - beganUs } : step;
      this.#perform(execution, timed, (outcome) => {
        log.endStep(sim.now, outcome);
        if (outcome.kind === "notNeeded") observer.stepNotNeeded(actor.name, step.kind);
        if (outcome.kind === "refused") this.#stop(execution, text, outcome.cause, outcome.reason);
        else next();
      });
    };
    if (step.takesUs === undefined) perform();
    else this.#spend(step.takesUs, `actor/${actor.name}/step/${nth}`, execution, perform);
  }

  #stop({ actor, ordinal, log }: Execution, text: string, cause: CauseName, reason?: string): void {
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
      ...(reason !== undefined && { facts: { reason } }),
    });
  }

  #perform({ actor, triggering, followsFailure }: Execution, step: ActorStep, done: StepDone): void {
    switch (step.kind) {
      case "waitUntil": {
        const { monitoring } = step.cluster === undefined ? this.#tools : this.#clusterOf(step);
        const { state } = step;
        const holds = (): boolean =>
          state.kind === "finished" ? this.#hasFinished(state.actor) : monitoring.holds(state);
        if (holds()) done(NOT_NEEDED);
        else this.#await(holds, () => done(ACTED));
        return;
      }
      case "fence":
      case "promoteReplica":
      case "relaxReplication":
      case "restoreReplication":
      case "forceQuorum":
      case "restoreData":
      case "rebuildReplica":
      case "switchover":
        present(this.#tools.applications, "a step on data has an application").run(
          { ...step, followsFailure },
          done,
        );
        return;
      case "wait":
        this.#wait(step.forUs, () => done(ACTED));
        return;
      case "shiftTrafficFrom":
      case "restoreTrafficTo":
        done(
          actedIf(
            this.#tools.shiftTraffic(step.centres, step.kind === "shiftTrafficFrom", step.spentUs ?? 0),
          ),
        );
        return;
      default:
        this.#clusterOf(step).steps.perform(actor.name, step, triggering, done);
    }
  }

  /** An execution that was called off, or that stopped at a refused step, has not finished. */
  #hasFinished(name: string): boolean {
    const log = this.#executions.findLast(({ actor }) => actor.name === name)?.log;
    const last = log?.steps.at(-1);
    return last !== undefined && last.refusal === undefined && log?.endUs !== null;
  }

  #await(holds: () => boolean, done: () => void): void {
    this.#wait(POLL_US, () => (holds() ? done() : this.#await(holds, done)));
  }

  /** All clusters share one clock, so the timers of any will do. */
  #wait(us: Micros, then: () => void): void {
    this.#clusterOf({}).kubectl.wait(us, then);
  }

  #clusterOf({ cluster = 0 }: { readonly cluster?: number }): OperatedCluster {
    return present(this.#tools.clusters[cluster], "an actor names a cluster of the model");
  }
}
