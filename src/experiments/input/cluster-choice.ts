/** Applies `--cluster`, with which a command that answers for one cluster is told which. */
import { type ClusterModel, clustersOf } from "../../cluster/model/clusters.ts";
import type { Model } from "../../cluster/model/model.ts";
import { BadInput, unknownName } from "./bad-input.ts";

/** The name may be left out only if the scenario has one cluster. */
export function chosenCluster(model: Model, name: string | undefined): ClusterModel {
  const clusters = clustersOf(model);
  const names = clusters.map((one) => one.name);
  const chosen = clusters.find((one) => (name === undefined ? clusters.length === 1 : one.name === name));
  if (chosen !== undefined) return chosen;
  if (name !== undefined) throw unknownName("--cluster", "a cluster of the scenario", name, names);
  throw new BadInput([
    `--cluster: expected one of ${names.join(", ")}, because this command answers for one cluster`,
  ]);
}
