import { expect } from "vitest";
import { InvalidScenario } from "./scenarios.ts";

/** Expects that compiling fails at the field whose path ends with `pathEnd`, and records the messages about it. */
export function expectRefusal(compile: () => unknown, pathEnd: string): void {
  try {
    compile();
  } catch (error) {
    if (!(error instanceof InvalidScenario)) throw error;
    const errors = error.problems.filter(
      ({ severity, path }) => severity === "error" && path.endsWith(pathEnd),
    );
    expect(errors, `errors at ${pathEnd} in: ${error.message}`).not.toEqual([]);
    expect([...new Set(errors.map(({ message }) => message))].join("\n")).toMatchSnapshot();
    return;
  }
  expect.fail("the scenario was accepted");
}
