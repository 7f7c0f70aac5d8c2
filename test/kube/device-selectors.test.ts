import { describe, expect, it } from "vitest";
import { fromWhole } from "../../src/base/units/quantity.ts";
import type { Device } from "../../src/kube/api/devices.ts";
import { DeviceSelectors, selectorProblem } from "../../src/kube/devices/selectors.ts";
import { parseSemver, type Semver } from "../../src/kube/devices/semver.ts";

const DEVICE: Device = {
  name: "gpu-0",
  attributes: {
    "d.io/model": { type: "string", text: "A100 has(x)" },
    "d.io/index": { type: "int", text: "3" },
    "d.io/ecc": { type: "bool", text: "false" },
    "d.io/driver": { type: "version", text: "1.10.0" },
  },
  capacity: { "d.io/memory": { value: fromWhole(40 * 2 ** 30) } },
};

/** `A` and `C` stand for the attributes and capacities in the driver's domain. */
function evaluate(expression: string) {
  const full = expression
    .replace(/\bA\b/g, 'device.attributes["d.io"]')
    .replace(/\bC\b/g, "device.capacity['d.io']");
  return new DeviceSelectors().evaluate(full, DEVICE, "d.io");
}

describe("a device selector", () => {
  it.each([
    "device.driver == 'd.io' && A.index % 2 == 1",
    "C.memory == quantity('40960Mi') && C.memory.isGreaterThan(quantity('40G'))",
    "C.memory.sub(quantity('39Gi')).add(1).asInteger() == 1073741825",
    "!quantity('1500m').isInteger() && isQuantity('1e3') && !isQuantity('1GB')",
    "A.driver.isGreaterThan(semver('1.9.0')) && A.driver.minor() == 10",
    "semver('v01.10', true) == A.driver && !isSemver('v1.10')",
    "has(A.ecc) && !has(A.nvlink) && !has(device.attributes['other.io'].ecc)",
    "A.?nvlink.orValue(true) && !('nvlink' in A)",
    "A.nvlink || A.index == 3",
    "A.model.matches('(?i)^a100') && A.model.endsWith('has(x)') && A.model.find('[0-9]+') == '100'",
    "cel.bind(own, A, own.index in [1, 3])",
  ])("accepts %s", (expression) => {
    expect(evaluate(expression)).toBe(true);
  });

  it.each([
    ["A.nvlink", "no such key: nvlink"],
    ["A.index", "bool"],
    ["C.memory == quantity('1GB')", '"1GB"'],
  ])("fails for %s", (expression, term) => {
    const result = evaluate(expression);
    expect(result).toEqual({ error: expect.stringContaining(term) });
    expect(result).toMatchSnapshot();
  });

  it("is invalid if it cannot be parsed, but only suspect if it calls an unknown function", () => {
    expect(selectorProblem("device.driver ==")?.isSyntax).toBe(true);
    expect(selectorProblem("device.driver")?.isSyntax).toBe(true);
    expect(selectorProblem("isURL(device.driver)")?.isSyntax).toBe(false);
    expect(selectorProblem("device.driver == 'a'")).toBeUndefined();
  });
});

it("orders versions as the example in the semver specification does", () => {
  const texts = ["alpha", "alpha.1", "alpha.beta", "beta", "beta.2", "beta.11", "rc.1"].map(
    (pre) => `1.0.0-${pre}`,
  );
  const versions = [...texts, "1.0.0+build", "2.0.0"].map((text) => parseSemver(text) as Semver);
  for (const [i, a] of versions.entries())
    for (const [j, b] of versions.entries()) expect(a.compare(b), `${i} and ${j}`).toBe(Math.sign(i - j));
});
