/** Measures a job alternately in this checkout and in the one that `--against` names. `small` runs one round instead of three. */
import { mkdtempSync } from "node:fs";
import { join } from "node:path";
import { type CommandTime, otherCheckout, timeCommand } from "./command.ts";
import { median } from "./measure.ts";
import { measurements } from "./report.ts";

export type Cost = Pick<CommandTime, "cpuUs" | "answerUs" | "peakBytes">;
type Job = (checkout: string) => Cost;

const ROUNDS = process.argv.includes("small") ? 1 : 3;

export function commandIn(folder: string, args: readonly string[]): Job {
  return (checkout) => {
    // A new folder keeps the cache of `check` empty.
    const own = mkdtempSync(join(folder, "run-"));
    return timeCommand(checkout, [...args, "--out", join(own, "results")], join(own, "cache"));
  };
}

/** Prints the medians, and returns those of this checkout. */
export function measureAgainst(bench: string, title: string, job: Job, isCompared = true): Cost {
  const other = isCompared ? otherCheckout() : undefined;
  const rounds = Array.from({ length: ROUNDS }, () => ({ own: job("."), others: other && job(other) }));
  const own = mediansOf(rounds.map((round) => round.own));
  const others = other === undefined ? undefined : mediansOf(rounds.flatMap((round) => round.others || []));
  measurements.push({
    bench,
    of: { command: title, clock: "whole run" },
    medianUs: { this: own.cpuUs, untilAnswer: own.answerUs, ...(others && { other: others.cpuUs }) },
    rounds: ROUNDS,
    counters: {},
    agrees: true,
  });
  const ratio = (key: keyof Cost): string => (own[key] / (others ?? own)[key]).toFixed(2);
  const ratios =
    others &&
    `; ${ratio("cpuUs")} times the CPU time (${ratio("answerUs")} until the answer) and ${ratio("peakBytes")} times the memory of the other checkout`;
  const megabytes = Math.round(own.peakBytes / 1e6);
  console.log(`${title.padEnd(20)} ${(own.cpuUs / 1e6).toFixed(1)} s of CPU, ${megabytes} MB${ratios ?? ""}`);
  return own;
}

function mediansOf(costs: readonly Cost[]): Cost {
  const of = (key: keyof Cost): number => median(costs.map((cost) => cost[key]));
  return { cpuUs: of("cpuUs"), answerUs: of("answerUs"), peakBytes: of("peakBytes") };
}
