/** Compares the policies that decide when jobs start with a batch system that only counts processors. */
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, describe, expect, it } from "vitest";
import { MINUTE, SECOND } from "../../../src/base/units/time.ts";
import {
  backfilling,
  CPU,
  definePolicy,
  type PolicyContext,
  type PolicyDefinition,
  type PolicyJob,
} from "../../../src/policies/authoring.ts";
import { loadPolicy } from "../../../src/policies/load.ts";
import { clusterOf, compiledOf, threeCentres } from "../scenarios.ts";
import { generatedLog, type LoggedJob, replay, tasksOf } from "./job-logs.ts";

interface Reference {
  readonly order?: (a: LoggedJob, b: LoggedJob) => number;
  /** Without it, the first job that does not fit blocks the queue. */
  readonly estimate?: (job: LoggedJob) => number;
}

/** Mu'alem and Feitelson, IEEE TPDS 12, 2001, section 2.2. */
function referenceStarts(
  log: readonly LoggedJob[],
  cpus: number,
  { order = () => 0, estimate }: Reference,
): number[] {
  const starts = new Map<LoggedJob, number>();
  const startOf = (job: LoggedJob): number => starts.get(job) ?? Number.POSITIVE_INFINITY;
  const sum = (jobs: readonly LoggedJob[]): number => jobs.reduce((total, { size }) => total + size, 0);
  for (let now = 0; starts.size < log.length;) {
    const running = log.filter((job) => startOf(job) <= now && startOf(job) + job.run > now);
    const free = cpus - sum(running);
    const [head, ...others] = log.filter((job) => job.at <= now && !starts.has(job)).sort(order);
    let next = head !== undefined && head.size <= free ? head : undefined;
    if (head !== undefined && next === undefined && estimate !== undefined) {
      const endOf = (job: LoggedJob): number => Math.max(now, startOf(job) + estimate(job));
      const freeAt = (time: number): number => cpus - sum(running.filter((job) => endOf(job) > time));
      const shadow = Math.min(...running.map(endOf).filter((time) => freeAt(time) >= head.size));
      const extra = freeAt(shadow) - head.size;
      next = others.find((job) => job.size <= free && (now + estimate(job) <= shadow || job.size <= extra));
    }
    if (next !== undefined) starts.set(next, now);
    else
      now = Math.min(...log.flatMap((job) => [job.at, startOf(job) + job.run]).filter((time) => time > now));
  }
  return log.map(startOf);
}

const requested = ({ requested = 0 }: LoggedJob): number => requested;
const shorter = (a: LoggedJob, b: LoggedJob): number => requested(a) - requested(b);
const OWN = "{ name: Mine, file: own.ts }";
const mine = (rules: Omit<PolicyDefinition, "name">) => ({
  policy: OWN,
  own: definePolicy({ name: "Mine", ...rules }),
});

describe("on generated logs, every job starts when the reference says", () => {
  const shortestWithBackfilling = mine({
    create: (context) => ({ queueSort: (a, b) => a.requestedUs - b.requestedUs, ...backfilling(context) }),
  });
  it.each([
    ["Fcfs", { policy: "Fcfs" }, {}],
    ["ShortestJobFirst", { policy: "ShortestJobFirst" }, { order: shorter }],
    ["EasyBackfill", { policy: "EasyBackfill" }, { estimate: requested }],
    [
      "EasyBackfill with actual times",
      { policy: "{ name: exact, plugin: EasyBackfill, args: { times: actual } }" },
      { estimate: ({ run }: LoggedJob) => run },
    ],
    ["a user's order with backfilling", shortestWithBackfilling, { order: shorter, estimate: requested }],
  ])("under %s, on nodes of any size", (_, policy, reference: Reference) => {
    for (let seed = 0; seed < Number(process.env.SEATRIAL_CASES ?? 3); seed++) {
      const log = generatedLog(seed, 12);
      const cpu = [1, 4, 12][seed % 3] ?? 1;
      // The reference scan also makes the attempts that the queue otherwise saves by arithmetic.
      const options = { referenceScan: seed % 4 === 0 };
      const { starts } = replay(log, { ...policy, nodes: 12 / cpu, cpu, options });
      expect(starts, `seed ${seed}`).toEqual(referenceStarts(log, 12, reference));
    }
  });
});

describe("a built-in policy that is copied out of the tree", () => {
  const folder = mkdtempSync(join(tmpdir(), "seatrial-copies-"));
  afterAll(() => rmSync(folder, { recursive: true }));

  it.each([
    ["EasyBackfill", "easy-backfill.ts"],
    ["DominantResourceFairness", "dominant-resource-fairness.ts"],
  ])("gives the results of %s with only the library", async (name, file) => {
    const source = readFileSync(join("src/policies/research", file), "utf8");
    writeFileSync(
      join(folder, file),
      source.replace(/from "[^"]+"/g, 'from "seatrial"').replace(`"${name}"`, '"Mine"'),
    );
    const own = await loadPolicy(join(folder, file));
    const log = generatedLog(1, 12, 40);
    const [builtIn, copy, other] = [{ policy: name }, { policy: OWN, own }, { policy: "Fcfs" }].map(
      (policy) => replay(log, { ...policy, nodes: 3, cpu: 4 }),
    );
    expect(copy?.jobs).toEqual(builtIn?.jobs);
    expect(copy?.warnings).toEqual([]);
    expect(copy?.starts).not.toEqual(other?.starts);
  });
});

describe("the queue of jobs", () => {
  it.each(["Fcfs", "EasyBackfill"])("under %s is not blocked by a job that can never start", (policy) => {
    const log = [
      { at: 0, run: 100, size: 1 },
      { at: 10, run: 100, size: 5 },
      { at: 20, run: 500, size: 2 },
    ];
    expect(replay(log, { policy, nodes: 4 }).starts).toEqual([0, Number.NaN, 20]);
  });

  it("under Fcfs is not blocked by a pod that waits for something other than resources", () => {
    const affinity =
      "{ podAntiAffinity: { requiredDuringSchedulingIgnoredDuringExecution: [{ topologyKey: kubernetes.io/hostname, labelSelector: { matchLabels: { app: web } } }] } }";
    const pod = `{ metadata: { labels: { app: web } }, spec: { affinity: ${affinity}, containers: [{ name: c, image: c, resources: { requests: { cpu: "1" } } }] } }`;
    const workload = `objects: [{ apiVersion: apps/v1, kind: Deployment, metadata: { name: web }, spec: { replicas: 2, selector: { matchLabels: { app: web } }, template: ${pod} } }]`;
    const log = [10, 20, 30].map((at) => ({ at, run: 100, size: 1 }));
    expect(replay(log, { policy: "Fcfs", nodes: 1, cpu: 4, workload }).starts).toEqual([10, 20, 30]);
  });

  it("gives a free node to the user with the smaller share under DominantResourceFairness", () => {
    const log = [
      { at: 0, run: 500, size: 2, user: "a" },
      { at: 0, run: 100, size: 1, user: "a" },
      { at: 10, run: 100, size: 1, user: "a" },
      { at: 99, run: 100, size: 1, user: "b" },
    ];
    expect(replay(log, { policy: "DominantResourceFairness", nodes: 3 }).starts).toEqual([0, 0, 200, 100]);
  });
});

describe("with real delays and failures, the queue of jobs loses no pod", () => {
  it.each([
    ["Fcfs", "{ at: 2m, kind: power, scope: { centre: production }, for: 4m }"],
    ["EasyBackfill", "{ at: 2m, kind: power, scope: { site: metro }, for: 2m }"],
    ["DominantResourceFairness", "{ at: 2m, kind: pause, scope: { scheduler: production }, for: 1m }"],
  ])("under %s with %s", (policy, failure) => {
    const [scenario = "", manifests = ""] = threeCentres(`    - ${failure}`, {
      nodes: 1,
      horizon: "40m",
    }).split("---FILE---\n");
    const withJobs = scenario.replace(
      "    manifests:",
      "    traces: [{ tasks: { file: tasks.csv, order: recorded, requeue: true } }]\n$&",
    );
    const files = { "web.yaml": manifests, "tasks.csv": tasksOf(generatedLog(3, 12, 20)) };
    const { cluster } = clusterOf(compiledOf(`${withJobs}  policies: [${policy}]\n`, files), 0, false);
    cluster.sim.run(40 * MINUTE);
    expect(cluster.store.jobs.map(({ finished }) => finished)).toEqual(Array(20).fill("Complete"));
    expect([...cluster.store.livePods].filter(({ ready }) => ready)).toHaveLength(9);
  });
});

describe("a user's policy", () => {
  it("sees each start and end once, with the job's user, times and nodes, and the rest of the queue", () => {
    const seen: string[] = [];
    const policy = mine({
      create: ({ now, jobs }) => ({
        queueSort: () => 0,
        started: (job) => {
          const { user, submittedUs, requestedUs, nodes } = job;
          const asked = `${job.requestOf(CPU)}m at ${submittedUs / SECOND} for ${requestedUs / SECOND}`;
          seen.push(
            `${now() / SECOND}: ${user} asked ${asked}, got ${nodes.length}; ${jobs.waiting.length} wait`,
          );
        },
        ended: ({ user }) => seen.push(`${now() / SECOND}: ${user} ended; ${jobs.running.length} run`),
      }),
    });
    const log = [
      { at: 0, run: 100, size: 2, requested: 300, user: "a" },
      { at: 0, run: 50, size: 3, requested: 60, user: "b" },
    ];
    replay(log, { ...policy, nodes: 4 });
    expect(seen).toEqual([
      "0: a asked 2000m at 0 for 300, got 2; 1 wait",
      "100: a ended; 0 run",
      "100: b asked 3000m at 0 for 60, got 3; 0 wait",
      "150: b ended; 0 run",
    ]);
  });

  it("can hold a job until a time at which nothing else happens, long after the horizon", () => {
    const nightUs = 7_200 * SECOND;
    const policy = mine({
      create: ({ now, jobs }) => ({
        hold: () => {
          jobs.retryAt(nightUs);
          return now() < nightUs ? "waits for the night" : undefined;
        },
      }),
    });
    expect(replay([{ at: 0, run: 10, size: 2 }], { ...policy, nodes: 2 }).starts).toEqual([7_200]);
  });

  it("is asked again about a job that its filter rejected when another job arrives", () => {
    const policy = mine({
      create: ({ jobs }) => ({
        hold: (_view, job) => (job.user === "held" ? "is held" : undefined),
        filter: () => (jobs.waiting.length < 2 ? "waits for company" : undefined),
      }),
    });
    const log = [
      { at: 0, run: 10, size: 1 },
      { at: 30, run: 10, size: 1, user: "held" },
    ];
    expect(replay(log, { ...policy, nodes: 2 }).starts).toEqual([30, Number.NaN]);
  });

  it("gives its reason to the pods of a job that it never releases", () => {
    const { pods } = replay([{ at: 0, run: 10, size: 2 }], {
      ...mine({ hold: () => "over quota" }),
      nodes: 2,
    });
    expect(pods.map(({ message }) => message)).toEqual(["over quota", "over quota"]);
  });

  it("can stop a running job, which is requeued and does not take its nodes back", () => {
    const policy = mine({
      create: ({ jobs }) => ({
        preempt: (_view, job) =>
          job.user === "urgent" ? jobs.running.filter(({ user }) => user === "low") : [],
      }),
    });
    const log = [
      { at: 0, run: 1_000, size: 2, user: "low" },
      { at: 0, run: 50, size: 1, user: "other" },
      { at: 100, run: 200, size: 3, user: "urgent" },
    ];
    const { starts, jobs } = replay(log, { ...policy, nodes: 3 });
    expect(starts).toEqual([300, 0, 100]);
    expect(jobs?.map(({ state, attempts }) => `${state} ${attempts.length}`)).toEqual([
      "succeeded 2",
      "succeeded 1",
      "succeeded 1",
    ]);
  });

  it("with only a filter places pods as the default policy does, and one with a score does not", () => {
    const nodesOf = (policy: { policy: string }) =>
      replay(generatedLog(2, 12, 20), { ...policy, nodes: 3, cpu: 4 }).pods.map(({ node }) => node);
    expect(nodesOf(mine({ filter: () => undefined }))).toEqual(nodesOf({ policy: "default" }));
    expect(nodesOf(mine({ score: () => 0 }))).not.toEqual(nodesOf({ policy: "default" }));
  });

  it.each([
    ["a queueSort that returns true", { queueSort: () => true }, "queueSort"],
    ["a queueSort that returns NaN", { queueSort: () => Number.NaN }, "NaN"],
    [
      "a resource that is given by name",
      { queueSort: (job: PolicyJob) => job.requestOf("cpu" as never) },
      "requestOf",
    ],
    [
      "an estimate of NaN",
      { create: (context: PolicyContext) => backfilling(context, () => Number.NaN) },
      "NaN",
    ],
    ["a hold that returns false", { hold: () => false }, "hold"],
    ["a preempt that returns no jobs", { preempt: () => [1] }, "preempt"],
  ])("is stopped by %s", (_, rules, term) => {
    const run = () => replay(generatedLog(0, 4, 20), { ...mine(rules as never), nodes: 4 });
    expect(run).toThrow(term);
    expect(run).toThrowErrorMatchingSnapshot();
  });
});
