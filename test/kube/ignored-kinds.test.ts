import { expect, it } from "vitest";
import type { Problem } from "../../src/base/problem.ts";
import { joinedIgnoredKinds } from "../../src/kube/read/ignored-objects.ts";

const warningIn = (file: string): Problem => ({
  file,
  path: "",
  message: "",
  severity: "warning",
  warning: "harmlessKind",
});

it.each([
  { files: ["apps/web/role.yaml", "apps/wiki/role.yaml"], folder: "apps/" },
  { files: ["/repo/web/role.yaml", "/other/role.yaml"], folder: "/" },
  { files: ["/repo/web/role.yaml", "platform/role.yaml"], folder: "." },
])("reports the ignored kinds of $files at $folder", ({ files, folder }) => {
  expect(joinedIgnoredKinds(files.map(warningIn)).map(({ file }) => file)).toEqual([folder]);
});
