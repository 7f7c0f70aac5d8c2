/** Which alternatives a study has, how long their results last, and what the files record about a fix. */
import { describe, expect, it } from "vitest";
import { changeTexts } from "../../../src/app/web/changes.ts";
import { alternativesOf } from "../../../src/app/web/dossier/alternatives.ts";
import { withProposals } from "../../../src/app/web/dossier/proposals.ts";
import { AlternativeResults } from "../../../src/app/web/dossier/results.ts";
import { archiveName } from "../../../src/app/web/zip.ts";
import { present } from "../../../src/base/assert.ts";
import { NO_FILES, type TextFile, withTexts } from "../../../src/kube/read/texts.ts";
import { sourcedInputsOf } from "../../../src/report/print/inputs.ts";
import { compile } from "../../../src/scenario/compile/compile.ts";
import { parseScenario } from "../../../src/scenario/scenario.ts";

const HEAD = "apiVersion: seatrial.dev/v1alpha1\nkind: Scenario\nmetadata: { name: shop }\n";
const SCENARIO = `${HEAD}spec:
  horizon: 5m
  topology:
    sites:
      - name: city
        centres:
          - { name: a, nodePools: [{ name: w, count: 2, allocatable: { cpu: "4", memory: 8Gi } }] } # kept
          - { name: b, nodePools: [{ name: w, count: 1, allocatable: { cpu: "4", memory: 8Gi } }] }
  workload: { manifests: [web.yaml] }
`;
const WEB = `apiVersion: apps/v1
kind: Deployment
metadata: { name: web }
spec:
  replicas: 1
  selector: { matchLabels: { app: web } }
  template:
    metadata: { labels: { app: web } }
    spec:
      containers: [{ name: main, image: web }]
`;
const SPREAD =
  "      topologySpreadConstraints: [{ maxSkew: 1, topologyKey: topology.kubernetes.io/zone, whenUnsatisfiable: DoNotSchedule }]\n";
const FILES = [
  { path: "s/scenario.yaml", text: SCENARIO },
  { path: "s/web.yaml", text: WEB },
];

function edited(files: readonly TextFile[], ...edits: (readonly [string, string])[]): TextFile[] {
  return files.map(({ path, text }) => ({
    path,
    text: edits.reduce((changed, [from, to]) => changed.replace(from, to), text),
  }));
}

function open(files: readonly TextFile[], path = "s/scenario.yaml") {
  const from = withTexts(NO_FILES, "", files);
  const parsed = present(parseScenario(path, from).scenario, "the scenario is valid");
  const { compiled, problems } = compile(parsed, from);
  const read = new Set(files.map((file) => file.path));
  return { compiled, problems, inputs: compiled && sourcedInputsOf({ parsed, from, read }, compiled.model) };
}

function proposedRows(files: readonly TextFile[], path?: string): string[] | undefined {
  return open(files, path).inputs?.rows.flatMap(([, value, source]) => (source === "proposed" ? value : []));
}

describe("the record of a fix", () => {
  const items = ["b: 3 nodes", 'web: 2 "spread" replicas. Can two run?'];
  const after = edited(
    FILES,
    ["count: 1", "count: 3"],
    ["replicas: 1", "replicas: 2"],
    ["      containers", `${SPREAD}      containers`],
  );
  const fixed = withProposals({ path: "s/scenario.yaml", before: FILES, after, items });

  it("marks the values in the scenario and in the manifests as proposed, and no others", () => {
    expect(proposedRows(fixed)).toEqual(["b/w: 3", "web: 2", "web: changed"]);
    expect(open(fixed).inputs?.proposals).toEqual(items);
    expect(proposedRows(after)).toEqual([]);
  });

  it("changes neither the other lines, nor the model, nor the assumptions", () => {
    expect(fixed[0]?.text.startsWith(after[0]?.text ?? "missing")).toBe(true);
    expect(open(fixed).compiled).toEqual(open(after).compiled);
  });

  it("stops counting a value that the user changes, and no longer quotes its fix", () => {
    const changed = edited(fixed, ["count: 3", "count: 5"]);
    expect(proposedRows(changed)).toEqual(["web: 2", "web: changed"]);
    expect(open(changed).inputs?.proposals).toEqual([items[1]]);
    expect(open(edited(fixed, [SPREAD, ""])).inputs?.proposals).toEqual([
      items[0],
      "Replicas: web: 2. Can two run?",
    ]);
    const undone = edited(changed, ["  replicas: 2", "  replicas: 4"], [SPREAD, ""]);
    expect(open(undone).inputs?.proposals).toEqual([]);
  });

  it("quotes no fix, but keeps the questions, if no fix names the value that has changed", () => {
    const vague = ["more nodes", "more pods. Can two run?"];
    const recorded = withProposals({ path: "s/scenario.yaml", before: FILES, after, items: vague });
    expect(open(edited(recorded, ["count: 3", "count: 5"], [SPREAD, ""])).inputs?.proposals).toEqual([
      "Replicas: web: 2. Can two run?",
    ]);
  });

  it("does not propose the load that a fix has restated", () => {
    const entry = `  assumptions:
    - text: "web: 2 replicas"
      proposed:
        - { field: "workload.load[]", value: { busy: "40%" } }
        - { field: horizon, value: 9m }
  workload: { load: [{ busy: "40%" }],`;
    const { inputs } = open(edited(FILES, ["  workload: {", entry]));
    expect(inputs?.proposals).toEqual([]);
    expect(inputs?.rows.find(([, value]) => value.includes("40"))?.[2]).toBe("assumed");
  });

  it("finds a value after its item has moved, and in a scenario that extends the study", () => {
    const moved = edited(fixed, ["centres:\n", "centres:\n          - { name: new }\n"]);
    const child = { path: "s/child.yaml", text: `${HEAD}spec: { extends: scenario.yaml }\n` };
    expect(proposedRows([...moved, child], child.path)).toEqual(["b/w: 3", "web: 2", "web: changed"]);
  });

  it("refuses an entry that would also be a placeholder", () => {
    const entry =
      "  assumptions: [{ text: a fix, placeholder: 3, proposed: [{ field: horizon }] }]\n  workload:";
    const { problems } = open(edited(FILES, ["  workload:", entry]));
    expect(problems.errors().map(({ path }) => path)).toEqual(["spec.assumptions[0].placeholder"]);
  });
});

it("counts values that were entered twice in a row as one change", () => {
  const values = { kind: "patch", source: "values", items: [], diff: "" } as const;
  const fixes = { ...values, source: "fixes", items: ["b: 3 nodes.", "web: 2 replicas."] } as const;
  const texts = changeTexts([values, values, fixes, values]);
  expect(texts).toHaveLength(3);
  expect(texts[1]).toContain("(b: 3 nodes; web: 2 replicas)");
});

it("names the download after the study, without what a path cannot have", () => {
  expect(["Köln / DR: study", "../..", "web-shop"].map(archiveName)).toEqual([
    "Köln-DR-study",
    "study",
    "web-shop",
  ]);
});

it("keeps the advice of an assumption apart from its fact", () => {
  const entry = "  assumptions: [{ text: web is stateless, advice: give it a profile }]\n  workload:";
  expect(open(edited(FILES, ["  workload:", entry])).compiled?.assumptions).toContainEqual(
    expect.objectContaining({ text: "web is stateless; give it a profile", fact: "web is stateless" }),
  );
});

describe("the alternatives of a study", () => {
  const extending = (name: string, base = "scenario.yaml") => ({
    path: `s/${name}.yaml`,
    text: `${HEAD}spec: { extends: ${base} }\n`,
  });
  const files = [
    ...FILES,
    ...["etcd-2-1-0", "etcd-2-2-1", "way-back"].map((name) => extending(name)),
    extending("standby", "other.yaml"),
    { path: "s/slow-centre.yaml", text: "spec: [" },
    { ...extending("damaged-data"), path: "t/damaged-data.yaml" },
  ];

  it("are the files beside it that extend it, or that cannot be read", () => {
    expect(alternativesOf("s/scenario.yaml", files).map(({ command }) => command)).toEqual([
      "seatrial run way-back.yaml",
      "seatrial run slow-centre.yaml",
      "seatrial compare scenario.yaml etcd-2-2-1.yaml etcd-2-1-0.yaml --each-failure",
    ]);
    expect(alternativesOf("s/way-back.yaml", files)).toEqual([]);
  });

  it("have results only for the very files that were run", () => {
    const results = new AlternativeResults();
    const state = { path: "s/scenario.yaml", files };
    const result = { outcome: { kind: "absent", reason: "stopped" } } as const;
    results.set(state, "slow", result);
    expect(results.get({ ...state, files: files.toReversed() }, "slow")).toBe(result);
    const changed = { ...state, files: edited(files, ["replicas: 1", "replicas: 2"]) };
    expect(results.get(changed, "slow").outcome).toEqual({ kind: "absent", reason: "notRun" });
    results.set(changed, "wayBack", result);
    expect(results.get(changed, "slow")).not.toBe(result);
  });
});
