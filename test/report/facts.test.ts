/** Tests that every output takes its part of the one ranked list of facts, using hand-made runs. */
import { describe, expect, it } from "vitest";
import { recoveryTable } from "../../src/assessment/judgement/recovery-table.ts";
import { scopeText, type TargetName, targetsOfScope } from "../../src/base/failures/target-names.ts";
import type { ConditionRow } from "../../src/base/metrics/conditions.ts";
import { measurement } from "../../src/base/metrics/metric-table.ts";
import { MINUTE } from "../../src/base/units/time.ts";
import { runVerdict } from "../../src/report/data/run.ts";
import { highlightsOf } from "../../src/report/data/run-highlights.ts";
import { SEVERITIES } from "../../src/report/summary/facts/fact.ts";
import { unstated } from "../../src/report/summary/prose.ts";
import { summaryOf } from "../../src/report/summary/summary.ts";
import { conditionRow, trialFacts } from "../hand-made.ts";
import { inputOf, LOST_WRITES, runOf } from "./hand-made-runs.ts";

const NO_BACKUP = {
  unnoticedUs: 0,
  destroysBackups: false,
  unusable: [],
  stages: [],
  cause: "noBackup",
} as const;

function rollout(name: string, minutes: number): ConditionRow {
  const row = { condition: "rollOut", cause: null, amount: 3, unit: "pods", detail: "" } as const;
  return { ...row, of: `deployment/shop/${name}`, fromUs: MINUTE, untilUs: (1 + minutes) * MINUTE };
}

describe("the facts of a run with an outage, lost writes and two rollouts", () => {
  const conditions = [rollout("quick", 1), rollout("slow", 4)];
  const run = runOf(0, [{ name: "web", seconds: 60, low: 0.5 }], { conditions });
  const input = inputOf([{ ...run, metrics: [...run.metrics, ...LOST_WRITES] }]);
  const summary = summaryOf(input);

  it("are ranked by severity", () => {
    const ranks = summary.facts.map(({ severity }) => SEVERITIES.indexOf(severity));
    expect(new Set(ranks).size).toBe(SEVERITIES.length);
    expect(ranks).toEqual(ranks.toSorted());
  });

  it("give the verdict its sentences, with the reason for the WARN first, and the page its numbers", () => {
    expect(summary.verdict.sentences).toEqual(
      [/shop\/db .* 2s .*\(40\)/, /RPO/, /50 % .* shop\/web .* 1m/, /shop\/slow.* 1m.* 4m/].map((values) =>
        expect.stringMatching(values),
      ),
    );
    expect(summary.verdict.sentences).toMatchSnapshot();
    expect(runVerdict({ input, summary }).numbers.map(({ label, value }) => `${label}: ${value}`)).toEqual([
      "Lowest success rate: 50 %",
      "Recovery time (RTO): 1m",
      "Data loss (RPO): 2s",
      "Failed requests: 600",
    ]);
    expect(summary.keyNumbers.map(({ metric }) => metric)).toEqual(["availability", "rto", "requestsLost"]);
  });

  it("are not repeated below the verdict, but are all among the findings of the JSON", () => {
    const quick = expect.stringContaining("shop/quick");
    expect(unstated(summary).findings).toEqual([quick]);
    expect(highlightsOf(summary).at(-1)?.sentences).toEqual([...summary.opening.notes, quick]);
    expect(summary.findings).toHaveLength(2);
  });
});

describe("a count or a time that differs between runs", () => {
  it("is given as a range, and not as a mean or a median", () => {
    const runs = [0, 3].map((pending, replication) =>
      runOf(replication, [], {
        conditions: [rollout("web", 1 + pending)],
        metrics: [
          measurement("podsCreated", "cluster", 10 + pending),
          measurement("podsPendingAtEnd", "cluster", pending),
        ],
      }),
    );
    expect(summaryOf(inputOf(runs)).verdict.sentences).toEqual([
      expect.stringContaining("1m to 4m"),
      expect.stringMatching(/10 to 13 pods.* 0 to 3 /),
    ]);
  });
});

describe("a node that differs between runs", () => {
  const findingsWith = (nodes: readonly string[]): readonly string[] => {
    const row = { ...rollout("db", 1), condition: "notReplaced", cause: "waitsForNode" } as const;
    const runs = nodes.map((detail, replication) =>
      runOf(replication, [], { conditions: [{ ...row, detail }] }),
    );
    return summaryOf(inputOf(runs)).findings;
  };

  it("is named as an example from one run", () => {
    const [example] = findingsWith(["a-0", "b-0"]);
    expect(example).toMatch(/node a-0: .* run 0/);
    expect(example).toMatchSnapshot();
    expect(findingsWith(["a-0", "a-0"])[0]).toMatch(/node a-0: (?!.* run 0)/);
  });
});

describe("the scope of a failure's row", () => {
  it("is read as it was written, in the released format", () => {
    const targets: TargetName[] = [
      { kind: "node", name: "a-1" },
      { kind: "link", name: "a", to: "b" },
      { kind: "containers", name: "deployment/shop/web" },
      { kind: "apiServer", name: "a-0" },
    ];
    const scope = "node/a-1 link/a>b containers of/deployment/shop/web kube-apiserver/a-0";
    expect(scopeText(targets)).toBe(scope);
    expect(targetsOfScope(scope)).toEqual(targets);
    expect(targetsOfScope("")).toEqual([]);
  });
});

it("gives the RTO of damaged data as no recovery, which no repair would bring", () => {
  const damaged = {
    condition: "dataDamaged",
    cause: null,
    untilUs: null,
    of: "statefulset/shop/db",
  } as const;
  const run = { ...runOf(0, [{ name: "db", seconds: 600, isLasting: true }]), isSettled: true };
  const numberWith = (conditions: ConditionRow[]) =>
    summaryOf(inputOf([{ ...run, conditions }])).facts.find(({ metric }) => metric?.metric === "rto")?.number
      ?.text;
  expect(numberWith([])).toBe("until repair");
  expect(numberWith([{ ...rollout("db", 0), ...damaged, facts: { damage: NO_BACKUP } }])).toBe("no recovery");
});

it.each([
  [["dataDamage"], 0],
  [["dataDamage", "power"], 1],
] as const)("under %j, lists %i assumptions about the placement", (kinds, count) => {
  const runs = kinds.map((kind, replication) => {
    const run = runOf(replication, [{ name: "db", seconds: 60 }]);
    return { ...run, failures: run.failures.map((row) => ({ ...row, kind })) };
  });
  const spread = { text: "spread", file: "" };
  const { assumptions } = summaryOf(
    inputOf(runs, [], { assumptions: [{ ...spread, isAboutPlacement: true }] }),
  );
  expect(assumptions).toEqual([spread].slice(0, count));
});

describe("the verdict on drains", () => {
  const drain = (until: number | null) => conditionRow("node/a", "drain", 60, until);
  it.each([
    ["gives the longest if all finish", [drain(70), drain(91)], [expect.stringContaining("31s")]],
    ["claims no end if one is stuck", [drain(70), drain(null)], []],
    ["claims no end if one was given up", [drain(70), conditionRow("node/a", "drainTimeout", 70, 70)], []],
    ["leaves out one without pods", [drain(60.1)], []],
  ])("%s", (_, conditions, expected) => {
    const { facts } = summaryOf(inputOf([runOf(0, [], { conditions })]));
    const stated = facts.filter(({ kind, isStated }) => kind === "drain" && isStated);
    expect(stated.flatMap(({ sentences }) => sentences)).toEqual(expected);
  });
});

describe("a quorum that is still lost when the run ends", () => {
  const conditions = [conditionRow("etcd", "noLeader", 61, null, { cause: "quorumLost" })];
  /** Each run has a failure with that time of repair, or a permanent one. */
  function textOf(repairMinutes: readonly (number | undefined)[], separateFailures?: string[]): string {
    const runs = repairMinutes.map((minutes, index) => {
      const run = runOf(index, [{ name: "web", seconds: 1140, isLasting: true }], { conditions });
      const repair = minutes === undefined ? {} : { repairDueUs: minutes * MINUTE };
      const failure = separateFailures?.[index] ?? "outage";
      return { ...run, failures: run.failures.map((row) => ({ ...row, ...repair, failure })) };
    });
    const sources = { ...trialFacts({ hasEtcd: true }), runs, verdicts: [], separateFailures };
    const recovery = [recoveryTable(sources, "default") ?? []].flat();
    const { facts } = summaryOf(
      inputOf(runs, [], { recovery, ...(separateFailures && { separateFailures }) }),
    );
    return facts.flatMap(({ kind, sentences }) => (kind === "manualAction" ? sentences : [])).join(" ");
  }

  it("needs an operator only if no repair is to come", () => {
    expect(textOf([undefined])).toContain("manual");
    expect(textOf([31, undefined])).toContain("manual");
    expect(textOf([31])).toMatch(/30m, beyond/);
    expect(textOf([31])).not.toContain("manual");
    expect(textOf([31])).toMatchSnapshot();
  });

  it("is told apart for failures that take turns", () => {
    const text = textOf([undefined, 31], ["gone", "long"]);
    expect(text).toMatch(/manual action: gone\..* beyond .*: long\.$/);
    expect(text).toMatchSnapshot();
  });
});
