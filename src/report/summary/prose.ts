/** The sentences that the terminal and the pages both build from a summary. */

import type { VerdictStatus } from "../../assessment/label.ts";
import { type Assumption, shownFileOf } from "../../base/assumption.ts";
import { percentText } from "../../base/metrics/metric-text.ts";
import { SECOND } from "../../base/units/time.ts";
import { capitalised } from "../../base/words.ts";
import type { RankedCause } from "../causes.ts";
import { resultWord } from "../data/service-states.ts";
import { affectedRunsText } from "../run-counts.ts";
import type { RankedFact } from "./facts/table.ts";
import type { Headline, ObjectiveResult, Summary } from "./types.ts";

export const STATUS_LABELS: Readonly<Record<VerdictStatus, string>> = {
  pass: "PASS",
  warn: "WARN",
  fail: "FAIL",
  none: "",
};

/** The result of an objective, in the words of the table of failures. */
export function objectiveResultCell({
  status,
  isUndecided,
  untested,
  atRisk,
  hasNoSubject,
}: ObjectiveResult): string {
  if (hasNoSubject) return "does not apply";
  if (isUndecided) return resultWord("undecided");
  if (untested === "all") return "not tested";
  if (atRisk || status === "warn") return resultWord("atRisk");
  return status === "none" ? "met (assumed)" : resultWord(status === "fail" ? "missed" : "met");
}

/** The first of the sentences becomes the headline. */
export function verdictOf(status: VerdictStatus, sentences: readonly string[]): Headline {
  const [headline = "", ...others] = sentences;
  return { status, headline, detail: others.join(" "), text: sentences.join(" "), sentences };
}

/** A sentence that can also follow an introduction, such as "With BestFit, ". */
export interface Sentence {
  readonly text: string;
  /** True if the first word is a name or a Kubernetes kind, whose case must not change. */
  readonly startsWithName: boolean;
}

/** Makes a sentence of a clause in which only names have capitals. */
export function sentenceFrom(clause: string): Sentence {
  const start = capitalised(clause);
  return { text: `${start}.`, startsWithName: start === clause };
}

/** Says which policy a sentence is about. Returns "" for an empty one. */
export function withPolicy(policy: string, { text, startsWithName }: Sentence): string {
  if (text === "") return "";
  return `With ${policy}, ${startsWithName ? text : text.slice(0, 1).toLowerCase() + text.slice(1)}`;
}

/** Returns "" for a fact that has no sentences. */
export function firstSentenceOf({ sentences: [text = ""], startsWithName = false }: RankedFact): Sentence {
  return { text, startsWithName };
}

/** Says what happened under the baseline of a comparison. Returns "" for a single policy. */
export function baselineText({ policy, baseline, facts }: Summary): string {
  // The text joins the sentences of the stated facts, so it starts as the first of them does.
  const startsWithName = facts.find(({ isStated }) => isStated)?.startsWithName ?? false;
  return withPolicy(policy, { text: baseline, startsWithName });
}

const CAUSES_MAX = 3;

/** The causes that are worth reading: those that matter, or else the largest if it failed a whole request. They belong to one failure. */
export function mainCauses(causes: readonly RankedCause[]): RankedCause[] {
  return causes
    .filter(({ failure }) => failure === causes[0]?.failure)
    .filter(({ matters, worst }, index) => matters || (index === 0 && worst.failedRequests >= 1))
    .filter(({ atExpiry, isLastingOverload }, index) => atExpiry || isLastingOverload || index < CAUSES_MAX);
}

/**
 * The causes to remedy: the one that remained when a missed RTO ran out, and then the one that ends the largest outage,
 * if it ends later. Removing another would not shorten the outage. An overload that lasts comes before both.
 */
export function decidingCauses(causes: readonly RankedCause[]): RankedCause[] {
  const main = mainCauses(causes);
  const [largest] = main;
  if (largest === undefined) return [];
  const outlasts = (a: RankedCause, b: RankedCause): boolean => a.worst.untilUs > b.worst.untilUs + SECOND;
  const last = main
    .filter(({ worst }) => worst.fromUs <= largest.worst.untilUs + SECOND)
    .reduce((latest, one) => (outlasts(one, latest) ? one : latest), largest);
  const expired = main.find(({ atExpiry }) => atExpiry);
  const overload = main.find(({ isLastingOverload }) => isLastingOverload);
  if (overload !== undefined) {
    if (expired === undefined || expired.isLastingOverload) return [overload];
    // Replacements come too late for an overload that had begun by then, so the survivors must carry the load.
    return expired.isOverload ? [expired, overload] : [overload, expired];
  }
  if (expired === undefined) return [last];
  return outlasts(last, expired) ? [expired, last] : [expired];
}

export function causeText({ sentence, when, runs, ofRuns }: RankedCause): string {
  const inRuns = affectedRunsText(runs, ofRuns);
  return `${sentence} Requests failed ${when}${inRuns && ` (${inRuns})`}.`;
}

/** Returns ` under NAME`, or "" if the failures do not take turns. */
export function underText({ failure }: { readonly failure?: string | undefined }): string {
  return failure === undefined ? "" : ` under ${failure}`;
}

/** For example `nodeSelector (app.yaml:14)`, or "" if no setting is to blame. */
export function settingText({ setting, location }: Pick<RankedCause, "setting" | "location">): string {
  return location === "" ? setting : `${setting} (${location})`;
}

/** Each assumption with the place that changes it. Those that decide the result come first. */
export function assumptionTexts({ assumptions }: Pick<Summary, "assumptions">): string[] {
  const rank = ({ decidesResult, isKey }: Assumption): number => (decidesResult ? 0 : isKey ? 1 : 2);
  return assumptions
    .toSorted((a, b) => rank(a) - rank(b))
    .map((assumption) => {
      const { text, line, field } = assumption;
      if (line === undefined && field !== undefined) return `${text} (${field})`;
      return `${text} (${shownFileOf(assumption)}${line === undefined ? "" : `:${line}`})`;
    });
}

/** Returns "" if nothing was assumed. */
export function assumptionsText(
  summary: Pick<Summary, "assumptions">,
  max = Number.POSITIVE_INFINITY,
): string {
  const texts = assumptionTexts(summary);
  const more = texts.length > max ? [`${texts.length - max} more (--details)`] : [];
  return texts.length === 0 ? "" : `Assumed: ${[...texts.slice(0, max), ...more].join("; ")}.`;
}

export function statedSentences(facts: readonly RankedFact[]): string[] {
  return facts.flatMap(({ isStated, sentences }) => (isStated ? sentences : []));
}

/** Returns the text of each finding. */
export function findingsOf(facts: readonly RankedFact[]): string[] {
  return facts.flatMap(({ isFinding, sentences }) => (isFinding ? sentences.join(" ") : []));
}

/** The injected failures and the findings, unless the verdict or the baseline already states them. */
export function unstated({ incident, facts }: Summary): { incident: string; findings: string[] } {
  return {
    incident: statedSentences(facts).includes(incident) ? "" : incident,
    findings: findingsOf(facts.filter(({ isStated }) => !isStated)),
  };
}

/** Returns the remarks that follow the recovery table, because it has no column for them. */
export function tableRemarks({ facts, opening }: Summary): string[] {
  return facts
    .flatMap(({ kind, sentences }) =>
      kind === "rerouting" || kind === "allUnhealthy" ? sentences.join(" ") : [],
    )
    .filter((text) => !opening.sentences.includes(text));
}

/** A summary as paragraphs and list items, for the pages. */
export function proseOf(summary: Summary): { paragraphs: string[]; items: string[] } {
  const { incident, findings } = unstated(summary);
  const paragraphs = [summary.verdict.text, baselineText(summary), incident, assumptionsText(summary)];
  const causes = mainCauses(summary.causes).map((cause) =>
    `${percentText(cause.share)} of the failed requests${underText(cause)}: ${causeText(cause)} ${cause.remedy}`.trimEnd(),
  );
  return { paragraphs: paragraphs.filter((text) => text !== ""), items: [...causes, ...findings] };
}
