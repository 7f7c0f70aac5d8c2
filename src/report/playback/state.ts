/**
 * The state of the cluster at one time of a playback.
 *
 * A state is computed by applying all changes up to its time, which takes a few milliseconds for the largest
 * recording. A playing map asks for many times at which little has changed, so the parts of the previous state that
 * are still current are reused.
 */
import type { SchedulerReason } from "../../base/metrics/pending-reasons.ts";
import {
  type Changes,
  type NodeState,
  type PodPhase,
  type PodState,
  type States,
  tablesOf,
} from "../../base/playback/recording.ts";
import { clusterIds, subjectIn } from "./clusters.ts";
import type { Period, Playback, PlaybackCause } from "./playback.ts";

export type ClusterState = { readonly [Table in keyof States]: TableState<States[Table]> } & {
  readonly playback: Playback;
  readonly seconds: number;
  readonly placement: PodsByNode;
  /** The largest group comes first. */
  readonly pending: readonly PendingGroup[];
};

export interface PendingGroup {
  readonly reason: string;
  readonly reasons: readonly SchedulerReason[];
  readonly pods: readonly number[];
}

export const NOT_TRIED = "Not yet tried by the scheduler";

const latestStates = new WeakMap<Playback, ClusterState>();

export function stateAt(playback: Playback, seconds: number): ClusterState {
  const before = latestStates.get(playback);
  if (before?.seconds === seconds) return before;
  // The changes of the warm-up are recorded at its end.
  const until = Math.max(seconds, playback.startSeconds);
  const tableAt = <Table extends keyof States>(name: Table, size: number): TableState<States[Table]> => {
    const changes: Changes<States[Table]> = tablesOf(playback)[name];
    const applied = countUpTo(changes.seconds, until);
    const old = before?.[name] as TableState<States[Table]> | undefined;
    return old?.applied === applied ? old : new TableState(changes, size, applied);
  };
  const clusterCount = clusterIds(playback).length;
  const pods = tableAt("pods", playback.pods.name.length);
  const nodes = tableAt("nodes", playback.nodes.name.length);
  const placement =
    before?.pods === pods && before.nodes === nodes
      ? before.placement
      : new PodsByNode(playback, pods, nodes);
  const state = {
    playback,
    seconds,
    centres: tableAt("centres", playback.centres.length),
    links: tableAt("links", playback.links.length),
    nodes,
    pods,
    workloads: tableAt("workloads", playback.workloads.length * clusterCount),
    services: tableAt("services", playback.services.length),
    applications: tableAt("applications", playback.applications.length),
    stores: tableAt("stores", playback.stores?.length ?? 0),
    processes: tableAt("processes", playback.processes.length),
    etcd: tableAt("etcd", clusterCount),
    traffic: tableAt("traffic", 1),
    placement,
    pending: placement.pending,
  };
  latestStates.set(playback, state);
  return state;
}

export function isBound({ phase }: PodState): boolean {
  return phase !== "gone" && phase !== "pending";
}

export function podPhase({ pods, nodes, playback }: ClusterState, pod: number): PodPhase {
  return actualPhase(pods.of(pod), nodes, playback.pods.node[pod] ?? -1);
}

/** A pod on an isolated node keeps running, but no request reaches it. */
function actualPhase({ phase }: PodState, nodes: TableState<NodeState>, node: number): PodPhase {
  return phase === "ready" && nodes.of(node).machine === "isolated" ? "unresponsive" : phase;
}

/** Returns the cause that fails the most requests at this time. */
export function mainCause({ causes }: Playback, seconds: number): PlaybackCause | undefined {
  return causes.find((cause) => isDuring(cause, seconds));
}

export function isDuring({ from, to }: Period, seconds: number): boolean {
  return from <= seconds && (to === null || seconds < to);
}

/** The state of all subjects of a table after its first `applied` changes. */
export class TableState<State> {
  readonly applied: number;
  readonly #changes: Changes<State>;
  /** The row of each subject's latest change, or -1. */
  readonly #rows: Int32Array;

  constructor(changes: Changes<State>, size: number, applied: number) {
    this.applied = applied;
    this.#changes = changes;
    this.#rows = new Int32Array(size).fill(-1);
    for (let row = 0; row < applied; row++) this.#rows[changes.subject[row] as number] = row;
  }

  of(subject: number): State {
    const row = this.#rows[subject] ?? -1;
    return this.#changes.states[row < 0 ? 0 : (this.#changes.state[row] as number)] as State;
  }

  /** Returns the states that the subject has taken so far, after `fromSeconds`. */
  history(subject: number, fromSeconds: number): State[] {
    const { states, seconds, subject: subjects, state } = this.#changes;
    return state
      .slice(0, this.applied)
      .filter((_, row) => subjects[row] === subject && (seconds[row] as number) > fromSeconds)
      .map((index) => states[index] as State);
  }

  /** Returns the time of the subject's latest change, or undefined if it has not changed yet. */
  since(subject: number): number | undefined {
    return this.#changes.seconds[this.#rows[subject] ?? -1];
  }
}

/** Which pods are on each node, what they request, and which pods have no node. */
export class PodsByNode {
  readonly pending: readonly PendingGroup[];
  /** The number of pods that have a node but have not been Ready yet. */
  readonly starting: number;
  /** For each workload of each cluster ({@link subjectIn}), the number of pods that are Ready and respond. */
  readonly serving: Int32Array;
  /** Likewise, the number of pods that exist and are not Terminating. */
  readonly active: Int32Array;
  /** For each node, whether one of its pods has stopped serving without being deleted. */
  readonly hasFailedPod: Uint8Array;
  readonly #playback: Playback;
  readonly #states: TableState<PodState>;
  /** It is built on first use, because the map of a large cluster does not show single pods. */
  #podsOn: ReadonlyMap<number, number[]> | undefined;
  /** One entry for each node and resource. */
  readonly #requested: Float64Array;

  constructor(playback: Playback, states: TableState<PodState>, nodeStates: TableState<NodeState>) {
    const { pods, nodes, resources, amounts } = playback;
    const width = resources.length;
    const waiting: number[] = [];
    let starting = 0;
    this.#playback = playback;
    this.serving = new Int32Array(playback.workloads.length * clusterIds(playback).length);
    this.active = new Int32Array(this.serving.length);
    this.hasFailedPod = new Uint8Array(nodes.name.length);
    this.#states = states;
    this.#requested = new Float64Array(nodes.name.length * width);
    for (let pod = 0; pod < pods.node.length; pod++) {
      const node = pods.node[pod] as number;
      const workload = subjectIn(playback, pods.workload[pod] as number, pods.cluster?.[pod] ?? 0);
      const phase = actualPhase(states.of(pod), nodeStates, node);
      if (phase === "gone") continue;
      if (phase !== "terminating") (this.active[workload] as number)++;
      if (phase === "starting") starting++;
      if (phase === "ready") (this.serving[workload] as number)++;
      if (phase === "unresponsive" || phase === "notReady") this.hasFailedPod[node] = 1;
      if (phase === "pending") {
        waiting.push(pod);
        continue;
      }
      const requests = amounts[pods.requests[pod] as number] as readonly number[];

      for (let resource = 0; resource < width; resource++)
        (this.#requested[node * width + resource] as number) += requests[resource] as number;
    }
    this.starting = starting;
    this.pending = [...Map.groupBy(waiting, (pod) => states.of(pod).reason ?? NOT_TRIED)]
      .map(([reason, group]) => ({ reason, reasons: states.of(group[0] ?? 0).reasons ?? [], pods: group }))
      .sort((a, b) => b.pods.length - a.pods.length);
  }

  podsOn(node: number): readonly number[] {
    const nodes = this.#playback.pods.node;
    this.#podsOn ??= Map.groupBy(nodes.keys(), (pod) =>
      isBound(this.#states.of(pod)) ? (nodes[pod] ?? -1) : -1,
    );
    return this.#podsOn.get(node) ?? [];
  }

  requested(node: number, resource: number): number {
    return this.#requested[node * this.#playback.resources.length + resource] ?? 0;
  }

  allocatable(node: number, resource: number): number {
    const { amounts, nodes } = this.#playback;
    return amounts[nodes.allocatable[node] ?? -1]?.[resource] ?? 0;
  }

  /** Returns the requested fraction of a resource on these nodes, or undefined if they do not offer it. */
  fill(nodes: readonly number[], resource: number): number | undefined {
    let [requested, allocatable] = [0, 0];
    for (const node of nodes) {
      requested += this.requested(node, resource);
      allocatable += this.allocatable(node, resource);
    }
    return allocatable === 0 ? undefined : requested / allocatable;
  }
}

/** Returns how many of the ascending values are at most `limit`. */
function countUpTo(ascending: readonly number[], limit: number): number {
  let [from, to] = [0, ascending.length];
  while (from < to) {
    const middle = (from + to) >> 1;
    if ((ascending[middle] as number) <= limit) from = middle + 1;
    else to = middle;
  }
  return from;
}

/** Wraps a function of a playback so that it is computed once for each playback. */
export function oncePerPlayback<Value>(
  compute: (playback: Playback) => Value,
): (playback: Playback) => Value {
  const values = new WeakMap<Playback, Value>();
  return (playback) => values.getOrInsertComputed(playback, compute);
}
