/** A file that is input is refused at its first invalid byte. Other files may have any encoding. */
import { describe, expect, it } from "vitest";
import type { Omission } from "../../src/base/problem.ts";
import type { FileSource } from "../../src/kube/read/file-source.ts";
import { readDocuments } from "../../src/kube/read/json-documents.ts";
import { readJsonStream } from "../../src/kube/read/json-stream.ts";
import { formatProblem, Problems } from "../../src/kube/read/problems.ts";
import { NO_FILES, withTexts } from "../../src/kube/read/texts.ts";
import { readUsage } from "../../src/kube/read/usage.ts";
import { RowProblems } from "../../src/kube/traces/format.ts";
import { LineFeeder } from "../../src/kube/traces/lines.ts";
import { readPlainFile } from "../../src/repository/render/documents.ts";
import { findManifests } from "../../src/scenario/init/manifests.ts";

const latin1 = (text: string): Uint8Array => Buffer.from(text, "latin1");

describe("a byte that is not UTF-8", () => {
  it("is reported once in streamed JSON", () => {
    const problems = new Problems();
    const documents = [...readJsonStream([latin1('{}\n{"a":"ü"}\n{"b":"ü"}')], "f.json", problems)];
    expect(documents).toHaveLength(3);
    expect(problems.list().map(formatProblem)).toEqual([
      expect.stringMatching(/^f.json:2:7: expected UTF-8/),
    ]);
  });

  it("stops the import of a trace", () => {
    const rows = new RowProblems();
    new LineFeeder("t.csv", rows, () => {}).write(latin1("a,1\nü,2\nü,3\n"));
    expect(rows.refusal).toMatchObject({ line: 2, message: expect.stringContaining("expected UTF-8") });
  });

  it("is reported in the output of kubectl top", () => {
    const problems = new Problems();
    readUsage("NAME CPU(cores) MEMORY(bytes)\nk\uFFFDln 1m 1Mi\n", "top.txt", problems);
    expect(problems.list().map(formatProblem)).toEqual([
      expect.stringMatching(/^top.txt:2:2: expected UTF-8/),
    ]);
  });

  it("is an error in a manifest of a folder, but not in the file of another tool", () => {
    const from = withTexts(NO_FILES, "repo", [
      { path: "api.yaml", text: "# K\uFFFDln\nopenapi: 3.1.0\nproperties:\n  kind: {}\n" },
      { path: "names.json", text: '{"city": "K\uFFFDln"}' },
      { path: "shop.yaml", text: "# K\uFFFDln\napiVersion: v1\nkind: Namespace\nmetadata: { name: shop }\n" },
    ]);
    const { errors, notes } = findManifests(["repo"], from);
    expect([errors, notes]).toMatchObject([[{ file: "repo/shop.yaml", line: 1 }], []]);
    const gaps: Omission[] = [];
    for (const name of ["api.yaml", "names.json", "shop.yaml"]) readPlainFile(`repo/${name}`, from, gaps);
    expect(gaps).toMatchObject([{ subject: "repo/shop.yaml", line: 1, isUndecoded: true }]);
  });
});

describe.each([
  ["read whole", undefined],
  ["streamed", 1],
])("a U+FFFD in a pod's status, %s,", (_, streamedLengthMin) => {
  const pod = JSON.stringify({ apiVersion: "v1", kind: "Pod", status: { message: "\uFFFD failed" } });
  const errorLines = (text: string): unknown[] => {
    const from: FileSource = { ...NO_FILES, readChunks: () => [new TextEncoder().encode(text)] };
    const problems = new Problems();
    expect([...readDocuments("cluster.json", from, problems, streamedLengthMin)]).toHaveLength(1);
    return problems.errors().map(({ line }) => line);
  };

  it("is accepted in a file of seatrial snapshot", () => {
    expect(errorLines(`{"apiVersion":"v1","kind":"List","items":[\n${pod}\n]}\n`)).toEqual([]);
  });

  it("is refused in another file", () => {
    expect(errorLines(`{ "apiVersion": "v1", "kind": "List", "items": [\n${pod}\n]}\n`)).toEqual([2]);
  });
});
