/** The Kubernetes releases whose scheduling rules are modelled. */
import type { KubernetesObject } from "./objects.ts";

/** From oldest to newest. */
export const KUBERNETES_VERSIONS = ["1.34", "1.35", "1.36"] as const;
export type KubernetesVersion = (typeof KUBERNETES_VERSIONS)[number];

/** The version of an input that names none. It never changes, so that such an input keeps its results. */
export const DEFAULT_KUBERNETES_VERSION: KubernetesVersion = "1.34";
export const NEWEST_KUBERNETES_VERSION: KubernetesVersion = "1.36";

export const KUBERNETES_VERSION_EXPECTED = `a modelled version of Kubernetes (${KUBERNETES_VERSIONS.join(", ")})`;

/** An undefined `version` is the default version. */
export function isAtLeast(version: KubernetesVersion | undefined, since: KubernetesVersion): boolean {
  return (
    KUBERNETES_VERSIONS.indexOf(version ?? DEFAULT_KUBERNETES_VERSION) >= KUBERNETES_VERSIONS.indexOf(since)
  );
}

/** Reads a version such as `1.36` or `v1.36.2-eks-1`. Returns undefined if that release is not modelled. */
export function parseKubernetesVersion(text: string): KubernetesVersion | undefined {
  const release = `1.${minorOf(text)}`;
  return KUBERNETES_VERSIONS.find((version) => version === release);
}

export interface ClusterVersion {
  /** The release that the cluster runs, such as `1.31`. */
  readonly release: string;
  /** The modelled version that is closest to it. */
  readonly modelled: KubernetesVersion;
}

/**
 * Returns the version of the newest kubelet, or undefined if no Node states one. The control plane is upgraded
 * before the nodes, so its version is at least this one.
 */
export function clusterVersionOf(objects: readonly KubernetesObject[]): ClusterVersion | undefined {
  let newest = -1;
  for (const object of objects)
    if (object.kind === "Node") newest = Math.max(newest, minorOf(object.kubeletVersion ?? ""));
  if (newest < 0) return undefined;
  const modelled = KUBERNETES_VERSIONS.findLast((version) => minorOf(version) <= newest);
  return { release: `1.${newest}`, modelled: modelled ?? KUBERNETES_VERSIONS[0] };
}

/** Returns -1 if the text is not a version. */
export function minorOf(text: string): number {
  return Number(/^v?1\.([0-9]{1,3})(?:$|[.+-])/.exec(text)?.[1] ?? -1);
}
