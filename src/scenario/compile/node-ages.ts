/** How old the Karpenter nodes of a snapshot are at the start of a run, which decides when they expire. */
import type { Micros } from "../../base/units/time.ts";
import { timeUs } from "../../cluster/autoscaling/rules/karpenter/from-objects.ts";
import { LABEL_NODE_POOL } from "../../kube/api/karpenter.ts";
import type { KubernetesObject } from "../../kube/api/objects.ts";
import type { Topology } from "../../topology/topology.ts";

/** Without `startsAt`, the run starts at the latest time that a Node or a pod shows, since a snapshot has no date. */
export function nodeAgesUs(
  objects: readonly KubernetesObject[],
  { nodes }: Topology,
  startsAt: string | undefined,
): Map<number, Micros> {
  const createdUs = new Map<string, Micros>();
  let latestUs = 0;
  for (const object of objects) {
    const { name, labels, creationTimestamp } = object.metadata;
    if (object.kind === "Pod") latestUs = Math.max(latestUs, timeUs(object.status.startTime) ?? 0);
    const atUs = object.kind === "Node" && LABEL_NODE_POOL in labels ? timeUs(creationTimestamp) : undefined;
    if (atUs === undefined) continue;
    createdUs.set(name, atUs);
    latestUs = Math.max(latestUs, atUs);
  }
  const nowUs = timeUs(startsAt) ?? latestUs;
  return new Map(
    nodes.flatMap(({ id, name }) => {
      const atUs = createdUs.get(name);
      return atUs === undefined ? [] : [[id, Math.max(0, nowUs - atUs)]];
    }),
  );
}
