/**
 * For attempts that walk over the nodes: whether each has room, remembered by what pods ask for, of any resources. Between two such pods
 * few nodes change, and only those are looked at again.
 */
import type { CacheFollower, SchedulerCache } from "../framework/cache.js";
import type { NodeInfo, PodInfo, PodShape } from "../framework/types.js";

/** Changes that are remembered; a power of two. */
const CHANGES_KEPT = 2 ** 12;
/** For the answers to all requests; beyond it all begin anew. */
const MOST_BYTES = 16 * 2 ** 20;

const enum Room {
  Unknown,
  No,
  Yes,
}

/** Pods that ask for the same. */
export interface RoomRequest {
  readonly amounts: PodShape["requests"];
  /** A {@link Room} by node id, as of so many changes. */
  answers: Uint8Array;
  seen: number;
}

const NO_ANSWERS = new Uint8Array(0);

export class KnownRoom implements CacheFollower {
  readonly #cache: SchedulerCache;
  readonly #requests = new Map<string, RoomRequest>();
  /** Those that have answers, and what these take. */
  #answered: RoomRequest[] = [];
  #bytes = 0;
  /** The nodes of the last changes, around. */
  readonly #changed = new Int32Array(CHANGES_KEPT);
  #changes = 0;

  constructor(cache: SchedulerCache) {
    this.#cache = cache;
    cache.follow(this);
  }

  requestFor(amounts: PodShape["requests"]): RoomRequest {
    const key = amounts.map(({ resource, amount }) => `${resource}:${amount}`).join();
    const request = this.#requests.get(key) ?? { amounts, answers: NO_ANSWERS, seen: 0 };
    this.#requests.set(key, request);
    return request;
  }

  /** Moves those of `nodes[from..end)` together that have room and may have another pod, in order, and returns their end. */
  keep(request: RoomRequest, nodes: Int32Array, from: number, end: number): number {
    const answers = this.#upToDate(request);
    let kept = from | 0;
    for (let i = kept; i < end; ) {
      // With a call in it V8 would check both arrays anew for each node.
      for (; i < end; i++) {
        const node = nodes[i] as number;
        const room = answers[node] as number;
        if (room === Room.Unknown) break;
        nodes[kept] = node;
        kept += room - Room.No;
      }
      if (i < end) answers[nodes[i] as number] = this.#look(request, nodes[i] as number);
    }
    return kept;
  }

  nodeJoined({ id }: NodeInfo): void {
    this.#touch(id);
  }

  nodeLeaves(): void {
    // Nobody asks about it until it has joined again.
  }

  podJoined(_: PodInfo, node: number): void {
    this.#touch(node);
  }

  podLeft(_: PodInfo, node: number): void {
    this.#touch(node);
  }

  namespacesChanged(): void {
    // Room does not depend on them.
  }

  #touch(node: number): void {
    this.#changed[this.#changes++ & (CHANGES_KEPT - 1)] = node;
  }

  #look({ amounts }: RoomRequest, node: number): Room {
    const cache = this.#cache;
    for (const { resource, amount } of amounts)
      if (amount > cache.allocatable(node, resource) - cache.requested(node, resource)) return Room.No;
    return cache.podCount(node) < cache.podsMax(node) ? Room.Yes : Room.No;
  }

  #upToDate(request: RoomRequest): Uint8Array {
    const { answers, seen } = request;
    const { nodeIdsEnd } = this.#cache;
    request.seen = this.#changes;
    if (answers.length < nodeIdsEnd) return this.#beginAnew(request, nodeIdsEnd + (nodeIdsEnd >> 2));
    if (this.#changes - seen > Math.min(CHANGES_KEPT, nodeIdsEnd)) return answers.fill(Room.Unknown);
    for (let nth = seen; nth < this.#changes; nth++)
      answers[this.#changed[nth & (CHANGES_KEPT - 1)] as number] = Room.Unknown;
    return answers;
  }

  #beginAnew(request: RoomRequest, nodes: number): Uint8Array {
    if (this.#bytes + nodes > MOST_BYTES) {
      for (const other of this.#answered) other.answers = NO_ANSWERS;
      this.#answered = [];
      this.#bytes = 0;
    }
    this.#answered.push(request);
    this.#bytes += nodes;
    request.answers = new Uint8Array(nodes);
    return request.answers;
  }
}
