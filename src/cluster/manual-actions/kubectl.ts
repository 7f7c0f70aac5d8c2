/**
 * What people and their tools do to the API by hand. Each deed is repeated until the API has taken it, and then calls
 * `done`; a drain waits as `kubectl drain` does.
 */

import { type Micros, SECOND } from "../../base/units/time.js";
import { SlotTable } from "../../engine/slots.js";
import { TAINT_OUT_OF_SERVICE } from "../../kube/api/well-known.js";
import { firstCentreWithApi } from "../api-servers/api-access.js";
import { isDrained, keptByBudgets } from "../controllers/pod-disruption-budget.js";
import type { ApiClient, ClusterCore, RequestOutcome } from "../core.js";
import type { ConditionFact } from "../observer.js";
import type { PodRecord } from "../store/records.js";
import type { ScaleTarget } from "../store/scale-targets.js";
import type { ApiWrite } from "../store/writes.js";

/** A request that got no answer is typed again after this; assumed. */
const RETRY_US = SECOND;
/** kubectl drain tries an eviction that a budget refuses again after 5 s, and looks each second whether pods are gone. */
const EVICTION_RETRY_US = 5 * SECOND;
const LOOK_US = SECOND;

/** So many pods are named. */
const NAMES_MAX = 3;

const OUT_OF_SERVICE = { key: TAINT_OUT_OF_SERVICE, value: "nodeshutdown", effect: "NoExecute" } as const;

type Done = () => void;

export class Kubectl {
  readonly #core: ClusterCore;
  readonly #client: ApiClient;
  readonly #waiting = new SlotTable<Done>();
  /** By node: the number of its last drain, so that one that was called off stops. */
  readonly #drains = new Map<number, number>();
  #turns = 0;

  constructor(core: ClusterCore) {
    this.#core = core;
    this.#client = core.api.client("people", () => firstCentreWithApi(core), 0, 0);
  }

  readonly handlers = {
    "people-wait": (_: number, slot: number) => this.#waiting.take(slot)(),
  };

  /** Who works by hand is told apart from the rest of the cluster: they connect anew each time. */
  #tellOfAccess(isLost: boolean): void {
    const { observer, api, model } = this.#core;
    const served = model.topology.centres.filter(({ id }) => api.attached(id) >= 0);
    const isOpen = served.some(({ id }) => api.acceptsConnections(id));
    const fact: ConditionFact = {
      of: "people",
      condition: "noAccess",
      cause: isOpen ? null : served.length > 0 ? "expired" : "noApi",
      amount: 1,
      unit: "times",
      detail: "",
    };
    observer.condition("people/access", isLost ? fact : undefined);
  }

  /** Calls `then` after so long. */
  wait(us: Micros, then: Done): void {
    const { sim } = this.#core;
    sim.after(us, sim.kinds["people-wait"], 0, this.#waiting.put(then));
  }

  cordon(node: number, unschedulable: boolean, done: Done): void {
    if (!unschedulable) {
      this.#drains.delete(node);
      this.#core.observer.condition(`drain/${node}`, undefined);
    }
    this.#insist({ type: "nodeUnschedulable", node, unschedulable }, done);
  }

  outOfService(node: number, marked: boolean, done: Done): void {
    const [add, remove] = marked ? [[OUT_OF_SERVICE], []] : [[], [OUT_OF_SERVICE]];
    this.#insist({ type: "nodeTaints", node, add, remove }, done);
  }

  scale({ kind, id }: ScaleTarget, replicas: number, done: Done): void {
    this.#insist({ type: "scale", kind, id, replicas }, done);
  }

  /** kubectl rollout undo; repeated, it does not go back a second time. */
  undoRollout(deployment: number, done: Done): void {
    const from = this.#core.store.deployment(deployment).revision;
    this.#insist({ type: "undoRollout", deployment, from }, done);
  }

  /** `force`: with a grace period of 0, which takes the object off at once, whatever its node does. */
  deletePod(pod: PodRecord, force: boolean, done: Done): void {
    const gracePeriodUs = force ? 0 : pod.template.spec.terminationGracePeriodSeconds * SECOND;
    this.#insist({ type: "deletePod", pod: pod.id, gracePeriodUs }, done);
  }

  /** Cordons the node, evicts its pods and calls `done` when they are gone. Uncordoning the node cancels the drain. */
  drain(node: number, done: Done): void {
    const turn = ++this.#turns;
    this.#drains.set(node, turn);
    const goesOn = (): boolean => this.#drains.get(node) === turn;
    this.#tellOfDrain(node, new Set());
    const cordoned = (): void => {
      const pods = [...this.#core.store.node(node).pods].filter(isDrained);
      const { observer, model } = this.#core;
      const name = `drain/${model.topology.nodes[node]?.name}`;
      const refused = new Set<PodRecord>();
      const keep = (pod: PodRecord): void => {
        for (const other of refused) if (other.removed || other.deletingUs >= 0) refused.delete(other);
        refused.add(pod);
        observer.actor(name, `${pod.name} kept by its budget`);
        this.#tellOfDrain(node, refused);
      };
      // Who asks whether drains end wants to know it of an empty node, too: its pods may stand elsewhere tomorrow.
      if (pods.length === 0) this.#tellOfDrain(node, new Set(keptByBudgets(this.#core.store)));
      for (const pod of pods) this.#evict(pod, goesOn, keep);
      this.#untilGone(pods, goesOn, () => {
        observer.actor(name, "done");
        observer.condition(`drain/${node}`, undefined);
        done();
      });
    };
    this.#insist({ type: "nodeUnschedulable", node, unschedulable: true }, cordoned, goesOn);
  }

  /** How a drain stands, for who reads the results; `refused`: what it cannot get rid of, or could not, were it there. */
  #tellOfDrain(node: number, refused: ReadonlySet<PodRecord>): void {
    const { observer, model } = this.#core;
    const names = [...refused].map(({ namespace, name }) => `${namespace}/${name}`);
    const fact: ConditionFact = {
      of: `node/${model.topology.nodes[node]?.name}`,
      condition: "drain",
      cause: names.length === 0 ? null : "budget",
      amount: names.length,
      unit: "pods",
      detail: names.slice(0, NAMES_MAX).join(", "),
    };
    observer.condition(`drain/${node}`, fact);
  }

  /** `keep` hears the first time that a budget refuses. */
  #evict(pod: PodRecord, goesOn: () => boolean, keep: (pod: PodRecord) => void, kept = false): void {
    if (pod.removed || pod.deletingUs >= 0 || !goesOn()) return;
    this.#client.submit({ type: "evictPod", pod: pod.id }, (outcome) => {
      if (outcome === "ok" || outcome === "notFound") return;
      const refused = outcome === "conflict";
      if (refused && !kept) keep(pod);
      this.wait(EVICTION_RETRY_US, () => this.#evict(pod, goesOn, keep, kept || refused));
    });
  }

  #untilGone(pods: readonly PodRecord[], goesOn: () => boolean, done: Done): void {
    if (!goesOn()) return;
    const left = pods.filter(({ removed }) => !removed);
    if (left.length === 0) done();
    else this.wait(LOOK_US, () => this.#untilGone(left, goesOn, done));
  }

  /** `wanted`: what was called off meanwhile is not repeated. */
  #insist(operation: ApiWrite, done: Done, wanted: () => boolean = () => true): void {
    if (!wanted()) return;
    this.#client.submit(operation, (outcome: RequestOutcome) => {
      const isLost = outcome === "unavailable" || outcome === "timeout";
      this.#tellOfAccess(isLost);
      if (isLost) this.wait(RETRY_US, () => this.#insist(operation, done, wanted));
      else done();
    });
  }
}
