/** Places the etcd members so that more of the scenario's failures leave a quorum. The simulation then tests the choice. */

import { hasTrait } from "../../base/failures/failure-kinds.ts";
import { listText } from "../../base/words.ts";
import { majorityOf } from "../../cluster/applications/rules/quorum.ts";
import { type ClusterModel, clustersOf } from "../../cluster/model/clusters.ts";
import type { FailureModel } from "../../cluster/model/failures.ts";
import type { Model } from "../../cluster/model/model.ts";
import { hasRoute } from "../../topology/routing.ts";
import { changeOf, defineFixes, type Proposal, RANK, type Situation } from "./fix.ts";
import { scenarioOnlyStep, withManualSteps } from "./manual-steps.ts";
import { centresOf } from "./nodes.ts";

/** etcd's FAQ advises against more members. */
const MEMBERS_MAX = 7;
/** All layouts are enumerated, which is 6,435 of them for 7 members in this many centres. */
const CENTRES_MAX = 9;

/** The number of voting members in each centre, by its id. */
type Layout = readonly number[];
/** Whether the members in two centres can talk to each other during a failure. */
type Reach = (from: number, to: number) => boolean;

export const FIXES = defineFixes({
  etcdLayout: { rank: RANK.setting, alternatives: [[etcdLayout]] },
});

function etcdLayout(situation: Situation): ReturnType<Proposal> {
  const proposals = clustersOf(situation.model).map((cluster) => otherLayout(situation, cluster));
  const stated = proposals.filter((proposal) => proposal !== undefined);
  return stated.find((proposal) => "edits" in proposal) ?? stated[0];
}

function otherLayout({ files, model }: Situation, cluster: ClusterModel): ReturnType<Proposal> {
  if (model.clusters !== undefined && cluster.model.controlPlane.isManaged) return undefined;
  const { centres } = model.topology;
  const voters = cluster.model.controlPlane.etcd.members.filter(({ isLearner }) => !isLearner);
  if (voters.some(({ centre }) => centre >= centres.length))
    return {
      obstacle: "The etcd members run on named nodes. To try another layout, list other nodes and compare.",
    };
  const current = centres.map(({ id }) => voters.filter(({ centre }) => centre === id).length);
  const failures = model.failures.map((failure) => reachDuring(failure, model));
  const losses = centres.map(
    ({ id }): Reach =>
      (from, to) =>
        from !== id && to !== id,
  );
  const kept = (layout: Layout, among: readonly Reach[]): number =>
    among.filter((reach) => hasQuorum(layout, reach)).length;
  const added = (layout: Layout): number =>
    layout.reduce((sum, count, id) => sum + Math.max(0, count - (current[id] ?? 0)), 0);
  const written = centresOf(files).map(({ centre }) => centre);
  const usable = centres
    .filter(({ id }) => cluster.centres.includes(id) && !model.network.standby?.includes(id))
    // The simulated model can have a centre from a change that was dropped since.
    .filter(({ name }) => written.length === 0 || written.includes(name))
    .slice(0, CENTRES_MAX);
  const [best] = [voters.length, voters.length + 1 + (voters.length % 2)]
    .filter((size) => size <= MEMBERS_MAX)
    .flatMap((size) =>
      layoutsOf(
        size,
        centres.map((centre) => usable.includes(centre)),
      ),
    )
    .map((layout) => ({ layout, failures: kept(layout, failures), losses: kept(layout, losses) }))
    .sort((a, b) => b.failures - a.failures || b.losses - a.losses || added(a.layout) - added(b.layout));
  if (best === undefined || best.failures <= kept(current, failures))
    return {
      obstacle: "No other layout of etcd in these centres keeps its quorum under more of the failures.",
    };
  const exposed = losses.flatMap((loss, id) =>
    hasQuorum(current, loss) && !hasQuorum(best.layout, loss) ? (centres[id]?.name ?? []) : [],
  );
  // A layout that survives the loss of any centre is not given up for one failure, which a runbook can cover.
  if (exposed.length > 0 && kept(current, losses) === losses.length)
    return { obstacle: `Another layout of etcd would lose its quorum with ${listText(exposed)}.` };
  const members = Object.fromEntries(
    centres.flatMap(({ id, name }) => (best.layout[id] ? [[name, best.layout[id]]] : [])),
  );
  const countsText = (layout: Layout): string => cluster.centres.map((id) => layout[id]).join("+");
  const inCluster = model.clusters ? ` in cluster ${cluster.name}` : "";
  const places = Object.entries(members).map(([name, count]) => `${count} in ${name}`);
  const change = changeOf(
    `etcd members ${countsText(current)} -> ${countsText(best.layout)}${inCluster}`,
    files.set([...files.controlPlaneOf(cluster.model.cluster ?? 0), "etcd"], { members }),
    exposed.length > 0
      ? `The loss of ${listText(exposed)} then costs the quorum, whether or not the scenario has that failure.`
      : "Writes to etcd take longer if its quorum spans a longer distance.",
  );
  return withManualSteps(change, [
    `Take a snapshot of etcd${inCluster} before you change its members.`,
    scenarioOnlyStep(
      `Change the members of etcd${inCluster} one at a time, until it has ${listText(places, places.length)}. Add each new member as a learner, and promote it before you remove an old one`,
    ),
  ]);
}

/** Lists the ways to distribute the members over the usable centres. */
function layoutsOf(size: number, [isUsable, ...others]: readonly boolean[]): Layout[] {
  if (isUsable === undefined) return size === 0 ? [[]] : [];
  const counts = Array.from({ length: isUsable ? size + 1 : 1 }, (_, count) => count).reverse();
  return counts.flatMap((count) => layoutsOf(size - count, others).map((rest) => [count, ...rest]));
}

function hasQuorum(layout: Layout, reach: Reach): boolean {
  const reachedFrom = (leader: number): number =>
    layout.reduce((sum, count, id) => sum + (reach(leader, id) && reach(id, leader) ? count : 0), 0);
  const majority = majorityOf(layout.reduce((sum, count) => sum + count, 0));
  return layout.some((count, leader) => count > 0 && reachedFrom(leader) >= majority);
}

/** An isolated centre counts as lost, because a quorum inside it is of no use to the rest of the cluster. */
function reachDuring({ kind, targets }: FailureModel, { topology }: Model): Reach {
  const disrupts = hasTrait(kind, "stopsProcesses") || hasTrait(kind, "partitionsNetwork");
  const links = targets.filter((target) => target.kind === "link");
  if (disrupts && topology.routing !== undefined && links.length > 0)
    return (from, to) => from === to || hasRoute(topology, from, to, links);
  return (from, to) =>
    !disrupts ||
    !targets.some((target) => {
      if (target.kind === "link") return target.from === from && target.to === to;
      if (target.kind === "centre") return target.centre === from;
      return target.kind === "site" && target.site === topology.centres[from]?.site;
    });
}
