/**
 * Calls hucre for the readers, which are synchronous. Its interface is not, so it runs in a worker thread while this one
 * waits. No other thread loads it. The web page replaces this module, because it converts a workbook when it is opened.
 */
import { MessageChannel, receiveMessageOnPort, Worker } from "node:worker_threads";
import { xlsxLibraryPath } from "./lazy-dependencies.ts";
import {
  damagedWorkbook,
  type ParsedWorkbook,
  SMALLER_WORKBOOK,
  type WorkbookError,
  XLSX_OPTIONS,
} from "./xlsx.ts";

const WORKER_SOURCE = `
const { library, bytes, options, port, done } = require("node:worker_threads").workerData;
import(require("node:url").pathToFileURL(library))
  .then(({ readXlsx }) => readXlsx(bytes, options))
  .then(({ sheets, dateSystem }) => port.postMessage({ sheets, dateSystem }))
  .catch((error) => port.postMessage({ reason: error.message }))
  .finally(() => {
    Atomics.store(done, 0, 1);
    Atomics.notify(done, 0);
  });`;

/** A worker that runs out of memory cannot wake this thread. A workbook at the size limit takes a few seconds. */
const WAIT_MAX_MS = 120_000;

export function parseXlsx(bytes: Uint8Array): ParsedWorkbook | WorkbookError {
  const { port1, port2 } = new MessageChannel();
  const done = new Int32Array(new SharedArrayBuffer(Int32Array.BYTES_PER_ELEMENT));
  const worker = new Worker(WORKER_SOURCE, {
    eval: true,
    // A flag of the calling program, such as --input-type=module, must not apply to this source.
    execArgv: [],
    workerData: { library: xlsxLibraryPath(), bytes, options: XLSX_OPTIONS, port: port2, done },
    transferList: [port2],
  });
  // The missing reply reports such an error.
  worker.on("error", () => {});
  Atomics.wait(done, 0, 0, WAIT_MAX_MS);
  const reply = receiveMessageOnPort(port1)?.message as ParsedWorkbook | { reason: string } | undefined;
  void worker.terminate();
  if (reply === undefined)
    return { error: `expected a workbook that can be read in ${WAIT_MAX_MS / 1000}s: ${SMALLER_WORKBOOK}` };
  return "reason" in reply ? damagedWorkbook(reply.reason) : reply;
}
