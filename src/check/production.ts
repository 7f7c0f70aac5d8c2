/** Decides which environments are production. Only those can fail a check, and only those are edited. */

import { PRODUCTION } from "../base/check/production-name.ts";
import { namePattern } from "../base/name-pattern.ts";
import type { Problem } from "../base/problem.ts";
import { closestOf } from "../base/spelling.ts";
import { BadInput } from "../experiments/input/bad-input.ts";
import { formatProblem } from "../kube/read/problems.ts";
import type { RenderedRepository } from "../repository/repository.ts";
import type { Environment } from "../repository/types.ts";
import { isProductionStage, isVariantOfStage } from "../scenario/sources/stages.ts";
import type { CheckConfig } from "./config.ts";
import type { Checked, FixedSources } from "./fixes/at-source.ts";
import type { OpenedEnvironments, OpenOptions } from "./open-environments.ts";

type Rated<One> = One & Pick<Environment, "exclusion"> & { readonly isProduction: boolean };

/** `names` are all environments, including those that are not checked. Throws {@link BadInput}. */
export function withProduction<One extends Environment>(
  checked: readonly One[],
  names: readonly string[],
  hasSomethingToJudge: (environment: One) => boolean,
  options: Pick<OpenOptions, "environment" | "config" | "warn"> & Pick<OpenedEnvironments, "isPartial">,
): Rated<One>[] {
  const {
    environment = [],
    config: { production, sources },
    isPartial,
    warn,
  } = options;
  const chosen = (isProduction: (name: string) => boolean): Rated<One>[] =>
    checked.map((one) => ({ ...one, exclusion: undefined, isProduction: isProduction(one.name) }));
  if (environment.length > 0) return chosen(() => true);
  if (production === undefined) {
    const exists = checked.some((one) => one.exclusion === undefined && hasSomethingToJudge(one));
    return checked.map((one) => ({ ...one, isProduction: !exists || one.exclusion === undefined }));
  }
  const known = [...new Set([...names, ...sources.flatMap((one) => one.environment ?? [])])];
  const errors = production.flatMap(({ pattern, excludes, file, line }, index): Problem[] => {
    if (known.some((name) => namePattern(pattern).test(name))) return [];
    const place = { file, line, path: `spec.production[${index}]` };
    // A mistyped name would take an environment out of the verdict.
    if (!excludes && !(isPartial && production[0]?.pattern === "*")) {
      const message = `expected one of ${known.join(", ")}, got "${pattern}"`;
      const suggestion = closestOf(pattern, known);
      return [{ ...place, message, ...(suggestion !== undefined && { suggestion }), severity: "error" }];
    }
    const message = `no environment matches ${pattern}, so this entry has no effect`;
    if (!isPartial) warn(formatProblem({ ...place, message, severity: "warning" }));
    return [];
  });
  if (errors.length > 0) throw new BadInput(errors);
  const rated = chosen(
    (name) => production.findLast(({ pattern }) => namePattern(pattern).test(name))?.excludes === false,
  );
  if (checked.length === 0 || rated.some(({ isProduction }) => isProduction)) return rated;
  // The user has asked for a part of the repository, and means that part.
  if (isPartial) return chosen(() => true);
  throw new BadInput([`${production[0]?.file}: spec.production: expected an environment with a workload`]);
}

/**
 * A check counts every environment as production unless something speaks against it. Of those, this returns the one whose name
 * says so, if the others that do are only its variants: `prod` beside `prod-dr` and `charts/tools`, but not beside `prod-eu`.
 * `unnamed` is the environment that has the name of the project.
 */
export function plainProductionAmong<Named extends Pick<Environment, "name">>(
  production: readonly Named[],
  unnamed: string,
): Named | undefined {
  const named = production.filter(({ name }) => name !== unnamed && PRODUCTION.test(name));
  // An environment that follows no convention is named after its path.
  return named.find(
    ({ name }) =>
      !name.includes("/") &&
      isProductionStage(name) &&
      named.every((other) => other.name === name || isVariantOfStage(other.name, name)),
  );
}

/** Whether `spec.production` starts with everything, and then names what is not production. */
export function excludesFromAll({ production: [first, ...others] = [] }: CheckConfig): boolean {
  return first?.pattern === "*" && !first.excludes && others.some(({ excludes }) => excludes);
}

/** Whether these are one environment, or the parts of one. */
export function isUndivided(environments: readonly Pick<Environment, "name" | "partOf">[]): boolean {
  return new Set(environments.map(({ name, partOf = name }) => partOf)).size === 1;
}

/**
 * Edits only what production needs, and if possible where no other environment changes. If that leaves out a fix, as
 * when production has a chart's defaults, the edits are verified as if there were only production.
 */
export async function fixProduction(
  repository: RenderedRepository,
  environments: readonly Rated<Environment>[],
  checked: Checked,
  fix: (repository: RenderedRepository, checked: Checked) => Promise<FixedSources> | undefined,
): Promise<FixedSources | undefined> {
  const others = new Set(environments.flatMap(({ name, isProduction }) => (isProduction ? [] : name)));
  if (others.size === 0) return fix(repository, checked);
  const production = new Map([...checked].filter(([name]) => !others.has(name)));
  // The findings of the other environments need their lines and fixes too.
  const rest = await fix(repository, new Map([...checked].filter(([name]) => others.has(name))));
  const alone = {
    ...repository,
    environments: repository.environments.filter(({ name }) => !others.has(name)),
  };
  const apart = await fix(repository, production);
  const shared = omittedFixes(apart) > 0 ? await fix(alone, production) : apart;
  const own = omittedFixes(shared) < omittedFixes(apart) ? shared : apart;
  return own && { ...own, findings: new Map([...(rest?.findings ?? []), ...own.findings]) };
}

/** A fix that is applied only in part counts half. */
function omittedFixes(sources: FixedSources | undefined): number {
  return [...(sources?.findings.values() ?? [])]
    .flat()
    .reduce((sum, { fix }) => sum + (fix?.obstacle ? 1 : fix?.omitted ? 0.5 : 0), 0);
}
