import { expect, it } from "vitest";
import { privateSourceLines } from "../../../src/remedies/manifests/source-credentials.js";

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
