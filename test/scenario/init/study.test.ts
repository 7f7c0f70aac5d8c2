import { describe, expect, it } from "vitest";
import { placeholderPath } from "../../../src/scenario/assumptions.ts";
import { parseSites, spreadMembers } from "../../../src/scenario/init/study/sites.ts";

describe("The sites of a study", () => {
  it("may have spaces, and the name of their only centre", () => {
    expect(parseSites([" city = a, b", "dr=dr"])).toEqual([
      { name: "city", centres: ["a", "b"] },
      { name: "dr", centres: ["dr"] },
    ]);
  });

  it("are converted like the names in a table", () => {
    expect(parseSites(["City=DC1,Data Centre 2,eu.west", "Москва=Южный"])).toEqual([
      {
        name: "city",
        centres: ["dc1", "data-centre-2", "eu.west"],
        displayNames: { "site/city": "City", "centre/dc1": "DC1", "centre/data-centre-2": "Data Centre 2" },
      },
      {
        name: "moskva",
        centres: ["iuzhnyi"],
        displayNames: { "site/moskva": "Москва", "centre/iuzhnyi": "Южный" },
      },
    ]);
  });

  it("are refused with all errors at once", () => {
    const errors = [
      "such as city=a,b",
      "such as city=a,b",
      'in place of "!"',
      '"b" occurs twice',
      '"z" occurs twice',
      "at most 9",
    ];
    expect(parseSites(["a,b", "v=a,w=b", "x=!,b", "y=b", "z=z,c", "n=1,2,3,4,5"])).toEqual({
      errors: errors.map((text) => expect.stringContaining(text)),
    });
  });

  it.each([
    ["a", 3, [3]],
    ["a b", 3, [2, 1]],
    ["ab c", 5, [2, 2, 1]],
    ["abc d", 3, [1, 1, 0, 1]],
    ["ab cd e", 3, [1, 0, 1, 0, 1]],
  ])("%s share %i etcd members", (shape, count, expected) => {
    const sites = shape.split(" ").map((name) => ({ name, centres: [...name] }));
    expect(Object.values(spreadMembers(sites, count))).toEqual(expected);
  });
});

describe("A placeholder", () => {
  const spec = {
    steps: [
      { wait: true, time: 2 },
      { name: "x.y", fence: true, time: 3 },
    ],
  };

  it.each([
    ["steps[].time", 3, 1],
    ["steps[].time", 4, undefined],
    ["steps[wait].time", 2, 0],
    ["steps[fence].time", 2, undefined],
    ["steps[x.y].time", 3, 1],
    ["steps[0].time", 3, undefined],
    ["other[].time", 3, undefined],
  ])("at %s with the value %i is in item %s", (field, value, index) => {
    expect(placeholderPath(spec, field, value)?.[1]).toBe(index);
  });
});
