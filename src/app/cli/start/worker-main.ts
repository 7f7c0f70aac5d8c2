/** The file with which each worker thread of the pool starts, also for the library. */
import { parentPort, workerData } from "node:worker_threads";
import { present } from "../../../base/assert.ts";
import { builtFile } from "../../../base/package-files.ts";
import { loadScript } from "./load-script.ts";
import type * as Worker from "./worker-script.ts";

const { runWorker } = loadScript<typeof Worker>(builtFile("scripts/worker.js")).exports;
runWorker(present(parentPort, "worker.js runs in a worker thread only"), workerData);
