/**
 * Warns about fields of supported kinds that matter in a real cluster but are not simulated. Each warning
 * appears once and says what happens instead.
 */
import type { KubernetesObject } from "../api/objects.js";
import type { Field } from "./field.js";
import type { IgnoredObjects } from "./unmodelled.js";

interface UnmodelledField {
  readonly path: readonly string[];
  /**
   * Whether this value of the field needs a warning. It returns false if the simulation already behaves as
   * the value asks.
   */
  readonly matters: (value: unknown) => boolean;
  /** Describes what happens instead. It follows the field's name in the warning. */
  readonly effect: string;
}

const isNonEmptyList = (value: unknown): boolean => Array.isArray(value) && value.length > 0;
const isSet = (value: unknown): boolean => value !== undefined && value !== null && value !== "";

/** The pod fields that are not simulated. Their paths are relative to the pod spec. */
const POD_FIELDS: readonly UnmodelledField[] = [
  {
    path: ["readinessGates"],
    matters: isNonEmptyList,
    effect: "pods become Ready without waiting for the gates",
  },
  { path: ["activeDeadlineSeconds"], matters: isSet, effect: "pods may run past the deadline" },
  {
    path: ["resourceClaims"],
    matters: isNonEmptyList,
    effect: "pods are placed as if they claimed no device",
  },
];

const FIELDS_BY_KIND: Readonly<Partial<Record<KubernetesObject["kind"], readonly UnmodelledField[]>>> = {
  StatefulSet: [
    {
      path: ["ordinals", "start"],
      matters: (start) => isSet(start) && start !== 0,
      effect: "pods are numbered from 0",
    },
  ],
  Job: [
    {
      path: ["managedBy"],
      matters: (manager) => isSet(manager) && manager !== "kubernetes.io/job-controller",
      effect: "the built-in Job controller runs the Job",
    },
    {
      path: ["podFailurePolicy", "rules"],
      matters: (rules) => Array.isArray(rules) && rules.some((rule) => isSet(rule?.onExitCodes)),
      effect: "exit codes are ignored, and pods whose containers fail count against backoffLimit",
    },
    {
      path: ["successPolicy"],
      matters: isSet,
      effect: "the Job finishes only when it reaches all its completions",
    },
    { path: ["backoffLimitPerIndex"], matters: isSet, effect: "an index is retried until it succeeds" },
  ],
};

/**
 * Records a warning for each field of the object that is set but not simulated. `field` is the root of the
 * object.
 */
export function noteUnmodelledFields(
  kind: KubernetesObject["kind"],
  field: Field,
  ignored: IgnoredObjects,
): void {
  if (ignored.schedulingOnly) return;
  const spec = field.at("spec");
  const pod = kind === "Pod" ? spec : spec.in("template", "spec");
  for (const [parent, fields] of [[spec, FIELDS_BY_KIND[kind] ?? []] as const, [pod, POD_FIELDS] as const]) {
    for (const { path, matters, effect } of fields) {
      const found = parent.in(...path);
      if (matters(found.value)) ignored.note(found, `${path.join(".")} is not simulated: ${effect}`);
    }
  }
}
