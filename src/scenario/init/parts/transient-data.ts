/** The databases and brokers that lose their data with their pod. Without a backup, the empty pod serves. */
import { topLevelObjects } from "../../../kube/rules/snapshot/workloads.ts";
import { isWorkload, managedBy, workloadSize } from "../../../kube/rules/workload-kinds.ts";
import { endsWithPod } from "../../applications/data-storage.ts";
import { dataStoreKind } from "../../applications/data-stores.ts";
import { firstNames } from "../../applications/unrecognised.ts";
import { workloadsOf } from "../../applications/workloads.ts";
import { nameOf } from "../../evidence/service-graph.ts";
import type { ClusterFacts } from "../facts.ts";
import type { Contribution } from "../part.ts";

export function transientDataPart({ objects, configuration }: ClusterFacts): Contribution {
  const stores = topLevelObjects(objects)
    .filter(isWorkload)
    .filter(
      (workload) =>
        workloadSize(workload) === 1 &&
        managedBy("Job", workload) === undefined &&
        dataStoreKind({ containers: workload.template.spec.containers.slice(0, 1) }) === "database",
    );
  const names = (configuration ? workloadsOf(stores, configuration) : []).flatMap((one) =>
    endsWithPod(one) ? nameOf(one.object) : [],
  );
  if (names.length === 0) return {};
  const text = `a data store without a persistent volume counts as recovered although its new pod starts empty: ${firstNames(names)}`;
  return { assumptions: [{ text, field: "workload.manifests" }] };
}
