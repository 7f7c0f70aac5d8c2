import { defineConfig } from "vitest/config";

/** Tests that use the built package: the CLI, worker threads and the library. */
const BUILT = [
  "test/app/cli/**/*.test.ts",
  "test/analysis/runner/**/*.test.ts",
  "test/library/**/*.test.ts",
  "test/docs/manual.test.ts",
];

/** Tests that inject a bug by mocking a module, and therefore need their own copies of the modules. */
const INJECTED_BUG = ["test/raft/injected-bug-*.test.ts"];

/** Tests that take tens of seconds. `npm test` leaves them to `npm run test:slow`. */
const SLOW = ["test/**/*.slow.test.ts"];

export default defineConfig({
  test: {
    // These limits catch a test that hangs. They leave room for a machine that is shared with other jobs.
    testTimeout: 180_000,
    hookTimeout: 180_000,
    // Use every core. On two cores the default would leave one idle.
    maxWorkers: "100%",
    projects: [
      {
        extends: true,
        // Modules hold no state between tests. Loading them once per worker saves a third of the time.
        test: {
          name: "source",
          include: ["test/**/*.test.ts"],
          exclude: [...SLOW, ...BUILT, ...INJECTED_BUG],
          isolate: false,
        },
      },
      { extends: true, test: { name: "injected-bug", include: INJECTED_BUG } },
      {
        extends: true,
        test: { name: "built", include: BUILT, exclude: SLOW, globalSetup: "test/build.ts", isolate: false },
      },
      { extends: true, test: { name: "slow", include: SLOW, globalSetup: "test/build.ts" } },
    ],
  },
});
