/** What is left out while nothing happens, beside a twin that plays every tick, heartbeat and visit: whole clusters. */
import { describe, expect, it } from "vitest";
import type { Variate } from "../../src/base/units/variate.js";
import { simulate } from "../../src/cluster/simulate.js";
import { logNormalOf } from "../../src/engine/variates.js";
import { threeCentresStudy } from "./scenarios.js";

const LIVES = 10;

/** Lines of four kinds: quick, slow, with a long tail, and so slow and lossy that answers take longer than a tick. */
const LINES: readonly { readonly oneWayUs: Variate; readonly loss: number }[] = [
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

/** The model of a life: the lines between its centres differ from life to life. */
function modelOf(life: number) {
  const { model, policies } = threeCentresStudy(FAILURES, { nodes: 2, replicas: 5, horizon: "15m" });
  const [policy] = policies;
  if (policy === undefined) throw new Error("a study has a policy");
  const links = model.topology.links.map((link, i) => ({
    ...link,
    ...LINES[(life + (i % 2)) % LINES.length],
  }));
  return { model: { ...model, seed: `quiet/${life}`, topology: { ...model.topology, links } }, policy };
}

describe("a cluster whose quiet time is computed", () => {
  it("does the same at the same microsecond as one that plays all of it, over random failures", () => {
    let elections = 0;
    for (let life = 0; life < LIVES; life++) {
      const { model, policy } = modelOf(life);
      const computed = simulate(model, policy, 0, { events: true });
      const literal = simulate(model, policy, 0, { events: true, literal: true });
      expect(computed.events, `life ${life}`).toEqual(literal.events);
      expect({ ...computed, steps: 0 }, `life ${life}`).toEqual({ ...literal, steps: 0 });
      expect(computed.steps, `life ${life} takes fewer events`).toBeLessThan(literal.steps);
      elections += computed.events.filter(({ subject }) => subject === "etcd").length;
    }
    expect(elections, "the lead changed often enough to tell").toBeGreaterThan(5 * LIVES);
  });
});
