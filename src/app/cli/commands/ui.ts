/** `seatrial ui`: opens the web page in the user's browser. */
import { readFileSync } from "node:fs";
import { basename, dirname } from "node:path";
import { fileURLToPath } from "node:url";
import type { Command } from "commander";
import { packageFile } from "../../../base/package-files.ts";
import { writeFiles } from "../../../experiments/input/files.ts";
import { EXIT } from "../exit.ts";
import { openPage } from "../open-page.ts";
import type { Run } from "../program.ts";
import type { Terminal } from "../terminal.ts";

const EXAMPLES = `
Examples:
  # Open the page
  seatrial ui

  # Save the page as one file that needs neither Node.js nor a network
  seatrial ui --out seatrial.html`;

interface Options {
  readonly out?: string;
  readonly force?: boolean;
}

export function defineUiCommand(command: Command, run: Run): void {
  command
    .description(
      "Opens the simulator as a web page, where you can drop in manifests, replay a run and inject failures. No data leaves your machine.",
    )
    .option("--out <file>", "write the page to this file instead of opening it")
    .option("--force", "overwrite the file if it exists")
    .addHelpText("after", EXAMPLES)
    .action((options: Options) => run((terminal) => ui(options, terminal)));
}

async function ui({ out, force }: Options, terminal: Terminal): Promise<number> {
  const page = fileURLToPath(packageFile("dist/seatrial.html"));
  if (out !== undefined) {
    const files = [{ path: basename(out), text: readFileSync(page, "utf8") }];
    for (const path of writeFiles(dirname(out), files, force)) terminal.out(path);
    return EXIT.success;
  }
  terminal.out(page);
  await openPage(page, terminal);
  return EXIT.success;
}
