/**
 * In place of analysis/runner/pool.ts: the cells of a study over Web Workers. As there, the outcome depends neither on their
 * number nor on who is first, and a worker that dies takes its cell with it and nothing else.
 */

import { type Cell, runOrder } from "../../../analysis/runner/plan.js";
import type { CellOutcome, PoolOptions } from "../../../analysis/runner/pool.js";
import { runCell } from "../../../analysis/runner/run-cell.js";
import { type CellAnswer, type CellOrder, errorText } from "../../../analysis/runner/worker-messages.js";
import type { StudyModel } from "../../../cluster/model.js";

/** What a worker of the pool hears: the study once, then its cells. */
export type PoolMessage =
  | { readonly kind: "study"; readonly study: StudyModel }
  | ({ readonly kind: "cell" } & CellOrder);

let script: Blob | undefined;

/** The engine's own script, which the pool's workers run too. Without it all cells run in this thread. */
export function setWorkerScript(source: Blob): void {
  script = source;
}

/** Runs every cell; the outcomes stand in the order of `cells`. Never rejects because of a cell. */
export async function runCells(
  study: StudyModel,
  cells: readonly Cell[],
  { workers, onOutcome }: PoolOptions,
): Promise<CellOutcome[]> {
  const outcomes = cells.map((cell): CellOutcome => ({ status: "skipped", cell }));
  const queue = runOrder(cells);
  const tell = (index: number, outcome: CellOutcome): void => {
    outcomes[index] = outcome;
    onOutcome?.(outcome);
  };
  if (script === undefined || workers === 0 || typeof Worker === "undefined") {
    for (const index of queue) {
      const cell = cells[index] as Cell;
      tell(index, await outcomeOf(study, cell));
    }
    return outcomes;
  }
  const url = URL.createObjectURL(script);
  const lane = async (): Promise<void> => {
    while (queue.length > 0) await runWorker(url, study, cells, queue, tell);
  };
  await Promise.all(Array.from({ length: Math.min(workers, queue.length) }, lane));
  URL.revokeObjectURL(url);
  return outcomes;
}

async function outcomeOf(study: StudyModel, cell: Cell): Promise<CellOutcome> {
  try {
    return { status: "done", cell, replication: await runCell(study, cell) };
  } catch (error) {
    return { status: "failed", cell, error: errorText(error) };
  }
}

/** Feeds one worker until the queue is empty or the worker has died. */
function runWorker(
  url: string,
  study: StudyModel,
  cells: readonly Cell[],
  queue: number[],
  tell: (index: number, outcome: CellOutcome) => void,
): Promise<void> {
  return new Promise((resolve) => {
    const worker = new Worker(url);
    const post = (message: PoolMessage): void => worker.postMessage(message);
    let current = -1;
    const end = (): void => {
      worker.terminate();
      resolve();
    };
    const next = (): void => {
      const index = queue.shift();
      if (index === undefined) {
        end();
        return;
      }
      current = index;
      post({ kind: "cell", index, cell: cells[index] as Cell });
    };
    const fail = (error: string): void => {
      tell(current, { status: "failed", cell: cells[current] as Cell, error });
      // What an exception has left behind is unknown: the lane goes on with a fresh worker.
      end();
    };
    worker.onmessage = ({ data }: MessageEvent<CellAnswer>) => {
      if ("error" in data) return fail(data.error);
      tell(data.index, { status: "done", cell: cells[data.index] as Cell, replication: data.replication });
      next();
    };
    worker.onerror = (event) => fail(event.message || "the worker died");
    worker.onmessageerror = () => fail("a result could not be sent between two workers");
    post({ kind: "study", study });
    next();
  });
}
