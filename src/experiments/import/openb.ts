/** Converts Alibaba's openb GPU trace to a scenario that compares placement policies. */

import { basename } from "node:path";
import { formatDuration, MILLISECOND, MINUTE, type Micros, SECOND } from "../../base/units/time.ts";
import { GPU_MILLI, GPU_MILLI_PER_GPU } from "../../kube/api/well-known.ts";
import type { FileSource } from "../../kube/read/file-source.ts";
import { Problems } from "../../kube/read/problems.ts";
import { expectedArrivals, readOpenbNodes, readOpenbPods } from "../../kube/traces/openb.ts";
import { stopOnErrors, type Warn } from "../input/bad-input.ts";
import { userFiles } from "../input/files.ts";
import { nameOfPath } from "./names.ts";
import { decompressedText } from "./streams.ts";
import { type ImportedScenario, type ImportTarget, writeScenario } from "./write-scenario.ts";

export interface OpenbImportOptions extends ImportTarget {
  /** The file with the node list. */
  readonly nodes: string;
  /** The file with the pod list. */
  readonly pods: string;
  /**
   * If true, pods start and end at the times in the trace. Otherwise they arrive one by one and never end.
   */
  readonly lifetimes?: boolean;
  /** The time between two arrivals. */
  readonly spacing?: Micros;
  /** Keeps only this many pods. */
  readonly limit?: number;
  /** If true, the pods arrive in a different order in each replication. */
  readonly resample?: boolean;
  /** Pods are shuffled and sampled until they request this multiple of the nodes' GPUs. */
  readonly load?: number;
}

/**
 * The default time between two pod arrivals, the same as in the openb scenario that ships with Seatrial. It
 * is short, but longer than a scheduling cycle.
 */
const SPACING = 100 * MILLISECOND;
/** The number of pods that reach a load is random, so the run leaves time for this multiple of the expected number. */
const ARRIVALS_MARGIN = 1.5;

export function importOpenb(
  options: OpenbImportOptions,
  warn: Warn,
): ImportedScenario & { readonly pods: number } {
  const problems = new Problems();
  const from = userFiles();
  const { lifetimes = false, load, resample = load !== undefined } = options;
  for (const flag of ["spacing", "load"] as const) {
    if (lifetimes && options[flag] !== undefined)
      problems.addFileError(`--${flag}`, `expected at most one of --lifetimes and --${flag}`);
  }
  const nodes = readInput(options.nodes, from, problems);
  const pods = readInput(options.pods, from, problems);
  const machines = nodes === undefined ? [] : readOpenbNodes(nodes, options.nodes, problems);
  const all = pods === undefined ? [] : readOpenbPods(pods, options.pods, problems, lifetimes);
  const kept = all.slice(0, options.limit);
  const gpuMilli = machines.reduce((sum, { gpus }) => sum + gpus * GPU_MILLI_PER_GPU, 0);
  const usesGpus = gpuMilli > 0 && kept.some((pod) => pod.gpuMilli > 0);
  if (load !== undefined && !usesGpus && !problems.hasErrors)
    problems.addFileError("--load", "expected a node with GPUs and a pod that requests some");
  stopOnErrors(problems);
  const spacing = options.spacing ?? SPACING;
  const count = load === undefined ? kept.length : ARRIVALS_MARGIN * expectedArrivals(kept, load * gpuMilli);
  const last = lifetimes ? Math.max(0, ...kept.map((pod) => pod.deletionSeconds * SECOND)) : count * spacing;
  const arrivals = [
    lifetimes ? "lifetimes: true" : `spacing: ${formatDuration(spacing)}`,
    ...(options.limit === undefined ? [] : [`limit: ${options.limit}`]),
    ...(resample ? ["shuffled: true"] : []),
    ...(load === undefined ? [] : [`load: ${load}`]),
  ];
  const copies = [
    { path: `trace/${basename(options.nodes, ".gz")}`, text: nodes ?? "" },
    { path: `trace/${basename(options.pods, ".gz")}`, text: pods ?? "" },
  ];
  const { question, settings, policies } = purposeOf(options, usesGpus);
  const text = `# Question: ${question}?
apiVersion: seatrial.dev/v1alpha1
kind: Scenario
metadata:
  name: ${nameOfPath(options.out)}
spec:
  seed: "1"
  replications: 4
  horizon: ${formatDuration((Math.floor(last / MINUTE) + 1) * MINUTE)}
  ${settings.join("\n  ")}

  controlPlane: { mode: ideal }

  workload:
    traces:
      - openb:
          nodes: ${copies[0]?.path}
          pods: ${copies[1]?.path}
          ${arrivals.join("\n          ")}

  policies: [${policies}]
`;
  return { ...writeScenario([{ path: "scenario.yaml", text }, ...copies], options, warn), pods: kept.length };
}

/** Returns the scenario's question, with the settings and policies that answer it. */
function purposeOf({ pods, lifetimes, load }: OpenbImportOptions, usesGpus: boolean) {
  const policies = "default, FirstFit, BestFit, WorstFit, DotProduct";
  const allocation = `{ metric: utilisationAtEnd, of: resource/${GPU_MILLI} }`;
  if (lifetimes === true) {
    const question = `how do scheduling policies compare on the pods of ${basename(pods)}`;
    return { question, settings: ["finishJobs: true"], policies };
  }
  if (load !== undefined) {
    const question = `which scheduling policy allocates the most GPU capacity to the pods of ${basename(pods)}`;
    return { question, settings: [`primary: ${allocation}`], policies: "Fgd, FgdBestFit, default" };
  }
  const question = `which scheduling policy fits the most pods of ${basename(pods)} onto the nodes`;
  const settings = ["primary: { metric: podsPlaced }", ...(usesGpus ? [`also: [${allocation}]`] : [])];
  return { question, settings, policies };
}

function readInput(file: string, from: FileSource, problems: Problems): string | undefined {
  const text = file.endsWith(".gz") ? decompressedText(file) : from.readFile(file);
  if (text === undefined) problems.addFileError(file, "expected a file that can be read");
  return text;
}
