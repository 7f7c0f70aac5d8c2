/**
 * Validates a manifest as the API server does. It reports unknown fields (as kubectl's strict validation
 * does), values of the wrong type, and violations of the rules of the built-in kinds. The readers in ../kinds
 * check only the fields that are simulated. This module also checks the other fields, because an error in any
 * of them would make a real cluster reject the manifest. In the fields of inert-fields.ts, such an error is a warning.
 */
import { apiVersionOf } from "../api-groups.ts";
import type { Field } from "../field.ts";
import { isEncryptedDocument } from "../sops.ts";
import { expectPresent } from "./rule.ts";
import { RULES } from "./rules.ts";
import { TYPES } from "./types.ts";
import { reportUnknownField } from "./unknown-fields.ts";

/**
 * Reports what the API server would reject in an object of a built-in kind. Other kinds are not checked. In a
 * cluster snapshot, a violated validation rule is only a warning, because hand-written snapshots omit fields
 * that scheduling does not need.
 */
export function checkObject(
  object: Field,
  kind: string,
  options: Pick<CheckContext, "isSnapshot" | "toApply">,
): void {
  const version = object.at("apiVersion");
  const isOlderAutoscaler = version.value === "autoscaling/v1";
  const type = isOlderAutoscaler ? `V1${kind}` : kind;
  // Skip an object that has a UID. It has already passed an API server's validation, and it may come from a
  // Kubernetes version with more fields.
  // A type without `kind` is not an object, although it may have the name of one, as a container's ResourceClaim has.
  if (TYPES.get(type)?.has("kind") !== true || object.in("metadata", "uid").present) return;
  const served = apiVersionOf(kind);
  if (version.present && version.value !== served && !isOlderAutoscaler) {
    const message = `expected ${served}: this version of ${kind} has been removed from Kubernetes, so the object is read as ${served}`;
    version.problem(message, { warning: "invalidValue" });
  }
  if (options.toApply) expectPresent(version.onlyWarning(), `${served}, which kubectl needs`);
  check(object, type, { object, type, ...options });
}

interface CheckContext {
  readonly object: Field;
  readonly type: string;
  readonly isSnapshot: boolean;
  /** True if the file is meant to be applied to a real cluster unchanged. */
  readonly toApply: boolean;
}

/**
 * Checks a field against its type in fields.ts. `type` is the name of an API type, a list `[type]`, a map
 * `{type}`, an enum `A|B`, or a scalar type that `checkValue` knows. The type `open` accepts anything.
 */
function check(field: Field, type: string, context: CheckContext): void {
  if (!field.present || type === "open") return;
  if (type.startsWith("[")) {
    for (const item of field.list()) check(item, type.slice(1, -1), context);
  } else if (type.startsWith("{")) {
    for (const [, member] of field.entries()) check(member, type.slice(1, -1), context);
  } else if (type.includes("|")) {
    // An empty string means that the field is not set.
    if (field.value !== "") field.oneOf(type.split("|"), "");
  } else {
    const fields = TYPES.get(type);
    if (fields === undefined) checkValue(field, type);
    else if (field.checkMapping()) checkFields(field, type, fields, context);
  }
}

function checkFields(
  field: Field,
  type: string,
  fields: ReadonlyMap<string, string>,
  context: CheckContext,
): void {
  for (const [key, member] of field.entries()) {
    const inner = fields.get(key);
    if (inner !== undefined) check(member, inner, context);
    else if (key !== "sops" || !isEncryptedDocument(field.value))
      reportUnknownField(field, key, type, context.type);
  }
  if (context.toApply && type === "Container") {
    expectPresent(field.at("image").onlyWarning(), "an image, which the API server requires");
  }
  const target = context.isSnapshot ? field.onlyWarning() : field;
  for (const rule of RULES.get(type) ?? []) rule(target, context.object);
}

const INT32 = { min: -(2 ** 31), max: 2 ** 31 - 1 } as const;

function checkValue(field: Field, type: string): void {
  if (type === "boolean") field.booleanOr(false);
  else if (type === "int32") field.optionalInteger(INT32);
  else if (type === "int64") field.optionalInteger();
  else if (type === "quantity") field.quantity();
  else if (type !== "intOrString") field.optionalString();
  else if (typeof field.value !== "string") field.optionalInteger(INT32);
}
