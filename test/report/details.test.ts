/** Tests what `--details` adds to the first screen of a run. The answers check the whole output. */
import { readFileSync } from "node:fs";
import { describe, expect, it } from "vitest";
import type { ConditionRow } from "../../src/base/metrics/conditions.ts";
import type { IsolationRow } from "../../src/base/metrics/isolation.ts";
import { SECOND } from "../../src/base/units/time.ts";
import type { RankedCause } from "../../src/report/causes.ts";
import { describedConditions } from "../../src/report/condition-sentences.ts";
import { furtherDetails } from "../../src/report/summary/details.ts";
import { summaryOf } from "../../src/report/summary/summary.ts";
import { detailsProblems } from "../answers/harness/details.ts";
import { conditionRow, DB, partly } from "../hand-made.ts";
import { inputOf, LOST_WRITES, type Run, runOf } from "./hand-made-runs.ts";

function read(path: string): string {
  return readFileSync(new URL(`../../${path}`, import.meta.url), "utf8");
}

describe("the details of the tutorial", () => {
  it("are recorded for the tutorial's own input", () => {
    for (const file of ["zone-outage.yaml", "webshop/cart.yaml", "webshop/frontend.yaml"])
      expect(read(`test/answers/run/tutorial/${file}`)).toBe(read(`docs/examples/${file}`));
  });

  it("state the miss once, beside its rows in the tables, and have no mean", () => {
    const details = read("test/answers/run/tutorial/details.txt");
    const [, rto = ""] = /^outage\/a +100 % +(\d+m \d+s)/m.exec(details) ?? [];
    const lines = details.split("\n").filter((line) => line.includes(rto));
    expect(lines.map((line) => line.split(" ")[0])).toEqual([
      "FAIL",
      "shop/frontend",
      "shop/cart",
      "outage/a",
    ]);
    expect(details).not.toContain("±");
  });
});

describe("the causes", () => {
  const cause = (failure: string, kind: RankedCause["kind"], share: number): RankedCause =>
    partly<RankedCause>({
      failure,
      kind,
      share,
      roots: [],
      objects: ["deployment/web"],
      matters: share >= 0.1,
      worst: { failedRequests: 1000 * share },
      clause: `${kind} in ${failure}`,
      sentence: `${kind} in ${failure}.`,
      note: "",
      alsoAffected: "",
      when: "at 5m",
      setting: "",
      location: "",
      remedy: `Remedy of ${kind}.`,
    });
  const causes = [
    cause("a", "allReplicasLost", 0.9),
    cause("a", "nodeFailure", 0.0945),
    cause("a", "starting", 0.005),
    cause("a", "entryPoint", 0.0005),
    cause("b", "nodeFailure", 1),
  ];
  const summary = { ...summaryOf(inputOf([runOf(0, [])])), causes };

  it("have one item for all failures, and only a name below 1 %, and nothing below one request", () => {
    const [, shared, minor, ...others] = furtherDetails(summary, "", false).causes;
    expect(shared).toEqual({
      text: "nodeFailure in a.",
      notes: ["9 % under a, at 5m", "likewise 100 % under b, at 5m", "Try: Remedy of nodeFailure."],
    });
    expect(minor?.notes).toEqual(["Starting in a."]);
    expect(others).toEqual([]);
  });

  it("repeat neither the sentence nor the remedy that the screen has", () => {
    const [first] = furtherDetails(summary, "allReplicasLost in a. Remedy of allReplicasLost.", false).causes;
    expect(first?.text).not.toContain("allReplicasLost");
    expect(first?.notes).toEqual(["90 % under a, at 5m"]);
  });
});

it("names the workload that violated a required constraint, in the run with the longest violation", () => {
  const runWith = (replication: number, seconds: number, level: IsolationRow["level"]): Run => {
    const row = {
      rule: level,
      source: "manifest",
      level,
      workload: "deployment/shop/web",
      worstPods: 2,
    } as const;
    const times = { violatedUs: seconds * SECOND, fromUs: 60 * SECOND, untilUs: (60 + seconds) * SECOND };
    return runOf(replication, [], partly<Partial<Run>>({ isolation: { rules: [{ ...row, ...times }] } }));
  };
  const runs = [runWith(0, 20, "required"), runWith(1, 45, "required"), runWith(2, 90, "preferred")];
  expect(summaryOf(inputOf(runs)).findings).toEqual([
    expect.stringMatching(/2 pods of shop\/web .* 1m, for 45s/),
  ]);
});

describe("a loss of data without an objective", () => {
  const itemsOf = (conditions: ConditionRow[], above = "") => {
    const summary = summaryOf(inputOf([runOf(0, [], { metrics: LOST_WRITES, conditions })]));
    const [loss = ""] = summary.facts.find(({ kind }) => kind === "data")?.sentences ?? [];
    const { reasons, findings } = furtherDetails(summary, above && loss, false);
    return { loss, text: [...reasons, ...findings].map(({ text }) => text).join(" ") };
  };

  it("is stated once if a condition has it too", () => {
    const { text } = itemsOf([conditionRow(DB, "dataLost", 100, null, { amount: 40, detail: "b" })]);
    expect(text.match(/A failover/g)).toHaveLength(1);
  });

  it("leaves no sentence that refers to one which is further above", () => {
    const { loss, text } = itemsOf([], "the loss");
    expect(text).not.toContain(loss);
    expect(text).toMatch(/covers the data/);
  });
});

it("counts a condition only in the scenario's own runs", () => {
  const conditions = [conditionRow(DB, "noPrimary", 100, 130)];
  const sampled = runOf(2, [], partly<Partial<Run>>({ conditions, facts: { hasChosenPlacement: true } }));
  const noteOf = (...runs: Run[]) => /\(([^(]*)\)\.$/.exec(describedConditions(runs)[0]?.sentence ?? "")?.[1];
  expect(noteOf(runOf(0, []), runOf(1, [], { conditions }), sampled)).toBe("in 1 of 2 runs");
  expect(noteOf(runOf(0, []), sampled)).toContain("sampled");
});

it("is checked for what is missing, repeated or cut", () => {
  const sentence = "Seven words are enough for a sentence.";
  const json = { answer: { opening: { sentences: ["Opening."] } } };
  const details = `${sentence}\n- ${sentence}\n\n2 more (--details)`;
  expect(detailsProblems({ stdout: "6m 11s", details, json })).toEqual([
    "missing: Opening.",
    "missing: 6m 11s",
    `twice: ${sentence}`,
    "cut: --details",
  ]);
});
