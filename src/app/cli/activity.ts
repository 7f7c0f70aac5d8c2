/** Shows what a command is doing, with the time since it began. An empty text ends the display. */
import { Worker } from "node:worker_threads";
import { durationText } from "../../base/units/duration-text.ts";
import { SECOND } from "../../base/units/time.ts";

type Activity = (text: string) => void;

/** `status` replaces the status line of a terminal. */
export function statusActivity(status: (text: string) => void): Activity {
  let startedMs = 0;
  let timer: NodeJS.Timeout | undefined;
  return (text) => {
    if (timer === undefined) startedMs = Date.now();
    clearInterval(timer);
    timer = undefined;
    if (text === "") return status("");
    const show = (): void =>
      status(`${text}, ${durationText(Math.round((Date.now() - startedMs) / 1000) * SECOND)} elapsed`);
    timer = setInterval(show, 1000).unref();
    show();
  };
}

/** A quick command writes no line. */
const LOG_INTERVAL_MS = 10_000;

/** A full or closed pipe loses the line, which must not stop the command. */
const LOG_WRITER = `
  const { parentPort, workerData: { fd, intervalMs } } = require("node:worker_threads");
  const startedMs = Date.now();
  let text = "";
  parentPort.on("message", (next) => { text = next; });
  setInterval(() => {
    const seconds = Math.round((Date.now() - startedMs) / 1000);
    const time = (seconds < 60 ? "" : Math.floor(seconds / 60) + "m ") + (seconds % 60) + "s";
    if (text !== "") require("node:fs").write(fd, text + ", " + time + " elapsed\\n", () => {});
  }, intervalMs);
`;

/**
 * Writes a line to a file or a pipe at fixed intervals. A thread of its own does that, because a simulation or a search can
 * block the main thread, and with it every timer, for minutes.
 */
export function logActivity(fd: number, intervalMs = LOG_INTERVAL_MS): Activity {
  let writer: Worker | undefined;
  return (text) => {
    if (writer === undefined && text !== "") {
      writer = new Worker(LOG_WRITER, { eval: true, execArgv: [], workerData: { fd, intervalMs } });
      // The results do not depend on the thread, which a limit on processes or memory can prevent.
      writer.on("error", () => {}).unref();
    }
    writer?.postMessage(text);
    if (text !== "") return;
    void writer?.terminate();
    writer = undefined;
  };
}
