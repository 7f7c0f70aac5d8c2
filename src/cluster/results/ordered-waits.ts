/**
 * Finds the pod that a StatefulSet with `podManagementPolicy: OrderedReady` did not create while requests failed. Its
 * controller creates a pod only while all pods with lower ordinals are Ready. If db-0 is lost with its node, and db-2 is deleted
 * later, db-2 therefore stays away until that node returns.
 */
import type { CauseFacts } from "../../base/metrics/cause-facts.ts";
import type { CauseRow } from "../../base/metrics/causes.ts";
import type { KubernetesObject } from "../../kube/api/objects.ts";
import type { PodRecord } from "../store/records.ts";
import { REPORT_MIN_US } from "./waiting-owners.ts";

/** `pods` are all those that the row's object has had, and `lostNodes` those of the row's failure. */
export function orderedWaitFacts(
  { fromUs, untilUs, effect }: CauseRow,
  workload: KubernetesObject | undefined,
  pods: () => readonly PodRecord[],
  lostNodes: ReadonlySet<number> | undefined,
): Pick<CauseFacts, "orderedWait"> {
  if (workload?.kind !== "StatefulSet" || workload.podManagementPolicy === "Parallel") return {};
  if (effect === "deadEndpoint" || untilUs - fromUs < REPORT_MIN_US) return {};
  const atUs = (fromUs + untilUs) / 2;
  const created = pods().filter(({ createdUs }) => createdUs <= atUs);
  const existing = created.filter(({ removed, endedUs }) => !removed || endedUs > atUs);
  const isUnready = ({ readyUs, deletingUs, node }: PodRecord): boolean =>
    readyUs < 0 || readyUs > atUs || (deletingUs >= 0 && deletingUs <= atUs) || lostNodes?.has(node) === true;
  const [blocker] = existing.filter(isUnready).sort((a, b) => a.ordinal - b.ordinal);
  if (blocker === undefined) return {};
  const missing = created.find(
    ({ ordinal }) =>
      ordinal > blocker.ordinal &&
      ordinal < workload.replicas &&
      !existing.some((pod) => pod.ordinal === ordinal),
  );
  return missing === undefined ? {} : { orderedWait: { pod: missing.name, waitsFor: blocker.name } };
}
