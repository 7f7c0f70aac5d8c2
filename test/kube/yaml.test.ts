import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import type { Problem } from "../../src/base/problem.ts";
import { formatProblem, Problems } from "../../src/kube/read/problems.ts";
import { writeYaml } from "../../src/kube/read/yaml.ts";
import type { YamlDocument } from "../../src/kube/read/yaml-document.ts";
import { readPlainYaml } from "../../src/kube/read/yaml-plain.ts";
import { readYaml } from "../../src/kube/read/yaml-reader.ts";
import { expectProblems } from "./helpers.ts";

function read(text: string): YamlDocument[] {
  const problems = new Problems();
  const documents = readYaml(text, "f.yaml", problems);
  expect(problems.list().map(formatProblem)).toEqual([]);
  return documents;
}

function data(text: string): unknown {
  const documents = read(text);
  expect(documents).toHaveLength(1);
  return documents[0]?.data;
}

function errorsIn(text: string): readonly Problem[] {
  const problems = new Problems();
  readYaml(text, "f.yaml", problems);
  return problems.list();
}

/**
 * Unquoted YAML scalars and the values that they must resolve to. The values follow the rules in resolve.go
 * of go-yaml v2.
 */
const WORDS: readonly (readonly [written: string, value: unknown])[] = [
  ...["y", "Y", "yes", "Yes", "YES", "true", "True", "TRUE", "on", "On", "ON"].map(
    (word) => [word, true] as const,
  ),
  ...["n", "N", "no", "No", "NO", "false", "False", "FALSE", "off", "Off", "OFF"].map(
    (word) => [word, false] as const,
  ),
  ...["~", "null", "Null", "NULL"].map((word) => [word, null] as const),
  ["yEs", "yEs"],
  ["tRUE", "tRUE"],
  ["nULL", "nULL"],
  ["oN", "oN"],
  ["0", 0],
  ["-0", 0],
  ["12", 12],
  ["+12", 12],
  ["-12", -12],
  ["1_000", 1000],
  ["_1", "_1"],
  ["0777", 511],
  ["-010", -8],
  ["0o17", 15],
  ["0x1f", 31],
  ["0X1F", 31],
  ["0b101", 5],
  ["-0b11", -3],
  ["0x", "0x"],
  ["089", 89],
  ["0778", 778],
  ["1.5", 1.5],
  ["1.", 1],
  [".5", 0.5],
  ["+.5", 0.5],
  ["-.5", -0.5],
  ["1e3", 1000],
  ["1.5E-3", 0.0015],
  ["1e999", "1e999"],
  [".", "."],
  ["+", "+"],
  [".e3", ".e3"],
  ["1.2.3", "1.2.3"],
  // go-yaml reads the sexagesimal numbers of YAML 1.1 as strings.
  ["12:30", "12:30"],
  ["190:20:30", "190:20:30"],
  // Dates stay strings.
  ["2001-01-01", "2001-01-01"],
  ["2001-12-14t21:59:43.10-05:00", "2001-12-14t21:59:43.10-05:00"],
  ["9007199254740993", 9_007_199_254_740_993n],
  ["18446744073709551615", 18_446_744_073_709_551_615n],
  ["18446744073709551616", 18_446_744_073_709_552_000],
  ["500m", "500m"],
  ["1Gi", "1Gi"],
  ["0.1", 0.1],
];

describe("The YAML reader", () => {
  it.each(WORDS)("resolves the unquoted %s to %s in both parsers", (written, value) => {
    expect(data(`a: ${written}\n`)).toEqual({ a: value });
    expect(data(`a: ${written}\nb: {}\nc: &anchor 1\n`)).toEqual({ a: value, b: {}, c: 1 });
  });

  it("reads quoted scalars as strings", () => {
    expect(data(`a: "yes"\nb: 'on'\nc: "0777"\nd: "~"\ne: ""\n`)).toEqual({
      a: "yes",
      b: "on",
      c: "0777",
      d: "~",
      e: "",
    });
  });

  it("converts keys to strings", () => {
    expect(data("y: 1\n2: 2\n1.10: 3\n0x10: 4\n1e6: 5\n")).toEqual({
      true: 1,
      "2": 2,
      "1.1": 3,
      "16": 4,
      "1000000": 5,
    });
    expectProblems(errorsIn("~: 1\n"), ["f.yaml:1:1 error = null"]);
    expectProblems(errorsIn("a:\n  ? [b]\n  : 1\n"), ["f.yaml:2:5 error a"]);
  });

  it("honours tags", () => {
    expect(data('a: !!str 5\nb: !!int "5"\nc: !!float 5\nd: !own 5\ne: !!bool "yes"\n')).toEqual({
      a: "5",
      b: 5,
      c: 5,
      d: "5",
      e: true,
    });
    expectProblems(errorsIn("a: !!int x\n"), ["f.yaml:1:10 error a"]);
  });

  it("applies merges in the order written, and lets the first of several mappings win", () => {
    const text =
      "base: &b {k: 1, z: 2}\nother: &o {k: 5, w: 6}\nm:\n  z: 0\n  <<: *b\n  k: 9\np:\n  <<: [*b, *o]\n";
    expect(data(text)).toMatchObject({ m: { z: 2, k: 9 }, p: { k: 1, z: 2, w: 6 } });
    expect(data('"<<": 1\n')).toEqual({ "<<": 1 });
    expectProblems(errorsIn("a:\n  <<: 5\n"), [expect.stringMatching(/^f\.yaml:2:7 error a\b/)]);
  });

  it("expands aliases", () => {
    expect(data("a: &x [1, 2]\nb: *x\n")).toEqual({ a: [1, 2], b: [1, 2] });
    expectProblems(errorsIn("a: *nope\n"), ["f.yaml:1:4 error a"]);
    expectProblems(errorsIn("a: &x {b: *x}\n"), ["f.yaml:1:11 error a.b"]);
  });

  it("rejects an alias bomb", () => {
    const levels = Array.from(
      { length: 9 },
      (_, n) => `l${n + 1}: &l${n + 1} [${Array(9).fill(`*l${n}`).join(", ")}]`,
    );
    expectProblems(errorsIn(`l0: &l0 [x, x]\n${levels.join("\n")}\n`), ["f.yaml:1:1 error"]);
  });

  it("rejects a duplicate key and reports its second occurrence", () => {
    expectProblems(errorsIn("a:\n  b: 1\n  c: 2\n  b: 3\n"), ["f.yaml:4:3 error a.b"]);
    expectProblems(errorsIn("y: 1\ntrue: 2\n"), ["f.yaml:2:1 error true"]);
    expectProblems(errorsIn('{"a": 1, "a": 2}'), ["f.yaml:1:10 error a"]);
  });

  it("splits documents, skips empty ones and keeps line numbers", () => {
    const documents = read("# one\na: 1\n--- # two\n---\nb: 2\n...\n---\nc: |\n  ---\n  x\n--- {d: 4}\n");
    expect(documents.map(({ data }) => data)).toEqual([{ a: 1 }, { b: 2 }, { c: "---\nx\n" }, { d: 4 }]);
    expect(documents.map(({ data, positionOf }) => positionOf(Object.keys(data as object)).line)).toEqual([
      2, 5, 8, 11,
    ]);
    expect(read("")).toEqual([]);
    expect(read("---\n---\n# only a comment\n")).toEqual([]);
  });

  it("continues after a malformed document", () => {
    const problems = new Problems();
    const documents = readYaml("a: [1\n---\nb: 2\n---\nc: 'x\n", "f.yaml", problems);
    expect(documents.map(({ data }) => data)).toEqual([{ b: 2 }]);
    expect(new Set(problems.list().map(({ line }) => line))).toEqual(new Set([2, 6]));
  });

  it.each([
    ["a: b: c\n", "f.yaml:1:4 error"],
    ["a:\n\tb: 1\n", "f.yaml:2:1 error"],
    ["a: \x01\n", "f.yaml:1:4 error"],
    ["a: .inf\n", "f.yaml:1:4 error a = .inf"],
    ["a: `x`\n", "f.yaml:1:4 error"],
  ])("reports the error in %j", (text, outline) => {
    expectProblems(errorsIn(text).slice(0, 1), [outline]);
  });

  it("accepts JSON, a byte-order mark and Windows line endings", () => {
    expect(data('{\n\t"a": [1, true, null, "x\\u00e9"],\n\t"b": {"y": 1e3}\n}\n')).toEqual({
      a: [1, true, null, "xé"],
      b: { y: 1000 },
    });
    expect(data("\uFEFFa: 1\r\nb:\r\n  - yes\r\n")).toEqual({ a: 1, b: [true] });
  });

  it("locates scalars, keys of collections, list items and the nearest parent of a missing path", () => {
    const text = 'a: 1\nb:\n  c:\n    - x\n    - d: "y"\n  e: {f: 2}\nbase: &k {z: 1}\nm:\n  <<: *k\n';
    const [document] = read(text);
    const position = (...path: (string | number)[]): string => {
      const { line, column } = document?.positionOf(path) ?? { line: 0, column: 0 };
      return `${line}:${column}`;
    };
    expect(position("a")).toBe("1:4");
    expect(position("b")).toBe("2:1");
    expect(position("b", "c", 0)).toBe("4:7");
    expect(position("b", "c", 1)).toBe("5:7");
    expect(position("b", "c", 1, "d")).toBe("5:10");
    expect(position("b", "e", "f")).toBe("6:10");
    expect(position("b", "c", 1, "missing")).toBe("5:7");
    expect(position("b", "missing", "deeper")).toBe("2:1");
    expect(position("m", "z")).toBe("7:14");
    expect(position()).toBe("1:1");
  });
});

describe("The fast parser", () => {
  const word = fc.constantFrom(
    ...'a b key name yes n ~ 1 0777 1.5 1_0 -x -- - ? : # a:b a: a#b a #c \'q\' \'it\'\'s\' "d" "a\\nb" "\\x41" \'open "open {} [] [a] {a: 1} | |- |+ > & * *a &a !t % @ , x,y [ ] { } << = . .. ... --- 1e3 .5 2001-01-01 f:b k:{"a":1} __proto__ toString'.split(
      " ",
    ),
    "a b",
    "a # b",
    'x "y" z',
    "é",
    "",
  );
  const line = fc
    .tuple(
      fc.integer({ min: 0, max: 5 }),
      fc.constantFrom("", "", "- ", "- ", "-  ", "-"),
      word,
      fc.constantFrom("", ":", ": ", ":  ", " : ", " "),
      word,
      fc.constantFrom("", "", "", " ", " # c"),
    )
    .map(
      ([indent, dash, key, colon, value, end]) =>
        `${" ".repeat(indent)}${dash}${key}${colon}${colon === "" ? "" : value}${end}`,
    );
  const text = fc.array(line, { minLength: 1, maxLength: 5 }).map((lines) => `${lines.join("\n")}\n`);

  const flowWord = fc.oneof(
    word,
    fc.constantFrom("a", "b", "-1", "$a", "a/b:1", "a  b", "5%", ".inf", '"a, b"'),
  );
  const space = fc.constantFrom("", " ");
  const comma = fc.constantFrom(", ", ", ", ",", " , ", ",,", " ");
  const { collection } = fc.letrec<{ value: string; collection: string }>((tie) => {
    const pair = fc
      .tuple(flowWord, fc.constantFrom(": ", ": ", ": ", " : ", ":", ""), tie("value"))
      .map((parts) => parts.join(""));
    const between = (open: string, close: string, item: fc.Arbitrary<string>) =>
      fc
        .tuple(space, fc.array(item, { maxLength: 2 }), comma)
        .map(([pad, items, separator]) => `${open}${pad}${items.join(separator)}${pad}${close}`);
    return {
      value: fc.oneof({ maxDepth: 2 }, flowWord, flowWord, tie("collection")),
      collection: fc.oneof(between("[", "]", tie("value")), between("{", "}", pair), between("[", "]", pair)),
    };
  });
  const flowText = fc
    .tuple(
      fc.constantFrom("a: ", "- ", "- a: ", "a:\n  "),
      collection,
      fc.constantFrom("", "", " # c", "#c", ": 1", " x", "\n  x", "\nb: 1"),
    )
    .map((parts) => `${parts.join("")}\n`);

  it.each([
    ["block style", text, 4_000],
    ["flow style", flowText, 1_500],
  ])("never returns a different result than the full parser, in %s", async (_, sources, numRuns) => {
    let plain = 0;
    await fc.assert(
      fc.property(sources, (source) => {
        const fast = readPlainYaml(source);
        if (fast === undefined) return;
        plain += 1;
        // The `%YAML` directive makes `readYaml` use the full parser instead of the fast one.
        const problems = new Problems();
        const [full] = readYaml(`%YAML 1.2\n---\n${source}`, "f.yaml", problems);
        expect(problems.list().map(formatProblem), source).toEqual([]);
        expect(full?.data ?? null, source).toEqual(fast.data);
      }),
      { numRuns },
    );
    expect(plain).toBeGreaterThan(100);
  });

  it("handles flow collections on one line without falling back", () => {
    const source = `- { name: web, image: r.example/web:1, ports: [80, "a, b", []], 'on': yes }  # one\n- [-1]\n`;
    expect(readPlainYaml(source)?.data).toEqual([
      { name: "web", image: "r.example/web:1", ports: [80, "a, b", []], on: true },
      [-1],
    ]);
  });

  it("handles kubectl's style, including block scalars, without falling back", () => {
    const source = [
      "apiVersion: v1",
      "items:",
      "- metadata:",
      "    annotations:",
      "      last: |",
      '        {"a":"b"}',
      "",
      "          deeper",
      "    labels: {}  # none",
      '    "quoted": "a \\"b\\""',
      "  list:",
      "  - 1",
      "  -",
      "    x: 2",
      "  - 'it''s'",
      "  stripped: |-",
      "    text",
      "  kept: |+",
      "    text",
      "",
      "  nothing:",
      "",
    ].join("\n");
    expect(readPlainYaml(source)?.data).toEqual({
      apiVersion: "v1",
      items: [
        {
          metadata: { annotations: { last: '{"a":"b"}\n\n  deeper\n' }, labels: {}, quoted: 'a "b"' },
          list: [1, { x: 2 }, "it's"],
          stripped: "text",
          kept: "text\n\n",
          nothing: null,
        },
      ],
    });
  });
});

describe("Written YAML", () => {
  it("reads back as the same data", async () => {
    const scalar = fc.oneof(
      fc.string(),
      fc.constantFrom(
        "yes",
        "on",
        "~",
        "0777",
        "1_000",
        "12:30",
        "0o7",
        "2001-01-01",
        "a: b",
        "- x",
        " lead",
        "x\ny\n",
        "1e3",
        ".5",
        "089",
        "y",
      ),
      fc.integer(),
      fc.boolean(),
      fc.constant(null),
    );
    const tree = fc.letrec<{ node: unknown }>((tie) => ({
      node: fc.oneof(
        { maxDepth: 3 },
        scalar,
        fc.array(tie("node"), { maxLength: 3 }),
        fc.dictionary(fc.oneof(fc.string({ minLength: 1 }), fc.constantFrom("yes", "1", "on")), tie("node"), {
          maxKeys: 3,
          noNullPrototype: true,
        }),
      ),
    })).node;
    await fc.assert(
      fc.property(tree, (value) => {
        const text = JSON.stringify(value);
        expect(data(writeYaml({ value })), text).toEqual({ value });
      }),
      { numRuns: 500 },
    );
  });
});

describe("Pasted or hand-edited YAML", () => {
  const read = (text: string): [unknown, string[]] => {
    const problems = new Problems();
    const documents = readYaml(text, "f.yaml", problems);
    return [documents.map(({ data }) => data), problems.list().map(formatProblem)];
  };

  it("is read with classic Mac line endings or inside a Markdown code fence", () => {
    for (const text of ["a: 1\rb:\r- c\r", "```yaml\na: 1\nb:\n- c\n```\n"]) {
      expect(read(text)).toEqual([[{ a: 1, b: ["c"] }], []]);
    }
  });

  it("is reported with the real cause if it has tabs, no-break spaces or templates", () => {
    expectProblems(errorsIn("a:\n  b:\n\tc: 1\n"), ["f.yaml:3:1 error"]);
    expectProblems(errorsIn("a:\u00A0b\nc: 1\n"), ["f.yaml:1:2 error"]);
    expectProblems(errorsIn("a: {{ .Values.a }}\n"), ["f.yaml:1:4 error"]);
  });

  it("is rejected at the first character that was not decoded, also in a comment", () => {
    expectProblems(errorsIn("a: b\n# K\uFFFDln\nc: K\uFFFDln\n"), ["f.yaml:2:4 error"]);
  });
});
