/** What the workload does during a run: arrivals, rollouts and the runs of CronJobs. */
import type { Micros } from "../../base/units/time.ts";
import type { Variate } from "../../base/units/variate.ts";
import type { PodTemplate } from "../../kube/api/pods.ts";
import type { Job } from "../../kube/api/workloads.ts";
import type { LoggedJob } from "../../kube/traces/format.ts";
import type { ArrivalOrder } from "../../kube/traces/generators.ts";

/** A stream of Jobs or bare pods (pods without a controller) that are created during the run. */
export interface ArrivalModel {
  readonly name: string;
  readonly process:
    | { readonly kind: "poisson"; readonly ratePerSecond: number }
    | { readonly kind: "deterministic"; readonly intervalUs: Micros }
    | { readonly kind: "times"; readonly atUs: readonly Micros[] };
  readonly startUs: Micros;
  readonly endUs: Micros;
  /** The maximum number of pods. If undefined, pods arrive until `endUs`. */
  readonly count?: number;
  /**
   * How each new pod's template is chosen from `classes`: at random by weight, in file order or in shuffled
   * order.
   */
  readonly order: ArrivalOrder;
  readonly classes: readonly ArrivalClass[];
}

export interface ArrivalClass {
  readonly name: string;
  readonly weight: number;
  readonly namespace: string;
  readonly template: PodTemplate;
  /** Set if each arrival is a copy of this Job with the pod template above, and not a bare pod. */
  readonly job?: Job;
  /** What a log says about the Job. */
  readonly logged?: LoggedJob;
  /** How long the pod's containers run, in µs; undefined if they never finish. */
  readonly durationUs?: Variate;
}

/** What is wrong with the application in a revision of a workload. */
export interface RevisionDefect {
  readonly kind: "neverResponds" | "crashes";
  /** The name of the broken version in the results. */
  readonly image?: string;
}

/** A change to a workload during the run. */
export interface RolloutModel {
  readonly atUs: Micros;
  readonly kind: "Deployment" | "StatefulSet" | "DaemonSet" | "ReplicaSet";
  readonly namespace: string;
  readonly name: string;
  readonly change:
    | { readonly kind: "template"; readonly defect?: RevisionDefect } // a new revision with the same requests and constraints, such as a new image
    | { readonly kind: "scale"; readonly replicas: number };
}

/**
 * A CronJob. Each of its runs is a suspended Job in `Model.objects`, which the CronJob controller resumes
 * when it is due.
 */
export interface CronJobModel {
  readonly namespace: string;
  readonly name: string;
  readonly concurrencyPolicy: "Allow" | "Forbid" | "Replace";
  /** A run that cannot start within this time of its schedule is skipped. */
  readonly startingDeadlineUs: Micros;
  /** The scheduled time and the Job name of each run, in time order. */
  readonly runs: readonly { readonly atUs: Micros; readonly job: string }[];
}

/** Returns the CronJob of each Job that has one. Both are named as subjects, such as `cronjob/shop/report`. */
export function cronJobsByJob(cronJobs: readonly CronJobModel[] = []): Map<string, string> {
  return new Map(
    cronJobs.flatMap(({ namespace, name, runs }) =>
      runs.map(({ job }) => [`job/${namespace}/${job}`, `cronjob/${namespace}/${name}`] as const),
    ),
  );
}
