/** A scenario that runs alone, as a policy, as a variant or as a layout has the same runs, so it must be judged alike. */
import { isDeepStrictEqual } from "node:util";
import { afterAll } from "vitest";
import { type Judgement, statusOf } from "../../src/outages/judgement/judge.js";
import { Workspace } from "../app/cli/harness.js";
import { combinationOf } from "../cluster/fuzz/combinations/features.js";
import { testLaw } from "./law.js";

const workspace = new Workspace();
afterAll(() => workspace.remove());

const COMMANDS = {
  run: ["run", "scenario.yaml"],
  policies: ["compare", "policies.yaml"],
  study: ["run", "study.yaml"],
  layouts: ["compare", "scenario.yaml", "copy.yaml", "--objectives"],
};

testLaw("the same outcome and requirements get the same result in every command", {
  seeds: [7010, 7018, 7110, 7151],
  decidedFractionMin: 0.4,
  async check(seed) {
    if (!writeInputs(seed)) return { isDecided: false, violations: [] };
    const answers = [];
    for (const [command, args] of Object.entries(COMMANDS))
      answers.push({ command, answer: await answerOf([...args, "--out", `${command}-${seed}`]) });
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

async function answerOf(args: readonly string[]): Promise<object> {
  const { code, stdout, stderr } = await workspace.inFolder(...args, "--json", "--workers", "0");
  if (code > 1) throw new Error(`${args.join(" ")}: ${stderr}`);
  const { verdict, judgement }: { verdict: { status: string }; judgement: Judgement } =
    JSON.parse(stdout).answer;
  if (verdict.status !== statusOf(judgement)) throw new Error(`${args.join(" ")} has a label of its own`);
  const reasons = [...new Set(judgement.reasons.map(({ kind, of }) => `${kind} ${of}`))].sort();
  return { code, result: judgement.result, reasons };
}
