/**
 * Compares the rule `majority` with the Raft model. Both get the same random crashes and link failures, and
 * must agree on the members at which a write succeeds once elections have settled.
 */
import { describe, expect, it } from "vitest";
import { present } from "../../../src/base/assert.ts";
import { MILLISECOND, SECOND } from "../../../src/base/units/time.ts";
import { RandomStreams } from "../../../src/engine/random.ts";
import { BareGroup } from "../../../tools/bare-raft/group.ts";
import type { BareFault } from "../../../tools/bare-raft/model.ts";
import { clusterOf, compiledOf } from "../scenarios.ts";
import { DB, scenarioText, workload } from "./harness.ts";

/** `npm run nightly` raises the number. */
const SEEDS = Number(process.env.SEATRIAL_CASES ?? 12);
const FAULT_S = 180;
const CHECK_S = 230;

interface Faults {
  readonly crashed: readonly number[];
  readonly cut: readonly (readonly [number, number])[];
}

/** Half of the cases split the members into groups. The others cut links independently of each other. */
function randomFaults(count: number, seed: number): Faults {
  const random = new RandomStreams(`agreement/${seed}`).counted("faults");
  let drawn = 0;
  const uniform = () => random.uniform(0, drawn++);
  const members = [...Array(count).keys()];
  const side = members.map(() => Math.floor(2.4 * uniform()));
  const pairs = members.flatMap((a) => members.slice(0, a).map((b) => [a, b] as const));
  return {
    crashed: members.filter(() => uniform() < 0.15),
    cut: pairs.filter(([a, b]) => (seed % 2 === 0 ? side[a] !== side[b] : uniform() < 0.35)),
  };
}

function underRaft(count: number, { crashed, cut }: Faults, seed: number) {
  const members = [...Array(count).keys()];
  const atUs = 20 * SECOND;
  const forUs = 1000 * SECOND;
  const plan: BareFault[] = [
    ...crashed.map((member) => ({ type: "crash", atUs, member, downUs: forUs }) as const),
    ...cut.flatMap(([a, b]) => [
      { type: "cut", atUs, from: a, to: b, forUs } as const,
      { type: "cut", atUs, from: b, to: a, forUs } as const,
    ]),
  ];
  const serving = new Set<number>();
  const group = new BareGroup(
    {
      members: count,
      tickUs: 100 * MILLISECOND,
      phaseSpreadUs: 100 * MILLISECOND,
      paths: members.map(() =>
        members.map(() => ({ oneWayUs: { kind: "constant", value: 1000 }, loss: 0 }) as const),
      ),
      fsyncUs: 1000,
      snapshotEntries: 10_000,
      // The clients start after the faults, so that the logs are equal when the faults begin, as under the rule.
      clients: members.map((member) => ({
        member,
        firstUs: 60 * SECOND,
        thinkUs: SECOND,
        timeoutUs: SECOND,
      })),
      plan,
      skips: true,
    },
    new RandomStreams(`raft/${seed}`),
    { answered: (client, _, outcome) => void (outcome === "applied" && serving.add(client)) },
  );
  group.run(65 * SECOND);
  return { leader: group.leader, serving: [...serving].sort() };
}

/** Where several members could lead, the rule is told to prefer the one that Raft elected. */
function underRule(count: number, { crashed, cut }: Faults, leader: number | undefined): number[] {
  const zones = [...Array(count).keys()].map((member) => `z${member}`);
  const nodePools = [{ name: "w", count: 1, allocatable: { cpu: "8", memory: "32Gi" } }];
  const at = `${FAULT_S}s`;
  const compiled = compiledOf(
    scenarioText([workload("db", zones)], {
      topology: {
        sites: [
          { name: "site", centres: [...zones.map((name) => ({ name, nodePools })), { name: "control" }] },
        ],
      },
      applications: { rules: [{ of: DB, profile: "etcd", primaryIn: [`z${leader ?? 0}`] }] },
      failures: [
        ...crashed.map((member) => ({ kind: "power", scope: { centre: `z${member}` }, at })),
        ...cut.map(([a, b]) => ({ kind: "linkDown", scope: { between: [`z${a}`, `z${b}`] }, at })),
      ],
    }),
  );
  const { cluster } = clusterOf(compiled, 0, false);
  cluster.sim.run(CHECK_S * SECOND);
  const applications = present(cluster.applications, "the scenario has a rule");
  return [...cluster.store.livePods]
    .filter((pod) => applications.isServing(pod))
    .map(({ node }) => present(compiled.model.topology.nodes[node], "the pod is bound").centre)
    .sort();
}

describe("the rule majority", () => {
  it.each([3, 4, 5])(
    "agrees with Raft on which of %i members serve",
    (count) => {
      const sizes = new Set<number>();
      for (let seed = 0; seed < SEEDS; seed++) {
        const faults = randomFaults(count, 100 * count + seed);
        const { leader, serving } = underRaft(count, faults, seed);
        expect(underRule(count, faults, leader), `seed ${seed}: ${JSON.stringify(faults)}`).toEqual(serving);
        sizes.add(serving.length);
      }
      expect([...sizes]).toEqual(expect.arrayContaining([0, count - 1]));
    },
    120_000,
  );
});
