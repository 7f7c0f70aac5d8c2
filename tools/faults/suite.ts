/** Runs the test files of `npm run verify` in the working directory. Vitest starts once, and each run gets a new process. */
import { existsSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { relative, resolve } from "node:path";
import { pathToFileURL } from "node:url";
import { sum } from "d3-array";
import { createVitest, parseCLI, type TestModule, type TestSpecification, type Vitest } from "vitest/node";
import { present } from "../../src/base/assert.ts";
import type { Failure, Run, TestFile } from "./search.ts";
import type { Switches } from "./switches.ts";

/** A test that needs more CPU time than this, plus a multiple of the longest usual duration, is taken to be endless. */
const LIMIT = { seconds: 15, factor: 3 };

export class Suite {
  readonly #vitest: Vitest;
  readonly #specifications: ReadonlyMap<string, TestSpecification>;

  /** `filters` select test files, as on Vitest's command line. */
  static async open(filters: readonly string[]): Promise<Suite> {
    const { options } = parseCLI("vitest run");
    const vitest = await createVitest("test", { ...options, watch: false, cache: false, reporters: [{}] });
    const NODE_OPTIONS = `--import=${pathToFileURL("tools/faults/switches.ts")}`;
    for (const { config } of vitest.projects) {
      config.maxWorkers = 1;
      config.setupFiles.push(resolve("tools/faults/before-each-file.ts"));
      config.env = { ...config.env, NODE_OPTIONS, SEATRIAL_ONE_SEED: "1" };
    }
    await vitest.standalone();
    return new Suite(vitest, (await vitest.globTestSpecifications([...filters])).filter(isVerified));
  }

  private constructor(vitest: Vitest, specifications: readonly TestSpecification[]) {
    this.#vitest = vitest;
    this.#specifications = new Map(specifications.map((one) => [relative(".", one.moduleId), one]));
  }

  /** Runs every file with all faults off. Returns those that pass, with the faults that would affect each. */
  async record(onFailure: (failure: Failure) => void): Promise<TestFile[]> {
    const log = resolve("build/affected.log");
    writeFileSync(log, "");
    const { modules } = await this.#execute([...this.#specifications.values()], { on: [], log });
    const lines = readFileSync(log, "utf8").split("\n");
    return [...this.#specifications].flatMap(([path, { moduleId }], index) => {
      const { collectDuration = 0, duration = 0 } = modules[index]?.diagnostic() ?? {};
      const ids = lines
        .filter((line) => line.endsWith(` ${moduleId}`))
        .map((line) => Number.parseInt(line, 10));
      const seconds = (collectDuration + duration) / 1000;
      const tests = [...(modules[index]?.children.allTests() ?? [])].map(
        (test) => (test.diagnostic()?.duration ?? 0) / 1000,
      );
      const stepSecondsMax = seconds - sum(tests) + Math.max(0, ...tests);
      const file = { path, seconds, stepSecondsMax, affectedBy: new Set(ids) };
      const [failure] = failuresIn(file, modules[index]);
      if (failure !== undefined) onFailure(failure);
      return failure === undefined ? file : [];
    });
  }

  readonly run: Run = async (targets, faults) => {
    if (targets.length === 0) return [];
    const limit = {
      cpuSeconds: LIMIT.seconds + LIMIT.factor * Math.max(...targets.map(({ file }) => file.stepSecondsMax)),
      file: resolve("build/timed-out"),
    };
    rmSync(limit.file, { force: true });
    const byFile = [...Map.groupBy(targets, ({ file }) => file)];
    const specifications = byFile.map(([{ path }, own]) => {
      const { project, moduleId } = present(
        this.#specifications.get(path),
        "a test file is part of the suite",
      );
      const testIds = own.flatMap(({ testId }) => testId ?? []);
      return project.createSpecification(moduleId, testIds.length === own.length ? { testIds } : {});
    });
    const { modules, hasErrors } = await this.#execute(specifications, {
      on: faults.map(({ id }) => id),
      limit,
    });
    const failures = byFile.flatMap(([file], index) => failuresIn(file, modules[index]));
    if (existsSync(limit.file)) return failures.map((failure) => ({ ...failure, reason: "(timed out)" }));
    // An unhandled error also fails `npm test`, and any of the files can have caused it.
    const isUnexplained = hasErrors && failures.length === 0;
    return isUnexplained
      ? byFile.map(([file]) => ({ file, reason: "(an error outside the tests)" }))
      : failures;
  };

  close(): Promise<void> {
    return this.#vitest.close();
  }

  /** Returns the result of each specification. */
  async #execute(specifications: TestSpecification[], switches: Switches) {
    process.env.PLANTED_FAULTS = JSON.stringify(switches);
    // A file that does not start must not keep the result of an earlier run.
    this.#vitest.state.filesMap.clear();
    const { testModules, unhandledErrors } = await this.#vitest.runTestSpecifications(specifications);
    if (testModules.length === 0) throw new AggregateError(unhandledErrors, "Vitest started no test file");
    const byId = new Map(testModules.map((module) => [module.moduleId, module]));
    return {
      modules: specifications.map(({ moduleId }) => byId.get(moduleId)),
      hasErrors: unhandledErrors.length > 0,
    };
  }
}

function isVerified({ project, moduleId }: TestSpecification): boolean {
  return !project.name.startsWith("slow") || relative(".", moduleId).startsWith("test/laws/");
}

function failuresIn(file: TestFile, module: TestModule | undefined): Failure[] {
  const state = module?.state();
  if (state === "passed" || state === "skipped") return [];
  if (module === undefined || state !== "failed") return [{ file, reason: "(the process died)" }];
  const tests = [...module.children.allTests("failed")].map(({ id, name }) => ({
    file,
    testId: id,
    reason: name,
  }));
  return tests.length > 0
    ? tests
    : [{ file, reason: `(${module.errors()[0]?.message.split("\n")[0] ?? "a hook failed"})` }];
}
