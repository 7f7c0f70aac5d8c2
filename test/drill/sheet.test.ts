/** Reads, compares and judges filled-in sheets against a hand-made run. */
import { describe, expect, it } from "vitest";
import { SECOND } from "../../src/base/units/time.ts";
import { compareStages, differences } from "../../src/drill/compare.ts";
import { readSheet, sheetObservations } from "../../src/drill/measured.ts";
import { judgeDrill, measuredVerdicts, objectivesOf, totalsOf } from "../../src/drill/objectives.ts";
import type { Stage } from "../../src/drill/stages.ts";
import { formatProblem, Problems } from "../../src/kube/read/problems.ts";
import { NO_FILES, withTexts } from "../../src/kube/read/texts.ts";
import { unboundedWritesSentences } from "../../src/report/drill/comparison.ts";

const STAGES: Stage[] = [
  { id: "decide", kind: "decision", of: "dr", text: "to decide", after: "begin", atUs: 600 * SECOND },
  { id: "restore", kind: "step", of: "dr", text: "to restore", after: "decide", atUs: 900 * SECOND },
  {
    id: "web",
    kind: "recovery",
    of: "service/shop/web",
    text: "until up",
    after: "restore",
    atUs: 960 * SECOND,
  },
];
const stages = new Map(STAGES.map((stage) => [stage.id, stage]));
const expectation = {
  stages,
  runs: [stages],
  lengthUs: 7200 * SECOND,
  caches: ["statefulset/shop/redis"],
  backends: { "service/shop/web": ["deployment/shop/web"] },
};
const objectives = [{ metric: "rto", of: "deployment/shop/*", atMost: 1200 }];

/** `cells` has the beginning and the three stages, separated by "|". */
function filled(cells: string, ids = ["begin/lost", ...stages.keys()], runs = expectation) {
  const text = ["measured;id", ...cells.split("|").map((cell, index) => `${cell};${ids[index]}`)].join(
    "\r\n",
  );
  const problems = new Problems();
  const sheet = readSheet("drill.csv", withTexts(NO_FILES, "", [{ path: "drill.csv", text }]), problems);
  const observations = sheetObservations(sheet, runs);
  const totals = totalsOf(expectation, observations, objectives, new Map());
  return {
    observations,
    errors: problems.list().map(formatProblem),
    rows: compareStages(expectation, observations, STAGES),
    totals,
    result: judgeDrill(measuredVerdicts(totals, objectives, expectation, {}), [], { objectives }).result,
  };
}

describe("a filled-in sheet", () => {
  it.each([
    "|10m|7m 30s|60s",
    "0|10 min|7,5 Minutes|1m",
    "|0:10:00|00:07:30|0:01:00",
    "|１０分钟|7分30秒|60秒",
    "下午11:55:00|上午12:05:00|0:12:30|1m",
    "23:55:00|0:05:00|0:12:30|0:13:30",
    "23:55:00|00:05|7m 30s|00:13:30",
    "11:55:00 PM|12:05:00 AM|7m30s|T+18m30s",
    "28.02.2027 23:55|01.03.2027 00:05|00:12:30|1m",
    "3/1/27 23:55|3/2/27 0:05|3/2/27 0:12:30|1m",
    "23:55|00:05|0:12:30|00:13:30",
    "2027-03-01T23:55:00+01:00|2027-03-01T23:05:00Z|00:12:30|1m",
  ])("gives the same times for %s, and a delay counts only once", (cells) => {
    const { errors, rows } = filled(cells);
    expect(errors).toEqual([]);
    expect(rows.map(({ measuredUs = 0, result }) => `${measuredUs / SECOND} ${result}`)).toEqual([
      "600 agrees",
      "450 longer",
      "60 agrees",
    ]);
  });

  it.each([
    ["10:15:00 PM|10:25:00|22:32:30|1m", 3],
    ["10:15:00|10:25:00 PM|7m30s|1m", 2],
  ])("asks for AM or PM in %s", (cells, line) => {
    expect(filled(cells).errors).toEqual([expect.stringMatching(`^drill.csv:${line}: .*AM or PM`)]);
  });

  it.each([
    ["|10|5m|1m", 3],
    ["|14:10:00||", 3],
    ["|5:30||", 3],
    ["14:00:00|0:10:00||", 3],
    ["23:55:00|0:05:00||", 3],
    ["0:10:00|0:20:00||", 3],
    ["14:00:00|14:10:00|14:15:00|0:01:00", 5],
    ["0s|0:10:00|0:15:00|", 4],
    ["|0:10:00|0:15:00|", 4],
    ["0:00|10:00||", 3],
    ["0:00:00|10:00:00||", 3],
    ["14:00:00|14:10:00|14:15:00|1:05", 5],
    ["22:15:00|22h25m00s||", 3],
    ["22h15m00s|10m||", 2],
    ["22:15:00|21:25:00Z||", 3],
    ["22:15:00|22:25:00Z||", 3],
    ["22:15:00Z|23:25:00||", 3],
    ["|||never down", 5],
    ["|||failed for 30s", 5],
    ["||failed over at 22:17:34|", 4],
    ["|99999h||", 3],
    ["14:00|13:50||", 3],
    ["14:00|14:10|14:05|", 4],
  ])("refuses %s at line %i", (cells, line) => {
    const { errors } = filled(cells);
    expect(errors).toEqual([expect.stringContaining(`drill.csv:${line}:`)]);
    expect(errors[0]).toMatchSnapshot();
  });

  it.each([
    "22:15:00|1h 05m||",
    "||failed: no quorum|",
    "|||never recovered",
    "|||no end",
    "|||no copy",
    "0s|0:10:00|0:05:00|0:01:00",
  ])("finds only one reading in %s", (cells) => {
    expect(filled(cells).errors).toEqual([]);
  });

  it.each([
    ["14:00|14:10|14:15|14:19", "met", undefined],
    ["14:00|14:10|14:15|14:20", "untested", 5],
    ["14:00|14:10:00|14:15:00|14:20:30", "untested", 2],
    ["14:00:00|14:10:00|14:15|4m 30s", "untested", 4],
    ["14:00|14:10|14:15|14:21", "missed", undefined],
  ])("without seconds judges %s against an RTO of 20m as %s, because of line %s", (cells, result, line) => {
    expect(filled(cells)).toMatchObject({ errors: [], result });
    expect(filled(cells).totals[0]?.coarseLine).toBe(line);
  });

  it("takes a difference of clock times without seconds for no measurement, unless it exceeds a minute", () => {
    const rowsOf = (cells: string) =>
      filled(cells).rows.map(({ result, isWithinResolution }) => [result, isWithinResolution]);
    expect(rowsOf("14:00|14:13|14:18:50|20s")).toEqual([
      ["longer", undefined],
      ["agrees", true],
      ["shorter", undefined],
    ]);
  });

  it("reads clock times after midnight with empty rows between them, but not durations", () => {
    const ids = ["begin", "a", "b", "c", "d", "e"];
    const steps = new Map(
      ids
        .slice(1)
        .map((id, index): [string, Stage] => [
          id,
          { id, kind: "step", of: "dr", text: id, after: ids[index] ?? "", atUs: (index + 1) * 180 * SECOND },
        ]),
    );
    const read = (cells: string) => filled(cells, ids, { ...expectation, stages: steps, runs: [steps] });
    const { errors, observations } = read("23:57:00|00:00:00||00:06:04||00:13:00");
    expect(errors).toEqual([]);
    expect(observations.map(({ atUs = 0 }) => atUs / SECOND)).toEqual([180, 544, 960]);
    expect(read("23:57:00|00:03:00||00:03:10||00:03:20").errors).toHaveLength(3);
  });

  it("refuses durations that ascend like the expected ends, and agrees with the rounded time of the slowest run", () => {
    const ids = ["begin", "a", "b", "c", "d"];
    const runOf = (time: number) =>
      new Map(
        ids.slice(1).map((id, index): [string, Stage] => [
          id,
          {
            id,
            kind: "step",
            of: "dr",
            text: id,
            after: ids[index] ?? "",
            atUs: (index + 1) * time * SECOND,
          },
        ]),
      );
    const runs = [40.9, 31, 31].map(runOf);
    const read = (cells: string) => filled(cells, ids, { ...expectation, stages: runOf(40.9), runs });
    expect(read("|35s|70s|100s|130s").errors).toHaveLength(3);
    expect(read("|35s|70s|100s|60s").errors).toEqual([]);
    const rows = compareStages({ stages: runOf(40.9), runs }, read("|41s|41s|41s|41s").observations, []);
    expect(rows.map(({ result }) => result)).toEqual(Array(4).fill("agrees"));
  });

  it("refuses a repeated and an unknown stage", () => {
    const { errors } = filled("1m|2m|3m", ["decide", "decide", "other"]);
    expect(errors).toEqual([3, 4].map((line) => expect.stringContaining(`drill.csv:${line}:`)));
    expect(errors).toMatchSnapshot();
  });

  it("compares a clock time after a gap together with the missing stage", () => {
    const [decide, restore] = filled("14:00||14:15|").rows;
    expect(decide?.result).toBe("not observed");
    expect(restore).toMatchObject({ from: "begin", measuredUs: 900 * SECOND, result: "agrees" });
  });

  it("ranks a failed stage first, and the others by their difference", () => {
    expect(differences(filled("|12m|1m|failed").rows).map(({ stage }) => stage.id)).toEqual([
      "web",
      "restore",
      "decide",
    ]);
  });

  it.each([
    ["|10m|9m|1m", "met"],
    ["|10m|9m|61s", "missed"],
    ["23:00:00|23:10:00|0:30:00|", "missed"],
    ["|||", "untested"],
    ["|10m|5m|", "untested"],
    ["||5m|1m", "untested"],
    ["||21m|", "missed"],
    ["|10m|5m|never", "missed"],
  ])("judges %s against an RTO of 20m as %s", (cells, result) => {
    expect(filled(cells).result).toBe(result);
  });
});

it.each([
  ["dataLoss", 0, 1, "longer"],
  ["dataLoss", 10, 3, "agrees"],
  ["recovery", 0, 4, "longer"],
  ["recovery", 1, 4, "agrees"],
  ["eviction", 320, 500, "agrees"],
  ["eviction", 320, 280, "shorter"],
  ["eviction", 320, 620, "longer"],
] as const)("a stage %s of %i s that took %i s: %s", (kind, expected, measured, result) => {
  const stage: Stage = { id: kind, kind, of: "", text: "", after: "begin", atUs: expected * SECOND };
  const run = new Map([[kind, { ...stage, inAnyOrderUs: [300 * SECOND, 600 * SECOND] as const }]]);
  const observed = { ...stage, atUs: measured * SECOND, source: "" };
  expect(compareStages({ stages: run, runs: [run] }, [observed], [])[0]?.result).toBe(result);
});

it("counts lost writes at the store's rate, and a workload as slow as its slowest Service", () => {
  const total = (kind: Stage["kind"], of: string, time: number, isLowerBound = false) => ({
    stage: { id: of, kind, of, text: "", after: "begin" },
    us: time * SECOND,
    isLowerBound,
    objective: undefined,
  });
  const { verdicts, unmeasured } = measuredVerdicts(
    [
      total("dataLoss", "db", 3),
      total("outage", "service/shop/a", 10),
      total("outage", "service/shop/b", 70),
      total("outage", "service/shop/c", 5, true),
    ],
    [
      { metric: "writesLost", of: "db", atMost: 100 },
      { metric: "rto", of: "*", atMost: 60 },
      { metric: "rto", of: "service/shop/a", atMost: 20 },
      { metric: "availability", of: "cluster", atLeast: 0.9 },
    ],
    {
      backends: { "service/shop/a": ["web", "api"], "service/shop/b": ["web"], "service/shop/c": ["tool"] },
      caches: [],
    },
    { data: [{ of: "db", writesPerSecond: 50 }] },
  );
  expect(Object.fromEntries(verdicts.map(({ of, value, met }) => [of, [value, met]]))).toEqual({
    db: [150, false],
    web: [70, false],
    api: [10, true],
    "service/shop/a": [10, true],
  });
  expect(unmeasured.map(({ of }) => of)).toEqual(["tool", "cluster"]);
});

it.each([
  ["*", 0],
  ["statefulset/shop/redis", 1],
])("an RPO of %s gives a cache %i objectives", (of, count) => {
  const stage: Stage = { id: "", kind: "dataLoss", of: "statefulset/shop/redis", text: "", after: "begin" };
  expect(objectivesOf(stage, [{ metric: "rpo", of, atMost: 0 }], expectation)).toHaveLength(count);
});

it.each([
  [1201, [], 1],
  [1200, [], 0],
  [1201, [{ metric: "writesStopped", of: "*", atMost: 3600 }], 0],
])("%i s without writes, with an RTO of 20m and %j, get %i remarks", (seconds, more, count) => {
  const stage: Stage = { id: "db", kind: "writes", of: "statefulset/shop/db", text: "", after: "begin" };
  const all = { ...expectation, stages: new Map(stages).set(stage.id, stage) };
  const observed = { ...stage, atUs: seconds * SECOND, source: "" };
  expect(
    unboundedWritesSentences(totalsOf(all, [observed], [...objectives, ...more], new Map())),
  ).toHaveLength(count);
});
