/** Compares the state of a playback with the result tables of the same run. */
import { describe, expect, it } from "vitest";
import { SECOND } from "../../../src/base/units/time.ts";
import { ChangeWriter, RecordingClock } from "../../../src/cluster/playback/change-writer.ts";
import { reportPlaybacks } from "../../../src/report/playback/choose-runs.ts";
import { stateAt } from "../../../src/report/playback/state.ts";
import { recorded, simulated, workload } from "./runs.ts";

const OUTAGE = {
  failures: `{ name: outage, kind: power, scope: { zone: a }, at: 1m, for: 2m },
    { name: stop, kind: shutdown, scope: { node: b-w-0 }, at: 70s, for: 1m }`,
  objects: `${workload("StatefulSet", "db", 4, "cpu: 2")}, ${workload("Deployment", "huge", 2, "cpu: 9")}`,
};
const OVERLOAD = {
  failures: "{ name: outage, kind: power, scope: { zone: a }, at: 1m }",
  load: "{ of: deployment/default/web, cpu: 25ms, queue: 20 }",
};
const { run, playback } = recorded(OUTAGE);
/** The recording rounds times down to milliseconds, so the tables are read at the end of the millisecond. */
const endOfMillisecondUs = (seconds: number): number => seconds * SECOND + 999;
const TIMES = Array.from({ length: 90 }, (_, index) => 30 + 3 * index);

describe("the state of a playback", () => {
  it("places the pods as the pod table does, moving forwards and backwards", () => {
    for (const seconds of [...TIMES, ...TIMES.toReversed()]) {
      const atUs = endOfMillisecondUs(seconds);
      const existing = [...run.pods.entries()].filter(
        ([, { createdUs, endedUs }]) => createdUs <= atUs && (endedUs ?? Infinity) > atUs,
      );
      const on = (name: string): number[] =>
        existing.flatMap(([row, { node, scheduledUs }]) =>
          ((scheduledUs ?? Infinity) <= atUs ? node : "") === name ? [row] : [],
        );
      const { placement, pending } = stateAt(playback, seconds);
      const podsOn = playback.nodes.name.map((_, node) => placement.podsOn(node));
      expect(podsOn, `at ${seconds}s`).toEqual(playback.nodes.name.map(on));
      expect(pending.flatMap(({ pods }) => pods).sort((a, b) => a - b)).toEqual(on(""));
    }
  });

  it("has the requests of the node table at the end", () => {
    const { placement } = stateAt(playback, playback.endSeconds);
    const rows = (run.nodes ?? []).filter(({ resource }) => resource === "cpu");
    const cpu = playback.resources.indexOf("cpu");
    expect(rows).toHaveLength(6);
    for (const { node, requestedAtEnd } of rows)
      expect(placement.requested(playback.nodes.name.indexOf(node), cpu)).toBe(1_000 * requestedAtEnd);
  });

  it("has the Ready conditions of the event log", () => {
    const events = run.events.filter(({ kind }) => kind === "Node/Ready");
    expect(events.map(({ detail }) => detail)).toContain("Unknown");
    for (const seconds of TIMES) {
      const past = events.filter(({ atUs }) => atUs <= endOfMillisecondUs(seconds));
      const { nodes } = stateAt(playback, seconds);
      for (const [node, name] of playback.nodes.name.entries())
        expect(nodes.of(node).ready).toBe(past.findLast(({ subject }) => subject === name)?.detail ?? "True");
    }
  });

  it.each([
    ["a constant flow", () => ({ run, playback })],
    ["a load model", () => recorded(OVERLOAD)],
  ])("loses as many requests as the results count, in total and by zone, with %s", (_, record) => {
    const { run: own, playback: played } = record();
    const { seconds: starts } = played.changes.traffic;
    let [failed, failedInZones] = [0, 0];
    for (const [row, from] of starts.entries()) {
      const traffic = stateAt(played, from).traffic.of(0);
      const sent = traffic.requestsPerSecond * ((starts[row + 1] ?? played.endSeconds) - from);
      failed += sent * traffic.failed;
      failedInZones += sent * traffic.failing.reduce((sum, fraction) => sum + fraction, 0);
    }
    const counted = own.requests?.[0]?.failed ?? 0;
    expect(counted).toBeGreaterThan(1_000);
    // Fractions are recorded with three decimals, and a load step is recorded at its end.
    expect(Math.abs(failed / counted - 1)).toBeLessThan(0.01);
    expect(Math.abs(failedInZones / counted - 1)).toBeLessThan(0.01);
  });
});

describe("recording a run", () => {
  it("changes none of its results", () => {
    const { recording: _, ...results } = run;
    expect(results).toEqual(simulated(OUTAGE, { events: true }));
  });

  it("keeps the last change of each instant and of the warm-up, and stops at the limit", () => {
    let nowUs = 0;
    const clock = new RecordingClock(() => nowUs, 10 * SECOND, 2);
    const writer = new ChangeWriter(clock, "off");
    for (const [seconds, state] of [
      [1, "booting"],
      [2, "on"],
      [20, "on"],
      [30, "off"],
      [40, "on"],
    ] as const) {
      nowUs = seconds * SECOND;
      writer.set(0, state);
    }
    expect(writer.table()).toEqual({
      states: ["off", "on"],
      seconds: [10, 30],
      subject: [0, 0],
      state: [1, 0],
    });
    expect(clock.truncatedSeconds).toBe(40);
  });
});

describe("the runs that a report plays back", () => {
  const runs = [30, 10, 50, 20, 40].map((failed, replication) => ({
    ...run,
    replication,
    requests: [{ of: "service/default/web", sent: 100, answered: 100 - failed, failed, waiting: 0 }],
  }));
  const { policy } = run;
  const worstRun = { policy, replication: 2, text: "", stages: [], command: null };
  const chosen = (...parameters: Parameters<typeof reportPlaybacks>): string[] =>
    reportPlaybacks(...parameters).map(({ label, playback: { replication } }) => `${label} ${replication}`);

  it("are the worst and the median run, or the first if none stands out", () => {
    expect(chosen(runs, { policy, worstRun })).toEqual(["worst 2", "median 0"]);
    expect(chosen(runs, { policy, worstRun: null })).toEqual(["first 0"]);
  });

  it("leave out the median run if the recordings are large", () => {
    const large = runs.map((one) => ({ ...one, recording: one.recording?.padEnd(1_100_000) ?? "" }));
    expect(chosen(large, { policy, worstRun })).toEqual(["worst 2"]);
  });
});
