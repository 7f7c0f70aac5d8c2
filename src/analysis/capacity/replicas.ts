/** What more replicas of a workload cost: none at first, since nodes are whole, and then the price of more nodes. */
import type { KubernetesObject } from "../../kube/api/objects.js";
import { isScalable } from "../../kube/rules/workload-kinds.js";
import { headroomFor, nextPodOf } from "../snapshot/headroom.js";
import type { Counts, PlanEstate } from "./estate.js";
import { Answers, type PlanTask } from "./plan.js";
import { cheapest } from "./search.js";

export interface ReplicaPrice {
  readonly workload: string;
  /** So many more find room on the cheapest nodes, through every loss. */
  readonly free: number;
  /** What the one after them adds to the price; null: no counts that were tried have room for it. */
  readonly next: number | null;
}

/** More than this is room enough. */
const FREE_MAX = 1_000;

/** `counts` and `cost`: the cheapest nodes as it is. undefined where the workload, `namespace/name`, has no replicas. */
export function priceOfReplica(
  estate: PlanEstate,
  task: PlanTask,
  { counts, cost }: { readonly counts: Counts; readonly cost: number },
  workload: string,
): ReplicaPrice | undefined {
  const all = { ...task.now, ...counts };
  const placed = estate.place(all);
  const pod = nextPodOf(placed.pods, estate.made(all).objects, workload);
  if (pod === undefined || withMore(estate.objects, workload, 0) === undefined) return undefined;
  const losses = estate.losses(all);
  const clusters = [placed, ...losses.map(({ nodes }) => estate.lose(placed, nodes))];
  const free = Math.min(...clusters.map((cluster) => headroomFor(cluster, pod, FREE_MAX).more));
  const objects = withMore(estate.objects, workload, free + 1) ?? estate.objects;
  const answers = new Answers(estate.with({ objects }));
  const { pools, ratios } = task;
  const search = cheapest({ pools, ratios, keeps: (tried) => answers.fits({ ...task.now, ...tried }) });
  // Where not every combination could be tried, the search may come upon cheaper nodes for more: they do for fewer, too.
  return { workload, free, next: search.counts === null ? null : Math.max(0, search.cost - cost) };
}

function withMore(
  objects: readonly KubernetesObject[],
  workload: string,
  more: number,
): readonly KubernetesObject[] | undefined {
  let found = false;
  const changed = objects.map((object): KubernetesObject => {
    const { namespace, name } = object.metadata;
    if (!isScalable(object) || `${namespace}/${name}` !== workload) return object;
    found = true;
    return { ...object, replicas: object.replicas + more };
  });
  return found ? changed : undefined;
}
