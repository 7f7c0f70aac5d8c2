import type { Replication } from "../../../src/base/metrics/replication.ts";
import type { Model, ScenarioModel } from "../../../src/cluster/model/model.ts";
import { QUIET_RUN } from "../../hand-made.ts";

/**
 * Returns a stub scenario for tests that replace the simulation with a fake. Its model has only a name, a
 * seed, a warm-up and a horizon.
 */
export function scenarioOf(policies: readonly string[], replications: number, seed = "test"): ScenarioModel {
  const head: Partial<Model> = { name: "a scenario", seed, warmUpUs: 60_000_000, horizonUs: 3_600_000_000 };
  return {
    evidence: {},
    model: head as Model,
    policies: policies.map((name) => ({ name, profiles: [] })),
    replications,
    options: {},
  };
}

/**
 * Returns the result of one run with the given fields. The remaining fields are empty or hold placeholder
 * values.
 */
export function replicationOf(
  parts: Partial<Replication> & Pick<Replication, "policy" | "replication">,
): Replication {
  return {
    ...QUIET_RUN,
    seed: "test",
    metrics: [],
    failures: [],
    pods: [],
    nodes: [],
    series: { intervalUs: 1_000_000, columns: [], rows: [] },
    events: [],
    digest: "0123456789abcdef",
    steps: 10,
    etcdSteps: 25,
    warnings: [],
    ...parts,
  };
}

/** The URL of the module that worker threads run in place of the real simulation. */
export const TASK = new URL("./fixtures/task.mjs", import.meta.url).href;
