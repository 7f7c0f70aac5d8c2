/**
 * The definitions of the metrics that an EtcdStudy run produces. They exclude the warm-up unless their
 * description says otherwise.
 */
import type { MetricDefinition } from "./metric-definition.ts";

export const ETCD_METRICS = {
  // Leadership
  elections: {
    unit: "times",
    subjects: ["group"],
    label: "Elections",
    description: "The number of times that a member was elected leader.",
    better: "lower",
  },
  falseElections: {
    unit: "times",
    subjects: ["group"],
    label: "Unnecessary elections",
    description:
      "The number of elections that replaced a leader which was running and connected to a quorum.",
    better: "lower",
  },
  leaderChanges: {
    unit: "times",
    subjects: ["group"],
    label: "Leader changes",
    description: "The number of elections won by a member other than the previous leader.",
    better: "lower",
  },
  campaigns: {
    unit: "times",
    subjects: ["group"],
    label: "Campaigns",
    description: "The number of times that a member campaigned as a pre-candidate or a candidate.",
    better: "lower",
  },
  terms: {
    unit: "terms",
    subjects: ["group"],
    label: "Terms",
    description: "The amount by which the highest Raft term increased during the run.",
    better: "lower",
  },
  leaderless: {
    unit: "s",
    subjects: ["group"],
    label: "Time without a leader",
    description: "The total time without a leader that is connected to a quorum in both directions.",
    better: "lower",
  },

  // The database
  fileSize: {
    unit: "bytes",
    subjects: ["group"],
    label: "File size",
    description:
      "The size of the largest database file of a running member at the end of the run, which is what the quota limits. It is reported only if the study sets the database's size, quota or maintenance, or if the database fills up.",
    better: "lower",
  },
  sizeInUse: {
    unit: "bytes",
    subjects: ["group"],
    label: "Size in use",
    description:
      "The size of the database without its free pages at the end of the run. It is reported together with `fileSize`.",
    better: "lower",
  },
  noSpace: {
    unit: "s",
    subjects: ["group"],
    label: "Time under NOSPACE",
    description:
      "The total time during which the NOSPACE alarm was raised. If it lasts until the end of the run, the value is only a lower bound (censored). It is reported if the study sets the database's size, quota or maintenance, or if the database fills up.",
    better: "lower",
  },

  // Metrics of all clients together.
  writeOutage: {
    unit: "s",
    subjects: ["clients"],
    label: "Write outage (total)",
    description:
      "The total time during which no client completed a write. Only gaps longer than `metrics.outageGap` count.",
    better: "lower",
  },
  writeOutageLongest: {
    unit: "s",
    subjects: ["clients"],
    label: "Write outage (longest)",
    description:
      "The longest period during which no client completed a write. If an outage lasts until the end of the run, the value is only a lower bound (censored).",
    better: "lower",
  },
  linearizableReadOutage: {
    unit: "s",
    subjects: ["clients"],
    label: "Linearizable read outage",
    description:
      "The total time during which no client completed a linearizable read. Only gaps longer than `metrics.outageGap` count.",
    better: "lower",
  },
  linearizableReadOutageLongest: {
    unit: "s",
    subjects: ["clients"],
    label: "Longest linearizable read outage",
    description:
      "The longest period during which no client completed a linearizable read. If an outage lasts until the end of the run, the value is only a lower bound (censored).",
    better: "lower",
  },
  serializableReadOutage: {
    unit: "s",
    subjects: ["clients"],
    label: "Serializable read outage",
    description:
      "The total time during which no client completed a serializable read. Only gaps longer than `metrics.outageGap` count.",
    better: "lower",
  },
  serializableReadOutageLongest: {
    unit: "s",
    subjects: ["clients"],
    label: "Longest serializable read outage",
    description:
      "The longest period during which no client completed a serializable read. If an outage lasts until the end of the run, the value is only a lower bound (censored).",
    better: "lower",
  },
  lostWrites: {
    unit: "writes",
    subjects: ["clients"],
    label: "Lost writes",
    description:
      "The number of acknowledged writes that are missing after disaster recovery. It is reported only for runs that force a new etcd cluster from one member's data or from a backup.",
    better: "lower",
  },
  lostAge: {
    unit: "ms",
    subjects: ["clients"],
    label: "Oldest lost write",
    description:
      "The time from the acknowledgement of the oldest lost write until quorum was lost, plus the time for which a client could write to a second quorum. It is reported only for runs that force a new etcd cluster from one member's data or from a backup.",
    better: "lower",
  },

  // Metrics of each client.
  outage: {
    unit: "s",
    subjects: ["client"],
    label: "Outage",
    description:
      "The total time during which the client completed no operation. Only gaps longer than `metrics.outageGap` count.",
    better: "lower",
  },
  outageLongest: {
    unit: "s",
    subjects: ["client"],
    label: "Longest outage",
    description:
      "The longest period during which the client completed no operation. If an outage lasts until the end of the run, the value is only a lower bound (censored).",
    better: "lower",
  },
  operations: {
    unit: "operations",
    subjects: ["client"],
    label: "Operations",
    description: "The number of the client's operations that finished, with or without an error.",
    better: "neither",
  },
  answered: {
    unit: "share",
    subjects: ["client"],
    label: "Success rate",
    description: "The fraction of the client's finished operations that succeeded.",
    better: "higher",
  },
  latencyP50: {
    unit: "ms",
    subjects: ["client"],
    label: "Latency (median)",
    description: "The median latency of the client's successful operations.",
    better: "lower",
  },
  latencyP99: {
    unit: "ms",
    subjects: ["client"],
    label: "Latency (p99)",
    description: "The 99th percentile of the latency of the client's successful operations.",
    better: "lower",
  },
  staleReads: {
    unit: "share",
    subjects: ["client"],
    label: "Stale reads",
    description:
      "The fraction of the client's serializable reads that were stale: an acknowledged write had replaced the value before the read began.",
    better: "lower",
  },
  staleAgeP99: {
    unit: "s",
    subjects: ["client"],
    label: "Staleness (p99)",
    description:
      "The 99th percentile, over the client's serializable reads, of how long the returned value had been out of date.",
    better: "lower",
  },
  staleAgeMax: {
    unit: "s",
    subjects: ["client"],
    label: "Staleness (longest)",
    description:
      "The longest time for which a value returned by one of the client's serializable reads had been out of date.",
    better: "lower",
  },

  // Metrics of each study event, such as a fault.
  occurrences: {
    unit: "times",
    subjects: ["event"],
    label: "Occurrences",
    description: "The number of times that the event happened.",
    better: "neither",
  },
  timeToLeader: {
    unit: "s",
    subjects: ["event"],
    label: "Time to leader",
    description:
      "The mean time from the event until a leader has a quorum. An occurrence that does not affect the leader counts as 0.",
    better: "lower",
  },
  timeToLeaderMax: {
    unit: "s",
    subjects: ["event"],
    label: "Time to leader (longest)",
    description:
      "The longest time from the event until a leader has a quorum. It is reported only for events that happen more than once.",
    better: "lower",
  },
  timeToWrite: {
    unit: "s",
    subjects: ["event"],
    label: "Time to write",
    description: "The mean time from the event until a write that began after it is acknowledged.",
    better: "lower",
  },
  timeToWriteMax: {
    unit: "s",
    subjects: ["event"],
    label: "Time to write (longest)",
    description:
      "The longest time from the event until a write that began after it is acknowledged. It is reported only for events that happen more than once.",
    better: "lower",
  },
} satisfies Record<string, MetricDefinition>;
