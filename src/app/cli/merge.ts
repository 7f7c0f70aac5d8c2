/** `seatrial merge`: the parts of a study, each run by a machine of its own, as one result. */
import { existsSync, readdirSync } from "node:fs";
import { join } from "node:path";
import type { Command } from "commander";
import { BadInput } from "../../analysis/input/bad-input.js";
import { resultsFolder } from "../../analysis/input/open-scenario.js";
import { makeFolder } from "../../analysis/results/results-folder.js";
import { namesOf, type StudyHead } from "../../analysis/results/study-tables.js";
import { storedCells } from "../../analysis/runner/study-files.js";
import type { Run } from "./program.js";
import { finish, finishedHead } from "./run-variants.js";
import type { Terminal } from "./terminal.js";

const EXAMPLES = `
Examples:
  seatrial merge results/which-timer                              its folders shard-1-of-8 to shard-8-of-8
  seatrial merge from-a/shard-1-of-2 from-b/shard-2-of-2 --out results/which-timer`;

interface Options {
  readonly out?: string;
  readonly json?: boolean;
  readonly quiet?: boolean;
}

export function addMergeCommand(program: Command, run: Run): void {
  program
    .command("merge")
    .summary("put the parts of a study together")
    .description(
      "Makes one result of a study's parts (seatrial run STUDY --shard i/n), the same to the byte as that of one run.",
    )
    .argument("<folder...>", "results of the parts, or the folder that they are in")
    .option("--out <dir>", "folder of the results (default: results/NAME)")
    .option("--json", "the results as JSON on the standard output, in place of the table")
    .option("--quiet", "no table, no warnings; only errors")
    .addHelpText("after", EXAMPLES)
    .action((folders: readonly string[], options: Options) =>
      run(async (terminal) => merge(folders, options, terminal)),
    );
}

interface Part {
  readonly folder: string;
  readonly index: number;
  readonly count: number;
  /** As the whole study has it. */
  readonly head: StudyHead;
}

function merge(folders: readonly string[], options: Options, terminal: Terminal): number {
  const wrong: string[] = [];
  const parts = folders.flatMap(partFolders).flatMap((folder) => {
    const part = partIn(folder);
    if (part === undefined) wrong.push(`${folder}: expected the complete results of a part of a study`);
    return part === undefined ? [] : [part];
  });
  const [first] = parts;
  if (first === undefined || wrong.length > 0) {
    throw new BadInput(wrong.length > 0 ? wrong : ["expected the results of a study's parts"]);
  }
  const study = JSON.stringify(first.head);
  for (const { folder, head, count } of parts) {
    if (JSON.stringify(head) !== study || count !== first.count) {
      wrong.push(`${folder}: expected a part of the same study as ${first.folder}, with the same files`);
    }
  }
  for (let index = 0; index < first.count; index++) {
    const own = parts.filter((part) => part.index === index);
    const name = `part ${index + 1} of ${first.count}`;
    if (own.length === 0) wrong.push(`${name}: expected its results, but they are missing`);
    if (own.length > 1)
      wrong.push(`${name}: expected once, got ${own.map(({ folder }) => folder).join(", ")}`);
  }
  if (wrong.length > 0) throw new BadInput(wrong);
  const stored = parts.flatMap(({ folder, head }) => storedCells(folder, namesOf(head)).cells);
  const folder = resultsFolder(options, first.head.name);
  makeFolder(folder);
  return finish(folder, first.head, [], options, terminal, stored);
}

/** The folder itself, or the parts in it. */
function partFolders(folder: string): string[] {
  if (!existsSync(folder)) return [folder];
  const inside = readdirSync(folder)
    .filter((name) => /^shard-[0-9]+-of-[0-9]+$/.test(name))
    .sort();
  return inside.length === 0 ? [folder] : inside.map((name) => join(folder, name));
}

function partIn(folder: string): Part | undefined {
  const found = finishedHead(folder);
  const [, index = "", count = ""] = /^([0-9]+)\/([0-9]+)$/.exec(found?.shard ?? "") ?? [];
  if (found === undefined || index === "") return undefined;
  const { shard: _, ...head } = found;
  return { folder, index: Number(index) - 1, count: Number(count), head };
}
