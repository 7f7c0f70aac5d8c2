import { describe, expect, it, vi } from "vitest";
import { present } from "../../src/base/assert.ts";
import type { ScenarioModel } from "../../src/cluster/model/model.ts";
import { simulate } from "../../src/cluster/simulate.ts";
import { WarmUp } from "../../src/cluster/warm-up.ts";
import { simulateCluster } from "../../src/experiments/runner/simulate-cluster.ts";
import { PLAIN_CONTEXT } from "../../src/experiments/runner/worker-messages.ts";
import { app, company } from "../outages/company.ts";
import { expectSameRun, warmUpOf } from "./warm-up-support.ts";

const WEB = app("web", 6);
const lost = (scope: object, more = {}) => ({ failures: [{ kind: "power", scope, at: "70s", ...more }] });
const policyOf = ({ policies }: ScenarioModel) => present(policies[0], "a scenario has a policy");

describe("a shared warm-up", () => {
  const budget = {
    apiVersion: "policy/v1",
    kind: "PodDisruptionBudget",
    metadata: { name: "web" },
    spec: { maxUnavailable: 1, selector: { matchLabels: { app: "web" } } },
  };
  it.each<[string, () => ScenarioModel]>([
    ["the scheduler samples the nodes", () => company(45, app("web", 31), lost({ centre: "b" }))],
    [
      "a drain needs a budget's consent",
      () => company(2, [...WEB, budget], lost({ centre: "a" }, { kind: "drain" })),
    ],
    [
      "a database fails over",
      () =>
        company(1, app("pg", 3, { kind: "StatefulSet" }), {
          ...lost({ centre: "c" }),
          applications: { rules: [{ of: "statefulset/default/pg", profile: "patroni", primaryIn: ["c"] }] },
        }),
    ],
    [
      "latencies include commits",
      () =>
        company(1, app("pg", 3, { kind: "StatefulSet" }), {
          ...lost({ centre: "b" }),
          applications: {
            rules: [{ of: "statefulset/default/pg", profile: "patroni", replication: { mode: "sync" } }],
          },
          objectives: ["latencyP99", "normalLatency", "writeLatencyMax"].map((metric) => ({
            metric,
            of: "*",
            atMost: "1ms",
          })),
        }),
    ],
    [
      "etcd 3.6 takes snapshots before and after a restart",
      () =>
        company(2, app("web", 30), {
          ...lost({ centre: "a" }, { for: "7m" }),
          controlPlane: { etcd: { version: 3.6, snapshotCount: 40 } },
        }),
    ],
    [
      "a member of etcd 3.6 is replaced",
      () =>
        company(2, app("web", 30), {
          ...lost({ node: "b-w-0" }),
          controlPlane: { etcd: { version: 3.6 } },
          actors: [
            {
              name: "replace",
              at: "65s",
              do: [{ removeMember: "etcd-b-0" }, { wait: "10s" }, { addMember: "etcd-b-0" }],
            },
          ],
        }),
    ],
    [
      "etcd is restored from a backup",
      () =>
        company(2, WEB, {
          ...lost({ node: "b-w-0" }),
          actors: [
            {
              name: "restore",
              at: "65s",
              do: [{ backup: "etcd-a-0" }, { wait: "7m" }, { restore: ["etcd-a-0"] }],
            },
          ],
        }),
    ],
  ])("changes no result if %s", (_, scenarioOf) => {
    const scenario = scenarioOf();
    expectSameRun(scenario.model, policyOf(scenario), warmUpOf(scenario.model, policyOf(scenario)));
  });

  it.each<[string, () => ScenarioModel]>([
    ["a pod is Pending", () => company(1, app("web", 4, { cpu: 5 }))],
    [
      "a Ready pod does not listen yet",
      () => company(1, WEB, {}, { timings: [{ of: "deployment/default/web", listen: "2m" }] }),
    ],
    ["a failure begins in it", () => company(1, WEB, lost({ centre: "a" }, { at: "59s" }))],
    ["the policy remembers its decisions", () => company(1, WEB, { policies: ["RoundRobin"] })],
    ["pods have queues", () => company(1, WEB, {}, { load: [{ of: "deployment/default/web", cpu: "5ms" }] })],
    [
      "a timer of the start is still running",
      () => {
        const metadata = { name: "task", annotations: { "seatrial.dev/duration": "5m" } };
        const spec = { containers: [{ name: "main", image: "task:1" }] };
        return company(1, [...WEB, { apiVersion: "v1", kind: "Pod", metadata, spec }]);
      },
    ],
  ])("is not used if %s", (_, scenarioOf) => {
    const scenario = scenarioOf();
    expect(warmUpOf(scenario.model, policyOf(scenario))).toBeUndefined();
  });
});

describe("the runner", () => {
  const scenario = company(2, app("web", 40), {
    ...lost({ eachNode: true }, { separateRuns: true }),
    horizon: "3m",
  });
  const { model } = scenario;
  const run = (one: ScenarioModel, replication: number) =>
    simulateCluster(one, { policyIndex: 0, replication }, PLAIN_CONTEXT);

  it("warms up once for each round, which leaves a run a third of its events at most", async () => {
    const warmUps = vi.spyOn(WarmUp, "of").mockClear();
    for (let replication = 0; replication < 12; replication++) {
      const { steps, etcdSteps = 0, digest } = await run(scenario, replication);
      if (replication % 5 > 0) continue;
      const full = simulate(model, policyOf(scenario), replication);
      expect(digest).toBe(full.digest);
      expect(3 * (steps + etcdSteps)).toBeLessThan(full.steps + (full.etcdSteps ?? 0));
    }
    expect(warmUps).toHaveBeenCalledTimes(2);
  });

  it("shares between variants only if they differ in nothing but their failures", async () => {
    const warmUps = vi.spyOn(WarmUp, "of").mockClear();
    const variants = [0, 0, 1].map((node, index) => {
      const placement = new Map([["deployment/default/web", [node]]]);
      const failures = model.failures.slice(index, index + 1);
      return structuredClone({ ...scenario, failureVariants: 4, model: { ...model, placement, failures } });
    });
    const counts: number[] = [];
    for (const variant of variants) {
      for (const round of [0, 1]) await run(variant, round);
      counts.push(warmUps.mock.calls.length);
    }
    expect(counts).toEqual([2, 2, 4]);
  });
});
