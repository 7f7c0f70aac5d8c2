/** Applies random operations that the API allows, including etcd restores, to the pods of one workload. */

import { type Micros, SECOND } from "../../../src/base/units/time.ts";
import { StoreHistory } from "../../../src/cluster/store/history.ts";
import type { PodController, PodRecord } from "../../../src/cluster/store/records.ts";
import type { ClusterStore } from "../../../src/cluster/store/store.ts";
import type { ApiWrite } from "../../../src/cluster/store/writes.ts";
import { RandomStreams } from "../../../src/engine/random.ts";
import type { KubernetesObject } from "../../../src/kube/api/objects.ts";
import { Harness, podTemplate } from "../workload-harness.ts";

/** The number of nodes, which is also the number of pod ordinals that the random operations use. */
export const SLOTS = 8;

/** Picks one of its arguments at random. */
export type Pick = <T>(...of: readonly T[]) => T;

export class RandomPods {
  readonly store: ClusterStore;
  now: Micros = 0;
  readonly #random;
  readonly #history: StoreHistory;
  readonly #owner: PodController;
  #restores = 0;

  constructor(seed: number, kind: PodController["kind"], workload: (pick: Pick) => KubernetesObject) {
    this.#random = new RandomStreams(`pods/${seed}`).stream("steps");
    const gates = seed % 2 === 0 ? ({ maxUnavailableStatefulSet: true } as const) : {};
    const { store, model } = new Harness({ objects: [workload(this.pick)], nodes: [SLOTS], ...gates });
    this.store = store;
    this.#history = new StoreHistory(model);
    this.#owner = { kind, id: 0 };
  }

  readonly pick: Pick = (...of) => of[this.below(of.length)] as (typeof of)[number];

  below(bound: number): number {
    return this.#random.below(bound);
  }

  write(write: ApiWrite): void {
    if (this.store.apply(write, this.now) === "ok") this.#history.add(write, this.now);
  }

  create(slot: number, revision: number): void {
    const onlyNode = this.#owner.kind === "DaemonSet" ? slot : -1;
    const named = { namespace: "shop", name: `pod-${slot}`, workload: "one", template: podTemplate("one") };
    const placed = { owner: this.#owner, ordinal: slot, incarnation: 0, revision, onlyNode };
    this.write({ type: "createPod", pod: { ...named, ...placed, durationUs: Number.POSITIVE_INFINITY } });
  }

  delete({ id }: PodRecord): void {
    this.write({ type: "deletePod", pod: id, gracePeriodUs: 30 * SECOND });
  }

  /** Simulates an etcd restore that undoes the last `writes` API writes. */
  rollBack(writes: number): void {
    this.#history.rollBack(
      this.store,
      Math.max(0, this.#history.length - writes),
      new Set([0, 2, 4]),
      this.now,
    );
  }

  /**
   * Advances time, lets most pods progress normally, and applies one random operation. `revision` is the
   * workload's current revision.
   */
  step(revision: number): void {
    this.now += this.pick(0, SECOND, 2 * SECOND);
    for (const pod of [...this.store.livePods]) if (this.below(3) > 0) this.#progress(pod);
    const pod = this.pick(...this.store.livePods, undefined);
    const choice = this.below(40);
    if (choice < 2) this.create(this.below(SLOTS), this.pick(revision, revision, 1));
    else if (choice === 2 && this.#restores++ % 2 === 1 && this.#restores < 5) this.rollBack(this.below(30));
    else if (pod === undefined) return;
    else if (choice < 5) this.delete(pod);
    else if (choice < 7)
      this.write({ type: "podStatus", pod: pod.id, phase: this.pick("Failed", "Succeeded") });
    else if (choice < 14) this.write({ type: "podStatus", pod: pod.id, ready: false });
  }

  #progress({ id, node, ordinal, deletingUs, ready }: PodRecord): void {
    if (deletingUs >= 0) this.write({ type: "removePod", pod: id });
    else if (node < 0) this.write({ type: "bindPod", pod: id, node: ordinal % SLOTS });
    else if (!ready) this.write({ type: "podStatus", pod: id, phase: "Running", ready: true });
  }
}
