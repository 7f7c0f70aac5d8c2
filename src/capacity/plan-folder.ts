/**
 * The results folder of a plan. Its name and its files become known step by step: a snapshot is converted into it before
 * the scenario is compiled, and the search writes to it before the result is known. If the folder has complete results,
 * those writes wait until the plan ends, so that a plan which is stopped or killed changes none of them.
 */

import { join, resolve } from "node:path";
import { omissionOfPlan } from "../assessment/challenge/left-out.ts";
import { possibleWitnesses } from "../assessment/challenge/witness-names.ts";
import { present } from "../base/assert.ts";
import type { Model, ScenarioModel } from "../cluster/model/model.ts";
import { discardJournal } from "../experiments/execution/resume.ts";
import { BadInput } from "../experiments/input/bad-input.ts";
import { withUnwritten } from "../experiments/input/files.ts";
import { type OpenedScenario, resultsFolder } from "../experiments/input/open-scenario.ts";
import {
  holdsCompleteResults,
  leftResultsText,
  RESUME_HINT,
  STOPPED_FOLDER,
} from "../experiments/results/complete-results.ts";
import { makeFolder, ResultsFolder } from "../experiments/results/results-folder.ts";
import { COUNTER_EXAMPLE } from "../experiments/results/unrecorded-results.ts";
import type { FileSource, Renderings } from "../kube/read/file-source.ts";
import { fileSource } from "../kube/read/files.ts";
import { REDUCED_NOTICE } from "../kube/read/reduce/reduce.ts";
import type { TextFile } from "../kube/read/texts.ts";
import { MANIFESTS_FOLDER } from "../scenario/init/snapshot.ts";
import { pathBeside } from "../scenario/paths.ts";
import { LAYOUTS } from "../scenario/schema/layouts.ts";
import { PlanJournal, planHead } from "./plan-journal.ts";
import { isAborted, type PlanHooks, type PlanOptions, PlanStopped } from "./plan-options.ts";
import { PHASE_TEXTS, type PlanPhase } from "./plan-phases.ts";
import type { PlanRisks } from "./risks.ts";

export const PLAN_FILES = {
  json: "plan.json",
  report: "report.html",
  months: "plan.csv",
  usage: "usage.csv",
  orders: "orders.csv",
  tenants: "tenants.csv",
  planned: "planned.yaml",
  improved: "improved.yaml",
  designs: "designs.csv",
  trials: "trials.csv",
  alternatives: "alternatives.csv",
  replay: "replay.html",
} as const;
const DESIGN_FILES = (["designs", "trials", "alternatives", "replay", "improved"] as const).map(
  (file) => PLAN_FILES[file],
);
/** The scenarios of the designs that fail. There is at most one for each layout. */
export const FAILED_DESIGN_FILES = ["today", ...LAYOUTS].map(failedDesignFile);

export function failedDesignFile(layout: string): string {
  return `failed-${layout}.yaml`;
}

/** The sub-folder for the scenario and the manifests that are made from a running cluster. */
export const CONVERTED_FOLDER = "snapshot";

interface PlanCommand {
  readonly file: string;
  readonly options: PlanOptions;
  readonly execution: PlanHooks;
  readonly isOfDesigns?: boolean;
  /** What the command has rendered so far. */
  readonly renderings?: Renderings | undefined;
}

type FolderWrite = (folder: ResultsFolder) => void;

/** Holds the folder from its first claim until `plan` ends, which must call `complete` or `stop` unless it throws. */
export async function withPlanFolder<Plan>(
  command: PlanCommand,
  plan: (folder: PlanFolder) => Promise<Plan>,
): Promise<Plan> {
  const folder = new PlanFolder(command);
  try {
    return await plan(folder);
  } catch (error) {
    throw error instanceof PlanStopped ? folder.stop() : error;
  } finally {
    folder.release();
  }
}

export class PlanFolder {
  readonly #command: PlanCommand;
  /** The texts of the converted cluster, by their absolute paths. */
  readonly #converted = new Map<string, string>();
  /** Reads the user's files, and the converted cluster whether or not it has been written. */
  readonly from: FileSource;
  /** The risks of each candidate for `planned.yaml`, because the search and its answer ask about the same ones. */
  readonly challenged = new Map<string, PlanRisks>();
  readonly #waiting: FolderWrite[] = [];
  #held: ResultsFolder | undefined;
  #journal: Pick<PlanJournal<unknown>, "canResume" | "close"> | undefined;
  #hasCompleteResults = false;
  #hasPartialResults = false;
  #isComplete = false;
  #phase: PlanPhase;

  constructor(command: PlanCommand) {
    this.#command = command;
    this.from = withUnwritten(this.#converted, command.renderings);
    this.#phase = command.isOfDesigns ? "designs" : "search";
  }

  get path(): string {
    return this.#folder.path;
  }

  /** Whether the folder had complete results when the plan claimed it. */
  get hasCompleteResults(): boolean {
    return this.#hasCompleteResults;
  }

  /** Whether the plan reads manifests that it has made from a running cluster. */
  get hasConverted(): boolean {
    return this.#converted.size > 0;
  }

  /** The phase that is running, or in which the plan was interrupted. */
  get phase(): PlanPhase {
    return this.#phase;
  }

  /** An interrupted plan passes through its later phases without doing their work, so they do not count. */
  enter(phase: PlanPhase): void {
    if (!isAborted(this.#command.execution)) this.#phase = phase;
  }

  /** Claims files that a plan can do without. If one of them is the user's own, it says so and returns false. */
  mayWrite(files: readonly string[], what = "the changed plan"): boolean {
    try {
      this.#folder.claim({ files });
      return true;
    } catch (error) {
      if (!(error instanceof BadInput)) throw error;
      this.#command.execution.onWarning?.(`warning: ${what} is not written: ${error.message}`);
      return false;
    }
  }

  /** Like `from`, with one more file that is not written yet. */
  sourceWith(file: string, text: string): FileSource {
    return withUnwritten(new Map([...this.#converted, [resolve(file), text]]), this.from.renderings);
  }

  pathFor(name: string): string {
    return this.#held?.path ?? resultsFolder(this.#command.options, name, "-plan");
  }

  /** Creates and locks the folder on the first call. Throws `BadInput` if the plan's files may not be written. */
  claim(name: string, read: Iterable<string> = [], model?: Model): void {
    const path = this.pathFor(name);
    const { file, options, execution, isOfDesigns } = this.#command;
    const { months, forecast, usage = [], simulate } = options;
    const existing = fileSource().list(path) ?? [];
    const claim = {
      files: [
        PLAN_FILES.json,
        PLAN_FILES.report,
        PLAN_FILES.planned,
        ...(isOfDesigns ? [...DESIGN_FILES, ...FAILED_DESIGN_FILES] : []),
        ...(months === undefined && forecast === undefined ? [] : [PLAN_FILES.months, PLAN_FILES.orders]),
        ...(usage.length === 0 ? [] : [PLAN_FILES.usage]),
        // Which counter-examples the search writes is not known yet, so it claims every existing one.
        ...(simulate === false ? [] : existing.filter((file) => COUNTER_EXAMPLE.test(file))),
        ...(model && omissionOfPlan(options) === undefined ? possibleWitnesses(path, [model]) : []),
      ],
      inputs: [file, ...this.#userFiles(read)],
      onSetAside: execution.onSetAside ?? execution.onWarning,
    };
    makeFolder(path);
    if (this.#held === undefined) this.#held = new ResultsFolder(path, claim);
    else this.#held.claim(claim);
    // Only a complete plan has a planned.yaml, which still shows that if plan.json was moved or damaged.
    this.#hasCompleteResults = holdsCompleteResults(path) || existing.includes(PLAN_FILES.planned);
  }

  /** The journal depends on the user's files and not on their conversion, so it can be resumed in another folder. */
  openJournal<Result>(
    opened: OpenedScenario<PlanOptions>,
    scenario: Pick<ScenarioModel, "policies">,
  ): PlanJournal<Result> {
    const { options, execution, isOfDesigns = false } = this.#command;
    const { parsed } = opened;
    const file = this.#converted.has(resolve(parsed.file)) ? this.#command.file : parsed.file;
    const prices = options.prices === undefined && parsed.scenario.spec.topology?.prices;
    const read = new Set([
      file,
      ...this.#userFiles(opened.read),
      ...(prices ? [pathBeside(file, prices)] : []),
    ]);
    const head = planHead({ ...opened, parsed: { ...parsed, file }, read }, scenario, isOfDesigns);
    const use = { resume: options.resume === true, hasPolicyFile: scenario.policies[0]?.file !== undefined };
    const journal = new PlanJournal<Result>(this.path, head, use, execution);
    this.#journal = journal;
    return journal;
  }

  /** Writes results that are of use even if the plan is stopped. */
  writePartial(write: FolderWrite): void {
    this.#hasPartialResults = true;
    this.#writeOrWait(write);
  }

  /** The paths in the text start at this folder, so it is of no use in `stopped`. */
  writeCounterExample(file: TextFile): void {
    this.#writeOrWait((folder) => {
      if (folder === this.#held) folder.writeTexts([file]);
    });
  }

  writeConverted(name: string, files: readonly TextFile[], read: Iterable<string> = []): void {
    this.claim(name, read);
    const texts = files.map(({ path, text }) => ({ path: `${CONVERTED_FOLDER}/${path}`, text }));
    this.#folder.claim({ files: texts.map(({ path }) => path) });
    for (const { path, text } of texts) this.#converted.set(resolve(this.path, path), text);
    this.#writeOrWait((folder) => replaceConverted(folder, texts));
  }

  complete(save: FolderWrite): void {
    for (const write of [...this.#waiting, save]) write(this.#folder);
    this.#isComplete = true;
  }

  /** Writes the partial results, and returns their folder with a message for the user. */
  stop(save?: FolderWrite): PlanStopped {
    if (save !== undefined) this.writePartial(save);
    const isBeside = this.#hasCompleteResults && this.#hasPartialResults;
    if (isBeside)
      this.#folder.withSubFolder(STOPPED_FOLDER, [], (folder) => {
        for (const write of this.#waiting) write(folder);
      });
    const path = isBeside ? join(this.path, STOPPED_FOLDER) : this.path;
    const left = leftResultsText(
      this.#hasPartialResults ? path : undefined,
      this.#hasCompleteResults ? this.path : undefined,
    );
    const hint = this.#journal?.canResume ? `\n${RESUME_HINT}` : "";
    return new PlanStopped(path, `Stopped before finishing ${PHASE_TEXTS[this.#phase]}; ${left}.${hint}`);
  }

  release(): void {
    this.#journal?.close();
    if (this.#journal !== undefined && (this.#isComplete || !this.#journal.canResume))
      discardJournal(this.path, this.#command.execution.onWarning);
    this.#held?.release();
  }

  get #folder(): ResultsFolder {
    return present(this.#held, "the plan has claimed its folder");
  }

  #writeOrWait(write: FolderWrite): void {
    if (this.#hasCompleteResults) this.#waiting.push(write);
    else write(this.#folder);
  }

  #userFiles(read: Iterable<string>): string[] {
    const { forecast = [], prices = [], usage = [] } = this.#command.options;
    return [forecast, prices, usage, [...read].filter((path) => !this.#converted.has(resolve(path)))].flat();
  }
}

/** Manifests of an earlier cluster are removed, because the whole sub-folder is read. */
function replaceConverted(folder: ResultsFolder, texts: readonly TextFile[]): void {
  folder.writeTexts(texts);
  const from = fileSource(folder.path);
  const manifests = `${CONVERTED_FOLDER}/${MANIFESTS_FOLDER}`;
  for (const file of (from.list(manifests) ?? []).map((one) => `${manifests}/${one}`)) {
    const isEarlier =
      !texts.some(({ path }) => path === file) && from.readFile(file)?.includes(REDUCED_NOTICE);
    if (isEarlier) folder.removeEarlier(file);
  }
}
