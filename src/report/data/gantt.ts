/** The data of the Gantt chart, which shows one run of each policy. */
import { amountText } from "../../base/metrics/metric-text.ts";
import type { JobRow } from "../../base/metrics/replication.ts";
import { MILLISECOND, type Micros } from "../../base/units/time.ts";
import { incidentsOf } from "../incidents.ts";
import type { AnyChart, GanttJob } from "./chart-types.ts";
import type { RunReportInput } from "./run.ts";

/** Over all policies. A job takes about 50 bytes of the report. */
const JOBS_MAX = 200_000;
/** Keeps a job without a CPU request visible. */
const NO_CPU_FRACTION = 1 / 32;

export function ganttChart(
  { runs, input, nodes: allNodes }: Pick<RunReportInput, "runs" | "input" | "nodes">,
  jobsMax = JOBS_MAX,
): AnyChart[] {
  const first = runs.find(({ jobs }) => jobs !== undefined)?.replication;
  const shown = runs.flatMap(({ jobs, ...run }) =>
    jobs && run.replication === first ? { ...run, jobs } : [],
  );
  if (allNodes === undefined || shown.length === 0) return [];
  // The chart ends before the first job that is left out, so it is complete for the period that it shows.
  const limit = Math.floor(jobsMax / shown.length);
  const cutUs = Math.min(...shown.map(({ jobs }) => jobs[limit]?.submittedUs ?? Number.POSITIVE_INFINITY));
  const kept = shown.map(({ jobs }) => jobs.slice(0, limit).filter((job) => job.submittedUs <= cutUs));
  const jobs = kept.flat();
  const used = new Set(jobs.flatMap(({ attempts }) => attempts.flatMap(({ nodes }) => nodes)));
  const nodes = allNodes.map(({ name }) => name).filter((name) => used.has(name));
  const cpuOfNodes = new Map(allNodes.map(({ name, cpuCores }) => [name, cpuCores]));
  const ownerTitle = jobs.some(({ user }) => user !== null) ? "user" : "namespace";
  const ownerOf = (job: JobRow): string => (ownerTitle === "user" ? (job.user ?? "(none)") : job.namespace);
  const owners = [...Map.groupBy(jobs, ownerOf)]
    .map(([name, own]) => ({ name, work: own.reduce((sum, job) => sum + workOf(job), 0) }))
    .sort((a, b) => b.work - a.work)
    .map(({ name }) => name);
  const [nodeIndex, ownerIndex] = [indexOf(nodes), indexOf(owners)];
  const nodeOf: NodeOf = (name) => ({ index: nodeIndex(name), cpuCores: cpuOfNodes.get(name) ?? 0 });
  const schedules = shown.map(({ policy, endUs = input.horizonUs, ...run }, index) => ({
    policy,
    jobs: (kept[index] ?? []).map((job) => packed(job, ownerIndex(ownerOf(job)), nodeOf, endUs)),
    failures: incidentsOf({ runs: [{ policy, ...run }] }).map(
      ({ name, atUs, endedUs, repairDueUs }) =>
        [name, secondsBetween(0, atUs), secondsBetween(0, endedUs ?? repairDueUs ?? atUs)] as const,
    ),
  }));
  const count = (value: number): string => amountText(value, "times");
  const notes = [
    "A bar's height is the job's fraction of the node's CPU. Drag to zoom, which shows jobs that are smaller than a pixel.",
    jobs.some(({ requeues, state }) => requeues > 0 || state === "failed") &&
      "An attempt with a dashed border was killed.",
    schedules.some(({ failures }) => failures.length > 0) && "A red line runs from a failure to its repair.",
    input.replications > 1 && `This is replication ${first}.`,
    nodes.length < allNodes.length &&
      `Nodes without jobs are left out (${count(allNodes.length - nodes.length)}).`,
    Number.isFinite(cutUs) && `The chart ends after ${count(limit)} jobs of a policy; jobs.csv has all.`,
  ];
  const note = notes.filter(Boolean).join(" ");
  const cut = Number.isFinite(cutUs) && { cutSeconds: secondsBetween(0, cutUs) };
  return [{ type: "gantt", title: "Jobs on nodes", note, ownerTitle, owners, nodes, schedules, ...cut }];
}

function workOf({ cpuCores, runTimeUs }: JobRow): number {
  return cpuCores * (runTimeUs ?? 0);
}

function indexOf(names: readonly string[]): (name: string) => number {
  const indices = new Map(names.map((name, index) => [name, index]));
  return (name) => indices.get(name) ?? 0;
}

type NodeOf = (name: string) => { readonly index: number; readonly cpuCores: number };

function packed(row: JobRow, owner: number, nodeOf: NodeOf, runEndUs: Micros): GanttJob {
  const { job, cpuCores, submittedUs, endedUs, state, requeues } = row;
  const attempts = row.attempts.map(({ startUs, endUs, nodes, pods }, nth): GanttJob[6] => {
    const isFinal = nth === row.attempts.length - 1 && state !== "waiting";
    const fractions = nodes.map(nodeOf).map((node, at) => {
      const cpu = cpuCores * (pods ? (pods[at] ?? 0) / row.pods : 1 / nodes.length);
      return [
        node.index,
        cpu > 0 ? Math.min(1, Number((cpu / node.cpuCores).toPrecision(6))) : NO_CPU_FRACTION,
      ] as const;
    });
    return [
      secondsBetween(submittedUs, startUs),
      secondsBetween(startUs, endUs ?? runEndUs),
      (isFinal ? state === "failed" : requeues > 0) ? 1 : 0,
      ...rangesOf(fractions),
    ];
  });
  const times = [secondsBetween(0, submittedUs), secondsBetween(submittedUs, endedUs ?? runEndUs)] as const;
  return [job, owner, cpuCores, ...times, state === "succeeded" ? "" : state, ...attempts];
}

/** Both times are rounded to milliseconds first, so that a job's end and the next one's start stay in order. */
function secondsBetween(fromUs: Micros, toUs: Micros): number {
  return (Math.round(toUs / MILLISECOND) - Math.round(fromUs / MILLISECOND)) / 1000;
}

/** Merges adjacent nodes with the same fraction. */
function rangesOf(ascending: readonly (readonly [node: number, fraction: number])[]): number[] {
  const ranges: [first: number, count: number, fraction: number][] = [];
  for (const [node, fraction] of ascending) {
    const last = ranges.at(-1);
    if (last !== undefined && last[0] + last[1] === node && last[2] === fraction) last[1]++;
    else ranges.push([node, 1, fraction]);
  }
  return ranges.flat();
}
