/**
 * Stores the runs of an experiment as they end, so that it can be resumed after the process is killed. A kill can leave
 * half a record at the end of the file, which is dropped when the journal is opened again.
 */
import { appendFileSync, closeSync, existsSync, ftruncateSync, openSync } from "node:fs";
import { join } from "node:path";
import { present } from "../../base/assert.ts";
import { isSystemError } from "../results/system-errors.ts";
import { writeTogether } from "../results/write-together.ts";
import { HEAD_FILE, journalFolder, RUNS_FILE, removeJournal } from "./journal-folder.ts";
import { encodeRecord, readRecords } from "./records.ts";
import type { Journal } from "./runner.ts";
import { type EndedRun, type FailedRun, heldRun, type RunId, storedRun } from "./runs.ts";

export type RunRecord<Result> = FailedRun | (RunId & { readonly status: "done"; readonly result: Result });

export interface JournalOptions {
  /**
   * If true, the runs that are already in the journal are kept. The caller must first check with
   * `journalHead` that they belong to the same experiment.
   */
  readonly resume: boolean;
  /** Reads results back from the file instead of holding them in memory. */
  readonly keepOnDisk: boolean;
  /** Called once if the journal cannot be written. The experiment then continues in memory. */
  readonly onUnwritable: (reason: string) => void;
}

export class FileJournal<Result> implements Journal<Result> {
  readonly ended: EndedRun<Result>[] = [];
  readonly #path: string;
  readonly #options: JournalOptions;
  /** The file descriptor of `runs.bin`. It is undefined after `close` or a failed write. */
  #file: number | undefined;
  #sizeBytes = 0;

  constructor(resultsFolder: string, head: object, options: JournalOptions) {
    const folder = journalFolder(resultsFolder);
    this.#path = join(folder, RUNS_FILE);
    this.#options = options;
    this.#tryWriting(() => {
      if (options.resume) this.#readEnded();
      else {
        removeJournal(resultsFolder);
        writeTogether([
          { path: join(folder, HEAD_FILE), chunks: [`${JSON.stringify(head, undefined, 2)}\n`] },
        ]);
      }
      this.#file = openSync(this.#path, "a");
      ftruncateSync(this.#file, this.#sizeBytes);
    });
  }

  /** False after `close` or a failed write. After a failed write, further runs are kept only in memory. */
  get isWritable(): boolean {
    return this.#file !== undefined;
  }

  add(run: EndedRun<Result>): EndedRun<Result> {
    const file = this.#file;
    if (file === undefined) return run;
    const bytes = encodeRecord(recordOf(run));
    const offset = this.#sizeBytes;
    if (!this.#tryWriting(() => appendFileSync(file, bytes))) return run;
    this.#sizeBytes += bytes.length;
    return this.#toHold(run, offset);
  }

  close(): void {
    if (this.#file !== undefined) closeSync(this.#file);
    this.#file = undefined;
  }

  #readEnded(): void {
    if (!existsSync(this.#path)) return;
    for (const { value, end } of readRecords(this.#path)) {
      this.ended.push(this.#toHold(runOf(value as RunRecord<Result>), this.#sizeBytes));
      this.#sizeBytes = end;
    }
  }

  #toHold(run: EndedRun<Result>, offset: number): EndedRun<Result> {
    if (run.status === "failed" || !this.#options.keepOnDisk) return run;
    return storedRun(run, resultReader<Result>(this.#path, offset));
  }

  #tryWriting(write: () => void): boolean {
    try {
      write();
      return true;
    } catch (error) {
      if (!isSystemError(error)) throw error;
      this.close();
      this.#options.onUnwritable(error.message);
      return false;
    }
  }
}

export function recordOf<Result>(run: EndedRun<Result>): RunRecord<Result> {
  if (run.status === "failed") return run;
  const { variant, policyIndex, replication, status } = run;
  return { variant, policyIndex, replication, status, result: run.read() };
}

export function runOf<Result>(record: RunRecord<Result>): EndedRun<Result> {
  return record.status === "failed" ? record : heldRun(record, record.result);
}

/**
 * Returns a function that reads a run's result back from the journal file. It is created here, outside the
 * caller's scope, so that the closure does not keep the result in memory.
 */
function resultReader<Result>(path: string, offset: number): () => Result {
  return () => {
    const [record] = readRecords(path, offset);
    const { value } = present(record, `${path} was changed while the experiment ran`);
    return (value as { readonly result: Result }).result;
  };
}
