/** The runs of a search for margins leave out what it does not read, and are reported as one step. */
import { beforeAll, expect, it } from "vitest";
import { marginsOf } from "../../../src/app/experiments/margins.ts";
import { scenarioPlan } from "../../../src/experiments/runner/experiment.ts";
import { type RunProgress, runPlan } from "../../../src/experiments/runner/runner.ts";
import { planRuns } from "../../../src/experiments/runner/runs.ts";
import { app } from "../../outages/company.ts";
import { countWork } from "../../work/count-work.ts";
import { openedOf, rto, specOf } from "../challenge/support.ts";

const WEB = "deployment/default/web";
const LIMITED = { containers: [{ name: "main", image: "web:1", resources: { limits: { cpu: "1" } } }] };
const LOSS = { name: "a-lost", kind: "power", scope: { centre: "a" }, at: "3m" };

/** The RTO leaves time for the lost pod's replacement, so only the slow responses until then limit the load. */
const SPEC = specOf(
  app("web", 2, { pod: LIMITED }),
  { horizon: "1h", failures: [LOSS], objectives: [rto(WEB, { atMost: "20m" })] },
  { load: [{ busy: "30%" }] },
  { a: 1, b: 1 },
);

async function search(unoptimised: boolean) {
  const { opened, version } = await openedOf(SPEC, false);
  const plan = scenarioPlan(version.compiled, planRuns(1, 1), (run) => run);
  const subject = {
    opened,
    ...version,
    purpose: "verdict",
    outcomes: await runPlan(plan, { workers: 0 }),
  } as const;
  const steps: RunProgress[][] = [];
  const progressOf = () => {
    const reports: RunProgress[] = [];
    steps.push(reports);
    return (progress: RunProgress) => void reports.push(progress);
  };
  const { result, clusterEvents } = await countWork(() =>
    marginsOf(subject, undefined, { workers: 0, unoptimised, progressOf }),
  );
  return { margins: result, clusterEvents, steps };
}

let fast: Awaited<ReturnType<typeof search>>;
beforeAll(async () => {
  fast = await search(false);
});

it("finds the same margins as with whole runs, also where an overload is the limit", async () => {
  const busy = fast.margins.objectives[0]?.margins.find(({ input }) => input === "busy");
  expect(busy?.missedAt).toBeLessThan(0.6);
  const whole = await search(true);
  expect(fast.margins).toEqual(whole.margins);
  expect(fast.clusterEvents).toBeLessThan(whole.clusterEvents);
});

it("counts each run once, against an estimate of the whole search", () => {
  const { runs } = fast.margins;
  const [reports = [], ...otherSteps] = fast.steps;
  expect(otherSteps).toEqual([]);
  expect(reports.at(-1)).toMatchObject({ finished: runs, total: runs });
  const unfinished = reports.filter(({ finished, total }) => finished < total);
  expect(unfinished.map(({ finished }) => finished)).toEqual(
    Array.from({ length: runs }, (_, run) => run + 1),
  );
  expect(reports[0]?.total).toBeGreaterThan(runs / 2);
  expect(reports[0]?.total).toBeLessThan(runs * 2);
});
