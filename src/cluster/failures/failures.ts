/** Decides when each failure of the scenario begins and ends. The table of failure kinds says what it does. */
import { assert, present } from "../../base/assert.js";
import { FAILURE_KINDS } from "../../base/failures/failure-kinds.js";
import type { Micros } from "../../base/units/time.js";
import type { Variate } from "../../base/units/variate.js";
import type { CounterBasedStream } from "../../engine/random.js";
import { quantile } from "../../engine/variates.js";
import type { ClusterCore } from "../core.js";
import type { FailureModel, FailureTarget } from "../model.js";
import { ClusterFaults, type FallibleParts } from "./cluster-faults.js";
import { resolveTargets } from "./failure-targets.js";

/** Longer than any run. A heavy-tailed distribution can yield times that the clock cannot represent. */
const NEVER_US = 2 ** 52;

/** The two random numbers of each occurrence. */
const TIME_TO_FAILURE = 0;
const TIME_TO_REPAIR = 1;

/** Failures are identified by their index in the model. */
export interface FailureListener {
  /** Called before the failure is injected. */
  failureBegan(failure: number): void;
  /** Called after the failure has been repaired. */
  failureEnded(failure: number): void;
  /** Called after power, reachability or the set of running processes may have changed. */
  networkChanged(): void;
}

export class Failures {
  readonly #core: ClusterCore;
  readonly #parts: FallibleParts;
  readonly #listener: FailureListener;
  readonly #faults: ClusterFaults;
  readonly #random: readonly CounterBasedStream[];
  /** By "failure/occurrence": the targets that were resolved only when the failure began. */
  readonly #resolvedTargets = new Map<string, readonly FailureTarget[]>();

  constructor(core: ClusterCore, parts: FallibleParts, listener: FailureListener) {
    this.#core = core;
    this.#parts = parts;
    this.#listener = listener;
    this.#faults = new ClusterFaults(core, parts, () => this.#changed());
    this.#random = core.model.failures.map((failure) => core.streams.counted(`failure/${failure.name}`));
  }

  start(): void {
    const { sim, model } = this.#core;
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
  };

  /** Lets an operator shut nodes down and start them. It shares its counts with failures that overlap in time. */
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

  #begin(index: number, occurrence: number): void {
    const { sim, store, observer } = this.#core;
    this.#listener.failureBegan(index);
    const failure = this.#failure(index);
    const targets = resolveTargets(failure.targets, store.livePods);
    if (targets !== failure.targets) this.#resolvedTargets.set(`${index}/${occurrence}`, targets);
    const repairDueUs =
      failure.repairUs === undefined
        ? undefined
        : sim.now + this.#sampleUs(index, failure.repairUs, occurrence, TIME_TO_REPAIR);
    observer.failure("begin", index, occurrence, targets, repairDueUs);
    for (const target of targets) FAILURE_KINDS[failure.kind].inject(this.#faults, target, failure);
    this.#changed();
    if (repairDueUs !== undefined) sim.schedule(repairDueUs, sim.kinds["failure-end"], index, occurrence);
  }

  #end(index: number, occurrence: number): void {
    const { sim, observer } = this.#core;
    const failure = this.#failure(index);
    const targets = this.#resolvedTargets.get(`${index}/${occurrence}`) ?? failure.targets;
    for (const target of targets) FAILURE_KINDS[failure.kind].repair(this.#faults, target, failure);
    observer.failure("end", index, occurrence, targets);
    this.#changed();
    if (failure.occurrence.kind === "drawn") this.#scheduleRandom(index, occurrence + 1, sim.now);
    this.#listener.failureEnded(index);
  }

  #scheduleRandom(index: number, occurrence: number, fromUs: Micros): void {
    const { sim, model } = this.#core;
    const failure = this.#failure(index);
    assert(failure.occurrence.kind === "drawn", "only a random failure has a time to failure");
    const at =
      fromUs + this.#sampleUs(index, failure.occurrence.timeToFailureUs, occurrence, TIME_TO_FAILURE);
    if (at <= model.horizonUs) sim.schedule(at, sim.kinds["failure-begin"], index, occurrence);
  }

  /** Returns at least 1 µs, so that a failure and its repair never share an instant. */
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
