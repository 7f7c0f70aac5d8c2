/** Problems of many variants of one file. */
import { type Problem, Problems } from "../kube/read/problems.js";

/** What is wrong in several cells at one place is told once. */
export class Once {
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

/** What `read` returns; its problems go to `once`. */
export function collect<Result>(once: Once, read: (own: Problems) => Result): Result {
  const own = new Problems();
  const result = read(own);
  for (const problem of own.list()) once.add(problem);
  return result;
}
