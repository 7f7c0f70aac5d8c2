/**
 * Follows the steps on an application's data that are in progress. A step that meets an obstacle is tried again for a
 * while, as a person would, and is then refused.
 */

import type { CauseName, ConditionRow } from "../../base/metrics/conditions.ts";
import type { StorageFault } from "../../base/metrics/storage-faults.ts";
import { MINUTE, type Micros, SECOND } from "../../base/units/time.ts";
import { clusterOfCentre } from "../../topology/topology.ts";
import type { ClusterCore } from "../core.ts";
import { actedIf, refused, type StepDone } from "../manual-actions/step-outcomes.ts";
import type { PodRecord } from "../store/records.ts";
import type { ApplicationModel, DataStep } from "./rules/model.ts";
import { type ApplicationParts, type Attempt, type Progress, StepActions } from "./step-actions.ts";

/** How long a step is tried again. It outlasts the elections that follow the step before it. */
const RETRY_US = MINUTE;
/** The same while a pod that the step needs is starting. It covers a boot, an image pull and a volume's attachment. */
const POD_WAIT_US = 15 * MINUTE;
/** How often a call is repeated while the provider's API is down. People have no other way, so they never give up. */
const PROVIDER_RETRY_US = 10 * SECOND;

/** The obstacles that a pod can remove by starting. */
const LACKS_POD: readonly Progress[] = [
  "noReplica",
  "nowhereToRestore",
  "tooFewRestored",
  "tooFewReplicas",
  "lingering",
];

interface Pending extends Attempt {
  readonly done: StepDone;
  blockedUs?: Micros | undefined;
  awaitsProvider?: boolean;
  wakesUs: Micros;
}

export class DataSteps {
  /** One row for each step that has changed the application. */
  readonly rows: ConditionRow[] = [];
  /** Set if replicated storage can keep a pod from starting. */
  storageFaultOf: ((pod: PodRecord) => StorageFault | undefined) | undefined;
  readonly #core: ClusterCore;
  readonly #model: ApplicationModel;
  readonly #parts: ApplicationParts;
  readonly #actions: StepActions;
  readonly #pending = new Set<Pending>();
  /** When a refused restore has let the store resume, until the application has been updated. */
  #resumedUs: Micros = Infinity;

  constructor(core: ClusterCore, model: ApplicationModel, parts: ApplicationParts) {
    this.#core = core;
    this.#model = model;
    this.#parts = parts;
    this.#actions = new StepActions(core, model, parts);
  }

  get isBusy(): boolean {
    return this.#pending.size > 0;
  }

  get awaitsProvider(): boolean {
    return [...this.#pending].some(({ awaitsProvider }) => awaitsProvider);
  }

  /** When {@link advance} must be called even if nothing else changes. */
  get nextUs(): Micros {
    return Math.min(this.#resumedUs, ...[...this.#pending].map(({ wakesUs }) => wakesUs));
  }

  add(step: DataStep, done: StepDone): void {
    const centres = this.#parts.members.centresOf(step);
    this.#pending.add({ step: { ...step, centres }, done, wakesUs: this.#core.sim.now });
  }

  /** The application must be up to date, so at most one step acts in each call. */
  advance(): void {
    const { now } = this.#core.sim;
    this.#resumedUs = Infinity;
    for (const pending of [...this.#pending]) {
      if (this.#resumedUs === now) return;
      const progress = this.#actions.attempt(pending);
      pending.awaitsProvider = progress === "noProviderApi";
      if (pending.awaitsProvider) {
        pending.blockedUs = undefined;
        pending.wakesUs = now + PROVIDER_RETRY_US;
      } else if (progress === "done") this.#end(pending);
      else if (progress === "unsupported") this.#end(pending, progress);
      else if (progress === "acted" || progress === "waiting") {
        pending.blockedUs = undefined;
        const readyUs = pending.restoredUs ?? pending.promotedUs ?? Infinity;
        pending.wakesUs = readyUs > now ? readyUs : Infinity;
        if (progress === "waiting") continue;
        pending.wakesUs = now;
        pending.actedUs ??= now;
        return;
      } else {
        pending.blockedUs ??= now;
        const lacksPod = LACKS_POD.includes(progress);
        const faults = lacksPod
          ? this.#awaitedPods(pending.step).map((pod) => this.storageFaultOf?.(pod))
          : [];
        const mayStart = faults.some((fault) => fault?.reason !== "noReplica");
        const isStorageDown = faults.some((fault) => fault !== undefined);
        const refusal = progress === "lingering" ? undefined : isStorageDown ? "storageDown" : progress;
        pending.wakesUs = pending.blockedUs + (mayStart ? POD_WAIT_US : RETRY_US);
        if (now >= pending.wakesUs) this.#end(pending, refusal);
      }
    }
  }

  promoteStandby(): boolean {
    return this.#actions.promoteStandby();
  }

  #end(pending: Pending, refusal?: CauseName): void {
    const { step, actedUs: fromUs } = pending;
    const { procedures, isPlaced } = this.#model;
    // A provider has no forceQuorum, even where the step has only promoted a standby.
    const procedure = isPlaced && step.kind === "forceQuorum" ? step.kind : pending.procedure;
    const documented = procedure && procedures?.[procedure];
    const lack = isPlaced
      ? "its provider documents no such operation"
      : "its profile has no procedure for it";
    const risk = procedure && procedures && !documented ? lack : documented?.risk;
    const facts = risk === undefined ? pending.facts : { ...pending.facts, risk };
    this.#pending.delete(pending);
    if (pending.hasStoppedStore && this.#parts.leadership.isStopped) {
      this.#parts.leadership.resume();
      this.#resumedUs = this.#core.sim.now;
    }
    if (fromUs !== undefined && refusal === undefined) {
      const period = { fromUs, untilUs: this.#core.sim.now };
      const row = { condition: "intervention", cause: null, amount: 1, unit: "times" } as const;
      this.rows.push({
        of: this.#model.name,
        ...row,
        ...period,
        detail: step.kind,
        ...(facts && { facts }),
      });
    }
    const reason = refusal === "unsupported" ? documented?.refusal : undefined;
    pending.done(refusal === undefined ? actedIf(fromUs !== undefined) : refused(refusal, reason));
  }

  /** Returns the pods that do not run yet, but are on a node there that has power, or may still be scheduled there. */
  #awaitedPods(step: DataStep): PodRecord[] {
    if (this.#model.isPlaced) return [];
    const { network, model } = this.#core;
    const centres =
      step.kind === "restoreReplication" ? model.topology.centres.map(({ id }) => id) : step.centres;
    const { all, started } = this.#parts.members;
    const isUsable = (node: number): boolean =>
      network.isNodePowered(node) && centres.includes(model.topology.nodes[node]?.centre ?? -1);
    const awaited = all.filter((member) => {
      const { node, removed } = member.pod;
      if (started.includes(member)) return false;
      const own = centres.filter((centre) => clusterOfCentre(model.topology, centre) === member.cluster);
      return node < 0 || removed ? own.some((centre) => network.isCentrePowered(centre)) : isUsable(node);
    });
    return awaited.map(({ pod }) => pod);
  }
}
