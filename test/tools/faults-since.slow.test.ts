import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, expect, it } from "vitest";
import { changedSince, filesOf, isCommit } from "../../tools/faults/working-tree.ts";
import { commit, git } from "../app/cli/git-repository.ts";

const root = mkdtempSync(join(tmpdir(), "seatrial-since-"));
afterAll(() => rmSync(root, { recursive: true }));

/** Writes one line for each letter. */
function write(path: string, letters: string): void {
  writeFileSync(join(root, path), [...letters].map((letter) => `${letter}\n`).join(""));
}

beforeAll(() => {
  git(root, "init");
  git(root, "config", "diff.interHunkContext", "5");
  write("edited µ.ts", "abcde");
  write("shortened.ts", "fghij");
  write("old-name.ts", "klmno");
  write("deleted.ts", "pqrst");
  commit(root);
  write("edited µ.ts", "Abcde");
  git(root, "mv", "old-name.ts", "renamed.ts");
  commit(root);
  write("edited µ.ts", "AbCDe");
  write("shortened.ts", "fgij");
  write("untracked.ts", "uvwxy");
  rmSync(join(root, "deleted.ts"));
});

it.each([
  ["HEAD~", [1, 3, 4]],
  ["HEAD", [3, 4]],
])("finds the lines that have changed since %s", (since, edited) => {
  const isChanged = changedSince(root, since);
  const all = [1, 2, 3, 4, 5];
  const changed = filesOf(root).map((path) => [path, all.filter((line) => isChanged({ path, line }))]);
  expect(Object.fromEntries(changed)).toEqual({
    "edited µ.ts": edited,
    "shortened.ts": [],
    "renamed.ts": [],
    "untracked.ts": all,
  });
});

it("accepts only the name of a commit", () => {
  const names = ["HEAD~", "HEAD~2", "renamed.ts", "--all", "", "1".repeat(40)];
  expect(names.filter((name) => isCommit(root, name))).toEqual(["HEAD~"]);
});
