/**
 * Reads and writes budgets.txt. Each case is a disruption budget over the pods of a Deployment, some of which
 * are not Ready.
 */
import { readFileSync, writeFileSync } from "node:fs";
import { type Manifest, manifestOf } from "../../../kube/api-server/cases.ts";

const FILE = new URL("budgets.txt", import.meta.url);

export interface BudgetCase {
  readonly line: string;
  readonly budget: Manifest;
  readonly pods: number;
  readonly ready: number;
  /** The recorded result, in the format of {@link answerOf}. */
  readonly answer: string;
}

export function readBudgetCases(): BudgetCase[] {
  const lines = readFileSync(FILE, "utf8").split("\n");
  return lines.flatMap((line, nth) => {
    const found = /^(.*) \| ([0-9]+) pods, ([0-9]+) ready$/.exec(line);
    if (found === null) return [];
    const [, budget = "", pods, ready] = found;
    const next = lines[nth + 1] ?? "";
    const answer = next.startsWith("  ") ? next.trim() : "";
    return [{ line, budget: manifestOf(budget), pods: Number(pods), ready: Number(ready), answer }];
  });
}

/**
 * Formats the result of one case for budgets.txt. `allowed` is the budget's disruptionsAllowed. `ready` says
 * whether a Ready pod may be evicted, and `unready` says the same for a pod that is not Ready. Each is
 * undefined if there is no such pod.
 */
export function answerOf(allowed: number, ready: boolean | undefined, unready: boolean | undefined): string {
  const describePod = (may: boolean | undefined, which: string): string[] =>
    may === undefined ? [] : [`a pod that is ${which} ${may ? "may go" : "stays"}`];
  return [`allows ${allowed}`, ...describePod(ready, "ready"), ...describePod(unready, "not ready")].join(
    ", ",
  );
}

export function writeBudgetAnswers(answers: ReadonlyMap<string, string>): void {
  const lines = readFileSync(FILE, "utf8")
    .split("\n")
    .filter((line) => !line.startsWith("  "))
    .flatMap((line) => (answers.has(line) ? [line, `  ${answers.get(line)}`] : [line]));
  writeFileSync(FILE, lines.join("\n"));
}
