/** A scenario that runs alone, as a policy, as a variant or as a layout has the same runs, so it must be judged alike. */

import { join } from "node:path";
import { isDeepStrictEqual } from "node:util";
import { afterAll } from "vitest";
import { runAndShow } from "../../src/app/cli/experiment.js";
import { openComparison } from "../../src/app/experiments/open.js";
import { type Judgement, statusOf } from "../../src/outages/judgement/judge.js";
import { type CommandResult, Workspace } from "../app/cli/harness.js";
import { combinationOf } from "../cluster/fuzz/combinations/features.js";
import { partly } from "../hand-made.js";
import { testLaw } from "./law.js";

const workspace = new Workspace();
afterAll(() => workspace.remove());

const COMMANDS = {
  run: ["run", "scenario.yaml"],
  policies: ["compare", "policies.yaml"],
  study: ["run", "study.yaml"],
};

testLaw("the same outcome and requirements get the same result in every command", {
  seeds: [7010, 7018, 7110, 7151, 20270150],
  decidedFractionMin: 0.4,
  async check(seed) {
    if (!writeInputs(seed)) return { isDecided: false, violations: [] };
    const answers = [];
    for (const [command, args] of Object.entries(COMMANDS))
      answers.push({
        command,
        answer: answerOf(
          command,
          await workspace.inFolder(...args, "--out", `${command}-${seed}`, "--json", "--workers", "0"),
        ),
      });
    answers.push({
      command: "layouts",
      answer: answerOf("layouts", await compareLayouts(`layouts-${seed}`)),
    });
    const expected = answers[0]?.answer;
    const violations = answers.filter(({ answer }) => !isDeepStrictEqual(answer, expected));
    return { isDecided: true, violations: violations.map((one) => ({ ...one, expected })) };
  },
});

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

/** Leaves out the search for other placements, because it adds runs that the other commands do not have. */
async function compareLayouts(out: string): Promise<CommandResult> {
  const files = ["scenario.yaml", "copy.yaml"].map((file) => join(workspace.folder, file));
  const { followUp: _, ...experiment } = await openComparison(files, { objectives: true });
  const [stdout, stderr]: [string[], string[]] = [[], []];
  const terminal = {
    out: (text: string) => stdout.push(text),
    err: (text: string) => stderr.push(text),
    status() {},
  };
  const options = { out: join(workspace.folder, out), json: true, quiet: true, workers: 0 };
  const code = await runAndShow(experiment, options, partly(terminal));
  return { code, stdout: stdout.join("\n"), stderr: stderr.join("\n") };
}

function answerOf(command: string, { code, stdout, stderr }: CommandResult): object {
  if (code > 1) throw new Error(`${command}: ${stderr}`);
  const { verdict, judgement }: { verdict: { status: string }; judgement: Judgement } =
    JSON.parse(stdout).answer;
  if (verdict.status !== statusOf(judgement)) throw new Error(`${command} has a label of its own`);
  const reasons = [...new Set(judgement.reasons.map(({ kind, of }) => `${kind} ${of}`))].sort();
  return { code, result: judgement.result, reasons };
}
