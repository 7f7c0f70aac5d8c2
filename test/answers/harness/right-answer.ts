/** Reads `answer.yaml`, which no command rewrites, and compares a command's outcome with it. */
import { isDeepStrictEqual } from "node:util";
import { parse } from "yaml";
import { z } from "zod";
import type { CommandResult } from "../../app/cli/harness.ts";
import { valuesAt } from "./json-path.ts";
import type { WrittenFile } from "./written-files.ts";

export interface Outcome extends CommandResult {
  /** What `--json` would print. Bad input and `init` have none. */
  readonly json: unknown;
  readonly written: readonly WrittenFile[];
}

const SCALAR = z.union([z.string(), z.number(), z.boolean(), z.null()]);
const FIGURE = z.union([
  SCALAR,
  z.array(SCALAR),
  z.strictObject({ from: z.number(), to: z.number() }),
  z.strictObject({ contains: z.string().min(1) }),
]);

const RIGHT_ANSWER = z
  .strictObject({
    arguments: z.string().min(1),
    calculation: z.string().trim().min(1),
    exitCode: z.int(),
    label: z.enum(["PASS", "MET", "WARN", "FAIL"]).optional(),
    figures: z.record(z.string(), FIGURE).default({}),
    absent: z.array(z.string().min(1)).default([]),
    error: z.string().min(1).optional(),
  })
  .refine(
    ({ label, figures, error }) =>
      label !== undefined || error !== undefined || Object.keys(figures).length > 0,
    "expected a label, a figure or an error",
  );

export type RightAnswer = z.infer<typeof RIGHT_ANSWER>;

export function readRightAnswer(text: string): RightAnswer {
  const { data, error } = RIGHT_ANSWER.safeParse(parse(text));
  if (error !== undefined) throw new Error(`answer.yaml is invalid:\n${z.prettifyError(error)}`);
  return data;
}

/** Returns a sentence for each way in which the outcome is wrong. */
export function mismatches(right: RightAnswer, outcome: Outcome): string[] {
  const { exitCode, label = "none", figures, absent, error } = right;
  const found: string[] = [];
  if (outcome.code !== exitCode) found.push(`exit code: expected ${exitCode}, got ${outcome.code}`);
  // A comparison counts its failed candidates in the label, as in "1 OF 2 FAIL".
  const printed = /^(?:\d+ OF \d+ )?(PASS|MET|WARN|FAIL)\b/.exec(outcome.stdout)?.[1] ?? "none";
  // Otherwise a rewrite of the output could turn a WARN into a PASS, which have the same exit code.
  if (printed !== label) found.push(`label: expected ${label}, got ${printed}`);
  if (error !== undefined && !outcome.stderr.includes(error)) found.push(`error: expected "${error}"`);
  const valuesOf = (path: string): unknown[] =>
    valuesAt(/^written\b/.test(path) ? outcome : outcome.json, path);
  for (const path of absent) if (valuesOf(path).length > 0) found.push(`${path}: expected no match`);
  for (const [path, figure] of Object.entries(figures)) {
    const values = valuesOf(path);
    if (values.length === 0) found.push(`${path}: matches nothing`);
    else if (!values.every((value) => meets(value, figure)))
      found.push(`${path}: expected ${JSON.stringify(figure)}, got ${JSON.stringify(values).slice(1, -1)}`);
  }
  return found;
}

function meets(value: unknown, figure: z.infer<typeof FIGURE>): boolean {
  if (figure === null || typeof figure !== "object" || Array.isArray(figure))
    return isDeepStrictEqual(value, figure);
  if ("contains" in figure)
    return (typeof value === "string" || Array.isArray(value)) && value.includes(figure.contains);
  return typeof value === "number" && value >= figure.from && value <= figure.to;
}
