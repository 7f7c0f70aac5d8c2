/** Compiles and evaluates the CEL expressions that select devices (k8s.io/dynamic-resource-allocation/cel). */
import type { ASTNode, Environment } from "@marcbachmann/cel-js";
import type { Device, DeviceAttribute } from "../api/devices.ts";
import { loadCel } from "../read/lazy-dependencies.ts";
import { addKubernetesLibrary, CelQuantity } from "./cel-library.ts";
import { parseSemver } from "./semver.ts";

/** Whether a device is selected, or the reason why the expression could not be evaluated for it. */
export type Selection = boolean | { readonly error: string };

export interface SelectorProblem {
  /** A syntax error is certainly invalid. Any other problem may be a function that only Kubernetes has. */
  readonly isSyntax: boolean;
  readonly message: string;
}

export function selectorProblem(expression: string): SelectorProblem | undefined {
  const { type, error } = environment().check(adapted(expression));
  if (error !== undefined) return { isSyntax: error.name === "ParseError", message: summaryOf(error) };
  return type === "bool" || type === "dyn"
    ? undefined
    : { isSyntax: true, message: `its type is ${type}, not bool` };
}

/** Evaluates selectors, and remembers the result for each expression and device. */
export class DeviceSelectors {
  readonly #results = new Map<
    string,
    { readonly run: (context: object) => unknown; readonly byDevice: WeakMap<Device, Selection> }
  >();

  evaluate(expression: string, device: Device, driver: string): Selection {
    const known = this.#results.getOrInsertComputed(expression, () => ({
      run: environment().parse(adapted(expression)),
      byDevice: new WeakMap(),
    }));
    return known.byDevice.getOrInsertComputed(device, () =>
      selectionOf(() => known.run({ device: new CelDevice(device, driver) })),
    );
  }
}

function selectionOf(run: () => unknown): Selection {
  try {
    const value = run();
    return typeof value === "boolean" ? value : { error: "the result is not a bool" };
  } catch (error) {
    const { EvaluationError, TypeError: CelTypeError } = loadCel();
    if (error instanceof EvaluationError || error instanceof CelTypeError) return { error: summaryOf(error) };
    throw error;
  }
}

function summaryOf({ summary }: { readonly summary: string }): string {
  return summary
    .replace(/^[A-Z](?=[a-z])/, (letter) => letter.toLowerCase())
    .replace("matchesRe2", "matches");
}

/** The variable `device`. */
class CelDevice {
  readonly driver: string;
  readonly attributes: ReadonlyMap<string, unknown>;
  readonly capacity: ReadonlyMap<string, unknown>;
  readonly allowMultipleAllocations: boolean;

  constructor(device: Device, driver: string) {
    this.driver = driver;
    this.attributes = byDomain(device.attributes, valueOfAttribute);
    this.capacity = byDomain(device.capacity, ({ value }) => new CelQuantity(value));
    this.allowMultipleAllocations = device.allowMultipleAllocations === true;
  }
}

/** Splits `domain/name` keys into two levels. An unknown domain gives an empty map instead of an error. */
function byDomain<Value>(
  values: Readonly<Record<string, Value>>,
  convert: (value: Value) => unknown,
): ReadonlyMap<string, unknown> {
  const domains = new Map<string, Map<string, unknown>>();
  for (const [key, value] of Object.entries(values)) {
    const [domain = "", name = ""] = key.split("/");
    domains.set(domain, (domains.get(domain) ?? new Map<string, unknown>()).set(name, convert(value)));
  }
  // The library recognises a map by its constructor, so this cannot be a subclass.
  return Object.assign(new Map(domains), { get: (domain: string) => domains.get(domain) ?? new Map() });
}

function valueOfAttribute({ type, text }: DeviceAttribute): unknown {
  if (type === "int") return BigInt(text);
  if (type === "bool") return text === "true";
  return type === "version" ? parseSemver(text) : text;
}

/** Matches a string literal or comment, which must stay as it is, or a call that {@link adapted} renames. */
const TOKENS =
  /[rR](?:"[^"]*"|'[^']*')|"(?:\\.|[^"\\])*"|'(?:\\.|[^'\\])*'|\/\/.*|(?<![\w.])has(?=\s*\()|\.matches(?=\s*\()/g;

/**
 * Renames two functions that the library does not allow to be replaced. Its `has` rejects an argument with an
 * index, such as `device.attributes["domain"].name`, and its `matches` does not know RE2's flags.
 */
function adapted(expression: string): string {
  return expression.replace(TOKENS, (token) => {
    if (token === "has") return "hasField";
    return token === ".matches" ? ".matchesRe2" : token;
  });
}

let shared: Environment | undefined;

function environment(): Environment {
  if (shared !== undefined) return shared;
  const cel = loadCel();
  shared = new cel.Environment({ enableOptionalTypes: true });
  addKubernetesLibrary(shared, (message) => {
    throw new cel.EvaluationError(message);
  });
  const fields = {
    driver: "string",
    attributes: "map<string, map<string, dyn>>",
    capacity: "map<string, map<string, Quantity>>",
    allowMultipleAllocations: "bool",
  };
  return shared
    .registerType("Device", { ctor: CelDevice, fields })
    .registerVariable("device", "Device")
    .registerFunction("hasField(ast): bool", hasFieldMacro);
}

/** The parts of the library's type checker and evaluator that a macro uses. */
interface Interpreter {
  check(node: ASTNode, context: unknown): unknown;
  getType(name: string): unknown;
  run(node: ASTNode, context: unknown): unknown;
}

function hasFieldMacro({ args: [selection] }: { readonly args: readonly ASTNode[] }): object {
  if (selection?.op !== ".")
    throw new (loadCel().ParseError)("has() needs a field selection, such as has(a.b)");
  const [operand, field] = selection.args;
  return {
    async: false,
    typeCheck(checker: Interpreter, _macro: unknown, context: unknown) {
      checker.check(operand, context);
      return checker.getType("bool");
    },
    evaluate(evaluator: Interpreter, _macro: unknown, context: unknown) {
      const value = evaluator.run(operand, context);
      return value instanceof Map ? value.has(field) : Object.hasOwn(Object(value), field);
    },
  };
}
