/** The options with which manifests are read. */

import type { KubernetesObject } from "../api/objects.ts";
import type { Field } from "./field.ts";
import type { NodeGroupReader } from "./node-groups.ts";
import type { PodConfiguration } from "./pod-configuration.ts";
import type { KnownProducts } from "./products.ts";
import type { SizeLimits } from "./size-limits.ts";

export interface ReadOptions {
  /** Usually `KNOWN_PRODUCTS` of src/products. */
  readonly products: KnownProducts;
  /** Set if no call between workloads is simulated, so that a mesh which routes only calls needs no warning. */
  readonly withoutCalls?: boolean;
  /** Set if the delayed replicas of stores are simulated, so that their resources need no warning. */
  readonly readsCopies?: boolean;
  /** Set if there are several clusters. Their compiler decides whether a replica cluster needs a warning. */
  readonly readsStandbys?: boolean;
  /** Whether an object without a reader needs no warning, because the compiler of scenarios reads it. */
  readonly isReadLater?: (object: Field, kind: string) => boolean;
  /**
   * Called for each object that has no effect on the simulation. By default, such objects are counted in one
   * warning.
   */
  readonly onUnknown?: (object: Field, kind: string) => void;
  /** Called for each field of a gang or queue that is not modelled. By default, it causes a warning. */
  readonly onUnmodelledField?: (field: Field, message: string) => void;
  /** Receives the objects that describe node groups, which are then not reported as ignored. */
  readonly nodeGroups?: NodeGroupReader;
  /** True if a Node without a status is ignored, instead of being read as a node without resources. */
  readonly skipsNodePatches?: boolean;
  /** Is offered each object that has no reader. If it returns true, the object is not reported as ignored. */
  readonly claims?: (object: Field, kind: string) => boolean;
  /** Called for each object that is kept, with the field that it was read from. */
  readonly onObject?: (object: KubernetesObject, field: Field) => void;
  /** True if a warning that stands for several occurrences lists them all in `omissions`. Finding their lines takes time. */
  readonly listsOmissions?: boolean;
  /** Collects the commands, variables and files of the workloads' containers. */
  readonly configuration?: PodConfiguration;
  /**
   * True if the pods are only scheduled once, without simulating the cluster over time. This suppresses the
   * warnings about features that are not simulated.
   */
  readonly schedulingOnly?: boolean;
  /**
   * True if the objects come from a running cluster. Violations of the API server's validation rules are then
   * only warnings.
   */
  readonly isSnapshot?: boolean;
  /**
   * True if the files are meant to be applied to a real cluster. A missing field that only a real cluster
   * needs, such as a container's image, then causes a warning.
   */
  readonly toApply?: boolean;
  /** Default: the limits of a simulation. */
  readonly sizeLimits?: SizeLimits;
  /** True if the API server has the HPAScaleToZero feature gate enabled. */
  readonly scaleToZero?: boolean;
}
