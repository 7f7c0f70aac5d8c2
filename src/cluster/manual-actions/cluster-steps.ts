/** Carries out the steps of runbooks that use the API, the etcd or the machines of one cluster. */

import { present } from "../../base/assert.js";
import type { FailureTarget } from "../../base/failures/targets.js";
import type { CauseName } from "../../base/metrics/conditions.js";
import type { StepWith } from "../../base/step-kinds.js";
import type { NodeGroups } from "../autoscaling/node-groups.js";
import type { Reconfiguration } from "../component.js";
import type { ClusterCore } from "../core.js";
import { nodesOf, podKey, resolveTargets } from "../failures/failure-targets.js";
import { whenLaunched } from "../failures/provider-api.js";
import type { ActorStep } from "../model/manual-actions.js";
import type { Model } from "../model/model.js";
import type { Instances } from "../nodes/instances.js";
import type { PodRecord } from "../store/records.js";
import { findScaleTarget, type ScaleTarget } from "../store/scale-targets.js";
import { type ClaimDeletions, sharesClaims } from "../volumes/claim-deletions.js";
import type { Etcdctl } from "./etcdctl.js";
import type { Kubectl } from "./kubectl.js";
import type { NodeUpgrades } from "./node-upgrades.js";
import type { StepDone } from "./runbook-log.js";
import type { Triggering } from "./triggers.js";

type ClusterStep = Exclude<ActorStep, { readonly kind: StepWith<"shared"> | "waitUntil" }>;

interface ClusterTools {
  readonly kubectl: Kubectl;
  readonly etcdctl: Etcdctl;
  readonly upgrades: NodeUpgrades;
  readonly groups: NodeGroups | undefined;
  readonly instances: Pick<Instances, "deliver" | "exists">;
  readonly claims: ClaimDeletions;
  /** Writes the control-plane components' configuration files and asks their processes to exit. */
  readonly reconfigure: (settings: Reconfiguration) => void;
}

export class ClusterSteps {
  readonly #core: ClusterCore;
  readonly #tools: ClusterTools;

  constructor(core: ClusterCore, tools: ClusterTools) {
    this.#core = core;
    this.#tools = tools;
  }

  /** `name` is that of the actor. */
  perform(name: string, step: ClusterStep, triggering: Triggering, done: StepDone): void {
    const { kubectl, etcdctl, upgrades } = this.#tools;
    const next = (): void => done();
    switch (step.kind) {
      case "addNodes":
        whenLaunched(
          this.#core,
          step.added[0] ?? -1,
          () => done(this.#addNodes(step.centre, step.added)),
          step.takesUs,
        );
        return;
      case "reconfigure":
        this.#tools.reconfigure(step);
        next();
        return;
      case "scale":
        kubectl.scale(this.#workloadOf(step.workload, step), step.replicas, next);
        return;
      case "scaleUp":
        inParallel(
          step.sizes,
          (size, done) => kubectl.scale(this.#workloadOf(size.workload, size), size.replicas, done),
          next,
        );
        return;
      case "rolloutUndo":
        kubectl.undoRollout(this.#workloadOf(step.workload ?? "Deployment", step).id, next);
        return;
      case "rolloutRestart":
        inParallel(step.workloads, (workload, done) => kubectl.restartRollout(workload, done), next);
        return;
      case "forceNewCluster":
        etcdctl.forceNewCluster(step.member, name, done);
        return;
      case "fenceEtcd":
        etcdctl.fence(step.members);
        next();
        return;
      case "backup":
        etcdctl.backUp(step.member);
        next();
        return;
      case "deleteKeys":
      case "compact":
      case "defragment":
      case "disarm":
        etcdctl.maintain(step, next);
        return;
      case "restore":
        etcdctl.restore(step.members, name, done);
        return;
      case "addMember":
      case "promote":
      case "removeMember": {
        const request = requestOf(step.kind);
        const change = (member: number, done: () => void) => etcdctl.change({ ...request, member }, done);
        if (step.member === "all") inTurn(votersOf(this.#core.model), change, next);
        else inParallel(step.member === "observed" ? triggering.members : [step.member], change, next);
        return;
      }
      case "upgrade":
        upgrades.run(step.nodes === "observed" ? triggering.nodes : this.#nodesOf(step.nodes), step, next);
        return;
      case "deletePods":
        inParallel(
          this.#podsOf(step.of, triggering).filter((pod) => step.in?.includes(this.#centreOf(pod)) ?? true),
          (pod, done) => {
            if (step.claims) this.#tools.claims.deleteWith(pod);
            kubectl.deletePod(pod, step.force, done);
          },
          next,
        );
        return;
      default:
        inParallel(
          step.nodes === "observed" ? triggering.nodes : this.#nodesOf(step.nodes),
          (node, done) => {
            if (step.kind === "drain") kubectl.drain(node, done);
            else if (step.kind === "deleteNode") this.#deleteNode(node, done);
            else if (step.kind === "cordon" || step.kind === "uncordon") {
              kubectl.cordon(node, step.kind === "cordon", done);
            } else kubectl.outOfService(node, step.kind === "outOfService", done);
          },
          next,
        );
    }
  }

  #addNodes(centre: number, nodes: readonly number[]): CauseName | undefined {
    const { instances } = this.#tools;
    if (!this.#core.network.isCentrePowered(centre)) return "centreDown";
    for (const node of nodes) if (!instances.exists(node)) instances.deliver(node);
    return undefined;
  }

  #deleteNode(node: number, done: () => void): void {
    if (!this.#core.store.node(node).exists) done();
    else
      this.#tools.kubectl.deleteNode(node, () => {
        this.#tools.groups?.nodeDeleted(node);
        done();
      });
  }

  #nodesOf(targets: readonly FailureTarget[]): number[] {
    const { model, store } = this.#core;
    return resolveTargets(targets, store.livePods).flatMap((target) => nodesOf(model.topology, target));
  }

  /** Returns the pods of a workload, a single pod by name, or the pods that triggered the actor. */
  #podsOf(of: string | undefined, triggering: Triggering): readonly PodRecord[] {
    if (of === undefined) {
      const { store } = this.#core;
      return triggering.pods.length > 0
        ? triggering.pods
        : triggering.nodes.flatMap((node) => [...store.node(node).pods]);
    }
    return [...this.#core.store.livePods].filter((pod) => pod.workload === of || podKey(pod) === of);
  }

  /** A Pending pod belongs where the last one with its claims was bound. */
  #centreOf(pod: PodRecord): number {
    const { store, model } = this.#core;
    const bound = pod.node >= 0 ? pod : store.pods.findLast((one) => one.node >= 0 && sharesClaims(one, pod));
    return model.topology.nodes[bound?.node ?? -1]?.centre ?? -1;
  }

  #workloadOf(kind: string, metadata: { readonly namespace: string; readonly name: string }): ScaleTarget {
    return present(
      findScaleTarget(this.#core.store, kind, metadata),
      "a manual action names a workload of the model",
    );
  }
}

function requestOf(kind: "addMember" | "promote" | "removeMember") {
  if (kind === "addMember") return { type: "memberAdd", isLearner: false } as const;
  return { type: kind === "promote" ? "memberPromote" : "memberRemove" } as const;
}

function votersOf({ controlPlane: { etcd } }: Model): number[] {
  return etcd.members.flatMap(({ isLearner }, member) => (isLearner ? [] : member));
}

function inTurn(
  [first, ...rest]: readonly number[],
  each: (item: number, done: () => void) => void,
  done: () => void,
): void {
  if (first === undefined) done();
  else each(first, () => inTurn(rest, each, done));
}

/** Runs `each` for all items in parallel, and calls `done` when all have finished. */
function inParallel<Item>(
  items: readonly Item[],
  each: (item: Item, done: () => void) => void,
  done: () => void,
): void {
  let remaining = items.length;
  if (remaining === 0) done();
  for (const item of items) {
    each(item, () => {
      if (--remaining === 0) done();
    });
  }
}
