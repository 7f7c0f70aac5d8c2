/** Runs Kueue's admission on a snapshot. No time passes: the pods of a preempted Job stop at once. */
import { hasKueue, type PodSetAssignment } from "../kube/api/kueue.ts";
import type { KubernetesObject } from "../kube/api/objects.ts";
import type { Job } from "../kube/api/workloads.ts";
import { type WaitReason, whyWaiting } from "../policies/kueue/explain.ts";
import { addInitialWorkloads } from "../policies/kueue/initial-workloads.ts";
import { admittedCompletions, KueueJobs } from "../policies/kueue/jobs.ts";
import { Kueue } from "../policies/kueue/kueue.ts";
import { settle } from "../policies/kueue/settle.ts";
import type { Workload } from "../policies/kueue/types.ts";

/** A Job or Workload that waited for quota or lost it. Those that keep their quota are not listed. */
export interface QueuedWorkload extends WaitReason {
  readonly kind: "Job" | "Workload";
  readonly namespace: string;
  readonly name: string;
  readonly localQueue: string;
  readonly clusterQueue: string | undefined;
  readonly priority: number;
  readonly outcome: "admitted" | "waiting";
  /** The flavors of an admitted Workload. */
  readonly flavors: readonly string[];
  /** The `namespace/name` of the Workload that took the quota which this one held in the snapshot. */
  readonly preemptedBy: string | undefined;
}

export interface QueueOutcome {
  readonly workloads: readonly QueuedWorkload[];
  /** The Jobs that Kueue suspends or resumes, with their new spec. */
  readonly jobs: ReadonlyMap<Job, Job>;
  /** False if Workloads kept preempting each other, so that the outcome is one state of a loop. */
  readonly isAtRest: boolean;
}

export function admitWorkloads(objects: readonly KubernetesObject[]): QueueOutcome {
  if (!hasKueue(objects)) return { workloads: [], jobs: new Map(), isAtRest: true };
  const integration = new KueueJobs(objects);
  const kueue = new Kueue(objects, integration.settings);
  const owners = addInitialWorkloads(kueue, integration, objects);
  const running = new Set([...owners.keys()].filter(({ admission }) => admission !== undefined));
  const preemptors = new Map<Workload, Workload>();
  const isAtRest = settle(kueue, 0, ({ preempted }) => {
    for (const { workload, by } of preempted) if (running.delete(workload)) preemptors.set(workload, by);
  });
  const workloads: QueuedWorkload[] = [];
  const jobs = new Map<Job, Job>();
  for (const [workload, owner] of owners) {
    if (running.has(workload)) continue;
    const { namespace, name, queueName, queue, demand, admission } = workload;
    const by = preemptors.get(workload);
    const { message, causes } =
      admission === undefined ? whyWaiting(kueue, workload) : { message: "", causes: [] };
    workloads.push({
      kind: owner.kind === "Job" ? "Job" : "Workload",
      namespace,
      name,
      localQueue: queueName,
      clusterQueue: queue?.node.name,
      priority: demand.priority,
      outcome: admission === undefined ? "waiting" : "admitted",
      flavors: [...new Set(admission?.podSets.flatMap(({ flavors }) => Object.values(flavors)))],
      preemptedBy: by && `${by.namespace}/${by.name}`,
      message,
      causes,
    });
    if (owner.kind !== "Job") continue;
    const assignment = admission?.podSets[0];
    jobs.set(owner, assignment ? resumed(owner, assignment, integration) : { ...owner, suspend: true });
  }
  return { workloads, jobs, isAtRest };
}

function resumed(job: Job, assignment: PodSetAssignment, integration: KueueJobs): Job {
  const spec = integration.admittedSpec(
    integration.submittedSpec(job.metadata, job.template.spec),
    assignment,
  );
  const completions = admittedCompletions(job, assignment.count);
  return {
    ...job,
    suspend: false,
    template: { ...job.template, spec },
    parallelism: assignment.count,
    ...(completions !== undefined && { completions }),
  };
}
