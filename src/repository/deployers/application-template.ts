/**
 * Fills in the template of an ApplicationSet. Of Go's templates, this evaluates fields, `index`, and the pipelines
 * that build names and paths. Anything else is refused, because a guess would render the wrong source.
 */
import { isMapping, valueAt } from "../../base/units/plain-data.ts";
import type { Mapping } from "../../kube/read/operators/manifest.ts";
import { withStrings } from "./context.ts";

/** Its message is a clause for the user. */
export class NotEvaluated extends Error {}

const ACTION = /\s*\{\{-\s(.*?)(?:\s-\}\}\s*|\}\})|\{\{(.*?)(?:\s-\}\}\s*|\}\})/gs;
const WORD = /"[^"\\]*"|`[^`]*`|\||[^\s|]+/g;

/** As in a pipeline, the value comes last. */
const FUNCTIONS: ReadonlyMap<string, (...texts: string[]) => string> = new Map(
  Object.entries({
    default: (fallback: string, text = "") => text || fallback,
    lower: (text: string) => text.toLowerCase(),
    upper: (text: string) => text.toUpperCase(),
    normalize: (text: string) => text.toLowerCase().replace(/[^a-z0-9.-]/g, "-"),
    quote: (text: string) => JSON.stringify(text),
    replace: (old: string, by = "", text = "") => text.replaceAll(old, () => by),
    trimPrefix: (prefix: string, text = "") => (text.startsWith(prefix) ? text.slice(prefix.length) : text),
    trimSuffix: (suffix: string, text = "") =>
      text.endsWith(suffix) ? text.slice(0, text.length - suffix.length) : text,
  }),
);

/** Keys are filled in too, as in `deeplyReplace` of Argo CD's applicationset/utils/utils.go. */
export function filledIn(template: unknown, parameters: Mapping, isGoTemplate: boolean): unknown {
  const flat = new Map(isGoTemplate ? [] : flattened(parameters, ""));
  const fill = (text: string): string =>
    isGoTemplate
      ? text.replace(ACTION, (_, trimmed?: string, plain?: string) =>
          evaluate(trimmed ?? plain ?? "", parameters),
        )
      : // Argo CD leaves an unknown parameter as it is.
        text.replace(/\{\{(.*?)\}\}/g, (whole, name: string) => flat.get(name.trim()) ?? whole);
  return withStrings(template, fill, fill);
}

function flattened(data: unknown, name: string): [string, string][] {
  if (typeof data !== "object" || data === null) return [[name, String(data ?? "")]];
  return Object.entries(data).flatMap(([key, value]) =>
    flattened(value, name === "" ? key : `${name}.${key}`),
  );
}

function evaluate(action: string, parameters: Mapping): string {
  const commands: string[][] = [[]];
  for (const [word] of action.matchAll(WORD)) {
    if (word === "|") commands.push([]);
    else commands.at(-1)?.push(word);
  }
  const [result] = commands.reduce<unknown[]>((piped, words) => [run(words, piped, parameters)], []);
  if (result === undefined) throw new NotEvaluated("its template uses a parameter that the generator lacks");
  return isMapping(result) || Array.isArray(result) ? refuse() : String(result);
}

/** `piped` has the result of the command before this one, if there is any. */
function run(
  [first = "", ...rest]: readonly string[],
  piped: readonly unknown[],
  parameters: Mapping,
): unknown {
  const apply = FUNCTIONS.get(first);
  if (apply === undefined && first !== "index")
    return rest.length + piped.length === 0 ? operand(first, parameters) : refuse();
  const operands = [...rest.map((word) => operand(word, parameters)), ...piped];
  if (apply !== undefined) return apply(...operands.map((value) => String(value ?? "")));
  const [container, ...keys] = operands;
  return valueAt(
    container,
    keys.map((key) => (typeof key === "number" ? key : String(key))),
  );
}

function operand(word: string, parameters: Mapping): unknown {
  if (/^["`]/.test(word)) return word.slice(1, -1);
  if (/^\d+$/.test(word)) return Number(word);
  if (!/^\.[\w.]*$/.test(word)) return refuse();
  return valueAt(parameters, word === "." ? [] : word.slice(1).split("."));
}

function refuse(): never {
  throw new NotEvaluated("its template has a condition, a loop or a function that a check does not evaluate");
}
