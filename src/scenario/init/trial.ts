/** A first scenario is tried before it is handed over: nodes that hold the pods, promises that were kept. */

import { type ExperimentOptions, type Progress, runExperiment } from "../../analysis/runner/experiment.js";
import { lacksCapacity } from "../../analysis/snapshot/binding.js";
import type { SummaryRow } from "../../analysis/statistics/summary.js";
import type { PodRow } from "../../base/metrics/replication.js";
import { formatDuration, MINUTE, type Micros, SECOND } from "../../base/units/time.js";
import { simulate } from "../../cluster/simulate.js";
import type { FileSource } from "../../kube/read/files.js";
import { formatProblem } from "../../kube/read/problems.js";
import { withTexts } from "../../kube/read/texts.js";
import { type CompileOverrides, loadScenario } from "../compile/compile.js";
import { estateFor } from "./nodes.js";
import { type FirstScenario, type Promised, scenarioText } from "./scenario.js";
import type { Mistakes, Source } from "./source.js";

export interface TrialOptions extends Pick<ExperimentOptions, "workers" | "workerHeapMiB"> {
  /** Hears how far the trial is. */
  readonly onProgress: (progress: Progress) => void;
  /** Called once nodes are found, before the runs that the promises are made from. */
  readonly onNodes: () => void;
  /** Makes the runs that the promises are made from; default: {@link runExperiment}. */
  readonly run?: typeof runExperiment;
  /** Hears of pods that get no node. */
  readonly tell: (line: string) => void;
}

/** More nodes are tried as long as pods find none for want of room. */
const TRIES_MAX = 5;
/** Long enough for most pods to get Ready, with nothing that fails. */
const QUIET_SPAN = 15 * MINUTE;
/** The warm-up, unless pods need longer. */
const WARM_UP_MIN = 3 * MINUTE;

/** The scenario at `path` with enough nodes, and with promises that it keeps. */
export async function tried(
  source: Source,
  path: string,
  from: FileSource,
  options: TrialOptions,
): Promise<FirstScenario | Mistakes> {
  const compiled = (first: FirstScenario, overrides: CompileOverrides = {}) =>
    loadScenario(path, withTexts(from, "", [{ path, text: scenarioText(first) }]), overrides);
  let first = firstOf(source, 1);
  for (let attempt = 1, more = 1.5; ; attempt++, more *= 1.5) {
    const { study, problems } = compiled(first, { horizonUs: QUIET_SPAN, warmUpUs: 0 });
    if (study === undefined) return { mistakes: problems.list().map(formatProblem) };
    const [policy] = study.policies;
    const pods = policy === undefined ? [] : simulate(study.model, policy, 0, { pendingReasons: true }).pods;
    const waiting = pods.filter(({ scheduledUs, endedUs }) => scheduledUs === null && endedUs === null);
    const needsMoreNodes = waiting.some(({ reasons }) => reasons !== undefined && lacksCapacity(reasons));
    if (!needsMoreNodes || source.places !== undefined || attempt === TRIES_MAX) {
      options.onNodes();
      first = { ...first, warmUpUs: warmUpFor(pods) };
      for (const { pod, message } of waiting.slice(0, 5))
        options.tell(`warning: ${pod} gets no node: ${message}`);
      if (waiting.length > 5) options.tell(`warning: and ${waiting.length - 5} more pods`);
      break;
    }
    first = firstOf(source, more);
  }
  const { study, problems } = compiled(first);
  if (study === undefined) return { mistakes: problems.list().map(formatProblem) };
  const { workers, workerHeapMiB, onProgress, run = runExperiment } = options;
  const heap = workerHeapMiB === undefined ? {} : { workerHeapMiB };
  const { summary } = await run(study, { workers, ...heap, onProgress });
  return { ...first, promises: promisesOf(summary) };
}

/** Whole minutes until the last pod was Ready, of those that got so far. */
function warmUpFor(pods: readonly PodRow[]): Micros {
  const readyUs = Math.max(0, ...pods.map((pod) => pod.readyUs ?? 0));
  return Math.max(WARM_UP_MIN, Math.ceil(readyUs / MINUTE) * MINUTE);
}

function firstOf(source: Source, more: number): FirstScenario {
  const { name, manifests, objects, places } = source;
  const estate = places === undefined ? estateFor(objects, more) : undefined;
  const { region = "", zones = [] } = estate ?? places ?? {};
  return {
    name,
    manifests,
    objects,
    region,
    zones,
    promises: [],
    // Nothing fails in the trial for room.
    warmUpUs: QUIET_SPAN,
    ...(estate === undefined ? {} : { estate }),
  };
}

const SHARES = [0.9999, 0.999, 0.995, 0.99, 0.98, 0.97, 0.96, 0.95, 0.9, 0.8, 0.7, 0.6, 0.5];
const SPANS = [10 * SECOND, 30 * SECOND, ...[1, 2, 3, 5, 7, 10, 15, 20].map((minutes) => minutes * MINUTE)];

/** Round bounds that the trial's means keep; what never came back promises nothing. */
function promisesOf(summary: readonly SummaryRow[]): Promised[] {
  const promises: Promised[] = [];
  const availability = summary.find(({ metric, of }) => metric === "availability" && of === "cluster")?.mean;
  const share = SHARES.find((each) => typeof availability === "number" && each <= availability);
  if (typeof availability === "number" && share !== undefined) {
    promises.push({
      metric: "availability",
      of: "cluster",
      bound: `atLeast: ${Number((share * 100).toFixed(2))}%`,
      comment: `of all requests; the trial answered ${(availability * 100).toFixed(2)} %`,
    });
  }
  const spans = summary.filter(({ metric }) => metric === "rto");
  const longest = Math.max(...spans.map(({ mean }) => (mean ?? Number.POSITIVE_INFINITY) * SECOND));
  const kind = [...new Set(spans.map(({ of }) => of.split("/")[0] ?? ""))];
  const span = SPANS.find((each) => each >= longest);
  if (spans.length > 0 && span !== undefined) {
    for (const each of kind) {
      promises.push({
        metric: "rto",
        of: `${each}/*`,
        bound: `atMost: ${formatDuration(span)}`,
        comment: "until the users of each are served as before",
      });
    }
  }
  return promises;
}
