/** Compares the samples and the checks of node counts that workers make with those of a single thread. */
import { join } from "node:path";
import { cross } from "d3-array";
import { afterAll, expect, it } from "vitest";
import { PolicyRunError } from "../../src/base/policy-run-error.ts";
import { MINUTE } from "../../src/base/units/time.ts";
import type { PlanOptions } from "../../src/capacity/plan-options.ts";
import { setUpPlan } from "../../src/capacity/setup.ts";
import { openScenario } from "../../src/experiments/input/open-scenario.ts";
import { keepingWorkers } from "../../src/experiments/runner/idle-workers.ts";
import { compileWithFailures } from "../../src/outages/compile-failures.ts";
import { answerInWorkers } from "../../src/placement/pools/parallel-check.ts";
import { Workspace } from "../app/cli/harness.ts";
import { openedOf, samplesOf } from "../assessment/challenge/support.ts";
import { nodePool, sizedWorkload, writeScenario } from "../small-scenario.ts";
import { RUNBOOK } from "../work/jobs.ts";

const workspace = new Workspace();
afterAll(() => workspace.remove());

const atUs = 3 * MINUTE;

it("takes the same samples when workers divide them", () =>
  keepingWorkers(async () => {
    const { version } = await openedOf(RUNBOOK, true);
    const samplesWith = (workers: number) => samplesOf(version, atUs, workers, 2);
    const alone = await samplesWith(0);
    expect(alone.samples.length).toBeGreaterThan(100);
    expect(await samplesWith(2)).toEqual(alone);
  }));

it.each([0, 1])("blames a policy file that throws in a sample (%i workers)", async (workers) => {
  const policy = workspace.write(
    "tired.ts",
    `let calls = 0;
export default definePolicy({ name: "tired", description: "Fails late", filter() {
  if (++calls > 100) throw new Error("too many calls");
  return true;
} });`,
  );
  const file = writeScenario(workspace, { a: [nodePool("app", 2)] }, [sizedWorkload("web", 2, 1)]);
  const opened = await openScenario(file, { policy: [join(workspace.folder, policy)] }, "first");
  const sampled = samplesOf(await compileWithFailures(opened), atUs, workers);
  await expect(sampled).rejects.toBeInstanceOf(PolicyRunError);
  await expect(sampled).rejects.toMatchObject({ message: "too many calls", line: 3 });
});

it("finds the same shortfall of node counts, whichever group of steps has it", () =>
  keepingWorkers(async () => {
    const pools = [
      nodePool("app", 1, { allocatable: { cpu: "15", memory: "64Gi" } }),
      nodePool("large", 1, { allocatable: { cpu: "31", memory: "128Gi" } }),
    ];
    const objects = [
      sizedWorkload("w0", 14, 1),
      sizedWorkload("w1", 12, 2),
      sizedWorkload("w2", 40, 4),
      sizedWorkload("w3", 18, 6),
    ];
    const file = writeScenario(workspace, { a: pools, b: pools, c: pools }, objects);
    const options: PlanOptions = { survive: ["anyCentre"], drained: 1 };
    const opened = await openScenario(file, options, "first");
    const cluster = (await setUpPlan(opened)).cluster.inHardOrder();
    const deciding = new Set<string | undefined>();
    for (const [app, large] of [
      [6, 2],
      [6, 3],
      [9, 2],
      [7, 3],
    ] as const) {
      const counts = Object.fromEntries(
        cross(["a", "b", "c"], Object.entries({ app, large }), (zone, [pool, count]) => [
          `${zone}/${pool}`,
          count,
        ]),
      );
      const answer = await answerInWorkers(cluster, { counts, first: "centre b" }, 84, { workers: 2 });
      expect(answer, `${app} and ${large}`).toEqual(cluster.answer(counts, "centre b"));
      deciding.add([...cluster.steps(counts, "centre b")].find(({ run }) => run())?.group);
    }
    expect(deciding).toEqual(new Set(["main", "hardOrder", "rare", undefined]));
  }));
