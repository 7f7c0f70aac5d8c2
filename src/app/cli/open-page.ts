/** Opens a page in the user's browser, for `--open` and `seatrial ui`. */
import { spawn } from "node:child_process";
import { resolve } from "node:path";
import { pathToFileURL } from "node:url";
import type { Terminal } from "./terminal.ts";

/** The command with which each platform opens a file in its default application. */
const OPENERS: Readonly<Partial<Record<NodeJS.Platform, readonly string[]>>> = {
  darwin: ["open"],
  win32: ["rundll32", "url.dll,FileProtocolHandler"],
};

/**
 * An opener that finds no browser exits with an error at once. One that finds a browser may run until the
 * browser is closed, so it counts as successful after this time.
 */
const OPENER_WAIT_MS = 2_000;

/**
 * Opens the report if `--open` was given. `report` is its path, or undefined if none was written. A report
 * that cannot be opened does not change the exit code, which describes the results.
 */
export async function openReport(
  { open }: { readonly open?: boolean },
  report: string | undefined,
  terminal: Terminal,
): Promise<void> {
  if (open !== true) return;
  if (report === undefined) terminal.err("--open: no report was written, so there is nothing to open.");
  else await openPage(report, terminal);
}

export async function openPage(file: string, terminal: Terminal): Promise<void> {
  // An absolute path cannot be mistaken for an option of the opener.
  const failure = await startOpener(resolve(file));
  if (failure === undefined) return;
  terminal.err(`Could not start a browser (${failure}). Open this address yourself:`);
  terminal.err(pathToFileURL(file).href);
}

/** Resolves to the reason if the file could not be opened. */
function startOpener(file: string): Promise<string | undefined> {
  const [command = "", ...args] = OPENERS[process.platform] ?? ["xdg-open"];
  return new Promise((settle) => {
    const opener = spawn(command, [...args, file], { detached: true, stdio: "ignore" });
    const timer = setTimeout(() => finish(undefined), OPENER_WAIT_MS);
    const finish = (failure: string | undefined): void => {
      clearTimeout(timer);
      opener.unref();
      settle(failure);
    };
    opener.once("error", (error: NodeJS.ErrnoException) =>
      finish(error.code === "ENOENT" ? `${command} is not on the PATH` : error.message),
    );
    opener.once("exit", (code, signal) =>
      finish(code === 0 ? undefined : `${command} exited with ${signal ?? `code ${code}`}`),
    );
  });
}
