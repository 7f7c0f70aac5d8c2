/** Reduces hand-made runs to stages. The drill begins at 100s of each run. */
import { describe, expect, it } from "vitest";
import type { EventRow, Replication } from "../../src/base/metrics/replication.ts";
import type { RunbookStep } from "../../src/base/metrics/runbooks.ts";
import { SECOND } from "../../src/base/units/time.ts";
import type { Model } from "../../src/cluster/model/model.ts";
import { estimateOf, expectationOf } from "../../src/drill/expected.ts";
import type { Exercise } from "../../src/outages/exercises.ts";
import {
  causeRow,
  conditionRow,
  DB,
  failureModel,
  failureRow,
  modelWith,
  type Partly,
  partly,
  QUIET_RUN,
  SERVICE,
  seconds,
  spansEndingAt,
  stagesAt,
  trialFacts,
  WEB,
} from "../hand-made.ts";
import { OUTAGE, PLANNED } from "./hand-made-stages.ts";

type Run = Partly<Replication>;

const SECOND_FAILURE = {
  ...OUTAGE,
  atUs: seconds(200),
  failure: failureModel("power", [], { name: "second" }),
};
const SEQUENCE = { ...OUTAGE, later: [SECOND_FAILURE] };
const DRAIN = { ...OUTAGE, isDrain: true };
const REPAIRED = [failureRow({ endedUs: seconds(400) })];

function reduced(runs: Run[], exercise = OUTAGE, model: Partly<Model> = {}) {
  const whole = runs.map((run) =>
    partly<Replication>({ ...QUIET_RUN, failures: [], events: [], pods: [], metrics: [], ...run }),
  );
  return expectationOf(
    whole,
    modelWith(model),
    exercise,
    trialFacts({ horizonUs: seconds(1000), placeholders: [] }),
  );
}

/** Lists the stages as `earlier stage > stage: end`, in seconds since the drill began. */
function outline(run: Run, exercise?: Exercise, model?: Partly<Model>): string[] {
  return Array.from(
    reduced([run], exercise, model).stages.values(),
    ({ id, after, atUs }) => `${after} > ${id}: ${atUs === undefined ? "no end" : atUs / SECOND}`,
  );
}

function step(from: number, until: number, fields: Partial<RunbookStep> = {}): RunbookStep {
  return { kind: "cordon", text: "cordon a", startUs: seconds(from), endUs: seconds(until), ...fields };
}

function runbook(actor: string, triggered: number, ...steps: RunbookStep[]) {
  return { actor, triggeredUs: seconds(triggered), steps };
}

function changed(at: number, subject: string, change: NonNullable<EventRow["change"]>) {
  return { atUs: seconds(at), subject, change };
}

describe("the manual stages", () => {
  it("include the repair, and the beginning of each later failure", () => {
    const failures = [...REPAIRED, failureRow({ failure: "second", atUs: seconds(200) })];
    expect(outline({ failures }, SEQUENCE)).toEqual(["begin > repair: 300", "begin > failure/second: 100"]);
    expect(
      [OUTAGE, DRAIN, SEQUENCE].map(
        (exercise) => reduced([{ failures }], exercise).stages.get("repair")?.text,
      ),
    ).toMatchSnapshot();
  });

  it("follow the first execution of a runbook that began a step during the drill", () => {
    const runbooks = [
      runbook("dr", 99, step(99, 99)),
      runbook("dr", 110),
      runbook(
        "dr",
        120,
        step(150, 180, { actedUs: seconds(170) }),
        step(180, 190, { refusal: "failover", reason: "no replica" }),
      ),
      runbook("dr", 500, step(500, 510)),
    ];
    expect(outline({ runbooks })).toEqual([
      "begin > trigger/dr: 20",
      "trigger/dr > decision/dr: 50",
      "decision/dr > step/dr#1: 80",
      "step/dr#1 > step/dr#2: no end",
    ]);
    expect([...reduced([{ runbooks }]).stages.values()].slice(2)).toMatchObject([
      { systemUs: seconds(10) },
      { detail: "a refusal, because no replica" },
    ]);
    expect(
      outline({ runbooks }, { ...OUTAGE, timedActors: [partly({ name: "dr" }), partly({ name: "other" })] }),
    ).toEqual([]);
  });

  it.each([
    [0, 100, "other", false],
    [0, 101, "other", true],
    [5, 100, "other", true],
    [5, 101, "dr", false],
  ])(
    "with a delay of %is, an alert at %is and the first actor %s have a trigger: %s",
    (delay, at, firstActor, expected) => {
      const { stages } = reduced(
        [{ runbooks: [runbook("dr", at, step(at, 150))] }],
        { ...OUTAGE, firstActor },
        { actors: [{ name: "dr", trigger: { kind: "outage", forUs: seconds(delay) } }] },
      );
      expect([...stages.keys()]).toEqual(expected ? ["trigger/dr", "step/dr#1"] : ["step/dr#1"]);
    },
  );

  it("count a runbook with a fixed time from what ended last", () => {
    const run = {
      failures: REPAIRED,
      runbooks: [runbook("dr", 120, step(120, 150), step(150, 450)), runbook("back", 400, step(400, 410))],
    };
    expect(outline(run, OUTAGE, { actors: [{ name: "back", trigger: { kind: "at" } }] })).toContain(
      "repair > trigger/back: 300",
    );
    expect(outline(run)).toContain("begin > trigger/back: 300");
  });

  it.each([
    ["waitUntil", 399, 400, "repair"],
    ["waitUntil", 400, 410, "trigger/dr"],
    ["waitUntil", 390, 399, "trigger/dr"],
    ["wait", 390, 410, "trigger/dr"],
  ])("with a repair at 400s count %s from %is to %is since %s", (kind, from, until, after) => {
    const runbooks = [runbook("dr", from, step(from, until, { kind }))];
    expect(outline({ failures: REPAIRED, runbooks }).at(-1)).toBe(`${after} > step/dr#1: ${until - 100}`);
  });
});

describe("the stage of a Service", () => {
  const backends = { [SERVICE]: [WEB, DB] };
  const id = `recovery/${SERVICE}`;

  it.each([
    [0, 0, []],
    [75, 70, [failureRow(), failureRow({ workload: DB, rtoUs: seconds(70), outageAfterUs: seconds(5) })]],
    [
      "no end",
      "no end",
      [failureRow(), failureRow({ workload: DB, rtoUs: null, rtoAtLeastUs: 1, censored: true })],
    ],
  ])("ends with its slowest workload at %s, and lasts its RTO of %s", (end, rto, failures) => {
    expect(outline({ backends, failures })).toEqual([
      `begin > ${id}: ${end}`,
      `begin > outage/${SERVICE}: ${rto}`,
    ]);
  });

  it.each([
    ["a drain", DRAIN],
    ["several failures", SEQUENCE],
  ])("is its RTO during %s, and knows when that outage begins", (_, exercise) => {
    const failures = [failureRow({ atUs: seconds(200), rtoUs: seconds(70), outageAfterUs: seconds(5) })];
    const stages = [...reduced([{ backends, failures }], exercise).stages.values()].filter(
      ({ of }) => of === SERVICE,
    );
    expect(stages).toMatchObject([{ kind: "outage", atUs: seconds(70), beginsUs: seconds(105) }]);
  });

  it("counts from the last step for which its users waited, and describes the rest", () => {
    const users = spansEndingAt(
      ["noticed", 10],
      ["step", 30],
      ["failover", 48.5],
      ["endpointsIn", 49],
      ["proxies", 50],
      ["clients", 90],
    ).map((span) => ({ ...span, runbook: "dr", step: "promote" }));
    const promote = { text: "promote" };
    const runbooks = [
      runbook("dr", 50, step(50, 60, promote)),
      runbook("other", 100, step(100, 101), step(101, 102)),
      runbook("dr", 100, step(100, 130), step(130, 130, promote), step(130, 140), step(140, 150, promote)),
    ];
    const recovery = reduced([{ backends, runbooks, failures: [failureRow({ users })] }]).stages.get(id);
    expect(recovery).toMatchObject({ after: "step/dr#2", detail: expect.stringMatching(/^19s .* 1s /) });
    expect(recovery?.detail).toMatchSnapshot();
  });

  it("is its longest outage during planned work", () => {
    const outage = (from: number, until: number, of = SERVICE) => ({
      of,
      fromUs: seconds(from),
      untilUs: seconds(until),
    });
    const lengths = [
      [],
      [outage(0, 90), outage(100, 130), outage(200, 210), outage(100, 900, "service/shop/db")],
      [{ ...outage(990, 1000), ongoing: true }],
    ].map((outages) => reduced([{ backends, outages }], PLANNED).stages.get(`outage/${SERVICE}`)?.atUs);
    expect(lengths).toEqual([0, seconds(30), undefined]);
  });

  it("is described by the slowest run, and estimated from all", () => {
    const runs = [20, 90, 30].map((time) => ({ backends, failures: [failureRow({ rtoUs: seconds(time) })] }));
    const expectation = reduced(runs);
    expect(expectation.stages.get(id)?.atUs).toBe(seconds(90));
    expect(estimateOf(expectation, id)).toEqual({
      expectedUs: seconds(90),
      minUs: seconds(20),
      medianUs: seconds(30),
      maxUs: seconds(90),
    });
    expect(reduced(runs.slice(0, 1))).toMatchObject({ backends, lengthUs: seconds(900), losesLeader: false });
    expect(
      reduced([...runs, { failures: [failureRow(), failureRow({ stages: stagesAt({ kcmLeader: 20 }) })] }])
        .losesLeader,
    ).toBe(true);
  });
});

it.each([
  [130, "begin > drained: 30"],
  [400, "begin > drained: no end"],
  [null, "begin > drained: no end"],
])("a drain that is undone at 400s, and whose last node is left at %ss, is %s", (until, expected) => {
  const exercise = { ...DRAIN, failure: failureModel("drain", [], { name: "outage" }) };
  const facts = { blockedBy: [{ of: "poddisruptionbudget/shop/db", field: "minAvailable" } as const] };
  const conditions = [
    conditionRow("node/n1", "drain", 100, 110),
    conditionRow("node/n2", "drain", 100, until, { facts }),
  ];
  const run = { failures: [failureRow({ failure: "outage", endedUs: seconds(400) })], conditions };
  expect(outline(run, exercise)).toContain(expected);
  expect(reduced([run], exercise).stages.get("drained")?.detail).toBe(
    until === 130 ? undefined : "a drain that PodDisruptionBudget shop/db blocks",
  );
});

it("gives the harm to a store no end if it outlasts the run", () => {
  const { stages } = reduced([
    {
      conditions: [conditionRow(DB, "noPrimary", 100, null), conditionRow(WEB, "noPrimary", 100, 130)],
      metrics: [
        { metric: "rto", of: DB, value: 9 },
        { metric: "rpo", of: DB, value: 2 },
        { metric: "writesStopped", of: DB, value: 900 },
        { metric: "writesStopped", of: WEB, value: 30 },
        { metric: "rpo", of: "etcd/objects", value: 5, censored: true },
      ],
    },
  ]);
  expect(Array.from(stages.values(), ({ text, atUs }) => [text, atUs])).toEqual([
    ["for which writes to shop/db are lost (RPO)", seconds(2)],
    ["without writes to shop/db", undefined],
    ["without writes to shop/web", seconds(30)],
    ["for which writes to etcd are lost (RPO)", undefined],
  ]);
});

describe("the stages of Kubernetes", () => {
  const event = (at: number, subject: string, kind: string) => ({
    atUs: seconds(at),
    subject,
    kind: `Pod/${kind}`,
    detail: "",
  });
  const pods = [
    { pod: "web-gone", workload: WEB, node: "n1", createdUs: 0, endedUs: seconds(99) },
    { pod: "web-old", workload: WEB, node: "n1", createdUs: 0, endedUs: seconds(100) },
    { pod: "web-new", workload: WEB, node: "n3", createdUs: seconds(450) },
    { pod: "db-0", workload: DB, node: "n3", createdUs: seconds(100) },
  ];
  const replacement = [
    event(450, "web-old", "deleting"),
    event(450, "web-new", "created"),
    event(451, "web-new", "bound"),
    event(455, "web-new", "started"),
    event(460, "web-new", "ready"),
  ];

  it("follow a lost pod to its replacement", () => {
    const events = [
      changed(50, "n1", "notReady"),
      event(60, "db-0", "deleting"),
      changed(110, "n1", "ready"),
      changed(110, "n3", "ready"),
      changed(140, "n1", "notReady"),
      changed(141, "n2", "notReady"),
      changed(141, "n2", "tainted"),
      changed(151, "n1", "tainted"),
      ...replacement,
      changed(600, "n1", "ready"),
      changed(700, "n2", "ready"),
    ];
    expect(outline({ pods, events })).toEqual([
      "begin > detection: 40",
      "detection > detection#2: 41",
      "begin > nodesBack: 500",
      `detection > eviction/${WEB}: 350`,
      `eviction/${WEB} > scheduling/${WEB}: 351`,
      `scheduling/${WEB} > start/${WEB}: 355`,
      `start/${WEB} > ready/${WEB}: 360`,
    ]);
    const { affected, podCounts, stages } = reduced([{ pods, events }]);
    expect([...affected]).toEqual([WEB]);
    expect(Object.fromEntries(podCounts)).toEqual({ [WEB]: 1, [DB]: 1 });
    expect(stages.get(`eviction/${WEB}`)?.inAnyOrderUs).toEqual([seconds(340), seconds(350)]);
    expect(Array.from(stages.values(), ({ text }) => text).slice(0, 4)).toMatchSnapshot();
  });

  it("count a drain's evictions until the uncordon, and elsewhere only preemptions", () => {
    const drain = [changed(100, "n1", "cordoned"), event(100, "web-old", "deleting")];
    const deleted = event(120, "db-0", "deleting");
    expect(outline({ pods, events: [...drain, deleted] })).toEqual([`begin > eviction/${WEB}: 0`]);
    expect(outline({ pods, events: [...drain, { ...deleted, change: "preempted" }] })).toEqual([
      `begin > eviction/${WEB}: 0`,
      `begin > eviction/${DB}: 20`,
    ]);
    expect(
      outline({
        pods,
        events: [changed(100, "n1", "cordoned"), changed(450, "n1", "uncordoned"), ...replacement],
      }),
    ).toEqual([]);
  });
});

describe("the stages of a failover", () => {
  const failovers = (...args: Parameters<typeof outline>) =>
    outline(...args).filter((line) => /> (failover|dns|entry)/.test(line));
  const store = (fields: Partly<NonNullable<Model["applications"]>[number]> = {}) => ({
    applications: [{ name: DB, members: [], ...fields }],
  });
  const events = [
    changed(50, DB, "elected"),
    changed(110, WEB, "elected"),
    changed(140, "n1", "notReady"),
    changed(200, DB, "elected"),
  ];

  it.each([
    ["members", [`begin > failover/${DB}: 100`]],
    ["operator", [`detection > failover/${DB}: 100`]],
    ["none", []],
  ] as const)("with an election by %s are %j", (election, expected) => {
    expect(failovers({ events }, OUTAGE, store({ election }))).toEqual(expected);
  });

  it("leave out what people or another failure may have caused", () => {
    const acted = (kind: string, at: number) => ({
      events,
      runbooks: [runbook("dr", at, step(at, at, { kind, actedUs: seconds(at) }))],
    });
    for (const exercise of [DRAIN, PLANNED, SEQUENCE])
      expect(failovers({ events }, exercise, store())).toEqual([]);
    expect(
      [acted("promoteReplica", 150), acted("promoteReplica", 100), acted("cordon", 150)].map(
        (run) => failovers(run, OUTAGE, store()).length,
      ),
    ).toEqual([0, 1, 1]);
  });

  it.each([
    [399, [`begin > failover/${DB}: 299`, "begin > entryFailover: 299"]],
    [400, []],
  ])("of a store without pods and of the users at %is, with a repair at 400s, are %j", (end, expected) => {
    const conditions = [
      conditionRow(DB, "noPrimary", 10, 20),
      conditionRow(DB, "noPrimary", 100, end, { cause: "failover" }),
    ];
    const causes = [
      causeRow("entryFailover", 100, 110),
      causeRow("entryFailover", 100, end),
      causeRow("entryFailover", 400, 430),
    ];
    expect(failovers({ failures: REPAIRED, conditions, causes }, OUTAGE, store({ isPlaced: true }))).toEqual(
      expected,
    );
  });

  it("of DNS end with the changed record, and one TTL later", () => {
    const checked = (subject: string, at: number) => ({
      subject,
      atUs: seconds(at + 5),
      checkedUs: seconds(at),
    });
    const run = {
      events: [checked("gslb", 100), checked("other", 110), checked("gslb", 130)],
      causes: [causeRow("entryFailover", 100, 110)],
    };
    expect(
      failovers(run, OUTAGE, {
        network: {
          entryPoints: [
            { name: "gslb", kind: "dns", ttlUs: seconds(45) },
            { name: "idle", kind: "dns" },
            { name: "other" },
          ],
        },
      }),
    ).toEqual(["begin > dnsRecord/gslb: 30", "dnsRecord/gslb > dnsCaches/gslb: 75"]);
  });
});

describe("the stages of pods", () => {
  const pods = [
    { pod: "shop/web-0", workload: WEB, node: "a", createdUs: 0 },
    { pod: "shop/web-1", workload: WEB, node: "b", createdUs: seconds(130) },
  ];
  const events = [
    { atUs: seconds(130), kind: "Pod/bound", subject: "shop/web-1" },
    changed(150, "a", "notReady"),
  ];

  it("take no time if they precede their usual cause", () => {
    const evicted = { atUs: seconds(130), kind: "Pod/deleting", subject: "shop/web-0" };
    const expectation = reduced([{ pods, events: [evicted, ...events] }]);
    expect(estimateOf(expectation, `eviction/${WEB}`, "detection")?.expectedUs).toBe(0);
  });

  it("count from the node's return if a pod is Ready again without a start", () => {
    const back = [
      changed(200, "a", "ready"),
      { atUs: seconds(202), kind: "Pod/ready", subject: "shop/web-0" },
    ];
    expect(outline({ pods, events: [...events, ...back] }).at(-1)).toBe(`nodesBack > ready/${WEB}: 102`);
  });

  it("have no replacement for a pod that was not evicted", () => {
    expect(outline({ pods, events })).toEqual(["begin > detection: 50"]);
  });
});
