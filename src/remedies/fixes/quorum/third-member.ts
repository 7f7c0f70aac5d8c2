/** Gives a store or etcd a member in a third place (third-place.ts). People must provide that place and its machine. */
import { present } from "../../../base/assert.ts";
import { counted } from "../../../base/text-table.ts";
import { listText, nameText } from "../../../base/words.ts";
import { centreAt } from "../../../cluster/network/rules/locations.ts";
import { Placements } from "../../../cluster/results/placement.ts";
import { LABEL_HOSTNAME, LABEL_ZONE } from "../../../topology/topology.ts";
import { votersOf } from "../../manifests/replication.ts";
import { oddMembers } from "../../workloads/replicas.ts";
import { type Change, defineFixes, type Proposal, RANK, type Situation } from "../fix.ts";
import { STRICTEST_SPREAD } from "../spread.ts";
import { ofWorkload } from "../workloads.ts";
import { clusterIn, type FurtherPlaces, furtherPlaces, nodesLike } from "./third-place.ts";

const evenMembersToOdd = ofWorkload((target, cluster) =>
  (votersOf(target) ?? 1) % 2 === 0 ? oddMembers(target, cluster) : undefined,
);

export const FIXES = defineFixes({
  thirdPlace: {
    rank: RANK.costly,
    alternatives: [[nodeForMember, evenMembersToOdd, STRICTEST_SPREAD]],
    limit:
      "Seatrial adds a place only for the loss of a whole centre or site, and for pods that are not pinned",
  },
  thirdPlaceForEtcd: { rank: RANK.costly, alternatives: [[etcdMember]] },
});

function nodeForMember(situation: Situation): ReturnType<Proposal> {
  const { files, subject } = situation;
  const cluster = clusterIn(situation);
  const { workload } = files.manifests().target(subject) ?? {};
  if (workload === undefined) return undefined;
  const pod = { namespace: workload.metadata.namespace, ...workload.template };
  const placements = new Placements(cluster.model);
  const nodes = placements.eligibleNodes(pod);
  const [like] = nodes;
  if (like === undefined) return undefined;
  // A pod that is pinned to its places would not use the new node.
  const elsewhere = { [LABEL_HOSTNAME]: "", [LABEL_ZONE]: "" };
  if (!placements.nodeTest(pod)({ ...like, name: "", labels: { ...like.labels, ...elsewhere } }))
    return undefined;
  const used = cluster.model.topology.centres.filter(({ id }) => nodes.some(({ centre }) => centre === id));
  const places = furtherPlaces(situation, cluster, used);
  if (places === undefined || "obstacle" in places) return places;
  let edited = files.with(places.edits);
  for (const { name } of places.centres) {
    const pool = nodesLike(edited, name, like.pool, 1);
    if (pool === undefined) return undefined;
    edited = edited.with(pool.edits);
  }
  const where = listText(places.centres.map(({ text }) => text));
  return {
    ...workByHand(places),
    summary: `a node in ${where} for the quorum of ${nameText(subject)}`,
    edits: edited.edits.slice(files.edits.length),
    caveats: [`The members of ${nameText(subject)} then replicate to ${where}, so writes can be slower.`],
    manualSteps: [
      `Add a node of pool ${like.pool} in ${where}, and move a member of ${nameText(subject)} to it.`,
    ],
  };
}

/** Moves members of etcd to the further places, so that no place keeps half of them. */
function etcdMember(situation: Situation): ReturnType<Proposal> {
  const { files } = situation;
  const cluster = clusterIn(situation);
  const { controlPlane, topology } = cluster.model;
  const voters = controlPlane.etcd.members
    .filter(({ isLearner }) => !isLearner)
    .map(({ name, centre }) => ({
      centre: present(topology.centres[centreAt(cluster.model, centre)], "a member is in a centre"),
      node: topology.nodes.find((node) => `etcd-${node.name}` === name),
    }));
  if (controlPlane.isManaged) return undefined;
  const places = furtherPlaces(
    situation,
    cluster,
    voters.map(({ centre }) => centre),
  );
  if (places === undefined || "obstacle" in places) return places;
  const [host] = voters.flatMap(({ node }) => node ?? []);
  // The fix etcdLayout moves members among the centres that exist.
  if (host === undefined && places.centres.every(({ isNew }) => !isNew)) return undefined;

  const size = Math.max(3, voters.length + 1 - (voters.length % 2));
  const byPlace = Map.groupBy(voters, ({ centre }) => places.placeOf(centre));
  const kept = [...byPlace.values()].flatMap((members) => members.slice(0, (size - 1) / 2));
  const added = places.centres.map(({ name }, index, { length }) => ({
    name,
    count: Math.ceil((size - kept.length - index) / length),
  }));
  const path = files.controlPlaneOf(cluster.model.cluster ?? 0);
  let edited = files.with(places.edits);
  if (host === undefined) {
    const counts = [...Map.groupBy(kept, ({ centre }) => centre.name)].map(([name, { length }]) => [
      name,
      length,
    ]);
    const members = Object.fromEntries([...counts, ...added.map(({ name, count }) => [name, count])]);
    edited = edited.with(edited.set([...path, "etcd"], { members }));
  } else {
    const nodes = kept.flatMap(({ node }) => node?.name ?? []);
    for (const { name, count } of added) {
      const pool = nodesLike(edited, name, host.pool, count);
      if (pool === undefined) return undefined;
      edited = edited.with(pool.edits);
      nodes.push(...Array.from({ length: count }, (_, ordinal) => `${name}-${pool.name}-${ordinal}`));
    }
    const isStacked = files.field([...path, "etcd", "nodes"]) === undefined;
    edited = edited.with(edited.set(isStacked ? path : [...path, "etcd"], { nodes }));
  }
  const where = listText(places.centres.map(({ text }) => text));
  return {
    ...workByHand(places),
    summary: `${size - kept.length} of ${counted(size, "etcd member")} in ${where}`,
    edits: edited.edits.slice(files.edits.length),
    caveats: ["Writes to etcd take longer if its quorum spans a longer distance."],
    manualSteps: [
      `Take a snapshot of etcd, and provide a machine for each new member in ${where}. Add it as a learner, and promote it before you remove an old member.`,
    ],
  };
}

function workByHand({ assumes }: FurtherPlaces): Pick<Change, "isWorkByHand" | "assumes"> {
  return { isWorkByHand: true, ...(assumes !== undefined && { assumes }) };
}
