import { describe, expect, it } from "vitest";
import { parse } from "yaml";
import { changedFolder } from "../../../src/app/web/changed-scenario.js";
import type { Folder } from "../../../src/app/web/messages.js";
import { enterValues, fieldsOfFolder } from "../../../src/app/web/values/enter.js";
import { ScenarioText } from "../../../src/app/web/values/scenario-text.js";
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
function entered(folder: Folder, values: Readonly<Record<string, string>>, fields = fieldsOfFolder(folder)) {
  const ids = new Map(fields.map(({ subject, label, id }) => [`${subject}: ${label}`, id]));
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
  const studyFields = fieldsOfFolder(study);
  const enteredInStudy = (values: Record<string, string>) => entered(study, values, studyFields);

  it("gives the study a display name and a currency, which stay text", () => {
    const name = '医院: "DR" # 1';
    const { folder } = enteredInStudy({ "Labels: Name": name, "Labels: Currency": "CNY" });
    expect(parse(textOf(folder))).toMatchObject({
      metadata: { name: "test", displayName: name },
      spec: { topology: { currency: "CNY" } },
    });
    expect(Object.keys(enteredInStudy({ "Labels: Currency": "yuan" }).errors)).toEqual(["Labels: Currency"]);
  });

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
      asIs,
    );
    expect(placeholdersOf(before).length).toBeGreaterThan(8);
    expect(placeholdersOf(folder)).toEqual([]);
    expect(textOf(folder)).not.toContain("REPLACE");
    expect({ ...specOf(folder), assumptions: [] }).toEqual({ ...specOf(before), assumptions: [] });
  });

  it("writes a value to every place that shares it, and changes no other line", () => {
    const promotion = studyFields.find(({ label }) => label.includes("promote"));
    const { folder } = enteredInStudy({
      'Pool "nodes" in each centre of city: Nodes': "7",
      [`Runbooks: ${promotion?.label}`]: "90s",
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

  it("keeps a placeholder if only that of another store, or the other value of its line, is confirmed or changed", () => {
    const { folder } = enteredInStudy({
      "Store patroni: Size": "10",
      "Store patroni: Replication lag": "5",
      "Routing: BFD multiplier": "3",
    });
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
    expect(placeholdersOf(folder).filter((text) => text.includes("BFD"))).toEqual(["BGP with BFD every 1s"]);
  });

  it("gives each invalid value its own error, and writes nothing", () => {
    const { folder, errors } = enteredInStudy({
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
    const horizonWith = (values: Record<string, string>) => specOf(enteredInStudy(values).folder).horizon;
    expect(horizonWith({ "Store patroni: Size": "2TB" })).toBe(specOf(study).horizon);
    expect(horizonWith({ "Runbooks: Time to decide": "3h" })).toMatch(/^3h[345]\dm$/);
  });

  it("offers a mode of replication only for a product that has a choice", () => {
    const fields = fieldsOfFolder(folderOf(THREE_CENTRES, tableWith("patroni", "redis-sentinel", "mongodb")));
    expect(fields.flatMap(({ label, subject }) => (label === "Replication" ? subject : []))).toEqual([
      "Store patroni",
    ]);
  });

  const times = { "Runbooks: Time to fence": "30s", "Runbooks: Time to restore etcd": "10" };
  const async = enteredInStudy({ "Store patroni: Replication": "async", ...times }).folder;
  const sync = enteredInStudy(times).folder;

  it("gives the runbook the steps of the chosen mode of replication", () => {
    expect(textOf(async)).toMatch(/forceNewCluster: etcd-far-0, duration: 10m } # \w/);
    expect(textOf(async)).not.toMatch(/relaxReplication|restoreReplication/);
    const again = entered(async, { "Store patroni: Replication": "sync" }).folder;
    expect(specOf(again).actors).toEqual(specOf(sync).actors);
  });

  it("writes whether a backup is protected, and the objectives for damaged data", () => {
    const { folder } = entered(
      { ...sync, path: "damaged-data.yaml" },
      {
        "Store patroni: Protected": "true",
        "Store patroni: Retention": "35",
        "For wrong-delete or ransomware: RPO": "90",
      },
    );
    const { spec } = parse(new ScenarioText(folder).text);
    expect(spec.data[0].backup).toMatchObject({ protected: true, retention: "35d" });
    expect(spec.objectives.slice(1)).toMatchObject([{ atMost: "6h" }, { atMost: "90m" }]);
  });

  it("keeps the other scenarios valid, and gives each a field for its own placeholders", () => {
    const others = async.files.slice(2).map(({ path }) => ({ ...async, path }));
    expect(others.flatMap((one) => new ScenarioText(one).compiled().errors)).toEqual([]);
    const labels = others.map((one) => [one.path, fieldsOfFolder(one).map(({ label }) => label)]);
    expect(Object.fromEntries(labels)).toMatchObject({
      "slow-centre.yaml": ["Timeout", "Slowdown"],
      "standby.yaml": ["Replication"],
    });
    expect(specOf({ ...async, path: "standby.yaml" }).applications?.rules?.[0]?.replication?.mode).toBe(
      "async",
    );
    const slow = entered(
      { ...async, path: "slow-centre.yaml" },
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
    const { folder } = entered({ ...study, files }, times, studyFields);
    expect(textOf(folder)).toBe(textOf(sync).replaceAll("\n", "\r\n"));
    const diff = "--- a/scenario.yaml\n+++ b/scenario.yaml\n@@ -1 +1 @@\n-other\n+text\n";
    expect(() => changedFolder(study, [{ kind: "patch", source: "fixes", items: [], diff }])).toThrow(
      /expected the files/,
    );
  });
});
