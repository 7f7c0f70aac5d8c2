/**
 * Rehearses the loss of a site and its repair, with the steps of the scenario's runbooks that move pods or primaries.
 *
 * For example, all four pods of `web` are replaced in centre far while the city is down, and stay there. If the way back waits
 * for the city's nodes and restarts `web`, its new pods are spread again. If it restarts `web` before the nodes are Ready,
 * the new pods are in far too. scenario/compile/site-repairs.ts decides which steps come before that moment.
 */

import { nodeNamesOf } from "../../cluster/failures/failure-targets.js";
import type { ActorStep, SiteRepair } from "../../cluster/model/manual-actions.js";
import { shuffled } from "../../engine/random.js";
import type { Node } from "../../kube/api/nodes.js";
import { unreachableToleratedUs } from "../../kube/rules/taint-eviction.js";
import { subjectOf } from "../../kube/rules/workload-kinds.js";
import { Displacement, fateOnFailedNode } from "../displacement.js";
import type { Rehearsal } from "./rehearsal.js";
import { rollOut } from "./rollouts.js";
import type { ReplacedPod } from "./started-cluster.js";

export function loseAndRepairSite(rehearsal: Rehearsal, repair: SiteRepair): void {
  const { centres, notReadyForUs = Infinity } = repair;
  const site = new LostSite(rehearsal, nodesIn(rehearsal, centres));
  const lost = shuffled(rehearsal.replicasOn(nodesIn(rehearsal, centres)), rehearsal.random);
  const isReplaced = (replica: ReplacedPod): boolean => {
    const pod = rehearsal.podOf(replica);
    const isEvicted = unreachableToleratedUs(pod.spec.tolerations) < notReadyForUs;
    return isEvicted && fateOnFailedNode(pod, () => undefined) === "replaced";
  };
  rehearsal.failOver(lost);
  site.setDown(true);
  rehearsal.replace(lost.filter(isReplaced));
  for (const step of repair.whileDown) site.perform(step);
  site.setDown(false);
  for (const step of repair.afterRepair) site.perform(step);
  site.uncordonAll();
  rehearsal.repair = repair;
}

class LostSite {
  readonly #rehearsal: Rehearsal;
  /** As they were before the loss. */
  readonly #nodes: readonly Node[];
  readonly #names: readonly string[];
  readonly #cordoned = new Set<string>();
  #isDown = false;

  constructor(rehearsal: Rehearsal, names: readonly string[]) {
    this.#rehearsal = rehearsal;
    this.#nodes = rehearsal.cluster.nodes;
    this.#names = names;
  }

  setDown(isDown: boolean): void {
    this.#isDown = isDown;
    this.#updateNodes();
  }

  /** A sample is only a placement, and its trial has no cordoned node. */
  uncordonAll(): void {
    this.#cordoned.clear();
    this.#updateNodes();
  }

  perform(step: ActorStep): void {
    const rehearsal = this.#rehearsal;
    const { workloads, model } = rehearsal.started;
    switch (step.kind) {
      case "rolloutRestart": {
        const rolling = model.objects.filter(
          (object) => !("updateStrategy" in object && object.updateStrategy === "OnDelete"),
        );
        for (const { kind, ...metadata } of step.workloads) {
          const subject = subjectOf({ kind, metadata });
          const workload = workloads.find(({ name }) => name === subject);
          // A StatefulSet waits for its pods on the lost nodes.
          const waits = this.#isDown && kind === "StatefulSet";
          if (workload && !waits && rolling.some((object) => subjectOf(object) === subject))
            rollOut(rehearsal, workload);
        }
        return;
      }
      case "deletePods": {
        const nodes = step.in
          ? nodesIn(rehearsal, step.in)
          : this.#nodes.map(({ metadata }) => metadata.name);
        const isNamed = ({ workload, key }: ReplacedPod): boolean =>
          step.of === workload || step.of === `pod/${key}`;
        this.#replace(rehearsal.replicasOn(nodes).filter(isNamed), step.force);
        return;
      }
      case "cordon":
      case "uncordon":
      case "drain":
      case "outOfService":
      case "deleteNode": {
        const nodes =
          step.nodes === "observed"
            ? this.#names
            : step.nodes.flatMap((target) => nodeNamesOf(model.topology, target));
        this.#performOnNodes(
          step.kind,
          nodes.filter((name) => rehearsal.cluster.node(name)),
        );
        return;
      }
      case "promoteReplica":
      case "forceQuorum":
      case "switchover":
        rehearsal.movePrimary(step.of, step.centres);
        return;
      default:
        // No other step moves a pod or a primary for good.
        return;
    }
  }

  #performOnNodes(kind: ActorStep["kind"], names: readonly string[]): void {
    const isForced = kind === "outOfService" || kind === "deleteNode";
    if (!isForced) {
      for (const name of names) {
        if (kind === "uncordon") this.#cordoned.delete(name);
        else this.#cordoned.add(name);
      }
      this.#updateNodes();
    }
    const replicas = this.#rehearsal.replicasOn(names);
    if (isForced) this.#replace(replicas, true);
    else if (kind === "drain")
      this.#replace(
        replicas.filter(({ isEvictable }) => isEvictable),
        false,
      );
  }

  /** A StatefulSet replaces a pod of a lost node only if its deletion is forced. */
  #replace(replicas: readonly ReplacedPod[], isForced: boolean): void {
    const rehearsal = this.#rehearsal;
    const isStuck = (replica: ReplacedPod): boolean =>
      this.#isDown &&
      this.#names.includes(rehearsal.nodeOf(replica) ?? "") &&
      fateOnFailedNode(rehearsal.podOf(replica), () => undefined) === "statefulSet";
    const replaced = replicas.filter((replica) => isForced || !isStuck(replica));
    rehearsal.failOver(replaced);
    rehearsal.replace(replaced);
  }

  #updateNodes(): void {
    const { cluster } = this.#rehearsal;
    for (const node of this.#nodes) {
      const { name } = node.metadata;
      if (this.#isDown && this.#names.includes(name)) new Displacement(cluster).markUnreachable(node);
      else if (this.#cordoned.has(name)) new Displacement(cluster).drain(node, []);
      else if (cluster.node(name) !== node) cluster.replaceNode(node);
    }
    this.#rehearsal.schedule();
  }
}

function nodesIn({ started, cluster }: Rehearsal, centres: readonly number[]): string[] {
  return started.model.topology.nodes.flatMap(({ name, centre }) =>
    centres.includes(centre) && cluster.node(name) ? name : [],
  );
}
