/**
 * Calculates how long a command would take if each of its threads had a core, however busy the machine is. It is loaded
 * into every thread with `--require`, and needs Linux.
 *
 * Each thread has a logical clock that advances with the thread's own CPU time. A message carries the clock of its sender,
 * and the receiver's clock jumps forward to it. A job therefore begins after everything that its submission waited for, and
 * the main thread's clock at the exit is the length of the critical path.
 */
const { readFileSync, writeSync } = require("node:fs");
const { syncBuiltinESMExports } = require("node:module");
const threads = require("node:worker_threads");

const cpuUs = () => Number(readFileSync("/proc/thread-self/schedstat", "utf8").split(" ")[0]) / 1000;
let waitedUs = threads.getEnvironmentData("startedUs") ?? 0;
const nowUs = () => cpuUs() + waitedUs;
const waitUntil = (us) => {
  waitedUs += Math.max(0, us - nowUs());
};

if (threads.isMainThread) {
  const jobsUs = [];
  threads.Worker = class extends threads.Worker {
    constructor(file, options) {
      threads.setEnvironmentData("startedUs", nowUs());
      super(file, { ...options, execArgv: ["--require", __filename] });
    }

    postMessage(message) {
      super.postMessage({ ...message, sentUs: nowUs() });
    }

    emit(event, message) {
      if (event === "message" && message.sentUs !== undefined) {
        waitUntil(message.sentUs);
        jobsUs.push(message.jobUs);
      }
      return super.emit(event, message);
    }
  };
  syncBuiltinESMExports();
  process.on("exit", () => {
    const { user, system } = process.cpuUsage();
    writeSync(
      3,
      JSON.stringify({ criticalPathUs: nowUs(), mainUs: cpuUs(), totalUs: user + system, jobsUs }),
    );
  });
} else {
  const port = threads.parentPort;
  const [on, post] = [port.on.bind(port), port.postMessage.bind(port)];
  let beganUs = 0;
  port.on = (event, listener) =>
    on(event, (message) => {
      waitUntil(message.sentUs);
      beganUs = cpuUs();
      listener(message);
    });
  // Nothing waits for a report of progress.
  port.postMessage = (message) =>
    post("fraction" in message ? message : { ...message, sentUs: nowUs(), jobUs: cpuUs() - beganUs });
}
