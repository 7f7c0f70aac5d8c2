/** Fields of modelled kinds that would change a result and do not: named once each, with what happens instead. */
import type { KubernetesObject } from "../api/objects.js";
import type { Field } from "./field.js";
import type { LeftOut } from "./unmodelled.js";

interface UnmodelledField {
  readonly path: readonly string[];
  /** Other values are what Seatrial does anyway. */
  readonly matters: (value: unknown) => boolean;
  /** Behind the field's name. */
  readonly effect: string;
}

const isFilled = (value: unknown): boolean => Array.isArray(value) && value.length > 0;
const isGiven = (value: unknown): boolean => value !== undefined && value !== null && value !== "";

/** Below a pod's spec. */
const OF_PODS: readonly UnmodelledField[] = [
  { path: ["readinessGates"], matters: isFilled, effect: "pods are ready without them" },
  { path: ["activeDeadlineSeconds"], matters: isGiven, effect: "pods may run longer" },
  { path: ["resourceClaims"], matters: isFilled, effect: "pods are placed as if they claimed no device" },
];

const OF_KINDS: Readonly<Partial<Record<KubernetesObject["kind"], readonly UnmodelledField[]>>> = {
  StatefulSet: [
    {
      path: ["ordinals", "start"],
      matters: (start) => isGiven(start) && start !== 0,
      effect: "pods are numbered from 0",
    },
  ],
  Job: [
    {
      path: ["managedBy"],
      matters: (who) => isGiven(who) && who !== "kubernetes.io/job-controller",
      effect: "the Job controller runs the Job, too",
    },
    {
      path: ["podFailurePolicy", "rules"],
      matters: (rules) => Array.isArray(rules) && rules.some((rule) => isGiven(rule?.onExitCodes)),
      effect: "exit codes are not told apart, and pods that fail by themselves count against backoffLimit",
    },
    { path: ["successPolicy"], matters: isGiven, effect: "the Job ends when all completions are there" },
    { path: ["backoffLimitPerIndex"], matters: isGiven, effect: "an index is tried again until it succeeds" },
  ],
};

/** `field` is the object. */
export function noteUnmodelledFields(kind: KubernetesObject["kind"], field: Field, leftOut: LeftOut): void {
  if (leftOut.standsStill) return;
  const spec = field.at("spec");
  const pod = kind === "Pod" ? spec : spec.in("template", "spec");
  for (const [place, fields] of [[spec, OF_KINDS[kind] ?? []] as const, [pod, OF_PODS] as const]) {
    for (const { path, matters, effect } of fields) {
      const found = place.in(...path);
      if (matters(found.value)) leftOut.note(found, `${path.join(".")} is not simulated: ${effect}`);
    }
  }
}
