/** Validation rules for `spec.isolation` that go beyond the schema but need only the scenario file itself. */
import type { YamlPath } from "../kube/read/yaml-document.ts";
import type { IsolationRuleInput } from "./schema/isolation.ts";

type Report = (path: YamlPath, message: string, more?: { readonly value?: unknown }) => void;

/**
 * Checks that rule names are unique and that the fields of each rule fit together. The paths that are passed
 * to `report` are relative to `spec.isolation`.
 */
export function checkIsolation(rules: readonly IsolationRuleInput[], report: Report): void {
  const seen = new Set<string>();
  rules.forEach((rule, index) => {
    const { name, over, skew, survivors, apartFrom, level = "required", weight } = rule;
    if (seen.has(name)) report([index, "name"], "expected each rule to have a unique name", { value: name });
    seen.add(name);
    if (over === undefined && skew !== undefined)
      report([index, "skew"], "expected `over` together with skew");
    if (over === undefined && survivors !== undefined) {
      report([index, "survivors"], "expected `over` together with survivors, to name the failure domain");
    }
    if (skew !== undefined && survivors !== undefined) {
      report([index, "skew"], "expected either skew or survivors, not both");
    }
    if (apartFrom === undefined && rule.in !== undefined) {
      report([index, "in"], "expected `apartFrom` together with in", { value: rule.in });
    }
    if (level === "required" && weight !== undefined) {
      report([index, "weight"], "expected level: preferred together with weight", { value: weight });
    }
  });
}
