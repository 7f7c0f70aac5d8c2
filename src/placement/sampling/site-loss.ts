/**
 * Rehearses the loss of a site and its repair, with the steps of the scenario's runbooks that move pods or primaries.
 *
 * For example, all four pods of `web` are replaced in centre far while the city is down, and stay there. If the way back waits
 * for the city's nodes and restarts `web`, its new pods are spread again. If it restarts `web` before the nodes are Ready,
 * the new pods are in far too. simulated-repairs.ts finds out which steps run, and which nodes are back by then.
 */

import { placeText, termFor } from "../../base/topology-terms.ts";
import { isDeepEqual } from "../../base/units/plain-data.ts";
import { nodeNamesOf } from "../../cluster/failures/failure-targets.ts";
import type { ActorStep } from "../../cluster/model/manual-actions.ts";
import { shuffled } from "../../engine/random.ts";
import type { Node } from "../../kube/api/nodes.ts";
import { unreachableToleratedUs } from "../../kube/rules/taint-eviction.ts";
import { subjectOf } from "../../kube/rules/workload-kinds.ts";
import type { ReopeningStep, RepairedSite } from "../../outages/placement-kinds.ts";
import { Displacement, fateOnFailedNode } from "../displacement.ts";
import type { Rehearsal } from "./rehearsal.ts";
import { rollOut } from "./rollouts.ts";
import type { SimulatedRepair } from "./simulated-repairs.ts";
import type { ReplacedPod } from "./started-cluster.ts";

export function loseAndRepairSite(rehearsal: Rehearsal, repair: SimulatedRepair): void {
  const { centres, notReadyForUs } = repair;
  const site = new LostSite(rehearsal, nodesIn(rehearsal, centres));
  const lost = shuffled(rehearsal.replicasOn(nodesIn(rehearsal, centres)), rehearsal.random);
  const isReplaced = (replica: ReplacedPod): boolean => {
    const pod = rehearsal.podOf(replica);
    const isEvicted = unreachableToleratedUs(pod.spec.tolerations) < notReadyForUs;
    return isEvicted && fateOnFailedNode(pod, () => undefined) === "replaced";
  };
  rehearsal.failOver(lost);
  site.setDown(nodesIn(rehearsal, centres));
  rehearsal.replace(lost.filter(isReplaced));
  for (const { step, down } of repair.steps) {
    site.setDown(down);
    site.perform(step);
  }
  site.setDown([]);
  rehearsal.repair = repairedSiteOf(repair, site, rehearsal);
  site.reopenAll();
}

function repairedSiteOf(repair: SimulatedRepair, lost: LostSite, { started }: Rehearsal): RepairedSite {
  const { site, cluster, runbook, steps } = repair;
  const restarted = steps.flatMap(({ step, down }) =>
    step.kind === "rolloutRestart" && down.length === 0
      ? step.workloads.map(({ kind, ...metadata }) => subjectOf({ kind, metadata }))
      : [],
  );
  const { forgottenSteps } = lost;
  return {
    site,
    place: placeText(termFor("site", started.model.terms), site),
    ...(cluster !== undefined && { cluster }),
    ...(runbook !== undefined && { runbook }),
    ...(restarted.length > 0 && { restarted }),
    ...(forgottenSteps.length > 0 && { forgottenSteps }),
  };
}

class LostSite {
  readonly #rehearsal: Rehearsal;
  /** As they were before the loss. */
  readonly #nodes: readonly Node[];
  readonly #names: readonly string[];
  readonly #cordoned = new Set<string>();
  readonly #outOfService = new Set<string>();
  #down: readonly string[] = [];

  constructor(rehearsal: Rehearsal, names: readonly string[]) {
    this.#rehearsal = rehearsal;
    this.#nodes = rehearsal.cluster.nodes;
    this.#names = names;
  }

  get forgottenSteps(): ReopeningStep[] {
    const hasAny = (closed: ReadonlySet<string>): boolean => this.#names.some((name) => closed.has(name));
    return [
      ...(hasAny(this.#outOfService) ? (["inService"] as const) : []),
      ...(hasAny(this.#cordoned) ? (["uncordon"] as const) : []),
    ];
  }

  setDown(names: readonly string[]): void {
    if (isDeepEqual(names, this.#down)) return;
    this.#down = names;
    this.#updateNodes();
  }

  /** A sample is only a placement, and its trial has no node that is cordoned or out of service. */
  reopenAll(): void {
    this.#cordoned.clear();
    this.#outOfService.clear();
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
          const waits = this.#down.length > 0 && kind === "StatefulSet";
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
      case "inService":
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
        // No other step moves a pod or a primary permanently.
        return;
    }
  }

  #performOnNodes(kind: ActorStep["kind"], names: readonly string[]): void {
    const isForced = kind === "outOfService" || kind === "deleteNode";
    for (const name of names) {
      if (kind === "cordon" || kind === "drain") this.#cordoned.add(name);
      else if (kind === "uncordon") this.#cordoned.delete(name);
      else if (kind === "outOfService") this.#outOfService.add(name);
      else if (kind === "inService") this.#outOfService.delete(name);
    }
    this.#updateNodes();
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
      this.#down.includes(rehearsal.nodeOf(replica) ?? "") &&
      fateOnFailedNode(rehearsal.podOf(replica), () => undefined) === "statefulSet";
    const replaced = replicas.filter((replica) => isForced || !isStuck(replica));
    rehearsal.failOver(replaced);
    rehearsal.replace(replaced);
  }

  #updateNodes(): void {
    const { cluster } = this.#rehearsal;
    for (const node of this.#nodes) {
      const { name } = node.metadata;
      if (this.#down.includes(name)) new Displacement(cluster).markUnreachable(node);
      else if (this.#cordoned.has(name) || this.#outOfService.has(name))
        new Displacement(cluster).drain(node, []);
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
