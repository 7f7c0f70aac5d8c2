/** `npm run nightly [-- STEP...]` runs the named steps or groups, or all of them. SEATRIAL_SEED repeats the inputs of an earlier run. */
import { runSteps } from "./run-steps.mjs";
import { nightlySteps, stepsNamed } from "./steps.mjs";

const seed = process.env.SEATRIAL_SEED ?? String(Math.floor(Date.now() / 1000));
// Only the steps that name the seed get it. The others have fixed inputs.
delete process.env.SEATRIAL_SEED;
const steps = nightlySteps(seed);
const names = process.argv.length > 2 ? process.argv.slice(2) : Object.keys(steps);
const unknown = names.filter((name) => stepsNamed(steps, name).length === 0);
if (unknown.length > 0) {
  console.error(`nightly: ${unknown.join(", ")}: expected one of ${Object.keys(steps).join(", ")}`);
  process.exit(2);
}

const chosen = names.flatMap((name) => stepsNamed(steps, name));
const failed = runSteps("npm", Object.fromEntries(chosen.map((name) => [name, steps[name]])), console.log);
if (failed.length > 0) {
  console.log(`To repeat the failed steps: SEATRIAL_SEED=${seed} npm run nightly -- ${failed.join(" ")}`);
  process.exitCode = 1;
}
