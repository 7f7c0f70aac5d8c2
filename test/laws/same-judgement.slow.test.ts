/**
 * Law 3. A scenario that runs alone, as a policy, as a variant or as a layout has the same runs and the same challenge, so it
 * must be judged alike. The web page evaluates it with the same function as the library.
 */

import { join } from "node:path";
import { isDeepStrictEqual } from "node:util";
import { afterAll } from "vitest";
import { statusOf } from "../../src/assessment/label.ts";
import { assess, type ExperimentDetails } from "../../src/index.ts";
import { Workspace } from "../app/cli/harness.ts";
import { limitSamples } from "../assessment/challenge/few-samples.ts";
import { combinationOf } from "../cluster/fuzz/combinations/features.ts";
import { testLaw } from "./law.ts";

const workspace = new Workspace();
afterAll(() => workspace.remove());

// Each state repeats the sampling. The fixed seeds need only some of the samples, and new ones take all.
if (process.env.SEATRIAL_SEED === undefined) limitSamples(10, { afterHistory: 5 });

const COMMANDS = {
  run: ["run", "scenario.yaml"],
  policies: ["compare", "policies.yaml"],
  study: ["run", "study.yaml"],
  layouts: ["compare", "scenario.yaml", "copy.yaml", "--objectives"],
};

/** This seed once gave layouts other reasons than `run`. It costs ten times as much as the others, so it compares only those. */
const EXPENSIVE_SEED = 7151;

testLaw("the same outcome and requirements get the same result in every command", {
  // The first three have failed. The last misses an objective.
  seeds: [20270150, 7018, EXPENSIVE_SEED, 8],
  decidedFractionMin: 0.4,
  async check(seed) {
    if (!writeInputs(seed)) return { isDecided: false, violations: [] };
    const answers = await answersOf(seed, true);
    const isMissed = answers[0]?.code === 1;
    if (!isMissed || differing(answers).length === 0)
      return { isDecided: true, violations: differing(answers) };
    // After a miss, only a comparison goes on to search for further ones. The reasons of the own runs must still agree.
    const labels = answers.map(({ command, code, status }) => ({ command, code, status }));
    return {
      isDecided: true,
      violations: [...differing(labels), ...differing(await answersOf(seed, false))],
    };
  },
});

async function answersOf(seed: number, challenge: boolean) {
  const answers = [];
  const { run, layouts } = COMMANDS;
  for (const [command, args] of Object.entries(seed === EXPENSIVE_SEED ? { run, layouts } : COMMANDS)) {
    const flags = ["--out", `${command}-${seed}`, "--json", ...(challenge ? [] : ["--no-challenge"])];
    const { code, stdout, stderr } = await workspace.inFolder(...args, ...flags);
    if (code > 1) throw new Error(`${command}: ${stderr}`);
    answers.push(summaryOf(command, code, JSON.parse(stdout).answer));
  }
  if (seed === EXPENSIVE_SEED) return answers;
  const { verdict, details } = await assess(join(workspace.folder, "scenario.yaml"), { challenge });
  return [...answers, summaryOf("library", Number(verdict.status === "fail"), details.answer)];
}

function differing(answers: readonly { readonly command: string }[]): object[] {
  const [expected] = answers;
  return answers.flatMap((one) =>
    isDeepStrictEqual(one, { ...expected, command: one.command }) ? [] : { ...one, expected },
  );
}

/** A comparison of layouts tries each failure alone, so only one is kept. Returns false if there is none. */
function writeInputs(seed: number): boolean {
  const { files } = combinationOf(seed);
  const { spec: given, ...head } = JSON.parse(files["scenario.yaml"] ?? "");
  const single = (given.failures ?? []).filter((one: object) => "at" in one && !("separateRuns" in one));
  if (single.length === 0) return false;
  const objectives = [
    { metric: "rto", of: "*", atMost: ["20s", "3m", "1h"][seed % 3], over: "worst" },
    ...(seed % 4 === 0 ? [{ metric: "rpo", of: "*", atMost: "2s" }] : []),
  ];
  const policies = ["one", "other"].map((name) => ({ name }));
  const failures = [single[seed % single.length]];
  const spec = { ...given, failures, objectives, replications: 1, policies: policies.slice(0, 1) };
  const documents = {
    "scenario.yaml": { ...head, spec },
    "copy.yaml": { ...head, metadata: { name: "copy" }, spec },
    "policies.yaml": { ...head, spec: { ...spec, policies } },
    "study.yaml": {
      ...head,
      kind: "Study",
      spec: { base: "scenario.yaml", primary: { metric: "podsPendingMax" }, objectives, replications: 1 },
    },
  };
  for (const [name, text] of Object.entries(files)) workspace.write(name, text);
  for (const [name, document] of Object.entries(documents)) workspace.write(name, JSON.stringify(document));
  return true;
}

function summaryOf(
  command: string,
  code: number,
  { verdict, judgement }: Pick<ExperimentDetails["answer"], "verdict" | "judgement">,
) {
  const { status, challenged } = verdict;
  if (status !== statusOf(judgement)) throw new Error(`${command} has a label of its own`);
  const reasons = [...new Set(judgement.reasons.map(({ kind, of }) => `${kind} ${of}`))].sort();
  return { command, code, status, challenged, result: judgement.result, reasons };
}
