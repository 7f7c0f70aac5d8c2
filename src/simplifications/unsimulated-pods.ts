/**
 * The input asks for some pods that no run has: those of a CronJob without a duration, of a ScaledJob, and of an unknown operator.
 * They serve no objective, but they can take the capacity that another pod needs.
 *
 * Most of them cannot matter, and cost no simulation: they request nothing, the cluster surely has enough free capacity
 * (shared/spare-capacity.ts), or no run needed a new pod. For the others, the worse reading starts one Job that never ends.
 *
 * For example, three nodes have 8 cores each, and the only pod of `web` requests 5. A nightly Job has two pods of 4 cores, which
 * take one node each. When the node of `web` is lost, its replacement stays Pending, and the answer is a WARN that names the Job.
 */

import { present } from "../base/assert.ts";
import type { Evidence } from "../base/evidence.ts";
import { parseSubject } from "../base/metrics/subject.ts";
import { namePattern } from "../base/name-pattern.ts";
import { mappingAt, textAt } from "../base/units/plain-data.ts";
import { MINUTE } from "../base/units/time.ts";
import { nameText } from "../base/words.ts";
import { type ClusterModel, clustersOf } from "../cluster/model/clusters.ts";
import type { Model } from "../cluster/model/model.ts";
import { DURATION_ANNOTATION } from "../kube/api/well-known.ts";
import { yearlySchedule } from "../kube/read/cron-times.ts";
import type { Mapping } from "../kube/read/operators/manifest.ts";
import type { OutageRun } from "../outages/recovery-time.ts";
import { hasOwnObjects } from "../scenario/compile/cluster-specs.ts";
import { podCountOf } from "../scenario/compile/cron-periods.ts";
import { SCENARIO_DEFAULTS } from "../scenario/defaults.ts";
import type { CompiledInput } from "../scenario/evidence/compiled-input.ts";
import type { AdmittedStandIn } from "../scenario/evidence/stand-ins.ts";
import { ignoredParts } from "../scenario/rendered-sources.ts";
import type { DoubtReading, ReadingChange, RunContext, Simplification, Use } from "./shared/definition.ts";
import { RECOVERY, RESPONSE_TIMES } from "./shared/metrics.ts";
import { withAdded } from "./shared/reading-changes.ts";
import { waitsForPods } from "./shared/run-queries.ts";
import { type PodsOnNodes, resourcesOf, SpareCapacity, shareNodes } from "./shared/spare-capacity.ts";

export interface UnsimulatedPods extends Evidence {
  /** The subject and the kind of the object that asks for them. */
  readonly of: string;
  readonly kind: string;
  readonly cluster: string;
  /** Reduced manifests (kube/read/unsimulated-pods.ts). */
  readonly jobs: readonly Mapping[];
  /**
   * When they can take the capacity of another pod:
   * - `always`: even without a failure, because they can preempt it, or the scenario adds pods during the run
   * - `afterLoss`: if a lost pod has to be replaced
   * - `afterSeveralLosses`: the same, but only if more than one node, centre or site is lost
   */
  readonly matters: "always" | "afterLoss" | "afterSeveralLosses";
}

const METRICS = [...RECOVERY, ...RESPONSE_TIMES, "podsPendingAtEnd"];

export const SIMPLIFICATION: Simplification<UnsimulatedPods> = {
  name: "unsimulatedPods",
  rank: 415,
  help: {
    description:
      "A CronJob without the annotation `seatrial.dev/duration`, a ScaledJob and a resource of an unknown operator create no pods.",
    when: "Those pods could leave too little free capacity, and a recovery needed a new pod, the scenario adds pods during the run, or they could preempt another pod.",
    details: [
      "The worse reading has one Job of the object's template, with its parallelism, priority and placement, but without its volumes and its deadline. Jobs that overlap, and the further Jobs of a ScaledJob, are not tried. A CronJob with a duration is simulated, and is no doubt.",
      "In a resource of an unknown operator, each pod template or `resources` with requests counts. The nearest `replicas`, `instances`, `size`, `count` or `parallelism` above it is the number of its pods.",
    ],
  },
  correction: `Give a CronJob the annotation ${DURATION_ANNOTATION}, such as "10m". For another kind, add the workloads that it creates to the manifests.`,
  metrics: METRICS,
  detect: (input) => clustersOf(input.model).flatMap((cluster, index) => podsIn(cluster, index, input)),
  reliedOn: (run, context) => context.evidence.flatMap((pods) => usesOf(pods, run, context)),
  doubt: {
    rank: 115,
    reading: "One Job with those pods starts at the end of the warm-up, and never ends.",
    assumed: "the pods that are not simulated take no capacity that another pod needs",
    worse: ({ evidence, model }) => evidence.map((pods) => readingOf(pods, model)),
  },
};

function podsIn({ name, model }: ClusterModel, index: number, input: CompiledInput): UnsimulatedPods[] {
  const cronJobs = model.objects.filter((object) => object.kind === "CronJob");
  // A worse reading and its witness have the stand-ins already.
  const isAdded = ({ kind, manifests }: AdmittedStandIn): boolean =>
    manifests.some((job) =>
      cronJobs.some(
        ({ metadata }) =>
          metadata.name === standInName(kind, job) &&
          metadata.namespace === textAt(job, "metadata", "namespace"),
      ),
    );
  const ignored = ignoredParts(input.spec).map(namePattern);
  const standIns = input
    .standInsOf(index)
    .filter((standIn) => !isAdded(standIn) && !ignored.some((pattern) => pattern.test(standIn.subject)));
  if (standIns.length === 0) return [];

  const capacity = new SpareCapacity(model, (subject) => maxReplicasOf(subject, model));
  const candidates = standIns.map((standIn) => ({
    standIn,
    groups: standIn.jobs
      .map((job) => capacity.groupOf(job.metadata.namespace, job.template, podCountOf(job)))
      .filter((group) => resourcesOf(group).length > 0),
  }));
  const canCrowd = capacity.crowdingTest([
    ...candidates.flatMap(({ groups }) => groups),
    ...cronJobs.map(({ metadata, jobTemplate }) =>
      capacity.groupOf(metadata.namespace, jobTemplate.template, podCountOf(jobTemplate)),
    ),
  ]);
  // The sums lose one place, and have neither the pods of arrivals nor those that a rollout or a step adds.
  const exceedsSums =
    model.arrivals.length + model.rollouts.length + input.model.actors.length > 0 ||
    input.model.failures.some(({ targets }) => targets.length > 1);
  const growsByItself = input.model.load !== undefined || model.rollouts.length > 0;
  return candidates.flatMap(({ standIn: { subject, kind, manifests, jobs }, groups }) => {
    const isUnread = jobs.length < manifests.length;
    if (groups.length === 0 && !isUnread) return [];
    const isTight = isUnread || exceedsSums || groups.some(canCrowd);
    const needsNoLoss = growsByItself || groups.some((group) => canPreempt(group, capacity.workloads));
    const ifTight = needsNoLoss ? "always" : "afterLoss";
    const matters = isTight ? ifTight : "afterSeveralLosses";
    return { id: `${subject} ${name}`, of: subject, kind, cluster: name, jobs: manifests, matters } as const;
  });
}

function maxReplicasOf(subject: string, { objects }: Model): number | undefined {
  const { namespace, name } = parseSubject(subject);
  return objects
    .filter((object) => object.kind === "HorizontalPodAutoscaler")
    .find(({ metadata, spec }) => metadata.namespace === namespace && spec.scaleTargetRef.name === name)?.spec
    .maxReplicas;
}

function canPreempt(job: PodsOnNodes, workloads: readonly PodsOnNodes[]): boolean {
  const priorityOf = ({ template }: PodsOnNodes): number => template.spec.priority ?? 0;
  return (
    job.template.spec.preemptionPolicy !== "Never" &&
    workloads.some((workload) => priorityOf(workload) < priorityOf(job) && shareNodes(workload, job))
  );
}

function usesOf(pods: UnsimulatedPods, run: OutageRun, { facts }: RunContext): Use[] {
  const claim = { id: pods.id, text: `the pods of ${nameOf(pods)} take no capacity that another pod needs` };
  if (pods.matters === "always") return [{ ...claim, of: "cluster" }];

  const losses = run.failures.filter(({ capacity }) => capacity?.lostPods);
  const hasSeveralLosses =
    new Set(losses.map(({ failure }) => failure)).size > 1 ||
    run.facts.centreLosses?.some(({ places }) => places.length > 1);
  if (losses.length === 0 || (pods.matters === "afterSeveralLosses" && !hasSeveralLosses)) return [];
  // A later loss can take the survivors of an earlier one, and a drain waits for each replacement.
  if (hasSeveralLosses || losses.some(({ kind }) => kind === "drain" || kind === "step"))
    return [{ ...claim, of: "cluster" }];

  // A store needs its members, and no workload is trusted to serve with less than half of its pods.
  const needingReplacements = losses.filter(({ workload, capacity }) => {
    const countBefore = run.facts.workloadPods?.find(({ of }) => of === workload)?.countBefore ?? 0;
    const isStore = facts.stores.some(({ workloads }) => workloads.includes(workload));
    return isStore || 2 * present(capacity, "a loss has lost pods").lostPods > countBefore;
  });
  return [
    ...needingReplacements.map(({ workload }) => ({ ...claim, of: workload })),
    ...waitsForPods(run.failures, 0, claim),
    { ...claim, of: "cluster", metrics: ["podsPendingAtEnd"] },
  ];
}

function nameOf({ kind, of }: UnsimulatedPods): string {
  return `${kind} ${nameText(of)}`;
}

function readingOf(pods: UnsimulatedPods, { warmUpUs }: Model): DoubtReading {
  const fields: ReadingChange = (spec) => {
    // The Job starts after the other pods, so that it takes their nodes only if it can preempt them.
    const minutes = Math.max(1, Math.ceil(warmUpUs / MINUTE) - 1);
    const schedule = yearlySchedule(
      Date.parse(spec.startsAt ?? SCENARIO_DEFAULTS.startsAt) / 60_000 + minutes,
    );
    const added = pods.jobs.map((job) => endlessCronJob(job, standInName(pods.kind, job), schedule));
    const owner = spec.clusters?.find((cluster) => cluster.name === pods.cluster && hasOwnObjects(cluster));
    const objects = withAdded((owner ?? spec).workload?.objects ?? [], added);
    if (owner === undefined) return { workload: { objects } };
    const changed = { ...owner, workload: { ...owner.workload, objects } };
    return { clusters: spec.clusters?.map((cluster) => (cluster === owner ? changed : cluster)) };
  };
  return {
    id: pods.id,
    of: pods.of,
    metrics: METRICS,
    worse: `the pods of ${nameOf(pods)} are running`,
    ...(pods.matters === "always" && { isTriedAlways: true }),
    fields,
  };
}

/** The API server's limit for the name of a CronJob. */
const NAME_LENGTH_MAX = 52;

function standInName(kind: string, job: Mapping): string {
  const name = `${textAt(job, "metadata", "name")}-${kind.toLowerCase()}`;
  return name.slice(-NAME_LENGTH_MAX).replace(/^[.-]+/, "");
}

/** Only a CronJob can start a Job at a given time. This one is due once a year, and replaces its lost pods without a limit. */
function endlessCronJob(job: Mapping, name: string, schedule: string): Mapping {
  return {
    apiVersion: "batch/v1",
    kind: "CronJob",
    metadata: { ...mappingAt(job, "metadata"), name, annotations: { [DURATION_ANNOTATION]: "365d" } },
    spec: { schedule, jobTemplate: { spec: { ...mappingAt(job, "spec"), backoffLimit: 1_000_000 } } },
  };
}
