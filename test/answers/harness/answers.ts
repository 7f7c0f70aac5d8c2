/** Declares a test for each folder of answers. README.md in the folder above describes them. */
import { cpSync, existsSync, readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, expect, it } from "vitest";
import { ROOT, Workspace } from "../../app/cli/harness.ts";
import { detailsProblems } from "./details.ts";
import { type Command, PARTS } from "./parts.ts";
import { mismatches, readRightAnswer } from "./right-answer.ts";
import { runReportIn, serviceTableProblems } from "./service-table.ts";
import { transcript } from "./transcript.ts";
import { writtenFiles } from "./written-files.ts";

const ANSWERS = join(ROOT, "test/answers");

export function answersOf(command: Command): string[] {
  return readdirSync(join(ANSWERS, command)).sort();
}

/** Whether an answer of `plan` is about `--layouts`. */
export function isOfDesigns(name: string): boolean {
  return name.startsWith("design-");
}

/** Whether an answer of `run` searches for fixes. */
export function isOfFixes(name: string): boolean {
  return readFileSync(join(ANSWERS, "run", name, "answer.yaml"), "utf8").includes("--try-fixes");
}

/** Without `names`, it tests every answer of the command. */
export function testAnswers(command: Command, names: readonly string[] = answersOf(command)): void {
  // Commands write their results beside their input, so they run in a copy.
  let workspace: Workspace;
  beforeAll(() => {
    workspace = new Workspace();
    for (const folder of ["common", command])
      cpSync(join(ANSWERS, folder), join(workspace.folder, folder), { recursive: true });
  });
  afterAll(() => workspace.remove());

  for (const name of names) {
    const folder = `${command}/${name}`;
    it(folder, async () => {
      const [original, copy] = [join(ANSWERS, folder), join(workspace.folder, folder)];
      const right = readRightAnswer(readFileSync(join(original, "answer.yaml"), "utf8"));
      const args = [command, ...right.arguments.split(/\s+/)];
      const result = await workspace.withJson(args, folder);
      const outcome = { ...result, written: writtenFiles(original, copy) };
      // This comes first, so that a wrong answer is never written.
      expect(
        mismatches(right, outcome),
        `${right.calculation}\n\n${outcome.stderr}${outcome.stdout}`,
      ).toEqual([]);

      if (command === "run") expect(detailsProblems(result), result.details).toEqual([]);
      if (command === "run") expect(serviceTableProblems(runReportIn(copy), result.json)).toEqual([]);
      const details = join(original, "details.txt");
      if (existsSync(details)) await expect(result.details).toMatchFileSnapshot(details);

      const output = join(original, "output.txt");
      await expect(transcript(args, outcome, PARTS[command])).toMatchFileSnapshot(output);
    });
  }
}
