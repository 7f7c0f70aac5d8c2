/** Finds one incident in a cluster's events, which also hold whatever happened before it, beside it and after it. */
import type { Micros } from "../../base/units/time.ts";
import { listText } from "../../base/words.ts";
import { BadInput } from "../../experiments/input/bad-input.ts";
import {
  type AffectedNode,
  clusterStages,
  isNew,
  type Moment,
  type PodHistory,
  type PodLoss,
  podHistories,
  podLosses,
  TIMESTAMP_US,
} from "../pod-histories.ts";
import type { Observation } from "../stages.ts";
import type { KnownCluster, ReportingGaps } from "./known-cluster.ts";
import { AT_SNAPSHOT, type Evidence, instantText, type NodeTransition } from "./read.ts";

/** Its times count from `beganUs`. */
export interface Incident {
  readonly beganUs: Micros;
  /** They were either all drained or all lost, in this order. */
  readonly nodes: readonly AffectedNode[];
  /** The nodes that failed or were cordoned separately. */
  readonly otherNodes: readonly AffectedNode[];
  readonly hasRemovedNodes: boolean;
  readonly pods: readonly PodHistory[];
  readonly losses: readonly PodLoss[];
  readonly stages: readonly Observation[];
  /** The workloads that lost a pod, or whose pods began to fail before the incident was over. */
  readonly affected: readonly string[];
}

/** Returns when the cluster first showed the incident. Throws {@link BadInput} unless it shows exactly one. */
export function firstSignUs(evidence: readonly Evidence[], known: KnownCluster): Micros {
  const { nodes, otherNodes } = incidentIn(evidence, known, TIMESTAMP_US);
  const repeated = evidence
    .flatMap((one) => one.nodes)
    .filter(({ node, change, atUs }) =>
      nodes.some(
        ({ name, back }) => name === node && change === "notReady" && back && atUs > back.atUs + TIMESTAMP_US,
      ),
    );
  const signs = [
    ...[...nodes.slice(0, 1), ...otherNodes].map(({ name, out }) => ({
      node: name,
      atUs: out.atUs + TIMESTAMP_US,
    })),
    ...repeated,
  ];
  const [first] = signs;
  const isDated = nodes[0]?.isDrained || !nodes[0]?.out.isUpperBound;
  if (first !== undefined && signs.length === 1 && isDated) return first.atUs;
  const listed = listText(signs.map(({ node, atUs }) => `${node} at ${instantText(atUs)}`));
  const reason =
    signs.length > 1 ? `show several incidents: ${listed}` : "do not show when a node was lost or drained";
  throw new BadInput([`--began: expected the time at which the failure began, because the files ${reason}`]);
}

export function lastTimeUs({ nodes, pods }: Evidence): Micros {
  return [...nodes, ...pods].reduce(
    (last, { atUs }) => (atUs === AT_SNAPSHOT ? last : Math.max(last, atUs)),
    0,
  );
}

/** The nodes in `planned` belong to the incident whenever they fail. */
export function incidentIn(
  evidence: readonly Evidence[],
  known: KnownCluster,
  beganUs: Micros,
  planned: readonly string[] = [],
): Incident {
  const relative = <One extends Moment>(moments: readonly One[], endUs = 0): One[] =>
    moments.map((one) => ({ ...one, atUs: (one.atUs === AT_SNAPSHOT ? endUs : one.atUs) - beganUs }));
  const pods = podHistories(
    [...relative(known.pods), ...evidence.flatMap((one) => relative(one.pods, lastTimeUs(one)))],
    known.ownersOf,
  );
  const changes = evidence
    .flatMap((one) => relative(one.nodes))
    .filter(({ atUs }) => atUs > -TIMESTAMP_US)
    .sort((a, b) => a.atUs - b.atUs);
  const all = affectedNodes(changes, pods, known.gaps);
  for (const pod of pods) pod.node ??= nodeReportedWith(pod, all);
  const nodes = nodesOfIncident(all, pods, planned, known.gaps);
  const losses = podLosses(pods, nodes);
  const stages = clusterStages(nodes, losses);
  const overUs =
    stages.reduce((last, { atUs, openAtUs }) => Math.max(last, atUs ?? openAtUs ?? 0), 0) || Infinity;
  const troubled = pods.filter((pod) => known.workloads.has(pod.workload) && beganToFail(pod, overUs));
  return {
    beganUs,
    nodes,
    otherNodes: all.filter((node) => !nodes.includes(node)),
    hasRemovedNodes: changes.some(
      ({ node, change }) => change === "removed" && nodes.some(({ name }) => name === node),
    ),
    pods,
    losses,
    stages,
    affected: [...new Set([...losses.map(({ lost }) => lost), ...troubled].map(({ workload }) => workload))],
  };
}

/** An incident has the nodes that failed together, or those that were drained one after the other. */
function nodesOfIncident(
  all: readonly AffectedNode[],
  pods: readonly PodHistory[],
  planned: readonly string[],
  gaps: ReportingGaps,
): AffectedNode[] {
  const emptied = new Set(pods.filter(isDisplaced).map(({ node }) => node));
  const firstPlanned = all.find(({ name }) => planned.includes(name));
  const first = firstPlanned ?? all.find(({ name, isDrained }) => !isDrained || emptied.has(name)) ?? all[0];
  if (first === undefined) return [];
  const alike = all.filter(({ isDrained }) => isDrained === first.isDrained);
  const gapUs = first.isDrained ? gaps.cordonUs : gaps.notReadyUs;
  const togetherUs = new Set([first.out.atUs]);
  for (const us of togetherUs)
    for (const { out } of alike) if (Math.abs(out.atUs - us) <= gapUs) togetherUs.add(out.atUs);
  return alike.filter(({ name, isDrained, out }) => {
    if (planned.includes(name) || togetherUs.has(out.atUs)) return true;
    return firstPlanned === undefined && (isDrained ? emptied.has(name) : out.isUpperBound);
  });
}

/** The node controller's event for a pod names no node, but is written in the same pass as that for the node. */
function nodeReportedWith({ since }: PodHistory, nodes: readonly AffectedNode[]): string | undefined {
  if (since.nodeNotReady === undefined) return undefined;
  const { atUs } = since.nodeNotReady;
  return nodes
    .filter(({ isDrained, back }) => !isDrained && atUs <= (back?.atUs ?? Infinity))
    .sort((a, b) => Math.abs(a.out.atUs - atUs) - Math.abs(b.out.atUs - atUs))[0]?.name;
}

function beganToFail(pod: PodHistory, untilUs: Micros): boolean {
  const { since, before, workload } = pod;
  if (isNew(pod) || since.scaledDown || workload.startsWith("job/")) return false;
  return (["nodeNotReady", "evicted", "preempted", "unhealthy", "failing"] as const).some(
    (change) => !before.has(change) && since[change] !== undefined && since[change].atUs <= untilUs,
  );
}

function isDisplaced({ since }: PodHistory): boolean {
  return since.evicted !== undefined && !since.preempted && !since.scaledDown;
}

/** If a node's own events have expired or were dropped, those of its pods still show what happened to it. */
function affectedNodes(
  changes: readonly NodeTransition[],
  pods: readonly PodHistory[],
  gaps: ReportingGaps,
): AffectedNode[] {
  const [changesOf, podsOf] = [
    Map.groupBy(changes, ({ node }) => node),
    Map.groupBy(pods, ({ node }) => node),
  ];
  const hasOwnEvents = changes.some(({ change }) => change === "notReady" || change === "cordoned");
  const nodes = [...new Set([...changesOf.keys(), ...podsOf.keys()])].flatMap((name) => {
    if (name === undefined) return [];
    const own = podsOf.get(name) ?? [];
    const next = (change: NodeTransition["change"], afterUs = -Infinity): Moment | undefined =>
      changesOf.get(name)?.find((one) => one.change === change && one.atUs >= afterUs);
    const displaced = own.filter(isDisplaced);
    const evicted = earliest(displaced.map(({ since }) => since.evicted));
    const isTainted = displaced.some(({ since }) => since.evicted?.byTaint);
    const hasReturned = !hasOwnEvents && own.some(({ before }) => before.has("scheduled")) && next("ready");
    const bound = isTainted ? evicted : hasReturned || undefined;
    const lost =
      earliest([next("notReady"), ...own.map(({ since }) => since.nodeNotReady)]) ??
      (bound && { ...bound, isUpperBound: true });
    const isEmptied = !hasOwnEvents && !lost && new Set(displaced.map(({ workload }) => workload)).size > 1;
    const cordoned =
      next("cordoned") ?? (isEmptied && evicted ? { ...evicted, isUpperBound: true } : undefined);
    const out = earliest([lost, cordoned]);
    if (out === undefined) return [];
    const isDrained = out === cordoned;
    // The kubelet reports a cordon only with its next status update, which can follow the first eviction.
    const isLate =
      isDrained && evicted && evicted.atUs < out.atUs && out.atUs - evicted.atUs <= gaps.cordonUs;
    const node = {
      name,
      isDrained,
      out: isLate ? evicted : out,
      back: next(isDrained ? "uncordoned" : "ready", out.atUs),
    };
    return { node, orderUs: isDrained ? (evicted?.atUs ?? AT_SNAPSHOT) : out.atUs };
  });
  return nodes.sort((a, b) => a.orderUs - b.orderUs).map(({ node }) => node);
}

function earliest(moments: readonly (Moment | undefined)[]): Moment | undefined {
  const isBound = ({ isUpperBound }: Moment): number => Number(isUpperBound === true);
  return moments
    .filter((one) => one !== undefined)
    .sort((a, b) => a.atUs - b.atUs || isBound(a) - isBound(b))[0];
}
