/** Measures the command of `npm start`, alternately with the checkout that `--against` names. */
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { otherCheckout, timeCommand } from "./command.js";
import { interleaved, measurements } from "./report.js";

const ROUNDS = 3;
const SCENARIO = "scenarios/production-centre-lost/scenario.yaml";

const folder = mkdtempSync(join(tmpdir(), "seatrial-bench-"));
const start = (checkout: string) => (): number =>
  timeCommand(checkout, ["compare", join(checkout, SCENARIO), "--out", folder], folder).cpuUs;
const other = otherCheckout();
const medianUs = await interleaved(ROUNDS, {
  this: start("."),
  ...(other !== undefined && { other: start(other) }),
});
rmSync(folder, { recursive: true });
measurements.push({
  bench: "start",
  of: { clock: "whole run" },
  medianUs,
  rounds: ROUNDS,
  counters: {},
  agrees: true,
});
for (const [name, cpuUs] of Object.entries(medianUs))
  console.log(`${name} checkout: ${(cpuUs / 1e6).toFixed(1)} s of CPU`);
