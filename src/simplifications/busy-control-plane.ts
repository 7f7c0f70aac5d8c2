import type { FailureRow } from "../base/metrics/replication.ts";
import { sumOf } from "../base/units/lists.ts";
import type { Simplification } from "./shared/definition.ts";
import { REQUESTS } from "./shared/metrics.ts";
import { lostPodsAt, waitsForPods } from "./shared/run-queries.ts";

/** The texts below state this number too. */
const MANY_PODS = 1000;

export const SIMPLIFICATION: Simplification = {
  name: "busyControlPlane",
  rank: 460,
  help: {
    description:
      "The control plane does not slow down under load. Only client rate limits and in-flight limits apply.",
    when: "A recovery waited for pods after failures that made 1,000 or more of them start again together.",
  },
  metrics: [...REQUESTS, "fullCapacity"],
  reliedOn: ({ failures }) => {
    if (restartedPods(failures) < MANY_PODS) return [];
    const text = "the control plane does not slow down while a thousand pods or more start again";
    // The pods of an earlier failure add to the load until they are all back.
    let recovering: FailureRow[] = [];
    return [...Map.groupBy(failures, ({ atUs }) => atUs)].flatMap(([atUs, newRows]) => {
      recovering = [...recovering.filter((row) => lostPodsAt([row], atUs) > 0), ...newRows];
      return restartedPods(recovering) < MANY_PODS
        ? []
        : waitsForPods(recovering, atUs, { id: "restarts", text });
    });
  },
};

/** Counts the lost pods that were back or replaced by the end of the run. */
function restartedPods(rows: readonly FailureRow[]): number {
  return sumOf(rows, ({ capacity }) => (capacity ? capacity.lostPods - capacity.missingPods : 0));
}
