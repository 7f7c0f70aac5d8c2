/** Derives the RTO and RPO of the shipped recovery strategies from their timers. All times are in seconds. */
import { describe, expect, it } from "vitest";
import { present } from "../../../src/base/assert.ts";
import { SECOND } from "../../../src/base/units/time.ts";
import { runModel, simulate, tablesOf } from "../../../src/cluster/simulate.ts";
import { fileSource } from "../../../src/kube/read/files.ts";
import { loadScenario } from "../../../src/scenario/compile/compile.ts";
import { metricOf } from "./support.ts";

/** `npm run nightly` raises the number. */
const REPLICATIONS = Number(process.env.SEATRIAL_CASES ?? 1);

type Range = readonly [min: number, max: number];

const exactly = (seconds: number): Range => [seconds, seconds];
const minutes = (count: number): Range => exactly(60 * count);

/** An actor checks its trigger every 10 s. */
const POLL: Range = [0, 10];
/** That of the Patroni profile, and the move of the primary's label to the proxies. */
const PROMOTION: Range = [1, 7];
/** The portal's `ready`, and the time until its containers run. */
const PORTAL_START: Range = [90, 95];
/** A member's pod must run before the restore begins. */
const PG_START: Range = [0, 15];
/** The third successful check in a row, of which the first comes within one interval of 10 s. */
const CHECKS: Range = [20, 30];
/** A recovery needs 99 % of the users. */
const TTL: Range = [0.99 * 60, 60];

const STRATEGIES: Readonly<Record<string, { readonly stages: readonly Range[]; readonly rpo: number }>> = {
  // Trigger, decision, new nodes and restore. The portal starts meanwhile. The last backup is one interval old.
  "backup-restore": {
    stages: [minutes(5), POLL, minutes(25), minutes(20), PG_START, minutes(120), PROMOTION, CHECKS, TTL],
    rpo: 3600,
  },
  // Trigger, decision, promotion and new nodes
  "pilot-light": {
    stages: [minutes(5), POLL, minutes(25), minutes(2), PROMOTION, minutes(20), PORTAL_START, CHECKS, TTL],
    rpo: 5,
  },
  // Trigger, decision and promotion. The portal already runs.
  "warm-standby": { stages: [minutes(2), POLL, minutes(5), minutes(2), PROMOTION, CHECKS, TTL], rpo: 5 },
  // `promoteAfter`. The remote cluster has failed its checks until then, because it had no primary either.
  "active-active": { stages: [exactly(30), PROMOTION, CHECKS, TTL], rpo: 5 },
};

describe("the shipped recovery strategies", () => {
  it.each(Object.entries(STRATEGIES))("give %s the RTO and RPO of its timers", (name, { stages, rpo }) => {
    const { compiled, problems } = loadScenario(`scenarios/recovery-strategies/${name}.yaml`, fileSource());
    expect(problems.list()).toEqual([]);
    const { model, policies } = present(compiled, "the scenario is valid");
    const sumOf = (end: 0 | 1): number => stages.reduce((sum, stage) => sum + stage[end], 0);
    for (let replication = 0; replication < REPLICATIONS; replication++) {
      const run = tablesOf(
        runModel(model, present(policies[0], "a scenario has a policy"), replication),
        model,
        replication,
      );
      const row = run.failures.find(({ workload }) => workload === "deployment/shop/portal");
      expect(row?.preShare).toBe(1);
      expect((row?.rtoUs ?? 0) / SECOND, `run ${replication}`).toBeGreaterThanOrEqual(sumOf(0));
      expect((row?.rtoUs ?? 0) / SECOND, `run ${replication}`).toBeLessThanOrEqual(sumOf(1));
      expect(metricOf(run, "rpo", "statefulset/shop/pg")).toBe(rpo);
      expect(metricOf(run, "writesLost", "statefulset/shop/pg")).toBe(150 * rpo);
    }
  });

  it("count the start of the pilot light's pods apart from the health checks", () => {
    const { compiled } = loadScenario("scenarios/recovery-strategies/pilot-light.yaml", fileSource());
    const { model, policies } = present(compiled, "the scenario is valid");
    const { failures } = simulate(model, present(policies[0], "a scenario has a policy"), 0);
    const stages =
      failures.find(({ workload }) => workload === "deployment/shop/portal")?.users?.slice(-3) ?? [];
    expect(stages.map(({ stage }) => stage)).toEqual(["podsReady", "checks", "name"]);
    const [start = 0, checks = 0] = stages.map(({ fromUs, toUs }) => (toUs - fromUs) / SECOND);
    expect(start).toBeGreaterThanOrEqual(PORTAL_START[0]);
    expect(checks).toBeGreaterThanOrEqual(CHECKS[0]);
    expect(checks).toBeLessThanOrEqual(CHECKS[1] + 1);
  });
});
