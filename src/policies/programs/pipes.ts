/**
 * The helper thread that owns the pipes of policy programs. Pipes need an event loop, which the scheduler's thread
 * cannot run while it waits for a decision (see connection.ts).
 */
import { spawn } from "node:child_process";
import { BroadcastChannel, parentPort } from "node:worker_threads";
import { type Input, type Launch, type Output, PID_CHANNEL } from "./pipe-messages.ts";

/** The time that a program has to end by itself. */
const GRACE_MS = 1_000;
const STDERR_CHARACTERS_MAX = 4_000;
const LINE_CHARACTERS_MAX = 100_000_000;
/** They give Python's sets one order, make `print` flush, and select the protocol's encoding on Windows. */
const ENVIRONMENT = { PYTHONHASHSEED: "0", PYTHONUNBUFFERED: "1", PYTHONUTF8: "1" };

const pids = new BroadcastChannel(PID_CHANNEL);

parentPort?.on("message", (launch: Launch) => {
  const post = (output: Output): void => {
    launch.port.postMessage(output);
    Atomics.add(launch.counter, 0, 1);
    Atomics.notify(launch.counter, 0);
  };
  try {
    run(launch, post);
  } catch (error) {
    post({ kind: "notStarted", code: (error as NodeJS.ErrnoException).code });
  }
});

function run(
  { command: [program = "", ...args], folder, port }: Launch,
  post: (output: Output) => void,
): void {
  const env = { ...process.env, ...ENVIRONMENT };
  const child = spawn(program, args, { cwd: folder, env, windowsHide: true });
  child.on("error", ({ code }: NodeJS.ErrnoException) => post({ kind: "notStarted", code }));
  if (child.pid === undefined) return;
  pids.postMessage(child.pid);
  child.on("exit", () => pids.postMessage(-(child.pid ?? 0)));
  let [stdout, stderr] = ["", ""];
  let deadline: NodeJS.Timeout | undefined;
  child.stdout.setEncoding("utf8").on("data", (text: string) => {
    if (deadline !== undefined) return;
    stdout += text;
    if (!text.includes("\n") && stdout.length < LINE_CHARACTERS_MAX) return;
    const lines = stdout.split("\n");
    stdout = lines.length > 1 ? (lines.pop() ?? "") : "";
    for (const line of lines) post({ kind: "line", line });
  });
  child.stderr.setEncoding("utf8").on("data", (text: string) => {
    stderr = (stderr + text).slice(-STDERR_CHARACTERS_MAX);
  });
  // A write fails only if the program has stopped reading, which its exit or the time limit reports.
  child.stdin.on("error", () => {});
  child.on("close", (code, signal) => {
    clearTimeout(deadline);
    post({ kind: "ended", code, signal, stderr });
  });
  port.on("message", (input: Input) => {
    if (typeof input === "string") return void child.stdin.write(input);
    if (input.signal === undefined) child.stdin.end();
    else child.kill(input.signal);
    deadline = setTimeout(() => {
      child.kill("SIGKILL");
      // The program's own children may hold the pipes open.
      for (const pipe of [child.stdin, child.stdout, child.stderr]) pipe.destroy();
    }, GRACE_MS);
  });
}
