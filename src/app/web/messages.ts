/** The messages between the web page and the Web Worker that runs the simulator. They contain plain data only. */

import type { Assumption } from "../../base/assumption.ts";
import type { RepeatedTrials } from "../../check/types.ts";
import type { TextFile } from "../../kube/read/texts.ts";
import type { DifferenceData } from "../../report/data/chart-types.ts";
import type { CheckReport } from "../../report/data/check.ts";
import type { ReportData } from "../../report/data/report.ts";
import type { ShownRun } from "../../report/data/run-screen.ts";
import type { Lane, RunId, TimelineData } from "../../report/data/timeline-types.ts";
import type { Changeable } from "./changeable.ts";
import type { Change } from "./changes.ts";
import type { DossierReply, DossierRequest } from "./dossier/messages.ts";
import type { FixesReply, FixesRequest, FoundFixes } from "./fixes/messages.ts";
import type { ServicesReply, ServicesRequest } from "./services/messages.ts";
import type { FormStep, Recipe, StudyReply, StudyRequest } from "./study/messages.ts";
import type { ValuesReply, ValuesRequest } from "./values/messages.ts";

/** A scenario, a study or a folder of layouts, with all the files that it refers to. */
export interface Folder {
  /** Identifies `files`, so that the engine can keep results. It is "" for the examples. */
  readonly id: string;
  /** What the command line would be given. */
  readonly path: string;
  /** The scenarios to compare as layouts, if they are not a whole folder. `path` is then the first of them, or their base. */
  readonly layouts?: readonly string[];
  readonly files: readonly TextFile[];
}

/** Stands for all of a scenario's policies in {@link RunChoice}. */
export const ALL_POLICIES = "*";

/** The path of the scenario that is generated from manifests. */
export const GENERATED_FILE = "scenario.yaml";

/** The file in which the assumptions of a check can be replaced. */
export const CHECK_SETTINGS_FILE = "seatrial.yaml";
/** The check also finds that file in a folder that was dropped. */
export const CHECK_SETTINGS_PATH = /^(?:[^/]+\/)?seatrial\.ya?ml$/;

/** The settings that the command line takes as options. Where one is empty, the file decides. */
export interface RunChoice {
  /** The first is the baseline. By default, only the scenario's first policy runs. */
  readonly policies: readonly string[];
  /** The simulated duration of a run, such as "30m". */
  readonly horizon: string;
  /** The number of replications. */
  readonly runs: string;
  /** The index of the only variant of a study to run. */
  readonly variant: string;
  /** Whether the standard failures replace the file's own. With null, they do in an outage study. */
  readonly eachFailure: boolean | null;
  /** What `--try-fixes` or `--margins` would search for. */
  readonly search: (typeof SEARCHES)[number] | null;
}

export const SEARCHES = ["fixes", "margins"] as const;

export interface RunRequest {
  readonly kind: "run";
  readonly folder: Folder;
  readonly changes: readonly Change[];
  readonly choice: RunChoice;
  /** The run to replay, or null for the worst one. */
  readonly replication: number | null;
  /** Whether that is the number which the run had before the last change. */
  readonly continuesRun: boolean;
  /** The scenario to compare with if there are no changes, such as the one without a fix. */
  readonly baseline: Folder | undefined;
}

/** One run of an experiment. `folder` has the changes applied. */
export interface RunReference extends RunId {
  readonly folder: Folder;
  readonly choice: RunChoice;
}

export type EngineRequest =
  | RunRequest
  /** Generates a scenario from manifests or tables, as `seatrial init` does. `sites` are its `--sites`. */
  | ({ readonly kind: "generate"; readonly files: readonly TextFile[] } & Omit<Recipe, "sources">)
  | { readonly kind: "readTables"; readonly files: readonly TextFile[] }
  | { readonly kind: "findTables"; readonly files: readonly TextFile[] }
  /** Reduces the tables from which a study was generated to the cells that it reads. */
  | { readonly kind: "reduceSources"; readonly files: readonly TextFile[]; readonly sites: readonly string[] }
  | { readonly kind: "check"; readonly files: readonly TextFile[] }
  | StudyRequest
  | ServicesRequest
  | ValuesRequest
  | FixesRequest
  | DossierRequest
  /** Asks why pods are Pending at the given time. */
  | { readonly kind: "explain"; readonly run: RunReference; readonly atSeconds: number }
  /** Asks how each component sees a node. */
  | { readonly kind: "nodeViews"; readonly run: RunReference; readonly node: string };

export interface Progress {
  readonly kind: "progress";
  readonly text: string;
  /** It is 0 while the amount of work is unknown. */
  readonly fraction: number;
  /** The findings of a check, with the fixes that are known so far. They are sent only when they change. */
  readonly findings?: CheckReport | undefined;
}

export interface Tables {
  readonly kind: "tables";
  /** The paths of the tables of services. */
  readonly tables: readonly string[];
  /** False if they were only found in a folder of manifests, which the user more likely wants to check. */
  readonly asksForStudy: boolean;
}

/** A workbook, or a table that is not in UTF-8. */
export interface TableReadings {
  readonly path: string;
  /** What the readings differ in. */
  readonly subject: "Sheet" | "Encoding";
  /** There is at least one. The first is shown until the user chooses another. */
  readonly readings: readonly TableReading[];
  readonly needsChoice: boolean;
}

export interface TableReading {
  readonly label: string;
  /** The table as CSV. */
  readonly text: string;
  readonly errors: readonly string[];
  readonly warnings: readonly string[];
}

export interface Generated {
  readonly kind: "generated";
  /** The scenario, and the manifests that it refers to. */
  readonly files: readonly TextFile[];
  readonly warnings: readonly string[];
}

export interface ReducedSources {
  readonly kind: "reducedSources";
  readonly files: readonly TextFile[];
}

export interface Checked {
  readonly kind: "checked";
  readonly report: CheckReport;
  readonly command: string;
  /** What the command writes: the scenarios of the findings' trials, and the patches. */
  readonly files: readonly TextFile[];
  /** The same trials with the fixes applied. */
  readonly fixed: RepeatedTrials;
}

export interface RunResult {
  readonly kind: "ran";
  readonly report: ReportData;
  /** The files that were read or changed, with the changes applied. */
  readonly folder: Folder;
  /** Its price sheets as they are saved, with only what is read. */
  readonly savedPrices: readonly TextFile[];
  /** Whether the standard failures ran instead of the file's own. */
  readonly isEachFailure: boolean;
  /** The command that gives the same results. */
  readonly command: string;
  readonly warnings: readonly string[];
  readonly assumptions: readonly Assumption[];
  /** The policies of a scenario that ran. */
  readonly policies: readonly string[];
  /** The hash of the first run of each of those policies, as in manifest.json. */
  readonly digests: readonly { readonly policy: string; readonly digest: string }[];
  /** The names of a study's variants. */
  readonly variants: readonly string[];
  /** Only a Scenario file can be changed by the page's controls. */
  readonly changeable: Changeable | undefined;
  /** The searches that the scenario allows. */
  readonly searches: readonly (typeof SEARCHES)[number][];
  readonly fixes: FoundFixes | undefined;
  /** It is set for a scenario under one policy. */
  readonly replay: Replay | undefined;
}

export interface Replay {
  readonly run: ShownRun;
  readonly timeline: TimelineData;
  /** All runs that could be replayed instead. */
  readonly runs: readonly (Pick<ShownRun, "label" | "failure"> & { readonly replication: number })[];
  readonly whatIf: WhatIf | undefined;
}

/** The names of the two sides of a what-if. */
export const BEFORE = "Before";
export const AFTER = "After";

/** The effect of the last change. */
export interface WhatIf {
  readonly difference: DifferenceData;
  /** The time at which the replayed run first differs from the one without the change. It is null if it never does. */
  readonly divergesAtSeconds: number | null;
}

export type EngineReply =
  | Progress
  | Tables
  | { readonly kind: "readings"; readonly tables: readonly TableReadings[] }
  | Generated
  | ReducedSources
  | Checked
  | StudyReply
  | ServicesReply
  | ValuesReply
  | FixesReply
  | DossierReply
  | RunResult
  /** `text` is what `seatrial explain` prints. */
  | { readonly kind: "explained"; readonly text: string }
  | { readonly kind: "lanes"; readonly lanes: readonly Lane[] }
  /** Errors in the files or the changes, one per line, and the files that they point into. */
  | { readonly kind: "invalid"; readonly errors: readonly ShownError[]; readonly files: readonly TextFile[] }
  /** A bug in Seatrial. */
  | { readonly kind: "internalError"; readonly error: string };

export interface EngineOptions {
  readonly workers: number;
  readonly onProgress: (text: string, fraction: number, findings?: CheckReport) => void;
}

/** An error as the page shows it, or a warning that came with errors. */
export interface ShownError {
  readonly text: string;
  /** The line that it is about, if any. */
  readonly position?: { readonly path: string; readonly line: number };
  /** The step of a study in which it can be corrected. */
  readonly step?: FormStep;
}
