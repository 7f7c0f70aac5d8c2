import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, describe, expect, it } from "vitest";
import { writeEdits } from "../../../src/check/fixes/edited-files.ts";

const folder = mkdtempSync(join(tmpdir(), "seatrial-edits-"));
afterAll(() => rmSync(folder, { recursive: true }));

function edited(name: string, text: string) {
  const path = join(folder, name);
  writeFileSync(path, "replicas: 100\n");
  return { path, original: readFileSync(path), bytes: Buffer.from(text) };
}

describe("writing the edited files", () => {
  it("shortens a file and lengthens another", () => {
    const files = [edited("a", "a: 1\n"), edited("b", "replicas: 100000\n")];
    expect(writeEdits(files)).toEqual([]);
    expect(files.map(({ path }) => readFileSync(path))).toEqual(files.map(({ bytes }) => bytes));
  });

  it("changes none if one has changed or has gone since the check, and names both", () => {
    const [first, changed, gone] = [edited("a", "new"), edited("b", "new"), edited("c", "new")];
    writeFileSync(changed.path, "saved in an editor");
    rmSync(gone.path);
    const errors = writeEdits([first, changed, gone]).map((line) => line.replaceAll(join(folder, "/"), ""));
    expect(errors).toEqual([expect.stringMatching(/^b: .*changed/), expect.stringMatching(/^c: /)]);
    expect(errors).toMatchSnapshot();
    expect([first, changed].map(({ path }) => readFileSync(path, "utf8"))).toEqual([
      "replicas: 100\n",
      "saved in an editor",
    ]);
  });
});
