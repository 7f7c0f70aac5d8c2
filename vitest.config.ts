import { devNull } from "node:os";
import { defineConfig } from "vitest/config";
import { BaseSequencer, type TestSpecification } from "vitest/node";
import { compiledModules } from "./test/compiled-modules.js";

/** Tests that use the built package: the CLI, worker threads and the library. */
const BUILT = [
  "test/app/cli/**/*.test.ts",
  "test/experiments/runner/**/*.test.ts",
  "test/library/**/*.test.ts",
  "test/docs/manual.test.ts",
];

/** Tests that mock a module, for example to inject a bug, and therefore need their own copies of the modules. */
const MOCKING = [
  "test/raft/injected-bug-*.test.ts",
  "test/cluster/autoscaling/elasticity-differential.test.ts",
  "test/app/upgraded-build.test.ts",
];

/** Tests that take tens of seconds. `npm test` leaves them to `npm run test:slow`. */
const SLOW = ["test/**/*.slow.test.ts"];

/** A short file that runs for minutes. Vitest starts the largest files first, so it would end alone on one core. */
const LONGEST = "test/docs/commands.slow.test.ts";

class LongestFirst extends BaseSequencer {
  override async sort(files: TestSpecification[]): Promise<TestSpecification[]> {
    const rank = ({ moduleId }: TestSpecification): number => (moduleId.endsWith(LONGEST) ? 0 : 1);
    return (await super.sort(files)).sort((a, b) => rank(a) - rank(b));
  }
}

export default defineConfig(({ mode }) => {
  // The npm scripts use `--mode compiled`, which is faster. Without it, tests load the source, so that watch mode
  // works, stack traces name the TypeScript files, and most tests need no build.
  const compiled = mode === "compiled";
  const plugins = () => (compiled ? [compiledModules()] : []);
  const globalSetup = "test/build.ts";
  return {
    test: {
      // These limits catch a test that hangs. They leave room for a machine that is shared with other jobs.
      testTimeout: 180_000,
      hookTimeout: 180_000,
      // Use every core. On two cores the default would leave one idle.
      maxWorkers: "100%",
      // No folder can be made there, so a test never reads the results of the user or of another test.
      env: { SEATRIAL_CACHE_DIR: devNull },
      sequence: { sequencer: LongestFirst },
      projects: [
        {
          extends: true,
          plugins: plugins(),
          // Modules hold no state between tests. Loading them once per worker saves a third of the time.
          test: {
            name: "source",
            include: ["test/**/*.test.ts"],
            exclude: [...SLOW, ...BUILT, ...MOCKING],
            globalSetup: compiled ? globalSetup : [],
            isolate: false,
          },
        },
        { extends: true, test: { name: "mocking", include: MOCKING } },
        {
          extends: true,
          plugins: plugins(),
          test: { name: "built", include: BUILT, exclude: SLOW, globalSetup, isolate: false },
        },
        {
          extends: true,
          plugins: plugins(),
          test: { name: "slow", include: SLOW, globalSetup, isolate: false },
        },
      ],
    },
  };
});
