import { expect, it } from "vitest";
import { privateSourceLines } from "../../../src/remedies/manifests/source-credentials.ts";
import { unifiedDiff } from "../../../src/remedies/patch/unified-diff.ts";

const privateIn = privateSourceLines(new Set(["web", "IfNotPresent"]));

it.each([
  ["replicaCount: 2\nimage:\n  pullPolicy: IfNotPresent\n  tag: ''\naffinity: {}\nuseSecret: false\n", []],
  ["dsn: postgres://app:s3cret@db\npin: 4711\npassword: web\nsecrets:\n  db: web\n", [1, 2, 3, 5]],
  ["helm:\n  values: |\n    replicaCount: 2\n    apiKey: web\n    host: db.internal\n", [4, 5]],
  ["kind: Kustomization\nresources:\n  - ../base\n  - https://x:token@example.org/base\n", [4]],
  ["secretGenerator:\n  - literals:\n      - user=web\n", [3]],
  ["apiVersion: v1\nkind: Secret\nmetadata: {name: db}\nstringData:\n  user: web\n", [5]],
])("a patch of a source shows only the harmless lines of %j", (text, expected) => {
  const { asContext, ifChanged } = privateIn(text);
  expect([[...asContext], [...ifChanged]]).toEqual([expected, expected]);
});

it.each([
  ["pullPolicy: IfNotPresent", true],
  ["retries: 3", true],
  ["logLevel: info", false],
  ["host: db.internal", false],
  ["password: web", false],
  ["pin: 4711", false],
  ["# admin hunter2", false],
  ["retries: 3 # hunter2", false],
])("the line %j after a change ends its hunk: %s", (line, isShown) => {
  const bytesWith = (count: number) => Buffer.from(`replicaCount: ${count}\n${line}\ntag: unrelated\n`);
  const patch = unifiedDiff({ path: "values.yaml", original: bytesWith(1), bytes: bytesWith(2) }, privateIn);
  expect([patch?.text.includes(line), patch?.lacksContext]).toEqual([isShown, !isShown]);
  expect(patch?.text).not.toContain("unrelated");
});
