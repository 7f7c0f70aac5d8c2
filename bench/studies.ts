/**
 * Measures five whole commands, alternately with the checkout that `--against` names. Both get the same input files and
 * the same Node.js. `small` runs one round instead of three.
 */
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { commandIn, measureAgainst } from "./against.ts";
import { manifestsWith } from "./check-input.ts";
import { NODE_FAILURES, quietCluster } from "./quiet-cluster.ts";

const BANK = ["run", "bench/bank.yaml", "--each-failure", "--replications", "1"];

const folder = mkdtempSync(join(tmpdir(), "seatrial-bench-"));
try {
  const commands = {
    "bank --each-failure": BANK,
    "bank --try-fixes": [...BANK, "--try-fixes"],
    "a quiet month": ["run", writeMonth()],
    "check, 30 Services": ["check", write("services.yaml", manifestsWith(30))],
    "npm start": ["compare", "scenarios/production-centre-lost/scenario.yaml"],
  };
  for (const [title, args] of Object.entries(commands))
    measureAgainst("studies", title, commandIn(folder, args));
} finally {
  rmSync(folder, { recursive: true });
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
