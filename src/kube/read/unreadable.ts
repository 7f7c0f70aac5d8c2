/**
 * Decides what becomes of an object with invalid values. A fault in an inert field is a warning, and any other is an
 * error. However, a value that a deployment tool replaces is no fault, and an old cluster accepts an old schema. Such
 * an object cannot be simulated as it is written, so it is left out and reported as not simulated.
 */
import type { Problem } from "../../base/problem.ts";
import { isInert } from "./api-rules/inert-fields.ts";
import type { Field } from "./field.ts";
import { omissionAt } from "./omissions.ts";
import { isEncryptedValue, SOPS_ADVICE } from "./sops.ts";

/** `${NAME}` and `$NAME` of Flux and envsubst, and `$(NAME)` of kustomize. */
const VARIABLE = /\$[{(]?([A-Za-z_]\w*)/;

/** The removed API versions whose required fields differ from today's. */
const OLD_SCHEMAS: ReadonlySet<unknown> = new Set([
  "extensions/v1beta1",
  "apps/v1beta1",
  "networking.k8s.io/v1beta1",
  "autoscaling/v2beta1",
]);

/** Reads an object with `read`, and reports each problem once. Returns undefined if the object is left out. */
export function readOrLeaveOut<Value>(
  object: Field,
  kind: string,
  read: (object: Field) => Value,
): Value | undefined {
  const { value, problems } = object.tolerant((path) => isInert(kind, path)).collectProblems(read);
  const errors = problems.filter(({ severity }) => severity === "error");
  const isOld = OLD_SCHEMAS.has(object.at("apiVersion").value);
  const cause = errors.find(isReplacedLater) ?? (isOld ? errors[0] : undefined);
  if (cause === undefined) {
    for (const problem of problems) object.report(problem);
    return value;
  }
  // The other problems are not reported, because many of them only follow from the unknown values.
  const { value: _, suggestion: __, isMissing: ___, ...place } = cause;
  const name = object.in("metadata", "name").value;
  const subject = typeof name === "string" && !isEncryptedValue(name) ? `${kind} ${name}` : kind;
  const reason = reasonOf(cause, object);
  const message = `${subject} is not simulated: ${reason}`;
  const omissions = [omissionAt(object, reason)];
  object.report({
    ...place,
    message,
    omissions,
    severity: "warning",
    warning: "unsimulatedObject",
    isTolerated: true,
  });
  return undefined;
}

function isReplacedLater({ value }: Problem): boolean {
  return isEncryptedValue(value) || variableIn(value) !== undefined;
}

function variableIn(value: unknown): string | undefined {
  return typeof value === "string" ? VARIABLE.exec(value)?.[1] : undefined;
}

function reasonOf({ value }: Problem, object: Field): string {
  if (isEncryptedValue(value)) return `a value that it needs is encrypted with SOPS; ${SOPS_ADVICE}`;
  const variable = variableIn(value);
  if (variable !== undefined) return `it needs the value of the variable ${variable}; substitute it first`;
  return `it has the schema of ${object.at("apiVersion").value}, which has been removed from Kubernetes`;
}
