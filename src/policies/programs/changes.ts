/** Describes to a policy program the nodes and jobs that have changed since its last request. */
import type { PolicyJob } from "../framework/jobs.ts";
import type { PodInfo } from "../framework/pod-info.ts";
import type { NodeInfo, SchedulerView } from "../framework/view.ts";
import type { PolicyContext } from "../policy.ts";

type JobState = "waiting" | "running" | "ended" | "withdrawn";

/** `JSON.stringify` writes the times that are Infinity as null. */
export class Changes {
  readonly #context: PolicyContext;
  /** What the program knows of each node, by name. */
  readonly #nodes = new Map<string, { readonly info: NodeInfo; readonly pods: readonly PodInfo[] }>();
  /** What the program knows of the fields that change while a job waits or runs. */
  readonly #jobs = new Map<PolicyJob, { podCount: number; size: number; isEnding: boolean }>();
  readonly #unsentJobs: object[] = [];
  #jobsVersion = -1;

  constructor(context: PolicyContext) {
    this.#context = context;
  }

  /** Nodes are compared instead of followed, because the view of a dry run announces no changes. */
  take(view: SchedulerView): object {
    const nodes: object[] = [];
    for (const node of view.nodeOrder) {
      const [info, pods] = [view.node(node), view.podsOn(node)];
      const known = this.#nodes.get(info.name);
      if (
        known?.info === info &&
        known.pods.length === pods.length &&
        known.pods.every((pod, i) => pod === pods[i])
      )
        continue;
      this.#nodes.set(info.name, { info, pods: [...pods] });
      nodes.push(this.#describeNode(view, node));
    }
    const hasLostNodes = this.#nodes.size > view.nodeOrder.length;
    const removedNodes = hasLostNodes
      ? [...this.#nodes.keys()].filter((name) => view.nodeByName(name) < 0)
      : [];
    for (const name of removedNodes) this.#nodes.delete(name);
    return { nodes, removedNodes, jobs: this.#takeJobs() };
  }

  noteJob(job: PolicyJob, state: JobState): void {
    const { view, now } = this.#context;
    const {
      id,
      name,
      namespace,
      user,
      priority,
      size,
      isEnding,
      submittedUs,
      requestedUs,
      runTimeUs,
      startedUs,
    } = job;
    const podCount = job.pods.length;
    if (state === "waiting" || state === "running") this.#jobs.set(job, { podCount, size, isEnding });
    else this.#jobs.delete(job);
    this.#unsentJobs.push({
      ...{ id, state, name, namespace, user, priority, podCount, size, isEnding },
      ...{ submittedUs, requestedUs, runTimeUs, startedUs, endedUs: state === "ended" ? now() : null },
      labels: job.pods[0]?.shape.labels ?? {},
      requests: this.#amounts((resource) => job.requestOf(resource)),
      nodes: job.nodes.map((node) => (view.nodePosition(node) < 0 ? null : view.node(node).name)),
    });
  }

  describePod(pod: PodInfo): object {
    const { namespace, labels, priority } = pod.shape;
    const requests = this.#amounts((resource) => pod.shape.requestOf(resource));
    return {
      name: pod.name,
      namespace,
      labels,
      priority,
      requests,
      job: this.#context.jobs.of(pod)?.id ?? null,
    };
  }

  #takeJobs(): object[] {
    const { waiting, running, version } = this.#context.jobs;
    for (const job of running) this.#noteIfChanged(job, "running");
    if (version !== this.#jobsVersion) for (const job of waiting) this.#noteIfChanged(job, "waiting");
    this.#jobsVersion = version;
    if (this.#jobs.size > waiting.length + running.length) {
      const present = new Set([...waiting, ...running]);
      for (const job of this.#jobs.keys()) if (!present.has(job)) this.noteJob(job, "withdrawn");
    }
    return this.#unsentJobs.splice(0);
  }

  #noteIfChanged(job: PolicyJob, state: JobState): void {
    const known = this.#jobs.get(job);
    if (known?.podCount !== job.pods.length || known.size !== job.size || known.isEnding !== job.isEnding)
      this.noteJob(job, state);
  }

  #describeNode(view: SchedulerView, node: number): object {
    const { name, labels, taints, unschedulable } = view.node(node);
    return {
      ...{ name, labels, taints, unschedulable },
      allocatable: {
        ...this.#amounts((resource) => view.allocatable(node, resource)),
        pods: view.podsMax(node),
      },
      requested: {
        ...this.#amounts((resource) => view.requested(node, resource)),
        pods: view.podCount(node),
      },
      freeGpuMilli: view.freeGpuMilli(node),
      pods: view.podsOn(node).map((pod) => this.describePod(pod)),
    };
  }

  #amounts(amountOf: (resource: number) => number): Record<string, number> {
    const { resources } = this.#context;
    const amounts: Record<string, number> = {};
    for (let id = 0; id < resources.count; id++) amounts[resources.nameOf(id)] = amountOf(id);
    return amounts;
  }
}
