/**
 * `npm run validate:drills -- [PATH...]` compares recovery steps with drills on real databases and a real etcd.
 *
 * The exit code is 0 if at least 95 % of the drills agree. Otherwise it is 1, or 2 for invalid arguments or files.
 */
import { EXIT } from "../../../src/app/cli/exit.ts";
import { tableLines } from "../../../src/base/text-table.ts";
import { compareEach } from "../recorded-scenarios.ts";
import { type Comparison, compare, passes } from "./compare.ts";
import { predict } from "./predict.ts";
import { readDrill } from "./recording.ts";

const RECORDINGS = "tools/recordings/drills";

const USAGE = `Usage: npm run validate:drills -- [PATH...]

Each PATH is a recording (NAME.json, beside its scenario NAME.yaml) or a folder of recordings.
The default is ${RECORDINGS}.`;

const HEADER = [
  "",
  "drill",
  "without writes, s",
  "predicted",
  "writes lost",
  "predicted",
  "refused",
  "predicted",
];

function main(args: string[]): number {
  if (args.some((arg) => arg.startsWith("-"))) {
    const isHelp = args.includes("--help");
    (isHelp ? console.log : console.error)(USAGE);
    return isHelp ? EXIT.success : EXIT.badInput;
  }
  const errors: string[] = [];
  const all = compareEach(args.length > 0 ? args : [RECORDINGS], errors, (recording, scenario) =>
    compare(readDrill(recording), predict(scenario)),
  );
  if (errors.length > 0) {
    console.error(errors.join("\n"));
    return EXIT.badInput;
  }
  console.log(tableLines({ header: HEADER, rows: all.map(rowOf), labelColumns: 2 }).join("\n"));
  console.log(`${all.filter(({ agrees }) => agrees).length} of ${all.length} agree`);
  return passes(all) ? EXIT.success : 1;
}

function rowOf({ drill, recorded, predicted, agrees }: Comparison): string[] {
  const both = [recorded, predicted];
  return [
    agrees ? "ok" : "differs",
    drill,
    ...both.map(({ writesStopped }) => writesStopped?.toFixed(1) ?? "unknown"),
    ...both.map(({ writesLost }) => writesLost?.toFixed(0) ?? "unknown"),
    ...both.map(({ refused }) => refused.join(", ")),
  ];
}

process.exitCode = main(process.argv.slice(2));
