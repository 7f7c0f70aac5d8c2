/** The views that the page can show, and what it keeps while the user goes from one to the next. */

import { present } from "../../../base/assert.ts";
import type { Finding } from "../../../base/check/result.ts";
import type { TextFile } from "../../../kube/read/texts.ts";
import { joinedScreen } from "../../../report/data/compare-timeline.ts";
import type { Playback } from "../../../report/playback/playback.ts";
import type {
  Checked,
  Folder,
  RunChoice,
  RunRequest,
  RunResult,
  ShownError,
  TableReadings,
} from "../messages.ts";
import { isOpening, requestKey } from "../opening.ts";
import type { FormStep, Override } from "../study/messages.ts";
import type { Address } from "./address.ts";
import { Engine, type OnProgress } from "./engine-client.ts";
import { type Example, type Theme, themesOf } from "./examples.ts";
import { Inputs, sitesKey } from "./inputs.ts";
import { type Ask, askerOf, failedView, viewOfFailure } from "./load-failure.ts";
import { generatedFrom, readInput } from "./load-study.ts";
import { loadExample, loadInput } from "./load-view.ts";
import { type Study, studyOf } from "./study.ts";
import type { Work } from "./work.ts";
import { withRecipeWritten, withValuesWritten } from "./write-study.ts";

/** Where the files of a view come from. */
export type Origin =
  | { readonly kind: "example"; readonly example: Example }
  | { readonly kind: "tables" }
  | { readonly kind: "experiments"; readonly paths: readonly string[] }
  | {
      readonly kind: "manifests";
      readonly findings: readonly Finding[];
      readonly trial?: OpenedFinding;
    };

/** The trial of a finding, which rests on the assumptions of its check. */
export interface OpenedFinding {
  readonly finding: Finding;
  /** False if there is no trial with the fix, as for a fix that only adds nodes. */
  readonly canCompare: boolean;
  readonly check: CheckView;
}

export interface ExperimentView {
  readonly kind: "experiment";
  readonly origin: Origin;
  readonly choice: RunChoice;
  readonly result: RunResult;
  /** The generated scenarios that have not run. They are saved with the study, whose comments name them. */
  readonly alternatives?: readonly TextFile[];
  /** What the study has read of its tables. That is saved with it, so that its services can be changed later. */
  readonly sources?: readonly TextFile[];
  /** The paths of all scenarios of a generated study. */
  readonly generated?: readonly string[];
  readonly warnings: readonly string[];
}

export interface CheckView {
  readonly kind: "check";
  readonly origin: Origin;
  readonly files: readonly TextFile[];
  readonly checked: Checked;
}

/** One of the three forms that precede the result of a study. */
export interface StepView {
  readonly kind: "step";
  readonly step: FormStep;
  /** The user's tables and manifests. */
  readonly files: readonly TextFile[];
  /** Only the step for the values has it. All changes are applied. */
  readonly folder?: Folder;
  /** Says where a fix or an edit has overridden the table. */
  readonly overrides: readonly Override[];
}

export interface FailedView {
  readonly kind: "failed";
  readonly title: string;
  readonly errors: readonly ShownError[];
  /** The files that the errors point into. */
  readonly files: readonly TextFile[];
  /** True if those are the files as the user opened them, and not a scenario with changes. */
  readonly isOfInput: boolean;
}

export type View = ExperimentView | CheckView | StepView | FailedView;

const FILES_ARE_GONE =
  "The page keeps no files, and an address has none. Drop the study that you have downloaded, or the same files, or start a study.";

export class Session {
  readonly themes: readonly Theme[];
  readonly inputs = new Inputs();
  /** Questions about the shown run have workers of their own, because a new request cancels the current one. */
  readonly inspectors: Readonly<Record<"explain" | "nodeViews", Engine>>;
  /** It keeps the latest results. Loading another view cancels its request. */
  readonly engine: Engine;
  /** It answers the forms, whose requests must cancel neither a load nor the results of `engine`. */
  readonly formEngine: Engine;
  /** It reads the files that the user opens, and writes those of a download, whatever the other two are doing. */
  readonly fileEngine: Engine;
  readonly #shipped: readonly TextFile[];
  readonly #opening: RunResult | undefined;
  /** Stopping a search ends the engine with its results, but returns to this one. */
  #last: { readonly key: string; readonly result: RunResult } | undefined;

  /**
   * `script` returns the text of the engine's script, `shipped` holds all files in scenarios/, and `opening` is the
   * result of the opening view if the build has computed it.
   */
  constructor(script: () => string, shipped: readonly TextFile[], opening: RunResult | undefined) {
    this.#opening = opening;
    this.engine = new Engine(script);
    this.formEngine = new Engine(script);
    this.fileEngine = new Engine(script);
    this.inspectors = { explain: new Engine(script), nodeViews: new Engine(script) };
    this.#shipped = shipped;
    this.themes = themesOf(shipped);
  }

  /** Returns the paths of the scenarios among the user's files, or among those of their outage study. */
  scenariosOf({ files, sites }: Address): readonly string[] {
    const input = this.inputs.get(files);
    return (sites.length === 0 ? input : input?.generated.get(sitesKey(sites)))?.scenarios ?? [];
  }

  studyOf(address: Address): Study | undefined {
    const input = this.inputs.get(address.files);
    return input && studyOf(input, address);
  }

  /** Cancels the load in progress, if there is one. The work has another address afterwards if its view needed what was typed. */
  async load(work: Work, onProgress: OnProgress): Promise<View> {
    this.stop();
    const ask = askerOf(this.engine, onProgress);
    const run = (request: RunRequest) => this.#run(request, ask);
    const input = this.inputs.get(work.address.files);
    try {
      if (work.address.files === "") {
        const examples = this.themes.flatMap((theme) => theme.examples);
        return await loadExample(examples, this.#shipped, { address: work.address, ask, run });
      }
      if (input === undefined) return failedView("Open your files again", [FILES_ARE_GONE]);
      await readInput(input, ask);
      await this.#write(work, ask);
      const { address } = work;
      const written = present(this.inputs.get(address.files), "the work has files");
      return await loadInput(written, { address, ask, run });
    } catch (error) {
      return viewOfFailure(error);
    }
  }

  /** A form needs the steps before it in the files, and the result needs all three. */
  async #write(work: Work, ask: Ask): Promise<void> {
    const step = this.studyOf(work.address)?.step;
    if (step !== "values" && step !== "result") return;
    const writer = { inputs: this.inputs, ask };
    const before = work.state;
    const state = await withRecipeWritten(before, writer);
    const written = step === "result" ? await withValuesWritten(state, writer) : state;
    if (work.state === before) work.amend(written);
  }

  /** Returns the diff that takes back the fixes of a result. Throws `LoadFailure`. */
  async takenBack(address: Address, view: ExperimentView): Promise<string> {
    const ask = askerOf(this.engine, () => {});
    const [input, recipe] = [this.inputs.get(address.files), this.studyOf(address)?.recipe];
    const generated = input && recipe && (await generatedFrom(input, recipe, ask)).files;
    const { path } = view.result.folder;
    return (await ask({ kind: "takeBack", path, files: filesOf(view), generated }, "takenBack")).diff;
  }

  stop(): void {
    this.engine.stop();
  }

  /** Returns the readings of the workbooks, and of the tables that are not in UTF-8. */
  async readTables(opened: readonly TextFile[]): Promise<readonly TableReadings[]> {
    const files = opened.filter(({ bytes }) => bytes !== undefined);
    if (files.length === 0) return [];
    const reply = await this.fileEngine.request({ kind: "readTables", files }, () => {});
    if (reply.kind !== "readings") throw new Error("error" in reply ? reply.error : reply.kind);
    return reply.tables;
  }

  async #run(request: RunRequest, ask: Ask): Promise<RunResult> {
    const key = requestKey(request);
    const last = this.#last?.key === key ? this.#last.result : undefined;
    const result = (isOpening(request) ? this.#opening : last) ?? (await ask(request, "ran"));
    this.#last = { key, result };
    return result;
  }
}

export function filesOf({ result, alternatives = [], sources = [] }: ExperimentView): TextFile[] {
  const read = result.folder.files.map(
    (file) => result.savedPrices.find(({ path }) => path === file.path) ?? file,
  );
  return [...read, ...alternatives, ...sources];
}

export function trialOf(view: View): OpenedFinding | undefined {
  return view.kind === "experiment" && view.origin.kind === "manifests" ? view.origin.trial : undefined;
}

/** The run on the map, if the view has one. */
export function shownPlayback(view: View): Playback | undefined {
  if (view.kind !== "experiment") return undefined;
  const { replay, report } = view.result;
  return (report.kind === "compare" ? joinedScreen(report)?.runs[0] : replay?.run)?.playback;
}
