import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { readFile } from "../../../tools/validation/etcd/files.ts";
import { compareCases, readCases } from "../../../tools/validation/etcd/main.ts";
import type { FileReport } from "../../../tools/validation/etcd/report.ts";
import { markdownOf, missed, tableOf } from "../../../tools/validation/etcd/report.ts";

const FOLDER = "tools/recordings/etcd-3.5";

let folder = "";
beforeAll(() => {
  folder = mkdtempSync(join(tmpdir(), "seatrial-etcd-"));
});
afterAll(() => rmSync(folder, { recursive: true, force: true }));

type Data = Record<string, unknown>;

function recorded(name: string): Data {
  return JSON.parse(readFileSync(join(FOLDER, `${name}.json`), "utf8")) as Data;
}

async function compared(data: Data, trials: number): Promise<FileReport> {
  const file = join(folder, "case.json");
  writeFileSync(file, JSON.stringify(data));
  const { cases, errors } = readCases([file]);
  expect(errors).toEqual([]);
  const [report] = await compareCases(cases, { trials, workers: 0 });
  if (report === undefined) throw new Error("nothing was compared");
  return report;
}

function missedNames(report: FileReport): string[] {
  return report.judgements.filter(({ checks }) => checks.some(({ pass }) => !pass)).map(({ name }) => name);
}

const GROUP = {
  etcd: "3.5.30",
  members: [
    { name: "m1", dc: "P" },
    { name: "m2", dc: "M" },
    { name: "m3", dc: "R" },
  ],
  one_way_ms: { PM: 1, PR: 15, MR: 15, intra: 0 },
  heartbeat_ms: 100,
  election_ms: 1000,
};

const ISOLATED = {
  ...GROUP,
  case: "leader-isolated",
  hold_ms: 4000,
  attempt_timeout_ms: 200,
  trials: [{ first_ok_ms: { "M->m2": 1300 }, first_ok_any_ms: 1300, lin_reads_ok_during_cut: 0 }],
};

function linksOf(direction: string): unknown {
  const content = readFile(JSON.stringify({ ...ISOLATED, direction }));
  if (content.type !== "case") throw new Error("no case");
  const { links } = content.measured.plan as { links: { from: number; to: number }[] };
  return links.map(({ from, to }) => `m${from + 1}>m${to + 1}`);
}

describe("reading an etcd recording", () => {
  it("finds which links are down, in one or both directions", () => {
    expect(linksOf("both")).toEqual(["m1>m2", "m1>m3", "m2>m1", "m3>m1"]);
    expect(linksOf("out")).toEqual(["m1>m2", "m1>m3"]);
    expect(linksOf("followers to leader")).toEqual(["m2>m1", "m3>m1"]);
    expect(linksOf("in")).toEqual(["m2>m1", "m3>m1"]);
    expect(linksOf("m1->m3")).toEqual(["m1>m3"]);
    expect(linksOf("R->P")).toEqual(["m3>m1"]);
  });

  it("finds the links that each one-way black hole drops, given a member, several members, a centre or all others", () => {
    const trial = {
      clients: { "M->m2": { ok: 9, failed: 0, first_ok_ms: 20 } },
      leaders: 0,
      preVoteRounds: 0,
    };
    const variants = [{ from: "m1", to: ["m2", "m3"] }, { to: "m1" }, { from: "R", to: "P" }];
    const file = {
      ...GROUP,
      case: "one-way-black-hole",
      hold_ms: 3000,
      attempt_timeout_ms: 200,
      variants: variants.map((variant) => ({ ...variant, trials: [trial] })),
    };
    const content = readFile(JSON.stringify(file));
    if (content.type !== "case") throw new Error("no case");
    const plan = content.measured.plan as { variants: { links: { from: number; to: number }[] }[] };
    expect(plan.variants.map(({ links }) => links.map(({ from, to }) => `m${from + 1}>m${to + 1}`))).toEqual([
      ["m1>m2", "m1>m3"],
      ["m2>m1", "m3>m1"],
      ["m3>m1"],
    ]);
    expect(() => readFile(JSON.stringify({ ...file, variants: [{ trials: [trial] }] }))).toThrow(
      "expected a member in from or to",
    );
  });

  it("applies the members' flags, which decide whether a lagging follower gets a snapshot", async () => {
    const run = { entries_behind: 60, bulk_ms: 0, api_up_ms: 400, caught_up_ms: 400, by_snapshot: true };
    const file = {
      ...GROUP,
      case: "follower-restart-catch-up",
      follower: "m3",
      value_bytes: 100,
      runs: [run],
    };
    const snapshotFractionOf = async (options: readonly string[]): Promise<number | undefined> => {
      const report = await compared({ ...file, options }, 1);
      return report.judgements.find(({ name }) => name.endsWith("by snapshot"))?.simulated.mean;
    };
    const kept = "--experimental-snapshot-catchup-entries=10";
    expect(await snapshotFractionOf(["--snapshot-count=20", kept])).toBe(1);
    expect(await snapshotFractionOf(["--snapshot-count=20"])).toBe(0);
  });

  it("takes the case from the contents, and distinguishes a file that is not about etcd from an unknown case", () => {
    expect(readFile('{"case": "disk-fdatasync", "raw_ms": [1]}')).toEqual({
      type: "other",
      about: "disk-fdatasync",
    });
    expect(readFile(JSON.stringify({ ...GROUP, case: "clock-jump" }))).toEqual({
      type: "unknown",
      about: "clock-jump",
    });
  });

  it("ignores unknown fields", () => {
    expect(readFile(JSON.stringify({ ...ISOLATED, weather: "fine" })).type).toBe("case");
  });

  it("reports every invalid field with its path", () => {
    const broken = {
      ...ISOLATED,
      members: [{ name: "m1" }, { name: "m2", dc: "M" }],
      heartbeat_ms: "100",
      hold_ms: -1,
      direction: "sideways",
      trials: [{ first_ok_ms: { "M->m9": 1 } }],
    };
    let message = "";
    try {
      readFile(JSON.stringify(broken));
    } catch (error) {
      message = String(error);
    }
    for (const place of [
      "members[0].dc: expected a string, got nothing",
      'heartbeat_ms: expected a number, got "100"',
      "hold_ms: expected a number above 0, got -1",
      'direction: expected "both"',
      "trials[0].first_ok_ms: expected clients like",
    ]) {
      expect(message).toContain(place);
    }
  });

  it("names the file if it is not JSON or not an object", () => {
    const file = join(folder, "broken.json");
    writeFileSync(file, "{");
    expect(readCases([file]).errors.join()).toMatch(/broken\.json: expected JSON/);
    writeFileSync(file, "[1]");
    expect(readCases([file]).errors.join()).toContain("the file: expected an object, got [1]");
    expect(readCases([join(folder, "none.json")]).errors.join()).toContain("no such file");
  });
});

// CI runs `npm run validate:etcd` on the unchanged recordings.
describe("comparison with a real etcd", () => {
  it("detects a different election timeout", async () => {
    const report = await compared({ ...recorded("leader-kill-a-hb100-el1000"), election_ms: 1500 }, 75);
    expect(missedNames(report)).toContain("first pre-candidate");
    expect(report.simulatedTrials).toBe(75);
  }, 60_000);

  it("detects a different network latency", async () => {
    const report = await compared(
      { ...recorded("latency-a-leader-m1"), rtt_ms: undefined, one_way_ms: { PM: 4, PR: 15, MR: 15 } },
      120,
    );
    expect(missedNames(report)).toContain("M->m1 lin");
  }, 60_000);

  it("detects a violated invariant", async () => {
    const data = recorded("leader-isolated-a");
    const trials = (data.trials as Data[]).slice(0, 3);
    const report = await compared(
      { ...data, trials: [{ ...trials[0], lin_reads_ok_during_cut: 1 }, ...trials.slice(1)] },
      3,
    );
    expect(missedNames(report)).toContain("linearizable reads at the old leader");
    expect(missed(report)).toBeGreaterThan(0);
    expect(tableOf(report)).toContain("no linearizable read at an isolated leader: violated by 1 value");
    expect(markdownOf(report)).toContain("| MISSED | linearizable reads at the old leader |");
  }, 60_000);

  it("gives the same report twice", async () => {
    expect(await compared(ISOLATED, 5)).toEqual(await compared(ISOLATED, 5));
  }, 60_000);
});
