/**
 * Validation of LimitRanges and ResourceQuotas (ValidateLimitRange and ValidateResourceQuotaSpec in
 * pkg/apis/core/validation).
 */

import { closestOf } from "../../../base/spelling.ts";
import { fromWhole } from "../../../base/units/quantity.ts";
import type { Field } from "../field.ts";
import { QUALIFIED_NAME } from "./names.ts";
import { amountOf, isResource, isWholeAmount } from "./resources.ts";
import { expectUnique, itemsOf, presentKeys, type Rules, textOf } from "./rule.ts";

const LIMIT_TYPES = ["Container", "Pod", "PersistentVolumeClaim"];
const AMOUNTS = ["min", "defaultRequest", "default", "max"] as const;
type Amount = (typeof AMOUNTS)[number];

/**
 * The standard quota resource names. Any other name must contain a slash, as in `count/jobs.batch` or
 * `requests.nvidia.com/gpu`.
 */
const STANDARD_QUOTA_RESOURCES = [
  ..."cpu memory storage ephemeral-storage pods services replicationcontrollers resourcequotas secrets configmaps".split(
    " ",
  ),
  ..."persistentvolumeclaims services.nodeports services.loadbalancers".split(" "),
  ..."cpu memory storage ephemeral-storage".split(" ").map((name) => `requests.${name}`),
  ..."cpu memory ephemeral-storage".split(" ").map((name) => `limits.${name}`),
];
/** Quota resources that count objects, and therefore need a whole number. */
const OBJECT_COUNT_RESOURCE =
  /^(pods|services.*|replicationcontrollers|resourcequotas|secrets|configmaps|persistentvolumeclaims|count\/.*)$/;
const CONFLICTING_SCOPES = [
  ["BestEffort", "NotBestEffort"],
  ["Terminating", "NotTerminating"],
] as const;
const SCOPES = [
  ...CONFLICTING_SCOPES.flat(),
  "PriorityClass",
  "CrossNamespacePodAffinity",
  "VolumeAttributesClass",
];

export const LIMIT_RULES: Rules = {
  LimitRangeSpec: (spec) =>
    expectUnique(
      itemsOf(spec.at("limits")).map((item) => item.at("type")),
      "type",
    ),
  LimitRangeItem: checkItem,
  ResourceQuotaSpec: (spec) => {
    for (const [name, field] of spec.at("hard").entries()) checkHardLimit(name, field);
    checkScopes(spec);
  },
};

function checkItem(item: Field): void {
  const type = textOf(item.at("type"));
  if (type !== "" && !LIMIT_TYPES.includes(type) && !type.includes("/"))
    item.at("type").problem("expected Container, Pod or PersistentVolumeClaim", {
      suggestion: closestOf(type, LIMIT_TYPES),
    });
  if (type === "Pod") {
    for (const name of ["default", "defaultRequest"]) {
      if (item.at(name).present)
        item.at(name).problem("not allowed in a limit of type Pod", { hideValue: true });
    }
  }
  if (
    type === "PersistentVolumeClaim" &&
    !item.in("min", "storage").present &&
    !item.in("max", "storage").present
  )
    item.problem("expected min.storage or max.storage in a limit of type PersistentVolumeClaim", {
      hideValue: true,
    });
  for (const amount of AMOUNTS) {
    for (const [name, field] of item.at(amount).entries()) {
      if (!isResource(name) && name !== "storage")
        field.problem(`expected a resource such as cpu, memory or nvidia.com/gpu, got "${name}"`, {
          hideValue: true,
        });
    }
  }
  for (const name of new Set(AMOUNTS.flatMap((amount) => presentKeys(item.at(amount)))))
    checkOrder(item, name);
  for (const [, ratio] of item.at("maxLimitRequestRatio").entries()) {
    if ((amountOf(ratio) ?? ONE) < ONE) ratio.problem("expected a ratio of at least 1");
  }
}

const ONE = fromWhole(1);

/**
 * Checks min ≤ defaultRequest ≤ default ≤ max, after applying the API server's defaults for missing values.
 */
function checkOrder(item: Field, name: string): void {
  const given = (amount: Amount): bigint | undefined => amountOf(item.at(amount).at(name));
  const limit = given("default") ?? given("max");
  const amounts: Readonly<Record<Amount, bigint | undefined>> = {
    min: given("min"),
    defaultRequest: given("defaultRequest") ?? limit ?? given("min"),
    default: limit,
    max: given("max"),
  };
  let below: Amount | undefined;
  for (const amount of AMOUNTS) {
    const [value, least] = [amounts[amount], below === undefined ? undefined : amounts[below]];
    if (value === undefined) continue;
    if (below !== undefined && least !== undefined && least > value) {
      const field = item.at(given(amount) === undefined ? below : amount).at(name);
      field.problem(`expected min, defaultRequest, default and max of ${name} in ascending order`);
      return;
    }
    below = amount;
  }
}

function checkHardLimit(name: string, field: Field): void {
  if (!STANDARD_QUOTA_RESOURCES.includes(name) && !(name.includes("/") && QUALIFIED_NAME.fits(name))) {
    const message = `expected a quota resource name such as pods or requests.cpu, got "${name}"`;
    field.problem(message, { suggestion: closestOf(name, STANDARD_QUOTA_RESOURCES), hideValue: true });
  } else if (OBJECT_COUNT_RESOURCE.test(name) && !isWholeAmount(field))
    field.problem("expected a whole number");
}

function checkScopes(spec: Field): void {
  const scopes = spec.at("scopes");
  const given = itemsOf(scopes).map((scope) => scope.oneOf(SCOPES));
  for (const [one, other] of CONFLICTING_SCOPES) {
    if (given.includes(one) && given.includes(other))
      scopes.problem(`expected either ${one} or ${other}`, { hideValue: true });
  }
  const otherResource = presentKeys(spec.at("hard")).find((name) => name !== "pods");
  if (given.includes("BestEffort") && otherResource !== undefined)
    spec
      .at("hard")
      .at(otherResource)
      .problem("not allowed with the BestEffort scope, which can only limit pods");
}
