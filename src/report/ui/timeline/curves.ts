/** Chooses the lines of a series that are drawn, and names them for the legend and the tooltip. */
import { entryAt } from "../../data/timeline-lines.ts";
import type { Line, RunGroup, RunId, Series } from "../../data/timeline-types.ts";
import { seriesValueText } from "./axis.ts";

export interface Curve {
  /** It stays the same when the reader chooses another series, so that a hidden curve stays hidden. */
  readonly key: string;
  readonly label: string;
  /** A band has its lower and its upper edge as `lines`. A policy is the median of another policy's runs. */
  readonly kind: "shown" | "median" | "band" | "runs" | "policy";
  /** The number of a `--series-N` colour. */
  readonly colour: number;
  readonly lines: readonly Line[];
}

const COLOUR_COUNT = 8;

/** Returns the curves in the order of the legend. Earlier ones are drawn on top. */
export function curvesOf(series: Series, shown: RunId | undefined): Curve[] {
  const { failure } =
    series.groups.find(({ runs }) => runs.some(({ replication }) => replication === shown?.replication)) ??
    series.groups[0] ??
    {};
  const groups = series.groups.filter((group) => group.failure === failure);
  const own = groups.find(({ policy }) => policy === shown?.policy) ?? groups[0];
  if (own === undefined) return [];
  const colourOf = (group: RunGroup): number => 1 + (groups.indexOf(group) % COLOUR_COUNT);
  const { policy, runs, runCount, band } = own;
  const run =
    shown === undefined ? runs[0] : runs.find(({ replication }) => replication === shown.replication);
  const curves: Curve[] = [];
  const add = (kind: Curve["kind"], label: string, lines: readonly Line[]): void => {
    curves.push({ key: kind, kind, label, lines, colour: colourOf(own) });
  };
  if (run !== undefined)
    add("shown", groups.length > 1 ? `${policy}, run ${run.replication}` : `Run ${run.replication}`, [
      run.line,
    ]);
  if (band !== undefined) {
    add("median", "Median", [band.median]);
    add("band", `Range of ${runCount} runs${failure === undefined ? "" : ` of ${failure}`}`, [
      band.min,
      band.max,
    ]);
    add(
      "runs",
      runs.length < runCount ? `${runs.length} single runs` : "Single runs",
      runs.map(({ line }) => line),
    );
  }
  const others = groups.flatMap((group): Curve[] => {
    const line = group.band?.median ?? group.runs[0]?.line;
    if (group === own || line === undefined) return [];
    const label = group.band === undefined ? group.policy : `${group.policy}, median`;
    return [{ key: `policy ${group.policy}`, kind: "policy", label, lines: [line], colour: colourOf(group) }];
  });
  return [...curves, ...others];
}

/** The value of a curve at a time, or the range of a band. An approximate value starts with `≈`. */
export function curveValueText({ lines }: Curve, { stepSeconds, unit }: Series, seconds: number): string {
  const texts = lines.map((line) =>
    seriesValueText(line.values[entryAt(line, seconds / stepSeconds)] ?? 0, unit),
  );
  return `${lines.some(({ isDownsampled }) => isDownsampled) ? "≈ " : ""}${[...new Set(texts)].join(" to ")}`;
}
