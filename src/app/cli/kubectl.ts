/** Runs the user's own kubectl, so that its configuration, credentials and plugins apply unchanged. */
import { spawn } from "node:child_process";
import type { Kubectl } from "../../experiments/import/take-snapshot.ts";
import { BadInput } from "../../experiments/input/bad-input.ts";

/** `flags` are added to every call. No shell is involved, so their values stay plain text. */
export function kubectlWith(flags: readonly string[]): Kubectl {
  return async (args, onLine) => {
    // Standard input is passed on, because a credential plugin may ask the user to log in.
    const child = spawn("kubectl", [...args, ...flags], { stdio: ["inherit", "pipe", "pipe"] });
    let stderr = "";
    child.stderr.setEncoding("utf8").on("data", (text: string) => {
      stderr += text;
    });
    const ended = new Promise<number | Error>((resolve) => {
      child.on("error", resolve).on("close", (code) => resolve(code ?? 1));
    });
    let rest = "";
    try {
      for await (const text of child.stdout.setEncoding("utf8")) {
        const lines = `${rest}${text}`.split(/\r?\n/);
        rest = lines.pop() ?? "";
        for (const line of lines) onLine(line);
      }
      if (rest !== "") onLine(rest);
    } catch (error) {
      child.kill();
      throw error;
    }
    const code = await ended;
    if (code instanceof Error) throw new BadInput([`expected kubectl on the PATH (${code.message})`]);
    return { ok: code === 0, stderr };
  };
}
