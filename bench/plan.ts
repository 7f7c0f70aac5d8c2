/**
 * Compares a capacity plan over 24 months with a plan for one date. The date is that of the last month, so both plans
 * end with the same pods. The plan for today's smaller load is measured too.
 */
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { findPlan } from "../src/capacity/plan-capacity.ts";
import type { PlanOptions } from "../src/capacity/plan-options.ts";
import { collectGarbage, median } from "./measure.ts";
import { measurements } from "./report.ts";

const [MONTHS, GROWTH] = [24, 0.04];
const ROUNDS = process.argv.includes("small") ? 1 : 3;
const DEPLOYMENTS = 12;

const PLANS: Readonly<Record<string, PlanOptions>> = {
  today: {},
  lastMonth: { load: (1 + GROWTH) ** MONTHS, scaleFixed: true },
  months: { growth: GROWTH, months: MONTHS },
};

/** 126 pods of four sizes, on two kinds of node in three zones. */
function scenarioText(): string {
  const nodePools = [
    { name: "small", count: 2, price: 0.2, allocatable: { cpu: "4", memory: "16Gi" } },
    { name: "large", count: 3, price: 0.76, allocatable: { cpu: "16", memory: "64Gi" } },
  ];
  const objects = Array.from({ length: DEPLOYMENTS }, (_, index) => {
    const labels = { app: `app-${index}` };
    const requests = { cpu: `${250 * (1 + (index % 4))}m`, memory: `${1 + (index % 3)}Gi` };
    const containers = [{ name: "main", image: "app", resources: { requests } }];
    const template = { metadata: { labels }, spec: { containers } };
    const spec = { replicas: 5 + index, selector: { matchLabels: labels }, template };
    return { apiVersion: "apps/v1", kind: "Deployment", metadata: { name: labels.app }, spec };
  });
  const spec = {
    horizon: "15m",
    replications: 1,
    controlPlane: { managed: true },
    topology: { regions: [{ name: "r", zones: ["a", "b", "c"].map((name) => ({ name, nodePools })) }] },
    workload: { objects },
  };
  return JSON.stringify({
    apiVersion: "seatrial.dev/v1alpha1",
    kind: "Scenario",
    metadata: { name: "bench" },
    spec,
  });
}

const folder = mkdtempSync(join(tmpdir(), "seatrial-bench-"));
const file = join(folder, "scenario.yaml");
writeFileSync(file, scenarioText());
let agrees = true;

async function cpuUs(options: PlanOptions): Promise<number> {
  collectGarbage();
  const before = process.cpuUsage();
  const { isFeasible } = await findPlan(
    file,
    { ...options, survive: ["anyCentre"], out: folder },
    { workers: 0 },
  );
  const { user, system } = process.cpuUsage(before);
  agrees &&= isFeasible;
  return user + system;
}

try {
  // The first plan loads the solver and warms up the compiler.
  await cpuUs({});
  for (const simulate of [false, true]) {
    const medianUs: Record<string, number> = {};
    for (const [name, options] of Object.entries(PLANS)) {
      const rounds: number[] = [];
      while (rounds.length < ROUNDS) rounds.push(await cpuUs({ ...options, simulate }));
      medianUs[name] = median(rounds);
    }
    const check = simulate ? "with simulation" : "placement only";
    measurements.push({
      bench: "plan",
      of: { check, clock: "whole run" },
      medianUs,
      rounds: ROUNDS,
      counters: {},
      agrees,
    });
    const { today = 0, lastMonth = 0, months = 0 } = medianUs;
    console.log(
      `${check}: ${MONTHS} months take ${(months / 1e6).toFixed(1)} s of CPU, ${(months / lastMonth).toFixed(1)} times a plan for the last month and ${(months / today).toFixed(1)} times one for today`,
    );
  }
} finally {
  rmSync(folder, { recursive: true });
}
