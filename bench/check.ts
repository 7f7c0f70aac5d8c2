/**
 * Measures `seatrial check`, fixes included: with an empty cache, after a one-line edit, and in the checkout that
 * `--against` names. `small` leaves out the largest input, and `snapshot` checks snapshots instead of manifests.
 */
import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { CheckResult } from "../src/base/check/result.ts";
import { manifestsWith, snapshotWith } from "./check-input.ts";
import { type CommandTime, otherCheckout, timeCommand } from "./command.ts";
import { median } from "./measure.ts";
import { measurements } from "./report.ts";

const IS_SNAPSHOT = process.argv.includes("snapshot");
const SIZES = [...(IS_SNAPSHOT ? [] : [2]), 30, ...(process.argv.includes("small") ? [] : [300])];
const SHOP = "docs/examples/webshop";
const LABELS = { other: "other checkout", first: "first check", edited: "after one edit" } as const;

type Round = Partial<Record<keyof typeof LABELS, CommandTime>>;

for (const services of SIZES) {
  const text = inputWith(services);
  const rounds = Array.from({ length: services > 30 ? 1 : 3 }, () => measureRound(text));
  const medianOf = (name: keyof Round, clock: "cpuUs" | "wallUs"): number =>
    median(rounds.flatMap((round) => round[name]?.[clock] ?? []));
  const names = Object.keys(rounds[0] ?? {}) as (keyof Round)[];
  const result = JSON.parse(rounds[0]?.first?.stdout ?? "") as CheckResult;
  const fixes = result.findings.filter(({ fix }) => fix !== undefined).length;
  measurements.push({
    bench: "check",
    of: { ...(IS_SNAPSHOT && { input: "snapshot" }), services, clock: "whole run" },
    medianUs: Object.fromEntries(names.map((name) => [name, medianOf(name, "cpuUs")])),
    rounds: rounds.length,
    counters: { findings: result.findings.length, fixes, runs: result.runs },
    agrees: result.services.length === services,
  });
  console.log(`${services} Services: ${result.findings.length} findings, ${fixes} fixes`);
  for (const name of names) {
    const [cpuUs, wallUs] = [medianOf(name, "cpuUs"), medianOf(name, "wallUs")];
    const ratio = cpuUs / medianOf("first", "cpuUs");
    console.log(
      `  ${LABELS[name].padEnd(15)} ${(cpuUs / 1e6).toFixed(1)} s of CPU (${ratio.toFixed(2)} times the first check), ${(wallUs / 1e6).toFixed(1)} s on the clock`,
    );
  }
}

function inputWith(services: number): string {
  if (IS_SNAPSHOT) return snapshotWith(services);
  if (services > 2) return manifestsWith(services);
  return readdirSync(SHOP)
    .map((file) => readFileSync(join(SHOP, file), "utf8"))
    .join("\n---\n");
}

function measureRound(text: string): Round {
  const folder = mkdtempSync(join(tmpdir(), "seatrial-bench-"));
  const check = (checkout: string, input: string, cache: string): CommandTime => {
    const file = join(folder, IS_SNAPSHOT ? "cluster.json" : "app.yaml");
    writeFileSync(file, input);
    return timeCommand(
      checkout,
      ["check", file, "--json", "--out", join(folder, "out")],
      join(folder, cache),
    );
  };
  try {
    const other = otherCheckout();
    return {
      ...(other !== undefined && { other: check(other, text, "other-cache") }),
      first: check(".", text, "cache"),
      edited: check(".", withMoreReplicas(text), "cache"),
    };
  } finally {
    rmSync(folder, { recursive: true });
  }
}

/** The trials read this field, so the first workload has to be simulated again. */
function withMoreReplicas(text: string): string {
  const edited = text.replace(/(\breplicas"?: ?)(\d+)/, (_, key: string, count: string) => {
    return `${key}${Number(count) + 1}`;
  });
  if (edited === text) throw new Error("the input has no replicas to edit");
  return edited;
}
