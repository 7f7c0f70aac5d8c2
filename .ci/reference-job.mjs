/**
 * `reference-job.mjs` repeats a fixed job until it is stopped, and prints the CPU seconds and the end (in Unix
 * time) of each repetition. The budgets of the tests are multiples of that CPU time. A shared machine changes its speed
 * from minute to minute, so the job is sampled for as long as the tests run.
 *
 * Like a simulation, the job allocates small objects, looks them up and sorts them. It uses no code of the project.
 * Changing it changes every budget. So does changing the pause: after 3 s instead of 10 s, the job takes a quarter less.
 */
import { setTimeout } from "node:timers/promises";

const PAUSE_MS = 10_000;

// The first repetition includes the compiler's work.
job();
for (;;) {
  const start = process.cpuUsage();
  job();
  const { user, system } = process.cpuUsage(start);
  console.log(`${((user + system) / 1e6).toFixed(3)}\t${(Date.now() / 1000).toFixed(2)}`);
  await setTimeout(PAUSE_MS);
}

function job() {
  let state = 1;
  for (let round = 0; round < 40; round++) {
    const byName = new Map();
    for (let index = 0; index < 3000; index++) {
      state = (state * 48_271) % 2_147_483_647;
      byName.set(`pod-${state % 2000}`, { index, time: state, labels: [round, index] });
    }
    const sorted = [...byName.values()].sort((a, b) => a.time - b.time);
    state += JSON.parse(JSON.stringify(sorted))[0].index;
  }
}
