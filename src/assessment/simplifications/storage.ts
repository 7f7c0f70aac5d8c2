/** The simplifications of where data is: in volumes, in declared copies and in partitions. */
import { hasRecordedTrait } from "../../base/failures/failure-kinds.js";
import { listText, nameText } from "../../base/words.js";
import { topicsOf } from "../../cluster/applications/rules/model.js";
import type { OutageRun } from "../../outages/recovery-time.js";
import type { StoreFacts } from "../../outages/simplification-facts.js";
import {
  conditionsOf,
  dependentsOf,
  holdsAt,
  isActive,
  LOST_WRITES,
  lostPodsAt,
  metricOf,
  podsDuring,
  REQUESTS,
  SERVING,
  type Simplification,
  type SimplificationUse,
} from "./row.js";

export const survivingVolume: Simplification = {
  limit:
    "A volume without a topology works everywhere, unless the replicas of its StorageClass have places. Those of Portworx and Longhorn are then on the workers that fail last.",
  when: "A pod used it while a centre that had used it was down or cut off. For a [class that spans zones](kubernetes-support.md#storage-classes), that centre's whole site was lost. Or the lost workers could have held enough replicas to stop it. Or a pod was replaced while it wrote to a Longhorn replica that was cut off.",
  remedy: { field: "storage", text: "give the centres of its replicas" },
  metrics: [...SERVING, ...LOST_WRITES, "fullCapacity", "podsPendingAtEnd"],
  find: (run) => [...unplacedVolumes(run), ...exposedVolumes(run), ...divergedVolumes(run)],
};

function exposedVolumes(run: OutageRun): SimplificationUse[] {
  return (run.facts?.exposedVolumes ?? []).flatMap(({ of: storage, workloads }) => {
    const text = `the lost nodes did not hold the replicas that a volume of ${nameText(storage)} needs`;
    return [...workloads, storage].map((of) => ({ of, text, lacksRemedy: true }));
  });
}

function divergedVolumes(run: OutageRun): SimplificationUse[] {
  return (run.facts?.divergedVolumes ?? []).flatMap(({ of: storage, workloads }) => {
    const text = `nothing was written to a volume of ${nameText(storage)} while its pod was cut off with a replica`;
    return [...workloads, storage].map((of) => ({ of, text, metrics: LOST_WRITES, lacksRemedy: true }));
  });
}

function unplacedVolumes(run: OutageRun): SimplificationUse[] {
  return (run.facts?.centreLosses ?? []).flatMap(({ seenFrom, atUs, endedUs, centres, withSite, places }) => {
    const lostIn = { anywhere: centres, multiZone: withSite, replaced: [] as number[] };
    const lost = new Set(
      podsDuring(run, 0, atUs).flatMap(({ centre, claims }) =>
        claims.flatMap(({ key, volume }) => (lostIn[volume].includes(centre) ? key : [])),
      ),
    );
    return podsDuring(run, atUs, endedUs)
      .filter(
        ({ centre, claims }) =>
          centre === seenFrom && claims.some(({ key, volume }) => volume !== "replaced" && lost.has(key)),
      )
      .map(({ workload: of }) => ({
        of,
        text: `the volume of ${nameText(of)}, which has no nodeAffinity, survives the loss of ${listText(places)}`,
      }));
  });
}

export const emptyVolume: Simplification = {
  limit:
    "A pod whose claim was deleted serves from its empty volume, unless its application has a primary or one leader.",
  when: "Such a pod became Ready.",
  metrics: REQUESTS,
  find: (run, { stores }) =>
    podsDuring(run, 0, null)
      .filter(({ claims }) => claims.some(({ volume }) => volume === "replaced"))
      .filter(
        ({ workload }) =>
          !stores.some((one) => (one.hasLeader || one.isCache) && one.workloads.includes(workload)),
      )
      .map(({ workload: of }) => ({ of, text: `${nameText(of)} can serve from a new, empty volume` })),
};

export const unpromotedCopy: Simplification = {
  limit:
    "For a new pod, or one in another cluster, one of the `copies` replaces its primary without a promotion.",
  when: "It did so while the primary was cut off, or while it was lost and no runbook ended the outage.",
  remedy: { field: "applications.rules", text: "give the store a serving rule instead of `copies`" },
  metrics: [...SERVING, ...LOST_WRITES],
  find: (run, facts) =>
    (run.facts?.unpromotedCopies ?? []).flatMap(({ of, standInUs, rivalUs, standbyUs }) => {
      if (rivalUs !== undefined || (standbyUs !== undefined && run.facts?.usedStandby))
        return { of, text: `a copy of ${nameText(of)} accepts writes while it is cut off from its primary` };
      if (standInUs === undefined) return [];
      const callers = dependentsOf([of], run, facts);
      const isByRunbook = run.outages?.some(
        ({ of: service, fromUs, untilUs }) =>
          callers.includes(service) &&
          fromUs < standInUs &&
          standInUs <= untilUs &&
          run.facts?.endedByRunbooks?.some((one) => one.of === service && one.untilUs === untilUs),
      );
      const text = `a copy of ${nameText(of)} takes over from its lost primary without a promotion`;
      return isByRunbook ? [] : { of, text, metrics: SERVING };
    }),
};

export const primaryWithoutPods: Simplification = {
  limit: "The primary of a store with `copies` is available whenever its centre has power.",
  when: "Failures took all its pods, but not that centre.",
  remedy: { field: "applications.rules", text: "give the store a serving rule instead of `copies`" },
  metrics: [...LOST_WRITES, "writesStopped"],
  find: (run, { stores }) =>
    stores.flatMap(({ of, centres }) => {
      if (centres === undefined) return [];
      const rows = run.failures.filter((row) => row.workload === of && row.capacity?.lostPods);
      const tookAll = (us: number): boolean =>
        lostPodsAt(rows, us) >=
        Math.max(1, podsDuring(run, us, us).filter((pod) => pod.workload === of).length);
      if (!rows.some(({ atUs }) => tookAll(atUs) && !holdsAt(conditionsOf(run, of, "dataLost"), atUs)))
        return [];
      return {
        of,
        subjects: [of],
        text: `${nameText(of)} keeps its data and accepts writes while its pods are down`,
      };
    }),
};

export const undetectedStore: Simplification = {
  limit:
    "Any pod of a replicated store serves if no profile recognises its setup, and it has no rule or `copies`.",
  when: "A failure took or cut off pods of a StatefulSet with several replicas that runs a product with a profile.",
  remedy: { field: "applications.rules", text: "name its profile, or write `serves: any`" },
  metrics: REQUESTS,
  find: (run, { undetected }) =>
    undetected.flatMap((of) => {
      const isSplit = run.facts?.centreLosses?.some(({ atUs, endedUs, seenFrom, centres }) => {
        const own = podsDuring(run, atUs, endedUs).flatMap((pod) => (pod.workload === of ? pod.centre : []));
        return own.includes(seenFrom) && own.some((one) => centres.includes(one));
      });
      const lostPods = run.failures.some((row) => row.workload === of && row.capacity?.lostPods);
      return isSplit || lostPods ? { of, text: `any pod of ${nameText(of)} serves without the others` } : [];
    }),
};

/** With their usual number of replicas, each partition of these is only sure to survive the loss of one member. */
const PARTITIONED = ["kafka", "kafka-zookeeper", "cassandra", "cockroachdb", "elasticsearch", "ingesters"];

export const lostPartitions: Simplification = {
  limit:
    "The partitions of Cassandra, CockroachDB, Elasticsearch and ingesters always keep enough replicas. Kafka's have assumed settings where none are stated, and are placed as in KRaft mode. Its `writesStopped` is their mean.",
  when: "The application kept its quorum without two or more of the members that hold its data. For Kafka: an assumed setting or uneven racks under ZooKeeper could decide, or only some partitions stopped.",
  metrics: [...SERVING, ...LOST_WRITES],
  find: (run, { stores }) => [
    ...stores.flatMap((store) => survivingPartitions(run, store)),
    ...averagedStops(run),
  ],
};

function averagedStops(run: OutageRun): SimplificationUse[] {
  return (run.facts?.partlyStopped ?? [])
    .filter((of) => metricOf(run, "writesStopped", of))
    .map((of) => ({
      of,
      metrics: ["writesStopped"],
      text: `the mean over the partitions of ${nameText(of)} counts, although some stopped for longer`,
    }));
}

function survivingPartitions(run: OutageRun, store: StoreFacts): SimplificationUse[] {
  const { of, profile = "", holders = [] } = store;
  if (!PARTITIONED.includes(profile)) return [];
  const gaps = conditionsOf(run, of, "noQuorum");
  return memberLosses(run, holders).flatMap(({ us, lost, zones }) => {
    const text = holdsAt(gaps, us) ? undefined : assumptionOn(store, lost, zones);
    return text === undefined ? [] : { of, text };
  });
}

/** Returns, for the start of each failure, how many pods of these workloads were lost, and the centres of all. */
export function memberLosses(run: OutageRun, holders: readonly string[]) {
  const rows = run.failures.filter(
    ({ workload, kind, lostClusters }) =>
      holders.includes(workload) && hasRecordedTrait(kind, "disruptsPods") && !lostClusters,
  );
  const losses = run.facts?.centreLosses ?? [];
  const zonesAt = (us: number): number[] =>
    podsDuring(run, us, us).flatMap((pod) => (holders.includes(pod.workload) ? pod.centre : []));
  const lostAt = (us: number): number => {
    const zones = zonesAt(us);
    const taken = lostPodsAt(rows, us);
    const counts = losses
      .filter((one) => isActive(one, us))
      .flatMap(({ seenFrom, centres, down }) => {
        const lost = zones.filter((one) => centres.includes(one));
        // The smaller side of a partition does not serve, and each of several clusters has its own members.
        if (2 * lost.length > zones.length || !zones.includes(seenFrom) || down.includes(seenFrom)) return [];
        const stopped = Math.min(taken, lost.filter((one) => down.includes(one)).length);
        return (run.clusters ? stopped : lost.length) + taken - stopped;
      });
    return counts.length === 0 ? taken : Math.max(...counts);
  };
  const timesUs = [...new Set([...rows, ...losses].map(({ atUs }) => atUs))];
  return timesUs.map((us) => ({ us, lost: lostAt(us), zones: zonesAt(us) }));
}

/** Returns what the outcome of losing this many members rests on. `zones` has the centre of each member. */
function assumptionOn(
  { of, profile, partitions }: StoreFacts,
  lost: number,
  zones: readonly number[],
): string | undefined {
  const name = nameText(of);
  if (partitions === undefined)
    return lost > 1 ? `every partition of ${name} survives the loss of several pods` : undefined;
  const { factor, rackLabel, assumed } = partitions;
  if (assumed.includes("default.replication.factor") && lost > 0)
    return `the topics of ${name} have ${factor} replicas (state default.replication.factor)`;
  if (assumed.includes("min.insync.replicas") && lost > 1)
    return `the topics of ${name} accept writes with one replica (state min.insync.replicas)`;
  const exposed = topicsOf(partitions).filter(
    (one) => lost > one.factor - one.minInSync && one.factor < zones.length,
  );
  if (rackLabel === undefined || exposed.length === 0) return undefined;
  if (assumed.includes("rackLabel")) return `the racks of ${name} are its zones (state rackLabel)`;
  // AdminUtils takes turns between brokers and not between racks, so a larger rack gets more replicas.
  const sizes = [...new Set(zones)].map((zone) => zones.filter((one) => one === zone).length);
  const isUneven =
    profile === "kafka-zookeeper" &&
    exposed.some((one) => one.factor !== sizes.length) &&
    new Set(sizes).size > 1;
  return isUneven ? `${name} spreads replicas evenly over racks of different sizes` : undefined;
}
