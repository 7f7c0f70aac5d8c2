/**
 * Rolling node upgrades, in which each node is drained, shut down for a while, started again and uncordoned.
 * A surge upgrade adds a new node first, and then drains and deletes the old one. upgrade-plans.ts chooses the method.
 */

import type { CauseName, DrainLimit } from "../../base/metrics/conditions.ts";
import { type Micros, SECOND } from "../../base/units/time.ts";
import { listText } from "../../base/words.ts";
import type { CounterBasedStream } from "../../engine/random.ts";
import { quantile } from "../../engine/variates.ts";
import { DO_NOT_DISRUPT } from "../../kube/api/karpenter.ts";
import type { NodeGroups } from "../autoscaling/node-groups.ts";
import { isDrained } from "../controllers/pod-disruption-budget.ts";
import type { ClusterCore } from "../core.ts";
import type { Kubelets } from "../kubelets/kubelet.ts";
import { locationOfNode } from "../network/rules/locations.ts";
import type { Instances } from "../nodes/instances.ts";
import type { ConditionFact } from "../observer.ts";
import type { PodRecord } from "../store/records.ts";
import type { Kubectl } from "./kubectl.ts";
import { actedIf, refused, type StepDone } from "./step-outcomes.ts";
import { type UpgradePlan, type UpgradeStep, upgradePlans } from "./upgrade-plans.ts";

/** The assumed interval at which an operator checks whether a node is Ready. */
const POLL_US = SECOND;

const ALL_AT_ONCE = { concurrency: Number.POSITIVE_INFINITY, hasFailed: false };

/** Turns machines off and on. */
export interface Machines {
  /** Shuts the node down gracefully, so that the kubelet stops its pods first. */
  shutDown(node: number): void;
  start(node: number): void;
}

interface PoolUpgrade extends UpgradePlan {
  /** For each node whose copy has been started, that copy. */
  readonly launched: Map<number, number>;
  hasFailed: boolean;
  /** Ends the step. */
  readonly done: StepDone;
}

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

  /** Upgrades the nodes in order, and calls `done` when the last one is back. It is refused if a drain fails. */
  run(selected: readonly number[], step: UpgradeStep, done: StepDone): void {
    const { model, store, observer } = this.#core;
    const nodes = [...new Set(selected)].filter((node) => store.node(node).exists);
    const key = `upgrade/${this.#runs++}`;
    let upgraded = 0;
    const report = (): void => {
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
    const onUpgraded = (): void => {
      upgraded++;
      report();
    };
    const exists = (node: number): boolean => store.node(node).exists;
    const plans = nodes.length === 0 ? [] : upgradePlans(model, nodes, exists, step);
    const next = (): void => {
      const plan = plans.shift();
      if (plan === undefined) done(actedIf(nodes.length > 0));
      else this.#runPool({ ...plan, launched: new Map(), hasFailed: false, done }, onUpgraded, next);
    };
    if (nodes.length > 0) report();
    next();
  }

  #runPool(pool: PoolUpgrade, onUpgraded: () => void, done: () => void): void {
    const { nodes, surge, launched, method, provider } = pool;
    const kubectl = this.#kubectl;
    const upgrade = (node: number, next: () => void): void =>
      this.#upgrade(node, pool, () => {
        onUpgraded();
        next();
      });
    const removeSurge = (): void =>
      inTurns(
        method === "reimage" ? [...launched.values()] : [],
        pool,
        (node, next) => this.#drain(node, pool, next, () => this.#remove(node, next)),
        done,
      );
    const toCordon = provider?.upgrade.cordonsPool ? nodes : [];
    const cordon = (node: number, next: () => void): void => {
      if (launched.size > 0 && this.#core.store.node(node).exists) kubectl.cordon(node, true, next);
      else next();
    };
    inTurns(
      surge,
      ALL_AT_ONCE,
      (node, next) => this.#launch(node, pool, next),
      () => inTurns(toCordon, ALL_AT_ONCE, cordon, () => inTurns(nodes, pool, upgrade, removeSurge)),
    );
  }

  #upgrade(node: number, pool: PoolUpgrade, done: () => void): void {
    const count = this.#counts[node] ?? 0;
    this.#counts[node] = count + 1;
    const waitUs = Math.max(1, Math.round(quantile(pool.durationUs, this.#stream.uniform(node, count))));
    const isReplaced =
      pool.method === "replace" && (pool.launched.get(node) ?? this.#spareFor(node)) !== undefined;
    // An autoscaler may have removed the node while it waited for its turn.
    if (!this.#core.store.node(node).exists) this.#kubectl.wait(0, done);
    else if (isReplaced) this.#replace(node, pool, waitUs, done);
    else if (pool.method === "reimage" && locationOfNode(this.#core.model, node) < 0)
      this.#reimage(node, pool, waitUs, done);
    else this.#reboot(node, pool, waitUs, done);
  }

  #reboot(node: number, pool: PoolUpgrade, offUs: Micros, done: () => void): void {
    const { observer } = this.#core;
    const { machines } = this.#parts;
    const kubectl = this.#kubectl;
    this.#drain(node, pool, done, () => {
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

  #replace(old: number, pool: PoolUpgrade, provisioningUs: Micros, done: () => void): void {
    const { groups } = this.#parts;
    const group = groups?.groupOf(old);
    const { launchUs, launched } = pool;
    const retire = (): void => {
      const fresh = launched.get(old);
      if (group !== undefined && fresh !== undefined) groups?.swap(group, old, fresh);
      else if (group !== undefined && launchUs !== undefined) groups?.release(old);
      done();
    };
    const launch = (next: () => void): void => this.#launch(old, pool, next);
    const drain = (next: () => void): void => this.#drain(old, pool, done, () => this.#remove(old, next));
    this.#kubectl.wait(provisioningUs, () => {
      if (launchUs === undefined) launch(() => drain(retire));
      // The autoscaler launches the nodes for the evicted pods, so no empty one is left for the next drain.
      else if (group !== undefined && this.#core.model.autoscaling?.nodes?.autoscaler !== undefined)
        drain(retire);
      else {
        const launchLater = (next: () => void): void => this.#kubectl.wait(launchUs, () => launch(next));
        inTurns([drain, launchLater], ALL_AT_ONCE, (task, next) => task(next), retire);
      }
    });
  }

  #reimage(node: number, pool: PoolUpgrade, offUs: Micros, done: () => void): void {
    const { instances, groups } = this.#parts;
    const group = groups?.groupOf(node);
    const { provider } = this.#core;
    const rejoin = (): void => {
      if (instances.exists(node) || groups?.groupOf(node) !== group) done();
      else if (!instances.isVacant(node)) this.#kubectl.wait(POLL_US, rejoin);
      else if (provider?.faultAt(node) !== undefined) provider.relaunch(node, rejoin);
      else {
        instances.deliver(node);
        this.#whenBack(node, done);
      }
    };
    this.#drain(node, pool, done, () => this.#remove(node, () => this.#kubectl.wait(offUs, rejoin)));
  }

  /** Starts the copy of a node, unless this upgrade already has, and waits until it is Ready. */
  #launch(node: number, pool: PoolUpgrade, done: () => void): void {
    const { launched } = pool;
    const { provider } = this.#core;
    const spare = launched.has(node) ? undefined : this.#spareFor(node);
    if (spare === undefined) done();
    else if (provider?.faultAt(spare) !== undefined)
      provider.relaunch(spare, () => this.#launch(node, pool, done));
    else {
      launched.set(node, spare);
      this.#parts.instances.deliver(spare);
      this.#whenBack(spare, done);
    }
  }

  #remove(node: number, done: () => void): void {
    this.#kubectl.deleteNode(node, () => {
      this.#parts.instances.withdraw(node);
      done();
    });
  }

  /** Every drain of an upgrade starts here. `skipped` is called in place of `drained` if the node is given up. */
  #drain(node: number, pool: PoolUpgrade, skipped: () => void, drained: () => void): void {
    const { limit } = pool;
    const kubectl = this.#kubectl;
    let isDone = false;
    if (pool.hasFailed) return;
    const done: StepDone = (outcome) => {
      isDone = true;
      if (outcome.kind === "refused") fail(pool, outcome.cause);
      else drained();
    };
    const abandon = kubectl.drain(node, done, pool.provider?.upgrade.honoursDoNotDisrupt && isProtected);
    if (limit === undefined) return;
    kubectl.wait(limit.us, () => {
      const { unschedulable, pods } = this.#core.store.node(node);
      const remaining = [...pods].filter(isDrained);
      if (isDone || !unschedulable || remaining.length === 0) return;
      this.#reportTimeout(node, limit, remaining);
      if (limit.action === "force") {
        for (const pod of remaining) kubectl.deletePod(pod, true, () => undefined);
        return;
      }
      abandon();
      if (limit.action === "skip") kubectl.cordon(node, false, skipped);
      else fail(pool, "drainTimedOut");
    });
  }

  #reportTimeout(node: number, limit: DrainLimit, pods: readonly PodRecord[]): void {
    const { observer, model } = this.#core;
    const workloads = (isStopping: boolean): string[] => [
      ...new Set(
        pods.filter(({ deletingUs }) => deletingUs >= 0 === isStopping).map(({ workload }) => workload),
      ),
    ];
    observer.condition(`drain-timeout/${node}`, {
      of: `node/${model.topology.nodes[node]?.name}`,
      condition: "drainTimeout",
      cause: null,
      amount: pods.length,
      unit: "pods",
      detail: listText(pods.map(({ namespace, name }) => `${namespace}/${name}`)),
      facts: { timeout: { limit, held: workloads(false), stopping: workloads(true) } },
    });
    observer.condition(`drain-timeout/${node}`, undefined);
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

/** The nodes that have been drained already still finish their upgrade. */
function fail(pool: PoolUpgrade, cause: CauseName): void {
  if (pool.hasFailed) return;
  pool.hasFailed = true;
  pool.done(refused(cause));
}

/** An annotation with a duration ends, and so does a pod that runs to completion. They only delay an upgrade. */
function isProtected({ template: { annotations, spec } }: PodRecord): boolean {
  return annotations[DO_NOT_DISRUPT] === "true" && spec.restartPolicy === "Always";
}

/** Works on the items in order, at most `concurrency` at a time, and starts on no more once the upgrade has failed. */
function inTurns<Item>(
  items: readonly Item[],
  pool: Pick<PoolUpgrade, "concurrency" | "hasFailed">,
  each: (item: Item, done: () => void) => void,
  done: () => void,
): void {
  const waiting = [...items];
  let remaining = items.length;
  const next = (): void => {
    const item = pool.hasFailed ? undefined : waiting.shift();
    if (item === undefined) return;
    each(item, () => {
      if (--remaining === 0) done();
      else next();
    });
  };
  if (items.length === 0) done();
  for (let slot = 0; slot < Math.min(pool.concurrency, items.length); slot++) next();
}
