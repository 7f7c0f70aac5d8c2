/**
 * Gives a disk to the node pools that state none. A scenario in which nothing uses the disk keeps its pools as they are,
 * because each resource of the nodes has rows and columns in the results.
 */

import { type Assumption, assumed } from "../../base/assumption.ts";
import { ALLOCATABLE_FRACTION, diskSettingsOf } from "../../cluster/load/rules/node-disk.ts";
import type { ArrivalModel } from "../../cluster/model/workload.ts";
import type { KubernetesObject } from "../../kube/api/objects.ts";
import type { PodSpec } from "../../kube/api/pods.ts";
import { podSpecOf, subjectOf } from "../../kube/rules/workload-kinds.ts";
import { podRequestsOf } from "../../policies/framework/pod-requests.ts";
import { TOPOLOGY_DEFAULTS } from "../defaults.ts";
import { assumeFact } from "../evidence/facts.ts";
import type { ScenarioSpec } from "../schema/scenario.ts";
import type { NodePoolInput } from "../schema/topology.ts";
import { settingsOf } from "./disks.ts";
import type { ObjectContext } from "./objects.ts";

const RESOURCE = "ephemeral-storage";
const FIELD = `allocatable.${RESOURCE}`;

type Machine = Pick<NodePoolInput, "allocatable" | "instanceType">;

export function withAssumedDisks(
  spec: ScenarioSpec,
  objects: readonly KubernetesObject[],
  arrivals: readonly ArrivalModel[],
  context: ObjectContext,
): ScenarioSpec {
  const { topology, autoscaling, workload } = spec;
  const users = objects.filter((one) => requestsDisk(podSpecOf(one))).map(subjectOf);
  const isRequested =
    users.length > 0 ||
    arrivals.some(({ classes }) => classes.some(({ template }) => requestsDisk(template.spec)));
  const disks = (topology?.disks ?? []).map(settingsOf);
  if (!isRequested && disks.length === 0 && !workload?.diskWrites?.length) return spec;
  const texts = new Set<string>();
  const withDisk = <One extends Machine>(machine: One, firstNode: string): One => {
    const { allocatable, instanceType } = machine;
    if (allocatable === undefined || instanceType !== undefined || RESOURCE in allocatable) return machine;
    const { sizeBytes } = diskSettingsOf(disks, firstNode);
    if (sizeBytes !== undefined && !isRequested) return machine;
    const amount = sizeBytes ? String(Math.floor(sizeBytes * ALLOCATABLE_FRACTION)) : TOPOLOGY_DEFAULTS.disk;
    texts.add(
      sizeBytes
        ? `pods can request ${100 * ALLOCATABLE_FRACTION} % of a disk in topology.disks`
        : `a node pool without a stated disk has ${amount} of ${RESOURCE}`,
    );
    return { ...machine, allocatable: { ...allocatable, [RESOURCE]: amount } };
  };
  const sites = topology?.sites?.map((site) => ({
    ...site,
    centres: site.centres.map((centre) => ({
      ...centre,
      nodePools: centre.nodePools?.map((pool) => withDisk(pool, `${centre.name}-${pool.name}-0`)),
    })),
  }));
  const groups = autoscaling?.nodes?.groups?.map((group) => ({
    ...group,
    template: group.template && withDisk(group.template, group.name),
  }));
  for (const text of texts) assumeFact(context, text, FIELD, users);
  return {
    ...spec,
    ...(sites && { topology: { ...topology, sites } }),
    ...(groups && { autoscaling: { ...autoscaling, nodes: { ...autoscaling?.nodes, groups } } }),
  };
}

/** Returns those of a scenario's assumptions that are about its disks, for the commands that have a list of their own. */
export function assumedDisks(assumptions: readonly Assumption[] = []): Assumption[] {
  return assumptions.flatMap(({ text, field }) => (field === FIELD ? assumed(text, FIELD) : []));
}

function requestsDisk(pod: PodSpec | undefined): boolean {
  return (
    pod !== undefined &&
    [...podRequestsOf(pod).effective].some(([name, amount]) => name === RESOURCE && amount > 0n)
  );
}
