/** The manual actions of operators and runbooks, and what triggers them. */
import type { FailureTarget } from "../../base/failures/targets.ts";
import type { Micros } from "../../base/units/time.ts";
import type { Variate } from "../../base/units/variate.ts";
import type { MaintenanceCommand } from "../../etcd/model.ts";
import type { ScalableWorkload } from "../../kube/rules/workload-kinds.ts";
import type { DataStep } from "../applications/rules/model.ts";
import type { FailureModel } from "./failures.ts";
import type { PolicyModel } from "./model.ts";

/**
 * One manual action of an operator or a runbook. The value `seen` selects the objects that triggered the
 * action: the matching nodes, the nodes of the matching pods, or the matching etcd members.
 */
export type ActorStep = Action & {
  /** The time that people need for the step, after which it acts. */
  readonly takesUs?: Variate;
  /** With several clusters: the one whose API or etcd the step uses. The ids in the step are that cluster's own. */
  readonly cluster?: number;
};

type Action =
  | DataStep
  | MaintenanceCommand
  | {
      readonly kind: "shiftTrafficFrom" | "restoreTrafficTo";
      readonly centres: readonly number[];
      /** The sample of `takesUs`, which is set when the step acts. */
      readonly spentUs?: Micros;
    }
  | {
      readonly kind: "cordon" | "uncordon" | "drain" | "outOfService" | "inService" | "deleteNode";
      readonly nodes: readonly FailureTarget[] | "observed";
    }
  /**
   * `of` names a workload as kind/namespace/name, or one pod as pod/namespace/name. If it is undefined, the
   * step deletes the pods that triggered the actor, or the pods on the nodes that triggered it.
   */
  | {
      readonly kind: "deletePods";
      readonly of: string | undefined;
      readonly force: boolean;
      readonly claims?: true;
      readonly in?: readonly number[];
    }
  | ({ readonly kind: "scale" } & WorkloadSize)
  /** Gives the workloads that a cluster's `replicas` has reduced their full size. */
  | { readonly kind: "scaleUp"; readonly sizes: readonly WorkloadSize[] }
  /** Rolls a workload back to its previous revision. */
  | {
      readonly kind: "rolloutUndo";
      /** Defaults to Deployment. */
      readonly workload?: ScalableWorkload["kind"];
      readonly namespace: string;
      readonly name: string;
    }
  | { readonly kind: "rolloutRestart"; readonly workloads: readonly RestartedWorkload[] }
  | { readonly kind: "addMember" | "promote" | "removeMember"; readonly member: MemberTarget }
  | { readonly kind: "forceNewCluster" | "backup"; readonly member: number }
  | { readonly kind: "fenceEtcd"; readonly centres: readonly number[]; readonly members: readonly number[] }
  /** Restores the last backup into a new etcd cluster of these members. */
  | { readonly kind: "restore"; readonly members: readonly number[] }
  /** `durationUs` is the time for which each node is powered off or, with `surge`, until its replacement boots. */
  | {
      readonly kind: "upgrade";
      readonly nodes: readonly FailureTarget[] | "observed";
      readonly durationUs: Variate;
      readonly concurrency: number;
      readonly surge?: true;
      /** Set if the nodes' providers decide what the step leaves open. */
      readonly byProvider?: { readonly hasDuration: boolean };
      readonly drainTimeoutUs?: Micros;
    }
  /** Restarts control plane processes with new settings. A setting that is undefined keeps its value. */
  | {
      readonly kind: "reconfigure";
      readonly nodeMonitorGracePeriodUs?: Micros;
      readonly policy?: PolicyModel;
    }
  /** Delivers machines that are in the topology, but absent until then. */
  | { readonly kind: "addNodes"; readonly centre: number; readonly added: readonly number[] }
  | { readonly kind: "waitUntil"; readonly state: AwaitedState }
  | { readonly kind: "wait"; readonly forUs: Micros };

export interface WorkloadSize {
  readonly workload: ScalableWorkload["kind"];
  readonly namespace: string;
  readonly name: string;
  readonly replicas: number;
}

export interface RestartedWorkload {
  readonly kind: "Deployment" | "StatefulSet" | "DaemonSet";
  readonly namespace: string;
  readonly name: string;
}

export interface ServiceName {
  readonly namespace: string;
  readonly name: string;
}

export type AwaitedState =
  | { readonly kind: "reachable"; readonly centres: readonly number[] }
  | ({ readonly kind: "serviceUp" } & ServiceName)
  | {
      readonly kind: "podsReady";
      readonly workload: ScalableWorkload["kind"];
      readonly namespace: string;
      readonly name: string;
    }
  | { readonly kind: "nodesReady"; readonly nodes: readonly FailureTarget[] }
  | { readonly kind: "finished"; readonly actor: string }
  | { readonly kind: "etcdHasLeader" };

/** An outage that monitoring outside the cluster reports. `below` is a success rate, and defaults to that of a recovery. */
export type OutageState =
  | {
      readonly kind: "unreachable";
      readonly centres: readonly number[];
      readonly from?: readonly number[];
      readonly unless?: readonly number[];
    }
  | { readonly kind: "dataDamaged"; readonly of: string }
  | ({ readonly kind: "serviceDown"; readonly below?: number } & ServiceName);

/** The states that an operator can react to, as shown by the API or by monitoring of etcd. */
export type TriggerKind =
  "nodeNotReady" | "podTerminating" | "podPending" | "noEtcdLeader" | "etcdMemberDown" | "etcdNoSpace";

export interface ActorModel {
  /** A unique name, which also selects the actor's random stream. */
  readonly name: string;
  /**
   * The actor starts at fixed times, when a state such as a NotReady node has lasted for `forUs`, or when a
   * rollout has failed.
   */
  readonly trigger:
    | { readonly kind: "at"; readonly timesUs: readonly Micros[] }
    | { readonly kind: TriggerKind; readonly forUs: Micros }
    | { readonly kind: "outage"; readonly state: OutageState; readonly forUs: Micros }
    /** `of` names a Deployment as `deployment/namespace/name`. */
    | { readonly kind: "rolloutFailed"; readonly of: string };
  /** The actor is left out of the runs without a failure of one of these targets (see `modelForRun`). */
  readonly onlyWith?: readonly FailureTarget[];
  /** With several clusters: the one whose API or etcd the trigger watches. */
  readonly cluster?: number;
  /** The reaction time from the trigger to the first step, in µs. */
  readonly afterUs: Variate;
  readonly steps: readonly ActorStep[];
  /** For a paired run: the number of steps after which each execution changes nothing more. Further executions have 0. */
  readonly stepLimits?: readonly number[];
}

/** The loss of a whole site, which moves pods to the others, and a repair that the scenario states. */
export interface SiteRepair {
  /** The name of the site. */
  readonly site: string;
  readonly centres: readonly number[];
  /** The name of the cluster, if there are several. */
  readonly cluster?: string;
  /** Set if a runbook takes over and none says how that is undone, so that it is an assumption. */
  readonly assumesRedundancy?: true;
  /** It has no time to repair if only the way back of a runbook states the repair. */
  readonly failure: Pick<FailureModel, "name" | "kind" | "targets" | "occurrence" | "repairUs">;
}

/** An etcd member, those that triggered the actor, or each voting member in turn. */
export type MemberTarget = number | "observed" | "all";
