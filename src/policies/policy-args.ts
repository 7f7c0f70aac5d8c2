/** The arguments that a policy declares, and the check of the values that a scenario gives for them. */

import { closestOf } from "../base/spelling.ts";
import { listText } from "../base/words.ts";

export type ArgValue = string | number | boolean | readonly (string | number)[];

/** One argument. A value must have the type of the default. */
export interface ArgDeclaration {
  readonly default: ArgValue;
  readonly choices?: readonly (string | number)[];
  readonly min?: number;
  readonly max?: number;
}

export type ArgDeclarations = Readonly<Record<string, ArgDeclaration>>;

/** The values that `create` receives. They are `unknown` if the policy declares no arguments. */
export type ArgValues<Declared> = Declared extends ArgDeclarations
  ? { readonly [Name in keyof Declared]: ValueOf<Declared[Name]> }
  : unknown;

type ValueOf<Declaration extends ArgDeclaration> = Declaration extends { choices: readonly (infer Choice)[] }
  ? Choice
  : Widened<Declaration["default"]>;

type Widened<Value> = Value extends string
  ? string
  : Value extends number
    ? number
    : Value extends boolean
      ? boolean
      : Value extends readonly []
        ? readonly (string | number)[]
        : Value extends readonly (infer Item)[]
          ? readonly Widened<Item>[]
          : never;

export interface ArgProblem {
  /** The name of the argument. */
  readonly name: string;
  readonly message: string;
  readonly value?: unknown;
  readonly suggestion?: string | undefined;
}

export function argProblems(
  declared: ArgDeclarations,
  given: Readonly<Record<string, unknown>>,
): ArgProblem[] {
  const names = Object.keys(declared);
  return Object.entries(given).flatMap(([name, value]): ArgProblem[] => {
    const declaration = Object.hasOwn(declared, name) ? declared[name] : undefined;
    if (declaration !== undefined) {
      const expected = unmetExpectation(declaration, value);
      return expected === undefined ? [] : [{ name, message: `expected ${expected}`, value }];
    }
    const message =
      names.length === 0
        ? "expected no arguments, because the policy takes none"
        : `expected an argument of the policy (${listText(names)})`;
    return [{ name, message, suggestion: closestOf(name, names) }];
  });
}

export function defaultArgs(declared: ArgDeclarations): Record<string, ArgValue> {
  return Object.fromEntries(Object.entries(declared).map(([name, { default: value }]) => [name, value]));
}

function unmetExpectation(declaration: ArgDeclaration, value: unknown): string | undefined {
  const { default: example, choices, min, max } = declaration;
  if (choices !== undefined)
    return choices.some((choice) => choice === value) ? undefined : `one of ${choices.join(", ")}`;
  if (typeof example === "object") {
    const types = example.length === 0 ? ["string", "number"] : [typeof example[0]];
    const isList = Array.isArray(value) && value.every((item) => types.includes(typeof item));
    return isList ? undefined : `a list of ${types.map((type) => `${type}s`).join(" or ")}`;
  }
  if (typeof value !== typeof example)
    return typeof example === "boolean" ? "true or false" : `a ${typeof example}`;
  if (typeof value !== "number") return undefined;
  if (min !== undefined && !(value >= min)) return `a number of at least ${min}`;
  return max !== undefined && !(value <= max) ? `a number of at most ${max}` : undefined;
}
