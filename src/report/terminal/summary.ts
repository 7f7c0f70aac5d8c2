/** Renders the summary of `run` and `compare`. The ranks decide what is left out when it does not fit the screen. */

import { withProgram } from "../../base/command-line.js";
import { durationText } from "../../base/units/duration-text.js";
import { groupedBy } from "../../base/units/lists.js";
import { SECOND } from "../../base/units/time.js";
import { capitalised, nameText } from "../../base/words.js";
import { shownStages } from "../../outages/diagnosis/stage-text.js";
import type { RankedCause } from "../causes.js";
import { wasTriedInVain } from "../improvement-text.js";
import { rankingTable } from "../ranking-table.js";
import { yearlySentences } from "../recovery-text.js";
import { openingOf } from "../summary/choice-text.js";
import { mainCauseSentence } from "../summary/harm.js";
import {
  assumptionsText,
  causeText,
  decidingCause,
  mainCauses,
  STATUS_LABELS,
  settingText,
  statedSentences,
  underText,
  unstated,
  verdictOf,
  withPolicy,
} from "../summary/prose.js";
import { REQUEST_METRICS } from "../summary/services.js";
import type { Headline, Status, Summary } from "../summary/types.js";
import { unmodelledSentences } from "../summary/unmodelled.js";
import { improvementLines } from "./improvements.js";
import { rankingLines } from "./ranking.js";
import { recoverySection } from "./recovery.js";
import { growing, type Paragraph, type Section, whole } from "./screen.js";
import { type Line, labelledLines, type Style, styledLines } from "./styles.js";
import { keyNumberLines, serviceLines } from "./summary-tables.js";
import { commandLines, proseWidth, wrapped } from "./wrap.js";

/** The rank of each item of a list, for {@link growing}. */
const RANKS = {
  policies: [1, 1, 1, 1, 1, 1, 3, 3, 3, 3, 7, 7],
  yearly: [1, 1],
  causes: [4, 8, 9],
  findings: [3, 3, 3, 4, 5, 5, 5, 8],
  assumptions: [0, 3, 3, 7, 7, 7],
} as const;

const STATUS_STYLES: Readonly<Record<Status, Style | undefined>> = {
  pass: "good",
  warn: "warning",
  fail: "bad",
  none: undefined,
};

/** The first paragraph is the verdict, and the last has the objectives and assumptions. `showAll` lifts all limits. */
export function summaryParagraphs(
  summary: Summary,
  width: number,
  showAll: boolean,
  program?: string,
): Paragraph[] {
  const { incident, findings } = unstated(summary);
  const { rankings, baseline, policy, keyNumbers, runs, improvements, assumptions } = summary;
  const line = proseWidth(width);
  const table = summary.worseRecovery ?? summary.recovery;
  const recovery = recoverySection(table, summary, width, showAll);
  const yearly = table === null ? [] : yearlySentences(table);
  const services = serviceLines(summary, width, showAll);
  const hasTable = recovery.length > 0 || rankings.length > 0;
  const numbers = services.length === 0 && rankings.length === 0 ? keyNumbers : [];
  const title = summary.rankedUnder === undefined ? "POLICY" : `UNDER ${summary.rankedUnder}`;
  const policies = rankings[0]?.rows.length ?? 0;
  const ranked = rankingTable(rankings, summary.choice);
  const ranking = growing(RANKS.policies, policies, showAll, (count) =>
    rankingLines(ranked, width, title, count),
  );
  const closing = [
    ...objectiveSections(summary, line, showAll),
    growing(RANKS.assumptions, assumptions.length, showAll, (count) =>
      wrapped(assumptionsText(summary, count), line, "  "),
    ),
  ];
  // The tables and causes of the baseline would distract from the choice.
  if (summary.choice !== undefined && !showAll) {
    const { verdict, rest } = openingOf(summary);
    const outcome = statedSentences(summary.facts).slice(0, 1);
    return [
      [whole(0, verdictLines(verdict, width))],
      [ranking],
      rest
        .filter((text) => !summary.objectives.some(({ sentence }) => sentence === text))
        .map((text) => whole(0, wrapped(text, line, "  "))),
      outcome.map((text) => whole(4, wrapped(withPolicy(policy, text), line, "  "))),
      worstRunSections(summary, width, program),
      closing,
    ];
  }
  return [
    [verdictSection(summary, width, showAll)],
    [ranking],
    [whole(4, wrapped(withPolicy(policy, baseline), line, "  "))],
    [
      recovery.map((form) => ({ ...form, rank: form.rank + (rankings.length > 0 ? 2 : 0) })),
      growing(RANKS.yearly, yearly.length, showAll, (count) =>
        wrapped(yearly.slice(0, count).join(" "), line, "  "),
      ),
    ],
    [showAll && summary.worseRecovery ? recoverySection(summary.recovery, summary, width, true) : []],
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
    [
      whole(7, wrapped(incident, line, "  ")),
      causeSection(summary, line, showAll),
      lossSection(summary, line),
      ...findings
        .slice(0, showAll ? undefined : RANKS.findings.length)
        .map((text, index) => whole(RANKS.findings[index] ?? 0, wrapped(text, line, "  "))),
    ],
    worstRunSections(summary, width, program),
    [whole(0, improvements ? improvementLines(improvements, width, showAll) : [])],
    closing,
  ];
}

/** Up to this many lines, the verdict ranks above the causes. */
const VERDICT_LINES = 4;

/** Grows by sentences. It leaves out what the causes below repeat, but never that something was not simulated. */
function verdictSection(summary: Summary, width: number, showAll: boolean): Section {
  const { verdict, unmodelled = [], causes, objectives } = summary;
  const { status, sentences } = verdict;
  if (showAll) return whole(0, verdictLines(verdict, width));
  const caveats = unmodelledSentences(unmodelled);
  const repeated = causes.slice(0, 1).flatMap((cause) => [mainCauseSentence(cause), cause.note]);
  const own = sentences
    .slice(0, sentences.length - caveats.length)
    .filter((text) => !repeated.includes(text));
  const opening = own
    .slice(0, 2)
    .filter((text) => objectives.some(({ sentence }) => sentence === text)).length;
  // The reason for a WARN can be the third sentence.
  const linesMax = VERDICT_LINES + (status === "warn" ? 2 : 0);
  const formOf = (count: number, notes: readonly string[]) =>
    verdictLines(verdictOf(status, [...own.slice(0, count), ...notes]), width);
  return [
    { rank: 0, lines: formOf(1, caveats.slice(0, 2)) },
    ...own.map((_, index) => {
      const lines = formOf(index + 1, caveats);
      if (index < opening) return { rank: 1, lines };
      return { rank: formOf(index + 1, []).length <= linesMax ? 1 : 3.5, lines };
    }),
  ];
}

export function verdictLines({ status, label: own, headline, detail }: Headline, width: number): Line[] {
  const line = proseWidth(width);
  if (status === "none")
    return [...styledLines(wrapped(headline, line, "  "), "bold"), ...wrapped(detail, line, "  ")];
  const label = { text: `${own ?? STATUS_LABELS[status]}  `, style: STATUS_STYLES[status] };
  return [
    ...labelledLines(label, { text: headline, style: "bold" }, line),
    ...labelledLines({ text: " ".repeat(label.text.length) }, { text: detail }, line),
  ];
}

function lossSection({ facts, improvements }: Summary, width: number): Section {
  const { highlight, cause, of = "" } = facts.find(({ kind }) => kind === "data") ?? {};
  if (highlight === undefined || cause === undefined) return [];
  return [
    {
      rank: improvements ? 4 : 1,
      lines: wrapped(`Fix for the RPO of ${nameText(of)}: ${cause.remedy}`, width, "  "),
    },
    { rank: 4, lines: wrapped(`${highlight.title}: ${highlight.sentences.join(" ")}`, width, "  ") },
  ];
}

function causeSection(summary: Summary, width: number, showAll: boolean): Section {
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
  const first = decidingCause(main);
  if (first === undefined) return [];
  const ordered = [first, ...main.filter((one) => one !== first)];
  const isTried = improvements !== undefined && improvements.unfixed.length === 0;
  const brief = (note: string): Line[] => {
    const parts = [`${capitalised(first.clause)}.`, note, first.remedy && `Fix: ${first.remedy}`];
    return wrapped(`Why requests failed${underText(first)}${policy}: ${parts.join(" ")}`, width, "  ");
  };
  // The changes that were tried take the place of the advice, if they suffice.
  const rank = isTried || summary.worseRecovery ? 4 : 1;
  return [
    { rank, lines: brief("") },
    { rank: Math.max(rank, 2), lines: brief(first.note) },
    ...growing(RANKS.causes, main.length, false, (count) =>
      causeLines(ordered.slice(0, count), policy, width),
    ),
  ];
}

/** The causes belong to one failure. */
function causeLines(causes: readonly RankedCause[], policy: string, width: number): Line[] {
  const lines = causes.flatMap((cause) => {
    const label = { text: `${Math.round(100 * cause.share)} %  `.padStart(9), style: "bold" } as const;
    const setting = settingText(cause) === "" ? "" : ` Setting: ${settingText(cause)}.`;
    const remedy = cause.remedy === "" ? "" : `Fix: ${cause.remedy}`;
    return [
      ...labelledLines(label, { text: `${causeText(cause)}${setting}` }, width),
      ...labelledLines({ text: " ".repeat(label.text.length) }, { text: remedy }, width),
    ];
  });
  return causes[0] === undefined ? [] : [`Why requests failed${underText(causes[0])}${policy}:`, ...lines];
}

function worstRunSections(
  { worstRun, rankings, runs }: Summary,
  width: number,
  program: string | undefined,
): Section[] {
  if (worstRun === null) return [];
  const { policy, replication, text, stages, command } = worstRun;
  const isOnlyRun = runs === 1 && rankings.length === 0;
  if (isOnlyRun && stages.length === 0) return [];
  const run = `${rankings.length > 0 ? `${policy}, ` : ""}replication ${replication}`;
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
      { rank: shown.length > 1 ? 4 : 7, lines },
      { rank: 7, lines: [...lines, ...replay] },
    ],
  ];
}

const OBJECTIVE_LABELS: Readonly<Record<Status, string>> = {
  pass: "met",
  warn: "WARN",
  fail: "MISSED",
  none: "met",
};

const OBJECTIVE_RANKS: Readonly<Record<Status, number>> = { fail: 2, warn: 3, pass: 8, none: 8 };

/** The objectives with which the verdict starts are repeated only with `showAll`. */
function objectiveSections({ objectives, verdict }: Summary, width: number, showAll: boolean): Section[] {
  const opening = showAll ? [] : verdict.sentences.slice(0, 2);
  return objectives
    .filter(({ sentence }) => !opening.includes(sentence))
    .map(({ status, title, measured }) => {
      const label = { text: OBJECTIVE_LABELS[status].padEnd(8), style: STATUS_STYLES[status] };
      return whole(OBJECTIVE_RANKS[status], labelledLines(label, { text: `${title}: ${measured}.` }, width));
    });
}
