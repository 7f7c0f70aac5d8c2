/**
 * Makes the objects of an incomplete cluster dump consistent. A dump often has pods but not their
 * controllers, volumes or nodes. Without the missing objects, a Deployment would create all its pods a second
 * time, and the pods of an absent controller would never be replaced.
 */

import { counted } from "../../../base/text-table.ts";
import type { KubernetesObject } from "../../api/objects.ts";
import type { Pod } from "../../api/pods.ts";
import { ANNOTATION_SNAPSHOT_TEMPLATE, TEMPLATE_EDITED } from "../../api/well-known.ts";
import { controllerOf, missingControllers } from "./controllers.ts";
import { missingVolumes } from "./volumes.ts";
import { withoutPodsOf } from "./workloads.ts";

export interface CompletedSnapshot {
  readonly objects: readonly KubernetesObject[];
  /** The workloads whose pods were left out, because their template was edited after the snapshot. */
  readonly edited: readonly KubernetesObject[];
  /** What was missing and what is assumed instead. */
  readonly warnings: readonly string[];
}

/**
 * Adds stand-ins for the controllers and volumes that pods refer to, and takes pods off nodes that do not
 * exist. `isOtherNode` tells whether a node exists although it has no Node object. Plain manifests are
 * returned unchanged.
 */
export function completeSnapshot(
  objects: readonly KubernetesObject[],
  isOtherNode: (name: string) => boolean = () => false,
): CompletedSnapshot {
  const nodes = new Set(objects.flatMap(({ kind, metadata }) => (kind === "Node" ? [metadata.name] : [])));
  const controllers = missingControllers(objects);
  const volumes = missingVolumes(objects);
  let displaced = 0;
  const kept = objects.flatMap((object): KubernetesObject[] => {
    const node = object.kind === "Pod" ? object.spec.nodeName : undefined;
    if (object.kind !== "Pod" || node === undefined || nodes.has(node) || isOtherNode(node)) return [object];
    const isOwned = controllerOf(object.metadata) !== undefined;
    if (!isOwned && object.status.phase !== "Running") return [object];
    displaced++;
    return isOwned ? [] : [unbound(object)];
  });
  const warnings = [...controllers.warnings, ...volumes.warnings];
  if (displaced > 0) {
    warnings.push(
      `the nodes of ${counted(displaced, "pod")} are not in the manifests, so the scheduler places those pods anew`,
    );
  }
  const all = [...kept.map(controllers.adopt), ...controllers.added, ...volumes.added];
  const edited = objects.filter(isEdited);
  return { objects: edited.length === 0 ? all : withoutPodsOf(all, isEdited), edited, warnings };
}

export function isEdited({ metadata }: KubernetesObject): boolean {
  return metadata.annotations[ANNOTATION_SNAPSHOT_TEMPLATE] === TEMPLATE_EDITED;
}

function unbound(pod: Pod): Pod {
  const { nodeName: _, ...spec } = pod.spec;
  return { ...pod, spec, status: { phase: "Pending", ready: false } };
}
