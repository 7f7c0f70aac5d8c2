/**
 * Runs the scripts of one page of the manual in a temporary folder. The folder has its own npm prefix, so that `npm link`
 * does not change the machine.
 *
 * A new process spends much of a short command on loading and compiling the simulator. A script that only calls
 * `seatrial`, without any shell syntax, therefore runs in this process.
 */
import { spawnSync } from "node:child_process";
import { mkdirSync, readFileSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { delimiter, join } from "node:path";
import { expect, vi } from "vitest";
import { type CommandResult, Workspace } from "../app/cli/harness.ts";
import { WORKER_COMMANDS } from "../worker-commands.ts";
import { ROOT, readPage } from "./pages.ts";

const PLAIN_COMMAND = /^seatrial( [\w./%=,:-]+)+$/;
const LINKED_FOLDERS = ["docs", "scenarios"];

/** The results of quoted commands that read only the repository's files. The README repeats those of the guides. */
const quotedResults = new Map<string, CommandResult>();

export class Shell {
  readonly #workspace = new Workspace();
  readonly #prefix = join(this.#workspace.folder, "npm-prefix");
  readonly #bin = join(this.#prefix, "bin");

  constructor() {
    mkdirSync(this.#bin, { recursive: true });
    for (const name of LINKED_FOLDERS) symlinkSync(join(ROOT, name), join(this.#workspace.folder, name));
    vi.stubEnv("SEATRIAL_CACHE_DIR", join(this.#prefix, "cache"));
  }

  installCommand(): void {
    const script = `#!/bin/sh
case $1 in ${WORKER_COMMANDS.join("|")}) name=$1; shift; set -- "$name" --workers=0 "$@";; esac
exec '${join(ROOT, "dist/cli/main.js")}' "$@"
`;
    // Writing through the link of `npm link` would overwrite the build.
    rmSync(join(this.#bin, "seatrial"), { force: true });
    writeFileSync(join(this.#bin, "seatrial"), script, { mode: 0o755 });
  }

  /** Runs a script, checks its exit code and returns its standard output. */
  async run(script: string, exitCode: number): Promise<string> {
    return checkedOutput(script, await this.#execute(script), exitCode);
  }

  /** Like `run`, but a command that another page has quoted is not repeated, and then writes no files. */
  async outputOf(command: string, exitCode: number): Promise<string> {
    if (command === "npm start") return startOutputOfCi() ?? this.outputOf(startCommand(), exitCode);
    if (!this.#readsOnlyRepository(command)) return this.run(command, exitCode);
    const result = quotedResults.get(command) ?? (await this.#execute(command));
    quotedResults.set(command, result);
    return checkedOutput(command, result, exitCode);
  }

  remove(): void {
    vi.unstubAllEnvs();
    this.#workspace.remove();
  }

  #readsOnlyRepository(command: string): boolean {
    const paths = command.split(" ").filter((word) => this.#workspace.has(word));
    const isLinked = (path: string): boolean => LINKED_FOLDERS.some((name) => path.startsWith(`${name}/`));
    return PLAIN_COMMAND.test(command) && paths.length > 0 && paths.every(isLinked);
  }

  async #execute(script: string): Promise<CommandResult> {
    const lines = script.trimEnd().split("\n");
    return lines.every((line) => PLAIN_COMMAND.test(line)) ? this.#inProcess(lines) : this.#inShell(script);
  }

  /** Stops at the first command that fails, as `sh -e` does. */
  async #inProcess(commands: readonly string[]): Promise<CommandResult> {
    let result: CommandResult = { code: 0, stdout: "", stderr: "" };
    for (const command of commands) {
      const { code, stdout, stderr } = await this.#workspace.inFolder(...command.split(" ").slice(1));
      result = { code, stdout: result.stdout + stdout, stderr: result.stderr + stderr };
      if (code !== 0) break;
    }
    return result;
  }

  #inShell(script: string): CommandResult {
    const { status, stdout, stderr } = spawnSync("sh", ["-ec", script], {
      cwd: script.startsWith("npm link") ? ROOT : this.#workspace.folder,
      encoding: "utf8",
      env: {
        ...process.env,
        PATH: `${this.#bin}${delimiter}${process.env.PATH}`,
        npm_config_prefix: this.#prefix,
        npm_config_offline: "true",
        // `npm link` would run the `prepare` script and replace the build while other tests use it. With
        // `true` as npm's shell, package scripts do nothing.
        npm_config_script_shell: "true",
      },
    });
    return { code: status ?? -1, stdout, stderr };
  }
}

/** `.ci/run` has already run the main job, which is among the longest commands of the manual. */
function startOutputOfCi(): string | undefined {
  const file = process.env.SEATRIAL_START_OUTPUT;
  return file === undefined ? undefined : readFileSync(file, "utf8").trimEnd();
}

/** The page's folder is not a package, so the command behind `npm start` runs without npm. */
function startCommand(): string {
  const { scripts } = JSON.parse(readPage("package.json")) as { scripts: { start: string } };
  return scripts.start.replace("node dist/cli/main.js", "seatrial");
}

function checkedOutput(script: string, { code, stdout, stderr }: CommandResult, exitCode: number): string {
  expect(code, `${script}\n${stdout}${stderr}`).toBe(exitCode);
  return stdout.trimEnd();
}
