/** The data of the report on a scenario's runs. */

import type { ScenarioResults } from "../../assessment/scenario-results.ts";
import type { CompactRun } from "../../base/metrics/replication.ts";
import { durationText } from "../../base/units/duration-text.ts";
import { countText } from "../../base/words.ts";
import type { Model } from "../../cluster/model/model.ts";
import { type FixListData, fixListOf } from "../fix-list.ts";
import type { SourcedInputs } from "../print/inputs.ts";
import { placeholdersOf } from "../print/placeholders.ts";
import { type Prediction, predictionOf } from "../print/prediction.ts";
import { measuredText } from "../recovery-text.ts";
import { witnessCommand } from "../risk-text.ts";
import { solutionParts } from "../solution-text.ts";
import { assumedSentences, stepTexts } from "../summary/closing-text.ts";
import type { Highlight } from "../summary/facts/fact.ts";
import { proseOf, tableRemarks, unstated } from "../summary/prose.ts";
import type { Summary } from "../summary/types.ts";
import { loadSentences } from "../survivor-text.ts";
import { uncoveredNotes } from "../uncovered-text.ts";
import { type Advice, adviceOf, type TriedChange, triedChanges } from "./advice.ts";
import type { AnyChart } from "./chart-types.ts";
import { ganttChart } from "./gantt.ts";
import { generatedNames } from "./generated-names.ts";
import { type RecoveryData, recoveryOf, recoveryTexts } from "./recovery.ts";
import type { Note, ReportBase, VerdictData } from "./report.ts";
import { riskNotes } from "./risks.ts";
import { type Brief, briefOf } from "./run-brief.ts";
import { type Cause, causesOf } from "./run-causes.ts";
import { type Course, coursesOf, courseTexts } from "./run-courses.ts";
import { type FailureResults, resultsByFailure } from "./run-failures.ts";
import { highlightsOf } from "./run-highlights.ts";
import { type RunScreenData, runScreenOf } from "./run-screen.ts";
import { decidingRuns, type ServiceTable, serviceTableOf } from "./service-table.ts";
import { userWaitChart } from "./user-waits.ts";
import { verdictOf } from "./verdict.ts";

export interface RunReport extends ReportBase {
  readonly kind: "run";
  /** The cause and the next step, as on the first screen of the terminal. */
  readonly explanation: readonly ExplanationPart[];
  readonly recovery: RecoveryData | null;
  readonly courses: readonly Course[];
  readonly risks: readonly Note[];
  readonly advice: Advice;
  /** It is set if a search for fixes has a solution. */
  readonly fixes?: FixListData;
  /** It is null if the scenario has neither objectives nor failures. The report then opens with the map. */
  readonly brief: Brief | null;
  /** The RTO of each Service and the RPO of each store, by kind of failure. It is null if nothing failed, or nothing has either. */
  readonly serviceTable: ServiceTable | null;
  readonly printed: Prediction;
  readonly screen: RunScreenData;
  readonly sections: RunSectionsData;
}

export interface ExplanationPart {
  readonly label: string;
  readonly text: string;
  /** Set if it refers to files beside the report, which the web page does not have. */
  readonly needsFolder?: boolean;
  /** Set if it sums up the fixes that were found, which the web page lists one by one. */
  readonly isSolution?: boolean;
}

/** What follows the first screen. */
export interface RunSectionsData {
  /** The policy that the sections describe, if there are several. Otherwise "". */
  readonly policy: string;
  readonly tried: readonly TriedChange[];
  /** The Gantt chart and the waits by user. */
  readonly jobCharts: readonly AnyChart[];
  /** These cover all failures, and name the one that each sentence is about. */
  readonly findings: readonly string[];
  /** One for each failure if they take turns, the worst first. Otherwise one for all runs. */
  readonly details: readonly RunDetails[];
  /** Warnings, including the parts of the input that are not modelled. */
  readonly warnings: readonly string[];
  readonly provenance: Provenance;
}

export interface RunDetails {
  readonly failure: string | undefined;
  /** What the panel beside the topology shows. */
  readonly highlights: readonly Highlight[];
  readonly causes: readonly Cause[];
}

export interface Provenance {
  readonly facts: readonly (readonly [label: string, value: string])[];
  /** They are run in the scenario's folder. */
  readonly commands: readonly { readonly label: string; readonly command: string }[];
  readonly files: readonly { readonly file: string; readonly sha256: string | null }[];
}

export interface RunReportInput {
  readonly input: ScenarioResults;
  readonly summary: Summary;
  readonly runs: readonly CompactRun[];
  /** The warnings about the input files. */
  readonly warnings: readonly string[];
  /** The number of the scenario's other policies, if only its first was simulated. */
  readonly skippedPolicies?: number;
  readonly hasTryFixes?: boolean;
  /** Set for one policy of a comparison, whose report has no room for the run behind each cell of the table. */
  readonly isCompared?: boolean;
  readonly files: Provenance["files"];
  readonly hash: string | undefined;
  readonly model: Model;
  readonly sourcedInputs: SourcedInputs | undefined;
  /** Returns the command that repeats one replication, or by default all of them. */
  readonly command: (replication?: number) => string;
  /** The hourly price of one node, by the name of its pool. */
  readonly prices?: Readonly<Record<string, number>> | undefined;
  /** All nodes, in the cluster's order. Without them, there is no Gantt chart. */
  readonly nodes?: readonly { readonly name: string; readonly cpuCores: number }[] | undefined;
}

export function runReportOf(parts: RunReportInput): RunReport {
  const { input, summary, runs, warnings } = parts;
  const byFailure = resultsByFailure(input, summary);
  const recovery = recoveryOf(
    { ...input, policies: [summary.policy] },
    [
      ...uncoveredNotes(summary.recovery, summary.terms),
      ...loadSentences(summary),
      ...tableRemarks(summary),
    ].filter(Boolean),
  );
  const { paragraphs, items } = proseOf({ ...summary, assumptions: [] });
  const { sentences, reasons, notes } = summary.opening;
  const caveats = [
    ...(summary.unchallenged === undefined ? [] : [summary.unchallenged]),
    ...assumedSentences(summary, 0),
  ];
  const explanation = explanationParts(summary, parts.hasTryFixes === true);
  const { incident, findings } = unstated(summary);
  const courses = coursesOf(summary.recovery?.failures ?? []);
  const serviceTable = serviceTableOf(input, summary, parts.model);
  const runWarnings = [...new Set(runs.flatMap((run) => run.warnings))];
  const placeholderValues = parts.sourcedInputs?.placeholderValues ?? [];
  const placeholders = placeholdersOf(summary, byFailure, placeholderValues);
  const brief = briefOf(summary, byFailure, serviceTable, runWarnings, placeholders, placeholderValues);
  return {
    kind: "run",
    name: input.name,
    displayNames: generatedNames(parts.model),
    verdict: { ...runVerdict(parts), detail: [...sentences.slice(1), ...caveats].join(" ") },
    explanation,
    text: [
      ...summary.verdict.sentences.slice(sentences.length),
      ...explanation.map(({ label, text }) => `${label}: ${text}`),
      ...recoveryTexts(recovery),
      ...courses.slice(0, 1).flatMap(courseTexts),
      ...paragraphs.slice(1),
      ...items,
      ...summary.objectives.map(({ text }) => `Objective ${text}`),
    ],
    recovery,
    courses,
    risks: riskNotes(summary, parts.hasTryFixes),
    ...(summary.improvements?.solution && { fixes: fixListOf(summary.improvements) }),
    advice: adviceOf(summary, byFailure, parts.hasTryFixes === true),
    brief,
    serviceTable,
    printed: predictionOf(parts, byFailure, brief?.course?.failure, placeholders),
    screen: runScreenOf(
      parts,
      byFailure,
      serviceTable && !parts.isCompared ? decidingRuns(serviceTable) : [],
    ),
    sections: {
      policy: input.policies.length > 1 ? summary.policy : "",
      findings: [[...reasons, ...notes].join(" "), incident, ...findings].filter((text) => text !== ""),
      tried: summary.improvements ? triedChanges(summary.improvements) : [],
      jobCharts: [...ganttChart(parts), ...userWaitChart(input)],
      details: byFailure.map(detailsOf),
      warnings: [...new Set([...warnings, ...runWarnings])],
      provenance: provenanceOf(parts, byFailure[0]?.summary.worstRun ?? summary.worstRun),
    },
  };
}

function explanationParts(summary: Summary, hasTryFixes: boolean): ExplanationPart[] {
  const { cause, witness } = summary.explanation;
  return [
    ...(cause.length > 0 ? [{ label: "Cause", text: cause.join(" ") }] : []),
    ...stepTexts(summary, hasTryFixes),
    ...solutionParts(summary.improvements).map((part) => ({ ...part, isSolution: true })),
    ...(witness
      ? [
          {
            label: "See it fail",
            text: `${witnessCommand(witness)}, in the folder of this report`,
            needsFolder: true,
          },
        ]
      : []),
  ];
}

function detailsOf({ failure, summary }: FailureResults): RunDetails {
  return {
    failure,
    highlights: highlightsOf(summary),
    causes: causesOf(summary),
  };
}

const NUMBERS_MAX = 4;

export function runVerdict(
  parts: Pick<RunReportInput, "input" | "summary" | "skippedPolicies">,
): VerdictData {
  const { input, summary, skippedPolicies = 0 } = parts;
  const numbers = summary.facts.flatMap(({ number }) => number ?? []).slice(0, NUMBERS_MAX);
  const verdict = verdictOf(
    summary,
    numbers.map(({ text, unit: _, health, ...number }) => ({
      ...number,
      value: text,
      // An outage that the objectives allow is no alarm.
      ...(health && !(health === "down" && summary.verdict.status === "pass") && { health }),
    })),
    summary.assumptions,
  );
  const planned = input.replications * input.policies.length;
  const scope = [
    ...(input.runs.length < planned ? [`Incomplete: ${input.runs.length} of ${planned} runs finished.`] : []),
    ...(skippedPolicies > 0
      ? [
          `This is policy ${summary.policy}. To run all ${skippedPolicies + 1} policies, use "seatrial compare".`,
        ]
      : []),
  ].join(" ");
  return { ...verdict, ...(scope !== "" && { scope }) };
}

function provenanceOf(
  { input, runs, files, command }: RunReportInput,
  worstRun: Summary["worstRun"],
): Provenance {
  const { policies, replications, seed, warmUpUs, kubernetesVersion } = input;
  const planned = replications * policies.length;
  const warmUp = warmUpUs === 0 ? "" : ` after ${durationText(warmUpUs)} of warm-up`;
  return {
    facts: [
      [policies.length === 1 ? "Policy" : "Policies", policies.join(", ")],
      ["Runs", `${runs.length < planned ? `${runs.length} of ` : ""}${countText(planned, "run")}`],
      ...(input.placements?.samples
        ? [["Sampled placements", String(input.placements.samples)] as const]
        : []),
      ["Measured", `${measuredText(input)}${warmUp}`],
      ["Seed", seed],
      ...(kubernetesVersion === undefined ? [] : [["Kubernetes", kubernetesVersion] as const]),
    ],
    commands: [
      { label: "Repeat all runs", command: command() },
      ...(worstRun === null || worstRun.isChosen || replications === 1
        ? []
        : [{ label: "Replay the worst run", command: command(worstRun.replication) }]),
    ],
    files,
  };
}
