/** However a scenario is split into files that extend each other, it compiles to the same model. */

import { readFileSync } from "node:fs";
import * as fc from "fast-check";
import { expect, it } from "vitest";
import { present } from "../../src/base/assert.ts";
import { isMapping, mappingAt } from "../../src/base/units/plain-data.ts";
import { readFullYaml, writeYaml } from "../../src/kube/read/yaml.ts";
import { loadScenario } from "../../src/scenario/compile/compile.ts";
import { gateOrNightly } from "../base/sample-size.ts";
import { memory, messages, SMALL_SCENARIO, WEB_MANIFEST } from "./support.ts";

const DISASTER = readFileSync("docs/examples/disaster.yaml", "utf8");

type Halves = readonly [base: unknown, patch: unknown];
const IDENTITY = ["name", "namespace", "kind", "metadata"];

/** Splits data at random. The base also gets wrong values, keys and items, which the patch corrects. */
function split(key: string, value: unknown, choose: () => number): Halves {
  const choice = choose() % 8;
  if (choice === 0) return [value, undefined];
  if (choice === 1) return [undefined, value];
  // The order of etcd's members is part of the model, so the patch has to state it.
  if (key === "members" && isMapping(value))
    return [Object.fromEntries(Object.entries(value).reverse()), value];
  if (isMapping(value)) return splitMapping(value, choose);
  if (!Array.isArray(value) || !value.every((item) => item.name ?? item.metadata)) return ["wrong", value];
  const count = 1 + (choose() % value.length);
  const halves = value.slice(0, count).map((item) => splitMapping(item, choose));
  const name = `extra-${choose()}`;
  return [
    [{ name }, ...halves.map(([base]) => base)],
    [...halves.map(([, patch]) => patch).reverse(), { name, $patch: "delete" }, ...value.slice(count)],
  ];
}

function splitMapping(value: object, choose: () => number): Halves {
  const halves = Object.entries(value).map(([key, member]) => ({
    key,
    parts: IDENTITY.includes(key) ? [member, member] : split(key, member, choose),
  }));
  halves.push({ key: `extra${halves.length}x${choose()}`, parts: [1, null] });
  const half = (side: number) =>
    Object.fromEntries(
      halves.flatMap(({ key, parts }) => (parts[side] === undefined ? [] : [[key, parts[side]]])),
    );
  return [half(0), half(1)];
}

it.each([
  ["small", SMALL_SCENARIO],
  ["disaster", DISASTER],
])("gives the same model for %s, however it is split into three files", async (_, text) => {
  const flat = mappingAt(readFullYaml(text).data);
  const modelOf = (files: Record<string, string>) => {
    const loaded = loadScenario("s.yaml", memory({ ...files, "web.yaml": WEB_MANIFEST }));
    expect(messages(loaded)).toEqual([]);
    return [loaded.scenario?.scenario, loaded.compiled?.model, loaded.objectives];
  };
  const expected = modelOf({ "s.yaml": text });
  const fileOf = (spec: unknown, base?: string) =>
    writeYaml({ ...flat, spec: { extends: base, ...mappingAt(spec) } });
  const property = fc.property(fc.iterator(fc.noBias(fc.nat()), { minLength: Infinity }), (numbers) => {
    const choose = (): number => present(numbers.next().value, "the numbers never end");
    const [rest, top] = splitMapping(mappingAt(flat, "spec"), choose);
    const [bottom, middle] = splitMapping(mappingAt(rest), choose);
    expect(
      modelOf({
        "s.yaml": fileOf(top, "m.yaml"),
        "m.yaml": fileOf(middle, "b.yaml"),
        "b.yaml": fileOf(bottom),
      }),
    ).toEqual(expected);
  });
  await fc.assert(property, { seed: 1, numRuns: gateOrNightly(4, 15) });
});
