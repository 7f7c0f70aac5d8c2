/** Injects the scenario's failures into a cluster, and repairs them. `FAILURE_KINDS` defines the effect of each kind. */
import { present } from "../../base/assert.ts";
import { FAILURE_KINDS } from "../../base/failures/failure-kinds.ts";
import type { FailureTarget } from "../../base/failures/targets.ts";
import type { Micros } from "../../base/units/time.ts";
import type { ClusterCore } from "../core.ts";
import type { FailureModel } from "../model/failures.ts";
import { ClusterFaults, type FallibleParts } from "./cluster-faults.ts";
import { centresOf, nodesOf, resolveTargets } from "./failure-targets.ts";
import { FailureTimes } from "./failure-times.ts";
import { lateLinksOf } from "./link-faults.ts";
import { NodeRepairs } from "./node-repairs.ts";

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

export type PoweredPlace = Extract<FailureTarget, { readonly kind: "node" | "centre" }>;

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
  /** The failures so far that have a time of repair. */
  readonly repairs: { readonly beganUs: Micros; readonly dueUs: Micros }[] = [];
  readonly #times: FailureTimes;
  /** The failures that have begun and not ended. The key is `<failure index>/<occurrence>`. */
  readonly #active = new Map<string, ActiveFailure>();

  constructor(core: ClusterCore, parts: FallibleParts, listener: FailureListener) {
    this.#core = core;
    this.#parts = parts;
    this.#listener = listener;
    this.#faults = new ClusterFaults(core, parts, () => this.#changed());
    this.#repairs = new NodeRepairs(core, this.#faults, parts.kubectl);
    this.#times = new FailureTimes(core);
    parts.instances.onDelivery((node) => this.#repairNode(node));
  }

  start(): void {
    const { model } = this.#core;
    if (model.downNodes !== undefined) {
      for (const node of model.downNodes) this.#faults.powerOff({ kind: "node", node });
      this.#changed();
    }
    this.#times.start();
  }

  readonly handlers = {
    "failure-begin": (index: number, occurrence: number) => this.#begin(index, occurrence),
    "failure-end": (index: number, occurrence: number) => this.repair(index, occurrence),
    "links-return": (index: number) => {
      for (const link of lateLinksOf(this.#core.model, this.#failure(index))) this.#faults.setLinkUp(link);
      this.#changed();
    },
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
    this.#times.repairAt(index, 0, atUs);
  }

  isActive(index: number, occurrence: number): boolean {
    return this.#active.has(`${index}/${occurrence}`);
  }

  /** Whether the place has lost its power, but only to failures that have a time of repair. */
  regainsPower(place: PoweredPlace): boolean {
    if (place.kind === "node" && !this.#parts.instances.exists(place.node)) return false;
    const { topology } = this.#core.model;
    const covers = (target: FailureTarget): boolean =>
      place.kind === "node"
        ? nodesOf(topology, target).includes(place.node)
        : centresOf(topology, target).includes(place.centre);
    const outages = [...this.#active.values()].filter(
      ({ failure, unrepaired }) => failure.kind === "power" && unrepaired.some(covers),
    );
    return outages.length > 0 && outages.every(({ failure }) => failure.repairUs !== undefined);
  }

  #begin(index: number, occurrence: number): void {
    const targets = resolveTargets(this.#failure(index).targets, this.#core.store.livePods);
    this.inject(index, occurrence, targets, this.#times.repairDueUs(index, occurrence));
  }

  /** `repairDueUs` is undefined if the failure is never repaired. */
  inject(
    index: number,
    occurrence: number,
    targets: readonly FailureTarget[],
    repairDueUs: Micros | undefined,
  ): void {
    const { observer } = this.#core;
    const failure = this.#failure(index);
    this.#listener.failureBegan(index, targets);
    this.#active.set(`${index}/${occurrence}`, { failure, targets, unrepaired: targets });
    observer.failure("begin", index, occurrence, targets, repairDueUs);
    for (const target of targets) FAILURE_KINDS[failure.kind].inject(this.#faults, target, failure);
    this.#changed();
    if (repairDueUs !== undefined) {
      this.#times.repairAt(index, occurrence, repairDueUs);
      this.repairs.push({ beganUs: this.#core.sim.now, dueUs: repairDueUs });
    }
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
          if (active.unrepaired.length === 0) this.repair(index, occurrence);
          else this.#changed();
        },
      });
    }
  }

  repair(index: number, occurrence: number): void {
    const { observer } = this.#core;
    const key = `${index}/${occurrence}`;
    const active = this.#active.get(key);
    // The provider or `repairAt` has already ended it.
    if (active === undefined) return;
    const { failure, targets, unrepaired } = active;
    this.#active.delete(key);
    for (const link of this.#times.delayLinks(index)) this.#faults.setLinkDown(link);
    for (const target of unrepaired) FAILURE_KINDS[failure.kind].repair(this.#faults, target, failure);
    observer.failure("end", index, occurrence, targets);
    this.#changed();
    this.#times.repaired(index, occurrence);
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

  #changed(): void {
    this.#core.api.availabilityMayHaveChanged();
    this.#listener.networkChanged();
  }

  #failure(index: number): FailureModel {
    return present(this.#core.model.failures[index], `failure ${index} exists`);
  }
}
