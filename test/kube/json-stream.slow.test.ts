import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import * as fc from "fast-check";
import { afterAll, describe, expect, it } from "vitest";
import { type FileSource, fileSource } from "../../src/kube/read/files.ts";
import { readDocuments } from "../../src/kube/read/json-documents.ts";
import { JsonScanner } from "../../src/kube/read/json-scanner.ts";
import { readJsonStream } from "../../src/kube/read/json-stream.ts";
import { loadManifests, readManifests } from "../../src/kube/read/manifests.ts";
import { formatProblem, Problems } from "../../src/kube/read/problems.ts";
import { readSnapshotFiles, readWithRaw } from "../../src/kube/read/snapshot.ts";
import type { YamlDocument } from "../../src/kube/read/yaml-document.ts";
import { readManifestYaml } from "../../src/kube/read/yaml-reader.ts";
import { KNOWN_PRODUCTS } from "../../src/products/known-products.ts";
import { expectProblems } from "./helpers.ts";

/** Arbitrary strings, including the brackets, quotes and escapes that could confuse a scanner. */
const text = fc.oneof(
  fc.string({ unit: "binary" }),
  fc.string({ unit: fc.constantFrom('"', "\\", "{", "}", "[", "]", ",", ":", "\n", "é", "€", "😀", "a") }),
);
const { value } = fc.letrec((tie) => ({
  value: fc.oneof(
    { maxDepth: 4, depthSize: "small" },
    text,
    fc.double({ noNaN: true, noDefaultInfinity: true }),
    fc.integer(),
    fc.constantFrom(null, true, false),
    fc.array(tie("value"), { maxLength: 4 }),
    fc.dictionary(text, tie("value"), { maxKeys: 4 }),
  ),
}));

/** Serialises data as JSON, using `choose` to pick whitespace and to decide which strings are escaped. */
function render(data: unknown, choose: (count: number) => number): string {
  const space = (): string => ["", "", "", " ", "\n", "\r\n\t"][choose(6)] ?? "";
  const string = (content: string): string => {
    const plain = JSON.stringify(content);
    if (choose(3) > 0) return plain;
    return `"${[...content].map((c) => [...Array(c.length).keys()].map((i) => `\\u${c.charCodeAt(i).toString(16).padStart(4, "0")}`).join("")).join("")}"`;
  };
  const write = (each: unknown): string => {
    if (typeof each === "string") return string(each);
    if (typeof each !== "object" || each === null) return JSON.stringify(each);
    const members = Array.isArray(each)
      ? each.map((item) => `${space()}${write(item)}${space()}`)
      : Object.entries(each).map(
          ([key, member]) => `${space()}${string(key)}${space()}:${space()}${write(member)}${space()}`,
        );
    const body = members.length === 0 ? space() : members.join(",");
    return Array.isArray(each) ? `[${body}]` : `{${body}}`;
  };
  return space() + write(data) + space();
}

function* randomChunks(bytes: Uint8Array, choose: (count: number) => number): Generator<Uint8Array> {
  // Reuse one buffer for all chunks, as reading from a file does.
  const buffer = new Uint8Array(bytes.length + 1);
  for (let at = 0; at < bytes.length;) {
    const length = Math.min(bytes.length - at, choose(10) === 0 ? 1_000 : 1 + choose(5));
    buffer.fill(0);
    buffer.set(bytes.subarray(at, at + length));
    yield buffer.subarray(0, length);
    at += length;
  }
}

/**
 * Returns a seeded generator of random integers below `count`. The tests need too many numbers to draw each
 * from fast-check.
 */
function chooser(seed: number): (count: number) => number {
  let state = seed >>> 0;
  return (count) => {
    state = (Math.imul(state, 1_664_525) + 1_013_904_223) >>> 0;
    return Math.floor((state / 2 ** 32) * count);
  };
}

/**
 * Parses JSON text with the streaming reader, in random chunks as small as one byte. A list longer than
 * `wholeLengthMax` bytes is returned as one document per item.
 */
function stream(
  written: string,
  { seed = 1, wholeLengthMax = 40, reread = false } = {},
): { documents: YamlDocument[]; messages: string[]; problems: Problems } {
  const bytes = new TextEncoder().encode(written);
  const problems = new Problems();
  const again = (offset: number, length: number): string =>
    new TextDecoder().decode(bytes.subarray(offset, offset + length));
  const documents = [
    ...readJsonStream(randomChunks(bytes, chooser(seed)), "f.json", problems, {
      wholeLengthMax,
      ...(reread ? { reread: again } : {}),
    }),
  ];
  return { documents, messages: problems.list().map(formatProblem), problems };
}

describe("Chunked JSON", () => {
  it("is split into the values that JSON.parse reads, for any whitespace, escapes and chunk boundaries", async () => {
    await fc.assert(
      fc.property(fc.array(value, { maxLength: 4 }), fc.integer(), (values, seed) => {
        const choose = chooser(seed);
        const written = values.map((each) => `${render(each, choose)}\n`).join("");
        const scanner = new JsonScanner(randomChunks(new TextEncoder().encode(written), choose));
        const read: unknown[] = [];
        while (scanner.peek() !== -1) {
          const { kind, text, line, column } = scanner.value();
          expect(kind).toBe("whole");
          expect(
            written
              .split("\n")
              [line - 1]?.slice(column - 1)
              .startsWith(text.split("\n")[0] ?? ""),
          ).toBe(true);
          read.push(JSON.parse(text));
        }
        expect(read).toEqual(values.map((each) => JSON.parse(JSON.stringify(each)) as unknown));
      }),
    );
  });

  it("yields the items and other fields of a long list, for any length threshold", async () => {
    await fc.assert(
      fc.property(
        fc.array(value, { maxLength: 6 }),
        fc.dictionary(text, value, { maxKeys: 3 }),
        fc.boolean(),
        fc.integer({ min: 0, max: 200 }),
        fc.integer(),
        (items, more, isKindFirst, wholeLengthMax, seed) => {
          const { kind: _, items: __, ...rest } = more;
          const list = isKindFirst ? { kind: "List", ...rest, items } : { ...rest, items, kind: "List" };
          const written = render(list, chooser(seed));
          const { documents, messages } = stream(written, { seed, wholeLengthMax });
          expect(messages).toEqual([]);
          const frame = documents.at(-1)?.data as Record<string, unknown>;
          const expected = JSON.parse(JSON.stringify(list)) as Record<string, unknown>;
          const apart = new TextEncoder().encode(written.trim()).length > wholeLengthMax;
          if (!apart) expect(frame).toEqual(expected);
          else {
            expect(frame).toEqual({ ...expected, items: [] });
            expect(reassemble(documents.slice(0, -1))).toEqual(expected.items);
          }
        },
      ),
    );
  });

  it("loses no character at a chunk boundary", () => {
    const written = JSON.stringify({ kind: "List", items: [{ kind: "é€😀".repeat(9) }, { kind: "ü" }] });
    for (let seed = 0; seed < 50; seed++) {
      const { documents } = stream(`\uFEFF${written}`, { seed });
      expect(documents.map(({ data }) => (data as { kind: string }).kind)).toEqual([
        "é€😀".repeat(9),
        "ü",
        "List",
      ]);
    }
  });

  it("may contain documents that are concatenated, on separate lines or separated by ---", () => {
    const objects = [{ kind: "a" }, { kind: "List", items: [{ kind: "b" }, { kind: "c".repeat(50) }] }];
    const lines = objects.map((each) => JSON.stringify(each));
    for (const between of ["", "\n", "\n---\n", "\r\n\r\n"]) {
      const { documents, messages } = stream(lines.join(between));
      expect(messages).toEqual([]);
      expect(documents.map(({ data }) => (data as { kind: string }).kind)).toEqual([
        "a",
        "b",
        "c".repeat(50),
        "List",
      ]);
    }
  });
});

/**
 * Rebuilds a list's `items` array, including nested lists, from the separate documents that the streaming
 * reader returned for its items.
 */
function reassemble(documents: readonly YamlDocument[]): unknown[] {
  const root: { items: unknown[] } = { items: [] };
  for (const { data, itemOf } of documents) {
    let at = root as unknown as Record<string, unknown>;
    const path = itemOf?.path ?? [];
    for (const step of path.slice(0, -1)) {
      at[step] ??= typeof step === "number" ? {} : [];
      at = at[step] as Record<string, unknown>;
    }
    const last = String(path.at(-1));
    const items = (at[last] as { items?: unknown[] } | undefined)?.items;
    at[last] = items === undefined ? data : { ...(data as object), items };
  }
  return root.items;
}

const NODE = (name: string, cpu: string): object => ({
  apiVersion: "v1",
  kind: "Node",
  metadata: { name, annotations: { text: "é€😀 [{" } },
  status: { allocatable: { cpu, memory: "1Gi", pods: "110" } },
});

describe("Errors in streamed JSON", () => {
  const lists = JSON.stringify(
    {
      apiVersion: "v1",
      items: [
        NODE("n", "1"),
        { kind: "List", items: [NODE("a", "2"), NODE("b", "two"), NODE("a", "3")] },
        NODE("c", "x"),
      ],
      kind: "List",
    },
    null,
    2,
  );
  const messages = (written: string, reread: boolean, indent?: number): string[] => {
    const bytes = new TextEncoder().encode(
      indent === undefined ? written : JSON.stringify(JSON.parse(written)),
    );
    const problems = new Problems();
    const options = {
      wholeLengthMax: 200,
      reread: (offset: number, length: number) =>
        reread ? new TextDecoder().decode(bytes.subarray(offset, offset + length)) : undefined,
    };
    readManifests(readJsonStream([bytes], "f.json", problems, options), problems, {
      products: KNOWN_PRODUCTS,
    });
    return problems.list().map(formatProblem);
  };
  const lineOf = (needle: string, after = ""): number =>
    lists.slice(0, lists.indexOf(needle, lists.indexOf(after))).split("\n").length;

  it("have the same file, line, column and path as when the file is read at once", () => {
    const whole = new Problems();
    const from: FileSource = { readFile: () => lists, list: () => undefined };
    readManifests(readDocuments("f.json", from, whole), whole, { products: KNOWN_PRODUCTS });
    expect(messages(lists, true)).toEqual(whole.list().map(formatProblem));
    expect(messages(lists, true)).toHaveLength(3);
    expect(messages(lists, true).join("\n")).toContain(
      `f.json:${lineOf('"two"')}:22: items[1].items[1].status.allocatable.cpu: expected`,
    );
  });

  it("point to the object's first line if its text cannot be read again", () => {
    const duplicate = messages(lists, false).find((each) => each.includes("once")) ?? "";
    expect(duplicate).toContain(` f.json:${lineOf("{", '"kind": "List",')}`);
    expect(duplicate).toMatch(/^f\.json:\d+:\d+: items\[1\]\.items\[2\]\.metadata\.name: /);
  });

  it("count columns in characters, not bytes, in a single-line file", () => {
    const [, two = ""] = messages(lists, true, 0);
    const line = JSON.stringify(JSON.parse(lists));
    const columns = messages(lists, true, 0).map((each) => Number(each.split(":")[2]));
    expect(two).toContain("f.json:1:");
    expect(columns).toContain(line.indexOf('"two"') + 1);
  });

  it("say what was expected at which position", () => {
    const items = (middle: string): string =>
      `{"kind": "List",\n "items": [\n  {"kind": "a", "text": "${"long ".repeat(10)}"},\n${middle}`;
    const cases: readonly [written: string, outline: string][] = [
      [items('  {"kind": }\n]}'), "f.json:4:12 error items[1]"],
      [items('  {"kind": "b"} {"kind": "c"}\n]}'), "f.json:4:17 error items"],
      [items('  {"kind": "b"\n]}'), "f.json:5:1 error items[1]"],
      [items('  {"kind": "b"},\n]}'), "f.json:5:1 error items[2]"],
      [items('  {"kind": "b\n"}]}'), "f.json:4:12 error items[1]"],
      [items('  {"kind": "b"'), "f.json:4:15 error items[1]"],
      [items('  {"kind": "b"}'), "f.json:4:16 error items"],
      [items('  {"kind": "b"},'), "f.json:4:17 error items[2]"],
      [items('  {"kind": "b"}]'), "f.json:4:17 error"],
      [items('  {"kind": "b"}], metadata: {}}'), "f.json:4:19 error"],
      [items('  {"kind": "b"}], "metadata" {}}'), "f.json:4:30 error"],
      [items('  {"kind": "b"}]}]'), "f.json:4:18 error"],
      [items('  tru, {"kind": "b"}]}'), "f.json:4:3 error items[1]"],
    ];
    for (const [written, outline] of cases) {
      const { messages, problems } = stream(written);
      expectProblems(problems.list(), [outline]);
      for (const seed of [2, 3]) expect(stream(written, { seed }).messages, written).toEqual(messages);
    }
  });

  it("do not hide later items if the brackets balance, and never throw", async () => {
    const { messages, documents } = stream(
      `{"kind":"List","items":[{"kind": x},{"kind":"b","text":"${"long ".repeat(9)}"},{"kind": y}]}`,
    );
    expect(messages).toHaveLength(2);
    expect(documents.map(({ data }) => (data as { kind: string }).kind)).toEqual(["b", "List"]);
    await fc.assert(
      fc.property(fc.nat(), fc.constantFrom("", ...'{}[],:"\\x1\n'), fc.integer(), (at, inserted, seed) => {
        const cut = at % lists.length;
        const written = lists.slice(0, cut) + inserted + (inserted === "" ? "" : lists.slice(cut + 1));
        // Ignore errors about the kind. Corrupting a letter of "List" causes one although the JSON is still
        // well-formed. So does cutting a surrogate pair, which is encoded as U+FFFD.
        const messages = stream(written, { seed }).messages.filter(
          (line) => !line.includes("expected a kind") && !line.includes("U+FFFD"),
        );
        expect(messages.length > 0, written).toBe(!isJson(written) && written.trim() !== "");
      }),
    );
  });
});

function isJson(written: string): boolean {
  try {
    JSON.parse(written);
    return true;
  } catch {
    return false;
  }
}

describe("The kind of a list", () => {
  const pod = (name: string): object => ({ metadata: { name }, spec: { containers: [{ name: "c" }] } });

  it("applies to items without a kind, whether it comes before or after them", () => {
    const lists = [
      { kind: "PodList", apiVersion: "v1", metadata: {}, items: [pod("a"), pod("b")] },
      { apiVersion: "v1", items: [pod("a"), pod("b")], kind: "PodList" },
    ];
    for (const list of lists) {
      const { documents, problems } = stream(JSON.stringify(list));
      expect(
        readManifests(documents, problems, { products: KNOWN_PRODUCTS }).map(
          ({ kind, metadata }) => `${kind} ${metadata.name}`,
        ),
      ).toEqual(["Pod a", "Pod b"]);
      expect(problems.list().map(formatProblem)).toEqual([]);
    }
  });

  it("is reported if it does not end in List and the items were already read", () => {
    const items = [NODE("a", "1")];
    const after = stream(JSON.stringify({ items, kind: "Basket" }));
    expectProblems(after.problems.list(), [
      `f.json:1:${JSON.stringify({ items }).length + 8} error kind = Basket`,
    ]);
    const before = stream(JSON.stringify({ kind: "Basket", items }));
    expect(before.documents.map(({ data }) => data)).toEqual([{ kind: "Basket", items }]);
  });
});

describe("JSON files", () => {
  const folder = mkdtempSync(join(tmpdir(), "json-stream-"));
  afterAll(() => rmSync(folder, { recursive: true }));
  const list = { apiVersion: "v1", kind: "List", items: [NODE("a", "1"), NODE("b", "1.5"), NODE("c", "?")] };
  const pretty = JSON.stringify(list, null, 4);

  it("give the same result when streamed and when read at once", () => {
    writeFileSync(join(folder, "list.json"), pretty);
    const from = fileSource(folder);
    const read = (streamedLengthMin: number): [unknown, string[]] => {
      const problems = new Problems();
      const objects = readManifests(readDocuments("list.json", from, problems, streamedLengthMin), problems, {
        products: KNOWN_PRODUCTS,
      });
      return [objects, problems.list().map(formatProblem)];
    };
    expect(read(1)).toEqual(read(1_000_000));
    expect(read(1)[1]).toHaveLength(1);
    const problems = new Problems();
    expect(readSnapshotFiles(["list.json"], from, problems, KNOWN_PRODUCTS)).toEqual(
      readWithRaw(readManifestYaml(pretty, "list.json", problems), problems, { products: KNOWN_PRODUCTS }),
    );
  });

  it("may contain one object per line", () => {
    writeFileSync(join(folder, "lines.json"), list.items.map((each) => `${JSON.stringify(each)}\n`).join(""));
    const problems = new Problems();
    const objects = loadManifests(["lines.json"], fileSource(folder), problems, { products: KNOWN_PRODUCTS });
    expect(objects.map(({ metadata }) => metadata.name)).toEqual(["a", "b", "c"]);
    expect(problems.list().map(formatProblem)).toEqual([expect.stringMatching(/^lines\.json:3:\d+: status/)]);
  });

  it("are reported if they are missing or reading fails part-way", () => {
    const problems = new Problems();
    expect([...readDocuments("nothing.json", fileSource(folder), problems)]).toEqual([]);
    function* failing(): Generator<Uint8Array> {
      yield new TextEncoder().encode(pretty);
      throw new Error("EIO");
    }
    const from: FileSource = { ...fileSource(folder), readChunks: failing };
    expect([...readDocuments("disk.json", from, problems, 1)]).not.toEqual([]);
    expectProblems(problems.list(), ["disk.json error", "nothing.json error"]);
  });
});
