/** A comment is no line of context, and Git still applies the patch. */
import { execSync } from "node:child_process";
import { describe, expect, it } from "vitest";
import { privateLines } from "../../../src/remedies/manifests/credentials.ts";
import { unifiedDiff } from "../../../src/remedies/patch/unified-diff.ts";
import { applyCommand } from "../../../src/report/solution-text.ts";
import { Project } from "./project.ts";

const privateIn = (text: string) => privateLines(text, new Set());
const diffOf = (before: string, after: string) =>
  unifiedDiff({ path: "a.yaml", original: Buffer.from(before), bytes: Buffer.from(after) }, privateIn);

describe("a comment", () => {
  it.each([
    ["# user=x", [2]],
    ["#admin hunter2", [2]],
    ["port: 80 # was: x", [2]],
    ["port: 80 # was: x\r", [2]],
    ["note: |\n  start\n  run # with -p x", [4]],
    ["port: 80 # the usual one", [2]],
    ["url: https://example.org/#a=b", []],
  ])("in %j keeps the lines %j out of the context", (lines, expected) => {
    expect([...privateIn(`kind: Scenario\n${lines}\n`).asContext]).toEqual(expected);
  });

  it.each([
    ["# TODO: raise", true],
    ["# password: x", false],
    ["# the password is x", false],
    ["# run with --db-password x", false],
    ["# 数据库密码：x", false],
  ])("%s on a changed line allows a patch: %s", (comment, isPatched) => {
    expect(diffOf(`replicas: 1 ${comment}\n`, `replicas: 2 ${comment}\n`) !== undefined).toBe(isPatched);
  });
});

it.each([
  ["L2Advertisement", "ipAddressPools: [public], nodeSelectors: [{matchLabels: {zone: a}}]", []],
  ["L2Advertisement", "ipAddressPools: [public], note: hidden", [4]],
  ["BGPPeer", "holdTime: 9s, password: hidden", [4]],
])("keeps of a %s with %s the lines %j out of a patch", (kind, spec, expected) => {
  const text = `apiVersion: metallb.io/v1beta1\nkind: ${kind}\nmetadata: {name: public}\nspec: {${spec}}\n`;
  expect([...privateIn(text).ifChanged]).toEqual(expected);
});

// Each character is a line. `#` is a comment, and `.` is empty.
describe.each(["\n", "\r\n"])("with the line break %j, the printed command applies", (newline) => {
  const lineOf = (sign: string): string => ({ "#": "# user hidden", ".": "" })[sign] ?? `${sign}: true`;

  function patched(before: string, after: string, ending: string) {
    const textOf = (signs: string): string => [...signs].map(lineOf).join(newline) + ending;
    const patch = diffOf(textOf(before), textOf(after));
    const project = new Project({ "a.yaml": textOf(before), "out/fixes.patch": patch?.text ?? "" });
    execSync(applyCommand({ ...(patch && { patch }) }, "out") ?? "false", {
      cwd: project.folder,
      stdio: "pipe",
    });
    expect(patch?.text).not.toContain("hidden");
    return { lacksContext: patch?.lacksContext, text: project.read("a.yaml"), expected: textOf(after) };
  }

  it.each([
    ["a hunk between empty lines", "a.b.c", "a.x.c", false],
    ["a hunk without leading context", "a#bc", "a#xc", false],
    ["a hunk without trailing context", "ab#c", "ax#c", true],
    ["a new line without context", "a##b", "a#x#b", true],
    ["a removal without context", "a#b#c", "a##c", true],
    ["a new first line", "#a", "x#a", true],
    ["a new second line", "#a", "#xa", false],
    ["a new line after the only one", "#", "#x", true],
    ["a new last line", "a#", "a#x", false],
    ["a changed last line", "a#b", "a#x", false],
    ["several hunks", "a#b#c#", "xw#z#c#uv", true],
    ["lines that move past a comment", "ab#c", "#abc", true],
  ])("%s", (_, before, after, lacksContext) => {
    for (const ending of [newline, ""]) {
      const { expected, ...found } = patched(before, after, ending);
      expect(found).toEqual({ lacksContext, text: expected });
    }
  });

  it("the removal of the last line, which leaves the comment above it its line break", () => {
    const { text, expected } = patched("a#b", "a#", "");
    expect(text).toBe(expected + newline);
  });
});
