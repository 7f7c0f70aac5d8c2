/** Raises the limits of a ResourceQuota that the workloads of its namespace exceed. */
import { parseSubject } from "../../../base/metrics/subject.ts";
import { valueAt } from "../../../base/units/plain-data.ts";
import { formatQuantity, parseQuantity, type Quantity } from "../../../base/units/quantity.ts";
import { nameText } from "../../../base/words.ts";
import { clustersOf } from "../../../cluster/model/clusters.ts";
import type { KubernetesObject } from "../../../kube/api/objects.ts";
import { podUsage } from "../../../kube/rules/quotas.ts";
import { isWorkload, scaleTargetOf, subjectOf, workloadSize } from "../../../kube/rules/workload-kinds.ts";
import { defineFixes, eachOf, type Proposal, RANK } from "../fix.ts";
import { editableObject } from "./cluster-objects.ts";

export const FIXES = defineFixes({
  /** A rollout adds a quarter of the pods by default. Pods on a lost node count for a while, beside their replacements. */
  higherQuota: { rank: RANK.setting, alternatives: eachOf(quotaFor(1.25), quotaFor(2)) },
});

/** `podsFactor` is the number of pods to allow for each replica. */
function quotaFor(podsFactor: number): Proposal {
  return (situation) => {
    const { root, model } = situation;
    if (root?.kind !== "overQuota" || root.quota === undefined) return undefined;
    const quota = editableObject(situation, root.quota);
    if (quota === undefined || "obstacle" in quota) return quota;
    const { namespace } = parseSubject(root.quota);
    // A standby with fewer replicas must be able to grow to the size of the largest cluster.
    const demands = clustersOf(model).map(({ model: { objects } }) =>
      demandOf(
        objects.filter(({ metadata }) => metadata.namespace === namespace),
        podsFactor,
      ),
    );
    const raised = Object.entries(valueAt(quota.manifest, ["spec", "hard"]) ?? {}).flatMap(
      ([resource, old]) => {
        const needed = demands.reduce((most, demand) => maxOf(most, demand.get(resource)), 0n);
        return needed > (parseQuantity(String(old)) ?? needed)
          ? { resource, old, limit: formatQuantity(needed) }
          : [];
      },
    );
    return {
      of: `ResourceQuota ${nameText(root.quota)}${quota.inCluster}`,
      summary: raised.map(({ resource, old, limit }) => `${resource} ${old} -> ${limit}`).join(", "),
      edits: quota.set(
        ["spec", "hard"],
        Object.fromEntries(raised.map(({ resource, limit }) => [resource, limit])),
      ),
      caveats: ["The namespace can then take capacity from the others."],
      questions: [{ text: `May namespace ${namespace} use more than its ResourceQuota allows today?` }],
    };
  };
}

function demandOf(objects: readonly KubernetesObject[], podsFactor: number): Map<string, Quantity> {
  const demand = new Map<string, Quantity>();
  for (const workload of objects.filter(isWorkload)) {
    const autoscaler = objects
      .filter((object) => object.kind === "HorizontalPodAutoscaler")
      .find((object) => scaleTargetOf(object) === subjectOf(workload));
    const pods = BigInt(
      Math.ceil(podsFactor * (autoscaler?.spec.maxReplicas ?? workloadSize(workload) ?? 1)),
    );
    for (const [resource, amount] of Object.entries(podUsage(workload.template.spec)))
      demand.set(resource, (demand.get(resource) ?? 0n) + pods * amount);
  }
  return demand;
}

function maxOf(known: Quantity, other: Quantity | undefined): Quantity {
  return other !== undefined && other > known ? other : known;
}
