/**
 * The simplification that a partitioned store serves all its data as long as it has a quorum.
 *
 * A real store keeps each partition on a few of its members. It can therefore keep its quorum and still lose the replicas that
 * one partition needs. The row counts the members that were lost together, and says what the result then rests on.
 *
 * For example, five Cassandra pods lose two, and the model lets the other three serve. With three replicas of each partition,
 * both lost pods can have held the same one, so the run has relied on the row. After the loss of one pod it has not.
 */
import { hasTrait } from "../../base/failures/failure-kinds.ts";
import type { CentreLoss } from "../../base/metrics/replication.ts";
import type { Micros } from "../../base/units/time.ts";
import { nameText } from "../../base/words.ts";
import { topicsOf } from "../../cluster/applications/rules/model.ts";
import type { OutageRun } from "../../outages/recovery-time.ts";
import type { StoreFacts } from "../../outages/simplification-facts.ts";
import { LOST_WRITES, SERVING, type Simplification, type SimplificationUse } from "./row.ts";
import { conditionsOf, holdsAt, isActive, lostPodsAt, metricOf, podsDuring } from "./run-queries.ts";

export const lostPartitions: Simplification = {
  description:
    "The partitions of Cassandra, CockroachDB, Elasticsearch and ingesters always keep enough replicas. Kafka's have assumed settings where none are stated, and are placed as in KRaft mode. Its `writesStopped` is their mean.",
  when: "The application kept its quorum without two or more of the members that hold its data. For Kafka: an assumed setting or uneven racks under ZooKeeper could decide, or only some partitions stopped.",
  metrics: [...SERVING, ...LOST_WRITES],
  find: (run, { stores }) => [
    ...stores.flatMap((store) => survivingPartitions(run, store)),
    ...averagedStops(run),
  ],
};

/** The state of a store's members at the start of a failure. */
export interface MemberLoss {
  readonly atUs: Micros;
  /** The members that were stopped or cut off, by this failure or an earlier one. */
  readonly lostCount: number;
  /** The centre of each member, whether it is lost or not. */
  readonly memberCentres: readonly number[];
}

/** Returns an entry for each time at which the workloads `holders` lost pods, or a centre was lost. */
export function memberLosses(run: OutageRun, holders: readonly string[]): MemberLoss[] {
  const rows = run.failures.filter(
    ({ workload, kind, lostClusters }) =>
      holders.includes(workload) && hasTrait(kind, "disruptsPods") && !lostClusters,
  );
  const centreLosses = run.facts.centreLosses ?? [];
  const timesUs = new Set([...rows, ...centreLosses].map(({ atUs }) => atUs));
  return Array.from(timesUs, (atUs) => {
    const memberCentres = podsDuring(run, atUs, atUs)
      .filter(({ workload }) => holders.includes(workload))
      .map(({ centre }) => centre);
    const takenCount = lostPodsAt(rows, atUs);
    const countsBySide = centreLosses
      .filter((loss) => isActive(loss, atUs))
      .flatMap((loss) => lostAsSeenFrom(loss, memberCentres, takenCount, run) ?? []);
    const lostCount = countsBySide.length === 0 ? takenCount : Math.max(...countsBySide);
    return { atUs, lostCount, memberCentres };
  });
}

/**
 * Returns how many members the centre `seenFrom` lacks: those that failures have taken, and those behind a network partition.
 * It is undefined if the store does not serve from that centre.
 */
function lostAsSeenFrom(
  { seenFrom, centres: unreachable, down }: CentreLoss,
  memberCentres: readonly number[],
  takenCount: number,
  run: OutageRun,
): number | undefined {
  const unreachableMembers = memberCentres.filter((centre) => unreachable.includes(centre));
  const isMinority = 2 * unreachableMembers.length > memberCentres.length;
  if (isMinority || !memberCentres.includes(seenFrom) || down.includes(seenFrom)) return undefined;
  // Each of several clusters has its own members, so a network partition between them takes none.
  if (run.clusters) return takenCount;
  // A member in a centre that is down is both unreachable and taken, and must count once.
  const countedTwice = Math.min(
    takenCount,
    unreachableMembers.filter((centre) => down.includes(centre)).length,
  );
  return unreachableMembers.length + takenCount - countedTwice;
}

/** With their usual number of replicas, each partition of these is only sure to survive the loss of one member. */
const PARTITIONED = ["kafka", "kafka-zookeeper", "cassandra", "cockroachdb", "elasticsearch", "ingesters"];

function survivingPartitions(run: OutageRun, store: StoreFacts): SimplificationUse[] {
  const { of, profile = "", holders = [] } = store;
  if (!PARTITIONED.includes(profile)) return [];
  const withoutQuorum = conditionsOf(run, of, "noQuorum");
  return memberLosses(run, holders)
    .filter(({ atUs }) => !holdsAt(withoutQuorum, atUs))
    .flatMap((loss) => assumedFor(loss, store) ?? [])
    .map((text) => ({ of, text }));
}

/** Returns what must be true for the store to survive this loss, or undefined if it does so anyway. */
function assumedFor(
  { lostCount, memberCentres }: MemberLoss,
  { of, profile, partitions }: StoreFacts,
): string | undefined {
  const name = nameText(of);
  if (partitions === undefined)
    return lostCount > 1 ? `every partition of ${name} survives the loss of several pods` : undefined;

  // Kafka's partitions are simulated, so only the settings that the manifests do not state remain uncertain.
  const { factor, rackLabel, assumed: assumedSettings } = partitions;
  if (assumedSettings.includes("default.replication.factor") && lostCount > 0)
    return `the topics of ${name} have ${factor} replicas (state default.replication.factor)`;
  if (assumedSettings.includes("min.insync.replicas") && lostCount > 1)
    return `the topics of ${name} accept writes with one replica (state min.insync.replicas)`;

  // The places of its replicas decide for a topic that cannot spare this many, and does not have one on every broker.
  const exposedTopics = topicsOf(partitions).filter(
    (topic) => lostCount > topic.factor - topic.minInSync && topic.factor < memberCentres.length,
  );
  if (rackLabel === undefined || exposedTopics.length === 0) return undefined;
  if (assumedSettings.includes("rackLabel")) return `the racks of ${name} are its zones (state rackLabel)`;

  // Under ZooKeeper, AdminUtils takes turns between brokers and not between racks, so a larger rack gets more replicas.
  const rackSizes = Array.from(
    Map.groupBy(memberCentres, (centre) => centre).values(),
    ({ length }) => length,
  );
  const isUneven =
    profile === "kafka-zookeeper" &&
    exposedTopics.some((topic) => topic.factor !== rackSizes.length) &&
    new Set(rackSizes).size > 1;
  return isUneven ? `${name} spreads replicas evenly over racks of different sizes` : undefined;
}

/** The metric `writesStopped` is a mean over the partitions, which hides the worst of them. */
function averagedStops(run: OutageRun): SimplificationUse[] {
  return (run.facts.partlyStopped ?? [])
    .filter((of) => metricOf(run, "writesStopped", of))
    .map((of) => ({
      of,
      metrics: ["writesStopped"],
      text: `the mean over the partitions of ${nameText(of)} counts, although some stopped for longer`,
    }));
}
