/** `--fit`: how many more pods of a kind find a node, and where. */

import { BadInput, stopOnErrors } from "../../analysis/input/bad-input.js";
import type { PlacementCluster } from "../../analysis/snapshot/cluster.js";
import { withSamplePod } from "../../analysis/snapshot/expand.js";
import { type Headroom, headroomFor, nextPodOf } from "../../analysis/snapshot/headroom.js";
import { readObjects } from "../../analysis/snapshot/read.js";
import { whatIf } from "../../analysis/snapshot/what-if.js";
import { omitReasons } from "../../base/metrics/pending-reasons.js";
import type { KubernetesObject, Pod } from "../../kube/api/objects.js";
import { fileSource } from "../../kube/read/files.js";
import { closestOf, Problems } from "../../kube/read/problems.js";
import { isWorkload } from "../../kube/rules/workload-kinds.js";
import { headroomText } from "../../report/terminal/headroom.js";
import { EXIT } from "./exit.js";
import type { Terminal } from "./terminal.js";

/**
 * Prints the room for each of the pods by itself, beside everything that the cluster holds. `wanted`: files with a Pod or
 * a workload, or workloads of `objects`.
 */
export function tellHeadroom(
  cluster: PlacementCluster,
  objects: readonly KubernetesObject[],
  wanted: readonly string[],
  { output }: { readonly output: string },
  terminal: Terminal,
): number {
  const found = wanted.flatMap((argument) => podsFor(argument, cluster, objects));
  const headrooms = found.map((pod) => headroomFor(cluster, pod));
  terminal.out(output === "json" ? jsonOf(headrooms) : headroomText(headrooms));
  return EXIT.fine;
}

function jsonOf(headrooms: readonly Headroom[]): string {
  const headroom = headrooms.map((one) => ({ ...one, nodes: Object.fromEntries(one.nodes) }));
  return JSON.stringify({ headroom }, omitReasons, 2);
}

function podsFor(argument: string, cluster: PlacementCluster, objects: readonly KubernetesObject[]): Pod[] {
  const own = nextPodOf(cluster.pods, objects, argument);
  if (own !== undefined) return [own];
  const files = fileSource();
  if (files.readFile(argument) === undefined && files.list(argument) === undefined) {
    throw unknown(argument, objects);
  }
  const problems = new Problems();
  const { objects: read } = readObjects([argument], files, problems);
  stopOnErrors(problems);
  // One replica says how the others look; names that are taken do not matter here.
  const single = read.map(withSamplePod);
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

function unknown(argument: string, objects: readonly KubernetesObject[]): BadInput {
  const names = objects.filter(isWorkload).map(({ metadata }) => `${metadata.namespace}/${metadata.name}`);
  const suggestion = closestOf(argument, names);
  const hint = suggestion === undefined ? "" : `; did you mean "${suggestion}"?`;
  return new BadInput([
    `--fit: expected a manifest, or a workload with pods as namespace/name, got "${argument}"${hint}`,
  ]);
}
