/**
 * Turns the growth options of a plan into the load of each workload in each month. Month 0 is today. At a monthly
 * rate r, month k has (1 + r)^k times today's load, which is the load at the end of that month.
 */
import type { DisplayNames } from "../../base/display-names.ts";
import { knownName, withShownNames } from "../../base/typed-names.ts";
import {
  type CalendarMonth,
  hasYear,
  isoMonthText,
  monthReadings,
  monthsIn,
  PERIOD_EXPECTED,
} from "../../base/units/calendar.ts";
import { listText } from "../../base/words.ts";
import { BadInput, stopOrWarn, unknownName, type Warn } from "../../experiments/input/bad-input.ts";
import { userFiles } from "../../experiments/input/files.ts";
import type { KubernetesObject } from "../../kube/api/objects.ts";
import type { WorkloadObject } from "../../kube/api/workloads.ts";
import { type Forecast, readForecast } from "../../kube/read/forecast.ts";
import { Problems } from "../../kube/read/problems.ts";
import { type EncodingOption, readTableContent } from "../../kube/read/table-file.ts";
import { isWorkload, workloadSize } from "../../kube/rules/workload-kinds.ts";
import { fractionOf } from "../../scenario/scalars.ts";
import type { PlanOptions } from "../plan-options.ts";
import { SYSTEM_NAMESPACE } from "../scaling.ts";
import { generalColumn, workloadNamed } from "./forecast-columns.ts";

/** Growth is projected at most this many months ahead. */
export const MONTHS_MAX = 120;

const LISTED_MAX = 20;

/** The name that stands for all workloads, as in a forecast's header. */
export const ALL = "load";

export interface Projection {
  /** The number of months to plan. It is undefined if the question is only how long the nodes last. */
  readonly months: number | undefined;
  /** The calendar month of month 1. */
  readonly start: CalendarMonth | undefined;
  readonly leadMonths: number | undefined;
  /** By `namespace/name`, namespace or {@link ALL}: the load of each month as a multiple of today's. */
  readonly factors: ReadonlyMap<string, readonly number[]>;
  /** The names whose factors come from the forecast, and not from a rate. */
  readonly forecastNames: readonly string[];
  /** The rates of `spec.plan.growth` that apply, and the names whose rates the options replace. */
  readonly ofScenario?: {
    readonly rates: Readonly<Record<string, number>>;
    readonly replaced: readonly string[];
  };
}

/** Returns undefined if the options give no growth. Throws {@link BadInput} with all errors. */
export function projectionOf(
  options: PlanOptions,
  objects: readonly KubernetesObject[],
  warn: Warn,
  scenario?: {
    readonly file: string;
    readonly growth: Readonly<Record<string, string>> | undefined;
    readonly displayNames?: DisplayNames | undefined;
  },
): Projection | undefined {
  const errors: string[] = [];
  const known = new Set(objects.filter(isWorkload).filter(canGrow).flatMap(namesOf));
  const names = scenario?.displayNames;
  const forecast =
    options.forecast === undefined ? undefined : loadForecast(options.forecast, options, known, names, warn);
  const factors = new Map<string, readonly number[]>();
  const knownLine = (): string =>
    `  In the scenario: ${listText(withShownNames([...known], names), LISTED_MAX)}`;
  const add = (source: string, name: string, series: readonly number[], others = ""): void => {
    const expected = `${others}a namespace or the namespace/name of a workload that is not a DaemonSet`;
    if (name !== ALL && !known.has(name)) {
      errors.push(...unknownName(source, expected, name, known).lines);
      if (names !== undefined && !errors.includes(knownLine())) errors.push(knownLine());
    }
    if (factors.has(name)) errors.push(`${source}: expected a rate or a forecast for "${name}", got both`);
    factors.set(name, series);
  };
  if (options.growth !== undefined) add("--growth", ALL, compounded(options.growth));
  for (const [name, rate] of Object.entries(options.growthOf ?? {}))
    add("--growth-of", name, compounded(rate));
  for (const [name, series] of forecast?.factors ?? [])
    add(`${options.forecast}:${forecast?.headerLine}`, name, series, `"${ALL}" for all workloads, `);
  const months = options.months ?? forecast?.months;
  const asksForGrowth = months !== undefined || factors.size > 0;
  const ofScenario = asksForGrowth && scenario?.growth ? scenarioRates(scenario.growth, factors) : undefined;
  for (const [name, rate] of Object.entries(ofScenario?.rates ?? {}))
    add(`${scenario?.file}: spec.plan.growth`, name, compounded(rate), `"${ALL}" for all workloads, `);
  if (months !== undefined) errors.push(...monthErrors(months, factors.size > 0, forecast));
  else {
    const flags = { "--start": options.start, "--lead-time": options.leadTime, "--range": options.range };
    for (const [flag, value] of Object.entries(flags))
      if (value !== undefined) errors.push(`${flag}: expected --months too`);
  }
  if (options.range !== undefined && !(options.range > 0 && options.range <= 1))
    errors.push(`--range: expected a percentage above 0% and up to 100%, got ${100 * options.range}%`);
  const start = startOf(options.start, forecast, errors);
  const leadMonths = options.leadTime === undefined ? undefined : monthsIn(options.leadTime);
  if (options.leadTime !== undefined && leadMonths === undefined)
    errors.push(`--lead-time: ${PERIOD_EXPECTED}, got "${options.leadTime}"`);
  if (errors.length > 0) throw new BadInput(errors);
  const forecastNames = [...(forecast?.factors.keys() ?? [])];
  return factors.size === 0
    ? undefined
    : { months, start, leadMonths, factors, forecastNames, ...(ofScenario && { ofScenario }) };
}

/**
 * Returns the projection with more or less growth. A `change` of 0.25 turns a monthly rate of 4 % into 5 %, and a
 * forecast of 40 % above today into 50 %. It also makes a decline a quarter smaller, so that the load is never lower.
 */
export function withGrowthChanged(projection: Projection, change: number): Projection {
  const changed = (factor: number): number => Math.max(0, factor + change * Math.abs(factor - 1));
  const factors = [...projection.factors].map(([name, series]): [string, number[]] => [
    name,
    projection.forecastNames.includes(name) ? series.map(changed) : compounded(changed(series[1] ?? 1) - 1),
  ]);
  return { ...projection, factors: new Map(factors) };
}

/** An option replaces the scenario's rates for all workloads that it covers, even the more specific ones. */
function scenarioRates(growth: Readonly<Record<string, string>>, given: Projection["factors"]) {
  const replaced = Object.keys(growth).filter((name) => {
    const [namespace = ""] = name.split("/");
    return given.has(name) || given.has(namespace) || (given.has(ALL) && namespace !== SYSTEM_NAMESPACE);
  });
  const kept = Object.entries(growth).filter(([name]) => !replaced.includes(name));
  return { rates: Object.fromEntries(kept.map(([name, rate]) => [name, fractionOf(rate)])), replaced };
}

/** The most specific name decides. Returns undefined if no growth is given for the workload. */
export function factorsFor(
  { factors }: Projection,
  workload: KubernetesObject,
): readonly number[] | undefined {
  const general = workload.metadata.namespace === SYSTEM_NAMESPACE ? [] : [ALL];
  return [...namesOf(workload), ...general].map((name) => factors.get(name)).find(Boolean);
}

function namesOf({ metadata: { namespace, name } }: KubernetesObject): string[] {
  return [`${namespace}/${name}`, namespace];
}

function canGrow(workload: WorkloadObject): boolean {
  return workloadSize(workload) !== undefined;
}

function compounded(rate: number): number[] {
  const factors = [1];
  for (let factor = 1 + rate; factors.length <= MONTHS_MAX; factor *= 1 + rate) factors.push(factor);
  return factors;
}

function loadForecast(
  path: string,
  option: EncodingOption,
  known: ReadonlySet<string>,
  names: DisplayNames | undefined,
  warn: Warn,
): Forecast | undefined {
  const content = readTableContent(path, userFiles(), option);
  if (content === undefined)
    throw new BadInput([`${path}: expected a forecast as CSV or .xlsx, but it cannot be read`]);
  const problems = new Problems();
  const forecast = readForecast(content, path, problems, option);
  stopOrWarn(problems, warn);
  if (forecast === undefined) return undefined;
  const [at, columns] = [`${path}:${forecast.headerLine}`, [...forecast.factors.keys()]];
  const [only = ""] = columns;
  const workload =
    columns.length === 1 && !known.has(only) && only !== ALL && workloadNamed(only, known, names);
  if (workload)
    throw new BadInput([
      `${at}: expected "${ALL}" for all workloads or "${workload}" for that one, because "${only}" could mean either`,
    ]);
  const general = columns.includes(ALL) ? ALL : generalColumn(columns, known, names);
  if (general !== undefined && general !== ALL)
    warn(`${at}: warning: the column "${general}" is read as the load of all workloads`);
  const factors = new Map<string, readonly number[]>();
  for (const [column, series] of forecast.factors) {
    const name = column === general ? ALL : knownName(column, known, names);
    if (factors.has(name))
      throw new BadInput([`${at}: expected one column for "${name}", but "${column}" is a second one`]);
    factors.set(name, series);
  }
  return { ...forecast, factors };
}

function monthErrors(months: number, hasGrowth: boolean, forecast: Forecast | undefined): string[] {
  if (!hasGrowth) return ["--months: expected --growth, --growth-of or --forecast too, or spec.plan.growth"];
  if (!Number.isInteger(months) || months < 1 || months > MONTHS_MAX)
    return [`--months: expected a whole number from 1 to ${MONTHS_MAX}, got ${months}`];
  if (forecast === undefined || months <= forecast.months) return [];
  return [
    `--months: expected at most ${forecast.months}, as the forecast's first row is today, got ${months}`,
  ];
}

function startOf(text: string | undefined, forecast: Forecast | undefined, errors: string[]) {
  const own = forecast?.start;
  if (text === undefined) return own;
  const [start] = /^\d{4}-\d\d$/.test(text) ? monthReadings(text) : [];
  if (start === undefined) errors.push(`--start: expected a month such as 2027-01, got "${text}"`);
  else if (own !== undefined && !(hasYear(own) ? start === own : start % 12 === own % 12))
    errors.push(`--start: expected ${isoMonthText(own)}, the forecast's second row, got "${text}"`);
  return start;
}
