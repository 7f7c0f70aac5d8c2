import { spawn } from "node:child_process";

/** Each part uses every core, except while it starts and ends. A second part fills those gaps. */
const LANES = 2;

/**
 * Runs every part with `program`, also after a failure, and returns whether all have passed. It prints the output of a
 * part as soon as that has failed, and a summary at the end.
 */
export async function runParts(program, parts, print) {
  const startMs = performance.now();
  const waiting = Object.entries(parts);
  const failed = new Set();
  const lane = async () => {
    while (waiting.length > 0) {
      const [name, part] = waiting.shift();
      print(`verify: started ${name}`);
      const { passed, output } = await run(program, part);
      if (!passed) failed.add(name);
      print(passed ? `verify: passed ${name}` : `${output}\nverify: FAILED ${name}`);
    }
  };
  await Promise.all(Array.from({ length: LANES }, lane));
  const names = Object.keys(parts);
  const seconds = Math.round((performance.now() - startMs) / 1000);
  print("");
  for (const name of names) print(`${failed.has(name) ? "FAILED" : "passed"}  ${name}`);
  print(
    `${names.length - failed.size} passed, ${failed.size} failed, in ${Math.floor(seconds / 60)}m ${seconds % 60}s`,
  );
  return failed.size === 0;
}

function run(program, { args, env }) {
  return new Promise((resolve) => {
    const child = spawn(program, args, {
      stdio: ["ignore", "pipe", "pipe"],
      env: { ...process.env, ...env },
    });
    const chunks = [];
    for (const stream of [child.stdout, child.stderr]) stream.on("data", (chunk) => chunks.push(chunk));
    child.on("error", (error) => resolve({ passed: false, output: error.message }));
    child.on("close", (code) => resolve({ passed: code === 0, output: Buffer.concat(chunks).toString() }));
  });
}
