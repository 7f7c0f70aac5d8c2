/** Runs the test files of `npm test` in the working directory. Vitest starts once, and each run gets a new process. */
import { existsSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { relative, resolve } from "node:path";
import { pathToFileURL } from "node:url";
import { createVitest, parseCLI, type TestModule, type TestSpecification, type Vitest } from "vitest/node";
import type { Run, TestFile } from "./search.js";
import type { Switches } from "./switches.js";

/** A run that needs more CPU time than this, plus a multiple of its usual duration, is taken to be endless. */
const LIMIT = { seconds: 10, factor: 3 };

interface Outcome {
  /** The duration in seconds of each file that passed. */
  readonly passed: ReadonlyMap<string, number>;
  readonly failure?: { readonly path: string; readonly reason: string };
}

export class Suite {
  readonly #vitest: Vitest;
  readonly #specifications: ReadonlyMap<string, TestSpecification>;
  /** The files of the current run that have begun, in order, each with its result once it has ended. */
  readonly #begun: Map<string, TestModule | undefined>;

  /** `filters` select test files, as on Vitest's command line. */
  static async open(filters: readonly string[]): Promise<Suite> {
    const { options } = parseCLI(JSON.parse(readFileSync("package.json", "utf8")).scripts.test);
    const begun = new Map<string, TestModule | undefined>();
    const reporter = {
      onTestModuleQueued: ({ moduleId }: TestModule) => void begun.set(relative(".", moduleId), undefined),
      onTestModuleEnd(module: TestModule): void {
        const path = relative(".", module.moduleId);
        if (begun.has(path)) begun.set(path, module);
      },
    };
    const vitest = await createVitest("test", {
      ...options,
      watch: false,
      cache: false,
      reporters: [reporter],
    });
    for (const { config } of vitest.projects) {
      Object.assign(config, { bail: 1, maxWorkers: 1 });
      config.setupFiles.push(resolve("tools/faults/before-each-file.ts"));
      config.env = {
        ...config.env,
        NODE_OPTIONS: `--import=${pathToFileURL("build/tools/faults/switches.js")}`,
      };
    }
    await vitest.standalone();
    return new Suite(vitest, await vitest.globTestSpecifications([...filters]), begun);
  }

  private constructor(
    vitest: Vitest,
    specifications: readonly TestSpecification[],
    begun: Map<string, TestModule | undefined>,
  ) {
    this.#vitest = vitest;
    this.#specifications = new Map(specifications.map((one) => [relative(".", one.moduleId), one]));
    this.#begun = begun;
  }

  /** Runs every file with all faults off. Returns those that pass, with the faults that would affect each. */
  async record(onFailure: (path: string, reason: string) => void): Promise<TestFile[]> {
    const log = resolve("build/affected.log");
    writeFileSync(log, "");
    const waiting = new Set(this.#specifications.keys());
    const durations = new Map<string, number>();
    while (waiting.size > 0) {
      const { passed, failure } = await this.#runOnce([...waiting], { on: [], log });
      for (const [path, seconds] of passed) {
        waiting.delete(path);
        durations.set(path, seconds);
      }
      if (failure === undefined) break;
      waiting.delete(failure.path);
      onFailure(failure.path, failure.reason);
    }
    const lines = readFileSync(log, "utf8").split("\n");
    return [...durations].map(([path, seconds]) => {
      const suffix = ` ${resolve(path)}`;
      const ids = lines.filter((line) => line.endsWith(suffix)).map((line) => Number.parseInt(line, 10));
      return { path, seconds, affectedBy: new Set(ids) };
    });
  }

  readonly run: Run = async (files, faults) => {
    const cpuSeconds = LIMIT.seconds + LIMIT.factor * files.reduce((sum, { seconds }) => sum + seconds, 0);
    const limit = { cpuSeconds, file: resolve("build/timed-out") };
    rmSync(limit.file, { force: true });
    const paths = files.map(({ path }) => path);
    const { passed, failure } = await this.#runOnce(paths, { on: faults.map(({ id }) => id), limit });
    const file = files.find(({ path }) => path === failure?.path);
    const reason = existsSync(limit.file) ? "(timed out)" : (failure?.reason ?? "");
    return {
      passed: files.filter(({ path }) => passed.has(path)),
      ...(file && { failure: { file, reason } }),
    };
  };

  close(): Promise<void> {
    return this.#vitest.close();
  }

  async #runOnce(paths: readonly string[], switches: Switches): Promise<Outcome> {
    process.env.PLANTED_FAULTS = JSON.stringify(switches);
    this.#begun.clear();
    const specifications = paths.flatMap((path) => this.#specifications.get(path) ?? []);
    const { unhandledErrors } = await this.#vitest.runTestSpecifications(specifications);
    if (this.#begun.size === 0) throw new AggregateError(unhandledErrors, "Vitest started no test file");
    const passed = new Map<string, number>();
    for (const [path, module] of this.#begun) {
      // An error outside the tests, or the death of the process, counts against the file that ran last.
      const hasCrashed = unhandledErrors.length > 0 && passed.size === this.#begun.size - 1;
      if (module === undefined || !module.ok() || hasCrashed)
        return { passed, failure: { path, reason: reasonOf(module) } };
      const { collectDuration, duration } = module.diagnostic();
      passed.set(path, (collectDuration + duration) / 1000);
    }
    return { passed };
  }
}

function reasonOf(module: TestModule | undefined): string {
  const [test] = module?.children.allTests("failed") ?? [];
  return test?.name ?? `(${module?.errors()[0]?.message.split("\n")[0] ?? "an error outside the tests"})`;
}
