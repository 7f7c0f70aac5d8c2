/** Facts about a workload that explain why a trial harmed it. */
import type { PodRow } from "../../base/metrics/replication.ts";
import type { ConstrainedPod } from "../../cluster/results/placement.ts";
import { emptyPodSpec, type PodSpec } from "../../kube/api/pods.ts";
import type { ClaimSpec } from "../../kube/api/storage.ts";
import { isWorkload, podSpecOf, scaleTargetOf, subjectOf } from "../../kube/rules/workload-kinds.ts";
import type { Impact } from "../rules/rule.ts";
import { isHit } from "../trials/measure.ts";
import { startedAt, type TrialSetup } from "../trials/setup.ts";

export function specOf({ workloads }: TrialSetup, workload: string): PodSpec {
  const object = workloads.get(workload);
  return (object && podSpecOf(object)) ?? emptyPodSpec();
}

/** Returns the HorizontalPodAutoscaler that sets the workload's replicas. */
export function autoscalerOf({ objects }: TrialSetup, workload: string): string | undefined {
  const autoscaler = objects.get("HorizontalPodAutoscaler")?.find((one) => scaleTargetOf(one) === workload);
  return autoscaler && subjectOf(autoscaler);
}

export function templateOf(setup: TrialSetup, workload: string): ConstrainedPod {
  const object = setup.workloads.get(workload);
  const { namespace = "", labels = {} } = object?.metadata ?? {};
  return {
    namespace,
    labels: object && isWorkload(object) ? object.template.labels : labels,
    spec: specOf(setup, workload),
  };
}

/** The pods that are Ready without any failure. */
export function initialPods({ start }: TrialSetup, workload: string): PodRow[] {
  return (start.pods.get(workload) ?? []).filter(({ outcome }) => outcome === "Ready");
}

/** The pods that served when the trial began, and those among them that it took away. */
export function podsOf(
  { run, timed }: Impact,
  workloads: readonly string[],
): { all: PodRow[]; hit: PodRow[] } {
  const all = workloads.flatMap((workload) => startedAt(run.pods.get(workload), timed.fromUs));
  return { all, hit: all.filter((pod) => isHit(timed, pod)) };
}

export interface Claim {
  /** `persistentvolumeclaim/NAMESPACE/NAME`, or undefined if each pod has its own. */
  readonly shared?: string;
  readonly spec: ClaimSpec;
}

/** The persistent volumes of the workload's pods that attach to one node at a time. */
export function exclusiveClaims(setup: TrialSetup, workload: string): Claim[] {
  return claimsOf(setup, workload).filter(({ spec }) =>
    spec.accessModes.every((mode) => mode.startsWith("ReadWriteOnce")),
  );
}

function claimsOf(setup: TrialSetup, workload: string): Claim[] {
  const object = setup.workloads.get(workload);
  const namespace = object?.metadata.namespace;
  // The pods of an operator each have their own spec, which names that pod's own claim.
  const isPerPod = object !== undefined && "members" in object;
  return specOf(setup, workload).volumes.flatMap(({ claimName, volumeClaimTemplate }): Claim[] => {
    if (volumeClaimTemplate !== undefined) return [{ spec: volumeClaimTemplate.spec }];
    if (claimName === undefined) return [];
    const claim = setup.objects
      .get("PersistentVolumeClaim")
      ?.find(({ metadata }) => metadata.namespace === namespace && metadata.name === claimName);
    const shared = `persistentvolumeclaim/${namespace}/${claimName}`;
    return claim?.kind === "PersistentVolumeClaim"
      ? [{ ...(!isPerPod && { shared }), spec: claim.spec }]
      : [];
  });
}
