/**
 * Stops every command that simulates, in a folder with complete results. The signal is raised from the
 * command's own status line, so it arrives at the same step in every run of the test.
 */
import { appendFileSync, rmSync } from "node:fs";
import { join } from "node:path";
import { Command } from "commander";
import { afterAll, beforeAll, expect, it } from "vitest";
import { addCommands } from "../../../src/app/cli/program.ts";
import { sampleNoHistory } from "../../assessment/challenge/no-history.ts";
import { PLACEMENT, Workspace } from "./harness.ts";
import { writeSmallInputs } from "./small-inputs.ts";

const workspace = new Workspace();
sampleNoHistory();

/** test/capacity/stopped-phases.slow.test.ts stops every phase of a plan, also with --range and --layouts. */
const COMMANDS = [
  "run scenario.yaml",
  "run outage.yaml --each-failure",
  "run outage.yaml --try-fixes",
  "run scenario.yaml --shard 1/1",
  "run study.yaml",
  "run tuning.yaml",
  "compare scenario.yaml --policy default --policy BestFit",
  "compare outage.yaml other-outage.yaml",
  "etcd etcd.yaml --replications 2",
  "worst outage.yaml --max-failures 1",
  "check k8s --no-cache",
  "plan scenario.yaml --max 2",
  "plan strict.yaml --survive anyNode",
  "plan scenario.yaml --forecast forecast.csv --usage top.txt",
  "plan scenario.yaml --growth 20% --months 2 --no-simulate",
  "plan cluster.yaml --replications 1 --types m6i.large --prices prices.csv",
  "plan nodes.yaml",
];

/** The other commands with `--out`. Only `init` and `drill` simulate, and they write nothing until they are done. */
const NOT_STOPPED = ["init", "drill", "snapshot", "ui", "merge", "import", "isolation"];

beforeAll(writeInputs);
afterAll(() => workspace.remove());

it("covers every command that writes files", async () => {
  const program = new Command();
  await addCommands(program, async () => {});
  const writes = ({ options, commands }: Command): boolean =>
    options.some(({ long }) => long === "--out") || commands.some(writes);
  expect(new Set(program.commands.filter(writes).map((command) => command.name()))).toEqual(
    new Set([...COMMANDS.map((line) => line.split(" ")[0]), ...NOT_STOPPED]),
  );
});

it.each(COMMANDS)("%s leaves complete results unchanged when it is stopped", async (line) => {
  const [isWorst, isCheck] = [line.startsWith("worst"), line.startsWith("check")];
  const args = [...line.split(" "), "--out", isWorst ? "out/worst.yaml" : "out"];
  rmSync(join(workspace.folder, "out"), { recursive: true, force: true });
  const statuses: string[] = [];
  const whole = await workspace.observed(args, (text) => statuses.push(text));
  expect(whole.code, whole.stderr).toBeLessThan(2);
  const uninterrupted = workspace.allTexts("out");
  if (/try-fixes|tuning/.test(line))
    expect(statuses.findLast(isStep)).toMatch(/: (?:fixes, attempt \d|confirming)/);
  // Without a mark, a file that is written again would look unchanged.
  for (const file of Object.keys(uninterrupted))
    if (!file.endsWith(".shard")) appendFileSync(join(workspace.folder, "out", file), "\n");
  const before = workspace.allTexts("out");
  const steps = statuses.filter(isStep).length;

  // `worst` installs no handler, and a check has other work halfway than at its end.
  const early = isWorst ? [] : [0, ...(isCheck ? [Math.ceil(steps / 2)] : [])];
  for (const step of new Set([...early, steps])) {
    const lostToKill: string[] = [];
    const { code, stderr } = await stopAt(step, args, () => lostToKill.push(...differing(before)));
    if (isWorst) expect(stderr).toContain(NO_HANDLER);
    else expect(code, `step ${step}: ${stderr}`).toBe(130);
    expect([lostToKill, differing(before)], `step ${step}`).toEqual([[], []]);
    const added = Object.keys(workspace.allTexts("out")).filter((file) => !(file in before));
    expect(added.filter((file) => !/^stopped\/|unfinished\//.test(file))).toEqual([]);
  }

  if (isWorst || isCheck) return;
  const later: string[] = [];
  const resumed = await workspace.observed([...args, "--resume"], (text) => later.push(text));
  expect(resumed.code, resumed.stderr).toBe(whole.code);
  // Each run that is simulated is a step, or the last of its batch.
  const work = (all: readonly string[]): number =>
    all.filter((text, index) => text.endsWith(" done") || isStep(text, index, all)).length;
  if (steps > 0) expect(work(later)).toBeLessThan(work(statuses));
  // V8 can store one number in two ways, so equal runs of a shard need not have equal bytes.
  if (!line.includes("--shard")) expect(differing(uninterrupted)).toEqual([]);
  expect(workspace.has("out/unfinished")).toBe(false);
});

const NO_HANDLER = "without a handler, Ctrl-C ends the process here";

/** A step lies between two runs. A signal during the last run would come too late to stop anything. */
function isStep(text: string, index: number, all: readonly string[]): boolean {
  const finished = (status = ""): string => /(\d+) of \d+ runs/.exec(status)?.[1] ?? "0";
  if (text.includes("%")) return finished(text) !== finished(all[index - 1]);
  return !/^(?:|preparing the runs|Planning)$| done$/.test(text) && text !== all[index - 1];
}

/** Step 0 is the moment at which the command has installed its handler. `onStep` is called up to the stop. */
function stopAt(step: number, args: readonly string[], onStep: () => void) {
  const others = process.listeners("SIGINT");
  const stop = (): void => {
    onStep();
    const handler = process.listeners("SIGINT").find((listener) => !others.includes(listener));
    if (handler === undefined) throw new Error(NO_HANDLER);
    handler("SIGINT");
  };
  const onListener = (event: string | symbol): void => {
    if (event !== "SIGINT") return;
    process.off("newListener", onListener);
    queueMicrotask(stop);
  };
  if (step === 0) process.on("newListener", onListener);
  const statuses: string[] = [];
  let steps = 0;
  return workspace.observed(args, (text) => {
    if (!isStep(text, statuses.push(text) - 1, statuses)) return;
    if (++steps === step) stop();
    else if (steps < step) onStep();
  });
}

function differing(expected: Readonly<Record<string, string>>): string[] {
  const found = workspace.allTexts("out");
  return Object.keys(expected).filter((file) => found[file] !== expected[file]);
}

function writeInputs(): void {
  writeSmallInputs(workspace);
  const head = (kind: string): string =>
    `apiVersion: seatrial.dev/v1alpha1\nkind: ${kind}\nmetadata: { name: small }\n`;
  const strategy =
    "spec.controlPlane.scheduler.configuration.profiles[0].pluginConfig[NodeResourcesFit].args.scoringStrategy.type";
  const vary = `{ strategy: { path: "${strategy}", values: [LeastAllocated, MostAllocated] } }`;
  const pod = (name: string): string =>
    `{ apiVersion: v1, kind: Pod, metadata: { name: ${name} }, spec: { containers: [{ name: c, image: c, resources: { requests: { cpu: 300m } } }] } }\n`;
  const files = {
    "tuning.yaml": `${head("Study")}spec: { base: packed.yaml, vary: ${vary}, primary: { metric: nodesUsedAtEnd }, replications: 2 }\n`,
    "nodes.yaml": `${head("Scenario")}spec: { replications: 1, horizon: 2m, controlPlane: { managed: true }, workload: { manifests: [cluster.yaml] } }\n`,
    "packed.yaml": PLACEMENT.replace("pods.yaml", "bare-pods.yaml"),
    "bare-pods.yaml": ["a", "b", "c"].map(pod).join("---\n"),
    "prices.csv": "type,price\nm6i.large,0.1\n",
  };
  for (const [path, text] of Object.entries(files)) workspace.write(path, text);
}
