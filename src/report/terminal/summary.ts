/** Renders a verdict, and the whole summary of `run` and `compare` for `--details`. */

import { capacityRemedy } from "../../assessment/fixes/harms-to-remedy.js";
import { REQUEST_METRICS } from "../../assessment/judgement/requirements.js";
import { placeholderSentences } from "../../base/assumption.js";
import { withProgram } from "../../base/command-line.js";
import { durationText } from "../../base/units/duration-text.js";
import { groupedBy } from "../../base/units/lists.js";
import { SECOND } from "../../base/units/time.js";
import { nameText } from "../../base/words.js";
import type { RankedCause } from "../causes.js";
import { marginRows } from "../margin-text.js";
import { shownStages } from "../phrases/stages.js";
import { selectionSentences, yearlySentences } from "../recovery-text.js";
import { fixesLoss } from "../risk-text.js";
import { chosenRunClause } from "../state-text.js";
import {
  assumptionsText,
  baselineText,
  causeText,
  mainCauses,
  STATUS_LABELS,
  settingText,
  underText,
  unstated,
} from "../summary/prose.js";
import { isHarmed } from "../summary/services.js";
import type { Headline, Summary } from "../summary/types.js";
import { loadSentences } from "../survivor-text.js";
import { uncoveredNotes } from "../uncovered-text.js";
import { courseDetails } from "./course.js";
import type { ScreenLayout } from "./first-screen.js";
import { improvementLines } from "./improvements.js";
import { marginSection } from "./margins.js";
import { objectiveSection, spareLines } from "./objectives.js";
import { recoverySection } from "./recovery.js";
import { riskLines } from "./risks.js";
import type { Section } from "./screen.js";
import { solutionSections } from "./solution.js";
import { type Line, labelledLines, STATUS_STYLES, styledLines } from "./styles.js";
import { keyNumberLines, serviceLines } from "./summary-tables.js";
import { commandLines, proseWidth, wrapped } from "./wrap.js";

/** The sections of `--details`. The first is the verdict, and the last has the assumptions. */
export function detailSections(summary: Summary, layout: ScreenLayout): Line[][] {
  const { rankings, policy, keyNumbers, runs, improvements, verdict, facts } = summary;
  const { width, program, folder, hasTryFixes = false } = layout;
  const line = proseWidth(width);
  const prose = (sentences: readonly string[]): Line[] => wrapped(sentences.join(" "), line, "  ");
  const table = summary.worseRecovery ?? summary.recovery;
  const numbers = rankings.length === 0 && !summary.services.some(isHarmed) ? keyNumbers : [];
  const margins = marginRows(summary);
  const objectives = summary.objectives.filter(
    (one) => one.status === "warn" || margins.every(({ result }) => result !== one),
  );
  const risks = {
    folder,
    program,
    width: line,
    namesPolicy: rankings.length > 0,
    showAll: true,
    hasTryFixes,
  };
  const findings = facts.filter(({ isFinding, isStated, diagnosis }) => isFinding && !isStated && !diagnosis);
  const linesOf = (section: Section): Line[] => [...(section.at(-1)?.lines ?? [])];
  return [
    verdictLines(verdict, width),
    prose([summary.explanation.decides ?? ""]),
    [
      ...linesOf(objectiveSection(objectives, "study", line, true, improvements?.solution?.reached)),
      ...spareLines(summary, line),
    ],
    linesOf(marginSection(margins, line, true)),
    prose([baselineText(summary)]),
    linesOf(recoverySection(table, summary, width, true)),
    prose([
      ...uncoveredNotes(table, summary.terms),
      ...selectionSentences(table ?? {}),
      ...loadSentences(summary),
    ]),
    riskLines(summary.placements?.risks ?? [], verdict.headline + verdict.detail, risks),
    prose(capacityRemedy(summary.judgement) ? [`Fix: ${summary.explanation.remedy}`] : []),
    prose(table === null ? [] : yearlySentences(table)),
    summary.worseRecovery ? linesOf(recoverySection(summary.recovery, summary, width, true)) : [],
    ...courseDetails(table?.failures ?? [], line),
    serviceLines(summary, width, true),
    keyNumberLines(
      numbers.filter(({ metric }) => !REQUEST_METRICS.includes(metric)),
      runs,
    ),
    prose([unstated(summary).incident]),
    worstRunLines(summary, width, program),
    prose(facts.flatMap(({ kind, sentences }) => (kind === "neverScheduled" ? sentences : []))),
    [...groupedBy(summary.causes, ({ failure }) => failure).values()].flatMap((own) =>
      causeLines(mainCauses(own), rankings.length > 0 ? ` with ${policy}` : "", line),
    ),
    ...facts.flatMap(({ diagnosis, sentences }) => (diagnosis ? [explanationLines(sentences, line)] : [])),
    prose(lossSentences(summary)),
    improvements ? solutionSections(improvements, layout, true).flatMap(linesOf) : [],
    improvements ? improvementLines(improvements, width, true) : [],
    ...findings.map(({ sentences }) => prose(sentences)),
    prose([...placeholderSentences(summary.assumptions), assumptionsText(summary)]),
  ];
}

export function verdictLines(
  { status, label: own, challenged, headline, detail }: Headline,
  width: number,
): Line[] {
  const line = proseWidth(width);
  if (status === "none")
    return [...styledLines(wrapped(headline, line, "  "), "bold"), ...wrapped(detail, line, "  ")];
  const style = status === "pass" && challenged === false ? "bold" : STATUS_STYLES[status];
  const label = { text: `${own ?? STATUS_LABELS[status]}  `, style };
  return [
    ...labelledLines(label, { text: headline, style: "bold" }, line),
    ...labelledLines({ text: " ".repeat(label.text.length) }, { text: detail }, line),
  ];
}

/** A reason, followed by the sentences that say what to change, each on a line of its own. */
export function explanationLines([reason = "", ...advice]: readonly string[], width: number): Line[] {
  return [
    ...wrapped(reason, width, "  "),
    ...advice.flatMap((text) => labelledLines({ text: "  " }, { text }, width)),
  ];
}

function lossSentences({ facts, placements }: Summary): string[] {
  const { highlight, cause, of = "", failure } = facts.find(({ kind }) => kind === "data") ?? {};
  if (highlight === undefined || cause === undefined || fixesLoss(placements, of, failure)) return [];
  return [`${highlight.title}: ${cause.sentence}`, `Fix for the RPO of ${nameText(of)}: ${cause.remedy}`];
}

/** The causes belong to one failure. */
function causeLines(causes: readonly RankedCause[], policy: string, width: number): Line[] {
  const lines = causes.flatMap((cause) => {
    const label = { text: `${Math.round(100 * cause.share)} %  `.padStart(9), style: "bold" } as const;
    const setting = settingText(cause) === "" ? "" : `Setting: ${settingText(cause)}.`;
    const remedy = cause.remedy === "" ? "" : `Fix: ${cause.remedy}`;
    return [
      ...labelledLines(label, { text: causeText(cause) }, width),
      ...[setting, remedy].flatMap((text) =>
        labelledLines({ text: " ".repeat(label.text.length) }, { text }, width),
      ),
    ];
  });
  return causes[0] === undefined ? [] : [`Why requests failed${underText(causes[0])}${policy}:`, ...lines];
}

function worstRunLines(
  { worstRun, rankings, runs }: Summary,
  width: number,
  program: string | undefined,
): Line[] {
  if (worstRun === null || rankings[0]?.isExact) return [];
  const { policy, replication, text, stages, command } = worstRun;
  const isOnlyRun = runs === 1 && rankings.length === 0;
  if (isOnlyRun && stages.length === 0) return [];
  const run = `${rankings.length > 0 ? `${policy}, ` : ""}${worstRun.isChosen ? chosenRunClause(worstRun.state) : `replication ${replication}`}`;
  const shown = shownStages(stages.map(({ stage, seconds }) => ({ stage, durationUs: seconds * SECOND })));
  const lines = [
    ...wrapped(`${isOnlyRun ? "" : `Worst run (${run}): `}${text}.`, proseWidth(width), "  "),
    ...shown.map((stage) => `${durationText(stage.seconds * SECOND).padStart(9)}  ${stage.text}`),
  ];
  const replay =
    command === null || isOnlyRun
      ? []
      : ["Replay it:", ...commandLines(withProgram(command, program), width)];
  return [...lines, ...replay];
}
