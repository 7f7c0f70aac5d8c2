import { describe, expect, it } from "vitest";
import { parse } from "yaml";
import { changedFolder } from "../../../src/app/web/changed-scenario.ts";
import type { Folder } from "../../../src/app/web/messages.ts";
import { enterValues } from "../../../src/app/web/values/enter.ts";
import { withConfirmed } from "../../../src/app/web/values/entries.ts";
import { formOf } from "../../../src/app/web/values/form.ts";
import type { ValueEntries } from "../../../src/app/web/values/messages.ts";
import { ScenarioText } from "../../../src/app/web/values/scenario-text.ts";
import { present } from "../../../src/base/assert.ts";
import { textDiff } from "../../../src/remedies/patch/unified-diff.ts";
import { placeholderPath } from "../../../src/scenario/assumptions.ts";
import type { ScenarioSpec } from "../../../src/scenario/schema/scenario.ts";
import { studyOf, THREE_CENTRES, tableWith } from "../../scenario/init/generated-study.ts";

function folderOf(shape: string, table: string): Folder {
  return { id: "1", path: "scenario.yaml", files: studyOf(shape, table).files };
}

const textOf = ({ files, path }: Folder): string => files.find((file) => file.path === path)?.text ?? "";
const specOf = (folder: Folder): ScenarioSpec => parse(textOf(folder)).spec;
const modeOf = (folder: Folder) =>
  new ScenarioText(folder).parsed().scenario?.scenario.spec.applications?.rules?.[0]?.replication?.mode;
const fieldsOf = (folder: Folder) => formOf(folder).fields;
const scenariosOf = (folder: Folder): Folder[] =>
  folder.files.filter(({ text }) => text.includes("kind: Scenario")).map(({ path }) => ({ ...folder, path }));

/** As a run lists them, after the merge with the extended file. */
function placeholdersOf(folder: Folder): string[] {
  const { spec } = present(new ScenarioText(folder).parsed().scenario, `${folder.path} is valid`).scenario;
  return (spec.assumptions ?? []).flatMap(({ text, field = "", placeholder }) =>
    placeholder !== undefined && placeholderPath(spec, field, placeholder) ? text : [],
  );
}

function entered(folder: Folder, entries: ValueEntries) {
  expect(fieldsOf(folder).map(({ id }) => id)).toEqual(expect.arrayContaining(Object.keys(entries)));
  const { patch, ...reply } = enterValues(folder, entries);
  const changes = patch === "" ? [] : [{ kind: "patch", source: "values", items: [], diff: patch } as const];
  return { ...reply, folder: changedFolder(folder, changes) };
}

describe("the form of a study", { timeout: 60_000 }, () => {
  const study = folderOf(THREE_CENTRES, tableWith("patroni", "redis-sentinel"));
  const enteredInStudy = (values: Record<string, string>) => entered(study, values);

  it("has no two fields of one label outside its tables", () => {
    const labels = fieldsOf(study).flatMap(({ table, label, owner }) => (table === "" ? label + owner : []));
    expect(labels).toEqual([...new Set(labels)]);
  });

  it("names the caches, which the RPO does not cover", () => {
    const table = "name,replicas,cpu,memory,calls,profile\nweb,2,1,1Gi,db;sessions,\ndb,3,1,1Gi,,patroni\n";
    const form = formOf(folderOf(THREE_CENTRES, `${table}sessions,3,1,1Gi,,redis-sentinel\n`));
    expect(form.exemption).toMatch(/ in sessions\.$/);
  });

  it("gives the study a display name and a currency, which stay text", () => {
    const name = '医院: "DR" # 1';
    const { folder } = enteredInStudy({ displayName: name, currency: "cny" });
    expect(parse(textOf(folder))).toMatchObject({
      metadata: { name: "test", displayName: name },
      spec: { topology: { currency: "CNY" } },
    });
    expect(Object.keys(enteredInStudy({ currency: "yuan" }).errors)).toEqual(["currency"]);
  });

  it.each([
    [THREE_CENTRES, ["patroni", "galera", "rabbitmq"]],
    ["home=a away=b", ["mysql-replication"]],
    ["city=a,b,c", []],
  ])("has a field for every placeholder of %s with %s, which can be confirmed as it is", (shape, stores) => {
    const before = folderOf(shape, tableWith(...stores));
    const { folder } = entered(before, withConfirmed({}, fieldsOf(before), true));
    expect(placeholdersOf(before).length).toBeGreaterThan(8);
    expect(scenariosOf(folder).flatMap(placeholdersOf)).toEqual([]);
    expect(scenariosOf(folder).map(textOf).join()).not.toMatch(/REPLACE|at 10+\/s/);
    expect(fieldsOf(folder).filter(({ isPlaceholder }) => isPlaceholder)).toEqual([]);
    expect({ ...specOf(folder), assumptions: [] }).toEqual({ ...specOf(before), assumptions: [] });
  });

  it("writes a value to every place that shares it, and changes no other line", () => {
    const { folder } = enteredInStudy({
      "Nodes/nodes/city: a and b": "7",
      "People/promote": "90s",
      "Objectives/disasterRto/Site city is lost": "60",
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
      "Data/size/patroni": "10",
      "Timers/lag/patroni": "5",
      "Timers/bfdMultiplier": "3",
    });
    const left = fieldsOf(folder).filter(
      ({ section, table, isPlaceholder }) =>
        ["Data", "Timers"].includes(section) && table === "Store" && isPlaceholder,
    );
    expect(left.map(({ id, text }) => `${id} ${text}`)).toEqual([
      "Data/mode/patroni sync",
      "Timers/lag/redis-sentinel 2",
      "Data/size/redis-sentinel 10",
      "Data/writes/patroni 100",
      "Data/writes/redis-sentinel 100",
      "Timers/copyRate/patroni 1",
      "Timers/copyRate/redis-sentinel 1",
    ]);
    expect(placeholdersOf(folder).filter((text) => text.includes("BFD"))).toEqual(["BGP with BFD every 1s"]);
  });

  it("gives each invalid value its own error, and writes nothing", () => {
    const { folder, errors } = enteredInStudy({
      "People/decide": "soon, after: 1m } # x",
      "Nodes/nodes/remote: far": "",
      "Data/size/patroni": "2 TB",
    });
    expect(errors).toEqual({
      "People/decide": expect.stringMatching(/^expected a duration.*got "soon, after: 1m } # x"$/),
      "Nodes/nodes/remote: far": expect.stringMatching(/^enter/),
    });
    expect(folder.files).toEqual(study.files);
  });

  it("lengthens the run for a slower runbook, but not for the way back", () => {
    const horizonWith = (values: Record<string, string>) => specOf(enteredInStudy(values).folder).horizon;
    expect(horizonWith({ "Data/size/patroni": "2TB" })).toBe(specOf(study).horizon);
    expect(horizonWith({ "People/decide": "3h" })).toMatch(/^3h[345]\dm$/);
  });

  it("offers a mode of replication only for a product that has a choice", () => {
    const fields = fieldsOf(folderOf(THREE_CENTRES, tableWith("patroni", "redis-sentinel", "mongodb")));
    expect(fields.filter(({ id }) => id.startsWith("Data/mode")).map(({ subject }) => subject)).toEqual([
      "patroni",
    ]);
  });

  const times = { "People/fence": "30s", "People/etcd": "10" };
  const async = enteredInStudy({ "Data/mode/patroni": "async", ...times }).folder;
  const sync = enteredInStudy(times).folder;

  it("gives the runbook the steps of the chosen mode of replication", () => {
    expect(textOf(async)).toMatch(/forceNewCluster: etcd-far-0, duration: 10m } # \w/);
    expect(textOf(async)).not.toMatch(/relaxReplication|restoreReplication/);
    const again = entered(async, { "Data/mode/patroni": "sync" }).folder;
    expect(specOf(again).actors).toEqual(specOf(sync).actors);
  });

  it("writes the backups and the objectives for damaged data into their own file", () => {
    const rpo = fieldsOf(study).find(({ id }) => id.startsWith("Damage/damageRpo"));
    const { folder } = enteredInStudy({
      "Damage/protection/patroni": "true",
      "Damage/retention/patroni": "35",
      [rpo?.id ?? ""]: "90",
      "Slowness/slowdown": "20",
    });
    const damaged = { ...folder, path: "damaged-data.yaml" };
    expect(specOf(damaged).data?.[0]?.backup).toMatchObject({ protected: true, retention: "35d" });
    expect(specOf(damaged).objectives?.slice(1)).toMatchObject([{ atMost: "6h" }, { atMost: "90m" }]);
    expect(placeholdersOf(damaged).filter((text) => text.includes("for damaged"))).toEqual([
      expect.stringMatching(/RTO/),
    ]);
    expect(specOf({ ...folder, path: "slow-centre.yaml" }).failures?.[1]?.latency).toBe(20);
    expect(textOf(folder)).toBe(textOf(study));
  });

  it("keeps the other scenarios valid, with the mode of the study", () => {
    expect(scenariosOf(async).flatMap((one) => new ScenarioText(one).compiled().errors)).toEqual([]);
    expect(modeOf({ ...async, path: "standby.yaml" })).toBe("async");
  });

  it("lets the other scenarios follow a fix that makes a store synchronous again", () => {
    const text = textOf(async);
    const diff = textDiff(async.path, text, text.replace("{ mode: async", "{ mode: sync, replicas: 1"));
    const fixed = changedFolder(async, [{ kind: "patch", source: "fixes", items: ["sync"], diff }]);
    expect(scenariosOf(fixed).flatMap((folder) => new ScenarioText(folder).compiled().errors)).toEqual([]);
    const standby = { ...fixed, path: "standby.yaml" };
    expect(modeOf(standby)).toBe("sync");
    expect(textOf({ ...async, path: standby.path })).not.toContain("relaxReplication:");
    expect(textOf(standby)).toContain("relaxReplication:");
  });

  it("counts the placeholders as the result does, and no more after a value is entered", () => {
    const countsAfter = (folder: Folder, entries: ValueEntries) => {
      const { assumptions = [] } =
        new ScenarioText(entered(folder, entries).folder).compiled().scenario ?? {};
      return [
        enterValues(folder, entries).placeholders?.study,
        assumptions.filter((entry) => entry.isPlaceholder).length,
      ];
    };
    const folder = folderOf(THREE_CENTRES, tableWith("redis-sentinel", "patroni", "mysql-replication"));
    const [count = 0] = countsAfter(folder, {});
    expect(count).toBeGreaterThan(20);
    const some = { "Data/writes/patroni": "5", "Nodes/cpu/remote: far": "8", "People/decide": "10" };
    expect([countsAfter(folder, {}), countsAfter(folder, some)]).toEqual([
      [count, count],
      [count - 1, count - 1],
    ]);
  });

  it("keeps the placeholder of one store or pool in a file that extends the study", () => {
    const before = folderOf(THREE_CENTRES, tableWith("redis-sentinel", "patroni", "mysql-replication"));
    const { folder } = entered(before, {
      "Damage/protection/mysql-replication": "false",
      "Timers/copyRate/patroni": "5",
      "Layouts/cpu/remote: far, pool stores": "4",
    });
    const all = scenariosOf(folder).flatMap(placeholdersOf);
    expect(all.filter((text) => text.includes("not protected"))).toEqual([
      expect.stringMatching(/\(patroni\)$/),
    ]);
    expect([...new Set(all.filter((text) => text.includes("1Gbit/s")))]).toEqual([
      expect.stringMatching(/\(redis-sentinel, mysql-replication\)$/),
    ]);
    expect(all).toContain("4 cores on each stores node (city, a, b)");
  });

  it("makes the users' timeout act in every scenario, and removes it if it is blank", () => {
    const timeoutsOf = (folder: Folder) =>
      ["scenario.yaml", "slow-centre.yaml", "way-back.yaml"].map(
        (path) =>
          new ScenarioText({ ...folder, path }).compiled().model?.load?.users.get("default/web")?.timeoutUs,
      );
    const { folder } = enteredInStudy({ "Objectives/timeout": "8" });
    expect(timeoutsOf(folder)).toEqual([8e6, 8e6, 8e6]);
    expect(textOf({ ...folder, path: "slow-centre.yaml" })).not.toContain("after 3s");
    expect(timeoutsOf(entered(folder, { "Objectives/timeout": " " }).folder)).toEqual([
      undefined,
      8e6,
      undefined,
    ]);
    expect(Object.keys(enteredInStudy({ "Objectives/timeout": "0" }).errors)).toContain("Objectives/timeout");
  });

  it("writes the rates, and no longer assumes them", () => {
    const { folder } = enteredInStudy({ "Load/requests": "250", "Data/writes/patroni": "6/min" });
    const { workload, data, assumptions = [] } = specOf(folder);
    expect(workload?.traffic?.[0]?.from).toEqual({ city: "250/s", remote: "250/s" });
    expect(data?.map(({ writes }) => writes)).toEqual(["6/min", "100/s"]);
    expect(assumptions.filter(({ text }) => /\d\/s/.test(text))).toMatchObject([
      { field: "data[statefulset/default/redis-sentinel].writes", placeholder: "100/s" },
    ]);
  });

  it("says which pods fit on no node, and still writes the values", () => {
    const { folder, shortage } = enteredInStudy({
      "Nodes/cpu/city: a and b": "0.5",
      "Nodes/cpu/remote: far": "0.5",
    });
    expect(shortage).toMatch(/^6 pods of web /);
    expect(textOf(folder)).toContain('cpu: "0.5"');
    expect(enteredInStudy({}).shortage).toBe("");
  });

  it("lists the objectives of the table's rows by their display names, and says why there is no RPO", () => {
    const form = formOf(folderOf("北京=a,b remote=far", "name,replicas,cpu,memory,RTO\n门户,2,1,1Gi,10m\n"));
    expect(form.rowObjectives).toEqual([
      { failures: "Site 北京 is lost", label: "RTO", service: "门户", bound: "10m" },
    ]);
    expect(form.fields.filter(({ table }) => table === "Failure")).toMatchObject([
      { text: "4", isPlaceholder: true },
      { text: "90", isPlaceholder: true, subject: "Site 北京 is lost" },
    ]);
    expect([form.withoutRpo, formOf(study).withoutRpo]).toEqual([expect.stringMatching(/no RPO/), ""]);
  });

  it("has the few values of a handwritten scenario, and none of an invalid one", () => {
    const text = `apiVersion: seatrial.dev/v1alpha1
kind: Scenario
metadata: { name: one }
spec:
  horizon: 1h
  topology: { regions: [{ name: m, zones: [{ name: a, nodePools: [{ name: w, count: 2, allocatable: { cpu: "4", memory: 8Gi } }] }] }] }
`;
    const folderWith = (text: string): Folder => ({
      id: "1",
      path: "a.yaml",
      files: [{ path: "a.yaml", text }],
    });
    const { folder } = entered(folderWith(text), { "Nodes/nodes/m: a": "5" });
    expect(textOf(folder)).toBe(text.replace("count: 2", "count: 5"));
    expect(fieldsOf(folder).map((field) => field.text)).toEqual(["", "", "5", "4", "8"]);
    expect(fieldsOf(folderWith(text.replace("1h", "soon")))).toEqual([]);
  });

  it("edits a file with Windows line ends, and refuses a patch of other files", () => {
    const files = study.files.map(({ path, text }) => ({ path, text: text.replaceAll("\n", "\r\n") }));
    const { folder } = entered({ ...study, files }, times);
    expect(textOf(folder)).toBe(textOf(sync).replaceAll("\n", "\r\n"));
    const diff = "--- a/scenario.yaml\n+++ b/scenario.yaml\n@@ -1 +1 @@\n-other\n+text\n";
    expect(() => changedFolder(study, [{ kind: "patch", source: "fixes", items: [], diff }])).toThrow(
      /expected the files/,
    );
  });
});
