import { describe, expect, it } from "vitest";
import { formatProblem, Problems } from "../../src/kube/read/problems.ts";
import { readYaml } from "../../src/kube/read/yaml-reader.ts";
import { FORMER_KEYS, FORMER_VALUES } from "../../src/migration/scenario.ts";
import { withTopologyTerms } from "../../src/scenario/aliases.ts";
import { loadScenario } from "../../src/scenario/compile/compile.ts";
import { loadEtcdStudy } from "../../src/scenario/etcd-study/etcd-study.ts";
import { etcdStudyJsonSchema, scenarioJsonSchema } from "../../src/scenario/json-schema.ts";
import { parseScenario } from "../../src/scenario/scenario.ts";
import { scenarioSchema } from "../../src/scenario/schema/scenario.ts";
import { parseStudy, variantScenario } from "../../src/scenario/study.ts";
import { etcdStudyReference, scenarioReference } from "../../tools/docs/field-reference.ts";
import { expectProblems } from "./problems.ts";
import { CENTERS, RELEASED, STANDARD, ZONES } from "./spelled-scenarios.ts";
import { memory } from "./support.ts";

const load = (text: string) => loadScenario("s.yaml", memory({ "s.yaml": text }));
const errors = (text: string) => load(text).problems.list().map(formatProblem);
const dataOf = (text: string) => readYaml(text, "s.yaml", new Problems())[0]?.data;

describe("the spellings of a scenario", () => {
  it.each([
    ["released", RELEASED, undefined],
    ["standard", STANDARD, undefined],
    ["zone and region", ZONES, { centre: "zone", site: "region" }],
    ["center", CENTERS, { centre: "center", site: "site" }],
  ])("compile to the same model with %s names", (_, text, expectedTerms) => {
    expect(errors(text)).toEqual([]);
    const { terms, ...model } = load(text).compiled?.model ?? {};
    expect(model).toEqual(load(RELEASED).compiled?.model);
    expect(terms).toEqual(expectedTerms);
  });

  it("leave the user's own keys alone", () => {
    const { topology } = load(ZONES).scenario?.scenario.spec ?? {};
    expect(topology?.sites?.[0]?.centres[0]?.nodePools?.[0]?.labels).toEqual({
      zone: "a",
      region: "b",
      doors: "c",
    });
  });

  it.each([
    [
      "  failures:",
      "    doors: []\n  failures:",
      { at: "s.yaml:21:5", path: "spec.network.doors", mentions: ["entryPoints", "doors"] },
    ],
    [
      "{ zone: north }",
      "{ zone: north, center: south }",
      { at: "s.yaml:22:52", path: "spec.failures[0].scope.center", mentions: ["zone", "center"] },
    ],
  ])("cause an error if one field is given in two spellings", (from, to, error) => {
    const text = ZONES.replace(from, to);
    expectProblems(load(text).problems, [error]);
  });

  it("do not make a required field optional", () => {
    const text = ZONES.replace("    latency:", "      - name: empty\n    latency:");
    expect(load(text).problems.list()).toMatchObject([{ severity: "error", line: 14 }]);
  });

  it.each([
    [ZONES, "count: 2", "count: -2", "s.yaml:12:37: spec.topology.regions[0].zones[0].nodePools[0].count: "],
    [ZONES, "zone: north", "zone: nort", "s.yaml:22:37: spec.failures[0].scope.zone: "],
    [ZONES, "in: [north]", "in: [north, west]", "s.yaml:20:55: spec.network.entryPoints[0].in[1]: "],
    [RELEASED, "in: [north]", "in: [north, west]", "s.yaml:20:51: spec.network.doors[0].in[1]: "],
  ])("appear in errors as the user wrote them, at the right line", (text, from, to, start) => {
    expect(errors(text.replace(from, to))).toEqual([expect.stringContaining(start)]);
  });

  it.each([
    ["zones:", "zoens:", "zones"],
    ["entryPoints:", "entryPonts:", "entryPoints"],
    ["loadBalancer", "loadbalancer", "loadBalancer"],
  ])("are suggested for a typo in %s", (from, to, meant) => {
    expect(errors(ZONES.replace(from, to))).toEqual([expect.stringContaining(`did you mean "${meant}"?`)]);
  });

  it("are written back as documented, in the user's terms", () => {
    const { scenario, compiled } = load(ZONES);
    expect(withTopologyTerms(scenarioSchema, scenario?.scenario, compiled?.model.terms)).toEqual(
      dataOf(ZONES),
    );
    const released = parseScenario("s.yaml", memory({ "s.yaml": RELEASED })).scenario?.scenario;
    expect(withTopologyTerms(scenarioSchema, released)).toEqual(dataOf(STANDARD));
  });
});

describe("a replaced name", () => {
  const schemas = JSON.stringify([scenarioJsonSchema(), etcdStudyJsonSchema()]);
  const tables = [...scenarioReference().values(), etcdStudyReference()].join("");

  // `says` is the old name of `description` in a container network file. Those files have no JSON Schema, so
  // this alias is tested by loading one.
  it.each(["says", "description"])("%s describes a container network", (key) => {
    const files = {
      "s.yaml": STANDARD.replace("  network:\n", "  network:\n    container: { file: net.yaml }\n"),
      "net.yaml": `{ name: own, ${key}: A plain network., modes: { plain: {} } }`,
    };
    expect(loadScenario("s.yaml", memory(files)).problems.list().map(formatProblem)).toEqual([]);
  });

  it.each(FORMER_KEYS.filter(([old]) => old !== "says"))(
    "%s is deprecated in the JSON Schema, and the tables list %s",
    (old, standard) => {
      expect(schemas).toContain(`"description":"Deprecated: use ${standard}."`);
      expect(tables).toContain(`\n| \`${standard}\` |`);
      expect(tables).not.toContain(`\n| \`${old}\` |`);
    },
  );

  it.each(FORMER_VALUES)("%s is deprecated in the JSON Schema, and the tables list %s", (old, standard) => {
    expect(schemas).toMatch(new RegExp(`"enum":\\[[^\\]]*"${old}"[^\\]]*\\],"deprecated":true`));
    expect(tables).toContain(`\`${standard}\``);
    expect(tables).not.toContain(`\`${old}\``);
  });
});

describe("the paths that a study varies", () => {
  const variants = (base: string, vary: string) => {
    const text = `apiVersion: seatrial.dev/v1alpha1
kind: Study
metadata: { name: study }
spec:
  base: s.yaml
  primary: { metric: podsPending }
  vary:
    ${vary}
`;
    const problems = new Problems();
    const study = parseStudy("study.yaml", memory({ "study.yaml": text, "s.yaml": base }), problems);
    const specs = study?.variants.map((variant) => variantScenario(study, variant, problems)?.scenario.spec);
    return { specs, errors: problems.list().map(formatProblem) };
  };

  it.each([
    [RELEASED, "regions[metro].zones[north]"],
    [ZONES, "sites[metro].centres[north]"],
    [ZONES, "regions[0].centers[0]"],
  ])("may be spelled differently from the base", (base, path) => {
    const { specs, errors } = variants(base, `spec.topology.${path}.nodePools[web].count: [3, 4]`);
    expect(errors).toEqual([]);
    expect(specs?.map((spec) => spec?.topology?.sites?.[0]?.centres[0]?.nodePools?.[0]?.count)).toEqual([
      3, 4,
    ]);
  });

  it("are named as the study spells them in an error", () => {
    expect(variants(RELEASED, "spec.network.entryPoints[shop].kind: [dsn]").errors).toEqual([
      expect.stringMatching(/^study\.yaml:8:43: spec\.network\.entryPoints\[0\]\.kind: expected dns, /),
    ]);
  });
});

describe("an EtcdStudy", () => {
  const text = `apiVersion: seatrial.dev/v1alpha1
kind: EtcdStudy
metadata: { name: etcd }
spec:
  horizon: 1m
  network: { centres: [a, b], betweenCentres: { oneWay: 1ms } }
  members: [{ name: m0, centre: a }, { name: m1, centre: a }, { name: m2, centre: b }]
  clients: [{ name: writer, centre: a, asks: m0 }]
  events: [{ kind: isolate, scope: { centre: b }, at: 10s }]
  sweep: [{ path: network.betweenCentres.oneWay, values: [2ms, 3ms] }]
`;
  const loaded = (yaml: string) => loadEtcdStudy("e.yaml", memory({ "e.yaml": yaml }));

  it("accepts zones, whichever spelling its sweep uses", () => {
    const zones = text
      .replaceAll("centre", "zone")
      .replace("betweenCentres", "betweenZones")
      .replace("asks", "endpoint");
    expect(loaded(zones).problems.list().map(formatProblem)).toEqual([]);
    expect(loaded(zones).study).toEqual(loaded(text).study);
    expect(loaded(zones.replace("zone: b }]", "zone: c }]")).problems.list().map(formatProblem)).toEqual([
      expect.stringMatching(/^e\.yaml:7:\d+: spec\.members\[2\]\.zone: /),
    ]);
  });
});
