/**
 * Keeps two commands from writing to one folder at the same time.
 *
 * Node.js has no lock that the operating system releases when a process dies. Each command therefore creates a file whose
 * name identifies its process, and then looks for the files of others. The file of a dead process is removed. On the same
 * machine, the operating system knows whether a process is alive. A process on another machine or in another container
 * shows it by a heartbeat: it rewrites its file regularly.
 */
import { createHash } from "node:crypto";
import { readdirSync, readFileSync, readlinkSync, rmSync, writeFileSync } from "node:fs";
import { hostname } from "node:os";
import { join } from "node:path";
import { BadInput } from "../input/bad-input.ts";
import { isSystemError, unlessSystemError } from "./system-errors.ts";
import { RESERVED_PREFIX } from "./write-together.ts";

const LOCK_PREFIX = `${RESERVED_PREFIX}lock-`;
const HEARTBEAT_MS = 1_000;
/** How long a process elsewhere may be silent before it counts as dead. */
const SILENCE_MAX_MS = 10_000;
/** With the pause, this gives about two seconds, in which a command that only writes its files has finished. */
const ATTEMPTS = 20;
const PAUSE_MS = 100;

interface Holder {
  /** Equal for processes that can see each other's IDs. */
  readonly machine: string;
  readonly pid: number;
  /** Tells the process from a later one with the same ID. It is "0" where the system does not give it. */
  readonly startTime: string;
}

/**
 * Returns the function that releases the lock, and throws {@link BadInput} if another command holds it. A folder that
 * is missing or read-only is not locked.
 */
export function lockFolder(folder: string, silenceMaxMs = SILENCE_MAX_MS): () => void {
  const self = { machine: machineId(), pid: process.pid, startTime: linuxProcess("self")?.startTime ?? "0" };
  const path = join(folder, lockName(self));
  for (let attempt = 1; ; attempt++) {
    try {
      writeFileSync(path, "0", { flag: "wx" });
    } catch (error) {
      if (!isSystemError(error)) throw error;
      if (error.code === "EEXIST") throw inUse(folder, self, self);
      return () => {};
    }
    const rival = liveRival(folder, self, silenceMaxMs);
    if (rival === undefined) return keepAlive(path);
    rmSync(path, { force: true });
    if (attempt === ATTEMPTS || rival.machine !== self.machine) throw inUse(folder, rival, self);
    // Two commands that start together see each other. Different pauses let one of them go first.
    sleep(self.pid < rival.pid ? PAUSE_MS / 2 : PAUSE_MS);
  }
}

function liveRival(folder: string, self: Holder, silenceMaxMs: number): Holder | undefined {
  for (const name of unlessSystemError(() => readdirSync(folder)) ?? []) {
    const holder = name === lockName(self) ? undefined : holderOf(name);
    if (holder === undefined) continue;
    const path = join(folder, name);
    if (holder.machine === self.machine ? isAlive(holder) : hasHeartbeat(path, silenceMaxMs)) return holder;
    unlessSystemError(() => rmSync(path, { force: true }));
  }
  return undefined;
}

function lockName({ machine, pid, startTime }: Holder): string {
  return `${LOCK_PREFIX}${machine}-${pid}-${startTime}`;
}

function holderOf(name: string): Holder | undefined {
  const fields = name.startsWith(LOCK_PREFIX) ? name.slice(LOCK_PREFIX.length) : "";
  const [, machine, pid, startTime] = /^([0-9a-f]+)-([1-9][0-9]{0,8})-([0-9]+)$/.exec(fields) ?? [];
  return machine && startTime ? { machine, pid: Number(pid), startTime } : undefined;
}

/** On Linux, process IDs are valid for one boot and one PID namespace. */
function machineId(): string {
  const boot = unlessSystemError(() => readFileSync("/proc/sys/kernel/random/boot_id", "utf8"));
  const namespace = unlessSystemError(() => readlinkSync("/proc/self/ns/pid"));
  return createHash("sha256").update([hostname(), boot, namespace].join()).digest("hex").slice(0, 12);
}

function isAlive({ pid, startTime }: Holder): boolean {
  const found = linuxProcess(pid);
  // A killed process stays a zombie until its parent asks for its exit code.
  if (found !== undefined) return found.state !== "Z" && found.startTime === startTime;
  try {
    return process.kill(pid, 0);
  } catch (error) {
    // The process of another user exists, but may not be signalled.
    return isSystemError(error) && error.code === "EPERM";
  }
}

/** Reads fields 3 and 22 of proc_pid_stat(5). Field 2 is the command in parentheses, which can contain anything. */
function linuxProcess(
  pid: number | "self",
): { readonly state: string; readonly startTime: string } | undefined {
  const stat = unlessSystemError(() => readFileSync(`/proc/${pid}/stat`, "utf8"));
  const fields = stat?.slice(stat.lastIndexOf(")") + 2).split(" ") ?? [];
  const [state, startTime] = [fields[0], fields[19]];
  return state && startTime ? { state, startTime } : undefined;
}

/** Watches the content instead of the modification time, because the clocks of two machines can differ. */
function hasHeartbeat(path: string, silenceMaxMs: number): boolean {
  const read = (): string | undefined => unlessSystemError(() => readFileSync(path, "utf8"));
  const first = read();
  for (let waitedMs = 0; first !== undefined && waitedMs < silenceMaxMs; waitedMs += PAUSE_MS) {
    sleep(PAUSE_MS);
    const current = read();
    if (current !== first) return current !== undefined;
  }
  return false;
}

function keepAlive(path: string): () => void {
  let beats = 0;
  const beat = (): void => unlessSystemError(() => writeFileSync(path, String(++beats), { flag: "r+" }));
  const timer = setInterval(beat, HEARTBEAT_MS).unref();
  return () => {
    clearInterval(timer);
    unlessSystemError(() => rmSync(path, { force: true }));
  };
}

function inUse(folder: string, { machine, pid }: Holder, self: Holder): BadInput {
  const where = machine === self.machine ? `process ${pid}` : "on another machine or in another container";
  return new BadInput([
    `${folder}: another Seatrial command (${where}) is using this folder; wait for it, or choose another folder with --out`,
  ]);
}

function sleep(durationMs: number): void {
  Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, durationMs);
}
