/** The settings of the kubelets, and the times that pods take to start and to stop. */
import type { Micros } from "../../base/units/time.ts";
import type { Variate } from "../../base/units/variate.ts";
import type { TopologyPolicy } from "../isolation/rules/cores.ts";

export interface KubeletModel {
  readonly leaseRenewUs: Micros;
  /** Each renewal interval is leaseRenewUs × (1 + leaseJitter × u), where u is uniform in [0, 1). */
  readonly leaseJitter: number;
  readonly statusPeriodUs: Micros;
  /** The client rate limit, in requests per second. */
  readonly clientQps: number;
  readonly clientBurst: number;
  /**
   * The durations of the stages of pod startup, in µs. The containers are running once the sandbox, image
   * pull and container stages have ended. From then, `relistUs` is the time until the kubelet notices the
   * containers, and `readinessUs` is the time until the application responds. These two times and the pod's
   * probes determine when the pod becomes Ready.
   */
  readonly start: {
    readonly sandboxUs: Variate;
    readonly imagePullUs: Variate;
    readonly containerUs: Variate;
    readonly relistUs: Variate;
    readonly readinessUs: Variate;
    /** The run time of an init container that has no entry in `initContainers`. */
    readonly initContainerUs: Variate;
  };
  /**
   * The run times of init containers in µs, by workload and container (`deployment/shop/web/migrate`);
   * undefined if none are set.
   */
  readonly initContainers?: ReadonlyMap<string, Variate>;
  /** The times of the workloads that have their own, by name (`deployment/shop/web`). */
  readonly timings?: ReadonlyMap<string, PodTimings>;
  /** For `--margins`: the applications that start from `fromUs` on take `byUs` longer to listen and to be Ready. */
  readonly slowerStart?: { readonly fromUs: Micros; readonly byUs: Micros };
  /** If undefined, an image pull always succeeds after `imagePullUs`. */
  readonly imagePulls?: ImagePullModel;
  /**
   * The total grace period of a graceful node shutdown; 0 disables it. The last part of it,
   * `shutdownGraceCriticalUs`, is reserved for critical pods.
   */
  readonly shutdownGraceUs: Micros;
  readonly shutdownGraceCriticalUs: Micros;
  /** The time from SIGTERM until the last container exits, in µs. It is capped at the pod's grace period. */
  readonly terminationUs: Variate;
  /** The time from power-on until the kubelet runs, in µs. */
  readonly bootUs: Variate;
  /**
   * The topologyManagerPolicy to use with the static CPU manager policy; undefined if no pod gets exclusive
   * cores.
   */
  readonly cores?: TopologyPolicy;
}

/** How nodes get the images that they lack. */
export interface ImagePullModel {
  /** The centres that host the registry or a mirror. A node needs to reach one of them. */
  readonly registries: readonly number[];
  /** The number of simultaneous pulls that a node allows. It is Infinity if there is no limit. */
  readonly parallelPullsMax: number;
  /** The number of simultaneous pulls that a node carries without slowing down. More pulls share that bandwidth. */
  readonly pullsAtFullSpeed: number;
  /** Whether the nodes that exist at the start have every image. */
  readonly isPrePulled: boolean;
}

/** How long the pods of a workload take to start and to stop. */
export interface PodTimings extends Pick<KubeletModel, "start" | "terminationUs"> {
  /** The time from the start of the containers until the pod is Ready, in µs. If set, it replaces the probes. */
  readonly readyUs?: Variate;
  /** The time from SIGTERM until the application closes its port, in µs. Without it, it serves until it exits. */
  readonly closeUs?: Variate;
}
