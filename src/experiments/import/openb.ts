/** Converts Alibaba's openb GPU trace to a scenario that compares placement policies. */

import { basename } from "node:path";
import { formatDuration, MILLISECOND, MINUTE, type Micros, SECOND } from "../../base/units/time.js";
import type { FileSource } from "../../kube/read/file-source.js";
import { Problems } from "../../kube/read/problems.js";
import { readOpenbNodes, readOpenbPods } from "../../kube/traces/openb.js";
import { stopOnErrors, type Warn } from "../input/bad-input.js";
import { userFiles } from "../input/files.js";
import { nameOfPath } from "./names.js";
import { decompressedText } from "./streams.js";
import { type ImportedScenario, type ImportTarget, writeScenario } from "./write-scenario.js";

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
}

/**
 * The default time between two pod arrivals, the same as in the openb scenario that ships with Seatrial. It
 * is short, but longer than a scheduling cycle.
 */
const SPACING = 100 * MILLISECOND;

export function importOpenb(
  options: OpenbImportOptions,
  warn: Warn,
): ImportedScenario & { readonly pods: number } {
  const problems = new Problems();
  const from = userFiles();
  if (options.lifetimes === true && options.spacing !== undefined) {
    problems.addFileError("--spacing", "expected at most one of --lifetimes and --spacing");
  }
  const nodes = readInput(options.nodes, from, problems);
  const pods = readInput(options.pods, from, problems);
  if (nodes !== undefined) readOpenbNodes(nodes, options.nodes, problems);
  const all =
    pods === undefined ? [] : readOpenbPods(pods, options.pods, problems, options.lifetimes === true);
  stopOnErrors(problems);
  const spacing = options.spacing ?? SPACING;
  const kept = all.slice(0, options.limit);
  const last =
    options.lifetimes === true
      ? Math.max(0, ...kept.map((pod) => pod.deletionSeconds * SECOND))
      : kept.length * spacing;
  const arrivals = options.lifetimes === true ? "lifetimes: true" : `spacing: ${formatDuration(spacing)}`;
  const limit = options.limit === undefined ? "" : `\n          limit: ${options.limit}`;
  const copies = [
    { path: `trace/${basename(options.nodes, ".gz")}`, text: nodes ?? "" },
    { path: `trace/${basename(options.pods, ".gz")}`, text: pods ?? "" },
  ];
  const question =
    options.lifetimes === true
      ? `how do scheduling policies compare on the pods of ${basename(options.pods)}`
      : `which scheduling policy fits the most pods of ${basename(options.pods)} onto the nodes`;
  const text = `# Question: ${question}?
apiVersion: seatrial.dev/v1alpha1
kind: Scenario
metadata:
  name: ${nameOfPath(options.out)}
spec:
  seed: "1"
  replications: 4
  horizon: ${formatDuration((Math.floor(last / MINUTE) + 1) * MINUTE)}${options.lifetimes === true ? "\n  finishJobs: true" : "\n  primary: { metric: podsPlaced }"}

  controlPlane: { mode: ideal }

  workload:
    traces:
      - openb:
          nodes: ${copies[0]?.path}
          pods: ${copies[1]?.path}
          ${arrivals}${limit}

  policies: [default, FirstFit, BestFit, WorstFit, DotProduct]
`;
  return { ...writeScenario([{ path: "scenario.yaml", text }, ...copies], options, warn), pods: kept.length };
}

function readInput(file: string, from: FileSource, problems: Problems): string | undefined {
  const text = file.endsWith(".gz") ? decompressedText(file) : from.readFile(file);
  if (text === undefined) problems.addFileError(file, "expected a file that can be read");
  return text;
}
