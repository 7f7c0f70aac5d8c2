/** Carries the limits on attached volumes over to planned nodes, whose names no CSINode of a snapshot has. */
import { newMetadata } from "../../kube/api/metadata.ts";
import type { Node } from "../../kube/api/nodes.ts";
import type { KubernetesObject } from "../../kube/api/objects.ts";
import type { CSINode } from "../../kube/api/storage.ts";

/** Returns the nodes, and a CSINode for each. One of `objects` with the same name takes its place later. */
export function withVolumeLimits(
  nodes: readonly Node[],
  objects: readonly KubernetesObject[],
): KubernetesObject[] {
  const drivers = strictestDrivers(objects);
  const isLimited = drivers.some(({ volumesMax }) => volumesMax !== undefined);
  const limits = nodes.map(
    ({ metadata }): CSINode => ({ kind: "CSINode", metadata: newMetadata(metadata.name), drivers }),
  );
  return [...nodes, ...(isLimited ? limits : [])];
}

/** Returns each driver with the lowest limit that it has on any node. */
export function strictestDrivers(objects: readonly KubernetesObject[]): CSINode["drivers"] {
  const all = objects.flatMap((object) => (object.kind === "CSINode" ? object.drivers : []));
  const limitOf = ({ volumesMax = Number.MAX_VALUE }: CSINode["drivers"][number]): number => volumesMax;
  return [...Map.groupBy(all, ({ name }) => name).values()].map((same) =>
    same.reduce((a, b) => (limitOf(b) < limitOf(a) ? b : a)),
  );
}
