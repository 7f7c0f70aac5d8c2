/**
 * Finds running pods to move to other nodes so that a Pending pod fits. This helps if the cluster has enough
 * free capacity but it is fragmented.
 */

import type { PlacedPod } from "../placement/cluster.ts";
import { isNodeDown } from "../placement/nodes.ts";
import type { Change } from "./changes.ts";
import { isMovable, podsToRemove, shortagesOf, shortfallOf } from "./fixes-resources.ts";
import type { Sandbox } from "./sandbox.ts";

/**
 * The length limit for a chain of moves. A pod that is moved may make another pod move in turn, but that
 * second pod must fit without further moves.
 */
const DEPTH = 2;
/**
 * `SETS` is how many alternative sets of pods to try moving off one node. `TARGETS` is how many destination
 * nodes to try for each moved pod.
 */
const SETS = 4;
const TARGETS = 4;
/**
 * The search gives up after this much work, measured in checks of one pod against one node (see
 * `Sandbox.work`).
 */
const WORK_MAX = 300;

type Move = Extract<Change, { kind: "movePod" }>;

/**
 * Finds running pods to move so that the sandbox's Pending pod fits on `node`, and returns the moves in an
 * order in which they can be carried out. The list is empty if the pod already fits, and the result is
 * undefined if no moves were found. The scheduler's filters check each moved pod on its new node. The moves
 * stay applied in the sandbox, so the caller must roll them back.
 */
export function movesFor(sandbox: Sandbox, node: string): readonly Move[] | undefined {
  const until = sandbox.work + WORK_MAX;
  return freeCapacity(sandbox, {
    key: undefined,
    node,
    depth: DEPTH,
    moved: new Set(),
    cleared: new Set(),
    until,
  });
}

interface Task {
  /** The pod that needs the capacity; undefined for the sandbox's pod. */
  readonly key: string | undefined;
  readonly node: string;
  readonly depth: number;
  /** The pods that have already been moved. No pod moves twice. */
  readonly moved: ReadonlySet<string>;
  /** The nodes on which capacity is being freed. No pod may move to them. */
  readonly cleared: ReadonlySet<string>;
  /** The value of Sandbox.work at which the search gives up. */
  readonly until: number;
}

type SearchState = Pick<Task, "depth" | "moved" | "cleared" | "until">;

function freeCapacity(
  sandbox: Sandbox,
  { key, node, depth, moved, cleared, until }: Task,
): readonly Move[] | undefined {
  const { cluster } = sandbox;
  const info = key === undefined ? sandbox.info : cluster.pod(key).info;
  const refusal = sandbox.checkPod(info, node);
  if (refusal === undefined) return [];
  if (refusal.plugin !== "NodeResourcesFit" || depth === 0 || sandbox.work > until) return undefined;
  const shortages = shortagesOf(cluster, info, cluster.nodeId(node));
  const pods = cluster
    .podsOn(node)
    .filter((pod) => isMovable(pod) && !pod.info.terminating && pod.key !== key && !moved.has(pod.key));
  const state = { depth: depth - 1, moved, cleared: new Set([...cleared, node]), until };
  for (const leaving of setsOf(pods, shortages)) {
    const mark = sandbox.mark();
    const moves = moveAll(sandbox, leaving, node, state);
    if (moves !== undefined && sandbox.checkPod(info, node) === undefined) return moves;
    sandbox.rollBack(mark);
  }
  return undefined;
}

/**
 * Returns alternative sets of pods whose removal would cover the node's resource shortages. Single pods are
 * preferred, smallest first. If no single pod is enough, the result is at most one set of several pods.
 */
function setsOf(pods: readonly PlacedPod[], shortages: ReturnType<typeof shortagesOf>): PlacedPod[][] {
  const alone = pods.filter((pod) => podsToRemove([pod], shortages).length === 1);
  const sizeOf = ({ info }: PlacedPod): number =>
    shortages.reduce(
      (sum, { resource, by }) => sum + (resource < 0 ? 1 : info.shape.requestOf(resource) / by),
      0,
    );
  const sets = alone.sort((a, b) => sizeOf(a) - sizeOf(b) || (a.key < b.key ? -1 : 1)).map((pod) => [pod]);
  if (sets.length > 0) return sets.slice(0, SETS);
  const together = podsToRemove(pods, shortages);
  return together.length === 0 ? [] : [together];
}

function moveAll(
  sandbox: Sandbox,
  leaving: readonly PlacedPod[],
  from: string,
  state: SearchState,
): Move[] | undefined {
  const moved = new Set([...state.moved, ...leaving.map(({ key }) => key)]);
  const moves: Move[] = [];
  for (const { key } of leaving) {
    const found = moveAway(sandbox, key, from, { ...state, moved });
    if (found === undefined) return undefined;
    moves.push(...found);
  }
  return moves;
}

/** Moves the pod to a node on which it fits, moving other pods first if necessary. */
function moveAway(sandbox: Sandbox, key: string, from: string, state: SearchState): Move[] | undefined {
  const { cluster } = sandbox;
  const { info } = cluster.pod(key);
  if (sandbox.work > state.until) return undefined;
  const targets = cluster.nodes
    .filter((node) => !isNodeDown(node) && !node.unschedulable)
    .map(({ metadata }) => metadata.name)
    .filter((name) => !state.cleared.has(name))
    .map((name) => ({ name, lack: shortfallOf(cluster, info, cluster.nodeId(name)) }))
    .sort((a, b) => a.lack - b.lack)
    .slice(0, TARGETS);
  for (const { name: to } of targets) {
    const mark = sandbox.mark();
    const before = freeCapacity(sandbox, { key, node: to, ...state });
    if (before !== undefined) {
      const move: Move = { kind: "movePod", pod: key, from, to };
      sandbox.apply(move);
      return [...before, move];
    }
    sandbox.rollBack(mark);
  }
  return undefined;
}
