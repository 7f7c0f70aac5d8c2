/**
 * The Cluster Autoscaler's dry run. Scale-ups are repeated until no Pending pod can be helped. The scale-down is
 * the one that follows if nothing changes while its waiting times pass.
 */

import { present } from "../../../base/assert.ts";
import { type Assumption, assumed } from "../../../base/assumption.ts";
import {
  eventualScaleDown,
  podVerdicts,
} from "../../../cluster/autoscaling/rules/cluster-autoscaler/explain.ts";
import { SCALE_DOWN_DEFAULTS } from "../../../cluster/autoscaling/rules/cluster-autoscaler/scale-down.ts";
import {
  SCALE_UP_DEFAULTS,
  scaleUp,
} from "../../../cluster/autoscaling/rules/cluster-autoscaler/scale-up.ts";
import { ClusterSimulation } from "../../../cluster/autoscaling/rules/cluster-autoscaler/simulation.ts";
import { missingTagsText } from "../../../cluster/autoscaling/rules/cluster-autoscaler/template-tags.ts";
import type {
  FactsOf,
  NodeGroup,
  NodeTemplate,
  PodFacts,
} from "../../../cluster/autoscaling/rules/cluster-autoscaler/types.ts";
import { emptiestZone, withWrongZones } from "../../../cluster/autoscaling/rules/cluster-autoscaler/zones.ts";
import { timeUs } from "../../../cluster/autoscaling/rules/karpenter/from-objects.ts";
import { RandomStreams } from "../../../engine/random.ts";
import type { Node } from "../../../kube/api/nodes.ts";
import type { KubernetesObject } from "../../../kube/api/objects.ts";
import { gracePeriodUs, type Pod } from "../../../kube/api/pods.ts";
import { compileLabelSelector } from "../../../kube/api/selectors.ts";
import { daemonPodTemplate } from "../../../kube/rules/daemon-pods.ts";
import { keyOfInfo, type PlacementCluster } from "../../../placement/cluster.ts";
import { daemonPodsFor, isDaemonPod } from "../../../placement/nodes.ts";
import { pendingPods } from "../../../placement/schedule.ts";
import { filtersOf } from "../../../policies/framework/filters-of.ts";
import type { NodeFacts } from "../../../policies/framework/node.ts";
import type { PodInfo } from "../../../policies/framework/pod-info.ts";
import { defaultProfile } from "../../../policies/profiles.ts";
import { registryWith } from "../../../policies/registry.ts";
import type { DryRunInput } from "./dry-run.ts";
import type { SnapshotGroup } from "./node-groups.ts";
import type { AutoscalerDecisions, NewNodes } from "./types.ts";

export function clusterAutoscalerDryRun(
  input: DryRunInput,
  found: readonly SnapshotGroup[],
): AutoscalerDecisions {
  const { objects, budgets, nowUs = 0 } = input;
  const cluster = input.cluster.copy();
  const { cache } = cluster;
  const pending = pendingPods(cluster)
    .filter(({ object }) => !isDaemonPod(object) && object.spec.schedulingGates.length === 0)
    .filter(({ object }) => object.requestedNode === undefined)
    .map(({ info }) => info);
  const filters = filtersOf(
    defaultProfile(),
    registryWith(),
    { resources: cache.resources, streams: new RandomStreams("1") },
    cache,
  );
  const existing = new Set(cluster.nodes.map(({ metadata }) => cluster.nodeId(metadata.name)));
  const simulation = new ClusterSimulation(cache, filters, existing);
  const factsOf: FactsOf = (info) => podFactsOf(cluster.pod(keyOfInfo(info)).object);
  const groups = found.flatMap((source) => {
    const { name, minSize, maxSize, count, template } = source;
    if (template === undefined) return [];
    const pods = daemonPodsOf(source, template, objects, cluster, simulation);
    const group: NodeGroup = {
      name,
      minSize,
      maxSize,
      targetSize: count,
      template: { ...machineOf(template), pods },
    };
    return [{ source, group }];
  });
  const mark = simulation.fork();
  for (const { source, group } of groups)
    for (let size = source.nodes.length; size < source.count; size++)
      simulation.addFromTemplate(group.template);
  const up = scaleUps(simulation, groups, pending, factsOf);
  simulation.revert(mark);
  for (const pod of pending) simulation.scheduleAnywhere(pod, (node) => existing.has(node));
  const { removed, verdicts } = eventualScaleDown({
    nowUs,
    simulation,
    nodes: groups.flatMap(({ source, group }) =>
      source.nodes.map((node) => ({
        node: cluster.nodeId(node.metadata.name),
        group,
        machine: machineOf(node),
        ready: node.ready,
        disabled:
          node.metadata.annotations["cluster-autoscaler.kubernetes.io/scale-down-disabled"] === "true",
      })),
    ),
    factsOf,
    budgets: objects
      .filter((object) => object.kind === "PodDisruptionBudget")
      .map((budget) => ({
        namespace: budget.metadata.namespace,
        matches: compileLabelSelector(budget.selector),
        disruptionsAllowed: budgets.disruptionsAllowed(budget),
        disruptedPods: new Set(budget.disruptedPods),
      })),
    options: SCALE_DOWN_DEFAULTS,
    deleting: new Set(),
  });
  const managed = new Set(groups.flatMap(({ source }) => source.nodes));
  const unmanaged = cluster.nodes
    .filter((node) => !managed.has(node))
    .map(({ metadata }) => ({
      node: metadata.name,
      reason: "NotAutoscaled",
      text: "in no autoscaled node group",
      isPassing: false,
    }));
  const nodes = removed.map(({ machine }) => machine.facts.name).sort();
  const removals = nodes.length === 0 ? [] : [{ nodes }];
  return {
    by: "cluster-autoscaler",
    ...up,
    refused: up.refused.map((verdict) => {
      const { spec } = cluster.pod(verdict.pod).object;
      const [untagged] = found.flatMap(
        ({ name, missingTags }) => missingTagsText(spec, name, missingTags) ?? [],
      );
      return { ...verdict, text: untagged ?? verdict.text };
    }),
    removals,
    stays: [...verdicts, ...unmanaged],
    assumptions: assumptionsOf(found, objects),
  };
}

function scaleUps(
  simulation: ClusterSimulation,
  start: readonly { readonly source: SnapshotGroup; readonly group: NodeGroup }[],
  all: readonly PodInfo[],
  factsOf: FactsOf,
) {
  const zones = start.flatMap(({ source, group }) =>
    source.zones.map((zone) => ({
      ...zone,
      source,
      group,
      template: { ...group.template, ...machineOf(zone.newNode) },
    })),
  );
  const launches = new Map<string, NewNodes>();
  const fitting = all.filter((pod) => simulation.scheduleAnywhere(pod, () => true) >= 0);
  const placed = new Set(fitting);
  const plan = (pending: readonly PodInfo[], offered: typeof zones) =>
    scaleUp({
      simulation,
      // Only the cluster-wide limits need the machines, and the default is to have none.
      machines: [],
      groups: offered.map(({ group, template }) => ({
        ...group,
        template,
        targetSize: group.targetSize + (launches.get(group.name)?.count ?? 0),
      })),
      pending,
      factsOf,
      options: SCALE_UP_DEFAULTS,
      pick: ([first]) => present(first, "there is an option to pick"),
    });
  for (;;) {
    const pending = all.filter((pod) => !placed.has(pod));
    const result = plan(
      pending,
      zones.filter(({ isTemplate }) => isTemplate),
    );
    const placedBefore = placed.size;
    let hasMissedZone = false;
    for (const { group, from, to } of result.growth) {
      const wanted = present(
        zones.find(({ template }) => template === group.template),
        "the group was offered",
      );
      const open = wanted.source.isBalanced
        ? zones.filter(({ source }) => source === wanted.source)
        : [wanted];
      const sizeBefore = wanted.size;
      const added = new Set<number>();
      while (added.size < to - from) {
        const zone = emptiestZone(open, ({ size }) => size) ?? wanted;
        zone.size++;
        zone.isTemplate = true;
        added.add(simulation.addFromTemplate(zone.template));
      }
      hasMissedZone ||= wanted.size === sizeBefore;
      const planned = new Set([...(result.chosen?.pods ?? []), ...pending]);
      const pods = [...planned].filter(
        (pod) => !placed.has(pod) && simulation.scheduleAnywhere(pod, (node) => added.has(node)) >= 0,
      );
      for (const pod of pods) placed.add(pod);
      const { count = 0, pods: earlier = [] } = launches.get(group.name) ?? {};
      launches.set(group.name, {
        group: group.name,
        count: count + to - from,
        pods: [...earlier, ...pods.map(keyOfInfo)],
      });
    }
    if (placed.size > placedBefore || hasMissedZone) continue;
    let refused = podVerdicts(pending, result);
    for (const { group } of start) {
      const own = zones.filter((zone) => zone.group === group);
      const others = own.filter(({ isTemplate }) => !isTemplate);
      const names = own.flatMap(({ name, isTemplate }) => (isTemplate ? name : []));
      if (others.length > 0)
        refused = withWrongZones(refused, podVerdicts(pending, plan(pending, others)), group.name, names);
    }
    return {
      launches: [...launches.values()],
      fitting: [...fitting, ...result.fitting].map(keyOfInfo),
      refused,
    };
  }
}

/** Returns the DaemonSet pods of a new node. Without DaemonSet objects, they are copied from a node of the group. */
function daemonPodsOf(
  { nodes: [like] }: SnapshotGroup,
  template: Node,
  objects: readonly KubernetesObject[],
  cluster: PlacementCluster,
  simulation: ClusterSimulation,
): PodInfo[] {
  const pods = objects
    .filter((object) => object.kind === "DaemonSet")
    .map((set): Pod => {
      const { labels, spec } = daemonPodTemplate(set.template);
      const owner = {
        apiVersion: "apps/v1",
        kind: set.kind,
        name: set.metadata.name,
        uid: "",
        controller: true,
      };
      const metadata = {
        ...set.metadata,
        name: `${set.metadata.name} on ${template.metadata.name}`,
        labels,
        ownerReferences: [owner],
      };
      return { kind: "Pod", metadata, spec, status: { phase: "Pending", ready: false } };
    });
  if (pods.length === 0 && like !== undefined) {
    const running = cluster.podsOn(like.metadata.name).map(({ object }) => object);
    pods.push(...daemonPodsFor(template.metadata.name, like.metadata.name, running, { bound: false }));
  }
  const mark = simulation.fork();
  const node = simulation.addNode(machineOf(template).facts);
  const infos = pods
    .map((pod) => cluster.addPod(pod).info)
    .filter((pod) => simulation.schedule(pod, node) === undefined);
  simulation.revert(mark);
  return infos;
}

function machineOf({
  metadata,
  taints,
  unschedulable,
  allocatable,
  capacity,
}: Node): Omit<NodeTemplate, "pods"> {
  const facts: NodeFacts = {
    name: metadata.name,
    labels: metadata.labels,
    taints,
    unschedulable,
    allocatable,
    images: [],
  };
  return { facts, capacity: capacity ?? allocatable };
}

function podFactsOf({ metadata, spec, status }: Pod): PodFacts {
  const owner = metadata.ownerReferences.find(({ controller }) => controller);
  const deletedUs = timeUs(metadata.deletionTimestamp);
  return {
    ...(owner && {
      owner: { kind: owner.kind, uid: `${metadata.namespace}/${owner.kind}/${owner.name}`, exists: true },
    }),
    annotations: metadata.annotations,
    phase: status.phase,
    restartPolicy: spec.restartPolicy,
    createdAtUs: timeUs(metadata.creationTimestamp) ?? Number.NEGATIVE_INFINITY,
    ...(deletedUs !== undefined && { deleted: { atUs: deletedUs, gracePeriodUs: gracePeriodUs(spec) } }),
    localVolumes: spec.volumes.filter(({ local }) => local === true).map(({ name }) => name),
  };
}

function assumptionsOf(groups: readonly SnapshotGroup[], objects: readonly KubernetesObject[]): Assumption[] {
  const names = (test: (group: SnapshotGroup) => boolean): string =>
    groups
      .filter(test)
      .map(({ name }) => name)
      .join(", ");
  const unlimited = names(({ maxSize }) => !Number.isFinite(maxSize));
  const unknown = names(({ template }) => template === undefined);
  const starting = names(({ count, nodes }) => count > nodes.length);
  const untagged = names(({ missingTags }) => missingTags.length > 0);
  const untainted = names(({ missingTags }) => missingTags.some((tag) => tag.startsWith("taint/")));
  return [
    assumed(
      "the autoscaler's default flags (expander least-waste; a node goes after being unneeded for 10m)",
    ),
    unlimited !== "" && assumed(`no size limits for ${unlimited}`, "--node-group NAME=MIN:MAX"),
    untagged !== "" &&
      assumed(`the autoscaler remembers no earlier node of ${untagged}, as after its restart`),
    untainted !== "" &&
      assumed(
        `no node-template tag shows the taints of ${untainted}, so a node may be launched for pods that cannot run on it`,
      ),
    unknown !== "" &&
      assumed(`no growth of ${unknown}, because neither a node nor the capacity annotations show its size`),
    objects.some(({ kind }) => kind === "ResourceSlice") &&
      assumed("new nodes have no ResourceSlices, so they take no pod with resourceClaims"),
    starting !== "" && assumed(`the replicas of ${starting} that have no Node in the snapshot are starting`),
  ].filter((assumption) => assumption !== false);
}
