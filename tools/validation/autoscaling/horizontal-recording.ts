/**
 * The file format (version 1) of recordings of the real HorizontalPodAutoscaler controller. Each file holds
 * the successive reconciliations of one HPA.
 */
import type { PodPhase } from "../../../src/kube/api/pods.ts";

export interface RecordedPod {
  readonly phase: PodPhase;
  /** The pod's start time in milliseconds, the unit of all timestamps in a recording. */
  readonly start?: number;
  readonly ready?: boolean;
  readonly readyAt?: number;
  readonly deleting?: boolean;
  readonly template?: number;
}

export interface RecordedTemplate {
  readonly containers: readonly { readonly name: string; readonly cpu?: number; readonly memory?: number }[];
  readonly podCpu?: number;
  readonly podMemory?: number;
}

type ByName<Value> = Readonly<Record<string, Value>>;

export interface RecordedPass {
  readonly t: number;
  readonly controllerRestart?: boolean;
  readonly hpaSpec?: unknown;
  readonly specReplicas: number;
  readonly statusReplicas: number;
  readonly pods?: ByName<RecordedPod | null>;
  /** Usage by pod, container and resource. */
  readonly usage?: ByName<ByName<{ readonly cpu?: number; readonly memory?: number }>>;
  readonly usageAt?: number;
  readonly usageWindow?: number;
  readonly usageError?: unknown;
  readonly podMetrics?: ByName<ByName<number>>;
  readonly objectMetrics?: ByName<number | null>;
  readonly externalMetrics?: ByName<readonly number[] | null>;
  readonly out: {
    readonly metrics?: readonly { readonly proposal: number | null }[];
    readonly recommended?: number;
    readonly stabilized?: number;
    readonly rateLimit?: number;
    readonly limited?: number;
    readonly desired: number;
    readonly rescaled: boolean;
    readonly statusDesired: number;
    readonly conditions: ByName<readonly [status: string, reason: string]>;
  };
}

export interface HorizontalRecording {
  readonly name: string;
  readonly family: string;
  readonly controllerFlags: {
    readonly downscaleStabilizationSeconds: number;
    readonly tolerance: number;
    readonly cpuInitializationPeriodSeconds: number;
    readonly initialReadinessDelaySeconds: number;
  };
  readonly featureGates?: { readonly HPAScaleToZero?: boolean };
  readonly secondHpaOnSamePods?: boolean;
  readonly hpaSpec: unknown;
  readonly podTemplates: readonly RecordedTemplate[];
  readonly steps: readonly RecordedPass[];
}
