/** Tests the order in which a command with redirected output says what it knows, and what Ctrl-C leaves of it. */
import { join } from "node:path";
import { parse } from "csv-parse/sync";
import { afterAll, describe, expect, it } from "vitest";
import { main } from "../../../src/app/cli/program.ts";
import { UNSEARCHED_NOTE } from "../../../src/report/data/service-states.ts";
import { limitSamples } from "../../assessment/challenge/few-samples.ts";
import { HOST, rto, specOf, spread, textOf, ZONE } from "../../assessment/challenge/support.ts";
import { app } from "../../outages/company.ts";
import { LUCKY } from "../../work/jobs.ts";
import { Workspace } from "./harness.ts";

const workspace = new Workspace();
afterAll(() => workspace.remove());
limitSamples(10, { afterHistory: 10 });

const WEB = "deployment/default/web";
const LOSS = { name: "loss", kind: "power", scope: { centre: "a" }, at: "70s" };
const IN_A = { under: { centre: "a" } };

function write(name: string, objects: readonly object[], more: object = {}, workload: object = {}): string {
  const fields = {
    replications: 1,
    warmUp: "1m",
    horizon: "9m",
    failures: [LOSS],
    objectives: [rto(WEB, IN_A)],
    ...more,
  };
  const spec = specOf(objects, fields, workload, { a: 2, b: 1 });
  return join(workspace.folder, workspace.write(`${name}.yaml`, textOf(spec).replace("shop", name)));
}

const SPREAD = app("web", 2, {
  pod: spread("web", ZONE, "DoNotSchedule", { matchLabelKeys: ["pod-template-hash"] }),
});
const safe = write("safe", SPREAD);
const risky = write(
  "risky",
  app("web", 2, { pod: spread("web", HOST, "ScheduleAnyway") }),
  {},
  { placement: [{ of: WEB, nodes: ["a-w-0", "b-w-0"] }] },
);

/** Returns the lines of both streams and the progress, in their order. Ctrl-C follows the first that matches `stopsAt`. */
async function eventsOf(args: readonly string[], out: string, stopsAt?: RegExp): Promise<string> {
  const events: string[] = [];
  const others = process.listeners("SIGINT");
  const record = (stream: string) => (text: string) => {
    const line = `${stream}: ${text}`;
    if (stopsAt?.test(line) && !events.some((event) => stopsAt.test(event)))
      process.listeners("SIGINT").find((listener) => !others.includes(listener))?.("SIGINT");
    events.push(line);
  };
  const terminal = { out: record("out"), err: record("err"), status: record("progress"), width: 80 };
  await main([...args, "--workers=0", "--out", join(workspace.folder, out)], {
    ...terminal,
    quietMs: 0,
    styled: () => record("out")("the result"),
  });
  return events.join("\n");
}

it("gives the result so far before the challenge ends, and the verdict before the side questions", async () => {
  const events = await eventsOf(["run", risky, "--try-fixes"], "order");
  const order = events.match(/^err: .*|other placements(?=, \d)|^out: .*/gm) ?? [];
  expect([...new Set(order)]).toEqual([
    expect.stringMatching(/^err: So far.* Still trying other placements and fixes\.$/),
    "other placements",
    expect.stringMatching(/^err: Verdict \(WARN\): .* Still working on fixes\.$/),
    "out: the result",
  ]);
  expect(events).not.toContain("PASS");
});

it.each([
  ["a comparison of policies", ["compare", safe, "--policy", "default", "--policy", "BestFit"]],
  ["a comparison of layouts", ["compare", safe, risky]],
])("gives it once in %s", async (name, args) => {
  const events = await eventsOf(args, name);
  expect(events).toMatch(/^err: So far.*Still trying other placements[\s\S]*^progress: .*other placements/m);
  expect(events.match(/^err: /gm)).toHaveLength(1);
});

it.each([["--no-challenge"], ["--shard=1/1"], ["--quiet"]])("does not give it with %s", async (flag) => {
  expect(await eventsOf(["run", safe, flag], flag)).not.toContain("err: ");
});

it("does not give it if the runs have missed the only objective, which leaves nothing to try", async () => {
  const file = write("missed", SPREAD, { objectives: [rto(WEB, { ...IN_A, atMost: "1s" })] });
  expect(await eventsOf(["run", file], "missed")).not.toContain("err: ");
});

describe("a FAIL on another placement", () => {
  const lucky = join(workspace.folder, workspace.write("lucky.yaml", textOf(LUCKY)));
  const args = ["run", lucky, "--each-failure", "--replications=1"];
  const atRiskCells = (out: string): string[] => {
    const rows = parse(workspace.read(`${out}/recovery.csv`), { columns: true }) as Record<string, string>[];
    return [...new Set(rows.map(({ atRisk = "absent" }) => atRisk))];
  };

  it("is stated after the rows of the failures, and before the challenge ends", async () => {
    const events = await eventsOf(args, "stated");
    const rows = events.match(/^err: So far, .*: RTO of web .*/gm);
    expect(rows?.filter((row) => /centre . lost.*; met/.test(row))).toHaveLength(3);
    expect(rows?.find((row) => row.includes("site city"))).toContain("until repair; not covered");
    const order = events.match(/^err: (So far:|Verdict \(FAIL\))|other placements, \d+ runs done|^out/gm);
    expect(order).toEqual([
      "err: So far:",
      "err: Verdict (FAIL)",
      expect.stringContaining("runs done"),
      "out",
    ]);
    expect(atRiskCells("stated")).toEqual([""]);
  });

  it("stands if Ctrl-C follows it", async () => {
    expect(await eventsOf(args, "interrupted", /Verdict \(FAIL\)/)).toContain(
      "before finishing other placements;",
    );
    expect(workspace.read("interrupted/recovery.csv")).toContain(",missed,");
    // The page's script has the note too, so only the report's data counts.
    const [, data] = /id="report">(.*?)<\/script>/s.exec(workspace.read("interrupted/report.html")) ?? [];
    expect(data).toContain(UNSEARCHED_NOTE);
  });

  it("is followed by the histories with --fail-on-risk", async () => {
    await eventsOf([...args, "--fail-on-risk"], "searched");
    expect(atRiskCells("searched")).toContain("false");
  });
});

it("keeps the risks if the search for their fixes is stopped", async () => {
  const whole = await eventsOf(["run", risky], "untested");
  const runs = [...whole.matchAll(/other placements, (\d+) runs? done/g)].at(-1)?.[1];
  const stopsAt = new RegExp(`other placements, ${runs} runs? done`);
  expect(await eventsOf(["run", risky, "--try-fixes"], "stopped", stopsAt)).toContain(
    "before finishing fixes;",
  );
  expect(workspace.list("stopped/risks")).toEqual(workspace.list("untested/risks"));
});

it("says what Ctrl-C has left out", async () => {
  expect(await eventsOf(["run", risky, "--margins"], "early", /So far/)).toMatch(
    /^err: Stopped .*, before finishing other placements and margins;/m,
  );
  expect(await eventsOf(["run", risky, "--margins"], "late", /: margins/)).toMatch(
    /^err: Stopped .*, before finishing margins;/m,
  );
  expect(JSON.parse(workspace.read("late/manifest.json"))).toMatchObject({ complete: false });
});

it("measures early repairs after the verdict, with the same files as within the runs", async () => {
  const { at: _, ...failure } = LOSS;
  const rates = { timeToFailure: "1y", timeToRepair: { exponential: { mean: "10m" } } };
  const file = write("rated", SPREAD, { failures: [{ ...failure, ...rates }] });
  const args = ["run", file, "--each-failure", "--no-challenge"];
  expect(await eventsOf(args, "later")).toMatch(
    /^err: Verdict.*yearly downtime\.\nprogress: rated: yearly downtime$/m,
  );
  await eventsOf([...args, "--quiet"], "within");
  expect(workspace.allTexts("later")).toEqual(workspace.allTexts("within"));
});
