/** Writes the sheet for hand-made stages. Times are in seconds. */
import { describe, expect, it } from "vitest";
import type { FailureModel } from "../../src/cluster/model/failures.js";
import type { ActorStep } from "../../src/cluster/model/manual-actions.js";
import type { Model } from "../../src/cluster/model/model.js";
import { sheetStages } from "../../src/drill/sheet-stages.js";
import type { Stage } from "../../src/drill/stages.js";
import type { Prediction } from "../../src/drill/types.js";
import { failureInstructions, nodeWords } from "../../src/report/drill/failure-instructions.js";
import { sheetOf, sheetTable, timeText } from "../../src/report/drill/sheet.js";
import { sheetHtml } from "../../src/report/drill/sheet-html.js";
import { stageInstruction } from "../../src/report/drill/stage-instructions.js";
import { sheetLines } from "../../src/report/terminal/drill.js";
import { DB, failureModel, modelWith, type Partly, partly, SERVICE, seconds, WEB } from "../hand-made.js";
import { inputOf, runOf } from "../report/hand-made-runs.js";
import { expecting, OUTAGE, PLANNED, stage } from "./hand-made-stages.js";

const PREDICTION: Prediction = {
  exercise: OUTAGE,
  model: modelWith({ name: "shop" }),
  objectives: [],
  expectation: expecting([]),
  results: inputOf([runOf(0, [])]),
};
const NODES = [
  { kind: "node", node: 0 },
  { kind: "node", node: 1 },
] as const;

function sheet(stages: Stage[], fields: Partial<Prediction> = {}) {
  return sheetOf({ ...PREDICTION, expectation: expecting(stages), ...fields });
}

function withRunbook(steps: Partly<ActorStep>[], fields: Partly<Model> = {}): Model {
  return modelWith({ actors: [{ name: "dr", trigger: { kind: "at" }, steps }], ...fields });
}

describe("the rows of a sheet", () => {
  it("are ordered by section and time, and a refused step keeps its place", () => {
    const stages = [
      stage("detection", "", 40),
      stage("failover", DB, 20),
      stage("writes", DB, 0),
      stage("step", "back", 310, { after: "repair" }),
      stage("repair", "", 300),
      stage("recovery", SERVICE),
      stage("step", "late", 90),
      stage("decision", "dr", 60),
      stage("step", "dr", undefined, { after: "decision/dr" }),
    ];
    expect(
      sheet(stages).rows.map(({ row, section, id, since, expected, endsAt }) => [
        row,
        section,
        id,
        since,
        expected,
        endsAt,
      ]),
    ).toEqual([
      [1, "Recovery", "begin/outage", "", "", "0s"],
      [2, "Recovery", "decision/dr", "row 1", "1m", "1m"],
      [3, "Recovery", "step/dr#1", "row 2", "no end", ""],
      [4, "Recovery", "step/late#1", "row 1", "1m 30s", "1m 30s"],
      [5, "Recovery", `recovery/${SERVICE}`, "row 1", "no end", ""],
      [6, "The way back", "repair", "row 1", "5m", "5m"],
      [7, "The way back", "step/back#1", "row 6", "10s", "5m 10s"],
      [8, "Harm", `writes/${DB}`, "", "0s", ""],
      [9, "Failover", `failover/${DB}`, "row 1", "20s", "20s"],
      [10, "Kubernetes", "detection", "row 1", "40s", "40s"],
    ]);
    expect(
      sheet([...stages, stage("failure", "second", 400)]).rows.map(({ section }) => section),
    ).not.toContain("The way back");
  });

  it("include a Service or etcd only if a run harms it, or it has an objective", () => {
    const unharmed = [stage("recovery", SERVICE, 0), stage("dataLoss", "etcd/objects", 0)];
    expect(sheetStages(expecting(unharmed), [])).toEqual([]);
    expect(sheetStages(expecting(unharmed), [{ metric: "rto", of: "*", atMost: 60 }])).toMatchObject([
      { of: SERVICE },
    ]);
    expect(
      sheetStages(expecting(unharmed, unharmed.with(0, stage("recovery", SERVICE, 5))), []),
    ).toMatchObject([{ of: SERVICE }]);
  });

  it.each([
    [1, ["d", "b", "c"]],
    [2, ["c"]],
  ])("follow the slowest workloads that lose one of %i pods: %j", (count, expected) => {
    const ready = Object.entries({ a: 10, d: 40, b: 20, c: 30, "daemonset/x": 35 }).map(([of, end]) =>
      stage("ready", of, end),
    );
    const podCounts = new Map(ready.map(({ of }) => [of, count]));
    const [, ...followed] = sheetStages({ ...expecting([stage("repair", "", 40), ...ready]), podCounts }, []);
    expect(followed.map(({ of }) => of)).toEqual(expected);
  });

  it.each([
    [15, 20, ""],
    [14, 20, "14s to 20s"],
    [90, 100, ""],
    [89, 100, "1m 29s to 1m 40s"],
  ])("give runs of %is and %is the range '%s'", (fast, slow, range) => {
    const expectation = expecting([stage("decision", "dr", slow)], [stage("decision", "dr", fast)]);
    expect(sheet([], { expectation }).rows[1]?.range).toBe(range);
  });

  it.each([
    ["failure", OUTAGE],
    ["drain", { ...OUTAGE, isDrain: true }],
    ["drill", PLANNED],
  ])("begin with the %s", (word, exercise) => {
    expect(sheet([], { exercise }).rows[0]?.stage).toBe(`the ${word} begins (clock time)`);
  });

  it("have whole seconds, and no negative zero", () => {
    expect([1.4, -0.4, -0.6].map(seconds).map(timeText)).toEqual(["1s", "0s", "-1s"]);
  });

  it("are the same in the CSV file, on the page and in the terminal", () => {
    const one = sheet([stage("detection", "", 40, { detail: "a <delay>" }), stage("decision", "dr", 5)]);
    const how = "The people in charge have decided, and the first step begins.";
    expect([...sheetTable(one).rows][1]).toEqual([
      2,
      "for decision",
      "row 1",
      "5s",
      "5s",
      "",
      how,
      "decision/dr",
    ]);
    const html = sheetHtml(one, "seatrial drill", "1");
    expect(html).toContain("(clock time)</b></td>");
    expect(html).toContain(`<small>${how}</small></td><td>row 1</td><td>5s</td>`);
    expect(html).toMatch(/>Recovery<.*>Kubernetes \(optional.*The slowest run has a &\S+;delay/s);
    expect(sheetLines(one, { width: 100, details: false, footer: [] })).toContainEqual(
      expect.stringMatching(/^for decision +5s +5s$/),
    );
  });
});

describe("the warnings of a sheet", () => {
  it("list the worst harm of all runs, the longest first", () => {
    const stages = [
      stage("recovery", SERVICE, 10),
      stage("outage", "service/shop/api"),
      stage("writes", DB, 20),
      stage("dataLoss", DB),
      stage("writes", WEB, 0),
      stage("dataLoss", WEB, 0),
    ];
    const expectation = {
      ...expecting(stages, [stage("recovery", SERVICE, 50)]),
      affected: new Set([WEB, "daemonset/shop/logs"]),
    };
    expect(sheet([], { expectation }).harm).toEqual([
      "Requests fail: shop/api (no recovery) and shop/web (up to 50s).",
      "Writes stop: shop/db (up to 20s).",
      "Acknowledged writes are permanently lost: shop/db (all).",
      "Pods are affected: shop/web.",
    ]);
    expect(sheet([stage("writes", DB, 20)]).harm).toEqual(["Writes stop: shop/db (up to 20s)."]);
    expect(sheet([]).harm).toEqual(["The model expects no failed request and no lost pod."]);
  });

  it.each([
    [60, "is still down after 1m, which is its objective"],
    [100, "is still down after 3m, well beyond"],
    [300, "cannot stay down any longer"],
  ])("abort an expected outage of %is if the Service %s", (time, text) => {
    const { abort } = sheet(
      [stage("recovery", SERVICE, time), stage("writes", DB, 20), stage("repair", "", 300)],
      { objectives: [{ metric: "rto", of: "*", atMost: 60 }] },
    );
    expect(abort).toEqual([
      expect.stringMatching(`^shop/web ${text}`),
      expect.stringMatching(/^Anything fails/),
    ]);
  });

  it("watch the stores if no Service fails", () => {
    expect(sheet([stage("writes", DB, 30), stage("writes", WEB, 1)]).abort[0]).toBe(
      "One of shop/db and shop/web is still down after 1m, well beyond the slowest run.",
    );
  });

  it.each([
    ["addMember", /rebuild them\.$/],
    ["cordon", /This sheet has no way back/],
  ] as const)("name the row from which there is no safe abort, if %s follows it", (kind, ending) => {
    const model = withRunbook([{ kind: "forceNewCluster" }, { kind }]);
    const last = sheet(
      [stage("decision", "dr", 5), stage("step", "dr", 10), stage("step", "dr", 20, { index: 1 })],
      { model },
    ).abort.at(-1);
    expect(last).toMatch(/^From row 3 on/);
    expect(last).toMatch(ending);
  });
});

describe("the instructions", () => {
  it.each<[string, Partly<FailureModel>]>([
    [
      "ip link set dev INTERFACE down",
      {
        kind: "linkDown",
        targets: [
          { kind: "link", from: 0, to: 1, losesCarrier: true },
          { kind: "link", from: 0, to: 1 },
        ],
      },
    ],
    ["netem loss 100%", { kind: "linkDown", targets: [{ kind: "link", from: 0, to: 1 }] }],
    [
      "loss 12.3%",
      { kind: "slow", slow: { latency: 3, loss: 0.12341 }, targets: [{ kind: "centre", centre: 0 }] },
    ],
    ["is 3 times as high", { kind: "slow", slow: { latency: 3 } }],
    ["kill -KILL PID", { kind: "crash" }],
    [
      "`crictl stop --timeout 0 CONTAINER_ID`.",
      { kind: "crash", targets: [{ kind: "podsOf", what: "containers" }] },
    ],
    [
      "`crictl stopp POD_ID` after every start",
      { kind: "crash", targets: [{ kind: "podsOf", untilRepair: true }] },
    ],
    ["start one command for each", { kind: "drain" }],
    ["set the clock back by 30s", { kind: "clock", clock: { byUs: seconds(-30) } }],
    ["change the speed of its clock", { kind: "clock" }],
  ])("for a failure say: %s", (text, fields) => {
    const failure = partly<FailureModel>({ targets: NODES, ...fields });
    expect(failureInstructions({ ...OUTAGE, failure }, modelWith()).cause).toContain(text);
  });

  it("name the nodes of the target once", () => {
    const failure = failureModel("drain", [NODES[0]]);
    const exercises = [OUTAGE, { ...OUTAGE, failure }, PLANNED, { ...PLANNED, isDrain: true, nodes: ["n1"] }];
    expect(exercises.map((one) => failureInstructions(one, modelWith()))).toMatchObject([
      { target: "centre/a, with the nodes a-web-0 and a-web-1" },
      { target: "node/a-web-0", cause: expect.stringMatching(/emptyDir volumes\.$/) },
      { target: "planned work without a failure", undo: "Reverse the steps that were done." },
      { target: "n1", undo: "`kubectl uncordon n1`" },
    ]);
    expect([0, 30, 31].map((count) => nodeWords(Array(count).fill("n")) === "NODES")).toEqual([
      true,
      false,
      true,
    ]);
  });

  it.each<[RegExp, Stage]>([
    [/-n shop .* Terminating/, stage("eviction", WEB)],
    [/-n shop .* Running/, stage("start", WEB)],
    [/^Begin the runbook/, stage("trigger", "dr")],
    [/^The alert/, stage("trigger", "other")],
    [/kubectl drain/, stage("failure", "second")],
    [/Power the machines on/, stage("repair")],
    [/Write 0s if none failed/, stage("recovery", SERVICE)],
    [/succeed again\.$/, stage("recovery", SERVICE, 1, { after: "repair" })],
    [/API object/, stage("dataLoss", "etcd/objects")],
    [/test write/, stage("dataLoss", DB)],
  ])("for a stage match %s", (text, one) => {
    const exercise = {
      ...OUTAGE,
      later: [{ ...OUTAGE, name: "second", failure: failureModel("drain", NODES) }],
    };
    expect(stageInstruction(one, { ...PREDICTION, exercise, model: withRunbook([]) })).toMatch(text);
  });

  it.each<[string, Partly<ActorStep>]>([
    ["`kubectl cordon a-web-0 a-web-1`", { kind: "cordon", nodes: NODES }],
    ["In cluster main: `kubectl delete node NODES`", { kind: "deleteNode", nodes: "observed", cluster: 0 }],
    [
      "`kubectl delete pod -n shop PODS --grace-period=0 --force`",
      { kind: "deletePods", of: DB, force: true },
    ],
    [
      "`kubectl delete pvc -n shop CLAIMS --wait=false`, then `kubectl delete pod -n shop PODS`",
      { kind: "deletePods", of: DB, claims: true },
    ],
    [
      "`kubectl get pods -n shop -o wide -w`",
      { kind: "waitUntil", state: { kind: "podsReady", namespace: "shop" } },
    ],
    ["`kubectl get nodes -w`", { kind: "waitUntil", state: { kind: "nodesReady" } }],
    [
      "Stop these members, and make sure that they cannot start when their machines return.",
      { kind: "fence", centres: [] },
    ],
    ["Follow your own procedure for this store.", { kind: "promoteReplica", of: DB, centres: [] }],
  ])("for a step are: %s", (text, step) => {
    const model = withRunbook([step], { clusters: [{ name: "main" }] });
    expect(stageInstruction(stage("step", "dr"), { ...PREDICTION, model })).toBe(text);
  });

  it.each([
    ["promoteReplica", undefined, "patronictl failover"],
    ["promoteReplica", 0, "patronictl failover"],
    ["promoteReplica", 1, "Remove `standby_cluster`"],
    ["switchover", undefined, "patronictl switchover"],
    ["switchover", 1, "demote-cluster"],
  ] as const)("for %s to cluster 0, with Patroni's primary in cluster %s, use %s", (kind, primary, command) => {
    const procedures = { promoteReplica: {}, promoteCluster: {}, switchover: {}, switchoverCluster: {} };
    const store = {
      name: "db",
      members: [{ workload: DB }],
      profile: "patroni",
      procedures,
      ...(primary !== undefined && { acrossClusters: { primary } }),
    };
    const model = withRunbook([{ kind, of: DB, centres: [0] }], {
      applications: [{ name: WEB, members: [] }, store],
    });
    expect(stageInstruction(stage("step", "dr"), { ...PREDICTION, model })).toContain(command);
  });
});
