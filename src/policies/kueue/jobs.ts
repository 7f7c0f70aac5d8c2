/** Kueue's integration of batch/v1 Jobs (pkg/controller/jobs/job): from a Job to a Workload, and back. */
import type { ResourceClaimTemplate } from "../../kube/api/devices.ts";
import {
  ANNOTATION_ADMISSION_GATED_BY,
  ANNOTATION_COMPLETIONS_EQUAL_PARALLELISM,
  ANNOTATION_MIN_PARALLELISM,
  DEFAULT_KUEUE_SETTINGS,
  hasKueue,
  type KueueSettings,
  type KueueWorkload,
  LABEL_MAX_EXECUTION_SECONDS,
  LABEL_QUEUE_NAME,
  LABEL_WORKLOAD_PRIORITY_CLASS,
  type PodSet,
  type PodSetAssignment,
  type ResourceFlavor,
} from "../../kube/api/kueue.ts";
import type { Labels, ObjectMeta } from "../../kube/api/metadata.ts";
import type { KubernetesObject } from "../../kube/api/objects.ts";
import type { PodSpec } from "../../kube/api/pods.ts";
import { compileLabelSelector } from "../../kube/api/selectors.ts";
import type { Job } from "../../kube/api/workloads.ts";
import { demandOf } from "./demand.ts";
import { claimedDevices } from "./devices.ts";
import { flavorMismatch } from "./flavors.ts";
import type { Kueue } from "./kueue.ts";
import type { QuotaDemand, Submission, Workload } from "./types.ts";

/** The kinds that create Jobs and that Kueue admits as a whole (pkg/controller/jobs). Their Jobs get no Workload. */
const ADMITTED_OWNERS: ReadonlySet<string> = new Set([
  "AppWrapper",
  "JobSet",
  "MPIJob",
  "RayCluster",
  "RayJob",
  "RayService",
  "TrainJob",
]);

/** A Job's place in Kueue. */
export interface JobRequest {
  readonly queueName: string;
  readonly demand: QuotaDemand;
}

export class KueueJobs {
  readonly settings: KueueSettings;
  readonly #isInstalled: boolean;
  readonly #namespacesWithDefaultQueue = new Set<string>();
  readonly #namespaceLabels = new Map<string, Labels>();
  readonly #isManaged: (namespaceLabels: Labels) => boolean;
  readonly #priorities = new Map<string, number>();
  readonly #flavors = new Map<string, ResourceFlavor>();
  /** By `namespace/name`. */
  readonly #claimTemplates = new Map<string, ResourceClaimTemplate>();
  /** The Workload objects of Jobs, by the Job's `namespace/name`. */
  readonly #workloads = new Map<string, KueueWorkload>();

  constructor(objects: readonly KubernetesObject[]) {
    this.settings = objects.find((object) => object.kind === "KueueConfiguration") ?? DEFAULT_KUEUE_SETTINGS;
    this.#isInstalled = hasKueue(objects);
    this.#isManaged = compileLabelSelector(this.settings.managedJobsNamespaceSelector);
    for (const object of this.#isInstalled ? objects : []) {
      const { namespace, name, labels, ownerReferences } = object.metadata;
      if (object.kind === "LocalQueue" && name === "default") this.#namespacesWithDefaultQueue.add(namespace);
      else if (object.kind === "Namespace") this.#namespaceLabels.set(name, labels);
      else if (object.kind === "WorkloadPriorityClass") this.#priorities.set(name, object.value);
      else if (object.kind === "ResourceFlavor") this.#flavors.set(name, object);
      else if (object.kind === "ResourceClaimTemplate")
        this.#claimTemplates.set(`${namespace}/${name}`, object);
      else if (object.kind === "KueueWorkload") {
        const owner = ownerReferences.find(({ kind }) => kind === "Job");
        if (owner !== undefined) this.#workloads.set(`${namespace}/${owner.name}`, object);
      }
    }
  }

  /** Returns the LocalQueue of a Job, or undefined if Kueue does not manage the Job. */
  queueNameOf({ namespace, labels, ownerReferences }: ObjectMeta): string | undefined {
    if (!this.#isInstalled) return undefined;
    if (
      !this.#isManaged({ ...this.#namespaceLabels.get(namespace), "kubernetes.io/metadata.name": namespace })
    )
      return undefined;
    if (ownerReferences.some(({ controller, kind }) => controller && ADMITTED_OWNERS.has(kind)))
      return undefined;
    const fallback = this.#namespacesWithDefaultQueue.has(namespace) ? "default" : undefined;
    return (
      labels[LABEL_QUEUE_NAME] || fallback || (this.settings.manageJobsWithoutQueueName ? "" : undefined)
    );
  }

  /** Returns the Workload object that a snapshot has for the Job. */
  workloadOf({ namespace, name }: ObjectMeta): KueueWorkload | undefined {
    return this.#workloads.get(`${namespace}/${name}`);
  }

  /** Whether the Job comes from a cluster in which Kueue has already let it start. */
  isStarted({ metadata, suspend }: Job): boolean {
    const object = this.workloadOf(metadata);
    return object === undefined ? metadata.uid !== "" && !suspend : object.admission !== undefined;
  }

  /** Whether the Job stands for a run of a CronJob that is not due yet. */
  isFutureRun({ metadata, suspend }: Job): boolean {
    return (
      suspend &&
      metadata.ownerReferences.some(({ kind }) => kind === "CronJob") &&
      this.workloadOf(metadata) === undefined
    );
  }

  /** Returns undefined if Kueue does not manage the Job, or if the Job has finished. */
  requestOf(job: Job): JobRequest | undefined {
    const { metadata, parallelism, completions = Number.POSITIVE_INFINITY, template, status } = job;
    const queueName = this.queueNameOf(metadata);
    if (queueName === undefined || status.finished !== undefined) return undefined;
    const count = Math.max(0, Math.min(parallelism, completions - status.succeeded));
    const minimum = Number(metadata.annotations[ANNOTATION_MIN_PARALLELISM]);
    const minCount = Number.isInteger(minimum) && minimum > 0 && minimum < count ? minimum : undefined;
    const className = metadata.labels[LABEL_WORKLOAD_PRIORITY_CLASS];
    const named = className === undefined ? (template.spec.priority ?? 0) : this.#priorities.get(className);
    const priority = this.workloadOf(metadata)?.priority ?? named;
    const spec = this.submittedSpec(metadata, template.spec);
    const countedRequests = this.#podSetInCluster(metadata)?.countedRequests;
    const demand = this.demandOf(metadata.namespace, priority ?? 0, [
      { name: "main", count, minCount, spec, countedRequests },
    ]);
    const refusal =
      priority === undefined
        ? `WorkloadPriorityClass ${className} doesn't exist`
        : (admissionGateOf(metadata) ?? demand.refusal);
    return { queueName, demand: { ...demand, refusal } };
  }

  demandOf(namespace: string, priority: number, podSets: readonly PodSet[]): QuotaDemand {
    const templateOf = (name: string) => this.#claimTemplates.get(`${namespace}/${name}`);
    return demandOf(priority, podSets, this.settings, (spec) =>
      claimedDevices(spec, templateOf, this.settings),
    );
  }

  /** Removes the node labels that an admission in the cluster has added, as an eviction does (RestorePodSetsInfo). */
  submittedSpec(job: ObjectMeta, spec: PodSpec): PodSpec {
    const original = this.#podSetInCluster(job)?.spec;
    return original === undefined ? spec : { ...spec, nodeSelector: original.nodeSelector };
  }

  /** Returns the pod spec with the node labels and tolerations of the assigned flavors (RunWithPodSetsInfo). */
  admittedSpec(spec: PodSpec, assignment: PodSetAssignment): PodSpec {
    const flavors = [...new Set(Object.values(assignment.flavors))].flatMap(
      (name) => this.#flavors.get(name) ?? [],
    );
    return {
      ...spec,
      nodeSelector: Object.assign({}, spec.nodeSelector, ...flavors.map(({ nodeLabels }) => nodeLabels)),
      tolerations: [...spec.tolerations, ...flavors.flatMap(({ tolerations }) => tolerations)],
    };
  }

  /**
   * Adds the Workload of a running Job whose admission is unknown. The Job is taken to use the first flavors that match its pods.
   */
  adopt(kueue: Kueue, submission: Submission): Workload | undefined {
    const queue = kueue.queueOf(submission.namespace, submission.queueName);
    const podSets = submission.demand.podSets.map(({ count, spec }) => {
      const chosen = (queue?.spec.resourceGroups ?? []).flatMap(({ coveredResources, flavors }) => {
        const matching = flavors.find(({ name }) => {
          const flavor = this.#flavors.get(name);
          return flavor !== undefined && flavorMismatch(flavor, spec) === undefined;
        });
        return coveredResources.map((resource) => [resource, matching?.name ?? ""]);
      });
      return { count, flavors: Object.fromEntries(chosen) };
    });
    return kueue.adopt(submission, queue?.node.name ?? "", podSets, submission.queuedUs);
  }

  /** A Job without a UID is new, so a Workload under its name describes the Job that it replaces. */
  #podSetInCluster(job: ObjectMeta): PodSet | undefined {
    return job.uid === "" ? undefined : this.workloadOf(job)?.podSets[0];
  }
}

/** Returns why Kueue does not try a Job or Workload, if it has an admission gate. */
export function admissionGateOf({ annotations }: ObjectMeta): string | undefined {
  const gates = annotations[ANNOTATION_ADMISSION_GATED_BY];
  return gates ? `its admission is gated by ${gates} (${ANNOTATION_ADMISSION_GATED_BY})` : undefined;
}

/** Returns the Job's `completions` when it is admitted with `count` pods (RunWithPodSetsInfo). */
export function admittedCompletions({ metadata, completions }: Job, count: number): number | undefined {
  const { annotations } = metadata;
  const followsParallelism =
    ANNOTATION_MIN_PARALLELISM in annotations &&
    /^(?:1|t|true)$/i.test(annotations[ANNOTATION_COMPLETIONS_EQUAL_PARALLELISM] ?? "");
  return followsParallelism ? count : completions;
}

/** Returns how long the Job may be admitted in total before Kueue deactivates it. Infinity means no limit. */
export function maxExecutionSeconds({ labels }: ObjectMeta): number {
  const seconds = Number(labels[LABEL_MAX_EXECUTION_SECONDS]);
  return Number.isInteger(seconds) && seconds > 0 ? seconds : Number.POSITIVE_INFINITY;
}

/** Returns the shorter of Kueue's limit and the Job's own, which is the time that its user has asked for. */
export function timeLimitSeconds({
  metadata,
  activeDeadlineSeconds = Number.POSITIVE_INFINITY,
}: Job): number {
  return Math.min(activeDeadlineSeconds, maxExecutionSeconds(metadata));
}
