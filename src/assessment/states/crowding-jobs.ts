/**
 * Selects the CronJobs whose pods can keep another pod from a node. Only they are worth the runs of a state (job-times.ts).
 *
 * Most CronJobs are small or short, and most clusters have room for them. The test of the room is by sums, and errs on the side
 * of a trial: it loses the largest place, and leaves a gap of one pod on each node. A volume or a required spread can confine a
 * replacement to one zone or node, which then has to pass that test alone.
 *
 * For example, three nodes have 5 cores each, and `web` has three pods of 2 cores. Two nodes are left, which surely hold
 * 2 × (5 − 2) = 6 cores. `web` needs all of them, so any Job counts. With nodes of 16 cores, Jobs of up to 22 cores do not.
 */

import { sumOf } from "../../base/units/lists.ts";
import type { ClusterModel } from "../../cluster/model/clusters.ts";
import { Placements } from "../../cluster/results/placement.ts";
import type { PodTemplate } from "../../kube/api/pods.ts";
import { LABEL_HOSTNAME, LABEL_ZONE } from "../../kube/api/well-known.ts";
import type { CronJob } from "../../kube/api/workloads.ts";
import { isWorkload, ownerSubjectOf, subjectOf, workloadSize } from "../../kube/rules/workload-kinds.ts";
import { amountOf, podRequestsOf, roundedAmount } from "../../policies/framework/pod-requests.ts";
import { type CronPeriod, jobMinutesOf, podCountOf } from "../../scenario/compile/cron-periods.ts";
import type { Topology, TopologyNode } from "../../topology/topology.ts";
import { jobCalendar } from "./job-calendar.ts";
import type { LoadedWorkload } from "./loaded-workloads.ts";

export interface CrowdingJob {
  readonly cronJob: CronJob;
  readonly periods: readonly CronPeriod[];
  /** The fraction of its nodes that one Job requests, in the resource of its list. */
  readonly weight: number;
}

interface PodsOnNodes {
  readonly template: PodTemplate;
  readonly nodes: ReadonlySet<TopologyNode>;
  /** It is undefined for one pod on each node. */
  readonly count: number | undefined;
}

interface ScheduledJob extends Omit<CrowdingJob, "weight"> {
  /** The pods of one Job, and of the most that overlap. */
  readonly pods: PodsOnNodes;
  readonly atMost: PodsOnNodes;
}

/** A shorter Job delays a pod by less than the recovery times vary. */
const JOB_MINUTES_MIN = 1;

/**
 * Returns lists of Jobs that add up. A large Job says nothing about a smaller one that has other nodes, takes another resource,
 * or cannot be preempted as it can, so each of those has a list of its own. `startMinute` is that of the scenario.
 */
export function crowdingJobsIn(
  { name, model }: ClusterModel,
  loaded: readonly LoadedWorkload[],
  startMinute: number,
): CrowdingJob[][] {
  const cronJobs = model.objects
    .filter((object) => object.kind === "CronJob")
    .filter((cronJob) => !cronJob.suspend && jobMinutesOf(cronJob) >= JOB_MINUTES_MIN);
  if (cronJobs.length === 0) return [];
  const placements = new Placements(model);
  const groupOf = (namespace: string, template: PodTemplate, count: number | undefined): PodsOnNodes => ({
    template,
    count,
    nodes: new Set(placements.eligibleNodes({ namespace, ...template })),
  });
  const standing = model.objects
    .filter(isWorkload)
    .filter((workload) => ownerSubjectOf(workload) === subjectOf(workload))
    .map((workload) => {
      const { scaling } =
        loaded.find(({ of, cluster }) => of === subjectOf(workload) && cluster === name) ?? {};
      const size = workloadSize(workload);
      const count = size === undefined ? undefined : Math.max(size, scaling?.highest ?? 0);
      const group = groupOf(workload.metadata.namespace, workload.template, count);
      // The pod of a DaemonSet has no other node anyway.
      return { ...group, keys: count === undefined ? [] : confiningKeys(workload.template) };
    });
  const bare = model.objects.flatMap((object) =>
    object.kind === "Pod" && object.metadata.ownerReferences.length === 0
      ? groupOf(object.metadata.namespace, { labels: {}, annotations: {}, spec: object.spec }, 1)
      : [],
  );

  const periodsOf = jobCalendar(cronJobs, startMinute);
  const jobs = cronJobs.map((cronJob): ScheduledJob => {
    const { metadata, jobTemplate } = cronJob;
    const pods = groupOf(metadata.namespace, jobTemplate.template, podCountOf(jobTemplate));
    const periods = periodsOf(cronJob);
    return {
      cronJob,
      periods,
      pods,
      atMost: { ...pods, count: podCountOf(jobTemplate) * overlapOf(periods) },
    };
  });
  const all = [...standing, ...bare, ...jobs.map(({ atMost }) => atMost)];
  const pools = distinct(standing, (group) => `${keyOf(group)} ${group.keys}`).flatMap((group) => [
    group,
    ...group.keys.flatMap((key) => domainsOf(group, key)),
  ]);
  // A node autoscaler keeps no spare nodes, and the nodes that it could add are in the topology.
  const isScaled = model.autoscaling?.nodes?.autoscaler !== undefined;
  const hasQuota = ({ metadata: { namespace } }: CronJob): boolean =>
    model.objects.some(({ kind, metadata }) => kind === "ResourceQuota" && metadata.namespace === namespace);
  const tightKeys = new Set(
    distinct(jobs, ({ pods }) => keyOf(pods))
      .filter(({ pods }) =>
        pools.some((pool) => shareNodes(pool, pods) && (isScaled || !surelyFit(all, pool, model.topology))),
      )
      .map(({ pods }) => keyOf(pods)),
  );
  const crowding = jobs.filter(({ cronJob, pods }) => hasQuota(cronJob) || tightKeys.has(keyOf(pods)));
  return [...new Set(crowding.flatMap(({ pods }) => resourcesOf(pods)))].flatMap((resource) =>
    listsOf(crowding.filter(({ pods }) => weightOf(pods, resource) > 0)).map((list) =>
      list.map(({ cronJob, periods, pods }) => ({ cronJob, periods, weight: weightOf(pods, resource) })),
    ),
  );
}

/** Returns the Jobs of each set of nodes and priority, both alone and with all others that can share a node with them. */
function listsOf(jobs: readonly ScheduledJob[]): ScheduledJob[][] {
  const alike = Map.groupBy(jobs, ({ pods }) => {
    const { priority, priorityClassName } = pods.template.spec;
    return `${keyOf(pods)} ${priority} ${priorityClassName}`;
  });
  const together = distinct(jobs, ({ pods }) => keyOf(pods)).map((job) =>
    jobs.filter(({ pods }) => shareNodes(pods, job.pods)),
  );
  return distinct([...together, ...alike.values()], (list) =>
    list.map(({ cronJob }) => subjectOf(cronJob)).join(),
  );
}

/** Returns the labels of nodes for which a replacement may have to take one particular value. */
function confiningKeys({ spec }: PodTemplate): string[] {
  const { affinity, topologySpreadConstraints, volumes, containers } = spec;
  const rules = [
    ...topologySpreadConstraints.filter(({ whenUnsatisfiable }) => whenUnsatisfiable === "DoNotSchedule"),
    ...(affinity?.podAffinity?.required ?? []),
    ...(affinity?.podAntiAffinity?.required ?? []),
  ];
  const hasClaim = volumes.some((volume) => (volume.claimName ?? volume.volumeClaimTemplate) !== undefined);
  const hasHostPort = containers.some(({ ports }) => ports.some(({ hostPort }) => hostPort > 0));
  return [
    ...rules.map(({ topologyKey }) => topologyKey),
    ...(hasClaim ? [LABEL_ZONE] : []),
    ...(hasHostPort ? [LABEL_HOSTNAME] : []),
  ];
}

function domainsOf(group: PodsOnNodes, key: string): PodsOnNodes[] {
  const domains = Map.groupBy([...group.nodes], ({ labels }) => labels[key]);
  return Array.from(domains.values(), (nodes) => ({ ...group, nodes: new Set(nodes) }));
}

/** Whether the nodes of `pool` hold every pod that can run on them, after the loss of any one place. */
function surelyFit(all: readonly PodsOnNodes[], pool: PodsOnNodes, topology: Topology): boolean {
  const groups = all.filter((group) => shareNodes(pool, group));
  // If a pod must go to one particular node, it is another that was lost.
  const places = pool.nodes.size > 1 ? largestPlaces([...pool.nodes], topology) : [];
  return [...new Set(groups.flatMap(resourcesOf))].every((resource) => {
    const gap = Math.max(...groups.map((group) => requestOf(group, resource)));
    const roomOf = (nodes: readonly TopologyNode[]): number =>
      sumOf(nodes, (node) => Math.max(0, allocatableOf(node, resource) - gap));
    const lost = places.reduce((most, nodes) => Math.max(most, roomOf(nodes)), 0);
    const requested = sumOf(groups, (group) => (group.count ?? pool.nodes.size) * requestOf(group, resource));
    return requested <= roomOf([...pool.nodes]) - lost;
  });
}

/** Divides the nodes into sites, centres or single nodes, whichever first gives several places. */
function largestPlaces(nodes: readonly TopologyNode[], { centres }: Topology): TopologyNode[][] {
  const divisions = [
    Map.groupBy(nodes, ({ centre }) => centres[centre]?.site),
    Map.groupBy(nodes, ({ centre }) => centre),
  ].map((places) => [...places.values()]);
  return divisions.find((places) => places.length > 1) ?? nodes.map((node) => [node]);
}

function weightOf(job: PodsOnNodes, resource: string): number {
  const allocatable = sumOf([...job.nodes], (node) => allocatableOf(node, resource));
  return allocatable === 0 ? 0 : ((job.count ?? 0) * requestOf(job, resource)) / allocatable;
}

/** The most Jobs that are active at a time. The periods begin and end in the same order. */
function overlapOf(periods: readonly CronPeriod[]): number {
  let [most, oldest] = [0, 0];
  for (const [index, { fromMinute }] of periods.entries()) {
    while ((periods[oldest]?.untilMinute ?? Infinity) <= fromMinute) oldest++;
    most = Math.max(most, index - oldest + 1);
  }
  return most;
}

function distinct<Item>(items: readonly Item[], keyOfItem: (item: Item) => string): Item[] {
  return [...Map.groupBy(items, keyOfItem).values()].flatMap((alike) => alike.slice(0, 1));
}

function keyOf({ nodes }: PodsOnNodes): string {
  return Array.from(nodes, ({ id }) => id).join();
}

function shareNodes(a: PodsOnNodes, b: PodsOnNodes): boolean {
  for (const node of a.nodes) if (b.nodes.has(node)) return true;
  return false;
}

function resourcesOf({ template }: PodsOnNodes): string[] {
  return [...podRequestsOf(template.spec).effective.keys()];
}

function requestOf({ template }: PodsOnNodes, resource: string): number {
  return roundedAmount(podRequestsOf(template.spec).effective, resource);
}

function allocatableOf({ allocatable }: TopologyNode, resource: string): number {
  return amountOf(resource, allocatable[resource] ?? 0n);
}
