/** The table that the workloads with one replica share, so that they do not displace the other findings. */

import { outlastsRepair } from "../../base/check/recovery.ts";
import { type Finding, TRIAL_NOUNS } from "../../base/check/result.ts";
import type { ReviewedFinding } from "../../base/check/review.ts";
import type { TextTable } from "../../base/text-table.ts";
import { secondsText } from "../../base/units/duration-text.ts";
import { capitalised, listText, nameText } from "../../base/words.ts";
import { lastingText } from "../phrases/lasting.ts";
import { environmentsText } from "./production.ts";
import { isChanged } from "./words.ts";

type Column = readonly [title: string, cellOf: (finding: ReviewedFinding) => string];

/** A finding that has become worse needs a sentence that says how. */
export function isTabulated({ hasOnePod, baseline }: ReviewedFinding): boolean {
  return hasOnePod === true && baseline?.state !== "worse";
}

/** One finding alone is shown in full. */
export function isTable(group: readonly ReviewedFinding[]): boolean {
  return group.length > 1 && group.every(isTabulated);
}

export function tableTitle(group: readonly ReviewedFinding[]): string {
  const failing = group.filter(({ fails }) => fails).length;
  const which = `; ${failing} of them ${failing === 1 ? "fails" : "fail"} the check`;
  return `${group.length} workloads have one replica${environmentsText(group)}${failing > 0 && failing < group.length ? which : ""}`;
}

/** Leaves out the columns that are the same in all rows. The environments come after `more`. */
export function tableOf(findings: readonly ReviewedFinding[], ...more: Column[]): TextTable {
  const ifVaried = (column: Column): Column[] => (new Set(findings.map(column[1])).size > 1 ? [column] : []);
  const [trial, other] = new Set(findings.map(({ trial }) => TRIAL_NOUNS[trial.kind]));
  const columns: Column[] = [
    ["Name", (one) => `${nameText(one.subject)}${isChanged(one) ? " (new)" : ""}`],
    ...ifVaried(["Severity", ({ severity }) => severity]),
    other === undefined
      ? [capitalised(trial ?? ""), outageLengthText]
      : ["Outage", (one) => `${outageLengthText(one)} (${TRIAL_NOUNS[one.trial.kind]})`],
    ...more,
    ...ifVaried(["In", ({ environments = [] }) => listText(environments, 1)]),
  ];
  return {
    header: columns.map(([title]) => title),
    rows: findings.map((finding) => columns.map(([, cellOf]) => cellOf(finding))),
    labelColumns: columns.length,
  };
}

export function outageLengthText(finding: Finding): string {
  if (!finding.figures.untilRepair) return secondsText(finding.figures.downSeconds);
  return lastingText(outlastsRepair(finding.trial, finding) ? { hasNothingToRepair: true } : {});
}
