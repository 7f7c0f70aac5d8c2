/** Builds a `Demand` by hand, for the rules that only add up requests and capacity. */
import type { Demand } from "../../src/placement/pools/demand.ts";
import { partly } from "../hand-made.ts";

export interface Pods {
  readonly name: string;
  readonly cpu: number;
  /** The pools that it may use. By default, it may use all. */
  readonly on?: readonly string[];
  readonly isReplaced?: boolean;
  readonly isReplacedInDrain?: boolean;
}

/** `pools` has the CPUs of one node of each pool. Each workload is one pod that stands for all of its replicas. */
export function demandWith(pools: Readonly<Record<string, number>>, workloads: readonly Pods[]): Demand {
  const names = Object.keys(pools);
  return partly({
    suppliers: Object.entries(pools).map(([name, cpu]) => {
      const free = new Map([["cpu", cpu]]);
      return { name, free, allocatable: free, node: { taints: [], metadata: { labels: {} } } };
    }),
    classes: workloads.map(({ name, cpu, on = names, isReplaced = true, isReplacedInDrain = true }) => ({
      workload: name,
      pods: [name],
      requests: new Map([["cpu", cpu]]),
      isReplaced,
      isReplacedInDrain,
      isAllowed: names.map((pool) => on.includes(pool)),
      slots: names.map((pool) => Number(on.includes(pool))),
    })),
  });
}
