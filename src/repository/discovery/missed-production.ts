/**
 * Finds the charts whose values for production no source uses. Something that was not read then deploys production
 * from the chart's defaults, and the releases that were found are most likely for something else.
 */

import { posix } from "node:path";
import { PRODUCTION } from "../../base/check/production-name.ts";
import type { FileSource } from "../../kube/read/file-source.ts";
import { sourcePath } from "../environments.ts";
import { lineageOf } from "../fixes/verify.ts";
import type { Release } from "../types.ts";
import { INCOMPLETE, valuesFilesIn, valuesFilesOf } from "./chart-roots.ts";
import type { Scan } from "./scan.ts";

export interface MissedProduction {
  readonly values: string;
  /** The chart's values.yaml, on which they build. */
  readonly defaults: string;
  /** The releases of the chart. It is empty if one of them is named after production too. */
  readonly releases: readonly Release[];
}

export function missedProduction(
  scanned: Scan,
  all: readonly Release[],
  root: string,
  from: FileSource,
): MissedProduction[] {
  return scanned.charts.flatMap((chart) => {
    const releases = all.filter(({ source }) => source.kind === "chart" && source.chart === chart.folder);
    // The chart's own name, such as production-tools, says nothing about a release.
    const fromChart = (file: string): string => posix.relative(chart.folder, file);
    const namesOf = (release: Release): string[] =>
      lineageOf(release).flatMap(({ source, cluster = "", deployer }) => [
        cluster,
        deployer?.name ?? "",
        source.kind === "chart" ? source.namespace : sourcePath(source, root),
        ...valuesFilesIn(source).map(fromChart),
      ]);
    if (releases.length === 0) return [];
    const used = all.flatMap(({ source }) => valuesFilesIn(source));
    const hasProduction = releases.flatMap(namesOf).some((name) => PRODUCTION.test(name));
    const defaults = posix.join(chart.folder, "values.yaml");
    return valuesFilesOf(chart, scanned, from)
      .filter(
        (file) =>
          PRODUCTION.test(fromChart(file)) && !INCOMPLETE.test(posix.basename(file)) && !used.includes(file),
      )
      .map((values) => ({ values, defaults, releases: hasProduction ? [] : releases }));
  });
}
