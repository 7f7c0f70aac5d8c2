/**
 * Changes a Node's taints as the node lifecycle controller does (AddOrUpdateTaintOnNode and
 * RemoveTaintOffNode in pkg/controller). It reads the Node from the watch cache, patches it with a resource
 * version precondition, and retries with a fresh read after a conflict. Conflicts come from the controller's
 * own workers, which write a node's condition, NoSchedule taint and NoExecute taint within milliseconds of
 * each other.
 */

import { MILLISECOND, type Micros } from "../../base/units/time.ts";
import { SlotTable } from "../../engine/slots.ts";
import type { Taint } from "../../kube/api/tolerations.ts";
import type { ApiClient, ClusterCore } from "../core.ts";

/** Five attempts, 100 to 200 ms apart (UpdateTaintBackoff). */
const TRIES = 5;
const BACKOFF_US = 100 * MILLISECOND;

interface Patch {
  readonly node: number;
  readonly add: readonly Taint[];
  readonly remove: readonly Taint[];
  readonly done: (ok: boolean) => void;
  tries: number;
}

export class TaintPatcher {
  readonly #core: ClusterCore;
  readonly #client: ApiClient;
  readonly #waiting = new SlotTable<Patch>();
  #generation = 0;

  constructor(core: ClusterCore, client: ApiClient) {
    this.#core = core;
    this.#client = client;
  }

  /** Patches the node's taints. `done` receives whether the patch eventually succeeded. */
  patch(
    node: number,
    change: { readonly add?: readonly Taint[]; readonly remove?: readonly Taint[] },
    done: (ok: boolean) => void,
  ): void {
    this.#try({ node, add: change.add ?? [], remove: change.remove ?? [], done, tries: 0 });
  }

  /** Cancels pending retries when the controller's process ends. */
  stop(): void {
    this.#generation++;
  }

  /** Handles the `taint-retry` event. */
  retry(generation: number, slot: number): void {
    const patch = this.#waiting.take(slot);
    if (generation === this.#generation) this.#try(patch);
  }

  #try(patch: Patch): void {
    const read =
      patch.tries++ === 0 ? ({ type: "noop", cached: true } as const) : ({ type: "noop" } as const);
    this.#client.submit(read, (outcome) => {
      if (outcome !== "ok") {
        patch.done(false);
        return;
      }
      const { node, add, remove } = patch;
      const ifVersion = this.#core.store.nodeVersion(node);
      this.#client.submit({ type: "nodeTaints", node, add, remove, ifVersion }, (written) => {
        if (written === "conflict" && patch.tries < TRIES) this.#scheduleRetry(patch);
        else patch.done(written === "ok");
      });
    });
  }

  #scheduleRetry(patch: Patch): void {
    const { sim, noise } = this.#core;
    const wait: Micros = BACKOFF_US + Math.floor(noise.uniform("taint-retry") * BACKOFF_US);
    // The handle is the detail, because it can exceed the range of a subject (`SUBJECTS_PER_PROCESS`).
    sim.after(wait, sim.kinds["taint-retry"], this.#generation, this.#waiting.put(patch));
  }
}
