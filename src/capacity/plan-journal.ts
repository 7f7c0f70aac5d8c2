/**
 * The journal of a plan. A resumed plan repeats its search, and takes the simulations that had finished from here. The search
 * is deterministic, so the number of a batch of runs identifies it as long as the files and options are the same.
 */
import { VERSION } from "../base/version.ts";
import type { ScenarioModel } from "../cluster/model/model.ts";
import type { ExperimentHead } from "../experiments/execution/kind.ts";
import { openJournal } from "../experiments/execution/resume.ts";
import type { OpenedScenario } from "../experiments/input/open-scenario.ts";
import { inputsOfScenario } from "../experiments/input/provenance.ts";
import type { FileJournal } from "../experiments/runner/journal.ts";
import { journalCollisions } from "../experiments/runner/journal-folder.ts";
import type { Journal } from "../experiments/runner/runner.ts";
import type { EndedRun } from "../experiments/runner/runs.ts";
import { flagOf, type PlanHooks, type PlanOptions, SEARCH_OPTIONS } from "./plan-options.ts";

export class PlanJournal<Result> implements Journal<Result> {
  readonly ended: readonly EndedRun<Result>[];
  readonly #file: FileJournal<Result> | undefined;
  readonly #byBatch: ReadonlyMap<number, readonly EndedRun<Result>[]>;
  readonly #isReusable: boolean;
  #batches = 0;
  #hasAdded = false;

  /** Throws `BadInput` if the journal to resume was written for other inputs. */
  constructor(
    folder: string,
    head: ExperimentHead,
    { resume, hasPolicyFile }: { readonly resume: boolean; readonly hasPolicyFile: boolean },
    { onWarning, onSetAside }: PlanHooks,
  ) {
    const [taken] = journalCollisions(folder);
    if (taken === undefined)
      this.#file = openJournal(folder, head, { resume, keepOnDisk: true, onWarning, onSetAside });
    else
      onWarning?.(
        `warning: this plan cannot be resumed if it stops, because its journal would replace ${taken}`,
      );
    // After a change that no hash shows, the search would take the runs of other node counts for its own.
    this.#isReusable = !hasPolicyFile && head.inputs.files.every(({ sha256 }) => sha256 !== null);
    const unknown = hasPolicyFile ? "what the policy file imports" : "the content of a pipe";
    if (resume && !this.#isReusable)
      onWarning?.(`warning: ${unknown} may have changed, so all runs are repeated`);
    this.ended = this.#isReusable ? (this.#file?.ended ?? []) : [];
    this.#byBatch = Map.groupBy(this.ended, ({ variant }) => variant);
  }

  get canResume(): boolean {
    return this.#isReusable && (this.#hasAdded || this.ended.length > 0);
  }

  /** A run that ended in an error is not stored, because it stops the plan, and would stop every resumed one. */
  add(run: EndedRun<Result>): EndedRun<Result> {
    if (run.status === "failed" || this.#file === undefined) return run;
    const stored = this.#file.add(run);
    this.#hasAdded ||= this.#file.isWritable;
    return stored;
  }

  /** Returns the journal of the next batch, which the runner sees as an experiment with one variant. */
  nextBatch(): Journal<Result> {
    const variant = this.#batches++;
    const ended = (this.#byBatch.get(variant) ?? []).map((run) => ({ ...run, variant: 0 }));
    const add = (run: EndedRun<Result>): EndedRun<Result> => {
      const stored = { ...this.add({ ...run, variant }), variant: 0 };
      ended.push(stored);
      return stored;
    };
    return { ended, add };
  }

  close(): void {
    this.#file?.close();
  }
}

/** These options name files, which are identified by their hashes. */
const FILE_OPTIONS: readonly string[] = ["forecast", "prices", "usage"];

export function planHead(
  opened: OpenedScenario<PlanOptions>,
  scenario: Pick<ScenarioModel, "policies">,
  layouts: boolean,
): ExperimentHead {
  const { options, parsed } = opened;
  const { files, overrides } = inputsOfScenario(opened, scenario, {});
  const own = [...SEARCH_OPTIONS, "encoding" as const]
    .filter((option) => options[option] !== undefined)
    .map((option) => [flagOf(option).slice(2), FILE_OPTIONS.includes(option) || options[option]]);
  const policy = scenario.policies[0]?.name;
  return {
    seatrial: VERSION,
    kind: layouts ? "Layouts" : "Scenario",
    name: parsed.scenario.metadata.name,
    inputs: {
      command: "seatrial plan",
      files,
      overrides: { ...overrides, ...Object.fromEntries(own), policy, ...(layouts && { layouts }) },
    },
  };
}
