/** Nodes that people take out one after the other: drained, off for a while, on again, uncordoned. */

import { SECOND } from "../../base/units/time.js";
import type { CounterBasedStream } from "../../engine/random.js";
import { quantile } from "../../engine/variates.js";
import type { ClusterCore } from "../core.js";
import type { ActorStep } from "../model.js";
import type { ConditionFact } from "../observer.js";
import type { Kubectl } from "./kubectl.js";

/** Whoever waits for a node to be Ready looks so often; assumed. */
const LOOK_US = SECOND;

/** What switches machines. */
export interface Machines {
  /** In order: the kubelet stops what runs first. */
  shutDown(node: number): void;
  start(node: number): void;
}

type Upgrade = Pick<Extract<ActorStep, { kind: "upgrade" }>, "takesUs" | "atOnce">;

export class NodeUpgrades {
  readonly #core: ClusterCore;
  readonly #kubectl: Kubectl;
  readonly #machines: Machines;
  readonly #draws: CounterBasedStream;
  #runs = 0;
  /** By node: how often it was upgraded. */
  readonly #counts: number[] = [];

  constructor(core: ClusterCore, kubectl: Kubectl, machines: Machines) {
    this.#core = core;
    this.#kubectl = kubectl;
    this.#machines = machines;
    this.#draws = core.streams.counted("node-upgrades");
  }

  /** All nodes in their order, at most `atOnce` at a time; `done` when the last one is back. */
  run(nodes: readonly number[], how: Upgrade, done: () => void): void {
    const waiting = [...nodes];
    const key = `upgrade/${this.#runs++}`;
    let underWay = 0;
    let upgraded = 0;
    const tell = (): void => {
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
        underWay++;
        this.#upgrade(node, how, () => {
          underWay--;
          upgraded++;
          tell();
          next();
        });
      } else if (underWay === 0) done();
    };
    if (nodes.length > 0) tell();
    if (nodes.length === 0) done();
    for (let place = 0; place < Math.min(how.atOnce, nodes.length); place++) next();
  }

  #upgrade(node: number, { takesUs }: Upgrade, done: () => void): void {
    const { observer } = this.#core;
    const count = this.#counts[node] ?? 0;
    this.#counts[node] = count + 1;
    const offUs = Math.max(1, Math.round(quantile(takesUs, this.#draws.uniform(node, count))));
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
    this.#kubectl.wait(LOOK_US, () => {
      if (this.#core.store.node(node).ready === "True") done();
      else this.#whenReady(node, done);
    });
  }
}
