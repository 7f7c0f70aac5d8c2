/** Evaluates records against a cluster of three nodes and one pod. Times are seconds from the beginning. */
import { describe, expect, it } from "vitest";
import { SECOND } from "../../src/base/units/time.ts";
import { calibratedText } from "../../src/drill/calibrated-file.ts";
import { differences } from "../../src/drill/compare.ts";
import { evaluateDrill } from "../../src/drill/evaluate.ts";
import { instantText } from "../../src/drill/evidence/read.ts";
import { openRecords, type RecordOptions } from "../../src/drill/records.ts";
import type { DrillComparison } from "../../src/drill/types.ts";
import { compileAndValidate, openScenario } from "../../src/experiments/input/open-scenario.ts";
import { NO_FILES, withTexts } from "../../src/kube/read/texts.ts";
import { nodePool, serviceOf, workloadOf } from "../small-scenario.ts";

const SCENARIO = JSON.stringify({
  apiVersion: "seatrial.dev/v1alpha1",
  kind: "Scenario",
  metadata: { name: "small" },
  spec: {
    warmUp: "1m",
    horizon: "2m",
    controlPlane: { managed: true },
    topology: {
      sites: [
        {
          name: "metro",
          centres: ["a", "b", "c"].map((name) => ({ name, nodePools: [nodePool("app", 1)] })),
        },
      ],
    },
    external: [{ name: "rds", centres: ["a", "b"], failover: "20s" }],
    workload: {
      objects: [
        workloadOf("web", 1, { nodeSelector: { "topology.kubernetes.io/zone": "c" } }),
        serviceOf("web"),
      ],
      traffic: [{ service: "default/web", from: { c: "1/s" } }],
    },
    failures: [{ name: "lost", kind: "power", scope: { centre: "a" }, at: "90s", for: "2m" }],
    objectives: [{ metric: "rto", of: "deployment/default/web", atMost: "1m", under: ["anyCentre"] }],
  },
});
const RECOVERY = "recovery/service/default/web";
const FAILOVER = "failover/external/rds";
const AS_EXPECTED = {
  [RECOVERY]: "0s",
  repair: "2m",
  "writes/external/rds": "20s",
  "dataLoss/external/rds": "0s",
};

const BEGAN_US = 1_800_000_000 * SECOND;
const clock = (time: number): string => instantText(BEGAN_US + time * SECOND);
const filesWith = (texts: Record<string, string>) =>
  withTexts(
    NO_FILES,
    "",
    Object.entries(texts).map(([path, text]) => ({ path, text })),
  );
const open = (text: string) =>
  openScenario("own.yaml", {}, "first", filesWith({ "own.yaml": text, "base.yaml": SCENARIO }));

const opened = await open(SCENARIO);
const valid = await compileAndValidate(opened);

interface Drill extends RecordOptions {
  sheet?: Record<string, string>;
  events?: [time: number, name: string, reason: string][];
}

function recordsOf({ sheet, events, ...options }: Drill, warnings: string[] = []) {
  const items = events?.map(([time, name, reason]) => ({
    involvedObject: { kind: reason.startsWith("Node") ? "Node" : "Pod", name },
    reason,
    eventTime: clock(time),
  }));
  const from = filesWith({
    "drill.csv": ["id,measured", ...Object.entries(sheet ?? {})].join("\n"),
    "events.json": JSON.stringify({ items }),
  });
  const files = { ...(sheet && { measured: "drill.csv" }), ...(events && { clusterEvents: "events.json" }) };
  return openRecords({ ...options, ...files }, valid.compiled.model, from, (line) => warnings.push(line));
}

function evaluated(drill: Drill): Promise<DrillComparison> {
  const { scenario } = opened.parsed;
  const place = { base: "base.yaml", horizonUs: valid.compiled.model.horizonUs };
  return evaluateDrill(
    {
      spec: scenario.spec,
      valid,
      calibratedWith: async (chosen) =>
        compileAndValidate(await open(calibratedText(scenario, place, chosen))),
    },
    recordsOf(drill),
    { replications: 1, workers: 0 },
  );
}

function rowOf({ rows }: Pick<DrillComparison, "rows">, id: string) {
  return rows.find(({ stage }) => stage.id === id);
}

describe("the records of a drill", () => {
  const sheet = { "begin/lost": clock(0) };

  it.each<[string, string, Drill]>([
    ["another failure than the sheet's", '"lost"', { sheet, failure: "other" }],
    ["a duration as the beginning", "--began", { began: "5m" }],
    ["events and a beginning without a date", "--began", { began: "08:00", events: [] }],
    ["another beginning than the sheet's", "row 1", { sheet, began: clock(60) }],
    ["only earlier events", "events.json", { began: clock(0), events: [[-1, "a-app-0", "NodeReady"]] }],
    ["the events of another cluster", "events.json", { events: [[1, "mail-0", "Started"]] }],
    ["a missing file", "after.yaml", { after: "after.yaml" }],
  ])("are refused with %s", (_, value, drill) => {
    expect(() => recordsOf(drill)).toThrow(value);
    expect(() => recordsOf(drill)).toThrowErrorMatchingSnapshot();
  });

  it.each([59, 3599, 3600])(
    "may have a --began that is %is after the sheet's, as in another time zone",
    (time) => {
      expect(recordsOf({ sheet, began: clock(time) })).toMatchObject({
        failure: "lost",
        beganUs: BEGAN_US + time * SECOND,
      });
    },
  );

  it("need no date without events", () => {
    expect(recordsOf({ began: "08:00" }).began?.dayUs).toBe(8 * 3600 * SECOND);
  });

  it.each([
    [-1, 1],
    [0, 0],
  ])("with a sheet and a last event at %is have %i warnings", (time, count) => {
    const warnings: string[] = [];
    recordsOf({ sheet, events: [[time, "a-app-0", "NodeReady"]] }, warnings);
    expect(warnings).toHaveLength(count);
  });
});

describe("a sheet", () => {
  it("passes without its optional rows", async () => {
    expect(await evaluated({ sheet: AS_EXPECTED })).toMatchObject({
      judgement: { result: "met", reasons: [] },
      missing: [],
      unexpected: [],
      calibrations: [],
      notes: [],
    });
  });

  it("does not pass if a required row is empty, or a Service was hit unexpectedly", async () => {
    const { judgement, unexpected } = await evaluated({
      sheet: { ...AS_EXPECTED, repair: "", [RECOVERY]: "5s" },
    });
    expect(unexpected).toEqual(["service/default/web"]);
    expect(judgement.result).not.toBe("met");
    expect(judgement.reasons).toEqual(
      expect.arrayContaining([
        { kind: "unobservedStage", of: "repair" },
        { kind: "differsFromDrill", of: RECOVERY },
      ]),
    );
  });

  it.each([
    ["2m", [50 * SECOND]],
    ["40s", []],
  ])("with a repair after %s calibrates a failover of 50s as %j", async (repair, values) => {
    const { calibrations, calibrated, unexpected } = await evaluated({
      sheet: { repair, [FAILOVER]: "50s" },
    });
    expect(calibrations.map(({ valueUs }) => valueUs)).toEqual(values);
    expect(rowOf(calibrated, FAILOVER)?.result).toBe(values.length > 0 ? "agrees" : "not reached");
    expect(unexpected).toEqual([]);
  });

  it("is compared up to the moment at which the events show that the nodes returned", async () => {
    const { undo, rows } = await evaluated({
      began: clock(0),
      sheet: { [RECOVERY]: "0s" },
      events: [
        [45, "a-app-0", "NodeNotReady"],
        [70, "a-app-0", "NodeReady"],
      ],
    });
    expect(undo?.isEarly).toBe(true);
    expect(differences(rows)).toEqual([]);
  });

  it("is refused if it has an unknown stage", async () => {
    await expect(evaluated({ sheet: { other: "1m" } })).rejects.toThrow(/drill.csv:2.*"other"/);
  });
});

describe("the events of a cluster", () => {
  const began = clock(0);

  it("take precedence over a sheet, and show the workloads that the model spares", async () => {
    const result = await evaluated({
      began,
      sheet: { ...AS_EXPECTED, detection: "10s" },
      events: [
        [48, "a-app-0", "NodeNotReady"],
        [20, "web-abc-12345", "BackOff"],
      ],
    });
    expect(rowOf(result, "detection")?.measuredUs).toBe(48 * SECOND);
    expect(result).toMatchObject({
      notes: [],
      unexpected: ["deployment/default/web"],
      missing: [{ stage: { id: "nodesBack" } }],
    });
  });

  it("cannot confirm the detection from which the beginning was assumed", async () => {
    const result = await evaluated({
      events: [
        [0, "a-app-0", "NodeNotReady"],
        [300, "a-app-0", "NodeReady"],
      ],
    });
    const detection = rowOf(result, "detection");
    expect(detection?.result).toBe("not observed");
    expect(result.beganUs).toBe(BEGAN_US - (detection?.expectedAtUs ?? 0));
    expect(rowOf(result, "nodesBack")?.result).toBe("given");
    expect(rowOf(result, "repair")).toBeUndefined();
    expect(result.notes).toEqual([expect.stringContaining("--began")]);
    expect(result.notes).toMatchSnapshot();
  });

  it.each<[string, RegExp[], Drill]>([
    ["no node", [/node/], { began, events: [] }],
    [
      "a drain that the scenario lacks",
      [/drain of b-app-0/, /--began/],
      { events: [[0, "b-app-0", "NodeNotSchedulable"]] },
    ],
    [
      "other nodes than the failure's",
      [/b-app-0.*"lost".*a-app-0/, /c-app-0/],
      {
        began,
        failure: "lost",
        events: [
          [840, "b-app-0", "NodeNotReady"],
          [2000, "c-app-0", "NodeNotReady"],
        ],
      },
    ],
    [
      "an unknown node that is lost late",
      [/names/, /14m 01s/],
      { began, events: [[841, "worker", "NodeNotReady"]] },
    ],
  ])("get notes if they show %s", async (_, values, drill) => {
    const { notes } = await evaluated(drill);
    expect(notes).toEqual(values.map((value) => expect.stringMatching(value)));
    expect(notes).toMatchSnapshot();
  });
});
