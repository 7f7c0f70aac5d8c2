/**
 * The commands that start worker threads. Each worker loads and compiles the simulator again, which takes longer
 * than the few runs of a test, so the tests pass `--workers=0` unless they are about workers.
 * determinism.slow.test.ts checks that the number of workers changes no result.
 */
export const WORKER_COMMANDS: readonly string[] = [
  "run",
  "compare",
  "etcd",
  "worst",
  "plan",
  "check",
  "init",
];
