/**
 * Tracks what a DaemonSet has to do on each node. A node is evaluated again only when its pods or its
 * eligibility have changed.
 */

import type { Micros } from "../../base/units/time.ts";
import { intOrPercentText } from "../../kube/api/int-or-percent.ts";
import type { PodSpec } from "../../kube/api/pods.ts";
import { isTerminal } from "../../kube/api/pods.ts";
import { type DaemonEligibility, daemonEligibility, NOT_ELIGIBLE } from "../../kube/rules/daemon-pods.ts";
import type { NodePredicate } from "../../policies/framework/node-selector.ts";
import type { Model } from "../model/model.ts";
import type { DaemonSetRecord, PodRecord } from "../store/records.ts";
import type { ClusterStore } from "../store/store.ts";
import {
  maySurge,
  surplusOfSurge,
  type UpdateMark,
  type UpdateStep,
  updateMarksOf,
  updateStep,
} from "./daemon-set-update.ts";
import { Marks } from "./marks.ts";
import type { PodSlots } from "./pod-slots.ts";
import { isTerminating } from "./pods.ts";
import { type SyncWait, waitForPod } from "./sync-result.ts";

/** `affinity` is the compiled nodeSelector and required node affinity of `spec`. */
export function eligibilityOf(
  model: Model,
  store: ClusterStore,
  node: number,
  spec: PodSpec,
  affinity: NodePredicate | undefined,
): DaemonEligibility {
  const machine = model.topology.nodes[node];
  const { taints, unschedulable, exists } = store.node(node);
  if (machine === undefined || !exists) return NOT_ELIGIBLE;
  const info = { id: node, name: machine.name, labels: machine.labels, taints, unschedulable, images: [] };
  return daemonEligibility(spec, info, affinity?.(info) ?? true);
}

/**
 * Tracks which nodes lack a pod of one DaemonSet, have a surplus pod, or need an update. An instance lasts
 * for one leader's term. When a node's eligibility changes, the caller must call `PodSlots.touch` for the
 * node so that it is evaluated again.
 */
export class DaemonSetNodes {
  readonly #store: ClusterStore;
  readonly #set: DaemonSetRecord;
  readonly #slots: PodSlots;
  readonly #eligibility: (node: number) => DaemonEligibility;
  readonly #byNode = new Marks<"wanted" | "missing" | "surplus">();
  /**
   * The rolling update state of each node. A node is keyed by the id of its oldest pod, because a rolling
   * update processes the nodes in that order.
   */
  readonly #byAge = new Marks<UpdateMark>();
  /** The id of the DaemonSet's oldest pod on each node. */
  readonly #oldest = new Map<number, number>();
  /** The DaemonSet revision for which the node states in `#byNode` and `#byAge` were computed. */
  #revision: number;

  constructor(
    store: ClusterStore,
    set: DaemonSetRecord,
    slots: PodSlots,
    eligibility: (node: number) => DaemonEligibility,
  ) {
    this.#store = store;
    this.#set = set;
    this.#slots = slots;
    this.#eligibility = eligibility;
    this.#revision = set.revision;
    for (const { id } of store.nodes) slots.touch(id);
  }

  /**
   * Returns the nodes that lack a pod and the pods that should be deleted, at most `limit` of each
   * (podsShouldBeOnNode).
   */
  manage(now: Micros, limit: number): { missing: number[]; surplus: PodRecord[] } {
    this.#markChanged(now);
    const surplusNodes = this.#byNode.with("surplus").lowest(limit);
    return {
      missing: this.#byNode.with("missing").lowest(limit),
      surplus: surplusNodes.flatMap((node) => this.#surplusOn(node, now)).slice(0, limit),
    };
  }

  /** Returns the next step of a rolling update, with at most `limit` creations and `limit` deletions. */
  update(now: Micros, limit: number): UpdateStep {
    this.#markChanged(now);
    const podsWith = (oldest: number) => this.#slots.on(this.#store.pod(oldest).onlyNode);
    return updateStep(this.#set, this.#byAge, podsWith, {
      wanted: this.#byNode.with("wanted").size,
      limit,
    });
  }

  /** Returns the wait for the latest node to use up `maxSurge` or `maxUnavailable`, as of the last call of `manage`. */
  wait(): SyncWait | undefined {
    const [surging] = this.#byAge.with("surging").highest(1, 0);
    const oldest = surging ?? this.#byAge.with("down").highest(1, 0)[0];
    if (oldest === undefined) return undefined;
    const wait = waitForPod(this.#set, this.#slots.on(this.#store.pod(oldest).onlyNode).at(-1));
    if (surging === undefined || !maySurge(this.#set)) return wait;
    const value = intOrPercentText(this.#set.maxUnavailable);
    return { ...wait, zeroMaxUnavailable: { value, replicas: this.#byNode.with("wanted").size } };
  }

  #markChanged(now: Micros): void {
    if (this.#revision !== this.#set.revision) this.#slots.touchAll();
    this.#revision = this.#set.revision;
    for (const node of this.#slots.takeChanged(now)) this.#mark(node, now);
  }

  #mark(node: number, now: Micros): void {
    const pods = this.#slots.on(node);
    const { run } = this.#eligibility(node);
    const marks: ("wanted" | "missing" | "surplus")[] = run ? ["wanted"] : [];
    if (run && pods.length === 0) marks.push("missing");
    if (this.#surplusOn(node, now).length > 0) marks.push("surplus");
    this.#byNode.set(node, marks);

    const before = this.#oldest.get(node);
    const oldest = pods[0]?.id;
    if (before !== undefined && before !== oldest) this.#byAge.set(before, []);
    if (oldest === undefined) return;
    this.#oldest.set(node, oldest);
    this.#byAge.set(oldest, updateMarksOf(this.#set, pods, run, now));
  }

  #surplusOn(node: number, now: Micros): PodRecord[] {
    const pods = this.#slots.on(node);
    const { keep } = this.#eligibility(node);
    const surging = maySurge(this.#set);
    const surplus: PodRecord[] = [];
    let kept = 0;
    for (const pod of pods) {
      if (isTerminating(pod)) continue;
      if (!keep || isTerminal(pod) || (kept > 0 && !surging)) surplus.push(pod);
      else kept++;
    }
    if (surging && keep) surplus.push(...surplusOfSurge(this.#set, pods, now));
    return surplus;
  }
}
