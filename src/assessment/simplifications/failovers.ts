/** The simplifications that make a failover safer or easier than it is with the real product. */
import { hasTrait } from "../../base/failures/failure-kinds.ts";
import { SECOND } from "../../base/units/time.ts";
import { nameText } from "../../base/words.ts";
import type { OutageRun } from "../../outages/recovery-time.ts";
import { staysUnfenced } from "../../outages/unfenced-returns.ts";
import { LOST_WRITES, REQUESTS, SERVING, type Simplification } from "./row.ts";
import { conditionsOf, failuresOf, holdsAt, lostPodsAt, metricOf } from "./run-queries.ts";

export const laggingReplica: Simplification = {
  description:
    "Without a `writeSize`, the lag in bytes is unknown, so Patroni ignores `maximum_lag_on_failover`.",
  when: "It promoted a replica that exceeds the limit even at 100 bytes a write.",
  remedy: { field: "data[].writeSize", text: "state it" },
  metrics: SERVING,
  find: (run, { stores }) =>
    stores
      .filter(({ of, laggingRpoUs = Infinity }) => (metricOf(run, "rpo", of) ?? 0) * SECOND > laggingRpoUs)
      .filter(({ of }) => mayHaveFailedOverAlone(of, run))
      .map(({ of }) => ({
        of,
        text: `Patroni promotes a replica of ${nameText(of)} that lags beyond its limit`,
      })),
};

export const undocumentedStep: Simplification = {
  description:
    "A step for which the product documents no [procedure](procedures.md), or only a risky one, works as its serving rule suggests.",
  when: "Such a step changed the application.",
  metrics: [...SERVING, ...LOST_WRITES, "singleCopy"],
  find: ({ conditions = [] }) =>
    conditions
      .filter(({ facts }) => facts?.risk)
      .map(({ of, detail: stepKind, facts }) => ({
        of,
        text: `${stepKind} works on ${nameText(of)}, although ${facts?.risk}`,
      })),
};

export const deletedPrimary: Simplification = {
  description:
    "A CloudNativePG primary hands over as soon as its pod is deleted. A real one serves only its open sessions for up to `smartShutdownTimeout`, 3m by default.",
  when: "It did so on a node that was not cordoned.",
  remedy: { field: "actors[].do[].switchover", text: "switch over first" },
  metrics: SERVING,
  find: ({ facts }) =>
    (facts.skippedSmartShutdowns ?? []).map((of) => ({
      of,
      text: `the deleted primary of ${nameText(of)} does not wait for its sessions to end`,
    })),
};

export const keptLog: Simplification = {
  description:
    "A primary keeps its log for a member that is away, however long that takes. A real one needs an archive.",
  when: "`rebuildReplica` fetched over 30m of writes instead of the whole store.",
  remedy: { field: "data[].rewind", text: "state whether that works" },
  metrics: ["singleCopy", ...SERVING, ...LOST_WRITES],
  find: (run) =>
    (run.conditions ?? [])
      .filter(({ facts }) => facts?.usedOldLog)
      .map(({ of, fromUs: startUs }) => {
        const text = `the primary of ${nameText(of)} still has the log that its returning members need`;
        // If the store serves and nothing else fails, a slower rebuild only prolongs the time with a single copy.
        const isServing = !holdsAt(conditionsOf(run, of, "noPrimary"), startUs);
        const isAfterAllFailures = failuresOf(run).every(({ atUs }) => atUs < startUs);
        return {
          of,
          text,
          ...(isServing && isAfterAllFailures && { subjects: [of], metrics: ["singleCopy"] }),
        };
      }),
};

export const unfencedCluster: Simplification = {
  description:
    "Without a table of procedures, `promoteReplica` in a standby cluster demotes a primary that it reaches. With most products, both clusters then accept writes.",
  when: "The step did so.",
  remedy: { field: "actors[].do[].fence", text: "fence the old cluster first" },
  metrics: LOST_WRITES,
  find: ({ conditions = [] }) =>
    conditions
      .filter(({ facts }) => facts?.demotedCluster)
      .map(({ of }) => ({
        of,
        subjects: [of],
        text: `the old primary of ${nameText(of)} stops when its standby cluster is promoted, although nothing fences it`,
      })),
};

export const unfencedReturn: Simplification = {
  description:
    "The links of a centre or site return together with its power, so its old etcd members and primaries learn of a failover at once.",
  when: "The power returned within the run, and a runbook had replaced etcd or a store without fencing it there.",
  remedy: {
    field: "actors[].do[].fence",
    text: "fence etcd and the stores in the lost place, or state the delay of its links in spec.linksAfterPower",
  },
  metrics: [...LOST_WRITES, ...REQUESTS],
  find: (run, { unfencedReturns = [] }) =>
    unfencedReturns
      .filter((candidate) => staysUnfenced(candidate, run))
      .map(({ place }) => ({ of: "cluster", text: `the links of ${place} return together with its power` })),
};

export const lockStore: Simplification = {
  description:
    "With `lockInEtcd`, Patroni's lock is in the control plane's etcd, even if a workload runs another.",
  when: "Such a workload lost half of its pods, or the network was partitioned.",
  metrics: SERVING,
  find(run, { stores, etcdWorkloads = [] }) {
    const etcd = etcdWorkloads.find(({ of, replicas }) => mayHaveLostQuorum(of, replicas, run));
    if (etcd === undefined) return [];
    return stores
      .filter(({ hasLockInEtcd }) => hasLockInEtcd)
      .map(({ of }) => ({
        of,
        text: `the lock of ${nameText(of)} does not depend on ${nameText(etcd.of)}`,
      }));
  },
};

export const globalFailover: Simplification = {
  description:
    "The callers of a global Service learn at once that another cluster is lost. By default, Cilium keeps its endpoints.",
  when: "They moved from one remote cluster to another.",
  metrics: REQUESTS,
  find: ({ facts }) =>
    (facts.redirected ?? []).map((of) => ({
      of,
      text: `the callers of ${nameText(of)} change clusters at once`,
    })),
};

/**
 * Whether the store can have got a new primary without an operator. Patroni's limit on lag applies only to such a failover.
 * A run that records neither a period without a primary nor a manual promotion does not rule one out.
 */
function mayHaveFailedOverAlone(store: string, run: OutageRun): boolean {
  // The detail of an intervention is the kind of its step.
  const manualSteps = conditionsOf(run, store, "intervention").filter(
    ({ detail }) => detail === "promoteReplica" || detail === "restoreData",
  );
  const gaps = conditionsOf(run, store, "noPrimary");
  if (gaps.length === 0 && manualSteps.length === 0) return true;
  // A gap that goes on with another cause has several rows, and only the last one ends with a new primary.
  const newPrimariesUs = gaps.flatMap(({ untilUs }) => untilUs ?? []).filter((us) => !holdsAt(gaps, us));
  return newPrimariesUs.some((us) => manualSteps.every(({ fromUs }) => fromUs > us));
}

function mayHaveLostQuorum(workload: string, replicas: number, run: OutageRun): boolean {
  const rows = run.failures.filter((row) => row.workload === workload);
  return failuresOf(run).some(
    ({ kind, atUs }) => hasTrait(kind, "partitionsNetwork") || 2 * lostPodsAt(rows, atUs) >= replicas,
  );
}
