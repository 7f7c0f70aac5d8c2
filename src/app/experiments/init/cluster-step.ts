/**
 * Works out the two commands that replace the guessed nodes and StorageClasses of a scenario with the real ones.
 *
 * The user may have edited the first scenario by then, and a shell's `>` replaces any file. Both commands therefore write to
 * paths that do not exist yet. For example, `seatrial init . --out study` is followed by:
 *
 *     kubectl get nodes,storageclasses -o yaml > study/real-cluster.yaml
 *     seatrial init . study/real-cluster.yaml --out study/real-cluster
 */
import { posix } from "node:path";
import { isTaken } from "../../../experiments/input/files.ts";
import { isOfCluster } from "../../../kube/read/manifests.ts";
import { assumedStorage } from "../../../kube/read/storage.ts";
import { normalised } from "../../../repository/discovery/scan.ts";
import type { ClusterFacts } from "../../../scenario/init/facts.ts";
import { withoutCredentials } from "./given-values.ts";
import type { InitSourceOptions } from "./sources.ts";

export interface ClusterStep {
  /** The resources to ask `kubectl get` for. */
  readonly resources: readonly ("nodes" | "storageclasses")[];
  /** The file for its output. */
  readonly file: string;
  /** The arguments of the `seatrial` command that takes this file beside the same input. */
  readonly args: readonly string[];
}

interface FirstOptions extends InitSourceOptions {
  readonly out: string;
  readonly strict: boolean;
}

const NAME = "real-cluster";

/** Returns nothing if the cluster has nothing to add. `paths` and the options are those that gave the facts. */
export function clusterStepFor(
  facts: ClusterFacts,
  paths: readonly string[],
  { out, strict, values = [], set = [], environment }: FirstOptions,
): ClusterStep | undefined {
  const resources = guessedResources(facts);
  if (resources.length === 0) return undefined;
  const folder = freeFolderIn(normalised(out));
  const file = `${folder}.yaml`;
  const args = [
    "init",
    ...(paths.length === 0 ? ["."] : paths),
    file,
    ...(environment === undefined ? [] : ["--environment", environment]),
    ...values.flatMap((path) => ["--values", path]),
    ...withoutCredentials(set).flatMap((assignments) => ["--set", assignments]),
    ...(strict ? ["--strict"] : []),
    "--out",
    folder,
  ];
  return { resources, file, args };
}

function guessedResources({ objects, knowsNodes }: ClusterFacts): ClusterStep["resources"] {
  // A class that is still unknown after the cluster was asked does not exist there, and asking again would not help.
  const wasAsked = objects.some(
    (object) => (object.kind === "Node" || object.kind === "StorageClass") && isOfCluster(object),
  );
  if (!knowsNodes) return wasAsked ? ["nodes"] : ["nodes", "storageclasses"];
  const lacksClass = assumedStorage(objects).some(({ kind }) => kind === "StorageClass");
  return lacksClass && !wasAsked ? ["storageclasses"] : [];
}

/** Returns a path for which neither the folder nor its YAML file exists. */
function freeFolderIn(out: string): string {
  for (let number = 1; ; number++) {
    const folder = posix.join(out, number === 1 ? NAME : `${NAME}-${number}`);
    if (!isTaken(folder) && !isTaken(`${folder}.yaml`)) return folder;
  }
}
