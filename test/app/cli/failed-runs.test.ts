/** Tests who is named as the source of a run's error. */
import { expect, it } from "vitest";
import { reportFailures } from "../../../src/app/cli/failed-runs.ts";
import type { Terminal } from "../../../src/app/cli/terminal.ts";
import { PolicyRunError } from "../../../src/base/policy-run-error.ts";
import { LivelockError } from "../../../src/engine/simulation.ts";
import { policyFileIfThrownIn } from "../../../src/experiments/runner/experiment.ts";
import { partly } from "../../hand-made.ts";

it.each([
  ["a program's invalid answer", new PolicyRunError("a.py", [], "bad"), "a.py", "a.py"],
  ["a loop with a policy file", new LivelockError("loop"), "a.py", "a.py"],
  ["a loop without one", new LivelockError("loop"), undefined, "internal"],
  ["any other error", new Error("bug"), "a.py", "internal"],
])("names the source of %s", (_, { stack: error = "" }, file, source) => {
  const lines: string[] = [];
  const terminal = partly<Terminal>({ err: (line) => void lines.push(line) });
  reportFailures([{ replication: 0, error, ...policyFileIfThrownIn(file, error) }], terminal);
  const [introduction] = lines[0]?.split(": ") ?? [];
  expect(introduction).toContain(source);
  expect(introduction).toMatchSnapshot();
});
