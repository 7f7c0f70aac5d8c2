/**
 * The repair of a node that has lost power by itself, as the scenario's `provider` performs it. The loss of a rack or a
 * zone is left alone: no provider documents what it does then, and it probably cannot reach the machines.
 */
import type { Micros } from "../../base/units/time.ts";
import { quantile } from "../../engine/variates.ts";
import { isNodeLocal } from "../../kube/api/provisioners.ts";
import { LABEL_HOSTNAME } from "../../kube/api/well-known.ts";
import { repairerOfNode } from "../../kube/providers/detect.ts";
import { classedClaimsOf } from "../../policies/framework/claim-classes.ts";
import { VolumeTable } from "../../policies/framework/volumes.ts";
import type { ClusterCore } from "../core.ts";
import type { Kubectl } from "../manual-actions/kubectl.ts";
import type { Model } from "../model/model.ts";
import { locationOfNode } from "../network/rules/locations.ts";
import type { ClusterFaults } from "./cluster-faults.ts";

/** The failure of one node. */
export interface NodeFailure {
  isActive(): boolean;
  end(): void;
}

export class NodeRepairs {
  readonly #core: ClusterCore;
  readonly #faults: ClusterFaults;
  readonly #kubectl: Kubectl;

  constructor(core: ClusterCore, faults: ClusterFaults, kubectl: Kubectl) {
    this.#core = core;
    this.#faults = faults;
    this.#kubectl = kubectl;
  }

  /** Repairs the node when the provider would, unless the failure has ended by then. */
  schedule(node: number, failure: NodeFailure): void {
    const { model, network, observer } = this.#core;
    const repair = repairOf(model, node);
    const { name, centre = -1 } = model.topology.nodes[node] ?? {};
    if (repair === undefined) return;
    const { action, afterUs, provider } = repair;
    const attempt = (): void => {
      if (!failure.isActive()) return;
      if (!network.isCentrePowered(centre)) {
        this.#kubectl.wait(afterUs, attempt);
        return;
      }
      // A replacement begins with a termination, which works even then.
      if (action === "restart" && this.#core.provider?.faultAt(node) !== undefined) {
        this.#core.provider.relaunch(node, attempt, { kind: "constant", value: 0 });
        return;
      }
      observer.condition(`repair/${node}`, {
        of: `node/${name}`,
        condition: "nodeRepair",
        cause: null,
        amount: 1,
        unit: "nodes",
        detail: action,
        facts: { repair: { provider, action } },
      });
      observer.condition(`repair/${node}`, undefined);
      if (action === "replace") this.#replace(node);
      failure.end();
    };
    this.#kubectl.wait(afterUs, attempt);
  }

  #replace(node: number): void {
    const { model, noise } = this.#core;
    const target = { kind: "node", node } as const;
    this.#faults.terminateInstances(target, 0);
    // The new instance reuses the name of the old one, which would bring back the data of its local volumes.
    if (hasLocalVolume(model, node) || hasProvisionedVolume(this.#core, node)) return;
    this.#kubectl.wait(noise.us("node-repairs", model.kubelet.bootUs), () =>
      this.#faults.replaceInstances(target),
    );
  }
}

/** Returns undefined if nothing repairs the node. `afterUs` counts from its failure. */
export function repairOf(model: Model, node: number) {
  const { labels } = model.topology.nodes[node] ?? {};
  if (model.provider === undefined || labels === undefined || locationOfNode(model, node) >= 0)
    return undefined;
  const { title, repair } = repairerOfNode(labels, model.provider);
  if (repair === undefined) return undefined;
  const detectionUs = repair.startsAtNotReady
    ? model.controlPlane.controllerManager.nodeMonitorGracePeriodUs
    : 0;
  return { provider: title, action: repair.action, afterUs: detectionUs + repair.after.us };
}

/** An upper bound on the time from a repair until the node is back. */
export function longestBootUs({ kubelet }: Model): Micros {
  return Math.ceil(quantile(kubelet.bootUs, 0.999));
}

/** Whether a pod has had a claim on the node whose class keeps the data on that node alone. */
function hasProvisionedVolume({ model, store }: ClusterCore, node: number): boolean {
  const table = VolumeTable.of(model.objects);
  return store.pods
    .flatMap((pod) => (pod.node === node ? classedClaimsOf(pod, pod.template.spec, table) : []))
    .flatMap(({ className = "" }) => table.storageClass(className) ?? [])
    .some(({ provisioner, isOnNodeOfPod }) => isNodeLocal(provisioner) || isOnNodeOfPod);
}

function hasLocalVolume({ topology, objects }: Model, node: number): boolean {
  const hostname = topology.nodes[node]?.labels[LABEL_HOSTNAME] ?? "";
  return objects.some(
    (volume) =>
      volume.kind === "PersistentVolume" &&
      volume.nodeAffinity?.some(({ matchExpressions }) =>
        matchExpressions.some(({ operator, values }) => operator === "In" && values.includes(hostname)),
      ),
  );
}
