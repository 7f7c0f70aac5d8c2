import { describe, expect, it } from "vitest";
import { diffText } from "../../../src/check/fixes/diff.ts";

const HEAD = "apiVersion: apps/v1\nkind: Deployment\nmetadata: {name: web}\n";

function changedLines(before: string, after: string): string[] {
  const file = { path: "web.yaml", original: Buffer.from(HEAD + before), bytes: Buffer.from(HEAD + after) };
  return diffText([file]).split("\n").slice(2);
}

describe("the diff of the fixes", () => {
  it("has the changed lines without the words of their comments, and no others", () => {
    const spec = (replicas: number, more = "") =>
      `spec:\n  replicas: ${replicas} # for now\n  paused: false\n${more}`;
    expect(changedLines(spec(1), spec(2, "  strategy: {type: RollingUpdate}\n"))).toEqual([
      "@@ -5,1 +5,1 @@",
      "-  replicas: 1 # *** ***",
      "+  replicas: 2 # *** ***",
      "@@ -6,0 +7,1 @@",
      "+  strategy: {type: RollingUpdate}",
    ]);
  });

  it("hides a credential that shares a line with the change", () => {
    const spec = (replicas: number) =>
      `spec: {replicas: ${replicas}, template: {spec: {containers: [{name: web, args: ["hunter2 #hunter3"]}]}}}\n`;
    const text = changedLines(spec(1), spec(2)).join("\n");
    expect(text).toContain("+spec: {replicas: 2,");
    expect(text).not.toContain("hunter");
  });
});
