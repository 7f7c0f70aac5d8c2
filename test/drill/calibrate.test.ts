/** Derives inputs from hand-made observations. Times are in seconds. */
import { describe, expect, it } from "vitest";
import { parse } from "yaml";
import { SECOND } from "../../src/base/units/time.ts";
import { type Calibration, type CalibrationSources, calibrationsOf } from "../../src/drill/calibrate.ts";
import { calibratedText } from "../../src/drill/calibrated-file.ts";
import type { ComparedStage } from "../../src/drill/compare.ts";
import { mayHaveWaited } from "../../src/drill/dependencies.ts";
import type { PodChange, PodHistory, PodLoss } from "../../src/drill/pod-histories.ts";
import type { Stage } from "../../src/drill/stages.ts";
import type { Scenario } from "../../src/scenario/schema/scenario.ts";
import { constant, DB, modelWith, type Partly, partly, seconds, WEB } from "../hand-made.ts";
import { expecting, moment, OUTAGE, PLANNED, stage, took, unobserved } from "./hand-made-stages.ts";

const fixed = (time: number) => constant(seconds(time));
const START = { sandboxUs: fixed(1), imagePullUs: fixed(2), containerUs: fixed(3), readinessUs: fixed(4) };
const FAILOVER = { detectionUs: fixed(15), promotionUs: fixed(5), services: [] };

const MODEL = modelWith({
  controlPlane: { controllerManager: { nodeMonitorGracePeriodUs: seconds(40), attachUs: fixed(10) } },
  kubelet: {
    leaseRenewUs: seconds(10),
    start: START,
    terminationUs: fixed(1),
    timings: new Map([[DB, partly({ start: START, terminationUs: fixed(2), readyUs: fixed(8) })]]),
  },
  network: { entryFailoverUs: fixed(30) },
  discovery: {
    calls: [
      { from: WEB, namespace: "shop", service: "db" },
      { from: DB, namespace: "shop", service: "rds" },
    ],
  },
  applications: [
    { ...FAILOVER, name: "external/rds", isPlaced: true, services: [{ namespace: "shop", name: "rds" }] },
    { ...FAILOVER, name: DB, services: [{ namespace: "shop", name: "db" }] },
    { ...FAILOVER, name: "storageclass/ceph", isPlaced: true },
    { ...FAILOVER, name: "external/unlisted", isPlaced: true },
  ],
  actors: [
    {
      name: "dr",
      trigger: { kind: "outage", state: { kind: "unreachable" }, forUs: seconds(60) },
      afterUs: fixed(600),
      steps: [
        { kind: "cordon", takesUs: fixed(20) },
        { kind: "wait", forUs: seconds(30) },
        { kind: "drain" },
        { kind: "uncordon" },
      ],
    },
    {
      name: "once",
      trigger: { kind: "at", timesUs: [seconds(400)] },
      steps: [{ kind: "cordon" }, { kind: "cordon" }],
    },
    { name: "twice", trigger: { kind: "at", timesUs: [seconds(400), seconds(800)] }, steps: [] },
    { name: "generated", steps: [] },
  ],
});

const SOURCES: Partly<CalibrationSources> = {
  model: MODEL,
  spec: {
    network: { entryPoints: [{ name: "gslb" }, { name: "vip" }] },
    external: [{ name: "rds" }],
    storage: [{ class: "ceph" }],
    failures: [{ name: "outage", for: "5m" }, { name: "move" }],
    actors: [
      { name: "dr", do: [{}, {}, {}, {}] },
      { name: "once", do: [{}] },
      { name: "twice", do: [] },
    ],
  },
  exercise: OUTAGE,
  expectation: expecting(),
  rows: [],
  evidence: [],
  known: { workloads: new Set([WEB, DB]), withClaims: new Set([DB]) },
};

function calibrations(fields: Partly<CalibrationSources>): Calibration[] {
  return calibrationsOf(partly({ ...SOURCES, ...fields }));
}

/** Lists the calibrations as `path: before -> after`. */
function changes(fields: Partly<CalibrationSources>): string[] {
  return calibrations(fields).map(({ path, beforeUs, valueUs }) => {
    const keys = path.flatMap((key) => (typeof key === "object" ? Object.values(key) : key));
    return `${keys.join(".")}: ${beforeUs / SECOND} -> ${valueUs / SECOND}`;
  });
}

describe("the grace period", () => {
  const detection = stage("detection", "", 38);
  const periods = (fields: Partly<CalibrationSources>) =>
    calibrations(fields).map(({ valueUs }) => valueUs / SECOND);

  it.each([
    [7.5, []],
    [8.5, [11]],
    [327.5, [330]],
    [328.5, []],
  ])("is 2.5s more than a detection after %ds, if that is plausible: %j", (time, expected) => {
    expect(periods({ rows: [took(detection, time)] })).toEqual(expected);
  });

  it("follows the median of the nodes", () => {
    const rows = [57.5, 67.5, 200].map((time, index) => took({ ...detection, index }, time));
    expect(changes({ rows })).toEqual(["controlPlane.controllerManager.nodeMonitorGracePeriod: 40 -> 70"]);
  });

  it("can only shrink if the node controller lost its leader", () => {
    const expectation = { losesLeader: true };
    expect(periods({ expectation, rows: [took(detection, 57.5)] })).toEqual([]);
    expect(periods({ expectation, rows: [took(detection, 17.5)] })).toEqual([20]);
  });

  it("stays if the detection agrees, or needs no timeout", () => {
    expect(periods({ rows: [took(detection, 45, { result: "agrees" })] })).toEqual([]);
    expect(periods({ rows: [took(detection, 90)], exercise: { failure: { kind: "shutdown" } } })).toEqual([]);
  });

  it("is the flag of kube-controller-manager, once a detection was observed", () => {
    const evidence = [{ file: "events.json" }, { file: "after.yaml", gracePeriodUs: seconds(50) }];
    expect(periods({ evidence, rows: [took(detection, 90)] })).toEqual([50]);
    expect(periods({ evidence, rows: [unobserved(detection)] })).toEqual([]);
  });
});

describe("a row of a sheet", () => {
  const step = (index: number, of = "dr") => stage("step", of, 30, { index, systemUs: seconds(10) });
  const joint = { from: "an earlier stage" };

  it.each<[string, ComparedStage]>([
    [`workload.timings.${WEB}.start: 6 -> 12`, took(stage("start", WEB, 6), 12)],
    [`workload.timings.${WEB}.ready: 20 -> 60`, took(stage("ready", WEB, 20), 60)],
    [`workload.timings.${DB}.ready: 8 -> 60`, took(stage("ready", DB, 20), 60)],
    ["network.entryFailover: 30 -> 10", took(stage("entryFailover", "", 31), 10)],
    ["network.entryPoints.gslb.ttl: 45 -> 90", took(stage("dnsCaches", "gslb", 45), 90)],
    ["external.rds.failover: 20 -> 90", took(stage("failover", "external/rds", 21), 90)],
    ["storage.ceph.failover: 20 -> 90", took(stage("failover", "storageclass/ceph", 21), 90)],
    [`applications.rules.${DB}.detection: 15 -> 1`, took(stage("failover", DB, 21), 6)],
    ["failures.outage.for: 300 -> 301", took(stage("repair", "", 300), 301)],
    ["actors.once.at: 400 -> 450", took(stage("trigger", "once", 300), 350, joint)],
    ["actors.dr.when.unreachable.for: 60 -> 40", took(stage("trigger", "dr", 70), 50)],
    ["actors.dr.when.unreachable.for: 60 -> 62", took(stage("trigger", "dr", 70), 72, { result: "agrees" })],
    ["actors.dr.after: 600 -> 700", took(stage("decision", "dr", 650), 700.4)],
    ["actors.dr.do.0.duration: 20 -> 80", took(step(0), 90)],
    ["actors.dr.do.0.duration: 20 -> 0", took(step(0), 5)],
    ["actors.dr.do.1.wait: 30 -> 90", took(step(1), 90)],
    ["actors.dr.do.3.duration: 0 -> 80", took(step(3), 90)],
  ])("calibrates %s", (expected, row) => {
    expect(changes({ rows: [row] })).toEqual([expected]);
  });

  it.each<[string, ComparedStage]>([
    ["a start within the tolerance", took(stage("start", WEB, 6), 11)],
    ["a start that agrees as a whole", took(stage("start", WEB, 60), 60)],
    ["a start that includes a volume", took(stage("start", DB, 6), 60)],
    ["a start that includes earlier stages", took(stage("start", WEB, 6), 60, joint)],
    ["an unknown workload", took(stage("start", "pod/shop/debug", 6), 60)],
    ["an eviction", took(stage("eviction", WEB, 6), 60)],
    ["a DNS record", took(stage("dnsRecord", "gslb", 45), 90)],
    ["an entry point that the file lacks", took(stage("dnsCaches", "other", 45), 90)],
    ["a store that the file lacks", took(stage("failover", "external/unlisted", 21), 90)],
    ["a failover with no time for the detection", took(stage("failover", DB, 21), 5)],
    ["a failover that agrees", took(stage("failover", DB, 21), 24, { result: "agrees" })],
    ["a failover that includes earlier stages", took(stage("failover", DB, 21), 90, joint)],
    ["an earlier repair", took(stage("repair", "", 300), 200)],
    ["a runbook with several times", took(stage("trigger", "twice", 300), 350)],
    ["a slightly earlier alert", took(stage("trigger", "dr", 70), 68, { result: "agrees" })],
    ["the time that was printed", took(stage("decision", "dr", 650.4), 650)],
    ["the time that the file has", took(stage("decision", "dr", 650), 600)],
    ["a decision that includes earlier stages", took(stage("decision", "dr", 650), 700, joint)],
    ["a runbook that the file lacks", took(stage("decision", "generated", 650), 700)],
    ["a step that waits for the cluster", took(step(2), 90)],
    ["a step that was expanded into several", took(step(0, "once"), 90)],
  ])("calibrates nothing from %s", (_, row) => {
    expect(changes({ rows: [row] })).toEqual([]);
  });

  it("replaces the assumed time of a promotion by a duration that gives the measured one", () => {
    const of = "external/rds";
    const procedures = { promoteCluster: { durationUs: seconds(300) } };
    const model = modelWith({
      ...MODEL,
      applications: [{ ...FAILOVER, members: [{ workload: of }], acrossClusters: {}, procedures }],
      actors: [{ name: "once", steps: [{ kind: "promoteReplica", of }] }],
    });
    const row = took(stage("step", "once", 300, { index: 0, systemUs: seconds(300) }), 420);
    expect(changes({ model, rows: [row] })).toEqual(["actors.once.do.0.duration: 295 -> 415"]);
  });

  it.each([
    [20, {}, ["gslb"]],
    [60, {}, undefined],
    [20, { stepsIncludeTtl: true }, undefined],
  ])("keeps a TTL of 1m after a shift of %ds with the fields %j: %j", (time, stated, names) => {
    const model = modelWith({
      ...MODEL,
      network: { entryPoints: [{ name: "gslb", kind: "dns", ttlUs: seconds(60), ...stated }] },
      actors: [{ name: "once", steps: [{ kind: "shiftTrafficFrom", takesUs: fixed(time) }] }],
    });
    const row = took(stage("step", "once", time, { index: 0, systemUs: 0 }), 300);
    expect(calibrations({ model, rows: [row] }).map(({ ttlsAfterSteps }) => ttlsAfterSteps)).toEqual([names]);
  });

  it("calibrates neither a detection nor a repair of planned work", () => {
    const rows = [took(stage("failover", DB, 21), 90), took(stage("repair", "", 300), 400)];
    expect(changes({ rows, exercise: PLANNED })).toEqual([]);
  });

  it("names the failover that must confirm it", () => {
    expect(calibrations({ rows: [took(stage("failover", DB, 21), 90)] })).toMatchObject([
      { label: "detection of shop/db", explains: `failover/${DB}`, source: "drill.csv:2" },
    ]);
  });
});

describe("the events of pods", () => {
  type Times = Partial<Record<PodChange, number>>;
  const pod = (name: string, workload: string, times: Times = {}, node = "new"): Partly<PodHistory> => ({
    pod: name,
    workload,
    node,
    since: Object.fromEntries(Object.entries(times).map(([change, time]) => [change, moment(time)])),
  });
  const replaced = (of: string, times: Times, node?: string) => ({
    lost: pod("a", of, {}, "old"),
    successor: pod("b", of, times, node),
  });
  const stayed = pod("a", WEB, { started: 130, failing: 0 });
  const drained = {
    lost: pod("a", DB),
    successor: pod("a", DB, { created: 40 }),
    node: { isDrained: true },
    evicted: moment(10),
  };

  it.each<[string, Partly<PodLoss>, string[]]>([
    [
      "a replacement",
      replaced(WEB, { scheduled: 10, started: 30, ready: 70 }),
      ["start: 6 -> 20", "ready: 4 -> 40"],
    ],
    ["a replacement that crashed", replaced(WEB, { scheduled: 10, started: 30, failing: 20 }), []],
    ["a start before the scheduling", replaced(WEB, { scheduled: 10, started: 9 }), []],
    ["an attached volume", replaced(DB, { scheduled: 10, attached: 50, started: 80 }), ["start: 6 -> 30"]],
    ["a volume without an event", replaced(DB, { scheduled: 10, started: 80 }), []],
    [
      "a pod whose node returned",
      { lost: stayed, successor: stayed, node: { back: moment(100) } },
      ["start: 6 -> 30"],
    ],
    ["a drained StatefulSet", drained, ["stop: 2 -> 30"]],
    ["a StatefulSet on a lost node", { ...drained, node: { isDrained: false } }, []],
    ["a drained pod that never started", { ...drained, lost: pod("a", DB, { scheduled: 5 }) }, []],
  ])("show the timings of %s", (_, loss, expected) => {
    expect(changes({ incident: { losses: [loss] } })).toEqual(
      expected.map((text) => `workload.timings.${loss.lost?.workload}.${text}`),
    );
  });

  it("give the median of several pods, and name its source", () => {
    const of = (...times: number[]) =>
      calibrations({
        incident: { losses: times.map((started) => replaced(WEB, { scheduled: 0, started })) },
      });
    expect(of(90, 20, 30)).toMatchObject([{ valueUs: seconds(30) }]);
    expect(of(20, 30)).toMatchObject([{ source: "events.json, pod b, the median of 2 pods" }]);
    expect(of(20)).toMatchObject([{ source: "events.json, pod b" }]);
  });

  it("show when a preempted pod stopped, unless another workload was preempted with it", () => {
    const lost = { ...pod("a", WEB), since: { preempted: { by: "urgent" } } };
    const pods = [
      lost,
      pod("urgent", DB, { scheduled: 5 }, "elsewhere"),
      pod("urgent", DB, { scheduled: 40 }),
    ];
    const losses = [{ lost, evicted: moment(10) }];
    expect(changes({ incident: { losses, pods } })).toEqual([`workload.timings.${WEB}.stop: 1 -> 30`]);
    expect(changes({ incident: { losses, pods: [...pods, { ...lost, workload: DB }] } })).toEqual([]);
  });

  it.each([
    [16, 90, ["controlPlane.controllerManager.attach: 10 -> 16"]],
    [15, 90, []],
    [16, 20, []],
  ])("with a fastest attachment of %is and a start of %is calibrate %j", (attach, start, expected) => {
    const losses = [
      replaced(DB, { scheduled: 10 }),
      replaced(DB, { attached: 11 }),
      replaced(DB, { scheduled: 10, attached: 70 }),
      replaced(DB, { scheduled: 10, attached: 10 + attach }),
      replaced(DB, { scheduled: 10, attached: 11 }, "old"),
      replaced(DB, { scheduled: 10, attached: 11, attachFailed: 10 }),
    ];
    const rows = [
      took(stage("eviction", DB, 5), 90),
      took(stage("start", DB, 20, { hasVolume: true }), start),
    ];
    expect(changes({ rows, incident: { losses } })).toEqual(expected);
  });
});

describe("a pod that started at 100s and was Ready at 160s", () => {
  const waited = (rows: ComparedStage[], stages: Stage[] = []) =>
    mayHaveWaited(
      { of: WEB, us: seconds(60), endUs: seconds(160) },
      { model: MODEL, rows, expectation: { ...expecting(stages), podCounts: new Map([[DB, 2]]) } },
    );

  it.each([
    [100, false],
    [101, true],
    [160, true],
    [161, false],
  ])("may have waited for a direct or indirect callee that returned at %is: %s", (time, expected) => {
    expect(waited([took(stage("recovery", "service/shop/db"), time)])).toBe(expected);
    expect(waited([took(stage("failover", "external/rds"), time)])).toBe(expected);
    expect(
      waited([took(stage("ready", DB), 500), took(stage("start", DB), 1), took(stage("ready", DB), time)]),
    ).toBe(expected);
  });

  it("did not wait for a callee that kept a pod", () => {
    expect(waited([took(stage("ready", DB), 130)], [stage("ready", DB, 130)])).toBe(false);
  });

  it("may have waited for an unobserved callee that the model expects to be down", () => {
    expect(waited([], [stage("writes", DB, 130)])).toBe(true);
    expect(waited([], [stage("eviction", DB, 5, { index: 1 })])).toBe(true);
  });
});

describe("calibrated.yaml", () => {
  const scenario = partly<Scenario>({
    metadata: { name: "n".repeat(63) },
    spec: { actors: [{ name: "other" }, { name: "dr", do: [{ wait: "1s" }, { wait: "2s" }] }] },
  });
  const input = (path: Calibration["path"], before: number, value: number): Calibration => ({
    path,
    label: "",
    beforeUs: seconds(before),
    valueUs: seconds(value),
    source: "drill.csv:2",
  });
  const textOf = (inputs: Calibration[], unexplained?: string[]) =>
    calibratedText(scenario, { base: "../shop.yaml", horizonUs: seconds(600) }, inputs, unexplained);

  it("states that the TTL follows the steps, in the item that has the new TTL", () => {
    const ttl = input(["network", "entryPoints", { name: "gslb" }, "ttl"], 60, 5);
    expect(parse(textOf([{ ...ttl, ttlsAfterSteps: ["gslb", "other"] }])).spec.network.entryPoints).toEqual([
      { name: "gslb", ttl: "5s", stepsIncludeTtl: false },
      { name: "other", stepsIncludeTtl: false },
    ]);
  });

  it("has one item for each workload, and all steps of a changed runbook", () => {
    const text = textOf([
      input(["workload", "timings", { of: WEB }, "start"], 1, 5),
      input(["workload", "timings", { of: DB }, "start"], 2, 6),
      input(["workload", "timings", { of: WEB }, "ready"], 3, 7),
      input(["actors", { name: "dr" }, "do", 1, "wait"], 2, 8),
    ]);
    expect(parse(text).spec).toEqual({
      extends: "../shop.yaml",
      workload: {
        timings: [
          { of: WEB, start: "5s", ready: "7s" },
          { of: DB, start: "6s" },
        ],
      },
      actors: [{ name: "dr", do: [{ wait: "1s" }, { wait: "8s" }] }],
    });
    expect(text).toContain("start was 1s; from drill.csv:2. ready was 3s; from drill.csv:2");
  });

  it.each([
    [59, undefined],
    [60, "11m"],
    [61, "12m"],
  ])("with an input that is %is longer has the horizon %s, whatever became shorter", (added, horizon) => {
    const text = textOf([
      input(["network", "entryFailover"], 30, 30 + added),
      input(["actors", { name: "dr" }, "after"], 600, 1),
    ]);
    expect(parse(text).spec.horizon).toBe(horizon);
    expect(text).toContain("# was 30s; from drill.csv:2");
  });

  it("has a valid name, and marks what no input explains", () => {
    expect(parse(textOf([], ["web was hit"]))).toMatchObject({
      metadata: { name: expect.stringMatching(/^n{52}-calibrated$/) },
      spec: { assumptions: [{ text: expect.stringContaining("web was hit"), unexplained: true }] },
    });
  });
});

describe("measured data loss", () => {
  const data = (item: object) => ({ data: [{ of: DB, ...item }] });
  const copies = [{ mode: "sync" }, { mode: "async", lag: "9s" }];
  const calibrated = (of: string, expected: number, measured: number, spec: object) => {
    const model = modelWith({
      ...MODEL,
      applications: [DB, "external/rds"].map((name) => ({
        name,
        services: [],
        replication: { lagUs: seconds(2) },
      })),
    });
    const rows = [took(stage("dataLoss", of, expected), measured)];
    return calibrationsOf(partly<CalibrationSources>({ ...SOURCES, model, spec, rows }));
  };

  it.each<[string, string, number, object]>([
    ["applications.rules.replication.lag", DB, 2, {}],
    ["data.acrossClusters.lag", DB, 9, data({ acrossClusters: { lag: "9s" } })],
    ["data.copies.1.lag", DB, 9, data({ copies })],
    ["data.backup.every", DB, 300, data({ backup: { every: "5m" } })],
    ["external.standby.lag", "external/rds", 9, { external: [{ name: "rds", standby: { lag: "9s" } }] }],
  ])("raises %s, if the runs lose that", (field, of, expected, spec) => {
    const found = calibrated(of, expected, 400, spec);
    expect(found.map(({ path }) => path.filter((step) => typeof step !== "object").join("."))).toEqual([
      field,
    ]);
    expect(found).toMatchObject([{ valueUs: seconds(400), explains: `dataLoss/${of}` }]);
  });

  it("changes no lag if it is smaller, or if the runs lose nothing", () => {
    expect([...calibrated(DB, 2, 0, {}), ...calibrated(DB, 0, 60, {})]).toEqual([]);
  });

  it("repeats the other copies, because their list replaces the inherited one", () => {
    const scenario = partly<Scenario>({ metadata: { name: "shop" }, spec: data({ copies }) });
    const text = calibratedText(
      scenario,
      { base: "shop.yaml", horizonUs: 0 },
      calibrated(DB, 9, 40, data({ copies })),
    );
    expect(parse(text).spec.data).toEqual([
      { of: DB, copies: [{ mode: "sync" }, { mode: "async", lag: "40s" }] },
    ]);
  });
});
