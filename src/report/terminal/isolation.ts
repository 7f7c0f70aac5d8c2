/**
 * Formats the isolation table. For each scheduling policy, it shows how well the isolation rules were
 * satisfied, and what that cost in Pending pods and nodes in use.
 */

import { keptMinimum } from "../../assessment/judgement/isolation.ts";
import { type MetricName, scenarioMetric } from "../../base/metrics/metric-table.ts";
import { fittedTableLines } from "../../base/text-table.ts";
import { durationText } from "../../base/units/duration-text.ts";
import { SECOND } from "../../base/units/time.ts";
import { SECOND_LOSS_TEXT } from "../summary/facts/isolation.ts";
import { estimateText, NONE } from "./estimates.ts";
import type { ResultView } from "./result-view.ts";

const RULE = "isolation/";
const FOOTNOTE = "*";

/**
 * Returns the isolation table, with one column for each policy. If the scenario declares no isolation rules,
 * the table covers only the constraints in the manifests, and is shown only with `details`.
 */
export function isolationLines(view: ResultView, width: number, details: boolean): string[] {
  const required = view.subjects("violation");
  const preferred = view.subjects("preferenceKept");
  const manifests = manifestRow(view);
  const isDeclared = required.length + preferred.length > 0;
  if (!isDeclared && (!details || manifests === undefined)) return [];
  const cells = (text: (policy: string) => string): string[] => view.policies.map(text);
  const estimate = (metric: MetricName, of: string) => (policy: string) => {
    const row = view.row(policy, metric, of);
    if (row === undefined) return NONE;
    const { mean, ci95High, unit } = row;
    // Without an interval, nothing else limits the digits of a mean count.
    const isExactCount = mean !== null && (ci95High ?? mean) === mean && ["pods", "nodes"].includes(unit);
    return isExactCount
      ? String(Number(mean.toFixed(2)))
      : estimateText({ ...row, zeroFailureUpper95: null });
  };
  const isHeld = (policy: string, of: string): boolean =>
    view.row(policy, "violation", of) !== undefined &&
    view.result.replications.every((run) => run.policy !== policy || keptMinimum(run, of));
  const hasFootnote = required.some((of) =>
    view.policies.some((policy) => isHeld(policy, of) && view.row(policy, "violation", of)?.max !== 0),
  );
  const rows = [
    ...required.map((of) => [
      `${of.slice(RULE.length)}, broken (sum over workloads)`,
      ...cells((policy) => {
        if (view.row(policy, "violation", of)?.max === 0) return "never";
        return isHeld(policy, of) ? `never${FOOTNOTE}` : estimate("violation", of)(policy);
      }),
    ]),
    ...required
      .filter((of) => view.policies.some((policy) => !isHeld(policy, of)))
      .map((of) => [
        `${of.slice(RULE.length)}, most pods in violation`,
        ...cells((policy) =>
          view.row(policy, "violationWorst", of)?.max === 0 ? NONE : estimate("violationWorst", of)(policy),
        ),
      ]),
    ...preferred.map((of) => [
      `${of.slice(RULE.length)}, preferred, satisfied`,
      ...cells(estimate("preferenceKept", of)),
    ]),
    ...(manifests === undefined ? [] : [manifests]),
    [scenarioMetric("podsPending").label, ...cells(estimate("podsPending", "cluster"))],
    ...(isDeclared ? [[scenarioMetric("nodesUsed").label, ...cells(estimate("nodesUsed", "cluster"))]] : []),
  ];
  return [
    ...fittedTableLines({ header: ["Isolation", ...view.policies], rows }, width),
    ...(hasFootnote ? [`${FOOTNOTE} ${SECOND_LOSS_TEXT}`] : []),
  ];
}

/**
 * Returns the table row that shows for how long the required placement constraints in the manifests were
 * violated. The time is summed over the constraints and averaged over the replications.
 */
function manifestRow(view: ResultView): string[] | undefined {
  const runs = view.result.replications.map(({ policy, isolation }) => {
    const rows = (isolation?.rules ?? []).filter(
      ({ source, level }) => source === "manifest" && level === "required",
    );
    return { policy, rows, seconds: rows.reduce((sum, { violatedUs }) => sum + violatedUs, 0) / SECOND };
  });
  if (runs.every(({ rows }) => rows.length === 0)) return undefined;
  const cells = view.policies.map((policy) => {
    const seconds = runs.filter((run) => run.policy === policy).map((run) => run.seconds);
    if (seconds.length === 0) return NONE;
    const sum = seconds.reduce((all, one) => all + one, 0);
    return sum === 0 ? "never" : durationText((sum / seconds.length) * SECOND);
  });
  return ["required by manifests, broken (sum)", ...cells];
}
