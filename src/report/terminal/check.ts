import type { Severity } from "../../base/check/result.js";
import type { CheckReview, ReviewedFinding } from "../../base/check/review.js";
import { withProgram } from "../../base/command-line.js";
import { ENVIRONMENTS_TITLE, environmentTexts } from "../check/environments.js";
import { briefText, type FindingGroup, groupFindings, shortened } from "../check/groups.js";
import {
  GAPS_TITLE,
  HARMLESS_TITLE,
  LOST_TITLE,
  uncheckedParts,
  uncheckedTexts,
} from "../check/unchecked.js";
import {
  ADD_ONS_TITLE,
  acceptedTexts,
  addOnTexts,
  assumptionTexts,
  checkVerdict,
  coverageText,
  type Fact,
  factsOf,
  hasSetting,
  isChanged,
  locationText,
  lostTexts,
  NEWLY_ACCEPTED_TITLE,
  ruleText,
} from "../check/words.js";
import type { Status } from "../summary/types.js";
import { joinedSections, type Line, labelledLines, type Span, type Style, styledLines } from "./styles.js";
import { commandLines, proseWidth, wrapped } from "./wrap.js";

const SEVERITY_STYLES: Readonly<Record<Severity, Style>> = {
  critical: "bad",
  warning: "warning",
  info: "dim",
};
const STATUS_STYLES: Readonly<Record<Status, Style>> = {
  pass: "good",
  warn: "warning",
  fail: "bad",
  none: "bold",
};

/** The width of the column that holds the severity and the labels of a finding. */
const LABEL_WIDTH = 10;
const LIST_MAX = 5;
/** The most names for one reason why something that matters was not checked. Twice as many reasons are shown. */
const GAPS_MAX = 10;
/** The groups share this many entries for their similar findings, but each gets at least `SIMILAR_MIN`. */
const SIMILAR_TOTAL = 15;
const SIMILAR_MIN = 3;
/** Each recognised application adds an assumption, so only a large cluster has more. */
const ASSUMPTIONS_MAX = 20;

export interface CheckTextOptions {
  readonly width: number;
  /** The shell words that start Seatrial. */
  readonly program?: string | undefined;
  /** Shows every finding in full, with the command that replays it. */
  readonly details: boolean;
  /** The paths of the report and of the folder of patches, if they were written. */
  readonly report?: string | undefined;
  readonly patches?: string | undefined;
}

interface Layout {
  readonly width: number;
  readonly program: string | undefined;
  readonly details: boolean;
  /** The most entries that a list shows. */
  readonly max: number;
}

export function checkLines(review: CheckReview, options: CheckTextOptions): Line[] {
  const { details, report, patches } = options;
  const layout = {
    width: proseWidth(options.width),
    program: options.program,
    details,
    max: details ? Number.POSITIVE_INFINITY : LIST_MAX,
  };
  const { main, brief } = groupFindings(review, details);
  const { lost, gaps, harmless } = uncheckedParts(review);
  const isShortened = Math.max(lost.length, gaps.length) > GAPS_MAX || harmless.length > LIST_MAX;
  const grouped = main.filter((group) => group.length > 1).length;
  const similarMax = Math.max(SIMILAR_MIN, Math.floor(SIMILAR_TOTAL / grouped));
  return joinedSections([
    verdictLines(review, layout),
    listLines(
      `${LOST_TITLE}:`,
      shortened(lostTexts(lost), Math.max(layout.max, GAPS_MAX)),
      layout.width,
      "bad",
    ),
    listLines(`${NEWLY_ACCEPTED_TITLE}:`, acceptedTexts(review, "new"), layout.width, "warning"),
    ...main.map((group) => groupLines(group, similarMax, layout)),
    briefLines(brief, review.baseline !== undefined, layout),
    ...otherSections(review, layout),
    [
      ...(patches === undefined ? [] : [`Patches: ${patches}`]),
      ...(report === undefined ? [] : [`Report: ${report}`]),
      ...(details ? [] : detailsHint(review.findings.length > 0, isShortened)),
    ],
  ]);
}

/** The verdict, and the title and fix of as many findings as fit into `height` lines, while the check is running. */
export function previewLines(review: CheckReview, columns: number, height: number): Line[] {
  const width = proseWidth(columns);
  const findings = groupFindings(review, false).main.flat();
  const lines = [...verdictLines(review, { width }), ""];
  for (const [index, finding] of findings.entries()) {
    const own = [
      ...titleLines(finding, width),
      ...(finding.fix ? labelledLines(labelOf("Fix"), { text: finding.fix.summary }, width) : []),
    ];
    if (lines.length + own.length >= height) return [...lines, `and ${findings.length - index} more`];
    lines.push(...own);
  }
  return lines;
}

function detailsHint(hasFindings: boolean, isShortened: boolean): string[] {
  if (hasFindings) return ["Add --details to print every finding, with the command that replays it."];
  return isShortened ? ["Add --details to print everything that was not checked."] : [];
}

function verdictLines(review: CheckReview, { width }: Pick<Layout, "width">): Line[] {
  const { status, label, headline } = checkVerdict(review);
  const badge = { text: `${label}  `, style: STATUS_STYLES[status] };
  return [
    ...labelledLines(badge, { text: headline, style: "bold" }, width),
    ...labelledLines({ text: " ".repeat(badge.text.length) }, { text: coverageText(review) }, width),
  ];
}

function groupLines([first, ...similar]: FindingGroup, similarMax: number, layout: Layout): Line[] {
  const { width, details, max } = layout;
  const factLines = ({ label, text }: Fact): Line[] => labelledLines(labelOf(label), { text }, width);
  const similarTexts = similar.map((finding) => `${titleOf(finding)} (${locationText(finding)})`);
  return [
    ...titleLines(first, width),
    ...factLines({ label: "Rule", text: ruleText(first) }),
    ...factsOf(first, max).flatMap(factLines),
    ...(details && first.replay !== undefined
      ? [
          [{ text: "  Replay", style: "dim" } as const],
          ...commandLines(withProgram(first.replay, layout.program), width - 2).map((line) => `  ${line}`),
        ]
      : []),
    ...shortened(similarTexts, similarMax)
      .flatMap((text) => wrapped(text, width - LABEL_WIDTH, "  "))
      .map((text, index) => [labelOf(index === 0 ? "Similar" : ""), { text }]),
  ];
}

function labelOf(label: string): Span {
  return { text: `  ${label}`.padEnd(LABEL_WIDTH), style: "dim" };
}

function titleLines(finding: ReviewedFinding, width: number): Line[] {
  return labelledLines(severityLabel(finding.severity), { text: titleOf(finding), style: "bold" }, width);
}

function titleOf(finding: ReviewedFinding): string {
  return isChanged(finding) ? `(${finding.baseline?.state}) ${finding.title}` : finding.title;
}

function severityLabel(severity: Severity) {
  return { text: severity.toUpperCase().padEnd(LABEL_WIDTH), style: SEVERITY_STYLES[severity] };
}

function briefLines(groups: readonly FindingGroup[], hasBaseline: boolean, { width, max }: Layout): Line[] {
  const lines = groups.flatMap((group) =>
    labelledLines(severityLabel(group[0].severity), { text: briefText(group, max) }, width),
  );
  return hasBaseline && lines.length > 0
    ? [...styledLines(["Already in the baseline:"], "bold"), ...lines]
    : lines;
}

function otherSections(review: CheckReview, { width, max }: Layout): Line[][] {
  const list = (title: string, texts: readonly string[], style?: Style) =>
    listLines(title, texts, width, style);
  const { fixed = [], notRechecked = [] } = review.baseline ?? {};
  const { gaps, harmless } = uncheckedParts(review);
  const gapsMax = Math.max(max, GAPS_MAX);
  const titles = (findings: typeof fixed) =>
    shortened(
      findings.map(({ title }) => title),
      max,
    );
  const assumed = (canChange: boolean) =>
    shortened(
      assumptionTexts({ assumptions: review.assumptions.filter((one) => hasSetting(one) === canChange) }),
      Math.max(max, ASSUMPTIONS_MAX),
    );
  return [
    list("Fixed since the baseline:", titles(fixed), "good"),
    list("In the baseline, for Services that are gone or were not checked:", titles(notRechecked)),
    list("Accepted:", shortened(acceptedTexts(review, "others"), max)),
    list(`${ADD_ONS_TITLE}:`, shortened(addOnTexts(review), max)),
    list(`${ENVIRONMENTS_TITLE}:`, shortened(environmentTexts(review, max), gapsMax)),
    list(`${GAPS_TITLE}:`, shortened(uncheckedTexts(gaps, gapsMax), 2 * gapsMax), "warning"),
    list(`${HARMLESS_TITLE}:`, uncheckedTexts(harmless, max)),
    list("Assumed (seatrial.yaml can change this):", assumed(true)),
    list(review.assumptions.some(hasSetting) ? "Also assumed:" : "Assumed:", assumed(false)),
  ];
}

export function listLines(
  title: string,
  texts: readonly string[],
  width: number,
  style: Style = "bold",
): Line[] {
  if (texts.length === 0) return [];
  const items = texts.flatMap((text) => wrapped(text, width - 2, "  ").map((line) => `  ${line}`));
  return [...styledLines(wrapped(title, width), style), ...items];
}
