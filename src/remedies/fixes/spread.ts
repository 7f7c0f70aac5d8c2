/** One ladder of spreads, for a diagnosed cause and for a risk alike. */

import type { FailureTarget } from "../../base/failures/targets.ts";
import { sumOf } from "../../base/units/lists.ts";
import { listText, nameText } from "../../base/words.ts";
import { clustersOf } from "../../cluster/model/clusters.ts";
import { subjectOf } from "../../kube/rules/workload-kinds.ts";
import { LABEL_HOSTNAME, LABEL_RACK, LABEL_REGION, LABEL_ZONE } from "../../topology/topology.ts";
import { holdsData, votersOf } from "../manifests/replication.ts";
import { autoscalerOf, type FixTarget } from "../manifests/targets.ts";
import { keepApart, keepAway, onePodEach } from "../workloads/keep-apart.ts";
import { minimumOf } from "../workloads/scaling.ts";
import { type Spread, selectorOfAll, votingWorkloadsOf } from "../workloads/spread-constraints.ts";
import { type Change, defineFixes, failuresBehind, type Proposal, RANK, type Situation } from "./fix.ts";
import { skipTaintedZones } from "./tainted-zones.ts";
import { ofWorkload } from "./workloads.ts";

const TOPOLOGY_KEYS: Partial<Record<FailureTarget["kind"], string>> = {
  node: LABEL_HOSTNAME,
  nodeOf: LABEL_HOSTNAME,
  rack: LABEL_RACK,
  centre: LABEL_ZONE,
  link: LABEL_ZONE,
  site: LABEL_REGION,
};

export const STRICTEST_SPREAD = ownPods("Ignore");

export const FIXES = defineFixes({
  spread: {
    rank: RANK.setting,
    alternatives: [
      [allMembers],
      [ownPods("preferred")],
      [ownPods("Honor")],
      [STRICTEST_SPREAD, skipTaintedZones],
      [renderedAntiAffinity],
    ],
    limit: "Seatrial knows no stricter spread that it can write for these pods",
  },
  keepAway: { rank: RANK.setting, alternatives: [[proposeKeepAway]] },
});

/** A pod that cannot be replicated stays away from the workloads with which it must not fail. */
function proposeKeepAway(situation: Situation): ReturnType<Proposal> {
  const { files, subject, risk } = situation;
  const [own, ...others] = [subject, ...(risk?.others ?? [])].flatMap(
    (one) => files.manifests().target(one) ?? [],
  );
  const [keys, taken] = [keysOf(situation), sumOf(others, (one) => minimumOf(one) ?? 0)];
  // The loss of a store's only pod is an outage wherever its callers are.
  if (own === undefined || holdsData(own) || keys.some((key) => domainCount(situation, key) <= taken))
    return undefined;
  return ofWorkload(keepAway(keys, others))(situation);
}

function ownPods(spread: Spread): Proposal {
  return (situation) => {
    const { files, subject } = situation;
    const [target, original] = [files, files.original].map((one) => one.manifests().target(subject));
    if (target === undefined || original === undefined) return undefined;
    const [keys, pods] = [
      keysOf(situation),
      autoscalerOf(target)?.spec.maxReplicas ?? minimumOf(target) ?? 0,
    ];
    if (pods < 2 || keys.length === 0 || !canSuffice(spread, situation, target)) return undefined;
    return ofWorkload(keepApart(keys, spread, original))(situation);
  };
}

/** The search reaches it before a spread constraint for which a chart has no value, because that is work by hand. */
function renderedAntiAffinity(situation: Situation): ReturnType<Proposal> {
  const target = situation.files.manifests().target(situation.subject);
  if (target?.source === undefined || !situation.files.isRendered(target.source.key)) return undefined;
  const [keys, pods] = [keysOf(situation), autoscalerOf(target)?.spec.maxReplicas ?? minimumOf(target) ?? 0];
  if (pods < 2 || keys.some((key) => domainCount(situation, key) < pods)) return undefined;
  return ofWorkload(onePodEach(keys))(situation);
}

function canSuffice(spread: Spread, situation: Situation, target: FixTarget): boolean {
  if (spread === "Ignore") return true;
  // While a centre or a site is down, both others let its pods gather elsewhere, and nothing moves them back.
  if (situation.risk?.history === "centreLoss" || situation.risk?.history === "siteLoss") return false;
  // Honor lets the other domains replace the pods of a lost one. If only one is left, or for a store, that is the risk itself.
  return (
    spread === "preferred" ||
    (votersOf(target) === undefined && keysOf(situation).every((key) => domainCount(situation, key) > 2))
  );
}

/** The voters of a store can be in several workloads, such as an arbiter. Each then needs a constraint that counts them all. */
function allMembers(situation: Situation): ReturnType<Proposal> {
  const { files, subject } = situation;
  const target = files.original.manifests().target(subject);
  const voters = target ? votingWorkloadsOf(target) : [];
  const [keys, selector] = [keysOf(situation), selectorOfAll(voters)];
  if (voters.length < 2 || selector === undefined || keys.length === 0) return undefined;
  const changes: Change[] = [];
  for (const voter of voters) {
    const change = ofWorkload(keepApart(keys, "Ignore", voter, selector))({
      ...situation,
      subject: subjectOf(voter.workload),
    });
    if (change !== undefined && "obstacle" in change) return change;
    if (change !== undefined) changes.push(change);
  }
  const [first] = changes;
  const names = listText(voters.map(({ workload }) => nameText(subjectOf(workload))));
  return (
    first && {
      ...first,
      of: names,
      summary: `one ${first.summary}`,
      edits: changes.flatMap(({ edits }) => edits),
    }
  );
}

/** Returns the labels of the domains that have failed, of which the cluster has several. */
function keysOf(situation: Situation): string[] {
  const failed = failuresBehind(situation).flatMap(({ targets }) =>
    // Nodes that fail together are separated by their zones, if at all.
    targets.flatMap(({ kind }) =>
      kind === "node" && targets.length > 1 ? [LABEL_ZONE, LABEL_HOSTNAME] : (TOPOLOGY_KEYS[kind] ?? []),
    ),
  );
  const keys = situation.risk?.topologyKeys ?? (failed.length > 0 ? failed : [LABEL_HOSTNAME]);
  return [...new Set(keys)].filter((key) => domainCount(situation, key) > 1);
}

export function domainCount({ model }: Pick<Situation, "model">, key: string): number {
  return Math.max(
    ...clustersOf(model).map(
      (one) => new Set(one.model.topology.nodes.flatMap(({ labels }) => labels[key] ?? [])).size,
    ),
  );
}
