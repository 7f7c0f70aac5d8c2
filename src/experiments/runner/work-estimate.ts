/** Estimates the CPU time of runs, in starts of a worker. It decides only how many workers start. */
import { sumOf } from "../../base/units/lists.ts";
import { MINUTE } from "../../base/units/time.ts";
import { clustersOf } from "../../cluster/model/clusters.ts";
import type { ScenarioModel } from "../../cluster/model/model.ts";
import { isWorkload, workloadSize } from "../../kube/rules/workload-kinds.ts";

/** A run of up to this length takes about 2 ms for each node and pod, and the start of a worker takes about a second. */
const [SHORT_RUN_US, OBJECTS_PER_START] = [30 * MINUTE, 500];
/** The control plane and the results cost about as much as this many pods. */
const FIXED_OBJECTS = 10;

/** Returns undefined if the time depends on more than the size of the clusters and the length of a run. */
export function workOfRuns({ model, policies }: ScenarioModel, runCount: number): number | undefined {
  const models = clustersOf(model).map((cluster) => cluster.model);
  const isPlain = models.every((one) => !one.load && !one.cronJobs && one.arrivals.length === 0);
  if (!isPlain || policies.some(({ file }) => file !== undefined)) return undefined;
  const pods = sumOf(
    models.flatMap(({ objects }) => objects),
    (one) => (isWorkload(one) ? (workloadSize(one) ?? 0) : Number(one.kind === "Pod")),
  );
  const size = FIXED_OBJECTS + model.topology.nodes.length + pods;
  return (runCount * size * Math.max(1, model.horizonUs / SHORT_RUN_US)) / OBJECTS_PER_START;
}
