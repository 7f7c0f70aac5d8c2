/** The metric table's entries for batch workloads. */
import { type MetricDefinition, statistic, WAIT_SUBJECTS } from "./metric-definition.ts";

export const JOB_METRICS = {
  jobWaitMean: {
    unit: "s",
    subjects: [...WAIT_SUBJECTS, "namespace", "user"],
    ...statistic("mean", "Job waiting time"),
    description:
      "The mean time for which a job (a Job, or a bare pod with a run time) existed without any pod on a node. It counts from the job's creation, and includes the wait for admission and any wait after a preemption. It is only a lower bound (censored) if more than 10% of the jobs still wait at the end. Namespaces are reported if several have jobs, and users if jobs name them.",
    better: "lower",
    show: { details: "always", report: "always" },
  },
  admissionWaitMean: {
    unit: "s",
    subjects: ["cluster", "queue"],
    ...statistic("mean", "Wait for admission"),
    description:
      "The mean time for which a Workload of Kueue had no quota, including the time after a preemption. It is only a lower bound (censored) if more than 10% of the Workloads still wait at the end.",
    better: "lower",
    show: { details: "always", report: "always" },
  },
  workloadPreemptions: {
    unit: "times",
    subjects: ["cluster"],
    label: "Preemptions by Kueue",
    description:
      "How often Kueue took the quota of a Workload to admit another. The preempted Job's running pods lose their work.",
    better: "lower",
    show: { details: "always", report: "always" },
  },
  workloadsWaitingAtEnd: {
    unit: "times",
    subjects: ["cluster"],
    label: "Workloads waiting at the end",
    description: "The number of Workloads that still wait for admission by Kueue when the run ends.",
    better: "lower",
    show: { details: "always", report: "always" },
  },
  jobWaitP95: {
    unit: "s",
    subjects: WAIT_SUBJECTS,
    ...statistic("p95", "Job waiting time"),
    description:
      "The 95th percentile of the time for which a job existed without any pod on a node. It is censored if more than 5% of the jobs still wait at the end.",
    better: "lower",
  },
  jobWaitMax: {
    unit: "s",
    subjects: WAIT_SUBJECTS,
    ...statistic("longest", "Job waiting time"),
    description:
      "The longest time for which a job existed without any pod on a node. It is censored if any job still waits at the end.",
    better: "lower",
  },
  jobSlowdown: {
    unit: "ratio",
    subjects: [...WAIT_SUBJECTS, "namespace", "user"],
    ...statistic("mean", "Job slowdown"),
    description:
      "The mean bounded slowdown: a job's time from creation to completion, divided by its run time at full parallelism or by 10 seconds, whichever is longer. It is at least 1. An unfinished job counts with its earliest possible completion. Failed jobs and jobs that never end are left out. It is censored if more than 10% of the jobs still wait at the end.",
    better: "lower",
    show: { details: "always" },
  },
  jobsCompleted: {
    unit: "times",
    subjects: ["cluster"],
    label: "Jobs completed",
    description: "The number of Jobs, and of bare pods with a run time, that succeeded.",
    better: "higher",
  },
  makespan: {
    unit: "s",
    subjects: ["cluster"],
    label: "Makespan",
    description:
      "The time from the creation of the first job until the last one has ended. It is censored if a job is unfinished at the end.",
    better: "lower",
  },
  fairness: {
    unit: "ratio",
    subjects: ["cluster"],
    label: "Fairness between tenants",
    description:
      "Jain's fairness index of the tenants' mean job slowdown. The tenants are the namespaces if several have jobs, and otherwise the jobs' users. It is 1 if all are slowed down equally, and approaches 1/n if one of n tenants bears all the delay. It is reported if there are several.",
    better: "higher",
    show: { details: "always" },
  },
} satisfies Record<string, MetricDefinition>;

/** The metrics by which the schedulers of a job log are compared. */
export const LOG_METRICS: readonly string[] = ["jobWaitMean", "jobSlowdown", "fairness"];

export function isJobMetric(name: string): boolean {
  return Object.hasOwn(JOB_METRICS, name);
}
