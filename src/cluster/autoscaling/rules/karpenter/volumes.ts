/** What Karpenter derives from a pod's PersistentVolumeClaims (VolumeTopology and VolumeUsage in Karpenter). */
import { driverOf } from "../../../../kube/api/migrated-volumes.ts";
import type { PersistentVolumeClaim } from "../../../../kube/api/storage.ts";
import { LABEL_HOSTNAME } from "../../../../kube/api/well-known.ts";
import { claimNameOf, podVolumesOf, type VolumesView } from "../../../../policies/framework/volumes.ts";
import type { Amounts } from "./amounts.ts";
import type { PodState, PodVolumes } from "./types.ts";

const NO_VOLUMES: PodVolumes = { terms: [], drivers: new Map(), problem: undefined };

export function volumesOf(
  { namespace, name, spec }: Pick<PodState, "namespace" | "name" | "spec">,
  view: VolumesView | undefined,
): PodVolumes {
  if (view === undefined || spec.volumes.length === 0) return NO_VOLUMES;
  let { terms, problem } = NO_VOLUMES;
  const drivers = new Map<string, string>();
  for (const volume of podVolumesOf(spec)) {
    if (volume.kind === "disk") continue;
    const claimName = claimNameOf(volume, name);
    const claim = view.claim(namespace, claimName);
    const defect = defectOf(claim, view);
    if (defect !== undefined) problem ??= `its PersistentVolumeClaim ${claimName} ${defect}`;
    if (claim === undefined) continue;
    drivers.set(`${namespace}/${claimName}`, driverOfClaim(claim, view));
    terms = combined(terms, termsOf(claim, view));
  }
  return { terms, drivers, problem };
}

/** Returns the most volumes that the node can attach, by CSI driver. */
export function volumeLimitsOf(node: string, view: VolumesView | undefined): Amounts {
  const drivers = view?.csiNode(node)?.drivers ?? [];
  return Object.fromEntries(
    drivers.flatMap(({ name, volumesMax }) => (volumesMax === undefined ? [] : [[name, volumesMax]])),
  );
}

/** Whether a node with the `attached` volumes cannot take those of the pod as well (VolumeUsage.ExceedsLimits). */
export function exceedsVolumeLimits(
  limits: Amounts,
  attached: PodVolumes["drivers"],
  pod: PodState,
): boolean {
  const { drivers } = pod.volumes;
  if (drivers.size === 0) return false;
  const all = [...new Map([...attached, ...drivers]).values()];
  return Object.entries(limits).some(([driver, limit]) => all.filter((one) => one === driver).length > limit);
}

/** Returns why no new node would let a pod use the claim (ValidatePersistentVolumeClaims). */
function defectOf(claim: PersistentVolumeClaim | undefined, view: VolumesView): string | undefined {
  if (claim === undefined) return "does not exist";
  if (claim.metadata.deletionTimestamp !== undefined) return "is being deleted";
  if (claim.phase === "Lost") return "has lost its PersistentVolume";
  if (claim.spec.volumeName !== undefined) return undefined;
  const mode = view.storageClass(claim.spec.storageClassName ?? "")?.volumeBindingMode;
  return mode === "WaitForFirstConsumer"
    ? undefined
    : "is not bound, and has no StorageClass with the volumeBindingMode WaitForFirstConsumer";
}

function driverOfClaim({ spec }: PersistentVolumeClaim, view: VolumesView): string {
  if (spec.volumeName !== undefined) return view.volume(spec.volumeName)?.object.csi?.driver ?? "";
  return driverOf(view.storageClass(spec.storageClassName ?? "")?.provisioner ?? "");
}

/** Returns the node affinity of the claim's volume or, if it is not bound, its class's allowed topologies. */
function termsOf({ spec }: PersistentVolumeClaim, view: VolumesView): PodVolumes["terms"] {
  const bound = view.volume(spec.volumeName ?? "")?.object;
  if (bound === undefined) {
    const topologies = view.storageClass(spec.storageClassName ?? "")?.allowedTopologies ?? [];
    return topologies.map((term) => term.map((label) => ({ ...label, operator: "In" as const })));
  }
  // Karpenter disregards the host name of a local volume, although the pod cannot leave that node.
  return (bound.nodeAffinity ?? []).map(({ matchExpressions }) =>
    matchExpressions.filter(({ key }) => key !== LABEL_HOSTNAME || bound.csi !== undefined),
  );
}

/** Returns the alternatives that meet one entry of each list. An empty list is no restriction. */
function combined(a: PodVolumes["terms"], b: PodVolumes["terms"]): PodVolumes["terms"] {
  if (a.length === 0 || b.length === 0) return [...a, ...b];
  return a.flatMap((first) => b.map((second) => [...first, ...second]));
}
