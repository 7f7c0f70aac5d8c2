/** Changes to apply to a snapshot before it is queried. The names are those of the command-line flags. */

import { stopOrWarn, type Warn } from "../../experiments/input/bad-input.ts";
import { Problems } from "../../kube/read/problems.ts";
import { type ChangedSnapshot, likeRunningPods, whatIf } from "../../placement/what-if.ts";
import type { OpenedSnapshot } from "./scenario-snapshot.ts";

export interface ChangeOptions {
  /** Manifests to apply. */
  readonly add?: readonly string[];
  readonly addNodes?: number;
  /** The name of an existing node. The nodes that `addNodes` adds are copies of it. */
  readonly like?: string;
  readonly drain?: readonly string[];
  /** The names of zones whose nodes are treated as failed. */
  readonly withoutCentre?: readonly string[];
  /** true: the Node objects of the lost zones are deleted rather than left unreachable. */
  readonly nodesDeleted?: boolean;
}

export function hasChanges({ add, addNodes, drain, withoutCentre }: ChangeOptions): boolean {
  return (add ?? drain ?? withoutCentre) !== undefined || addNodes !== undefined;
}

/** The snapshot after the changes. Throws {@link BadInput} if they are invalid. */
export function changedSnapshot(
  { snapshot, added }: OpenedSnapshot,
  options: ChangeOptions,
  warn: Warn,
): ChangedSnapshot {
  const problems = new Problems();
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
  const add = likeRunningPods(added.objects, snapshot.objects, problems);
  const changes = { ...addNodes, drain, withoutZones: withoutCentre, nodesDeleted, add };
  const changed = whatIf(snapshot.objects, changes, problems);
  stopOrWarn(problems, warn);
  return changed;
}
