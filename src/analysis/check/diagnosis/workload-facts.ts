/** Facts about a workload that explain why a trial harmed it. */
import type { PodRow } from "../../../base/metrics/replication.js";
import { emptyPodSpec, type PodSpec } from "../../../kube/api/pods.js";
import type { ClaimSpec } from "../../../kube/api/storage.js";
import type { YamlPath } from "../../../kube/read/yaml-document.js";
import { daemonEligibility } from "../../../kube/rules/daemon-pods.js";
import { podSpecOf, scaleTargetOf } from "../../../kube/rules/workload-kinds.js";
import { compileRequiredNodeAffinity } from "../../../policies/framework/node-selector.js";
import type { TopologyNode } from "../../../topology/topology.js";
import type { Impact } from "../rules/rule.js";
import { isHit } from "../trials/measure.js";
import { startedAt, type TrialSetup } from "../trials/setup.js";

export const REPLICAS: YamlPath = ["spec", "replicas"];

/** Returns the path of a field of the workload's pod spec. */
export function podField(workload: string, ...below: readonly (string | number)[]): YamlPath {
  return [...(workload.startsWith("pod/") ? [] : ["spec", "template"]), "spec", ...below];
}

export function specOf({ workloads }: TrialSetup, workload: string): PodSpec {
  const object = workloads.get(workload);
  return (object && podSpecOf(object)) ?? emptyPodSpec();
}

export function isAutoscaled({ objects }: TrialSetup, workload: string): boolean {
  return objects.get("HorizontalPodAutoscaler")?.some((one) => scaleTargetOf(one) === workload) === true;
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

/** The nodes whose labels and taints admit the workload's pods. */
export function eligibleNodes(setup: TrialSetup, workload: string): TopologyNode[] {
  const spec = specOf(setup, workload);
  const matches = compileRequiredNodeAffinity(spec.nodeSelector, spec.affinity?.nodeAffinity);
  const allowed = claimsOf(setup, workload).flatMap(({ spec: { storageClassName } }) => {
    const storageClass = (setup.objects.get("StorageClass") ?? [])
      .filter((object) => object.kind === "StorageClass")
      .find((one) =>
        storageClassName === undefined ? one.isDefault : one.metadata.name === storageClassName,
      );
    return storageClass?.allowedTopologies.length ? [storageClass.allowedTopologies] : [];
  });
  const hasStorage = ({ labels }: TopologyNode): boolean =>
    allowed.every((terms) =>
      terms.some((term) => term.every(({ key, values }) => values.includes(labels[key] ?? ""))),
    );
  return setup.nodes.filter(
    (node) => daemonEligibility(spec, node, matches?.(node) ?? true).run && hasStorage(node),
  );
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
