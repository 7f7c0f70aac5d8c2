/** Tests how layouts are ranked and described, on hand-made runs. */
import { describe, expect, it } from "vitest";
import { rankLayouts } from "../../src/assessment/choice/layouts/layout-ranking.ts";
import type { LayoutView } from "../../src/assessment/choice/layouts/layouts-view.ts";
import { judgeVerdicts } from "../../src/assessment/judgement/judge-scenario.ts";
import { recoveryTable } from "../../src/assessment/judgement/recovery-table.ts";
import { measurement } from "../../src/base/metrics/metric-table.ts";
import type { Certainty, FailureRow } from "../../src/base/metrics/replication.ts";
import { MINUTE, SECOND } from "../../src/base/units/time.ts";
import { layoutsComparison } from "../../src/report/comparison/layouts.ts";
import { layoutsReport } from "../../src/report/data/layouts.ts";
import { layoutsAnswer } from "../../src/report/summary/variants.ts";
import { layoutLines } from "../../src/report/terminal/layouts.ts";
import { plainText } from "../../src/report/terminal/styles.ts";
import type { Objective } from "../../src/scenario/objectives.ts";
import { trialFacts } from "../hand-made.ts";
import { cellOf } from "./comparison/cells.ts";
import { inputOf, RTO, type Run, runOf } from "./hand-made-runs.ts";

const EMPTY_SKETCH = { sites: [], clusters: [], replication: [] };

const recovers = (seconds = 60, replication = 0): Run => runOf(replication, [{ name: "web", seconds }]);
const NEVER = runOf(0, [{ name: "web", seconds: 900, isLasting: true }]);

function changed(run: Run, change: Partial<FailureRow>): Run {
  return { ...run, failures: run.failures.map((row) => ({ ...row, ...change })) };
}

function losing(run: Run, seconds: number): Run {
  const store = "statefulset/shop/db";
  const lost = [measurement("rpo", store, seconds), measurement("writesLost", store, 120 * seconds)];
  return { ...run, metrics: [...run.metrics, ...lost] };
}

/** Of about 100 pods, `amount` have no node from `fromUs` on. The failure is at 1m. */
function pending(run: Run, amount: number, fromUs = 6 * MINUTE): Run {
  const row = { of: "statefulset/shop/web", condition: "unscheduled", cause: null, unit: "pods" } as const;
  return {
    ...run,
    conditions: [{ ...row, amount, fromUs, untilUs: null, detail: "" }],
    metrics: [...run.metrics, measurement("podsReady", "cluster", 100)],
  };
}

function layout(
  name: string,
  runsByFailure: Record<string, readonly Run[]>,
  latencyMs = 4,
  objectives: readonly Objective[] = [],
): LayoutView {
  const cells = Object.entries(runsByFailure).map(([failure, given]) => {
    const runs = given.map((run) => changed(run, { failure }));
    const table = recoveryTable({ ...trialFacts(), runs, verdicts: [] }, "default");
    return {
      failure,
      result: inputOf(runs, objectives, { policies: ["default"], recovery: table ? [table] : [] }),
    };
  });
  return {
    name,
    question: "",
    sketch: EMPTY_SKETCH,
    latencies: [{ centre: "a", medianUs: 1_000 * latencyMs }],
    cells,
  };
}

function compared(...layouts: LayoutView[]) {
  const view = { layouts, replications: 1 };
  const answer = layoutsAnswer(view, judgeVerdicts([]));
  const details = { kind: "Layouts", answer, view } as const;
  const screen = { width: 80, folder: "out", files: ["report.html"] };
  return {
    text: answer.verdict.text,
    chosen: rankLayouts(view)
      .chosen.map(({ name }) => name)
      .sort(),
    report: () => layoutsReport(details, []),
    rows: () => layoutsReport(details, []).matrix.rows,
    comparison: layoutsComparison(details, []),
    lines: (showAll = false) => layoutLines(details, [], { ...screen, showAll }).map(plainText),
  };
}

describe("a failure that a layout does not survive", () => {
  const repaired = changed(recovers(360), { users: [{ stage: "repaired", fromUs: 0, toUs: 360 * SECOND }] });
  const shifted = changed(recovers(480), { users: [{ stage: "shifted", fromUs: 0, toUs: 480 * SECOND }] });
  const helped = { ...shifted, facts: { interventionsUs: [5 * MINUTE] } } as Run;

  it.each([
    ["a repair", [repaired], "until repair", "down"],
    ["a manual action", [helped], "8m (manual)", "degraded"],
    ["an earlier outage", [changed(recovers(0), { preShare: 0 })], "was down", "down"],
    ["a short run", [recovers(60, 1), NEVER], "unknown", "unknown"],
    ["lost data", [losing(recovers(), 2)], "1m", "degraded"],
    ["Pending pods", [pending(recovers(), 21)], "1m", "degraded"],
    ["missing traffic", [{ ...recovers(), backends: {} }], "no traffic", "unknown"],
  ])("is described with its reason: %s", (_, runs, cell, health) => {
    const { text, rows, comparison } = compared(layout("a", { link: runs }), layout("b", { link: runs }));
    expect(text).toMatch(/^No layout is/);
    expect(text).toMatch(/With a, .* under link\./);
    expect(text).toMatchSnapshot();
    expect(rows()[0]?.cells[0]).toMatchObject({ text: expect.stringContaining(cell), health });
    const shown = cellOf(comparison, "a", "failure:Under link");
    expect([shown.text, ...(shown.below ?? []).map((line) => `(${line.text})`)].join(" ")).toContain(cell);
  });

  it("is named beside met objectives, none of which covers it", () => {
    const objectives = [{ metric: "rpo", of: "statefulset/shop/db", atMost: 5 }];
    const layouts = ["a", "b"].map((name) => layout(name, { site: [losing(repaired, 0)] }, 4, objectives));
    const { headline, numbers } = compared(...layouts).report().verdict;
    expect(headline).toContain("meets every objective");
    expect(numbers[1]?.notes).toEqual(["a", "under site", expect.stringContaining("RTO")]);
  });

  it("is the slowest recovery of the report", () => {
    const slowest = (runs: Record<string, Run[]>) =>
      compared(layout("a", runs), layout("b", runs)).report().verdict.numbers[1];
    expect(slowest({ node: [recovers(67)] })).toMatchObject({ value: "1m 07s", notes: ["a", "node"] });
    expect(slowest({ node: [recovers(67)], link: [repaired], site: [repaired] })).toEqual({
      label: "Slowest recovery",
      value: "until repair",
      notes: ["a", "under link and site", "1m 07s where it recovers"],
    });
  });

  it("has its remark in the note of a cell that would cut it", () => {
    const slow = changed(recovers(710), { users: [{ stage: "shifted", fromUs: 0, toUs: 710 * SECOND }] });
    const runs = [{ ...slow, facts: helped.facts } as Run];
    const { rows } = compared(layout("a", { link: runs }), layout("b", { link: runs }));
    expect(rows()[0]?.cells[0]).toMatchObject({ text: "11m 50s", note: "manual" });
  });

  it("counts for more if requests never recover than if a second of data is lost", () => {
    const { text } = compared(
      layout("2-1-0", { a: [repaired], b: [recovers()] }, 3),
      layout("2-2-1", { a: [losing(recovers(), 1)], b: [recovers()] }, 18),
    );
    expect(text).toMatch(/^Choose 2-2-1: .* Avoid 2-1-0: under a, .*repair/);
  });
});

describe("layouts with objectives", () => {
  /** Its objective is an RTO of 4m, unless another is given. */
  function priced(
    name: string,
    pricePerHour: number,
    run: Run,
    objective = RTO,
    currency = "EUR",
  ): LayoutView {
    return {
      ...layout(name, { zone: [run] }, 4, [objective]),
      sketch: { ...EMPTY_SKETCH, pricePerHour, currency },
    };
  }
  const [cheap, dear] = [priced("cheap", 1, losing(recovers(200), 5)), priced("dear", 3, recovers(30))];

  it("are decided by the price among those that meet them", () => {
    expect(compared(dear, priced("slow", 0.5, recovers(300)), cheap).text).toMatch(
      /^Choose cheap: it meets every objective, with the lowest price, for €730 a month\. Avoid slow: under zone, it misses/,
    );
  });

  it("have the same columns whichever of them passes", () => {
    const titles = (...layouts: LayoutView[]) =>
      compared(...layouts).comparison.table?.columns.flatMap(({ title, isDetail }) =>
        isDetail ? [] : title,
      );
    expect(titles(dear, cheap)).toEqual(
      expect.arrayContaining(["Nodes", "Price a month", "Under zone", "Objectives"]),
    );
    expect(titles(priced("dear", 3, NEVER), cheap)).toEqual(titles(dear, cheap));
  });

  it("are avoided for the failure that misses an objective, and not for a worse one without", () => {
    const objectives = [{ ...RTO, metric: "rpo", of: "*", atMost: 1 }];
    const lossy = layout("lossy", { zone: [losing(recovers(), 5)], node: [recovers()] }, 4, objectives);
    const harmed = { ...lossy, cells: [...lossy.cells.slice(0, 1), ...layout("", { node: [NEVER] }).cells] };
    const safe = layout(
      "safe",
      { zone: [losing(recovers(), 0)], node: [losing(recovers(), 0)] },
      4,
      objectives,
    );
    expect(compared(harmed, safe).text).toContain("Avoid lossy: under zone,");
  });

  it("name the nearest if none meets them, whatever its price", () => {
    expect(compared(priced("far", 1, recovers(900)), priced("near", 3, recovers(300))).text).toMatch(
      /^No layout meets every objective; near comes nearest\./,
    );
  });

  it("are not won by leaving out the objectives, or a failure that they cover", () => {
    const tested = { ...dear, cells: layout("", { zone: [recovers()], site: [recovers()] }, 4, [RTO]).cells };
    const { chosen, text } = compared(cheap, tested);
    expect(chosen).toEqual(["dear"]);
    expect(text).toMatchSnapshot();
    const free = { ...cheap, name: "free", cells: layout("", { zone: [recovers(10)] }).cells };
    expect(compared(free, dear, cheap).chosen).toEqual(["cheap"]);
  });

  it("are not called missed if the run ended before the time that they allow", () => {
    const early = (name: string) =>
      priced(name, 1, runOf(0, [{ name: "web", seconds: 20, isLasting: true }]));
    const { text, lines, rows } = compared(early("a"), early("b"));
    expect(rows()[0]?.cells[0]).toMatchObject({ text: "unknown", note: "after 20s" });
    expect(text).toContain("--horizon");
    expect(text).toMatchSnapshot();
    expect(lines().join()).not.toContain("✕");
    const withDecided = compared(early("a"), dear);
    expect(withDecided.chosen).toEqual(["dear"]);
    expect(withDecided.text).toMatchSnapshot();
  });

  it("mark the figure that misses one", () => {
    const rpo = { metric: "rpo", of: "*", atMost: 0 };
    const { text, comparison } = compared(
      priced("a", 1, losing(recovers(), 5), rpo),
      priced("b", 2, losing(recovers(), 0), rpo),
    );
    expect(text).toContain("Avoid a: under zone, it misses its RPO objective.");
    expect(cellOf(comparison, "a", "failure:Under zone")).toEqual({
      text: "1m",
      isMiss: false,
      below: [{ text: "db RPO 5s", isMiss: true }],
    });
  });

  it.each([
    ["leaves a quarter of its pods Pending after the failure", priced("other", 1, pending(recovers(), 25))],
    ["leaves a pod Pending even without a failure", priced("other", 1, pending(recovers(), 1, 0))],
    ["has no known outcome", priced("other", 1, losing(NEVER, 0), { metric: "rpo", of: "*", atMost: 1 })],
    ["has a price in another currency", priced("other", 1, recovers(200), RTO, "USD")],
  ])("do not choose a cheaper one that %s", (_, other) => {
    expect(compared(other, dear).chosen).toEqual(["dear"]);
  });
});

describe("the ranking of layouts", () => {
  it("covers only the failures that all of them have, and names the others", () => {
    const bank = layout("bank", { zone: [recovers()], region: [NEVER] });
    const other = layout("other", { zone: [recovers()], node: [recovers()], rack: [recovers()] });
    const { chosen, text } = compared(bank, other);
    expect(chosen).toEqual(["bank", "other"]);
    expect(text).toMatch(/1 of 1 .*region, node and rack/);
    expect(text).toMatchSnapshot();
  });

  it("is left out if they have no failure in common", () => {
    const { text, chosen } = compared(layout("a", { x: [recovers()] }), layout("b", { y: [NEVER] }, 35));
    expect(text).toMatchSnapshot();
    expect(chosen).toEqual([]);
  });

  it("leaves out a layout without a finished run of a shared failure", () => {
    const { text, rows } = compared(layout("a", { x: [] }), layout("b", { x: [recovers()] }));
    expect(text).toMatchSnapshot();
    expect(rows()[1]).toMatchObject({ name: "a", note: "not ranked" });
  });

  /** It survives `zone`, and does not recover from `region`, where it loses `rpo` seconds of writes. */
  const lossy = (name: string, latencyMs: number, rpo: number, seconds = 60): LayoutView =>
    layout(name, { zone: [recovers(seconds)], region: [losing(NEVER, rpo)] }, latencyMs);

  it("prefers the least data loss, and names the faster alternative with its price", () => {
    const { chosen, text } = compared(lossy("near", 4, 1), lossy("far", 35, 0));
    expect(chosen).toEqual(["far"]);
    expect(text).toMatch(/near: .* 4ms .* 35ms/);
    expect(text).toMatchSnapshot();
  });

  it("is not decided by a difference that is only noise", () => {
    const [a, b] = [lossy("a", 35, 1, 66), lossy("b", 34, 1.01, 65)];
    expect(compared(a, b, lossy("slow", 35, 1, 300)).chosen).toEqual(["a", "b"]);
    expect(compared(a, b).text).not.toContain("Choose");
  });
});

describe("layouts whose failures have rates", () => {
  /** The failure happens once a year, and costs this many minutes. */
  function rated(failure: string, run: Run, minutes: number, certainty: Certainty = "settled") {
    const services = [{ of: "service/shop/web", downtimeUs: minutes * MINUTE, certainty, failingAnyway: 0 }];
    const failureCost = { failure, targets: 1, timesPerYear: 1, inEffect: 0, leftOut: [], services };
    return { [failure]: [{ ...run, failureCost }] };
  }
  const steady = layout("steady", { ...rated("node", recovers(), 5), ...rated("zone", NEVER, 10) });
  const shaky = layout("shaky", { ...rated("node", recovers(), 60), ...rated("zone", recovers(), 1) });

  it("are ranked by their expected availability, even against the number of survived failures", () => {
    const { text, comparison } = compared(shaky, steady);
    expect(text).toMatch(
      /^Choose steady: .* with the best expected availability, 99\.9971 % \(15m a year\)\./,
    );
    expect(["steady", "shaky"].map((name) => cellOf(comparison, name, "downtime").text)).toEqual([
      "15m",
      "1h 01m",
    ]);
  });

  it("do not win by omitting the rates of a failure that they do not survive", () => {
    const { chosen, text } = compared(
      shaky,
      layout("silent", { ...rated("node", recovers(), 5), zone: [NEVER] }),
    );
    expect(chosen).toEqual(["shaky"]);
    expect(text).toMatchSnapshot();
  });

  it("do not win by omitting a failure, unless their topology cannot have it", () => {
    const layouts = [layout("short", rated("node", recovers(), 10)), steady];
    const { text } = compared(...layouts);
    expect(text).toMatch(/^Choose steady: .*\(5m a year\).*\(15m a year\)/);
    expect(text).toMatchSnapshot();
    const { chosen } = rankLayouts({ layouts, replications: 1, isExhaustive: true });
    expect(chosen.map(({ name }) => name)).toEqual(["short"]);
  });

  it("do not win with a downtime that is only a lower bound", () => {
    const stuck = layout("stuck", {
      ...rated("node", recovers(), 1),
      ...rated("zone", NEVER, 1, "lowerBound"),
    });
    expect(compared(stuck, steady).chosen).toEqual(["steady"]);
  });
});

describe("the table of layouts", () => {
  it("shows the worst run, with the RPO as a duration", () => {
    const runs = [losing(recovers(30), 2), losing(recovers(90, 1), 1)];
    const { lines } = compared(layout("a", { zone: runs }), layout("b", { zone: [NEVER] }));
    expect(lines().join("\n")).toMatch(/^a ✓ +0 +1m 30s .*\n +db RPO 2s$/m);
  });

  it("has the failure that the verdict names, and counts only recoveries without help", () => {
    const shifted = changed(recovers(480), { users: [{ stage: "shifted", fromUs: 0, toUs: 480 * SECOND }] });
    const helped = { ...shifted, facts: { interventionsUs: [5 * MINUTE] } } as Run;
    const repaired = changed(recovers(360), {
      users: [{ stage: "repaired", fromUs: 0, toUs: 360 * SECOND }],
    });
    const { text, lines, rows } = compared(
      layout("spread", { site: [helped], centre: [recovers()] }),
      layout("in-town", { site: [repaired], centre: [recovers()] }),
      layout("in-one", { site: [repaired], centre: [repaired] }),
    );
    expect(text).toContain("Avoid in-town: under site,");
    expect(lines().join("\n")).toMatch(/^in-town +0 +until repair +1m /m);
    expect(JSON.stringify(rows()[1])).toContain("recovers by itself from 1 of 2");
  });

  it("fits one screen with the best layouts, and counts the others", () => {
    const failures = (run: Run) =>
      Object.fromEntries([...Array(12).keys()].map((n) => [`failure-${n}`, [run]]));
    const failing = layout("", failures(NEVER));
    const others = Array.from({ length: 44 }, (_, index) => ({ ...failing, name: `layout-${index}` }));
    const layouts = [...others, layout("layout-44", failures(recovers()))];
    const { lines } = compared(...layouts);
    expect(lines()).toHaveLength(30);
    expect(lines().filter((line) => line.length > 80)).toEqual([]);
    expect(lines().join("\n")).toMatch(/^layout-44 .*^… and \d+ more layouts /ms);
    expect(lines(true).join("\n")).toMatch(/^layout-28 .*^failure-11 /ms);
  });
});

it("gives each layout its own worst of the failures that share a column", () => {
  const withTimes = (name: string, ...seconds: number[]) =>
    layout(name, Object.fromEntries(seconds.map((time, index) => [`f${index}`, [recovers(time)]])));
  const { comparison, lines } = compared(
    withTimes("a", 10, 20, 90, 30, 40),
    withTimes("b", 10, 20, 30, 40, 50),
  );
  expect(["a", "b"].map((name) => cellOf(comparison, name, "failure:Other failures").text)).toEqual([
    "1m 30s",
    "50s",
  ]);
  const failureRows = lines(true).flatMap((line) => /^f\d/.exec(line) ?? []);
  expect(failureRows.sort()).toEqual(["f2", "f3", "f4"]);
});

it("names the two largest losses of data in a cell, and all of them with --details", () => {
  const run = recovers();
  const losses = ["orders", "documents", "sessions"].map((store, index) =>
    measurement("rpo", `statefulset/shop/${store}`, 10 * (index + 1)),
  );
  const lossy = (name: string) => layout(name, { city: [{ ...run, metrics: [...run.metrics, ...losses] }] });
  const { comparison, lines } = compared(lossy("a"), lossy("b"));
  expect(cellOf(comparison, "a", "failure:Under city").below?.map(({ text }) => text)).toEqual([
    "sessions RPO 30s",
    "documents RPO 20s",
  ]);
  expect(lines(true).join()).toContain("orders RPO 10s");
});

it("names a called Service that fails for long in the best layout", () => {
  const plain = layout("plain", { lost: [recovers(30)] });
  const calleeOutages = [
    {
      failure: "lost",
      of: "service/shop/mail",
      neededBy: "service/shop/web",
      seconds: 400,
      isOngoing: false,
    },
  ];
  const cells = plain.cells.map((cell) => {
    const recovery = (cell.result.recovery ?? []).map((table) => ({
      ...table,
      failures: table.failures.map((outcome) => ({ ...outcome, calleeOutages })),
    }));
    return { ...cell, result: { ...cell.result, recovery } };
  });
  const screenWith = (seconds: number) =>
    compared({ ...plain, cells }, layout("other", { lost: [recovers(seconds)] }))
      .lines()
      .join(" ");
  expect(screenWith(600)).toMatch(/plain: .*shop\/mail .* 6m 40s/);
  expect(screenWith(1)).not.toContain("shop/mail");
});
