/**
 * Measures five whole commands, alternately with the checkout that `--against` names. Both get the same input files and
 * the same Node.js. `small` runs one round instead of three.
 */
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { manifestsWith } from "./check-input.js";
import { type CommandTime, otherCheckout, timeCommand } from "./command.js";
import { median } from "./measure.js";
import { NODE_FAILURES, quietCluster } from "./quiet-cluster.js";
import { measurements } from "./report.js";

const ROUNDS = process.argv.includes("small") ? 1 : 3;
const BANK = ["run", "bench/bank.yaml", "--each-failure", "--replications", "1"];

const folder = mkdtempSync(join(tmpdir(), "seatrial-bench-"));
const other = otherCheckout();
try {
  const commands = {
    "bank --each-failure": BANK,
    "bank --try-fixes": [...BANK, "--try-fixes"],
    "a quiet month": ["run", writeMonth()],
    "check, 30 Services": ["check", write("services.yaml", manifestsWith(30))],
    "npm start": ["compare", "scenarios/production-centre-lost/scenario.yaml"],
  };
  for (const [title, args] of Object.entries(commands)) measure(title, args);
} finally {
  rmSync(folder, { recursive: true });
}

function measure(title: string, args: readonly string[]): void {
  const time = (checkout: string): CommandTime => {
    // A new folder keeps the cache of `check` empty.
    const own = mkdtempSync(join(folder, "run-"));
    return timeCommand(checkout, [...args, "--out", join(own, "results")], join(own, "cache"));
  };
  const rounds = Array.from({ length: ROUNDS }, () => ({ own: time("."), others: other && time(other) }));
  const own = mediansOf(rounds.map((round) => round.own));
  const others = other === undefined ? undefined : mediansOf(rounds.flatMap((round) => round.others || []));
  measurements.push({
    bench: "studies",
    of: { command: title, clock: "whole run" },
    medianUs: { this: own.cpuUs, ...(others && { other: others.cpuUs }) },
    rounds: ROUNDS,
    counters: {},
    agrees: true,
  });
  const ratios =
    others &&
    `; ${(own.cpuUs / others.cpuUs).toFixed(2)} times the CPU time and ` +
      `${(own.peakBytes / others.peakBytes).toFixed(2)} times the memory of the other checkout`;
  const megabytes = Math.round(own.peakBytes / 1e6);
  console.log(`${title.padEnd(20)} ${(own.cpuUs / 1e6).toFixed(1)} s of CPU, ${megabytes} MB${ratios ?? ""}`);
}

function mediansOf(times: readonly CommandTime[]): Pick<CommandTime, "cpuUs" | "peakBytes"> {
  return {
    cpuUs: median(times.map(({ cpuUs }) => cpuUs)),
    peakBytes: median(times.map(({ peakBytes }) => peakBytes)),
  };
}

function writeMonth(): string {
  const { spec, objects } = quietCluster("30d", NODE_FAILURES);
  write("apps.yaml", objects.map((object) => JSON.stringify(object)).join("\n---\n"));
  const header = { apiVersion: "seatrial.dev/v1alpha1", kind: "Scenario", metadata: { name: "month" } };
  return write("month.yaml", JSON.stringify({ ...header, spec: { ...spec, replications: 1 } }));
}

function write(name: string, text: string): string {
  writeFileSync(join(folder, name), text);
  return join(folder, name);
}
