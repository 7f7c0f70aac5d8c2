import { describe, expect, it } from "vitest";
import type { IsolationAudit } from "../../../src/cluster/isolation/isolation-audit.ts";
import type { ScenarioModel } from "../../../src/cluster/model/model.ts";
import { simulate } from "../../../src/cluster/simulate.ts";
import { modelForPolicy } from "../../../src/cluster/under-policy.ts";
import { clusterOf, compiledOf, threeCentres } from "../scenarios.ts";
import { randomIsolation } from "./random-rules.ts";
import { ReferenceAudit } from "./reference-audit.ts";

const RUNS = 6;

function scenarioOfSeed(seed: number, ideal: boolean): ScenarioModel {
  const [scenario, objects] = randomIsolation(seed, { ideal });
  return compiledOf(scenario, { "objects.yaml": objects });
}

/**
 * Returns a copy of the scenario in which the isolation rules are not enforced, although their violations are
 * still recorded.
 */
function unenforced({ model, policies, ...study }: ScenarioModel): ScenarioModel {
  const [policy] = policies;
  if (policy === undefined) throw new Error("a study has a policy");
  return { ...study, policies, model: modelForPolicy(model, { ...policy, without: ["isolation"] }) };
}

function auditOf(isolation: IsolationAudit | undefined) {
  if (isolation === undefined) throw new Error("a cluster with rules is audited");
  return isolation.audit;
}

describe("the audit", () => {
  it("agrees with the reference implementation after every event, for random clusters and failures", () => {
    const seen = new Set<string>();
    for (let seed = 2; seed < 2 + RUNS; seed++) {
      const enforced = scenarioOfSeed(seed, false);
      const compiled = seed % 2 === 0 ? enforced : unenforced(enforced);
      const { cluster } = clusterOf(compiled, 0, false);
      const { checks } = auditOf(cluster.isolation);
      const rules = new Map(compiled.model.isolation?.rules.map((rule) => [rule.name, rule]));
      const reference = new ReferenceAudit(cluster, compiled.model);
      let revision = -1;
      let lastState = "";
      cluster.sim.observe(() => {
        const up = cluster.store.nodes.map(({ id }) => (cluster.network.nodeOnNetwork(id) ? 1 : 0)).join("");
        const state = `${up} ${reference.changes}`;
        if (revision === cluster.store.revision && state === lastState) return;
        revision = cluster.store.revision;
        lastState = state;
        reference.update();
        for (const { ruling, extent } of checks) {
          const rule = rules.get(ruling.rule);
          const isOwn = ruling.rule.startsWith("topologySpreadConstraints/");
          if (rule === undefined && !isOwn) continue;
          const expected = rule
            ? reference.extent(rule, ruling.workload)
            : reference.manifestExtent(ruling.workload);
          if (expected > 0) seen.add(rule?.demand.kind ?? "manifest");
          if (extent !== expected) {
            expect({ seed, at: cluster.sim.now, ruling, extent }).toEqual({ extent: expected });
          }
        }
      });
      cluster.sim.run(compiled.model.horizonUs);
    }
    expect([...seen].sort(), "kinds of rule that were broken at some time").toEqual([
      "apart",
      "apartFrom",
      "atMost",
      "compute",
      "exclusive",
      "kernel",
      "manifest",
      "only",
      "runtimeClass",
      "spread",
      "survivors",
      "writer",
    ]);
  });

  it("agrees with the scheduler: no binding increases the violation of a required rule", () => {
    let bindings = 0;
    for (let seed = 100; seed < 100 + 2 * RUNS; seed++) {
      const compiled = scenarioOfSeed(seed, true);
      const { cluster } = clusterOf(compiled, 0, false);
      const { checks } = auditOf(cluster.isolation);
      const required = checks.filter(({ ruling }) => ruling.level === "required");
      let before = required.map(({ extent }) => extent);
      cluster.store.listen((change) => {
        const now = required.map(({ extent }) => extent);
        if (change.type === "podBound") {
          bindings++;
          required.forEach(({ ruling }, i) => {
            const worse = (now[i] ?? 0) - (before[i] ?? 0);
            expect(worse, `seed ${seed}, ${change.pod.name}, ${JSON.stringify(ruling)}`).toBeLessThanOrEqual(
              0,
            );
          });
        }
        before = now;
      });
      cluster.sim.run(compiled.model.horizonUs);
    }
    expect(bindings).toBeGreaterThan(200);
  });
});

describe("a descheduler in the cluster", () => {
  it("evicts pods to remove the skew that a centre outage leaves behind", () => {
    const failures = "    - { kind: power, scope: { centre: remote-dr }, at: 2m, for: 5m }";
    const [scenario = "", manifests = ""] = threeCentres(failures, { horizon: "16m" }).split("---FILE---\n");
    // With nodeTaintsPolicy Honor, the failed centre does not block the scheduling of replacement pods.
    const hard = manifests.replace("ScheduleAnyway", "DoNotSchedule, nodeTaintsPolicy: Honor");
    const run = (more: string) => {
      const { model, policies } = compiledOf(scenario.replace("  workload:\n", `${more}  workload:\n`), {
        "web.yaml": hard,
      });
      const [policy] = policies;
      if (policy === undefined) throw new Error("a study has a policy");
      const { isolation, metrics } = simulate(model, policy, 0);
      const skew = isolation?.rules.find(
        ({ rule, level }) => rule.endsWith("topology.kubernetes.io/zone") && level === "required",
      );
      return { skew, evictions: metrics.find(({ metric }) => metric === "descheduled")?.value };
    };
    const [without, rebalanced] = [run(""), run("  descheduler: { every: 2m }\n")];
    expect(without).toMatchObject({ skew: { untilUs: null }, evictions: undefined });
    expect(rebalanced.skew?.untilUs).toBeGreaterThan(0);
    expect(rebalanced.skew?.violatedUs).toBeLessThan(without.skew?.violatedUs ?? 0);
    expect(rebalanced.evictions).toBeGreaterThanOrEqual(2);
  });
});
