/**
 * Models one node's static CPU manager and its topology manager with container scope
 * (pkg/kubelet/cm/cpumanager, cm/topologymanager). Together they choose the NUMA nodes that supply a
 * container's exclusive cores. Cores are only counted, not identified. Hyperthreads, sockets and the memory
 * manager are not modelled.
 */

/** KubeletConfiguration topologyManagerPolicy. */
export type TopologyPolicy = "none" | "best-effort" | "restricted" | "single-numa-node";

/** The number of cores taken from each NUMA node. */
export type TakenCores = readonly number[];

export interface Assignment {
  /** One entry per container that gets exclusive cores. */
  readonly taken: readonly TakenCores[];
  /** True if some container's cores span more NUMA nodes than necessary. */
  readonly scattered: boolean;
}

export class NodeCores {
  readonly #coresPerNode: number;
  readonly #free: number[];

  constructor(cores: number, numaNodes: number) {
    this.#coresPerNode = Math.floor(cores / numaNodes);
    this.#free = Array.from({ length: numaNodes }, () => this.#coresPerNode);
  }

  /**
   * Assigns the wanted number of cores to each container. Returns undefined and assigns nothing if the
   * kubelet rejects the pod (TopologyAffinityError).
   */
  admit(wanted: readonly number[], policy: TopologyPolicy): Assignment | undefined {
    const taken: TakenCores[] = [];
    let scattered = false;
    for (const cores of wanted) {
      const containerCores = this.#take(cores, policy);
      if (containerCores === undefined) {
        for (const given of taken) this.release(given);
        return undefined;
      }
      taken.push(containerCores);
      if (containerCores.filter((count) => count > 0).length > this.#minNumaNodes(cores)) scattered = true;
    }
    return { taken, scattered };
  }

  release(taken: TakenCores): void {
    taken.forEach((count, node) => {
      this.#free[node] = (this.#free[node] as number) + count;
    });
  }

  /** Returns how many NUMA nodes this many cores would need on an empty machine. */
  #minNumaNodes(cores: number): number {
    return Math.ceil(cores / this.#coresPerNode);
  }

  #take(cores: number, policy: TopologyPolicy): TakenCores | undefined {
    const free = this.#free.reduce((sum, count) => sum + count, 0);
    if (cores > free) return undefined;
    const nodes = policy === "none" ? this.#selectWithoutHints(cores) : this.#selectAligned(cores);
    const allowed =
      policy === "single-numa-node" ? 1 : policy === "restricted" ? this.#minNumaNodes(cores) : nodes.length;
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

  /**
   * Selects the NUMA nodes to take cores from under topology manager policy `none` (cpu_assignment.go,
   * takeByTopology). It takes entirely free NUMA nodes as long as the request needs a whole one. The
   * remainder comes from the NUMA nodes with the fewest free cores.
   */
  #selectWithoutHints(cores: number): number[] {
    const order = this.#free.map((_, node) => node);
    const whole = order
      .filter((node) => this.#free[node] === this.#coresPerNode)
      .slice(0, Math.floor(cores / this.#coresPerNode));
    const rest = order
      .filter((node) => !whole.includes(node) && (this.#free[node] as number) > 0)
      .sort((a, b) => (this.#free[a] as number) - (this.#free[b] as number) || a - b);
    return this.#shortestPrefix([...whole, ...rest], cores);
  }

  /** Selects as few NUMA nodes as possible. Ties go to the lowest ids. */
  #selectAligned(cores: number): number[] {
    const order = this.#free.map((_, node) => node);
    const single = order.find((node) => (this.#free[node] as number) >= cores);
    if (single !== undefined) return [single];
    const byFree = order.sort((a, b) => (this.#free[b] as number) - (this.#free[a] as number) || a - b);
    return this.#shortestPrefix(byFree, cores);
  }

  /** Returns the shortest prefix of `nodes` that has enough free cores. */
  #shortestPrefix(nodes: readonly number[], cores: number): number[] {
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
