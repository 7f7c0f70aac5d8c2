import { strToU8, zipSync } from "fflate";
import { describe, expect, it } from "vitest";
import { contents } from "../../../src/app/web/page/accepted-files.ts";
import { parseAddress } from "../../../src/app/web/page/address.ts";
import { type Input, Inputs } from "../../../src/app/web/page/inputs.ts";
import { studyOf } from "../../../src/app/web/page/study.ts";
import { present } from "../../../src/base/assert.ts";

const TABLE = { path: "t.csv", text: "name,replicas,cpu,memory\nweb,2,1,1Gi\n" };
const SCENARIO = { path: "scenario.yaml", text: "apiVersion: seatrial.dev/v1alpha1\nkind: Scenario\n" };

function inputOf(files: Input["files"], known: Partial<Input> = {}): Input {
  const inputs = new Inputs();
  return { ...present(inputs.get(inputs.add(files)), "the files were added"), ...known };
}

function found(hasValues: boolean, isGenerated: boolean): Input {
  const recipe = isGenerated ? { sources: [TABLE], sites: ["city=a"], out: "" } : undefined;
  return inputOf([SCENARIO, TABLE], { found: { kind: "foundStudy", hasValues, recipe } });
}

describe("the step that an address shows", () => {
  const tables = { kind: "tables", tables: [TABLE.path], asksForStudy: true } as const;
  const inputs = {
    nothing: inputOf([]),
    table: inputOf([TABLE], { tables }),
    manifests: inputOf([{ path: "a.yaml", text: "" }], { tables: { ...tables, asksForStudy: false } }),
    download: found(true, true),
    scenario: found(true, false),
    "scenario without values": found(false, false),
  };

  it.each([
    ["nothing", "", "services", 4],
    ["table", "", "services", 4],
    ["table", "#step=sites", "sites", 4],
    ["table", "#site=city%3Da", "result", 4],
    ["table", "#site=city%3Da&step=values", "values", 4],
    ["manifests", "", undefined, undefined],
    ["manifests", "#step=sites", "sites", 4],
    ["download", "", "result", 4],
    ["download", "#step=services", "services", 4],
    ["scenario", "#step=values", "values", 2],
    ["scenario", "#step=sites", "result", 2],
    ["scenario without values", "#step=values", "result", 1],
  ] as const)("is for %s at '%s' %s", (input, hash, step, count) => {
    const study = studyOf(inputs[input], parseAddress(hash).address);
    expect([study?.step, study?.steps.length]).toEqual([step, count]);
  });
});

describe("an archive", () => {
  function open(bytes: Uint8Array<ArrayBuffer>) {
    return contents([{ path: "study.zip", file: new Blob([bytes]) }]);
  }

  it("is opened like its folder", async () => {
    const entries = { [TABLE.path]: TABLE.text, "__MACOSX/._t.csv": "x", "notes.txt": "x" };
    const archive = zipSync(
      Object.fromEntries(Object.entries(entries).map(([path, text]) => [path, strToU8(text)])),
    );
    expect(await open(archive)).toEqual([TABLE]);
  });

  it("is refused if it is damaged, or has too many files", async () => {
    await expect(open(strToU8("PK"))).rejects.toThrow(/study\.zip/);
    const many = Array.from({ length: 5001 }, (_, index) => [`${index}.csv`, new Uint8Array()]);
    await expect(open(zipSync(Object.fromEntries(many), { level: 0 }))).rejects.toThrow(/5000 files/);
  });
});
