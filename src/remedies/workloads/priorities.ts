/** Remedies that rank a workload relative to the PriorityClasses that the manifests have. */
import { valueAt } from "../../base/units/plain-data.ts";
import { type Edit, keyOfManifest } from "../manifests/edits.ts";
import type { FixTarget } from "../manifests/targets.ts";
import { type Remedy, setMembers } from "./remedy.ts";

export interface WrittenClass {
  readonly name: string;
  readonly value: number;
  readonly mayPreempt: boolean;
}

/** The API server refuses a higher value for a class that is not its own. */
const USER_PRIORITY_MAX = 1_000_000_000;

/** A pod cannot preempt one of its own class. A class just above it leaves the order of all others as it is. */
export const aboveItsClass: Remedy = (target) => {
  const { source, paths, manifests } = target;
  const own = classOf(target);
  if (source === undefined || paths.pod === undefined) return undefined;
  if (!own?.mayPreempt || own.value >= USER_PRIORITY_MAX) return undefined;
  const [name, value] = [`${own.name}-large`, own.value + 1];
  const manifest = { apiVersion: "scheduling.k8s.io/v1", kind: "PriorityClass", metadata: { name }, value };
  const object = keyOfManifest(manifest);
  const existing = manifests.written.get(object);
  if (existing !== undefined && existing.manifest.value !== value) return undefined;
  const creation: Edit[] = existing ? [] : [{ op: "create", object, manifest, beside: source.key }];
  return {
    summary: `priorityClassName: ${name} (${value})`,
    topic: "priority",
    edits: [...setMembers(source, paths.pod, { priorityClassName: name }), ...creation],
    question: { text: `May these pods preempt the others of ${own.name}?` },
  };
};

/** Keeps the pods of this class from preempting the workload. A class that is not written, such as the system's, stays. */
export function atLeastClass({ name, value }: WrittenClass): Remedy {
  return (target) => {
    const { source, paths, workload } = target;
    const own = classOf(target)?.value ?? (workload.template.spec.priorityClassName ? Infinity : 0);
    if (source === undefined || paths.pod === undefined || own >= value) return undefined;
    return {
      summary: `priorityClassName: ${name} (${value})`,
      topic: "priority",
      edits: setMembers(source, paths.pod, { priorityClassName: name }),
      question: undefined,
    };
  };
}

/** Returns the class that the workload names, or else the default one. */
export function classOf({ workload, manifests }: FixTarget): WrittenClass | undefined {
  const { priorityClassName } = workload.template.spec;
  const [own] = manifests.written.all().flatMap(({ manifest }) => {
    const { kind, value, globalDefault, preemptionPolicy } = manifest;
    const name = valueAt(manifest, ["metadata", "name"]);
    const isOwn = priorityClassName === undefined ? globalDefault === true : name === priorityClassName;
    return kind === "PriorityClass" && isOwn && typeof name === "string" && typeof value === "number"
      ? { name, value, mayPreempt: preemptionPolicy !== "Never" }
      : [];
  });
  return own;
}
