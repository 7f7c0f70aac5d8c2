/**
 * `run-example.mjs DIST SCRATCH` runs the README's example with the scripts of a build, and writes their code caches. V8
 * compiles a function when it is first called, so a cache that is made without a run would hold almost nothing.
 */
import assert from "node:assert/strict";
import { EventEmitter } from "node:events";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath, pathToFileURL } from "node:url";
import threads from "node:worker_threads";

const EXAMPLE = fileURLToPath(new URL("../../docs/examples/zone-outage.yaml", import.meta.url));
const EXIT_OBJECTIVE_MISSED = 1;

const [dist, scratch] = process.argv.slice(2);
const inBuild = (path) => pathToFileURL(join(dist, path));
const { cacheFileOf, loadScript } = await import(inBuild("cli/load-script.js"));
const { tuneV8 } = await import(inBuild("cli/v8-flags.js"));

tuneV8();
const files = [inBuild("scripts/command.js"), inBuild("scripts/worker.js")];
const [command, worker] = files.map((file) => loadScript(file));

/** A cache holds only what its own thread has compiled, so the pool gets workers that run in this one. */
class WorkerInThisThread extends EventEmitter {
  #port;

  constructor({ workerData }) {
    super();
    const { port1, port2 } = new threads.MessageChannel();
    this.#port = port1.on("message", (message) => this.emit("message", message));
    worker.exports.runWorker(port2, workerData);
  }

  postMessage(message) {
    this.#port.postMessage(message);
  }

  async terminate() {
    this.#port.once("close", () => this.emit("exit", 0)).close();
  }
}

threads.Worker = new Proxy(threads.Worker, {
  construct: (Worker, [file, options]) =>
    file.href === inBuild("workers/worker.js").href
      ? new WorkerInThisThread(options)
      : new Worker(file, options),
});
// Small jobs run in the main thread, so both scripts need the simulator's bytecode.
for (const workers of ["1", "0"]) await runExample(workers);
for (const [index, script] of [command, worker].entries())
  writeFileSync(cacheFileOf(files[index]), script.createCache());

async function runExample(workers) {
  const args = ["run", EXAMPLE, "--workers", workers, "--out", join(scratch, `results-${workers}`)];
  const exitCode = await command.exports.runCommand(args);
  assert(exitCode <= EXIT_OBJECTIVE_MISSED, `the example ended with exit code ${exitCode}`);
}
