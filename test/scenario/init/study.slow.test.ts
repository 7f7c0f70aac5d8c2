import { describe, expect, it } from "vitest";
import { NO_FILES, withTexts } from "../../../src/kube/read/texts.ts";
import { BUILT_IN_PROFILES } from "../../../src/scenario/applications/registry.ts";
import { loadScenario } from "../../../src/scenario/compile/compile.ts";
import type { load } from "./fixtures.ts";
import { studyOf, THREE_CENTRES, tableWith } from "./generated-study.ts";

describe("A generated study", () => {
  it("recovers from the loss of the city in the time of its runbook, and loses the lag", () => {
    const { text, edited } = studyOf(THREE_CENTRES, tableWith("patroni", "kafka"));
    const { run, messages } = edited(
      text
        .replace("after: 25m", "after: 3m")
        .replace("&promote 4m", "&promote 1m")
        .replace("duration: 12m", "duration: 2m")
        .replace("&lag 2s", "&lag 7s")
        .replaceAll("# - {", "- {")
        .replace(/horizon: \S+/, "horizon: 20m"),
    );
    const { metrics } = run(0);
    const measured = (name: string, subject: string) =>
      metrics.find(({ metric, of }) => metric === name && of.endsWith(subject))?.value;
    expect(messages).toEqual([]);
    const peopleSeconds = (3 + 3 * 1 + 2 + 2 * 1) * 60;
    expect(measured("rto", "/web")).toBeGreaterThan(peopleSeconds);
    expect(measured("rto", "/web")).toBeLessThan(peopleSeconds + 120);
    expect(measured("rpo", "/patroni")).toBeCloseTo(7, 0);
  });

  it("counts each marked line as a placeholder until its value changes, also in its alternatives", () => {
    const { text, edited, files } = studyOf(THREE_CENTRES, tableWith("patroni", "zookeeper"));
    const linesOf = (compiled: Pick<ReturnType<typeof load>, "assumptions"> | undefined) =>
      new Set(compiled?.assumptions?.flatMap(({ isPlaceholder, line }) => (isPlaceholder ? line : [])));
    const marked = new Set(
      text.split("\n").flatMap((line, index) => (line.includes("REPLACE") ? index + 1 : [])),
    );
    expect(marked.size).toBe(20);
    expect(linesOf(edited(text))).toEqual(marked);
    const changed = text.replace(/.*REPLACE/g, (line) =>
      line.replace(/(?<=[ "])\d+/g, (number) => `${Number(number) + 1}`).replace("mode: sync", "mode: async"),
    );
    expect(linesOf(edited(changed))).toEqual(new Set());
    const alternative = (path: string) => loadScenario(path, withTexts(NO_FILES, "", files)).compiled;
    expect(linesOf(alternative("etcd-2-2-1.yaml"))).toEqual(marked);
    expect(alternative("etcd-2-1-0.yaml")?.model.actors).toEqual([]);
    expect(() => edited(text.replace("field: topology.routing.bfd.interval, ", ""))).toThrow(
      "expected the field",
    );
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
    ["city=a,b,c", "mysql-replication", ["recover-a: promoteReplica waitUntil rebuildReplica switchover"]],
    [
      "city=a,b",
      "galera",
      [
        "recover-a: forceNewCluster forceQuorum waitUntil addMember rebuildReplica",
        "recover-b: forceQuorum waitUntil rebuildReplica",
      ],
    ],
    [
      "main=a dr=b",
      "rabbitmq",
      ["recover-main: forceNewCluster waitUntil addMember waitUntil rolloutRestart"],
    ],
    [
      "main=a dr=b",
      "nats",
      [
        "recover-main: forceNewCluster restoreData waitUntil addMember rebuildReplica waitUntil rolloutRestart",
      ],
    ],
  ])("of %s with %s has the runbooks %j", (shape, profile, expected) => {
    const { actors = [] } = studyOf(shape, tableWith(profile)).spec;
    const outlines = actors.map((one) =>
      [`${one.name}:`, ...one.do.flatMap((step) => (step.fence ? [] : Object.keys(step)[0]))].join(" "),
    );
    expect(outlines).toEqual(expected);
  });

  it.each([
    [undefined, /HorizontalPodAutoscalers default\/web and default\/api only keep/],
    ["x=a", /for web, busy refers to 6 replicas.*also for api/],
  ])("warns once about all autoscalers, with the sites %s", (shape, expected) => {
    const table = "name,replicas,min replicas,max replicas,cpu,memory\nweb,6,2,9,1,1Gi\napi,4,2,9,1,1Gi\n";
    expect(studyOf(shape, table).warnings).toEqual([expect.stringMatching(expected)]);
  });
});
