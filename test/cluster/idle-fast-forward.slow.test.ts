/**
 * A differential test on whole clusters. While a cluster is idle, the simulator skips periodic events (idle
 * fast-forward). The results must equal those of a reference implementation that simulates every Raft tick,
 * heartbeat, lease renewal, node health check and round of the pod garbage collector.
 */
import { describe, expect, it } from "vitest";
import type { Variate } from "../../src/base/units/variate.ts";
import type { Model } from "../../src/cluster/model/model.ts";
import { runModel, simulate, tablesOf } from "../../src/cluster/simulate.ts";
import { logNormalOf } from "../../src/engine/variates.ts";
import { expectSameAsReference } from "./idle-scenarios.ts";
import { threeCentresScenario } from "./scenarios.ts";

type Topology = Model["topology"];

/** Two runs use each kind of network, and four give it to each link. `npm run nightly` raises the number. */
const RUNS = Number(process.env.SEATRIAL_DIFFERENTIAL_RUNS ?? 2);
const LONG_RUNS = RUNS / 2;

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

/** `longest` is the longest time for which a failure affects etcd. */
function failuresOf(longest: string): string {
  return `
    - { name: member, kind: crash, scope: { eachEtcdMember: true }, timeToFailure: { exponential: { mean: 9m } }, for: { uniform: { min: 1s, max: ${longest} } } }
    - { name: line, kind: linkDown, scope: { eachLink: true }, timeToFailure: { exponential: { mean: 9m } }, for: { uniform: { min: 300ms, max: ${longest} } } }
    - { name: centre, kind: power, scope: { eachCentre: true }, timeToFailure: { exponential: { mean: 30m } }, for: ${longest} }
    - { name: node, kind: power, scope: { eachNode: true }, timeToFailure: { exponential: { mean: 30m } }, for: 3m }
`;
}

/** Leaves out the paired runs that blame the failures, which take much of the time. */
const unpaired: typeof simulate = (model, policy, replication, options) =>
  tablesOf(runModel(model, policy, replication, options), model, replication);

/** Simulates a run in both ways, expects the same results, and returns them. */
function expectSame(
  run: number,
  longest: string,
  network: (topology: Topology) => Partial<Topology>,
  resultsOf = unpaired,
) {
  const scenario = threeCentresScenario(failuresOf(longest), { nodes: 2, replicas: 5, horizon: "15m" });
  const [policy] = scenario.policies;
  if (policy === undefined) throw new Error("a study has a policy");
  const { topology } = scenario.model;
  const model = { ...scenario.model, seed: `quiet/${run}`, topology: { ...topology, ...network(topology) } };
  const fast = resultsOf(model, policy, 0, { events: true });
  const reference = resultsOf(model, policy, 0, { events: true, reference: true });
  const counts = { steps: 0, etcdSteps: 0 };
  expect(fast.events, `run ${run}`).toEqual(reference.events);
  expect({ ...fast, ...counts }, `run ${run}`).toEqual({ ...reference, ...counts });
  expect(fast.steps, `run ${run} takes fewer events`).toBeLessThan(reference.steps);
  expect(fast.etcdSteps, `run ${run} takes fewer events`).toBeLessThan(reference.etcdSteps ?? 0);
  return fast;
}

describe("a cluster with idle fast-forward has the same events at the same microseconds as the reference", () => {
  // A partition of etcd that lasts longer than a minute is skipped, and later packets then get other random delays.
  it("on any network, under random failures of up to a minute", () => {
    let elections = 0;
    for (let run = 0; run < RUNS; run++) {
      const fast = expectSame(run, "1m", ({ links }) => ({
        links: links.map((link, i) => ({
          ...link,
          ...LINKS[(2 * run + Math.floor(run / 2) + (i % 2)) % LINKS.length],
        })),
      }));
      elections += fast.events.filter(({ subject }) => subject === "etcd").length;
    }
    expect(elections, "there were enough leader changes for a meaningful test").toBeGreaterThan(3 * RUNS);
  });

  it("with routers that bypass failed links over a slower detour", () => {
    const hello = { intervalUs: 2_000_000, timeoutUs: 8_000_000 };
    const routings = [
      { kind: "ospf", hello },
      { kind: "bgp", keepalive: hello, connectRetryUs: 120_000_000 },
    ] as const;
    let reroutings = 0;
    for (const [run, routing] of routings.entries()) {
      const { events } = expectSame(run + 1, "6m", ({ links }) => ({
        routing,
        withinCentreUs: { kind: "constant", value: 200 },
        links: links.map((link, i) => ({ ...link, ...LINKS[(run + i) % 2] })),
      }));
      reroutings += events.filter(({ kind }) => kind === "Route").length;
    }
    expect(reroutings, "there were enough changes of routes for a meaningful test").toBeGreaterThan(3);
  });

  it("with constant delays, under random failures of up to six minutes", () => {
    for (let run = 0; run < LONG_RUNS; run++) {
      expectSame(
        run,
        "6m",
        ({ links }) => ({
          withinCentreUs: { kind: "constant", value: 200 },
          links: links.map((link, i) => ({ ...link, ...LINKS[(run + i) % 2] })),
        }),
        simulate,
      );
    }
  });
});

describe("idle fast-forward of leader election, monitor passes and pod garbage collection", () => {
  it("keeps all other events and their order, under failures that tie with the timers", () => {
    // The default seeds have each of the events below, and seed 8 has etcd members.
    const isNightly = process.env.SEATRIAL_DIFFERENTIAL_RUNS !== undefined;
    const seeds = isNightly ? Array.from({ length: 3 * RUNS }, (_, nth) => 6 + nth) : [8, 13, 17];
    const seen = JSON.stringify(seeds.map((seed) => expectSameAsReference(seed)));
    for (const what of ["Unknown", "unreachable", "not-ready", "out-of-service", "kube-scheduler/b"])
      expect(seen).toContain(what);
  });
});
