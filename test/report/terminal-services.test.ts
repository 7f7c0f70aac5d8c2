/** The table of services in the terminal, and the headline above it. */
import { describe, expect, it } from "vitest";
import { measurement } from "../../src/base/metrics/metric-table.ts";
import { widestOf } from "../../src/base/text-width.ts";
import type { CellState } from "../../src/report/data/service-states.ts";
import type { ServiceCell, ServiceTable } from "../../src/report/data/service-table.ts";
import { triedText } from "../../src/report/state-text.ts";
import { summaryOf } from "../../src/report/summary/summary.ts";
import { FIRST_SCREEN_LINES } from "../../src/report/terminal/screen.ts";
import { allServiceLines, serviceSection } from "../../src/report/terminal/service-table.ts";
import { plainText } from "../../src/report/terminal/styles.ts";
import type { Objective } from "../../src/scenario/objectives.ts";
import { trialFacts } from "../hand-made.ts";
import { inputOf, runOf, screenOf } from "./hand-made-runs.ts";

const rto = (of: string, atMost: number): Objective => ({ metric: "rto", of, atMost });

function answerOf(
  seconds: Record<string, number>,
  objectives: readonly Objective[],
  entries: readonly string[],
) {
  const run = runOf(
    0,
    Object.entries(seconds).map(([name, outage]) => ({ name, seconds: outage })),
  );
  const metrics = [...run.metrics, measurement("rpo", "statefulset/shop/pg", 0)];
  const entryServices = entries.map((name) => `service/shop/${name}`);
  const input = inputOf([{ ...run, metrics }], objectives, { trialFacts: trialFacts({ entryServices }) });
  const summary = summaryOf(input);
  const screen = screenOf(summary, input);
  const rowNames = screen.flatMap((line) => /^shop\/(\S+) +(?:R[TP]O|none) /.exec(line)?.[1] ?? []);
  return { summary, screen, rowNames };
}

describe("the headline", () => {
  it("is about a Service that users call, although an internal one is down for longer", () => {
    const { summary, rowNames } = answerOf({ sync: 900, web: 360 }, [rto("*", 120)], ["web"]);
    expect(summary.verdict.headline).toMatch(/shop\/web is 6m/);
    expect(summary.objectives[0]).toMatchObject({ reached: "15m", worst: { of: "statefulset/shop/sync" } });
    expect(rowNames).toEqual(["web", "sync", "pg"]);
  });

  it("takes the objective of such a Service before an earlier one", () => {
    const objectives = [rto("statefulset/shop/sync", 120), rto("statefulset/shop/web", 120)];
    expect(answerOf({ sync: 900, web: 360 }, objectives, ["web"]).summary.verdict.headline).toContain(
      "shop/web",
    );
  });

  it("names the internal Service if only that misses", () => {
    const { summary } = answerOf({ sync: 900, web: 60 }, [rto("*", 120)], ["web"]);
    expect(summary.verdict).toMatchObject({ status: "fail", headline: expect.stringContaining("shop/sync") });
  });

  it("names the most important of equally slow Services", () => {
    const { summary } = answerOf({ admin: 360, web: 360 }, [rto("*", 120)], ["web", "admin"]);
    expect(summary.verdict.headline).toContain("shop/web");
  });

  it("of a PASS shows the objective with the least margin", () => {
    const objectives = [rto("statefulset/shop/invoices", 14_400), rto("statefulset/shop/web", 120)];
    const { summary } = answerOf({ invoices: 360, web: 111 }, objectives, ["invoices", "web"]);
    expect(summary.verdict.status).toBe("pass");
    expect(summary.opening.sentences[1]).toMatch(/shop\/web is 1m 51s/);
  });
});

describe("the rows", () => {
  const many = (prefix: string, seconds: number): Record<string, number> =>
    Object.fromEntries(Array.from({ length: 30 }, (_, index) => [`${prefix}${index}`, seconds + index]));

  it("keep the first Service that users call and the store, however many others miss", () => {
    const { screen, rowNames } = answerOf({ web: 50, ...many("app", 300) }, [rto("*", 120)], ["web"]);
    expect([rowNames[0], rowNames.at(-1)]).toEqual(["web", "pg"]);
    expect(screen.join(" ")).toContain(`${32 - rowNames.length} missed (app0, app1, app10 and`);
    expect(screen.length).toBeLessThanOrEqual(FIRST_SCREEN_LINES);
  });

  it("leave internal Services without an objective to a sentence that names the slowest", () => {
    const objectives = [rto("statefulset/shop/web", 120)];
    const { screen, rowNames } = answerOf({ web: 50, ...many("job", 10) }, objectives, ["web"]);
    // The WARN is about the slowest, so that has a row.
    expect(rowNames).toEqual(["web", "job29", "pg"]);
    expect(screen.join(" ")).toMatch(/29 without an objective \(job28: 38s\)/);
  });
});

describe("a table that is too wide", () => {
  const TITLES = ["Node lost", "Link down", "Zone lost", "Zone cut off", "Region lost", "Damaged data"];

  /** Only the column `missed` misses its objective. */
  function tableOf(names: readonly string[], columnCount: number, missed: number): ServiceTable {
    const columns = TITLES.slice(0, columnCount);
    const cellOf = (column: number): ServiceCell => {
      const state: CellState = column === missed ? "missed" : "met";
      const text = column === missed ? "until repair" : "11m 30s";
      const rank = column === missed ? 0 : 1 + column;
      return { text, state, rank, objective: "15m", harm: "limited" } as ServiceCell;
    };
    return {
      columns,
      uncoveredColumns: [],
      opening: { row: 0, column: missed },
      rows: names.map((name) => ({
        of: `service/${name}`,
        name,
        metric: "rto",
        kind: "service",
        isEntry: true,
        objectives: ["15m"],
        cells: columns.map((_, column) => cellOf(column)),
      })),
    };
  }

  function linesOf(table: ServiceTable): string[] {
    const lines = (serviceSection(table, { required: [], optional: [] }, 80).at(-1)?.lines ?? []).map(
      plainText,
    );
    expect(widestOf(lines)).toBeLessThanOrEqual(80);
    return lines;
  }

  it("loses the namespaces, unless two names would then look alike", () => {
    const names = ["customers-production/shop", "customers-production/api", "partners-production-eu/api"];
    const long = "seichi-minecraft-production/bungeecord-proxy-gateway";
    const shown = linesOf(tableOf([...names, long], 3, 2)).map((line) => line.split(" ")[0]);
    expect(shown).toEqual(expect.arrayContaining(["shop", names[1], names[2], "bungeecord-proxy-gateway"]));
  });

  it("keeps the missed column, names those that have no room, and shows all with --details", () => {
    const table = tableOf(["shop/a-very-long-name-of-a-single-service"], 6, 5);
    const text = linesOf(table).join("\n");
    expect(text).toMatch(/a-very-long-name-of-a-single-service .* until repair ✕$/m);
    expect(text.replace(/\s+/g, " ")).toContain('"Region lost" (met)');
    const all = allServiceLines(table, 80).map(plainText);
    expect(all.join().match(/11m 30s/g)).toHaveLength(5);
    expect(widestOf(all)).toBeLessThanOrEqual(80);
  });

  it("says beside a miss why another row is at risk", () => {
    const table = tableOf(["shop/api"], 1, 0);
    const cell = {
      text: "52s",
      state: "atRisk",
      rank: 1,
      note: "this assumes that web does not need api",
    } as ServiceCell;
    const webs = table.rows.map((row) => ({
      ...row,
      of: "service/shop/web",
      name: "shop/web",
      cells: [cell],
    }));
    const textOf = (shown: ServiceTable) => linesOf(shown).join(" ");
    expect(textOf({ ...table, rows: [...table.rows, ...webs] })).toContain(`web is at risk: ${cell.note}.`);
    // A WARN gives the reason in its headline.
    expect(textOf({ ...table, rows: webs })).not.toContain(cell.note);
  });

  it("cuts a name last", () => {
    const name = `${"a".repeat(31)}-${"b".repeat(31)}`;
    expect(linesOf(tableOf([`shop/${name}`], 2, 1)).join("\n")).toMatch(/^a+…b+ +RTO 15m +until repair ✕$/m);
  });
});

it("says only what the challenge has tried", () => {
  expect(triedText({ samples: 0 })).toBe("");
  expect(triedText({ samples: 100 })).not.toContain("after");
  expect(triedText({ samples: 280, histories: ["rollout", "nodeLoss", "centreLoss"] })).toMatch(
    /after rollouts and failures\.$/,
  );
  expect(triedText({ samples: 280, histories: ["upgrade"] })).toMatch(/after upgrades\.$/);
});
