import { spawnSync } from "node:child_process";

/** Runs every step with `program`, also after a failure, prints a summary and returns the names of those that failed. */
export function runSteps(program, steps, print) {
  const results = Object.entries(steps).map(([name, { args, env }]) => {
    print(`nightly: ${name}`);
    const startMs = performance.now();
    const { status } = spawnSync(program, args, { stdio: "inherit", env: { ...process.env, ...env } });
    return { name, passed: status === 0, seconds: Math.round((performance.now() - startMs) / 1000) };
  });
  for (const { name, passed, seconds } of results)
    print(`${passed ? "passed" : "FAILED"}  ${name} (${seconds}s)`);
  const failed = results.filter(({ passed }) => !passed).map(({ name }) => name);
  print(`${results.length - failed.length} passed, ${failed.length} failed`);
  return failed;
}
