/**
 * Simulates a starter scenario before it is written, to make sure that its pods fit on its nodes and that it
 * meets its objectives.
 */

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
import { estimateLayout } from "./nodes.js";
import { type StarterScenario, type SuggestedObjective, scenarioText } from "./scenario.js";
import type { InputErrors, Source } from "./source.js";

export interface TrialOptions extends Pick<ExperimentOptions, "workers" | "workerHeapMiB"> {
  /** Called with the progress of the trial runs. */
  readonly onProgress: (progress: Progress) => void;
  /** Called once the node pools are sized, before the runs that determine the objectives. */
  readonly onNodes: () => void;
  /** Executes the runs that determine the objectives. The default is {@link runExperiment}. */
  readonly run?: typeof runExperiment;
  /** Called with warnings about pods that stay Pending. */
  readonly warn: (line: string) => void;
}

/**
 * The maximum number of trial runs for sizing the node pools. If pods stay Pending for lack of capacity, the
 * next attempt uses more nodes.
 */
const ATTEMPTS_MAX = 5;
/**
 * The simulated duration of a trial run that checks whether the pods fit on the nodes. It has no failures,
 * and it is long enough for most pods to become Ready.
 */
const SIZING_RUN_US = 15 * MINUTE;
/** The shortest warm-up. It is extended if pods need longer to become Ready. */
const WARM_UP_MIN_US = 3 * MINUTE;

/**
 * Uses trial runs to choose the node counts, warm-up and objectives of a generated scenario. `path` is where
 * the scenario will be written.
 */
export async function calibrateScenario(
  source: Source,
  path: string,
  from: FileSource,
  options: TrialOptions,
): Promise<StarterScenario | InputErrors> {
  const compiled = (starter: StarterScenario, overrides: CompileOverrides = {}) =>
    loadScenario(path, withTexts(from, "", [{ path, text: scenarioText(starter) }]), overrides);
  let starter = draftScenario(source, 1);
  for (let attempt = 1, scale = 1.5; ; attempt++, scale *= 1.5) {
    const { study, problems } = compiled(starter, { horizonUs: SIZING_RUN_US, warmUpUs: 0 });
    if (study === undefined) return { errors: problems.list().map(formatProblem) };
    const [policy] = study.policies;
    const pods = policy === undefined ? [] : simulate(study.model, policy, 0, { pendingReasons: true }).pods;
    const pending = pods.filter(({ scheduledUs, endedUs }) => scheduledUs === null && endedUs === null);
    const needsMoreNodes = pending.some(({ reasons }) => reasons !== undefined && lacksCapacity(reasons));
    if (!needsMoreNodes || source.locations !== undefined || attempt === ATTEMPTS_MAX) {
      options.onNodes();
      starter = { ...starter, warmUpUs: warmUpFor(pods) };
      for (const { pod, message } of pending.slice(0, 5))
        options.warn(`warning: ${pod} stays Pending: ${message}`);
      if (pending.length > 5) options.warn(`warning: and ${pending.length - 5} more pods`);
      break;
    }
    starter = draftScenario(source, scale);
  }
  const { study, problems } = compiled(starter);
  if (study === undefined) return { errors: problems.list().map(formatProblem) };
  const { workers, workerHeapMiB, onProgress, run = runExperiment } = options;
  const heap = workerHeapMiB === undefined ? {} : { workerHeapMiB };
  const { summary } = await run(study, { workers, ...heap, onProgress });
  return { ...starter, objectives: suggestObjectives(summary) };
}

/**
 * Returns the time until the last pod became Ready, rounded up to whole minutes, but at least
 * `WARM_UP_MIN_US`. Pods that never became Ready are ignored.
 */
function warmUpFor(pods: readonly PodRow[]): Micros {
  const readyUs = Math.max(0, ...pods.map((pod) => pod.readyUs ?? 0));
  return Math.max(WARM_UP_MIN_US, Math.ceil(readyUs / MINUTE) * MINUTE);
}

function draftScenario(source: Source, scale: number): StarterScenario {
  const { name, manifests, objects, locations } = source;
  const layout = locations === undefined ? estimateLayout(objects, scale) : undefined;
  const { region = "", zones = [] } = layout ?? locations ?? {};
  return {
    name,
    manifests,
    objects,
    region,
    zones,
    objectives: [],
    // The failure is injected after the warm-up, so this long warm-up keeps it out of the run that sizes the
    // node pools.
    warmUpUs: SIZING_RUN_US,
    ...(layout === undefined ? {} : { layout }),
  };
}

const AVAILABILITY_BOUNDS = [0.9999, 0.999, 0.995, 0.99, 0.98, 0.97, 0.96, 0.95, 0.9, 0.8, 0.7, 0.6, 0.5];
const RTO_BOUNDS_US = [
  10 * SECOND,
  30 * SECOND,
  ...[1, 2, 3, 5, 7, 10, 15, 20].map((minutes) => minutes * MINUTE),
];

/**
 * Suggests availability and recovery time (RTO) objectives, with round thresholds that the means of the trial
 * runs satisfy. No RTO objective is suggested if a Service or workload never recovered.
 */
function suggestObjectives(summary: readonly SummaryRow[]): SuggestedObjective[] {
  const objectives: SuggestedObjective[] = [];
  const availability = summary.find(({ metric, of }) => metric === "availability" && of === "cluster")?.mean;
  const availabilityBound = AVAILABILITY_BOUNDS.find(
    (each) => typeof availability === "number" && each <= availability,
  );
  if (typeof availability === "number" && availabilityBound !== undefined) {
    objectives.push({
      metric: "availability",
      of: "cluster",
      bound: `atLeast: ${Number((availabilityBound * 100).toFixed(2))}%`,
      comment: `over all requests; the trial run reached ${(availability * 100).toFixed(2)} %`,
    });
  }
  const rtoRows = summary.filter(({ metric }) => metric === "rto");
  const longest = Math.max(...rtoRows.map(({ mean }) => (mean ?? Number.POSITIVE_INFINITY) * SECOND));
  const subjectKinds = [...new Set(rtoRows.map(({ of }) => of.split("/")[0] ?? ""))];
  const rtoBoundUs = RTO_BOUNDS_US.find((each) => each >= longest);
  if (rtoRows.length > 0 && rtoBoundUs !== undefined) {
    for (const each of subjectKinds) {
      objectives.push({
        metric: "rto",
        of: `${each}/*`,
        bound: `atMost: ${formatDuration(rtoBoundUs)}`,
        comment: "time until each one has recovered",
      });
    }
  }
  return objectives;
}
