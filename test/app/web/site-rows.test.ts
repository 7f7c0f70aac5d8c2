import { describe, expect, it } from "vitest";
import { errorsOf, quorumText, rowOf, sitesOf, sketchOf } from "../../../src/app/web/values/site-rows.ts";
import { parseSites } from "../../../src/scenario/init/study/sites.ts";

const rowsOf = (text: string) => text.split(" ").map(rowOf);

describe("the form of the sites", () => {
  it("gives init what was typed, without an empty row or a last comma", () => {
    const rows = [{ name: " 北京 ", centres: "DC 1，b, " }, rowOf("="), rowOf("far=far")];
    expect(errorsOf(rows)).toEqual([{}, {}, {}]);
    expect(sitesOf(rows)).toEqual(["北京=DC 1,b", "far=far"]);
    expect(parseSites(sitesOf(rows))).toHaveLength(2);
  });

  it.each([
    ["=", [["name", "centres"]]],
    ["city=a remote=", [[], ["centres"]]],
    ["city=a a=b", [[], ["name"]]],
    ["city=a remote=b,a", [[], ["centres"]]],
    ["city=a,b,c,d,e remote=f,g,h,i,j", [[], ["centres"]]],
  ])("puts each error of %s at its field", (text, fields) => {
    expect(errorsOf(rowsOf(text)).map(Object.keys)).toEqual(fields);
  });

  it("refuses the character that separates a site from its centres", () => {
    expect(errorsOf([{ name: "a=b", centres: "c" }]).map(Object.keys)).toEqual([["name"]]);
  });

  it.each([
    ["city=a,b remote=far", [1, 1, 1], /site city .* loses/],
    ["home=a away=b", [2, 1], /centre a .* loses/],
    ["x=a,b y=c z=d", [1, 0, 1, 1], /keeps .* site/],
    ["city=a,b,c", [1, 1, 1], /keeps .* centre/],
    ["city=a next=", [3], /one centre/],
    ["=", [], /one centre/],
  ])("sketches the members of etcd in %s", (text, members, sentence) => {
    const sketch = sketchOf(rowsOf(text));
    expect(sketch.flatMap(({ centres }) => centres.map((centre) => centre.members))).toEqual(members);
    expect(quorumText(sketch)).toMatch(sentence);
  });
});
