/**
 * A differential test on whole clusters. While a cluster is idle, the simulator skips periodic events (idle
 * fast-forward). The results must equal those of a reference implementation that simulates every Raft tick,
 * heartbeat, lease renewal, node health check and round of the pod garbage collector.
 */
import { describe, expect, it } from "vitest";
import type { Variate } from "../../src/base/units/variate.js";
import { simulate } from "../../src/cluster/simulate.js";
import { logNormalOf } from "../../src/engine/variates.js";
import { expectSameAsReference } from "./idle-scenarios.js";
import { threeCentresScenario } from "./scenarios.js";

const RUNS = 10;

/**
 * Four kinds of network link: a fast one, a slow one, one with long-tailed latency, and a lossy one whose
 * round trip can take longer than a Raft tick.
 */
const LINKS: readonly { readonly oneWayUs: Variate; readonly loss: number }[] = [
  { oneWayUs: { kind: "constant", value: 1_000 }, loss: 0 },
  { oneWayUs: { kind: "constant", value: 30_000 }, loss: 0 },
  { oneWayUs: logNormalOf({ median: 2_000, p99: 20_000 }), loss: 0 },
  { oneWayUs: { kind: "uniform", min: 20_000, max: 90_000 }, loss: 0.01 },
];

const FAILURES = `
    - { name: member, kind: crash, scope: { eachEtcdMember: true }, timeToFailure: { exponential: { mean: 9m } }, for: { uniform: { min: 1s, max: 2m } } }
    - { name: line, kind: cut, scope: { eachLink: true }, timeToFailure: { exponential: { mean: 9m } }, for: { uniform: { min: 300ms, max: 1m } } }
    - { name: centre, kind: power, scope: { eachCentre: true }, timeToFailure: { exponential: { mean: 30m } }, for: 2m }
    - { name: node, kind: power, scope: { eachNode: true }, timeToFailure: { exponential: { mean: 30m } }, for: 3m }
`;

/** Returns the model of one run. The links between its centres differ from run to run. */
function modelOf(run: number) {
  const { model, policies } = threeCentresScenario(FAILURES, { nodes: 2, replicas: 5, horizon: "15m" });
  const [policy] = policies;
  if (policy === undefined) throw new Error("a study has a policy");
  const links = model.topology.links.map((link, i) => ({
    ...link,
    ...LINKS[(run + (i % 2)) % LINKS.length],
  }));
  return { model: { ...model, seed: `quiet/${run}`, topology: { ...model.topology, links } }, policy };
}

describe("a cluster with idle fast-forward", () => {
  it("has the same events at the same microseconds as the reference implementation, under random failures", () => {
    let elections = 0;
    for (let run = 0; run < RUNS; run++) {
      const { model, policy } = modelOf(run);
      const fast = simulate(model, policy, 0, { events: true });
      const reference = simulate(model, policy, 0, { events: true, literal: true });
      expect(fast.events, `run ${run}`).toEqual(reference.events);
      expect({ ...fast, steps: 0, etcdSteps: 0 }, `run ${run}`).toEqual({
        ...reference,
        steps: 0,
        etcdSteps: 0,
      });
      expect(fast.steps, `run ${run} takes fewer events`).toBeLessThan(reference.steps);
      elections += fast.events.filter(({ subject }) => subject === "etcd").length;
    }
    expect(elections, "there were enough leader changes for a meaningful test").toBeGreaterThan(5 * RUNS);
  });
});

describe("idle fast-forward of leader election, monitor passes and pod garbage collection", () => {
  it("keeps all other events and their order, under failures that tie with the timers", () => {
    const seeds = Array.from(
      { length: Number(process.env.SEATRIAL_DIFFERENTIAL_RUNS ?? 20) },
      (_, nth) => 6 + nth,
    );
    const seen = JSON.stringify(seeds.map((seed) => expectSameAsReference(seed)));
    for (const what of ["Unknown", "unreachable", "not-ready", "out-of-service", "kube-scheduler/b"])
      expect(seen).toContain(what);
  });
});
