/**
 * Checks determinism across commits: the shipped scenarios must give the digests recorded in
 * test/digests.json.
 */
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { describe, expect, it } from "vitest";
import { simulate } from "../src/cluster/simulate.js";
import { runEtcdVariant } from "../src/etcd/standalone/run.js";
import { fileSource } from "../src/kube/read/files.js";
import { loadScenario } from "../src/scenario/compile/compile.js";
import { loadEtcdStudy } from "../src/scenario/etcd-study/etcd-study.js";
import { digestRows, shippedScenarios, shippedStudies, studyDigestRows } from "../tools/digests/cases.mjs";

const root = fileURLToPath(new URL("..", import.meta.url));
const library = { loadScenario, loadEtcdStudy, fileSource, simulate, runEtcdVariant };
const REGENERATE =
  "The run of a shipped scenario changed. If that is meant, say why in CHANGELOG.md and regenerate the file: npm run digests -- --write";

const expected = JSON.parse(readFileSync(join(root, "test/digests.json"), "utf8")) as Record<
  string,
  { digest: string; tables: string }
>;

describe("test/digests.json", () => {
  it.each(shippedScenarios(root))("matches the runs of %s", (scenario) => {
    expectDigests(scenario, digestRows(library, root, scenario));
  });

  it.each(shippedStudies(root))("matches the runs of the EtcdStudy %s", (name) => {
    expectDigests(name, studyDigestRows(library, root, name));
  });

  function expectDigests(scenario: string, rows: ReturnType<typeof digestRows>): void {
    const now = Object.fromEntries(
      rows.map(({ policy, digest, tables }) => [`${scenario}/${policy}`, { digest, tables }]),
    );
    const before = Object.fromEntries(
      Object.entries(expected).filter(([run]) => run.startsWith(`${scenario}/`)),
    );
    expect(now, REGENERATE).toEqual(before);
  }

  it("lists only scenarios that exist", () => {
    const shipped = new Set([...shippedScenarios(root), ...shippedStudies(root)]);
    const gone = Object.keys(expected).filter((run) => !shipped.has(run.slice(0, run.indexOf("/"))));
    expect(gone, REGENERATE).toEqual([]);
  });
});

describe("the arithmetic of the simulation", () => {
  // ECMAScript leaves the last bit of these functions to the engine, and Math.pow and ** do differ between V8
  // 12.4 (Node.js 22) and 13.6 (Node.js 24). The functions that we use (exp, expm1, log, log1p, log2) were
  // found equal on Node.js 20, 22 and 24.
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
