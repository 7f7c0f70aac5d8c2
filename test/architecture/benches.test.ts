import { readdirSync, readFileSync } from "node:fs";
import { expect, it } from "vitest";

it("benches load the built files of the modules whose types they name", () => {
  const bench = new URL("../../bench/", import.meta.url);
  const loads = readdirSync(bench)
    .filter((name) => name.endsWith(".ts"))
    .flatMap((name) => [
      ...readFileSync(new URL(name, bench), "utf8").matchAll(
        /built<typeof import\("\.\.\/([^"]+)\.js"\)>\(\s*"([^"]+)"/g,
      ),
    ]);
  expect(loads.length).toBeGreaterThan(20);
  for (const [, source, loaded] of loads) expect(loaded).toBe(source);
});
