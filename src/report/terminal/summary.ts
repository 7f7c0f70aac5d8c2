/** Renders the summary of `run` and `compare`. The ranks decide what is left out when it does not fit the screen. */

import { withProgram } from "../../base/command-line.js";
import { durationText } from "../../base/units/duration-text.js";
import { groupedBy } from "../../base/units/lists.js";
import { SECOND } from "../../base/units/time.js";
import { capitalised, listText, nameText } from "../../base/words.js";
import { shownStages } from "../../outages/diagnosis/stage-text.js";
import { REQUEST_METRICS } from "../../outages/judgement/judge.js";
import { capacityRemedy, harmsToRemedy } from "../../remedies/harms.js";
import type { RankedCause } from "../causes.js";
import { withCourses } from "../course-text.js";
import { disasterCaveats } from "../disaster-text.js";
import { wasTriedInVain } from "../improvement-text.js";
import { marginRows } from "../margin-text.js";
import { rankingTable } from "../ranking-table.js";
import { selectionSentences, yearlySentences } from "../recovery-text.js";
import { fixesLoss } from "../risk-text.js";
import { SERVERS_HINT } from "../summary/challenge-text.js";
import { openingOf } from "../summary/choice-text.js";
import {
  assumptionsText,
  causeText,
  decidingCauses,
  dividedAssumptions,
  mainCauses,
  STATUS_LABELS,
  settingText,
  statedSentences,
  tableRemarks,
  underText,
  unstated,
  verdictOf,
  withPolicy,
} from "../summary/prose.js";
import { isHarmed } from "../summary/services.js";
import type { Headline, Opening, Summary } from "../summary/types.js";
import { unmodelledSentences } from "../summary/unmodelled.js";
import { courseParagraphs } from "./course.js";
import { improvementLines } from "./improvements.js";
import { marginSection } from "./margins.js";
import { objectiveSection, spareSection } from "./objectives.js";
import { rankingLines } from "./ranking.js";
import { recoverySection } from "./recovery.js";
import { riskLines } from "./risks.js";
import { growing, type Paragraph, type Section, whole } from "./screen.js";
import { joinedSections, type Line, labelledLines, STATUS_STYLES, styledLines } from "./styles.js";
import { keyNumberLines, serviceLines } from "./summary-tables.js";
import { commandLines, PARAGRAPH_LINES, paragraphLines, proseWidth, wrapped } from "./wrap.js";

/** The rank of each item of a list, for {@link growing}. */
const RANKS = {
  policies: [1, 1, 1, 1, 1, 1, 3, 3, 3, 3, 7, 7],
  notes: [1, 1, 2, 3, 3.5, 3.5, 3.5, 3.5],
  yearly: [0.95, 2, 2, 2, 2, 2, 2],
  causes: [4, 8, 9],
  diagnoses: [0.8, 2.5, 5],
  /** What to change comes before the rows of further failures. */
  fix: 0.9,
  /** For a missed RTO or RPO, the bare remedy comes even before the timeline. */
  bareFix: 0.2,
  expiry: 1,
  endedWaits: [6],
  findings: [3, 3, 3, 4, 5],
  assumptions: [0, 3, 3, 7, 7, 7],
} as const;

/** The first paragraph is the verdict, and the last has the assumptions. `showAll` lifts all limits. */
export function summaryParagraphs(
  summary: Summary,
  width: number,
  showAll: boolean,
  program?: string,
  folder = ".",
  hasTryFixes = false,
): Paragraph[] {
  const { incident } = unstated(summary);
  const { rankings, baseline, policy, keyNumbers, runs, improvements } = summary;
  const line = proseWidth(width);
  const prose = (sentences: readonly string[]): Line[] =>
    showAll ? wrapped(sentences.join(" "), line, "  ") : paragraphLines(sentences, line, "  ");
  const table = summary.worseRecovery ?? summary.recovery;
  const recovery = recoverySection(table, summary, width, showAll);
  const yearly = table === null ? [] : yearlySentences(table);
  const [course] = withCourses(table?.failures ?? []);
  const hasTable = recovery.length > 0 || rankings.length > 0;
  // The table of several failures is the answer. What concerns only the worst of them is kept short.
  const isBrief = !showAll && recovery.length > 0 && table !== null && table.failures.length > 1;
  const services =
    isBrief || (hasTable && runs === 1 && !showAll) ? [] : serviceLines(summary, width, showAll);
  const numbers = rankings.length === 0 && !isBrief && !summary.services.some(isHarmed) ? keyNumbers : [];
  const title = summary.rankedUnder === undefined ? "POLICY" : `UNDER ${summary.rankedUnder}`;
  const policies = rankings[0]?.rows.length ?? 0;
  const ranked = rankingTable(rankings, summary);
  const ranking = growing(RANKS.policies, policies, showAll, (count) =>
    rankingLines(ranked, width, title, count),
  );
  const { deciding, assumptions } = dividedAssumptions(summary);
  const { sentences, reasons, notes } = fittingOpening(summary, width);
  const caveats = [
    [whole(0, showAll ? [] : prose(unmodelledSentences(summary.unmodelled ?? [])))],
    [whole(0, showAll || summary.unchallenged === undefined ? [] : prose([summary.unchallenged]))],
    [whole(0, prose([...disasterCaveats(summary), ...deciding]))],
    [whole(0, prose(selectionSentences(table ?? {})))],
  ];
  const margins = marginRows(summary);
  const objectives = objectiveSection(
    summary.objectives.filter(
      (one) => one.status === "warn" || margins.every(({ result }) => result !== one),
    ),
    rankings.length > 0 ? "comparison" : "study",
    line,
    showAll,
  );
  const risks = whole(
    0,
    riskLines(summary.placements?.risks ?? [], summary.verdict.headline + summary.verdict.detail, {
      folder,
      program,
      width: line,
      namesPolicy: rankings.length > 0,
      hasTryFixes,
      showAll,
    }),
  );
  // The tables and causes of the baseline would distract from the choice.
  if (summary.choice !== undefined && !showAll) {
    const outcome = statedSentences(summary.facts).slice(0, 1);
    return [
      [whole(0, verdictLines(openingOf(summary).verdict, width))],
      ...caveats,
      [ranking],
      [risks],
      [whole(0, prose(summary.opening.notes))],
      [
        whole(
          1,
          summary.planHint
            ? [
                ...prose([SERVERS_HINT]),
                ...commandLines(withProgram(summary.planHint.command, program), width),
              ]
            : [],
        ),
      ],
      outcome.map((text) => whole(4, prose([withPolicy(policy, text)]))),
      worstRunSections(summary, width, program),
      [objectives],
      [assumptionSection(assumptions, line, false)],
    ];
  }
  // The timeline tells the course of the outage better than the sentences about it.
  const isTold = course !== undefined && !showAll;
  // Its stages also say why requests failed for so long, unless another failure is worse. A missed RTO needs a fix too.
  const isExplained =
    isTold &&
    course === table?.failures[0] &&
    course.timeline?.stages.length !== 0 &&
    !course.missed.includes("rto");
  const verdict = showAll
    ? summary.verdict
    : { ...summary.verdict, ...verdictOf(summary.verdict.status, sentences) };
  const expiries = summary.facts.filter(({ kind }) => kind === "expiry").slice(0, showAll ? undefined : 1);
  const findings = summary.facts.filter(
    ({ kind, isFinding, isStated, warns, diagnosis, explainsLabel }) =>
      isFinding &&
      !isStated &&
      !diagnosis &&
      kind !== "expiry" &&
      (showAll || !explainsLabel) &&
      (!(isBrief || isTold) || (warns && verdict.status === "warn")),
  );
  const diagnoses = diagnosisParagraphs(summary, line, showAll, isBrief || isTold);
  const isAboutState = summary.facts.some(
    ({ explainsLabel, reason }) => explainsLabel && reason === "badState",
  );
  // The remarks get room before further rows of the table, but advice must not displace the fix for a missed objective.
  const remarks = (showAll ? [] : tableRemarks(summary))
    .filter(({ text }) => !notes.includes(text))
    .map(({ kind, text }) =>
      whole(kind === "allUnhealthy" && verdict.status === "fail" ? 1.5 : 0.5, prose([text])),
    );
  // The timeline and the causes of several failures matter more than the notes.
  const areNotesLast = isTold || isBrief;
  const noted = showAll
    ? []
    : growing(areNotesLast ? [2] : RANKS.notes, notes.length, false, (count) => prose(notes.slice(0, count)));
  const shortage = improvements?.unfixed.length === 0 ? undefined : capacityRemedy(summary.judgement);
  return [
    [whole(0, verdictLines(verdict, width))],
    [whole(0, showAll ? [] : prose(reasons))],
    ...caveats,
    [ranking],
    [objectives, summary.margins || rankings.length > 0 ? [] : spareSection(summary.objectives, line)],
    [marginSection(margins, line, showAll)],
    [
      whole(
        0,
        summary.margins && margins.length === 0
          ? prose(["No objective is met, so there are no margins."])
          : [],
      ),
    ],
    [whole(4, wrapped(withPolicy(policy, baseline), line, "  "))],
    [recovery],
    [risks],
    [whole(RANKS.bareFix, shortage ? prose([`Fix: ${shortage.remedy}`]) : [])],
    remarks,
    [growing(RANKS.yearly, yearly.length, showAll, (count) => prose(yearly.slice(0, count)))],
    [showAll && summary.worseRecovery ? recoverySection(summary.recovery, summary, width, true) : []],
    ...courseParagraphs(table?.failures ?? [], line, showAll),
    [areNotesLast ? [] : noted],
    [whole(hasTable ? 9 : 1, services)],
    [
      whole(
        hasTable ? 9 : 1,
        keyNumberLines(
          numbers.filter(({ metric }) => !REQUEST_METRICS.includes(metric)),
          runs,
        ),
      ),
    ],
    [whole(7, prose([incident]))],
    isTold || (isBrief && summary.worstRun?.stages.length === 0)
      ? []
      : worstRunSections(summary, width, program),
    ...(isAboutState ? diagnoses : []),
    ...expiries.map((fact) => [whole(RANKS.expiry, prose(fact.sentences))]),
    [isExplained ? [] : causeSection(summary, line, showAll, isBrief)],
    ...(isAboutState ? [] : diagnoses),
    [lossSection(summary, prose, showAll)],
    [whole(0, improvements ? improvementLines(improvements, width, showAll) : [])],
    [areNotesLast ? noted : []],
    ...findings
      .slice(0, showAll ? undefined : RANKS.findings.length)
      .map((finding, index) => [whole(RANKS.findings[index] ?? 0, prose(finding.sentences))]),
    [assumptionSection(assumptions, line, showAll)],
  ];
}

/** The second sentence leaves the verdict if that would be too long with it. */
function fittingOpening({ opening, verdict }: Summary, width: number): Opening {
  const { sentences, reasons, notes } = opening;
  if (verdictLines(verdictOf(verdict.status, sentences), width).length <= PARAGRAPH_LINES) return opening;
  const [first, moved] = [sentences.slice(0, 1), sentences.slice(1)];
  return verdict.status === "warn"
    ? { sentences: first, reasons: [...moved, ...reasons], notes }
    : { sentences: first, reasons, notes: [...moved, ...notes] };
}

function assumptionSection(assumptions: Summary["assumptions"], width: number, showAll: boolean): Section {
  const forms = growing(RANKS.assumptions, assumptions.length, showAll, (count) =>
    wrapped(assumptionsText({ assumptions }, count), width, "  "),
  );
  return forms.filter(({ lines }, index) => index === 0 || lines.length <= PARAGRAPH_LINES);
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

/** `isCrowded` is set if a table of failures or a timeline is the answer. */
function diagnosisParagraphs(
  { facts, verdict }: Summary,
  width: number,
  showAll: boolean,
  isCrowded: boolean,
): Paragraph[] {
  const all = facts.filter(({ diagnosis }) => diagnosis !== undefined);
  if (showAll) return all.map(({ sentences }) => [whole(0, explanationLines(sentences, width))]);
  const paragraph = (shown: typeof all, ranks: readonly number[]): Paragraph => [
    growing(ranks, shown.length, false, (count) => {
      const others = [...new Set(shown.slice(count).map(({ of = "" }) => nameText(of)))];
      const more = `Further diagnoses: ${listText(others, 4)} (--details).`;
      return joinedSections([
        ...shown.slice(0, count).map(({ sentences }) => explanationLines(sentences, width)),
        others.length > 0 ? wrapped(more, width, "  ") : [],
      ]);
    }),
  ];
  const urgent = all.filter(({ cause }) => cause !== undefined);
  if (isCrowded) return [paragraph(urgent, [verdict.status === "warn" ? 1 : 3])];
  if (urgent.length > 0) return [paragraph(urgent, RANKS.diagnoses)];
  const waits = all.filter(
    ({ diagnosis: one }) =>
      one?.state === "scheduledLate" ||
      (one?.state === "rollOut" && one.untilUs !== null && one.cause !== "rolloutWait"),
  );
  return [paragraph(waits.slice(0, 1), RANKS.endedWaits)];
}

/** A reason, followed by the sentences that say what to change, each on a line of its own. */
export function explanationLines([reason = "", ...advice]: readonly string[], width: number): Line[] {
  return [
    ...wrapped(reason, width, "  "),
    ...advice.flatMap((text) => labelledLines({ text: "  " }, { text }, width)),
  ];
}

function lossSection(
  { facts, improvements, recovery, placements }: Summary,
  prose: (sentences: string[]) => Line[],
  showAll: boolean,
): Section {
  const { highlight, cause, of = "", failure } = facts.find(({ kind }) => kind === "data") ?? {};
  if (highlight === undefined || cause === undefined || fixesLoss(placements, of, failure)) return [];
  if (!showAll && !harmsToRemedy(recovery?.failures ?? []).data) return [];
  const fix = `Fix for the RPO of ${nameText(of)}: ${cause.remedy}`;
  const isUrgent = recovery?.failures[0]?.stores.some(({ objective }) => objective === "missed");
  return [
    { rank: improvements ? 4 : isUrgent ? RANKS.bareFix : RANKS.fix, lines: prose([fix]) },
    { rank: 4, lines: prose([`${highlight.title}: ${cause.sentence}`, fix]) },
  ];
}

function causeSection(summary: Summary, width: number, showAll: boolean, isBrief: boolean): Section {
  const { causes, improvements, rankings } = summary;
  const policy = rankings.length > 0 ? ` with ${summary.policy}` : "";
  const all = [...groupedBy(causes, ({ failure }) => failure).values()].map(mainCauses);
  const [main = []] = all.map((own) =>
    own.map((cause) => (wasTriedInVain(cause, improvements) ? { ...cause, remedy: "" } : cause)),
  );
  if (showAll)
    return whole(
      0,
      all.flatMap((own) => causeLines(own, policy, width)),
    );
  const [first, next] = decidingCauses(main);
  if (first === undefined) return [];
  const ordered = [...new Set([first, next ?? first, ...main])];
  const isTried = improvements !== undefined && improvements.unfixed.length === 0;
  const isSameField =
    first.remedy !== "" &&
    first.setting !== "" &&
    next?.setting === first.setting &&
    next.objects[0] === first.objects[0];
  const then = next?.remedy && next.remedy !== first.remedy && !isSameField ? `Then: ${next.remedy}` : "";
  const brief = (note: string): Line[] => {
    const why = `Why requests failed${underText(first)}${policy}: ${capitalised(first.clause)}.`;
    return paragraphLines([why, note, first.remedy && `Fix: ${first.remedy}`, then], width, "  ");
  };
  // A timeline that did not end the outage cannot say what the runbook lacks, so the cause comes before its rows.
  const ownRank = summary.recovery?.failures[0]?.timeline?.stages.length === 0 ? 0.4 : RANKS.fix;
  // The changes that were tried take the place of the advice, if they suffice.
  const rank =
    isTried || summary.worseRecovery || !harmsToRemedy(summary.recovery?.failures ?? []).requests
      ? 4
      : ownRank;
  const isUrgent =
    rank === ownRank && first.remedy !== "" && summary.recovery?.failures[0]?.missed.includes("rto");
  return [
    ...(isUrgent
      ? [{ rank: RANKS.bareFix, lines: wrapped(`Fix${underText(first)}: ${first.remedy}`, width, "  ") }]
      : []),
    { rank, lines: brief("") },
    { rank: Math.max(rank, 2), lines: brief(first.note) },
    ...growing(isBrief ? [] : RANKS.causes, main.length, false, (count) =>
      causeLines(ordered.slice(0, Math.max(count, next ? 2 : 1)), policy, width),
    ),
  ];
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

function worstRunSections(
  { worstRun, rankings, runs }: Summary,
  width: number,
  program: string | undefined,
): Section[] {
  if (worstRun === null || rankings[0]?.isExact) return [];
  const { policy, replication, text, stages, command } = worstRun;
  const isOnlyRun = runs === 1 && rankings.length === 0;
  if (isOnlyRun && stages.length === 0) return [];
  const run = `${rankings.length > 0 ? `${policy}, ` : ""}${worstRun.isChosen ? "a sampled placement" : `replication ${replication}`}`;
  const shown = shownStages(stages.map(({ stage, seconds }) => ({ stage, durationUs: seconds * SECOND })));
  const lines = [
    ...wrapped(`${isOnlyRun ? "" : `Worst run (${run}): `}${text}.`, proseWidth(width), "  "),
    ...shown.map((stage) => `${durationText(stage.seconds * SECOND).padStart(9)}  ${stage.text}`),
  ];
  const replay =
    command === null || isOnlyRun
      ? []
      : ["Replay it:", ...commandLines(withProgram(command, program), width)];
  return [
    [
      { rank: shown.length > 1 ? 2.5 : 7, lines },
      { rank: 7, lines: [...lines, ...replay] },
    ],
  ];
}
