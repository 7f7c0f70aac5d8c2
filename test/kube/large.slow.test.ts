import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { JsonLocator, jsonErrorOffset } from "../../src/kube/read/json-locator.ts";
import { formatProblem, Problems } from "../../src/kube/read/problems.ts";
import { readYaml } from "../../src/kube/read/yaml-reader.ts";

/**
 * The number of items in the test list. It makes the text longer than a million characters, which is the size
 * above which a YAML list is parsed item by item.
 */
const COUNT = 1_000;
const LONG_TEXT = "x".repeat(1_000);

function item(n: number, change: (text: string) => string = (text) => text): string {
  return change(
    `- kind: Pod\n  metadata:\n    name: pod-${n}\n    labels:\n      app: web\n  spec:\n    nodeName: node-${n % 10}\n    priority: 0\n    text: ${LONG_TEXT}\n`,
  );
}

function list(changes: Readonly<Record<number, (text: string) => string>> = {}): string {
  const items = Array.from({ length: COUNT }, (_, n) => item(n, changes[n]));
  return `apiVersion: v1\nitems:\n${items.join("")}kind: List\nmetadata:\n  resourceVersion: ""\n`;
}

const LINES_OF_ITEM = 9;

describe("A large list", () => {
  it("gives the same data and correct positions whichever parser reads its items", () => {
    const plain = list();
    const odd = list({
      7: (text) => text.replace("labels:\n      app: web", "labels: {app: web}"),
      8: (text) => text.replace("app: web", "app: &x web"),
      9: (text) => `# a comment between\n${text}`,
    });
    expect(plain.length).toBeGreaterThan(1_000_000);
    const problems = new Problems();
    const [first] = readYaml(plain, "f", problems);
    const [second] = readYaml(`# head\n---\n${odd}`, "f", problems);
    expect(problems.count).toBe(0);
    expect(second?.data).toEqual(first?.data);
    const last = ["items", COUNT - 1, "spec", "nodeName"];
    expect(first?.positionOf(last)).toEqual({ line: 2 + (COUNT - 1) * LINES_OF_ITEM + 7, column: 15 });
    // In the second text, the last item starts two lines later. The comment and `---` at the top add two
    // lines, item 7 is one line shorter, and the comment before item 9 adds one.
    expect(second?.positionOf(last)).toEqual({ line: 4 + (COUNT - 1) * LINES_OF_ITEM + 7, column: 15 });
    expect(first?.positionOf(["items", 3])).toEqual({ line: 3 + 3 * LINES_OF_ITEM, column: 3 });
  });

  it("reports errors in its items with their line numbers", () => {
    const problems = new Problems();
    const text = list({
      100: (text) => text.replace("priority: 0", "priority: 0: 1"),
      200: (text) => text.replace("priority: 0", "priority: 0\n    priority: 1"),
    });
    expect(readYaml(text, "f", problems)).toEqual([]);
    const messages = problems.list().map(formatProblem);
    expect(messages[0]).toContain(`f:${2 + 100 * LINES_OF_ITEM + 8}:15: expected well-formed YAML`);
  });

  it("may contain an alias that refers to another item", () => {
    const problems = new Problems();
    const text = list({
      1: (text) => text.replace("app: web", "app: &app web"),
      2: (text) => text.replace("app: web", "app: *app"),
    });
    const [document] = readYaml(text, "f", problems);
    expect(problems.count).toBe(0);
    expect((document?.data as { items: unknown[] } | undefined)?.items[2]).toMatchObject({
      metadata: { labels: { app: "web" } },
    });
  });
});

describe("Large JSON", () => {
  const items = Array.from({ length: 20_000 }, (_, n) => ({
    name: `pod "${n}"`,
    at: { list: [n, [n]], empty: {} },
  }));
  const text = JSON.stringify({ kind: "List", items }, null, 2);

  it("is read with correct positions", () => {
    const [document] = readYaml(text, "f.json", new Problems());
    expect(document?.data).toEqual({ kind: "List", items });
    const lines = text.split("\n");
    const name = document?.positionOf(["items", 15_000, "name"]);
    expect(lines[(name?.line ?? 0) - 1]?.slice((name?.column ?? 0) - 1)).toBe('"pod \\"15000\\"",');
    const at = document?.positionOf(["items", 15_000, "at"]);
    expect(lines[(at?.line ?? 0) - 1]?.slice((at?.column ?? 0) - 1)).toBe('"at": {');
  });

  it("is reported as malformed at the position of the error", () => {
    const problems = new Problems();
    const lines = text.split("\n");
    const broken = text.replace('"pod \\"15000\\"",', '"pod \\"15000\\""');
    expect(
      readYaml(`${broken.replaceAll("\n", "\n ")}${" ".repeat(20_000_000)}`, "f.json", problems),
    ).toEqual([]);
    const line = lines.findIndex((each) => each.includes("15000\\")) + 2;
    expect(problems.list().map(formatProblem)).toEqual([`f.json:${line}:8: expected well-formed JSON`]);
  });
});

describe("Offsets in JSON", () => {
  it("point to the value at a path, for any JSON", async () => {
    await fc.assert(
      fc.property(fc.jsonValue({ maxDepth: 4 }), fc.constantFrom(undefined, 2), (value, indent) => {
        const text = JSON.stringify({ value }, null, indent);
        const locator = new JsonLocator(text);
        for (const [path, found] of pathsOf(value, ["value"])) {
          const offset = locator.offsetOf(path);
          const written = JSON.stringify(found);
          const isCollection = typeof found === "object" && found !== null;
          const key = path.at(-1);
          const expected = isCollection
            ? typeof key === "string"
              ? JSON.stringify(key)
              : Array.isArray(found)
                ? "["
                : "{"
            : written;
          expect(text.startsWith(expected, offset), `${text} at ${path.join("/")}`).toBe(true);
        }
      }),
    );
  });

  it("of syntax errors are consistent with JSON.parse", async () => {
    await fc.assert(
      fc.property(
        fc.jsonValue(),
        fc.nat(),
        fc.constantFrom("", ",", "}", "]", '"', "x", ":"),
        (value, at, inserted) => {
          const whole = JSON.stringify({ value });
          const cut = at % (whole.length + 1);
          const text =
            inserted === "" ? whole.slice(0, cut) : whole.slice(0, cut) + inserted + whole.slice(cut);
          const offset = jsonErrorOffset(text);
          if (isJson(text)) expect(offset, text).toBe(text.length);
          if (!isJson(text) && inserted === "x" && !insideString(whole, cut))
            expect(offset, text).toBeLessThanOrEqual(cut);
        },
      ),
    );
  });
});

function* pathsOf(value: unknown, path: (string | number)[]): Generator<[(string | number)[], unknown]> {
  yield [path, value];
  if (typeof value !== "object" || value === null) return;
  const entries = Array.isArray(value)
    ? value.map((item, index) => [index, item] as const)
    : Object.entries(value);
  for (const [step, inner] of entries) yield* pathsOf(inner, [...path, step]);
}

function isJson(text: string): boolean {
  try {
    JSON.parse(text);
    return true;
  } catch {
    return false;
  }
}

function insideString(text: string, at: number): boolean {
  let inside = false;
  for (let i = 0; i < at; i++) {
    if (text[i] === "\\") i += 1;
    else if (text[i] === '"') inside = !inside;
  }
  return inside;
}
