/** Reads LimitRanges and ResourceQuotas, with the API server's defaults. */

import type { ResourceList } from "../../api/metadata.ts";
import type { LimitRange, LimitRangeItem, QuotaScope, ResourceQuota } from "../../api/namespaces.ts";
import type { Field } from "../field.ts";
import { checkValues, readMetadata, readResourceList, SELECTOR_OPERATORS, withDefaults } from "./metadata.ts";

export function readLimitRange(object: Field): LimitRange {
  const spec = object.at("spec");
  spec.requireMapping("a spec");
  return {
    kind: "LimitRange",
    metadata: readMetadata(object, "namespaced"),
    limits: spec.at("limits").list().map(readItem),
  };
}

/**
 * Reads one item of a LimitRange. For the type Container, `default` falls back to `max`. `defaultRequest`
 * falls back to `default`, and then to `min` (SetDefaults_LimitRangeItem).
 */
function readItem(item: Field): LimitRangeItem {
  const type = item.at("type").string();
  const amounts = (name: string): ResourceList => readResourceList(item.at(name));
  const [max, min] = [amounts("max"), amounts("min")];
  const isContainerType = type === "Container";
  const limits = isContainerType ? withDefaults(amounts("default"), max) : {};
  const requests = isContainerType ? withDefaults(amounts("defaultRequest"), withDefaults(limits, min)) : {};
  return {
    type,
    max,
    min,
    default: limits,
    defaultRequest: requests,
    maxLimitRequestRatio: amounts("maxLimitRequestRatio"),
  };
}

export function readResourceQuota(object: Field): ResourceQuota {
  const spec = object.at("spec");
  spec.requireMapping("a spec");
  const used = object.in("status", "used");
  return {
    kind: "ResourceQuota",
    metadata: readMetadata(object, "namespaced"),
    hard: readResourceList(spec.at("hard")),
    ...(used.present ? { used: readResourceList(used) } : {}),
    scopes: [
      ...spec
        .at("scopes")
        .list()
        .map((scope): QuotaScope => ({ name: scope.oneOf(SCOPES), operator: "Exists", values: [] })),
      ...spec.in("scopeSelector", "matchExpressions").list().map(readScope),
    ],
  };
}

const SCOPES = [
  "BestEffort",
  "NotBestEffort",
  "Terminating",
  "NotTerminating",
  "PriorityClass",
  "CrossNamespacePodAffinity",
  "VolumeAttributesClass",
] as const satisfies readonly QuotaScope["name"][];

function readScope(requirement: Field): QuotaScope {
  const operator = requirement.at("operator").oneOf(SELECTOR_OPERATORS);
  const values = requirement.at("values").strings();
  checkValues(requirement, operator, values);
  return { name: requirement.at("scopeName").oneOf(SCOPES), operator, values };
}
