/**
 * Simulates recordings of scheduler timing, and checks that the results match and that changed settings are
 * detected.
 */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { validate } from "../../../tools/validation/control-plane/main.ts";
import { UnusableRecording } from "../../../tools/validation/control-plane/recording.ts";

const FOLDER = "tools/recordings/control-plane-1.36";

type Json = Record<string, unknown>;

function recorded(name: string): Json {
  return JSON.parse(readFileSync(join(FOLDER, `${name}.json`), "utf8")) as Json;
}

function missedOf(file: Json, seeds = 1): string[] {
  return validate(JSON.stringify(file), seeds)
    .checks.filter((check) => !check.pass)
    .map((check) => check.quantity);
}

describe("scheduler timing recordings", () => {
  it.each([
    ["sched", 31],
    ["sched-stall", 2],
  ])("the simulation matches %s", (name, checks) => {
    const found = validate(JSON.stringify(recorded(name)), 6).checks;
    expect(found).toHaveLength(checks);
    expect(found.filter((check) => !check.pass)).toEqual([]);
  });

  it("a changed API client rate limit of the controller manager is detected", () => {
    const file = { ...recorded("sched"), kcm_flags: ["--kube-api-qps=40"], bursts: [] };
    expect(missedOf(file)).toContain("Deployment scaled from zero: created per second");
  });

  it("a scheduler that waits out the backoff while its active queue is empty is detected", () => {
    const file = recorded("sched");
    const attempts = file.attempts_ms as Record<string, number[]>;
    // Keep every fifth recorded scheduling attempt. That is about as many as a scheduler would make if it
    // always waited for its backoff, which doubles from 1 s to 10 s.
    const few = { ...attempts, "retry-0": (attempts["retry-0"] ?? []).filter((_, index) => index % 5 === 0) };
    expect(missedOf({ ...file, attempts_ms: few, bursts: [] })).toContain("unusable nodes: attempts");
  });

  it("the numbers of pods, nodes and rounds are read from the file", () => {
    const file = recorded("sched");
    const timeline = (file.timeline as [number, string, string][]).filter(
      ([, , name]) => !/^(big1-|bignode1)|^retry-|^useless/.test(name) && name !== "big0-4",
    );
    expect(missedOf({ ...file, timeline, bursts: [] }, 4)).toEqual([]);
  });

  it("a scheduler flag that is not modelled is rejected by name", () => {
    const file = { ...recorded("sched"), scheduler_flags: ["--kube-api-qps=5"] };
    expect(() => missedOf(file)).toThrow(UnusableRecording);
    expect(() => missedOf(file)).toThrow("scheduler flag --kube-api-qps is not modelled");
  });
});
