/** Which running pods would have to stand elsewhere for a pod to fit: room that is there, but in pieces. */
import type { Change } from "./changes.js";
import type { PlacedPod } from "./cluster.js";
import { leavingPods, movable, shortagesOf } from "./fixes-resources.js";
import { isDead } from "./nodes.js";
import type { Sandbox } from "./sandbox.js";

/** A pod that is moved may itself need another to move, and no more. */
const DEPTH = 2;
/** Sets of pods tried on one node, and nodes tried for one of them. */
const SETS = 4;
const TARGETS = 4;
/** Work that a search may cost, in node checks (Sandbox.work). */
const WORK_MAX = 300;

type Move = Extract<Change, { kind: "movePod" }>;

/**
 * Moves, in the order in which they can be made, after which the node takes the pod that the sandbox holds; undefined
 * where none were found, [] where the node takes it as it is. Each pod is checked by the scheduler where it goes. Leaves
 * its changes in the sandbox: take them back to a mark.
 */
export function movesFor(sandbox: Sandbox, node: string): readonly Move[] | undefined {
  const until = sandbox.work + WORK_MAX;
  return makeRoom(sandbox, {
    key: undefined,
    node,
    depth: DEPTH,
    moved: new Set(),
    cleared: new Set(),
    until,
  });
}

interface Task {
  /** The pod that needs the room; undefined: the one that the sandbox holds. */
  readonly key: string | undefined;
  readonly node: string;
  readonly depth: number;
  /** Pods that have moved already: once is enough. */
  readonly moved: ReadonlySet<string>;
  /** Nodes on which room is being made, which is not to be taken again. */
  readonly cleared: ReadonlySet<string>;
  /** Work at which the search gives up. */
  readonly until: number;
}

type Around = Pick<Task, "depth" | "moved" | "cleared" | "until">;

function makeRoom(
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
    .filter((pod) => movable(pod) && !pod.info.terminating && pod.key !== key && !moved.has(pod.key));
  const around = { depth: depth - 1, moved, cleared: new Set([...cleared, node]), until };
  for (const leaving of setsOf(pods, shortages)) {
    const mark = sandbox.mark();
    const moves = moveAll(sandbox, leaving, node, around);
    if (moves !== undefined && sandbox.checkPod(info, node) === undefined) return moves;
    sandbox.back(mark);
  }
  return undefined;
}

/** Single pods that alone make room, the least first, else the fewest that do together. */
function setsOf(pods: readonly PlacedPod[], shortages: ReturnType<typeof shortagesOf>): PlacedPod[][] {
  const alone = pods.filter((pod) => leavingPods([pod], shortages).length === 1);
  const sizeOf = ({ info }: PlacedPod): number =>
    shortages.reduce(
      (sum, { resource, by }) => sum + (resource < 0 ? 1 : info.shape.requestOf(resource) / by),
      0,
    );
  const sets = alone.sort((a, b) => sizeOf(a) - sizeOf(b) || (a.key < b.key ? -1 : 1)).map((pod) => [pod]);
  if (sets.length > 0) return sets.slice(0, SETS);
  const together = leavingPods(pods, shortages);
  return together.length === 0 ? [] : [together];
}

function moveAll(
  sandbox: Sandbox,
  leaving: readonly PlacedPod[],
  from: string,
  around: Around,
): Move[] | undefined {
  const moved = new Set([...around.moved, ...leaving.map(({ key }) => key)]);
  const moves: Move[] = [];
  for (const { key } of leaving) {
    const found = moveAway(sandbox, key, from, { ...around, moved });
    if (found === undefined) return undefined;
    moves.push(...found);
  }
  return moves;
}

/** The pod goes to a node with room, else to one where moving others makes it. */
function moveAway(sandbox: Sandbox, key: string, from: string, around: Around): Move[] | undefined {
  const { cluster } = sandbox;
  const { info } = cluster.pod(key);
  if (sandbox.work > around.until) return undefined;
  const lack = (node: string): number =>
    shortagesOf(cluster, info, cluster.nodeId(node)).reduce(
      (sum, { by, requested }) => sum + by / requested,
      0,
    );
  const targets = cluster.nodes
    .filter((node) => !isDead(node) && !node.unschedulable)
    .map(({ metadata }) => metadata.name)
    .filter((name) => !around.cleared.has(name))
    .map((name) => ({ name, lack: lack(name) }))
    .sort((a, b) => a.lack - b.lack)
    .slice(0, TARGETS);
  for (const { name: to } of targets) {
    const mark = sandbox.mark();
    const before = makeRoom(sandbox, { key, node: to, ...around });
    if (before !== undefined) {
      const move: Move = { kind: "movePod", pod: key, from, to };
      sandbox.apply(move);
      return [...before, move];
    }
    sandbox.back(mark);
  }
  return undefined;
}
