/**
 * A check as JUnit XML. Each finding is a test case, and so is each Service and worker without one. GitLab identifies a case
 * by its suite, `classname` and `name`, so these hold no figures, and it shows only the text of an element, so
 * the text repeats the `message`.
 */

import type { Finding, Location } from "../../base/check/result.ts";
import type { CheckReview, ReviewedFinding } from "../../base/check/review.ts";
import { omissionPlace } from "../../base/problem.ts";
import { lacksIntent, NO_INTENT } from "./gate.ts";
import { OUTSIDE_TITLE, placedTitle } from "./production.ts";
import { LOST_TITLE, uncheckedParts } from "./unchecked.ts";
import { assumptionTexts, checkVerdict, factsOf, locationText } from "./words.ts";

interface TestCase {
  readonly classname: string;
  readonly name: string;
  readonly file?: string;
  readonly outcome?: {
    readonly element: "failure" | "skipped";
    readonly message: string;
    readonly text?: string;
  };
}

/** `pathOf` converts a file's path to one that is relative to the repository. */
export function checkJunit(review: CheckReview, pathOf: (file: string) => string): string {
  const cases = testCases(review, pathOf);
  const count = (element: string): number =>
    cases.filter(({ outcome }) => outcome?.element === element).length;
  const totals = { tests: cases.length, failures: count("failure"), errors: 0 };
  const notes = [...review.warnings, ...assumptionTexts(review).map((text) => `Assumed: ${text}`)];
  return [
    '<?xml version="1.0" encoding="UTF-8"?>',
    `<testsuites${attributes({ name: "seatrial check", ...totals })}>`,
    `  <testsuite${attributes({ name: review.name, ...totals, skipped: count("skipped") })}>`,
    ...cases.map(caseElement),
    `    <system-out>${escaped(notes.join("\n"))}</system-out>`,
    "  </testsuite>",
    "</testsuites>\n",
  ].join("\n");
}

function testCases(review: CheckReview, pathOf: (file: string) => string): TestCase[] {
  const { findings, accepted, addOns = [], services, workers, passed, failOn } = review;
  const { lost, gaps, harmless } = uncheckedParts(review);
  const fileOf = ({ file = "-" }: Partial<Location>) => file !== "-" && { file: pathOf(file) };
  const caseOf = (finding: Finding, element: "failure" | "skipped", message: string): TestCase => ({
    classname: finding.subject,
    name: finding.id,
    ...fileOf(finding),
    outcome: { element, message, text: findingText(finding) },
  });
  const excuse = (finding: ReviewedFinding): string => {
    if (finding.isOutsideProduction) return OUTSIDE_TITLE;
    if (lacksIntent(finding, review)) return NO_INTENT;
    return finding.baseline?.state === "known"
      ? "Already in the baseline"
      : `Does not fail with --fail-on ${failOn}`;
  };
  const involved = new Set(
    [...findings, ...accepted, ...addOns].flatMap(({ subject, affected, isOutsideProduction }) =>
      isOutsideProduction ? [] : [subject, ...affected],
    ),
  );
  const nothingChecked: TestCase = {
    classname: "cluster",
    name: "a Service was checked",
    outcome: { element: passed ? "skipped" : "failure", message: checkVerdict(review).headline },
  };
  return [
    ...(services.length === 0 ? [nothingChecked] : []),
    ...lost.map(
      (one): TestCase => ({
        classname: one.subject,
        name: "no findings",
        ...fileOf(one),
        outcome: { element: passed ? "skipped" : "failure", message: `${LOST_TITLE}: ${one.reason}` },
      }),
    ),
    ...findings.map((one) =>
      one.fails
        ? caseOf(one, "failure", placedTitle(one))
        : caseOf(one, "skipped", `${excuse(one)}: ${placedTitle(one)}`),
    ),
    ...accepted.map((one) => caseOf(one, "skipped", `Accepted: ${one.accepted.reason}`)),
    ...addOns.map((one) => caseOf(one, "skipped", `An add-on of the provider: ${placedTitle(one)}`)),
    ...[...services, ...workers]
      .filter((service) => !involved.has(service))
      .map((classname) => ({ classname, name: "no findings" })),
    // An object can have several reasons, but a test case must be unique.
    ...[...Map.groupBy([...gaps, ...harmless], (one) => `${one.type} ${one.subject}`).values()].flatMap(
      ([first, ...others]): TestCase[] => {
        if (first === undefined) return [];
        const message = `Not checked: ${[first, ...others].map((omission) => omission.message).join("; ")}`;
        const name = first.type === "feature" ? "fully simulated" : "no findings";
        return [
          {
            classname: first.subject,
            name,
            ...fileOf(omissionPlace(first)),
            outcome: { element: "skipped", message },
          },
        ];
      },
    ),
  ];
}

function findingText(finding: Finding): string {
  return [
    `${finding.severity.toUpperCase()}: ${finding.title} (${locationText(finding)})`,
    ...factsOf(finding, Number.POSITIVE_INFINITY).map(({ label, text }) => `${label}: ${text}`),
    ...(finding.replay === undefined ? [] : [`Replay: ${finding.replay}`]),
  ].join("\n");
}

function caseElement({ outcome, ...names }: TestCase): string {
  const start = `    <testcase${attributes(names)}`;
  if (outcome === undefined) return `${start}/>`;
  const { element, message, text = "" } = outcome;
  const body = text.includes(message) ? text : `${message}\n${text}`.trimEnd();
  return `${start}>\n      <${element}${attributes({ message })}>${escaped(body)}</${element}>\n    </testcase>`;
}

function attributes(values: Readonly<Record<string, string | number>>): string {
  return Object.entries(values)
    .map(([name, value]) => ` ${name}="${escaped(String(value)).replaceAll("\n", "&#10;")}"`)
    .join("");
}

/** XML 1.0 cannot hold most control characters or a lone surrogate, not even as a character reference. */
function escaped(text: string): string {
  return text
    .replace(/(?![\t\n])[\p{Cc}\p{Cs}\uFFFE\uFFFF]/gu, "\uFFFD")
    .replaceAll("&", "&amp;")
    .replaceAll("<", "&lt;")
    .replaceAll(">", "&gt;")
    .replaceAll('"', "&quot;");
}
