import { describe, expect, it } from "vitest";
import { parse } from "yaml";
import { changedFolder } from "../../../src/app/web/changed-scenario.js";
import type { Folder } from "../../../src/app/web/messages.js";
import { enterValues, fieldsOfFolder } from "../../../src/app/web/values/enter.js";
import { ScenarioText } from "../../../src/app/web/values/scenario-text.js";
import { shownText, writtenValue } from "../../../src/app/web/values/units.js";
import { placeholderPath } from "../../../src/scenario/assumptions.js";
import type { ScenarioSpec } from "../../../src/scenario/schema/scenario.js";
import { studyOf, THREE_CENTRES, tableWith } from "../../scenario/init/generated-study.js";

function folderOf(shape: string, table: string): Folder {
  return { id: "1", path: "scenario.yaml", files: studyOf(shape, table).files };
}

const textOf = ({ files }: Folder): string => files[0]?.text ?? "";
const specOf = (folder: Folder): ScenarioSpec => parse(textOf(folder)).spec;

function placeholdersOf(folder: Folder): string[] {
  const spec = specOf(folder);
  return (spec.assumptions ?? []).flatMap(({ text, field = "", placeholder }) =>
    placeholder !== undefined && placeholderPath(spec, field, placeholder) ? text : [],
  );
}

/** The keys are `SUBJECT: LABEL`. */
function entered(folder: Folder, values: Readonly<Record<string, string>>) {
  const ids = new Map(fieldsOfFolder(folder).map(({ subject, label, id }) => [`${subject}: ${label}`, id]));
  expect([...ids.keys()]).toEqual(expect.arrayContaining(Object.keys(values)));
  const entries = Object.fromEntries(Object.entries(values).map(([name, text]) => [ids.get(name), text]));
  const { patch, errors } = enterValues(folder, entries);
  return {
    folder: changedFolder(
      folder,
      patch === "" ? [] : [{ kind: "patch", source: "values", items: [], diff: patch }],
    ),
    errors: Object.fromEntries([...ids].flatMap(([name, id]) => (errors[id] ? [[name, errors[id]]] : []))),
  };
}

describe("the form of a study", { timeout: 60_000 }, () => {
  const study = folderOf(THREE_CENTRES, tableWith("patroni", "redis-sentinel"));

  it.each([
    [THREE_CENTRES, ["patroni", "galera", "rabbitmq"]],
    ["home=a away=b", ["mysql-replication"]],
    ["city=a,b,c", []],
  ])("has a field for every placeholder of %s with %s, which can be confirmed as it is", (shape, stores) => {
    const before = folderOf(shape, tableWith(...stores));
    const asIs = fieldsOfFolder(before).filter(({ isPlaceholder }) => isPlaceholder);
    const { folder } = entered(
      before,
      Object.fromEntries(asIs.map((one) => [`${one.subject}: ${one.label}`, one.text])),
    );
    expect(placeholdersOf(before).length).toBeGreaterThan(8);
    expect(placeholdersOf(folder)).toEqual([]);
    expect(textOf(folder)).not.toContain("REPLACE");
    expect({ ...specOf(folder), assumptions: [] }).toEqual({ ...specOf(before), assumptions: [] });
  });

  it("writes a value to every place that shares it, and changes no other line", () => {
    const { folder } = entered(study, {
      'Pool "nodes" in each centre of city: Nodes': "7",
      "Runbooks: Time to promote a store": "90s",
      "For site city: RTO": "60",
    });
    const { topology, actors, objectives } = specOf(folder);
    expect(topology?.sites?.[0]?.centres?.map(({ nodePools }) => nodePools?.[0]?.count)).toEqual([7, 7]);
    expect(actors?.[0]?.do.flatMap((step) => (step.promoteReplica ? step.duration : []))).toEqual([
      "90s",
      "90s",
    ]);
    expect(objectives?.map(({ atMost }) => atMost)).toEqual(["4m", "0s", "60m", "45s"]);
    const old = new Set(textOf(study).split("\n"));
    expect(
      textOf(folder)
        .split("\n")
        .filter((line) => !old.has(line)),
    ).toHaveLength(3);
  });

  it("keeps a store's placeholder if only that of another store is confirmed or changed", () => {
    const { folder } = entered(study, { "Store patroni: Size": "10", "Store patroni: Replication lag": "5" });
    const left = fieldsOfFolder(folder).filter(
      ({ group, isPlaceholder }) => group === "Data" && isPlaceholder,
    );
    expect(left.map(({ subject, label, text }) => `${subject}: ${label} ${text}`)).toEqual([
      "Store patroni: Replication sync",
      "Store redis-sentinel: Replication lag 2",
      "Store redis-sentinel: Size 10",
      "Store patroni: Copy rate 1",
      "Store redis-sentinel: Copy rate 1",
    ]);
  });

  it("keeps the BFD interval a placeholder if only the multiplier is confirmed", () => {
    const left = placeholdersOf(entered(study, { "Routing: BFD multiplier": "3" }).folder);
    expect(left.filter((text) => text.includes("BFD"))).toEqual(["BGP with BFD every 1s"]);
  });

  it("gives each invalid value its own error, and writes nothing", () => {
    const { folder, errors } = entered(study, {
      "Runbooks: Time to decide": "soon, after: 1m } # x",
      'Pool "nodes" in centre far: Nodes': "",
      "Store patroni: Size": "2 TB",
    });
    expect(errors).toEqual({
      "Runbooks: Time to decide": expect.stringMatching(/^expected a duration.*got "soon, after: 1m } # x"$/),
      'Pool "nodes" in centre far: Nodes': expect.stringMatching(/^expected a whole number/),
    });
    expect(folder.files).toEqual(study.files);
  });

  it("lengthens the run for a slower runbook, but not for the way back", () => {
    const horizonWith = (values: Record<string, string>) => specOf(entered(study, values).folder).horizon;
    expect(horizonWith({ "Store patroni: Size": "2TB" })).toBe(specOf(study).horizon);
    expect(horizonWith({ "Runbooks: Time to decide": "3h" })).toMatch(/^3h[345]\dm$/);
  });

  it("offers a mode of replication only for a product that has a choice", () => {
    const fields = fieldsOfFolder(folderOf(THREE_CENTRES, tableWith("patroni", "redis-sentinel", "mongodb")));
    expect(fields.flatMap(({ label, subject }) => (label === "Replication" ? subject : []))).toEqual([
      "Store patroni",
    ]);
  });

  it("gives the runbook the steps of the chosen mode of replication", () => {
    const times = { "Runbooks: Time to fence": "30s", "Runbooks: Time to restore etcd": "10" };
    const async = entered(study, { "Store patroni: Replication": "async", ...times }).folder;
    expect(textOf(async)).toMatch(/forceNewCluster: etcd-far-0, duration: 10m } # the time to restore etcd/);
    expect(textOf(async)).not.toMatch(/relaxReplication|restoreReplication/);
    const again = entered(async, { "Store patroni: Replication": "sync" }).folder;
    expect(specOf(again).actors).toEqual(specOf(entered(study, times).folder).actors);
  });

  it("keeps the other scenarios valid, and gives each a field for its own placeholders", () => {
    const { folder } = entered(study, { "Store patroni: Replication": "async" });
    const others = folder.files.slice(2).map(({ path }) => ({ ...folder, path }));
    expect(others.flatMap((one) => new ScenarioText(one).compiled().errors)).toEqual([]);
    const labels = others.map((one) => [one.path, fieldsOfFolder(one).map(({ label }) => label)]);
    expect(Object.fromEntries(labels)).toMatchObject({
      "slow-centre.yaml": ["Timeout", "Slowdown"],
      "standby.yaml": [],
    });
    const slow = entered(
      { ...folder, path: "slow-centre.yaml" },
      { "Users: Timeout": "30", "Failure slow: Slowdown": "20" },
    );
    const { spec } = parse(new ScenarioText(slow.folder).text);
    expect([spec.workload.traffic[1].timeout, spec.failures[1].latency, spec.assumptions]).toEqual([
      "30s",
      20,
      undefined,
    ]);
  });

  it("edits a file with Windows line ends, and refuses a patch of other files", () => {
    const files = study.files.map(({ path, text }) => ({ path, text: text.replaceAll("\n", "\r\n") }));
    const values = { "Runbooks: Time to decide": "30" };
    const { folder } = entered({ ...study, files }, values);
    expect(textOf(folder)).toBe(textOf(entered(study, values).folder).replaceAll("\n", "\r\n"));
    const diff = "--- a/scenario.yaml\n+++ b/scenario.yaml\n@@ -1 +1 @@\n-other\n+text\n";
    expect(() => changedFolder(study, [{ kind: "patch", source: "fixes", items: [], diff }])).toThrow(
      /expected the files/,
    );
  });
});

describe("the unit of a field", () => {
  it.each([
    ["1h", "minutes", "60"],
    ["500us", "ms", "0.5"],
    ["100s", "minutes", "100s"],
    ["2TB", "GB", "2TB"],
    ["16Gi", "GiB", "16"],
  ] as const)("shows %s in %s as %s", (written, unit, shown) => {
    expect(shownText(written, unit)).toBe(shown);
  });

  it.each([
    ["2.5", "minutes", "2.5m"],
    [" 2 h", "minutes", "2h"],
    ["64 GiB", "GiB", "64Gi"],
    ["8", "cores", "8"],
    ["0.35", "per hour", 0.35],
    ["0,45", "per hour", 0.45],
    ["1,500", "GB", "1,500"],
    ["2 mins", "seconds", "2m"],
    ["3 hours", "minutes", "3h"],
    ["32 GB", "GiB", "32Gi"],
  ] as const)("writes %s in %s as %s", (typed, unit, written) => {
    expect(writtenValue(typed, unit)).toBe(written);
  });
});
