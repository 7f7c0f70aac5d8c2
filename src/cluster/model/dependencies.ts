/** Dependencies that the manifests show, but that the simulation leaves out. */

import type { MissingObject } from "../../base/problem.ts";
import type { SimplificationName } from "../../base/simplification-names.ts";
import type { Micros } from "../../base/units/time.ts";
import type { WarningKind } from "../../base/warnings.ts";

/** What a run must lose to break a dependency. */
export type Needed =
  /** It is broken from the start. */
  | { readonly kind: "absent" }
  | { readonly kind: "node"; readonly name: string }
  /** It breaks when all these nodes are lost. */
  | { readonly kind: "someNode"; readonly names: readonly string[] }
  /** It breaks when etcd has no leader for longer than this. */
  | { readonly kind: "quorum"; readonly toleratedUs: Micros }
  /** It breaks when a drain or a rollout stops one of its pods. */
  | { readonly kind: "noTermination"; readonly workload: string }
  /** It breaks when a node autoscaler adds a node. */
  | { readonly kind: "noScaleUp" }
  /** Without `centre`, the input does not say which one it is. */
  | { readonly kind: "centre"; readonly centre?: number | undefined }
  /** `somePod` breaks when all their pods are lost, and `everyPod` when the node of one of them vanishes. */
  | { readonly kind: "somePod" | "everyPod"; readonly workloads: readonly string[] };

export interface HiddenDependency {
  /** The simplification that reports it. */
  readonly name: SimplificationName;
  /** The dependent workloads. `cluster` stands for all. */
  readonly users: readonly string[];
  readonly needs: Needed;
  /** Set if only new pods need it. */
  readonly isForStart?: true;
  /** Continues "This assumes that", without a full stop. */
  readonly text: string;
  /** Continues "unless". It is set if a scenario can simulate the dependency. */
  readonly worse?: string;
  /** For a call: the Service as `namespace/name`, and the fraction of the requests that make it. */
  readonly call?: { readonly to: string; readonly fraction?: number };
  /** Set if inferred calls form a cycle. It lists the workloads with users from which a shortest chain leads through this call. */
  readonly inChainsOf?: readonly string[];
  /** Set if it is the address of the API. */
  readonly isApi?: true;
}

/** A warning about the input that can decide some objectives (base/warnings.ts). Shards store it. */
export interface InputDoubt {
  readonly warning: WarningKind;
  /** The workloads or Services that it is about, or `cluster` for all. */
  readonly subjects: readonly string[];
  /** Continues "This assumes that", without a full stop. */
  readonly assumes: string;
  /** What the cluster lacks, such as "Secret shop/db". */
  readonly lacks?: string;
  /** The objects that `lacks` names, if pods need them. */
  readonly missing?: readonly MissingObject[];
  /** The cloud provider of a load balancer that is not simulated. */
  readonly provider?: string;
  /** Set if it is about one of several clusters. */
  readonly cluster?: { readonly name: string; readonly centres: readonly number[] };
}
