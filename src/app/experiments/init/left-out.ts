/**
 * Names what a repository has beside the sources of a scenario, and what may still be a part of production.
 *
 * Without a deployer, only names show how a chart is installed. Where they leave that open, `init` warns, and the scenario states
 * its guess beside each verdict. For example, values-prod-us.yaml may be complete, or may build on values-prod.yaml.
 */
import { posix } from "node:path";
import { PRODUCTION } from "../../../base/check/production-name.js";
import { groupedBy } from "../../../base/units/lists.js";
import { listText } from "../../../base/words.js";
import type { Warn } from "../../../experiments/input/bad-input.js";
import { type EnvironmentPart, isSameSource, lastValuesOf } from "../../../repository/deployments.js";
import { parentChartsOf, scanForScenario } from "../../../repository/discovery/scenario-search.js";
import { isSamePath } from "../../../repository/discovery/walk.js";
import { nameOf, sourceFolder } from "../../../repository/environments.js";
import type { RenderedRepository } from "../../../repository/repository.js";
import type { Environment, Release } from "../../../repository/types.js";
import type { Guess } from "../../../scenario/init/part.js";
import { SOURCES_FIELD } from "./environments.js";

interface LeftOut {
  readonly path: string;
  readonly warning?: string;
  /** Returns the assumption, given the path from the root of the repository. */
  readonly assumed?: ((path: string) => string) | undefined;
}

/** `production` are the environments that look like production. */
export function leftOutOf(
  { repository, environment }: EnvironmentPart,
  production: readonly Environment[],
  warn: Warn,
): Guess[] {
  const others = production.filter(({ name }) => name !== environment.name);
  const all = [
    ...unusedFiles(repository),
    ...(PRODUCTION.test(environment.name) ? otherCharts(environment, others, repository.root) : []),
    ...parentCharts(environment, repository),
    ...sharedCharts(environment),
  ];
  for (const { path, warning } of all) if (warning !== undefined) warn(`${path}: warning: ${warning}`);
  return all.flatMap(({ path, assumed }) =>
    assumed
      ? {
          text: assumed(posix.relative(repository.root, path) || "."),
          field: SOURCES_FIELD,
          decidesResult: true,
        }
      : [],
  );
}

function unusedFiles({ unused, root }: RenderedRepository): LeftOut[] {
  return unused
    .filter(({ affectsVerdict }) => affectsVerdict)
    .map(({ subject, message }) => ({
      path: subject,
      warning: message,
      assumed: PRODUCTION.test(posix.relative(root, subject))
        ? (path) => `production does not use ${path}`
        : undefined,
    }));
}

/** A chart without values for the chosen environment is an environment of its own, and so is a more general values file. */
function otherCharts(
  { name, releases }: Environment,
  others: readonly Environment[],
  root: string,
): LeftOut[] {
  return others
    .flatMap((other) => other.releases.filter(isBareChart))
    .flatMap((release): LeftOut | LeftOut[] => {
      const [stage, values] = [nameOf(release, root), lastValuesOf(release.source)];
      const isStudied = releases.some(({ source }) => isSameSource(source, release.source));
      if (stage === undefined && (values !== undefined || !isStudied))
        return {
          path: values ?? sourceFolder(release.source),
          warning: `it is left out, because it has no values for ${name}; if it runs there, add it to workload.manifests`,
          assumed: (path) => `no pods of ${path}, which has no values for ${name}`,
        };
      if (values === undefined || !isStudied || !name.startsWith(`${stage}-`)) return [];
      return {
        path: values,
        warning: `it is left out; if ${name} builds on it, pass both files with --values`,
        assumed: (path) => `${name} does not build on ${path}`,
      };
    });
}

function parentCharts({ releases }: Environment, { checkout }: RenderedRepository): LeftOut[] {
  const charts = [...new Set(releases.filter(isBareChart).map(({ source }) => sourceFolder(source)))];
  if (charts.every((chart) => isSamePath(chart, checkout.root))) return [];
  const scanned = scanForScenario([checkout.root], checkout.from);
  return charts.flatMap((chart) => {
    const parents = parentChartsOf(chart, scanned, checkout);
    const names = listText(parents.map((parent) => posix.relative(checkout.root, parent) || "the root"));
    if (parents.length === 0) return [];
    return {
      path: chart,
      warning: `the scenario lacks the values that it gets as a subchart of ${names}; to use them, pass that chart`,
      assumed: (path: string) => `${path} is deployed by itself, and not as a subchart of ${names}`,
    };
  });
}

/** The values files of the releases could also be the layers of one. */
function sharedCharts({ releases }: Environment): LeftOut[] {
  const byChart = groupedBy(releases.filter(isBareChart), ({ source }) => sourceFolder(source));
  return [...byChart].flatMap(([chart, ofChart]) => {
    const names = ofChart.flatMap(({ source }) => (source.kind === "chart" ? source.release : []));
    const assumed = (path: string) => `${listText(names)} are separate releases of ${path}`;
    return names.length > 1 ? { path: chart, assumed } : [];
  });
}

function isBareChart({ source, deployer }: Release): boolean {
  return source.kind === "chart" && typeof source.chart === "string" && deployer === undefined;
}
