/**
 * The page's state as a URL fragment, such as `#scenario=link-cut&runs=2&change=nodes:a-web-0:3:130&t=135`. The
 * address says what is shown, so a link needs no code of its own. work.ts adds what was typed into the forms of a study.
 */
import { FAILURE_KIND_NAMES } from "../../../base/failures/failure-kinds.ts";
import { releasedFailureKind } from "../../../base/failures/released-kinds.ts";
import type { TimeRange } from "../../../report/data/timeline-types.ts";
import { type Change, type ChangeBody, PATCH_SOURCES, REPAIR_FIELDS, TIMERS } from "../changes.ts";
import { type RunChoice, SEARCHES } from "../messages.ts";
import { FORM_STEPS, type FormStep } from "../study/messages.ts";

export const STEPS = [...FORM_STEPS, "result"] as const;
export type Step = (typeof STEPS)[number];

export interface Address extends RunChoice {
  /** The name of an example, or "". */
  readonly scenario: string;
  /** Identifies files that the user has opened in this tab, or "". The files are not part of the address. */
  readonly files: string;
  /** The scenario or study to run among those files, or "" for the default. */
  readonly file: string;
  /** The scenarios among those files that are compared as layouts. If there are any, `file` is not run. */
  readonly layouts: readonly string[];
  /** The sites of an outage study of those files, each as `SITE=CENTRE,CENTRE`. */
  readonly sites: readonly string[];
  /** With null, a study shows its result, or its services if it has no sites yet. */
  readonly step: FormStep | null;
  /** The finding of `check` whose trial is replayed, or "". */
  readonly finding: string;
  /** Whether that trial is compared with the finding's fix. */
  readonly fix: boolean;
  readonly changes: readonly Change[];
  /** The replication that is replayed, or null for the worst one. */
  readonly run: number | null;
  /** Whether `run` is the one in which the last change was made. It may have another number since. */
  readonly continuesRun: boolean;
  readonly seconds: number | null;
  /** The part of the run that the timeline shows, or null for the incident. */
  readonly zoom: TimeRange | null;
  /** The selected element as `kind/name` or `kind/name@cluster`, or "". */
  readonly select: string;
}

export const HOME: Address = {
  scenario: "",
  files: "",
  file: "",
  layouts: [],
  sites: [],
  step: null,
  finding: "",
  fix: false,
  variant: "",
  eachFailure: null,
  search: null,
  policies: [],
  horizon: "",
  runs: "",
  changes: [],
  run: null,
  continuesRun: false,
  seconds: null,
  zoom: null,
  select: "",
};

/** What belongs to one result, and no longer holds for other files. */
export const NO_SELECTION = { search: null, run: null, seconds: null, zoom: null, select: "" } as const;

export function stepInAddress(step: Step): Address["step"] {
  return step === "result" ? null : step;
}

/** The parameters that hold plain text, by their field. */
const TEXTS = {
  scenario: "scenario",
  files: "files",
  file: "file",
  finding: "finding",
  variant: "variant",
  horizon: "until",
  runs: "runs",
  select: "select",
} as const;

const PARAMETERS: readonly string[] = [
  ...Object.values(TEXTS),
  "layout",
  "site",
  "step",
  "each-failure",
  "find",
  "fix",
  "policy",
  "change",
  "run",
  "continued",
  "t",
  "zoom",
];

export function formatAddress(address: Address): string {
  const { layouts, sites, eachFailure, search, fix, policies, changes, run, seconds, zoom } = address;
  const texts = Object.entries(TEXTS).map(([field, name]) => [name, address[field as keyof typeof TEXTS]]);
  const parameters = [
    ...texts.map(([name, text]) => [name, escaped(text ?? "")]),
    ...layouts.map((path) => ["layout", escaped(path)]),
    ...sites.map((site) => ["site", escaped(site)]),
    ["step", address.step ?? ""],
    ["each-failure", eachFailure === null ? "" : FLAG.format(eachFailure)],
    ["find", search ?? ""],
    ["fix", fix ? "1" : ""],
    ...policies.map((policy) => ["policy", escaped(policy)]),
    ...changes.map((change) => ["change", formatChange(change)]),
    ["run", String(run ?? "")],
    ["continued", address.continuesRun ? "1" : ""],
    ["t", String(seconds ?? "")],
    ["zoom", zoom === null ? "" : RANGE.format(zoom)],
  ];
  return `#${parameters.flatMap(([name, value]) => (value === "" ? [] : `${name}=${value}`)).join("&")}`;
}

/** Returns the address, and an error for each parameter that could not be read. */
export function parseAddress(fragment: string): { readonly address: Address; readonly errors: string[] } {
  const errors: string[] = [];
  const pairs = fragment
    .replace(/^#/, "")
    .split("&")
    .filter((pair) => pair !== "")
    .map((pair) => ({ name: pair.split("=", 1)[0] ?? "", value: pair.replace(/^[^=]*=?/, "") }));
  for (const { name } of pairs)
    if (!PARAMETERS.includes(name))
      errors.push(`address: expected one of ${PARAMETERS.join(", ")}, got "${name}"`);
  const all = <Value>(name: string, expected: string, parse: (text: string) => Value | undefined): Value[] =>
    pairs.flatMap((pair) => {
      if (pair.name !== name || pair.value === "") return [];
      const value = parse(pair.value);
      if (value === undefined) errors.push(`address: ${name}: expected ${expected}, got "${pair.value}"`);
      return value === undefined ? [] : [value];
    });
  const texts = Object.entries(TEXTS).map(([field, name]) => [field, all(name, "text", unescaped)[0] ?? ""]);
  const address: Address = {
    ...HOME,
    ...Object.fromEntries(texts),
    layouts: all("layout", "text", unescaped),
    sites: all("site", "text", unescaped),
    step: all("step", "services, sites or values", oneOf(FORM_STEPS).parse)[0] ?? null,
    eachFailure: all("each-failure", "1 or 0", FLAG.parse)[0] ?? null,
    search: all("find", SEARCHES.join(" or "), oneOf(SEARCHES).parse)[0] ?? null,
    fix: all("fix", "1 or 0", FLAG.parse)[0] ?? false,
    policies: all("policy", "text", unescaped),
    changes: all("change", "a change that was made on this page", parseChange),
    run: all("run", "a whole number", WHOLE.parse)[0] ?? null,
    continuesRun: all("continued", "1 or 0", FLAG.parse)[0] ?? false,
    seconds: all("t", "a number of seconds", NUMBER.parse)[0] ?? null,
    zoom: all("zoom", "a range of seconds such as 590-700", RANGE.parse)[0] ?? null,
  };
  return { address, errors };
}

/** Converts one field of a change. `parse` returns undefined if the text is invalid. */
interface Codec<Value> {
  format(value: Value): string;
  parse(text: string): Value | undefined;
}

const TEXT: Codec<string> = { format: escaped, parse: unescaped };
const FLAG: Codec<boolean> = {
  format: (value) => (value ? "1" : "0"),
  parse: (text) => (/^[01]$/.test(text) ? text === "1" : undefined),
};
const WHOLE = matching(/^\d{1,12}$/);
const NUMBER = matching(/^\d{1,12}(?:\.\d+)?$/);
const NUMBER_OR_NULL: Codec<number | null> = {
  format: (value) => String(value ?? ""),
  parse: (text) => (text === "" ? null : NUMBER.parse(text)),
};
const RANGE: Codec<TimeRange> = {
  format: ({ from, to }) => `${inMilliseconds(from)}-${inMilliseconds(to)}`,
  parse: (text) => {
    const [from, to, ...rest] = text.split("-").map(NUMBER.parse);
    return from !== undefined && to !== undefined && from < to && rest.length === 0
      ? { from, to }
      : undefined;
  },
};
/** An empty item is written as `$`, which is otherwise escaped, so that `[""]` differs from `[]`. */
const LIST: Codec<readonly string[]> = {
  format: (items) => items.map((item) => escaped(item) || "$").join(","),
  parse: (text) => {
    const items = text === "" ? [] : text.split(",").map((item) => (item === "$" ? "" : unescaped(item)));
    return items.every((item) => item !== undefined) ? items : undefined;
  },
};

type Fields<One> = { readonly [Field in Exclude<keyof One, "kind">]: Codec<One[Field]> };

/** A change is written as its kind and then these fields, separated by colons. Its cluster follows an `@`. */
const CHANGE_FIELDS: { readonly [One in ChangeBody as One["kind"]]: Fields<One> } = {
  fail: {
    failure: {
      format: releasedFailureKind,
      parse: (text) => FAILURE_KIND_NAMES.find((kind) => releasedFailureKind(kind) === text),
    },
    scope: TEXT,
    target: LIST,
    atSeconds: NUMBER,
    forSeconds: NUMBER_OR_NULL,
    skipsLaterFailures: FLAG,
  },
  restore: { target: TEXT, entry: WHOLE, field: oneOf(REPAIR_FIELDS), forSeconds: NUMBER, atSeconds: NUMBER },
  scale: { workload: TEXT, name: TEXT, replicas: WHOLE, atSeconds: NUMBER },
  nodes: { like: TEXT, count: WHOLE, atSeconds: NUMBER },
  policy: { policy: TEXT, atSeconds: NUMBER },
  timer: {
    timer: oneOf(Object.keys(TIMERS) as (keyof typeof TIMERS)[]),
    seconds: NUMBER,
    atSeconds: NUMBER_OR_NULL,
  },
  edit: { path: TEXT, line: matching(/^[1-9]\d{0,11}$/), removed: WHOLE, added: LIST },
  patch: {
    source: oneOf(Object.keys(PATCH_SOURCES) as (keyof typeof PATCH_SOURCES)[]),
    items: LIST,
    diff: TEXT,
  },
};

function fieldsOf(kind: string): [string, Codec<unknown>][] {
  return Object.hasOwn(CHANGE_FIELDS, kind) ? Object.entries(CHANGE_FIELDS[kind as Change["kind"]]) : [];
}

function formatChange(change: Change): string {
  const values: Readonly<Record<string, unknown>> = change;
  const fields = fieldsOf(change.kind).map(([field, { format }]) => format(values[field]));
  return (
    [change.kind, ...fields].join(":") + (change.cluster === undefined ? "" : `@${escaped(change.cluster)}`)
  );
}

function parseChange(text: string): Change | undefined {
  const [, body = text, cluster] = /^(.*)@([a-z\d][a-z\d.-]*)$/i.exec(text) ?? [];
  const [kind = "", ...parts] = body.split(":");
  const values = fieldsOf(kind).map(([field, { parse }], index) => [field, parse(parts[index] ?? "")]);
  const isValid = parts.length > 0 && parts.length === values.length;
  if (!isValid || values.some(([, value]) => value === undefined)) return undefined;
  return { kind, ...Object.fromEntries(values), ...(cluster && { cluster }) } as Change;
}

/** Rounds a time in seconds to the precision of the address. */
export function inMilliseconds(seconds: number): number {
  return Math.round(seconds * 1000) / 1000;
}

function matching(pattern: RegExp): Codec<number> {
  return { format: String, parse: (text) => (pattern.test(text) ? Number(text) : undefined) };
}

function oneOf<Name extends string>(names: readonly Name[]): Codec<Name> {
  return { format: String, parse: (text) => names.find((name) => name === text) };
}

/** Slashes are left as they are, because most names have them. */
function escaped(text: string): string {
  return encodeURIComponent(text).replaceAll("%2F", "/");
}

function unescaped(text: string): string | undefined {
  try {
    return decodeURIComponent(text.replaceAll("+", " "));
  } catch {
    return undefined;
  }
}
