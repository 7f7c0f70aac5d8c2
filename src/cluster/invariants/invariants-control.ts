/** What must hold for the control plane after every event: who may write, who hears what, how fast nodes are given up. */

import { assert } from "../../base/assert.js";
import { hasTrait } from "../../base/failures/failure-kinds.js";
import { type Micros, SECOND } from "../../base/units/time.js";
import { TAINT_NOT_READY, TAINT_UNREACHABLE } from "../../kube/api/well-known.js";
import type { ApiChange } from "../store/writes.js";
import type { Watched } from "./watched.js";

/** An acknowledgement that was on its way when a majority was lost still commits. */
const IN_FLIGHT_US = SECOND;
/** From the last Ready node's loss to a pass of the monitor that sees it, with the taints already in the queue. */
const JUDGED_US = 30 * SECOND;

/** A process that was paused acts on what it knew, until its renew deadline; what it has asked for may come later still. */
export function isSomebodyWoken({ model, now }: Watched): boolean {
  const { renewDeadlineUs } = model.controlPlane.controllerManager.leaderElection;
  return model.failures.some(({ kind, occurrence, repairUs }) => {
    if (!hasTrait(kind, "pausesProcesses") || occurrence.kind !== "at" || repairUs?.kind !== "constant")
      return false;
    return occurrence.timesUs.some((atUs) => {
      const awakeUs = now() - atUs - repairUs.value;
      return awakeUs >= 0 && awakeUs <= renewDeadlineUs + JUDGED_US;
    });
  });
}

/** The disk of a member is slow, or was a moment ago: what was written to it one after the other is applied at once. */
function isDiskSlow({ model, now }: Watched): boolean {
  return model.failures.some(({ kind, targets, occurrence, repairUs }) => {
    if (!hasTrait(kind, "slowsDisks") || targets[0]?.kind !== "etcdMember" || occurrence.kind !== "at")
      return false;
    const lastsUs = repairUs?.kind === "constant" ? repairUs.value : Number.POSITIVE_INFINITY;
    return occurrence.timesUs.some((atUs) => now() >= atUs && now() <= atUs + lastsUs + JUDGED_US);
  });
}

export class ControlRules {
  readonly #watched: Watched;
  #quorumLostUs: Micros | undefined;
  #noneReadyUs: Micros | undefined;
  /** Changes in the order in which the store made them. */
  readonly #order = new WeakMap<ApiChange, number>();
  #changes = 0;
  /** By listener's centre: how far it is. */
  readonly #heard = new Map<number, number>();
  /** By centre: tokens of its zone's limiter. */
  readonly #tokens = new Map<number, { readonly left: number; readonly atUs: Micros }>();
  #leader = -1;
  /** When something was last written, and for how long nothing had been before that. */
  #writtenUs: Micros = 0;
  #stillUs: Micros = 0;

  constructor(watched: Watched) {
    this.#watched = watched;
    // What the run begins with may have taken changes, too.
    for (const change of watched.store.changes) this.#order.set(change, ++this.#changes);
    watched.parts?.api.onDispatch((centre, change) => this.#dispatched(centre, change));
  }

  onChange(change: ApiChange): void {
    this.#order.set(change, ++this.#changes);
    const { now, model } = this.#watched;
    if (now() > this.#writtenUs) this.#stillUs = now() - this.#writtenUs;
    this.#writtenUs = now();
    if (model.controlPlane.mode === "ideal") return;
    // A member that goes on alone applies what it has as it boots.
    if (this.#quorumLostUs !== undefined) this.checkQuorum();
    assert(
      this.#quorumLostUs === undefined || now() - this.#quorumLostUs <= IN_FLIGHT_US,
      `nothing is written while etcd has no majority (${change.type})`,
    );
    if (change.type === "nodeTaints") this.#tainted(change.node);
  }

  check(): void {
    const { store, now, model, elections } = this.#watched;
    if (model.controlPlane.mode === "ideal") return;
    this.checkQuorum();
    if (store.nodes.some(({ exists, ready }) => exists && ready === "True")) this.#noneReadyUs = undefined;
    else this.#noneReadyUs ??= now();
    const leader = elections[0]?.leaders()[0] ?? -1;
    // A new process has limiters of its own.
    if (leader !== this.#leader) this.#tokens.clear();
    this.#leader = leader;
  }

  /** After etcd's own events, too. */
  checkQuorum(): void {
    if (this.#hasMajority()) this.#quorumLostUs = undefined;
    else this.#quorumLostUs ??= this.#watched.now();
  }

  /** Some member reaches so many others, both ways, that they are a majority. */
  #hasMajority(): boolean {
    const { parts, etcd } = this.#watched;
    const voters = etcd.voters();
    const up = voters.flatMap((member) => (etcd.memberUp(member) ? [etcd.memberCentre(member)] : []));
    // By the lines themselves: members' connections come back in their own time after a cut.
    const isCut = (from: number, to: number): boolean =>
      parts !== undefined && (parts.network.isCut(from, to) || parts.network.isCut(to, from));
    const reached = (from: number): number => up.filter((to) => !isCut(from, to)).length;
    return up.some((centre) => 2 * reached(centre) > voters.length);
  }

  /** In order, each once, and only where an API server answers. */
  #dispatched(centre: number, change: ApiChange): void {
    const { parts, now, model } = this.#watched;
    if (parts === undefined || model.controlPlane.mode === "ideal") return;
    const order = this.#order.get(change) ?? 0;
    assert(order > 0, "a watcher hears what the store has done, and no more");
    assert(
      order > (this.#heard.get(centre) ?? 0),
      `centre ${centre} hears changes in order, once (${now()})`,
    );
    this.#heard.set(centre, order);
    assert(parts.network.isCentrePowered(centre), `centre ${centre} hears nothing without power`);
  }

  /** At most one node at once, then the eviction rate: a zone's limiter (nodelifecycle, RateLimitedTimedQueue). */
  #tainted(node: number): void {
    const { store, model, now } = this.#watched;
    const given = store
      .node(node)
      .taints.filter(
        ({ key, effect }) => effect === "NoExecute" && (key === TAINT_NOT_READY || key === TAINT_UNREACHABLE),
      ).length;
    const before = this.#given.get(node) ?? 0;
    this.#given.set(node, given);
    // One in the other's place costs nothing.
    if (given !== 1 || before !== 0) return;
    assert(
      this.#noneReadyUs === undefined ||
        now() - this.#noneReadyUs <= JUDGED_US ||
        isSomebodyWoken(this.#watched),
      "no node is given up while none at all is Ready",
    );
    const centre = model.topology.nodes[node]?.centre ?? -1;
    const { nodeEvictionRate } = model.controlPlane.controllerManager;
    const last = this.#tokens.get(centre) ?? { left: 1, atUs: now() };
    const left = Math.min(1, last.left + ((now() - last.atUs) / SECOND) * nodeEvictionRate) - 1;
    // Requests take their time, so that two may come closer together than they were sent; and a woken process has a limiter
    // of its own.
    const heldUs = isDiskSlow(this.#watched) ? this.#stillUs : 0;
    const more = (heldUs / SECOND) * nodeEvictionRate + (isSomebodyWoken(this.#watched) ? 1 : 0);
    assert(left >= -SLACK - more, `nodes of centre ${centre} are given up one after the other`);
    this.#tokens.set(centre, { left, atUs: now() });
  }

  /** By node: NoExecute taints of the controller. */
  readonly #given = new Map<number, number>();
}

const SLACK = 0.6;
