/** The simplifications of where data is: in volumes, in declared copies and in partitions. */
import { hasTrait, kindOfRecorded } from "../../base/failures/failure-kinds.js";
import { failureNameOf } from "../../base/failures/occurrence-names.js";
import type { FailureRow } from "../../base/metrics/replication.js";
import { groupedBy } from "../../base/units/lists.js";
import { SECOND } from "../../base/units/time.js";
import { listText, nameText } from "../../base/words.js";
import {
  conditionsOf,
  dependentsOf,
  LOST_WRITES,
  lostPodsAt,
  metricOf,
  occurrencesOf,
  podsDuring,
  REQUESTS,
  SERVING,
  type Simplification,
} from "./row.js";

export const survivingVolume: Simplification = {
  limit: "A volume without a topology works everywhere, wherever its replicas are.",
  when: "A pod used it while a centre that had used it was lost. For a [class that spans zones](reference/kubernetes-support.md#storage-classes), that centre's whole site was lost.",
  remedy: { field: "workload.manifests", text: "add its PersistentVolume, with a `nodeAffinity`" },
  metrics: [...SERVING, ...LOST_WRITES, "fullCapacity", "podsPendingAtEnd"],
  find: (run, { losses }) =>
    occurrencesOf(run, losses).flatMap(({ atUs, endedUs, centres, withSite, places }) => {
      const lostIn = { anywhere: centres, multiZone: withSite, replaced: [] as number[] };
      const lost = new Set(
        podsDuring(run, 0, atUs).flatMap(({ centre, claims }) =>
          claims.flatMap(({ key, volume }) => (lostIn[volume].includes(centre) ? key : [])),
        ),
      );
      return podsDuring(run, atUs, endedUs)
        .filter(
          ({ centre, claims }) =>
            !centres.includes(centre) &&
            claims.some(({ key, volume }) => volume !== "replaced" && lost.has(key)),
        )
        .map(({ workload: of }) => ({
          of,
          text: `the volume of ${nameText(of)}, which has no nodeAffinity, survives the loss of ${listText(places)}`,
        }));
    }),
};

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

export const stoppedWrites: Simplification = {
  limit: "Requests to a store with `copies` succeed even while it accepts no writes.",
  when: "Its writes stopped for longer than a Service that needs it was failing. A runbook that ends the outage is taken to replace a lost primary.",
  remedy: { field: "applications.rules", text: "give the store a serving rule instead of `copies`" },
  metrics: REQUESTS,
  find: (run, facts) =>
    facts.stores.flatMap(({ of, centres, isCache }) => {
      if (centres === undefined || isCache) return [];
      const { outages = [], backends = {} } = run;
      const stoppedUs = Math.round((metricOf(run, "writesStopped", of) ?? 0) * SECOND);
      const isLost = conditionsOf(run, of, "dataLost").length > 0;
      const failingUs = (service: string): number =>
        outages.reduce((sum, one) => (one.of === service ? sum + one.untilUs - one.fromUs : sum), 0);
      const subjects = dependentsOf([of], run, facts)
        .filter((service) => service in backends && failingUs(service) < stoppedUs)
        .filter((service) => !(isLost && run.facts?.endedByRunbooks?.some((one) => one.of === service)))
        .flatMap((service) => [service, ...(backends[service] ?? [])]);
      const text = isLost
        ? `a copy of ${nameText(of)} takes over from its lost primary at once`
        : `requests succeed while ${nameText(of)} accepts no writes`;
      return subjects.length === 0 ? [] : { of, subjects, text };
    }),
};

export const primaryWithoutPods: Simplification = {
  limit: "The primary of a store with `copies` is available whenever its centre has power.",
  when: "A failure took all its pods, but not that centre.",
  remedy: { field: "applications.rules", text: "give the store a serving rule instead of `copies`" },
  metrics: [...LOST_WRITES, "writesStopped"],
  find: (run, { stores }) =>
    stores.flatMap(({ of, centres }) => {
      if (centres === undefined || conditionsOf(run, of, "dataLost").length > 0) return [];
      const tookAll = ({ atUs, capacity }: FailureRow): boolean =>
        (capacity?.lostPods ?? 0) >=
        Math.max(1, podsDuring(run, atUs, atUs).filter((pod) => pod.workload === of).length);
      if (!run.failures.some((row) => row.workload === of && tookAll(row))) return [];
      return {
        of,
        subjects: [of],
        text: `${nameText(of)} keeps its data and accepts writes while its pods are down`,
      };
    }),
};

/** With their usual number of replicas, each partition of these is only sure to survive the loss of one member. */
const PARTITIONED = ["kafka", "kafka-zookeeper", "cassandra", "cockroachdb", "elasticsearch", "ingesters"];

export const lostPartitions: Simplification = {
  limit:
    "The partitions of Kafka, Cassandra, CockroachDB, Elasticsearch and ingesters always keep enough replicas.",
  when: "The application kept its quorum without two or more of the members that hold its data. For Kafka, `default.replication.factor`, `min.insync.replicas` and `broker.rack` decide how many.",
  metrics: [...SERVING, ...LOST_WRITES],
  find: (run, { stores, losses }) =>
    stores.flatMap(({ of, profile = "", holders = [], partitions }) => {
      if (!PARTITIONED.includes(profile)) return [];
      const rows = run.failures.filter(
        ({ workload, kind, lostClusters }) =>
          holders.includes(workload) && hasTrait(kindOfRecorded(kind), "disruptsPods") && !lostClusters,
      );
      const { replicas = 3, inSync = 2, spansZones = false } = partitions ?? {};
      const pods = podsDuring(run, 0, rows[0]?.atUs ?? 0).filter(({ workload }) =>
        holders.includes(workload),
      );
      const zones = new Set(pods.map(({ centre }) => centre));
      // Rack awareness puts a replica into every zone before it puts a second one into any.
      const replicasIn = (failure: string): number => {
        const lost = spansZones && losses.find(({ name }) => name === failureNameOf(failure));
        return lost
          ? lost.centres.filter((one) => zones.has(one)).length + Math.max(0, replicas - zones.size)
          : Infinity;
      };
      const failures = [...groupedBy(rows, ({ failure }) => failure)];
      const lostAt = (us: number): number =>
        failures.reduce((sum, [failure, own]) => sum + Math.min(replicasIn(failure), lostPodsAt(own, us)), 0);
      const hasQuorumAt = (us: number): boolean =>
        !conditionsOf(run, of, "noQuorum").some(
          ({ fromUs, untilUs }) => fromUs <= us && us < (untilUs ?? Infinity),
        );
      if (!rows.some(({ atUs }) => lostAt(atUs) > replicas - inSync && hasQuorumAt(atUs))) return [];
      return {
        of,
        text: `every partition of ${nameText(of)} survives the loss of ${replicas > inSync ? "several pods" : "a pod"}`,
      };
    }),
};
