/** Reads a recording of failovers. tools/recordings/failovers/README.md describes the format. */
import { Fields } from "../etcd/fields.ts";
import { PROGRAMS, type Program, type Settings } from "./programs.ts";

const ONE_LOST = (["leader", "follower"] as const).flatMap((member) =>
  (["power", "sigterm", "kill", "cut"] as const).map((fault) => `${member}-${fault}` as const),
);
const EVENTS = [...ONE_LOST, "two-lost-with-leader", "two-lost-followers"] as const;

export type EventName = (typeof EVENTS)[number];

export interface Trial {
  readonly event: EventName;
  readonly outageSeconds: number;
  /** Writes did not resume before the members returned, so the outage is a lower bound. */
  readonly untilReturn: boolean;
  /** Undefined if the recording did not look the writes up. */
  readonly writesLost: number | undefined;
}

export interface Series {
  readonly application: string;
  readonly program: Program;
  readonly variant: string;
  readonly version: string;
  readonly settings: Settings;
  readonly trials: readonly Trial[];
}

export function losesTwo(event: EventName): boolean {
  return event.startsWith("two-lost");
}

/** Throws UnusableFile with all validation errors. */
export function readSeries(text: string): Series[] {
  return Fields.read(text, (file) => {
    const application = file.text("application");
    const program = Object.hasOwn(PROGRAMS, application) ? PROGRAMS[application] : undefined;
    if (program === undefined)
      file.addError("application", `expected one of ${Object.keys(PROGRAMS).join(", ")}`);
    const version = file.text("version");
    const all = file.each("series", (series, index) => ({
      application,
      variant: series.textOr("variant", `series ${index + 1}`),
      version: series.textOr("version", version),
      settings: readSettings(series.fields("settings")),
      trials: series.has("trials") ? series.each("trials", readTrial) : powerTrials(series),
    }));
    return program === undefined ? [] : all.map((series) => ({ ...series, program }));
  });
}

function readSettings(fields: Fields): Settings {
  const entries = fields.keys().flatMap((key) => {
    const value = fields.raw(key);
    if (typeof value === "string" || typeof value === "number" || typeof value === "boolean")
      return [[key, value] as const];
    fields.addError(key, "expected a string, a number, true or false");
    return [];
  });
  return Object.fromEntries(entries);
}

function readTrial(trial: Fields): Trial {
  const event = EVENTS.find((one) => one === trial.raw("event"));
  if (event === undefined) trial.addError("event", `expected one of ${EVENTS.join(", ")}`);
  const outageMs = trial.number("outageMs");
  if (outageMs < 0) trial.addError("outageMs", "expected a number of at least 0");
  return {
    event: event ?? "leader-power",
    outageSeconds: outageMs / 1000,
    untilReturn: trial.flagOr("untilReturn", false),
    writesLost: trial.numberOrNull("acknowledgedLost") ?? undefined,
  };
}

/** The files in tools/recordings/failover have only the times after a silent loss of the leader. */
function powerTrials(series: Fields): Trial[] {
  const times = series.numbers("failoverMs");
  if (times.length === 0) series.addError("trials", "expected trials, or at least one time in failoverMs");
  return times.map((ms) => ({
    event: "leader-power",
    outageSeconds: ms / 1000,
    untilReturn: false,
    writesLost: undefined,
  }));
}
