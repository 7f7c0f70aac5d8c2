/**
 * Rolling node upgrades, in which each node is drained, shut down for a while, started again and uncordoned.
 * A surge upgrade adds a new node first, and then drains and deletes the old one.
 */

import { type Micros, SECOND } from "../../base/units/time.js";
import type { CounterBasedStream } from "../../engine/random.js";
import { quantile } from "../../engine/variates.js";
import type { NodeGroups } from "../autoscaling/node-groups.js";
import type { ClusterCore } from "../core.js";
import type { Kubelets } from "../kubelets/kubelet.js";
import type { ActorStep } from "../model/manual-actions.js";
import { locationOfNode } from "../network/rules/locations.js";
import type { Instances } from "../nodes/instances.js";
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

type Upgrade = Pick<Extract<ActorStep, { kind: "upgrade" }>, "durationUs" | "concurrency" | "surge">;

interface UpgradeParts {
  readonly machines: Machines;
  readonly kubelets: Pick<Kubelets, "isRunning">;
  readonly instances: Instances;
  readonly groups: NodeGroups | undefined;
}

export class NodeUpgrades {
  readonly #core: ClusterCore;
  readonly #kubectl: Kubectl;
  readonly #parts: UpgradeParts;
  readonly #stream: CounterBasedStream;
  #runs = 0;
  /** The number of upgrades of each node so far. */
  readonly #counts: number[] = [];

  constructor(core: ClusterCore, kubectl: Kubectl, parts: UpgradeParts) {
    this.#core = core;
    this.#kubectl = kubectl;
    this.#parts = parts;
    this.#stream = core.streams.counted("node-upgrades");
  }

  /** Upgrades the nodes in order, at most `concurrency` at a time, and calls `done` when the last one is back. */
  run(selected: readonly number[], settings: Upgrade, done: () => void): void {
    const nodes = selected.filter((node) => this.#core.store.node(node).exists);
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
    for (let slot = 0; slot < Math.min(settings.concurrency, nodes.length); slot++) next();
  }

  #upgrade(node: number, { durationUs, surge }: Upgrade, done: () => void): void {
    const count = this.#counts[node] ?? 0;
    this.#counts[node] = count + 1;
    const waitUs = Math.max(1, Math.round(quantile(durationUs, this.#stream.uniform(node, count))));
    const spare = surge === true ? this.#spareFor(node) : undefined;
    // An autoscaler may have removed the node while it waited for its turn.
    if (!this.#core.store.node(node).exists) this.#kubectl.wait(0, done);
    else if (spare === undefined) this.#reboot(node, waitUs, done);
    else this.#replace(node, spare, waitUs, done);
  }

  #reboot(node: number, offUs: Micros, done: () => void): void {
    const { observer } = this.#core;
    const { machines } = this.#parts;
    const kubectl = this.#kubectl;
    kubectl.drain(node, () => {
      observer.maintenance(node, true);
      machines.shutDown(node);
      kubectl.wait(offUs, () => {
        machines.start(node);
        this.#whenBack(node, () => {
          observer.maintenance(node, false);
          kubectl.cordon(node, false, done);
        });
      });
    });
  }

  #replace(old: number, fresh: number, provisioningUs: Micros, done: () => void): void {
    const { instances, groups } = this.#parts;
    const group = groups?.groupOf(old);
    const retire = (): void => {
      instances.withdraw(old);
      if (group !== undefined) groups?.swap(group, old, fresh);
      done();
    };
    this.#kubectl.wait(provisioningUs, () => {
      instances.deliver(fresh);
      this.#whenBack(fresh, () => this.#kubectl.drain(old, () => this.#kubectl.deleteNode(old, retire)));
    });
  }

  /**
   * Returns the node that can replace this one. A node and its spare take turns in successive upgrades. The
   * processes of a control plane node cannot move, so it has no spare.
   */
  #spareFor(node: number): number | undefined {
    const { model } = this.#core;
    const { instances, groups } = this.#parts;
    const { nodes } = model.topology;
    const spare = nodes[node]?.replaces ?? nodes.find(({ replaces }) => replaces === node)?.id;
    if (spare === undefined || locationOfNode(model, node) >= 0) return undefined;
    return instances.exists(spare) || groups?.groupOf(spare) !== undefined ? undefined : spare;
  }

  /**
   * Waits until the node has booted and is Ready, or until its instance is gone. The Ready condition alone
   * proves nothing, because it outlasts a reboot that is shorter than the node monitor grace period.
   */
  #whenBack(node: number, done: () => void): void {
    const { kubelets, instances } = this.#parts;
    this.#kubectl.wait(POLL_US, () => {
      const isBack = kubelets.isRunning(node) && this.#core.store.node(node).ready === "True";
      if (isBack || !instances.exists(node)) done();
      else this.#whenBack(node, done);
    });
  }
}
