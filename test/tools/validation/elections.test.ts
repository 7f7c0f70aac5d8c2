/** Tests the comparison with Raft's published election experiments. CI runs the whole comparison with `npm run validate:raft-paper`. */
import { readFileSync } from "node:fs";
import { describe, expect, it } from "vitest";
import { RandomStreams } from "../../../src/engine/random.ts";
import { checkRow, isPlausible } from "../../../tools/validation/elections/checks.ts";
import {
  type ElectionSetting,
  simulateElection,
  writesOf,
} from "../../../tools/validation/elections/election.ts";
import {
  FIGURE_16,
  type PublishedRow,
  SPLIT_VOTES,
  WAN,
} from "../../../tools/validation/elections/published.ts";
import { splitVoteProbability } from "../../../tools/validation/elections/split-vote.ts";

const PUBLISHED = "tools/recordings/etcd-3.5/raft-paper-figure16.json";

/**
 * The allowed relative error of the mean and of the tail quantile of the election time. It is wider than in
 * `npm run validate:raft-paper`, because a few hundred trials have a larger sampling error.
 */
const LOOSE = { mean: 0.12, tail: 0.25 };

function row(rows: readonly PublishedRow[], name: string): PublishedRow {
  const found = rows.find((candidate) => candidate.name === name);
  if (found === undefined) throw new Error(`no row ${name}`);
  return found;
}

/**
 * Election parameters without randomness. The election timeout is 10 ms, a message takes 1 ms and a disk
 * write takes 2 ms.
 */
const DETERMINISTIC: ElectionSetting = {
  servers: 3,
  logLengths: [1, 1],
  electionTimeout: { fromUs: 10_000, toUs: 10_000 },
  timerStepUs: 1,
  oneWay: { fromUs: 1000, toUs: 1000 },
  diskWriteUs: 2000,
  heartbeatIntervalUs: undefined,
  limitUs: 1_000_000,
};

describe("an election", () => {
  it("takes one candidate write, two messages and two voter writes, and two more writes and a message to announce the leader", () => {
    const streams = new RandomStreams("test");
    const setting = {
      ...DETERMINISTIC,
      servers: 3,
      logLengths: [1, 1],
      electionTimeout: { fromUs: 10_000, toUs: 60_000 },
    };
    const outcomes = Array.from({ length: 50 }, (_, trial) => simulateElection(setting, streams, trial));
    const inOneTerm = outcomes.filter((outcome) => outcome.terms === 1);
    expect(inOneTerm.length).toBeGreaterThan(30);
    for (const { electedUs, announcedUs } of inOneTerm) {
      expect(electedUs).toBeGreaterThanOrEqual(10_000 + 2000 + 1000 + 4000 + 1000);
      expect(announcedUs - electedUs).toBe(4000 + 1000);
    }
  });

  it("never ends if identical timers always fire together", () => {
    expect(simulateElection(DETERMINISTIC, new RandomStreams("test"), 0)).toMatchObject({
      electedUs: Number.POSITIVE_INFINITY,
      announcedUs: Number.POSITIVE_INFINITY,
    });
  });

  it("does not depend on earlier trials", () => {
    const { setting } = row(FIGURE_16, "150-155");
    const streams = new RandomStreams("test");
    simulateElection(setting, streams, 6);
    expect(simulateElection(setting, streams, 7)).toEqual(
      simulateElection(setting, new RandomStreams("test"), 7),
    );
  });

  it("counts a candidate's term and vote as one write, a voter's as two, and a log change as two", () => {
    expect(writesOf({ role: "candidate" }, true, false)).toBe(1);
    expect(writesOf({ role: "follower" }, true, false)).toBe(1);
    expect(writesOf({ role: "follower" }, true, true)).toBe(2);
    expect(writesOf({ role: "follower" }, false, true)).toBe(1);
    expect(writesOf({ role: "leader" }, false, false)).toBe(2);
  });
});

describe("figure 16 of the Raft paper", () => {
  it.each(["150-155", "150-300"])("%s ms approximately matches the published result", (name) => {
    const { checks } = checkRow(row(FIGURE_16, name), 600, LOOSE);
    expect(checks).toHaveLength(2);
    expect(checks.filter((check) => !check.pass)).toEqual([]);
  });

  it("a disk that is twice as fast is detected", () => {
    const published = row(FIGURE_16, "150-155");
    const setting = { ...published.setting, diskWriteUs: published.setting.diskWriteUs / 2 };
    expect(checkRow({ ...published, setting }, 600, LOOSE).checks.filter((check) => check.pass)).toEqual([]);
  });

  it("the result differs if all survivors can win or if the timers are not synchronised", () => {
    const published = row(FIGURE_16, "150-300");
    const fresh = { ...published.setting, heartbeatIntervalUs: undefined };
    expect(checkRow({ ...published, setting: fresh }, 600, LOOSE).checks[0]?.pass).toBe(false);
    const equal = { ...published.setting, logLengths: [1, 1, 1, 1] };
    expect(checkRow({ ...published, setting: equal }, 600, LOOSE).checks[0]?.simulated).toBeLessThan(175);
  });
});

describe("split votes", () => {
  it.each(SPLIT_VOTES)("the formula gives the published rate for n=$servers s=$alive l=$latency", (split) => {
    expect(Math.abs(splitVoteProbability(split) - split.published)).toBeLessThan(0.0006);
  });

  it("the plausibility interval accepts likely counts and rejects unlikely ones", () => {
    expect(isPlausible(0, 100, 0.01)).toBe(true);
    expect(isPlausible(0, 1000, 0.01)).toBe(false);
    expect(isPlausible(500, 1000, 0.5)).toBe(true);
    expect(isPlausible(542, 1000, 0.5)).toBe(false);
    expect(isPlausible(1000, 1000, 0.99)).toBe(false);
  });
});

describe("the published values in the code", () => {
  interface Line {
    readonly mean: number;
    readonly p95: number;
    readonly p99_9: number | null;
  }
  const golden = JSON.parse(readFileSync(PUBLISHED, "utf8")) as {
    top_graph_randomness: Record<string, Line>;
    bottom_graph_scale: Record<string, Line>;
    wan_simulation_availsim: { digitised: Record<string, Line> };
  };

  it("match every row of figure 16", () => {
    const lines = { ...golden?.top_graph_randomness, ...golden?.bottom_graph_scale };
    expect(FIGURE_16.map(({ name }) => name).sort()).toEqual(Object.keys(lines).sort());
    for (const { name, meanMs, tail } of FIGURE_16) {
      if (name === "150-150") continue;
      expect([name, meanMs, tail?.ms]).toEqual([name, lines[name]?.mean, lines[name]?.p95]);
    }
  });

  it("match the WAN curves that are plotted in full", () => {
    for (const failed of [0, 1]) {
      const line = golden?.wan_simulation_availsim.digitised[`${failed} failed`];
      const { meanMs, tail } = row(WAN, `${failed} of 5 failed`);
      expect([meanMs, tail?.ms]).toEqual([line?.mean, line?.p99_9]);
    }
  });
});
