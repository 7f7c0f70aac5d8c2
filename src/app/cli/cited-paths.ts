/**
 * Makes the files that an answer cites open from the working directory.
 *
 * Stored results must not depend on where they were made, so they name a file by its path from the scenario's folder, or only by
 * its name. For example, `seatrial run study/scenario.yaml` stores `app.yaml:34` and `scenario.yaml:24`, and its screen has
 * `k8s/app.yaml:34` and `study/scenario.yaml:24`.
 */

import { isAbsolute, posix } from "node:path";
import { shownFileOf } from "../../base/assumption.ts";
import type { Problem } from "../../base/problem.ts";
import { isMapping } from "../../base/units/plain-data.ts";
import { withSlashes } from "../../kube/read/files.ts";
import type { Summary } from "../../report/summary/types.ts";

export interface CitedFiles {
  /** The scenario's path as the user gave it. */
  readonly scenario: string;
  /** All files that were read, by their paths from the scenario's folder. */
  readonly inputs: readonly string[];
  /** The answer cites these by the name of their file, which several inputs may have. */
  readonly problems: readonly Pick<Problem, "file" | "line">[];
}

const FILE_AND_LINE = /[\w.@+/-]+(?=:(\d+))/g;

/** A scenario that is given by an absolute path keeps the short names, because its paths would fill the screen. */
export function withOpenablePaths<Answer extends Pick<Summary, "assumptions">>(
  answer: Answer,
  files: CitedFiles,
): Answer {
  if (isAbsolute(files.scenario)) return answer;
  const pathOf = pathFinder(files);
  const rewritten = (value: unknown): unknown => {
    if (typeof value === "string")
      return value.replace(FILE_AND_LINE, (name, line) => pathOf(name, Number(line)));
    if (Array.isArray(value)) return value.map(rewritten);
    if (!isMapping(value) || Object.getPrototypeOf(value) !== Object.prototype) return value;
    const { file, line } = value;
    const members = Object.fromEntries(
      Object.entries(value).map(([key, member]) => [key, rewritten(member)]),
    );
    return typeof file === "string" && typeof line === "number"
      ? { ...members, file: pathOf(file, line) }
      : members;
  };
  const assumptions = answer.assumptions.map((assumption) => ({
    ...assumption,
    shownFile: pathOf(shownFileOf(assumption), assumption.line),
  }));
  return { ...(rewritten(answer) as Answer), assumptions };
}

/** The function returns a name unchanged if it fits no input, or several. */
function pathFinder({ scenario, inputs, problems }: CitedFiles): (name: string, line?: number) => string {
  const folder = posix.dirname(withSlashes(scenario));
  const pathsByInput = new Map(inputs.map((input) => [input, posix.join(folder, input)]));
  const paths = new Set(pathsByInput.values());
  const pathsByName = Map.groupBy(paths, (path) => posix.basename(path));
  return (name, line) => {
    const ofProblem = problems
      .filter((problem) => problem.line === line)
      .map(({ file }) => posix.normalize(withSlashes(file)))
      .find((path) => paths.has(path) && posix.basename(path) === name);
    const [only, other] = pathsByName.get(name) ?? [];
    return ofProblem ?? pathsByInput.get(name) ?? (other === undefined ? only : undefined) ?? name;
  };
}
