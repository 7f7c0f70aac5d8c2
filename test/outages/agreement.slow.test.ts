/** SEATRIAL_CHECK_SEEDS sets the number of generated clusters, and SEATRIAL_SEED the first seed. */
import { join } from "node:path";
import { afterAll, describe, expect, it } from "vitest";
import { present } from "../../src/base/assert.ts";
import { bestPlacement } from "../../src/check/trials/placement.ts";
import { setupOf } from "../../src/check/trials/setup.ts";
import { Simulator } from "../../src/check/trials/simulator.ts";
import { Trials } from "../../src/check/trials/trials.ts";
import { openScenario } from "../../src/experiments/input/open-scenario.ts";
import { compileWithFailures } from "../../src/outages/compile-failures.ts";
import type { FailureOutcome } from "../../src/outages/types.ts";
import { defaultProfile } from "../../src/policies/profiles.ts";
import { generateOutageScenario } from "../../tools/generators/outage-scenarios.ts";
import { Workspace } from "../app/cli/harness.ts";
import { jobsFor, seeds } from "../check/harness.ts";
import { outcomesOf } from "./trial-support.ts";

const workspace = new Workspace();
afterAll(() => workspace.remove());

/** A plan has confirmed its nodes with the seed 1 already. */
const RUN_SEEDS = process.env.SEATRIAL_CHECK_SEEDS === undefined ? ["another"] : ["1", "another"];

async function compiled(file: string, options: object = {}) {
  return (await compileWithFailures(await openScenario(file, options, "first"))).compiled;
}

function coursesOf(outcomes: readonly FailureOutcome[]): string[] {
  return outcomes
    .flatMap(({ failure, rows, quorums, capacity }) => [
      ...rows.map(({ of, rto }) => `${failure}: ${of} ${rto?.course}`),
      ...quorums.map(({ of, lostFor }) => `${failure}: quorum of ${of} ${lostFor.course}`),
      `${failure}: ${capacity.missingPods} missing, ${capacity.course}`,
    ])
    .sort();
}

/** Lists what does not recover, or loses its last copy, by the kind of loss. */
function harmsOf(outcomes: readonly FailureOutcome[]): Set<string> {
  const harms = outcomes.flatMap(({ class: kind, rows, quorums, stores }) =>
    [
      ...rows.filter(({ rto }) => rto !== null && rto.course !== "recovers").map(({ of }) => of),
      ...quorums.filter(({ lostFor }) => lostFor.course !== "recovers").map(({ of }) => `quorum of ${of}`),
      ...stores.filter(({ rpo }) => rpo?.censored).map(({ store }) => `data of ${store}`),
    ].map((what) => `${kind}: ${what}`),
  );
  return new Set(harms);
}

function pendingIn(outcomes: readonly FailureOutcome[], workloads: readonly string[]): string[] {
  return outcomes.flatMap(({ failure, capacity }) =>
    capacity.workloads.flatMap(({ of, pendingPods }) =>
      pendingPods > 0 && workloads.includes(of) ? `${failure}: ${of}` : [],
    ),
  );
}

describe.each(seeds(1))("a generated cluster (seed %s)", (seed) => {
  const { scenario, manifests, survive, movable } = generateOutageScenario(seed);
  const file = join(workspace.folder, workspace.write(`${seed}/scenario.yaml`, JSON.stringify(scenario)));

  it("has settled when the standard failures end, so that longer runs change no outcome", async () => {
    const usual = await compiled(file, { eachFailure: true });
    const longer = { ...usual, model: { ...usual.model, horizonUs: 2 * usual.model.horizonUs } };
    const courses = coursesOf(outcomesOf(usual));
    expect(courses.filter((one) => one.endsWith("unknown"))).toEqual([]);
    expect(coursesOf(outcomesOf(longer))).toEqual(courses);
  });

  it("gets a plan that `run` confirms with another seed, and that keeps what works today", async () => {
    const out = join(workspace.folder, `${seed}/plan`);
    const plan = await workspace.inProcess(
      "plan",
      file,
      "--survive",
      ...survive,
      "--workers=0",
      `--out=${out}`,
    );
    const failures = survive.map((kind) => {
      const scope = { [kind.replace("any", "each")]: true };
      return { kind: "power", scope, at: "27m", separateRuns: true };
    });
    const spec = { ...scenario.spec, horizon: "2h", failures };
    const today = join(
      workspace.folder,
      workspace.write(`${seed}/today.yaml`, JSON.stringify({ ...scenario, spec })),
    );
    const triedIn = async (path: string, runSeed: string) =>
      outcomesOf(await compiled(path, { seed: runSeed }));
    if (plan.code !== 0) {
      // If no nodes are enough, today's are not either.
      expect(plan.code, plan.stderr).toBe(1);
      expect(pendingIn(await triedIn(today, "1"), movable), plan.stdout).not.toEqual([]);
      return;
    }
    const planned = join(out, "planned.yaml");
    for (const runSeed of RUN_SEEDS) {
      const run = await workspace.inProcess(
        "run",
        planned,
        `--seed=${runSeed}`,
        "--workers=0",
        "--out",
        `${seed}/run`,
      );
      expect(run.code, `${plan.stdout}\n${run.stdout}${run.stderr}`).toBe(0);
    }
    const outcomes = await triedIn(planned, "another");
    expect(pendingIn(outcomes, movable), plan.stdout).toEqual([]);
    const harms = harmsOf(outcomes);
    // Today's nodes may be spared by the luck of one placement.
    for (const runSeed of ["another", "1", "third"])
      if (harms.size > 0) for (const harm of harmsOf(await triedIn(today, runSeed))) harms.delete(harm);
    expect([...harms], plan.stdout).toEqual([]);
  });

  it("has the same outcomes in `check` and in `run`, on the same placement", () => {
    const policies = [{ name: "default", profiles: [defaultProfile()] }];
    let compared = 0;
    for (const job of jobsFor(manifests).map((pending) => pending.job())) {
      const simulator = new Simulator(job);
      const setup = setupOf(job, simulator);
      const { observations } = new Trials(setup, simulator).failures(bestPlacement(setup, simulator));
      const known = new Map<string, FailureOutcome | undefined>();
      for (const { trial, service, figures, replay } of observations) {
        if (service === undefined) continue;
        const key = JSON.stringify(replay);
        if (!known.has(key))
          known.set(key, outcomesOf({ model: simulator.compile(replay), policies, replications: 1 })[0]);
        const row = known.get(key)?.rows.find(({ of }) => of === service);
        const { course, value } = present(row?.rto ?? undefined, `an RTO of ${service}`);
        const context = `${service} under ${trial.kind} of ${trial.target}`;
        expect(course, context).not.toBe("unknown");
        // `check` says "until repair" only of a total outage.
        expect(course === "untilRepair" && row?.failing === 1, context).toBe(figures.untilRepair);
        // A trial that shares its run with others meets the heartbeats at another phase.
        if (course === "recovers")
          expect(Math.abs(value - figures.degradedSeconds), context).toBeLessThan(30);
        compared++;
      }
    }
    expect(compared).toBeGreaterThan(0);
  });
});
