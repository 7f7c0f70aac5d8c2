import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { describe, expect, it } from "vitest";

const root = fileURLToPath(new URL("../..", import.meta.url));

describe("the arithmetic of the simulation", () => {
  // ECMAScript leaves the last bit of these functions to the engine, and that of Math.pow and ** has changed between
  // versions of V8. That of the functions that we use (exp, expm1, log, log1p, log2) has not.
  const ENGINE_DEPENDENT =
    /\bMath\.(?:pow|sin|cos|tan|asin|acos|atan|atan2|sinh|cosh|tanh|asinh|acosh|atanh|cbrt|hypot|log10)\b/;
  /** Matches `**`, except for powers of two and BigInt powers, which are exact. */
  const POWER = /(?<!\b2n?\s)(?<!\d+n )\*\*(?=\s*[\w(-])/;

  it("uses no function whose last bit depends on the version of Node.js", () => {
    // The CLI and the terminal output only display values.
    const below = sources(join(root, "src")).filter(
      (file) => !file.includes("/src/app/cli/") && !file.includes("/src/report/terminal/"),
    );
    const violations = below.flatMap((file) => {
      const code = readFileSync(file, "utf8")
        .replace(/\/\*[\s\S]*?\*\//g, "")
        .replace(/(^|\s)\/\/[^\n]*/g, "$1")
        .replace(/"(?:[^"\\\n]|\\.)*"/g, '""');
      return [ENGINE_DEPENDENT, POWER]
        .filter((rule) => rule.test(code))
        .map((rule) => `${file}: ${rule.source}`);
    });
    expect(violations).toEqual([]);
  });

  it("is checked by patterns that find inexact powers and accept exact ones", () => {
    expect(POWER.test("x ** 0.5")).toBe(true);
    expect(POWER.test("10 ** digits")).toBe(true);
    expect(POWER.test("2 ** 40")).toBe(false);
    expect(POWER.test("10n ** BigInt(exponent)")).toBe(false);
    expect(ENGINE_DEPENDENT.test("Math.pow(2, 0.1)")).toBe(true);
  });
});

function sources(folder: string): string[] {
  return readdirSync(folder, { withFileTypes: true }).flatMap((entry) => {
    const path = join(folder, entry.name);
    if (entry.isDirectory()) return sources(path);
    return entry.name.endsWith(".ts") ? [path] : [];
  });
}
