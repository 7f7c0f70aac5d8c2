/** Tests how EtcdStudy files are validated, expanded into variants and compiled. */
import { readFileSync } from "node:fs";
import { describe, expect, it } from "vitest";
import { MEASURED_COSTS } from "../../src/etcd/defaults.ts";
import { ETCD_MODEL_DEFAULTS } from "../../src/etcd/model.ts";
import type { EtcdVariant } from "../../src/etcd/standalone/model.ts";
import { fileSource } from "../../src/kube/read/files.ts";
import { formatProblem } from "../../src/kube/read/problems.ts";
import { loadEtcdStudy } from "../../src/scenario/etcd-study/etcd-study.ts";
import { parsePath } from "../../src/scenario/settings.ts";
import { shippedStudies } from "../../tools/digests/cases.mjs";
import { type ExpectedProblem, expectProblems } from "./problems.ts";
import { memory } from "./support.ts";

const SMALL = `apiVersion: seatrial.dev/v1alpha1
kind: EtcdStudy
metadata: { name: small }
spec:
  horizon: 1m
  network:
    centres: [here, there]
    links: [{ between: [here, there], oneWay: 5ms }]
  members: { here: 2, there: 1 }
  clients: [{ name: writer, centre: here }]
  events:
    - { name: crash, kind: crash, scope: { leader: true }, at: 20s, for: 5s }
`;

function load(text: string) {
  return loadEtcdStudy("study.yaml", memory({ "study.yaml": text }));
}

const problemsOf = (text: string) => load(text).problems;

function variantsOf(text: string): readonly EtcdVariant[] {
  const { study, problems } = load(text);
  expect(problems.list().map(formatProblem)).toEqual([]);
  return study?.cells ?? [];
}

function withSpec(more: string): string {
  return `${SMALL}${more}`;
}

describe("a small study", () => {
  it("compiles to plain data without warnings", () => {
    const { study, problems } = load(SMALL);
    expect(problems.list()).toEqual([]);
    expect(structuredClone(study)).toEqual(study);
    expect(study?.cells.map(({ name }) => name)).toEqual(["base"]);
  });

  it("defaults to etcd's settings and the measured processing times", () => {
    const { etcd } = variantsOf(SMALL)[0] as EtcdVariant;
    expect(etcd).toMatchObject(ETCD_MODEL_DEFAULTS);
    expect(etcd.costs).toEqual(MEASURED_COSTS);
  });

  it("names members after their centres, and gives each client and the operator a separate host", () => {
    const { etcd, operatorHost } = variantsOf(SMALL)[0] as EtcdVariant;
    expect(etcd.hosts.map(({ name, centre }) => `${name} ${centre}`)).toEqual([
      "here-0 here",
      "here-1 here",
      "there-0 there",
      "writer here",
      "operator here",
    ]);
    expect(operatorHost).toBe(4);
    expect(etcd.paths[0]?.[2]?.oneWayUs).toEqual({ kind: "constant", value: 5000 });
    // The host for manual actions (host 4) reaches each member with the default delay within a centre, 170
    // µs, even if the member is in another centre.
    expect(etcd.paths[4]?.[2]?.oneWayUs).toEqual({ kind: "constant", value: 170 });
  });

  it("makes a client try the nearest member first, and then the others in order", () => {
    const text = SMALL.replace("centre: here }]", "centre: there, timeout: 2s }]");
    expect((variantsOf(text)[0] as EtcdVariant).clients).toEqual([
      {
        name: "writer",
        host: 3,
        op: "put",
        key: "writer",
        targets: [2, 0, 1],
        pace: { kind: "sequential", pauseUs: { kind: "constant", value: 10_000 }, retryPauseUs: 5_000 },
        timeoutUs: 2_000_000,
        valueBytes: undefined,
      },
    ]);
  });

  it("creates one client in each centre if no centre is given", () => {
    const { clients } = variantsOf(
      SMALL.replace("name: writer, centre: here", "name: w, failover: false"),
    )[0] as EtcdVariant;
    expect(clients.map(({ name, targets }) => `${name} ${targets.join()}`)).toEqual([
      "w-here 0",
      "w-there 2",
    ]);
  });

  it("adds jitter to a constant delay", () => {
    const { etcd } = variantsOf(
      SMALL.replace("oneWay: 5ms", "oneWay: 5ms, jitter: 2ms, loss: 1%"),
    )[0] as EtcdVariant;
    expect(etcd.paths[0]?.[2]).toEqual({ oneWayUs: { kind: "uniform", min: 5000, max: 7000 }, loss: 0.01 });
  });

  it("expands eachMember to one event per member", () => {
    const text = SMALL.replace(
      "scope: { leader: true }, at: 20s",
      "scope: { eachMember: true }, timeToFailure: 1h",
    );
    const { events } = variantsOf(text)[0] as EtcdVariant;
    expect(events.map(({ name }) => name)).toEqual(["crash/here-0", "crash/here-1", "crash/there-0"]);
    expect(events[1]?.occurrence).toEqual({
      kind: "random",
      timeToFailureUs: { kind: "constant", value: 3_600_000_000 },
      notBeforeUs: 10_000_000,
    });
  });
});

describe("the sweep", () => {
  const SWEEP = `  sweep:
    - { path: etcd.electionTimeout, values: [500ms, 2s] }
    - name: layout
      variants:
        - { name: three, set: { members: { here: 2, there: 1 } } }
        - { name: five, set: { members: { here: 3, there: 2 }, "network.links[0].oneWay": 9ms } }
`;

  it("creates a variant for every combination, with the last axis varying fastest", () => {
    const { study } = load(withSpec(SWEEP));
    expect(study?.axes).toEqual([
      { name: "electionTimeout", labels: ["500ms", "2s"] },
      { name: "layout", labels: ["three", "five"] },
    ]);
    expect(
      study?.cells.map(({ name, labels, etcd }) => [name, labels, etcd.electionUs, etcd.members.length]),
    ).toEqual([
      ["electionTimeout=500ms, three", ["500ms", "three"], 500_000, 3],
      ["electionTimeout=500ms, five", ["500ms", "five"], 500_000, 5],
      ["electionTimeout=2s, three", ["2s", "three"], 2_000_000, 3],
      ["electionTimeout=2s, five", ["2s", "five"], 2_000_000, 5],
    ]);
    expect(study?.cells[1]?.etcd.paths[0]?.[3]?.oneWayUs).toEqual({ kind: "constant", value: 9000 });
  });

  it("parses paths with list indices and quoted keys, and rejects invalid ones", () => {
    expect(parsePath('events[2].scope["x.y"].at')).toEqual(["events", 2, "scope", "x.y", "at"]);
    for (const wrong of ["", "a..b", "a[x]", "a b", "a.", "[-1]"]) expect(parsePath(wrong)).toBeUndefined();
  });

  it("reports an invalid value once at its position, and suggests a correction for a misspelled path", () => {
    const text = withSpec(SWEEP).replace("[500ms, 2s]", "[500ms, 200ms, 60s, soon]");
    expectProblems(problemsOf(text), [
      { at: "study.yaml:14:53", path: "spec.sweep[0].values[1]", value: "200ms", mentions: ["100ms"] },
      { at: "study.yaml:14:60", path: "spec.sweep[0].values[2]", value: "60s", mentions: ["50s"] },
      { at: "study.yaml:14:65", path: "spec.sweep[0].values[3]", value: "soon" },
    ]);
    expectProblems(problemsOf(withSpec(SWEEP).replace("etcd.electionTimeout", "etcd.electionTimout")), [
      {
        at: "study.yaml:14:15",
        path: "spec.sweep[0].path",
        value: "etcd.electionTimout",
        suggestion: "etcd.electionTimeout",
      },
    ]);
  });

  it("reports a list index that is out of range", () => {
    expectProblems(problemsOf(withSpec(SWEEP).replace("links[0]", "links[4]")), [
      { at: "study.yaml:18:91", path: 'spec.sweep[1].variants[1].set["network.links[4].oneWay"]' },
    ]);
  });

  it("rejects duplicate axis names and values, and names of result columns", () => {
    const twice = withSpec(`  sweep:
    - { name: metric, path: etcd.preVote, values: [true, true] }
    - { name: metric, path: etcd.checkQuorum, values: [false] }
`);
    expectProblems(problemsOf(twice), [
      { at: "study.yaml:14:7", path: "spec.sweep[0]", value: "metric" },
      { at: "study.yaml:14:58", path: "spec.sweep[0].values[1]", value: "true" },
      { at: "study.yaml:15:7", path: "spec.sweep[1]", value: "metric" },
      { at: "study.yaml:15:7", path: "spec.sweep[1]", value: "metric" },
    ]);
  });
});

describe("validation errors", () => {
  it("are reported all at once, each with its position, value and a suggestion", () => {
    const text = `apiVersion: seatrial.dev/v1alpha1
kind: EtcdStudy
metadata: { name: wrong }
spec:
  horizon: 1m
  warmUp: 2m
  network:
    centres: [here, there]
    links: [{ between: [here, tere], oneWay: { uniform: { min: 1ms, max: 2ms } }, jitter: 1ms }]
  members:
    - { name: a, centre: her }
    - { name: a, centre: there }
  etcd: { heartbeatInterval: 300ms }
  clients:
    - { name: writer, centre: elsewhere, endpoint: neerest, pause: 1s }
    - { name: reader, op: serializableRead, reads: writr }
`;
    expectProblems(problemsOf(text), [
      { at: "study.yaml:6:11", path: "spec.warmUp", value: "2m", mentions: ["1m"] },
      {
        at: "study.yaml:9:31",
        path: "spec.network.links[0].between[1]",
        value: "tere",
        mentions: ["here, there, a, a"],
        suggestion: "here",
      },
      { at: "study.yaml:9:91", path: "spec.network.links[0].jitter" },
      { at: "study.yaml:10:3", path: "spec.members", value: "a" },
      {
        at: "study.yaml:11:26",
        path: "spec.members[0].centre",
        value: "her",
        mentions: ["here, there"],
        suggestion: "here",
      },
      { at: "study.yaml:13:30", path: "spec.etcd.heartbeatInterval", value: "1s", mentions: ["300ms"] },
      {
        at: "study.yaml:15:31",
        path: "spec.clients[0].centre",
        value: "elsewhere",
        mentions: ["here, there"],
      },
      {
        at: "study.yaml:15:52",
        path: "spec.clients[0].endpoint",
        value: "neerest",
        mentions: ["nearest, a, a"],
        suggestion: "nearest",
      },
      { at: "study.yaml:15:68", path: "spec.clients[0].pause", value: "1s", mentions: ["500ms"] },
      {
        at: "study.yaml:16:52",
        path: "spec.clients[1].reads",
        value: "writr",
        mentions: ["writer"],
        suggestion: "writer",
      },
    ]);
  });

  const EVENT = "{ name: crash, kind: crash, scope: { leader: true }, at: 20s, for: 5s }";

  it.each<[string, ExpectedProblem]>([
    ["{ kind: crash, scope: { leader: true } }", { path: "spec.events[0]", mentions: ["timeToFailure"] }],
    [
      "{ kind: crash, scope: { member: here-9 }, at: 20s }",
      {
        path: "spec.events[0].scope.member",
        value: "here-9",
        mentions: ["here-0, here-1, there-0"],
        suggestion: "here-0",
      },
    ],
    [
      "{ kind: linkDown, scope: { leader: true }, at: 20s }",
      { path: "spec.events[0].scope", value: "leader", mentions: ["between, link"] },
    ],
    [
      "{ kind: linkDown, scope: { between: [here, here] }, at: 20s }",
      { path: "spec.events[0].scope.between" },
    ],
    [
      "{ kind: promote, scope: { member: here-0 }, at: 20s, for: 1s }",
      { path: "spec.events[0].for", mentions: ["crash, power, isolate, linkDown, slow"] },
    ],
    ["{ kind: crash, scope: { leader: true }, at: 20s, loss: 1% }", { path: "spec.events[0].loss" }],
    [
      "{ kind: slow, scope: { between: [here, there] }, at: 20s }",
      { path: "spec.events[0]", mentions: ["latency", "oneWay", "loss"] },
    ],
    [
      "{ kind: slow, scope: { leader: true }, at: 20s }",
      { path: "spec.events[0]", mentions: ["latency", "fsync"] },
    ],
    [
      "{ kind: restore, scope: { member: here-0 }, at: 20s, from: x }",
      { path: "spec.events[0].from", value: "x" },
    ],
    [
      "{ kind: start, scope: { member: here-0 }, after: { event: crsh } }",
      { path: "spec.events[0].after.event", value: "crsh" },
    ],
    ["{ kind: crash, scope: { leader: true }, at: 20s, count: 2 }", { path: "spec.events[0].count" }],
    [
      "{ kind: crash, scope: { leader: true }, at: 5s }",
      { path: "spec.events[0].at", mentions: ["warm-up"], severity: "warning" },
    ],
    [
      "{ kind: crash, scope: { leader: true }, at: 1h }",
      { path: "spec.events[0].at", mentions: ["horizon"], severity: "warning" },
    ],
    [
      "{ kind: crahs, scope: { leader: true }, at: 20s }",
      { path: "spec.events[0].kind", suggestion: "crash" },
    ],
  ])("in events: %s", (event, expected) => {
    expectProblems(problemsOf(SMALL.replace(EVENT, event)), [expected]);
  });

  it("cover a wrong kind, an empty file and a missing file", () => {
    expectProblems(problemsOf(SMALL.replace("kind: EtcdStudy", "kind: EtcdStdy")), [
      { at: "study.yaml:2:7", path: "kind", value: "EtcdStdy", suggestion: "EtcdStudy" },
    ]);
    expectProblems(problemsOf(""), [{ at: "study.yaml" }]);
    expectProblems(loadEtcdStudy("none.yaml", memory({})).problems, [{ at: "none.yaml" }]);
  });
});

describe("the shipped studies", () => {
  it("are the four expected ones", () => {
    expect(shippedStudies("./")).toEqual([
      "etcd-flapping-link",
      "etcd-layouts",
      "etcd-learner-standby",
      "etcd-wan-timers",
    ]);
  });

  it.each(shippedStudies("./"))(
    "%s begins with its question, is named after its folder and is valid",
    (name) => {
      const file = `scenarios/${name}/scenario.yaml`;
      const { study, problems } = loadEtcdStudy(file, fileSource());
      expect(problems.list().map(formatProblem)).toEqual([]);
      expect(study?.name).toBe(name);
      expect(study?.question).toMatch(/[?.]$/);
      expect(readFileSync(file, "utf8")).toMatch(/^# Question: [^?]*\?/);
      expect(structuredClone(study)).toEqual(study);
    },
  );
});

describe("an event that repeats too often", () => {
  it.each(["every: 10us, for: 1us", "timeToFailure: 0s, for: 0s"])(
    "is refused with the limit (%s)",
    (timing) => {
      expectProblems(problemsOf(SMALL.replace("at: 20s, for: 5s", timing)), [{ mentions: ["1000000"] }]);
    },
  );
});
