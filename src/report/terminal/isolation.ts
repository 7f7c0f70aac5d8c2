/** How policies keep the rules of isolation, and what that costs: pods that wait, and nodes in use. */

import { type MetricName, scenarioMetric } from "../../base/metrics/metric-table.js";
import { fittedTableLines } from "../../base/text-table.js";
import { durationText } from "../../base/units/duration-text.js";
import { SECOND } from "../../base/units/time.js";
import { figureText, NONE } from "./figures.js";
import type { ResultView } from "./result-view.js";

const RULE = "isolation/";

/** One column a policy. Without rules in the scenario what manifests ask for is shown with the `details` alone. */
export function isolationLines(view: ResultView, width: number, details: boolean): string[] {
  const required = view.subjects("violation");
  const preferred = view.subjects("preferenceKept");
  const own = manifestRow(view);
  const isDeclared = required.length + preferred.length > 0;
  if (!isDeclared && (!details || own === undefined)) return [];
  const cells = (text: (policy: string) => string): string[] => view.policies.map(text);
  const figure = (metric: MetricName, of: string) => (policy: string) => {
    const row = view.row(policy, metric, of);
    return row === undefined ? NONE : figureText({ ...row, zeroFailureUpper95: null }, undefined);
  };
  const rows = [
    ...required.map((of) => [
      `${of.slice(RULE.length)}, broken for`,
      ...cells((policy) =>
        view.row(policy, "violation", of)?.max === 0 ? "never" : figure("violation", of)(policy),
      ),
    ]),
    ...required
      .filter((of) => view.happened("violationWorst", of))
      .map((of) => [
        `${of.slice(RULE.length)}, most pods in violation`,
        ...cells((policy) =>
          view.row(policy, "violationWorst", of)?.max === 0 ? NONE : figure("violationWorst", of)(policy),
        ),
      ]),
    ...preferred.map((of) => [
      `${of.slice(RULE.length)}, preferred, satisfied`,
      ...cells(figure("preferenceKept", of)),
    ]),
    ...(own === undefined ? [] : [own]),
    [scenarioMetric("podsPending").label, ...cells(figure("podsPending", "cluster"))],
    ...(isDeclared ? [[scenarioMetric("nodesUsed").label, ...cells(figure("nodesUsed", "cluster"))]] : []),
  ];
  return fittedTableLines({ header: ["Isolation", ...view.policies], rows }, width);
}

/** How long constraints that manifests insist on were broken, summed over them, mean over the replications. */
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
  return ["required by manifests, broken for", ...cells];
}
