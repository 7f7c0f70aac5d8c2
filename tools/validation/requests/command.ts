/** The arguments and the output of `npm run validate:requests`. */
import { relative } from "node:path";
import { parseArgs } from "node:util";
import { EXIT } from "../../../src/app/cli/exit.ts";
import { counted } from "../../../src/base/text-table.ts";
import { BadInput } from "../../../src/experiments/input/bad-input.ts";
import { Checks } from "./checks.ts";
import { COMPARISONS, compareRecording, type Pair } from "./compare.ts";
import { compareLongLived, LONG_LIVED } from "./long-lived.ts";
import type { Harm } from "./recorded.ts";
import { readRecording, recordingFolders } from "./recording.ts";
import { MISSES, type Verdict } from "./verdicts.ts";

const USAGE = `Usage: npm run validate:requests -- FOLDER... [--all]

Each FOLDER is a recording (snapshot.json, truth.json, events.json and requests.csv), or has recordings below it.

  --all  print every pair of Service and incident, not only those that disagree`;

const EXIT_MISSED = 1;

/** Returns the exit code. */
export async function validateRequests(
  args: string[],
  output: Pick<Console, "log" | "error">,
): Promise<number> {
  const options = readOptions(args);
  if (options === undefined || options.help) {
    output[options === undefined ? "error" : "log"](USAGE);
    return options === undefined ? EXIT.badInput : EXIT.success;
  }
  try {
    const folders = options.paths.flatMap(recordingsIn);
    const checks = new Checks();
    const pairs: Pair[] = [];
    for (const folder of folders) {
      const recording = readRecording(folder);
      const own = [
        ...(await compareRecording(recording, checks)),
        ...(await compareLongLived(recording, checks)),
      ];
      for (const pair of own) if (options.all || isMiss(pair)) output.log(pairLine(pair));
      pairs.push(...own);
    }
    output.log(`${counted(folders.length, "recording")}; ${countsText(pairs)}`);
    return pairs.some(isMiss) ? EXIT_MISSED : EXIT.success;
  } catch (error) {
    if (!(error instanceof BadInput)) throw error;
    output.error(error.message);
    return EXIT.badInput;
  }
}

function readOptions(args: string[]) {
  try {
    const { values, positionals: paths } = parseArgs({
      args,
      allowPositionals: true,
      options: { all: { type: "boolean" }, help: { type: "boolean" } },
    });
    return values.help || paths.length > 0 ? { paths, ...values } : undefined;
  } catch {
    return undefined;
  }
}

function recordingsIn(path: string): string[] {
  const folders = recordingFolders(relative("", path) || ".");
  if (folders.length === 0)
    throw new BadInput([`${path}: expected a folder with recordings, found no truth.json`]);
  return folders;
}

function isMiss({ verdict }: Pair): boolean {
  return MISSES.some((miss) => miss === verdict);
}

function pairLine({ verdict, comparison, folder, service, recorded, claim }: Pair): string {
  const happened = recorded.failedRequests === 0 ? "no failure" : harmText(recorded);
  const said = claim ? `${harmText(claim)} (${claim.strength}, ${claim.finding.id})` : "no finding";
  return `${verdict}: ${folder}, ${service}, ${comparison}: recorded ${happened}; check has ${said}`;
}

function harmText({ downSeconds, degradedSeconds, failedFraction }: Harm): string {
  if (downSeconds === Infinity) return "down until repaired";
  const down = downSeconds > 0 ? `, down for ${downSeconds.toFixed(1)}s` : "";
  return `${Math.round(failedFraction * 100)}% failing for ${degradedSeconds.toFixed(1)}s${down}`;
}

function countsText(pairs: readonly Pair[]): string {
  const parts = [...Object.keys(COMPARISONS), LONG_LIVED].map((name) => {
    const own = pairs.filter(({ comparison }) => comparison === name);
    const count = (wanted: Verdict): number => own.filter(({ verdict }) => verdict === wanted).length;
    const misses = MISSES.map((miss) => `${count(miss)} ${miss}`).join(", ");
    return `${name}: ${counted(own.length, "pair")}, ${count("agrees")} agree, ${count("quiet")} need no finding, ${misses}`;
  });
  return parts.join("; ");
}
