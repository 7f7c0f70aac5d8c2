/** Checks errors and warnings by their typed fields, and records their sentences in `test/answers/wording`. */

import { expect } from "vitest";
import type { Problem } from "../../src/base/problem.ts";
import { formatProblem, type Problems } from "../../src/kube/read/problems.ts";

/** The position, the path and the value are checked if they are given. The severity and the suggestion always are. */
export interface ExpectedProblem {
  /** `file`, `file:line` or `file:line:column`. */
  readonly at?: string;
  readonly path?: string;
  readonly value?: unknown;
  /** Names and figures that only the message has. */
  readonly mentions?: readonly string[];
  readonly suggestion?: string;
  /** The default is an error. */
  readonly severity?: "warning";
}

export function expectProblems(problems: Pick<Problems, "list">, expected: readonly ExpectedProblem[]): void {
  const found = problems.list();
  const shown = found.map(formatProblem).join("\n");
  expect(
    found.map((problem, index) => checkedFields(problem, expected[index] ?? {})),
    shown,
  ).toEqual(expected);
  expect(withoutPositions(shown)).toMatchSnapshot();
}

/** Like `expectProblems`, for a function that throws the formatted errors. */
export function expectRefusal(compile: () => unknown, expected: string | RegExp): void {
  let message = "";
  try {
    compile();
  } catch (error) {
    message = (error as Error).message;
  }
  expect(message).toMatch(expected);
  expect(withoutPositions(message)).toMatchSnapshot();
}

/** A change to a shared builder moves the lines, and must not change the recorded wording. */
function withoutPositions(messages: string): string {
  return messages.replace(/^([\w./-]+)(?::\d+)+:/gm, "$1:");
}

function checkedFields(problem: Problem, expected: ExpectedProblem) {
  const { file, line, column, path, value, message, suggestion, severity } = problem;
  return {
    at: expected.at && [file, line, column].slice(0, expected.at.split(":").length).join(":"),
    ...("path" in expected && { path }),
    ...("value" in expected && { value }),
    mentions: expected.mentions?.filter((text) => message.includes(text)),
    suggestion,
    ...(severity === "warning" && { severity }),
  };
}
