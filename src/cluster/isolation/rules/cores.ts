/**
 * The static CPU manager of one node, and its topology manager with scope container: which NUMA nodes a container's own
 * cores come from (pkg/kubelet/cm/cpumanager, cm/topologymanager). Cores are numbers, not names; hyperthreads, sockets and
 * the memory manager are left aside.
 */

/** KubeletConfiguration topologyManagerPolicy. */
export type TopologyPolicy = "none" | "best-effort" | "restricted" | "single-numa-node";

/** Cores taken from each NUMA node. */
export type TakenCores = readonly number[];

export interface Assignment {
  /** By container that gets cores. */
  readonly taken: readonly TakenCores[];
  /** Some container's lie on more NUMA nodes than so many cores need. */
  readonly scattered: boolean;
}

export class NodeCores {
  readonly #each: number;
  readonly #free: number[];

  constructor(cores: number, numaNodes: number) {
    this.#each = Math.floor(cores / numaNodes);
    this.#free = Array.from({ length: numaNodes }, () => this.#each);
  }

  /** Gives each container so many cores; undefined: the kubelet refuses the pod (TopologyAffinityError), and nothing is taken. */
  admit(wanted: readonly number[], policy: TopologyPolicy): Assignment | undefined {
    const taken: TakenCores[] = [];
    let scattered = false;
    for (const cores of wanted) {
      const own = this.#take(cores, policy);
      if (own === undefined) {
        for (const given of taken) this.release(given);
        return undefined;
      }
      taken.push(own);
      if (own.filter((count) => count > 0).length > this.#fewest(cores)) scattered = true;
    }
    return { taken, scattered };
  }

  release(taken: TakenCores): void {
    taken.forEach((count, node) => {
      this.#free[node] = (this.#free[node] as number) + count;
    });
  }

  /** NUMA nodes that so many cores need on an empty machine. */
  #fewest(cores: number): number {
    return Math.ceil(cores / this.#each);
  }

  #take(cores: number, policy: TopologyPolicy): TakenCores | undefined {
    const free = this.#free.reduce((sum, count) => sum + count, 0);
    if (cores > free) return undefined;
    const nodes = policy === "none" ? this.#asTheyCome(cores) : this.#together(cores);
    const allowed =
      policy === "single-numa-node" ? 1 : policy === "restricted" ? this.#fewest(cores) : nodes.length;
    if (nodes.length > allowed) return undefined;
    const taken = this.#free.map(() => 0);
    let left = cores;
    for (const node of nodes) {
      const count = Math.min(left, this.#free[node] as number);
      taken[node] = count;
      this.#free[node] = (this.#free[node] as number) - count;
      left -= count;
    }
    return taken;
  }

  /** Without hints: whole free NUMA nodes while they are needed, then the fullest first (cpu_assignment.go, takeByTopology). */
  #asTheyCome(cores: number): number[] {
    const order = this.#free.map((_, node) => node);
    const whole = order
      .filter((node) => this.#free[node] === this.#each)
      .slice(0, Math.floor(cores / this.#each));
    const rest = order
      .filter((node) => !whole.includes(node) && (this.#free[node] as number) > 0)
      .sort((a, b) => (this.#free[a] as number) - (this.#free[b] as number) || a - b);
    return this.#enough([...whole, ...rest], cores);
  }

  /** The fewest NUMA nodes that have enough; of equally few those with the lowest numbers. */
  #together(cores: number): number[] {
    const order = this.#free.map((_, node) => node);
    const single = order.find((node) => (this.#free[node] as number) >= cores);
    if (single !== undefined) return [single];
    const byFree = order.sort((a, b) => (this.#free[b] as number) - (this.#free[a] as number) || a - b);
    return this.#enough(byFree, cores);
  }

  /** So many from the beginning of the list as have the cores together. */
  #enough(nodes: readonly number[], cores: number): number[] {
    let left = cores;
    const chosen: number[] = [];
    for (const node of nodes) {
      if (left <= 0) break;
      chosen.push(node);
      left -= this.#free[node] as number;
    }
    return chosen;
  }
}
