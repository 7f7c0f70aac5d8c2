import { defineConfig } from "vitest/config";

/** Tests that start the built package: the command line, worker threads, the library by its name. */
const BUILT = [
  "test/app/web/page.test.ts",
  "test/app/cli/**/*.test.ts",
  "test/analysis/runner/**/*.test.ts",
  "test/library/**/*.test.ts",
  "test/readme.test.ts",
  "test/tools/fuzz/main.test.ts",
  "test/report/page.test.ts",
];

/** Tests that put a planted bug in the place of a module, and so need the modules for themselves. */
const PLANTED = ["test/raft/planted*.test.ts"];

/** Tests that take tens of seconds. `npm test` leaves them to `npm run test:slow`. */
const SLOW = ["test/**/*.slow.test.ts"];

export default defineConfig({
  test: {
    testTimeout: 60_000,
    hookTimeout: 60_000,
    // Two test files at a time even on two cores, where the default would leave one idle.
    maxWorkers: "100%",
    projects: [
      {
        extends: true,
        // Modules keep nothing between tests: loading them once for each worker takes a third off the time.
        test: {
          name: "source",
          include: ["test/**/*.test.ts"],
          exclude: [...SLOW, ...BUILT, ...PLANTED],
          isolate: false,
        },
      },
      { extends: true, test: { name: "planted", include: PLANTED } },
      {
        extends: true,
        test: { name: "built", include: BUILT, exclude: SLOW, globalSetup: "test/build.ts", isolate: false },
      },
      { extends: true, test: { name: "slow", include: SLOW, globalSetup: "test/build.ts" } },
    ],
  },
});
