/** Every sync of a Deployment, StatefulSet or DaemonSet says whether it made progress, or else what it waits for. */
import type { RolloutWait } from "../../base/metrics/wait-reasons.ts";
import type { DaemonSetRecord, DeploymentRecord, PodRecord, StatefulSetRecord } from "../store/records.ts";
import { isTerminating } from "./pods.ts";

export type RolloutRecord = DeploymentRecord | StatefulSetRecord | DaemonSetRecord;

export type SyncResult = "progress" | "complete" | SyncWait;

export interface SyncWait extends Omit<RolloutWait, "kind"> {
  /** The revision of the pods that it waits for. */
  readonly revision?: number;
}

/** Returns the wait for a pod that is missing or not available. */
export function waitForPod(owner: RolloutRecord, pod: PodRecord | undefined): SyncWait {
  if (pod === undefined) return { waitsFor: "creation" };
  if (isTerminating(pod)) return { waitsFor: "oldPods" };
  if (pod.ready) return { waitsFor: "minReadySeconds" };
  return { waitsFor: pod.revision === owner.revision ? "newPods" : "unreadyPods", revision: pod.revision };
}
