/** Tests how EtcdStudy files are validated, expanded into variants and compiled. */
import { readFileSync } from "node:fs";
import { describe, expect, it } from "vitest";
import { MEASURED_COSTS } from "../../src/etcd/defaults.js";
import { ETCD_MODEL_DEFAULTS } from "../../src/etcd/model.js";
import type { EtcdVariant } from "../../src/etcd/standalone/model.js";
import { fileSource } from "../../src/kube/read/files.js";
import { formatProblem } from "../../src/kube/read/problems.js";
import { loadEtcdStudy } from "../../src/scenario/etcd-study/etcd-study.js";
import { parsePath } from "../../src/scenario/settings.js";
import { shippedStudies } from "../../tools/digests/cases.mjs";
import { memory } from "./support.js";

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
    - { name: crash, kind: kill, scope: { leader: true }, at: 20s, for: 5s }
`;

function load(text: string) {
  return loadEtcdStudy("study.yaml", memory({ "study.yaml": text }));
}

function problemsOf(text: string): string[] {
  return load(text).problems.list().map(formatProblem);
}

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
    expect(problemsOf(text)).toEqual([
      'study.yaml:14:53: spec.sweep[0].values[1]: expected electionTimeout to be at least 5 × heartbeatInterval (100ms), as etcd requires, got "200ms"',
      'study.yaml:14:60: spec.sweep[0].values[2]: expected electionTimeout to be at most 50s, as etcd requires, got "60s"',
      'study.yaml:14:65: spec.sweep[0].values[3]: expected a duration such as "15s", "5m", "1h30m", "250ms" or "2d", above 0, got "soon"',
    ]);
    expect(problemsOf(withSpec(SWEEP).replace("etcd.electionTimeout", "etcd.electionTimout"))).toEqual([
      'study.yaml:14:15: spec.sweep[0].path: expected the path of a field below spec, got "etcd.electionTimout"; did you mean "etcd.electionTimeout"?',
    ]);
  });

  it("reports a list index that is out of range", () => {
    expect(problemsOf(withSpec(SWEEP).replace("links[0]", "links[4]"))).toEqual([
      'study.yaml:18:91: spec.sweep[1].variants[1].set["network.links[4].oneWay"]: expected a path that exists in the file',
    ]);
  });

  it("rejects duplicate axis names and values, and names of result columns", () => {
    const twice = withSpec(`  sweep:
    - { name: metric, path: etcd.preVote, values: [true, true] }
    - { name: metric, path: etcd.checkQuorum, values: [false] }
`);
    expect(problemsOf(twice).map((line) => line.replace(/\(.*\)/, "(…)"))).toEqual([
      'study.yaml:14:7: spec.sweep[0]: expected a name that is not a column of the results (…), got "metric"',
      'study.yaml:14:58: spec.sweep[0].values[1]: expected each value once, got "true"',
      'study.yaml:15:7: spec.sweep[1]: expected each axis to have a unique name, got "metric"',
      'study.yaml:15:7: spec.sweep[1]: expected a name that is not a column of the results (…), got "metric"',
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
    - { name: writer, centre: elsewhere, asks: neerest, pause: 1s }
    - { name: reader, op: serializableRead, reads: writr }
`;
    expect(problemsOf(text)).toEqual([
      'study.yaml:6:11: spec.warmUp: expected warmUp to be below the horizon of 1m, got "2m"',
      'study.yaml:9:31: spec.network.links[0].between[1]: expected a centre or member (here, there, a, a), got "tere"; did you mean "here"?',
      "study.yaml:9:91: spec.network.links[0].jitter: expected no jitter, because oneWay is already a distribution",
      'study.yaml:10:3: spec.members: expected each member to have a unique name, got "a"',
      'study.yaml:11:26: spec.members[0].centre: expected a centre (here, there), got "her"; did you mean "here"?',
      'study.yaml:13:30: spec.etcd.heartbeatInterval: expected electionTimeout to be at least 5 × heartbeatInterval (300ms), as etcd requires, got "1s"',
      'study.yaml:15:31: spec.clients[0].centre: expected a centre (here, there), got "elsewhere"',
      'study.yaml:15:48: spec.clients[0].asks: expected a member or nearest (nearest, a, a), got "neerest"; did you mean "nearest"?',
      'study.yaml:15:64: spec.clients[0].pause: expected less than metrics.outageGap (500ms): a longer pause would count as an outage, got "1s"',
      'study.yaml:16:52: spec.clients[1].reads: expected a writer (writer), got "writr"; did you mean "writer"?',
    ]);
  });

  const EVENT = "{ name: crash, kind: kill, scope: { leader: true }, at: 20s, for: 5s }";

  it.each([
    [
      "{ kind: kill, scope: { leader: true } }",
      "events[0]: expected exactly one of at, every, timeToFailure and after",
    ],
    [
      "{ kind: kill, scope: { member: here-9 }, at: 20s }",
      'scope.member: expected a member (here-0, here-1, there-0), got "here-9"; did you mean "here-0"?',
    ],
    [
      "{ kind: cut, scope: { leader: true }, at: 20s }",
      'scope: expected a scope that linkDown can have: one of between, link, got "leader"',
    ],
    [
      "{ kind: cut, scope: { between: [here, here] }, at: 20s }",
      "scope.between: expected two different ends",
    ],
    [
      "{ kind: promote, scope: { member: here-0 }, at: 20s, for: 1s }",
      "for: expected `for` only with a kind that can be undone: one of crash, power, isolate, linkDown, slow",
    ],
    [
      "{ kind: kill, scope: { leader: true }, at: 20s, loss: 1% }",
      "loss: expected loss only with kind: slow on a link",
    ],
    [
      "{ kind: degrade, scope: { between: [here, there] }, at: 20s }",
      "events[0]: expected latency, oneWay or loss with kind: slow on a link",
    ],
    [
      "{ kind: slowDisk, scope: { leader: true }, at: 20s }",
      "events[0]: expected latency or fsync with kind: slow on members",
    ],
    [
      "{ kind: restore, scope: { member: here-0 }, at: 20s, from: x }",
      'from: expected the name of an earlier backup event in the list, but there is none, got "x"',
    ],
    [
      "{ kind: start, scope: { member: here-0 }, after: { event: crsh } }",
      'after.event: expected the name of an earlier event in the list, but there is none, got "crsh"',
    ],
    [
      "{ kind: kill, scope: { leader: true }, at: 20s, count: 2 }",
      "count: expected count only together with every",
    ],
    ["{ kind: kill, scope: { leader: true }, at: 5s }", "at: warning: occurs within the warm-up"],
    ["{ kind: kill, scope: { leader: true }, at: 1h }", "at: warning: occurs at or after the horizon"],
    ["{ kind: crahs, scope: { leader: true }, at: 20s }", 'did you mean "crash"?'],
  ])("in events: %s", (event, expected) => {
    const lines = problemsOf(SMALL.replace(EVENT, event));
    expect(lines).toHaveLength(1);
    expect(lines[0]?.replace("spec.events[0].", "").replace("warning: ", "")).toContain(
      expected.replace("warning: ", ""),
    );
    expect(lines[0]?.includes("warning: ")).toBe(expected.includes("warning: "));
  });

  it("cover a wrong kind, an empty file and a missing file", () => {
    expect(problemsOf(SMALL.replace("kind: EtcdStudy", "kind: EtcdStdy"))).toEqual([
      'study.yaml:2:7: kind: expected EtcdStudy, got "EtcdStdy"; did you mean "EtcdStudy"?',
    ]);
    expect(problemsOf("")).toEqual(["study.yaml: expected an EtcdStudy, but the file is empty"]);
    expect(loadEtcdStudy("none.yaml", memory({})).problems.list().map(formatProblem)).toEqual([
      "none.yaml: expected an EtcdStudy file, but it does not exist or cannot be read",
    ]);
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

  it.each(
    shippedStudies("./"),
  )("%s begins with its question, is named after its folder and is valid", (name) => {
    const file = `scenarios/${name}/scenario.yaml`;
    const { study, problems } = loadEtcdStudy(file, fileSource());
    expect(problems.list().map(formatProblem)).toEqual([]);
    expect(study?.name).toBe(name);
    expect(study?.question).toMatch(/[?.]$/);
    expect(readFileSync(file, "utf8")).toMatch(/^# Question: [^?]*\?/);
    expect(structuredClone(study)).toEqual(study);
  });
});

describe("an event that repeats too often", () => {
  it.each([
    "every: 10us, for: 1us",
    "timeToFailure: 0s, for: 0s",
  ])("is refused with the limit (%s)", (timing) => {
    expect(problemsOf(SMALL.replace("at: 20s, for: 5s", timing))).toContainEqual(
      expect.stringContaining("at most 1000000 occurrences of events"),
    );
  });
});
