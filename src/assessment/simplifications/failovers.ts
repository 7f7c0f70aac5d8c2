/** The simplifications that make a failover safer or easier than it is with the real product. */
import { SECOND } from "../../base/units/time.js";
import { nameText } from "../../base/words.js";
import {
  conditionsOf,
  failuresOf,
  holdsAt,
  LOST_WRITES,
  metricOf,
  REQUESTS,
  SERVING,
  type Simplification,
} from "./row.js";

export const laggingReplica: Simplification = {
  limit: "Without a `writeSize`, the lag in bytes is unknown, so Patroni ignores `maximum_lag_on_failover`.",
  when: "It promoted a replica that exceeds the limit even at 100 bytes a write.",
  remedy: { field: "data[].writeSize", text: "state it" },
  metrics: SERVING,
  find: (run, { stores }) =>
    stores
      .filter(({ of, laggingRpoUs = Infinity }) => (metricOf(run, "rpo", of) ?? 0) * SECOND > laggingRpoUs)
      .filter(({ of }) => {
        const manual = conditionsOf(run, of, "intervention").filter(
          ({ detail }) => detail === "promoteReplica" || detail === "restoreData",
        );
        const gaps = conditionsOf(run, of, "noPrimary");
        const wasAutomatic = gaps.some(
          ({ untilUs }) =>
            untilUs !== null && !holdsAt(gaps, untilUs) && manual.every(({ fromUs }) => fromUs > untilUs),
        );
        return wasAutomatic || gaps.length + manual.length === 0;
      })
      .map(({ of }) => ({
        of,
        text: `Patroni promotes a replica of ${nameText(of)} that lags beyond its limit`,
      })),
};

export const undocumentedStep: Simplification = {
  limit:
    "A step for which the product documents no [procedure](procedures.md), or only a risky one, works as its serving rule suggests.",
  when: "Such a step changed the application.",
  metrics: [...SERVING, ...LOST_WRITES, "singleCopy"],
  find: ({ conditions = [] }) =>
    conditions
      .filter(({ facts }) => facts?.risk)
      .map(({ of, detail, facts }) => ({
        of,
        text: `${detail} works on ${nameText(of)}, although ${facts?.risk}`,
      })),
};

export const deletedPrimary: Simplification = {
  limit:
    "A CloudNativePG primary hands over as soon as its pod is deleted. A real one serves only its open sessions for up to `smartShutdownTimeout`, 3m by default.",
  when: "It did so on a node that was not cordoned.",
  remedy: { field: "actors[].do[].switchover", text: "switch over first" },
  metrics: SERVING,
  find: ({ facts }) =>
    (facts?.skippedSmartShutdowns ?? []).map((of) => ({
      of,
      text: `the deleted primary of ${nameText(of)} does not wait for its sessions to end`,
    })),
};

export const keptLog: Simplification = {
  limit:
    "A primary keeps its log for a member that is away, however long that takes. A real one needs an archive.",
  when: "`rebuildReplica` fetched over 30m of writes instead of the whole store.",
  remedy: { field: "data[].rewind", text: "state whether that works" },
  metrics: ["singleCopy", ...SERVING, ...LOST_WRITES],
  find: (run) =>
    (run.conditions ?? [])
      .filter(({ facts }) => facts?.usedOldLog)
      .map(({ of, fromUs }) => ({
        of,
        text: `the primary of ${nameText(of)} still has the log that its returning members need`,
        ...(failuresOf(run).every(({ atUs }) => atUs < fromUs) &&
          !holdsAt(conditionsOf(run, of, "noPrimary"), fromUs) && {
            subjects: [of],
            metrics: ["singleCopy"],
          }),
      })),
};

export const unfencedCluster: Simplification = {
  limit:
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

export const globalFailover: Simplification = {
  limit:
    "The callers of a global Service learn at once that another cluster is lost. By default, Cilium keeps its endpoints.",
  when: "They moved from one remote cluster to another.",
  metrics: REQUESTS,
  find: ({ facts }) =>
    (facts?.redirected ?? []).map((of) => ({
      of,
      text: `the callers of ${nameText(of)} change clusters at once`,
    })),
};
