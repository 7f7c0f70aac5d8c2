import { readFileSync } from "node:fs";
import { describe, expect, it } from "vitest";
import { compare, passes } from "../../../tools/validation/drills/compare.ts";
import { type Prediction, predict } from "../../../tools/validation/drills/predict.ts";
import { type Drill, readDrill } from "../../../tools/validation/drills/recording.ts";

const read = (name: string) => readFileSync(`tools/recordings/drills/${name}`, "utf8");
const NOTHING = { writesStopped: 0, writesLost: 0, refused: [], notScored: [] };
const compared = (recorded: Partial<Drill["expected"]>, predicted: Partial<Prediction>) =>
  compare({ drill: "", expected: { ...NOTHING, ...recorded } }, { ...NOTHING, ...predicted });

describe("validate:drills", () => {
  it.each([
    ["writesStopped", 100, 75, 74],
    ["writesStopped", 0, 3, 3.1],
    ["writesLost", 100, 125, 126],
    ["writesLost", 0, 6, 7],
    ["writesLost", 0, 0, Number.NaN],
  ])("for %s of %d, accepts %d but not %d", (name, recorded, close, far) => {
    expect(compared({ [name]: recorded }, { [name]: close }).agrees).toBe(true);
    expect(compared({ [name]: recorded }, { [name]: far }).agrees).toBe(false);
  });

  it("skips a value that was not measured", () => {
    expect(compared({ writesLost: null }, { writesLost: 500 }).agrees).toBe(true);
  });

  it("requires the same refusals, except those that are not scored", () => {
    const refused = ["switchover"];
    expect(compared({ refused }, {}).agrees).toBe(false);
    expect(compared({}, { refused }).agrees).toBe(false);
    expect(compared({ notScored: refused }, { refused }).agrees).toBe(true);
  });

  it("passes with 19 of 20, but not with 18 of 19", () => {
    const all = Array.from({ length: 20 }, (_, index) => compared({ writesLost: index === 19 ? 50 : 0 }, {}));
    expect([passes(all), passes(all.slice(1))]).toEqual([true, false]);
  });

  it.each(["etcd-right-order", "patroni-promote-before-dcs"])("predicts %s under any names", (name) => {
    const scenario = read(`${name}.yaml`)
      .replace(name, "other")
      .replaceAll(/\bdb\b/g, "orders");
    expect(compare(readDrill(read(`${name}.json`)), predict(scenario)).agrees).toBe(true);
  });

  it("refuses a file that is not a drill", () => {
    for (const text of ["{", "{}"]) expect(() => readDrill(text)).toThrow();
  });
});
