import { readFileSync } from "node:fs";
import { describe, expect, it } from "vitest";
import { openScenario } from "../../src/experiments/input/open-scenario.ts";
import { formatProblem, Problems } from "../../src/kube/read/problems.ts";
import { locationText } from "../../src/report/causes.ts";
import { placeText } from "../../src/report/data/verdict.ts";
import { loadScenario } from "../../src/scenario/compile/compile.ts";
import { parseScenario } from "../../src/scenario/scenario.ts";
import { parseStudy, variantScenario } from "../../src/scenario/study.ts";
import { type ExpectedProblem, expectProblems } from "./problems.ts";
import { memory, messages, SMALL_SCENARIO, WEB_MANIFEST } from "./support.ts";

const DISASTER = readFileSync("docs/examples/disaster.yaml", "utf8");
const HEADER = "apiVersion: seatrial.dev/v1alpha1\nkind: Scenario\nmetadata: { name: other }\n";

/** The first of `fields` is on line 6. */
function extending(base: string, ...fields: string[]): string {
  return `${HEADER}spec:\n  ${[`extends: ${base}`, ...fields].join("\n  ")}\n`;
}

function filesOf(base: string, ...fields: string[]) {
  return {
    "base/s.yaml": base,
    "base/web.yaml": WEB_MANIFEST,
    "alt/s.yaml": extending("../base/s.yaml", ...fields),
  };
}

function load(base: string, ...fields: string[]) {
  return loadScenario("alt/s.yaml", memory(filesOf(base, ...fields)));
}

function specOf(base: string, ...fields: string[]) {
  const { scenario, problems } = parseScenario("alt/s.yaml", memory(filesOf(base, ...fields)));
  expect(
    problems
      .list()
      .filter(({ severity }) => severity === "error")
      .map(formatProblem),
  ).toEqual([]);
  return scenario?.scenario.spec;
}

function lineOf(text: string, part: string): number {
  return text.split("\n").findIndex((line) => line.includes(part)) + 1;
}

const portal = (spec: string) =>
  `workload: { objects: [{ kind: Deployment, metadata: { name: portal, namespace: shop }, spec: ${spec} }] }`;

describe("a scenario that extends another", () => {
  it.each([
    ["{ a: 3 }", { a: 3, b: 1, far: 1 }],
    ["{ far: null }", { a: 1, b: 1 }],
    ["{ $patch: replace, b: 3 }", { b: 3 }],
  ])("applies %s to a mapping", (members, expected) => {
    expect(
      specOf(DISASTER, `controlPlane: { etcd: { members: ${members} } }`)?.controlPlane?.etcd?.members,
    ).toEqual(expected);
  });

  it("merges named items in any spelling, and leaves other uses of an anchor alone", () => {
    const zones = "[{ name: c }, { name: b, nodePools: [{ name: app, count: 7 }] }]";
    const spec = specOf(
      DISASTER,
      `topology: { regions: [{ name: remote, $patch: delete }, { name: city, zones: ${zones} }] }`,
    );
    const pool = (count: number) => [{ count, allocatable: { cpu: "8" } }];
    expect(spec?.topology?.sites).toMatchObject([
      { centres: [{ name: "a", nodePools: pool(3) }, { name: "b", nodePools: pool(7) }, { name: "c" }] },
    ]);
  });

  it.each([
    ["[{ between: [b, a], oneWay: 2ms }]", ["2ms"]],
    ["[{ between: [b, a], oneWay: 2ms, $patch: merge }]", ["2ms", "7ms", "7ms"]],
    ["[{ between: [a, far], $patch: delete }]", ["500us", "7ms"]],
    ["[{ $patch: merge }, { from: a, to: b, oneWay: 2ms }]", ["500us", "7ms", "7ms", "2ms"]],
  ])("applies %s to a list without names", (links, delays) => {
    expect(
      specOf(DISASTER, `topology: { links: ${links} }`)?.topology?.links?.map(({ oneWay }) => oneWay),
    ).toEqual(delays);
  });

  it("warns if a list drops inherited links without a directive", () => {
    const link = "{ between: [a, b], oneWay: 1ms, bandwidth: 1Gbit/s }";
    expect(messages(load(DISASTER, `topology: { links: [${link}] }`))).toEqual([
      expect.stringMatching(/^alt.s.yaml:6:.*warning.*drops 2 items, such as "a and far"/),
    ]);
    expect(messages(load(DISASTER, `topology: { links: [${link}, { $patch: replace }] }`))).toEqual([]);
  });

  it.each([
    ["load", "{ of: deployment/shop/portal, busy: 90% }", "{ busy: 20% }", '1 item, such as "deployment/'],
    [
      "traffic",
      "{ service: shop/portal, from: { city: 1/s }, timeout: 3s }",
      "{ service: shop/portal, from: { city: 9/s } }",
      'the field "timeout" of "shop/portal"',
    ],
  ])("warns of what a replaced list of %s loses", (list, before, after, dropped) => {
    const warningsOf = (items: string) => {
      const files = {
        "a.yaml": DISASTER,
        "b.yaml": extending("a.yaml", `workload: { ${list}: [{ $patch: replace }, ${before}] }`),
        "c.yaml": extending("b.yaml", `workload: { ${list}: [${items}] }`),
      };
      return messages(loadScenario("c.yaml", memory(files))).filter((text) => text.includes("drops"));
    };
    expect(warningsOf(after)).toEqual([expect.stringContaining(dropped)]);
    expect(warningsOf(`{ $patch: merge }, ${after}`)).toEqual([]);
    expect(warningsOf(before)).toEqual([]);
  });

  it.each([
    ["topology: { links: }", "spec.topology.links"],
    [
      `actors: [{ name: ${specOf(DISASTER, "seed: x")?.actors?.[0]?.name}, do: [{ wait: 1m }] }]`,
      "spec.actors[0].do",
    ],
  ])("warns of what %s removes", (patch, path) => {
    const inPatch = load(DISASTER, patch)
      .problems.list()
      .filter(({ file }) => file === "alt/s.yaml");
    expectProblems({ list: () => inPatch }, [{ path, severity: "warning" }]);
  });

  it.each([
    ["network:", ["every inherited field"]],
    ["actors:", ["every inherited item"]],
    ["warmUp:", ["the inherited value"]],
    ["topology: { routing: { bfd: } }", ["every inherited field"]],
    ["horizon:", ["the inherited value"]],
    ["network: null", []],
    ["objectives: ~", []],
    ["seed:", []],
  ])("warns of an empty key only if it removes something: %s", (patch, dropped) => {
    expect(messages(load(DISASTER, patch)).filter((text) => text.includes("this drops"))).toEqual(
      dropped.map((text) => expect.stringContaining(text)),
    );
  });

  it("replaces or empties a list of named items on request", () => {
    const spec = specOf(
      DISASTER,
      "actors: []",
      "failures: [{ $patch: replace }, { name: x, kind: power, scope: { centre: a }, at: 5m }]",
    );
    expect(spec).toMatchObject({ actors: [], failures: [{ name: "x" }] });
  });

  it("merges the settings of a workload by its reference", () => {
    const base = `${SMALL_SCENARIO}  data: [{ of: deployment/web, writes: 5/s }, { of: etcd, writes: 1/s }]\n`;
    expect(specOf(base, "data: [{ of: deployment/default/web, size: 1GB }]")?.data).toMatchObject([
      { writes: "5/s", size: "1GB" },
      { of: "etcd" },
    ]);
  });

  it("tells inline objects apart by kind, namespace and name", () => {
    const objects =
      "[{ kind: Service, metadata: { name: pg, namespace: shop }, $patch: delete }, { kind: Service, metadata: { name: portal } }]";
    expect(
      specOf(DISASTER, `workload: { objects: ${objects} }`)?.workload?.objects?.map(({ kind }) => kind),
    ).toEqual(["Deployment", "Service", "StatefulSet", "Service"]);
  });

  it("resolves each path of a chain against the file that has it", () => {
    const files = {
      ...filesOf(SMALL_SCENARIO, "workload: { manifests: [{ $patch: merge }, more.yaml] }"),
      "a/b/s.yaml": extending("..\\..\\alt\\s.yaml", "topology: { prices: own.csv }"),
    };
    expect(parseScenario("a/b/s.yaml", memory(files)).scenario?.scenario.spec).toMatchObject({
      workload: { manifests: ["../../base/web.yaml", "../../alt/more.yaml"] },
      topology: { prices: "own.csv" },
    });
  });

  it("keeps an inherited assumption with its field, until the value is replaced", () => {
    const fields = ["topology.links[0]", "topology.links[2].oneWay", "actors[0].after", "data[0]"];
    const base = `${DISASTER}  assumptions: ${JSON.stringify(fields.map((field) => ({ text: field, field })))}\n`;
    const spec = specOf(
      base,
      "topology: { links: [{ between: [a, b], $patch: delete }] }",
      "actors: [{ name: disaster, after: 5m }]",
      "data: [{ of: statefulset/shop/pg, size: 1TB }]",
      "assumptions: [{ text: own, field: horizon }]",
    );
    expect(spec?.assumptions?.map(({ field }) => field)).toEqual([
      "topology.links[1].oneWay",
      "data[0]",
      "horizon",
    ]);
  });

  it("shows a placeholder in its base, until no item has it", () => {
    const base = `${DISASTER}  assumptions: [{ text: delay, field: "topology.links[].oneWay", placeholder: 7ms }]\n`;
    const placesWith = (...centres: string[]) => {
      const links = centres.map((one) => `{ between: [${one}, far], oneWay: 9ms, $patch: merge }`);
      return load(base, `topology: { links: [${links}] }`)
        .compiled?.assumptions?.filter((one) => one.isPlaceholder)
        .map(placeText);
    };
    expect(placesWith("a")).toEqual([`../base/s.yaml:${lineOf(base, "[b, far]")}`]);
    expect(placesWith("a", "b")).toEqual([]);
  });

  it("lists its own assumptions before those of its base", () => {
    const base = `${DISASTER}  assumptions: [{ text: inherited, field: topology }]\n`;
    const texts = load(base, "assumptions: [{ text: added, field: horizon }]").compiled?.assumptions?.map(
      ({ text }) => text,
    );
    expect(texts?.filter((text) => ["inherited", "added"].includes(text))).toEqual(["added", "inherited"]);
  });

  it("counts its base among the inputs, whose hashes identify shards and resumed runs", async () => {
    const { read } = await openScenario("alt/s.yaml", {}, "first", memory(filesOf(SMALL_SCENARIO)));
    expect([...read]).toEqual(["alt/s.yaml", "base/s.yaml"]);
  });

  it.each(["{ centre: a }", "{ site: null, centre: a }"])("replaces a choice of one key with %s", (scope) => {
    const { failures } = specOf(DISASTER, `failures: [{ name: city-lost, scope: ${scope} }]`) ?? {};
    expect(failures?.[0]?.scope).toEqual({ centre: "a" });
  });

  it.each(["../base", "../base/", "shop"])("finds the scenario.yaml of %s", (base) => {
    const files = {
      "base/scenario.yaml": DISASTER,
      "/shipped/shop/scenario.yaml": DISASTER,
      "alt/s.yaml": extending(base),
    };
    const from = { ...memory(files), shippedFolder: "/shipped" };
    expect(parseScenario("alt/s.yaml", from).scenario?.scenario.spec.actors).toHaveLength(1);
  });

  it("inherits the longest time for the same store, or else for any, and the lowest bound", () => {
    const promote = (of: string, duration: string) =>
      `{ promoteReplica: { of: statefulset/shop/${of}, in: far }, duration: ${duration} }`;
    const relax = "relaxReplication: { of: statefulset/shop/pg }";
    const actor = (name: string, after: string, ...steps: string[]) =>
      `{ name: ${name}, when: { unreachable: { location: city, for: 1m } }, after: ${after}, do: [${steps.join(", ")}] }`;
    const rto = (atMost: string, under: string) =>
      `{ metric: rto, of: "*", atMost: ${atMost}, under: [${under}] }`;
    const base = `${HEADER}spec:
  horizon: 1h
  actors: [${actor("one", "9m", promote("pg", "2m"), promote("mq", "5m"), `{ ${relax} }`)}]
  objectives: [${rto("1h", "anySite")}, ${rto("3m", "anyNode")}]`;
    const steps = [promote("pg", "inherit"), promote("new", "inherit"), `{ ${relax}, duration: inherit }`];
    const spec = specOf(
      base,
      `actors: [${actor("two", "inherit", ...steps)}]`,
      `objectives: [${rto("inherit", "anySite")}, ${rto("inherit", "anyLink")}]`,
    );
    expect(spec?.actors?.[1]?.after).toBe("9m");
    expect(spec?.actors?.[1]?.do.map(({ duration }) => duration)).toEqual(["2m", "5m", undefined]);
    expect(spec?.objectives?.map(({ atMost }) => atMost)).toEqual(["1h", "3m"]);
  });

  it("locates each setting in the file that has it", () => {
    const { settingLines = {} } = load(DISASTER, portal("{ replicas: 4 }"));
    expect([
      locationText({ object: "deployment/shop/portal", setting: "spec.replicas" }, settingLines),
      locationText({ object: "deployment/shop/portal", setting: "readinessProbe" }, settingLines),
      locationText({ object: "statefulset/shop/pg", setting: "primaryIn" }, settingLines),
    ]).toEqual([
      "s.yaml:6",
      ...["readinessProbe", "primaryIn"].map((key) => `../base/s.yaml:${lineOf(DISASTER, key)}`),
    ]);
  });
});

describe("the errors of a scenario that extends another", () => {
  const placesOf = (base: string, field: string) =>
    load(base, field)
      .problems.list()
      .map(({ file, line }) => `${file}:${line}`);

  it("point into both files", () => {
    expect(placesOf(SMALL_SCENARIO.replace("count: 2", "count: two"), "horizon: soon")).toEqual([
      "alt/s.yaml:6",
      "base/s.yaml:19",
    ]);
  });

  it("point into both parts of an inline object", () => {
    const base = DISASTER.replace("memory: 4Gi", "memory: lots");
    expect(placesOf(base, portal("{ replicas: -1 }"))).toEqual([
      "alt/s.yaml:6",
      `base/s.yaml:${lineOf(base, "lots")}`,
    ]);
  });

  it.each<[string, ExpectedProblem]>([
    ["actors: [{ name: disastr, $patch: delete }]", { suggestion: "disaster" }],
    ["controlPlane: { etcd: { members: { fra: null } } }", { mentions: ["a, b, far"], suggestion: "far" }],
    ["actors: [{ name: disaster, $patch: remove }]", { mentions: ["merge, replace, delete"] }],
    [
      'objectives: [{ metric: rto, of: "*", atMost: inherit }, { $patch: merge }]',
      { mentions: ["rto of *"] },
    ],
    ["topology: { $retainKeys: [sites] }", { mentions: ["$patch"] }],
    ["topology: { sites: [{ name: city }], regions: [] }", { mentions: ["sites", "regions"] }],
  ])("include %s", (field, expected) => {
    expectProblems(load(DISASTER, field).problems, [expected]);
  });

  it("include a name that several inherited items have", () => {
    const timings =
      "timings: [{ of: deployment/default/web, start: 1s }, { of: deployment/default/web, start: 2s }]";
    const base = SMALL_SCENARIO.replace("traffic:", `${timings}\n    traffic:`);
    expect(
      messages(load(base, "workload: { timings: [{ of: deployment/default/web, start: 9s }] }")),
    ).toEqual([expect.stringContaining("expected all 2 inherited items")]);
  });

  it.each([
    [
      extending("../alt/s.yaml"),
      /^base\/s.yaml:5:.*cycle \(alt\/s.yaml extends base\/s.yaml extends alt\/s.yaml\)/,
    ],
    [extending("gone.yaml"), /^base\/s.yaml:5:.*can be read, got "gone.yaml"/],
    [extending("[a, b]"), /^base\/s.yaml:5:.*one scenario file/],
    [extending(""), /^base\/s.yaml:5:.*one scenario file/],
    ["kind: Study", /^alt\/s.yaml:5:.*kind Scenario/],
    [`${SMALL_SCENARIO}actors: []`, /^base\/s.yaml:37:.*unknown field/],
  ])("include a base that cannot be used (%#)", (base, message) => {
    expect(messages(load(base))).toEqual([expect.stringMatching(message)]);
  });

  it.each(["horizon", "extends"])("point into a study that gives %s an invalid value", (field) => {
    const text = `${HEADER.replace("Scenario", "Study")}spec:\n  base: alt/s.yaml\n  vary: { spec.${field}: [soon] }\n  primary: { metric: evictions }\n`;
    const problems = new Problems();
    const study = parseStudy(
      "study.yaml",
      memory({ ...filesOf(SMALL_SCENARIO), "study.yaml": text }),
      problems,
    );
    if (study?.variants[0]) variantScenario(study, study.variants[0], problems);
    expect(problems.list()).toMatchObject([{ file: "study.yaml", line: 6 }]);
  });
});
