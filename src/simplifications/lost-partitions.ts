/**
 * A real store keeps each partition on a few of its members. It can therefore keep its quorum and still lose the replicas that
 * one partition needs. This counts the members that were lost together, and says what the result then rests on.
 *
 * For example, five Cassandra pods lose two, and the model lets the other three serve. With three replicas of each partition,
 * both lost pods can have held the same one, so the run has relied on it. After the loss of one pod it has not.
 */

import type { Evidence } from "../base/evidence.ts";
import { nameText } from "../base/words.ts";
import { type ApplicationModel, topicsOf } from "../cluster/applications/rules/model.ts";
import type { OutageRun } from "../outages/recovery-time.ts";
import { builtInProfile } from "../scenario/applications/registry.ts";
import type { Claim, Simplification, Use } from "./shared/definition.ts";
import { holdersOf } from "./shared/facts.ts";
import { type MemberLoss, memberLosses } from "./shared/member-losses.ts";
import { LOST_WRITES, SERVING } from "./shared/metrics.ts";
import { conditionsOf, holdsAt, metricOf } from "./shared/run-queries.ts";

/** Its id is the application. */
export interface PartitionedStore extends Evidence {
  /** The workloads that hold data. */
  readonly holders: readonly string[];
  /** Set if its partitions are simulated. */
  readonly partitions?: ApplicationModel["partitions"];
  /** Whether replicas are assigned to its members in turn, and not to its racks, so that a larger rack gets more of them. */
  readonly assignsByMember: boolean;
}

export const SIMPLIFICATION: Simplification<PartitionedStore> = {
  name: "lostPartitions",
  rank: 70,
  help: {
    description:
      "The partitions of Cassandra, CockroachDB, Elasticsearch and ingesters always keep enough replicas. A broker's have assumed settings where none are stated. Its `writesStopped` is their mean.",
    when: "The application kept its quorum without two or more of the members that hold its data. For a broker: an assumed setting or another assignment to uneven racks could decide, or only some partitions stopped.",
  },
  metrics: [...SERVING, ...LOST_WRITES],
  detectInModel: ({ applications = [] }) =>
    applications
      .filter(({ profile }) => builtInProfile(profile)?.hasPartitionedData)
      .map((application) => ({
        id: application.name,
        holders: holdersOf(application),
        partitions: application.partitions,
        assignsByMember: builtInProfile(application.profile)?.assignsReplicasByMember === true,
      })),
  reliedOn: (run, { evidence }) => [
    ...evidence.flatMap((store) => survivingPartitions(run, store)),
    ...averagedStops(run),
  ],
};

function survivingPartitions(run: OutageRun, store: PartitionedStore): Use[] {
  const { id: of, holders } = store;
  const withoutQuorum = conditionsOf(run, of, "noQuorum");
  return memberLosses(run, holders)
    .filter(({ atUs }) => !holdsAt(withoutQuorum, atUs))
    .flatMap((loss) => claimFor(loss, store) ?? [])
    .map((claim) => ({ ...claim, of }));
}

/** Returns what must be true for the store to survive this loss, or undefined if it does so anyway. */
function claimFor(
  { lostCount, memberCentres }: MemberLoss,
  { id, partitions, assignsByMember }: PartitionedStore,
): Claim | undefined {
  const name = nameText(id);
  const claim = (about: string, text: string): Claim => ({ id: `${id} ${about}`, text });
  if (partitions === undefined) {
    if (lostCount <= 1) return undefined;
    return claim("replicas", `every partition of ${name} survives the loss of several pods`);
  }

  // The partitions are simulated, so only the settings that the manifests do not state remain uncertain.
  const { factor, rackLabel, assumed } = partitions;
  const settings = new Map(assumed.map(({ about, setting }) => [about, setting]));
  if (settings.has("factor") && lostCount > 0)
    return claim(
      `factor ${factor}`,
      `the topics of ${name} have ${factor} replicas (state ${settings.get("factor")})`,
    );
  if (settings.has("minInSync") && lostCount > 1)
    return claim(
      "minInSync",
      `the topics of ${name} accept writes with one replica (state ${settings.get("minInSync")})`,
    );

  // The places of its replicas decide for a topic that cannot spare this many, and does not have one on every broker.
  const exposedTopics = topicsOf(partitions).filter(
    (topic) => lostCount > topic.factor - topic.minInSync && topic.factor < memberCentres.length,
  );
  if (rackLabel === undefined || exposedTopics.length === 0) return undefined;
  if (settings.has("racks"))
    return claim("rackLabel", `the racks of ${name} are its zones (state rackLabel)`);

  const rackSizes = Array.from(
    Map.groupBy(memberCentres, (centre) => centre).values(),
    ({ length }) => length,
  );
  const isUneven =
    assignsByMember &&
    exposedTopics.some((topic) => topic.factor !== rackSizes.length) &&
    new Set(rackSizes).size > 1;
  return isUneven
    ? claim("rackSizes", `${name} spreads replicas evenly over racks of different sizes`)
    : undefined;
}

/** The metric `writesStopped` is a mean over the partitions, which hides the worst of them. */
function averagedStops(run: OutageRun): Use[] {
  return (run.facts.partlyStopped ?? [])
    .filter((of) => metricOf(run, "writesStopped", of))
    .map((of) => ({
      id: `${of} mean`,
      of,
      metrics: ["writesStopped"],
      text: `the mean over the partitions of ${nameText(of)} counts, although some stopped for longer`,
    }));
}
