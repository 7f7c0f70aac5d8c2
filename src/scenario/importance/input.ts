/** What the importance of a Service is decided from. A check and a compiled scenario each fill it in. */
import type { KubernetesObject } from "../../kube/api/objects.ts";
import type { Field } from "../../kube/read/field.ts";
import type { PodConfiguration } from "../../kube/read/pod-configuration.ts";
import type { ServiceGraph } from "../evidence/service-graph.ts";
import type { WorkloadInput } from "../schema/workload.ts";

export interface ImportanceInput {
  readonly objects: readonly KubernetesObject[];
  /** Every manifest, including those of kinds that are not simulated, such as an OpenShift Route. */
  readonly manifests: readonly Field[];
  /** The manifest of each Service and workload, by its subject. */
  readonly fields: ReadonlyMap<string, Field>;
  /** It is absent if the settings of the containers are unknown. */
  readonly settings: { readonly configuration: PodConfiguration; readonly graph: ServiceGraph } | undefined;
  /** The entries of `workload.calls`. */
  readonly statedCalls: NonNullable<WorkloadInput["calls"]>;
  /** The workloads that each Service selects. */
  readonly backends: ReadonlyMap<string, readonly string[]>;
  /** The Services that have traffic. */
  readonly requested: readonly string[];
}
