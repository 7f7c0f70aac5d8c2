/** The simulator as a Web Worker: reads files, runs scenarios, and lends the same script to the workers of its pool. */

import { BadInput } from "../../analysis/input/bad-input.js";
import type { Simulation } from "../../analysis/runner/task.js";
import { errorText } from "../../analysis/runner/worker-messages.js";
import { present } from "../../base/assert.js";
import { believeNode, explainMoment } from "./looks.js";
import type { EngineReply, EngineRequest } from "./messages.js";
import { openFiles } from "./open.js";
import { runFolder } from "./run.js";
import { outcomeOf, type PoolMessage, setWorkerScript } from "./shims/pool.js";

/** The first message of the page: this script, for more workers. */
export interface ScriptMessage {
  readonly kind: "script";
  readonly script: Blob;
}

/** A worker's own side; the library of the page's types has the window's. */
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
      return reply(await answer(data));
  }
};

/** More workers than this do not help a study of some replications. */
const WORKERS_MAX = 8;

async function answer(request: EngineRequest): Promise<EngineReply> {
  try {
    return await answerOf(request);
  } catch (error) {
    if (error instanceof BadInput) return { kind: "invalid", lines: error.lines };
    const line = limitReached(error);
    return line === undefined
      ? { kind: "internalError", error: errorText(error) }
      : { kind: "invalid", lines: [line] };
  }
}

function answerOf(request: EngineRequest): EngineReply | Promise<EngineReply> {
  const options = { workers: Math.min(WORKERS_MAX, navigator.hardwareConcurrency || 1), tell: reply };
  switch (request.kind) {
    case "open":
      return openFiles(request.files, options);
    case "run":
      return runFolder(request, options);
    case "explain":
      return explainMoment(request);
    case "nodeViews":
      return believeNode(request);
  }
}

/** Files can be more than a browser's tab holds; that is nobody's bug. */
function limitReached(error: unknown): string | undefined {
  if (!(error instanceof RangeError)) return undefined;
  return /call stack/i.test(error.message)
    ? "The files are nested too deeply to be read."
    : "The files are too large for the browser. Use the command line instead: seatrial init";
}
