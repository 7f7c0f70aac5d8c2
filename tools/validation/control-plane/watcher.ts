/** Watches a simulated cluster and logs its API changes in the timeline format of the recordings. */

import { MILLISECOND } from "../../../src/base/units/time.ts";
import type { Cluster } from "../../../src/cluster/cluster.ts";
import type { PodRecord } from "../../../src/cluster/store/records.ts";
import type { ApiChange } from "../../../src/cluster/store/writes.ts";
import { NODE_TAINT_PREFIX } from "../../../src/kube/api/well-known.ts";
import type { TimelineRow } from "./recording.ts";

/**
 * Returns a timeline that logs each API change at the time it is stored, without watch latency or outages.
 * The array grows during the run.
 */
export function everyRow(cluster: Cluster): readonly TimelineRow[] {
  const watcher = new Watcher(cluster);
  for (const change of cluster.store.changes) watcher.observe(change);
  cluster.store.listen((change) => watcher.observe(change));
  return watcher.rows;
}

/**
 * Logs the changes that watchers in `centre` receive from this point on. The returned array grows during the
 * run.
 */
export function watchRows(cluster: Cluster, centre = 0): readonly TimelineRow[] {
  const watcher = new Watcher(cluster);
  cluster.api.onDispatch((where, change) => {
    if (where === centre) watcher.observe(change);
  });
  return watcher.rows;
}

/** Converts API changes to timeline rows by comparing them with the previously observed state. */
class Watcher {
  readonly rows: TimelineRow[] = [];
  readonly #cluster: Cluster;
  readonly #taints = new Map<number, ReadonlySet<string>>();
  readonly #ready = new Set<number>();
  readonly #phases = new Map<number, string>();
  readonly #endpoints = new Set<number>();

  constructor(cluster: Cluster) {
    this.#cluster = cluster;
  }

  observe(change: ApiChange): void {
    switch (change.type) {
      case "nodeAdded":
        this.#addRow("node", this.#nodeName(change.node), "created");
        this.#taintsOf(change.node);
        break;
      case "nodeRemoved":
        this.#addRow("node", this.#nodeName(change.node), "gone");
        break;
      case "nodeReady":
        this.#addRow("node", this.#nodeName(change.node), `Ready=${change.ready}`);
        break;
      case "nodeTaints":
        this.#taintsOf(change.node);
        break;
      case "podAdded":
        this.#addRow("pod", change.pod.name, "created");
        break;
      case "podBound":
        this.#addRow("pod", change.pod.name, "bound", this.#nodeName(change.pod.node));
        break;
      case "podNominated":
        this.#addRow("pod", change.pod.name, "nominated", this.#nodeName(change.pod.nominatedNode));
        break;
      case "podStatus":
        this.#status(change.pod);
        break;
      case "podDeleting":
        if (change.pod.disruptionReason !== "")
          this.#addRow("pod", change.pod.name, `disruption=${change.pod.disruptionReason}`);
        this.#addRow("pod", change.pod.name, "deleting", { node: this.#nodeName(change.pod.node) });
        break;
      case "podRemoved":
        this.#addRow("pod", change.pod.name, "gone");
        break;
      case "endpoints":
        this.#endpointsOf(change.pods);
        break;
      default:
        break;
    }
  }

  #taintsOf(node: number): void {
    const { taints } = this.#cluster.store.node(node);
    const now = new Set(taints.map(({ key, effect }) => `${key.replace(NODE_TAINT_PREFIX, "")}:${effect}`));
    const before = this.#taints.get(node) ?? new Set<string>();
    for (const taint of before) if (!now.has(taint)) this.#addRow("taint", this.#nodeName(node), `-${taint}`);
    for (const taint of now) if (!before.has(taint)) this.#addRow("taint", this.#nodeName(node), `+${taint}`);
    this.#taints.set(node, now);
  }

  #status({ id, name, phase, ready, node }: PodRecord): void {
    if (this.#phases.get(id) !== phase) this.#addRow("pod", name, `phase=${phase}`);
    this.#phases.set(id, phase);
    if (this.#ready.has(id) === ready) return;
    if (ready) this.#ready.add(id);
    else this.#ready.delete(id);
    this.#addRow("pod", name, ready ? "ready" : "notready", { node: this.#nodeName(node) });
  }

  #endpointsOf(pods: readonly number[]): void {
    const now = new Set(pods);
    for (const pod of [...this.#endpoints]) {
      if (now.has(pod)) continue;
      this.#endpoints.delete(pod);
      this.#addRow("ep", this.#cluster.store.pod(pod).name, "---");
    }
    for (const pod of now) {
      if (this.#endpoints.has(pod)) continue;
      this.#endpoints.add(pod);
      this.#addRow("ep", this.#cluster.store.pod(pod).name, "RS-");
    }
  }

  #addRow(kind: string, name: string, what: string, detail?: unknown): void {
    this.rows.push({ ms: this.#cluster.sim.now / MILLISECOND, kind, name, what, detail });
  }

  #nodeName(node: number): string {
    return this.#cluster.core.model.topology.nodes[node]?.name ?? "";
  }
}
