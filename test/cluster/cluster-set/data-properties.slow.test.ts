/** Seeded properties of an application in two clusters. The users stay in the standby cluster, and every request writes. */
import { describe, expect, it } from "vitest";
import { RandomStreams } from "../../../src/engine/random.ts";
import { type DataCase, DB, MAIN_LOST, outcomeOf, PLAIN, RAFT, step, TIMERS } from "./data-support.ts";
import { MAIN, STANDBY } from "./support.ts";

/** `npm run nightly` raises the number. */
const SEEDS = Array.from({ length: Number(process.env.SEATRIAL_CASES ?? 2) }, (_, index) => index + 1);

const KINDS: readonly DataCase[] = [
  {},
  { rule: RAFT, workload: PLAIN },
  ...["members", "operator", "none"].map((election) => ({
    rule: { ...TIMERS, serves: "primary", election, clients: "direct" },
    workload: PLAIN,
  })),
];

const FAILURES = [
  ...["main", "dr"].flatMap((cluster) => [
    { kind: "power", scope: { cluster } },
    { kind: "crash", scope: { controlPlane: cluster } },
    { kind: "crash", scope: { containersOf: DB }, cluster },
    { kind: "power", scope: { nodeOf: DB }, cluster },
  ]),
  { kind: "power", scope: { centre: "a" } },
  { kind: "linkDown", scope: { between: ["a", "far"] } },
];

function randomCase(seed: number) {
  const random = new RandomStreams(String(seed)).stream("case");
  const pick = <One>(from: readonly One[]): One => from[random.below(from.length)] as One;
  const failures = [0, 1, 2].map((nth) => ({
    ...pick(FAILURES),
    name: `failure-${nth}`,
    at: `${100 + random.below(200)}s`,
    for: `${10 + random.below(200)}s`,
  }));
  return { pick, failures, kind: { ...pick(KINDS), seed, network: { entryFailover: "1h" } } };
}

describe("an application in two clusters", () => {
  it.each(SEEDS)("keeps its primary in its cluster without a runbook or an automation (seed %i)", (seed) => {
    const { pick, failures, kind } = randomCase(seed);
    const { metric, run } = outcomeOf({
      ...kind,
      failures,
      across: { mode: pick(["async", "sync", "none"]) },
    });
    expect(metric("availability", "service/default/web")).toBe(0);
    const primaries = run.events.filter(({ kind }) => kind === "Primary");
    expect([...new Set(primaries.flatMap(({ cluster }) => cluster ?? []))]).toEqual(["main"]);
  });

  it.each(SEEDS)("acknowledges no write in a cluster that has never had the data (seed %i)", (seed) => {
    const { pick, failures, kind } = randomCase(seed);
    const steps = [
      "promoteReplica",
      "switchover",
      "rebuildReplica",
      "rule" in kind && kind.rule === RAFT ? "forceQuorum" : "promoteReplica",
    ];
    const empty = pick<DataCase>([
      { across: { mode: "none" } },
      { across: { promoteAfter: "10s" }, clusters: [MAIN, { ...STANDBY, replicas: { [DB]: 0 } }] },
    ]);
    const attempts = ["4m", "6m", "8m"].map((at) => [at, [step(pick(steps), "dr")]]);
    const { metric } = outcomeOf({
      ...kind,
      ...empty,
      data: { size: "60MB" },
      failures: [{ ...MAIN_LOST, at: "90s" }, ...failures],
      runbooks: {
        "2m": [{ scale: { of: DB, replicas: 3 }, cluster: "dr" }],
        ...Object.fromEntries(attempts),
      },
    });
    expect(metric("availability", "service/default/web")).toBe(0);
  });
});
