/** A container, with its ports, resources, probes and hooks. */
import type { ResourceList } from "./metadata.ts";

export interface ContainerPort {
  readonly containerPort: number;
  readonly hostPort: number;
  readonly hostIP: string;
  readonly protocol: string;
  readonly name: string;
}

export interface ResourceRequirements {
  readonly requests: ResourceList;
  readonly limits: ResourceList;
}

/** The timing and thresholds of a probe. Its handler (HTTP, exec and so on) is not modelled. */
export interface Probe {
  readonly initialDelaySeconds: number;
  readonly periodSeconds: number;
  /** The probe fails if the response takes longer than this. */
  readonly timeoutSeconds: number;
  readonly successThreshold: number;
  readonly failureThreshold: number;
  /** For a liveness or startup probe: overrides the pod's grace period when the probe kills the container. */
  readonly terminationGracePeriodSeconds?: number;
  /** The port of an HTTP, TCP or gRPC probe, by number or name. A probe that runs a command has none. */
  readonly port?: number | string;
  /** Set for an HTTP probe, whose timing some cloud load balancers copy. */
  readonly isHttp?: true;
  readonly isTcp?: true;
}

/**
 * A preStop hook (corev1.LifecycleHandler). It runs before SIGTERM and counts against the pod's grace period.
 */
export type LifecycleHandler =
  | { readonly type: "sleep"; readonly seconds: number }
  | { readonly type: "exec"; readonly command: readonly string[] }
  | { readonly type: "httpGet"; readonly path: string };

/** Removes a `user:password@` before the registry. Such a reference is invalid, but the API server accepts it. */
export function withoutUserInfo(image: string): string {
  // No slash follows the `@` of a digest.
  return image.replace(/^.*@(?=[^@]*\/)/s, "");
}

export interface Container {
  readonly name: string;
  readonly image: string;
  /** If undefined, the API server's default applies, which depends on the image tag. */
  readonly imagePullPolicy?: "Always" | "IfNotPresent" | "Never";
  readonly resources: ResourceRequirements;
  readonly ports: readonly ContainerPort[];
  /** "Always" on an init container makes it a sidecar. */
  readonly restartPolicy?: "Always";
  /** Without a readiness probe, a container is ready as soon as it runs. */
  readonly readinessProbe?: Probe;
  readonly livenessProbe?: Probe;
  /** The other probes start only after this one has succeeded. */
  readonly startupProbe?: Probe;
  /**
   * The container's preStop hook (lifecycle.preStop). The function `preStopSeconds` estimates its duration.
   */
  readonly preStop?: LifecycleHandler;
}

/**
 * Returns whether the container's `imagePullPolicy` is Always. If the policy is not set, it defaults to
 * Always for an image with the tag `latest`, or with neither a tag nor a digest.
 */
export function pullsAlways({ image, imagePullPolicy }: Container): boolean {
  return imagePullPolicy === undefined ? isLatest(image) : imagePullPolicy === "Always";
}

/** Whether the image has the tag `latest`, or neither a tag nor a digest. */
export function isLatest(image: string): boolean {
  if (image.includes("@")) return false;
  const name = image.slice(image.lastIndexOf("/") + 1);
  return !name.includes(":") || name.endsWith(":latest");
}

/** Names the first container whose tag implies `imagePullPolicy: Always`, unless another one states that policy. */
export function impliedPullText(containers: readonly Container[]): string | undefined {
  const pulling = containers.filter(pullsAlways);
  const [first] = pulling;
  if (first === undefined || pulling.some(({ imagePullPolicy }) => imagePullPolicy !== undefined))
    return undefined;
  return `container ${first.name} has ${first.image.endsWith(":latest") ? "the tag latest" : "no tag"}`;
}
