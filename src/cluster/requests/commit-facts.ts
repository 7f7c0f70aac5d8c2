/** Finds out which member makes a commit slow, and whether the store could do without it. */

import type { CommitFacts } from "../../base/metrics/cause-facts.ts";
import { isPlacedStore } from "../../base/metrics/subject.ts";
import { clusterOfCentre } from "../../topology/topology.ts";
import type { Commit } from "../applications/commit.ts";
import { type ApplicationModel, ROLES } from "../applications/rules/model.ts";
import { storeRulesOf } from "../applications/rules/places.ts";
import { procedureOf } from "../applications/rules/procedures.ts";
import { majorityOf } from "../applications/rules/quorum.ts";
import { canPerform } from "../applications/rules/recovery-steps.ts";
import type { ClusterCore } from "../core.ts";

/** A commit is replaced whenever a path changes. */
const known = new WeakMap<Commit, CommitFacts>();

export function commitFacts(commit: Commit, core: ClusterCore): CommitFacts {
  return known.getOrInsertComputed(commit, () => findFacts(commit, core));
}

function findFacts({ of, link, plan, slowedPaths }: Commit, core: ClusterCore): CommitFacts {
  const { topology, applications, data } = core.model;
  const { from = 0, to = 0, isLossy = false } = link ?? {};
  const nameOf = (centre: number): string => topology.centres[centre]?.name ?? "";
  const isSlow = (a: number, b: number): boolean => slowedPaths.has(`${a}/${b}`);
  const hasCopies = data?.some(
    (one) =>
      one.of === of && one.source?.copies.some(({ centre, mode }) => centre === to && mode !== "async"),
  );
  const store = hasCopies ? undefined : applications?.find(({ name }) => name === of);
  const isAcross = !isPlacedStore(of) && clusterOfCentre(topology, from) !== clusterOfCentre(topology, to);
  const setting = hasCopies
    ? "copies"
    : isAcross
      ? "acrossClusters"
      : store?.serves === "primary" || isPlacedStore(of)
        ? "replication"
        : undefined;
  const rule = storeRulesOf(core.model).find(({ name }) => name === of);
  const cannotRelax = setting && !hasCopies && rule && !canPerform(rule, "relaxReplication");
  const ends = {
    from: nameOf(from),
    to: nameOf(to),
    isLossy,
    ...(setting && ({ setting } as const)),
    ...(cannotRelax && { cannotRelax }),
  };
  if (!isSlow(from, to)) return { ...ends, delayedBy: "distance" };
  if (store === undefined || isAcross) return { ...ends, delayedBy: "everyPath" };

  const members = centresOfMembers(store, from, core);
  const without = (centre: number): number[] => members.filter((one) => one !== centre);
  const canCommit = (rest: readonly number[]): boolean =>
    rest.length >= membersNeeded(store) && rest.every((a) => rest.every((b) => !isSlow(a, b)));
  // A follower first forwards a write, so it is the last stage that starts at the leader.
  const origin = plan.find((part) => part.kind === "confirmed")?.stages.at(-1)?.[0]?.from;
  // If only one link is slow, either end will do. The leader then stays, and Galera's members all name the same end.
  const kept = store.removal === undefined ? origin : Math.min(from, to);
  const slow = (to === kept ? [from, to] : [to, from]).find((end) => canCommit(without(end)));
  if (slow === undefined || hasAllCallersIn(slow, store, core)) return { ...ends, delayedBy: "everyPath" };
  const located = { ...ends, centre: nameOf(slow) };
  if (store.removal !== undefined) return { ...located, delayedBy: "anyMember" };
  if (store.serves === "quorum" || store.sharded) return { ...located, delayedBy: "member" };
  const namesStandby = store.replication.replacementUs !== undefined;
  if (slow !== origin) return { ...located, delayedBy: namesStandby ? "standby" : "member" };
  // Without a switchover, the other members elect a leader once this one is fenced.
  if (!canPerform(store, "switchover")) return { ...located, delayedBy: "member" };
  // The write has waited for the member in `to`, so that one is a synchronous standby.
  const needsStandby =
    namesStandby && procedureOf(store, "switchover").requires.includes("synchronousStandby");
  const successor = [...(needsStandby ? [] : store.primaryIn), to, ...members].find((one) =>
    without(slow).includes(one),
  );
  return { ...located, delayedBy: "primary", successor: nameOf(successor ?? to), namesStandby };
}

/** Returns the centre of each member that could confirm a write from `from`. */
function centresOfMembers(
  { members, serves }: ApplicationModel,
  from: number,
  { store, model, network }: ClusterCore,
): number[] {
  const { topology } = model;
  const workloads = members.flatMap(({ workload, role }) =>
    ROLES[role].holdsData || (ROLES[role].votes && serves !== "primary") ? workload : [],
  );
  return [...store.livePods]
    .filter(({ workload, node }) => workloads.includes(workload) && node >= 0 && network.isNodePowered(node))
    .flatMap(({ node }) => topology.nodes[node]?.centre ?? [])
    .filter(
      (centre) =>
        network.connected(from, centre) &&
        clusterOfCentre(topology, centre) === clusterOfCentre(topology, from),
    );
}

/** Their calls would cross the slow links in place of the commits, if the store left that centre. */
function hasAllCallersIn(
  centre: number,
  { services }: ApplicationModel,
  { store, model }: ClusterCore,
): boolean {
  const callers = (model.discovery?.calls ?? [])
    .filter((call) =>
      services.some(({ namespace, name }) => namespace === call.namespace && name === call.service),
    )
    .map(({ from }) => from);
  const pods = [...store.livePods].filter(({ workload, node }) => node >= 0 && callers.includes(workload));
  return pods.length > 0 && pods.every(({ node }) => model.topology.nodes[node]?.centre === centre);
}

function membersNeeded({
  members,
  serves,
  quorum,
  replication: { confirmations },
}: ApplicationModel): number {
  if (serves === "primary" && confirmations !== "majority") return 1 + confirmations;
  return (
    quorum ??
    majorityOf(members.reduce((sum, { role, replicas }) => sum + (ROLES[role].votes ? replicas : 0), 0))
  );
}
