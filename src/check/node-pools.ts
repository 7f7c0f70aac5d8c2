/**
 * Without Node objects, the trials run on estimated nodes in three zones, whatever the NodePools of the input allow. This
 * names the workloads for which that is too favourable.
 */

import type { Omission } from "../base/problem.ts";
import { newOmission } from "../base/problem.ts";
import { listText } from "../base/words.ts";
import { amountsOf, requestsOf } from "../cluster/autoscaling/rules/karpenter/amounts.ts";
import { poolRequirementsOf } from "../cluster/autoscaling/rules/karpenter/templates.ts";
import type { NodePool } from "../kube/api/karpenter.ts";
import type { PodSpec } from "../kube/api/pods.ts";
import { LABEL_ZONE } from "../kube/api/well-known.ts";
import { topLevelObjects } from "../kube/rules/snapshot/workloads.ts";
import { isScalable, subjectOf } from "../kube/rules/workload-kinds.ts";
import { acceptedAs } from "../scenario/compile/launchable-machines.ts";
import type { ClusterFacts } from "../scenario/init/facts.ts";

interface Workload {
  readonly subject: string;
  readonly kind: string;
  readonly spec: PodSpec;
  readonly replicas: number;
  /** The NodePools that launch nodes for its pods. */
  readonly pools: readonly NodePool[];
}

const REMEDY = "check a snapshot, or set topology in seatrial.yaml";

export function nodePoolOmissions({ knowsNodes, objects, zones }: ClusterFacts): Omission[] {
  const all = objects.filter((object) => object.kind === "NodePool");
  if (knowsNodes || all.length === 0) return [];
  const workloads = topLevelObjects(objects)
    .filter(isScalable)
    .filter(({ replicas }) => replicas > 0)
    .map((object): Workload => {
      const { kind, replicas, template } = object;
      const pools = all.filter((pool) => acceptedAs(template.spec, pool) !== undefined);
      return { subject: subjectOf(object), kind, spec: template.spec, replicas, pools };
    });
  const bySolePool = Map.groupBy(workloads, ({ pools }) => (pools.length === 1 ? pools[0] : undefined));
  return workloads.flatMap(({ subject, kind, pools }): Omission[] => {
    const entry = { type: "feature", subject, kind } as const;
    const [first] = pools;
    // Other nodes may well exist, such as those on which Karpenter itself runs.
    if (first === undefined)
      return [
        newOmission({
          ...entry,
          message: "no NodePool in the input accepts its pods",
          affectsVerdict: false,
        }),
      ];
    const limit = pools.length === 1 ? exceededLimit(first, bySolePool.get(first) ?? []) : undefined;
    const own = zonesOf(pools);
    const reasons = [
      limit !== undefined &&
        `the pods of NodePool ${first.metadata.name} request more ${limit} than its limits allow, but the trials had enough nodes`,
      own !== undefined &&
        own.length < zones.length &&
        `Karpenter launches its nodes only in ${listText(own)}, but the trials had ${zones.length} zones`,
    ];
    return reasons.flatMap((text) =>
      text ? newOmission({ ...entry, message: `${text}; ${REMEDY}`, affectsVerdict: true }) : [],
    );
  });
}

/** Returns undefined if one of the NodePools does not list its zones. */
function zonesOf(pools: readonly NodePool[]): string[] | undefined {
  const lists = pools.map((pool) => poolRequirementsOf(pool).get(LABEL_ZONE));
  if (lists.some((list) => list?.isComplement !== false)) return undefined;
  return [...new Set(lists.flatMap((list) => [...(list?.values ?? [])]))];
}

function exceededLimit({ limits }: NodePool, workloads: readonly Workload[]): string | undefined {
  const requested = (name: string): number =>
    workloads.reduce((sum, { spec, replicas }) => sum + replicas * (requestsOf(spec)[name] ?? 0), 0);
  return Object.entries(amountsOf(limits)).find(([name, limit]) => requested(name) > limit)?.[0];
}
