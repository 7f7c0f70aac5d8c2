/** Sums the capacity that a loss leaves, in order to find the worst drain for it and the headroom after both. */
import { sumOf } from "../base/units/lists.ts";
import type { NamedLoss } from "../outages/survivals.ts";
import type { Counts } from "../placement/pools/counts.ts";
import type { Demand } from "../placement/pools/demand.ts";
import { isWorker } from "../placement/pools/drains.ts";
import type { PlanCluster } from "../placement/pools/plan-cluster.ts";
import { confinedTo, poolsOfClass, separateSets, totalRequests } from "./node-sets.ts";

/** The resource of which a loss and a drain leave least. */
export interface PlanHeadroom {
  readonly resource: string;
  readonly pools: readonly string[];
  /** What the remaining nodes of these pools offer beside the DaemonSet pods, in the units of `Demand`. */
  readonly capacity: number;
  /** By the pods that can run nowhere else. */
  readonly requested: number;
  readonly lost?: string | undefined;
}

/** The names of the nodes of each supplier. */
type NodesBySupplier = ReadonlyMap<string, readonly string[]>;

interface ResourceNeed extends Pick<PlanHeadroom, "resource" | "pools"> {
  readonly capacityOf: (nodes: NodesBySupplier) => number;
  /** The requests of the pods that need another node after a loss, only after a drain, and never. */
  readonly replaced: number;
  readonly onlyDrained: number;
  readonly notReplaced: number;
}

export function headroomOf(cluster: PlanCluster, counts: Counts): PlanHeadroom | undefined {
  const all = cluster.parts.flatMap((part) => {
    const remaining = new HeadroomCalculator(part, counts);
    const losses = part.losses(counts);
    return (losses.length > 0 ? losses : [undefined]).flatMap((loss) => remaining.headroomAfter(loss) ?? []);
  });
  return fullest(all);
}

/** It describes one cluster. */
export class HeadroomCalculator {
  readonly #nodes: NodesBySupplier;
  readonly #drained: number;
  readonly #needs: readonly ResourceNeed[];
  /** The suppliers that can be drained, in sets that share no pods. */
  readonly #sets: readonly (readonly string[])[];

  constructor(cluster: PlanCluster, counts: Counts) {
    const demand = cluster.demand();
    const namesIn = (pool: string): string[] =>
      Array.from({ length: counts[pool] ?? 0 }, (_, ordinal) => `${pool.replace("/", "-")}-${ordinal}`);
    this.#nodes = new Map(
      demand.suppliers.map(({ name }) => [name, name in counts ? namesIn(name) : [name]]),
    );
    this.#drained = cluster.drained;
    const workers = demand.suppliers
      .filter(({ name, node }) => counts[name] !== 0 && (isWorker(node) || node.taints.length === 0))
      .map(({ name }) => name);
    this.#sets = separateSets(demand, workers, false).flatMap(({ pools, classes }) =>
      classes.length > 0 ? [pools] : [],
    );
    this.#needs = needsOf(demand);
  }

  /**
   * Returns the nodes outside the loss whose drain leaves the others fullest. Sets of nodes that share no pods do not
   * compete for capacity, so one run can test a drain in each.
   */
  worstDrain(lost: readonly string[]): string[] {
    const powered = this.#without(lost);
    return this.#sets.flatMap((pools) => {
      const drained: string[] = [];
      while (drained.length < this.#drained) {
        const left = this.#without([...lost, ...drained]);
        const choices = pools.flatMap((pool) => {
          const [node, ...others] = left.get(pool) ?? [];
          const fractions = this.#uses(new Map(left).set(pool, others), powered)
            .map(fractionOf)
            .sort((a, b) => b - a);
          return node === undefined ? [] : { node, fractions, size: others.length };
        });
        // Pods that are spread over zones have least capacity in the smallest pool.
        const [worst] = choices.sort((a, b) => firstDifference(b.fractions, a.fractions) || a.size - b.size);
        if (worst === undefined) break;
        drained.push(worst.node);
      }
      return drained;
    });
  }

  headroomAfter(loss: NamedLoss | undefined): PlanHeadroom | undefined {
    const lost = loss?.nodes ?? [];
    const uses = this.#uses(this.#without([...lost, ...this.worstDrain(lost)]), this.#without(lost));
    // The pods fit, so the loss has taken more than the average of those that are not replaced if the sum is too high.
    const possible = uses.map(({ replaced, ...use }) => ({
      ...use,
      requested: Math.min(use.requested, Math.max(replaced, use.capacity)),
    }));
    const worst = fullest(possible.filter(({ capacity }) => capacity > 0));
    return worst && { ...worst, lost: loss?.name };
  }

  #without(names: readonly string[]): NodesBySupplier {
    const gone = new Set(names);
    return new Map(Array.from(this.#nodes, ([pool, nodes]) => [pool, nodes.filter((one) => !gone.has(one))]));
  }

  /** The pods that stay on their nodes are taken to be spread in proportion to the capacity. */
  #uses(
    usable: NodesBySupplier,
    powered: NodesBySupplier,
  ): (PlanHeadroom & Pick<ResourceNeed, "replaced">)[] {
    return this.#needs.map(({ capacityOf, onlyDrained, notReplaced, ...need }) => {
      const capacity = capacityOf(usable);
      const left =
        (onlyDrained * capacityOf(powered) + notReplaced * capacity) / (capacityOf(this.#nodes) || 1);
      return { ...need, capacity, requested: need.replaced + Math.round(left) };
    });
  }
}

function needsOf(demand: Demand): ResourceNeed[] {
  const own = demand.classes.map((one) => poolsOfClass(demand, one));
  const joined = separateSets(demand, [...new Set(own.flat())], false).map(({ pools }) => pools);
  return [...Map.groupBy([...own, ...joined], String).values()].flatMap(([pools = []]) => {
    const { classes } = confinedTo(demand, pools);
    const suppliers = demand.suppliers.filter(({ name }) => pools.includes(name));
    const replaced = totalRequests({ classes: classes.filter(({ isReplaced }) => isReplaced) });
    const others = classes.filter(({ isReplaced }) => !isReplaced);
    const onlyDrained = totalRequests({ classes: others.filter((one) => one.isReplacedInDrain) });
    const notReplaced = totalRequests({ classes: others.filter((one) => !one.isReplacedInDrain) });
    return Array.from(
      totalRequests({ classes }).keys(),
      (resource): ResourceNeed => ({
        resource,
        pools,
        capacityOf: (nodes) =>
          sumOf(suppliers, ({ name, free }) => (free.get(resource) ?? 0) * (nodes.get(name)?.length ?? 0)),
        replaced: replaced.get(resource) ?? 0,
        onlyDrained: onlyDrained.get(resource) ?? 0,
        notReplaced: notReplaced.get(resource) ?? 0,
      }),
    );
  });
}

function fractionOf({ requested, capacity }: PlanHeadroom): number {
  return requested / Math.max(1, capacity);
}

function fullest(all: readonly PlanHeadroom[]): PlanHeadroom | undefined {
  return all.toSorted((a, b) => fractionOf(b) - fractionOf(a))[0];
}

function firstDifference(a: readonly number[], b: readonly number[]): number {
  return a.map((value, index) => value - (b[index] ?? 0)).find(Boolean) ?? 0;
}
