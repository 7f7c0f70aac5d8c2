import { devNull } from "node:os";
import { join, relative } from "node:path";
import { fileURLToPath } from "node:url";
import { defineConfig } from "vitest/config";
import { BaseSequencer, type ProjectConfig, type TestSpecification } from "vitest/node";
import { v8FlagsFor } from "./src/app/cli/v8-flags.ts";
import { compiledModules } from "./test/compiled-modules.ts";

const TESTS = fileURLToPath(new URL("test", import.meta.url));

/** Tests that use the built package: the CLI, worker threads and the library. */
const BUILT = [
  "test/app/cli/**/*.test.ts",
  "test/experiments/runner/**/*.test.ts",
  "test/library/**/*.test.ts",
  "test/docs/manual.test.ts",
];

/** Tests that mock a module, for example to inject a bug, and therefore need their own copies of the modules. */
const MOCKING = ["test/raft/injected-bug-commit.test.ts", "test/app/upgraded-build.test.ts"];
const SLOW_MOCKING = [
  "test/capacity/refuted-counts.slow.test.ts",
  "test/raft/injected-bug-reads.slow.test.ts",
  "test/cluster/autoscaling/elasticity-differential.slow.test.ts",
];
/** A mock takes effect only if vitest loads every module between the test and the mocked one. */
const ABOVE_SLOW_MOCKS = [
  /\/build\/src\/(?:capacity\/|assessment\/)/,
  /\/build\/src\/raft\//,
  /\/build\/src\/cluster\/(?:simulate\.js|cluster\.js|load\/)/,
];

/** `npm test` leaves these to `npm run test:slow`. CONTRIBUTING.md says which tests belong here. */
const SLOW = ["test/**/*.slow.test.ts"];

/** A short file that runs for minutes. Vitest starts the largest files first, so it would end alone on one core. */
const LONGEST = "test/docs/commands.slow.test.ts";

class LongestFirst extends BaseSequencer {
  override async sort(files: TestSpecification[]): Promise<TestSpecification[]> {
    const rank = ({ moduleId }: TestSpecification): number => (moduleId.endsWith(LONGEST) ? 0 : 1);
    return (await super.sort(files)).sort((a, b) => rank(a) - rank(b));
  }
}

/** Most objects of a short simulation die before 64 MiB are full. That halves the time of garbage collection. */
const YOUNG_GENERATION = ["--min-semi-space-size=64", "--max-semi-space-size=64"];

/**
 * A test process runs thousands of short simulations, and every core already has one. Together, these flags save about
 * 5 % of the CPU time.
 */
const MANY_SIMULATIONS = [
  // Each full collection discards compiled code that the next simulation needs again.
  "--initial-old-space-size=512",
  "--no-flush-bytecode",
  // V8 would allocate the objects of later simulations as long-lived, and deoptimise when it finds that they are not.
  "--no-allocation-site-pretenuring",
  "--single-threaded-gc",
];

const COMMON: ProjectConfig = {
  // Like a command, a test runs most code only briefly.
  execArgv: [...v8FlagsFor(process.versions.v8, ""), ...YOUNG_GENERATION, ...MANY_SIMULATIONS],
  // These limits catch a test that hangs. They leave room for a machine that is shared with other jobs.
  testTimeout: 180_000,
  hookTimeout: 180_000,
  setupFiles: ["test/record-time.ts", "test/property-seed.ts"],
  // No folder can be made there, so a test never reads the results of the user or of another test.
  env: { SEATRIAL_CACHE_DIR: devNull },
};

export default defineConfig(({ mode }) => {
  // The npm scripts use `--mode compiled`, which is faster. Without it, tests load the source, so that watch mode
  // works, stack traces name the TypeScript files, and most tests need no build.
  const compiled = mode === "compiled";
  const plugins = () => (compiled ? [compiledModules()] : []);
  const globalSetup = "test/build.ts";
  // Modules hold no state between tests. Loading them once per worker saves a third of the time.
  const sharingModules = (test: ProjectConfig) => ({
    plugins: plugins(),
    test: { ...COMMON, ...test, isolate: false },
  });
  const quick = { name: "quick", include: ["test/**/*.test.ts"], exclude: [...SLOW, ...MOCKING] };
  // Each project starts its own workers, so the quick tests are divided only if some of them need no build.
  const quickProjects = compiled
    ? [{ ...quick, globalSetup }]
    : [
        { ...quick, exclude: [...quick.exclude, ...BUILT] },
        { name: "built", include: BUILT, exclude: SLOW, globalSetup },
      ];
  return {
    test: {
      // Use every core. On two cores the default would leave one idle.
      maxWorkers: "100%",
      sequence: { sequencer: LongestFirst },
      // Only `--update` writes a snapshot. Otherwise a missing one would be written, and its test would pass.
      update: "none",
      resolveSnapshotPath: (path, extension) =>
        join(TESTS, "answers/wording", relative(TESTS, path) + extension),
      projects: [
        ...quickProjects.map(sharingModules),
        { test: { ...COMMON, name: "mocking", include: MOCKING } },
        sharingModules({ name: "answers", include: ["test/answers/*.answers.ts"], globalSetup }),
        sharingModules({ name: "slow", include: SLOW, exclude: SLOW_MOCKING, globalSetup }),
        {
          plugins: plugins(),
          test: {
            ...COMMON,
            name: "slow-mocking",
            include: SLOW_MOCKING,
            globalSetup,
            server: { deps: { inline: ABOVE_SLOW_MOCKS } },
          },
        },
      ],
    },
  };
});
