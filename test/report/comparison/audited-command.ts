/** Runs a command on generated files, and gives a property test its screen and its CSV files. */
import { join } from "node:path";
import { RandomStreams } from "../../../src/engine/random.ts";
import { Workspace } from "../../app/cli/harness.ts";
import type { Finding } from "../../laws/law.ts";
import { type CsvRow, readCsv, ScreenAudit } from "./screen-audit.ts";

export type Picker = <Value>(...values: [Value, ...Value[]]) => Value;

/** Returns a function that picks one of its arguments. */
export function picker(seed: number): Picker {
  const random = new RandomStreams(`${seed}`).stream("comparison");
  return (...values) => values[random.below(values.length)] ?? values[0];
}

export async function auditedCommand(
  files: Readonly<Record<string, string>>,
  args: readonly string[],
  check: (audit: ScreenAudit, csv: (file: string) => CsvRow[]) => void,
): Promise<Finding> {
  const workspace = new Workspace();
  try {
    for (const [name, text] of Object.entries(files)) workspace.write(name, text);
    const { code, stdout, stderr } = await workspace.inFolder(...args, "--out", "out");
    if (code > 1) return { isDecided: false, violations: [stderr] };
    const audit = new ScreenAudit(stdout);
    check(audit, (file) => readCsv(join(workspace.folder, "out", file)));
    const violations = audit.violations();
    // The law's own message has no room for the screen.
    if (violations.length > 0) console.error(violations.join("\n"));
    return { isDecided: true, violations };
  } finally {
    workspace.remove();
  }
}
