/** Tests the library against its documentation. */
import { execFileSync } from "node:child_process";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { describe, expect, it } from "vitest";
import * as library from "../../src/index.ts";
import * as authoring from "../../src/policies/authoring.ts";

const ROOT = fileURLToPath(new URL("../..", import.meta.url));
const read = (path: string) => readFileSync(join(ROOT, path), "utf8");

describe("the library", () => {
  it("runs the documented example against the built package", () => {
    const text = execFileSync(process.execPath, [join(ROOT, "docs/examples/library.mjs")], {
      encoding: "utf8",
    });
    expect(text).toMatch(/^node-failure-defaults: 10 nodes$/m);
    expect(text).toMatch(/^digest [0-9a-f]{16}, \d+ events, \d+ pods$/m);
    expect(text).toMatch(/^node-dies: deployment\/default\/web recovered after [0-9.]+ s$/m);
    expect(text).toMatch(/^Fullest: digest [0-9a-f]{16}$/m);
    expect(text).toMatch(/^(met|missed), default: availability of service\/default\/web: mean 99\.\d+ %/m);
    const digests = text.match(/digest [0-9a-f]{16}/g) ?? [];
    expect(new Set(digests).size).toBe(2);
  });

  it("exports every function that docs/reference/library.md names", () => {
    const names = [...read("docs/reference/library.md").matchAll(/^\| `(?:new )?(\w+)[.(]/gm)].map(
      ([, name]) => name ?? "",
    );
    expect(names.length).toBeGreaterThanOrEqual(10);
    for (const name of names) expect(library, name).toHaveProperty(name);
  });

  it("documents every exported value", () => {
    const page = read("docs/reference/library.md");
    const isDocumented = (name: string): boolean => new RegExp(`\`(new )?${name}[\`.(]`).test(page);
    expect(Object.keys(library).filter((name) => !isDocumented(name))).toEqual([]);
  });

  it("exports what a policy file may import", () => {
    expect(library).toMatchObject({ ...authoring });
  });
});

describe("docs/how-to/write-a-policy.md", () => {
  it("contains the current text of the example policy", () => {
    expect(read("docs/how-to/write-a-policy.md")).toContain(read("docs/examples/least-memory.ts").trimEnd());
  });

  it("and docs/reference/library.md have examples that type-check against the package", () => {
    const compiler = join(ROOT, "node_modules/typescript/bin/tsc");
    const pages = ["docs/how-to/write-a-policy.md", "docs/reference/library.md"].map(read).join("\n");
    const examples = [...pages.matchAll(/```ts\n(.*?)```/gs)].map(([, text]) => text ?? "");
    expect(examples.length).toBeGreaterThanOrEqual(3);
    // The examples must be inside the package, so that "seatrial" resolves to the package itself.
    const folder = mkdtempSync(join(ROOT, "dist/examples-"));
    try {
      const files = examples.map((text, index) => {
        const file = join(folder, `example-${index}.ts`);
        writeFileSync(file, text);
        return file;
      });
      const words = [
        "--noEmit",
        "--strict",
        "--module",
        "nodenext",
        "--target",
        "es2025",
        "--skipLibCheck",
        "--types",
        "node",
        "--ignoreConfig",
        ...files,
      ];
      const check = () =>
        execFileSync(process.execPath, [compiler, ...words], { cwd: ROOT, encoding: "utf8" });
      expect(check()).toBe("");
    } finally {
      rmSync(folder, { recursive: true });
    }
  });
});
