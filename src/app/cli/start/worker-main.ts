/** The file with which each worker thread of the pool starts, also for the library. */
import { parentPort, workerData } from "node:worker_threads";
import { present } from "../../../base/assert.js";
import { builtFile } from "../../../base/package-files.js";
import { loadScript } from "./load-script.js";
import type * as Worker from "./worker-script.js";

const { runWorker } = loadScript<typeof Worker>(builtFile("scripts/worker.js")).exports;
runWorker(present(parentPort, "worker.js runs in a worker thread only"), workerData);
