/** Reads a Workload of Kueue, with the quota that its status says it holds or waits for. */
import type { KueueWorkload, PodSet, PodSetAssignment } from "../../api/kueue.ts";
import type { ResourceList } from "../../api/metadata.ts";
import type { Field } from "../field.ts";
import { readMetadata, readResourceList } from "./metadata.ts";
import { conditionOf, readPodTemplate } from "./pod.ts";

export function readKueueWorkload(object: Field): KueueWorkload {
  const spec = object.at("spec");
  const status = object.at("status");
  const podSets = spec
    .at("podSets")
    .list()
    .map((podSet) => readPodSet(podSet, status));
  if (!spec.at("podSets").present) spec.at("podSets").reportMissing("a list of pod sets");
  const admission = status.at("admission");
  const isFinished = conditionOf(status, "Finished")?.at("status").value === "True";
  return {
    kind: "KueueWorkload",
    metadata: readMetadata(object, "namespaced"),
    queueName: spec.at("queueName").stringOr(""),
    priority: spec.at("priority").integerOr(0),
    podSets: podSets.map(({ podSet }) => podSet),
    isActive: spec.at("active").booleanOr(true) && !isFinished,
    ...(admission.present && {
      admission: {
        clusterQueue: admission.at("clusterQueue").string(),
        time: conditionOf(status, "QuotaReserved")?.at("lastTransitionTime").optionalString(),
        podSets: podSets.map(({ assignment }) => assignment),
      },
    }),
  };
}

function readPodSet(field: Field, status: Field): { podSet: PodSet; assignment: PodSetAssignment } {
  const name = field.at("name").stringOr("main");
  const entryIn = (list: Field) => list.list().find((entry) => (entry.at("name").value ?? "main") === name);
  const fullCount = field.at("count").integerOr(1, { min: 0 });
  const reclaimed = entryIn(status.at("reclaimablePods"))?.at("count");
  const count = fullCount - (reclaimed?.integerOr(0, { min: 0, max: fullCount }) ?? 0);
  const minCount = field.at("minCount").optionalInteger({ min: 1, max: fullCount });
  const assigned = entryIn(status.in("admission", "podSetAssignments"));
  const assignedCount = assigned?.at("count").optionalInteger({ min: 0 }) ?? fullCount;
  const countedRequests =
    requestsPerPod(assigned?.at("resourceUsage"), assignedCount) ??
    requestsPerPod(entryIn(status.at("resourceRequests"))?.at("resources"), count);
  return {
    podSet: {
      name,
      count,
      minCount: minCount && Math.min(minCount, count),
      spec: readPodTemplate(field.at("template")).spec,
      countedRequests,
    },
    assignment: { count: Math.min(count, assignedCount), flavors: assigned?.at("flavors").stringMap() ?? {} },
  };
}

function requestsPerPod(total: Field | undefined, count: number): ResourceList | undefined {
  if (total?.present !== true || count === 0) return undefined;
  const amounts = Object.entries(readResourceList(total));
  return Object.fromEntries(amounts.map(([resource, amount]) => [resource, amount / BigInt(count)]));
}
