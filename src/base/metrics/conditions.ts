/**
 * The rows of conditions.csv: abnormal conditions, how long they lasted and why. They explain unexpected
 * metrics. There is one row for each subject, condition and cause. To add a kind of condition, add its name
 * here.
 */
import type { Micros } from "../units/time.js";

/** The meaning of each condition, including what its `amount` counts. */
export const CONDITIONS = {
  noLeader:
    "nobody leads it: no write, no controller, no new pod; with the unit `times`: again and again, so often",
  notRecovered: "a member of etcd that was not made to go on alone (detail: why)",
  notReady: "nodes that no failure struck turned NotReady",
  unscheduled: "pods without a node when the run ended",
  notReplaced: "pods on lost nodes that nothing replaced, until they had ended there or the run was over",
  notComplete: "old pods on lost nodes that a Job waits for before it is Complete, though its work is done",
  dataLost: "acknowledged writes that the copy did not have when the source was lost",
  unanswered: "the share of the users' requests that is not answered, up to the run's end",
  notStarted:
    "the share of the users' requests that is not answered before the first pods run, after the warm-up (detail: the Service made during the run that they wait for, and when)",
  rollOut: "pods of the new version that are Ready: a roll-out, from its start until that is all of them",
  rollOutFailed:
    "pods of the new version: a roll-out without progress for progressDeadlineSeconds (detail), which Kubernetes reports and does not undo",
  unprobed: "pods of a new version that got requests before they answered: they have no readiness probe",
  stoppedEarly:
    "requests that went to pods which had been told to go and had ended, before the proxies knew (detail: how many pods)",
  drain: "pods that a drain could not evict: a drain, from its start until its node is empty",
  volume: "pods that waited for a volume which a lost node held",
  image: "pods that waited for their images: the registry was out of reach (detail: its centre)",
  address: "pods that waited for an address: the range of their node, or of the cluster, was used up",
  refused:
    "tries to make a pod that were refused, since an admission webhook did not answer (detail: its name)",
  tooManyRequests:
    "requests that an API server refused (429), since it had as many in hand as it may; their clients tried again each second",
  noAccess: "what people did by hand was taken by no API server, and repeated until it was",
  ranTwice:
    "pods of a StatefulSet whose containers ran in two places at a time (detail: its name): the old one on a node that nobody reached",
  upgrade:
    "nodes that are done: a rolling upgrade, from its start until that is all of them (detail: how many)",
  preempted: "pods that a scheduler deleted to make room for pods of higher priority (detail: whose)",
  missedRuns: "runs of a CronJob that were due and never began (detail: of how many)",
  shutOut:
    "nodes whose kubelets were started when no API server had a valid certificate: none lets them in, and their pods don't start",
  noNames:
    "the share of the lookups at the cluster's DNS that fail: all of them, since none of its pods answers",
  noRange: "nodes that are never Ready: no range of pod addresses was left for them",
} as const;

export type ConditionName = keyof typeof CONDITIONS;

/** The meaning of each cause. Only conditions that can have several causes report one. */
export const CAUSES = {
  quorumLost: "too few of etcd's members run to make a majority",
  cutOff: "etcd's members run, and no majority of them reaches each other",
  slowDisk: "syncs of their disks take etcd's members longer than they wait for a leader",
  processesLost: "every process that could lead is down",
  expired:
    "certificates have expired: no process that could lead is let in, or etcd's members can't connect to each other again",
  stillRunning: "the run before had not ended, and concurrencyPolicy is Forbid",
  noApi: "no API server answered, or let its processes in",
  unheard: "the control plane did not hear of their kubelets for the grace period",
  allUnheard:
    "the same, and no other node was Ready either: all endpoints are gone where proxies hear of it, and nothing is evicted",
  clock: "their clocks had been set back: what their kubelets wrote looked older than what was there",
  shortGrace: "the grace period is shorter than two heartbeats: one that comes late is enough",
  message: "what the scheduler said",
  waitsForNode:
    "the old pod stays until its node is back or its Node object is deleted; there is no new one before",
  evictionsHeldBack: "too many nodes of the zone are not Ready: Kubernetes stops evicting",
  allZonesLost: "no node at all is Ready: Kubernetes evicts nothing",
  noControllers: "there is no leader to evict them",
  tolerated: "the pods tolerate the lost node for longer",
  noOwner: "no controller makes a bare pod again",
  lostPods: "pods on lost nodes use up what the roll-out may take away",
  paused: "the Deployment is paused",
  undone: "somebody went back to the version before",
  budget: "their PodDisruptionBudget allowed no disruption",
  silentNode:
    "a node that says nothing keeps its volumes until 6 minutes after their pods were told to go, or until it is marked out of service",
  noCopy: "no copy was left",
  restored:
    "etcd went on from a backup, or from one member's copy (detail: seconds of writes that it lacked)",
  underWay: "it was still going on",
} as const;

export type CauseName = keyof typeof CAUSES;

export interface ConditionRow {
  /** The subject: `etcd`, `kube-scheduler`, `nodes`, a workload or `service/NAMESPACE/NAME`. */
  readonly of: string;
  readonly condition: ConditionName;
  readonly cause: CauseName | null;
  /** The extent of the condition, in `unit`. See {@link CONDITIONS}. */
  readonly amount: number;
  readonly unit: "times" | "pods" | "runs" | "nodes" | "members" | "share" | "requests" | "writes";
  /** Measured from the start of the run. */
  readonly fromUs: Micros;
  /** null if the condition still held at the end of the run. */
  readonly untilUs: Micros | null;
  /** Names and numbers that describe the cause, as text. */
  readonly detail: string;
  /** What `detail` says, as data, where a report needs its parts. It is not written to conditions.csv. */
  readonly facts?: ConditionFacts;
}

export interface ConditionFacts {
  /** `notReady`: the names of the failures that were in effect. */
  readonly failures?: readonly string[];
  /** `notReady`: the number of pods that were evicted from the nodes. */
  readonly evictedPods?: number;
  /** `preempted`: the workloads whose pods took the place of the victims. */
  readonly preemptors?: readonly string[];
  /** `unscheduled`: the scheduler's message without the part that the PostFilter plugins add. */
  readonly filterMessage?: string;
  /** `volume`: the PersistentVolumeClaim, as `NAMESPACE/NAME`. */
  readonly claim?: string;
  /** `volume`: the node that holds the volume. `rollOut`: the lost nodes that block it. */
  readonly nodes?: string;
  /** `rollOut`, `upgrade`: the number of pods or nodes to update. */
  readonly total?: number;
  /** `rollOutFailed`: progressDeadlineSeconds. `dataLost` after a restore: the period whose writes were lost. */
  readonly durationUs?: Micros;
  /** `notStarted`: a Service that the requests need and that was created during the run. */
  readonly awaitedService?: {
    readonly name: string;
    readonly createdUs: Micros;
    /** True if its callers find it through environment variables, which are set only when a container starts. */
    readonly isFoundByEnvironment: boolean;
  };
}
