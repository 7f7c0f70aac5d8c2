/** What the operators share that run groups of pods. */
import type { Field } from "../field.ts";
import { patched } from "./manifest.ts";

/** Keeps a group in one topology domain, and every other group out of it. */
export function withExclusivePlacement(
  template: Field,
  topologyKey: Field,
  label: string,
  group: string,
): unknown {
  if (!topologyKey.present) return template;
  const required = "requiredDuringSchedulingIgnoredDuringExecution";
  const withTerm = (kind: string, matchExpressions: readonly unknown[]): unknown => ({
    [required]: [
      ...template.in("spec", "affinity", kind, required).list(),
      { labelSelector: { matchExpressions }, topologyKey },
    ],
  });
  const affinity = {
    podAffinity: withTerm("podAffinity", [{ key: label, operator: "In", values: [group] }]),
    podAntiAffinity: withTerm("podAntiAffinity", [
      { key: label, operator: "Exists" },
      { key: label, operator: "NotIn", values: [group] },
    ]),
  };
  return patched(template, { spec: { affinity } });
}
