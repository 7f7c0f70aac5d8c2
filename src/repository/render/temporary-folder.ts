/**
 * A temporary folder for copies of the user's files, which can hold credentials. A `finally` block does not run if a
 * signal or `process.exit` ends the process, so the folders are also removed then.
 */
import { mkdtempSync, realpathSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { attempt } from "../../kube/read/files.ts";

const SIGNALS = ["SIGINT", "SIGTERM", "SIGHUP"] as const;
const open = new Set<TemporaryFolder>();

export class TemporaryFolder {
  readonly path: string;
  readonly #removal = new AbortController();
  /** It is aborted before the folder is removed, to stop a program that may still write to it. */
  readonly removing: AbortSignal = this.#removal.signal;

  constructor(prefix: string) {
    if (open.size === 0) listen("on");
    open.add(this);
    try {
      this.path = realpathSync(mkdtempSync(join(tmpdir(), prefix)));
    } catch (error) {
      this.#forget();
      throw error;
    }
  }

  remove(): void {
    this.#removal.abort();
    attempt(() => rmSync(this.path, { recursive: true, force: true }));
    this.#forget();
  }

  #forget(): void {
    if (open.delete(this) && open.size === 0) listen("off");
  }
}

function listen(change: "on" | "off"): void {
  process[change]("exit", removeAll);
  for (const signal of SIGNALS) process[change](signal, onSignal);
}

function removeAll(): void {
  for (const folder of open) folder.remove();
}

/** Another listener decides itself when the process ends. Without one, the signal gets its usual effect. */
function onSignal(signal: NodeJS.Signals): void {
  if (process.listenerCount(signal) > 1) return;
  removeAll();
  process.kill(process.pid, signal);
}
