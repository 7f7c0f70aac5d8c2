import { expect, it } from "vitest";
import { testFolderOf } from "../../../src/scenario/sources/names.ts";

it.each([
  ["spec/cassettes/form/updates_the_values.yml", "spec/cassettes"],
  ["src/test/resources/values.yaml", "src/test/resources"],
  ["web/__fixtures__/values.yaml", "web/__fixtures__"],
  ["deploy/test/values.yaml", undefined],
])("finds the folder of test data above %s: %s", (path, folder) => {
  expect(testFolderOf(path, ["."])).toBe(folder);
});
