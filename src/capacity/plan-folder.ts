/**
 * The results folder of a plan. Its name and its files become known step by step: a snapshot is converted into it before
 * the scenario is compiled, and the search writes to it before the result is known.
 */

import { resultsFolder } from "../experiments/input/open-scenario.js";
import { makeFolder, ResultsFolder } from "../experiments/results/results-folder.js";
import { unlessSystemError } from "../experiments/results/system-errors.js";
import { COUNTER_EXAMPLE } from "../experiments/results/unrecorded-results.js";
import { fileSource } from "../kube/read/files.js";
import { REDUCED_NOTICE } from "../kube/read/reduce/reduce.js";
import type { TextFile } from "../kube/read/texts.js";
import { MANIFESTS_FOLDER } from "../scenario/init/snapshot.js";
import type { PlanOptions } from "./plan-options.js";

export const PLAN_FILES = {
  json: "plan.json",
  report: "report.html",
  months: "plan.csv",
  usage: "usage.csv",
  orders: "orders.csv",
  planned: "planned.yaml",
  designs: "designs.csv",
  replay: "replay.html",
} as const;
/** The sub-folder for the scenario and the manifests that are made from a running cluster. */
export const CONVERTED_FOLDER = "snapshot";

export class PlanFolder {
  readonly #file: string;
  readonly #options: PlanOptions;
  readonly #isOfDesigns: boolean;
  #held: ResultsFolder | undefined;

  constructor(file: string, options: PlanOptions, isOfDesigns = false) {
    this.#isOfDesigns = isOfDesigns;
    this.#file = file;
    this.#options = options;
  }

  pathFor(name: string): string {
    return this.#held?.path ?? resultsFolder(this.#options, name, "-plan");
  }

  /** Creates and locks the folder on the first call. Throws `BadInput` if the plan's files may not be written. */
  claim(name: string, read: Iterable<string> = []): ResultsFolder {
    const path = this.pathFor(name);
    const { months, forecast, prices, usage = [], simulate } = this.#options;
    const existing = fileSource().list(path) ?? [];
    const claim = {
      files: [
        PLAN_FILES.json,
        PLAN_FILES.report,
        PLAN_FILES.planned,
        ...(this.#isOfDesigns ? [PLAN_FILES.designs, PLAN_FILES.replay] : []),
        ...(months === undefined && forecast === undefined ? [] : [PLAN_FILES.months, PLAN_FILES.orders]),
        ...(usage.length === 0 ? [] : [PLAN_FILES.usage]),
        // Which counter-examples the search writes is not known yet, so it claims every existing one.
        ...(simulate === false ? [] : existing.filter((file) => COUNTER_EXAMPLE.test(file))),
      ],
      inputs: [this.#file, forecast ?? [], prices ?? [], usage, [...read]].flat(),
    };
    makeFolder(path);
    if (this.#held === undefined) this.#held = new ResultsFolder(path, claim);
    else this.#held.claim(claim);
    return this.#held;
  }

  /** Replaces the converted cluster. Manifests of an earlier one are removed, because the whole sub-folder is read. */
  writeConverted(name: string, files: readonly TextFile[], read: Iterable<string> = []): void {
    const folder = this.claim(name, read);
    const texts = files.map(({ path, text }) => ({ path: `${CONVERTED_FOLDER}/${path}`, text }));
    folder.writeTexts(texts);
    const from = fileSource(folder.path);
    const manifests = `${CONVERTED_FOLDER}/${MANIFESTS_FOLDER}`;
    for (const file of (from.list(manifests) ?? []).map((one) => `${manifests}/${one}`)) {
      const isEarlier =
        !texts.some(({ path }) => path === file) && from.readFile(file)?.includes(REDUCED_NOTICE);
      if (isEarlier) folder.removeEarlier(file);
    }
  }

  /** The recommendation of an earlier plan must not pass for that of one which was stopped. */
  removePlanned(): void {
    unlessSystemError(() => this.#held?.removeEarlier(PLAN_FILES.planned));
  }

  release(): void {
    this.#held?.release();
  }
}
