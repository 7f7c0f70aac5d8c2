/**
 * Runs the commands on a page of the manual, in order, in a temporary folder that has the repository's `docs` and
 * `scenarios`.
 *
 * An `sh` block is run as a script. A `console` block holds one `$ command` and its output. A comment on the line before
 * a block can give options, separated by semicolons:
 *
 * - `not run` skips a block that needs a cluster, a browser or a download, or that would start these tests.
 * - `exit: 1` is the expected exit code, if it is not 0.
 * - `paragraphs: 2 3` quotes only these paragraphs of the output, counted from 1.
 * - `file: PATH` quotes a file of the repository.
 */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect } from "vitest";
import { ROOT } from "./pages.ts";
import { Shell } from "./shell.ts";

const BLOCK = /^(?: *<!-- ([^\n]*) -->\n)?( *)```(\w+)\n(.*?)^\2```$/gms;

/**
 * Runs the commands on a page of the manual. Fails if a command has an unexpected exit code or its output
 * differs from what the page quotes. `npm run wording` updates the quoted output.
 */
export async function expectPageToMatchCommands(page: string): Promise<void> {
  const file = join(ROOT, page);
  const text = readFileSync(file, "utf8");
  const shell = new Shell();
  try {
    // If the page tells the reader to run `npm link`, that step alone must make `seatrial` available. For
    // other pages, the test puts the command on the PATH itself.
    if (!text.includes("```sh\nnpm link\n```")) shell.installCommand();
    const blocks: string[] = [];
    for (const [block, comment = "", indent, language = "", body = ""] of text.matchAll(BLOCK)) {
      const opening = block.slice(0, block.length - `${body}${indent}\`\`\``.length);
      blocks.push(`${opening}${await runBlock(shell, language, body, parseOptions(comment))}${indent}\`\`\``);
    }
    const updated = text.replace(BLOCK, () => blocks.shift() ?? "");
    await expect(updated).toMatchFileSnapshot(file);
  } finally {
    shell.remove();
  }
}

type Options = ReadonlyMap<string, string>;

function parseOptions(comment: string): Options {
  return new Map(
    comment.split("; ").map((option) => {
      const [name = "", value = ""] = option.split(": ");
      return [name, value];
    }),
  );
}

/**
 * Runs a code block of the page, if it holds commands, and returns the text that the block should contain.
 */
async function runBlock(shell: Shell, language: string, body: string, options: Options): Promise<string> {
  const file = options.get("file");
  if (file !== undefined) return readFileSync(join(ROOT, file), "utf8");
  if (options.has("not run")) return body;
  const exitCode = Number(options.get("exit") ?? 0);
  if (language === "sh") await shell.run(body, exitCode);
  if (body === "npm link\n") {
    // Once the link is known to work, the later commands need not pay for workers.
    expect(await shell.run("command -v seatrial && seatrial --version", 0)).toContain("npm-prefix");
    shell.installCommand();
  }
  if (language !== "console") return body;
  const command = body.slice("$ ".length, body.indexOf("\n"));
  return `$ ${command}\n${excerpt(await shell.outputOf(command, exitCode), options.get("paragraphs"))}\n`;
}

/**
 * Shortens a command's output to the paragraphs whose numbers are in `list`, such as "2 3". Omitted
 * paragraphs are replaced by an ellipsis.
 */
function excerpt(output: string, list: string | undefined): string {
  if (list === undefined) return output;
  const paragraphs = output.split("\n\n");
  const kept = list.split(" ").map(Number);
  expect(paragraphs.length, output).toBeGreaterThanOrEqual(Math.max(...kept));
  return paragraphs
    .map((paragraph, index) => (kept.includes(index + 1) ? paragraph : "..."))
    .filter((paragraph, index, all) => paragraph !== "..." || all[index - 1] !== "...")
    .join("\n\n");
}
