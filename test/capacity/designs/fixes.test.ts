import { expect, it } from "vitest";
import { isDesignFix } from "../../../src/capacity/designs/fixes.ts";
import type { FixName } from "../../../src/remedies/list/remedy.ts";
import { modelWith, partly } from "../../hand-made.ts";

const model = modelWith({ data: [{ of: "mirrored", source: { copies: [] } }, { of: "replicated" }] });

it.each<[FixName, string, boolean]>([
  ["shorterTtl", "centre/a", true],
  ["spread", "web", false],
  ["etcdLayout", "etcd", false],
  ["runbookStep", "etcd", false],
  ["nodes", "web", false],
  ["syncReplication", "mirrored", true],
  ["syncReplication", "replicated", false],
])("a design may get the fix %s for %s: %s", (fix, subject, expected) => {
  expect(isDesignFix({ fix, subject, model, run: partly({}), failures: [] })).toBe(expected);
});
