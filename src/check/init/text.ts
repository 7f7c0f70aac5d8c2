/** Writes the guesses of `seatrial check --init` as a seatrial.yaml, with the reason for each in a comment. */

import type { Omission } from "../../base/problem.ts";
import { writeYaml } from "../../kube/read/yaml.ts";
import type { GuessedImportance } from "./importance.ts";
import type { GuessedEnvironment } from "./production.ts";
import type { GuessedSource } from "./sources.ts";

export interface Guesses {
  readonly name: string;
  /** It is empty if the manifests are read as they are. */
  readonly sources: readonly GuessedSource[];
  /** What looks as if it were deployed, although no source uses it. */
  readonly unused: readonly Omission[];
  readonly environments: readonly GuessedEnvironment[];
  readonly importance: readonly GuessedImportance[];
  /** The Services that production does not have. */
  readonly otherImportance: readonly GuessedImportance[];
}

const HEADER = `# "seatrial check --init" has guessed these settings. Correct them, and commit the file.
apiVersion: seatrial.dev/v1alpha1
kind: Check`;

const GATE = `# The check fails only on an important Service, an objective, a change for the worse (--base),
# or redundancy that does not work. Without this field, every critical finding fails it.
gate: intent`;

const PLAIN = `# Nothing needs rendering, so all manifests in the checked paths are read, and all are production.
# To check only some, list them:
# sources: [{ manifests: PATH, environment: production }]
# production: [production]`;

const PRODUCTION = `# The environments that can fail the check. To exclude one, put "!" before its name.
# The last entry that matches counts, so "!*" and then a name at the end keep only that one.
production:`;

const IMPORTANCE = `# The long outage of a critical Service, or of one that it calls, fails the check. Add each new Service.
# The last entry that matches counts, so { of: service/NAMESPACE/*, level: auxiliary } at the end changes many.`;

const SOURCES = `# What is rendered and checked. A source that is missing here is not checked; with the gate above, it makes
# the verdict WARN, and a new one stops --base. To leave a source out, give it an environment that is not production.
sources:`;

export function settingsText(guesses: Guesses): string {
  const { name, sources, unused } = guesses;
  const questions = unused.map(({ subject, message }) => comment(`NOT LISTED: ${subject}: ${message}.`));
  const sections = [
    GATE,
    sources.length === 0 ? PLAIN : productionText(guesses),
    importanceText(guesses),
    ...(sources.length === 0 ? [] : [listed(SOURCES, [...questions, ...sources.map(sourceText)])]),
  ];
  return `${HEADER}\nmetadata: { name: ${scalar(name)} }\nspec:\n${indented(sections.join("\n\n"))}\n`;
}

function productionText({ environments }: Guesses): string {
  const lines = environments
    .toSorted((a, b) => Number(b.isProduction) - Number(a.isProduction))
    .map(({ name, isProduction, reason }) => item(JSON.stringify(isProduction ? name : `!${name}`), reason));
  return listed(PRODUCTION, [
    item('"*"', "An environment that is not named below counts as production."),
    ...lines,
  ]);
}

function importanceText({ importance, otherImportance }: Guesses): string {
  const lineOf = ({ of, level, reason, isAnnotated }: GuessedImportance): string =>
    item(`{ of: ${scalar(of)}, level: ${level} }`, reason, !isAnnotated);
  const isEmpty = [...importance, ...otherImportance].every(({ isAnnotated }) => isAnnotated);
  return listed(`${IMPORTANCE}\n${isEmpty ? "# " : ""}importance:`, [
    ...importance.map(lineOf),
    ...(otherImportance.length === 0
      ? []
      : ["# Production does not have these:", ...otherImportance.map(lineOf)]),
  ]);
}

function sourceText({ entry, reasons }: GuessedSource): string {
  return [...reasons.map(comment), writeYaml([entry]).trimEnd()].join("\n");
}

function item(value: string, reason: string, isActive = true): string {
  return `${isActive ? "" : "# "}- ${value}  ${comment(reason)}`;
}

/** A reason can have a name from the repository, which must not end the comment. */
function comment(text: string): string {
  return `# ${text.replace(/[\s\p{Cc}]+/gu, " ")}`;
}

function scalar(text: string): string {
  return /^[\w./-]+$/.test(text) ? writeYaml(text).trimEnd() : JSON.stringify(text);
}

function listed(head: string, items: readonly string[]): string {
  return [head, ...items.map(indented)].join("\n");
}

function indented(text: string): string {
  return text.replace(/(?<=^|\n)(?=.)/g, "  ");
}
