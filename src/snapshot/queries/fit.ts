/** Counts how many more pods of a kind fit into a cluster, and where. */

import { BadInput, stopOnErrors, unknownName } from "../../experiments/input/bad-input.ts";
import type { KubernetesObject } from "../../kube/api/objects.ts";
import type { Pod } from "../../kube/api/pods.ts";
import { fileSource } from "../../kube/read/files.ts";
import { Problems } from "../../kube/read/problems.ts";
import type { PlacementCluster } from "../../placement/cluster.ts";
import { withSamplePod } from "../../placement/expand.ts";
import { likeRunningPods, whatIf } from "../../placement/what-if.ts";
import { type Headroom, headroomFor, nextPods } from "../headroom.ts";
import { readObjects } from "../read.ts";

/**
 * Counts how many more copies of each wanted pod fit into the cluster. The counts are independent: each
 * starts from the cluster's current state. An entry of `wanted` is the name of a workload in `objects`, or
 * the path of a file with a Pod or a workload.
 */
export function headroomOfPods(
  cluster: PlacementCluster,
  objects: readonly KubernetesObject[],
  wanted: readonly string[],
): Headroom[] {
  return wanted
    .flatMap((argument) => podsFor(argument, cluster, objects))
    .map((pod) => headroomFor(cluster, pod));
}

function podsFor(argument: string, cluster: PlacementCluster, objects: readonly KubernetesObject[]): Pod[] {
  const workloads = nextPods(cluster.pods, objects);
  const own = workloads.get(argument.toLowerCase());
  if (own !== undefined) return [own];
  const files = fileSource();
  if (files.readFile(argument) === undefined && files.list(argument) === undefined) {
    const expected = "a manifest, or a workload with pods as namespace/name";
    throw unknownName("--fit", expected, argument, workloads.keys());
  }
  const problems = new Problems();
  const { objects: read } = readObjects([argument], files, problems);
  stopOnErrors(problems);
  // Expand each workload to a sample pod, which serves as the template for the copies. The cluster's existing
  // pods are left out of the expansion, so that their names cannot collide with the sample's.
  const single = likeRunningPods(read, objects, problems).map(withSamplePod);
  const others = objects.filter(({ kind }) => kind !== "Pod");
  const { added, objects: after } = whatIf(others, { add: single }, problems);
  stopOnErrors(problems);
  const pods = after.filter(
    (object): object is Pod =>
      object.kind === "Pod" && added.has(`${object.metadata.namespace}/${object.metadata.name}`),
  );
  if (pods.length === 0)
    throw new BadInput([`--fit: expected a file with a Pod or a workload, got "${argument}"`]);
  const kinds = new Map(pods.map((pod) => [pod.metadata.ownerReferences[0]?.name ?? pod.metadata.name, pod]));
  return [...kinds.values()];
}
