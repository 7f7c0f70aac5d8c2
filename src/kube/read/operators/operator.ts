/** The interface between the manifest reader and the files that each describe one operator. */
import type { Field } from "../field.ts";
import type { FieldPaths } from "./field-paths.ts";
import type { Manifest, Mapping } from "./manifest.ts";

export interface Operator {
  readonly group: string;
  readonly kind: string;
  /** Resources are expanded in ascending rank, which orders their workloads. One that changes others' workloads comes last. */
  readonly rank: number;
  /** The name of the resource in the API, if that is not the usual plural of its kind. */
  readonly plural?: string;
  /** The label by which its pods name their resource, if that does not own them. */
  readonly nameLabel?: string;
  /** Other kinds of the group that `expand` reads. */
  readonly reads?: readonly string[];
  /**
   * Set if some of these belong to one resource, whose name they have in `label`. Without that resource they get a warning,
   * with the effect that is listed for their kind.
   */
  readonly parts?: { readonly label: string; readonly effects: Readonly<Record<string, string>> };
  /** What the expansion takes for granted, as a phrase for the list of assumptions. */
  readonly assumes?: string;
  /** Whether its pod templates are complete, so that the API server's validation applies to them unchanged. */
  readonly hasFullTemplates?: true;
  /** Set if it creates no pods but acts on another workload, as an autoscaler does. A repository often keeps the two apart. */
  readonly isCompanion?: true;
  /** Set if it creates Jobs. Kueue admits these together, whereas the simulation admits each on its own. */
  readonly createsJobs?: true;
  /**
   * Set if the preStop hook of its pods waits until the quorum can spare them, which the simulation lacks. A snapshot keeps
   * no commands, so such pods are also known by their labels.
   */
  readonly quorumHook?: { readonly command: string; readonly labels: Readonly<Record<string, string>> };
  /** The fields that `expand` reads and a reduced copy must keep, besides those in reduce/allowed-fields.ts. */
  readonly fields?: {
    /** Lines of names, separated by spaces, of the fields that hold text. */
    readonly text?: readonly string[];
    /** Those that hold a number, a switch or more fields. */
    readonly other?: readonly string[];
    /** For free-form configuration, the settings that are read. */
    readonly closed?: Readonly<Record<string, string>>;
    /** For a `key` or a `parent.key` that can hold any text, the values that are read. All others are dropped. */
    readonly values?: Readonly<Record<string, RegExp>>;
  };
  /** Returns the fields that a fix may edit for a workload of the resource `name`. Without it, a fix edits none. */
  paths?(workload: string, name: string, resource: Mapping): FieldPaths;
  /** What a fix that adds pods does not achieve by itself, in full sentences. */
  readonly afterScaling?: string;
  /** Set if the resource becomes a HorizontalPodAutoscaler for the workload in its `spec.scaleTargetRef`. */
  readonly autoscalerLimits?: AutoscalerLimits;
  /** Returns the objects that the operator creates for a custom resource, without their namespace. */
  expand(resource: CustomResource, context: ExpansionContext): Manifest[];
}

/** The fields of `spec` with which a fix raises the limits of an autoscaler. */
export interface AutoscalerLimits {
  readonly min: string;
  readonly max: string;
  /** Set if the minimum can be 0, and is so by default. */
  readonly scalesToZero?: true;
}

export interface CustomResource {
  readonly name: string;
  readonly namespace: string;
  readonly metadata: Field;
  readonly spec: Field;
}

export interface ExpansionContext {
  /** As in `ReadOptions`. */
  readonly readsCopies: boolean;
  readonly readsStandbys: boolean;
  /** Returns the manifests of a kind in the resource's namespace, or in all namespaces. */
  all(kind: string, scope?: "cluster"): Field[];
  /** Returns a built-in object of the resource's namespace. */
  find(kind: string, name: string): Field | undefined;
  /** Patches a built-in object of the resource's namespace, if it exists. */
  patch(kind: string, name: string, patch: Mapping): void;
  /** Warns that a field is not simulated. `effect` says what happens instead. */
  warn(field: Field, what: string, effect: string): void;
}

/** Returns the value of the annotation that marks the workloads which stand in for an operator's. */
export function operatorId({ kind, group }: Operator): string {
  return `${kind}.${group}`;
}
