import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { decodeText } from "../../../src/base/units/text.ts";
import { Problems } from "../../../src/kube/read/problems.ts";
import type { YamlDocument, YamlPath } from "../../../src/kube/read/yaml-document.ts";
import { readManifestYaml, readYaml } from "../../../src/kube/read/yaml-reader.ts";
import { applyEdits, type Edit, manifestKey } from "../../../src/remedies/manifests/edits.ts";
import { editInPlace } from "../../../src/remedies/manifests/in-place.ts";

const WEB = manifestKey("apps", "Deployment", "", "web");
const HEAD = "apiVersion: apps/v1\nkind: Deployment\nmetadata: {name: web}\n";
const REPLICAS = set(["spec", "replicas"], 2);
const BUDGET: Edit = {
  op: "create",
  object: manifestKey("policy", "PodDisruptionBudget", "", "web"),
  manifest: { apiVersion: "policy/v1", kind: "PodDisruptionBudget", metadata: { name: "web" } },
  beside: WEB,
};

function set(path: YamlPath, value: unknown): Edit {
  return { op: "set", object: WEB, path, value };
}

function remove(...path: YamlPath): Edit {
  return { op: "remove", object: WEB, path };
}

function parse(text: string, file = "web.yaml"): YamlDocument[] {
  const problems = new Problems();
  const documents = readYaml(text, file, problems);
  expect(problems.list()).toEqual([]);
  return documents;
}

function editBytes(
  bytes: Uint8Array,
  edits: readonly Edit[],
  file = "web.yaml",
): ReturnType<typeof editInPlace> {
  return editInPlace(parse(decodeText(bytes), file), edits, () => bytes);
}

/** Returns the edited text, after checking that it holds the data that would be simulated. */
function edited(text: string, ...edits: Edit[]): string {
  const { files, problems } = editBytes(Buffer.from(text), edits);
  expect(problems).toEqual([]);
  const result = files[0] === undefined ? text : decodeText(files[0].bytes);
  expect(parse(result).map(({ data }) => data)).toEqual(
    applyEdits(parse(text), edits).map(({ data }) => data),
  );
  return result;
}

function editedSpec(spec: string, ...edits: Edit[]): string {
  return edited(HEAD + spec, ...edits).slice(HEAD.length);
}

describe("editing a file in place", () => {
  it("replaces a scalar, and keeps its quotes, its comment and the spacing", () => {
    const spec = "spec:\n  replicas:   1   # for now\n  a: 'x'\n  b: \"x\"\n  c: x\n";
    const words = ["a", "b", "c"].map((key) => set(["spec", key], "yes"));
    expect(editedSpec(spec, REPLICAS, ...words)).toBe(
      'spec:\n  replicas:   2   # for now\n  a: \'yes\'\n  b: "yes"\n  c: "yes"\n',
    );
  });

  it("adds a scalar above the long values and their comments", () => {
    expect(editedSpec("spec:\n  # the pods\n  template:\n    a: 1\n", REPLICAS)).toBe(
      "spec:\n  replicas: 2\n  # the pods\n  template:\n    a: 1\n",
    );
  });

  it("adds a block with the document's indentation, after the comments of the last entry", () => {
    const spec = "spec:\n    list:\n      - a: 1\n        # b: 2\n\n# end\n";
    expect(editedSpec(spec, set(["spec", "more"], { items: [{ a: 1, b: { c: 2 } }] }))).toBe(
      "spec:\n    list:\n      - a: 1\n        # b: 2\n    more:\n        items:\n          - a: 1\n            b:\n                c: 2\n\n# end\n",
    );
  });

  it("adds to flow collections in flow style", () => {
    const edits = [REPLICAS, set(["spec", "list", 1], { a: "b c" }), remove("spec", "old")];
    expect(editedSpec("spec: { old: 1, list: [x] }  # note\n", ...edits)).toBe(
      'spec: { list: [x, {a: "b c"}], replicas: 2 }  # note\n',
    );
  });

  it("fills a value that is null or empty", () => {
    const edits = ["a", "b", "c"].map((key) => set(["spec", key, "x"], 1));
    expect(
      editedSpec("spec:\n  a: # one\n  b: {} # two\n  c: ~\n  d:\n", ...edits, set(["spec", "d"], 1)),
    ).toBe("spec:\n  a: # one\n    x: 1\n  b: # two\n    x: 1\n  c:\n    x: 1\n  d: 1\n");
  });

  it("removes the lines of an entry, and a parent that becomes empty", () => {
    const spec = "spec:\n  pin:\n    zone: a\n  # kept\n  list:\n  - a: 1\n    b: 2\n  - c: 3\n  - d: 4\n";
    const edits = [remove("spec", "pin", "zone"), remove("spec", "list", 0, "a")];
    expect(editedSpec(spec, ...edits)).toBe("spec:\n  # kept\n  list:\n  - b: 2\n  - c: 3\n  - d: 4\n");
    expect(editedSpec(spec, remove("spec", "list", 1))).toBe(spec.replace("  - c: 3\n", ""));
  });

  it("adds a new object after its neighbour, and leaves other documents alone", () => {
    const [first, last] = ["# top\n---\nkind:   Other\n---\n", "--- # last\nkind: Other\n...\n"];
    expect(edited(first + HEAD + last, BUDGET)).toBe(
      `${first}${HEAD}---\napiVersion: policy/v1\nkind: PodDisruptionBudget\nmetadata:\n  name: web\n${last}`,
    );
  });

  it("edits the items of a List and of a typed list, and every copy of an object", () => {
    const list =
      "kind: List\nitems:\n- apiVersion: apps/v1\n  kind: Deployment\n  metadata: {name: web}\n  spec: {replicas: 1}\n";
    const typed =
      "apiVersion: apps/v1\nkind: DeploymentList\nitems:\n- metadata: {name: web}\n  spec: {replicas: 1}\n";
    const text = `${list}---\n${typed}`;
    expect(edited(text, REPLICAS)).toBe(text.replaceAll("replicas: 1", "replicas: 2"));
    expect(edited(text, BUDGET).match(/PodDisruptionBudget/g)).toHaveLength(1);
  });

  it("changes one use of an anchor without touching the others", () => {
    const spec = "base: &base\n  replicas: 1\nspec:\n  <<: *base\n  copy: *base\n";
    expect(editedSpec(spec, REPLICAS, set(["spec", "copy", "a"], 1))).toBe(
      "base: &base\n  replicas: 1\nspec:\n  <<: *base\n  copy:\n    replicas: 1\n    a: 1\n  replicas: 2\n",
    );
  });

  it("keeps the byte order mark, the encoding, CRLF and a missing last line break", () => {
    const windows = (text: string): string => `\uFEFF${text.replaceAll("\n", "\r\n")}`;
    const [before, after] = [`# größe\n${HEAD}spec:\n  a: 1`, `# größe\n${HEAD}spec:\n  a: 1\n  replicas: 2`];
    const encoders = [
      (text: string) => Buffer.from(windows(text)),
      (text: string) => Buffer.from(windows(text), "utf16le"),
      (text: string) => Buffer.from(windows(text), "utf16le").swap16(),
    ];
    for (const encode of encoders)
      expect(Buffer.from(editBytes(encode(before), [REPLICAS]).files[0]?.bytes ?? [])).toEqual(encode(after));
  });

  it("does not edit a file with bytes that are not UTF-8, which it would replace", () => {
    const text = `# größe\n${HEAD}spec:\n  a: 1`;
    expect(editInPlace(parse(text, "web.yaml"), [REPLICAS], () => Buffer.from(text, "latin1"))).toEqual({
      files: [],
      problems: [expect.stringMatching(/:1:5: expected UTF-8/)],
    });
  });

  it("gives the simulated data for random edits of a document in mixed styles", async () => {
    const spec = [
      "spec:",
      "  a: 1 # one",
      "  b:",
      "  - a: |",
      "      text",
      "",
      "    b: [1, {a: 2}]",
      "  # between",
      "  -   b:",
      "        a: 'x'",
      "  - 3",
      "  c: {a: {b: 1},",
      "    b: [], c: 2}",
      "  d:",
      "     a:",
      "     b: >-",
      "       folded",
      "",
    ].join("\n");
    const pathsIn = (data: unknown, path: YamlPath): YamlPath[] => {
      if (typeof data !== "object" || data === null) return [path];
      const step = (key: string): string | number => (Array.isArray(data) ? Number(key) : key);
      const below = Object.entries(data).flatMap(([key, value]) => pathsIn(value, [...path, step(key)]));
      return [path, [...path, Array.isArray(data) ? data.length : "new"], ...below];
    };
    const paths = pathsIn(parse(spec)[0]?.data, []).filter(({ length }) => length > 1);
    const values = fc.constantFrom<unknown>(7, "on", { x: [{ y: 1 }] }, ["p", "q"], undefined);
    const edit = fc
      .tuple(fc.constantFrom(...paths), values)
      .map(([path, value]) => (value === undefined ? remove(...path) : set(path, value)));
    const property = fc.property(
      fc.array(edit, { minLength: 1, maxLength: 4 }),
      fc.boolean(),
      (edits, isCrlf) => {
        edited((HEAD + spec).replaceAll("\n", isCrlf ? "\r\n" : "\n"), ...edits);
      },
    );
    await fc.assert(property, { seed: 1, numRuns: 100 });
  });
});

describe("a file that cannot be edited", () => {
  const problemsOf = (text: string, file?: string): readonly string[] =>
    editBytes(Buffer.from(text), [REPLICAS], file).problems;

  it("is named with the reason", () => {
    const json = JSON.stringify({ apiVersion: "apps/v1", kind: "Deployment", metadata: { name: "web" } });
    const problems = [
      problemsOf(HEAD, "-"),
      problemsOf(json, "web.json"),
      problemsOf(HEAD.replace("web}", "web, uid: a1}")),
      problemsOf(`${HEAD}spec: &shared\n  replicas: 1\nother: *shared\n`),
    ];
    const facts = [/standard input/, /^web.json: .*JSON/, /snapshot/, /^web.yaml:4: .*&shared/];
    expect(problems).toEqual(facts.map((fact) => [expect.stringMatching(fact)]));
    expect(problems.flat()).toMatchSnapshot();
  });

  it("is noticed if it has changed since the check", () => {
    const result = editInPlace(parse(HEAD), [REPLICAS], () => Buffer.from(`${HEAD}spec: {}\n`));
    expect(result.problems).toEqual([expect.stringMatching(/^web.yaml: .*changed/)]);
  });

  it("keeps all other files from being edited", () => {
    const result = editInPlace([...parse(HEAD), ...parse(HEAD, "-")], [REPLICAS], () => Buffer.from(HEAD));
    expect(result).toEqual({ files: [], problems: [expect.stringContaining("standard input")] });
  });
});

describe("a file that is checked but cannot be edited", () => {
  it.each([
    ["a duplicate key", `${HEAD}spec: {replicas: 1, replicas: 1}\n`, /^web.yaml:4.*key/],
    [
      "an encrypted document",
      `${HEAD}spec: {replicas: 1}\n---\nkind: Secret\nsops: {mac: a}\n`,
      /encrypted with SOPS/,
    ],
  ])("is refused with the reason if it has %s", (_, text, reason) => {
    const documents = readManifestYaml(text, "web.yaml", new Problems());
    expect(editInPlace(documents, [REPLICAS], () => Buffer.from(text))).toEqual({
      files: [],
      problems: [expect.stringMatching(reason)],
    });
  });
});
