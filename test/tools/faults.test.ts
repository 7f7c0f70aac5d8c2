import { runInNewContext } from "node:vm";
import { describe, expect, test } from "vitest";
import { faultsIn, sample } from "../../tools/faults/faults.ts";
import { type PlantedFault, withSwitches } from "../../tools/faults/plant.ts";
import { catchFaults, type Run, type Target, type TestFile } from "../../tools/faults/search.ts";
import { wordingIn } from "../../tools/faults/wording.ts";

function planted(source: string): PlantedFault[] {
  return faultsIn("src/a.ts", source).map((fault, id) => ({ ...fault, id }));
}

describe("the possible faults", () => {
  test.each([
    ["const x = a < b;", ["a <= b", "a >= b"]],
    ["const x = (a || b) && !c;", ["(a || b) || !c", "a && b", "c"]],
    ["const x = Math.min(a, 2);", ["Math.max(a, 2)", "3"]],
    ["if (a) run(true);", ["true", "false", "undefined", "false"]],
    ["const x: 1 | -1 = { 2: a };", []],
  ])("%s has the faults %j", (source, faulty) => {
    expect(planted(source).map((fault) => fault.faulty)).toEqual(faulty);
  });

  test("a fault is located correctly after a character of several bytes", () => {
    expect(planted("// µs\nconst x = a - b;")).toMatchObject([
      { line: 2, original: "a - b", faulty: "a + b" },
    ]);
  });

  test.each([
    [`const x = \`in \${a + b} s\`;`, true],
    [`const x = \`\${a + b}/key\`;`, false],
    ['const x = a > b ? "it is" : "";', true],
    ['const x = a > b ? "met" : "missed";', false],
    ['const x = a > b ? "too late" : undefined;', false],
    [`function f(): string { const c = a + b; return \`in \${c} s\`; }`, true],
    [`function f(): Reason { const c = a + b; return { text: \`in \${c} s\` }; }`, false],
  ])("%s is wording: %s", (source, isWording) => {
    expect(new Set(planted(source).map(wordingIn("src/a.ts", source)))).toEqual(new Set([isWording]));
  });

  test("the seed decides the sample", () => {
    const all = planted("run();".repeat(50));
    expect(sample(all, "1", 5)).toHaveLength(5);
    expect(sample(all, "1", 5)).toEqual(sample(all, "1", 5));
    expect(sample(all, "2", 5)).not.toEqual(sample(all, "1", 5));
  });
});

describe("the switches", () => {
  test("each switch applies its own fault, also inside another one", () => {
    const source = "var x = Math.max(a * 2, b);";
    const code = withSwitches(source, planted(source));
    const valueWith = (on: number) =>
      runInNewContext(`${code} x`, { a: 4, b: 1, plantedFault: (id: number) => id === on });
    expect([-1, 0, 1, 2].map(valueWith)).toEqual([8, 1, 2, 12]);
  });

  test("only an expression without side effects is evaluated to see whether its fault would change it", () => {
    const source = "var x = [a < b, next() - 0, i++ - 0];";
    const faults = planted(source).filter(({ original }) => original !== "0");
    const changes: (boolean | undefined)[] = [];
    const plantedFault = (_: number, changesValue?: () => boolean) => void changes.push(changesValue?.());
    runInNewContext(withSwitches(source, faults), { a: 1, b: 2, i: 0, next: () => 1, plantedFault });
    expect(changes).toEqual([false, true, undefined, undefined]);
  });
});

test("a fault is caught only if it fails a test by itself", async () => {
  const faults = planted("a(); b(); c(); d(); e(); f();");
  const file = (path: string, affectedBy: number[]): TestFile => ({
    path,
    seconds: 1,
    stepSecondsMax: 1,
    affectedBy: new Set(affectedBy),
  });
  const files = [file("near", [0]), file("far", []), file("pair", [3, 4]), file("ordered", [2])];
  /** The sets of faults with which the test of each file fails. That of `ordered` also fails if it runs alone. */
  const failsWith: Record<string, number[][]> = {
    near: [[0]],
    far: [[1], [5]],
    pair: [[3, 4]],
    ordered: [[2, 3]],
  };
  const run: Run = async (targets, on) => {
    const isOn = (id: number): boolean => on.some((fault) => fault.id === id);
    const fails = ({ file: { path }, testId }: Target): boolean =>
      (path === "ordered" && testId !== undefined) ||
      failsWith[path]?.some((ids) => ids.every(isOn)) === true;
    return targets.filter(fails).map((target) => ({ ...target, testId: "1", reason: "" }));
  };
  const caught: string[] = [];
  const survivors = await catchFaults(faults, files, run, ({ id }, failure) =>
    caught.push(`${id} ${failure.file.path}`),
  );
  expect(caught).toEqual(["0 near", "1 far", "5 far"]);
  expect(survivors.map(({ id }) => id)).toEqual([2, 3, 4]);
});

test("the files that a fault affects run first, and among them those of its folder", async () => {
  const files = ["other", "elsewhere", "test/a"].map((path, index) => ({
    path,
    seconds: 10 + index,
    stepSecondsMax: 1,
    affectedBy: new Set(path === "other" ? [] : [0]),
  }));
  const order: string[] = [];
  const run: Run = async (targets) => {
    order.push(...targets.map(({ file }) => file.path));
    return [];
  };
  await catchFaults(planted("a();"), files, run, () => {});
  expect(order).toEqual(["test/a", "elsewhere", "other"]);
});

test("a fault inside another one is tried without it", async () => {
  const file: TestFile = { path: "far", seconds: 1, stepSecondsMax: 1, affectedBy: new Set() };
  const run: Run = async (targets, on) =>
    on[0]?.original === "2" ? targets.map((target) => ({ ...target, reason: "" })) : [];
  const survivors = await catchFaults(planted("const x = a * 2;"), [file], run, () => {});
  expect(survivors.map(({ faulty }) => faulty)).toEqual(["a / 2"]);
});
