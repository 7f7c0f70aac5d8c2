/** Options that change a snapshot before it is asked about: nodes that come, go or are drained, and manifests. */
import type { Command } from "commander";
import { type Aftermath, whatIf } from "../../analysis/snapshot/what-if.js";
import type { KubernetesObject } from "../../kube/api/objects.js";
import type { Problems } from "../../kube/read/problems.js";
import { collect, wholeNumber } from "./options.js";

export interface DoingsOptions {
  readonly add?: readonly string[];
  readonly addNodes?: number;
  readonly like?: string;
  readonly drain?: readonly string[];
  readonly withoutCentre?: readonly string[];
  readonly nodesDeleted?: boolean;
}

export function addDoingsOptions(command: Command): Command {
  return command
    .option("--add <path...>", "apply manifests: files, folders; workloads become their pods")
    .addOption(wholeNumber("--add-nodes <n>", "so many nodes more, like the one of --like", 1))
    .option("--like <node>", "the node that new ones are like")
    .option("--drain <node>", "cordon the node, its pods look for another (repeatable)", collect)
    .option(
      "--without-centre <zone>",
      "a zone is lost: its nodes stay listed, unreachable (repeatable; also --without-zone)",
      collect,
    )
    .option("--nodes-deleted", "with --without-centre: its Node objects are deleted, as clouds do");
}

/** Does any of them ask for a change? */
export function areAsked({ add, addNodes, drain, withoutCentre }: DoingsOptions): boolean {
  return (add ?? drain ?? withoutCentre) !== undefined || addNodes !== undefined;
}

/** The snapshot after the changes; what does not fit together goes to `problems`. `add`: what `--add` names. */
export function afterDoings(
  objects: readonly KubernetesObject[],
  add: readonly KubernetesObject[],
  options: DoingsOptions,
  problems: Problems,
): Aftermath {
  const { addNodes: count, like, drain = [], withoutCentre = [], nodesDeleted = false } = options;
  if ((count === undefined) !== (like === undefined)) {
    problems.addFileError(
      count === undefined ? "--like" : "--add-nodes",
      "expected both --add-nodes N and --like NODE",
    );
  }
  if (nodesDeleted && withoutCentre.length === 0) {
    problems.addFileError("--nodes-deleted", "expected --without-centre ZONE with it");
  }
  const addNodes = count !== undefined && like !== undefined ? { addNodes: { count, like } } : {};
  const doings = { ...addNodes, drain, withoutZones: withoutCentre, nodesDeleted, add };
  return whatIf(objects, doings, problems);
}
