import { describe, expect, it } from "vitest";
import { parse } from "yaml";
import { NO_FILES, withTexts } from "../../../src/kube/read/texts.js";
import { BUILT_IN_PROFILES } from "../../../src/scenario/applications/registry.js";
import { loadScenario } from "../../../src/scenario/compile/compile.js";
import { generateScenario } from "../../../src/scenario/init/generate.js";
import { parseSites } from "../../../src/scenario/init/study/sites.js";
import type { ScenarioSpec } from "../../../src/scenario/schema/scenario.js";
import { load, node, service, workload } from "./fixtures.js";

const THREE_CENTRES = "city=a,b remote=far";

function tableWith(...profiles: readonly string[]): string {
  const rows = profiles.map((one) => `${one},${one === "redis-cluster" ? 6 : 3},100m,100Mi,,${one}\n`);
  return `name,replicas,cpu,memory,calls,profile\nweb,6,1,1Gi,${profiles.join(" ")},\n${rows.join("")}`;
}

function studyOf(shape: string | undefined, table: string, objects: readonly object[] = []) {
  const inputs = [
    { path: "t.csv", text: table },
    { path: "k.yaml", text: objects.map((one) => JSON.stringify(one)).join("\n---\n") },
  ].filter(({ text }) => text !== "");
  const sites = shape === undefined ? undefined : parseSites(shape.split(" "));
  if (sites && "errors" in sites) throw new Error(sites.errors.join("\n"));
  const warnings: string[] = [];
  const generated = generateScenario(
    { paths: inputs.map(({ path }) => path), name: "test", out: "", sites },
    withTexts(NO_FILES, "", inputs),
    { warn: (line) => warnings.push(line), onSource() {} },
  );
  if ("errors" in generated) throw new Error(generated.errors.join("\n"));
  const text = generated.files[0]?.text ?? "";
  const spec: ScenarioSpec = parse(text).spec;
  const edited = (next: string) =>
    load([...inputs, ...generated.files.slice(1), { path: "scenario.yaml", text: next }]);
  return { ...generated, text, spec, warnings, edited };
}

describe("A generated study", () => {
  it("recovers from the loss of the city in the time of its runbook, and loses the lag", () => {
    const { text, edited } = studyOf(THREE_CENTRES, tableWith("patroni", "kafka"));
    const { run, messages } = edited(
      text
        .replace("after: 25m", "after: 3m")
        .replace("&promote 4m", "&promote 1m")
        .replace("&lag 2s", "&lag 7s")
        .replaceAll("# - {", "- {")
        .replace(/horizon: \S+/, "horizon: 30m"),
    );
    const { metrics } = run(0);
    const measured = (name: string, subject: string) =>
      metrics.find(({ metric, of }) => metric === name && of.endsWith(subject))?.value;
    expect(messages).toEqual([]);
    const peopleSeconds = (3 + 12 + 2 * 1) * 60;
    expect(measured("rto", "/web")).toBeGreaterThan(peopleSeconds);
    expect(measured("rto", "/web")).toBeLessThan(peopleSeconds + 120);
    expect(measured("rpo", "/patroni")).toBeCloseTo(7, 0);
  });

  it("counts each marked line as a placeholder until its value changes, also in its alternatives", () => {
    const { text, edited, files } = studyOf(THREE_CENTRES, tableWith("patroni", "rabbitmq"));
    const linesOf = (compiled: Pick<ReturnType<typeof load>, "assumptions"> | undefined) =>
      new Set(compiled?.assumptions?.flatMap(({ isPlaceholder, line }) => (isPlaceholder ? line : [])));
    const marked = new Set(
      text.split("\n").flatMap((line, index) => (line.includes("REPLACE") ? index + 1 : [])),
    );
    expect(marked.size).toBe(14);
    expect(linesOf(edited(text))).toEqual(marked);
    const changed = text.replace(/.*REPLACE/g, (line) =>
      line.replace(/(?<=[ "])\d+/g, (number) => `${Number(number) + 1}`),
    );
    expect(linesOf(edited(changed))).toEqual(new Set());
    const alternative = (path: string) => loadScenario(path, withTexts(NO_FILES, "", files)).compiled;
    expect(linesOf(alternative("etcd-2-2-1.yaml"))).toEqual(marked);
    expect(alternative("etcd-2-1-0.yaml")?.model.actors).toEqual([]);
    expect(() => edited(text.replace("field: topology.routing, ", ""))).toThrow("expected the field");
  });

  it("gives each product only steps from its procedures, and names those that have none", () => {
    const { spec, warnings } = studyOf(
      THREE_CENTRES,
      tableWith(...BUILT_IN_PROFILES.map(({ name }) => name)),
    );
    const steps = spec.actors?.[0]?.do.filter(({ fence }) => !fence) ?? [];
    // The brokers of this profile do not vote.
    for (const { name, procedures = [] } of BUILT_IN_PROFILES.filter(
      (one) => one.name !== "kafka-zookeeper",
    )) {
      const own = steps
        .filter((step) => JSON.stringify(step).includes(`/${name}"`))
        .map((step) => Object.keys(step)[0]);
      expect(
        procedures.flatMap(({ step, refused }) => (refused ? [] : step)),
        name,
      ).toEqual(expect.arrayContaining(own));
      expect(
        warnings.some((line) => line.includes(` ${name} can stay down`)),
        name,
      ).toBe(own.length === 0);
    }
  });

  it.each([
    ["dc=dc", "patroni", []],
    ["x=a y=b z=c", "patroni", []],
    ["city=a,b,c", "mysql-replication", ["recover-a: promoteReplica"]],
    ["city=a,b", "galera", ["recover-a: forceNewCluster forceQuorum", "recover-b: forceQuorum"]],
    ["main=a dr=b", "rabbitmq", ["recover-main: forceNewCluster restoreData"]],
  ])("of %s with %s has the runbooks %j", (shape, profile, expected) => {
    const { actors = [] } = studyOf(shape, tableWith(profile)).spec;
    const outlines = actors.map((one) =>
      [`${one.name}:`, ...one.do.flatMap((step) => (step.fence ? [] : Object.keys(step)[0]))].join(" "),
    );
    expect(outlines).toEqual(expected);
  });

  it("keeps the replication of manifests, guesses a product from its name, and sends no users to a store", () => {
    const cluster = {
      apiVersion: "postgresql.cnpg.io/v1",
      kind: "Cluster",
      metadata: { name: "db", namespace: "shop" },
      spec: { instances: 3, storage: { size: "1Gi" } },
    };
    const { spec, warnings } = studyOf(
      THREE_CENTRES,
      "name,replicas,cpu,memory,calls\nweb,3,1,1Gi,db-rw redis mysql\nmysql,2,1,1Gi,\n",
      [cluster, workload("StatefulSet", "redis", 2), service("redis", "redis")],
    );
    expect(spec.applications?.rules).toMatchObject([
      { profile: "redis-sentinel" },
      { replication: { mode: "async" } },
    ]);
    expect(spec.workload?.traffic).toMatchObject([{ service: expect.stringMatching(/web$/) }]);
    expect(warnings.join("\n")).toMatch(/treats mysql as stateless.*\n.*redis has 2 replicas/);
  });

  it("needs a Service, and no Nodes", () => {
    expect(() => studyOf("x=a", "", [workload("Deployment", "web", 2)])).toThrow("expected a Service");
    expect(() => studyOf("x=a", tableWith(), [node("n", "a")])).toThrow("without Nodes");
  });

  it.each([
    [undefined, /HorizontalPodAutoscalers default\/web and default\/api only keep/],
    ["x=a", /for web, busy refers to 6 replicas.*also for api/],
  ])("warns once about all autoscalers, with the sites %s", (shape, expected) => {
    const table = "name,replicas,min replicas,max replicas,cpu,memory\nweb,6,2,9,1,1Gi\napi,4,2,9,1,1Gi\n";
    expect(studyOf(shape, table).warnings).toEqual([expect.stringMatching(expected)]);
  });
});
