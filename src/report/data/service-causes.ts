/** Says which run is behind a cell of the table of services, when that run shows the outage, and what caused it. */

import { isChosen } from "../../assessment/challenge/chosen-runs.ts";
import type { Risk } from "../../assessment/challenge/risks.ts";
import type { ScenarioResults } from "../../assessment/scenario-results.ts";
import { SECOND } from "../../base/units/time.ts";
import { capitalised, nameText } from "../../base/words.ts";
import { rankCauses } from "../causes.ts";
import type { CourseTable } from "../course-text.ts";
import { incidentSentence, incidentsOf } from "../incidents.ts";
import { OPENING_DELAY_SECONDS } from "../playback/moments.ts";
import { riskClause, riskFixText } from "../risk-text.ts";
import { chosenRunClause } from "../state-text.ts";
import { lossCauseIn } from "../summary/facts/data.ts";
import { decidingCauses } from "../summary/prose.ts";
import { recoveryStages } from "../summary/worst-run.ts";
import { lastCauses } from "./callee-outages.ts";
import { stageTable } from "./run-courses.ts";
import type { JudgedValue } from "./service-cells.ts";

export interface CellEvidence {
  /** For example `Run 3` or `A trial on a sampled placement`. It is "" if no run has a value. */
  readonly run: string;
  /** What failed in that run, as a sentence, or "". */
  readonly incident: string;
  /** A time of that run at which the map shows the harm. It is null if there was none. */
  readonly atSeconds: number | null;
  /** Full sentences, or "" if there was no harm or its cause is not known. */
  readonly cause: string;
  /** Set if `cause` states the placement or the doubt that puts the cell at risk, and not what happened in its run. */
  readonly statesRisk?: true;
  /** What to try against that cause, as full sentences, or "". */
  readonly remedy: string;
  /** The stages of the Service's recovery in that run. It is absent if no outage of its own requests ended. */
  readonly stages?: CourseTable;
}

type Run = ScenarioResults["runs"][number];

type Harm = Pick<CellEvidence, "atSeconds" | "cause" | "remedy">;

const NO_HARM: Harm = { atSeconds: null, cause: "", remedy: "" };

export function evidenceOf(value: JudgedValue, input: ScenarioResults, policy: string): CellEvidence {
  const run = input.runs.find((one) => one.policy === policy && one.replication === value.replication);
  if (run === undefined) return { run: "", incident: "", ...NO_HARM, ...riskOf(value) };
  const { subject, seconds } = value;
  const harm = !seconds
    ? NO_HARM
    : subject.metric === "rto"
      ? outageIn(run, value, input)
      : { ...NO_HARM, cause: lossCauseIn(run, subject.of, seconds === Infinity, input).sentence };
  return {
    run: isChosen(run) ? `A trial ${chosenRunClause(run.facts.state)}` : `Run ${run.replication}`,
    incident: capitalised(incidentSentence(incidentsOf({ runs: [run] }), input.terms)),
    ...harm,
    ...riskOf(value),
    ...stagesIn(run, value),
  };
}

function stagesIn(run: Run, { subject, outcome, seconds, text }: JudgedValue): Pick<CellEvidence, "stages"> {
  if (subject.kind !== "service" || !seconds || seconds === Infinity) return {};
  const { stages, row } = recoveryStages(run, {
    of: subject.of,
    workloads: run.backends?.[subject.of] ?? [],
  });
  // A run with several failures can have a longer outage than that of the cell.
  if (stages.length === 0 || Math.abs((row?.rtoUs ?? Infinity) / SECOND - seconds) >= 1) return {};
  return { stages: stageTable(`Under ${outcome.failure}, ${subject.name} recovered after ${text}`, stages) };
}

/** The run of a cell at risk meets the objective, so the cause of its outage is not why the cell is marked. */
export function riskOf({
  state,
  risks: [risk],
  doubt,
}: Pick<JudgedValue, "state" | "risks" | "doubt">):
  | Pick<CellEvidence, "cause" | "remedy" | "statesRisk">
  | undefined {
  if (state !== "atRisk") return undefined;
  if (risk) return { cause: `${capitalised(riskClause(risk))}.`, remedy: remedyOf(risk), statesRisk: true };
  return doubt === undefined ? undefined : { cause: `${doubt}.`, remedy: "", statesRisk: true };
}

/** A risk without an exposure has no remedy of its own. Its advice refers to a command that only the verdict shows. */
function remedyOf(risk: Risk): string {
  return risk.fix === null && risk.kind === "anyPlacement" ? "" : (riskFixText(risk, []).remedy ?? "");
}

function outageIn(
  run: Run,
  { subject, downtime, risks }: JudgedValue,
  { settingLines }: ScenarioResults,
): Harm {
  const causes = downtime ? lastCauses(downtime) : run.causes.filter(({ of }) => of === subject.of);
  const ranked = rankCauses([{ ...run, causes }], undefined, settingLines);
  const deciding = decidingCauses(ranked);
  // What still fails the requests at the end is why an outage has none.
  const cause =
    [...deciding, ...ranked].find((one) => one.isOngoing && one.matters) ?? deciding[0] ?? ranked[0];
  if (cause === undefined) return NO_HARM;
  const { fromUs, durationUs } = cause.worst;
  const needs = cause.via && cause.via !== subject.of ? `${subject.name} needs ${nameText(cause.via)}.` : "";
  // The diagnosis of a run does not say how its pods came to be placed as they were.
  const risk = isChosen(run)
    ? risks.find(({ of, isEvenlySpread }) => of === cause.objects[0] && !isEvenlySpread)
    : undefined;
  const placement = risk ? `${capitalised(riskClause(risk))}.` : "";
  return {
    atSeconds: fromUs / SECOND + Math.min(OPENING_DELAY_SECONDS, durationUs / SECOND / 2),
    cause: [needs, `${capitalised(cause.clause)}.`, cause.note, placement].filter(Boolean).join(" "),
    remedy: (risk && remedyOf(risk)) || cause.remedy,
  };
}
