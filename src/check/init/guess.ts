/**
 * Guesses the settings of a check. The input is opened twice: without settings to find the sources, and then with a
 * draft that lists them. The environments and Services come from the second time, because placeholders can make a chart
 * render, and because their names must be the ones that later checks see.
 */
import { posix } from "node:path";
import { present } from "../../base/assert.ts";
import { BadInput, stopOnErrors, type Warn } from "../../experiments/input/bad-input.ts";
import type { FileSource } from "../../kube/read/file-source.ts";
import { Problems } from "../../kube/read/problems.ts";
import { withTexts } from "../../kube/read/texts.ts";
import { partName } from "../../repository/exclusions.ts";
import { rootOf } from "../../repository/fixes/verify.ts";
import { isAmong } from "../../repository/given-sources.ts";
import type { Release } from "../../repository/types.ts";
import { type CheckConfig, NO_CONFIG, readCheckConfig } from "../config.ts";
import { type OpenedEnvironments, type OpenOptions, openEnvironments } from "../open-environments.ts";
import { guessImportance } from "./importance.ts";
import { guessEnvironment } from "./production.ts";
import { guessSources } from "./sources.ts";
import { type Guesses, settingsText } from "./text.ts";

export type GuessOptions = Omit<OpenOptions, "config"> & {
  /** Where the settings will be written. */
  readonly file: string;
};

export async function guessSettings(
  paths: readonly string[],
  from: FileSource,
  options: GuessOptions,
): Promise<Guesses> {
  const { name, file, warn, fetch = false, signal } = options;
  const inputs = paths.length === 0 ? ["."] : paths;
  const found = await openEnvironments(paths, from, { ...options, config: NO_CONFIG });
  try {
    const { repository } = found;
    // A later source without a name joins the repository's own environment, so that one must not be excluded.
    const rated = ratedEnvironments(found).map((one) =>
      one.name === name && !one.isProduction ? { ...one, name: partName(name, one.exclusion) } : one,
    );
    const draft: Guesses = {
      name,
      sources: repository
        ? await guessSources(
            { ...repository, environments: rated },
            { folder: posix.dirname(file), inputs, from },
          )
        : [],
      unused: (repository?.unused ?? [])
        .filter(({ affectsVerdict }) => affectsVerdict)
        .map((one) => ({ ...one, subject: posix.relative(posix.dirname(file), one.subject) })),
      environments: rated.map((one) => guessEnvironment(one.name, [one])),
      importance: [],
      otherImportance: [],
    };
    if (repository === undefined) return withImportance(draft, found, warn);
    const config = configOf(draft, file, from);
    // A check ignores the listed sources that are not below its paths.
    if (!config.sources.every((one) => isAmong(one, inputs)))
      throw new BadInput([`--init: expected the folders that have the sources, got ${inputs.join(" ")}`]);
    const listed = await openEnvironments(paths, from, { name, fetch, signal, config, warn: () => {} });
    listed.close();
    const originOf = (release: Release) => {
      const root = rootOf(release);
      const earlier = draft.sources[config.sources.findIndex(({ source }) => source === root.source)]?.root;
      const id = `${earlier?.id}${release.id.slice(root.id.length)}`;
      const origins = rated.filter(({ releases }) => releases.some((one) => one.id === id));
      // What several environments share, such as a folder of budgets, says nothing about any of them.
      return origins.length > 1 ? [] : [origins[0]];
    };
    const environments = listed.environments.map((one) =>
      guessEnvironment(one.name, one.releases.flatMap(originOf)),
    );
    return withImportance({ ...draft, environments }, listed, warn);
  } finally {
    found.close();
  }
}

/** Includes those without workloads, because their sources must be listed too. */
function ratedEnvironments({ environments, repository }: OpenedEnvironments) {
  return (repository?.environments ?? environments).map(
    (one) =>
      environments.find(({ name }) => name === one.name) ?? {
        ...one,
        isProduction: one.exclusion === undefined,
      },
  );
}

function configOf(guesses: Guesses, file: string, from: FileSource): CheckConfig {
  const problems = new Problems();
  const { readFile } = withTexts(from, "", [{ path: file, text: settingsText(guesses) }]);
  const config = readCheckConfig(file, { ...from, readFile }, problems);
  stopOnErrors(problems);
  return present(config, "a file without errors has settings");
}

function withImportance(guesses: Guesses, { environments }: OpenedEnvironments, warn: Warn): Guesses {
  const production = guesses.environments.flatMap(({ name, isProduction }) => (isProduction ? name : []));
  const guessFor = (isProduction: boolean) =>
    guessImportance(
      environments.filter(({ name }) => production.includes(name) === isProduction),
      warn,
    );
  const importance = guessFor(true);
  const names = new Set(importance.map(({ of }) => of));
  return { ...guesses, importance, otherImportance: guessFor(false).filter(({ of }) => !names.has(of)) };
}
