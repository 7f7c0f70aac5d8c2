/**
 * Decides which environments get fixes. The result files have those of all environments, but only production is edited,
 * so a preview of the edits can usually do without the others.
 */

import { lineageOf } from "../repository/fixes/verify.ts";
import type { CheckedInput, FindFixes } from "./environments.ts";
import type { Checked, FixedSources } from "./fixes/at-source.ts";
import type { EnvironmentInput } from "./open-environments.ts";

interface FixSteps {
  readonly findFixes: FindFixes;
  readonly fixAtSource: (outputs: Checked) => Promise<FixedSources | undefined> | undefined;
  /** True if only the fixes of production are shown. */
  readonly skipsOthers: boolean;
}

interface FixedEnvironments {
  readonly checked: readonly CheckedInput[];
  readonly sources: FixedSources | undefined;
}

export async function fixEnvironments(
  environments: readonly EnvironmentInput[],
  { findFixes, fixAtSource, skipsOthers }: FixSteps,
): Promise<FixedEnvironments> {
  const fix = async (wanted: readonly EnvironmentInput[]): Promise<FixedEnvironments> => {
    const checked = await findFixes(wanted);
    const own = checked.filter(({ name }) => wanted.some((one) => one.name === name));
    return { checked, sources: await fixAtSource(new Map(own.map(({ name, output }) => [name, output]))) };
  };
  if (!skipsOthers) return fix(environments);
  const production = await fix(environments.filter(({ isProduction }) => isProduction));
  const others = environments.filter(({ isProduction }) => !isProduction);
  if (!mayShareFix(production, others)) return production;
  const { checked, sources } = await fix(others);
  const findings = new Map([...(sources?.findings ?? []), ...(production.sources?.findings ?? [])]);
  return { checked, sources: production.sources && { ...production.sources, findings } };
}

/** Findings whose fixes are in the same place are merged, which affects the order in which the fixes are listed. */
function mayShareFix({ checked, sources }: FixedEnvironments, others: readonly EnvironmentInput[]): boolean {
  const releases = others.flatMap(({ releases }) => releases.flatMap(lineageOf));
  const shared = new Set(
    releases.flatMap(({ files, documents }) => [...files, ...documents.map(({ file }) => file)]),
  );
  return checked
    .flatMap(({ name, output }) => sources?.findings.get(name) ?? output.result.findings)
    .some(({ fix }) => fix?.patch !== undefined && shared.has(fix.file));
}
