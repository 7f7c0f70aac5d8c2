/** Node objects in the store: their creation and deletion, conditions, taints and resource versions. */
import type { Taint } from "../../kube/api/tolerations.ts";
import { TAINT_NOT_READY } from "../../kube/api/well-known.ts";
import { hasTaint } from "../nodes/node-taints.ts";
import type { ChangeLog } from "./changes.ts";
import type { NodeReady, NodeRecord, Writable } from "./records.ts";
import { recordAt, type StoreTables } from "./tables.ts";
import type { ApplyOutcome } from "./writes.ts";

const NOT_READY_NO_SCHEDULE: Taint = {
  key: TAINT_NOT_READY,
  value: "",
  effect: "NoSchedule",
};

export class NodeStorage {
  readonly #tables: StoreTables;
  readonly #log: ChangeLog;
  /** The resource version of each Node, which every write increments. Undefined before the first write. */
  readonly versions: number[] = [];

  constructor(tables: StoreTables, log: ChangeLog) {
    this.#tables = tables;
    this.#log = log;
  }

  /**
   * Creates the Node. The TaintNodesByCondition admission plugin gives every new Node the not-ready taint.
   */
  create(id: number): ApplyOutcome {
    const node = this.#node(id);
    if (node.exists) return "conflict";
    node.exists = true;
    node.ready = "True";
    node.taints = [...node.taints, NOT_READY_NO_SCHEDULE];
    this.touch(id);
    this.#log.append({ type: "nodeAdded", node: id });
    this.#log.append({ type: "nodeReady", node: id, ready: "True" });
    return "ok";
  }

  /** Deletes the Node and resets its taints and its cordon, in case it registers again. */
  delete(id: number): ApplyOutcome {
    const node = this.#node(id);
    if (!node.exists) return "notFound";
    node.exists = false;
    node.ready = "Unknown";
    node.memoryPressure = false;
    node.diskPressure = false;
    node.taints = node.ownTaints;
    node.unschedulable = false;
    this.touch(id);
    this.#log.append({ type: "nodeRemoved", node: id });
    return "ok";
  }

  /** Implements `kubectl cordon` and `kubectl uncordon`. */
  setUnschedulable(id: number, unschedulable: boolean): ApplyOutcome {
    const node = this.#node(id);
    if (!node.exists) return "notFound";
    if (node.unschedulable === unschedulable) return "ok";
    node.unschedulable = unschedulable;
    this.touch(id);
    this.#log.append({ type: "nodeTaints", node: id });
    return "ok";
  }

  /** A pressure condition that is undefined keeps its value. If `ready` is Unknown, both are cleared in any case. */
  setConditions(
    id: number,
    ready: NodeReady,
    reported: { readonly memoryPressure?: boolean; readonly diskPressure?: boolean },
  ): ApplyOutcome {
    const node = this.#node(id);
    if (!node.exists) return "notFound";
    const { memoryPressure, diskPressure } = node;
    node.memoryPressure = ready !== "Unknown" && (reported.memoryPressure ?? memoryPressure);
    node.diskPressure = ready !== "Unknown" && (reported.diskPressure ?? diskPressure);
    const isReadySame = node.ready === ready;
    if (isReadySame && node.memoryPressure === memoryPressure && node.diskPressure === diskPressure)
      return "ok";
    node.ready = ready;
    this.touch(id);
    this.#log.append(isReadySame ? { type: "nodeTaints", node: id } : { type: "nodeReady", node: id, ready });
    return "ok";
  }

  changeTaints(id: number, add: readonly Taint[], remove: readonly Taint[]): ApplyOutcome {
    const node = this.#node(id);
    if (!node.exists) return "notFound";
    const kept = node.taints.filter((taint) => !hasTaint(remove, taint));
    const added = add.filter((taint) => !hasTaint(kept, taint));
    if (kept.length === node.taints.length && added.length === 0) return "ok";
    node.taints = [...kept, ...added];
    this.touch(id);
    this.#log.append({ type: "nodeTaints", node: id });
    return "ok";
  }

  /** Increments the Node's resource version. */
  touch(id: number): ApplyOutcome {
    this.versions[id] = (this.versions[id] ?? 0) + 1;
    return "ok";
  }

  #node(id: number): Writable<NodeRecord> {
    return recordAt(this.#tables.nodes, id, "node");
  }
}
