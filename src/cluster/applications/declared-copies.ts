/**
 * The `copies` of an item of `spec.data` are shorthand for a primary and replicas that are tied to centres instead of
 * pods. This file decides which of them follow the primary, and the write log does the rest.
 */
import type { Micros } from "../../base/units/time.js";
import { clusterOfCentre } from "../../topology/topology.js";
import type { ClusterCore } from "../core.js";
import type { DataCopyModel, DataModel } from "../model/data.js";
import type { DataLoss } from "../results/data-loss.js";
import { type Copy, WriteLog } from "./write-log.js";

interface DeclaredCopy extends Copy, DataCopyModel {
  /** Since when the primary has not reached it. */
  lostUs: Micros | undefined;
}

export class DeclaredCopies {
  readonly log: WriteLog;
  readonly #core: ClusterCore;
  readonly #centre: number;
  readonly #copies: readonly DeclaredCopy[];
  #isUp = true;

  constructor(core: ClusterCore, { centre, copies }: NonNullable<DataModel["source"]>) {
    this.#core = core;
    this.#centre = centre;
    this.#copies = copies.map((copy) => ({ ...copy, positionUs: 0, lostUs: undefined }));
    this.log = new WriteLog(core.model.warmUpUs);
    this.#follow(0);
  }

  /** Brings the log up to the present, and returns whether the primary is up. */
  update(): boolean {
    const { sim, network } = this.#core;
    // No event marks the end of a semi-synchronous wait.
    const resumedUs = this.#resumesUs();
    if (!this.log.isWritable && resumedUs < sim.now) {
      this.log.advanceTo(resumedUs);
      this.#follow(resumedUs);
    }
    this.log.advanceTo(sim.now);
    this.#isUp = this.#hasPower(this.#centre);
    for (const copy of this.#isUp ? this.#copies : [])
      copy.lostUs =
        network.connected(this.#centre, copy.centre) && this.#hasPower(copy.centre)
          ? undefined
          : (copy.lostUs ?? sim.now);
    this.#follow(sim.now);
    return this.#isUp;
  }

  bestCopy(): Pick<DataLoss, "missingUs" | "centre"> {
    const best = this.log.best(this.#powered());
    return { missingUs: best ? this.log.missingUs(best) : Infinity, centre: best?.centre ?? -1 };
  }

  #follow(now: Micros): void {
    const { log } = this;
    const reached = this.#isUp ? this.#copies.filter(({ lostUs }) => lostUs === undefined) : [];
    const complete = this.#isUp
      ? 1 + reached.length
      : this.#powered().filter((copy) => log.missingUs(copy) <= copy.lagUs).length;
    log.follow(this.#resumesUs() <= now, new Map(reached.map((copy) => [copy, copy.lagUs])), complete);
  }

  /** When the primary stops waiting for the copies that it does not reach. */
  #resumesUs(): Micros {
    const endsUs = this.#copies.map(({ lostUs, mode, timeoutUs }) => {
      if (lostUs === undefined) return 0;
      return mode === "sync" ? Infinity : lostUs + timeoutUs;
    });
    return this.#isUp ? Math.max(...endsUs) : Infinity;
  }

  #powered(): DeclaredCopy[] {
    return this.#copies.filter(({ centre }) => this.#hasPower(centre));
  }

  /** The loss of one of several clusters takes its data, although its centres keep their power. */
  #hasPower(centre: number): boolean {
    const { model, network } = this.#core;
    if (!network.isCentrePowered(centre)) return false;
    if (model.clusters === undefined) return true;
    const { topology } = model;
    const cluster = clusterOfCentre(topology, centre);
    return topology.nodes.some(
      (node) => clusterOfCentre(topology, node.centre) === cluster && network.isNodePowered(node.id),
    );
  }
}
