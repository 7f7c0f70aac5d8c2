/**
 * The cloud instances behind the nodes, and the cloud node lifecycle controller (k8s.io/cloud-provider,
 * controllers/nodelifecycle). Once per node monitor period, that controller deletes each Node that is not Ready
 * and whose instance no longer exists.
 *
 * The topology has a fixed set of node ids, so a new instance may get the id of an earlier one. It must
 * inherit neither the pods nor the failures of that instance.
 */
import { centreWithApi } from "../api-servers/api-access.ts";
import type { ApiClient, ClusterCore } from "../core.ts";
import { whenLaunched } from "../failures/provider-api.ts";
import type { Kubelets } from "../kubelets/kubelet.ts";

interface Termination {
  /** False while a spot instance is in its notice period. */
  isDone: boolean;
  /** Whether a new instance is to take the node id as soon as the old Node and its pods are gone. */
  isReplaced: boolean;
  /** Whether the instance belonged to a node group, which decides on a replacement itself. */
  isInGroup?: boolean;
}

export class Instances {
  readonly #core: ClusterCore;
  readonly #kubelets: Pick<Kubelets, "deliver" | "withdraw" | "hasMachine">;
  readonly #client: ApiClient;
  readonly #terminations = new Map<number, Termination>();
  readonly #deliveryListeners: ((node: number) => void)[] = [];
  #groupReplaces: (node: number) => boolean = () => false;

  constructor(core: ClusterCore, kubelets: Kubelets) {
    this.#core = core;
    this.#kubelets = kubelets;
    this.#client = core.api.client("cloud-controller-manager", () => centreWithApi(core), 0, 0);
  }

  readonly handlers = { "instance-check": (node: number) => this.#check(node) };

  /** `listener` is called just before a new instance starts. */
  onDelivery(listener: (node: number) => void): void {
    this.#deliveryListeners.push(listener);
  }

  /** `handler` is told of each termination, and returns true if a node group takes care of the replacement. */
  onTermination(handler: (node: number) => boolean): void {
    this.#groupReplaces = handler;
  }

  exists(node: number): boolean {
    return this.#kubelets.hasMachine(node);
  }

  /** Starts a new instance, whose kubelet registers the Node. */
  deliver(node: number): void {
    this.#terminations.delete(node);
    for (const listener of this.#deliveryListeners) listener(node);
    this.#kubelets.deliver(node);
  }

  /** Returns an instance whose Node has been deleted or was never registered. */
  withdraw(node: number): void {
    if (this.#terminations.get(node)?.isDone === false) this.#terminations.delete(node);
    this.#kubelets.withdraw(node);
  }

  /** Whether nothing in the API still refers to an earlier instance. DaemonSets recreate their pods anyway. */
  isVacant(node: number): boolean {
    const { exists, pods } = this.#core.store.node(node);
    return !exists && [...pods].every(({ owner }) => owner.kind === "DaemonSet");
  }

  /** Announces a termination. Returns false if there is no instance, or if it already has its notice. */
  giveNotice(node: number): boolean {
    if (!this.exists(node) || this.#terminations.has(node)) return false;
    this.#terminations.set(node, { isDone: false, isReplaced: false });
    return true;
  }

  hasNotice(node: number): boolean {
    return this.#terminations.get(node)?.isDone === false;
  }

  terminate(node: number): void {
    const termination: Termination = this.#terminations.get(node) ?? { isDone: false, isReplaced: false };
    termination.isDone = true;
    this.#terminations.set(node, termination);
    this.#kubelets.withdraw(node);
    termination.isInGroup = this.#groupReplaces(node);
    this.#checkLater(node);
  }

  /** Orders a new instance in place of a terminated one, unless its node group has done so. */
  replace(node: number): void {
    const termination = this.#terminations.get(node);
    if (termination === undefined) return;
    termination.isReplaced = true;
    if (termination.isDone) this.#check(node);
  }

  #check(node: number): void {
    const termination = this.#terminations.get(node);
    if (termination?.isDone !== true) return;
    const { exists, ready } = this.#core.store.node(node);
    if (exists && ready !== "True") this.#client.submit({ type: "deleteNode", node });
    if (!this.isVacant(node)) this.#checkLater(node);
    else if (termination.isReplaced && !termination.isInGroup)
      whenLaunched(this.#core, node, () => {
        if (this.#terminations.get(node) === termination) this.deliver(node);
      });
  }

  #checkLater(node: number): void {
    const { sim, model } = this.#core;
    sim.after(model.controlPlane.controllerManager.nodeMonitorPeriodUs, sim.kinds["instance-check"], node);
  }
}
