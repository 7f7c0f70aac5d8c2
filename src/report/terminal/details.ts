/** Prints what `--details` adds to the first screen of a run, between its next step and its files. A comparison takes a part of it. */

import { placeholderSentences } from "../../base/assumption.ts";
import { withProgram } from "../../base/command-line.ts";
import { displayed } from "../../base/display-names.ts";
import { unmodelledIn } from "../../base/released-problems.ts";
import { durationText } from "../../base/units/duration-text.ts";
import { SECOND } from "../../base/units/time.ts";
import { withCourses } from "../course-text.ts";
import { shownStages } from "../phrases/stages.ts";
import { chosenRunClause } from "../state-text.ts";
import { baselineDetails, type DetailItem, furtherDetails } from "../summary/details.ts";
import { assumptionTexts, underText } from "../summary/prose.ts";
import type { Summary } from "../summary/types.ts";
import { outsideInventory, unmodelledSentences } from "../summary/unmodelled.ts";
import { allCourseLines } from "./course.ts";
import type { ScreenLayout } from "./first-screen.ts";
import { improvementLines } from "./improvements.ts";
import { inventoryListLines } from "./inventory.ts";
import { recoveryLines } from "./recovery.ts";
import { replayLines } from "./risks.ts";
import { type Line, plainText, styledLines } from "./styles.ts";
import { commandLines, proseLines, proseWidth, wrapped } from "./wrap.ts";

/** `above` is the screen so far, none of which is repeated. */
export function detailParagraphs(summary: Summary, layout: ScreenLayout, above: readonly Line[]): Line[][] {
  const { improvements } = summary;
  const said = above.map(plainText).join(" ").replace(/\s+/g, " ");
  const { reasons, risks, causes, findings } = furtherDetails(summary, said, layout.hasTryFixes === true);
  return [
    // Without a solution, the changes that were tried are part of the next step.
    improvements?.solution ? improvementLines(improvements, layout.width, true) : [],
    worstRunLines(summary, layout, said),
    listLines("More reasons for the WARN:", reasons, layout),
    listLines("Risks of other placements:", risks, layout),
    listLines("Why requests failed, and each cause's part of them:", causes, layout),
    listLines("What else happened:", findings, layout),
    inventoryListLines(summary.inventory, proseWidth(layout.width)),
  ];
}

/** For a comparison: the failures, and what happened under its first policy. A policy with a worse result has its table too. */
export function baselineParagraphs(summary: Summary, layout: ScreenLayout): Line[][] {
  const { policy, recovery, worseRecovery = null } = summary;
  const { causes, findings } = baselineDetails(summary);
  return [
    ...[worseRecovery, recovery].map((table) =>
      recoveryLines(table, { ...summary, incident: "" }, layout.width),
    ),
    ...allCourseLines(recovery?.failures ?? [], proseWidth(layout.width)),
    listLines(`Why requests failed with ${policy}, and each cause's part of them:`, causes, layout),
    listLines(`What else happened with ${policy}:`, findings, layout),
  ];
}

/** Lists every assumption, and the doubts that the inventory does not have. An empty line follows. */
export function allAssumptionLines(summary: Summary, width: number): Line[] {
  const { assumptions, opening, explanation } = summary;
  const above = [...opening.sentences, ...explanation.cause];
  const omitted = unmodelledSentences(outsideInventory(unmodelledIn(summary), summary)).filter(
    (text) => !above.includes(text),
  );
  const items = assumptionTexts(summary).map((text) => `- ${text}`);
  const lines = [
    ...(items.length === 0 ? [] : [...styledLines(["Assumed:"], "bold"), ...proseLines(items, width)]),
    ...proseLines([...placeholderSentences(assumptions), ...omitted], width),
  ];
  return lines.length === 0 ? [] : [...lines, ""];
}

function listLines(title: string, items: readonly DetailItem[], layout: ScreenLayout): Line[] {
  const width = proseWidth(layout.width);
  const lines = items.flatMap(({ text, notes, witnesses = [] }) => {
    const replays = witnesses.flatMap((witness) =>
      replayLines(witness, { folder: layout.folder, program: layout.program, width: width - 2 }).map(
        plainText,
      ),
    );
    const below = [...proseLines(notes, width - 2), ...replays];
    return [...wrapped(`- ${text}`, width, "  "), ...below.map((line) => `  ${line}`)];
  });
  return lines.length === 0 ? [] : [...styledLines(wrapped(title, width), "bold"), ...lines];
}

/** The stages of the slowest recovery, and the command that repeats the worst run. */
function worstRunLines(
  { worstRun, recovery, runs }: Summary,
  { width, program }: ScreenLayout,
  said: string,
): Line[] {
  if (worstRun === null) return [];
  const { replication, service, failure, incident, command, isChosen, state } = worstRun;
  // The timeline of a runbook has the stages already.
  const hasTimeline = withCourses(recovery?.failures ?? []).some(
    (outcome) => outcome.failure === (failure ?? outcome.failure),
  );
  const timed = worstRun.stages.map(({ stage, seconds }) => ({ stage, durationUs: seconds * SECOND }));
  const [only, second] = worstRun.stages;
  const isInCause = only && !second && said.includes(`${durationText(only.seconds * SECOND)} ${only.text}`);
  const stages = hasTimeline || isInCause || timed.length === 0 ? [] : shownStages(timed);
  const run = runs === 1 ? "" : ` (${isChosen ? chosenRunClause(state) : `replication ${replication}`})`;
  const replay = command === null || runs === 1 ? [] : commandLines(withProgram(command, program), width);
  const heading = (text: string): Line[] => styledLines(wrapped(text, proseWidth(width), "  "), "bold");
  if (stages.length === 0)
    return replay.length === 0 ? [] : [...heading(`Replay the worst run${underText(worstRun)}:`), ...replay];
  return [
    ...heading(
      `Stages of the ${runs === 1 ? "" : "slowest "}recovery of ${service}${underText(worstRun)}${run}:`,
    ),
    ...stages.map(({ seconds, text }) => `${durationText(seconds * SECOND).padStart(9)}  ${displayed(text)}`),
    ...wrapped(
      `${incident ? `In that run, ${incident}.` : ""} ${replay.length > 0 ? "Replay it:" : ""}`,
      proseWidth(width),
    ),
    ...replay,
  ];
}
