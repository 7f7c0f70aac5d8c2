/**
 * Combines a study with the alternatives that extend it, for one document.
 *
 * Each part has its own verdict, and a manager reads only the first line. That line therefore has the worst of them. For
 * example, a study that passes, but loses all its data to ransomware, is a FAIL that names the damaged data. Another layout
 * is not the user's system, so its misses do not count. What one part has tried is removed from what the others list as
 * not covered.
 */
import { combinedStatus } from "../../assessment/combined-status.ts";
import type { VerdictStatus } from "../../assessment/label.ts";
import { capitalised, countText, listText } from "../../base/words.ts";
import type { RunReport } from "../data/run.ts";
import type { PrintedLayouts } from "./layouts.ts";
import { NAMED_MAX, restsOnSentences } from "./placeholder-text.ts";

export type PrintedRun = Pick<RunReport, "verdict" | "brief" | "printed" | "recovery" | "serviceTable">;

export interface Alternative {
  readonly topic: "wayBack" | "slow" | "damage" | "clusters" | "etcd";
  readonly title: string;
  readonly question: string;
  /** Repeats the results in the study's folder. */
  readonly command: string;
  readonly outcome: AlternativeOutcome;
}

export type AlternativeOutcome =
  | { readonly kind: "run"; readonly run: PrintedRun }
  | { readonly kind: "layouts"; readonly layouts: PrintedLayouts }
  | { readonly kind: "absent"; readonly reason: keyof typeof ABSENCES };

export const ABSENCES = {
  notRun: "It was not run.",
  stopped: "It was stopped before it had a result.",
  invalid: "It could not be run, because its description has errors.",
  error: "Its simulation ended in an error.",
};

/** A part that has a verdict on the user's system. */
export interface JudgedPart extends Pick<Alternative, "title" | "question"> {
  readonly run: PrintedRun;
}

export interface OverallVerdict {
  readonly status: VerdictStatus;
  readonly label?: string | undefined;
  readonly headline: string;
  readonly detail: string;
}

export const BASE_TITLE = "Outages";

export function judgedParts(base: PrintedRun, alternatives: readonly Alternative[]): JudgedPart[] {
  return [
    { title: BASE_TITLE, question: "What are the RTO and the RPO under each failure?", run: base },
    ...alternatives.flatMap(({ title, question, outcome }) =>
      outcome.kind === "run" ? { title, question, run: outcome.run } : [],
    ),
  ];
}

export function overallVerdict(base: PrintedRun, alternatives: readonly Alternative[]): OverallVerdict {
  const parts = judgedParts(base, alternatives);
  const statuses = parts.map(({ run }) => run.verdict.status);
  const status = combinedStatus(statuses);
  const worst = parts.filter(({ run }) => run.verdict.status === status);
  const absent = alternatives.filter(({ outcome }) => outcome.kind === "absent");
  const ownMisses = alternatives.filter(
    ({ outcome }) => outcome.kind === "layouts" && outcome.layouts.isOwnMissed,
  );
  const isContradicted = status !== "fail" && ownMisses.length > 0;
  const headline = parts.length === 1 ? base.printed.statement : partsSentence(status, worst, parts.length);
  const detail = [
    ...(isContradicted ? [headline] : []),
    ...(parts.length === 1 ? base.printed.reasons : []),
    ...(parts.length === 1 ? restsOnSentences(base.printed.placeholders) : placeholderSentences(worst)),
    ...(base.printed.proposals.length > 0 ? ["This result depends on the proposed changes below."] : []),
    ...(absent.length > 0
      ? [
          `${countText(absent.length, "part")} of the study ${absent.length === 1 ? "is" : "are"} not covered.`,
        ]
      : []),
  ].join(" ");
  if (isContradicted)
    return {
      status: combinedStatus(statuses, true),
      headline: `This study's own layout misses an objective in the comparison of ${titlesOf(ownMisses)}.`,
      detail,
    };
  return { status, label: worst.find(({ run }) => run.verdict.label)?.run.verdict.label, headline, detail };
}

/** A part inherits most of its placeholders, so each names only those that no earlier part has named. */
function placeholderSentences(parts: readonly JudgedPart[]): string[] {
  const named = new Set<string>();
  return parts.flatMap(({ title, run }) => {
    const { all, deciding } = run.printed.placeholders;
    // The first few of many would be named as if they had decided something.
    const names = (deciding.length === 0 && all.length <= NAMED_MAX ? all : deciding)
      .filter((name) => !named.has(name))
      .slice(0, NAMED_MAX);
    for (const name of names) named.add(name);
    if (names.length === 0) return [];
    return `The verdict on ${titlesOf([{ title }])} rests on ${names.length === 1 ? "a placeholder" : "placeholders"}: ${names.join("; ")}.`;
  });
}

/** Whether the further scenarios have a part in the overall verdict. Otherwise it is that of the study. */
export function hasFurtherVerdicts(alternatives: readonly Alternative[]): boolean {
  return alternatives.some(
    ({ outcome }) => outcome.kind === "run" || (outcome.kind === "layouts" && outcome.layouts.isOwnMissed),
  );
}

function partsSentence(status: VerdictStatus, worst: readonly JudgedPart[], count: number): string {
  const some = `${worst.length} of the ${count} parts that were judged`;
  const sentences: Record<VerdictStatus, string> = {
    pass: `The objectives are met in ${count === 2 ? "both" : `all ${count}`} parts that were judged.`,
    fail: `The objectives are not met in ${some}: ${titlesOf(worst)}.`,
    warn: `There are reservations about ${some}: ${titlesOf(worst)}.`,
    none: `There is no verdict for lack of stated objectives on ${titlesOf(worst)}.`,
  };
  return sentences[status];
}

function titlesOf(parts: readonly { readonly title: string }[]): string {
  const titles = parts.map(({ title }) => title.charAt(0).toLowerCase() + title.slice(1));
  return listText(titles, titles.length);
}

/** An alternative adds only what the study has not said. */
export function dataCaveats(base: PrintedRun, alternatives: readonly Alternative[]): string[] {
  const baseCaveats = base.printed.dataCaveats;
  return judgedParts(base, alternatives).flatMap(({ title, run }) =>
    run === base
      ? baseCaveats
      : run.printed.dataCaveats
          .filter((text) => !baseCaveats.some((said) => said.startsWith(text)))
          .map((text) => `${title}: ${text}`),
  );
}

/** Lists what no part has tried. The summary has the reason for each alternative without a result. */
export function notCovered(base: PrintedRun, alternatives: readonly Alternative[]): string[] {
  const parts = judgedParts(base, alternatives);
  const all = parts.map(({ run }) => run.printed.untried);
  const { untried, hasMargins, objectives } = base.printed;
  const absent = alternatives.filter(({ outcome }) => outcome.kind === "absent");
  const failures = untried.failures.filter(
    ({ kind }) =>
      !absent.some(({ topic }) => topic === kind) &&
      all.every((other) => other.failures.some((failure) => failure.kind === kind)),
  );
  const { damage, hasAttack } = all.findLast(({ hasDamage }) => hasDamage) ?? untried;
  const hasLayouts = alternatives.some(({ topic }) => topic === "clusters" || topic === "etcd");
  return [
    ...(absent.length > 0 ? [`${capitalised(titlesOf(absent))}, as the summary says.`] : []),
    ...parts.flatMap(({ title, run }) =>
      run === base
        ? run.printed.gaps
        : run.printed.gaps.filter((gap) => !base.printed.gaps.includes(gap)).map((gap) => `${title}: ${gap}`),
    ),
    ...damage,
    ...(failures.length > 0 ? [`Not simulated: ${failures.map(({ text }) => text).join("; ")}.`] : []),
    ...untried.nodes,
    ...(hasLayouts || base.printed.system.links.length === 0 ? [] : ["Other layouts, and their prices."]),
    ...(hasMargins || objectives.length === 0
      ? []
      : ["How wrong the inputs may be before the verdict turns."]),
    `${hasAttack ? "Other attacks" : "Attacks"}, faults in the applications' code, and mistakes of the people who recover.`,
  ];
}
