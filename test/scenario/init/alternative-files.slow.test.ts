import { describe, expect, it } from "vitest";
import { formatProblem } from "../../../src/kube/read/problems.js";
import { NO_FILES, withTexts } from "../../../src/kube/read/texts.js";
import { loadScenario } from "../../../src/scenario/compile/compile.js";
import { studyOf, THREE_CENTRES, tableWith } from "./generated-study.js";

const FURTHER = ["slow-centre", "way-back", "standby", "cluster-per-centre"];
const STUDY = studyOf(THREE_CENTRES, tableWith("patroni", "kafka", "redis-sentinel"));

function opened({ files, text }: typeof STUDY, name: string, edit = (written: string) => written) {
  const from = withTexts(NO_FILES, "", [...files, { path: "scenario.yaml", text: edit(text) }]);
  const { scenario, compiled, problems } = loadScenario(`${name}.yaml`, from);
  return {
    spec: scenario?.scenario.spec,
    messages: problems.list().map(formatProblem),
    placeholders: compiled?.assumptions?.flatMap(({ isPlaceholder, text }) => (isPlaceholder ? text : [])),
  };
}

const withOwnValues = (text: string): string =>
  text.replace(/.*REPLACE/g, (line) => line.replace(/(?<=[ "])\d+/g, (number) => `${Number(number) + 1}`));

const EDITED = Object.fromEntries(
  ["scenario", ...FURTHER].map((name) => [name, opened(STUDY, name, withOwnValues)]),
);

describe("The alternatives of a study", () => {
  it.each([
    [THREE_CENTRES, tableWith(), FURTHER],
    ["city=a,b,c", tableWith("mongodb"), ["slow-centre", "cluster-per-centre"]],
    [
      "main=a dr=b",
      "name,replicas,cpu,memory,calls,profile\nweb,1,1,1Gi,db,\ndb,1,1,1Gi,,patroni\n",
      FURTHER,
    ],
    ["dc=dc", tableWith("patroni"), []],
  ])("of %s are valid (%#)", (shape, table, expected) => {
    const study = studyOf(shape, table);
    expect(FURTHER.filter((name) => study.text.includes(` ${name}.yaml`))).toEqual(expected);
    for (const name of expected) expect(opened(study, name).messages, name).toEqual([]);
  });

  it("take the runbook's times and the objectives from the edited study", () => {
    for (const name of ["standby", "cluster-per-centre"]) {
      const [actor] = EDITED[name]?.spec?.actors ?? [];
      expect(actor?.after).toBe("26m");
      expect(actor?.do.flatMap(({ duration }) => duration ?? [])).toEqual(["2m", "2m", "5m", "5m"]);
    }
    const bounds = (name: string) => EDITED[name]?.spec?.objectives?.map(({ atMost }) => atMost);
    expect([bounds("slow-centre"), bounds("way-back")]).toEqual([
      ["5m", "1s"],
      ["91m", "46s"],
    ]);
  });

  it("repair the lost site only when the RTO objective has run out", () => {
    const lenient = (text: string): string => text.replace("atMost: 90m", "atMost: 4h");
    expect(opened(STUDY, "way-back", lenient).spec?.failures?.[0]?.for).toBe("4h");
  });

  it("stay valid with asynchronous replication", () => {
    const asynchronous = (text: string): string => text.replace("mode: sync", "mode: async");
    expect(asynchronous(STUDY.text)).not.toBe(STUDY.text);
    for (const name of ["scenario", ...FURTHER])
      expect(opened(STUDY, name, asynchronous).messages, name).toEqual([]);
  });

  it("report each value of their own as a placeholder", () => {
    const shared = EDITED.scenario?.placeholders;
    const addedBy = (name: string) => EDITED[name]?.placeholders?.filter((text) => !shared?.includes(text));
    expect(FURTHER.map(addedBy)).toEqual([
      ["a slow centre has 100 times the usual delay", "users give up after 3s"],
      [],
      ["a lag of 2s between the clusters"],
      [
        "2 stores nodes in each centre of city",
        "2 stores nodes in far",
        "4 cores on each stores node",
        "16Gi on each stores node",
        "0.2 an hour for each stores node",
        "a lag of 2s between the clusters",
      ],
    ]);
    expect(opened(STUDY, "standby").placeholders).toContain("4m to promote a store");
  });

  it("have times of their own if the study has no runbook", () => {
    expect(opened(studyOf("city=a,b,c", tableWith("patroni")), "cluster-per-centre").placeholders).toEqual(
      expect.arrayContaining(["25m to decide", "1m to fence", "4m to promote a store"]),
    );
  });
});
