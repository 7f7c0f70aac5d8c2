/**
 * The Web Worker that hosts the simulator, which the page calls the engine. It opens files and runs
 * scenarios. It starts a pool of further workers for parallel runs, and those execute this same script.
 */

import type { ShownError } from "./messages.ts";
import "./shims/install-math.ts";
import { present } from "../../base/assert.ts";
import { BadInput } from "../../experiments/input/bad-input.ts";
import { errorText } from "../../experiments/runner/worker-messages.ts";
import { answerDossier } from "./dossier/answer.ts";
import { answerFixes } from "./fixes/answer.ts";
import { explainAt, inspectNode } from "./inspect.ts";
import { checkManifests, generateFromManifests } from "./manifests.ts";
import type { EngineOptions, EngineReply, EngineRequest } from "./messages.ts";
import { runFolder } from "./run.ts";
import { answerServices } from "./services/answer.ts";
import {
  outcomeOf,
  type PoolMessage,
  type PoolReply,
  type Simulation,
  setWorkerScript,
} from "./shims/pool.ts";
import { currentFiles, setUserFiles } from "./shims/user-files.ts";
import { answerStudy } from "./study/answer.ts";
import { StepErrors } from "./study/step-errors.ts";
import { tableReadings } from "./table-readings.ts";
import { savedSources, sortedFiles } from "./tables.ts";
import { answerValues } from "./values/answer.ts";

/**
 * The first message that the page sends to this worker. It carries the worker's own script, so that the
 * worker can start more workers.
 */
interface ScriptMessage {
  readonly kind: "script";
  readonly script: Blob;
}

/** The worker's global scope. It is declared here because the DOM library types `self` as a window. */
interface WorkerScope {
  postMessage(message: EngineReply | PoolReply): void;
  onmessage: ((event: MessageEvent<ScriptMessage | PoolMessage | EngineRequest>) => void) | null;
}

const scope = self as unknown as WorkerScope;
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
        await outcomeOf(present(simulation, "a simulation precedes its jobs"), data.run, (fraction) =>
          scope.postMessage({ status: "running", fraction }),
        ),
      );
    default:
      return scope.postMessage(await handle(data));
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
    if (error instanceof StepErrors) return { kind: "invalid", errors: error.errors, files: [] };
    if (error instanceof BadInput)
      return { kind: "invalid", errors: shownErrors(error), files: currentFiles() };
    const line = limitReached(error);
    return line === undefined
      ? { kind: "internalError", error: errorText(error) }
      : { kind: "invalid", errors: [{ text: line }], files: [] };
  }
}

function dispatch(request: EngineRequest): EngineReply | Promise<EngineReply> {
  const options: EngineOptions = {
    workers: Math.min(WORKERS_MAX, navigator.hardwareConcurrency || 1),
    onProgress: (text, fraction, findings) =>
      scope.postMessage({ kind: "progress", text, fraction, findings }),
  };
  setUserFiles("files" in request ? request.files : []);
  switch (request.kind) {
    case "readTables":
      return tableReadings(request.files).then((tables) => ({ kind: "readings", tables }));
    case "findTables": {
      const { manifests: _, ...tables } = sortedFiles(request.files);
      return tables;
    }
    case "reduceSources":
      return { kind: "reducedSources", files: savedSources(request.files, request.sites) };
    case "generate":
      return generateFromManifests({ ...request, sources: request.files }, options);
    case "check":
      return checkManifests(request.files, options);
    case "run":
      return runFolder(request, options);
    case "findStudy":
    case "findRead":
    case "applyChanges":
    case "carryOver":
    case "takeBack":
      return answerStudy(request);
    case "services":
      return answerServices(request, options);
    case "values":
      return answerValues(request);
    case "fixes":
      return answerFixes(request, options);
    case "dossier":
      return answerDossier(request, options);
    case "explain":
      return explainAt(request.run, request.atSeconds);
    case "nodeViews":
      return inspectNode(request.run, request.node);
  }
}

function shownErrors({ lines, problems }: BadInput): ShownError[] {
  return lines.map((text, index) => {
    const problem = problems[index];
    return problem?.line === undefined
      ? { text }
      : { text, position: { path: problem.file, line: problem.line } };
  });
}

/** Returns a message if the error means that the input exceeds the browser's limits, which is not a bug. */
function limitReached(error: unknown): string | undefined {
  if (!(error instanceof RangeError)) return undefined;
  if (/call stack/i.test(error.message)) return "The files are nested too deeply to be read.";
  return /length|allocation|maximum size/i.test(error.message)
    ? "The files are too large for the browser. Use the command line instead."
    : undefined;
}
