/**
 * Evaluates the `when` conditions of actors. An object, such as a NotReady node, triggers an actor again only after it
 * has stopped matching in between.
 */
import { present } from "../../base/assert.ts";
import type { Micros } from "../../base/units/time.ts";
import { centreWithApi } from "../api-servers/api-access.ts";
import type { ClusterCore } from "../core.ts";
import type { ActorModel } from "../model/manual-actions.ts";
import type { PodRecord } from "../store/records.ts";
import type { Monitoring } from "./monitoring.ts";

/** The objects that triggered an actor. */
export interface Triggering {
  readonly nodes: readonly number[];
  readonly pods: readonly PodRecord[];
  /** The ids of etcd members. */
  readonly members: readonly number[];
}

export const NO_OBJECTS: Triggering = { nodes: [], pods: [], members: [] };

const NO_MEMBER = -1;

interface Match {
  readonly sinceUs: Micros;
  acted: boolean;
}

/** The trigger of one actor. */
export class Trigger {
  /** When the objects that triggered the actor last began to match. */
  sinceUs: Micros = 0;
  readonly #core: ClusterCore;
  readonly #monitoring: Monitoring;
  readonly #model: ActorModel["trigger"];
  /** The objects that matched at the last poll, by id. */
  readonly #matches = new Map<number, Match>();

  constructor(core: ClusterCore, monitoring: Monitoring, model: ActorModel["trigger"]) {
    this.#core = core;
    this.#monitoring = monitoring;
    this.#model = model;
  }

  /** Whether an object matches, and will trigger the actor unless that changes. */
  get isPending(): boolean {
    return [...this.#matches.values()].some(({ acted }) => !acted);
  }

  /** Returns the objects that trigger the actor now, or undefined if it is not triggered. */
  poll(): Triggering | undefined {
    const { sim, store, model } = this.#core;
    const trigger = this.#model;
    if (trigger.kind === "at") return undefined;
    if (trigger.kind === "outage") {
      // Each outage is an object of its own, identified by its start.
      const id = this.#monitoring.sinceUs(trigger.state);
      // The pods that start during the warm-up have in reality been running for a long time.
      if (id === 0 && trigger.state.kind === "serviceDown" && sim.now < model.warmUpUs) return undefined;
      const due = this.#due(id === undefined ? [] : [{ id }], (outage) => outage.id, trigger.forUs);
      return due && NO_OBJECTS;
    }
    if (trigger.kind === "noEtcdLeader" || trigger.kind === "etcdMemberDown") {
      const due = this.#due(this.#matchingMembers(trigger.kind), () => sim.now, trigger.forUs);
      return due && { ...NO_OBJECTS, members: due.flatMap(({ id }) => (id === NO_MEMBER ? [] : id)) };
    }
    if (trigger.kind === "etcdNoSpace") {
      const alarms = this.#core.etcd.isFull ? [{ id: NO_MEMBER }] : [];
      return this.#due(alarms, () => sim.now, trigger.forUs) && NO_OBJECTS;
    }
    // The remaining triggers need the API.
    if (centreWithApi(this.#core) < 0) return undefined;
    if (trigger.kind === "nodeNotReady") {
      const notReady = store.nodes.filter(({ exists, ready }) => exists && ready !== "True");
      const due = this.#due(notReady, () => sim.now, trigger.forUs);
      return due && { ...NO_OBJECTS, nodes: due.map(({ id }) => id) };
    }
    if (trigger.kind === "rolloutFailed") {
      const failed = store.deployments.filter(
        ({ workload, progress }) =>
          workload === trigger.of && progress?.reason === "ProgressDeadlineExceeded",
      );
      return this.#due(failed, () => sim.now, 0) && NO_OBJECTS;
    }
    const pods = [...store.livePods].filter(({ node, deletingUs }) =>
      trigger.kind === "podTerminating" ? deletingUs >= 0 : node < 0,
    );
    const since = (pod: PodRecord): Micros =>
      trigger.kind === "podTerminating" ? pod.deletingUs : pod.createdUs;
    const due = this.#due(pods, since, trigger.forUs);
    if (due === undefined) return undefined;
    const nodes = [...new Set(due.map(({ node }) => node))].filter((node) => node >= 0);
    return { ...NO_OBJECTS, nodes, pods: due };
  }

  /**
   * Returns the etcd members that match the trigger. For `etcdMemberDown`, these are the voters that are
   * down. For `noEtcdLeader`, it is a single placeholder entry while etcd has no leader.
   */
  #matchingMembers(kind: "noEtcdLeader" | "etcdMemberDown"): { readonly id: number }[] {
    const { etcd } = this.#core;
    if (kind === "noEtcdLeader") return etcd.leader() < 0 ? [{ id: NO_MEMBER }] : [];
    const down = etcd.voters().filter((member) => !etcd.memberUp(member));
    return down.map((id) => ({ id }));
  }

  /** Returns the objects that have matched for `forUs` and have not been acted on yet, if there are any. */
  #due<Item extends { readonly id: number }>(
    items: readonly Item[],
    since: (item: Item) => Micros,
    forUs: Micros,
  ): Item[] | undefined {
    const known = this.#matches;
    const ids = new Set(items.map(({ id }) => id));
    for (const id of known.keys()) if (!ids.has(id)) known.delete(id);
    const due = items.filter((item) => {
      const match = known.getOrInsertComputed(item.id, () => ({ sinceUs: since(item), acted: false }));
      if (match.acted || this.#core.sim.now - match.sinceUs < forUs) return false;
      match.acted = true;
      return true;
    });
    const [first] = due;
    if (first === undefined) return undefined;
    this.sinceUs = present(known.get(first.id), "an object that is due has matched").sinceUs;
    return due;
  }
}
