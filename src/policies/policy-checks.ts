/** Checks a policy at run time, because policy files are loaded without a type check. */
import { closestOf } from "../base/spelling.ts";
import type { DependsOn, Normalizer } from "./framework/plugin.ts";
import { type ArgDeclarations, argProblems, defaultArgs } from "./policy-args.ts";

/** A policy definition is invalid. The message says what was expected. */
export class PolicyDefinitionError extends Error {
  override readonly name = "PolicyDefinitionError";
}

/** The functions whose result the scheduler uses, so that they cannot be `async`. */
const DECISIONS = ["queueSort", "hold", "filter", "score", "chooseGpus", "preempt"] as const;
export const RULE_NAMES = [
  ...DECISIONS,
  "preScore",
  "normalizeScore",
  "reserve",
  "started",
  "ended",
] as const;

const SETTINGS = ["name", "description", "dependsOn", "normalizer", "args", "create"];
const DEPENDS_ON: readonly DependsOn[] = ["facts", "node", "domain", "cluster"];
const NORMALIZERS: readonly Normalizer[] = ["none", "byMax", "byMaxReversed", "byMinMax"];
const NAME = /^[A-Za-z][A-Za-z0-9-]*$/;

/** Throws {@link PolicyDefinitionError}, or returns warnings about the fields that have no effect. */
export function checkDefinition(definition: object): string[] {
  const fields = definition as Readonly<Record<string, unknown>>;
  const { name, dependsOn = "cluster", normalizer = "none", create, args } = fields;
  if (typeof name !== "string" || !NAME.test(name)) {
    throw new PolicyDefinitionError(
      `policy name ${JSON.stringify(name)}: expected a letter, then letters, digits or "-"`,
    );
  }
  checkChoice(name, "dependsOn", dependsOn, DEPENDS_ON);
  checkChoice(name, "normalizer", normalizer, NORMALIZERS);
  if (args !== undefined) checkArgs(name, args, create !== undefined);
  const known = [...RULE_NAMES, ...SETTINGS];
  const unknown = Object.keys(fields).filter((key) => !known.includes(key));
  if (create === undefined) return checkRules(name, definition, unknown, known);
  checkFunction(name, "create", create, true);
  return unknown.map((key) => unknownText(name, key, known));
}

/** Like {@link checkDefinition}, for the result of `create`. Fields that are not functions may hold its state. */
export function checkCreatedRules(name: string, rules: object): string[] {
  const isRule = (key: string): boolean => RULE_NAMES.some((rule) => rule === key);
  // An object with rules in it is what remains of a forgotten `...`.
  const hasRules = (value: unknown): boolean =>
    typeof value === "object" &&
    value !== null &&
    RULE_NAMES.some((key) => typeof Object.getOwnPropertyDescriptor(value, key)?.value === "function");
  const unknown = Object.entries(rules).flatMap(([key, value]) =>
    !isRule(key) && (typeof value === "function" || key === "normalizer" || hasRules(value)) ? key : [],
  );
  const fields = rules as Readonly<Record<string, unknown>>;
  const functions = RULE_NAMES.flatMap((key) =>
    typeof fields[key] === "function" || hasRules(fields[key]) ? [[key, fields[key]]] : [],
  );
  return checkRules(name, Object.fromEntries(functions), unknown, RULE_NAMES);
}

function checkRules(
  name: string,
  rules: object,
  unknown: readonly string[],
  known: readonly string[],
): string[] {
  const fields = rules as Readonly<Record<string, unknown>>;
  const defined = RULE_NAMES.filter((key) => fields[key] !== undefined);
  const isDecision = (key: string): boolean => DECISIONS.some((decision) => decision === key);
  for (const key of defined) checkFunction(name, key, fields[key], isDecision(key));
  if (!defined.some(isDecision)) {
    const found = unknown.length === 0 ? "" : `, but found ${unknown.join(", ")}`;
    throw new PolicyDefinitionError(
      `policy ${name}: expected at least one of the functions ${DECISIONS.join(", ")}${found}`,
    );
  }
  const withoutScore = defined.includes("score") ? [] : ["preScore", "normalizeScore"];
  return [
    ...unknown.map((key) => unknownText(name, key, known)),
    ...defined.flatMap((key) => {
      if (withoutScore.includes(key))
        return `policy ${name}: ${key} is never called, because there is no score`;
      return isAsync(fields[key])
        ? `policy ${name}: ${key} is async, but the scheduler does not wait for it`
        : [];
    }),
  ];
}

function unknownText(name: string, key: string, known: readonly string[]): string {
  const suggestion = closestOf(key, known);
  const hint = suggestion === undefined ? "" : `; did you mean "${suggestion}"?`;
  return `policy ${name}: Seatrial does not use the field "${key}" here${hint}`;
}

function checkFunction(name: string, key: string, value: unknown, isResultUsed: boolean): void {
  if (typeof value !== "function")
    throw new PolicyDefinitionError(`policy ${name}: ${key} is ${typeof value}, expected a function`);
  if (isResultUsed && isAsync(value))
    throw new PolicyDefinitionError(
      `policy ${name}: ${key} is async, expected a function that returns at once`,
    );
}

function isAsync(value: unknown): boolean {
  return Object.prototype.toString.call(value) === "[object AsyncFunction]";
}

function checkChoice(name: string, key: string, value: unknown, expected: readonly string[]): void {
  if (expected.some((choice) => choice === value)) return;
  const list = expected.map((item) => `"${item}"`).join(", ");
  throw new PolicyDefinitionError(
    `policy ${name}: ${key} is ${JSON.stringify(value)}, expected one of ${list}`,
  );
}

function checkArgs(name: string, args: unknown, hasCreate: boolean): void {
  if (!hasCreate)
    throw new PolicyDefinitionError(`policy ${name}: expected a create function to receive the args`);
  const hasDefault = (one: unknown): boolean =>
    typeof one === "object" && one !== null && "default" in one && (one.default ?? undefined) !== undefined;
  if (typeof args !== "object" || args === null || !Object.values(args).every(hasDefault))
    throw new PolicyDefinitionError(`policy ${name}: expected args such as { limit: { default: 4 } }`);
  checkArgValues(name, args as ArgDeclarations, defaultArgs(args as ArgDeclarations));
}

export function checkArgValues(name: string, declared: ArgDeclarations, given: object): void {
  const problems = argProblems(declared, { ...given }).map(({ name: arg, message, value }) => {
    return `args.${arg}: ${message}${value === undefined ? "" : `, got ${JSON.stringify(value)}`}`;
  });
  if (problems.length > 0) throw new PolicyDefinitionError(`policy ${name}: ${problems.join("; ")}`);
}
