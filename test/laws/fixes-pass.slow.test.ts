/** Law 13, on the command that users run: `--try-fixes`, `git apply`, and `run` again. */
import { execFileSync } from "node:child_process";
import { afterAll } from "vitest";
import { stringify } from "yaml";
import { present } from "../../src/base/assert.ts";
import { isMapping, valueAt, withValue } from "../../src/base/units/plain-data.ts";
import type { FieldEdit } from "../../src/remedies/improvements/types.ts";
import { withoutValue } from "../../src/remedies/manifests/edits.ts";
import type { Summary } from "../../src/report/summary/types.ts";
import { Workspace } from "../app/cli/harness.ts";
import { flawedCompanyOf } from "../remedies/flawed-companies.ts";
import { finishingOperations } from "./finishing-operations.ts";
import { testLaw } from "./law.ts";

const workspace = new Workspace();
afterAll(() => workspace.remove());

/** The search confirms a fix with these too, so a change may be needed with only one of them. */
const SEEDS_OF_SEARCH = ["own", "own-1", "own-2"];

interface Files {
  readonly scenario: unknown;
  readonly manifests: readonly unknown[];
}

function write({ scenario, manifests }: Files): void {
  workspace.write("scenario.yaml", stringify(scenario));
  workspace.write("app.yaml", manifests.map((one) => stringify(one)).join("---\n"));
}

async function answerOf(file: string, ...args: string[]): Promise<Summary> {
  const { stdout, stderr } = await workspace.inFolder(
    "run",
    file,
    "--each-failure",
    "--json",
    "--workers",
    "0",
    ...args,
  );
  if (stdout === "") throw new Error(stderr);
  return JSON.parse(stdout).answer;
}

/** Uses only what the output says. */
function edited({ scenario, manifests }: Files, edits: readonly FieldEdit[]): Files {
  const titleOf = (one: unknown): string => `${valueAt(one, ["kind"])} ${valueAt(one, ["metadata", "name"])}`;
  const applied = (data: unknown, title: string | null): unknown =>
    edits
      .filter(({ object }) => object === title)
      .reduce(
        (one, { path, to }) => (to === null ? withoutValue(one, path) : withValue(one, path, to)),
        data,
      );
  const created = edits.flatMap(({ path, to }) => (path.length === 0 && isMapping(to) ? [to] : []));
  return {
    scenario: applied(scenario, null),
    manifests: [...manifests.map((one) => applied(one, titleOf(one))), ...created],
  };
}

async function passesWithEverySeed(files: Files): Promise<boolean> {
  write(files);
  for (const seed of SEEDS_OF_SEARCH)
    if ((await answerOf("scenario.yaml", "--seed", seed, "--out", "less")).verdict.status !== "pass")
      return false;
  return true;
}

/** By law 14, a change is also needed if an ordinary operation finishes only with it. */
async function operatesAlike(files: Files, whole: Files): Promise<boolean> {
  const workloads = files.manifests
    .filter((one) => valueAt(one, ["kind"]) === "Deployment")
    .map((one) => ({ name: `${valueAt(one, ["metadata", "name"])}`, maximum: undefined }));
  const finishingWith = ({ scenario, manifests }: Files, seed: string): Promise<Set<string>> => {
    write({ scenario: withValue(scenario, ["spec", "seed"], seed), manifests });
    return finishingOperations(workspace, workloads);
  };
  for (const seed of SEEDS_OF_SEARCH) {
    const [withAll, without] = [await finishingWith(whole, seed), await finishingWith(files, seed)];
    if ([...withAll].some((operation) => !without.has(operation))) return false;
  }
  return true;
}

testLaw("a fix that is said to give a PASS does so with a new seed, and needs each of its changes", {
  seeds: [1],
  decidedFractionMin: 0.6,
  async check(seed) {
    const files = flawedCompanyOf(seed);
    write(files);
    const { improvements } = await answerOf("scenario.yaml", "--seed", "own", "--try-fixes", "--out", "out");
    if (improvements?.solution?.label !== "PASS") return { isDecided: false, violations: [] };
    const { changes, patch } = present(improvements.solution, "it was checked");
    const violations = [];
    if (patch) execFileSync("git", ["apply", "out/fixes.patch"], { cwd: workspace.folder });
    // No PASS is promised from a patch that lacks work by hand.
    const isPatchWhole = changes.every(({ isWorkByHand }) => !isWorkByHand);
    for (const file of [...(isPatchWhole ? ["scenario.yaml"] : []), "out/fixed.yaml"]) {
      const { verdict } = await answerOf(file, "--seed", `new ${file}`, "--out", "again");
      if (verdict.status !== "pass")
        violations.push({ file, changes: changes.map(({ text }) => text), verdict: verdict.text });
    }
    const filesWith = (some: typeof changes): Files =>
      edited(
        files,
        some.flatMap(({ edits }) => edits),
      );
    for (const change of changes) {
      const without = filesWith(changes.filter((one) => one !== change));
      if ((await passesWithEverySeed(without)) && (await operatesAlike(without, filesWith(changes))))
        violations.push({ needless: change.text });
    }
    return { isDecided: true, violations };
  },
});
