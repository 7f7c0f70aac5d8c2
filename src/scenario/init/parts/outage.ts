/** The failures that the scenario tries, and the length and number of its runs. */
import { counted } from "../../../base/text-table.ts";
import { formatDuration, HOUR, MINUTE, type Micros } from "../../../base/units/time.ts";
import { settlingUs } from "../../../cluster/horizon/settling.ts";
import type { Model } from "../../../cluster/model/model.ts";
import { isWorkload, subjectOf, workloadSize } from "../../../kube/rules/workload-kinds.ts";
import type { FailureInput } from "../../schema/failures.ts";
import type { ClusterFacts } from "../facts.ts";
import type { Contribution } from "../part.ts";
import { QUESTION } from "../text.ts";

export const BEFORE_FAILURE_US = 2 * MINUTE;
/** Tainting the nodes of a very large zone takes hours, which a first run should not wait for. */
const OUTAGE_MAX_US = HOUR;
/** The time for the nodes to boot and for containers to leave their backoff. The pods' start comes on top. */
const AFTER_REPAIR_US = 7 * MINUTE;
const RUNS_PER_TARGET = 5;
/** A cluster with more pods than this gets one run for each target, so that the first answer comes soon. */
const LARGE_CLUSTER_PODS = 5000;
/** In a cluster with one zone and more nodes than this, only this many are tried. */
const NODES_MAX = 12;

/**
 * Tries each zone in turn, and then the other failures that the objective covers. Losing the only zone of a cluster tells
 * nothing, so its nodes are tried instead.
 */
export function outagePart(facts: ClusterFacts): Contribution {
  const { zones, nodes, nodeCount = nodes.length, objects, warmUpUs, survivable = [] } = facts;
  const what = zones.length > 1 ? "zone" : "node";
  const atUs = warmUpUs + BEFORE_FAILURE_US;
  const outageUs = Math.min(facts.settlingUs ?? OUTAGE_MAX_US, OUTAGE_MAX_US);
  const outage = { at: formatDuration(atUs), for: formatDuration(outageUs), separateRuns: true };
  const sample = what === "node" && nodeCount > NODES_MAX ? sampleOfNodes(facts) : undefined;
  const losses = sample?.scopes.map((scope): FailureInput => ({ kind: "power", scope, ...outage })) ?? [
    {
      name: `${what}-lost`,
      kind: "power",
      scope: what === "zone" ? { eachCentre: true } : { eachNode: true },
      ...outage,
    },
  ];
  const others = survivable.flatMap(({ failures }) => failures.map((failure) => ({ ...failure, ...outage })));
  const targets = survivable.reduce(
    (sum, { targetCount }) => sum + targetCount,
    what === "zone" ? zones.length : (sample?.scopes.length ?? Math.max(1, nodeCount)),
  );
  const wanted = objects.reduce(
    (sum, one) => sum + (isWorkload(one) ? (workloadSize(one) ?? nodes.length) : 0),
    0,
  );
  const runs = wanted > LARGE_CLUSTER_PODS ? 1 : RUNS_PER_TARGET;
  return {
    spec: {
      replications: targets * runs,
      warmUp: formatDuration(warmUpUs),
      horizon: formatDuration(atUs + outageUs + AFTER_REPAIR_US + warmUpUs),
      failures: [...losses, ...others],
    },
    comments: {
      [QUESTION]: `if any one ${what} loses power, how many requests fail, and for how long?`,
      replications: `${runs} for each failure, with different random numbers`,
      warmUp:
        warmUpUs === 0
          ? "the pods are already running"
          : "time for all pods to become Ready; excluded from the results",
      failures: "for other kinds and scopes, see docs/reference/scenario.md",
    },
    assumptions: [
      { text: `a lost ${what} is back after ${outage.for}`, field: "failures" },
      ...(sample ? [{ text: `only ${sample.text} fail`, field: "failures" as const }] : []),
    ],
  };
}

/** An outage must last this long, or its repair would end what the cluster was about to end by itself. */
export function settlingOf(model: Model): Micros {
  const { centres, nodes } = model.topology;
  const targets =
    centres.length > 1
      ? centres.map(({ id }) => ({ kind: "centre" as const, centre: id }))
      : nodes.slice(0, NODES_MAX).map(({ id }) => ({ kind: "node" as const, node: id }));
  return Math.max(...targets.map((target) => settlingUs(model, { targets: [target] })));
}

/**
 * A snapshot shows which nodes have the most pods. Otherwise each run places the pods anew, and a node that is chosen by its name
 * may have none. The nodes are then named by the workloads that a lost node harms most, which are those with the fewest pods.
 */
function sampleOfNodes(facts: ClusterFacts): { scopes: FailureInput["scope"][]; text: string } | undefined {
  if (facts.isSnapshot) {
    const scopes = busiestNodes(facts).map((node) => ({ node }));
    return { scopes, text: `the ${NODES_MAX} nodes with the most pods` };
  }
  const smallest = facts.objects
    .filter(isWorkload)
    .filter(({ kind }) => kind !== "Job")
    .map((workload) => ({ nodeOf: subjectOf(workload), size: workloadSize(workload) }))
    .flatMap(({ nodeOf, size }) => (size === undefined || size === 0 ? [] : { nodeOf, size }))
    .sort((a, b) => a.size - b.size)
    .slice(0, NODES_MAX);
  if (smallest.length === 0) return undefined;
  return {
    scopes: smallest.map(({ nodeOf }) => ({ nodeOf })),
    text: `the nodes of the ${counted(smallest.length, "workload")} with the fewest pods`,
  };
}

function busiestNodes({ nodes, objects }: ClusterFacts): string[] {
  const pods = Map.groupBy(objects, (pod) => (pod.kind === "Pod" ? pod.spec.nodeName : undefined));
  const countOn = (node: string): number => pods.get(node)?.length ?? 0;
  return nodes
    .map(({ metadata }) => metadata.name)
    .sort((a, b) => countOn(b) - countOn(a))
    .slice(0, NODES_MAX);
}
