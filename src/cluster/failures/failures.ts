/**
 * Decides when each failure of the scenario begins and ends. The effect of each kind of failure is defined in
 * `FAILURE_KINDS`.
 */
import { assert, present } from "../../base/assert.js";
import { FAILURE_KINDS } from "../../base/failures/failure-kinds.js";
import type { FailureTarget } from "../../base/failures/targets.js";
import type { Micros } from "../../base/units/time.js";
import type { Variate } from "../../base/units/variate.js";
import type { CounterBasedStream } from "../../engine/random.js";
import { quantile } from "../../engine/variates.js";
import type { ClusterCore } from "../core.js";
import type { FailureModel } from "../model/failures.js";
import { ClusterFaults, type FallibleParts } from "./cluster-faults.js";
import { resolveTargets } from "./failure-targets.js";
import { NodeRepairs } from "./node-repairs.js";

/**
 * The upper limit for a sampled time to failure or repair, which is longer than any run. Without it, a
 * heavy-tailed distribution could yield times that the clock cannot represent.
 */
const NEVER_US = 2 ** 52;

/**
 * Each occurrence of a failure uses two random numbers. These are their indices in the failure's random
 * stream.
 */
const TIME_TO_FAILURE = 0;
const TIME_TO_REPAIR = 1;

/**
 * Receives notifications about injected failures. A failure is identified by its index in `model.failures`.
 */
export interface FailureListener {
  /** Called before the failure is injected. */
  failureBegan(failure: number, targets: readonly FailureTarget[]): void;
  /** Called after the failure has been repaired. */
  failureEnded(failure: number, targets: readonly FailureTarget[]): void;
  /** Called after power, reachability or the set of running processes may have changed. */
  networkChanged(): void;
}

interface ActiveFailure {
  readonly failure: FailureModel;
  /** The actual targets, some of which are known only when the failure begins, such as the node of a workload. */
  readonly targets: readonly FailureTarget[];
  /** The targets that are still affected. A node's failure ends early if a new machine takes its place. */
  unrepaired: readonly FailureTarget[];
}

export class Failures {
  readonly #core: ClusterCore;
  readonly #parts: FallibleParts;
  readonly #listener: FailureListener;
  readonly #faults: ClusterFaults;
  readonly #repairs: NodeRepairs;
  readonly #random: readonly CounterBasedStream[];
  /** The failures that have begun and not ended. The key is `<failure index>/<occurrence>`. */
  readonly #active = new Map<string, ActiveFailure>();

  constructor(core: ClusterCore, parts: FallibleParts, listener: FailureListener) {
    this.#core = core;
    this.#parts = parts;
    this.#listener = listener;
    this.#faults = new ClusterFaults(core, parts, () => this.#changed());
    this.#repairs = new NodeRepairs(core, this.#faults, parts.kubectl);
    this.#random = core.model.failures.map((failure) => core.streams.counted(`failure/${failure.name}`));
    parts.instances.onDelivery((node) => this.#repairNode(node));
  }

  start(): void {
    const { sim, model } = this.#core;
    if (model.downNodes !== undefined) {
      for (const node of model.downNodes) this.#faults.powerOff({ kind: "node", node });
      this.#changed();
    }
    model.failures.forEach((failure, index) => {
      if (failure.occurrence.kind === "at") {
        failure.occurrence.timesUs.forEach((at, occurrence) => {
          sim.schedule(at, sim.kinds["failure-begin"], index, occurrence);
        });
      } else {
        this.#scheduleRandom(index, 0, failure.occurrence.notBeforeUs);
      }
    });
  }

  readonly handlers = {
    "failure-begin": (index: number, occurrence: number) => this.#begin(index, occurrence),
    "failure-end": (index: number, occurrence: number) => this.#end(index, occurrence),
    "link-restored": (link: number) => {
      this.#parts.network.carriesAgain(link);
      this.#changed();
    },
    "route-change": () => {
      if (this.#parts.network.converge()) this.#changed();
    },
  };

  /**
   * Lets an operator shut nodes down and start them. These actions are counted together with injected
   * failures, so a node that is affected by both stays off until both have ended.
   */
  readonly machines = {
    shutDown: (node: number): void => {
      this.#faults.shutDown({ kind: "node", node });
      this.#changed();
    },
    start: (node: number): void => {
      this.#faults.startUp({ kind: "node", node });
      this.#changed();
    },
  };

  /** Repairs the first occurrence of a failure at this time, unless it has been repaired by then. */
  repairAt(index: number, atUs: Micros): void {
    const { sim } = this.#core;
    sim.schedule(atUs, sim.kinds["failure-end"], index, 0);
  }

  #begin(index: number, occurrence: number): void {
    const { sim, store, observer } = this.#core;
    const failure = this.#failure(index);
    const targets = resolveTargets(failure.targets, store.livePods);
    this.#listener.failureBegan(index, targets);
    this.#active.set(`${index}/${occurrence}`, { failure, targets, unrepaired: targets });
    const repairDueUs =
      failure.repairUs === undefined
        ? undefined
        : sim.now + this.#sampleUs(index, failure.repairUs, occurrence, TIME_TO_REPAIR);
    observer.failure("begin", index, occurrence, targets, repairDueUs);
    for (const target of targets) FAILURE_KINDS[failure.kind].inject(this.#faults, target, failure);
    this.#changed();
    if (repairDueUs !== undefined) sim.schedule(repairDueUs, sim.kinds["failure-end"], index, occurrence);
    if (failure.kind === "power") this.#leaveToProvider(index, occurrence);
  }

  /** The failure ends early when the provider has repaired all its targets. */
  #leaveToProvider(index: number, occurrence: number): void {
    const key = `${index}/${occurrence}`;
    const active = present(this.#active.get(key), "the failure has just begun");
    for (const target of active.targets) {
      if (target.kind !== "node") continue;
      this.#repairs.schedule(target.node, {
        isActive: () => this.#active.has(key) && active.unrepaired.includes(target),
        end: () => {
          active.unrepaired = active.unrepaired.filter((other) => other !== target);
          this.#faults.powerOn(target);
          if (active.unrepaired.length === 0) this.#end(index, occurrence);
          else this.#changed();
        },
      });
    }
  }

  #end(index: number, occurrence: number): void {
    const { sim, observer } = this.#core;
    const key = `${index}/${occurrence}`;
    const active = this.#active.get(key);
    // The provider or `repairAt` has already ended it.
    if (active === undefined) return;
    const { failure, targets, unrepaired } = active;
    this.#active.delete(key);
    for (const target of unrepaired) FAILURE_KINDS[failure.kind].repair(this.#faults, target, failure);
    observer.failure("end", index, occurrence, targets);
    this.#changed();
    if (failure.occurrence.kind === "random") this.#scheduleRandom(index, occurrence + 1, sim.now);
    this.#listener.failureEnded(index, targets);
  }

  /** Undoes the failures of a node's earlier machine. Those of its rack or centre still apply. */
  #repairNode(node: number): void {
    const isOwn = (target: FailureTarget): boolean => target.kind === "node" && target.node === node;
    for (const active of this.#active.values()) {
      const { failure, unrepaired } = active;
      const own = unrepaired.filter(isOwn);
      if (own.length === 0) continue;
      active.unrepaired = unrepaired.filter((target) => !isOwn(target));
      for (const target of own) FAILURE_KINDS[failure.kind].repair(this.#faults, target, failure);
      this.#changed();
    }
  }

  #scheduleRandom(index: number, occurrence: number, fromUs: Micros): void {
    const { sim, model } = this.#core;
    const failure = this.#failure(index);
    assert(failure.occurrence.kind === "random", "only a random failure has a time to failure");
    const at =
      fromUs + this.#sampleUs(index, failure.occurrence.timeToFailureUs, occurrence, TIME_TO_FAILURE);
    if (at <= model.horizonUs) sim.schedule(at, sim.kinds["failure-begin"], index, occurrence);
  }

  /**
   * Samples a time to failure or to repair. The result is at least 1 µs, so that a failure and its repair
   * never happen at the same time.
   */
  #sampleUs(index: number, variate: Variate, occurrence: number, purpose: number): Micros {
    const random = present(this.#random[index], "each failure has a random stream");
    const sampleUs = Math.round(quantile(variate, random.uniform(occurrence, purpose)));
    return Math.max(1, Math.min(NEVER_US, sampleUs));
  }

  #changed(): void {
    this.#core.api.availabilityMayHaveChanged();
    this.#listener.networkChanged();
  }

  #failure(index: number): FailureModel {
    return present(this.#core.model.failures[index], `failure ${index} exists`);
  }
}
