/**
 * The recording of one run, from which the report and the web page draw the cluster at any time.
 *
 * It consists of lists of the things that exist (nodes, pods, links and so on), and of one table of state changes for
 * each list. Things refer to each other by their index in these lists. Times are in seconds from the start of the
 * run, rounded down to milliseconds. A recording is plain JSON.
 */

import type { FailureKindName } from "../failures/failure-kinds.ts";
import type { Slowdown } from "../failures/fault-injector.ts";
import type { SchedulerReason } from "../metrics/pending-reasons.ts";
import type { TopologyTerms } from "../topology-terms.ts";

/** A recording ends early once it has this many state changes. That limits it to about 20 MB. */
export const CHANGES_MAX = 400_000;

export interface Recording {
  readonly terms?: TopologyTerms;
  /** The end of the warm-up. All earlier changes are recorded at this time. */
  readonly startSeconds: number;
  readonly endSeconds: number;
  /** The time at which the recording reached {@link CHANGES_MAX}, or null if it covers the whole run. */
  readonly truncatedSeconds: number | null;
  /** `managed` runs outside the cluster, `externalEtcd` has only its datastore there, and `ideal` has no processes. */
  readonly controlPlane: "own" | "externalEtcd" | "managed" | "ideal";
  /** Set only if there are several. So is every `cluster`, which is an index into this list unless it is a name. */
  readonly clusters?: readonly RecordedCluster[];
  readonly sites: readonly string[];
  readonly centres: readonly RecordedCentre[];
  readonly racks: readonly string[];
  readonly links: readonly RecordedLink[];
  /** The resources that nodes offer. Amounts are in this order: millicores for CPU, and otherwise whole units. */
  readonly resources: readonly string[];
  /** The distinct lists of amounts that nodes offer and pods request. */
  readonly amounts: readonly (readonly number[])[];
  readonly nodes: Columns<RecordedNode>;
  readonly pods: Columns<RecordedPod> & { readonly cluster?: readonly number[] };
  /** As `deployment/shop/web`. */
  readonly workloads: readonly string[];
  /** The Services that have traffic. */
  readonly services: readonly RecordedService[];
  readonly applications: readonly RecordedApplication[];
  /** The external services and replicated StorageClasses, as `external/db`. It and its table are set only if there are any. */
  readonly stores?: readonly string[];
  /** The etcd members come first, so a member's id is its index. */
  readonly processes: readonly RecordedProcess[];
  readonly failures: readonly RecordedFailure[];
  /** Manual actions, and routing changes of entry points. */
  readonly log: readonly LogEntry[];
  readonly changes: Omit<Tables, "stores"> & Partial<Tables>;
}

type Tables = { readonly [Table in keyof States]: Changes<States[Table]> };

/** The state that each table of changes records. The subjects of `etcd` are the clusters, and `traffic` has only 0. */
export interface States {
  readonly centres: { readonly isPowered: boolean };
  readonly links: LinkState;
  readonly nodes: NodeState;
  readonly pods: PodState;
  /** `spec.replicas`, or null for a kind of workload that has none. The subjects are given by {@link replicasSubject}. */
  readonly workloads: number | null;
  /** The success rate, from 0 to 1. */
  readonly services: number;
  /** The primary's pod, or -1. */
  readonly applications: number;
  /** A StorageClass has one group for each placement of its volumes. */
  readonly stores: readonly ReplicaGroup[];
  readonly processes: ProcessState;
  readonly etcd: EtcdState;
  readonly traffic: TrafficState;
}

/** A list with one array for each field, which takes less space than an array of objects. */
export type Columns<Row> = { readonly [Field in keyof Row]: readonly Row[Field][] };

/** At `seconds[i]`, the thing with the index `subject[i]` takes the state `states[state[i]]`. */
export interface Changes<State> {
  /** The distinct states. Everything begins in the first. */
  readonly states: readonly State[];
  /** In ascending order. */
  readonly seconds: readonly number[];
  readonly subject: readonly number[];
  readonly state: readonly number[];
}

export interface RecordedCluster {
  readonly name: string;
  readonly controlPlane: Recording["controlPlane"];
}

export interface RecordedCentre {
  readonly name: string;
  readonly site: number;
  readonly cluster?: number;
  /** Whether it has a separate standby cluster, whose nodes and control plane are not simulated. */
  readonly isStandby: boolean;
}

/** Both directions between two centres, with `a` < `b`. */
export interface RecordedLink {
  readonly a: number;
  readonly b: number;
}

export interface RecordedNode {
  readonly name: string;
  readonly centre: number;
  /** -1 if the node is in no rack. */
  readonly rack: number;
  /** An index into `amounts`. */
  readonly allocatable: number;
}

export interface RecordedPod {
  /** `NAMESPACE/NAME`. A StatefulSet gives a replacement the same name. */
  readonly name: string;
  readonly workload: number;
  /** The node to which the pod is bound at some time, or -1. */
  readonly node: number;
  /** An index into `amounts`. */
  readonly requests: number;
}

export interface RecordedService {
  /** `service/NAMESPACE/NAME` */
  readonly name: string;
  readonly workloads: readonly string[];
}

/** An application that has a primary or leader. */
export interface RecordedApplication {
  /** Its first workload that can lead. */
  readonly name: string;
  readonly workloads: readonly string[];
  /** Set if each cluster has its own data and primary. The application is then listed once for each. */
  readonly cluster?: number;
}

/** The kinds have the names of the scopes of a failure. */
export type ProcessKind = "etcdMember" | "apiServer" | "controllerManager" | "scheduler";

export interface RecordedProcess {
  readonly kind: ProcessKind;
  readonly name: string;
  /** -1 if the process runs outside the cluster. */
  readonly centre: number;
  /** The control plane node that it runs on, or -1. */
  readonly node: number;
  readonly cluster?: number;
}

/** Something that can fail, identified by its name. An entry point's host has the kind `users`. */
export interface RecordedTarget {
  readonly kind:
    | ProcessKind
    | "cluster"
    | "site"
    | "centre"
    | "rack"
    | "node"
    | "link"
    | "pod"
    | "workload"
    | "store"
    | "users";
  readonly name: string;
  /** The name of the cluster of a pod or workload. Without it, those of all clusters are meant. */
  readonly cluster?: string;
}

export interface RecordedFailure {
  readonly name: string;
  readonly kind: FailureKindName;
  readonly from: number;
  /** null if the failure lasts until the end of the run. */
  readonly to: number | null;
  readonly targets: readonly RecordedTarget[];
  readonly slow?: Slowdown;
}

export interface LogEntry {
  readonly seconds: number;
  readonly kind: "action" | "entryPoint";
  readonly name: string;
  readonly text: string;
}

export interface LinkState {
  /** The directions in which all packets are dropped. */
  readonly cut: "none" | "both" | "fromA" | "fromB";
  /** The centres through which the traffic is rerouted, if it is. The other fields then describe the detour. */
  readonly via?: string;
  readonly roundTripMs: number;
  /** The fraction of packets that the worse direction loses. */
  readonly loss: number;
}

export interface NodeState {
  /** What is really the case. With `noApi`, the kubelet runs but cannot reach an API server. */
  readonly machine: "up" | "down" | "isolated" | "noApi";
  /** The Ready condition in the API, or `absent` if there is no Node object. */
  readonly ready: "True" | "False" | "Unknown" | "absent";
  readonly isCordoned: boolean;
  /** Whether the node has a NoExecute taint that it did not register with. */
  readonly isEvicting: boolean;
}

/** `unresponsive` is Ready in the API although the pod does not answer. `gone` also precedes the pod's creation. */
export const POD_PHASES = [
  "gone",
  "pending",
  "starting",
  "ready",
  "unresponsive",
  "notReady",
  "terminating",
] as const;

export type PodPhase = (typeof POD_PHASES)[number];

export interface PodState {
  readonly phase: PodPhase;
  /** Why the scheduler found no node for a Pending pod, without the numbers of nodes. */
  readonly reason?: string;
  /** The parts of `reason`. */
  readonly reasons?: readonly SchedulerReason[];
}

/** `cutOff` and `learner` apply only to etcd members. A member that is `absent` is not part of the etcd cluster. */
export type ProcessState = "running" | "leader" | "learner" | "cutOff" | "paused" | "down" | "absent";

export interface ReplicaGroup {
  readonly isServing: boolean;
  readonly members: readonly StoreMember[];
}

export interface StoreMember {
  readonly centre: number;
  readonly role: "primary" | "replica" | "witness" | "standby";
  /** A runbook has stopped a `fenced` member, and has gone on without a `detached` one. */
  readonly state: "running" | "behind" | "cutOff" | "detached" | "fenced" | "down";
}

export interface EtcdState {
  /** The member that leads, or -1. */
  readonly leader: number;
  readonly voters: number;
  /** The running voters that the leader reaches, including itself. Without a leader, the most that any voter reaches. */
  readonly connected: number;
}

/** All fractions are of all user requests. */
export interface TrafficState {
  readonly requestsPerSecond: number;
  /** The fraction that enters at each centre. The rest fails at an entry point before it reaches one. */
  readonly entering: readonly number[];
  /** The fraction that enters at each centre and fails. */
  readonly failing: readonly number[];
  /** The fraction that fails anywhere. */
  readonly failed: number;
}

/** Returns all tables, with an empty one for the stores of a recording that has none. */
export function tablesOf({ changes }: Recording): Tables {
  return { stores: { states: [[]], seconds: [], subject: [], state: [] }, ...changes };
}

/** Each workload has its replicas in each cluster. With one cluster, the subject is the workload's index. */
export function replicasSubject(workload: number, cluster: number, clusterCount: number): number {
  return workload * clusterCount + cluster;
}

/** The name of the link between two centres, given in the order of their ids. */
export function linkName(a: string, b: string): string {
  return `${a}/${b}`;
}
