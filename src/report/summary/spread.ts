/** Finds the median and the worst of a metric's values, and formats them. */

import { isChosen } from "../../assessment/challenge/chosen-runs.ts";
import type { MetricSummary, ScenarioResults } from "../../assessment/scenario-results.ts";
import { METRICS, type Metric } from "../../base/metrics/metric-table.ts";
import { amountText } from "../../base/metrics/metric-text.ts";
import type { MetricRef } from "../../base/metrics/ranking.ts";
import type { RunValue } from "../../base/metrics/replication.ts";
import { worseFirst } from "../../base/metrics/run-values.ts";
import { parseSubject } from "../../base/metrics/subject.ts";
import { DAY, type Micros, SECOND } from "../../base/units/time.ts";
import { nameText } from "../../base/words.ts";
import { failureOfRun } from "../../experiments/statistics/failure-runs.ts";
import type { FailureOutcome } from "../../outages/types.ts";
import type { Spread } from "./types.ts";

/** The finished runs of one policy, with their metrics indexed by name. */
export class PolicyResults {
  readonly policy: string;
  readonly runs: ScenarioResults["runs"];
  readonly terms: ScenarioResults["terms"];
  readonly warmUpUs: Micros;
  readonly #separateFailures: readonly string[];
  /** The place of each failure in the recovery table. */
  readonly #places: ReadonlyMap<string | undefined, number>;
  readonly #outcomes: readonly FailureOutcome[];
  readonly #runs: ReadonlyMap<number, ScenarioResults["runs"][number]>;
  readonly #rows = new Map<string, Map<string, MetricSummary>>();

  constructor(
    { runs, summary, terms, warmUpUs, separateFailures = [], recovery }: ScenarioResults,
    policy: string,
  ) {
    this.policy = policy;
    this.runs = runs.filter((run) => run.policy === policy);
    this.terms = terms;
    this.warmUpUs = warmUpUs;
    this.#separateFailures = separateFailures;
    const { failures = [] } = recovery?.find((table) => table.policy === policy) ?? {};
    this.#outcomes = failures;
    this.#places = new Map(failures.map(({ failure }, place) => [failure, place]));
    this.#runs = new Map(this.runs.map((run) => [run.replication, run]));
    for (const row of summary) {
      if (row.policy !== policy) continue;
      this.#rows.set(row.metric, (this.#rows.get(row.metric) ?? new Map()).set(row.of, row));
    }
  }

  /** Whether the runs simulate different failures, one each. */
  get takesTurns(): boolean {
    return this.#separateFailures.length > 1;
  }

  missesRto(service: string): boolean {
    return this.#outcomes.some(({ rows }) =>
      rows.some(({ of, missed }) => of === service && missed.includes("rto")),
    );
  }

  run(replication: number): ScenarioResults["runs"][number] | undefined {
    return this.#runs.get(replication);
  }

  /** Returns the failure whose turn it is in a run, or undefined if the failures do not take turns. */
  failureOf(replication: number): string | undefined {
    return failureOfRun(replication, this.#separateFailures);
  }

  /** Whether a Service that had not recovered when this run ended is known not to recover by itself. */
  needsRepair(service: string, replication: number): boolean {
    return this.#outcomes.some(({ rows }) =>
      rows.some(
        ({ of, rto }) => of === service && rto?.replication === replication && rto.course === "untilRepair",
      ),
    );
  }

  row({ metric, of }: MetricRef): MetricSummary | undefined {
    return this.#rows.get(metric)?.get(of);
  }

  values(name: MetricRef): readonly RunValue[] {
    const { runs = [], chosenRuns } = this.row(name) ?? {};
    return chosenRuns ? [...runs, ...chosenRuns] : runs;
  }

  /** For a metric that only describes a run, the highest value counts as the worst. */
  spread(name: MetricRef): Spread | null {
    const isHigherBetter = METRICS.Scenario.find(name.metric)?.better === "higher";
    return this.spreadOf(this.values(name), isHigherBetter ? "higher" : "lower");
  }

  /**
   * Returns null if there are no values. Of equal values, that of the worse failure or else the first is the worst. A median over different failures
   * would describe none of them, so it covers only the failure of the worst run.
   */
  spreadOf(values: readonly RunValue[], better: "higher" | "lower"): Spread | null {
    const placeOf = ({ replication }: RunValue): number => this.#places.get(this.failureOf(replication)) ?? 0;
    const sorted = values.toSorted(
      (a, b) => worseFirst(better)(a, { ...b, replication: a.replication }) || placeOf(a) - placeOf(b),
    );
    const [worst] = sorted;
    if (worst === undefined) return null;
    const failure = this.failureOf(worst.replication);
    const same = sorted.filter(({ replication }) => this.failureOf(replication) === failure);
    const own = same.filter(({ replication }) => !isChosen(this.run(replication)));
    const alike = own.length > 0 ? own : same;
    const middle = (alike.length - 1) / 2;
    const [worse = worst, other = worst] = [alike[Math.floor(middle)], alike[Math.ceil(middle)]];
    const median = { value: (worse.value + other.value) / 2, censored: worse.censored };
    return { median, worst, runs: sorted.length, ...(failure !== undefined && { failure }) };
  }

  subjects(metric: string): string[] {
    return [...(this.#rows.get(metric)?.keys() ?? [])];
  }

  /** The runs that the scenario asks for. Those of the challenge are no random sample, so no count includes them. */
  get ownRuns(): ScenarioResults["runs"] {
    return this.runs.filter((run) => !isChosen(run));
  }

  ownCount(affected: readonly Pick<RunValue, "replication">[]): number {
    return affected.filter(({ replication }) => !isChosen(this.run(replication))).length;
  }

  /** Returns " (2 of 5 runs)", or "" if all of the scenario's own runs are affected. */
  inRuns(affected: readonly Pick<RunValue, "replication">[]): string {
    const [count, total] = [this.ownCount(affected), this.ownRuns.length];
    if (count === 0 && affected.length > 0) return " (on a sampled placement)";
    return count < total ? ` (${count} of ${total} runs)` : "";
  }
}

/** Like {@link amountText}, but a fraction gets two decimals, because compared values are often close. */
export function closeAmountText(value: number, unit: string): string {
  // Beside days, seconds only make a number too wide for its place.
  if (unit === "s" && value * SECOND >= DAY) return amountText(60 * Math.round(value / 60), unit);
  const isMidRange = unit === "share" && value > 0.01 && value < 0.99;
  return isMidRange ? `${Number((100 * value).toFixed(2))} %` : amountText(value, unit);
}

/** Formats one run's value. A lower bound is written as `> 18m`. */
export function runValueText({ value, censored }: Spread["median"], unit: string): string {
  return `${censored ? "> " : ""}${amountText(value, unit)}`;
}

/** The `label` defaults to that of a Scenario's metric in the metric table, and else to the metric's name. */
interface TitledMetric extends MetricRef {
  readonly label?: string | undefined;
}

/** For example `Success rate`, or `Recovery time (RTO) of shop/web`. */
export function metricTitle(titled: TitledMetric): string {
  return joined(metricTitleParts(titled));
}

/** Names a metric after "the", such as `lowest number of replicas of web`. */
export function metricPhrase(metric: Metric, of: string): string {
  const { label, statistic, unit } = metric;
  const title = resourceLabel(metric, of) ?? joined(titleParts(statistic?.of ?? label, of));
  return [statistic?.name, COUNT_UNITS.includes(unit) && "number of", lowerCased(title)]
    .filter(Boolean)
    .join(" ");
}

interface TitleParts {
  readonly label: string;
  readonly subject?: string;
}

/** An event, and the resource of a metric with `afterResource`, become part of the label. */
export function metricTitleParts({ metric, of, label }: TitledMetric): TitleParts {
  const definition = METRICS.Scenario.find(metric);
  const ofResource = definition && resourceLabel(definition, of);
  if (ofResource === undefined) return titleParts(label ?? definition?.label ?? metric, of);
  return { label: definition?.statistic ? `${ofResource} (${definition.statistic.name})` : ofResource };
}

function titleParts(label: string, of: string): TitleParts {
  const { kind, name } = parseSubject(of);
  if (kind === "event") return { label: `${label} after ${nameText(of)}` };
  return name === "" || kind === "resource" ? { label } : { label, subject: nameText(of) };
}

function joined({ label, subject }: TitleParts): string {
  return subject === undefined ? label : `${label} of ${subject}`;
}

/** For example `CPU allocation`, without the statistic. It is undefined unless the metric's title starts with its resource. */
function resourceLabel({ afterResource }: Metric, of: string): string | undefined {
  if (afterResource === undefined || parseSubject(of).kind !== "resource") return undefined;
  return `${resourceTitle(of)} ${afterResource}`;
}

/** Returns `CPU` for `resource/cpu`, and `GPU` for `resource/nvidia.com/gpu`. */
export function resourceTitle(of: string): string {
  const resource = nameText(of).replace(/^.*\//, "");
  if (resource.startsWith("gpu")) return "GPU";
  return resource === "cpu" ? "CPU" : resource;
}

/** The units of metrics that count things. */
export const COUNT_UNITS: readonly string[] = [
  "pods",
  "nodes",
  "requests",
  "operations",
  "writes",
  "times",
  "changes",
  "terms",
];

/** Lower-cases the first letter of a label, unless it starts an abbreviation or a Kubernetes term. */
export function lowerCased(label: string): string {
  return /^(?:[A-Z]{2}|Pending|Ready|Job)/.test(label)
    ? label
    : label.slice(0, 1).toLowerCase() + label.slice(1);
}

export function waitText({ seconds, censored = false }: { seconds: number; censored?: boolean }): string {
  return `${censored ? "> " : ""}${closeAmountText(seconds, "s")}`;
}
