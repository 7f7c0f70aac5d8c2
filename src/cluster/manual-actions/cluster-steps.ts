/** Carries out the steps of runbooks that use the API, the etcd or the machines of one cluster. */

import { present, unreachable } from "../../base/assert.ts";
import type { FailureTarget } from "../../base/failures/targets.ts";
import type { StepWith } from "../../base/step-kinds.ts";
import type { NodeGroups } from "../autoscaling/node-groups.ts";
import type { Reconfiguration } from "../component.ts";
import type { ClusterCore } from "../core.ts";
import { nodesOf, podKey, resolveTargets } from "../failures/failure-targets.ts";
import { whenLaunched } from "../failures/provider-api.ts";
import type { ActorStep } from "../model/manual-actions.ts";
import type { Model } from "../model/model.ts";
import type { Instances } from "../nodes/instances.ts";
import type { PodRecord } from "../store/records.ts";
import { findScaleTarget, type ScaleTarget } from "../store/scale-targets.ts";
import { type ClaimDeletions, sharesClaims } from "../volumes/claim-deletions.ts";
import type { Etcdctl } from "./etcdctl.ts";
import type { Kubectl } from "./kubectl.ts";
import type { NodeUpgrades } from "./node-upgrades.ts";
import {
  ACTED,
  actedIf,
  NOT_NEEDED,
  onAll,
  onEachInTurn,
  refused,
  type StepDone,
  type StepOutcome,
} from "./step-outcomes.ts";
import type { Triggering } from "./triggers.ts";

type ClusterStep = Exclude<ActorStep, { readonly kind: StepWith<"shared"> | "waitUntil" }>;
type NodeStep = Extract<ClusterStep, { readonly nodes: unknown }>;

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
    const { kubectl, etcdctl } = this.#tools;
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
        done(ACTED);
        return;
      case "scale":
        kubectl.scale(this.#workloadOf(step.workload, step), step.replicas, done);
        return;
      case "scaleUp":
        onAll(
          step.sizes,
          (size, done) => kubectl.scale(this.#workloadOf(size.workload, size), size.replicas, done),
          done,
        );
        return;
      case "rolloutUndo":
        kubectl.undoRollout(this.#workloadOf(step.workload ?? "Deployment", step).id, done);
        return;
      case "rolloutRestart":
        onAll(step.workloads, (workload, done) => kubectl.restartRollout(workload, done), done);
        return;
      case "forceNewCluster":
        etcdctl.forceNewCluster(step.member, name, done);
        return;
      case "fenceEtcd":
        done(etcdctl.fence(step.members));
        return;
      case "backup":
        done(etcdctl.backUp(step.member));
        return;
      case "deleteKeys":
      case "compact":
      case "defragment":
      case "disarm":
        etcdctl.maintain(step, done);
        return;
      case "restore":
        etcdctl.restore(step.members, name, done);
        return;
      case "addMember":
      case "promote":
      case "removeMember": {
        const request = requestOf(step.kind);
        const change = (member: number, done: StepDone) => etcdctl.change({ ...request, member }, done);
        if (step.member === "all") onEachInTurn(votersOf(this.#core.model), change, done);
        else if (step.member !== "observed") change(step.member, done);
        else if (triggering.members.length === 0) done(refused("noTarget"));
        else onAll(triggering.members, change, done);
        return;
      }
      case "deletePods":
        this.#deletePods(step, triggering, done);
        return;
      case "upgrade":
      case "drain":
      case "deleteNode":
      case "cordon":
      case "uncordon":
      case "outOfService":
      case "inService":
        this.#onNodes(step, triggering, done);
        return;
      default:
        unreachable(step);
    }
  }

  #addNodes(centre: number, nodes: readonly number[]): StepOutcome {
    const { instances } = this.#tools;
    if (!this.#core.network.isCentrePowered(centre)) return refused("centreDown");
    const absent = nodes.filter((node) => !instances.exists(node));
    for (const node of absent) instances.deliver(node);
    return actedIf(absent.length > 0);
  }

  /** The step is not needed for a place without nodes. It is refused if `nodeOf` or `observed` finds no node. */
  #onNodes(step: NodeStep, triggering: Triggering, done: StepDone): void {
    const { kubectl, upgrades } = this.#tools;
    const { kind, nodes: targets } = step;
    const nodes = targets === "observed" ? triggering.nodes : this.#nodesOf(targets);
    const onNode = (node: number, done: StepDone): void => {
      if (kind === "drain") kubectl.drain(node, done);
      else if (kind === "deleteNode") this.#deleteNode(node, done);
      else if (kind === "cordon" || kind === "uncordon") kubectl.cordon(node, kind === "cordon", done);
      else kubectl.outOfService(node, kind === "outOfService", done);
    };
    if (nodes.length === 0 && (targets === "observed" || targets.some(({ kind }) => kind === "nodeOf")))
      done(refused("noTarget"));
    else if (step.kind === "upgrade") upgrades.run(nodes, step, done);
    else onAll(nodes, onNode, done);
  }

  #deleteNode(node: number, done: StepDone): void {
    if (!this.#core.store.node(node).exists) done(NOT_NEEDED);
    else
      this.#tools.kubectl.deleteNode(node, (outcome) => {
        this.#tools.groups?.nodeDeleted(node);
        done(outcome);
      });
  }

  #nodesOf(targets: readonly FailureTarget[]): number[] {
    const { model, store } = this.#core;
    return resolveTargets(targets, store.livePods).flatMap((target) => nodesOf(model.topology, target));
  }

  #deletePods(
    step: Extract<ClusterStep, { kind: "deletePods" }>,
    triggering: Triggering,
    done: StepDone,
  ): void {
    const { kubectl, claims } = this.#tools;
    const all = this.#podsOf(step.of, triggering);
    // Claims are found through their pods, so those of a workload that was scaled to zero would stay.
    const lacksTarget =
      all.length === 0 &&
      (step.of === undefined ? triggering.nodes.length === 0 : step.claims && this.#hasClaimsLeft(step));
    const deletePod = (pod: PodRecord, done: StepDone): void => {
      if (step.claims) claims.deleteWith(pod);
      kubectl.deletePod(pod, step.force, (outcome) => done(step.claims ? ACTED : outcome));
    };
    if (lacksTarget) done(refused("noTarget"));
    else
      onAll(
        all.filter((pod) => this.#isIn(step.in, pod)),
        deletePod,
        done,
      );
  }

  #hasClaimsLeft({ of, in: centres }: Extract<ClusterStep, { kind: "deletePods" }>): boolean {
    return this.#core.store.pods.some(
      (pod) =>
        isNamed(pod, of) &&
        pod.node >= 0 &&
        this.#isIn(centres, pod) &&
        !this.#tools.claims.hasLostClaims(pod),
    );
  }

  /** Returns the pods of a workload, a single pod by name, or the pods that triggered the actor. */
  #podsOf(of: string | undefined, triggering: Triggering): readonly PodRecord[] {
    if (of === undefined) {
      const { store } = this.#core;
      return triggering.pods.length > 0
        ? triggering.pods
        : triggering.nodes.flatMap((node) => [...store.node(node).pods]);
    }
    return [...this.#core.store.livePods].filter((pod) => isNamed(pod, of));
  }

  /** A Pending pod belongs where the last one with its claims was bound. */
  #isIn(centres: readonly number[] | undefined, pod: PodRecord): boolean {
    if (centres === undefined) return true;
    const { store, model } = this.#core;
    const bound = pod.node >= 0 ? pod : store.pods.findLast((one) => one.node >= 0 && sharesClaims(one, pod));
    return centres.includes(model.topology.nodes[bound?.node ?? -1]?.centre ?? -1);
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

function isNamed(pod: PodRecord, name: string | undefined): boolean {
  return pod.workload === name || podKey(pod) === name;
}
