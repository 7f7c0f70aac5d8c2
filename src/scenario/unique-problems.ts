/** Collects the validation errors and warnings of all variants of one study file, without duplicates. */
import type { Problem } from "../base/problem.ts";
import { Problems } from "../kube/read/problems.ts";

/** Reports a problem only once, even if several variants have it. */
export class UniqueProblems {
  readonly problems: Problems;
  readonly #seen = new Set<string>();

  constructor(problems: Problems) {
    this.problems = problems;
  }

  add(problem: Problem): void {
    const { line, column, path, message, suggestion } = problem;
    const key = JSON.stringify([line, column, path, message, suggestion]);
    if (this.#seen.has(key)) return;
    this.#seen.add(key);
    this.problems.add(problem);
  }
}

/** Calls `read`, adds its problems to `unique`, and returns its result. */
export function collect<Result>(unique: UniqueProblems, read: (localProblems: Problems) => Result): Result {
  const localProblems = new Problems();
  const result = read(localProblems);
  for (const problem of localProblems.list()) unique.add(problem);
  return result;
}
