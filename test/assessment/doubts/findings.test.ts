import { describe, expect, it } from "vitest";
import {
  type DecidingDoubt,
  type SettledDoubt,
  withTriedDoubts,
} from "../../../src/assessment/doubts/findings.ts";
import type { Reason } from "../../../src/assessment/judgement/reasons.ts";

const reliance = (id: string, metrics = ["rto"]) => ({
  name: "storeSetting",
  of: "db",
  id,
  // The sentence is the same for all, because only the id may join a reliance with a doubt.
  text: "the setting does no harm",
  metrics,
  field: "",
});
const relied = (id: string, metrics?: string[]): Reason => ({
  kind: "simplification",
  ...reliance(id, metrics),
});
const HELD: SettledDoubt = {
  policy: "default",
  name: "storeSetting",
  id: "x",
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

  it("keep the same id of another simplification, and lack every id of one that is settled as a whole", () => {
    const other: Reason = { kind: "simplification", ...reliance("x"), name: "lostAddOn" };
    const reasons = [relied("x"), relied("y"), other];
    const { id: _id, ...whole } = HELD;
    expect(withTriedDoubts(reasons, { settled: [HELD] }, "default", "a")).toEqual(reasons.slice(1));
    expect(withTriedDoubts(reasons, { settled: [whole] }, "default", "a")).toEqual(reasons.slice(2));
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
