import type { Canary } from "../api/gateways.ts";
import type { Labels } from "../api/metadata.ts";
import type { Field } from "./field.ts";
import type { UnmodelledField } from "./unmodelled-field.ts";

/** What the annotations of one ingress controller mean. They are read on every Ingress, whatever its class. */
export interface IngressDialect {
  /** Whether the annotations make this path a regular expression. */
  isPattern(path: string, annotations: Labels): boolean;
  /** Returns undefined unless the Ingress takes a part of the requests of another one. It reports values that are ignored. */
  canaryOf(annotations: Labels, annotationsField: Field): Canary | undefined;
  /** The annotations that decide whether requests succeed, but are not simulated. Each path has only the key. */
  readonly unmodelledAnnotations: readonly UnmodelledField[];
}
