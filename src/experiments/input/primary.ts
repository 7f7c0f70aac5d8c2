/** Applies `--primary` to a scenario, and checks it as early as each mistake can be known. */

import { METRICS } from "../../base/metrics/metric-table.ts";
import type { MetricRef } from "../../base/metrics/ranking.ts";
import type { Problem } from "../../base/problem.ts";
import { closestOf } from "../../base/spelling.ts";
import { listText } from "../../base/words.ts";
import type { ScenarioModel } from "../../cluster/model/model.ts";
import type { Problems } from "../../kube/read/problems.ts";
import { unknownSubject } from "../../scenario/compile/checks.ts";
import { checkMetricName } from "../../scenario/objectives.ts";
import type { ScenarioFile } from "../../scenario/scenario.ts";
import { BadInput } from "./bad-input.ts";

type Scenario = ScenarioFile["scenario"];

const NAMES_MAX = 40;

export function withPrimary(scenario: Scenario, primary: MetricRef | undefined): Scenario {
  if (primary === undefined) return scenario;
  const { spec } = scenario;
  const also = [spec.primary ?? [], spec.also ?? []]
    .flat()
    .filter(({ metric, of = "cluster" }) => metric !== primary.metric || of !== primary.of);
  return { ...scenario, spec: { ...spec, primary, also } };
}

/** Checks the name and the subject. `compiled` is undefined if the scenario has errors. */
export function checkPrimary(
  primary: MetricRef,
  scenario: Scenario,
  compiled: ScenarioModel | undefined,
  problems: Problems,
): void {
  const errorsBefore = problems.errorCount;
  checkMetricName(primary, [], (_, message, { value, suggestion }) =>
    problems.add(problemOf(message, value, suggestion)),
  );
  if (compiled === undefined || problems.errorCount > errorsBefore) return;
  const unknown = unknownSubject(primary, scenario, compiled.model, compiled.policies);
  if (unknown !== undefined) problems.add(unknownProblem(unknown.what, unknown.value, unknown.known));
}

/** Throws {@link BadInput} if the baseline's first run lacks the metric, unless that can depend on its failures. */
export function checkMeasured({ metric, of }: MetricRef, measured: readonly MetricRef[]): void {
  const subjects = measured.filter((one) => one.metric === metric).map((one) => one.of);
  if (subjects.includes(of) || METRICS.Scenario.find(metric)?.onlyAfterFailure) return;
  const metrics = [...new Set(measured.map((one) => one.metric))];
  const problem =
    subjects.length > 0
      ? unknownProblem(`a subject of ${metric} that the first run measured`, of, subjects)
      : unknownProblem("a metric that the first run measured", metric, metrics);
  throw new BadInput([problem]);
}

function unknownProblem(what: string, value: string, known: readonly string[]): Problem {
  const names = known.length === 0 ? "there is none" : listText(known, NAMES_MAX);
  return problemOf(`expected ${what} (${names})`, value, closestOf(value, known));
}

function problemOf(message: string, value: unknown, suggestion: string | undefined): Problem {
  return {
    file: "--primary",
    path: "",
    message,
    value,
    severity: "error",
    ...(suggestion && { suggestion }),
  };
}
