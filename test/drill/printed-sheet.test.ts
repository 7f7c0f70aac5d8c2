/** Writes the sheet for hand-made stages. Times are in seconds. */
import { describe, expect, it } from "vitest";
import type { ConditionRow } from "../../src/base/metrics/conditions.ts";
import type { FailureModel } from "../../src/cluster/model/failures.ts";
import type { ActorStep } from "../../src/cluster/model/manual-actions.ts";
import { sheetStages } from "../../src/drill/sheet-stages.ts";
import type { Stage } from "../../src/drill/stages.ts";
import { procedureLink } from "../../src/report/drill/links.ts";
import { sheetTable, timeText } from "../../src/report/drill/sheet.ts";
import { sheetHtml } from "../../src/report/drill/sheet-html.ts";
import { sheetLines } from "../../src/report/terminal/drill.ts";
import { scenarioText } from "../cluster/applications/harness.ts";
import { compiledOf } from "../cluster/scenarios.ts";
import { DB, failureModel, type Partly, partly, SERVICE, seconds, WEB } from "../hand-made.ts";
import { inputOf, runOf } from "../report/hand-made-runs.ts";
import { NODES, sheet, sheetOfSteps, withRunbook } from "./hand-made-sheets.ts";
import { expecting, OUTAGE, PLANNED, stage } from "./hand-made-stages.ts";

const rtoOf = (atMost: number) => ({ objectives: [{ metric: "rto", of: "*", atMost }] });
/** The subjects and durations that a sentence names. */
const valuesIn = (sentence: string): string[] => sentence.match(/shop\/\w+|\b\d+[ms]\b/g) ?? [];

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

  it("expect no copy if all data is lost, and the harm has the cause", () => {
    const unusable = [{ source: { kind: "backup", backup: 0 }, cause: "backupDestroyed" }] as const;
    const conditions = [
      partly<ConditionRow>({
        of: DB,
        condition: "dataDamaged",
        cause: "backupDestroyed",
        fromUs: 0,
        untilUs: null,
        facts: { damage: { unusable, stages: [] } },
      }),
    ];
    const { rows, harm } = sheet([stage("dataLoss", DB)], {
      results: inputOf([runOf(0, [], { conditions })]),
    });
    expect(rows.find(({ id }) => id === `dataLoss/${DB}`)?.expected).toBe("no copy");
    expect(harm).toContainEqual(expect.stringMatching(/^No clean copy .* destroyed/));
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

  it("time an outage by its length if it begins later than the failure in any run", () => {
    const run = (beginsUs: number) => [
      stage("recovery", SERVICE, beginsUs / 1e6 + 16, { beginsUs }),
      stage("outage", SERVICE, 16, { beginsUs }),
    ];
    const rowsOf = (...runs: Stage[][]) =>
      sheet([], { expectation: expecting(...runs) }).rows.flatMap(({ id, expected }) =>
        id.includes(SERVICE) ? `${id}: ${expected}` : [],
      );
    expect(rowsOf(run(0), run(0))).toEqual([`recovery/${SERVICE}: 16s`]);
    expect(rowsOf(run(0), run(seconds(900)))).toEqual([`outage/${SERVICE}: 16s`]);
  });

  it.each([
    [60.4, 90, "50s", "1m"],
    [60.4, 60, "51s", "1m 01s"],
    [59.6, 60, "50s", "1m"],
  ])(
    "of an outage of %fs with an objective of %is add up on its side of the objective",
    (time, bound, expected, endsAt) => {
      const stages = [
        stage("decision", "dr", 9.6),
        stage("recovery", SERVICE, time, { after: "decision/dr" }),
      ];
      expect(sheet(stages, rtoOf(bound)).rows[2]).toMatchObject({ since: "row 2", expected, endsAt });
    },
  );

  it("have the times of the run of the given rank, and keep a loss of less than a second", () => {
    const runs = [
      [undefined, 0.25],
      [90, 0],
      [30, 0],
    ].map(([time, loss]) => [stage("recovery", SERVICE, time), stage("dataLoss", DB, loss)]);
    const expectedAt = (rank: number, slowestIds: string[] = []) =>
      sheet([], { expectation: { ...expecting(...runs), rank, slowestIds } }).rows.flatMap(
        ({ id, expected }) => (id.includes("shop") ? expected : []),
      );
    expect([expectedAt(0), expectedAt(1), expectedAt(1, [`dataLoss/${DB}`])]).toEqual([
      ["no end", "250ms"],
      ["1m 30s", "0s"],
      ["1m 30s", "250ms"],
    ]);
  });

  it("have whole seconds, and no negative zero", () => {
    expect([1.4, -0.4, -0.6].map(seconds).map(timeText)).toEqual(["1s", "0s", "-1s"]);
  });

  it("are the same in the CSV file, on the page and in the terminal", () => {
    const printed = sheet([stage("detection", "", 40, { detail: "a <delay>" }), stage("decision", "dr", 5)]);
    const how = printed.rows[1]?.how;
    expect(how).toMatchSnapshot();
    expect([...sheetTable(printed).rows][1]).toEqual([
      2,
      "for decision",
      "row 1",
      "5s",
      "5s",
      "",
      how,
      "decision/dr",
    ]);
    const html = sheetHtml(printed, "seatrial drill", "1");
    expect(html).toContain("(clock time)</b></td>");
    expect(html).toContain(`<small>${how}</small></td><td>row 1</td><td>5s</td>`);
    expect(html).toMatch(/>Recovery<.*>Kubernetes \(optional.*The slowest run has a &\S+;delay/s);
    expect(sheetLines(printed, { width: 100, details: false, footer: [] })).toContainEqual(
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
    const { harm } = sheet([], { expectation });
    expect(harm.map(valuesIn)).toEqual([
      ["shop/api", "shop/web", "50s"],
      ["shop/db", "20s"],
      ["shop/db"],
      ["shop/web"],
    ]);
    expect(harm).toMatchSnapshot();
    expect(sheet([stage("writes", DB, 20)]).harm).toEqual([harm[1]]);
    expect(sheet([]).harm).toMatchSnapshot();
  });

  it.each([
    [60, [["shop/web", "1m"]]],
    [100, [["shop/web", "3m"]]],
    [300, []],
  ])("limit an expected outage of %is, until the failure is undone: %j", (time, limits) => {
    const stages = [stage("recovery", SERVICE, time), stage("writes", DB, 20), stage("repair", "", 300)];
    const { abort } = sheet(stages, rtoOf(60));
    expect(abort.map(valuesIn)).toEqual([...limits, [], ["5m"]]);
    expect(abort).toMatchSnapshot();
  });

  it("watch the stores if no Service fails", () => {
    const [limit = ""] = sheet([stage("writes", DB, 30), stage("writes", WEB, 1)]).abort;
    expect(valuesIn(limit)).toEqual(["shop/db", "shop/web", "1m"]);
  });

  it.each([
    [30, "5m"],
    [400, "10m"],
    [undefined, "5m"],
  ])("end a permanent failure with an outage of %ss after %s", (time, end) => {
    const { rows, undoSteps } = sheet([stage("recovery", SERVICE, time)]);
    expect(rows.find(({ id }) => id === "repair")?.expected).toBe(end);
    expect(undoSteps).toEqual([`After ${end}, or when you abort: Power the machines on.`]);
  });

  it.each<Partly<ActorStep>>([
    { kind: "forceNewCluster", member: 2 },
    { kind: "promoteReplica", of: DB, centres: [2] },
    { kind: "deletePods", of: DB, claims: true },
  ])("put the limit for aborting before the point of no return of %j", (step) => {
    const steps: Partly<ActorStep>[] = [{ kind: "wait", forUs: 1 }, step, { kind: "compact" }];
    const { abort, noReturn, rows } = sheetOfSteps(steps, {}, [stage("recovery", SERVICE, 200)]);
    expect(noReturn).toEqual({ row: 3, text: "Point of no return: row 3, for step, done at 2m." });
    expect(rows.map(({ how }) => how.startsWith("POINT OF NO RETURN")).indexOf(true)).toBe(2);
    expect(abort).toEqual([
      expect.stringMatching(/^Anything fails/),
      expect.stringMatching(/row 3, at 1m\./),
      expect.stringMatching(/^Point of no return.*no safe abort/),
    ]);
  });

  it("say if a network fault ends before the point of no return, and when it removes itself", () => {
    const stages = [stage("step", "dr", 400), stage("repair", "", 300)];
    const model = withRunbook([{ kind: "promoteReplica", of: DB, centres: [2] }]);
    const { abort } = sheet(stages, {
      model,
      exercise: { ...OUTAGE, failure: failureModel("isolate", NODES) },
    });
    expect(abort.join()).toMatch(/undone after 5m, before row 2 is done.*removes itself after 10m/);
  });

  it("expect the API to fail while etcd has no leader", () => {
    const { harm } = sheet([], { expectation: { ...expecting([]), noQuorumUs: seconds(600) } });
    expect(harm).toEqual([expect.stringMatching(/API.* 10m/)]);
    expect(harm).toMatchSnapshot();
  });

  it("have no way back from a terminated instance", () => {
    const failure = failureModel("terminateInstance", NODES);
    expect(sheet([], { exercise: { ...OUTAGE, failure } }).noReturn?.row).toBe(1);
  });

  it("undo every step: first the cluster, then the traffic, then the spare capacity", () => {
    const { undoSteps } = sheetOfSteps(
      [
        { kind: "scale", workload: "Deployment", namespace: "shop", name: "web", replicas: 6 },
        { kind: "shiftTrafficFrom", centres: [0] },
        { kind: "fenceEtcd", members: [0, 1] },
        { kind: "restore", members: [2] },
        { kind: "outOfService", nodes: NODES },
        { kind: "cordon", nodes: NODES },
      ],
      { network: { entryPoints: [{ name: "gslb", kind: "dns", isFailbackManual: true }] } },
    );
    expect(undoSteps).toEqual(
      [
        /^If row 5 .* etcd-a and etcd-b .*old data/,
        /^After 9m.*Power the machines on/,
        /^If row 4 .* Lift the fence of etcd-a and etcd-b/,
        /^If row 5 .* as a learner/,
        /^If row 6 .*taint nodes a-web-0 a-web-1 \S+NoExecute-`/,
        /^If row 7 .*uncordon a-web-0 a-web-1/,
        /^If row 3 .* Enable a /,
        /^If gslb has left/,
        /^If row 2 .*--replicas=2`/,
      ].map((text) => expect.stringMatching(text)),
    );
    expect(undoSteps[0]).toMatchSnapshot();
  });

  it("name the budget that blocks a drain", () => {
    const blocked = stage("drained", "", undefined, { isBlocked: true, detail: "a drain that X blocks" });
    const table = [...sheetTable(sheet([blocked])).rows].map(String);
    expect(table).toContainEqual(expect.stringMatching(/no end.*a drain that X blocks.*,drained$/));
    expect(table).toContainEqual(expect.stringMatching(/Expected harm.*Expect a drain that X blocks/));
  });
});

describe("the instructions", () => {
  const link = { kind: "link", from: 0, to: 1 } as const;
  const sheetFor = (fields: Partly<FailureModel>, affected: string[] = []) =>
    sheet([], {
      exercise: { ...OUTAGE, failure: partly<FailureModel>({ targets: NODES, ...fields }) },
      expectation: { ...expecting([stage("repair", "", 130)]), affected: new Set(affected) },
    });

  it.each<[RegExp, Partly<FailureModel>]>([
    [/timeout 480s.*by itself after 8m/, { kind: "isolate" }],
    [/timeout 480s.*API_PORT/, { kind: "apiUnreachable" }],
    [/timeout 480s.*oifname/, { kind: "linkDown", targets: [link] }],
    [
      /^[^`]*rollback after 8m[^`]*static routes[^`]*$/,
      { kind: "linkDown", targets: [{ ...link, losesCarrier: true }] },
    ],
    [
      /further \S+ from a to b\. Drop 12.3 %.*rollback after 8m/,
      { kind: "slow", slow: { latency: 3, loss: 0.12341 }, targets: [link] },
    ],
    [/^Drop 5 %/, { kind: "slow", slow: { latency: 1, loss: 0.05 }, targets: [link] }],
    [
      /is 3 times as high/,
      { kind: "slow", slow: { latency: 3 }, targets: [{ kind: "etcdMember", member: 0 }] },
    ],
    [/^Cut the power/, { kind: "crash" }],
    [/SIGKILL/, { kind: "crash", targets: [{ kind: "etcdMember", member: 0 }] }],
    [
      /its containers .* period\./,
      { kind: "crash", targets: [{ kind: "podsOf", workload: WEB, what: "containers" }] },
    ],
    [
      /its sandbox .* after every start/,
      { kind: "crash", targets: [{ kind: "podsOf", workload: WEB, what: "sandboxes", untilRepair: true }] },
    ],
    [/emptydir-data --timeout=130s.*once for each node/, { kind: "drain" }],
    [/back by 30s/, { kind: "clock", clock: { byUs: seconds(-30) } }],
    [/at 0.5 times its speed/, { kind: "clock", clock: { rate: 0.5 } }],
  ])("for a failure of 130s match %s", (text, fields) => {
    expect(sheetFor(fields).cause).toMatch(text);
  });

  it("force a drain only if the runs lose a pod without a controller", () => {
    expect(sheetFor({ kind: "drain" }, ["pod/shop/tool"]).cause).toMatch(
      /--force --timeout.*such as shop\/tool/,
    );
  });

  it("name the target's nodes once, and the control plane if the model loses it too", () => {
    const centre = [{ kind: "centre", centre: 0 }] as const;
    const targets = [
      sheetFor({ kind: "power", targets: centre }).target,
      sheetFor({ kind: "shutdown", targets: centre }).target,
      sheetFor({ kind: "drain", targets: [NODES[0]] }).target,
      sheet([], { exercise: PLANNED }).target,
    ];
    expect(targets.map((target) => target.match(/\w+-[\w-]+/g))).toEqual([
      ["a-web-0", "a-web-1", "etcd-a", "api-a"],
      ["a-web-0", "a-web-1"],
      ["a-web-0"],
      null,
    ]);
    expect(targets).toMatchSnapshot();
  });

  it("fail and restore the members of an external store that the model loses with their centre", () => {
    const placedStores = [{ name: "external/rds", centres: [0, 1], witnesses: [] }];
    const { target, cause, undo } = sheet([], { model: withRunbook([], { placedStores }) });
    for (const text of [target, cause, undo]) expect(text).toMatch(/rds in a\b/);
  });

  it("give each of several failures its own filter, timer and undo", () => {
    const second = {
      ...OUTAGE,
      name: "second",
      atUs: seconds(220),
      failure: failureModel("isolate", NODES, { name: "second" }),
    };
    const { rows, undoSteps } = sheet([stage("failure", "second", 120)], {
      exercise: { ...OUTAGE, later: [second] },
    });
    expect(rows[1]?.how).toMatch(/table inet seatrial2 .*timeout 480s/);
    expect(undoSteps).toEqual([
      expect.stringContaining("Power"),
      expect.stringMatching(/^For "second", after 5m.*delete table inet seatrial2/),
    ]);
  });

  it.each<[RegExp, Stage]>([
    [/^Begin the runbook/, stage("trigger", "dr", 1)],
    [/^The alert/, stage("trigger", "other", 1)],
    [/Write 0s if none failed/, stage("recovery", SERVICE, 1)],
    [/it begins after 15m/, stage("outage", SERVICE, 1, { beginsUs: seconds(900) })],
    [/API object/, stage("dataLoss", "etcd/objects", 1)],
    [/test write/, stage("dataLoss", DB, 1)],
  ])("for a stage match %s", (text, shown) => {
    expect(sheet([shown]).rows.find(({ id }) => id === shown.id)?.how).toMatch(text);
  });

  it.each<[RegExp, Partly<ActorStep>[]]>([
    [/^Run `kubectl cordon a-web-0 a-web-1`/, [{ kind: "cordon", nodes: NODES }]],
    [/^In cluster main: Run `kubectl uncordon NODES`/, [{ kind: "uncordon", nodes: "observed", cluster: 0 }]],
    [/--timeout=300s/, [{ kind: "drain", nodes: NODES }]],
    [/pods of shop\/db, by force/, [{ kind: "deletePods", of: DB, force: true }]],
    [
      /etcd-a and etcd-b cannot start.* on etcd-c only.*new cluster token/,
      [{ kind: "restore", members: [2] }],
    ],
    [
      /^Never start etcd-a with its old data. Add it as a learner/,
      [
        { kind: "restore", members: [2] },
        { kind: "addMember", member: 0 },
      ],
    ],
    [
      /^Lift the fence of etcd-a/,
      [
        { kind: "fenceEtcd", members: [0] },
        { kind: "addMember", member: 0 },
      ],
    ],
    [/Stop every member of shop\/db that still runs/, [{ kind: "restoreData", of: DB, centres: [0] }]],
  ])("for the last step match %s", (text, steps) => {
    expect(sheetOfSteps(steps, { clusters: [{ name: "main" }] }).rows[steps.length]?.how).toMatch(text);
  });

  it("prepare a fence that needs no running machine", () => {
    expect(sheetOfSteps([{ kind: "fence", of: DB, centres: [0] }]).prepare.at(-1)).toMatch(
      /fence the members of shop\/db in a .* off or cut off/,
    );
    expect(sheetOfSteps([{ kind: "fence", of: "external/rds", centres: [0] }]).rows[1]?.how).toMatch(
      /security groups/,
    );
  });

  it.each([
    ["promoteReplica", undefined, "rest_api.rst"],
    ["promoteReplica", 0, "rest_api.rst"],
    ["promoteReplica", 1, "ha_multi_dc.rst"],
    ["switchover", undefined, "rest_api.rst"],
    ["switchover", 1, "patronictl.rst"],
  ] as const)(
    "for %s to cluster 0, with Patroni's primary in cluster %s, link to %s",
    (kind, primary, page) => {
      const procedures = { promoteReplica: {}, promoteCluster: {}, switchover: {}, switchoverCluster: {} };
      const store = {
        name: "db",
        members: [{ workload: DB }],
        profile: "patroni",
        procedures,
        ...(primary !== undefined && { acrossClusters: { primary } }),
      };
      const printed = sheetOfSteps([{ kind, of: DB, centres: [0] }], {
        applications: [{ name: WEB, members: [] }, store],
      });
      expect(sheetHtml(printed, "", "")).toContain(
        `<a href="https://github.com/patroni/patroni/blob/HEAD/docs/${page}">`,
      );
    },
  );

  it.each([
    ["promoteReplica", 2, "API_FailoverGlobalCluster"],
    ["switchover", 2, "API_SwitchoverGlobalCluster"],
    ["switchover", 1, "API_FailoverDBCluster"],
  ] as const)("for %s of Aurora to centre %s, link to %s", (kind, centre, page) => {
    const external = [
      {
        name: "db",
        preset: "aurora",
        centres: ["a", "b"],
        witness: "control",
        standby: { centres: ["c"], lag: "1s" },
      },
    ];
    const { model } = compiledOf(scenarioText([], { external }));
    const printed = sheetOfSteps([{ kind, of: "external/db", centres: [centre] }], {
      external: model.external ?? [],
      placedStores: model.placedStores ?? [],
    });
    expect(printed.rows[1]?.how).toContain(`/${page}.html`);
  });

  it("keep the heading of a source that is no repository, and the backticks of a path", () => {
    expect(procedureLink("https://example.org/upgrade: Maintenance Mode")).toBe(
      "https://example.org/upgrade (Maintenance Mode)",
    );
    expect(sheetHtml(sheet([]), "seatrial drill 'a`b`.yaml'", "")).toContain("a`b`.yaml");
  });
});
