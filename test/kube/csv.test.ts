import { describe, expect, it } from "vitest";
import type { Problem } from "../../src/base/problem.ts";
import { readCsv } from "../../src/kube/read/csv.ts";
import { Problems } from "../../src/kube/read/problems.ts";
import { expectProblems } from "./helpers.ts";

function read(text: string): { rows: unknown[][]; problems: readonly Problem[] } {
  const problems = new Problems();
  const rows = readCsv(text, "t.csv", ["name", "cpu"], problems).map((row) => [
    row.text("name"),
    row.count("cpu"),
    row.optionalCount("end"),
  ]);
  return { rows, problems: problems.list() };
}

const ROWS = [
  ["a", 32_000, 7],
  ["b", 500, undefined],
];

describe("A CSV table gives the same rows", () => {
  it.each([
    ["in plain form", "name,cpu,end\na,32000,7\nb,500,\n"],
    ["from a German spreadsheet", "\uFEFFname;cpu;end\r\na;32000;7,0\r\nb;500;\r\n"],
    ["with tabs", "name\tcpu\tend\na\t32000\t7\nb\t500\t\n"],
    ["with every cell in quotes", '"name","cpu","end"\n"a","32000","7"\n"b","500",""\n'],
    ["with commas as thousands separators", 'name,cpu,end\na,"32,000",7\nb,500,\n'],
    ["with spaces as thousands separators", "name;cpu;end\na;32 000;7\nb;500;\n"],
    ["from a data frame with its index", ",name,cpu,end\n0,a,32000,7.0\n1,b,500,\n"],
    ["from a data frame", "name,cpu,end\na,32000.0,7.0\nb,500.0,\n"],
    ["from R", '"name","cpu","end"\n"a",3.2e+04,7\n"b",500,\n'],
    ["with spaces around the cells", "name , cpu, end\n a, 32000, 7\nb , 500, \n"],
    ["below a title, with blank rows", "Pods of May,,\n,,\nname,cpu,end\na,32000,7\n,,\nb,500,\n,,\n"],
    ["below a title that contains quotes", '"Shop" pods, 19" racks\nname,cpu,end\na,32000,7\nb,500,\n'],
    ["with spaces around quoted cells", 'name;cpu;end\n "a" ; "32000";7\n"b";500;\n'],
    ["with tabs and quotes", '\tname\tcpu\tend\n\t"a"\t32000\t7\n\t"b"\t500\t\n'],
    ["with trailing empty columns", "name,cpu,end,,\na,32000,7,,\nb,500,,,\n"],
    ["with names in another case and order", "End,CPU,Name\n7,32000,a\n,500,b\n"],
    ["inside a Markdown code fence", "```csv\nname,cpu,end\na,32000,7\nb,500,\n```\n"],
    ["with classic Mac line endings", "name,cpu,end\ra,32000,7\rb,500,\r"],
  ])("%s", (_, text) => {
    expect(read(text)).toEqual({ rows: ROWS, problems: [] });
  });

  it("with separators, quotes and line breaks inside quoted cells", () => {
    expect(read('name,cpu,note\n"a, ""b""",1,"one\ntwo"\nc,2,\n')).toEqual({
      rows: [
        ['a, "b"', 1, undefined],
        ["c", 2, undefined],
      ],
      problems: [],
    });
  });
});

describe("Errors in a table with quotes", () => {
  it("have the right line number after a cell with line breaks", () => {
    expectProblems(read('name,cpu\r\n"a\r\nb",1\r\nc,x\r\n').problems, ["t.csv:4 error cpu = x"]);
  });

  it("include an unclosed quote, and the rows after it are still read", () => {
    const { rows, problems } = read('name,cpu\n"a,1\nb,2\n');
    expect(rows).toEqual([["b", 2, undefined]]);
    expectProblems(problems, ["t.csv:2 error"]);
  });
});

describe("Invalid or ambiguous CSV input", () => {
  it.each([
    ["name;cpu\na;32.000\n", "32 or 32000"],
    ["name;cpu\na;32,500\n", "32500"],
    ["name,cpu\na,32.000\n", "32 or 32000"],
    ["name,cpu\na,1.2E+11\n", "rounded"],
    ["name,cpu\na,7.5\n", ""],
    ["name,cpu\na,-7\n", ""],
    ["name,cpu\na,1.23.456\n", ""],
    ["name,cpu\na,1e-05\n", ""],
    ["name,cpu\na,\n", ""],
  ])("is reported for the number in %j", (text, hint) => {
    const { problems } = read(text);
    expectProblems(problems, [`t.csv:2 error cpu = ${text.split("\n")[1]?.slice(2)}`]);
    expect(problems[0]?.message).toContain(hint);
  });

  it("is reported for a totals row", () => {
    expectProblems(read("name,cpu\na,1\nb,2\nTotal,3\n").problems, ["t.csv:4 error"]);
  });

  it("is reported for a byte that is not UTF-8", () => {
    expectProblems(read("name,cpu\nK\uFFFDln,1\n").problems, ["t.csv:2 error"]);
  });
});
