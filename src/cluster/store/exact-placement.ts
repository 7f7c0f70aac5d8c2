/**
 * Gives the nodes of `workload.placement[].exact` to the pods of each workload, until the first failure begins.
 * It also gives the pods of an `updated` DaemonSet their age.
 */
import type { Micros } from "../../base/units/time.ts";
import type { Model } from "../model/model.ts";
import type { PodRecord } from "./records.ts";

export class ExactPlacement {
  /** The running pods of a snapshot that start on another node. The scheduler has yet to check them. */
  readonly moved: PodRecord[] = [];
  readonly #model: Model;
  readonly #podOf: (id: number) => PodRecord;
  readonly #named: ReadonlySet<number>;
  /** For each workload, the id of the pod that has each entry of its list. */
  #holders = new Map<string, number[]>();
  /** By pod id. */
  #nodes = new Map<number, number>();
  #endedUs: Micros = Infinity;

  constructor(model: Model, podOf: (id: number) => PodRecord) {
    this.#model = model;
    this.#podOf = podOf;
    this.#named = new Set([...(model.exactPlacement?.values() ?? [])].flat());
  }

  takeOver(warm: ExactPlacement): void {
    this.#holders = new Map([...warm.#holders].map(([workload, pods]) => [workload, [...pods]]));
    this.#nodes = new Map(warm.#nodes);
  }

  end(nowUs: Micros): void {
    this.#endedUs = Math.min(this.#endedUs, nowUs);
  }

  /**
   * Returns the start time by which preemption ranks a pod. That of an updated DaemonSet is younger than all others until the
   * first failure begins, and older than the replacements that the failure causes.
   */
  startTimeUs({ workload }: PodRecord, boundUs: Micros): Micros {
    if (this.#model.updatedDaemonSets?.includes(workload) !== true) return boundUs;
    return Math.max(boundUs, Math.min(this.#endedUs, Number.MAX_SAFE_INTEGER));
  }

  nodeOf({ id }: PodRecord): number | undefined {
    return this.#nodes.get(id);
  }

  /** Returns the node for a new pod, or undefined if it is scheduled as usual. */
  takeNode(pod: PodRecord): number | undefined {
    const nodes = this.#model.exactPlacement?.get(pod.workload);
    if (nodes === undefined || pod.onlyNode >= 0 || pod.createdUs >= this.#endedUs) return undefined;
    if (this.#nodes.has(pod.id)) return this.nodeOf(pod);
    const holders = this.#holders.get(pod.workload) ?? [];
    const index = nodes.findIndex(
      (_, nth) =>
        (pod.owner.kind !== "StatefulSet" || nth === pod.ordinal) && this.#isFree(holders[nth], pod),
    );
    const node = nodes[index];
    if (node === undefined) return undefined;
    holders[index] = pod.id;
    this.#holders.set(pod.workload, holders);
    this.#nodes.set(pod.id, node);
    return node;
  }

  /** The nodes of the pods that are still to come. During the warm-up, an autoscaler may raise `replicas`. */
  untakenNodes(workload: string, replicas: number, nowUs: Micros): number[] {
    const { exactPlacement, warmUpUs } = this.#model;
    if (this.#endedUs < Infinity) return [];
    const holders = this.#holders.get(workload);
    return (exactPlacement?.get(workload) ?? []).filter(
      (_, index) => holders?.[index] === undefined && (index < replicas || nowUs < warmUpUs),
    );
  }

  /** The ids of the pods that have got an entry of their list, with its node. */
  takenNodes(): [pod: number, node: number][] {
    return this.#endedUs < Infinity ? [] : [...this.#nodes];
  }

  /** Whether a node autoscaler must leave the node in place. */
  needsNode(node: number): boolean {
    return this.#endedUs === Infinity && this.#named.has(node);
  }

  /** Whether a scale-down deletes the other pods of the workload before this one. */
  keeps({ id }: PodRecord): boolean {
    return this.#endedUs === Infinity && this.#nodes.has(id);
  }

  /** An autoscaler can scale down and up again during the warm-up. A pod that is lost does not pass its node on. */
  #isFree(holder: number | undefined, { createdUs, revision }: PodRecord): boolean {
    if (holder === undefined) return true;
    const former = this.#podOf(holder);
    const isScaledAway = (former.deletingUs >= 0 || former.removed) && former.disruptionReason === "";
    return isScaledAway && former.revision === revision && createdUs < this.#model.warmUpUs;
  }
}
