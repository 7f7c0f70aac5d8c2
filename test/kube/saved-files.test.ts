/** Tests tables, YAML and lists in the forms in which spreadsheets, people and the API server write them. */

import { describe, expect, it } from "vitest";
import { readCsv } from "../../src/kube/read/csv.ts";
import { readManifests } from "../../src/kube/read/manifests.ts";
import { formatProblem, Problems } from "../../src/kube/read/problems.ts";
import { readYaml } from "../../src/kube/read/yaml-reader.ts";
import { readTasks, TASKS_HEADER } from "../../src/kube/traces/tasks.ts";
import { KNOWN_PRODUCTS } from "../../src/products/known-products.ts";

/** Returns what `read` returns, or its messages if it reports any. */
function outcomeOf(read: (problems: Problems) => unknown): unknown {
  const problems = new Problems();
  const value = read(problems);
  return problems.list().length === 0 ? value : problems.list().map(formatProblem).join("\n");
}

describe("an amount in a table", () => {
  it.each([
    ['a,b\n0,"2,000"', [2000]],
    ['a,b\n0,"12,000.5"', [12_000.5]],
    ["a,b\n0,1.5E+03", [1500]],
    ["a;b\n0;2,5", [2.5]],
    ["a;b\n0;1.200,5", [1200.5]],
    ["a;b\n0;1 200,5", [1200.5]],
    ["a;b\n0;1.200\n1;0,5", [1200, 0.5]],
    ["a;b\n0;1,200\n1;0,5", [1.2, 0.5]],
    ["a;b\n0;1,200", expect.stringContaining("unambiguous")],
    ["a\tb\n0\t1,200", expect.stringContaining("unambiguous")],
    ["a,b\n0,1.2.3", expect.stringContaining("expected a number")],
    ["a,b\n0,", expect.stringContaining("expected a number")],
  ])("is read from %j", (text, expected) => {
    expect(
      outcomeOf((problems) => readCsv(text, "t", ["a", "b"], problems).map((row) => row.amount("b"))),
    ).toEqual(expected);
  });
});

describe("a table of tasks", () => {
  const read = (text: string) => outcomeOf((problems) => readTasks(text, "t.csv", problems));

  it("may have a title, semicolons, decimal commas and its columns in any order", () => {
    expect(
      read("Export\r\nPods;At Seconds;seconds;cpu_milli;memory_mib;priority\r\n2;1,5;;250,5;307,2;-1\r\n"),
    ).toEqual([
      { atSeconds: 1.5, seconds: undefined, pods: 2, cpuMilli: 251, memoryMib: 307.2, priority: -1 },
    ]);
  });

  it.each([
    ["0,1,1.5,1,1,0", "pods"],
    ["0,1,0,1,1,0", "pods"],
    ["0,1,1,1,1,0.5", "priority"],
    ["1e30,1,1,1,1,0", "at_seconds"],
  ])("refuses the row %s with its line and column", (row, column) => {
    expect(read(TASKS_HEADER + row)).toMatch(new RegExp(`^t.csv:2: ${column}: expected`));
  });
});

describe("YAML that continues at or before the indentation of its key", () => {
  const read = (text: string) => outcomeOf((problems) => readYaml(text, "f", problems)[0]?.data);

  it.each([
    ["a:\n  b: '[\n    1\n  ]'\n  c: 2\n", { a: { b: "[ 1 ]", c: 2 } }],
    ['a:\r\n  - "x\\"\r\ny\r\n\r\nz"\r\n  - it\'s\r\n', { a: ['x" y\nz', "it's"] }],
    ["a:\n  b: [\n  it's, # ]\n  { \"k\":'v' },\n]\n", { a: { b: ["it's", { k: "v" }] } }],
    [
      "s: |\n  k: 'open\n  end\n\"q\": &x 'one\ntwo'\nr: *x\n",
      { s: "k: 'open\nend\n", q: "one two", r: "one two" },
    ],
  ])("is read as kubectl reads it (%#)", (text, data) => {
    expect(read(text)).toEqual(data);
  });

  it("keeps the positions of later fields", () => {
    const [document] = readYaml("a:\n  b: 'x\ny'\n  c: 2\n", "f", new Problems());
    expect(document?.positionOf(["a", "c"])).toEqual({ line: 4, column: 6 });
  });

  it("is still an error if the quote is never closed", () => {
    expect(read("a: 'x\nb: 1\n")).toContain("missing closing 'quote");
  });
});

describe("a typed list", () => {
  it.each([
    [
      "{ apiVersion: v1, kind: EventList, items: [{ metadata: { name: e } }] }",
      expect.stringMatching(/warning.* 1 Event$/),
    ],
    [
      "{ apiVersion: example.com/v1, kind: ServiceList, items: [{ metadata: { name: e } }] }",
      expect.stringMatching(/warning: items\[0\]\.kind: Service /),
    ],
    ["{ apiVersion: v1, kind: PodList, items: null }", []],
  ])("gives its kind to items that are not simulated (%#)", (text, expected) => {
    expect(
      outcomeOf((problems) =>
        readManifests(readYaml(text, "f", problems), problems, { products: KNOWN_PRODUCTS }),
      ),
    ).toEqual(expected);
  });
});
