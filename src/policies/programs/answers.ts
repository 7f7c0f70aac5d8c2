/** Reads and checks the lines that a policy program writes. docs/reference/policy-protocol.md describes them. */
import { closestOf } from "../../base/spelling.ts";
import { isMapping } from "../../base/units/plain-data.ts";
import type { PolicyJob } from "../framework/jobs.ts";
import type { PolicyDefinition } from "../policy.ts";
import type { ArgDeclarations } from "../policy-args.ts";
import { backfilling } from "../research/easy-backfill.ts";
import { strictOrder } from "../research/fcfs.ts";
import { excerpt } from "./connection.ts";

const PROTOCOL = 1;

/** The decisions that each type of request asks for. They are also the fields of its answer. */
export const DECISIONS = {
  queue: ["order", "hold"],
  place: ["filter", "score", "gpus"],
  preempt: ["preempt"],
} as const;
export type RequestType = keyof typeof DECISIONS;
type Decision = (typeof DECISIONS)[RequestType][number];
export type Fields = Readonly<Record<string, unknown>>;

/** The helpers of TypeScript policies that a program can ask for. */
export const QUEUE_RULES = { backfilling, strictOrder } as const;

export interface Greeting {
  /** `definePolicy` checks these fields. */
  readonly definition: Pick<
    PolicyDefinition<ArgDeclarations>,
    "name" | "description" | "normalizer" | "args"
  >;
  readonly decisions: readonly Decision[];
  readonly queueRule: keyof typeof QUEUE_RULES | undefined;
  readonly seed: boolean;
  readonly timeoutSeconds: number | undefined;
}

export function readGreeting(line: string): Greeting {
  const fields = readObject(line);
  const { protocol, decisions, queueRule, seed = false, timeoutSeconds, ...definition } = fields;
  if (protocol !== PROTOCOL)
    fail("protocol", `${PROTOCOL}, the version that this release supports`, protocol);
  checkFields(fields, [
    "protocol",
    "name",
    "description",
    "decisions",
    "queueRule",
    "args",
    "normalizer",
    "seed",
    "timeoutSeconds",
  ]);
  const known: readonly unknown[] = Object.values(DECISIONS).flat();
  if (!Array.isArray(decisions) || decisions.length === 0 || !decisions.every((one) => known.includes(one)))
    fail("decisions", `a list of some of ${known.join(", ")}`, decisions);
  if (typeof (definition.description ?? "") !== "string")
    fail("description", "a string", definition.description);
  if (queueRule !== undefined && !isQueueRule(queueRule))
    fail("queueRule", Object.keys(QUEUE_RULES).join(" or "), queueRule);
  if (typeof seed !== "boolean") fail("seed", "true or false", seed);
  if (timeoutSeconds !== undefined && !(typeof timeoutSeconds === "number" && timeoutSeconds > 0))
    fail("timeoutSeconds", "a number above 0", timeoutSeconds);
  return { definition: definition as Greeting["definition"], decisions, queueRule, seed, timeoutSeconds };
}

function isQueueRule(name: unknown): name is keyof typeof QUEUE_RULES {
  return typeof name === "string" && Object.hasOwn(QUEUE_RULES, name);
}

export function readObject(line: string): Fields {
  try {
    const value: unknown = JSON.parse(line);
    if (isMapping(value)) return value;
  } catch {
    // The error below quotes the line.
  }
  const advice = /\b(?:NaN|Infinity)\b/.test(line)
    ? "JSON has no NaN or Infinity"
    : "print other output to stderr";
  throw new Error(`expected a JSON object on one line of stdout (${advice}), got ${excerpt(line)}`);
}

export function checkFields(fields: Fields, known: readonly string[]): void {
  const unknown = Object.keys(fields).find((key) => !known.includes(key));
  if (unknown === undefined) return;
  const suggestion = closestOf(unknown, known);
  const hint = suggestion === undefined ? "" : `; did you mean "${suggestion}"?`;
  throw new Error(`expected only the fields ${known.join(", ")}, got "${unknown}"${hint}`);
}

/** Returns the jobs with the listed ids. */
export function readJobs(
  field: string,
  ids: unknown,
  jobs: readonly PolicyJob[],
  state: string,
): PolicyJob[] {
  if (!Array.isArray(ids)) fail(field, `a list of the ids of ${state} jobs`, ids);
  const unlisted = new Map<unknown, PolicyJob>();
  if (ids.length > 0) for (const job of jobs) unlisted.set(job.id, job);
  return ids.map((id) => {
    const job = unlisted.get(id) ?? fail(field, `the ids of ${state} jobs, each at most once`, id);
    unlisted.delete(id);
    return job;
  });
}

export function readHolds(holds: unknown, waiting: readonly PolicyJob[]): Map<PolicyJob, string> {
  const isReason = (reason: unknown): reason is string => typeof reason === "string";
  const reasons = isMapping(holds) ? Object.values(holds) : undefined;
  if (!reasons?.every(isReason)) fail("hold", "an object that maps job ids to reasons", holds);
  const ids = Object.keys(holds as Fields).map((key) => (/^\d+$/.test(key) ? Number(key) : key));
  return new Map(readJobs("hold", ids, waiting, "waiting").map((job, index) => [job, reasons[index] ?? ""]));
}

export interface NodeRating {
  readonly reason: string | undefined;
  readonly score: number;
  readonly gpus: readonly number[] | undefined;
}

/** Returns the answer for each candidate. Only `score` is required, if the program makes that decision. */
export function readPlacements(
  answer: Fields,
  candidates: readonly string[],
  isScoring: boolean,
): NodeRating[] {
  const [reasons, scores, choices] = DECISIONS.place.map((field): readonly unknown[] => {
    const list = answer[field] ?? undefined;
    if (list === undefined && !(field === "score" && isScoring)) return [];
    if (Array.isArray(list) && list.length === candidates.length) return list;
    return fail(field, `a list with one entry for each candidate (${candidates.length})`, list);
  });
  return candidates.map((name, index) => {
    const [reason, gpus] = [reasons?.[index] ?? undefined, choices?.[index] ?? undefined];
    const score = isScoring && reason === undefined ? scores?.[index] : 0;
    if (reason !== undefined && typeof reason !== "string")
      fail("filter", `a reason or null for ${name}`, reason);
    if (typeof score !== "number") fail("score", `a number for ${name}`, score);
    if (gpus !== undefined && !Array.isArray(gpus))
      fail("gpus", `a list of indexes or null for ${name}`, gpus);
    return { reason, score, gpus };
  });
}

export function fail(field: string, expected: string, value: unknown): never {
  throw new Error(`${field}: expected ${expected}, got ${excerpt(JSON.stringify(value) ?? "nothing")}`);
}
