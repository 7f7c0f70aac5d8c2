/** The format of recorded device allocations: one small cluster, and pods that were created and removed one at a time. */
import type { KubernetesVersion } from "../../../src/kube/api/version.ts";
import { isObject, type Json, UnreadableRecording } from "../decisions/recording.ts";
import { recordedVersion } from "../running-scheduler/recording.ts";

export interface DeviceRecording {
  readonly kubernetesVersion: KubernetesVersion;
  /** Namespaces, Nodes, DeviceClasses and ResourceSlices, which never change. */
  readonly objects: readonly Json[];
  readonly steps: readonly (RecordedAttempt | RecordedRemoval)[];
}

/** The state of a pod's claims after a step, by the entry of `spec.resourceClaims`. */
export type RecordedClaims = Readonly<
  Record<string, { readonly name: string; readonly allocation?: Json; readonly deleted?: boolean }>
>;

/** A pod that was not bound was deleted before the next step, together with its victims. */
export interface RecordedAttempt {
  /** Claims and templates that were created before the pod. */
  readonly create?: readonly Json[];
  readonly pod: Json;
  readonly outcome: {
    readonly node?: string;
    readonly reason?: "Unschedulable" | "SchedulerError";
    readonly message?: string;
    readonly nominated?: string;
    readonly victims?: readonly string[];
    readonly scores?: Readonly<Record<string, Readonly<Record<string, number>>>>;
    /** The reason for each node that only DynamicResources rejected. */
    readonly refusedByDevices?: Readonly<Record<string, string>>;
    readonly claims?: RecordedClaims;
  };
}

/** A pod, given as `namespace/name`, that was deleted or has finished. */
export interface RecordedRemoval {
  readonly delete?: string;
  readonly finish?: string;
  readonly claims?: RecordedClaims;
}

/** Returns undefined if the data is another kind of recording. Throws {@link UnreadableRecording}. */
export function deviceRecordingOf({ kubernetes, objects, steps }: Json): DeviceRecording | undefined {
  if (!Array.isArray(objects) || !objects.every(isObject) || !Array.isArray(steps)) return undefined;
  if (
    kubernetes === undefined ||
    !objects.some(({ kind }) => kind === "DeviceClass" || kind === "ResourceSlice")
  )
    return undefined;
  for (const [index, step] of steps.entries()) {
    const isAttempt = isObject(step) && isObject(step.pod) && isObject(step.outcome);
    if (isAttempt || (isObject(step) && typeof (step.delete ?? step.finish) === "string")) continue;
    throw new UnreadableRecording(
      `steps[${index}]: expected a pod with its outcome, or a pod that is deleted or finishes`,
    );
  }
  return {
    kubernetesVersion: recordedVersion(kubernetes),
    objects,
    steps: steps as DeviceRecording["steps"],
  };
}
