/**
 * Compares an incident with several simulated runs. A recording is one draw from the real cluster's
 * distribution, so a fact must equal the one that most runs give, and a time must lie in the range of the runs,
 * widened by the tolerance of the mechanisms that lead to it.
 */
import type { ScenarioModel } from "../../../src/cluster/model/model.ts";
import { simulate } from "../../../src/cluster/simulate.ts";
import { podSpecOf } from "../../../src/kube/rules/workload-kinds.ts";
import { type Outcome, outcomeOf, type WorkloadOutcome } from "./outcome.ts";
import type { Incident, RecordedWorkload, Truth } from "./recording.ts";
import { incidentScenario, kindOfAction } from "./setup.ts";

export interface Check {
  readonly group: "fate" | "pending" | "node" | "eviction" | "start" | "recovery";
  readonly subject: string;
  readonly what: string;
  readonly recorded: string;
  readonly simulated: string;
  readonly verdict: "ok" | "FAILED";
  /** For a time: the median of the runs minus the recorded value. */
  readonly errorSeconds?: number;
}

/** The tolerances of the recordings, in seconds. */
const TOLERANCE = {
  /** A node turns Unknown up to 12 s after its grace period, of which the simulated monitor period covers 5 s. */
  slowNodeMonitor: 7,
  firstTaint: 3,
  nextTaint: 2,
  eviction: 1,
  replacement: 2,
  startFraction: 0.1,
  /** The timestamps of a snapshot are whole seconds. */
  timestamps: 1,
  volume: 20,
} as const;

interface Comparison {
  readonly truth: Truth;
  readonly scenario: ScenarioModel;
  readonly runs: readonly Outcome[];
  /** Runs in which every pod uses its whole grace period to stop. */
  readonly slowRuns: readonly Outcome[];
}

export function checkIncident({ snapshot, truth }: Incident, runCount: number): Check[] {
  const runsOf = ({ model, policies }: ScenarioModel, length = runCount): Outcome[] =>
    Array.from({ length }, (_, run) =>
      policies
        .slice(0, 1)
        .map((policy) => outcomeOf(simulate(model, policy, run, { events: true }), model, truth.end)),
    ).flat();
  const scenario = incidentScenario(snapshot, truth.actions, truth.end);
  const slowStops = () => ({ spec: { kubelet: { termination: "24h" } } });
  const slowRuns = runsOf(
    incidentScenario(snapshot, truth.actions, truth.end, [slowStops]),
    Math.ceil(runCount / 3),
  );
  const comparison = { truth, scenario, runs: runsOf(scenario), slowRuns };
  return [
    ...Object.entries(truth.workloads).flatMap(([name, recorded]) =>
      workloadChecks(name, recorded, comparison),
    ),
    ...nodeChecks(comparison),
    ...evictionChecks(comparison),
  ];
}

function workloadChecks(name: string, recorded: RecordedWorkload, comparison: Comparison): Check[] {
  const own = (runs: readonly Outcome[]) => runs.flatMap(({ workloads }) => workloads.get(name) ?? []);
  const runs = own(comparison.runs);
  const { summary } = recorded;
  const isBack = summary.allBackAt !== "not by the end";
  const fates = runs.map((run) => fateOf(run, run.allBackAt !== undefined));
  const checks = [
    factCheck({ group: "fate", subject: name, what: "fate" }, fateOf(summary, isBack), fates),
    ...pendingChecks(name, runs, comparison.truth),
  ];
  const tolerance = startTolerance(name, recorded, comparison.scenario);
  const hasPowerLoss = comparison.truth.actions.some((action) => kindOfAction(action) === "powerOff");
  const total = tolerance + TOLERANCE.replacement + (hasPowerLoss ? TOLERANCE.slowNodeMonitor : 0);
  const time = (
    group: Check["group"],
    what: string,
    value: number,
    within: number,
    of: (run: WorkloadOutcome) => readonly number[],
  ) =>
    checks.push(
      timeCheck(
        { group, subject: name, what },
        value,
        within,
        runs.flatMap(of),
        own(comparison.slowRuns).flatMap(of),
      ),
    );
  if (typeof summary.allBackAt === "number") {
    time("recovery", "all back at", summary.allBackAt - kubectlDelay(comparison.truth), total, (run) =>
      run.allBackAt === undefined || run.fewestServing === run.before ? [] : [run.allBackAt],
    );
    if (summary.fewestServing === 0)
      time("recovery", "none serving for", summary.secondsWithNoneServing, total, (run) => [
        run.secondsWithNoneServing,
      ]);
  }
  const starts = comparison.truth.pods.flatMap(({ workload, created, scheduled, ready: [readyAt] = [] }) =>
    workload === name && created >= 0 && scheduled !== undefined && readyAt !== undefined
      ? [readyAt - scheduled]
      : [],
  );
  // The recorded pods vary around the true time, so that is the reference, unless they waited for something else.
  const trueSeconds = recorded.trueSeconds.start + recorded.trueSeconds.ready;
  const reference =
    median(starts) > trueSeconds + tolerance + TOLERANCE.timestamps ? median(starts) : trueSeconds;
  if (starts.length > 0) time("start", "bound until Ready", reference, tolerance, (run) => run.bindToReady);
  return checks;
}

/**
 * Returns how long kubectl took from its start to its first eviction. That depends on the machine that ran it,
 * so the times of a drain are counted from the eviction.
 */
function kubectlDelay({ actions, pods }: Truth): number {
  const [first] = actions.filter((action) => kindOfAction(action) !== "note");
  const evictions = pods.flatMap(({ evicted, evictedBy }) =>
    evictedBy === "EvictionByEvictionAPI" ? (evicted ?? []) : [],
  );
  return first !== undefined && kindOfAction(first) === "drain" && evictions.length > 0
    ? Math.min(...evictions) - first.at
    : 0;
}

function fateOf(
  { before, fewestServing }: Pick<WorkloadOutcome, "before" | "fewestServing">,
  isBack: boolean,
): string {
  if (fewestServing >= before) return "not hit";
  return `${fewestServing === 0 ? "fully down" : "hit"}, ${isBack ? "back" : "not back"}`;
}

function startTolerance(name: string, { trueSeconds }: RecordedWorkload, { model }: ScenarioModel): number {
  const hasVolume = model.objects.some(
    (object) =>
      `${object.metadata.namespace}/${object.metadata.name}` === name &&
      podSpecOf(object)?.volumes.some((volume) => volume.claimName ?? volume.volumeClaimTemplate),
  );
  const fraction = TOLERANCE.startFraction * (trueSeconds.start + trueSeconds.ready);
  return Math.max(fraction, TOLERANCE.timestamps) + (hasVolume ? TOLERANCE.volume : 0);
}

function pendingChecks(name: string, runs: readonly WorkloadOutcome[], { atEnd, actions }: Truth): Check[] {
  const recorded = atEnd.pending.filter(({ workload }) => workload === name).map(({ message }) => message);
  if (recorded.length === 0 && runs.every(({ pending }) => pending.length === 0)) return [];
  // In a drain, ties between nodes decide what fits, so the number of Pending pods may differ by one.
  const slack = recorded.length > 0 && actions.some((action) => kindOfAction(action) === "drain") ? 1 : 0;
  const count = factCheck(
    { group: "pending", subject: name, what: "Pending at the end" },
    String(recorded.length),
    runs.map(({ pending }) => String(pending.length)),
    (usual) => Math.abs(Number(usual) - recorded.length) <= slack,
  );
  if (recorded.length === 0) return [count];
  const reasons = runs.filter(({ pending }) => pending.length > 0).map(({ pending }) => reasonsOf(pending));
  return [
    count,
    factCheck({ group: "pending", subject: name, what: "reasons" }, reasonsOf(recorded), reasons),
  ];
}

/** Returns the filters' reasons without their node counts. Kubernetes 1.34.3 does not name the taints. */
function reasonsOf(messages: readonly string[]): string {
  const reasons = messages.flatMap((message) =>
    message
      .replace(/untolerated taint(?:\(s\)| \{[^}]*\})/g, "untolerated taint")
      .replace(/^0\/\d+ nodes are available: |\.(?: .*)?$/g, "")
      .split(", ")
      .map((reason) => reason.replace(/^\d+ /, "")),
  );
  return [...new Set(reasons)].sort().join("; ");
}

function nodeChecks({ truth, runs }: Comparison): Check[] {
  const recordedAt = (pattern: RegExp): number[] =>
    ascending(
      Object.values(truth.nodes).flatMap(
        (events) => events.find(([, what]) => pattern.test(what))?.[0] ?? [],
      ),
    );
  const unknown = recordedAt(/^Ready=Unknown$/);
  const taints = recordedAt(/^\+.*:NoExecute$/);
  // The order of the nodes is random, so the nth node of the recording is compared with the nth of each run.
  const unknownChecks = unknown.map((at, nth) =>
    timeCheck(
      { group: "node", subject: `node ${nth + 1}`, what: "Unknown at" },
      at,
      TOLERANCE.slowNodeMonitor,
      runs.flatMap(({ unknownAt }) => ascending(unknownAt.values())[nth] ?? []),
    ),
  );
  const gapBefore = (nth: number, tainted: readonly number[], firstUnknown: number): number =>
    (tainted[nth] ?? Number.NaN) - (tainted[nth - 1] ?? firstUnknown);
  const taintChecks = taints.map((_, nth) =>
    timeCheck(
      {
        group: "node",
        subject: `node ${nth + 1}`,
        what: `NoExecute after ${nth === 0 ? "Unknown" : "the last one"}`,
      },
      gapBefore(nth, taints, unknown[0] ?? 0),
      nth === 0 ? TOLERANCE.firstTaint : TOLERANCE.nextTaint,
      runs
        .map(({ taintedAt, unknownAt }) =>
          gapBefore(nth, ascending(taintedAt.values()), Math.min(...unknownAt.values())),
        )
        .filter(Number.isFinite),
    ),
  );
  return [...unknownChecks, ...taintChecks];
}

function evictionChecks({ truth, runs }: Comparison): Check[] {
  return truth.pods.flatMap(({ pod, node = "", created, evicted, evictedBy }) => {
    const tainted = truth.nodes[node]?.find(([, what]) => /^\+.*:NoExecute$/.test(what))?.[0];
    if (
      evictedBy !== "DeletionByTaintManager" ||
      created >= 0 ||
      evicted === undefined ||
      tainted === undefined
    )
      return [];
    const delays = runs.map(
      ({ deletedAt, taintedAt }) => (deletedAt.get(pod) ?? Number.NaN) - (taintedAt.get(node) ?? Number.NaN),
    );
    const head = { group: "eviction", subject: pod, what: "evicted after taint" } as const;
    return [timeCheck(head, evicted - tainted, TOLERANCE.eviction, delays.filter(Number.isFinite))];
  });
}

type Head = Pick<Check, "group" | "subject" | "what">;

function factCheck(
  head: Head,
  recorded: string,
  values: readonly string[],
  matches = (usual: string) => usual === recorded,
): Check {
  const [usual] = [...Map.groupBy(values, (value) => value)].sort(([, a], [, b]) => b.length - a.length);
  if (usual === undefined) return { ...head, recorded, simulated: "missing", verdict: "FAILED" };
  const [value, { length }] = usual;
  const simulated = length === values.length ? value : `${value} (${length} of ${values.length} runs)`;
  return { ...head, recorded, simulated, verdict: matches(value) ? "ok" : "FAILED" };
}

/**
 * A snapshot does not show how long pods take to stop. The range therefore includes `slowValues`, from the runs with
 * the longest possible stop times, wherever those move the median.
 */
function timeCheck(
  head: Head,
  value: number,
  tolerance: number,
  values: readonly number[],
  slowValues = values,
): Check {
  const recorded = `${value.toFixed(1)}s`;
  if (values.length === 0) return { ...head, recorded, simulated: "never", verdict: "FAILED" };
  const dependsOnStops = Math.abs(median(slowValues) - median(values)) > TOLERANCE.replacement;
  const all = dependsOnStops ? [...values, ...slowValues] : values;
  const [min, max] = [Math.min(...all), Math.max(...all)];
  const isWithin = value >= min - tolerance && value <= max + tolerance;
  return {
    ...head,
    recorded,
    simulated: `${min.toFixed(1)}s to ${max.toFixed(1)}s (± ${tolerance.toFixed(1)}s)`,
    verdict: isWithin ? "ok" : "FAILED",
    errorSeconds: median(values) - value,
  };
}

function ascending(values: Iterable<number>): number[] {
  return [...values].sort((a, b) => a - b);
}

export function median(values: readonly number[]): number {
  return ascending(values)[Math.floor(values.length / 2)] ?? Number.NaN;
}
