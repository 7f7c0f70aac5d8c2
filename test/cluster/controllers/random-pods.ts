/** One workload's pods in a store, to which anything happens that the API allows, restores included. */

import { type Micros, SECOND } from "../../../src/base/units/time.js";
import { StoreHistory } from "../../../src/cluster/store/history.js";
import type { PodController, PodRecord } from "../../../src/cluster/store/records.js";
import type { ClusterStore } from "../../../src/cluster/store/store.js";
import type { ApiWrite } from "../../../src/cluster/store/writes.js";
import { RandomStreams } from "../../../src/engine/random.js";
import type { KubernetesObject } from "../../../src/kube/api/objects.js";
import { Harness, podTemplate } from "../workload-harness.js";

/** Nodes, and ordinals. */
export const PLACES = 8;

/** Picks one, by the seed's stream. */
export type Pick = <T>(...of: readonly T[]) => T;

export class RandomPods {
  readonly store: ClusterStore;
  now: Micros = 0;
  readonly #chance;
  readonly #history: StoreHistory;
  readonly #owner: PodController;
  #restores = 0;

  constructor(seed: number, kind: PodController["kind"], workload: (pick: Pick) => KubernetesObject) {
    this.#chance = new RandomStreams(`pods/${seed}`).stream("steps");
    const gates = seed % 2 === 0 ? ({ maxUnavailableStatefulSet: true } as const) : {};
    const { store, model } = new Harness({ objects: [workload(this.pick)], nodes: [PLACES], ...gates });
    this.store = store;
    this.#history = new StoreHistory(model);
    this.#owner = { kind, id: 0 };
  }

  readonly pick: Pick = (...of) => of[this.below(of.length)] as (typeof of)[number];

  below(bound: number): number {
    return this.#chance.below(bound);
  }

  write(write: ApiWrite): void {
    if (this.store.apply(write, this.now) === "ok") this.#history.add(write, this.now);
  }

  create(place: number, revision: number): void {
    const onlyNode = this.#owner.kind === "DaemonSet" ? place : -1;
    const named = { namespace: "shop", name: `pod-${place}`, workload: "one", template: podTemplate("one") };
    const placed = { owner: this.#owner, ordinal: place, incarnation: 0, revision, onlyNode };
    this.write({ type: "createPod", pod: { ...named, ...placed, durationUs: Number.POSITIVE_INFINITY } });
  }

  delete({ id }: PodRecord): void {
    this.write({ type: "deletePod", pod: id, gracePeriodUs: 30 * SECOND });
  }

  /** etcd is restored to how it was so many writes ago. */
  goBack(writes: number): void {
    this.#history.rollBack(
      this.store,
      Math.max(0, this.#history.length - writes),
      new Set([0, 2, 4]),
      this.now,
    );
  }

  /** Time passes, most pods get on as they should, and one thing happens. `revision`: the workload's. */
  step(revision: number): void {
    this.now += this.pick(0, SECOND, 2 * SECOND);
    for (const pod of [...this.store.livePods]) if (this.below(3) > 0) this.#getOn(pod);
    const pod = this.pick(...this.store.livePods, undefined);
    const what = this.below(40);
    if (what < 2) this.create(this.below(PLACES), this.pick(revision, revision, 1));
    else if (what === 2 && this.#restores++ % 2 === 1 && this.#restores < 5) this.goBack(this.below(30));
    else if (pod === undefined) return;
    else if (what < 5) this.delete(pod);
    else if (what < 7)
      this.write({ type: "podStatus", pod: pod.id, phase: this.pick("Failed", "Succeeded") });
    else if (what < 14) this.write({ type: "podStatus", pod: pod.id, ready: false });
  }

  #getOn({ id, node, ordinal, deletingUs, ready }: PodRecord): void {
    if (deletingUs >= 0) this.write({ type: "removePod", pod: id });
    else if (node < 0) this.write({ type: "bindPod", pod: id, node: ordinal % PLACES });
    else if (!ready) this.write({ type: "podStatus", pod: id, phase: "Running", ready: true });
  }
}
