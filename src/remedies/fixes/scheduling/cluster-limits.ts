/**
 * Raises a limit of the Cluster Autoscaler for the whole cluster, if it is below what the node groups allow. Further nodes that
 * always run would cost more, and would leave the autoscaler unable to add any.
 */
import { sumOf } from "../../../base/units/lists.ts";
import { milliValue, wholeValue } from "../../../base/units/quantity.ts";
import type { ScaleUpOptions } from "../../../cluster/autoscaling/rules/cluster-autoscaler/scale-up.ts";
import type { NodeGroupModel } from "../../../cluster/autoscaling/rules/model.ts";
import { clustersOf } from "../../../cluster/model/clusters.ts";
import type { Model } from "../../../cluster/model/model.ts";
import { AUTOSCALER_FIELD_FLAGS, isClusterAutoscalerImage } from "../../../kube/read/autoscaler-flags.ts";
import { isWorkload, subjectOf } from "../../../kube/rules/workload-kinds.ts";
import type { TopologyNode } from "../../../topology/topology.ts";
import type { Edit } from "../../manifests/edits.ts";
import { questionFor } from "../../safety.ts";
import { defineFixes, eachOf, type Proposal, RANK, type Situation } from "../fix.ts";
import { scenarioOnlyStep } from "../manual-steps.ts";
import { rewritten } from "../setting-text.ts";
import { settingsOf } from "./node-autoscaler.ts";

/** Its amounts are in the unit of the flag. */
interface Limit {
  readonly flag: keyof typeof AUTOSCALER_FIELD_FLAGS;
  readonly unit: string;
  readonly simulated: (options: ScaleUpOptions) => number | undefined;
  readonly ofNode: (node: TopologyNode) => number;
  readonly asField?: (amount: number) => string;
}

const GIB = 2 ** 30;

const LIMITS: readonly Limit[] = [
  { flag: "max-nodes-total", unit: "nodes", simulated: ({ nodesMax }) => nodesMax, ofNode: () => 1 },
  {
    flag: "cores-total",
    unit: "cores",
    simulated: ({ limits }) => limits.cores,
    ofNode: ({ allocatable }) => Math.ceil(milliValue(allocatable.cpu ?? 0n) / 1_000),
  },
  {
    flag: "memory-total",
    unit: "GiB of memory",
    simulated: ({ limits: { bytes } }) => bytes && bytes / GIB,
    ofNode: ({ allocatable }) => Math.ceil(wholeValue(allocatable.memory ?? 0n) / GIB),
    asField: (amount) => `${amount}Gi`,
  },
];

export const FIXES = defineFixes({
  clusterLimit: { rank: RANK.setting, alternatives: eachOf(...LIMITS.map(higherLimit)) },
});

function higherLimit({ flag, unit, simulated, ofNode, asField }: Limit): Proposal {
  return (situation) => {
    const { files, cause } = situation;
    const { model } = clustersOf(situation.model).find(({ name }) => name === (cause?.cluster ?? name)) ?? {};
    const { autoscaler, groups = [] } = model?.autoscaling?.nodes ?? {};
    const old = autoscaler?.by === "cluster-autoscaler" ? simulated(autoscaler.scaleUp) : undefined;
    if (model === undefined || old === undefined) return undefined;
    // Without a maximum of its own, a group has only this limit.
    const limit = groups.some(({ isOpenEnded }) => isOpenEnded)
      ? 2 * old
      : largestSize(model, groups, ofNode);
    if (limit <= old) return undefined;

    const [path, field] = [settingsOf(situation), AUTOSCALER_FIELD_FLAGS[flag]];
    const ofFlag = flagEdits(situation, flag, limit);
    const needsField = ofFlag === undefined || files.field([...path, field]) !== undefined;
    return {
      of: "the Cluster Autoscaler",
      summary: `--${flag} ${old} -> ${limit}`,
      edits: [
        ...(ofFlag ?? []),
        ...(needsField ? files.set(path, { [field]: asField?.(limit) ?? limit }) : []),
      ],
      caveats: ["The autoscaler's nodes are paid for while they run."],
      manualSteps: ofFlag ? [] : [scenarioOnlyStep(`Raise the Cluster Autoscaler's --${flag} to ${limit}`)],
      questions: [
        questionFor(
          `May the cluster grow to ${limit} ${unit}?`,
          "The limit may stand for a budget, a quota of the provider or the size of a subnet.",
          false,
        ),
      ],
    };
  };
}

/** Returns the size of the cluster if every node group is at its maximum. */
function largestSize(
  { topology }: Model,
  groups: readonly NodeGroupModel[],
  ofNode: Limit["ofNode"],
): number {
  const sizeOf = (ids: readonly number[]): number =>
    sumOf(
      ids.flatMap((id) => topology.nodes[id] ?? []),
      ofNode,
    );
  const grouped = new Set(groups.flatMap(({ nodes }) => nodes));
  const ofProvider = Array.from(
    Map.groupBy(groups, (group) => group.parent?.name ?? group).values(),
    (zones) =>
      zones.flatMap(({ nodes, maxSize }) => nodes.slice(0, maxSize)).slice(0, zones[0]?.parent?.maxSize),
  );
  return sizeOf([...ofProvider.flat(), ...[...topology.nodes.keys()].filter((id) => !grouped.has(id))]);
}

/** Returns undefined if the manifests do not show the flag. Two of the flags are written as MIN:MAX, and 0 is no limit. */
function flagEdits({ files, model }: Situation, flag: string, limit: number): Edit[] | undefined {
  if (!files.canEditManifests) return undefined;
  const targets = model.objects
    .filter(isWorkload)
    .filter(({ template }) => template.spec.containers.some(({ image }) => isClusterAutoscalerImage(image)))
    .flatMap((workload) => files.manifests().target(subjectOf(workload)) ?? []);
  const maximum = new RegExp(`(?<=--${flag}[= ](?:\\d+:)?)[1-9]\\d*(?![\\d:])`);
  return rewritten(targets, (text) =>
    maximum.test(text) ? text.replace(maximum, (old) => String(Math.max(Number(old), limit))) : undefined,
  );
}
