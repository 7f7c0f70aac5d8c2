import { readFileSync } from "node:fs";
import { describe, expect, it } from "vitest";
import { compare, passes } from "../../../tools/validation/grey/compare.ts";
import { predict } from "../../../tools/validation/grey/predict.ts";
import { readTrial } from "../../../tools/validation/grey/recording.ts";

const read = (name: string) => readFileSync(`tools/recordings/grey/${name}`, "utf8");
const compared = (trial: string, scenario: string) =>
  predict(read(`${scenario}.yaml`), 1).map((one) => compare(readTrial(read(`${trial}.json`)), one));

describe("validate:grey", () => {
  it("fails for one outage that is predicted as healthy, and for too many differences", () => {
    const right = compared("galera-healthy", "galera-healthy");
    expect(passes(right)).toBe(true);
    expect(passes([...right, ...right, ...right, ...compared("galera-far-loss-40", "galera-healthy")])).toBe(
      false,
    );
    expect(passes(compared("galera-far-delay-200", "galera-healthy"))).toBe(false);
  });

  it("refuses a file that is not a trial", () => {
    for (const text of ["{", "{}"]) expect(() => readTrial(text)).toThrow();
  });
});
