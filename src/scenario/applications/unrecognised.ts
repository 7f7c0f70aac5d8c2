/** Finds the StatefulSets and data stores that may need a quorum or a primary although no profile recognises them. */

import { podSpecOf } from "../../kube/rules/workload-kinds.ts";
import { dataStoreKind } from "./data-stores.ts";
import type { FoundApplication } from "./detect.ts";
import { mayBeQuorum } from "./peers.ts";
import { anySign } from "./signs.ts";
import { hasImage, type Workload } from "./workloads.ts";

/** Applications that run as a StatefulSet although their replicas work on their own. */
const INDEPENDENT = `(^|/)${anySign(({ store }) => store?.hasIndependentReplicas && store.images)}$`;
const NAMED_MAX = 5;

/** Returns the assumption that is made for them, or undefined if there are none. */
export function describeUnrecognised(
  workloads: readonly Workload[],
  found: readonly FoundApplication[],
): string | undefined {
  const names = unrecognised(workloads, found)
    .filter((one) => one.replicas > 1 && holdsState(one))
    .map(({ namespace, object }) => `${namespace}/${object.metadata.name}`);
  if (names.length === 0) return undefined;
  return `any one pod of ${firstNames(names)} is enough (no profile applies; a quorum or a primary needs applications.rules)`;
}

/** Returns the workloads that show signs of a quorum, although no profile or rule says how they serve. */
export function suspectedQuorums(
  workloads: readonly Workload[],
  found: readonly FoundApplication[],
): Workload[] {
  return unrecognised(workloads, found).filter(
    (one) =>
      one.isStateful && mayBeQuorum(one.object.metadata.name, one.replicas, one.configuration().split("\n")),
  );
}

export function unrecognised(workloads: readonly Workload[], found: readonly FoundApplication[]): Workload[] {
  const known = new Set(found.flatMap(({ members }) => members.map(({ workload }) => workload)));
  return workloads.filter((one) => !known.has(one) && !hasImage(one, INDEPENDENT));
}

/** Lists the names for an assumption, which must stay short. */
export function firstNames(names: readonly string[]): string {
  const more = names.length > NAMED_MAX ? ` and ${names.length - NAMED_MAX} more` : "";
  return `${names.slice(0, NAMED_MAX).join(", ")}${more}`;
}

function holdsState({ isStateful, object }: Workload): boolean {
  const kind = dataStoreKind({ containers: podSpecOf(object)?.containers.slice(0, 1) ?? [] });
  return isStateful || kind === "database" || kind === "cache";
}
