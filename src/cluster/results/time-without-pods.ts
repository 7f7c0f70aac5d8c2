/** Measures for how long failures left each workload without any Ready pod. */

import { type Measurement, measurement } from "../../base/metrics/metric-table.ts";
import { type FailureRow, withoutPodsUs } from "../../base/metrics/replication.ts";
import { type Micros, SECOND } from "../../base/units/time.ts";
import { workloadKindOfSubject } from "../../kube/rules/workload-kinds.ts";

/** A Job is not meant to keep running, and a DaemonSet's pods belong to their nodes, so neither has a value. */
export function timeWithoutPodsMetrics(failures: readonly FailureRow[], horizonUs: Micros): Measurement[] {
  const losses = failures.filter(
    ({ workload, capacity }) => capacity?.lostPods && workloadKindOfSubject(workload)?.size === "replicas",
  );
  const lengthUs = (row: FailureRow): Micros => withoutPodsUs(row) ?? horizonUs - row.atUs;
  return Array.from(
    Map.groupBy(losses, ({ workload }) => workload),
    ([of, rows]) => {
      const isCensored = rows.some((row) => withoutPodsUs(row) === null);
      return measurement("timeWithoutPods", of, Math.max(...rows.map(lengthUs)) / SECOND, isCensored);
    },
  );
}
