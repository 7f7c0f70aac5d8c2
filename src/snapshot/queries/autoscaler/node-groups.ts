/** Finds the Cluster Autoscaler's node groups in a snapshot, with their nodes and size limits. */

import { parseQuantity } from "../../../base/units/quantity.ts";
import { taggedOnly } from "../../../cluster/autoscaling/rules/cluster-autoscaler/template-tags.ts";
import { describedZones } from "../../../cluster/autoscaling/rules/cluster-autoscaler/zones.ts";
import { BadInput, unknownValue } from "../../../experiments/input/bad-input.ts";
import { newMetadata } from "../../../kube/api/metadata.ts";
import { type Node, nodeGroupOf } from "../../../kube/api/nodes.ts";
import {
  LABEL_HOSTNAME,
  LABEL_ZONE,
  machineLabels,
  NODE_GROUP_LABELS,
} from "../../../kube/api/well-known.ts";
import { allocatableOf, labelsOf } from "../../../kube/machines/allocatable.ts";
import { machineType } from "../../../kube/machines/catalogue.ts";
import { defaultPodLimit } from "../../../kube/machines/pod-limit.ts";
import type { AutoscaledGroup, NodeGroup } from "../../../kube/read/node-groups.ts";
import { nodeLike } from "../../../placement/nodes.ts";

export interface SnapshotGroup {
  readonly name: string;
  readonly minSize: number;
  readonly maxSize: number;
  readonly nodes: readonly Node[];
  /** What a new node looks like. It is undefined if the group has neither a Ready node nor a description. */
  readonly template: Node | undefined;
  /** The target size, which can exceed the number of nodes in the snapshot. */
  readonly count: number;
  /** The node-template tags that the template was built without. */
  readonly missingTags: readonly string[];
  readonly zones: readonly SnapshotZone[];
  /** Whether the provider, and not the autoscaler, chooses the zone of a new node. */
  readonly isBalanced: boolean;
}

export interface SnapshotZone {
  readonly name: string;
  readonly size: number;
  readonly newNode: Node;
  /** Whether the autoscaler can judge the group by a node in this zone. */
  readonly isTemplate: boolean;
}

/** `flags` are of the form `NAME=MIN:MAX`. If no group has limits, all labelled groups count as unlimited. */
export function snapshotGroups(
  nodes: readonly Node[],
  declared: readonly AutoscaledGroup[],
  flags: readonly string[],
): SnapshotGroup[] {
  const members = Map.groupBy(nodes, ({ metadata }) => nodeGroupOf(metadata));
  const labelled = [...members.keys()].filter((name) => name !== undefined);
  const groups = new Map(declared.map((group) => [group.name, group]));
  for (const flag of flags) {
    const [, name = "", min = "", max = ""] = /^(.+)=([0-9]{1,6}):([0-9]{1,6})$/.exec(flag) ?? [];
    if (name === "" || Number(min) > Number(max))
      throw new BadInput([
        `--node-group: expected NAME=MIN:MAX with MIN at most MAX, such as web=2:10, got ${flag}`,
      ]);
    if (!members.has(name) && !groups.has(name))
      throw unknownValue("--node-group", "a node group of the snapshot", name, [
        ...labelled,
        ...groups.keys(),
      ]);
    groups.set(name, { ...groups.get(name), name, minSize: Number(min), maxSize: Number(max) });
  }
  if (groups.size === 0)
    for (const name of labelled) groups.set(name, { name, minSize: 0, maxSize: Number.POSITIVE_INFINITY });
  if (groups.size === 0)
    throw new BadInput([
      `--autoscaler: expected nodes with a node group label, such as ${NODE_GROUP_LABELS[1]}`,
    ]);
  return Array.from(groups.values(), ({ name, minSize, maxSize, count = 0, description }) => {
    const own = members.get(name) ?? [];
    const like = own.find(isUsable) ?? own[0];
    const template = like === undefined ? description && describedNode(description) : newNodeLike(like, name);
    const missingTags = like === undefined ? (description?.missingTags ?? []) : [];
    return {
      name,
      minSize,
      maxSize,
      nodes: own,
      template,
      missingTags,
      count: Math.max(count, own.length),
      ...(template ? zonesOf(template, own, description?.zones ?? []) : { zones: [], isBalanced: false }),
    };
  });
}

/** A zone in which no node is Ready counts as down, unless that is so in all of them. */
function zonesOf(
  template: Node,
  nodes: readonly Node[],
  declared: readonly string[],
): Pick<SnapshotGroup, "zones" | "isBalanced"> {
  const zoneOf = ({ metadata }: Node): string => metadata.labels[LABEL_ZONE] ?? "";
  const { metadata } = template;
  const members = Map.groupBy(nodes, zoneOf);
  const home = zoneOf(template);
  const names = [...new Set([home, ...members.keys(), ...(home === "" ? [] : declared)])].filter(
    (name) => name === home || (members.get(name)?.some(({ ready }) => ready) ?? true),
  );
  const described = describedZones(names, metadata.labels);
  const zones = names.map((name) => {
    const own = members.get(name) ?? [];
    // The labels of CSI drivers repeat the zone.
    const labels = Object.entries(metadata.labels).map(([key, value]) => [
      key,
      /zone/.test(key) ? (own[0]?.metadata.labels[key] ?? (value === home ? name : value)) : value,
    ]);
    const newNode = { ...template, metadata: { ...metadata, labels: Object.fromEntries(labels) } };
    const isTemplate =
      described === undefined || (nodes.some(isUsable) ? own.some(isUsable) : described.includes(name));
    return { name, size: own.length, newNode, isTemplate };
  });
  return { zones, isBalanced: described !== undefined };
}

function isUsable({ ready, unschedulable }: Node): boolean {
  return ready && !unschedulable;
}

function newNodeLike(like: Node, group: string): Node {
  const node = nodeLike(like, `new node of ${group}`);
  return { ...node, taints: node.taints.filter(({ key }) => !key.endsWith("ClusterAutoscaler")) };
}

function describedNode(described: NodeGroup): Node {
  const { name: group, instanceType, allocatable, zones, missingTags = [] } = described;
  const { labels, taints } = taggedOnly(described, missingTags);
  const type = machineType(instanceType ?? "");
  const name = `new node of ${group}`;
  const own = { ...(type && labelsOf(type)), ...(zones[0] && { [LABEL_ZONE]: zones[0] }), ...labels };
  const amounts = Object.entries({
    ...(type && allocatableOf(type, { maxPods: defaultPodLimit(type, described.labels) })),
    ...allocatable,
  });
  return {
    kind: "Node",
    metadata: newMetadata(name, { labels: { ...machineLabels(own), ...own, [LABEL_HOSTNAME]: name } }),
    unschedulable: false,
    taints,
    allocatable: Object.fromEntries(amounts.map(([resource, text]) => [resource, parseQuantity(text) ?? 0n])),
    images: [],
    ready: true,
  };
}
