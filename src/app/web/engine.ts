/**
 * The Web Worker that hosts the simulator, which the page calls the engine. It opens files and runs
 * scenarios. It starts a pool of further workers for parallel runs, and those execute this same script.
 */

import { BadInput } from "../../analysis/input/bad-input.js";
import type { Simulation } from "../../analysis/runner/task.js";
import { errorText } from "../../analysis/runner/worker-messages.js";
import { present } from "../../base/assert.js";
import { explainAt, inspectNode } from "./inspect.js";
import type { EngineReply, EngineRequest } from "./messages.js";
import { openFiles } from "./open.js";
import { runFolder } from "./run.js";
import { outcomeOf, type PoolMessage, setWorkerScript } from "./shims/pool.js";

/**
 * The first message that the page sends to this worker. It carries the worker's own script, so that the
 * worker can start more workers.
 */
export interface ScriptMessage {
  readonly kind: "script";
  readonly script: Blob;
}

/** The worker's global scope. It is declared here because the DOM library types `self` as a window. */
interface WorkerScope {
  postMessage(message: unknown): void;
  onmessage: ((event: MessageEvent<ScriptMessage | PoolMessage | EngineRequest>) => void) | null;
}

const scope = self as unknown as WorkerScope;
const reply = (message: EngineReply): void => scope.postMessage(message);
let simulation: Simulation | undefined;

scope.onmessage = async ({ data }) => {
  switch (data.kind) {
    case "script":
      return setWorkerScript(data.script);
    case "simulation":
      simulation = data.simulation;
      return;
    case "job":
      return scope.postMessage(
        await outcomeOf(present(simulation, "a simulation precedes its jobs"), data.run),
      );
    default:
      return reply(await handle(data));
  }
};

/**
 * The maximum number of Web Workers. A typical scenario has only a few replications, so more would not help.
 */
const WORKERS_MAX = 8;

async function handle(request: EngineRequest): Promise<EngineReply> {
  try {
    return await dispatch(request);
  } catch (error) {
    if (error instanceof BadInput) return { kind: "invalid", lines: error.lines };
    const line = limitReached(error);
    return line === undefined
      ? { kind: "internalError", error: errorText(error) }
      : { kind: "invalid", lines: [line] };
  }
}

function dispatch(request: EngineRequest): EngineReply | Promise<EngineReply> {
  const options = { workers: Math.min(WORKERS_MAX, navigator.hardwareConcurrency || 1), report: reply };
  switch (request.kind) {
    case "open":
      return openFiles(request.files, options);
    case "run":
      return runFolder(request, options);
    case "explain":
      return explainAt(request);
    case "nodeViews":
      return inspectNode(request);
  }
}

/** Returns a message if the error means that the input exceeds the browser's limits, which is not a bug. */
function limitReached(error: unknown): string | undefined {
  if (!(error instanceof RangeError)) return undefined;
  return /call stack/i.test(error.message)
    ? "The files are nested too deeply to be read."
    : "The files are too large for the browser. Use the command line instead: seatrial init";
}
