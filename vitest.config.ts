import { devNull } from "node:os";
import { join, relative } from "node:path";
import { fileURLToPath } from "node:url";
import { defineConfig } from "vitest/config";
import { BaseSequencer, type ProjectConfig, type TestSpecification } from "vitest/node";
import { v8FlagsFor } from "./src/app/cli/v8-flags.ts";

/** Vite writes paths with slashes, also on Windows. */
const ROOT = fileURLToPath(new URL(".", import.meta.url)).replaceAll("\\", "/");
const TESTS = join(ROOT, "test");

/**
 * Node.js loads these modules by itself, and strips their types. Vitest would otherwise turn every use of an imported
 * name into a property access, which slows down the simulation. The pages have JSX and CSS, which Node.js cannot load.
 */
const SOURCE = new RegExp(
  `^${RegExp.escape(ROOT)}(?!src/report/ui/|src/app/web/)(?:src|tools|bench)/.*\\.ts$`,
);

/** Tests that mock a module, for example to inject a bug, and therefore need their own copies of the modules. */
const MOCKING = ["test/raft/injected-bug-commit.test.ts", "test/app/upgraded-build.test.ts"];
const SLOW_MOCKING = [
  "test/capacity/refuted-counts.slow.test.ts",
  "test/raft/injected-bug-reads.slow.test.ts",
  "test/cluster/autoscaling/elasticity-differential.slow.test.ts",
];
/** A mock takes effect only if vitest loads every module between the test and the mocked one. */
const ABOVE_SLOW_MOCKS = [
  /\/src\/(?:capacity\/|assessment\/)/,
  /\/src\/raft\//,
  /\/src\/cluster\/(?:simulate\.ts|cluster\.ts|load\/)/,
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

/** Modules hold no state between tests. Loading them once per worker saves a third of the time. */
const SHARING_MODULES: ProjectConfig = {
  ...COMMON,
  globalSetup: "test/build.ts",
  isolate: false,
  server: { deps: { external: [SOURCE] } },
};

export default defineConfig({
  test: {
    // Use every core. On two cores the default would leave one idle.
    maxWorkers: "100%",
    sequence: { sequencer: LongestFirst },
    // A shared server remembers that a module is external, also for the projects that must mock its imports.
    sharedViteServer: false,
    // Watch mode does not know which tests import a module that Node.js has loaded.
    forceRerunTriggers: [`${ROOT}{src,tools}/**`],
    // Only `--update` writes a snapshot. Otherwise a missing one would be written, and its test would pass.
    update: "none",
    resolveSnapshotPath: (path, extension) =>
      join(TESTS, "answers/wording", relative(TESTS, path) + extension),
    projects: [
      {
        test: {
          ...SHARING_MODULES,
          name: "quick",
          include: ["test/**/*.test.ts"],
          exclude: [...SLOW, ...MOCKING],
        },
      },
      { test: { ...COMMON, name: "mocking", include: MOCKING } },
      { test: { ...SHARING_MODULES, name: "answers", include: ["test/answers/*.answers.ts"] } },
      { test: { ...SHARING_MODULES, name: "slow", include: SLOW, exclude: SLOW_MOCKING } },
      {
        test: {
          ...SHARING_MODULES,
          name: "slow-mocking",
          include: SLOW_MOCKING,
          isolate: true,
          server: { deps: { external: [SOURCE], inline: ABOVE_SLOW_MOCKS } },
        },
      },
    ],
  },
});
