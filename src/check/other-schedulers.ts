/**
 * Handles the pods whose scheduler has no profile. They stay Pending, as they do in a cluster without that scheduler.
 * A snapshot in which the scheduler has placed a pod shows that it exists, so the default profile stands in for it.
 */
import type { KubernetesObject } from "../kube/api/objects.ts";
import { podSpecOf } from "../kube/rules/workload-kinds.ts";
import type { ProfileSpec } from "../policies/framework/profile-spec.ts";
import { DEFAULT_SCHEDULER_NAME, profileFor } from "../policies/profiles.ts";
import type { ScenarioFields } from "../scenario/schema/scenario.ts";

export type OtherSchedulers = ReadonlyMap<string, "standIn" | "missing">;

/** The pods among `evidence` show which schedulers run. */
export function otherSchedulersOf(
  objects: readonly KubernetesObject[],
  profiles: readonly ProfileSpec[],
  evidence: readonly KubernetesObject[],
): OtherSchedulers {
  const names = new Set(objects.flatMap((object) => podSpecOf(object)?.schedulerName ?? []));
  const isRunning = (name: string): boolean =>
    evidence.some((one) => one.kind === "Pod" && one.spec.nodeName && one.spec.schedulerName === name);
  return new Map(
    [...names]
      .filter((name) => profileFor(profiles, name) === undefined)
      .map((name) => [name, isRunning(name) ? "standIn" : "missing"]),
  );
}

export function standInProfiles(others: OtherSchedulers): ScenarioFields {
  const names = [...others].flatMap(([name, treatment]) => (treatment === "standIn" ? name : []));
  if (names.length === 0) return {};
  const configuration = {
    apiVersion: "kubescheduler.config.k8s.io/v1",
    kind: "KubeSchedulerConfiguration",
    profiles: [DEFAULT_SCHEDULER_NAME, ...names].map((schedulerName) => ({ schedulerName })),
  };
  return { controlPlane: { scheduler: { configuration } } };
}
