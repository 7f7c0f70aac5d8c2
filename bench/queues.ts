/**
 * Measures a whole run in which 100,000 Jobs pass through Kueue onto 1,000 nodes. Ten ClusterQueues share a
 * cohort and reclaim their quota by preemption. Half of them are offered more work than their quota. The same
 * Jobs then run without Kueue, as the baseline. `small` runs a tenth of the Jobs on a tenth of the nodes.
 */
import { simulate } from "../src/cluster/simulate.ts";
import { formatProblem } from "../src/kube/read/problems.ts";
import { loadScenario } from "../src/scenario/compile/compile.ts";
import { collectGarbage, cpuSeconds, formatNumber } from "./measure.ts";
import { measurements } from "./report.ts";

const NODES = process.argv.includes("small") ? 100 : 1_000;
const JOBS = 100 * NODES;
const GPUS_PER_NODE = 8;
const TEAMS = Array.from({ length: 10 }, (_, index) => `team-${index}`);
const GPU = "nvidia.com/gpu";
const KUEUE = "kueue.x-k8s.io/v1beta2";
/** The load that a team offers, as a fraction of its quota. */
const loadOf = (team: number): number => (team % 2 === 0 ? 1.3 : 0.6);
const MEAN_LOAD = 0.95;
/** Nine in ten Jobs have one pod with two GPUs, and the others are gangs of four such pods. */
const MEAN_GPUS = 0.9 * 2 + 0.1 * 8;
const RUN_SECONDS = 3_600;
const QUOTA = (NODES * GPUS_PER_NODE) / TEAMS.length;

function job(team: string, pods: number): object {
  const container = { name: "main", image: "train:1", resources: { limits: { cpu: "4", [GPU]: "2" } } };
  return {
    apiVersion: "batch/v1",
    kind: "Job",
    metadata: { name: `pods-${pods}`, namespace: team, labels: { "kueue.x-k8s.io/queue-name": "main" } },
    spec: {
      parallelism: pods,
      completions: pods,
      ...(pods > 1 && { scheduling: { schedulingPolicy: { gang: {} } } }),
      template: { spec: { restartPolicy: "Never", containers: [container] } },
    },
  };
}

function queuesOf(team: string): object[] {
  const resources = [
    { name: "cpu", nominalQuota: 8 * QUOTA },
    { name: GPU, nominalQuota: QUOTA },
  ];
  const spec = {
    cohortName: "all",
    namespaceSelector: {},
    preemption: { reclaimWithinCohort: "Any" },
    resourceGroups: [{ coveredResources: ["cpu", GPU], flavors: [{ name: "gpu", resources }] }],
  };
  return [
    { apiVersion: KUEUE, kind: "ClusterQueue", metadata: { name: team }, spec },
    {
      apiVersion: KUEUE,
      kind: "LocalQueue",
      metadata: { name: "main", namespace: team },
      spec: { clusterQueue: team },
    },
  ];
}

function files(withKueue: boolean): Record<string, string> {
  const flavor = { apiVersion: KUEUE, kind: "ResourceFlavor", metadata: { name: "gpu" } };
  const arrivals = TEAMS.map((team, index) => ({
    name: team,
    classes: [{ job: `${team}-1.json`, weight: 9 }, { job: `${team}-4.json` }],
    process: { poisson: `${((loadOf(index) * QUOTA) / MEAN_GPUS / RUN_SECONDS).toFixed(6)}/s` },
    count: Math.round(((JOBS / TEAMS.length) * loadOf(index)) / MEAN_LOAD),
    duration: { uniform: { min: `${RUN_SECONDS / 2}s`, max: `${RUN_SECONDS * 1.5}s` } },
  }));
  const pool = {
    name: "gpu",
    count: NODES,
    allocatable: { cpu: "64", memory: "512Gi", [GPU]: GPUS_PER_NODE },
  };
  const spec = {
    horizon: "48h",
    controlPlane: { mode: "ideal" },
    topology: { sites: [{ name: "site", centres: [{ name: "zone", nodePools: [pool] }] }] },
    workload: { objects: withKueue ? [flavor, ...TEAMS.flatMap(queuesOf)] : [], arrivals },
  };
  const scenario = {
    apiVersion: "seatrial.dev/v1alpha1",
    kind: "Scenario",
    metadata: { name: "queues" },
    spec,
  };
  const jobs = TEAMS.flatMap((team) =>
    [1, 4].map((pods) => [`${team}-${pods}.json`, JSON.stringify(job(team, pods))]),
  );
  return { "scenario.yaml": JSON.stringify(scenario), ...Object.fromEntries(jobs) };
}

const counters: Record<string, number> = {};
const medianUs: Record<string, number> = {};
for (const name of ["kueue", "baseline"]) {
  const texts = files(name === "kueue");
  const { compiled, problems } = loadScenario("scenario.yaml", {
    readFile: (path) => texts[path],
    list: () => undefined,
  });
  const policy = compiled?.policies[0];
  if (compiled === undefined || policy === undefined)
    throw new Error(problems.list().map(formatProblem).join("\n"));
  collectGarbage();
  const seconds = cpuSeconds(() => {
    for (const { metric, of, value } of simulate(compiled.model, policy, 0).metrics) {
      if (of === "cluster" && ["jobsCompleted", "workloadPreemptions"].includes(metric))
        counters[`${name} ${metric}`] = value;
    }
  });
  medianUs[name] = seconds * 1e6;
  const [completed = 0, preemptions = 0] = [
    counters[`${name} jobsCompleted`],
    counters[`${name} workloadPreemptions`],
  ];
  console.log(
    `${name}: ${formatNumber(completed)} Jobs completed on ${formatNumber(NODES)} nodes, ${preemptions} preemptions, ${seconds.toFixed(1)} s of CPU`,
  );
}
const agrees = counters["kueue jobsCompleted"] === counters["baseline jobsCompleted"];
measurements.push({
  bench: "queues",
  of: { nodes: NODES, jobs: JOBS },
  medianUs,
  rounds: 1,
  counters,
  agrees,
});
console.log(
  `Kueue takes ${((medianUs.kueue ?? 0) / (medianUs.baseline ?? 1)).toFixed(2)} times the CPU time of the baseline`,
);
