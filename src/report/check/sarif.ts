/** A check as SARIF 2.1.0, with the properties that GitHub code scanning requires. */

import type { Finding, Location, Severity } from "../../base/check/result.ts";
import type { AcceptedFinding, CheckReview, LostSubject, ReviewedFinding } from "../../base/check/review.ts";
import type { Omission } from "../../base/problem.ts";
import { RULE_NAMES, RULES, type RuleName } from "../../check/rules/list.ts";
import { lacksIntent } from "./gate.ts";
import { codeBlock } from "./markdown.ts";
import { OUTSIDE_PRODUCTION, placedTitle } from "./production.ts";
import { LOST_TITLE, lostText, uncheckedParts } from "./unchecked.ts";
import { addOnText, assumptionTexts, checkVerdict, factsOf } from "./words.ts";

const SCHEMA = "https://docs.oasis-open.org/sarif/sarif/v2.1.0/errata01/os/schemas/sarif-schema-2.1.0.json";

const LEVELS: Readonly<Record<Severity, string>> = { critical: "error", warning: "warning", info: "note" };
const BASELINE_STATES = { new: "new", worse: "updated", known: "unchanged" } as const;
const LIST_MAX = 10;

const LOST_DESCRIPTION =
  "The baseline checked this Service, workload or source. It has since lost its pods or its coverage.";
const LOST_RULE = {
  id: "lost-coverage",
  name: "LostCoverage",
  shortDescription: { text: LOST_TITLE },
  fullDescription: { text: LOST_DESCRIPTION },
  help: {
    text: `${LOST_DESCRIPTION} Correct the manifests, or write a new baseline if the change is intended.`,
  },
  properties: { tags: ["kubernetes", "reliability"] },
};

type PathOf = (file: string) => string;

/** `pathOf` converts a file's path to one that is relative to the repository and separated by "/". */
export function checkSarif(review: CheckReview, version: string, pathOf: PathOf): object {
  const { findings, accepted, addOns = [], services, warnings, baseline } = review;
  const { lost, gaps, harmless } = uncheckedParts(review);
  const rules = [...RULE_NAMES.map(descriptorOf), ...(baseline === undefined ? [] : [LOST_RULE])];
  const notices = (level: string, texts: readonly string[]) =>
    texts.map((text) => ({ level, message: message(text) }));
  return {
    $schema: SCHEMA,
    version: "2.1.0",
    runs: [
      {
        tool: { driver: { name: "Seatrial", semanticVersion: version, rules } },
        invocations: [
          {
            executionSuccessful: services.length > 0,
            toolExecutionNotifications: [
              ...notices("error", services.length === 0 ? [checkVerdict(review).headline] : []),
              ...[...gaps, ...harmless].map((entry) => uncheckedNotice(entry, pathOf)),
              ...notices("warning", warnings),
              ...notices(
                "note",
                assumptionTexts(review).map((text) => `Assumed: ${text}.`),
              ),
            ],
          },
        ],
        results: [
          // A subject without a position of its own points at the baseline that has it.
          ...lost.map((one) =>
            lostResult(one, { file: one.file ?? baseline?.file ?? "-", line: one.line ?? 1 }, pathOf),
          ),
          ...[...findings, ...accepted, ...addOns].map((finding) =>
            resultOf(finding, levelOf(finding, review), pathOf),
          ),
        ],
      },
    ],
  };
}

function descriptorOf(id: RuleName): object {
  const { description, remedy, example } = RULES[id].help;
  const plain = (markdown: string): string => markdown.replaceAll("`", "");
  return {
    id,
    name: id.replace(/(?:^|-)(\w)/g, (_, letter: string) => letter.toUpperCase()),
    shortDescription: { text: RULES[id].summary },
    fullDescription: { text: plain(description) },
    help: {
      text: plain(`${description}\n\n${remedy}`),
      markdown: [description, remedy, ...(example === undefined ? [] : [codeBlock(example, "yaml")])].join(
        "\n\n",
      ),
    },
    properties: { tags: ["kubernetes", "reliability"] },
  };
}

/** The level `error` can fail a pull request in code scanning, so it follows the verdict. */
function levelOf(finding: Finding | ReviewedFinding, review: CheckReview): string {
  if (finding.addOn !== undefined || finding.isOutsideProduction) return "note";
  if (!("fails" in finding)) return LEVELS[finding.severity];
  if (finding.severity === "critical") return lacksIntent(finding, review) ? LEVELS.warning : LEVELS.critical;
  return LEVELS[(finding.fails && finding.intent?.severity) || finding.severity];
}

/** Code scanning tells results apart only by their rules and lines, so one result stands for all environments. */
function resultOf(
  finding: Finding | ReviewedFinding | AcceptedFinding,
  level: string,
  pathOf: PathOf,
): object {
  const { id, rule, severity, subject, affected, present, condition } = finding;
  const { environments, environmentIds } = finding;
  const facts = factsOf(finding, LIST_MAX).map(({ label, text }) => `${label}: ${text}`);
  const baseline = "baseline" in finding ? finding.baseline : undefined;
  return {
    ruleId: rule,
    ruleIndex: RULE_NAMES.indexOf(rule as RuleName),
    level,
    message: message([`${placedTitle(finding)}.`, ...facts].join("\n")),
    ...placeOf(environmentIds?.[0] ?? id, subject, finding, pathOf),
    ...(baseline && { baselineState: BASELINE_STATES[baseline.state] }),
    suppressions: suppressionsOf(finding, pathOf),
    properties: {
      severity,
      affected,
      ...(environments && { environments }),
      ...(environmentIds && { environmentIds }),
      ...(present && { present }),
      ...(condition && { condition }),
    },
  };
}

function suppressionsOf(finding: Finding | AcceptedFinding, pathOf: PathOf): object[] {
  const suppression = { kind: "external", status: "accepted" };
  if ("accepted" in finding)
    return [
      {
        ...suppression,
        justification: finding.accepted.reason,
        location: locationOf(finding.accepted, pathOf),
      },
    ];
  const justification = finding.isOutsideProduction ? OUTSIDE_PRODUCTION : addOnText(finding);
  return justification === undefined ? [] : [{ ...suppression, justification }];
}

function lostResult(lost: LostSubject, location: Location, pathOf: PathOf): object {
  const id = `${LOST_RULE.id}:${lost.subject}`;
  return {
    ruleId: LOST_RULE.id,
    ruleIndex: RULE_NAMES.length,
    level: "error",
    message: message(`${LOST_TITLE}: ${lostText(lost)}.`),
    ...placeOf(id, lost.subject, location, pathOf),
    baselineState: "new",
    suppressions: [],
  };
}

function uncheckedNotice(omission: Omission, pathOf: PathOf): object {
  const { subject, affectsVerdict, file, line } = omission;
  return {
    level: affectsVerdict ? "warning" : "note",
    message: message(`${subject} was not checked: ${omission.message}.`),
    ...(line !== undefined && { locations: [locationOf({ file, line }, pathOf)] }),
  };
}

function placeOf(id: string, subject: string, location: Location, pathOf: PathOf): object {
  return {
    locations: [{ ...locationOf(location, pathOf), logicalLocations: [{ fullyQualifiedName: subject }] }],
    // GitHub's upload action computes `primaryLocationLineHash` from the file, and warns about any other value.
    partialFingerprints: {
      "seatrialFinding/v1": id,
      ...(location.file === "-" && { primaryLocationLineHash: id }),
    },
  };
}

function locationOf({ file, line }: Location, pathOf: PathOf): object {
  const uri = file === "-" ? "stdin" : pathOf(file).split("/").map(encodeURIComponent).join("/");
  return { physicalLocation: { artifactLocation: { uri }, region: { startLine: Math.max(1, line) } } };
}

/** In a SARIF message, square brackets mark a link and braces mark a placeholder (sections 3.11.5 and 3.11.6). */
function message(text: string): { readonly text: string } {
  return { text: text.replace(/[\\[\]]/g, "\\$&").replace(/[{}]/g, "$&$&") };
}
