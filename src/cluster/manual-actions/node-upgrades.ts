/**
 * Rolling node upgrades, in which each node is drained, shut down for a while, started again and uncordoned.
 */

import { SECOND } from "../../base/units/time.js";
import type { CounterBasedStream } from "../../engine/random.js";
import { quantile } from "../../engine/variates.js";
import type { ClusterCore } from "../core.js";
import type { ActorStep } from "../model.js";
import type { ConditionFact } from "../observer.js";
import type { Kubectl } from "./kubectl.js";

/** The assumed interval at which an operator checks whether a node is Ready. */
const POLL_US = SECOND;

/** Turns machines off and on. */
export interface Machines {
  /** Shuts the node down gracefully, so that the kubelet stops its pods first. */
  shutDown(node: number): void;
  start(node: number): void;
}

type Upgrade = Pick<Extract<ActorStep, { kind: "upgrade" }>, "takesUs" | "atOnce">;

export class NodeUpgrades {
  readonly #core: ClusterCore;
  readonly #kubectl: Kubectl;
  readonly #machines: Machines;
  readonly #stream: CounterBasedStream;
  #runs = 0;
  /** The number of upgrades of each node so far. */
  readonly #counts: number[] = [];

  constructor(core: ClusterCore, kubectl: Kubectl, machines: Machines) {
    this.#core = core;
    this.#kubectl = kubectl;
    this.#machines = machines;
    this.#stream = core.streams.counted("node-upgrades");
  }

  /** Upgrades the nodes in order, at most `atOnce` at a time, and calls `done` when the last one is back. */
  run(nodes: readonly number[], settings: Upgrade, done: () => void): void {
    const waiting = [...nodes];
    const key = `upgrade/${this.#runs++}`;
    let inProgress = 0;
    let upgraded = 0;
    const report = (): void => {
      const { observer } = this.#core;
      const fact: ConditionFact = {
        of: "nodes",
        condition: "upgrade",
        cause: null,
        amount: upgraded,
        unit: "nodes",
        detail: String(nodes.length),
        facts: { total: nodes.length },
      };
      observer.condition(key, fact);
      if (upgraded === nodes.length) observer.condition(key, undefined);
    };
    const next = (): void => {
      const node = waiting.shift();
      if (node !== undefined) {
        inProgress++;
        this.#upgrade(node, settings, () => {
          inProgress--;
          upgraded++;
          report();
          next();
        });
      } else if (inProgress === 0) done();
    };
    if (nodes.length > 0) report();
    if (nodes.length === 0) done();
    for (let slot = 0; slot < Math.min(settings.atOnce, nodes.length); slot++) next();
  }

  #upgrade(node: number, { takesUs }: Upgrade, done: () => void): void {
    const { observer } = this.#core;
    const count = this.#counts[node] ?? 0;
    this.#counts[node] = count + 1;
    const offUs = Math.max(1, Math.round(quantile(takesUs, this.#stream.uniform(node, count))));
    this.#kubectl.drain(node, () => {
      observer.maintenance(node, true);
      this.#machines.shutDown(node);
      this.#kubectl.wait(offUs, () => {
        this.#machines.start(node);
        this.#whenReady(node, () => {
          observer.maintenance(node, false);
          this.#kubectl.cordon(node, false, done);
        });
      });
    });
  }

  #whenReady(node: number, done: () => void): void {
    this.#kubectl.wait(POLL_US, () => {
      if (this.#core.store.node(node).ready === "True") done();
      else this.#whenReady(node, done);
    });
  }
}
