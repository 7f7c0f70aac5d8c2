/** Puts the result of `--margins` into words, for the terminal and the report. */

import type { InputKind, InputValue, Margin } from "../assessment/margins/types.ts";
import { durationText, secondsText } from "../base/units/duration-text.ts";
import { isDeepEqual } from "../base/units/plain-data.ts";
import { MILLISECOND, SECOND } from "../base/units/time.ts";
import { listText, nameText } from "../base/words.ts";
import { STATE_PHRASES } from "./state-text.ts";
import type { ObjectiveResult, Summary } from "./summary/types.ts";

/** Each completes "The objective holds while". */
const CONDITIONS: Readonly<Record<InputKind, (limit: string, of: string) => string>> = {
  people: (limit) => `people need at most ${limit} longer`,
  restore: (limit, of) => `${of} is restored within ${limit}`,
  podStart: (limit) => `pods start at most ${limit} later`,
  nodeStart: (limit) => `new nodes arrive within ${limit}`,
  nodeBoot: (limit) => `nodes boot within ${limit}`,
  newNodes: () => "the provider works, for new nodes",
  nodeDetection: (limit) => `nodes are NotReady within ${limit}`,
  storeDetection: (limit, of) => `${of} detects a loss within ${limit}`,
  storeFailover: (limit, of) => `${of} fails over within ${limit}`,
  entryDetection: (limit, of) =>
    `${of === "cluster" ? "users move" : `${of} detects a loss`} within ${limit}`,
  dnsTtl: (limit, of) => `${of} has a TTL of at most ${limit}`,
  rerouting: (limit) => `routers reroute within ${limit}`,
  lag: (limit, of) => `${of} lags by at most ${limit}`,
  backupInterval: (limit, of) => `${of} has a backup every ${limit}`,
  notice: (limit, of) => `damage to ${of} is noticed within ${limit}`,
  replay: (limit, of) => `${of} replays its log within ${limit}`,
  archiveInterval: (limit, of) => `${of} archives its log every ${limit}`,
  retention: (limit, of) => `${of} keeps backups for at least ${limit}`,
  replicaDelay: (limit, of) => `a replica of ${of} is delayed by at least ${limit}`,
  replicaRestore: (limit, of) => `the delayed replica of ${of} serves within ${limit}`,
  busy: (limit) => `pods are at most ${limit} busy`,
  traffic: (limit) => `traffic is at most ${limit} higher`,
};

/** The scenario's value of these can be a mean, of which the runs had only samples. */
const RANDOM_TIMES: readonly InputKind[] = [
  "nodeStart",
  "nodeBoot",
  "storeDetection",
  "storeFailover",
  "entryDetection",
  "rerouting",
];

export interface MarginText extends Pick<Margin, "field" | "isAssumed" | "used"> {
  /** With the marks that {@link marginsNote} explains. */
  readonly condition: string;
  /** The value in the scenario, such as `now 50s`. It is "" if the condition is relative to it. */
  readonly now: string;
  /** For example `missed at 52s under zone-a`. It is "" if no value missed the objective. */
  readonly missed: string;
}

export interface MarginRow {
  readonly result: ObjectiveResult;
  readonly margins: readonly MarginText[];
  /** What was not found. */
  readonly notes: readonly string[];
}

export function marginRows({ margins, objectives }: Pick<Summary, "margins" | "objectives">): MarginRow[] {
  return (margins?.objectives ?? []).flatMap((one): MarginRow | [] => {
    const result = objectives.find(({ objective }) => isDeepEqual(objective, one.objective));
    if (result === undefined || result.status === "fail") return [];
    const notes = one.unknown.map(({ field, reason }) => `(unknown for ${field}: ${reason})`);
    if (notes.length + one.margins.length === 0) notes.push("(no varied input takes part)");
    const excepted = (one.exceptStates ?? []).map((name) => STATE_PHRASES[name]);
    if (excepted.length > 0) notes.push(`(except ${listText(excepted)}, where it is missed already)`);
    // How late damage may be noticed is the first question about it, even if the answer is days.
    const margins = one.margins.toSorted(
      (a, b) => Number(b.input === "notice") - Number(a.input === "notice"),
    );
    return { result, margins: margins.map(marginText), notes };
  });
}

export function marginsNote(shown: readonly MarginText[]): string {
  return [
    "One input changes at a time.",
    ...(shown.some(({ isAssumed }) => isAssumed) ? ["* Now a default or a guess."] : []),
  ].join(" ");
}

function marginText(margin: Margin): MarginText {
  const { input, of, backup, unit, value, holdsAt, missedAt, failure, field, isAssumed, used } = margin;
  const isUnneeded = unit === "flag" && missedAt === null;
  const unchanged = RANDOM_TIMES.includes(input) ? "the same time as now" : secondsText(value);
  const limit = holdsAt === value && unit === "s" ? unchanged : valueText(holdsAt, unit);
  const condition = `${CONDITIONS[input](limit, nameText(of))}${backup === undefined ? "" : ` (backup[${backup}])`}${missedAt === null ? " (no miss found)" : ""}${isAssumed ? " *" : ""}`;
  const now = unit === "s" ? secondsText(value) : valueText(value, unit);
  return {
    condition: isUnneeded ? "(it needs no new nodes)" : condition,
    now: value === 0 || unit === "factor" ? "" : `now ${now}`,
    missed:
      missedAt === null
        ? ""
        : `missed ${unit === "flag" ? "otherwise" : `at ${valueText(missedAt, unit)}`} under ${failure}`,
    field,
    isAssumed: isAssumed && !isUnneeded,
    used,
  };
}

function valueText(value: number, unit: InputValue["unit"]): string {
  if (unit === "s") return durationText(value * SECOND, MILLISECOND);
  return `${Number((100 * (unit === "factor" ? value - 1 : value)).toFixed(1))} %`;
}
