/**
 * Exchanges lines with a child process synchronously. A helper thread owns the pipes, and this thread sleeps in
 * `Atomics.wait` until a line arrives. The package sync-child-process works in the same way, but has no time limit.
 */
import {
  BroadcastChannel,
  isMainThread,
  MessageChannel,
  receiveMessageOnPort,
  Worker,
} from "node:worker_threads";
import { builtFile } from "../../base/package-files.ts";
import { type Input, type Launch, type Output, PID_CHANNEL, type Program } from "./pipe-messages.ts";

/** The time limit is counted in steps, so that a suspended computer does not exceed it. */
const STEP_MS = 100;
const STOP_SECONDS_MAX = 5;
const STDERR_LINES_MAX = 20;

let helper: Worker | undefined;

export class Connection {
  readonly #program: Program;
  readonly #channel = new MessageChannel();
  readonly #counter = new Int32Array(new SharedArrayBuffer(4));
  #end: Exclude<Output, { kind: "line" }> | undefined;

  constructor(program: Program) {
    this.#program = program;
    const launch: Launch = { ...program, port: this.#channel.port2, counter: this.#counter };
    helper ??= startHelper();
    helper.postMessage(launch, [launch.port]);
  }

  /** Sends `text` and returns the next line. `awaited` names that line in an error. */
  exchange(text: string, awaited: string, limitSeconds: number): string {
    const extra = text === "" ? undefined : this.#next(0);
    if (extra?.kind === "line")
      throw new Error(`expected one line for each request, but also got ${excerpt(extra.line)}`);
    this.#send(text);
    const output = this.#next(limitSeconds);
    if (output?.kind === "line") return output.line;
    if (output === undefined) {
      // Python answers SIGINT with a traceback, which shows where it hangs.
      this.stop("SIGINT");
      const advice = "end each line with a newline and flush stdout, or raise timeoutSeconds in the greeting";
      throw new Error(`expected ${awaited} within ${limitSeconds}s; ${advice}`);
    }
    if (output.kind === "ended") {
      const how = output.code === null ? `signal ${output.signal}` : `exit code ${output.code}`;
      throw new Error(`expected ${awaited}, but the program ended with ${how}`);
    }
    const why = output.code === "ENOENT" ? "was not found" : `cannot be started (${output.code})`;
    throw new Error(
      `"${this.#program.command[0]}" ${why}; install it, or set the policy's command in the scenario`,
    );
  }

  /** Waits until the process has ended, and returns the last lines of its stderr. */
  stop(signal?: NodeJS.Signals): string {
    this.#send({ signal });
    while (this.#next(STOP_SECONDS_MAX)?.kind === "line");
    this.#channel.port1.close();
    const stderr = this.#end?.kind === "ended" ? this.#end.stderr : "";
    return stderr.trimEnd().split(/\r?\n/).slice(-STDERR_LINES_MAX).join("\n");
  }

  #send(input: Input): void {
    if (this.#end === undefined) this.#channel.port1.postMessage(input);
  }

  #next(limitSeconds: number): Output | undefined {
    let leftMs = 1000 * limitSeconds;
    while (this.#end === undefined) {
      const count = Atomics.load(this.#counter, 0);
      const output: Output | undefined = receiveMessageOnPort(this.#channel.port1)?.message;
      if (output?.kind === "line") return output;
      if (output !== undefined) this.#end = output;
      else if (leftMs <= 0) return undefined;
      else if (Atomics.wait(this.#counter, 0, count, STEP_MS) === "timed-out") leftMs -= STEP_MS;
    }
    return this.#end;
  }
}

export function excerpt(text: string): string {
  return text.length > 100 ? `${text.slice(0, 100)}…` : text.trim() || "an empty line";
}

function startHelper(): Worker {
  if (isMainThread) killProgramsAtExit();
  const worker = new Worker(builtFile("workers/pipes.js"), { execArgv: [] });
  worker.unref();
  return worker;
}

/** A terminated worker cannot stop its programs, and one that is busy does not notice that its stdin has closed. */
function killProgramsAtExit(): void {
  const running = new Set<number>();
  const note = (pid: number): unknown => (pid > 0 ? running.add(pid) : running.delete(-pid));
  const channel = new BroadcastChannel(PID_CHANNEL);
  channel.onmessage = (event) => note((event as { readonly data: number }).data);
  channel.unref();
  process.on("exit", () => {
    // Node.js accepts a BroadcastChannel here, although its type declarations do not.
    const next = () => receiveMessageOnPort(channel as never);
    for (let unread = next(); unread !== undefined; unread = next()) note(unread.message);
    for (const pid of running) {
      try {
        process.kill(pid, "SIGKILL");
      } catch {
        // It has ended by itself.
      }
    }
  });
}
