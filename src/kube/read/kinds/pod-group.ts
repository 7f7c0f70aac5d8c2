/** Reads a PodGroup for gang scheduling (scheduling.x-k8s.io/v1alpha1, from scheduler-plugins). */
import type { PodGroup } from "../../api/gangs.ts";
import type { Field } from "../field.ts";
import { readMetadata } from "./metadata.ts";

export function readPodGroup(object: Field): PodGroup {
  const spec = object.at("spec");
  const timeout = spec.at("scheduleTimeoutSeconds");
  return {
    kind: "PodGroup",
    metadata: readMetadata(object, "namespaced"),
    minMember: spec.at("minMember").integer({ min: 1 }) ?? 1,
    ...(timeout.present ? { scheduleTimeoutSeconds: timeout.integer({ min: 1 }) ?? 1 } : {}),
  };
}
