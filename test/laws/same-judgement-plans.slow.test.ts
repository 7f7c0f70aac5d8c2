/** A plan accepts a set of nodes exactly if `seatrial run` passes the file with these nodes and the plan's requirements. */

import { readFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, describe } from "vitest";
import { runReport } from "../../src/app/experiments/scenario.ts";
import { openScenarioExperiment } from "../../src/app/experiments/scenario-experiment.ts";
import { reasonsAgainstDesign } from "../../src/assessment/plan/design-trial.ts";
import { assert, present } from "../../src/base/assert.ts";
import { TODAY } from "../../src/capacity/designs/design.ts";
import { scenarioOf } from "../../src/capacity/designs/design-scenario.ts";
import { plannedDesign } from "../../src/capacity/designs/planned-design.ts";
import { findPlan } from "../../src/capacity/plan-capacity.ts";
import { RandomStreams } from "../../src/engine/random.ts";
import { evaluateInMemory } from "../../src/experiments/execution/in-memory.ts";
import { planAnswer } from "../../src/report/plan/answer.ts";
import { loadSentences } from "../../src/report/survivor-text.ts";
import { Workspace } from "../app/cli/harness.ts";
import { limitSamples } from "../assessment/challenge/few-samples.ts";
import { CITY, rto, searchOf, TIMES } from "../capacity/designs/support.ts";
import { nodePool, serviceOf, sizedWorkload, workloadOf, writeScenario } from "../small-scenario.ts";
import { type Finding, testLaw } from "./law.ts";

const workspace = new Workspace();
afterAll(() => workspace.remove());

/** The label that a plan gave to some nodes, and the arguments with which `run` tries them. */
interface Claim {
  readonly status: string;
  readonly args: readonly string[];
}

async function compared(claims: readonly Claim[]): Promise<Finding> {
  const violations = [];
  for (const { status, args } of claims) {
    const { code, stdout, stderr } = await workspace.inFolder("run", ...args);
    if (code !== Number(status === "fail") || (status === "pass" && !/^PASS/m.test(stdout)))
      violations.push({ status, args, code, stdout, stderr });
  }
  return { isDecided: new Set(claims.map(({ status }) => status === "fail")).size === 2, violations };
}

function chooser(seed: number) {
  const random = new RandomStreams("same judgement").counted("inputs");
  let count = 0;
  return <Value>(...values: Value[]): Value =>
    present(values[Math.floor(random.uniform(seed, count++) * values.length)], "there is a value");
}

testLaw("plan and run agree on node counts", {
  seeds: [1, 2],
  decidedFractionMin: 0.5,
  async check(seed) {
    const oneOf = chooser(seed);
    const names = ["web", "other"];
    const objects = [
      workloadOf("web", oneOf(7, 9, 11)),
      workloadOf("other", oneOf(1, 3), {}, oneOf("Deployment", "StatefulSet")),
      ...names.map((name) => ({
        apiVersion: "v1",
        kind: "Service",
        metadata: { name },
        spec: { selector: { app: name }, ports: [{ port: 80 }] },
      })),
    ];
    const traffic = names.map((service) => ({ service: `default/${service}`, from: { metro: "1/s" } }));
    const file = writeScenario(workspace, { a: [nodePool("app", 4)], b: [nodePool("app", 4)] }, [], {
      workload: { objects, traffic },
      objectives: [{ metric: "availability", of: "service/default/web", atLeast: "10%" }],
      plan: { allowPending: oneOf([], ["default/other-*"]), survive: [oneOf("anyCentre", "anyNode")] },
    });
    const plan = await findPlan(file, { out: `${file}-plan` }, { workers: 0 });
    const planned = workspace.write("planned.yaml", present(plan.planned, "today's nodes are enough").text);
    const rejected = plan.kind === "multiPool" ? plan.report.proofs.filter(({ met }) => !met) : [];
    return compared([
      { status: planAnswer(plan).verdict.status, args: [planned] },
      ...rejected.map(({ counts, pool = "", replay }) => {
        const args = [planned, "--nodes", `${pool}=${counts[pool]}`];
        // Only the search for placements has rejected these counts.
        if (replay === undefined) return { status: "fail", args: [...args, "--each-failure"] };
        // The plan can have found the miss on another seed.
        const example = readFileSync(
          join(plan.folder, /counter-example-\d+\.yaml/.exec(replay)?.[0] ?? ""),
          "utf8",
        );
        const seeds = /^ {2}seed: (\S+)/m.exec(example)?.slice(1) ?? [];
        return {
          status: "fail",
          args: [...args, ...seeds.flatMap((one) => ["--seed", one])],
        };
      }),
    ]);
  },
});

testLaw("the nodes of a plan with a PASS meet the objectives under the file's failure", {
  seeds: [1, 2],
  decidedFractionMin: 0.3,
  async check(seed) {
    const oneOf = chooser(seed);
    const objective = oneOf<object>(
      { metric: "availability", of: "service/default/web", atLeast: "50%" },
      { metric: "podsPendingAtEnd", atMost: 0 },
      { metric: "rto", of: "deployment/default/web", atMost: "8m" },
    );
    const repair = oneOf({}, {}, { for: "15m" });
    const pools = [nodePool("app", 2)];
    const file = writeScenario(workspace, { a: pools, b: pools }, [], {
      horizon: "20m",
      workload: {
        objects: [workloadOf("web", oneOf(3, 4, 6)), serviceOf("web")],
        traffic: [{ service: "default/web", from: { metro: "1/s" } }],
      },
      failures: [{ name: "fire", kind: "power", scope: { centre: "a" }, at: "2m", ...repair }],
      objectives: [{ ...objective, ...oneOf({}, {}, { under: "fire" }, { under: "anyCentre" }) }],
    });
    const reruns = [];
    for (const survive of [[], ["anyCentre"]] as const) {
      const options = { out: `${file}-plan-${survive.length}`, survive: [...survive], challenge: false };
      const plan = await findPlan(file, options, { workers: 0 });
      if (plan.kind !== "multiPool" || planAnswer(plan).verdict.status !== "pass") continue;
      const counts = Object.entries(present(plan.report.plan.search.counts, "a plan that passes has nodes"));
      const nodes = counts.flatMap(([pool, count]) => ["--nodes", `${pool}=${count}`]);
      const { code, stdout, stderr } = await workspace.inFolder("run", file, ...nodes, "--no-challenge");
      reruns.push({ code, survive, nodes, stdout, stderr });
    }
    return { isDecided: reruns.length > 0, violations: reruns.filter(({ code }) => code !== 0) };
  },
});

describe("statements on capacity", () => {
  // They do not come from the samples of the challenge.
  limitSamples(1);

  testLaw("a report says that the remaining nodes are enough exactly if a plan accepts them", {
    seeds: [13, 1, 3],
    decidedFractionMin: 0.1,
    async check(seed) {
      const oneOf = chooser(seed);
      const objects = [
        sizedWorkload("web", oneOf(2, 3, 4), oneOf(0.5, 1)),
        sizedWorkload("search", 1, oneOf(2, 3, 3.5)),
        serviceOf("web"),
      ];
      // After an early repair, no run has replaced a pod.
      const repair = oneOf({}, { for: "3m" });
      const pools = [nodePool("app", 1)];
      const file = writeScenario(workspace, { a: pools, b: pools, c: pools }, [], {
        horizon: "9m",
        workload: {
          objects,
          traffic: [{ service: "default/web", from: { metro: "1/s" } }],
          load: [{ of: "deployment/default/web", busy: "10%" }],
        },
        failures: [{ kind: "power", scope: { eachCentre: true }, at: "2m", separateRuns: true, ...repair }],
        actors: [{ name: "call", when: { nodeNotReadyFor: "1s" }, do: [{ wait: "1s" }] }],
        objectives: [{ metric: "rto", of: "deployment/default/web", atMost: "7m" }],
      });
      const options = { out: `${file}-plan`, survive: ["anyCentre" as const], simulate: false };
      const plan = await findPlan(file, options, { workers: 0 });
      assert(plan.kind === "multiPool", "it plans all pools");
      const isAccepted = plan.report.plan.now.fits;

      const experiment = await openScenarioExperiment(file, { playback: false }, "first");
      const { details } = await evaluateInMemory(experiment, { workers: 0 });
      const { courses, printed } = runReport(details);
      const failures = present(details.answer.recovery, "centres were lost").failures;
      const said = {
        page: courses.every(({ notes }) => notes.some((text) => text.includes("can hold all"))),
        print: printed.load.every((row) => /^Yes[;.]/.test(row[4])),
        terminal:
          failures.every(({ capacity }) => capacity.pendingPods === 0) &&
          !loadSentences(details.answer).join().includes("Pending"),
      };
      return {
        isDecided: !isAccepted,
        violations: Object.entries(said).filter(([, isEnough]) => isEnough !== isAccepted),
      };
    },
  });
});

testLaw("plan --layouts and run agree on designs", {
  seeds: [1],
  decidedFractionMin: 0.5,
  async check(seed) {
    const oneOf = chooser(seed);
    const layouts = {
      only: [oneOf("stretched", "warmStandby")],
      times: { ...TIMES, decide: "1m", addNodes: "20m" },
    };
    const company = {
      pods: oneOf(3, 5),
      cpu: oneOf(1, 2.5),
      remoteNodes: 1,
      objectives: [rto(oneOf("18m", "1h"), CITY)],
      layouts,
    };
    const { search, basis, goal } = await searchOf(workspace, company, {}, oneOf(0.6, 1));
    const { best, all } = await search.cheapest(goal.objectives, "sites");
    const rejected = all.filter(({ result, trials }) => result === "fails" && trials.length > 0).slice(-1);
    const today = await search.simulated(TODAY, goal.objectives, "sites");
    const claims: Claim[] = [];
    for (const one of [best ?? [], today, rejected].flat()) {
      const scenario = scenarioOf(one.design, present(one.nodes, "it was simulated"), basis, goal);
      const { text } = await plannedDesign(scenario, basis, goal, workspace.folder);
      const status =
        one.result === "fails"
          ? "fail"
          : reasonsAgainstDesign(one.trials, goal.objectives).length > 0
            ? "warn"
            : "pass";
      claims.push({ status, args: [workspace.write(`design-${claims.length}.yaml`, text)] });
    }
    return compared(claims);
  },
});
