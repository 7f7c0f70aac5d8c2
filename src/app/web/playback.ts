/**
 * Prepares a run for replay: the state changes of its pods and nodes in order, and the cluster state at any
 * time. All times are in seconds.
 */

import type { FailureKindName } from "../../base/failures/failure-kinds.js";
import type { Replication } from "../../base/metrics/replication.js";
import { type TopologyTerms, termFor } from "../../base/topology-terms.js";
import { SECOND } from "../../base/units/time.js";
import type { FailureTarget, Model } from "../../cluster/model.js";
import type { NodePlace } from "../../report/node-place.js";

/**
 * The states of a pod in the replay, as the Kubernetes API reports them. `waiting` means not yet scheduled,
 * and `ending` means Terminating.
 */
export const POD = { gone: 0, waiting: 1, starting: 2, ready: 3, notReady: 4, ending: 5 } as const;
/** The states of a node in the API. */
export const NODE = { ready: 0, notReady: 1, unknown: 2, absent: 3 } as const;

/** An element of the map that the user can select. */
export interface MapElement {
  readonly kind: "centre" | "rack" | "node" | "link";
  readonly name: string;
}

export interface Playback {
  readonly terms: TopologyTerms | undefined;
  readonly endSeconds: number;
  readonly nodes: readonly NodePlace[];
  /** The kind and name of each workload by index, those with the most pods first. */
  readonly workloads: readonly string[];
  readonly pods: {
    readonly names: readonly string[];
    readonly workload: Uint16Array;
    /** The scheduler's last FailedScheduling message for each pod, or "". */
    readonly schedulerMessage: readonly string[];
  };
  readonly podSteps: {
    readonly at: Float64Array;
    readonly pod: Uint32Array;
    readonly state: Uint8Array;
    /**
     * The index of the node to which the pod is bound in this state change, or -1 if the change does not name
     * a node.
     */
    readonly node: Int32Array;
  };
  readonly nodeSteps: {
    readonly at: Float64Array;
    readonly node: Uint32Array;
    readonly state: Uint8Array;
  };
  readonly failures: readonly PlaybackFailure[];
  /** All events except those of pods. */
  readonly events: readonly PlaybackEvent[];
}

export interface PlaybackEvent {
  readonly at: number;
  readonly kind: string;
  readonly subject: string;
  readonly detail: string;
}

export interface PlaybackFailure {
  readonly name: string;
  readonly kind: FailureKindName;
  readonly from: number;
  /** Infinity if the failure is never repaired. */
  readonly to: number;
  readonly nodes: readonly number[];
  /** The affected links, as named by {@link linkName}. */
  readonly links: readonly string[];
}

/**
 * Converts the result of a run to the data that the replay needs. The run must have been simulated with event
 * recording enabled.
 */
export function playbackOf(run: Replication, model: Model, nodes: readonly NodePlace[]): Playback {
  const nodeIds = new Map(nodes.map(({ name }, index) => [name, index]));
  const workloads = byFrequency(run.pods.map(({ workload }) => workload));
  const workloadIds = new Map(workloads.map((name, index) => [name, index]));
  const podRows = new PodRows(run);
  const podSteps = { at: [] as number[], pod: [] as number[], state: [] as number[], node: [] as number[] };
  const nodeSteps = { at: [] as number[], node: [] as number[], state: [] as number[] };
  const schedulerMessage = run.pods.map(({ message, scheduledUs }) => (scheduledUs === null ? message : ""));
  const states = new Uint8Array(run.pods.length);
  const events: PlaybackEvent[] = [];
  const move = (at: number, pod: number, state: number, node: number): void => {
    states[pod] = state;
    podSteps.at.push(at);
    podSteps.pod.push(pod);
    podSteps.state.push(state);
    podSteps.node.push(node);
  };
  // The pods of a snapshot exist before the first event.
  for (const row of podRows.initial) {
    const { node, scheduledUs, readyUs, endedUs } = run.pods[row] ?? {};
    if (endedUs === 0) continue;
    if (scheduledUs !== 0) move(0, row, POD.waiting, -1);
    else move(0, row, readyUs === 0 ? POD.ready : POD.starting, nodeIds.get(node ?? "") ?? -1);
  }
  for (const { id, joinsAtUs } of model.topology.nodes) {
    if (joinsAtUs === undefined) continue;
    nodeSteps.at.push(0);
    nodeSteps.node.push(id);
    nodeSteps.state.push(NODE.absent);
  }
  for (const { atUs, kind, subject, detail } of run.events) {
    const at = atUs / SECOND;
    if (!kind.startsWith("Pod/")) {
      events.push({ at, kind, subject, detail });
      const node = nodeIds.get(subject);
      const state = kind === "Node/removed" ? NODE.absent : kind === "Node/Ready" ? READY[detail] : undefined;
      if (state !== undefined && node !== undefined) {
        nodeSteps.at.push(at);
        nodeSteps.node.push(node);
        nodeSteps.state.push(state);
      }
      continue;
    }
    const pod = kind === "Pod/created" ? podRows.begin(subject) : podRows.current(subject);
    if (pod === undefined) continue;
    if (kind === "Pod/unschedulable") schedulerMessage[pod] = detail;
    const state = POD_STATES[kind];
    // A terminating pod stays terminating, whatever its probes report.
    if (state === undefined || (states[pod] === POD.ending && state !== POD.gone)) continue;
    move(at, pod, state, nodeIds.get(detail) ?? -1);
  }
  return {
    terms: model.terms,
    endSeconds: model.horizonUs / SECOND,
    nodes,
    workloads,
    pods: {
      names: run.pods.map(({ pod }) => pod),
      workload: Uint16Array.from(run.pods, ({ workload }) => workloadIds.get(workload) ?? 0),
      schedulerMessage,
    },
    podSteps: {
      at: Float64Array.from(podSteps.at),
      pod: Uint32Array.from(podSteps.pod),
      state: Uint8Array.from(podSteps.state),
      node: Int32Array.from(podSteps.node),
    },
    nodeSteps: {
      at: Float64Array.from(nodeSteps.at),
      node: Uint32Array.from(nodeSteps.node),
      state: Uint8Array.from(nodeSteps.state),
    },
    failures: failuresOf(run, model, events, nodeIds),
    events,
  };
}

const READY: Readonly<Record<string, number>> = {
  True: NODE.ready,
  False: NODE.notReady,
  Unknown: NODE.unknown,
};

/** Returns the distinct names, the most frequent first. */
function byFrequency(names: readonly string[]): string[] {
  const counts = new Map<string, number>();
  for (const name of names) counts.set(name, (counts.get(name) ?? 0) + 1);
  return [...counts].sort((a, b) => b[1] - a[1]).map(([name]) => name);
}

const POD_STATES: Readonly<Record<string, number>> = {
  "Pod/created": POD.waiting,
  "Pod/bound": POD.starting,
  "Pod/ready": POD.ready,
  "Pod/notReady": POD.notReady,
  "Pod/deleting": POD.ending,
  "Pod/succeeded": POD.gone,
  "Pod/failed": POD.gone,
  "Pod/removed": POD.gone,
};

/**
 * Maps a pod name to its current row in the pod table. A StatefulSet reuses the name for a replacement pod,
 * which has its own row.
 */
class PodRows {
  /** The rows of the pods that existed at the start. */
  readonly initial: readonly number[];
  readonly #rows = new Map<string, number[]>();
  /** For each name, the position of its current row in `#rows`, or -1 if no such pod exists yet. */
  readonly #current = new Map<string, number>();

  constructor({ pods, events }: Replication) {
    pods.forEach(({ pod }, row) => {
      const rows = this.#rows.get(pod);
      if (rows === undefined) this.#rows.set(pod, [row]);
      else rows.push(row);
    });
    const created = new Map<string, number>();
    for (const { kind, subject } of events)
      if (kind === "Pod/created") created.set(subject, (created.get(subject) ?? 0) + 1);
    const initial: number[] = [];
    for (const [name, rows] of this.#rows) {
      const existsAtStart = rows.length > (created.get(name) ?? 0);
      this.#current.set(name, existsAtStart ? 0 : -1);
      if (existsAtStart) initial.push(rows[0] ?? 0);
    }
    this.initial = initial;
  }

  begin(name: string): number | undefined {
    const position = (this.#current.get(name) ?? -1) + 1;
    this.#current.set(name, position);
    return this.#rows.get(name)?.[position];
  }

  current(name: string): number | undefined {
    return this.#rows.get(name)?.[this.#current.get(name) ?? -1];
  }
}

function failuresOf(
  run: Replication,
  { topology, failures }: Model,
  events: readonly PlaybackEvent[],
  nodeIds: ReadonlyMap<string, number>,
): PlaybackFailure[] {
  const { centres, nodes } = topology;
  const nodesOf = (target: FailureTarget, name: string, at: number): number[] => {
    switch (target.kind) {
      case "node":
        return [target.node];
      case "rack":
        return nodes.filter(({ rack }) => rack === target.rack).map(({ id }) => id);
      case "centre":
        return nodes.filter(({ centre }) => centre === target.centre).map(({ id }) => id);
      case "site":
        return nodes.filter(({ centre }) => centres[centre]?.site === target.site).map(({ id }) => id);
      case "nodeOf": {
        // The node that runs the workload is chosen during the run, so it is read from the run's failure
        // records.
        const row = run.failures.find(
          ({ failure, atUs }) => failure.startsWith(name) && atUs / SECOND === at,
        );
        return (row?.scope ?? "")
          .split(" ")
          .flatMap((scope) => nodeIds.get(scope.replace(/^node\//, "")) ?? []);
      }
      default:
        return [];
    }
  };
  return events.flatMap(({ at, kind, subject, detail }) => {
    const failure = failures.find(({ name }) => name === subject);
    if (kind !== "Failure/begin" || failure === undefined) return [];
    const end = events.find(
      (one) => one.kind === "Failure/end" && one.subject === subject && one.detail === detail,
    );
    const links = failure.targets.flatMap((target) =>
      target.kind === "link"
        ? [linkName(centres[target.from]?.name ?? "", centres[target.to]?.name ?? "")]
        : [],
    );
    return [
      {
        name: subject,
        kind: failure.kind,
        from: at,
        to: end?.at ?? Number.POSITIVE_INFINITY,
        nodes: [...new Set(failure.targets.flatMap((target) => nodesOf(target, subject, at)))],
        links: [...new Set(links)],
      },
    ];
  });
}

/** Names a map element in the scenario's own terms, for example `zone a`. */
export function elementText({ kind, name }: MapElement, { terms }: Playback): string {
  return `${termFor(kind, terms)} ${name}`;
}

/** The name of the link between two centres. It is the same in both directions. */
export function linkName(a: string, b: string): string {
  return a < b ? `${a} – ${b}` : `${b} – ${a}`;
}

/** The cluster state at one time of the replay. It can move forwards and backwards. */
export class ClusterState {
  readonly #playback: Playback;
  readonly #podNode: Int32Array;
  #podStep = 0;
  #nodeStep = 0;
  #now = -1;
  /** A {@link POD} state for each pod. */
  readonly podState: Uint8Array;
  /** A {@link NODE} state for each node. */
  readonly nodeState: Uint8Array;
  /** For each node, the indices of the pods that are currently on it. */
  readonly podsOn: number[][];
  waiting = 0;

  constructor(playback: Playback) {
    this.#playback = playback;
    const pods = playback.pods.names.length;
    this.#podNode = new Int32Array(pods).fill(-1);
    this.podState = new Uint8Array(pods);
    this.nodeState = new Uint8Array(playback.nodes.length);
    this.podsOn = playback.nodes.map(() => []);
  }

  /** Moves to the given time and returns the nodes that need to be redrawn. */
  moveTo(seconds: number): Set<number> {
    const changed = new Set<number>();
    if (seconds < this.#now) this.#reset(changed);
    const { podSteps, nodeSteps, failures } = this.#playback;
    for (; (podSteps.at[this.#podStep] ?? Number.POSITIVE_INFINITY) <= seconds; this.#podStep++) {
      const step = this.#podStep;
      this.#movePod(podSteps.pod[step] ?? 0, podSteps.state[step] ?? 0, podSteps.node[step] ?? -1, changed);
    }
    for (; (nodeSteps.at[this.#nodeStep] ?? Number.POSITIVE_INFINITY) <= seconds; this.#nodeStep++) {
      const node = nodeSteps.node[this.#nodeStep] ?? 0;
      this.nodeState[node] = nodeSteps.state[this.#nodeStep] ?? 0;
      changed.add(node);
    }
    for (const { from, to, nodes } of failures) {
      const isActive = from <= seconds && seconds < to;
      const wasActive = from <= this.#now && this.#now < to;
      if (isActive !== wasActive) for (const node of nodes) changed.add(node);
    }
    this.#now = seconds;
    return changed;
  }

  #reset(changed: Set<number>): void {
    this.#podStep = 0;
    this.#nodeStep = 0;
    this.#now = -1;
    this.waiting = 0;
    this.#podNode.fill(-1);
    this.podState.fill(0);
    this.nodeState.fill(0);
    this.podsOn.forEach((pods, node) => {
      pods.length = 0;
      changed.add(node);
    });
  }

  #movePod(pod: number, state: number, node: number, changed: Set<number>): void {
    if (this.podState[pod] === POD.waiting) this.waiting--;
    if (state === POD.waiting) this.waiting++;
    this.podState[pod] = state;
    const before = this.#podNode[pod] ?? -1;
    const now = state === POD.gone ? -1 : node < 0 ? before : node;
    if (before >= 0) changed.add(before);
    if (before === now) return;
    if (before >= 0) {
      const pods = this.podsOn[before] ?? [];
      pods.splice(pods.indexOf(pod), 1);
    }
    if (now >= 0) {
      this.podsOn[now]?.push(pod);
      changed.add(now);
    }
    this.#podNode[pod] = now;
  }
}
