import { describe, expect, it } from "vitest";
import {
  type DecidingDoubt,
  type SettledDoubt,
  withTriedDoubts,
} from "../../../src/assessment/doubts/findings.ts";
import type { Reason } from "../../../src/assessment/judgement/reasons.ts";

const reliance = (text: string, metrics = ["rto"]) => ({
  name: "storeSetting",
  of: "db",
  text,
  metrics,
  field: "",
});
const relied = (text: string, metrics?: string[]): Reason => ({
  kind: "simplification",
  ...reliance(text, metrics),
});
const HELD: SettledDoubt = {
  policy: "default",
  name: "storeSetting",
  use: "x",
  metrics: ["rto"],
  failures: ["a"],
};

describe("the doubts of a run, after the challenge", () => {
  it("lack only the use, the metrics, the failure and the policy for which the worse reading has held", () => {
    const own = [relied("x"), relied("y"), relied("x", ["rpo"])];
    const left = (policy: string, failure: string) =>
      withTriedDoubts(own, { settled: [HELD] }, policy, failure);
    expect(left("default", "a")).toEqual(own.slice(1));
    expect([left("default", "b"), left("other", "a")]).toEqual([own, own]);
  });

  it("keep one that is open under some failure, if they are those of all failures", () => {
    const left = (settled: SettledDoubt) =>
      withTriedDoubts([relied("x")], { settled: [settled] }, undefined, undefined);
    expect([left(HELD), left({ ...HELD, isPartial: true })]).toEqual([[], [relied("x")]]);
  });

  it("gain those that decide or stay open under that failure, without the fields of a witness", () => {
    const deciding: DecidingDoubt = {
      policy: "default",
      name: "unlistedCall",
      of: "web",
      worse: "web needs db",
      field: "workload.calls",
      miss: { failure: "a", of: "web" },
      witness: { file: "risks/web.yaml", fields: { seed: "7" } },
    };
    const findings = {
      deciding: [deciding],
      open: [{ policy: "default", failure: "b", reliance: reliance("z") }],
    };
    expect(withTriedDoubts([], findings, "default", "a")).toEqual([
      { ...deciding, kind: "doubt", policy: undefined, witness: { file: "risks/web.yaml" } },
    ]);
    expect(withTriedDoubts([], findings, "default", "b")).toEqual([relied("z")]);
  });
});
